"""Two hosts with BMCs and a storage machine, on two bridges in the caller's network namespace."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
from pathlib import Path
from typing import Any

from image import HERE, Image
from machine import NETWORKS, Machine
from support import Failure, wait_for

BMC_PASSWORD = "test-only"

BMC_CONFIG = """\
name "{name}"
set_working_mc 0x20
  startlan 1
    addr {address} 623
    priv_limit admin
    allowed_auths_operator md5
    allowed_auths_admin md5
    guid {guid}
  endlan
  chassis_control "{chassis} {directory}"
  user 2 true "wardom" "{password}" admin 10 md5
"""
BMC_COMMANDS = """\
mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
mc_enable 0x20
"""


def ip(arguments: str) -> None:
    subprocess.run(["ip", *arguments.split()], check=True)


def bmc_address(host: Machine) -> str:
    return f"{NETWORKS['mgmt']}.{100 + host.number}"


def status(host: Machine) -> dict[str, Any]:
    """`wardomctl status`; empty while wardomd does not answer."""
    done = host.attempt("wardomctl status --json")
    return json.loads(done.stdout) if done.returncode == 0 else {}


class Cluster:
    def __init__(self, image: Image, work: Path) -> None:
        self.hosts = [Machine(f"n{number}", number, image, work) for number in (1, 2)]
        self.storage = Machine("storage", 3, image, work, "systemd.unit=storage.target apparmor=0")
        self.machines = [*self.hosts, self.storage]

    def other(self, host: Machine) -> Machine:
        return self.hosts[1 - self.hosts.index(host)]

    def power_on(self) -> None:
        for network in NETWORKS:
            ip(f"link add {network} up type bridge")
        ip(f"address add {NETWORKS['mgmt']}.254/24 dev mgmt")
        for machine in self.machines:
            for network in NETWORKS:
                ip(f"tuntap add {machine.tap(network)} mode tap")
                ip(f"link set {machine.tap(network)} master {network} up")
            machine.create()
            machine.power_on()
        for host in self.hosts:
            self.start_bmc(host)

    def start_over(self) -> None:
        """All machines boot from fresh disks. The BMCs stay."""
        self.save_logs("journal-before.log")
        for machine in self.machines:
            pid = machine.pid()
            machine.cut_power()
            # Until then it holds its disk and its cables. subprocess may have reaped it.
            with contextlib.suppress(ChildProcessError):
                os.waitpid(pid, 0)
        for machine in self.machines:
            machine.create()
            machine.power_on()

    @staticmethod
    def start_bmc(host: Machine) -> None:
        ip(f"address add {bmc_address(host)}/24 dev mgmt")
        own = host.directory / "bmc"
        own.mkdir()
        (own / "config").write_text(BMC_CONFIG.format(
            name=host.name, guid=host.uuid.hex, address=bmc_address(host), password=BMC_PASSWORD,
            chassis=HERE / "chassis", directory=host.directory))
        (own / "commands").write_text(BMC_COMMANDS)
        with (host.directory / "bmc.log").open("w") as log:
            subprocess.Popen(["ipmi_sim", "-n", "-c", "config", "-f", "commands", "-s", "."],
                             cwd=own, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def wait_until_healthy(self) -> None:
        """Until each host sees a decider, and all hosts alive with their disk heartbeat and BMC."""
        def healthy(host: Machine) -> bool:
            seen = status(host)
            return bool(seen.get("decider")) and all(
                (one["state"], one["disk"], one["power"]) == ("alive", "ok", "on")
                for one in seen["hosts"])

        wait_for("all hosts are alive", lambda: all(map(healthy, self.hosts)), 300)

    def save_logs(self, name: str = "journal.log") -> None:
        """Copies the journal of each machine that answers into its directory."""
        for machine in self.machines:
            try:
                journal = machine.attempt("journalctl -m -o short-precise; wardomctl status",
                                          timeout_s=60)
            except Failure:
                continue
            (machine.directory / name).write_text(journal.stdout)
