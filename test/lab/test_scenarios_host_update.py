#!/usr/bin/python3
"""`wardomctl host update` and `host power`, and the maintenance of a host that is down.

Run as root: /usr/bin/python3 test/lab/test_scenarios_host_update.py
"""

from __future__ import annotations

import json
import os
import unittest

from admin_support import AdminCase
from scenario_support import each, errors, eventually, slow
from test_scenarios_resources import ResourceCase

COUNT = ("--run", "echo 'a $b; \"c\"' >>/var/lib/updated")
UNPROTECTED = ("<domain type='qemu'><name>u1</name><memory unit='MiB'>16</memory>"
               "<os><type>hvm</type></os></domain>")
BOOT_ID = "/proc/sys/kernel/random/boot_id"


class UpdateCase(AdminCase):
    def reset(self) -> None:
        asked = next(filter(self.cluster.is_powered, self.cluster.host_names))
        for host in self.cluster.host_names:
            self.cluster.run(asked, "wardomctl", "host", "maintenance", "off", host)
        super().reset()
        for host in self.cluster.host_names:
            self.cluster.must(host, "rm", "-f", "/var/lib/updated", "/var/lib/wardom/update.json")

    def runs(self) -> list[int]:
        """How often each host has run COUNT."""
        return [self.cluster.run(host, "cat", "/var/lib/updated").stdout.count('a $b; "c"\n')
                for host in self.cluster.host_names]

    def boots(self) -> set[str]:
        return {self.cluster.must(host, "cat", BOOT_ID) for host in self.cluster.host_names}


