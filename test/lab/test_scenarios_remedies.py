#!/usr/bin/python3
"""The problems that a site is likeliest to meet: each is raised, its remedy is run as printed, and
it ends.

Run as root: /usr/bin/python3 test/lab/test_scenarios_remedies.py
"""

from __future__ import annotations

import os
import pty
import subprocess
import unittest

from admin_support import TOML, AdminCase
from scenario_support import ScenarioCase, eventually, lab_hosts, matching, run, slow
from test_scenarios_balance import CROWD
from test_scenarios_resources import ResourceCase

LIMIT_S = 90.0
UNPROTECTED = ("<domain type='qemu'><name>u 1</name><memory unit='MiB'>16</memory>"
               "<os><type>hvm</type></os></domain>")


class RemedyCase(ScenarioCase):
    def shown(self, asked, wanted, *values):
        status = self.cluster.status(asked)
        return status and matching(status["problems"] + status["notes"], wanted, *values)

    def await_shown(self, asked, wanted, *values):
        return eventually(f"{asked} shows {wanted} with {values}",
                          lambda: self.shown(asked, wanted, *values), LIMIT_S,
                          self.cluster.picture)[0]

    def await_command(self, asked, wanted):
        eventually(f"{wanted} has a command on {asked}", lambda: any(
            one["commands"] for one in self.shown(asked, wanted) or []), 30.0, self.cluster.picture)

    def await_ended(self, asked, wanted):
        eventually(f"{wanted} has ended on {asked}", lambda: self.shown(asked, wanted) == [],
                   LIMIT_S, self.cluster.picture)

    def type_in(self, host, command):
        """At a terminal, by a person who agrees to what it asks."""
        record = self.cluster.record
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        os.write(keyboard, b"y\n")
        process = subprocess.Popen(
            lab_hosts.enter_command(record, record.host(host), ["sh", "-c", command]),
            stdin=terminal, stdout=terminal, stderr=terminal, env=run.CLEAN_ENV)
        self.addCleanup(process.kill)
        os.close(terminal)
        os.set_blocking(keyboard, False)
        said = bytearray()

        def has_ended():
            try:
                while more := os.read(keyboard, 4096):
                    said.extend(more)
            except OSError:  # nothing yet, or the terminal is closed
                pass
            return process.poll() is not None

        eventually(f"`{command}` ends", has_ended, 2 * LIMIT_S, said.decode)
        self.assertEqual(process.returncode, 0, f"{host}: {command}: {said.decode()}")

    def run_remedy(self, asked, problem):
        self.assertTrue(problem["commands"], problem)
        for one in problem["commands"]:
            self.assertIn(f"`{one['command']}`", problem["do"])
            self.type_in(one["on"] or asked, one["command"])

    def follow(self, asked, wanted, *values, repair=None):
        """`repair` is what the remedy asks for before its commands."""
        problem = self.await_shown(asked, wanted, *values)
        self.assertIn(f"[{wanted}]", self.cluster.run(asked, "wardomctl", "status").stdout)
        if repair:
            repair()
        self.run_remedy(asked, problem)
        self.await_ended(asked, wanted)

    def ctl_on(self, host, *words):
        return self.cluster.must(host, "wardomctl", *words)


@slow
class Services(RemedyCase, AdminCase):
    up_words = ("--ssh", "--guests", "3", "--no-watchdog", "--health", "advise")

    def stop(self, service):
        self.cluster.lab("service", "n2", service, "stop")

    def test_wardomd_is_stopped(self):
        self.stop("wardomd")
        self.follow("n1", "host-daemon-down", "n2")

    def test_corosync_is_stopped_here(self):
        self.stop("corosync")
        self.follow("n2", "no-ring")

    def test_corosync_is_stopped_elsewhere(self):
        self.stop("corosync")
        self.follow("n1", "report-missing", "n2", "systemctl")

    def test_libvirt_is_stopped(self):
        self.stop("libvirtd")
        self.follow("n1", "libvirt-silent", "n2")

    def test_the_keeper_is_stopped(self):
        self.stop("keeper")
        # Only its next attempt to connect tells wardomd a stopped keeper from one that restarts.
        self.await_command("n2", "volume-unusable")
        self.follow("n2", "volume-unusable", "wardom-keeper")

    def test_the_collector_is_stopped(self):
        self.stop("health")
        self.follow("n1", "health-collector-down", "n2")

    def test_a_file_was_edited_on_one_host(self):
        self.cluster.must("n2", "sh", "-c", f"printf '[placement]\\ntolerate = 1\\n' >>{TOML}; "
                          "systemctl restart wardomd")
        # Until the new wardomd knows that no push is under way, the remedy is to ask again.
        self.await_command("n2", "config-differs")
        self.follow("n2", "config-differs")

    def test_the_domain_was_left_disarmed(self):
        self.ctl_on("n2", "disarm")
        self.follow("n1", "disarmed")

    def test_migrations_are_not_encrypted(self):
        self.follow("n1", "migration-in-clear")

    def test_an_update_has_stopped(self):
        self.ctl("n1", "host", "update", "n2", "--run", "false", code=1)
        self.follow("n3", "update-stopped", "n2")
        eventually("g2 is back", self.cluster.all_at_home, LIMIT_S, self.cluster.picture)

    def test_reports_do_not_arrive(self):
        def replace_logs(command):
            for host in self.cluster.host_names:
                self.cluster.must(host, "sh", "-c", f"cd /var/log/lab; {command}")

        replace_logs("rm reports.log; mkdir reports.log")
        self.cluster.run("n2", "wardomctl", "report", "test", "--wait", "1")
        self.follow("n1", "reports-not-delivered", repair=lambda: replace_logs("rmdir reports.log"))


