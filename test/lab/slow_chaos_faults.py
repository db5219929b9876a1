#!/usr/bin/python3
"""Chaos's own faults, where one gets in the way of another.

Run as root: /usr/bin/python3 test/lab/slow_chaos_faults.py
"""

import unittest
from pathlib import Path

from chaos_faults import MEMORY_CONTROLLERS
from chaos_run import Run
from chaos_schedule import Fault, LabPlan, Schedule
from scenario_support import ROOT


@unittest.skipUnless(ROOT, "the lab needs root")
class OverlappingFaults(unittest.TestCase):
    def test_out_of_memory_of_a_keeper_that_waits_for_its_volume(self):
        """It outlives its SIGKILL until the I/O ends."""
        lab = LabPlan(hosts=3, guests=3, profile="fast", outage="ride-out", stay_up=False,
                      watchdog=True)
        faults = (Fault(0, "storage-pause", (), at_s=1.0, for_s=12.0),
                  Fault(1, "service", ("n1",), at_s=3.0, for_s=1.0,
                        args={"service": "keeper", "way": "oom"}))
        run = Run(Schedule(seed=1, mode="mixed", minutes=0.3, lab=lab, faults=faults), print)
        report = run.go()
        self.assertEqual(report["failures"], [])
        self.assertEqual(report["left_out"], [])
        for root, _ in MEMORY_CONTROLLERS:
            self.assertEqual(list(Path(root).glob(f"{run.cluster.name}-*")), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
