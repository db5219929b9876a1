#!/usr/bin/python3
"""Guests migrate live between two domains, and go home after a takeover.

Run as root: /usr/bin/python3 test/lab/test_scenarios_domain_migration.py
"""

from __future__ import annotations

import json
import unittest

from scenario_support import ANY_ID, each, eventually, slow
from slow_needs import BRIDGE
from test_scenarios_domains import FIRST, SECOND
from test_scenarios_guardians import TWO_DOMAINS, GuardedCase

CA_FILE = "/etc/pki/qemu/ca-cert.pem"


class AcrossCase(GuardedCase):
    up_words = TWO_DOMAINS

    def migrate(self, host, *words):
        return self.cluster.run(host, "wardomctl", "guest", "migrate", *words)

    def assert_go_on(self, where, boots):
        eventually(f"the guests count on {where}", lambda: all(
            entry["counting"] and entry["running_on"] == [where[guest]]
            for guest, entry in self.cluster.truth().items() if guest in where))
        for guest in where:
            self.assertEqual(self.cluster.truth()[guest]["boot"], boots[guest]["boot"], guest)

    def assert_refused(self, done, text):
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(text, done.stderr)

    def paused_ms(self, guest):
        least = (self.cluster.truth()[guest]["uptime_s"] or 0) + 3
        eventually("it has looked at its clocks",
                   lambda: (self.cluster.truth()[guest]["uptime_s"] or 0) >= least)
        return self.cluster.truth()[guest]["paused_ms"]


class HomeAfterTakeover(AcrossCase):
    def test_one_command_brings_all_guests_home_and_none_restarts(self):
        self.await_unlimited()
        homes = {guest: host for host in FIRST for guest in self.guests_of(host)}
        each(lambda host: self.cluster.lab("cut", host), FIRST)
        self.await_started_once(homes, SECOND, 60.0)
        boots = self.cluster.truth()
        self.await_note("n4", "guests-taken-over", "from domain d1")
        for host in FIRST:
            self.cluster.lab("power", host, "on")

        def targets():
            plans = json.loads(self.migrate("n5", "--all", "--home", "--dry-run", "--json").stdout)
            return [one["result"].get("to") for one in plans if one["ok"]]

        eventually("their hosts would take them",
                   lambda: targets() == [homes[guest] for guest in sorted(homes)], 90.0,
                   self.cluster.picture)
        for words, said in (((min(homes), "n2", "--home"), "takes no host"),
                            ((min(homes), "d1"), "d1 is a domain")):
            done = self.migrate("n5", *words)
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(said, done.stderr)
        self.assertIn("on a host of its guardian", self.migrate("n1", "--all", "--home").stdout)

        done = self.migrate("n5", "--all", "--home")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_go_on(homes, boots)
        for guest, host in homes.items():
            shown = self.cluster.ctl("n1", "guest", "show", guest)
            self.assertEqual((shown["owner"], shown.get("taken_from")), (host, None))
            self.starts_of(guest, 1)
        self.assertIn("has no guest that it took over",
                      self.migrate("n5", "--all", "--home").stdout)
        self.assert_refused(self.migrate("n1", min(homes), "--home"), "was not taken over")
        self.assert_no_harm(*FIRST)
        self.assert_no_two_writers()


@slow
class ByCommand(AcrossCase):
    up_words = (*TWO_DOMAINS, "--guest-memory", "32")

    def test_rules_and_protection_follow_the_guest(self):
        self.await_unlimited()
        (guest,) = self.guests_of("n2")
        self.cluster.ctl("n1", "guest", "set", guest, "--priority", "7", "--apart", "web")
        self.cluster.ctl("n4", "host", "maintenance", "on", "n6")
        self.assert_refused(self.migrate("n1", guest, "n6"),
                            "d2 cannot take it: n6 is in maintenance")
        self.assert_refused(self.migrate("n1", guest, "n5", "--mode", "post-copy"),
                            "within a domain")

        before = self.paused_ms(guest)
        self.cluster.ctl("n1", "guest", "migrate", guest, "n3")
        self.cluster.ctl("n1", "guest", "migrate", guest, "n2")
        within = self.paused_ms(guest)
        record = self.cluster.ctl("n1", "guest", "migrate", guest, "n5")
        self.assertEqual((record["state"], record["to"]), ("done", "n5"))
        print(f"the guest stands still for {(within - before) / 2:.0f} ms within a domain, "
              f"and for {self.paused_ms(guest) - within:.0f} ms between two")
        self.assertEqual(self.cluster.find_problems("n1", ANY_ID, guest), [])
        self.assert_go_on({guest: "n5"}, self.before)
        shown = self.cluster.ctl("n4", "guest", "show", guest)
        self.assertEqual([shown.get(key) for key in ("owner", "priority", "apart", "taken_from")],
                         ["n5", 7, ["web"], None])
        eventually("its old host has dropped it",
                   lambda: self.cluster.run("n2", "virsh", "domuuid", guest).returncode != 0)
        self.assertEqual(self.cluster.ctl("n1", "why", guest)["answer"][0],
                         f"{guest} runs on n5 in domain d2")
        self.assertEqual(self.cluster.find_problems("n1", ANY_ID, guest), [])
        self.assertEqual(self.cluster.find_problems("n4", ANY_ID, guest), [])

        self.cluster.lab("cut", "n5")
        eventually("its new domain restarts it",
                   lambda: self.cluster.truth()[guest]["running_on"] == ["n4"], 60.0)
        self.assert_no_two_writers()


