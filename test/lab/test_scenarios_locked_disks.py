#!/usr/bin/python3
"""Migrations and failovers of guests whose disks are shared files, which QEMU locks.

Run as root: /usr/bin/python3 test/lab/test_scenarios_locked_disks.py
"""

from __future__ import annotations

import unittest

import test_scenarios_migration
import test_scenarios_migration_faults
import test_scenarios_post_copy
import test_scenarios_power
from migration_support import TIMEOUT_S, MemoryCase
from scenario_support import eventually, slow

FILES = ("--disks", "files")
GUEST = "g1"
DATA_PORTS = "49152-49215"
# The answer of libvirt's program 0x20008086 to procedure 306, MigrateFinish3Params.
ANSWER_TO_FINISH = "tcp sport 16509 @th,288,32 0x20008086 @th,352,32 306"


class LockedDisksCase(MemoryCase):
    up_words = ("--hosts", "3", "--guests", "1", "--profile", "default", "--guest-memory", "16",
                "--dirty", "1", "--migration", "retries=0", *FILES)

    def setUp(self) -> None:
        super().setUp()
        self.source = self.await_one_host(GUEST)
        self.target = self.cluster.others(self.source)[0]

    def drop(self, host: str, packets: str) -> None:
        self.cluster.must(host, "nft", "-f", "-", stdin="table ip test { chain input { "
                          f"type filter hook input priority 0; {packets} counter drop; }}; }}")
        self.addCleanup(self.stop_dropping, host)
        eventually("the rule stands", lambda: "counter" in self.rules(host))

    def rules(self, host: str) -> str:
        return self.cluster.must(host, "nft", "list", "table", "ip", "test")

    def await_dropped(self, host: str) -> None:
        eventually("a packet is dropped", lambda: "packets 0 " not in self.rules(host), TIMEOUT_S)

    def stop_dropping(self, host: str) -> None:
        self.cluster.run(host, "nft", "delete", "table", "ip", "test")


class LockedDisks(LockedDisksCase):
    def assert_stays(self) -> None:
        self.assertEqual(self.await_one_host(GUEST), self.source)
        self.assert_intact(GUEST)
        eventually("its QEMU at the target is gone",
                   lambda: self.qemu_hosts(GUEST) == [self.source])

    def test_a_second_qemu_cannot_open_the_disk(self) -> None:
        done = self.cluster.run(self.target, "qemu-io", "-f", "raw", "-c", "quit",
                                "/srv/guests/g1/disk")
        self.assertIn("lock", done.stderr)

    def test_power_cut(self) -> None:
        self.generations = {GUEST: self.cluster.guest_view(self.source, GUEST)["generation"]}
        self.cluster.lab("cut", self.source)
        self.await_started_once([GUEST], self.cluster.others(self.source), known_there=True)

    def test_each_kind_arrives(self) -> None:
        for mode, source, target in (("pre-copy", self.source, self.target),
                                     ("post-copy", self.target, self.source)):
            done = self.begin_migration(GUEST, source, target, "--mode", mode).result()
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(self.await_one_host(GUEST), target)
        self.starts_of(GUEST, 0)

    def cancel_before_the_switch(self, mode: str) -> None:
        self.drop(self.target, f"tcp dport {DATA_PORTS}")
        pending = self.begin_migration(GUEST, self.source, self.target, "--mode", mode)
        self.await_dropped(self.target)
        cancel = self.cluster.run(self.source, "wardomctl", "migration", "cancel", GUEST)
        if cancel.returncode != 0:
            # Debian 12 ends no job while its data connection is being opened.
            self.assertIn("is still running", cancel.stderr)
        # QEMU's connect outlives the cancelled job, and would reach the next test's target.
        self.cluster.must(self.target, "nft", "insert rule ip test input "
                          f"tcp dport {DATA_PORTS} reject with tcp reset")
        self.assertEqual(pending.result().returncode, 1)
        eventually("the connect has ended", lambda: not self.cluster.must(
            self.source, "ss", "-Htn", "state", "syn-sent", "dport ge :49152").strip(), TIMEOUT_S)
        self.assert_stays()
        self.assertEqual(self.cluster.ctl(self.source, "migration", "show", GUEST)["state"],
                         "cancelled")
        self.assertNotIn("has switched", self.cluster.log_path(self.target, "wardomd").read_text()
                         .rpartition("claimed")[2])

    def test_cancelled_pre_copy_stays(self) -> None:
        self.cancel_before_the_switch("pre-copy")

    def test_cancelled_post_copy_stays(self) -> None:
        self.cancel_before_the_switch("post-copy")

    def test_answer_to_finish_is_lost(self) -> None:
        """While the target's wardomd stands still, its QEMU stays, with whatever lock it has."""
        self.drop(self.source, ANSWER_TO_FINISH)
        pending = self.begin_migration(GUEST, self.source, self.target)
        self.await_dropped(self.source)
        self.cluster.lab("service", self.target, "wardomd", "hang")
        self.assertEqual(pending.result().returncode, 1)
        self.stop_dropping(self.source)
        if "paused" in self.cluster.must(self.source, "virsh", "domstate", GUEST):
            self.await_problem(self.source, "guest-left-paused", GUEST)
        self.cluster.lab("service", self.target, "wardomd", "resume")
        self.assert_stays()
        self.await_no_problem(self.source, ("guest-left-paused", "guest-failed"))


