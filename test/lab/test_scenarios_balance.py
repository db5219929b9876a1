#!/usr/bin/python3
"""Busy guests that share a host are spread by live migration, or Wardom says that they would be.

Run as root: /usr/bin/python3 test/lab/test_scenarios_balance.py
"""

from __future__ import annotations

import json
import time
import unittest

from scenario_support import ScenarioCase, eventually, matching, slow

LIMIT_S = 120.0
# Three guests that ask for a processor each, on a host that has two.
CROWD = ("--hosts", "3", "--guests", "3", "--busy-guests", "3", "--one-home")


class BalanceCase(ScenarioCase):
    def reset(self):
        """Each class has one test, which leaves the guests where they are."""

    def picture(self):
        return "\n".join([self.cluster.picture(), *(
            self.cluster.run("n1", "wardomctl", "balance", what).stdout
            for what in ("plan", "status"))])

    def await_that(self, what, probe):
        return eventually(what, probe, LIMIT_S, self.picture)

    def places(self):
        return {guest: entry["running_on"] for guest, entry in self.cluster.truth().items()}

    def migrations(self):
        return self.cluster.ctl("n1", "migration", "list", "--last", "1000")["migrations"]

    def moves(self):
        return self.cluster.ctl("n3", "balance", "plan")["moves"]

    def notes(self, host, wanted, *values):
        return matching(self.cluster.status(host)["notes"], wanted, *values)

    def is_spread(self):
        return sorted(self.places().values()) == [["n1"], ["n2"], ["n3"]]

    def is_at_rest(self):
        plan = self.cluster.ctl("n1", "balance", "plan")
        return (all(host["known"] for host in plan["hosts"]) and not plan["moves"]
                and not plan["held"]
                and all(one["state"] == "done" for one in self.migrations()))

    def assert_none_restarted(self):
        """Since the lab began: a round may be ahead of the test."""
        self.await_that("all guests count", lambda: all(
            entry["since_ms"] < 1000 for entry in self.cluster.truth().values()))
        self.assertEqual({g: entry["boot"] for g, entry in self.cluster.truth().items()},
                         {g: entry["boot"] for g, entry in self.before.items()})
        self.assertEqual([start for start in self.cluster.starts(0) if start["before"]], [])

    def assert_spread_and_still(self, seconds):
        self.await_that("each host has one guest", self.is_spread)
        # A guest that has just arrived stays anyway.
        self.await_that("nothing is planned, and no guest rests", lambda: self.is_at_rest() and all(
            time.time() - one["ended_at_ms"] / 1000 > 5 for one in self.migrations()))
        made, places = self.migrations(), self.places()
        self.assertTrue(made)
        self.assertEqual({(one["cause"], one["mode"]) for one in made}, {("balance", "pre-copy")})
        moved = self.cluster.ctl("n3", "balance", "status")["moved"]
        self.assertEqual([one["id"] for one in moved], [one["id"] for one in made])
        self.assertTrue(all(one["reason"] for one in moved), moved)
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            self.assertEqual(self.places(), places, self.migrations())
            time.sleep(0.5)
        self.assertEqual(self.migrations(), made)
        self.await_that("it is not for want of figures", self.is_at_rest)
        self.assert_none_restarted()


class Acts(BalanceCase):
    # On an overloaded machine the guests seem to ask for less.
    up_words = (*CROWD, "--balance", "act", "--balance-key", "eagerness=5")

    def test_busy_guests_are_spread_live_and_then_stay(self):
        self.assert_spread_and_still(3)
        self.await_that("status tells", lambda: self.notes("n2", "balanced-lately", "balanced in"))


@slow
class StaysStill(BalanceCase):
    up_words = (*CROWD, "--balance", "act")

    def test_nothing_moves_for_ten_minutes_after_the_spreading(self):
        self.assert_spread_and_still(600)
        self.assertEqual(len(self.migrations()), 2, self.picture())


