"""The guest of `up --guest-memory`, which rewrites and checks its memory: see memory_guest.s.

    sector 0      the boot sector
    sector 1      the guest's report; it begins as that of boot_sector.py
    sector 2      the lab's order: pages to write per tick, in 256ths; read once a second
    from sector 3 the program
"""

from __future__ import annotations

import os
import struct
import tempfile
from pathlib import Path
from typing import NamedTuple

from . import boot_sector, errors, run

PATTERN = b"WARDOM-LAB-GUEST-MEMORY-PATTERN."
PATTERN_BYTES = 256  # at the start of each page
PAGE = 4096
PAGES_PER_MIB = 256
FIRST_PAGE = PAGES_PER_MIB  # the address space below belongs to the program and the BIOS
DEFAULT_MIB, MIN_MIB, MAX_MIB = 64, 16, 3072
MAX_DIRTY_MIB_S = 4096
TICK_S = 13107 / 1193182
CLOCK_PER_MS = 100_000

KIND = b"WMEM"
REPORT = struct.Struct("<4sIQIIIIQQQI")
REPORT_OFFSET = boot_sector.STATE_OFFSET + boot_sector.STATE_BYTES
ORDER = struct.Struct("<I")
ORDER_OFFSET = 2 * boot_sector.SECTOR


class Report(NamedTuple):
    """What the guest tells about its present boot; the fields are keys of `guests --json`."""

    dirty_mib_s: float
    pages_written: int
    sweeps: int
    damaged: int
    first_damaged: int | None
    pauses: int
    last_pause_ms: float
    longest_pause_ms: float
    paused_ms: float
    uptime_s: int


def check_size(memory_mib: int) -> None:
    if not MIN_MIB <= memory_mib <= MAX_MIB:
        raise errors.usage(f"{memory_mib} is out of range", "--guest-memory",
                           f"use {MIN_MIB} to {MAX_MIB}")


def check_rate(mib_s: float, where: str) -> None:
    if not 0 <= mib_s <= MAX_DIRTY_MIB_S:
        raise errors.usage(f"{mib_s:g} is out of range", where, f"use 0 to {MAX_DIRTY_MIB_S}")


def assemble(memory_mib: int) -> bytes:
    """The first sectors of the disk."""
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "pattern").write_bytes(PATTERN * (PATTERN_BYTES // len(PATTERN)))
        run.command(["as", "--32", "-I", directory, f"--defsym=MEMORY_END={memory_mib << 20}",
                     "-o", f"{directory}/guest.o", str(Path(__file__).with_suffix(".s"))])
        run.command(["ld", "-m", "elf_i386", f"-Ttext={boot_sector.ORIGIN:#x}", "--oformat=binary",
                     "-o", f"{directory}/guest", f"{directory}/guest.o"])
        return Path(directory, "guest").read_bytes()


def set_dirty_rate(disk: Path, mib_s: float) -> None:
    """A running guest obeys within about a second, and the order outlasts its restarts."""
    with disk.open("r+b", buffering=0) as file:
        file.seek(ORDER_OFFSET)
        file.write(ORDER.pack(round(mib_s * PAGES_PER_MIB * TICK_S * 256)))


def report(disk: Path) -> Report | None:
    """None for a plain guest, and for one that has never run."""
    with disk.open("rb") as file:
        data = os.pread(file.fileno(), REPORT.size, REPORT_OFFSET)
    (kind, per_tick, written, sweeps, damaged, first_damaged, pauses, last, longest, paused,
     uptime_s) = REPORT.unpack(data)
    if kind != KIND:
        return None
    return Report(round(per_tick / 256 / TICK_S / PAGES_PER_MIB, 2), written, sweeps, damaged,
                  first_damaged or None, pauses, round(last / CLOCK_PER_MS, 1),
                  round(longest / CLOCK_PER_MS, 1), round(paused / CLOCK_PER_MS, 1), uptime_s)
