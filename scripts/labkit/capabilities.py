"""What libvirt has found out about this machine's QEMU, kept from one lab to the next.

At its first use libvirt examines QEMU for seconds of processor time and writes down what it has
found; every host of a new lab would do so again, all at once. The file names the programs it was
found with, so that libvirt itself examines anew what has changed since.
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from . import host as hosts
from .layout import Host, Lab

OF_HOST = "disk/var/cache/libvirt/qemu/capabilities"
PROBE_LIMIT_S = 120.0


def kept() -> Path:
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "wardom-lab/qemu"


def give(lab: Lab, host: Host) -> None:
    """To a host whose libvirt has not used QEMU yet."""
    if kept().is_dir():
        shutil.copytree(kept(), lab.host_dir(host) / OF_HOST, dirs_exist_ok=True)


def keep(lab: Lab) -> None:
    """Of a host whose libvirt has used QEMU."""
    for found in (lab.host_dir(lab.hosts[0]) / OF_HOST).glob("*.xml"):
        known = kept() / found.name
        if known.exists() and known.read_bytes() == found.read_bytes():
            continue
        kept().mkdir(parents=True, exist_ok=True)
        fresh = kept() / f".{lab.name}"  # other labs may begin or end meanwhile
        shutil.copy(found, fresh)
        fresh.replace(known)


def share(lab: Lab) -> None:
    """Only the first host examines a QEMU that no lab has seen: 32 at once starve the machine."""
    hosts.execute(lab, lab.hosts[0], ["virsh", "capabilities"], limit_s=PROBE_LIMIT_S)
    keep(lab)
    for host in lab.machines[1:]:
        give(lab, host)
