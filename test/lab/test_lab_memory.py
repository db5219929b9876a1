#!/usr/bin/python3
"""The lab's tools for migrations: the guest that uses its memory, rate limits and captures.

Run as root: /usr/bin/python3 test/lab/test_lab_memory.py
"""

from __future__ import annotations

import json
import os
import time
import unittest

from scenario_support import ROOT, Cluster, eventually

# isort: split
from labkit import memory_guest, migrations

MEMORY_MIB = 16
LINK_MIB_S = 16
PAUSE_S = 0.5
DAMAGED_PAGE = 0x500000


@unittest.skipUnless(ROOT, "needs root")
class MemoryGuest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = Cluster(f"m{os.getpid()}")

    def await_growth(self, key: str, by: int) -> dict:
        wanted = self.cluster.truth()["g1"][key] + by
        eventually(f"{key} is {wanted}", lambda: self.cluster.truth()["g1"][key] >= wanted)
        return self.cluster.truth()["g1"]

    def test_bad_input(self) -> None:
        for words, said in ((("--guest-memory", "4"), "use 16 to"), (("--dirty", "-1"), "use 0 to"),
                            (("--dirty", "1", "--slow-guests"), "use no memory"),
                            (("--storage-rate", "fast"), "is not a rate")):
            self.assertIn(said, self.cluster.lab("up", "--stack", "none", *words, code=2))

    def test_migration_pause_and_damage(self) -> None:
        self.addCleanup(self.cluster.down)
        self.cluster.lab("up", "--stack", "none", "--hosts", "2", "--guests", "1", "--no-bmc",
                         "--guest-memory", str(MEMORY_MIB), "--dirty", "2",
                         "--storage-rate", str(LINK_MIB_S))
        self.await_growth("pages_written", 1)
        self.cluster.lab("dirty", "g1", "0")
        self.check_migration()
        self.check_pause()
        self.check_damage()

    def check_migration(self) -> None:
        capture = self.cluster.record.dir / "capture.pcap"
        self.cluster.lab("link", "n1", "storage", "capture", str(capture))
        began = time.monotonic()
        done = migrations.virsh_migrate(self.cluster.record, "g1", "n1", "n2")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertGreater(time.monotonic() - began, 0.9 * (MEMORY_MIB - 1) / LINK_MIB_S)
        counts = json.loads(self.cluster.lab("link", "n1", "storage", "capture", "off", "--json"))
        self.assertGreater(counts["packets"], 0)
        self.assertGreater(capture.read_bytes().count(memory_guest.PATTERN), 1000)
        entry = self.await_growth("sweeps", 2)
        self.assertEqual((entry["running_on"], entry["damaged"]), (["n2"], 0))

    def check_pause(self) -> None:
        def settled() -> dict | None:
            """Late interrupts prolong the last pause, which the next would be counted with."""
            paused_ms = self.cluster.truth()["g1"]["paused_ms"]
            entry = self.await_growth("uptime_s", 3)
            return entry if entry["paused_ms"] == paused_ms else None

        before = eventually("the migration's pause is final", settled)
        self.assertEqual(before["dirty_mib_s"], 0)
        began = time.monotonic()
        self.cluster.must("n2", "sh", "-c", f"virsh suspend g1; sleep {PAUSE_S}; virsh resume g1")
        longest_ms = (time.monotonic() - began) * 1000
        after = self.await_growth("uptime_s", 3)
        self.assertGreater(after["pauses"], before["pauses"])
        self.assertEqual(after["pages_written"], before["pages_written"])
        late_interrupt_ms = 200
        self.assertGreater(after["paused_ms"] - before["paused_ms"],
                           PAUSE_S * 1000 - late_interrupt_ms)
        self.assertLess(after["paused_ms"] - before["paused_ms"], longest_ms + late_interrupt_ms)

    def check_damage(self) -> None:
        """One bit flips in the memory of the guest's QEMU."""
        said = self.cluster.must("n2", "virsh", "qemu-monitor-command", "--hmp", "g1",
                                 f"gpa2hva {DAMAGED_PAGE + 3000:#x}")
        address = int(said.split()[-1], 16)
        pid = self.cluster.must("n2", "cat", "/run/libvirt/qemu/g1.pid").strip()
        self.cluster.must("n2", "python3", "-c", (
            f"import os; memory = os.open('/proc/{pid}/mem', os.O_RDWR); "
            f"os.pwrite(memory, bytes([os.pread(memory, 1, {address})[0] ^ 1]), {address})"))
        self.assertEqual(self.await_growth("damaged", 1)["first_damaged"], DAMAGED_PAGE)
        self.assertIn("MEMORY DAMAGED", self.cluster.lab("guests"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
