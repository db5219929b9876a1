"""What gives each host a load of its own on a shared machine. It runs inside the host.

The host has two processors, and its /proc/stat counts only its own processes, as a container's
does. Its busy guests are put behind everything else on the machine: what they cannot get of a
processor is their steal time, so each still asks for a whole one.
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import time
from pathlib import Path

from .run import put_ahead

PROCESSORS = min(2, os.cpu_count() or 1)
STEP_S = 0.25
VCPU_NICE = 19
# Where the kernel weighs whole sessions, QEMU's monitor and migration share this with the vCPU.
QEMU_NICE = 10
# A guest boots within so many clock ticks of its vCPU, at the usual priority.
BOOT_TICKS = 30


def name_and_ticks(task: Path) -> tuple[str, int]:
    """Of a process or a thread."""
    name, _, rest = (task / "stat").read_text(errors="replace").rpartition(")")
    user, system = rest.split()[11:13]
    return name.partition("(")[2], int(user) + int(system)


def total_line(busy: int, idle: int) -> bytes:
    """Of one length, so that it is replaced in place."""
    return f"cpu  {busy:015d} 0 0 {idle:015d} 0 0 0 0 0 0\n".encode()


def hold_back(qemu: Path, busy_guests: list[str]) -> bool:
    """Whether nothing is left to do for this QEMU."""
    if not any(f"guest={name},".encode() in (qemu / "cmdline").read_bytes()
               for name in busy_guests):
        return True
    for thread in (qemu / "task").iterdir():
        name, ticks = name_and_ticks(thread)
        if name.endswith("/TCG") and ticks >= BOOT_TICKS:
            put_ahead(int(qemu.name), QEMU_NICE)
            os.setpriority(os.PRIO_PROCESS, int(thread.name), VCPU_NICE)
            return True
    return False


def cover(kernel_file: str, content: bytes) -> Path:
    own = Path("/run/lab") / Path(kernel_file).name
    own.write_bytes(content)
    subprocess.run(["mount", "--bind", str(own), kernel_file], check=True)
    return own


def main(busy_guests: list[str]) -> None:
    others = Path("/proc/stat").read_bytes().partition(b"\n")[2]
    cover("/sys/devices/system/cpu/online", f"0-{PROCESSORS - 1}\n".encode())
    own_stat = cover("/proc/stat", total_line(0, 0) + others)
    per_second = os.sysconf("SC_CLK_TCK") * PROCESSORS
    began, busy = time.monotonic(), 0
    before: dict[Path, int] = {}
    settled: set[Path] = set()
    with own_stat.open("r+b", buffering=0) as stat:
        while True:
            now: dict[Path, int] = {}
            for process in Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError, ValueError):  # it has ended
                    name, now[process] = name_and_ticks(process)
                    if (name.startswith("qemu-system") and process not in settled
                            and hold_back(process, busy_guests)):
                        settled.add(process)
            busy += sum(max(0, ticks - before.get(process, 0)) for process, ticks in now.items())
            before = now
            settled &= set(now)
            idle = max(0, int((time.monotonic() - began) * per_second) - busy)
            os.pwrite(stat.fileno(), total_line(busy, idle), 0)
            time.sleep(STEP_S)
