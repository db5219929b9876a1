"""`lab ail`: the hosts' ailments, and the one process that keeps their hardware's files current.

That process runs in the fabric, so `lab down` ends it. It starts with wardom-health or with the
first ailment; until then the files stand still.
"""

from __future__ import annotations

import fcntl
import json
import os
import time
from pathlib import Path

from . import bmc, errors, flight, hardware, run
from .hardware_files import HardwareFiles
from .layout import LINKS, Host, Lab

TICK_S = 0.2
APPLY_LIMIT_S = 15.0
RESET_S = 1.5
NEED_BMC = ("psu", "fan", "temperature", "stuck", "glitch", "vanish", "bmc-reset", "room",
            "markup")


def files_of(lab: Lab, host: Host) -> HardwareFiles:
    return HardwareFiles(lab.health_root(host), lab.sensors_dir(host),
                         str(bmc.machine_uuid(lab, host)), LINKS,
                         bmc.redfish_system(host) if lab.has_redfish(host) else "")


def wanted_file(lab: Lab, host: Host) -> Path:
    return lab.host_dir(host) / "ailments.json"


def applied_file(lab: Lab, host: Host) -> Path:
    return lab.host_dir(host) / "ailments.applied"


def create(lab: Lab, host: Host) -> None:
    """Sound hardware; before the BMC is configured."""
    files_of(lab, host).create(hardware.readings(lab.started_ms / 1000, {}, time.time()))
    wanted_file(lab, host).write_text("{}")
    applied_file(lab, host).write_text("")


def start(lab: Lab) -> None:
    """Unless the process runs already."""
    with open(lab.dir / "hardware.lock", "w", encoding="ascii") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return
    run.put_ahead(run.spawn(run.in_netns(lab.fabric, [
        "/usr/bin/python3", "-I", str(lab.code / "lab"), "--name", lab.name, "_hardware"]),
        str(lab.dir / "hardware.log")))


def drive(lab: Lab) -> None:
    """Never returns. A second such process waits for the lock for ever."""
    with open(lab.dir / "hardware.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        machines = {host: files_of(lab, host) for host in lab.machines}
        while True:
            for host, files in machines.items():
                wanted = wanted_file(lab, host).read_text()
                files.update(hardware.readings(lab.started_ms / 1000, json.loads(wanted),
                                               time.time()))
                files.put(applied_file(lab, host), wanted)
            time.sleep(TICK_S)


def change(lab: Lab, host: Host, ailment: str, clear: bool, now: float) -> str:
    """Returns the new content of the host's file."""
    path = wanted_file(lab, host)
    ailments = json.loads(path.read_text())
    if ailment == "wrap" and not clear:
        ailments[ailment] = now
    elif not clear:
        ailments.setdefault(ailment, now)
    elif ailment != "wrap":  # counters do not wrap back
        ailments.pop(ailment, None)
    text = json.dumps(ailments)
    path.with_suffix(".new").write_text(text)
    os.replace(path.with_suffix(".new"), path)
    return text


def ail(lab: Lab, hosts: list[Host], ailment: str, clear: bool) -> None:
    """The caller holds the lab's lock. Returns when the files show the change."""
    if ailment in NEED_BMC:
        bmc.need_bmc(lab)
    if ailment == "bmc-reset":
        if clear:
            raise errors.usage("a reset ends by itself", "clear", "leave it out")
        bmc.reset(lab, hosts, RESET_S)
    else:
        now = time.time()
        wanted = {host: change(lab, host, ailment, clear, now) for host in hosts}
        start(lab)
        run.wait_for("change of the hardware", lambda: all(
            applied_file(lab, host).read_text() == text for host, text in wanted.items()),
            APPLY_LIMIT_S, where=f"lab '{lab.name}'", todo=f"see {lab.dir}/hardware.log")
    for host in hosts:
        flight.note(lab, f"ail {ailment}" + (" clear" if clear else ""), host=host.name)
