#!/usr/bin/python3
"""Hosts without a lease: a planned hold of the state volume, and a host without protected guests.

Run as root: /usr/bin/python3 test/lab/slow_no_lease.py
"""

from __future__ import annotations

import json
import unittest

from scenario_support import ANY_ID, ScenarioCase, eventually

SLOW_S = 120.0


class NoLease(ScenarioCase):
    """Two guests, so n3 has none. Without ride-out, so that nothing else spares a host."""

    up_words = ("--hosts", "3", "--guests", "2", "--profile", "default", "--outage", "fence")

    def volume(self, *words: str) -> dict:
        return json.loads(self.cluster.must("n1", "wardomctl", "volume", *words, "--json"))

    def slot(self, host: str) -> dict:
        return next(slot for slot in self.volume("show")["slots"] if slot["name"] == host)

    def await_leases(self) -> None:
        eventually("n1 and n2 publish leases",
                   lambda: self.slot("n1")["w_s"] and self.slot("n2")["w_s"], SLOW_S)
        eventually("all hosts alive", self.cluster.all_alive, SLOW_S, self.cluster.picture)

    def await_idle(self) -> None:
        if self.await_decider() == "n3":
            self.cluster.make_decider("n1")
        eventually("n3 is idle", lambda: self.slot("n3")["idle"], SLOW_S)
        self.assertIsNone(self.slot("n3")["w_s"])

    def longer_than_a_lease(self) -> float:
        shown = self.volume("show")["profile"]
        return shown["t_f_s"] + shown["w_s"] + 5

    def assert_nobody_reset(self) -> None:
        self.assert_no_reset()

    def test_hold_covers_the_storage_and_stopped_programs_and_ends_by_time(self) -> None:
        wait_s = self.longer_than_a_lease()
        held = self.volume("hold", "--for", "1h")
        self.assertEqual((held["state"], held["by"]), ("held", "n1"))
        self.assertEqual(self.volume("show")["use"]["until"], held["until"])
        self.await_problem("n2", "volume-held", "by n1", held["until"])
        moved = self.cluster.run("n2", "wardomctl", "volume", "profile", "tolerant")
        self.assertEqual(moved.returncode, 3)
        self.assertIn("wardomctl volume resume", moved.stderr)
        # Its time is over while the storage is away, and the command's host is stopped.
        self.volume("hold", "--for", "20s")
        for service in ("wardomd", "keeper"):
            self.cluster.lab("service", "n1", service, "stop")
        self.cluster.lab("storage", "pause")
        self.quiet_watch(wait_s)
        self.cluster.lab("storage", "resume")
        eventually("the hold ends", lambda: self.volume("show")["use"]["state"] == "in-use", SLOW_S)
        self.await_problem("n2", "hold-not-ended", "n1")
        for service in ("keeper", "wardomd"):
            self.cluster.lab("service", "n1", service, "start")
        self.await_leases()
        self.assert_all_untouched()
        self.assert_nobody_reset()

    def test_resume_and_another_l_late(self) -> None:
        self.volume("hold", "--for", "1h")
        self.assertEqual(self.volume("resume")["state"], "resumed")
        self.assertEqual(self.volume("resume")["state"], "unchanged")
        late_s = self.volume("show")["profile"]["l_late_s"] + 1
        self.assertEqual(self.volume("profile", "--l-late", f"{late_s:g}s")["state"], "changed")
        self.await_leases()
        self.assertEqual(self.cluster.ctl("n2", "status")["profile"]["l_late_s"], late_s)
        self.assert_all_untouched()

    def test_idle_host_outlives_the_loss_of_its_storage(self) -> None:
        self.await_idle()
        self.await_no_problem("n1", ANY_ID, "lease")
        wait_s = self.longer_than_a_lease()
        before = self.cluster.incarnation("n1", "n3")
        self.cluster.lab("link", "n3", "storage", "down")
        self.quiet_watch(wait_s)
        self.cluster.lab("heal")
        eventually("n3 goes on", lambda: self.cluster.incarnation("n1", "n3") > before, SLOW_S)
        self.await_leases()
        self.assert_all_untouched()
        self.assert_nobody_reset()

    def test_idle_host_takes_guests_over_under_a_lease(self) -> None:
        self.cluster.ctl("n2", "guest", "set", "g2", "--prefer", "n3")
        self.await_idle()
        self.cluster.lab("cut", "n2")
        self.assertEqual(set(self.await_recovery("n2").values()), {"n3"})
        self.assertTrue(self.slot("n3")["w_s"])

    def test_idle_host_that_dies_with_its_bmc_is_proved_dead(self) -> None:
        self.await_idle()
        self.cluster.lab("pull", "n3")
        eventually("n3 is dead", lambda: self.cluster.state("n1", "n3") == "dead", SLOW_S)
        self.await_proof("n3", "released")
        self.assert_all_untouched()


if __name__ == "__main__":
    unittest.main()
