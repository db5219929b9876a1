#!/usr/bin/python3
"""A host falls ill, by generated faults: its guests leave live, or Wardom says that they would.

Run as root: /usr/bin/python3 test/lab/test_scenarios_evacuation.py
"""

from __future__ import annotations

import json
import unittest

from scenario_support import ScenarioCase, eventually, slow

LIMIT_S = 120.0
# Longer than any real fault of the lab takes to start an evacuation.
HARMLESS_S = 30.0
COMPONENTS = {"psu": "power", "fan": "fan", "memory": "memory", "disk": "disk", "nic": "network"}
ASK = """
import socket, sys
with socket.socket(socket.AF_UNIX) as daemon:
    daemon.connect("/run/wardom/wardomd.sock")
    daemon.sendall(sys.stdin.buffer.read())
    print(daemon.makefile().read())
"""


class HealthCase(ScenarioCase):
    def setUp(self):
        super().setUp()
        self.ailments = []
        self.await_health(self.cluster.host_names, "healthy")

    def reset(self):
        for host, what in self.ailments:
            self.cluster.lab("ail", host, what, "clear")
        self.cluster.heal()

        def cleared():
            ill = [host for host in self.cluster.host_names if self.state(host) != "healthy"]
            for host in ill:
                if self.health(host)["latched"] or self.health(host)["probation"]:
                    self.cluster.run("n1", "wardomctl", "host", "clear", host)
            return not ill
        eventually("all hosts are healthy", cleared, LIMIT_S, self.picture)
        self.go_home()

    def go_home(self):
        self.cluster.bring_home()

    def ail(self, host, what):
        self.ailments.append((host, what))
        self.cluster.lab("ail", host, what)

    def picture(self):
        return self.cluster.picture() + "\n" + self.cluster.run("n1", "wardomctl", "health").stdout

    def health(self, host):
        return next(h for h in self.cluster.ctl("n1", "health")["hosts"] if h["name"] == host)

    def state(self, host):
        return self.health(host)["state"]

    def await_health(self, hosts, state):
        eventually(f"{hosts} are {state}", lambda: all(self.state(h) == state for h in hosts),
                   LIMIT_S, self.picture)

    def await_finding(self, host, what):
        eventually(f"{host} has a finding about {what}", lambda: any(
            finding["component"] == COMPONENTS[what] or what in finding["what"].lower()
            for finding in self.health(host)["findings"]), LIMIT_S, self.picture)

    def for_pacemaker(self, host):
        """As HostGuard is told."""
        reply = self.cluster.must(host, "python3", "-c", ASK, stdin='{"do": "host-here"}\n')
        return json.loads(reply)["result"]["health"]["for_pacemaker"]

    def running_on(self, host):
        return [g for g, entry in self.cluster.truth().items() if host in entry["running_on"]]

    def assert_none_restarted(self):
        eventually("all guests count", lambda: all(
            entry["counting"] for entry in self.cluster.truth().values()), explain=self.picture)
        self.assertEqual({g: entry["boot"] for g, entry in self.cluster.truth().items()},
                         {g: entry["boot"] for g, entry in self.before.items()})
        self.assert_no_start(self.began_ms)


class Acting(HealthCase):
    up_words = ("--hosts", "3", "--guests", "5", "--health", "act")

    def evacuate_and_cut(self, what):
        guests = self.guests_of("n2")
        self.ail("n2", what)
        eventually("n2 is empty", lambda: not self.running_on("n2"), LIMIT_S, self.picture)
        eventually("the volume says so", lambda: all(
            self.cluster.guest_view("n1", guest)["owner"] in ("n1", "n3") and
            self.cluster.guest_view("n1", guest)["state"] == "running" for guest in guests))
        self.await_finding("n2", what)
        self.await_problem("n3", "host-unhealthy", "is being evacuated", where="n2")
        self.assertEqual(self.for_pacemaker("n2"), "evacuating")
        self.cluster.lab("cut", "n2")
        self.await_state("n2", "dead", "n1", "n3")
        self.assert_none_restarted()
        return guests


class FanFails(Acting):
    def test_guests_leave_before_the_cut_and_come_home_after_the_repair(self):
        guests = self.evacuate_and_cut("fan")
        self.assertIn("health", {fact["source"]
                                 for fact in self.cluster.ctl("n3", "why", "n2")["chain"]})
        self.cluster.lab("ail", "n2", "fan", "clear")
        self.cluster.heal()
        eventually("n2 is on probation", lambda: self.health("n2")["probation"], LIMIT_S,
                   self.picture)
        self.assertEqual(self.running_on("n2"), [])
        self.cluster.must("n3", "wardomctl", "host", "clear", "n2")
        eventually("the guests are home", self.cluster.all_at_home, LIMIT_S, self.picture)
        self.assertEqual(self.running_on("n2"), guests)
        self.assert_none_restarted()


