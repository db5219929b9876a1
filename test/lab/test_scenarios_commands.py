#!/usr/bin/python3
"""`wardomctl guest` from hosts that do not have the guest, and for several guests at once.

Run as root: /usr/bin/python3 test/lab/test_scenarios_commands.py
"""

from __future__ import annotations

import json
import os
import subprocess
import time
import unittest

from scenario_support import GUEST_XML, ScenarioCase, each, eventually, lab_hosts, slow


class GuestCommands(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3", "--profile", "fast")

    def setUp(self) -> None:
        super().setUp()
        self.await_relay()

    def await_relay(self) -> None:
        for host in self.cluster.host_names:
            eventually(
                f"{host} can ask all hosts",
                lambda host=host: self.guest(host, "check", "--all").stderr == "",
                explain=self.cluster.picture,
            )

    def guest(self, host: str, *words: str) -> subprocess.CompletedProcess:
        return self.cluster.run(host, "wardomctl", "guest", *words)

    def does(self, host: str, *words: str) -> str:
        return self.cluster.must(host, "wardomctl", "guest", *words)

    def refused(self, code: int, host: str, *words: str) -> str:
        done = self.guest(host, *words)
        self.assertEqual(done.returncode, code, done)
        return done.stderr

    def assert_runs(self, guest: str, *hosts: str) -> None:
        eventually(
            f"{guest} runs on {hosts}",
            lambda: self.cluster.truth()[guest]["running_on"] == list(hosts),
            explain=self.cluster.picture,
        )


class FromAnyHost(GuestCommands):
    def test_protection(self) -> None:
        self.does("n3", "unprotect", "g1", "g2")
        self.assertIn("would be accepted", self.does("n3", "check", "g1"))
        self.does("n2", "protect", "g1", "--priority", "4")
        shown = self.cluster.ctl("n2", "guest", "show", "g1")
        self.assertEqual((shown["owner"], shown["priority"]), ("n1", 4))
        results = self.cluster.ctl("n1", "guest", "protect", "--all")
        self.assertEqual([(one["guest"], one["ok"]) for one in results], [("g2", True)])

        done = self.guest("n3", "set", "g1", "nobody", "--priority", "0", "--json")
        self.assertEqual(done.returncode, 1, done)
        self.assertEqual([one["exit"] for one in json.loads(done.stdout)], [0, 1])
        self.assertIn("no other host", self.refused(1, "n3", "protect", "nobody"))
        self.assert_all_untouched()

    def test_no_second_definition_is_protected_beside_a_running_guest(self) -> None:
        self.does("n1", "unprotect", "g2")
        self.cluster.must("n1", "virsh", "define", GUEST_XML.format("g2"))
        self.addCleanup(self.cluster.run, "n1", "virsh", "undefine", "g2")
        self.assertIn("g2 runs on n2", self.refused(3, "n1", "protect", "g2", "--on", "n1"))
        self.assertIn("would be accepted", self.does("n1", "check", "g2", "--on", "n1"))

        self.cluster.ask_manager("n2", "stop", "wardomd")
        self.await_state("n2", "daemon-down", "n1")
        self.assertIn("may run on n2", self.refused(3, "n1", "protect", "g2"))
        self.cluster.ask_manager("n2", "start", "wardomd")
        self.await_relay()
        eventually("g2 is protected", lambda: self.guest("n2", "protect", "g2").returncode == 0)
        self.assert_all_untouched()

    def test_a_name_of_two_guests_is_refused(self) -> None:
        first = self.cluster.ctl("n2", "guest", "show", "g1")["uuid"]
        twin = "<domain type='qemu'><name>g1</name><memory>16384</memory>"
        twin += "<os><type>hvm</type></os></domain>"
        self.cluster.must("n2", "virsh", "define", "/dev/stdin", stdin=twin)
        second = self.cluster.must("n2", "virsh", "domuuid", "g1").strip()
        self.addCleanup(self.cluster.run, "n2", "virsh", "undefine", second)
        eventually("n3 finds both", lambda: second in self.guest("n3", "check", "g1").stderr)
        self.does("n3", "protect", second)
        self.addCleanup(self.guest, "n3", "unprotect", second)
        for command in ("show", "check", "protect", "set", "unprotect", "start", "stop", "retry"):
            said = self.refused(2, "n3", command, "g1")
            for word in ("ambiguous", first, second):
                self.assertIn(word, said, command)
        self.assertIn("ambiguous", self.refused(2, "n3", "migrate", "g1", "n3"))
        self.assertIn("ambiguous", self.cluster.run("n3", "wardomctl", "why", "-v", "g1").stderr)
        self.does("n3", "unprotect", second)
        self.assert_all_untouched()

    def test_a_host_that_refused_a_start_is_not_the_guests_last_host(self) -> None:
        self.does("n3", "stop", "g1", "--force")
        self.add_hook("n2", "exit 1")
        self.refused(1, "n3", "start", "g1", "--on", "n2")
        eventually(
            "n3 has read the refusal",
            lambda: self.cluster.ctl("n3", "guest", "show", "g1")["owner"] != "n2",
        )
        self.assertEqual(self.does("n3", "start", "g1"), "guest g1 runs on n1\n")
        self.assert_runs("g1", "n1")

    def test_stop_start_and_migrate(self) -> None:
        self.assertEqual(self.does("n2", "stop", "g1", "--force"), "guest g1 is off\n")
        self.assert_runs("g1")
        self.assertIn("root on n2", self.cluster.must("n1", "wardomctl", "why", "-v", "g1"))
        self.assertIn("stays off", self.does("n2", "retry", "g1"))
        said = self.cluster.run("n3", "virsh", "create", GUEST_XML.format("g1")).stderr
        self.assertIn("`wardomctl guest start g1 --on n3`", said)

        self.assertEqual(self.does("n2", "start", "g1", "--on", "n3"), "guest g1 runs on n3\n")
        self.assert_runs("g1", "n3")
        self.assertIn("guest migrate", self.refused(1, "n1", "start", "g1", "--on", "n2"))
        self.does("n2", "migrate", "g1", "n1")
        self.assert_runs("g1", "n1")

        self.assertEqual(self.does("n3", "stop", "--all", "--timeout", "1s").count("is off"), 3)
        self.does("n3", "start", "--all")
        for number in "123":
            self.assert_runs(f"g{number}", f"n{number}")
        self.assertIn("runs already", self.does("n3", "start", "g1"))


@slow
class OlderDefinition(GuestCommands):
    def test_it_is_not_protected_in_place_of_the_snapshots(self) -> None:
        top = f"/run/wardom-lab/{self.cluster.name}/disks/guests/g1-top"
        base = ["-u", "-F", "raw", "-b", "nbd://10.78.0.200:10809/g1"]
        subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", *base, top, "1M"], check=True)
        os.truncate(top, 4 << 20)
        snapshot = (
            "<domainsnapshot><disks><disk name='hda' snapshot='external' type='network'>"
            "<driver type='qcow2'/><source protocol='nbd' name='g1-top'>"
            "<host name='10.78.0.200' port='10809'/></source></disk></disks></domainsnapshot>"
        )
        options = ("/dev/stdin", "--disk-only", "--reuse-external", "--no-metadata")
        self.cluster.must("n1", "virsh", "snapshot-create", "g1", *options, stdin=snapshot)
        eventually("it is recorded", lambda: "g1-top" in self.does("n2", "show", "g1", "--json"))
        self.does("n2", "stop", "g1", "--force")

        self.does("n2", "unprotect", "g1")
        self.cluster.must("n2", "virsh", "define", GUEST_XML.format("g1"))
        eventually("both are found", lambda: "n1 and n2" in self.guest("n3", "check", "g1").stderr)
        done = self.guest("n2", "protect", "--all")
        self.assertIn("choose one with --on", done.stdout + done.stderr)
        self.cluster.must("n2", "virsh", "undefine", "g1")
        self.does("n1", "protect", "g1")

        self.cluster.lab("cut", "n1")
        self.await_state("n1", "dead", "n3")
        self.cluster.must("n3", "virsh", "define", GUEST_XML.format("g1"))
        self.assertIn("backing image", self.refused(3, "n3", "protect", "g1", "--on", "n3"))
        self.does("n3", "start", "g1", "--on", "n3")
        self.assertIn("g1-top", self.cluster.must("n3", "virsh", "domblklist", "g1"))

    def reset(self) -> None:
        """The lab cannot read a guest's counter from an overlay, and this is its only test."""


@slow
class AfterTrouble(GuestCommands):
    def test_retry_of_a_guest_that_was_given_up(self) -> None:
        self.does("n1", "set", "g2", "--on-crash", "leave")
        self.addCleanup(self.guest, "n1", "set", "g2", "--on-crash", "default")
        pid = self.cluster.must("n2", "cat", "/run/libvirt/qemu/g2.pid").strip()
        self.cluster.must("n2", "kill", "-KILL", pid)
        self.await_problem("n2", "guest-failed", "crashed", "wardomctl guest retry g2")
        self.does("n1", "retry", "g2")
        self.assert_runs("g2", "n2")
        pid = self.cluster.must("n2", "cat", "/run/libvirt/qemu/g2.pid").strip()
        self.cluster.must("n2", "kill", "-KILL", pid)
        self.await_problem("n2", "guest-failed", "crashed", "wardomctl guest retry g2")
        self.does("n1", "retry", "g2", "--on", "n3")
        self.assert_runs("g2", "n3")
        self.does("n1", "migrate", "g2", "n2")

    def test_guests_that_were_off_when_their_host_died(self) -> None:
        self.does("n1", "migrate", "g2", "n3")
        self.does("n1", "stop", "g2", "g3", "--force")
        self.cluster.lab("cut", "n3")
        self.does("n2", "start", "g3", "--on", "n1")
        self.assert_runs("g3", "n1")
        self.does("n1", "unprotect", "g2")
        self.assertEqual(self.cluster.guest_view("n1", "g2"), {})

    def test_a_guest_that_was_off_when_its_host_left(self) -> None:
        self.does("n1", "stop", "g3", "--force")
        self.cluster.ask_manager("n3", "stop", "wardomd")
        eventually(
            "n1 names the host to use",
            lambda: "run the command on n3" in self.guest("n1", "protect", "g3").stderr,
        )
        self.cluster.ask_manager("n3", "stop", "keeper")
        self.await_state("n3", "left", "n1")
        self.cluster.lab("cut", "n3")
        self.does("n1", "start", "g3", "--on", "n2")
        self.assert_runs("g3", "n2")

    def test_protect_asks_before_it_takes_a_copy_that_may_run_elsewhere(self) -> None:
        self.does("n1", "stop", "g2", "--force")
        self.does("n1", "unprotect", "g2")
        self.cluster.ask_manager("n3", "stop", "wardomd")
        self.assertIn("may run on n3", self.refused(3, "n1", "protect", "g2"))
        self.cluster.ask_manager("n3", "start", "wardomd")
        self.does("n1", "protect", "g2", "--on", "n2")
        self.does("n1", "start", "g2")
        self.assert_runs("g2", "n2")


@slow
class OffBeforePowerOff(GuestCommands):
    """A UPS script ends the guests, and all hosts lose power. No host has seen the others die."""

    up_words = ("--hosts", "3", "--guests", "2", "--profile", "default")

    def test_they_start_without_waiting_for_the_old_leases(self) -> None:
        self.cluster.must("n1", "virsh", "destroy", "g1")
        self.does("n3", "stop", "g2", "--force")
        eventually("g1 is off", lambda: self.cluster.guest_view("n3", "g1")["wanted"] == "stopped")
        lease_s = self.cluster.status("n1")["profile"]["d_s"]
        record = self.cluster.record
        each(lambda host: lab_hosts.cut(record, host), record.hosts)
        each(lambda host: self.cluster.lab("power", host, "on"), self.cluster.host_names)
        self.await_state("n1", "alive", "n1")
        began = time.monotonic()
        eventually(
            "virsh starts it where it was",
            lambda: self.cluster.run("n1", "virsh", "start", "g1").returncode == 0,
            explain=self.cluster.picture,
        )
        self.assertLess(time.monotonic() - began, lease_s)
        self.await_relay()
        self.does("n1", "start", "g2", "--on", "n3")
        self.assert_runs("g1", "n1")
        self.assert_runs("g2", "n3")


if __name__ == "__main__":
    unittest.main(verbosity=2)