@slow
class Hardware(RemedyCase):
    up_words = ("--hosts", "3", "--guests", "3")

    def test_a_cable_is_pulled(self):
        self.cluster.lab("link", "n3", "mgmt", "down")
        self.await_shown("n1", "link-down", "cable, interface and switch port on n3")
        self.cluster.lab("link", "n3", "mgmt", "up")
        self.await_ended("n1", "link-down")

    def test_a_bmc_does_not_answer(self):
        self.cluster.lab("bmc", "n3", "down")
        self.await_shown("n1", "bmc-unreachable", "n3")
        self.cluster.lab("bmc", "n3", "up")
        self.await_ended("n1", "bmc-unreachable")

    def test_a_bmc_has_lied(self):
        def repair():
            self.cluster.lab("bmc", "n3", "up")
            eventually("it reads on", lambda: self.cluster.host_view("n1", "n3")["power"] == "on")

        self.cluster.lab("bmc", "n3", "lie")
        self.follow("n1", "bmc-distrusted", "n3", repair=repair)

    def test_the_volume_was_left_on_hold(self):
        self.ctl_on("n1", "volume", "hold", "--for", "1h")
        self.follow("n2", "volume-held")


@slow
class Guests(RemedyCase):
    up_words = ("--hosts", "3", "--guests", "4")

    def reset(self):
        self.cluster.run("n1", "wardomctl", "host", "maintenance", "off", "n2")
        eventually("the rules are taken back", lambda: self.cluster.run(
            "n1", "wardomctl", "guest", "set", *self.before, "--apart", "none", "--hard",
            "--on-crash", "default").returncode == 0)
        super().reset()

    def signal_qemu(self, name):
        self.cluster.must("n2", "sh", "-c", f"kill -{name} $(cat /run/libvirt/qemu/g2.pid)")

    def test_a_guest_has_crashed_and_is_left(self):
        self.ctl_on("n1", "guest", "set", "g2", "--on-crash", "leave")
        self.signal_qemu("KILL")
        self.follow("n1", "guest-failed", "g2")

    def test_a_qemu_was_stopped(self):
        self.signal_qemu("STOP")
        self.follow("n1", "guest-hung", "g2")

    def test_autostart_was_switched_on(self):
        self.cluster.must("n2", "virsh", "autostart", "g2")
        self.follow("n1", "guest-definition", "g2")

    def test_a_rule_is_broken(self):
        self.ctl_on("n1", "guest", "set", "g1", "g4", "--apart", "db_servers")
        plan = self.ctl_on("n1", "balance", "plan")
        self.assertNotIn("would gain enough", plan)
        self.assertIn("broken", plan.splitlines()[0])
        self.follow("n3", "rule-broken", "db_servers")

    def test_no_migration_is_advised_that_would_not_fix_a_rule(self):
        self.ctl_on("n1", "guest", "set", *self.before, "--apart", "all", "--soft")
        self.assertEqual(self.await_shown("n3", "rule-broken", "no migration")["commands"], [])

    def test_a_rule_names_a_guest(self):
        self.ctl_on("n1", "guest", "set", "g1", "--apart", "g2")
        self.follow("n3", "rule-has-no-effect", "g1")

    def test_a_group_is_spelled_in_two_ways(self):
        self.ctl_on("n1", "guest", "set", "g1", "--apart", "db")
        self.assertIn("case counts", self.ctl_on("n1", "guest", "set", "g2", "--apart", "DB"))
        self.assertNotIn("holds", self.ctl_on("n1", "guest", "rules"))
        self.follow("n3", "rule-has-no-effect", "case counts")

    def test_a_failure_would_leave_a_guest_without_a_place(self):
        self.ctl_on("n1", "guest", "set", "g1", "g2", "g3", "--apart", "db")
        self.await_shown("n3", "no-room-after-failure", "--soft")
        self.assertRegex(self.ctl_on("n3", "whatif", "--fail", "n2"),
                         r"\A1 of 1 would find no place\ndo  .*--soft")
        self.assertEqual(self.cluster.status("n3")["spare_hosts"], 0)
        self.follow("n3", "no-room-after-failure", "--soft")

    def test_room_is_short_only_for_a_maintenance(self):
        self.ctl_on("n1", "guest", "set", "g1", "g3", "--apart", "db")
        self.ctl_on("n1", "host", "maintenance", "on", "n2")
        problem = self.await_shown("n3", "no-room-after-failure", "--soft")
        self.assertRegex(problem["do"], r"\Aend the maintenance of n2 ")

    def test_an_unprotected_guest_stays_in_a_maintenance(self):
        self.ctl_on("n2", "guest", "unprotect", "g2")
        self.ctl_on("n1", "host", "maintenance", "on", "n2")
        self.follow("n1", "unprotected-guest-stays", "g2")

    def test_a_migration_for_a_maintenance_has_failed(self):
        refusal = "/run/refuse-migrations"
        for host in ("n1", "n3"):
            self.add_hook(host, f'[ "$2" != migrate ] || [ ! -e {refusal} ]')
            self.cluster.must(host, "touch", refusal)
        told = self.cluster.run("n1", "wardomctl", "host", "maintenance", "on", "n2")
        self.assertIn("`wardomctl guest migrate g2`", told.stderr)
        self.follow("n1", "guest-cannot-leave", "g2", repair=lambda: [
            self.cluster.must(host, "rm", refusal) for host in ("n1", "n3")])


