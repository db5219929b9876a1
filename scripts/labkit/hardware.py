"""A lab host's imagined hardware: what its sensors and counters show, given its ailments.

All faults are generated. The readings are a function of time alone, so they outlive a power cut.
"""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Mapping

FAULTS = ("psu", "fan", "temperature", "memory", "disk", "nic", "markup")
HARMLESS = ("stuck", "glitch", "vanish", "wrap", "bmc-reset", "room")

CPU_C, CPU_WARNING_C, CPU_CRITICAL_C = 45, 85, 95
INLET_C, INLET_WARNING_C, INLET_CRITICAL_C = 22, 35, 42
FAN_RPM, FAN_WARNING_RPM, FAN_CRITICAL_RPM = 6000, 1000, 500
VOLTS, LEAST_VOLTS, MOST_VOLTS = 12.0, 10.8, 13.2

CLIMB_C_PER_S = 1.5
WITHOUT_FAN_C = 93
HOT_C = 88
STUCK_C = 99
ROOM_RISE_C = 18
GLITCH_EVERY_S, GLITCH_LASTS_S = 3.0, 0.25
UNCORRECTED_AFTER_S = 12.0
# When the BMC logs a corrected error: ever more often.
CORRECTED_LOGGED_S = tuple(UNCORRECTED_AFTER_S * math.sqrt(n / 6) for n in range(6))
DISK_FAILS_AFTER_S = 3.0
PACKETS_PER_S = 2000
NIC_ERROR_SHARE = 0.2
WRAP = 1 << 32
MARKUP_NAME = "=<b id=\"planted\">PSU</b>, 'two'"


@dataclasses.dataclass(frozen=True)
class Readings:
    now: float
    uptime_s: float
    cpu_c: int
    inlet_c: int
    fans_rpm: tuple[int, int]
    supply_failed: bool  # the second of two
    vanished: bool  # the CPU's temperature, the second fan and the second supply have no reading
    memory_since: float | None  # when its errors began
    corrected: int
    uncorrected: int
    bad_sectors: int
    disk_fails: bool
    packets: int
    packet_errors: int
    supply_name: str = "PSU 2"  # of the second, on a Redfish BMC


def readings(began: float, ailments: Mapping[str, float], now: float) -> Readings:
    """`ailments` tells when each began; times are seconds since 1970."""
    age = {name: max(now - since, 0.0) for name, since in ailments.items()}
    uptime_s = max(now - began, 0.0)
    room = min(age.get("room", 0.0), ROOM_RISE_C)
    cpu = CPU_C + room
    for name, limit in (("fan", WITHOUT_FAN_C), ("temperature", HOT_C)):
        if name in age:
            cpu = max(cpu, min(CPU_C + CLIMB_C_PER_S * age[name], limit))
    cpu += round(math.sin(uptime_s / 2) * 0.7)
    fan = FAN_RPM + 100 * round(math.sin(uptime_s / 3))
    fans = (0 if "fan" in age else fan, fan)
    if "stuck" in age:
        cpu = STUCK_C
    if "glitch" in age and age["glitch"] % GLITCH_EVERY_S < GLITCH_LASTS_S:
        if age["glitch"] // GLITCH_EVERY_S % 2 == 0:
            cpu = 120
        else:
            fans = (fans[0], 0)
    memory_s = min(age.get("memory", 0.0), UNCORRECTED_AFTER_S)
    # The card has been counting for long: its counters are just below their end.
    errors = int(PACKETS_PER_S * NIC_ERROR_SHARE * age.get("nic", 0.0))
    wrapped = "wrap" in age
    return Readings(
        now=now, uptime_s=uptime_s, cpu_c=round(cpu), inlet_c=round(INLET_C + room), fans_rpm=fans,
        supply_failed="psu" in age or "markup" in age,
        supply_name=MARKUP_NAME if "markup" in age else Readings.supply_name,
        vanished="vanish" in age, memory_since=ailments.get("memory"),
        corrected=(0 if wrapped else 2) + int(memory_s ** 3 / 4),
        uncorrected=int(memory_s >= UNCORRECTED_AFTER_S),
        bad_sectors=8 + int(8 * min(age["disk"], 600)) if "disk" in age else 0,
        disk_fails=age.get("disk", 0.0) >= DISK_FAILS_AFTER_S,
        packets=(int(PACKETS_PER_S * age["wrap"]) if wrapped
                 else WRAP - 1_000_000 + int(PACKETS_PER_S * uptime_s)),
        packet_errors=errors + (3 if wrapped else WRAP - 6))