@slow
class Encrypted(AcrossCase):
    def authorities_of(self, host):
        return self.cluster.run(host, "cat", CA_FILE).stdout.count("BEGIN CERTIFICATE")

    def test_each_domain_has_its_own_ca_and_trusts_the_other_for_the_migration(self):
        self.await_unlimited()
        (guest,) = self.guests_of("n2")
        self.cluster.ctl("n4", "migration", "tls-setup")
        eventually("nothing is sent in clear to a domain that encrypts", lambda: (
            "tls-setup` in the domain of n2"
            in self.migrate("n1", guest, "n5", "--dry-run").stdout))
        self.cluster.ctl("n1", "migration", "tls-setup")
        eventually("both encrypt",
                   lambda: self.migrate("n1", guest, "n5", "--dry-run").returncode == 0)

        record = self.cluster.ctl("n1", "guest", "migrate", guest, "n5")
        self.assertEqual((record["state"], record["encrypted"]), ("done", True))
        self.assert_go_on({guest: "n5"}, self.before)
        self.assertEqual([self.authorities_of(host) for host in ("n2", "n5", "n6")], [2, 2, 1])
        self.cluster.ctl("n4", "guest", "migrate", guest, "n6")
        eventually("the trust ends",
                   lambda: self.authorities_of("n2") + self.authorities_of("n5") == 2, 90.0)


@slow
class LacksWhatItNeeds(AcrossCase):
    def test_the_target_refuses_a_guest_whose_bridge_has_no_link_there(self):
        self.await_unlimited()
        (guest,) = self.guests_of("n2")
        for host in self.cluster.host_names:
            self.cluster.must(host, "sh", "-c", BRIDGE)
        self.cluster.must("n2", "virsh", "attach-interface", guest, "bridge", "br0", "--config")
        self.cluster.ctl("n2", "guest", "stop", guest, "--force")
        self.cluster.ctl("n2", "guest", "start", guest, "--on", "n2")
        self.cluster.must("n5", "ip", "link", "set", "sw0", "down")
        eventually("n5 has seen the bridge",
                   lambda: self.migrate("n1", guest, "n5", "--dry-run").returncode == 0, 90.0)
        self.assert_refused(self.migrate("n1", guest, "n5"), "has no interface:br0")
        self.cluster.must("n5", "ip", "link", "set", "sw0", "up")
        eventually("it migrates", lambda: self.migrate("n1", guest, "n5").returncode == 0)


@slow
class CutOnTheWay(AcrossCase):
    def test_the_guest_stays_and_its_copy_is_ended(self):
        self.await_unlimited()
        (guest,) = self.guests_of("n2")
        self.cluster.ctl("n1", "guest", "migrate", guest, "n5", "--detach", "--bandwidth", "1MiB")

        def has_copy():
            return self.cluster.run("n5", "virsh", "domuuid", guest).returncode == 0

        eventually("it is being sent", has_copy)
        self.assertEqual(self.cluster.find_problems("n4", ANY_ID, guest), [])
        self.cluster.lab("split", "n1,n2,n3|n4,n5,n6")
        eventually("the copy is gone", lambda: not has_copy(), 90.0, self.cluster.picture)
        eventually("its retry has failed too",
                   lambda: self.cluster.ctl("n1", "migration", "show", guest)["state"] == "failed")
        self.assert_no_harm()
        self.cluster.heal()
        eventually("it migrates again", lambda: self.migrate("n1", guest, "n5").returncode == 0)
        self.assert_go_on({guest: "n5"}, self.before)


if __name__ == "__main__":
    unittest.main()
