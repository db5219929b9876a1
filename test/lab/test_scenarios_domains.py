#!/usr/bin/python3
"""Detection domains on one state volume: each has its own ring, lock, decider and guests.

Run as root: /usr/bin/python3 test/lab/test_scenarios_domains.py
"""

from __future__ import annotations

import re
import shlex
import unittest

from scenario_support import Cluster, ScenarioCase, eventually, slow

from labkit import run

FIRST, SECOND = ("n1", "n2", "n3"), ("n4", "n5", "n6")


def domain(cluster: Cluster, asked: str, name: str) -> dict:
    """What that host says of that domain."""
    return next(one for one in cluster.ctl(asked, "domain", "list") if one["name"] == name)


@slow
class Unguarded(ScenarioCase):
    up_words = ("--hosts", "6", "--domains", "2", "--guests", "6")

    def test_a_domain_whose_hosts_all_die_goes_on_when_they_boot(self) -> None:
        lost = [guest for host in FIRST for guest in self.guests_of(host)]
        for host in FIRST:
            self.cluster.lab("cut", host)
        eventually("nobody is alive there", lambda: domain(self.cluster, "n4", "d1")["alive"] == 0)
        struck = domain(self.cluster, "n4", "d1")
        self.assertEqual((struck["guests"], struck["decider"]), (0, None))
        self.assertEqual(sorted(struck["without_host"]), sorted(lost))
        self.assert_untouched(set(self.before) - set(lost))
        for host in FIRST:
            self.cluster.lab("power", host, "on")
        eventually("each of its guests counts on one of its hosts", lambda: all(
            self.cluster.truth()[guest]["counting"] and
            len(self.cluster.truth()[guest]["running_on"]) == 1 for guest in lost), 90.0,
            self.cluster.picture)
        for guest in lost:
            self.assertIn(self.cluster.truth()[guest]["running_on"][0], FIRST)
            self.starts_of(guest, 1)
        self.assert_untouched(set(self.before) - set(lost))


@slow
class WardWithoutLeases(ScenarioCase):
    up_words = ("--hosts", "4", "--domains", "2", "--guests", "2", "--guarded", "--no-watchdog")

    def test_the_guardian_takes_the_wards_verdict_and_a_persons_word(self) -> None:
        asked = "n4" if self.cluster.status("n3")["decider"] == "n3" else "n3"
        confirm = ("wardomctl", "host", "confirm-dead", "n1", "--yes-i-saw-it-off")
        boot = self.cluster.host_view("n1", "n1")["incarnation"]
        self.assertIn("is not silent", self.cluster.run(asked, *confirm, boot).stderr)
        self.cluster.lab("cut", "n2")
        self.await_started_once(self.guests_of("n2"), ["n1"])
        self.cluster.lab("pull", "n1")
        problem = self.await_problem(asked, "takeover-waits", "d1", "until n1")
        self.await_no_problem(asked, "takeover-waits", "wardomctl host confirm-dead n2")
        self.await_no_problem(asked, "takeover-waits", "n1 is still heard")
        self.assertIn("its last boot is", self.cluster.run(asked, *confirm, "9/0123abcd").stderr)
        self.assertIn("has no incarnation", self.cluster.run(asked, *confirm, "1/x").stderr)
        done = self.cluster.run(asked, *shlex.split(re.findall("`(.*?)`", problem["do"])[0]))
        self.assertIn("n1 counts as dead", done.stdout, done.stderr)
        eventually("the guardian runs both guests", lambda: all(
            guest["counting"] and guest["running_on"] in (["n3"], ["n4"])
            for guest in self.cluster.truth().values()), 60.0, self.cluster.picture)
        self.await_no_problem(asked, ("takeover-waits", "guests-wait-for-host", "guest-waits"))


