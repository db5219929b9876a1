#!/usr/bin/python3
"""`wardomctl domain shutdown`, as a UPS calls it.

Run as root: /usr/bin/python3 test/lab/test_scenarios_shutdown.py
"""

from __future__ import annotations

import json
import re
import unittest

from admin_support import AdminCase
from scenario_support import eventually, run, slow
from test_scenarios_host_update import UNPROTECTED
from test_scenarios_resources import ResourceCase

# The lab's guests ignore their power button, so each is killed 5 s before this.
SHUTDOWN = ("domain", "shutdown", "--yes", "--deadline", "20s")
PAUSED = "/run/wardom/pacemaker-paused"
BY_A_PERSON = ("attrd_updater", "--node", "n2", "--name", "maintenance")
# In /usr/sbin, ahead of the lab's systemctl. An inhibitor refuses only the plain command.
POWER_OFF_REFUSED = """#!/bin/sh
case "$*" in {}) echo refused >&2; exit 1 ;; esac
exec /usr/bin/systemctl "$@"
"""
REFUSES_POWER_OFF, INHIBITOR = map(POWER_OFF_REFUSED.format, ("*poweroff*", "poweroff*"))
# Slower than the timeout of an order. The host then takes long to go, and neither ssh nor a second
# run is of use.
SLOW_POWER_OFF = """#!/bin/sh
case "$*" in *poweroff*) ;; *) exec /usr/bin/systemctl "$@" ;; esac
[ -z "$SSH_CONNECTION" ] && mkdir /run/powers-off || exit 1
sleep {}
setsid sh -c 'sleep 20; /usr/bin/systemctl poweroff' </dev/null >/dev/null 2>&1 &
"""
REFUSES = '#!/bin/sh\necho Operation inhibited >&2\nexit 1\n'
# Stands for storage that Pacemaker serves from a host without guests.
EXPORTS = """<primitive id="exports" class="ocf" provider="pacemaker" type="Dummy">
  <instance_attributes id="exports-given">
    <nvpair id="exports-state" name="state" value="/run/exports"/>
  </instance_attributes>
</primitive>"""
EXPORTS_ON_N3 = '<rsc_location id="exports-n3" rsc="exports" node="n3" score="INFINITY"/>'


class ShutdownCase(AdminCase):
    def shut_down(self, host: str, *words: str) -> str:
        """The kills are its only error."""
        said = self.ctl(host, *SHUTDOWN, *words, code=1)
        errors = re.findall(r"(?m)^wardomctl: (.*)", said)
        self.assertEqual([error.split(",")[0] for error in errors], ["killed"], said)
        return said

    def await_hosts_off(self, *hosts: str) -> None:
        eventually(f"{hosts} are off", lambda: not any(map(self.cluster.is_powered, hosts)))


