#!/usr/bin/python3
"""The guests' store stalls while the state volume works.

Run as root: /usr/bin/python3 test/lab/test_scenarios_stall.py
"""

from __future__ import annotations

import contextlib
import os
import signal
import time
import unittest

from admin_support import AdminCase
from scenario_support import ANY_ID, eventually, slow

# isort: split
from labkit import storage
from labkit.layout import GUEST_PORT, STORAGE_SERVER

STALL_AFTER_S = 10
STORE = f"nbd://{STORAGE_SERVER}:{GUEST_PORT}"


def block_store(cluster, host):
    cluster.must(host, "nft", "add table inet stall; add chain inet stall out "
                 "{ type filter hook output priority 0; }; "
                 f"add rule inet stall out tcp dport {GUEST_PORT} drop")


@contextlib.contextmanager
def store_blocked(cluster, *hosts):
    for host in hosts:
        block_store(cluster, host)
    try:
        yield
    finally:
        for host in hosts:
            cluster.must(host, "nft", "delete table inet stall")


class StallCase(AdminCase):
    up_words = ("--ssh", "--guests", "3", "--profile", "default")

    @classmethod
    def edit_config(cls, text):
        return super().edit_config(text) + f'[guests]\nstall_after = "{STALL_AFTER_S}s"\n'

    def setUp(self):
        super().setUp()
        self.ctl("n1", "guest", "set", "g2", "--on-io-error", "elsewhere")

    def check_that_a_stopped_server_restarts_nothing(self, store):
        server = storage.recorded_pid(self.cluster.record, "guests")
        time.sleep(3)  # for a first probe
        os.kill(server, signal.SIGSTOP)
        try:
            self.await_problem("n1", "guest-disks-stalled", "g2", "n2", store)
            time.sleep(2 * STALL_AFTER_S)
        finally:
            os.kill(server, signal.SIGCONT)
        self.await_no_problem("n1", "guest-disks-stalled")
        self.assert_none_restarted()


@slow
class NetworkDisks(StallCase):
    def test_a_guest_restarts_on_the_one_host_that_reaches_its_store(self):
        with store_blocked(self.cluster, "n1", "n2"):
            self.await_problem("n3", "guest-disks-stalled", "g1", "n1", STORE)
            self.assertIn(STORE, self.cluster.run("n3", "wardomctl", "guest", "migrate", "g1",
                                                  "n3").stderr)
            eventually("g2 works on n3", lambda: self.where()["g2"] == ["n3"]
                       and self.cluster.truth()["g2"]["counting"], 120.0, self.cluster.picture)
            self.assertEqual(self.cluster.must("n2", "ss", "-Htn", "state", "fin-wait-1",
                                               f"dport = :{GUEST_PORT}").strip(), "")
        self.await_no_problem("n3", ANY_ID, STORE)
        eventually("g1 goes on", lambda: self.cluster.truth()["g1"]["counting"], 130.0)
        self.assert_untouched(["g1", "g3"])
        self.assert_no_two_writers()

    def test_a_stall_that_all_hosts_see_restarts_nothing(self):
        self.check_that_a_stopped_server_restarts_nothing(STORE)


@slow
class DiskFiles(StallCase):
    up_words = (*StallCase.up_words, "--disks", "files")

    def test_a_guest_whose_file_stalls_is_named_and_lives(self):
        self.check_that_a_stopped_server_restarts_nothing("/srv/guests/g2/disk")


@slow
class EmptyStandby(StallCase):
    up_words = ("--ssh", "--hosts", "2", "--guests", "2", "--one-home", "--profile", "default")

    def test_no_host_fences_itself_for_one_that_lacks_the_disks_too(self):
        self.cluster.lab("service", "n1", "volume", "hang")
        self.await_problem("n2", "host-lacks-volume", "still works")
        with store_blocked(self.cluster, "n2", "n1"):
            self.await_problem("n2", "host-lacks-volume", "no other host")
            self.quiet_watch(STALL_AFTER_S + 25.0)
        self.cluster.lab("service", "n1", "volume", "resume")
        self.assert_no_reset()
        self.assert_none_restarted()


@slow
class TwoStores(StallCase):
    up_words = DiskFiles.up_words

    @classmethod
    def edit_config(cls, text):
        return super().edit_config(text).replace(f'"{STALL_AFTER_S}s"', '"60s"')

    def test_a_guest_that_has_one_store_left_outlives_a_pulled_cable(self):
        self.cluster.record.guest_disk("g2").with_name("second").write_bytes(bytes(1 << 20))
        self.cluster.must("n2", "virsh", "attach-disk", "g2", "second", "hdb", "--config",
                          "--source-protocol", "nbd", "--subdriver", "raw",
                          "--source-host-name", f"{STORAGE_SERVER}:{GUEST_PORT}")
        self.cluster.must("n2", "sh", "-c", "virsh destroy g2 && virsh start g2")
        time.sleep(10)  # for its record, and a first probe
        self.before = self.cluster.truth()
        self.cluster.lab("link", "n2", "storage", "down")
        self.await_problem("n2", "host-lacks-volume", "still works")
        self.quiet_watch(30.0)
        self.assert_untouched(["g2"])
        # n2 gives up for the store that stays away.
        self.await_problem("n2", "host-lacks-volume", "for a restart elsewhere")
        self.cluster.lab("link", "n2", "storage", "up")
        self.assert_no_reset()


@slow
class RestartedWithoutTheVolume(StallCase):
    up_words = (*StallCase.up_words, "--majority-timeout", "1")

    def reset(self):
        """No test follows."""

    def test_the_host_still_gives_up_a_guest_that_loses_its_disks(self):
        self.cluster.lab("service", "n2", "volume", "hang")
        self.await_problem("n2", "host-lacks-volume", "still works")
        self.cluster.kill_service("n2", "wardomd")
        self.quiet_watch(25.0)
        self.assert_untouched(["g2"])
        self.cluster.note_own_fault("n2", "without the volume and its disks")
        block_store(self.cluster, "n2")
        eventually("g2 runs elsewhere", lambda: self.where()["g2"] in (["n1"], ["n3"]), 120.0,
                   self.cluster.picture)


if __name__ == "__main__":
    unittest.main()
