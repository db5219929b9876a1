"""The hardware as Redfish resources, for redfish_service.py."""

from __future__ import annotations

import time
from typing import Any

from . import hardware as hw

Resource = dict[str, Any]
ROOT = "/redfish/v1"
CHASSIS = f"{ROOT}/Chassis/1"
HEALTHS = ("OK", "Warning", "Critical")


def link(path: str) -> Resource:
    return {"@odata.id": path}


def status(warning: bool = False, critical: bool = False) -> Resource:
    return {"State": "Enabled", "Health": HEALTHS[2 if critical else warning]}


def temperature(name: str, context: str, celsius: int, warning: int, critical: int) -> Resource:
    return {"Name": name, "PhysicalContext": context, "ReadingCelsius": celsius,
            "UpperThresholdNonCritical": warning, "UpperThresholdCritical": critical,
            "Status": status(celsius >= warning, celsius >= critical)}


def thermal(now: hw.Readings) -> Resource:
    temperatures = [
        temperature("Inlet Temp", "Intake", now.inlet_c, hw.INLET_WARNING_C, hw.INLET_CRITICAL_C),
        temperature("CPU Temp", "CPU", now.cpu_c, hw.CPU_WARNING_C, hw.CPU_CRITICAL_C)]
    fans = [{"Name": f"Fan {number}", "Reading": rpm, "ReadingUnits": "RPM",
             "LowerThresholdNonCritical": hw.FAN_WARNING_RPM,
             "LowerThresholdCritical": hw.FAN_CRITICAL_RPM,
             "Status": status(critical=rpm <= hw.FAN_CRITICAL_RPM)}
            for number, rpm in enumerate(now.fans_rpm, 1)]
    shown = 1 if now.vanished else 2
    return {"Temperatures": temperatures[:shown], "Fans": fans[:shown]}


def power(now: hw.Readings) -> Resource:
    supplies = [{"Name": name, "LineInputVoltage": 230,
                 "Status": status(critical=failed)}
                for name, failed in (("PSU 1", False), (now.supply_name, now.supply_failed))]
    return {"PowerSupplies": supplies[:1 if now.vanished else 2],
            "Redundancy": [{"Name": "PSU Redundancy",
                            "Status": status(critical=now.supply_failed)}],
            "Voltages": [{"Name": "12V", "ReadingVolts": hw.VOLTS, "Status": status(),
                          "LowerThresholdCritical": hw.LEAST_VOLTS,
                          "UpperThresholdCritical": hw.MOST_VOLTS}]}


def log_entries(now: hw.Readings) -> list[Resource]:
    if now.memory_since is None:
        return []
    logged = [(at, "Warning", "Correctable ECC") for at in hw.CORRECTED_LOGGED_S]
    logged.append((hw.UNCORRECTED_AFTER_S, "Critical", "Uncorrectable ECC"))
    return [{"Id": str(number), "EntryType": "SEL", "EntryCode": "Assert", "SensorType": "Memory",
             "Severity": severity, "Message": f"{text} on DIMM A1",
             "Created": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now.memory_since + at))}
            for number, (at, severity, text) in enumerate(logged, 1)
            if now.memory_since + at <= now.now]


def resources(now: hw.Readings, system: str) -> dict[str, Resource]:
    """By path. Those of the service's root and of `system` are additions to the service's own."""
    found: dict[str, Resource] = {}

    def add(path: str, kind: str, fields: Resource) -> Resource:
        found[path] = {"@odata.id": path, "@odata.type": f"#{kind}.v1_0_0.{kind}",
                       "Id": path.rsplit("/", 1)[1], **fields}
        return link(path)

    def listed(path: str, kind: str, members: list[Resource]) -> Resource:
        return add(path, f"{kind}Collection",
                   {"Members": members, "Members@odata.count": len(members)})

    def only(path: str, name: str, kind: str, fields: Resource) -> Resource:
        return listed(path, kind, [add(f"{path}/{name}", kind, fields)])

    cooling, supply = thermal(now), power(now)
    memory = status(critical=now.uncorrected > 0)
    sensors = [*cooling["Temperatures"], *cooling["Fans"], *supply["PowerSupplies"]]
    worst = max(memory["Health"], *(one["Status"]["Health"] for one in sensors), key=HEALTHS.index)
    found[ROOT] = {"Chassis": only(f"{ROOT}/Chassis", "1", "Chassis", {
        "ChassisType": "RackMount", "Status": {**status(), "HealthRollup": worst},
        "Thermal": add(f"{CHASSIS}/Thermal", "Thermal", cooling),
        "Power": add(f"{CHASSIS}/Power", "Power", supply),
        "Links": {"ComputerSystems": [link(system)]}})}
    found[system] = {
        "Links": {"Chassis": [link(CHASSIS)]},
        "MemorySummary": {"Status": memory},
        "Memory": only(f"{system}/Memory", "A1", "Memory",
                       {"DeviceLocator": "DIMM A1", "Status": memory}),
        "LogServices": only(f"{system}/LogServices", "SEL", "LogService", {
            "Entries": listed(f"{system}/LogServices/SEL/Entries", "LogEntry", log_entries(now))})}
    return found
