"""The lab's Ceph: Debian's monitor and OSD with cephx, beside the hosts or on each of them.

Guests' disks and the state volume are RBD images. A client in the fabric creates them, and then
copies each guest's counter into the file that the recorder watches.
"""

from __future__ import annotations

import json
import os
import subprocess
import time
import uuid
from pathlib import Path
from typing import Any

from . import boot_sector, ceph_config, flight, run
from .ceph_config import OSD_ADDRESS, POOL, node_dir
from .layout import GUEST_DISK_BYTES, STORAGE_SERVER, VOLUME_BYTES, Host, Lab

PROGRAMS = ("ceph-mon", "ceph-osd", "monmaptool", "ceph", "qemu-storage-daemon")
START_LIMIT_S = 120.0
MIRROR_PERIOD_S = 0.02
PLACEMENT_GROUPS = 8
MONITOR_PORTS = "{ 3300, 6789 }"
# What `lab ceph cut` parts from the monitor beside the hosts, by source address.
CUTS = {"osd": OSD_ADDRESS, "hosts": "10.78.0.1-10.78.0.64"}


def osd_uuid(number: int) -> str:
    return str(uuid.uuid5(ceph_config.NAMESPACE, f"osd.{number}"))


def write_node(lab: Lab, host: Host | None) -> Path:
    """Returns a configuration with the paths as this machine has them."""
    folder = node_dir(lab, host)
    folder.mkdir()
    (folder / "keyring").write_text(ceph_config.keyring(lab))
    (folder / "ceph.conf").write_text(
        ceph_config.ceph_conf(lab, ceph_config.HOST_DIR if host else folder))
    (folder / "outside.conf").write_text(ceph_config.ceph_conf(lab, folder))
    return folder / "outside.conf"


def format_node(lab: Lab, conf: Path, number: int) -> None:
    monmap = conf.parent / "monmap"
    members = [word for at, address in enumerate(ceph_config.monitors(lab))
               for word in ("--addv", f"m{at}", f"[v2:{address}:3300,v1:{address}:6789]")]
    run.command(["monmaptool", "--create", "--fsid", ceph_config.fsid(lab), *members, str(monmap)])
    run.command(["ceph-mon", "-c", str(conf), "--mkfs", "-i", f"m{number}", "--monmap", str(monmap),
                 "--keyring", str(conf.parent / "keyring")])
    (conf.parent / "osd").mkdir()
    run.command(run.in_netns(lab.fabric, [
        "ceph-osd", "-c", str(conf), "--mkfs", "--no-mon-config", "-i", str(number),
        "--osd-uuid", osd_uuid(number)]))


def create_host(lab: Lab, host: Host) -> None:
    conf = write_node(lab, host)
    if lab.ceph == "hosts" and host in lab.hosts:
        format_node(lab, conf, lab.hosts.index(host))


def spawn(lab: Lab, name: str, argv: list[str]) -> None:
    run.put_ahead(run.spawn(run.in_netns(lab.fabric, argv), str(lab.dir / f"{name}.log")))


def start(lab: Lab) -> None:
    """Daemons on the hosts start with those."""
    conf = write_node(lab, None)
    if lab.ceph == "beside":
        run.ip_batch(lab.fabric, [f"address add {OSD_ADDRESS}/24 dev storage"])
        format_node(lab, conf, 0)
        spawn(lab, "ceph-mon", ceph_config.daemon_command("mon", conf.parent, 0, STORAGE_SERVER))
    spawn(lab, "ceph-client",
          ["/usr/bin/python3", "-I", str(lab.code / "lab"), "--name", lab.name, "_ceph"])


def wait_ready(lab: Lab) -> None:
    run.wait_for("RBD images", (node_dir(lab, None) / "ready").exists, START_LIMIT_S,
                 where=f"lab '{lab.name}'", todo=f"see {lab.dir}/ceph-client.log")


def as_admin(lab: Lab, argv: list[str]) -> subprocess.CompletedProcess[str]:
    """Runs ceph, rbd or rados in the fabric."""
    conf = str(node_dir(lab, None) / "ceph.conf")
    return run.command(run.in_netns(lab.fabric, [argv[0], "-c", conf, *argv[1:]]))


def cut(lab: Lab, what: str | None) -> None:
    """Parts the OSD, or the hosts, from the monitor; None: nothing."""
    rules = "table inet ceph\ndelete table inet ceph\n"
    if what:
        rules += ("table inet ceph {\n chain monitors {\n  type filter hook input priority 0;\n"
                  f"  ip saddr {CUTS[what]} tcp dport {MONITOR_PORTS} drop\n"
                  f"  ip daddr {CUTS[what]} tcp sport {MONITOR_PORTS} drop\n }}\n}}\n")
    run.command(run.in_netns(lab.fabric, ["nft", "-f", "-"]), stdin=rules)
    flight.note(lab, f"ceph cut {what}" if what else "ceph joined")


def monitor_command(cluster: Any, prefix: str, **arguments: object) -> None:
    code, _, said = cluster.mon_command(json.dumps({"prefix": prefix, **arguments}), b"")
    if code != 0:
        raise OSError(-code, f"{prefix}: {said}")


def create_images(lab: Lab, cluster: Any) -> dict[str, str]:
    """Returns the first object of each guest's image."""
    import rbd

    for number in range(len(ceph_config.monitors(lab))):
        monitor_command(cluster, "osd create", uuid=osd_uuid(number), id=number)
    if lab.ceph == "beside":
        spawn(lab, "ceph-osd",
              ceph_config.daemon_command("osd", node_dir(lab, None), 0, OSD_ADDRESS))
    monitor_command(cluster, "osd pool create", pool=POOL, pg_num=PLACEMENT_GROUPS)
    pool = cluster.open_ioctx(POOL)
    rbd.RBD().create(pool, ceph_config.VOLUME_IMAGE, VOLUME_BYTES, old_format=False,
                     features=rbd.RBD_FEATURE_LAYERING)
    objects = {}
    for name in lab.guests:
        rbd.RBD().create(pool, name, GUEST_DISK_BYTES)
        with rbd.Image(pool, name) as image:
            image.write(lab.guest_disk(name).read_bytes(), 0)
            objects[name] = f"{image.block_name_prefix()}.{0:016x}"
    return objects


def serve(lab: Lab) -> None:
    """The client's main loop; it ends with the lab."""
    import rados

    cluster = rados.Rados(conffile=str(node_dir(lab, None) / "ceph.conf"))
    cluster.connect()
    objects = create_images(lab, cluster)
    (node_dir(lab, None) / "ready").touch()
    pool = cluster.open_ioctx(POOL)
    files = {name: os.open(lab.guest_disk(name), os.O_WRONLY) for name in objects}
    while True:
        for name, first in objects.items():
            state = pool.read(first, boot_sector.STATE_BYTES, boot_sector.STATE_OFFSET)
            os.pwrite(files[name], state, boot_sector.STATE_OFFSET)
        time.sleep(MIRROR_PERIOD_S)