@slow
class Sleeper(RemedyCase):
    up_words = ("--hosts", "3", "--guests", "2")

    def reset(self):
        """No test follows."""

    def test_a_guest_has_suspended_itself(self):
        xml = self.cluster.must("n2", "virsh", "dumpxml", "--inactive", "g2")
        self.cluster.must("n2", "virsh", "define", "/dev/stdin",
                          stdin=xml.replace("</os>", "</os><features><acpi/></features>"))
        self.ctl_on("n2", "guest", "stop", "g2", "--force")
        self.ctl_on("n2", "guest", "start", "g2", "--on", "n2")

        def sleeps():  # by the write to ACPI's control register that its kernel would make
            self.cluster.must("n2", "virsh", "qemu-monitor-command", "g2", "--hmp",
                              "o /h 0x604 0x2400")
            return "pmsuspended" in self.cluster.must("n2", "virsh", "domstate", "g2")

        eventually("it sleeps", sleeps)
        self.follow("n1", "guest-asleep", "g2")


@slow
class Deaths(RemedyCase):
    up_words = ("--hosts", "3", "--guests", "2")

    def test_a_host_has_lost_power(self):
        self.cluster.lab("cut", "n2")
        self.follow("n1", "host-dead", "n2", "power it on")

    def test_its_guest_avoids_the_others(self):
        self.ctl_on("n1", "guest", "set", "g2", "--avoid", "n1,n3")
        self.cluster.lab("cut", "n2")
        self.follow("n3", "guest-fits-nowhere", "g2")
        self.await_recovery("n2")

    def test_it_dies_while_the_domain_is_disarmed(self):
        self.ctl_on("n1", "disarm")
        self.cluster.lab("cut", "n2")
        self.follow("n3", "guest-down", "g2", "disarmed")
        self.await_recovery("n2")

    def test_its_only_guest_is_not_protected(self):
        self.cluster.must("n3", "sh", "-c", "virsh define /dev/stdin && virsh start 'u 1'",
                          stdin=UNPROTECTED)
        self.addCleanup(self.cluster.run, "n3", "sh", "-c",
                        "virsh destroy 'u 1'; virsh undefine 'u 1'")
        self.quiet_watch(15.0)  # for the report of n3 to name it
        self.cluster.lab("cut", "n3")
        self.await_shown("n1", "unprotected-guest-lost", "u 1", "once n3 is back")
        for words in (["timeline"], ["timeline", "--list"], ["why", "n3"], ["why", "u 1"]):
            eventually(f"{words} names it", lambda words=words: "u 1" in self.cluster.run(
                "n2", "wardomctl", *words).stdout)
        for verb in ("stop", "start"):
            self.cluster.lab("service", "n1", "wardomd", verb)
        self.follow("n1", "unprotected-guest-lost", "u 1", repair=self.cluster.heal)


