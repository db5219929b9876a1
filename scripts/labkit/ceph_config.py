"""What hosts know of the lab's Ceph: its addresses, users and keys, and the files and services that
follow from them."""

from __future__ import annotations

import base64
import hashlib
import struct
import sysconfig
import uuid
from pathlib import Path

from .layout import HOST_LAB_DIR, STORAGE_SERVER, VOLUME_PATH, Host, Lab

POOL = "rbd"
VOLUME_IMAGE = "wardom"
# Debian 13's default is relative to the OSD's working directory.
CLASS_DIR = f"/usr/lib/{sysconfig.get_config_var('MULTIARCH')}/rados-classes"
# Of the one OSD beside the hosts. It differs from the monitor's, so that the two can be parted.
OSD_ADDRESS = "10.78.0.210"
KEY_FILE = "/etc/wardom/ceph-key"
HOST_DIR = HOST_LAB_DIR / "ceph"
NAMESPACE = uuid.UUID("3c0a5f52-7d0e-4b8e-9d6c-3b7f7a5b1c00")
SECRET_UUID = uuid.uuid5(NAMESPACE, "secret")

# As the manual has them.
USERS = {
    "client.admin": {"mon": "allow *", "osd": "allow *"},
    "client.libvirt": {"mon": "profile rbd", "osd": f"profile rbd pool={POOL}"},
    "client.wardom": {"mon": 'profile rbd, allow command "osd blocklist"',
                      "osd": f"profile rbd pool={POOL}"},
}


def fsid(lab: Lab) -> str:
    return str(uuid.uuid5(NAMESPACE, lab.name))


def key(lab: Lab, user: str) -> str:
    """A cephx key: its type, the time of its creation, and 16 bytes."""
    secret = hashlib.sha256(f"{lab.name}/{user}".encode()).digest()[:16]
    return base64.b64encode(struct.pack("<HIIH", 1, 1, 0, len(secret)) + secret).decode()


def monitors(lab: Lab) -> list[str]:
    if lab.ceph == "hosts":
        return [host.address("storage") for host in lab.hosts]
    return [STORAGE_SERVER]


def disk_source(lab: Lab, guest: str) -> str:
    hosts = "".join(f"<host name='{address}'/>" for address in monitors(lab))
    return (f"<source protocol='rbd' name='{POOL}/{guest}'>{hosts}<auth username='libvirt'>"
            f"<secret type='ceph' uuid='{SECRET_UUID}'/></auth></source>")


def wardom_table(lab: Lab) -> str:
    addresses = ", ".join(f'"{address}"' for address in monitors(lab))
    return f"""
[ceph]
monitors = [{addresses}]
user = "wardom"
key_file = "{KEY_FILE}"
volume = "{POOL}/{VOLUME_IMAGE}"
fence = true
"""


def node_dir(lab: Lab, host: Host | None) -> Path:
    """Of a host's Ceph daemons and clients; without a host, of those beside the hosts."""
    return lab.host_dir(host) / HOST_DIR.name if host else lab.dir / "ceph"


def ceph_conf(lab: Lab, folder: Path) -> str:
    """Ceph's own times are left at their defaults."""
    copies = min(len(lab.hosts), 3) if lab.ceph == "hosts" else 1
    return f"""\
[global]
fsid = {fsid(lab)}
mon host = {",".join(monitors(lab))}
keyring = {folder}/keyring
run dir = {folder}
admin socket =
log file =
log to stderr = false
crash dir = {folder}
mon data = {folder}/mon
mon cluster log file = {folder}/cluster.log
mon data avail warn = 0
mon data avail crit = 0
auth allow insecure global id reclaim = false
osd data = {folder}/osd
osd class dir = {CLASS_DIR}
osd objectstore = memstore
osd pool default size = {copies}
osd pool default pg autoscale mode = off
osd crush chooseleaf type = 0
osd op num shards = 1
ms async op threads = 1
[osd]
keyring = {folder}/keyring
ms bind before connect = true
"""


def keyring(lab: Lab) -> str:
    osd = {"mon": "allow profile osd", "osd": "allow *"}
    users = {"mon.": {"mon": "allow *"}, **USERS,
             **{f"osd.{number}": osd for number in range(len(monitors(lab)))}}
    text = ""
    for user, rights in users.items():
        text += f"[{user}]\nkey = {key(lab, user)}\n"
        for daemon, right in rights.items():
            escaped = right.replace('"', '\\"')
            text += f'caps {daemon} = "{escaped}"\n'
    return text


def daemon_command(kind: str, folder: Path, number: int, address: str) -> list[str]:
    """kind: mon or osd."""
    name = f"m{number}" if kind == "mon" else str(number)
    # An OSD's address contains its PID, which can repeat here after a reboot. The monitors would
    # take the new OSD for the old one, and its placement groups would stay inactive.
    return ["env", "CEPH_USE_RANDOM_NONCE=1", f"ceph-{kind}", "-f", "-c", f"{folder}/ceph.conf",
            "-i", name, "--public-addr", address, "--cluster-addr", address]


def volume_command() -> list[str]:
    """The image as a file, since this kernel cannot map it."""
    return ["qemu-storage-daemon", "--blockdev",
            (f"driver=rbd,node-name=volume,pool={POOL},image={VOLUME_IMAGE},user=wardom,"
             f"conf={HOST_DIR}/ceph.conf,cache.direct=on"),
            "--export", f"type=fuse,id=file,node-name=volume,mountpoint={VOLUME_PATH},writable=on"]


def secret_files(lab: Lab) -> dict[str, str]:
    """By path below a host's disk."""
    secret = f"etc/libvirt/secrets/{SECRET_UUID}"
    return {
        f"{secret}.xml": f"<secret ephemeral='no' private='no'><uuid>{SECRET_UUID}</uuid>"
                         "<usage type='ceph'><name>client.libvirt</name></usage></secret>\n",
        f"{secret}.base64": key(lab, "client.libvirt"),
        KEY_FILE[1:]: key(lab, "client.wardom") + "\n",
    }
