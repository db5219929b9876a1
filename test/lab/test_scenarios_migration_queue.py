#!/usr/bin/python3
"""Migrations wait for budgets and time windows, and take the other link.

Run as root: /usr/bin/python3 test/lab/test_scenarios_migration_queue.py
"""

from __future__ import annotations

import json
import time
import unittest

from scenario_support import ScenarioCase, eventually, slow

LIMIT_S = 120.0
CLOSED_DAY = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")[(time.gmtime().tm_wday + 3) % 7]


@slow
class MigrationQueue(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3", "--guest-memory", "48",
                "--migration", "max_incoming=1", "--migration", 'link="mgmt"',
                "--migration", "link_fallback=true", "--migration", f'windows=["{CLOSED_DAY}"]')

    def reset(self) -> None:
        self.cluster.run("n1", "wardomctl", "host", "maintenance", "off", "n1")
        super().reset()

    def record(self, guest: str) -> dict:
        done = self.cluster.run("n3", "wardomctl", "migration", "show", guest, "--json")
        return json.loads(done.stdout) if done.returncode == 0 else {}

    def await_why(self, guest: str, why: str) -> None:
        eventually(f"{guest}: {why}", lambda: why in (self.record(guest).get("why") or ""),
                   LIMIT_S, lambda: self.record(guest))

    def await_on(self, guest: str, host: str) -> None:
        eventually(f"{guest} runs on {host}",
                   lambda: self.cluster.truth()[guest]["running_on"] == [host]
                   and self.record(guest).get("done"), LIMIT_S, lambda: self.record(guest))

    def test_two_sources_take_turns_at_one_target(self) -> None:
        self.cluster.ctl("n1", "guest", "migrate", "g1", "n3", "--detach", "--bandwidth", "1MiB")
        eventually("g1 is being sent", lambda: self.record("g1").get("progress"), LIMIT_S)
        self.cluster.ctl("n1", "guest", "migrate", "g2", "n3", "--detach")
        self.await_why("g2", "waits for the budget of n3 (migration.max_incoming = 1)")
        self.cluster.must("n2", "wardomctl", "migration", "cancel", "g1")
        self.await_on("g2", "n3")
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], ["n1"])

    def test_a_host_is_emptied_at_once_and_its_guests_come_home_in_a_window(self) -> None:
        refused = self.cluster.run("n1", "wardomctl", "guest", "migrate", "g1", "n2",
                                   "--in-window", "--timeout", "1h")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("the next window of migration.windows opens in", refused.stderr)
        self.cluster.must("n1", "wardomctl", "host", "maintenance", "on")
        self.cluster.must("n1", "wardomctl", "host", "maintenance", "off", "--return")
        self.await_why("g1", "waits for a time window")
        eventually("n1 takes guests again", self.cluster.all_alive, LIMIT_S)
        self.cluster.must("n1", "wardomctl", "guest", "migrate", "g1", "n1")
        self.await_on("g1", "n1")
        listed = self.cluster.ctl("n1", "migration", "list", "g1")["migrations"]
        self.assertEqual((listed[1]["state"], listed[1]["why"]),
                         ("cancelled", "cancelled: another request took its place"))

    def test_the_end_of_a_maintenance_cancels_what_waits(self) -> None:
        self.cluster.must("n1", "wardomctl", "host", "maintenance", "on")
        self.cluster.must("n1", "wardomctl", "host", "maintenance", "off", "--return")
        self.await_why("g1", "waits for a time window")
        self.cluster.must("n1", "wardomctl", "host", "maintenance", "off")
        self.await_why("g1", "the maintenance is over")
        self.assertEqual(self.record("g1")["state"], "cancelled")

    def test_the_other_link_is_taken_while_the_configured_one_is_down(self) -> None:
        self.cluster.lab("link", "n2", "mgmt", "down")
        self.await_state("n2", "mgmt-lost", "n1")
        self.cluster.must("n1", "wardomctl", "guest", "migrate", "g1", "n2")
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], ["n2"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
