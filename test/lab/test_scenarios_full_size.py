#!/usr/bin/python3
"""A domain of 32 hosts on a slow volume.

Run as root: /usr/bin/python3 test/lab/test_scenarios_full_size.py
"""

from __future__ import annotations

import unittest

from scenario_support import ScenarioCase, eventually, slow


@slow
class LargeDomain(ScenarioCase):
    """Even two beats a second take most of two slow processors, which all hosts share."""

    up_words = ("--hosts", "32", "--guests", "3", "--slow-guests", "--profile", "default",
                "--server-rate", "20", "--beat-interval-ms", "1000")

    def reset(self) -> None:
        """Nothing follows."""

    def cut_and_await_its_guests(self, victim: str) -> None:
        before = {guest: now["boot"] for guest, now in self.cluster.truth().items()
                  if now["running_on"] == [victim]}
        self.assertTrue(before)
        self.cluster.lab("cut", victim)
        # Long before a lease could end, so by the BMC.
        eventually(f"the guests of {victim} run elsewhere", lambda: all(
            now["boot"] != before[guest] and len(now["running_on"]) == 1
            for guest, now in self.cluster.truth().items() if guest in before), 25.0)

    def test_a_power_cut_and_then_that_of_the_decider(self) -> None:
        self.cluster.make_decider("n1")
        self.cut_and_await_its_guests("n3")
        self.cut_and_await_its_guests("n1")
        self.starts_of("g2", 0)
        self.assertTrue(all(map(self.cluster.is_powered, self.cluster.others("n1", "n3"))))


if __name__ == "__main__":
    unittest.main(verbosity=2)