class Update(UpdateCase):
    def test_all_hosts_reboot_and_no_guest_notices(self) -> None:
        boots = self.boots()
        self.ctl("n1", "host", "update", "--all", "--reboot", "--dry-run", *COUNT)
        self.assertEqual(self.runs(), [0, 0, 0])
        said = self.ctl("n1", "host", "update", "--all", "--reboot", *COUNT)
        self.assertIn("[3/3] n1: rebooting", said)
        self.assertIsNone(self.await_update("n1")["error"])
        self.assertEqual(self.boots() & boots, set())
        self.assertEqual(self.runs(), [1, 1, 1])
        self.assert_all_untouched()
        self.assertLessEqual(self.reports(), {"lock-moved"})
        for host in self.cluster.host_names:
            self.assertNotIn("unannounced", self.ctl(host, "timeline", "--list"))
        self.assertIn("planned", self.ctl("n2", "timeline", "--list"))

    @slow
    def test_a_host_that_dies_meanwhile_is_recovered_and_stops_it(self) -> None:
        words = ("host", "update", "--all", "--run",
                 f"{COUNT[1]}; until [ -e /var/lib/go-on ]; do sleep 0.1; done")
        update = self.start("n1", *words)
        eventually("n2 runs the command", lambda: self.runs()[1], 90.0)
        victims = [guest for guest, hosts in self.where().items() if hosts == ["n3"]]
        self.cluster.lab("cut", "n3")
        self.await_started_once(victims, [])
        self.cluster.must("n2", "touch", "/var/lib/go-on")
        self.assertIn("host n3 is dead now", self.ended(update, 1))
        self.assertIn("host-dead", self.reports())
        self.assertIn("host n3 is dead", self.ctl("n1", *words, code=3))
        self.assertIn("With n3 down", self.ctl("n1", "host", "update", "n2", "--reboot", code=2))
        self.cluster.heal()
        for host in ("n1", "n3"):
            self.cluster.must(host, "touch", "/var/lib/go-on")
        self.ctl("n1", *words)
        self.assertEqual(self.runs(), [1, 1, 1])

    @slow
    def test_no_host_reboots_after_another_has_died(self) -> None:
        boot = self.cluster.must("n2", "cat", BOOT_ID)
        update = self.start("n1", "host", "update", "n2", "--reboot", "--run",
                            f"{COUNT[1]}; until rm /run/may-end; do sleep 0.1; done")
        eventually("n2 runs the command", lambda: self.runs()[1], 90.0)
        self.cluster.lab("cut", "n3")
        self.await_state("n3", "dead", "n1")
        self.cluster.must("n2", "touch", "/run/may-end")
        self.assertIn("host n3 is dead now", self.ended(update, 1))
        self.assertEqual(self.cluster.must("n2", "cat", BOOT_ID), boot)

    @slow
    def test_a_command_that_fails_stops_it_and_is_run_again(self) -> None:
        words = ("host", "update", "n2", "n3", "--run",
                 f"[ -e /run/mended ] || {{ echo no space left; exit 7; }}; {COUNT[1]}")
        self.cluster.must("n2", "touch", "/run/mended")
        said = self.ctl("n1", *words, code=1)
        self.assertIn("host n3: the command has failed with exit code 7: no space left", said)
        self.assertEqual(self.cluster.state("n1", "n3"), "maintenance")
        self.cluster.ask_manager("n3", "stop", "sshd")
        self.ctl("n1", *words, code=1)
        self.assertEqual(self.cluster.state("n3", "n3"), "maintenance")
        self.cluster.ask_manager("n3", "start", "sshd")
        self.cluster.must("n3", "touch", "/run/mended")
        self.ctl("n1", *words)
        self.assertEqual(self.runs(), [0, 1, 1])
        self.assert_all_untouched()

    @slow
    def test_one_that_was_given_up_is_not_taken_up_again(self) -> None:
        said = self.ctl("n1", "host", "update", "n2", "--run", "apt-gett upgrade", code=1)
        self.assertRegex(said, "the command has failed with exit code 127: .*apt-gett")
        self.ctl("n1", "host", "maintenance", "off", "--return", "n2")
        eventually("that maintenance is over",
                   lambda: not self.cluster.ctl("n1", "host", "show", "n2")["maintenance"], 60.0)
        self.ctl("n1", "host", "maintenance", "on", "n2")
        words = ("host", "update", "n2", *COUNT)
        self.assertIn("--if has not ended within 3s (--timeout)",
                      self.ctl("n1", *words, "--if", "sleep 20", "--timeout", "3s", code=1))
        self.assertIn("needs nothing", self.ctl("n1", *words, "--if", "false"))
        self.assertEqual(self.runs(), [0, 0, 0])
        self.assertIn("it was in maintenance before", self.ctl("n1", *words))
        self.assert_none_restarted()

    @slow
    def test_no_host_reboots_while_another_update_or_its_command_runs(self) -> None:
        first = self.start("n1", "host", "update", "n2", "--run",
                           f"{COUNT[1]}; until [ -e /run/go-on ]; do sleep 0.1; done; {COUNT[1]}")
        eventually("n2 runs the command", lambda: self.runs()[1], 90.0)
        for words in (("update", "n2", "--reboot"), ("remove", "n2", "--yes")):
            self.assertIn("another host update is under way, by root on n1",
                          self.ctl("n3", "host", *words, code=3))
        self.cluster.must("n1", "pkill", "-KILL", "-f", "^wardomctl host update")
        first.communicate()
        self.assertIn("interruption", self.ctl("n1", "host", "update", "--status"))
        second = self.start("n3", "host", "update", "n2", "--reboot")
        eventually("the second one waits for the command", lambda: self.cluster.run(
            "n2", "pgrep", "-f", "^flock .* true").returncode == 0, 90.0)
        self.cluster.must("n2", "touch", "/run/go-on")
        self.assertIn("was in maintenance before, and stays so", self.ended(second))
        self.assertEqual(self.runs(), [0, 2, 0])

    @slow
    def test_it_does_not_begin_where_a_guest_would_suffer(self) -> None:
        self.ctl("n1", "guest", "set", "g2", "--avoid", "n1,n3")
        self.assertIn("guest g2 of n2 would find no other host",
                      self.ctl("n1", "host", "update", "--all", *COUNT, code=3))
        self.ctl("n1", "guest", "unprotect", "g2")
        eventually("n1 knows it", lambda: "g2" in self.ctl("n1", "guest", "list", "--unprotected"))
        self.assertIn("the reboot of n2 would end g2",
                      self.ctl("n1", "host", "update", "--all", "--reboot", code=3))
        self.assertEqual(self.runs(), [0, 0, 0])
        self.assert_all_untouched()


