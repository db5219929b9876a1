#!/usr/bin/python3
"""Hung and dead hosts beside a corosync with its default times, hurried or not.

Run as root: /usr/bin/python3 test/lab/test_scenarios_hang.py
"""

from __future__ import annotations

import time
import unittest

from scenario_support import ScenarioCase, eventually, lab_hosts, slow

# On three nodes: a token timeout of 3.65 s, and a consensus of 4.38 s.
DEFAULT_TIMES = ("--hosts", "3", "--guests", "3", "--profile", "default", "--no-watchdog",
                 "--token", "3000")
CONSENSUS_MS = 4380
POWER_OFF_AFTER_MS = 3000
WAITS = "(timing.power_off_after)"


class HangCase(ScenarioCase):
    def corosync_log(self, host: str) -> str:
        with self.cluster.log_path(host, "corosync").open(errors="replace") as log:
            log.seek(self.log_sizes[host])
            return log.read()

    def setUp(self) -> None:
        super().setUp()
        self.decider = self.await_decider()
        self.other, self.victim = self.cluster.others(self.decider)
        self.log_sizes = {host: self.cluster.log_path(host, "corosync").stat().st_size
                          for host in self.cluster.host_names}

    def cmap(self, host: str, key: str) -> int | None:
        done = self.cluster.run(host, "corosync-cmapctl", "-g", key)
        return int(done.stdout.split()[-1]) if " = " in done.stdout else None

    def told(self, asked: str, about: str) -> str:
        return "\n".join(fact["what"] for fact in self.cluster.ctl(asked, "why", about)["chain"])

    def hang_until_off(self, victim: str) -> int:
        """Milliseconds from the hang until nothing of the host was left."""
        self.cluster.lab("hang", victim)
        self.await_recovery(victim)
        self.assert_off_before_starts(victim)
        hung, off = (self.cluster.events(self.began_ms, event)[0]["t_ms"]
                     for event in ("hang", "host dead"))
        return off - hung


class DefaultTimes(HangCase):
    # Sooner than corosync drops the host.
    up_words = (*DEFAULT_TIMES, "--power-off-after", "3")

    def assert_powered_off_by_majority(self, victim: str) -> None:
        # On a loaded machine the last beat may be sent well before the hang.
        self.assertGreater(self.hang_until_off(victim), POWER_OFF_AFTER_MS - 500)
        told = "\n".join(self.told(host, victim) for host in self.cluster.others(victim))
        self.assertIn(f"silent for 3s {WAITS}", told)
        self.assertIn("a majority of the hosts agrees: powering it off", told)

    def test_a_hung_host_is_powered_off_while_corosync_counts_it(self) -> None:
        self.assert_powered_off_by_majority(self.victim)

    @slow
    def test_a_hung_decider_is_powered_off_while_corosync_counts_it(self) -> None:
        self.assert_powered_off_by_majority(self.decider)

    def test_a_node_whose_corosync_pauses_beside_a_death_stays(self) -> None:
        """A hurried ring would form without it 1.8 s after the proof."""
        record = self.cluster.record
        lab_hosts.cut(record, record.host(self.victim))
        self.cluster.ask_manager(self.decider, "hang", "corosync")
        self.await_state(self.victim, "dead", self.other)
        time.sleep(2.0)  # the fault itself
        self.cluster.ask_manager(self.decider, "resume", "corosync")
        self.await_recovery(self.victim)
        eventually("a new ring", lambda: "Members[" in self.corosync_log(self.other))
        log = self.corosync_log(self.other)
        self.assertIn("Members[2]", log)
        self.assertNotIn("Members[1]", log)
        self.assertNotIn("Forcing into GATHER", log)
        self.assertEqual(self.cmap(self.other, "runtime.config.totem.consensus"), CONSENSUS_MS)

    def test_what_a_hurrying_wardomd_left_is_undone(self) -> None:
        for key in ("wardom.consensus", "totem.consensus"):
            self.cluster.must(self.other, "corosync-cmapctl", "-s", key, "u32", "1825")
        self.assertEqual(self.cmap(self.other, "runtime.config.totem.consensus"), 1825)
        self.cluster.kill_service(self.other, "wardomd")
        eventually("the mark is gone", lambda: self.cmap(self.other, "wardom.consensus") is None)
        self.assertEqual(self.cmap(self.other, "runtime.config.totem.consensus"), CONSENSUS_MS)


@slow
class Hurried(HangCase):
    up_words = (*DEFAULT_TIMES, "--hurry")

    def test_the_consensus_is_shortened_until_the_ring_has_formed(self) -> None:
        self.cluster.lab("cut", self.victim)
        eventually("half a token", lambda: self.cmap(self.other, "totem.consensus") == 1825)
        eventually("corosync's own again", lambda: self.cmap(
            self.other, "runtime.config.totem.consensus") == CONSENSUS_MS)
        self.await_recovery(self.victim)


@slow
class TimeForADump(HangCase):
    up_words = ("--hosts", "3", "--guests", "3", "--no-watchdog", "--power-off-after", "12")

    def test_the_wait_holds_although_corosync_has_dropped_the_host(self) -> None:
        self.assertGreater(self.hang_until_off(self.victim), 11500)
        told = self.told(self.decider, self.victim)
        self.assertIn(f"silent for 12s {WAITS}", told)
        self.assertIn("quorum agrees: powering it off", told)


if __name__ == "__main__":
    unittest.main(verbosity=2)