@slow
class Shutdown(ShutdownCase):
    def reset(self) -> None:
        self.cluster.heal()
        eventually("the domain is armed", lambda: self.cluster.status("n1")["armed"])
        eventually("all guests run", lambda: self.cluster.run(
            "n1", "wardomctl", "guest", "start", "--all").returncode == 0)
        self.ctl("n1", "guest", "set", "--all", "--after", "none", "--priority", "0")
        super().reset()

    def test_all_goes_down_in_order_and_comes_back_with_the_power(self) -> None:
        cluster = self.cluster
        self.ctl("n1", "guest", "set", "g1", "--after", "g2")
        self.ctl("n1", "guest", "stop", "g3", "--force")
        self.assertEqual(cluster.ctl("n2", *SHUTDOWN, "--dry-run")["guests"], [["g1"], ["g2"]])
        self.assert_untouched(["g1", "g2"])
        self.shut_down("n2")
        self.await_hosts_off("n1", "n2", "n3")
        self.assert_no_reset()
        self.assert_no_start(self.began_ms)
        cluster.heal()
        self.await_started_once(["g1", "g2"], [], 90.0)
        self.assertLess(self.starts_of("g2", 1), self.starts_of("g1", 1))
        self.assertEqual(self.where()["g3"], [])
        self.assertNotIn("host-dead", self.reports())

    def test_guests_start_again_when_the_power_never_fails(self) -> None:
        self.shut_down("n1", "--guests-only")
        self.assertFalse(any(self.where().values()))
        self.await_problem("n2", "disarmed", "shut down by", "wardomctl arm")
        self.cluster.must("n1", "sh", "-c", "virsh dumpxml g1 | sed 's|</uuid>|&<title>edited"
                          "</title>|' | virsh define /dev/stdin")
        self.quiet_watch(3.0)
        self.ctl("n3", "arm")
        host = self.await_started_once(self.before, [])["g1"]
        self.assertIn("edited", self.cluster.must(host, "virsh", "dumpxml", "g1"))

    def test_a_host_that_boots_meanwhile_starts_no_guest(self) -> None:
        self.cluster.lab("cut", "n3")
        self.await_recovery("n3")
        since_ms = run.now_ms()
        shutdown = self.start("n1", *SHUTDOWN)
        self.await_problem("n2", "disarmed", "shut down by")
        self.cluster.lab("power", "n3", "on")
        self.ended(shutdown, 1)
        self.await_hosts_off("n1", "n2", "n3")
        self.assert_no_start(since_ms)

    def test_one_host_that_misses_it_keeps_no_guest_down(self) -> None:
        self.cluster.install_script("n3", "/usr/sbin/systemctl", REFUSES)
        self.assertIn("n3 stays on", self.ctl("n1", *SHUTDOWN, code=1))
        self.cluster.must("n3", "rm", "/usr/sbin/systemctl")
        self.await_hosts_off("n1", "n2")
        self.assertFalse(any(self.where().values()))
        self.cluster.heal()
        self.await_started_once(self.before, [], 90.0)

    def test_it_works_without_its_own_wardomd_and_keeps_a_disarm(self) -> None:
        self.ctl("n1", "guest", "migrate", "g1", "n2")
        self.ctl("n1", "disarm")
        eventually("it is foreseen",
                   lambda: self.cluster.ctl("n1", *SHUTDOWN, "--dry-run")["stays_disarmed"])
        self.cluster.ask_manager("n1", "stop", "wardomd")
        self.assertIn("shutting the guests down from n2", self.shut_down("n1"))
        self.await_hosts_off("n1", "n2", "n3")
        self.cluster.heal()
        self.await_problem("n1", "disarmed", "disarmed by")
        self.assertFalse(any(self.where().values()))
        self.ctl("n1", "arm")
        self.await_started_once(self.before, [], 90.0, known_there=True)

    def test_arming_ends_it_while_only_an_unprotected_guest_is_left(self) -> None:
        self.ctl("n1", "guest", "stop", "--all", "--force")
        self.cluster.must("n3", "virsh", "create", "/dev/stdin", stdin=UNPROTECTED)
        shutdown = self.start("n1", *SHUTDOWN[:-1], "10m")
        eventually("n3 stops it", lambda: "stops its guests" in
                   self.cluster.log_path("n3", "wardomd").read_text())
        self.await_problem("n1", "disarmed", "shut down by")
        self.ctl("n2", "arm")
        self.assertIn("the hosts stay on", self.ended(shutdown, 3))
        self.cluster.must("n3", "virsh", "destroy", "u1")

    def test_a_second_one_does_not_inherit_the_deadline_of_the_first(self) -> None:
        self.cluster.must("n3", "virsh", "create", "/dev/stdin", stdin=UNPROTECTED)
        first = self.start("n1", *SHUTDOWN[:-1], "30s")
        self.await_problem("n1", "disarmed", "shut down by")
        self.quiet_watch(4.0)
        self.ctl("n2", "arm")
        self.ended(first, 3)
        second = self.start("n1", *SHUTDOWN[:-1], "10m")
        self.quiet_watch(28.0)
        self.ctl("n2", "arm")
        self.ended(second, 3)
        self.cluster.must("n3", "virsh", "destroy", "u1")
        self.assert_none_restarted()

    def test_arming_the_domain_ends_it(self) -> None:
        self.ctl("n1", "guest", "set", "g1", "--priority", "9")
        shutdown = self.start("n1", *SHUTDOWN[:-1], "10m")
        self.assertIn("shutting down g2, g3", shutdown.stdout.readline())
        eventually("g2 is asked to stop", lambda: self.cluster.guest_view("n1", "g2")["state"]
                   != "running", explain=self.cluster.picture)
        self.ctl("n2", "arm")
        self.assertIn("the hosts stay on", self.ended(shutdown, 3))
        eventually("no guest is being stopped", lambda: all(
            guest["state"] == "running" for guest in self.cluster.status("n1")["guests"]), 60.0)
        self.assert_all_untouched()


