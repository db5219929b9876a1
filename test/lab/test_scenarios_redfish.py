#!/usr/bin/python3
"""Hosts whose BMCs speak Redfish, beside one whose BMC speaks IPMI.

Run as root: /usr/bin/python3 test/lab/test_scenarios_redfish.py
"""

from __future__ import annotations

import unittest

from scenario_support import ScenarioCase, eventually, slow

# Where a false `off` would be believed, a guest would run elsewhere within two seconds.
LIE_WATCH_S = 3.0


class RedfishCase(ScenarioCase):
    # Without a watchdog there is no lease, so only the BMC can prove a host dead.
    up_words = ("--hosts", "3", "--guests", "3", "--bmc", "mixed", "--no-watchdog")

    def setUp(self) -> None:
        super().setUp()
        self.decider = self.await_decider()
        self.victim = next(host for host in ("n3", "n1") if host != self.decider)
        self.await_reading("on")

    def await_reading(self, power: str) -> None:
        def reading() -> str | None:
            return self.cluster.host_view(self.decider, self.victim).get("power")

        eventually(f"{self.decider} reads {power}", lambda: reading() == power,
                   explain=self.cluster.picture)

    def assert_recovered_by_power(self, victim: str) -> list[str]:
        """Returns the steps of the recovery."""
        where = self.await_recovery(victim)
        self.assert_off_before_starts(victim)
        line = self.assert_timeline(self.cluster.others(victim)[0], victim, where, "power-off")
        return [step["what"] for step in line["steps"]]


class Redfish(RedfishCase):
    def test_power_cut(self) -> None:
        about_bmcs = [one for one in self.cluster.problems(self.decider) if "BMC" in one]
        self.assertEqual(about_bmcs, [], "every BMC is verified by its UUID")
        self.cluster.lab("cut", self.victim)
        self.assert_recovered_by_power(self.victim)

    def test_hang(self) -> None:
        self.cluster.lab("hang", self.victim)
        self.assertIn("power-off", self.assert_recovered_by_power(self.victim))


@slow
class RedfishFaults(RedfishCase):
    def test_dead_bmc_is_named_and_used_again(self) -> None:
        self.cluster.lab("bmc", self.victim, "down")
        self.await_problem(self.decider, "bmc-unreachable", self.victim, "Redfish", "https://")
        self.cluster.lab("bmc", self.victim, "up")
        self.await_reading("on")
        self.assert_all_untouched()

    def test_lying_bmc_proves_nothing(self) -> None:
        self.cluster.lab("bmc", self.victim, "lie")
        self.await_reading("off")
        self.await_problem(self.decider, "bmc-distrusted", self.victim)
        self.cluster.lab("hang", self.victim)
        self.await_state(self.victim, "suspect", self.decider)
        self.quiet_watch(LIE_WATCH_S, also=self.assert_nobody_dead)
        self.cluster.lab("resume", self.victim)
        eventually("all hosts alive", self.cluster.all_alive, explain=self.cluster.picture)
        self.assert_all_untouched()
        self.cluster.lab("bmc", self.victim, "up")
        self.await_reading("on")
        self.cluster.must(self.decider, "wardomctl", "host", "trust-bmc", self.victim)

    def test_power_cut_of_the_decider(self) -> None:
        self.cluster.lab("cut", self.decider)
        self.assert_recovered_by_power(self.decider)


if __name__ == "__main__":
    unittest.main()
