"""A made-up trace: idle guests, steady ones, some that work office hours, and batch jobs."""

from __future__ import annotations

import math
import random
from collections.abc import Iterator

HEADER = ("vm,seconds,cores,cpu_capacity_mhz,cpu_used_mhz,memory_mib,memory_used_mib,"
          "disk_read_kbs,disk_write_kbs,net_in_kbs,net_out_kbs")
GUESTS, CORE_MHZ, STEP_S, STEPS_PER_DAY, MOST_DAYS = 168, 2600, 300, 288, 30


def busy_shares(draw: random.Random, steps: int) -> Iterator[float]:
    kind = draw.choices(("idle", "steady", "office", "batch"), (5, 2, 2, 2))[0]
    level, peak_step = draw.uniform(0.2, 0.9), draw.gauss(STEPS_PER_DAY / 2, 30)
    working = False
    for step in range(steps):
        working ^= draw.random() < (1 / 18 if working else 1 / 120)
        daylight = max(0.0, math.cos(2 * math.pi * (step - peak_step) / STEPS_PER_DAY))
        busy = {"idle": 0, "steady": level / 2, "office": level * daylight, "batch": working}[kind]
        yield min(1.0, (0.02 + busy) * draw.lognormvariate(0, 0.15))


def lines(days: float) -> Iterator[str]:
    yield HEADER + "\n"
    for guest in range(GUESTS):
        draw = random.Random(guest)
        cores = draw.choice((1, 1, 2, 2, 4, 4, 8))
        mhz, mib = cores * CORE_MHZ, cores * draw.choice((1024, 2048, 4096))
        for step, busy in enumerate(busy_shares(draw, math.ceil(days * STEPS_PER_DAY))):
            traffic = f",{200 * busy:.0f}" * 4
            yield (f"g{guest},{step * STEP_S},{cores},{mhz},{mhz * busy:.0f},{mib},"
                   f"{mib * (0.2 + 0.6 * busy):.0f}{traffic}\n")
