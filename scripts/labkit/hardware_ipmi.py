"""The hardware as `ipmi_sim` shows it: sensors that poll files, and their records (IPMI 2.0,
section 43). The simulator itself compares thresholds and writes the event log."""

from __future__ import annotations

import dataclasses
from pathlib import Path

from . import hardware as hw

POLL_MS = 100
TEMPERATURE, VOLTAGE, FAN, SUPPLY, POWER_UNIT, MEMORY, PRESENCE = 1, 2, 4, 8, 9, 0x0C, 0x25
THRESHOLD, REDUNDANCY, SPECIFIC = 1, 0x0B, 0x6F
CELSIUS, VOLTS, RPM = 1, 4, 18
CORRECTED_SHOWN_S = 0.5
# It has no record. While its first state is off, the sensors that depend on it have no reading.
SWITCH = 99


@dataclasses.dataclass(frozen=True)
class Sensor:
    name: str
    kind: int
    entity: tuple[int, int]
    reading_type: int = THRESHOLD
    unit: int = 0
    exponent: int = 0  # a raw reading of 1 is 10 to this power
    # Lower non-critical, critical and non-recoverable, then the upper ones.
    thresholds: tuple[float | None, ...] = ()
    may_vanish: bool = False

    def raw(self, value: float) -> int:
        return round(value / 10.0 ** self.exponent)


FAN_THRESHOLDS = (hw.FAN_WARNING_RPM, hw.FAN_CRITICAL_RPM, None, None, None, None)
SENSORS = (
    Sensor("Inlet Temp", TEMPERATURE, (0x37, 1), unit=CELSIUS,
           thresholds=(None, None, None, hw.INLET_WARNING_C, hw.INLET_CRITICAL_C, None)),
    Sensor("CPU Temp", TEMPERATURE, (3, 1), unit=CELSIUS, may_vanish=True,
           thresholds=(None, None, None, hw.CPU_WARNING_C, hw.CPU_CRITICAL_C, None)),
    Sensor("Fan 1", FAN, (0x1D, 1), unit=RPM, exponent=2, thresholds=FAN_THRESHOLDS),
    Sensor("Fan 2", FAN, (0x1D, 2), unit=RPM, exponent=2, thresholds=FAN_THRESHOLDS,
           may_vanish=True),
    Sensor("12V", VOLTAGE, (7, 1), unit=VOLTS, exponent=-1,
           thresholds=(None, hw.LEAST_VOLTS, None, None, hw.MOST_VOLTS, None)),
    Sensor("PSU 1", SUPPLY, (0x0A, 1), SPECIFIC),
    Sensor("PSU 2", SUPPLY, (0x0A, 2), SPECIFIC, may_vanish=True),
    Sensor("PSU Redundancy", POWER_UNIT, (0x13, 1), REDUNDANCY),
    Sensor("DIMM A1", MEMORY, (0x20, 1), SPECIFIC),
)


def raw_readings(now: hw.Readings) -> dict[int, int]:
    """By sensor number; the states of a discrete sensor are bits."""
    logs_corrected = now.memory_since is not None and any(
        0 <= now.now - now.memory_since - at < CORRECTED_SHOWN_S for at in hw.CORRECTED_LOGGED_S)
    values = (now.inlet_c, now.cpu_c, *now.fans_rpm, hw.VOLTS,
              0b1, 0b11 if now.supply_failed else 0b1,  # present, failed
              0b10 if now.supply_failed else 0b1,  # lost, or fully redundant
              0x40 | now.uncorrected << 1 | logs_corrected)
    raw = {number: sensor.raw(value)
           for number, (sensor, value) in enumerate(zip(SENSORS, values, strict=True), 1)}
    return {**raw, SWITCH: int(not now.vanished)}


def files(now: hw.Readings) -> dict[str, str]:
    return {f"sensor-{number}": f"{raw}\n" for number, raw in raw_readings(now).items()}


def threshold_mask(sensor: Sensor) -> int:
    return sum(1 << bit for bit, value in enumerate(sensor.thresholds) if value is not None)


def raw_thresholds(sensor: Sensor) -> list[int]:
    """From the highest to the lowest."""
    return [sensor.raw(value or 0) for value in reversed(sensor.thresholds)]


def record(number: int, sensor: Sensor) -> bytes:
    """A full record for a threshold sensor, else a compact one."""
    body = [0x20, 0, number, *sensor.entity, 0x67, 0x48 if sensor.thresholds else 0x40,
            sensor.kind, sensor.reading_type]
    if sensor.thresholds:
        mask = threshold_mask(sensor)
        body += [0x95, 0x7A, 0x95, 0x7A, mask, mask, 0, sensor.unit, 0,
                 0, 1, 0, 0, 0, 0, (sensor.exponent & 0xF) << 4,  # linear, M = 1, B = 0
                 0, 0, 0, 0, 0xFF, 0, *raw_thresholds(sensor), 0, 0, 0, 0, 0]
    else:
        body += [0x7F, 0, 0x7F, 0, 0x7F, 0, 0xC0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0]
    body += [0xC0 | len(sensor.name), *sensor.name.encode()]
    return bytes([0, 0, 0x51, 1 if sensor.thresholds else 2, len(body), *body])


def emulation(directory: Path) -> str:
    """Commands for `ipmi_sim`. `directory` has the `files`, whose values the sensors begin with."""
    def add(number: int, kind: int, reading_type: int, options: str = "") -> list[str]:
        path = directory / f"sensor-{number}"
        value = int(path.read_text())
        first = ([f"sensor_set_value 0x20 0 {number} {value} 0"] if reading_type == THRESHOLD else
                 [f"sensor_set_bit 0x20 0 {number} {bit} 1 0"
                  for bit in range(8) if value >> bit & 1])
        return [f'sensor_add 0x20 0 {number} {kind} {reading_type} poll {POLL_MS} file "{path}"'
                + options, *first]

    def events(number: int, mask: str) -> str:
        return (f"sensor_set_event_support 0x20 0 {number} enable scanning per-state "
                + " ".join([mask * 15] * 4))

    lines = [*add(SWITCH, PRESENCE, SPECIFIC), events(SWITCH, "0")]
    for number, sensor in enumerate(SENSORS, 1):
        lines += add(number, sensor.kind, sensor.reading_type,
                     f' depends=0x20,0,{SWITCH},0' if sensor.may_vanish else "")
        if sensor.thresholds:
            lines.append(f"sensor_set_threshold 0x20 0 {number} settable "
                         f"{threshold_mask(sensor):06b} "
                         + " ".join(map(str, raw_thresholds(sensor))))
        lines += [events(number, "1"),
                  f"main_sdr_add 0x20 {' '.join(map(str, record(number, sensor)))}"]
    return "".join(f"{line}\n" for line in lines)
