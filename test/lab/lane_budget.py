"""How many labs fit on this machine at once, by the processor time that those before have used.

On saturated processors a guest's start takes longer than its timeout, and no lab ends sooner.
"""

import math
from pathlib import Path
from typing import NamedTuple

FEWEST = 2
TARGET_UTILIZATION = 0.9
# Of each earlier sample's weight at the next one: a shared machine's speed changes.
DECAY = 0.93


class ProcessorTime(NamedTuple):
    """Clock ticks of all processors."""

    busy: int
    total: int


def processor_time() -> ProcessorTime:
    fields = Path("/proc/stat").read_text(encoding="ascii").split()[1:9]
    user, nice, system, idle, iowait, irq, softirq, steal = map(int, fields)
    busy = user + system + irq + softirq + steal  # what runs at a lower priority gives way
    return ProcessorTime(busy, busy + nice + idle + iowait)


class LaneBudget:
    def __init__(self, most: int, now: ProcessorTime) -> None:
        self.most = most
        self.last = now
        self.busy_ticks = 0.0
        self.lab_ticks = 0.0

    def record(self, labs: int, now: ProcessorTime) -> None:
        """So many labs have run since the last sample."""
        self.busy_ticks = DECAY * self.busy_ticks + now.busy - self.last.busy
        self.lab_ticks = DECAY * self.lab_ticks + labs * (now.total - self.last.total)
        self.last = now

    def lanes(self) -> int:
        fit = math.floor(TARGET_UTILIZATION * self.lab_ticks / max(self.busy_ticks, 1.0))
        return min(self.most, max(FEWEST, fit))