@slow
class EditedMeanwhile(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def before_the_resume(self) -> None:
        pass

    def test_a_local_disk_that_is_added_during_a_hold(self) -> None:
        self.shut_down("n1", "--guests-only")
        self.ctl("n1", "volume", "hold", "--for", "1h")
        self.cluster.must("n2", "sh", "-c", "truncate -s 1M /var/tmp/l.img && "
                          "virsh attach-disk g2 /var/tmp/l.img hdb --config")
        self.before_the_resume()
        self.ctl("n1", "volume", "resume")
        eventually("it is recorded and checked", lambda: "suspended:2" in self.cluster.run(
            "n1", "wardomctl", "guest", "show", "g2", "--json").stdout)
        self.await_decider()
        self.ctl("n1", "arm")
        self.assertEqual(self.await_started_once(self.before, [])["g2"], "n2")
        self.assertIn("l.img", self.cluster.must("n2", "virsh", "domblklist", "g2"))


class EditedBeforeARestart(EditedMeanwhile):
    def before_the_resume(self) -> None:
        self.cluster.kill_service("n2", "wardomd")
        eventually("it is back", lambda: self.cluster.status("n2"))


@slow
class EditedAfterTheBoot(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def test_in_a_domain_that_stays_disarmed(self) -> None:
        self.ctl("n1", "disarm")
        self.shut_down("n1", "--guests-only")
        for host in self.cluster.host_names:
            self.cluster.lab("cut", host)
        self.cluster.heal()
        self.await_decider()
        self.quiet_watch(10.0)
        self.cluster.must("n2", "virsh", "desc", "g2", "--config", "edited-meanwhile")
        eventually("it is recorded", lambda: "g2: changed definition recorded" in
                   self.cluster.log_path("n2", "wardomd").read_text())
        self.ctl("n1", "arm")
        host = self.await_started_once(self.before, [], 60.0)["g2"]
        self.assertIn("edited-meanwhile", self.cluster.must(host, "virsh", "desc", "g2"))


@slow
class RestoredFromABackup(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def boot_and_stop_guest(self) -> None:
        self.cluster.lab("cut", "n2")
        self.cluster.heal()
        self.ctl("n2", "guest", "stop", "g2")

    def test_guest_stop_keeps_the_record(self) -> None:
        file = "/etc/libvirt/qemu/g2.xml"
        self.cluster.must("n2", "virsh", "desc", "g2", "--config", "of-a-backup")
        self.quiet_watch(3.0)
        backup = self.cluster.must("n2", "cat", file)
        self.cluster.must("n2", "virsh", "desc", "g2", "--config", "of-today")
        self.quiet_watch(3.0)
        self.ctl("n1", "disarm")
        self.shut_down("n1", "--guests-only")
        self.cluster.must("n2", "tee", file, stdin=backup)
        self.boot_and_stop_guest()
        self.ctl("n1", "arm")
        self.ctl("n1", "guest", "start", "g2")
        [host] = self.where()["g2"]
        self.assertIn("of-today", self.cluster.must(host, "virsh", "desc", "g2"))
        self.cluster.must("n2", "grep", "-rq", "of-a-backup", "/var/lib/wardom/definitions")


@slow
class RestoredWithALateLibvirtd(RestoredFromABackup):
    def boot_and_stop_guest(self) -> None:
        self.cluster.ask_manager("n2", "not-at-boot", "libvirtd")
        self.cluster.lab("cut", "n2")
        self.await_state("n2", "suspect", "n1")
        self.cluster.lab("power", "n2", "on")
        self.await_state("n2", "alive", "n1", "n2")
        stop = self.start("n2", "guest", "stop", "g2")
        self.quiet_watch(5.0)
        self.cluster.lab("service", "n2", "libvirtd", "start")
        self.ended(stop)


@slow
class NoOtherHost(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def test_guests_return_to_a_host_in_maintenance_and_against_a_rule(self) -> None:
        self.ctl("n1", "guest", "set", "g1", "--avoid", "n2,n3")
        self.start("n1", "host", "maintenance", "on", "n1")
        self.await_state("n1", "maintenance", "n2")
        self.ctl("n1", "guest", "set", "g2", "--avoid", "n2,n3")
        self.shut_down("n2")
        eventually("all hosts are off",
                   lambda: not any(map(self.cluster.is_powered, self.cluster.host_names)))
        for host in self.cluster.host_names:
            self.cluster.lab("power", host, "on")
        where = self.await_started_once(self.before, [], 90.0)
        self.assertEqual((where["g1"], where["g2"]), ("n1", "n2"))


@slow
class EditedWithAMistake(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def test_it_is_corrected_as_status_says(self) -> None:
        def edit(script: str) -> None:
            self.cluster.must("n2", "sh", "-c", f"virsh dumpxml --inactive g2 | sed '{script}' "
                              "| virsh define /dev/stdin")

        self.shut_down("n1", "--guests-only")
        edit('s|<vcpu |<vcpu cpuset="999" |')
        eventually("it is recorded", lambda: "g2: changed definition recorded" in
                   self.cluster.log_path("n2", "wardomd").read_text())
        self.ctl("n1", "arm")
        eventually("status says how to edit it", lambda: "wardomctl guest stop g2" in
                   self.cluster.run("n1", "wardomctl", "status", "--json").stdout, 90.0,
                   explain=self.cluster.picture)
        self.ctl("n2", "guest", "stop", "g2")
        edit("s| cpuset=.999.||")
        self.ctl("n1", "guest", "start", "g2")
        self.assertEqual(len(self.where()["g2"]), 1)


@slow
class EditedBeforeItsHostDies(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def test_an_edit_during_a_hold_is_kept_by_the_others(self) -> None:
        self.shut_down("n1", "--guests-only")
        self.ctl("n1", "volume", "hold", "--for", "1h")
        self.cluster.must("n2", "virsh", "desc", "g2", "--config", "edited-meanwhile")
        for host in ("n1", "n3"):
            eventually(f"{host} keeps the definition", lambda host=host: self.cluster.run(
                host, "grep", "-rq", "edited-meanwhile", "/var/lib/wardom/unrecorded"
            ).returncode == 0)
        self.cluster.lab("cut", "n2")
        self.cluster.run("n1", "wardomctl", "volume", "resume")
        eventually("the domain is armed", lambda: self.cluster.run(
            "n1", "wardomctl", "arm").returncode == 0, 60.0)
        host = self.await_started_once(self.before, [])["g2"]
        self.assertIn("edited-meanwhile", self.cluster.must(host, "virsh", "desc", "g2"))


@slow
class AgainstApart(ShutdownCase):
    up_words = ("--ssh", "--hosts", "2", "--guests", "3")

    def reset(self) -> None:
        """No test follows."""

    def test_guests_that_shared_a_host_do_so_again(self) -> None:
        for guest in self.guests_of("n1"):
            self.ctl("n1", "guest", "set", guest, "--apart", "db", "--avoid", "n2")
        self.shut_down("n2")
        eventually("all hosts are off",
                   lambda: not any(map(self.cluster.is_powered, self.cluster.host_names)))
        self.cluster.heal()
        self.await_started_once(self.before, [], 90.0)


@slow
class WithPacemaker(ResourceCase, ShutdownCase):
    up_words = ("--ssh", *ResourceCase.up_words)

    def tearDown(self) -> None:
        self.assert_no_two_writers()

    def test_it_restarts_no_guest_and_keeps_its_other_resources(self) -> None:
        def is_paused() -> bool:
            return self.cluster.must("n3", "crm_mon", "--one-shot").count("maintenance") >= 3

        def serves() -> bool:
            return self.cluster.run("n3", "test", "-e", "/run/exports").returncode == 0

        self.manage("g1")
        for scope, xml in (("resources", EXPORTS), ("constraints", EXPORTS_ON_N3)):
            self.cluster.must("n3", "cibadmin", "--create", "--scope", scope, "--xml-text", xml)
        eventually("n3 serves", serves, 60.0, self.explain)
        self.cluster.must("n2", *BY_A_PERSON, "--update", "on")
        since_ms = run.now_ms()
        shutdown = self.start("n2", *SHUTDOWN[:-1], "10m")
        eventually("Pacemaker is paused", is_paused, 60.0, self.explain)
        self.cluster.must("n1", "virsh", "destroy", "g1")  # as if it obeyed its power button
        self.quiet_watch(15.0)
        self.assert_no_start(since_ms)
        self.assertTrue(serves(), self.explain())

        self.ctl("n2", "arm")
        self.ended(shutdown, 3)
        self.await_on("g1", "n1", "n2", "n3")
        eventually("n2 resumes", lambda: self.cluster.run("n2", "test", "-e", PAUSED).returncode)
        self.assertIn('value="on"', self.cluster.must("n2", *BY_A_PERSON, "--query"))
        self.cluster.must("n2", *BY_A_PERSON, "--delete")
        eventually("all nodes are managed", lambda: "maintenance" not in self.explain(), 60.0)

        since_ms = run.now_ms()
        self.shut_down("n2")
        self.await_hosts_off("n1", "n2", "n3")
        self.assert_no_reset()
        self.assert_no_start(since_ms)
        self.cluster.heal()
        self.await_on("g1", "n1", "n2", "n3")
        eventually("n3 serves again", serves, 60.0, self.explain)


@slow
class PowerOffRefusedWithPacemaker(ResourceCase, ShutdownCase):
    up_words = WithPacemaker.up_words
    tearDown = WithPacemaker.tearDown

    def test_it_runs_again_on_hosts_that_stay_on(self) -> None:
        self.manage("g1")
        for host in self.cluster.host_names:
            self.cluster.install_script(host, "/usr/sbin/systemctl", REFUSES_POWER_OFF)
            self.addCleanup(self.cluster.run, host, "rm", "-f", "/usr/sbin/systemctl")
        self.assertIn("n1 stays on", self.ctl("n1", *SHUTDOWN, code=1))
        self.assertIn("standby", self.cluster.must("n2", "crm_mon", "--one-shot"))
        self.ctl("n1", "arm")
        eventually("all nodes are online", lambda: "Online: [ n1 n2 n3 ]" in self.cluster.must(
            "n2", "crm_mon", "--one-shot"), 240.0, self.explain)
        self.await_on("g1", "n1", "n2", "n3")


@slow
class PowerOffRefused(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def test_the_hosts_that_stay_on_are_named(self) -> None:
        for host in ("n1", "n3"):
            self.cluster.install_script(host, "/usr/bin/systemctl", REFUSES)
        self.cluster.install_script("n2", "/usr/sbin/systemctl", INHIBITOR)
        said = self.ctl("n1", *SHUTDOWN, code=1)
        self.assertEqual(re.findall(r"(n\d) stays on.*?inhibited", said), ["n3", "n1"], said)
        eventually("n2 is off", lambda: not self.cluster.is_powered("n2"))


@slow
class SlowPowerOff(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def test_a_host_that_has_obeyed_is_not_said_to_stay_on(self) -> None:
        # The repeated order comes after the script's end, and while it runs.
        for host, seconds in (("n2", 3.3), ("n3", 6)):
            self.cluster.install_script(host, "/usr/sbin/systemctl", SLOW_POWER_OFF.format(seconds))
        self.shut_down("n1")
        self.await_hosts_off("n1", "n2", "n3")


@slow
class UnansweredPowerOff(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def test_a_host_that_obeys_after_the_last_order_is_not_said_to_stay_on(self) -> None:
        self.cluster.install_script("n3", "/usr/sbin/systemctl", SLOW_POWER_OFF.format(17))
        self.shut_down("n1")
        self.await_hosts_off("n1", "n2", "n3")


@slow
class HungPowerOff(ShutdownCase):
    def reset(self) -> None:
        """No test follows."""

    def test_a_script_that_times_out_has_failed(self) -> None:
        self.cluster.install_script("n3", "/usr/sbin/systemctl", SLOW_POWER_OFF.format(600))
        self.assertIn("n3 stays on", self.ctl("n1", *SHUTDOWN, code=1))
        log = self.cluster.log_path("n3", "wardomd")
        eventually("n3 logs it", lambda: "failed (it has not ended within" in log.read_text())


@slow
class Emergency(ShutdownCase):
    up_words = ("--ssh", "--guests", "2", "--profile", "default", "--outage", "ride-out")

    def setUp(self) -> None:
        super().setUp()
        for host in self.cluster.host_names:
            self.cluster.ask_manager(host, "stop", "sshd")

    def comes_back(self) -> None:
        self.await_hosts_off("n1", "n2", "n3")
        self.assert_no_reset()
        self.cluster.heal()
        self.await_started_once(self.before, [], 120.0)

    def test_without_the_management_network(self) -> None:
        self.cluster.must("n3", "virsh", "create", "/dev/stdin", stdin=UNPROTECTED)
        for host in self.cluster.host_names:
            self.cluster.lab("link", host, "mgmt", "down")
        done = self.cluster.run("n1", "wardomctl", *SHUTDOWN, "--json")
        result = json.loads(done.stdout)
        self.assertEqual((sorted(result["killed"]), result["stayed_on"], result["errors"]),
                         (["g1", "g2", "u1"], [], []), done.stderr)
        self.comes_back()

    def test_without_the_ring(self) -> None:
        asked = self.cluster.others(self.await_decider())[0]
        for host in self.cluster.host_names:
            self.cluster.ask_manager(host, "stop", "corosync")
        self.assertNotIn("without the state volume", self.shut_down(asked))
        self.comes_back()

    def test_without_the_state_volume(self) -> None:
        self.cluster.lab("storage", "pause")
        eventually("n2 misses it", lambda: self.cluster.status("n2")["on_grants_ms"], 60.0)
        self.assertIn("without the state volume", self.ctl("n2", *SHUTDOWN, code=1))
        self.comes_back()

    def test_one_host_alone_lacks_the_state_volume(self) -> None:
        lone = self.where()["g1"][0]
        asked = self.cluster.others(lone)[0]
        self.cluster.lab("service", lone, "volume", "hang")
        self.await_problem(asked, "host-lacks-volume")
        self.assertRegex(self.shut_down(asked), r"killed.*g1")
        self.comes_back()

    def test_killed_after_each_step_and_run_again(self) -> None:
        for step in ("shutting down", "powering off"):
            shutdown = self.start("n1", *SHUTDOWN)
            self.assertTrue(any(step in line for line in shutdown.stdout))
            self.cluster.must("n1", "pkill", "-KILL", "-f", "^wardomctl domain shutdown")
            shutdown.communicate()
        self.cluster.run("n1", "wardomctl", *SHUTDOWN, "--ssh-timeout", "2")
        self.comes_back()


if __name__ == "__main__":
    unittest.main()
