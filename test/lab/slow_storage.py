#!/usr/bin/python3
"""Trouble with the storage that all hosts see costs no guest and no host, with default settings.

Run as root: /usr/bin/python3 test/lab/slow_storage.py
"""

from __future__ import annotations

import time
import unittest

from scenario_support import ScenarioCase, eventually, storage

LONG_PAUSE_S = 600
T_F_S = 20


class DefaultSettings(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3", "--profile", "default")

    def assert_harmless(self):
        eventually("all hosts are alive", self.cluster.all_alive, 60, explain=self.cluster.picture)
        self.assert_all_untouched()
        self.assert_no_reset()


class LongPause(DefaultSettings):
    def test_ten_minutes_restart_no_guest_and_reset_no_host(self):
        storage.control(self.cluster.record, "pause")
        self.quiet_watch(LONG_PAUSE_S, also=lambda: time.sleep(2))
        self.await_problem("n1", "volume-outage")
        storage.control(self.cluster.record, "resume")
        self.assert_harmless()
        self.cluster.lab("cut", "n3")
        self.await_recovery("n3")


class LostWrites(DefaultSettings):
    def volume(self, image=None):
        """Returns what the volume holds, and puts the image in its place."""
        storage.control(self.cluster.record, "pause")
        with open(self.cluster.record.disks / "volume" / "volume", "r+b") as file:
            before = file.read()
            if image is not None:
                file.seek(0)
                file.write(image)
        storage.control(self.cluster.record, "resume")
        return before

    def await_rollback_note(self, host):
        self.await_note(host, "keeper-trouble", "rolled back", limit_s=T_F_S)

    def test_a_rollback_is_mended_and_the_next_death_is_recovered(self):
        snapshot = self.volume()
        self.cluster.ctl("n1", "guest", "migrate", "g1", "n2")
        eventually("g1 runs on n2", lambda: self.cluster.truth()["g1"]["running_on"] == ["n2"])
        self.before = self.cluster.truth()
        self.generations["g1"] += 1
        self.volume(snapshot)
        for action in ("stop", "start"):
            self.cluster.lab("service", "n2", "wardomd", action)
        for host in ("n1", "n2"):
            self.await_rollback_note(host)
        eventually("n3 knows where g1 is",
                   lambda: self.cluster.guest_view("n3", "g1").get("owner") == "n2", T_F_S)
        self.quiet_watch(5)
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], ["n2"])
        self.cluster.lab("cut", "n2")
        self.await_recovery("n2")

    def test_a_wipe_is_named_and_one_command_mends_it(self):
        self.volume(bytes(len(self.volume())))
        for host in self.cluster.host_names:
            self.await_problem(host, ("keeper-trouble", "volume-unusable"), "was wiped")
        for action in ("stop", "start"):
            self.cluster.lab("service", "n2", "wardomd", action)
        self.cluster.kill_service("n1", "keeper")
        self.quiet_watch(2 * T_F_S)
        self.assertIn("the superblocks", self.cluster.must("n3", "wardomctl", "volume", "restore"))
        eventually("no host has a problem",
                   lambda: not any(self.cluster.problems(host) for host in self.cluster.host_names),
                   2 * T_F_S, explain=self.cluster.picture)
        self.assert_harmless()
        self.cluster.lab("cut", "n2")
        self.await_recovery("n2")


if __name__ == "__main__":
    unittest.main(verbosity=2)