class FourDomains(ScenarioCase):
    """Each takes over the guests of the one before it, should all its hosts die."""

    up_words = ("--hosts", "12", "--domains", "4", "--guests", "12", "--guarded",
                "--majority-timeout", "10")

    def test_a_death_is_the_matter_of_its_own_domain_also_when_none_reaches_another(self) -> None:
        self.cluster.lab("split", "n1,n2,n3|n4,n5,n6|n7,n8,n9|n10,n11,n12")
        calm = domain(self.cluster, "n1", "d2")
        self.assertEqual((calm["hosts"], calm["alive"], calm["guests"]), (3, 3, 3))
        self.assertIn(calm["decider"], SECOND)
        dead = self.guests_of("n1")
        self.cluster.lab("cut", "n1")
        where = self.await_started_once(dead, ["n2", "n3"])
        self.assertLessEqual(set(where.values()), {"n2", "n3"})
        self.assert_untouched(set(self.before) - set(dead))
        self.assertEqual(domain(self.cluster, "n2", "d2"), calm)

        def told() -> bool:
            struck = domain(self.cluster, "n4", "d1")
            return (struck["alive"], struck["guests"], struck["without_host"]) == (2, 3, []) \
                and struck["decider"] in ("n2", "n3")

        eventually("the other domains' hosts can see it", told,
                   explain=lambda: domain(self.cluster, "n4", "d1"))
        states = {host["name"]: host["state"]
                  for one in self.cluster.ctl("n4", "status", "--all")["domains"]
                  for host in one["hosts"]}
        others = (f"n{number}" for number in range(2, 13))
        self.assertEqual(states, {"n1": "dead"} | dict.fromkeys(others, "alive"))

    def test_a_guest_without_a_place_goes_on_in_the_guardian_of_its_domain(self) -> None:
        (lost,) = self.guests_of("n2")
        self.cluster.must("n2", "wardomctl", "guest", "set", lost, "--avoid", "n1,n3")
        self.cluster.lab("cut", "n2")
        where = self.await_started_once([lost], SECOND, 60.0, known_there=True)
        self.assert_untouched(set(self.before) - {lost})
        self.cluster.lab("power", "n2", "on")
        eventually("its host is back", lambda: self.cluster.state("n1", "n2") == "alive", 90.0,
                   self.cluster.picture)
        eventually("it knows where its guest is", lambda:
                   self.cluster.guest_view("n2", lost).get("owner") in (None, where[lost]),
                   explain=self.cluster.picture)
        self.assertNotEqual(self.cluster.run("n2", "virsh", "start", lost).returncode, 0)
        self.starts_of(lost, 1)

    def test_a_dead_domains_guests_go_on_in_its_guardian_and_stay_there(self) -> None:
        lost = [guest for host in FIRST for guest in self.guests_of(host)]
        pulled_ms = run.now_ms()
        for host in FIRST:
            self.cluster.lab("pull", host)
        where = self.await_started_once(lost, SECOND, 90.0)
        self.assertLessEqual(set(where.values()), set(SECOND))
        late_s = [(self.starts_of(guest, 1)[0] - pulled_ms) / 1000 for guest in lost]
        print(f"guests of a pulled domain run after {min(late_s):.1f} to {max(late_s):.1f} s")
        self.assert_untouched(set(self.before) - set(lost))

        for host in FIRST:
            self.cluster.lab("bmc", host, "up")
            self.cluster.lab("power", host, "on")
        eventually("its hosts are back", lambda: self.cluster.managers_answer() and all(
            self.cluster.state(host, FIRST[0]) == "alive" for host in FIRST), 90.0,
            self.cluster.picture)
        eventually("they know where their guests are", lambda: all(
            self.cluster.guest_view(FIRST[0], guest).get("owner") in (None, where[guest])
            for guest in lost), explain=self.cluster.picture)
        for guest in lost:
            refused = self.cluster.run(FIRST[0], "virsh", "start", guest)
            self.assertNotEqual(refused.returncode, 0)
            self.assertEqual(self.cluster.truth()[guest]["running_on"], [where[guest]])
            self.starts_of(guest, 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