@slow
class Overnight(UpdateCase):
    def test_it_stops_at_the_first_host_that_cannot_run_a_guest(self) -> None:
        words = ("host", "update", "--all", "--run",
                 f"{COUNT[1]}; [ -e /run/mended ] || mv /usr/share/seabios /usr/share/seabios.off")
        self.assertIn("host n2: after 20s, it cannot start a guest",
                      self.ctl("n1", *words, code=1))
        self.assertEqual(self.runs(), [0, 1, 0])
        problem = self.await_problem("n3", "update-stopped", "n2", "cannot start a guest")
        self.assertIn("`wardomctl host maintenance off --return n2`", problem["do"])
        eventually("it is reported", lambda: "update-stopped" in self.reports())
        foreseen = self.cluster.ctl("n3", "whatif", "--fail", "n1")["guests"]
        self.assertEqual({guest["to"] for guest in foreseen}, {"n3"})
        self.cluster.must("n2", "mv", "/usr/share/seabios.off", "/usr/share/seabios")
        for host in self.cluster.host_names:
            self.cluster.must(host, "touch", "/run/mended")
        self.ctl("n1", *words)
        self.await_no_problem("n3", "update-stopped")
        self.assert_all_untouched()

    def test_it_stops_at_a_host_that_does_not_take_its_guest_back(self) -> None:
        hook = "/etc/libvirt/hooks/qemu.d/zz-refuses"
        self.cluster.install_script(
            "n2", "/run/refuses", '#!/bin/sh\n[ "$1 $2" != "g2 migrate" ]\n')
        said = self.ctl("n1", "host", "update", "n2", "n3", "--timeout", "80s", "--run",
                        f"{COUNT[1]}; cp -p /run/refuses {hook}", code=1)
        self.cluster.must("n2", "rm", hook)
        self.assertIn("n2 stays in maintenance", said)
        self.assertEqual(self.runs(), [0, 1, 0])
        self.await_state("n2", "maintenance", "n1")

    def test_it_waits_for_a_libvirt_that_the_command_has_restarted(self) -> None:
        update = self.start("n1", "host", "update", "n2", "--reboot", "--run",
                            "systemctl stop libvirtd; sleep 4")  # until wardomd has noticed
        self.assertTrue(any("waiting for libvirt" in line for line in update.stdout))
        self.cluster.must("n2", "systemctl", "start", "libvirtd")
        self.ended(update)
        self.assert_all_untouched()

    def test_conditions_and_hooks(self) -> None:
        boots = self.boots()
        self.cluster.must("n2", "touch", "/run/due")
        self.cluster.must("n3", "touch", "/run/reboot-required")
        log = 'echo {} $WARDOM_HOST $(virsh list --name) >>/var/lib/updated'
        words = ("host", "update", "--all", "--reboot-if-needed", "--run", log.format("run"),
                 "--before", log.format("before"), "--after", log.format("after"))
        self.assertIn("--if has failed with exit code 100",
                      self.ctl("n1", *words, "--if", "exit 100", code=1))
        done = self.cluster.run("n1", "wardomctl", *words, "--if", "[ -e /run/due ]", "--json")
        shown = {host["name"]: host for host in json.loads(done.stdout)["hosts"]}
        self.assertEqual([host for host in shown if shown[host]["skipped"]], ["n1"], done.stderr)
        self.assertEqual(shown["n3"]["kernel_after"], os.uname().release)
        self.assertEqual(len(self.boots() - boots), 1)
        for number in (2, 3):
            self.assertEqual(self.cluster.must(f"n{number}", "cat", "/var/lib/updated"),
                             f"before n{number} g{number}\nrun n{number}\n"
                             f"after n{number} g{number}\n")
        self.assert_all_untouched()

    def test_a_host_that_never_comes_back_is_reported_by_another(self) -> None:
        self.ctl("n1", "host", "update", "n1", "--reboot", "--timeout", "30s", "--run",
                 "systemctl disable wardomd wardom-keeper")
        problem = self.await_problem("n2", "update-stopped", "n1 has not come back", limit_s=90.0)
        self.assertIn("`wardomctl host replace n1`", problem["do"])
        eventually("it is reported", lambda: "update-stopped" in self.reports())
        self.cluster.must("n1", "systemctl", "enable", "--now", "wardomd", "wardom-keeper")
        self.await_state("n1", "maintenance", "n2")
        self.cluster.run("n2", "wardomctl", "host", "maintenance", "off", "--return", "n1")
        self.await_no_problem("n2", "update-stopped")
        eventually("the resumed update has ended", lambda: self.cluster.run(
            "n1", "pgrep", "-f", "wardomctl host update").returncode, 90.0)