@slow
class BesideAMigration(BalanceCase):
    up_words = (*CROWD, "--balance", "advise", "--storage-rate", "1")

    def test_apply_waits_for_a_guest_in_flight(self):
        self.await_that("there is a plan", self.moves)
        self.cluster.must("n1", "wardomctl", "guest", "migrate", "g1", "n2", "--detach")
        self.await_that("g1 is on its way", lambda: len(self.places()["g1"]) == 2)
        done = self.cluster.run("n3", "wardomctl", "balance", "apply")
        self.assertEqual(done.returncode, 3, done.stdout + done.stderr)
        self.assertIn("g1 is migrating", done.stderr)
        self.await_that("g1 has arrived", lambda: self.places()["g1"] == ["n2"])


@slow
class Advises(BalanceCase):
    up_words = (*CROWD, "--balance", "advise")

    def test_only_apply_moves_and_a_pinned_guest_stays(self):
        self.await_that("status has the advice", lambda: self.notes("n3", "balance-advice"))
        first = self.await_that("there is a plan", self.moves)[0]["guest"]
        self.cluster.must("n2", "wardomctl", "guest", "set", first, "--pinned", "yes")
        self.await_that("n3 knows",
                        lambda: self.cluster.ctl("n3", "guest", "show", first)["pinned"])
        self.await_that("another guest would go", lambda: (
            moves := self.moves()) and first not in [move["guest"] for move in moves])
        self.quiet_watch(4)
        self.assertEqual(self.migrations(), [])

        applied = [one["result"] for one in self.cluster.ctl("n3", "balance", "apply")]
        self.assertTrue(applied)
        for move in applied:
            self.assertEqual(self.places()[move["guest"]], [move["to"]])
        self.assertEqual(self.places()[first], ["n1"])
        self.assertEqual(
            {(one["guest"], one["reason"], one["by"])
             for one in self.cluster.ctl("n1", "balance", "status")["moved"]},
            {(move["guest"], move["reason"], "root on n3") for move in applied})
        self.assertTrue(all(move["reason"] and move["cause"] == "balance" for move in applied))
        self.await_that("status tells", lambda: self.notes("n2", "balanced-lately", "by hand"))
        self.assert_none_restarted()

        self.cluster.lab("service", "n2", "health", "stop")
        self.await_that("the plan says what n2 lacks", lambda: (
            "systemctl enable --now wardom-health"
            in self.cluster.must("n1", "wardomctl", "balance", "plan")))


@slow
class OutsideTheWindows(BalanceCase):
    day = time.strftime("%a", time.gmtime(time.time() + 3 * 86400))
    up_words = (*CROWD, "--balance", "off", "--migration", f"windows={json.dumps([day])}")

    def test_apply_needs_now_and_works_with_the_mode_off(self):
        self.await_that("there is a plan", self.moves)
        refused = self.cluster.run("n2", "wardomctl", "balance", "apply")
        self.assertEqual(refused.returncode, 3, refused)
        self.assertIn("--now", refused.stderr)
        self.assertEqual(self.migrations(), [])
        self.assertEqual(self.notes("n2", "balance-advice"), [])
        self.cluster.must("n2", "wardomctl", "balance", "apply", "--now")
        self.assertTrue(self.migrations())
        self.assert_none_restarted()


@slow
class Failover(BalanceCase):
    up_words = ("--hosts", "3", "--guests", "4", "--balance", "act")

    def test_guests_go_home_live_when_their_host_is_back(self):
        self.cluster.lab("cut", "n2")
        self.await_recovery("n2")
        recovered = {g: entry["boot"] for g, entry in self.cluster.truth().items()}
        self.cluster.heal()
        self.await_that("n2 is on probation", lambda: self.cluster.ctl(
            "n1", "health", "n2")["hosts"][0]["probation"])
        self.cluster.must("n1", "wardomctl", "host", "clear", "n2")
        self.await_that("the guests are home", self.cluster.all_at_home)
        self.assertEqual({g: entry["boot"] for g, entry in self.cluster.truth().items()}, recovered)
        self.assertEqual({(one["guest"], one["cause"]) for one in self.migrations()},
                         {(guest, "balance") for guest in self.guests_of("n2")})


if __name__ == "__main__":
    unittest.main()