@slow
class StoppedGuest(Acting):
    def test_it_starts_on_another_host_than_its_evacuated_one(self):
        guest = self.guests_of("n2")[0]
        self.cluster.must("n1", "wardomctl", "guest", "stop", guest, "--force")
        self.ail("n2", "psu")
        self.await_health(["n2"], "evacuating")
        started = self.cluster.must("n1", "wardomctl", "guest", "start", guest)
        self.assertRegex(started, "runs on n[13]")


@slow
class OtherFaults(Acting):
    def go_home(self):
        eventually("the guests are home", self.cluster.all_at_home, LIMIT_S, self.picture)

    def test_power_supply(self):
        self.evacuate_and_cut("psu")

    def test_memory(self):
        self.evacuate_and_cut("memory")

    def test_disk(self):
        self.evacuate_and_cut("disk")

    def test_network_card(self):
        self.evacuate_and_cut("nic")


@slow
class FanFailsOverRedfish(Acting):
    up_words = (*Acting.up_words, "--bmc", "redfish")

    def test_guests_leave_before_the_cut(self):
        self.evacuate_and_cut("fan")


@slow
class Harmless(Acting):
    def assert_nobody_evacuates(self):
        def look():
            states = {h["name"]: h["state"] for h in self.cluster.ctl("n1", "health")["hosts"]}
            self.assertNotIn("evacuating", states.values())
        self.quiet_watch(HARMLESS_S, look)
        self.assert_all_untouched()

    def test_sensors_that_stick_glitch_or_vanish(self):
        for what in ("stuck", "glitch", "vanish"):
            with self.subTest(what):
                self.ail("n2", what)
                self.assert_nobody_evacuates()
                self.cluster.lab("ail", "n2", what, "clear")

    def test_a_counter_that_wraps_and_a_bmc_that_is_reset(self):
        self.ail("n2", "wrap")
        self.cluster.lab("ail", "n2", "bmc-reset")
        self.assert_nobody_evacuates()

    def test_a_room_that_gets_warm(self):
        self.ail("all", "room")
        self.assert_nobody_evacuates()
        self.await_problem("n3", ("host-unhealthy", "shared-health-problem"), "room")

    def test_most_hosts_ill_at_once_are_only_told_of(self):
        """The host that reports first may begin to be emptied."""
        self.ail("all", "psu")
        for host in self.cluster.host_names:
            self.await_problem("n3", "host-unhealthy", "over a third", where=host)
        self.await_health(self.cluster.host_names, "watch")
        self.assertEqual(self.for_pacemaker("n2"), "unknown")
        self.assert_none_restarted()


class Advising(HealthCase):
    up_words = ("--hosts", "3", "--guests", "5", "--health", "advise")

    def is_only_advised(self, what):
        guests = self.guests_of("n2")
        self.ail("n2", what)
        self.await_health(["n2"], "evacuating")
        self.await_finding("n2", what)
        self.assertFalse(self.health("n2")["in_force"])
        self.assertEqual(self.for_pacemaker("n2"), "unknown")
        self.await_problem("n3", "host-unhealthy", "would be evacuated", *guests,
                           "would migrate to", where="n2")
        self.quiet_watch(3)
        self.assertEqual(self.cluster.ctl("n2", "migration", "list")["migrations"], [])
        self.assert_all_untouched()


class AdviceOnly(Advising):
    def test_a_supply_fails_and_nothing_migrates(self):
        self.is_only_advised("psu")

    def test_recovery_does_not_wait_for_the_collector(self):
        self.cluster.lab("service", "n1", "health", "hang")
        self.cluster.lab("service", "n3", "health", "stop")
        self.cluster.lab("service", "n2", "health", "hang")
        for host in ("n1", "n2", "n3"):
            self.await_problem("n1", "health-collector-down", "stopped reporting", where=host)
        self.assertTrue(self.cluster.all_alive())
        self.cluster.lab("cut", "n2")
        self.await_recovery("n2")
        self.await_proof("n2", "power-off")


@slow
class AdviceOnOtherFaults(Advising):
    def test_fan(self):
        self.is_only_advised("fan")

    def test_memory(self):
        self.is_only_advised("memory")

    def test_disk(self):
        self.is_only_advised("disk")

    def test_network_card(self):
        self.is_only_advised("nic")


if __name__ == "__main__":
    unittest.main(verbosity=2)