@slow
class KilledAtEachStep(UpdateCase):
    def test_only_the_guest_that_can_run_nowhere_else_restarts(self) -> None:
        self.ctl("n1", "guest", "migrate", "g3", "n2")
        self.ctl("n1", "guest", "set", "g2", "--avoid", "n1,n3")
        words = ("host", "update", "n2", "--reboot", "--stop-in-place", "--before", "true", *COUNT,
                 "--timeout", "2m",
                 "--after", "until [ -e /run/go-on ]; do sleep 0.2; done")  # no run ends too soon
        for step in ("running --before", "migrating its guests away", "running the command",
                     "stopping g2", "rebooting", "waiting for `wardomctl doctor`",
                     "starting a trial guest", "starting g2", "migrating its guests back"):
            update = self.start("n1", *words)
            said = ""
            while step not in said and (line := update.stdout.readline()):
                said += line
            self.assertIn(step, said)
            self.cluster.run("n1", "pkill", "-KILL", "-f", "wardomctl (host|guest) ")
            update.communicate()
        self.cluster.must("n2", "touch", "/run/go-on")
        self.ctl("n1", *words)
        self.assertEqual(self.await_started_once(["g2"], []), {"g2": "n2"})
        self.assertEqual(self.where()["g3"], ["n2"])
        self.ctl("n1", "guest", "migrate", "g3", "n3")
        self.assert_untouched(["g1", "g3"])


@slow
class GivenUpWithAGuestOff(UpdateCase):
    def give_up(self) -> None:
        update = self.start("n1", "host", "update", "n2", "--reboot", "--stop-in-place",
                            "--timeout", "1m")
        self.assertTrue(any("waiting for `wardomctl doctor`" in line for line in update.stdout))
        self.cluster.run("n1", "pkill", "-KILL", "-f", "wardomctl host ")
        update.communicate()
        self.ctl("n1", "host", "maintenance", "off", "n2")
        self.await_state("n2", "alive", "n1")

    def test_the_next_update_starts_it_only_within_a_day(self) -> None:
        self.ctl("n1", "guest", "set", "g2", "--avoid", "n1,n3")
        words = ("host", "update", "n2", "--stop-in-place", *COUNT)
        self.give_up()
        self.assertIn("starting g2", self.ctl("n1", *words))
        self.give_up()
        self.cluster.must("n1", "touch", "--date", "2 days ago", "/var/lib/wardom/update.json")
        self.assertIn("`wardomctl guest start g2`", self.ctl("n1", *words))
        self.assertFalse(self.where().get("g2"))
        self.ctl("n1", "guest", "start", "g2")

    def test_an_update_from_another_host_does_not_forget_it(self) -> None:
        self.ctl("n1", "guest", "set", "g2", "--avoid", "n1,n3")
        self.give_up()
        self.ctl("n3", "host", "update", "n2", *COUNT)  # whose doctor then names the guest
        self.ctl("n3", "host", "update", "n1", *COUNT)
        for host in self.cluster.host_names:
            self.await_problem(host, "update-stopped", "`wardomctl guest start g2`")
        self.ctl("n1", "guest", "start", "g2")
        self.await_no_problem("n3", "update-stopped")

    def test_it_stays_off_once_a_person_has_stopped_it(self) -> None:
        self.ctl("n1", "guest", "set", "g2", "--avoid", "n1,n3")
        self.give_up()
        self.ctl("n1", "guest", "start", "g2")
        eventually("n1 has noticed that", lambda: self.cluster.run(
            "n1", "grep", "-q", '"g2"', "/var/lib/wardom/update-news").returncode)
        self.ctl("n1", "guest", "stop", "g2", "--force")
        self.ctl("n1", "host", "update", "n2", "--stop-in-place", *COUNT)
        self.assertFalse(self.where().get("g2"))
        self.ctl("n1", "guest", "start", "g2")


@slow
class PausedGuest(UpdateCase):
    def reset(self) -> None:
        """No test follows."""

    def test_it_does_not_stop_the_update_of_its_host(self) -> None:
        self.cluster.must("n2", "virsh", "suspend", "g2")
        self.ctl("n1", "host", "update", "n2", *COUNT, "--timeout", "40s")
        self.await_state("n2", "alive", "n1")


