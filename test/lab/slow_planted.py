#!/usr/bin/python3
"""Chaos finds each bug of wardomd-planted.

Run as root: /usr/bin/python3 test/lab/slow_planted.py
"""

from __future__ import annotations

import os
import unittest

from chaos_operations import plant
from chaos_run import Run
from chaos_schedule import draw_schedule
from chaos_silence import SilenceWatch
from scenario_support import ROOT, Cluster, eventually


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

    def test_a_silent_host_whose_guests_are_taken_for_running(self) -> None:
        cluster = Cluster(f"silent{os.getpid()}")
        self.addCleanup(cluster.down)
        cluster.up("--hosts", "3", "--guests", "3", "--no-watchdog")
        plant(cluster, "silence")
        watch = SilenceWatch(cluster)
        watch.start()
        self.addCleanup(watch.end)
        cluster.lab("pull", "n2")
        eventually("both rules are seen broken", lambda: watch.findings >= {
            "n1 calls g2 running on n2, which has stopped",
            "g2 is down, and no problem on n3 names it"}, 90.0, lambda: watch.findings)


if __name__ == "__main__":
    unittest.main(verbosity=2)
