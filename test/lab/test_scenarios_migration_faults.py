#!/usr/bin/python3
"""Faults while a guest's memory is being copied: it never runs twice, and it goes on unharmed
unless its own host dies.

Run as root: /usr/bin/python3 test/lab/test_scenarios_migration_faults.py
"""

from __future__ import annotations

import contextlib
import time
import unittest
from collections.abc import Iterator

from migration_support import TIMEOUT_S, MemoryCase
from scenario_support import eventually, slow

# isort: split
from labkit import migrations, traffic

GUEST = "g1"
# The guest writes faster than this limit lets its memory leave. So the switch cannot come before
# the fault, however late the test is.
LINK_MIB_S = 4
UNDER_WAY_BYTES = 2 << 20
# The lab's libvirtd gives up a silent peer after 4 s.
LONG_FAULT_S = 8.0
SHORT_FAULT_S = 3.0


class PreCopyFaults(MemoryCase):
    # The profile's lease outlasts every fault of the storage here.
    up_words = ("--hosts", "3", "--guests", "1", "--profile", "default", "--guest-memory", "32",
                "--dirty", str(2 * LINK_MIB_S))

    def setUp(self) -> None:
        super().setUp()
        self.choose_hosts()

    def choose_hosts(self) -> None:
        self.source = self.await_one_host(GUEST)
        decider = self.await_decider()
        self.target, self.third = sorted(self.cluster.others(self.source),
                                         key=lambda host: host == decider)

    def migrate(self, source: str, target: str) -> None:
        """A target that has just come back may still be refused."""
        answers = []

        def done() -> bool:
            answers.append(self.begin_migration(GUEST, source, target).result())
            return answers[-1].returncode == 0

        eventually(f"{GUEST} migrates to {target}", done, TIMEOUT_S, lambda: answers[-1].stderr)
        self.assertEqual(self.await_one_host(GUEST), target)

    @contextlib.contextmanager
    def pre_copy(self) -> Iterator[None]:
        """The body runs while memory flows. Then the link is fast, and the command ends."""
        record = self.cluster.record
        source = record.host(self.source)
        self.cluster.lab("link", self.source, "storage", "rate", str(LINK_MIB_S))
        with self.watched(GUEST) as watched:
            try:
                pending = self.begin_migration(GUEST, self.source, self.target, "--timeout", "60s")
                eventually("the target has a QEMU",
                           lambda: self.target in self.qemu_hosts(GUEST) or pending.done(),
                           TIMEOUT_S, self.cluster.picture)
                sent = traffic.sent_bytes(record, source, "storage") + UNDER_WAY_BYTES
                eventually("memory flows", lambda: traffic.sent_bytes(record, source, "storage")
                           > sent or pending.done(), TIMEOUT_S, self.cluster.picture)
                if pending.done():
                    self.fail(f"it ended before the fault: {pending.result()}")
                yield
            finally:
                self.cluster.lab("link", self.source, "storage", "rate", "off")
            self.answer = pending.result()
            self.host = self.await_one_host(GUEST)
        self.assertEqual(watched.second_writer(), "")
        if self.answer.returncode == 0:
            self.assertEqual(self.host, self.target, self.answer.stdout)

    def assert_goes_on(self, seconds: float = 0) -> None:
        """At the source, while the fault lasts; and that is for at least so long."""
        began = time.monotonic()
        migrations.settled(self.cluster.record, GUEST)
        time.sleep(max(0.0, began + seconds - time.monotonic()))
        self.assertIn(self.source, self.qemu_hosts(GUEST))

    def assert_unharmed(self) -> None:
        """And nothing is left behind that keeps it from migrating."""
        self.assert_intact(GUEST)
        self.cluster.heal()
        self.migrate(self.await_one_host(GUEST), self.target if self.host == self.source
                     else self.source)
        self.assert_intact(GUEST)

    def kill(self, host: str, service: str) -> None:
        with self.pre_copy():
            self.cluster.lab("service", host, service, "kill")
            self.assert_goes_on()
            self.cluster.lab("service", host, service, "start")
        self.assert_unharmed()

    @slow
    def test_source_loses_power(self) -> None:
        with self.pre_copy():
            self.cluster.lab("cut", self.source)
        self.assertNotEqual(self.answer.returncode, 0)
        self.assertNotEqual(self.host, self.source)
        self.cluster.heal()
        self.assertEqual(migrations.settled(self.cluster.record, GUEST).damaged, 0)
        self.starts_of(GUEST, 1)

    @slow
    def test_target_loses_power(self) -> None:
        with self.pre_copy():
            self.cluster.lab("cut", self.target)
            self.assert_goes_on()
        self.assertNotEqual(self.answer.returncode, 0)
        self.assertEqual(self.host, self.source)
        self.assert_unharmed()

    @slow
    def test_decider_loses_power(self) -> None:
        if self.await_decider() == self.source:
            self.migrate(self.source, self.target)
            self.choose_hosts()
        self.assertEqual(self.await_decider(), self.third)
        with self.pre_copy():
            self.cluster.lab("cut", self.third)
            self.await_state(self.third, "dead", self.source, self.target)
            self.assert_goes_on()
        self.assert_unharmed()

    @slow
    def test_link_of_the_target_is_cut(self) -> None:
        with self.pre_copy():
            self.cluster.lab("link", self.target, "storage", "down")
            self.assert_goes_on(LONG_FAULT_S)
            self.cluster.lab("heal")
        self.assert_unharmed()

    @slow
    def test_link_of_the_source_is_cut(self) -> None:
        """The guest's disk is behind that link too."""
        with self.pre_copy():
            self.cluster.lab("link", self.source, "storage", "down")
            time.sleep(SHORT_FAULT_S)
            self.cluster.lab("heal")
        self.assert_unharmed()

    @slow
    def test_source_and_target_are_split(self) -> None:
        with self.pre_copy():
            self.cluster.lab("split", f"{self.source}|{self.target}")
            self.assert_goes_on(LONG_FAULT_S)
            self.cluster.lab("heal")
        self.assert_unharmed()

    @slow
    def test_libvirtd_of_the_source_is_killed(self) -> None:
        self.kill(self.source, "libvirtd")

    @slow
    def test_libvirtd_of_the_target_is_killed(self) -> None:
        self.kill(self.target, "libvirtd")

    def test_wardomd_of_the_source_is_killed(self) -> None:
        self.kill(self.source, "wardomd")

    def test_wardomd_of_the_target_is_killed(self) -> None:
        self.kill(self.target, "wardomd")

    @slow
    def test_source_loses_the_volume(self) -> None:
        self.kill(self.source, "volume")

    @slow
    def test_target_loses_the_volume(self) -> None:
        self.kill(self.target, "volume")

    @slow
    def test_all_storage_stalls(self) -> None:
        with self.pre_copy():
            self.cluster.lab("storage", "pause")
            time.sleep(LONG_FAULT_S)
            self.cluster.lab("storage", "resume")
        self.assert_unharmed()


if __name__ == "__main__":
    unittest.main(verbosity=2)
