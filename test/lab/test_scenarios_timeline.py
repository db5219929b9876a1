#!/usr/bin/python3
"""`timeline` and `why` against the guests' disks: the down time, its cause, and one story on every
host, the victim included.

Run as root: /usr/bin/python3 test/lab/test_scenarios_timeline.py
"""

from __future__ import annotations

import unittest

from scenario_support import ScenarioCase, eventually, slow

RECOVERY_S = 90.0
CLOSE_MS = 5000  # the disk also sees the guest boot, on a machine that may be busy
DROP_LARGE_FRAMES = ("add table inet t; add chain inet t o { type filter hook output priority 0; };"
                     " add rule inet t o oifname storage meta length gt 1000 drop")
DROP_BEATS = "add rule inet t o meta l4proto udp drop"


class Timeline(ScenarioCase):
    # A host that boots at once after its reset is back in time to get its own guests.
    up_words = ("--hosts", "3", "--guests", "3", "--profile", "fast", "--post-s", "6")

    def recovery(self, cause: str) -> dict:
        """Of n2, as n1 tells it; its down times are those that the disks saw."""
        self.await_recovery("n2", RECOVERY_S)

        def told() -> dict | None:
            line = self.cluster.timeline("n1")
            whole = line and line["cause"] == cause and line["finished"] and line["guests"] and all(
                guest["result"] == "running" for guest in line["guests"])
            return line if whole else None

        line = eventually(f"n1 tells of {cause}", told, explain=lambda: self.cluster.timeline("n1"))
        gaps = {event["guest"]: event["gap_ms"] for event in self.cluster.starts(self.began_ms)}
        for guest in line["guests"]:
            self.assertAlmostEqual(guest["down_ms"], gaps[guest["name"]], delta=CLOSE_MS, msg=line)
        return line

    def assert_one_list(self, line: dict) -> None:
        def lists() -> list:
            return [self.cluster.run(host, "wardomctl", "timeline", "--list", "--json").stdout
                    for host in self.cluster.host_names]

        eventually("every host has the same list", lambda: len(set(lists())) == 1, explain=lists)
        row = self.cluster.ctl("n2", "timeline", "--list")[-1]
        self.assertEqual((row["id"], row["host"], row["cause"]), (line["id"], "n2", line["cause"]))
        self.assertIn(line["id"][:12], self.cluster.must("n3", "wardomctl", "timeline", "--list"))

    def assert_why(self, asked: str, about: str, words: str) -> None:
        def why() -> str:
            return self.cluster.run(asked, "wardomctl", "why", "-v", about).stdout

        eventually(f"`why {about}` on {asked} says: {words}", lambda: words in why(), explain=why)

    def test_power_cut(self) -> None:
        self.cluster.lab("cut", "n2")
        line = self.recovery("power-loss")
        self.cluster.heal()
        self.assert_one_list(line)
        self.assert_why("n3", "n2", "n2 has booted")

    @slow
    def test_large_frames_are_dropped_on_the_storage_link(self) -> None:
        """Heartbeats are too large, the guest's writes are not. So n2 keeps it while it is heard,
        and after that it works until it is killed."""
        self.cluster.lab("bmc", "n2", "down")  # or the decider would power n2 off first
        self.cluster.must("n2", "nft", DROP_LARGE_FRAMES)
        self.await_problem("n1", "host-lacks-volume")
        self.quiet_watch(self.cluster.status("n1")["profile"]["d_s"])
        self.assert_all_untouched()
        self.cluster.note_own_fault("n2", "without the volume, and not heard")
        self.cluster.must("n2", "nft", DROP_BEATS)
        line = self.recovery("storage-loss")
        steps = [step["what"] for step in line["steps"]]
        self.assertEqual([what for what in steps if what in ("storage-lost", "last-io", "kill")],
                         ["storage-lost", "last-io", "kill"])
        self.assertEqual(line["guests"][0]["down_bound"], "at-most")
        self.cluster.heal()
        self.assert_one_list(line)
        for asked in self.cluster.host_names:
            self.assert_why(asked, "n2", "its watchdog was about to reset it")
            self.assert_why(asked, line["guests"][0]["name"], "wardom-keeper kills")

    @slow
    def test_the_storage_link_is_cut(self) -> None:
        """The guest's disk goes with the state volume."""
        self.cluster.lab("link", "n2", "storage", "down")
        line = self.recovery("storage-loss")
        self.assertNotIn("last-io", [step["what"] for step in line["steps"]])


if __name__ == "__main__":
    unittest.main(verbosity=2)