@slow
class RemovedHost(RemedyCase, AdminCase):
    def tearDown(self):
        self.assert_no_two_writers()

    def test_it_boots_again(self):
        self.cluster.lab("cut", "n3")
        self.await_recovery("n3")
        self.ctl("n1", "host", "remove", "n3", "--yes", "--ssh-timeout", "2")
        self.cluster.lab("power", "n3", "on")
        problem = self.await_shown("n3", "host-removed")
        self.assertEqual(self.cluster.status("n3")["problems"], [problem])
        self.run_remedy("n3", problem)
        self.assertIsNone(self.cluster.status("n3"))
        self.cluster.must("n3", "rm", TOML)
        self.assertIn("`wardomctl setup`", self.cluster.run("n3", "wardomctl", "status").stderr)


@slow
class Balance(RemedyCase):
    up_words = (*CROWD, "--balance", "advise")

    def reset(self):
        """The lab has only this test."""

    def test_a_host_is_crowded(self):
        self.follow("n2", "balance-advice")


@slow
class StartRefusedBeforeAClaim(RemedyCase, ResourceCase):
    def test_the_guest_is_named_on_every_host(self):
        xml = ("<domain type='qemu'><name>g9</name><memory unit='MiB'>16</memory>"
               "<uuid>99999999-9999-4999-8999-999999999999</uuid><os><type>hvm</type></os>"
               "<devices><disk type='file'><source file='/tmp/local.img'/><target dev='hda'/>"
               "</disk></devices></domain>")
        for host in self.cluster.host_names:
            self.cluster.must(host, "tee", "/tmp/g9.xml", stdin=xml)
        self.create("g9", config="/tmp/g9.xml")
        self.managed.remove("g9")  # it never runs
        for asked in self.cluster.host_names:
            self.await_shown(asked, "guest-start-failed", "g9")
        self.assertEqual(self.view("g9"), {"state": None})
        self.cluster.must("n1", "cibadmin", "--delete", "--scope", "resources", "--xml-text",
                          '<primitive id="vm-g9"/>')

    def reset(self):
        """No test follows in this lab, and the problem lasts for an hour."""


@slow
class UnderPacemaker(RemedyCase, ResourceCase):
    def await_given_up(self):
        eventually("Pacemaker has stopped it", lambda: self.view("g2").get("wanted") == "stopped"
                   and not self.located("g2", "n1"), LIMIT_S, self.explain)

    def test_pacemaker_gives_a_crashed_guest_up(self):
        host = self.manage("g2")
        self.cluster.must("n1", "crm_resource", "--resource", "vm-g2", "--meta", "--set-parameter",
                          "migration-threshold", "--parameter-value", "1")
        for other in self.cluster.others(host):
            self.cluster.must("n1", "crm_resource", "--resource", "vm-g2", "--ban", "--node", other)
        self.assertIn("no effect", self.ctl_on("n1", "guest", "set", "g2", "--on-crash", "leave"))
        self.cluster.must(host, "sh", "-c", "kill -9 $(cat /run/libvirt/qemu/g2.pid)")
        self.await_given_up()
        for asked in self.cluster.host_names:
            self.await_shown(asked, "guest-failed", "g2", "it crashed")
            self.assertRegex(self.ctl_on(asked, "why", "g2"), r"\Ag2 is down\n.*crash")
        self.assertIn("g2", self.ctl_on("n1", "timeline"))
        self.follow("n1", "guest-failed", "g2")
        self.await_on("g2", host)

        self.await_ended(host, "guest-failed")
        self.cluster.must(host, "sh", "-c", "kill -9 $(cat /run/libvirt/qemu/g2.pid)")
        self.await_given_up()
        self.await_shown("n1", "guest-failed", "to stay off, run `wardomctl guest protect g2`")
        self.type_in("n1", "wardomctl guest protect g2")
        self.await_ended("n3", "guest-failed")
        self.assertIsNone(self.where("g2"))
        self.cluster.must("n1", "crm_resource", "--cleanup")
        self.await_on("g2", host)


if __name__ == "__main__":
    unittest.main(verbosity=2)
