"""A large site around a lab: domains that exist only in wardom.toml and on the state volume.

wardom-ghosts (test/bench) writes their cells to the file behind the volume's server, and keeps
their heartbeats going. Nothing is ever sent to their addresses.
"""

from __future__ import annotations

import os
from pathlib import Path

from . import errors, procs, run
from .layout import Lab
from .storage import L_LATE_S

PROGRAM = "wardom-ghosts"
MAX_SITE_HOSTS = 2000
MAX_SITE_DOMAINS = 250
DOMAIN_HOSTS = 8
MAX_GUESTS_PER_HOST = 50
START_LIMIT_S = 120.0


def take_options(lab: Lab, site_hosts: int, guests: int) -> None:
    if not site_hosts and not guests:
        return
    if lab.stack != "wardom" or lab.bare or lab.spares:
        raise errors.usage("ghosts need a wardom.toml whose other ids are free", "--ghost-hosts",
                           "it goes with --stack wardom, and without --bare and --spares")
    least = len(lab.hosts) + DOMAIN_HOSTS
    if not least <= site_hosts <= MAX_SITE_HOSTS:
        raise errors.usage(f"{site_hosts} is out of range", "--ghost-hosts",
                           f"use {least} to {MAX_SITE_HOSTS}")
    lab.ghost_hosts, lab.ghost_guests = site_hosts - len(lab.hosts), guests
    if not 0 <= guests <= MAX_GUESTS_PER_HOST * lab.ghost_hosts:
        raise errors.usage(f"{guests} is out of range", "--ghost-guests",
                           f"use 0 to {MAX_GUESTS_PER_HOST * lab.ghost_hosts}")
    if not os.access(Path(lab.wardom_bin) / PROGRAM, os.X_OK):
        raise errors.LabError(f"{PROGRAM} is missing", lab.wardom_bin, "build that target first")


def domain_count(lab: Lab) -> int:
    return min(lab.ghost_hosts // DOMAIN_HOSTS, MAX_SITE_DOMAINS - len(lab.domains()))


def tables(lab: Lab) -> str:
    """Their part of wardom.toml."""
    real, count = len(lab.domains()), domain_count(lab)
    text = ""
    for at in range(count):
        text += f'\n[[domain]]\nname = "rack{real + at + 1}"\nid = {real + at + 1}\n'
        if lab.guarded and count > 1:
            text += f'guardian = "rack{real + (at + 1) % count + 1}"\n'
    for at in range(lab.ghost_hosts):
        number = len(lab.hosts) + at + 1
        address = f"{100 + number // 250}.{number % 250 + 1}"
        text += (f'\n[[host]]\nname = "h{number}"\nid = {number}\n'
                 f'domain = "rack{real + at * count // lab.ghost_hosts + 1}"\n'
                 f'mgmt = "10.77.{address}"\nstorage = "10.78.{address}"\n')
    return text


def start(lab: Lab, wardom_toml: str) -> None:
    """Formats the volume as a sparse file: through a host, gigabytes of zeros would be written."""
    programs, volume = Path(lab.wardom_bin), str(lab.disks / "volume" / "volume")
    config, log = lab.dir / "ghosts.toml", lab.dir / "ghosts.log"
    config.write_text(wardom_toml)
    run.command([str(programs / "wardomctl"), "volume", "format", volume, "--sparse",
                 "--cluster", lab.name, "--hosts", str(len(lab.hosts) + lab.ghost_hosts),
                 "--domains", str(len(lab.domains()) + domain_count(lab)),
                 "--profile", lab.profile, "--l-late", str(L_LATE_S)], limit_s=START_LIMIT_S)
    pid = run.spawn(run.in_netns(lab.fabric, [
        str(programs / PROGRAM), str(config), volume, str(len(lab.domains()) + 1),
        str(lab.ghost_guests)]), str(log))
    run.wait_for("ghosts on the state volume", lambda: log.read_text() or not procs.lives(pid),
                 START_LIMIT_S)
    if not log.read_text().startswith("written"):
        raise errors.LabError(f"it has ended: {log.read_text().strip()}", PROGRAM)
    run.put_ahead(pid)
