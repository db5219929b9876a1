"""What tests and benchmarks of live migration share: plain virsh as the peer, and waiting for a
guest's own figures."""

from __future__ import annotations

import subprocess
import threading

from . import errors, host as hosts, memory_guest, run
from .layout import Lab
from .memory_guest import Report

GROWTH_TIMEOUT_S = 60.0
ABORT_TIMEOUT_S = 60.0
# One sweep may have begun before the event.
SWEEPS_FOR_A_CHECK = 2
SECONDS_FOR_A_PAUSE = 3


def virsh_migrate(lab: Lab, guest: str, source: str, target: str, *options: str,
                  timeout_s: float = GROWTH_TIMEOUT_S) -> subprocess.CompletedProcess[str]:
    """With libvirt's defaults, over the link that Wardom uses; aborted at the timeout."""
    host, address = lab.host(source), lab.host(target).address("storage")
    command = ["virsh", "migrate", "--live", *options, guest, f"qemu+tcp://{address}/system",
               "--migrateuri", f"tcp://{address}"]
    abort = threading.Timer(timeout_s, lambda: hosts.execute(
        lab, host, ["virsh", "domjobabort", guest], check=False))
    abort.start()
    try:
        return hosts.execute(lab, host, command, limit_s=timeout_s + ABORT_TIMEOUT_S, check=False)
    finally:
        abort.cancel()


def report(lab: Lab, guest: str) -> Report:
    found = memory_guest.report(lab.guest_disk(guest))
    if found is None:
        raise errors.LabError("it tells nothing about its memory", f"guest {guest}",
                              "start the lab with --guest-memory")
    return found


def settled(lab: Lab, guest: str, *, seconds: int = 0,
            timeout_s: float = GROWTH_TIMEOUT_S) -> Report:
    """The guest's report once it has checked all its memory anew, and `seconds` have passed for it.
    SECONDS_FOR_A_PAUSE makes the length of its last pause final."""
    first = report(lab, guest)
    run.wait_for("new check of its memory", lambda: (
        (now := report(lab, guest)).sweeps >= first.sweeps + SWEEPS_FOR_A_CHECK
        and now.uptime_s >= first.uptime_s + seconds), timeout_s, where=f"guest {guest}")
    return report(lab, guest)