@slow
class MaintenanceBegunAgain(UpdateCase):
    def reset(self) -> None:
        """No test follows."""

    def test_it_is_the_persons_although_a_guest_has_not_come_home(self) -> None:
        self.cluster.must("n2", "virsh", "suspend", "g2")
        self.ctl("n1", "host", "update", "n2", "--run", "false", code=1)
        self.cluster.run("n1", "timeout", "5", "wardomctl", "host", "maintenance", "off",
                         "--return", "n2")
        self.assertFalse(self.cluster.ctl("n1", "host", "show", "n2")["maintenance"]["on"])
        self.ctl("n1", "host", "maintenance", "on", "n2")
        self.assertIn("it was in maintenance before",
                      self.ctl("n1", "host", "update", "n2", *COUNT, "--timeout", "40s"))


@slow
class NotBackFromAReboot(UpdateCase):
    @classmethod
    def edit_config(cls, text: str) -> str:
        return (super().edit_config(text)
                + '[hosts]\non_reboot = "migrate"\nreboot_timeout = "20s"\n')

    def test_it_is_a_problem_until_it_is_back(self) -> None:
        self.cluster.must("n2", "sh", "-c",
                          "systemctl disable wardomd wardom-keeper; systemctl reboot")
        self.await_state("n2", "left", "n1")
        self.assertEqual(self.cluster.find_problems("n1", "host-not-back"), [])
        self.await_problem("n1", "host-not-back", where="n2", limit_s=60.0)
        eventually("it is reported", lambda: "update-stopped" in self.reports())
        self.cluster.must("n2", "systemctl", "enable", "--now", "wardomd", "wardom-keeper")
        self.await_no_problem("n1", "host-not-back")


@slow
class PowerCutInAnUpdate(UpdateCase):
    def reset(self) -> None:
        """No test follows."""

    def test_the_guest_that_it_has_stopped_is_named_soon_after_the_boot(self) -> None:
        self.ctl("n1", "guest", "set", "g2", "--avoid", "n1,n3")
        update = self.start("n1", "host", "update", "n2", "--reboot", "--stop-in-place",
                            "--timeout", "1m")
        self.assertTrue(any("waiting for `wardomctl doctor`" in line for line in update.stdout))
        for host in self.cluster.host_names:
            self.cluster.lab("cut", host)
        update.communicate()
        for host in self.cluster.host_names:
            self.cluster.lab("power", host, "on")
        eventually("all have booted", self.cluster.managers_answer, 90.0)
        for host in self.cluster.host_names:
            self.await_problem(host, "update-stopped", "n1 went down", "g2", limit_s=90.0)