class CopyResumedByHand(LockedDisksCase):
    def reset(self) -> None:
        """No test follows in this lab."""

    def test_the_source_stays_paused_though_the_copy_was_paused_again(self) -> None:
        cluster = self.cluster
        with self.watched(GUEST) as watched:
            self.drop(self.source, ANSWER_TO_FINISH)
            pending = self.begin_migration(GUEST, self.source, self.target)
            self.await_dropped(self.source)
            cluster.lab("service", self.target, "wardomd", "hang")
            cluster.must(self.target, "virsh", "resume", GUEST)
            before = cluster.truth()[GUEST]["counter"]
            eventually("the copy writes", lambda: cluster.truth()[GUEST]["counter"] > before + 5)
            cluster.must(self.target, "virsh", "suspend", GUEST)
            # Debian 12 leaves the source paused only so.
            cluster.ask_manager(self.source, "kill", "libvirtd")
            eventually("libvirtd is gone",
                       lambda: not cluster.services(self.source)["libvirtd"].get("pid"))
            cluster.ask_manager(self.source, "start", "libvirtd")
            self.assertEqual(pending.result().returncode, 1)
            self.stop_dropping(self.source)
            self.await_problem(self.source, "guest-left-paused", GUEST)
            cluster.lab("service", self.target, "wardomd", "resume")
            eventually("the copy is gone", lambda: self.qemu_hosts(GUEST) == [self.source])
            eventually("the source has decided", lambda: cluster.truth()[GUEST]["counting"] or (
                cluster.find_problems(self.source, "guest-left-paused", "guest stop --force")))
        self.assertEqual(watched.second_writer(), "")
        self.assertIn("paused", cluster.must(self.source, "virsh", "domstate", GUEST))


@slow
class PowerCutOnFiles(test_scenarios_power.PowerCut):
    up_words = (*test_scenarios_power.PowerCut.up_words, *FILES)


@slow
class MigrationOnFiles(test_scenarios_migration.Migration):
    up_words = (*test_scenarios_migration.Migration.up_words, *FILES)


@slow
class PreCopyFaultsOnFiles(test_scenarios_migration_faults.PreCopyFaults):
    up_words = (*test_scenarios_migration_faults.PreCopyFaults.up_words, *FILES)


@slow
class PostCopyOnFiles(test_scenarios_post_copy.PostCopy):
    up_words = (*test_scenarios_post_copy.PostCopy.up_words, *FILES)
    # Its fault blocks the NBD server, which these disks do not use.
    test_source_dies_and_target_loses_the_store = None


if __name__ == "__main__":
    unittest.main(verbosity=2)
