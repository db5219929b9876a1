#!/usr/bin/python3
"""A guest that rewrites its memory faster than the link carries it.

Run as root: /usr/bin/python3 test/lab/slow_steering.py
"""

from __future__ import annotations

import concurrent.futures
import subprocess
import unittest

from scenario_support import ScenarioCase, eventually

LIMIT_S = 120.0


class Overloaded(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "1", "--guest-memory", "48", "--dirty", "64",
                "--storage-rate", "16")

    def guest(self) -> dict:
        return self.cluster.truth()["g1"]

    def migrate(self, source: str, target: str) -> subprocess.CompletedProcess:
        return self.cluster.run(source, "wardomctl", "guest", "migrate", "g1", target)

    def job(self, host: str) -> str:
        return " ".join(self.cluster.must(host, "virsh", "domjobinfo", "g1").split())

    def assert_intact_on(self, host: str) -> None:
        sweeps = self.guest()["sweeps"]
        eventually("it has checked all its memory", lambda: self.guest()["sweeps"] >= sweeps + 2,
                   LIMIT_S, self.cluster.picture)
        self.assertEqual(self.guest()["damaged"], 0)
        self.assertEqual(self.guest()["running_on"], [host])

    def test_it_is_moved_by_slowing_it_down(self) -> None:
        source = self.guest()["running_on"][0]
        target, _ = self.cluster.others(source)
        done = self.migrate(source, target)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_intact_on(target)

    def test_the_throttle_does_not_outlast_a_daemon_that_dies(self) -> None:
        source = self.guest()["running_on"][0]
        target, _ = self.cluster.others(source)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            asked = pool.submit(self.migrate, source, target)
            eventually("it is slowed", lambda: "Auto converge throttle" in self.job(source),
                       LIMIT_S, self.cluster.picture)
            self.cluster.lab("service", source, "wardomd", "kill")
            self.assertNotEqual(asked.result().returncode, 0)
        eventually("the job has ended", lambda: "Job type: None" in self.job(source), LIMIT_S,
                   self.cluster.picture)
        self.assert_intact_on(source)


if __name__ == "__main__":
    unittest.main(verbosity=2)
