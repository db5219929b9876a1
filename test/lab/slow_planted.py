#!/usr/bin/python3
"""The chaos of operations finds each bug of wardomd-planted.

Run as root: /usr/bin/python3 test/lab/slow_planted.py
"""

from __future__ import annotations

import unittest

from chaos_run import Run
from chaos_schedule import draw_schedule
from scenario_support import ROOT


@unittest.skipUnless(ROOT, "the lab needs root")
class Planted(unittest.TestCase):
    def assert_found(self, bug: str, seed: int, minutes: float, finding: str) -> None:
        report = Run(draw_schedule(seed, minutes, "operations"), print, bug).go()
        self.assertRegex("\n".join(report["failures"]), finding)

    def test_a_migration_that_resumes_a_paused_guest(self) -> None:
        self.assert_found("pause", 3, 2, "was paused, and has been resumed")

    def test_a_maintenance_that_restarts_a_guest(self) -> None:
        self.assert_found("maintenance", 3, 1.2, "no fault allowed its end")

    def test_a_snapshot_that_is_not_recorded(self) -> None:
        self.assert_found("snapshot", 2, 1.5, "names the disk that it uses")


if __name__ == "__main__":
    unittest.main(verbosity=2)
