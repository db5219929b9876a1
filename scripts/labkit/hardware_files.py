"""Writes one machine's hardware into the files that its BMC and its wardom-health read."""

from __future__ import annotations

import json
import os
from pathlib import Path

from . import hardware, hardware_ipmi, hardware_kernel, hardware_redfish

REDFISH_FILE = "redfish.json"


class HardwareFiles:
    def __init__(self, root: Path, sensors: Path, machine_uuid: str, interfaces: tuple[str, ...],
                 redfish_system: str = "") -> None:
        """`root`: of the kernel's tree. `sensors`: the BMC's directory. Without `redfish_system`,
        the path of the system's resource, the BMC is `ipmi_sim`."""
        self.root, self.sensors = root, sensors
        self.machine_uuid, self.interfaces = machine_uuid, interfaces
        self.redfish_system = redfish_system
        self.written: dict[Path, str] = {}

    def create(self, now: hardware.Readings) -> None:
        self.update(now)
        (self.root / "dev").mkdir()
        (self.root / "dev/kmsg").write_text("5,0,0,-;Linux version 6.1.0 (lab)\n")
        (self.root / "smartctl").write_text(hardware_kernel.SMARTCTL)
        (self.root / "smartctl").chmod(0o755)

    def update(self, now: hardware.Readings) -> None:
        counted = self.written.get(self.root / hardware_kernel.UNCORRECTED_FILE)
        if now.uncorrected and counted == "0\n":
            self.log(now, hardware_kernel.UNCORRECTED_MESSAGE)
        for name, text in hardware_kernel.files(now, self.machine_uuid, self.interfaces).items():
            self.put(self.root / name, text)
        of_bmc = ({REDFISH_FILE: json.dumps(hardware_redfish.resources(now, self.redfish_system))}
                  if self.redfish_system else hardware_ipmi.files(now))
        for name, text in of_bmc.items():
            self.put(self.sensors / name, text)

    def log(self, now: hardware.Readings, message: str) -> None:
        with open(self.root / "dev/kmsg", "r+", encoding="ascii") as kmsg:
            kmsg.write(f"4,{len(kmsg.readlines())},{int(now.uptime_s * 1e6)},-;{message}\n")

    def put(self, path: Path, text: str) -> None:
        """A reader sees the old or the new content."""
        if self.written.get(path) == text:
            return
        if path not in self.written:
            path.parent.mkdir(parents=True, exist_ok=True)
        temporary = self.root / ".new"
        temporary.parent.mkdir(exist_ok=True)
        temporary.write_text(text)
        os.replace(temporary, path)
        self.written[path] = text
