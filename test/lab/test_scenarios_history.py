#!/usr/bin/python3
"""`wardomctl history` across the hosts, also while a collector hangs or is stopped.

Run as root: /usr/bin/python3 test/lab/test_scenarios_history.py
"""

from __future__ import annotations

import re
import unittest

from scenario_support import ScenarioCase, eventually, slow


class History(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "1", "--profile", "fast", "--health", "advise")

    def history(self, asked: str, *words: str) -> dict:
        eventually(f"{asked} has a history of {words[0]}",
                   lambda: not self.cluster.run(asked, "wardomctl", "history", *words).returncode)
        return self.cluster.ctl(asked, "history", *words)

    def readings_in_file(self, host: str) -> bool:
        done = self.cluster.run(host, "wardomctl", "history", "g1", "memory", "--csv",
                                "--file", "/var/lib/wardom/health/history.db")
        return len(done.stdout.splitlines()) > 1

    def test_a_guests_history_follows_it_and_outlives_the_collector(self) -> None:
        cluster = self.cluster
        eventually("n3 shows the series of n1", lambda: any(
            one["name"] == "load/cpu/used" for one in self.history("n3", "n1")["series"]))
        self.assertIn("n1: load/cpu/used, in %",
                      cluster.must("n3", "wardomctl", "history", "n1", "cpu/used"))
        eventually("g1 has samples", lambda: self.history("n3", "g1", "memory")["points"])

        cluster.must("n3", "wardomctl", "guest", "migrate", "g1", "n2")
        eventually("n2 has samples of g1, and the migration is listed once", lambda: [
            event["record"]["state"] for event in self.history("n3", "g1")["events"]
            if event["kind"] == "migration"] == ["done"] and self.readings_in_file("n2"))

        cluster.lab("service", "n1", "health", "stop")
        there = self.history("n3", "g1", "memory", "--since", "5m")
        self.assertEqual([host["host"] for host in there["silent"]], ["n1"])
        here = self.history("n1", "g1", "memory", "--since", "5m")
        self.assertEqual(here["silent"], [])
        self.assertLess(here["points"][0]["at_ms"], there["points"][0]["at_ms"])
        self.assertGreaterEqual(here["points"][-1]["at_ms"], there["points"][-1]["at_ms"])
        refused = cluster.run("n3", "wardomctl", "history", "n1")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("n1: wardom-health does not run there", refused.stderr)

    @slow
    def test_a_hung_collector_is_named_and_a_recovery_is_listed(self) -> None:
        cluster = self.cluster
        self.history("n3", "n2")
        cluster.lab("service", "n2", "health", "hang")
        silent = self.history("n3", "g1", "memory")["silent"]
        self.assertEqual([host["host"] for host in silent], ["n2"])
        self.assertIn("has not answered within", silent[0]["why"])
        self.assert_nobody_dead()
        cluster.lab("service", "n2", "health", "resume")

        cluster.lab("cut", "n1")
        target = self.await_recovery("n1")["g1"]
        eventually("the recovery is in the history of the guest's new host",
                   lambda: re.search("recovery +n1: dead",
                                     cluster.must("n3", "wardomctl", "history", target)))
        self.assertIn("wardomctl timeline", cluster.run("n3", "wardomctl", "history", "n1").stderr)
        cluster.lab("power", "n1", "on")


if __name__ == "__main__":
    unittest.main()
