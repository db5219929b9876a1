"""Hosts that administer each other: a real sshd, root's keys, and a stand-in for systemctl.

Keys and configuration are the lab's own. They hide this machine's /etc/ssh and /root/.ssh.
"""

from __future__ import annotations

import pwd
import shutil
from pathlib import Path

from . import run
from .configs import put
from .layout import HOST_CODE_DIR, Host, Lab

PROGRAMS = ("ssh", "sshd", "ssh-keygen")

# One cheap key exchange: all hosts share this machine's processors.
SSHD_CONFIG = """\
HostKey /etc/ssh/ssh_host_ed25519_key
KexAlgorithms curve25519-sha256
PermitRootLogin prohibit-password
PasswordAuthentication no
KbdInteractiveAuthentication no
UsePAM no
PidFile none
"""
SYSTEMCTL = f"""\
#!/usr/bin/python3 -I
import sys
sys.path.insert(0, "{HOST_CODE_DIR}")
from labkit import systemctl
sys.exit(systemctl.main(sys.argv[1:]))
"""


def make_key(lab: Lab, name: str) -> str:
    """Makes the key pair `name`, and returns its public half."""
    path = lab.dir / "ssh" / name
    path.parent.mkdir(mode=0o700, exist_ok=True)
    run.command(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", name, "-f", str(path)])
    return Path(f"{path}.pub").read_text()


def names_of(host: Host) -> str:
    return ",".join((host.name, host.address("mgmt"), host.address("storage")))


def write(lab: Lab) -> None:
    """Before the first boot: root on each machine may log in to every other, and knows its key."""
    authorized = make_key(lab, "root")
    known = "".join(f"{names_of(host)} {make_key(lab, host.name)}" for host in lab.machines)
    # Without PAM, sshd turns away an account that is locked with `!`.
    shadow = "".join(f"{user.pw_name}:*:19000:0:99999:7:::\n" for user in pwd.getpwall())
    for host in lab.machines:
        disk, upper = lab.host_dir(host) / "disk", lab.host_dir(host) / "upper"
        put(disk / "etc/ssh/sshd_config", SSHD_CONFIG)
        put(disk / "etc/ssh/ssh_config", "")
        shutil.copy(lab.dir / "ssh" / host.name, disk / "etc/ssh/ssh_host_ed25519_key")
        shutil.copy(lab.dir / "ssh" / "root", disk / "root/.ssh/id_ed25519")
        put(disk / "root/.ssh/authorized_keys", authorized, 0o600)
        put(disk / "root/.ssh/known_hosts", known)
        (disk / "root/.ssh").chmod(0o700)
        put(upper / "etc/shadow", shadow, 0o600)
        put(upper / "root/.bashrc", "")  # bash reads it for each command of sshd's
        (upper / "root").chmod(0o700)
        put(upper / "usr/bin/systemctl", SYSTEMCTL, 0o755)