@slow
class PlainReboot(UpdateCase):
    @classmethod
    def edit_config(cls, text: str) -> str:
        return super().edit_config(text) + '[hosts]\non_reboot = "migrate"\n'

    def reboot(self, host: str) -> None:
        boot = self.cluster.must(host, "cat", BOOT_ID)
        self.cluster.must(host, "systemctl", "reboot")

        def has_booted() -> bool:
            try:
                return self.cluster.run(host, "cat", BOOT_ID).stdout not in ("", boot)
            except errors.LabError:  # it has no power just now
                return False

        eventually(f"{host} has booted", lambda: has_booted() and self.cluster.managers_answer(),
                   90.0)

    def assert_maintenance_lasts(self, host: str) -> None:
        self.await_state(host, "maintenance", host)
        self.assert_none_restarted()
        self.before = self.cluster.truth()  # its guest has migrated
        self.quiet_watch(6.0)
        self.assertEqual(self.cluster.state("n1", host), "maintenance")

    def test_its_guest_leaves_live_and_comes_back(self) -> None:
        self.cluster.make_decider("n2")
        self.reboot("n2")
        self.await_state("n2", "alive", "n1")
        eventually("g2 is back", lambda: self.where()["g2"] == ["n2"], 90.0, self.cluster.picture)
        self.assert_none_restarted()
        self.assertNotIn("host-dead", self.reports())

    def test_a_maintenance_outlasts_it(self) -> None:
        self.ctl("n1", "host", "maintenance", "on", "n2")
        self.reboot("n2")
        self.assert_maintenance_lasts("n2")

    def test_so_does_one_that_is_ordered_while_the_host_is_away(self) -> None:
        self.cluster.make_decider("n1")
        self.cluster.must("n2", "sh", "-c", "systemctl disable wardomd wardom-keeper")
        self.reboot("n2")
        eventually("n2 is away", lambda: self.cluster.state("n1", "n2") in ("left", "dead"), 90.0)
        self.ctl("n1", "host", "maintenance", "on", "n2")
        self.cluster.must("n2", "systemctl", "enable", "--now", "wardom-keeper", "wardomd")
        self.await_state("n2", "maintenance", "n2")
        self.cluster.must("n2", "wardomctl", "host", "after-reboot")
        self.assert_maintenance_lasts("n2")

    def test_a_power_off_of_all_hosts_migrates_nothing(self) -> None:
        before = self.cluster.ctl("n1", "migration", "list")
        each(lambda host: self.cluster.must(host, "systemctl", "poweroff"), self.cluster.host_names)
        eventually("all are off", lambda: not any(map(self.cluster.is_powered,
                                                      self.cluster.host_names)), 90.0)
        self.cluster.heal()
        self.await_started_once(self.before, [], 90.0, known_there=True)
        self.assertEqual(len(self.cluster.ctl("n1", "migration", "list")["migrations"]),
                         len(before["migrations"]))

    def test_a_shutdown_before_systemd_stops_units_is_the_hosts(self) -> None:
        """As by libvirt's auto_shutdown, under a delay inhibitor of logind."""
        self.cluster.install_script("n3", "/usr/sbin/busctl", "#!/bin/sh\necho b true\n")
        # The lab's own may take longer than the second that wardomd waits.
        self.cluster.install_script("n3", "/usr/sbin/systemctl", "#!/bin/sh\necho running\n")
        self.cluster.must("n3", "sh", "-c", "mkdir -p /run/systemd/system; virsh destroy g3")
        self.assertNotEqual(self.await_started_once(["g3"], [])["g3"], "n3")
        self.cluster.must("n3", "rm", "/usr/sbin/busctl", "/usr/sbin/systemctl")
        self.reboot("n3")


@slow
class Power(UpdateCase):
    def test_only_an_empty_host_is_switched_off_without_force(self) -> None:
        self.assertIn("n2 runs g2", self.ctl("n1", "host", "power", "off", "n2", code=3))
        self.ctl("n1", "host", "maintenance", "on", "n2")
        self.cluster.must("n2", "virsh", "create", "/dev/stdin", stdin=UNPROTECTED)
        eventually("n2 knows it", lambda: "u1" in self.ctl("n1", "guest", "list", "--unprotected"))
        self.assertIn("n2 runs u1", self.ctl("n1", "host", "power", "off", "n2", code=3))
        self.cluster.must("n2", "virsh", "destroy", "u1")
        eventually("u1 is gone",
                   lambda: "u1" not in self.ctl("n1", "guest", "list", "--unprotected"))
        self.ctl("n1", "host", "power", "off", "n2")
        self.assertFalse(self.cluster.is_powered("n2"))
        self.ctl("n3", "host", "power", "on", "n2")
        self.await_state("n2", "maintenance", "n1", "n3")
        self.assert_none_restarted()

    def test_a_forced_cycle_recovers_the_guests(self) -> None:
        self.ctl("n1", "host", "power", "cycle", "n3", "--force")
        self.await_started_once(["g3"], [])
        self.await_state("n3", "alive", "n1")

    def test_a_dead_host_with_power_is_switched_off_only_by_force(self) -> None:
        victim = self.cluster.others(asked := self.await_decider())[0]
        self.cluster.must(victim, "systemctl", "disable", "wardomd", "wardom-keeper")
        self.cluster.lab("cut", victim)
        self.await_recovery(victim)
        self.ctl(asked, "host", "power", "cycle", victim)
        eventually("it has booted", self.cluster.managers_answer)
        eventually("its BMC reads on",
                   lambda: self.cluster.host_view(asked, victim)["power"] == "on")
        self.cluster.must(victim, "systemctl", "enable", "wardomd", "wardom-keeper")
        self.assertIn("unprotected guests", self.ctl(asked, "host", "power", "off", victim, code=3))
        self.ctl(asked, "host", "power", "off", victim, "--force")
        self.assertFalse(self.cluster.is_powered(victim))

    def test_a_reset_by_the_watchdog_is_no_power_off(self) -> None:
        victim = self.cluster.others(asked := self.await_decider())[0]
        self.cluster.lab("bmc", victim, "down")
        self.cluster.lab("hang", victim)
        self.assertIn("may still have power",
                      self.ctl(asked, "host", "power", "off", victim, "--force", code=1))

    def test_a_disarmed_domain_powers_a_host_on(self) -> None:
        victim = self.cluster.others(asked := self.await_decider())[0]
        self.ctl(asked, "disarm")
        self.cluster.lab("cut", victim)
        self.await_state(victim, "suspect", asked)
        self.ctl(asked, "host", "power", "on", victim)
        self.ctl(asked, "arm")
        self.await_state(victim, "alive", asked)

    def test_a_dead_host_boots_into_maintenance(self) -> None:
        self.cluster.lab("cut", "n3")
        self.await_recovery("n3")
        self.ctl("n1", "host", "maintenance", "on", "n3")
        self.ctl("n1", "host", "power", "on", "n3")
        self.await_state("n3", "maintenance", "n1", "n2", "n3")
        self.ctl("n1", "host", "maintenance", "off", "n3")
        self.await_state("n3", "alive", "n1", "n2", "n3")


