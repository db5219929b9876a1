#!/usr/bin/python3
"""The console's requests `domain`, `site` and `balance-apply`, in a site with ghost domains.

Run as root: /usr/bin/python3 test/lab/test_scenarios_site.py
"""

from __future__ import annotations

import json
import unittest

from scenario_support import ScenarioCase, eventually, slow
from test_scenarios_balance import CROWD, BalanceCase

from labkit import control, storage, users  # isort: skip


class Site(ScenarioCase):
    # Five ghost domains: well, a dead host, a silent host, disarmed, a daemon that is down.
    up_words = ("--hosts", "3", "--guests", "2", "--ghost-hosts", "43", "--ghost-guests", "200")

    def ask(self, name, **fields):
        return control.ask(self.cluster.record, "n1", {"do": name, **fields})["result"]

    def await_view(self, name, what, holds):
        return eventually(what, lambda: holds(view := self.ask(name)) and view, 60.0,
                          lambda: json.dumps(self.ask(name))[-4000:])

    def await_ghosts(self):
        wanted = {"h13": "dead", "h21": "silent", "h37": "daemon-down", "h38": "maintenance"}
        return self.await_view("site", "the ghosts' faults show", lambda site: wanted == {
            row[0]: row[2] for row in site["hosts"] if row[2] != "alive"})

    def test_a_viewer_gets_the_lists_that_root_reads_from_the_volume(self):
        self.await_ghosts()
        users.create(self.cluster.record, self.cluster.record.host("n1"))
        for words in (("status", "--all"), ("domain", "list")):
            def same(words=words):
                viewer = users.as_user("viewer1", "wardomctl", *words, "--json")
                seen = json.loads(self.cluster.must("n1", *viewer))
                return seen == self.cluster.ctl("n1", *words) and seen

            listed = eventually("both see the same", same, 60.0)
        self.assertEqual([one["hosts"] for one in listed], [3, 8, 8, 8, 8, 8])
        self.assertEqual(len(listed[3]["without_host"]), 5)

    def test_a_power_cut_shows_in_both_views_and_no_keeper_means_no_site(self):
        site = self.await_ghosts()
        self.assertEqual(len(site["guests"]), 202)
        self.assertLessEqual({"h13", "h21", "domain rack5", "h37"},
                             {problem["where"] for problem in site["problems"]})
        eventually("a stamp spares the rest", lambda: self.ask(
            "site", stamp=self.ask("site")["stamp"]).get("unchanged"))
        self.await_view("domain", "every host has a load",
                        lambda domain: all(host["load"] for host in domain["hosts"]))

        self.cluster.lab("cut", "n2")
        domain = self.await_view("domain", "g2 runs elsewhere", lambda domain: (
            domain["recovery"] and domain["guests"][1]["state"] == "running"
            and domain["guests"][1]["owner"] != "n2"))
        self.assertEqual(domain["recovery"]["host"], "n2")
        self.assertIn(("critical", ["n2"]),
                      [(p["severity"], p["hosts"]) for p in domain["problems"]])
        self.await_view("site", "the site shows it", lambda site: site["domains"] and (
            site["domains"][0]["hosts"] == {"total": 3, "alive": 2, "dead": 1}
            and site["domains"][0]["guests"] == {"total": 2, "running": 2}))

        # Not the keeper itself: a host whose keeper stays away is reset.
        survey = "/run/wardom/keeper.sock.survey"
        self.cluster.must("n1", "mv", survey, f"{survey}.away")
        site = self.await_view("site", "it says so", lambda site: site["state"] == "unreadable")
        self.assertIn("wardom-keeper", site["error"])
        self.assertEqual((site["domains"], site["hosts"], site["guests"]), ([], [], []))
        self.cluster.must("n1", "mv", f"{survey}.away", survey)
        self.await_view("site", "it reads again", lambda site: site["state"] == "current")


@slow
class SiteUnderHold(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "1")

    def site(self):
        return control.ask(self.cluster.record, "n1", {"do": "site"})["result"]

    def await_state(self, state):
        return eventually(f"the site is {state}",
                          lambda: (site := self.site())["state"] == state and site, 60.0, self.site)

    def test_a_held_volume_is_not_read(self):
        self.await_state("current")
        self.cluster.must("n1", "wardomctl", "volume", "hold", "--for", "10m")
        self.assertIn("held", self.await_state("unreadable")["error"])
        eventually("it is called a hold", lambda: self.site()["hold"], explain=self.site)
        self.cluster.must("n1", "wardomctl", "volume", "resume")
        self.await_state("current")
        self.assert_all_untouched()

    def test_hung_storage_shows_nothing_old(self):
        self.await_state("current")
        storage.control(self.cluster.record, "pause")
        self.assertEqual(self.await_state("unreadable")["hosts"], [])
        storage.control(self.cluster.record, "resume")
        self.await_state("current")


@slow
class ApprovedPlan(BalanceCase):
    up_words = (*CROWD, "--balance", "advise", "--balance-key", "eagerness=5")

    def apply(self, moves):
        return control.ask(self.cluster.record, "n3",
                           {"do": "balance-apply", "moves": moves, "by": "operator1"})

    def applying(self):
        return self.cluster.ctl("n3", "balance", "status")["applying"]

    def test_only_the_moves_that_were_seen_are_made(self):
        self.assertEqual(self.apply([])["exit"], 2)

        def refused_as_stale():
            stale = [{**move, "to": "n1"} for move in self.moves()]
            return stale and "out of date" in self.apply(stale)["error"]

        self.await_that("a move that is not planned is refused", refused_as_stale)
        self.assertEqual((self.applying(), self.migrations()), (None, []))
        taken = self.await_that("a plan is taken", lambda: (
            moves := self.moves()[:1]) and self.apply(moves).get("result"))
        (move,) = taken["moves"]
        self.await_that("it is carried out", lambda: self.applying()["finished"])
        self.assertEqual(self.applying()["moves"], [{**move, "state": "done"}])
        self.assertEqual([(one["guest"], one["to"], one["cause"]) for one in self.migrations()],
                         [(move["guest"], move["to"], "balance")])
        self.assert_none_restarted()


if __name__ == "__main__":
    unittest.main()
