#!/usr/bin/python3
"""Two domains that guard each other: they ride out long outages, and take over in seconds.

Run as root: /usr/bin/python3 test/lab/test_scenarios_guardians.py
"""

from __future__ import annotations

import json
import re
import shlex
import unittest

from scenario_support import each, eventually, slow
from test_scenarios_domains import FIRST, SECOND
from test_scenarios_harm import HarmCase

from labkit import run

TWO_DOMAINS = ("--hosts", "6", "--domains", "2", "--guests", "4", "--guarded")
TIMEOUT_S = 15


class GuardedCase(HarmCase):
    def await_unlimited(self):
        for host in ("n2", "n5"):
            self.await_outage_limit(host, None)

    def lost_guests(self):
        return [guest for host in FIRST for guest in self.guests_of(host)]


@slow
class LongOutage(GuardedCase):
    up_words = (*TWO_DOMAINS, "--majority-timeout", str(TIMEOUT_S))

    def test_twice_the_majority_timeout_kills_nothing(self):
        self.await_unlimited()
        self.stall_storage(2 * TIMEOUT_S + 10.0)
        self.assert_no_harm()


@slow
class DomainsApart(GuardedCase):
    up_words = (*TWO_DOMAINS, "--majority-timeout", str(TIMEOUT_S))

    def test_status_names_the_limit_and_a_shorter_outage_kills_nothing(self):
        self.await_unlimited()
        self.cluster.lab("split", "n1,n2,n3|n4,n5,n6")
        self.await_outage_limit("n2", 1000 * TIMEOUT_S)
        self.assertIn("n4, a host of the guardian, does not answer",
                      self.cluster.run("n2", "wardomctl", "status").stdout)
        self.stall_storage(TIMEOUT_S - 2.0)
        self.assert_no_harm()
        self.cluster.heal()
        self.await_unlimited()


class RackSwitchedOff(GuardedCase):
    up_words = TWO_DOMAINS

    def test_its_guests_run_in_the_guardian_without_the_majority_timeout(self):
        self.await_unlimited()
        lost = self.lost_guests()
        cut_ms = run.now_ms()
        each(lambda host: self.cluster.lab("cut", host), FIRST)
        where = self.await_started_once(lost, SECOND, 60.0)
        late_s = max(self.starts_of(guest, 1)[0] - cut_ms for guest in lost) / 1000
        print(f"the guests of a domain whose BMCs read off run after {late_s:.1f} s")
        self.assert_no_harm(*FIRST)
        (guest,) = self.guests_of("n2")
        self.cluster.lab("power", "n1", "on")
        eventually("its old domain lists it without a host", lambda: [
            (one["owner"], one.get("domain"))
            for one in (self.cluster.status("n1") or {}).get("guests", [])
            if one["name"] == guest] == [(None, "d2")], 90.0, self.cluster.picture)
        self.assert_any_host_says_where(guest, where[guest])

    def assert_any_host_says_where(self, guest, host):
        cause = ("it was taken over from n2, because all hosts of domain d1 were dead; to take it "
                 f"back, run `wardomctl guest migrate --home {guest}` where it runs")
        self.assertIn(cause, self.cluster.ctl(host, "why", guest)["answer"])
        self.assertEqual(self.cluster.ctl("n1", "why", guest)["answer"][:2],
                         [f"{guest} runs on {host} in domain d2", cause])
        shown = self.cluster.ctl("n1", "guest", "show", guest)
        self.assertEqual([shown[key] for key in ("owner", "domain", "state", "taken_from")],
                         [host, "d2", "running", "n2"])
        self.assertIn("is called", self.cluster.run("n1", "wardomctl", "why", "g99").stderr)
        self.cluster.lab("pull", "n4")
        eventually("a guest of a silent host is not called running",
                   lambda: self.cluster.ctl("n1", "why", "g4")["state"] != "running")


@slow
class BmcOutOfReach(GuardedCase):
    up_words = TWO_DOMAINS

    def warned_of(self):
        reports = [self.cluster.run(host, "wardomctl", "doctor", "--json") for host in SECOND]
        return [finding["where"] for report in reports
                for check in json.loads(report.stdout)["checks"] if check["check"] == "bmc"
                for finding in check["findings"] if "guards its domain" in finding["what"]]

    def test_the_doctor_of_one_host_of_the_guardian_names_it(self):
        self.assertEqual(self.warned_of(), [])
        self.cluster.lab("bmc", "n2", "down")
        self.assertEqual(self.warned_of(), ["n2"])


@slow
class RackWithoutAnswer(GuardedCase):
    up_words = TWO_DOMAINS

    def test_the_wait_is_counted_down_and_one_command_ends_it(self):
        self.await_unlimited()
        lost = self.lost_guests()
        for host in FIRST:
            self.cluster.lab("pull", host)
        problem = self.await_problem("n5", "takeover-waits", "d1", "the last lease expires in")
        done = self.cluster.run("n5", *shlex.split(re.findall("`(.*?)`", problem["do"])[0]))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.await_started_once(lost, SECOND, 60.0)
        self.await_no_problem("n5", "takeover-waits")


if __name__ == "__main__":
    unittest.main(verbosity=2)