@slow
class UnderPacemaker(ResourceCase, UpdateCase):
    up_words = ("--ssh", *ResourceCase.up_words)

    def test_its_guests_leave_by_standby(self) -> None:
        host = self.manage("g2")
        asked = self.cluster.others(host)[0]
        for words in (("update", host, "--reboot"), ("remove", host, "--yes")):
            self.assertIn("Pacemaker would restart vm-g2", self.ctl(asked, "host", *words, code=3))
        self.cluster.must(asked, "crm_resource", "--resource", "vm-g2", "--meta",
                          "--set-parameter", "allow-migrate", "--parameter-value", "true")
        # The decider withdraws its vote even if systemd is slow to say that the host stops.
        self.cluster.make_decider(host)
        self.cluster.must(host, "install", "/dev/stdin", "/usr/sbin/systemctl", stdin=(
            '#!/bin/sh\n[ "$1" != is-system-running ] || sleep 1.5\n'
            'exec /usr/bin/systemctl "$@"\n'))
        self.ctl(asked, "host", "update", host, "--reboot", "--run",
                 '[ -z "$(virsh list --name)" ] && crm_standby --query --quiet | grep -qx on')
        self.assertNotIn("standby", self.cluster.must(asked, "crm_mon", "--one-shot"))
        self.assert_none_restarted()
        self.assertNotIn("host-dead", self.reports())


@slow
class CephNode(UpdateCase):
    up_words = (*UpdateCase.up_words, "--ceph", "hosts", "--profile", "default")

    def reset(self) -> None:
        """No test follows."""

    def test_it_reboots_only_while_ceph_is_whole(self) -> None:
        words = ("host", "update", "n2", "--reboot")
        self.assertIn("`ceph health` gives no answer", self.ctl("n1", *words, code=3))
        self.cluster.must("n2", "cp", "/opt/wardom-lab/host/ceph/ceph.conf", "/etc/ceph/")
        self.cluster.ask_manager("n3", "stop", "ceph-mon")
        eventually("Ceph misses it", lambda: "mons down" in self.cluster.run(
            "n2", "ceph", "health").stdout, 90.0)
        boot = self.cluster.must("n2", "cat", BOOT_ID)
        update = self.start("n1", *words)
        self.assertTrue(any("Ceph cannot spare it" in line for line in update.stdout))
        self.assertEqual(self.cluster.must("n2", "cat", BOOT_ID), boot)
        self.cluster.ask_manager("n3", "start", "ceph-mon")
        self.assertTrue(any("rebooting" in line for line in update.stdout))
        dump = ("ceph", "--conf", "/opt/wardom-lab/host/ceph/ceph.conf", "osd", "dump")
        self.assertIn("noout", self.cluster.must("n1", *dump))
        self.ended(update)
        self.assertNotIn("noout", self.cluster.must("n1", *dump))
        self.assertNotEqual(self.cluster.must("n2", "cat", BOOT_ID), boot)
        self.assert_none_restarted()


if __name__ == "__main__":
    unittest.main()
