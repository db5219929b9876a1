"""The hardware as the kernel's files and as `smartctl` show it. Paths are below the tree's root."""

from __future__ import annotations

import json
from typing import Any

from . import hardware as hw

EDAC = "sys/devices/system/edac/mc/mc0"
CPU = "sys/devices/system/cpu/cpu0"
UNCORRECTED_FILE = f"{EDAC}/ue_count"
UNCORRECTED_MESSAGE = ("EDAC MC0: 1 UE memory read error on DIMM_A1 (channel:0 slot:0 page:0x12345 "
                       "offset:0x0 grain:32)")
ILL_INTERFACE = "mgmt"
DRIVE = {"name": "/dev/sda", "info_name": "/dev/sda [SAT]", "type": "sat", "protocol": "ATA"}
FAILING = 8  # smartctl's exit status

SMARTCTL = """\
#!/bin/sh
# Stands in for smartctl, and answers as it does with --json.
case "$*" in
*--scan*) exec cat "$0.scan" ;;
*/dev/sda*) cat "$0.sda"; read -r status < "$0.status"; exit "$status" ;;
*) echo "no such device" >&2; exit 2 ;;
esac
"""


def smartctl_output(exit_status: int, fields: dict[str, Any]) -> str:
    return json.dumps({"json_format_version": [1, 0],
                       "smartctl": {"version": [7, 3], "exit_status": exit_status}, **fields})


def drive(now: hw.Readings, serial: str) -> dict[str, Any]:
    def attribute(number: int, name: str, raw: int, threshold: int = 0) -> dict[str, Any]:
        failing = threshold > 0 and now.disk_fails
        value = 1 if failing else 100
        return {"id": number, "name": name, "value": value, "worst": value, "thresh": threshold,
                "when_failed": "now" if failing else "", "flags": {"prefailure": threshold > 0},
                "raw": {"value": raw, "string": str(raw)}}

    hours = 9000 + int(now.uptime_s / 3600)
    bad = now.bad_sectors
    return {"device": DRIVE, "model_name": "LAB HDD 1000", "serial_number": serial,
            "rotation_rate": 7200, "smart_support": {"available": True, "enabled": True},
            "smart_status": {"passed": not now.disk_fails}, "power_on_time": {"hours": hours},
            "power_cycle_count": 20, "temperature": {"current": now.inlet_c + 8},
            "ata_smart_attributes": {"table": [
                attribute(5, "Reallocated_Sector_Ct", bad, 10),
                attribute(9, "Power_On_Hours", hours), attribute(10, "Spin_Retry_Count", 0),
                attribute(12, "Power_Cycle_Count", 20),
                attribute(187, "Reported_Uncorrect", bad // 8),
                attribute(197, "Current_Pending_Sector", bad // 4),
                attribute(198, "Offline_Uncorrectable", bad // 4),
                attribute(199, "UDMA_CRC_Error_Count", 0)]}}


def interface(name: str, now: hw.Readings) -> dict[str, object]:
    counts = {"rx_packets": now.packets, "tx_packets": now.packets,
              "rx_errors": now.packet_errors if name == ILL_INTERFACE else 0,
              "tx_errors": 0, "rx_dropped": 0, "tx_dropped": 0}
    own = {"carrier": 1, "carrier_changes": 1, "operstate": "up", "device/vendor": "0x1af4",
           **{f"statistics/{key}": value for key, value in counts.items()}}
    return {f"sys/class/net/{name}/{key}": value for key, value in own.items()}


def files(now: hw.Readings, machine_uuid: str, interfaces: tuple[str, ...]) -> dict[str, str]:
    """All but dev/kmsg, which is appended to, and the program `smartctl`."""
    ticks = int(now.uptime_s * 100)
    requests = 1000 + ticks // 2
    mounts = "21 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro"
    pressure = "some avg10=0.00 avg60=0.00 avg300=0.00 total=0"
    status = FAILING if now.disk_fails else 0
    found: dict[str, object] = {
        f"{EDAC}/ce_count": now.corrected, UNCORRECTED_FILE: now.uncorrected,
        f"{EDAC}/ce_noinfo_count": 0, f"{EDAC}/ue_noinfo_count": 0,
        f"{EDAC}/dimm0/dimm_label": "DIMM_A1", f"{EDAC}/dimm0/dimm_ce_count": now.corrected,
        f"{EDAC}/dimm0/dimm_ue_count": now.uncorrected,
        f"{CPU}/topology/physical_package_id": 0, f"{CPU}/topology/thread_siblings_list": 0,
        f"{CPU}/thermal_throttle/core_throttle_count": 0,
        f"{CPU}/thermal_throttle/package_throttle_count": 0,
        "sys/class/dmi/id/product_uuid": machine_uuid,
        "sys/block/sda/dev": "8:0", "sys/block/sda/sda1/dev": "8:1",
        "proc/1/mountinfo": mounts, "proc/self/mountinfo": mounts,
        "proc/diskstats": "   8       0 sda " + f"{requests} 0 {requests * 8} {requests * 2} " * 2
                          + f"0 {requests} {requests * 4}",
        "proc/stat": f"cpu  {1000 + ticks // 5} 0 {500 + ticks // 20} {9000 + ticks} 0 0 0 0 0 0",
        "proc/meminfo": "MemTotal:       16777216 kB\nMemFree:         8388608 kB\n"
                        "MemAvailable:   12582912 kB",
        **{f"proc/pressure/{name}": pressure for name in ("cpu", "memory", "io")},
        "smartctl.scan": smartctl_output(0, {"devices": [DRIVE]}),
        "smartctl.sda": smartctl_output(status, drive(now, f"LAB{machine_uuid[:8].upper()}")),
        "smartctl.status": status}
    for name in interfaces:
        found |= interface(name, now)
    return {path: f"{value}\n" for path, value in found.items()}
