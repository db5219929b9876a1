"""Guests' disks as files that all hosts share, and on which QEMU's image locks work.

Each is one FUSE mount of the storage server's export, so `storage pause` and `storage error` reach
it, and a host's cables do not. Its type is one that libvirt takes for a shared file system.
"""

from __future__ import annotations

from pathlib import Path

from . import run
from .layout import GUEST_PORT, STORAGE_SERVER, Lab

HOST_DIR = Path("/srv/guests")
MOUNT_LIMIT_S = 10.0


def folder(lab: Lab) -> Path:
    return lab.dir / "disk-files"


def on_host(guest: str) -> Path:
    return HOST_DIR / guest / "disk"


def mount(lab: Lab) -> None:
    """Before any host boots."""
    for name in lab.guests:
        file = folder(lab) / name / "disk"
        file.parent.mkdir(parents=True)
        run.put_ahead(run.spawn(run.in_netns(lab.fabric, [
            "nbdfuse", "-o", "subtype=glusterfs", str(file),
            f"nbd://{STORAGE_SERVER}:{GUEST_PORT}/{name}"]), str(lab.dir / "disk-files.log")))
        run.wait_for("mount", file.exists, MOUNT_LIMIT_S, where=f"the disk of {name}",
                     todo=f"see {lab.dir}/disk-files.log")
