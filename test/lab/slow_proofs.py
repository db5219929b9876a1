#!/usr/bin/python3
"""BMC addresses that reach the wrong machine, and a decider that stalls during a lease wait.

Run as root: /usr/bin/python3 test/lab/slow_proofs.py
"""

from __future__ import annotations

import time
import unittest

from scenario_support import ScenarioCase, bmc, each, eventually

CONFIG = "/etc/wardom/wardom.toml"
SWAP = r"s/0\.102:/0.X:/; s/0\.103:/0.102:/; s/0\.X:/0.103:/"


class SwappedBmcs(ScenarioCase):
    """wardom.toml has the BMC addresses of n2 and n3 swapped. No watchdog ends a hang."""

    up_words = ("--hosts", "4", "--guests", "4", "--profile", "default", "--no-watchdog")

    def daemons(self, action):
        each(lambda host: self.cluster.lab("service", host, "wardomd", action),
             [host for host in self.cluster.host_names if self.cluster.is_powered(host)])

    def swap(self):
        for host in self.cluster.host_names:
            self.cluster.must(host, "sed", "-i", SWAP, CONFIG)
        self.daemons("stop")
        self.daemons("start")
        eventually("all hosts alive", self.cluster.all_alive, explain=self.cluster.picture)
        self.cluster.make_decider("n1")

    def reset(self):
        for host in self.cluster.host_names:
            if not self.cluster.is_powered(host):
                self.cluster.lab("power", host, "on")
        self.cluster.heal()
        self.swap()
        super().reset()

    def uuid(self, host):
        return str(bmc.machine_uuid(self.cluster.record, self.cluster.record.host(host)))

    def notes(self, asked):
        return self.cluster.find_notes(asked, "bmc-unverified")

    def without_guids(self):
        for host in ("n2", "n3"):
            self.cluster.lab("bmc", host, "anonymous")
        self.swap()
        eventually("both BMCs are named in notes", lambda: len(self.notes("n1")) == 2,
                   explain=lambda: self.cluster.status("n1"))
        self.assertEqual([one for one in self.cluster.problems("n1") if "BMC" in one], [])

    def fence_n2(self):
        return self.cluster.run("n1", "fence_wardom", "--action=off", "--plug=n2")

    def test_guids_disable_both_bmcs(self):
        self.assertEqual(self.notes("n1"), [])
        self.swap()
        for asked in self.cluster.host_names:
            self.await_problem(asked, "bmc-of-another-host", self.uuid("n2"), self.uuid("n3"),
                               "belongs to n3", where="n2")
        self.cluster.lab("hang", "n2")
        self.await_problem("n1", "host-not-proved-dead", "silent everywhere", "is disabled",
                           where="n2")
        self.quiet_watch(6)
        self.cluster.lab("service", "n1", "wardomd", "stop")
        fenced = self.fence_n2()
        self.assertEqual(fenced.returncode, 1)
        self.assertIn("belongs to n3", fenced.stderr)
        self.assertTrue(self.cluster.is_powered("n3"))
        self.assert_nobody_dead()

    def test_without_guids_the_silenced_host_stops_the_verdict(self):
        self.without_guids()
        self.cluster.lab("hang", "n2")
        self.await_problem("n1", "power-off-hit-another-host", "n3", where="n2")
        self.assertFalse(self.cluster.is_powered("n3"))
        self.quiet_watch(4)
        self.assert_nobody_dead()

    def test_without_guids_and_daemons_the_silenced_host_fails_the_fencing(self):
        self.without_guids()
        self.daemons("stop")
        self.cluster.lab("hang", "n2")
        for _ in range(2):  # the second try finds the BMC off
            fenced = self.fence_n2()
            self.assertEqual(fenced.returncode, 1, fenced.stdout)
            self.assertIn("n3 fell silent when", fenced.stderr)


class UnverifiedBmc(ScenarioCase):
    # The power-off must come before the watchdog's reset at 9 s, after which a boot is the proof.
    up_words = ("--hosts", "3", "--guests", "3", "--profile", "default", "--power-off-after", "3")

    def test_a_bmc_without_guid_proves_a_hung_host(self):
        victim = self.cluster.others(self.await_decider())[-1]
        self.cluster.lab("bmc", victim, "anonymous")
        eventually("its new session is noticed", lambda: self.cluster.find_notes(
            self.await_decider(), "bmc-unverified", "no system GUID"))
        self.cluster.lab("hang", victim)
        self.await_proof(victim, "power-off")
        self.await_recovery(victim)
        self.cluster.lab("power", victim, "on")

    def test_stalls_of_the_decider_do_not_restart_a_lease_wait(self):
        lease_s, stall_s, between_s = 32.0, 2.5, 5.0
        decider = self.await_decider()
        victim = self.cluster.others(decider)[-1]
        self.cluster.lab("pull", victim)
        began = time.monotonic()
        stalled = 0.0

        def dead_within(seconds):
            until = time.monotonic() + seconds
            while time.monotonic() < until:
                if self.cluster.state(decider, victim) == "dead":
                    return True
            return False

        while not dead_within(between_s):
            self.assertLess(time.monotonic() - began - stalled, lease_s + between_s)
            stopped = time.monotonic()
            self.cluster.ask_manager(decider, "hang", "wardomd")
            time.sleep(stall_s)
            self.cluster.ask_manager(decider, "resume", "wardomd")
            stalled += time.monotonic() - stopped
        self.assertGreater(stalled, 3 * stall_s)
        self.await_proof(victim, "lease-expired")
        self.await_recovery(victim)
        self.cluster.lab("bmc", victim, "up")
        self.cluster.lab("power", victim, "on")


class ObservedBmc(ScenarioCase):
    """The BMC of n3 has no GUID, and no host has a lease."""

    up_words = ("--ssh", "--hosts", "3", "--guests", "1", "--no-watchdog")

    def daemons(self, action):
        each(lambda host: self.cluster.lab("service", host, "wardomd", action), ("n1", "n2"))

    def setUp(self):
        super().setUp()
        self.cluster.lab("bmc", "n3", "anonymous")
        self.cluster.make_decider("n1")
        self.await_note("n1", "bmc-unverified", "no system GUID")
        time.sleep(3)  # for a reading

    def test_a_host_is_fenced_after_a_clean_shutdown(self):
        self.cluster.must("n3", "systemctl", "stop", "wardomd", "wardom-keeper")
        self.await_state("n3", "left", "n1")
        time.sleep(3)
        self.cluster.lab("cut", "n3")
        time.sleep(8)
        self.daemons("stop")
        self.daemons("start")
        self.cluster.must("n1", "fence_wardom", "--action=off", "--plug=n3")

    def test_one_power_cut_shows_whose_it_is_for_the_next(self):
        self.cluster.lab("cut", "n3")
        time.sleep(8)
        self.cluster.lab("power", "n3", "on")
        self.await_state("n3", "alive", "n1", "n2")
        self.daemons("stop")
        self.cluster.lab("cut", "n3")
        self.daemons("start")
        self.await_state("n3", "dead", "n1")


if __name__ == "__main__":
    unittest.main()
