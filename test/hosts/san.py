"""The case `san`: the manual's way to guests on LVM over dm-multipath, with LIO as the array."""

from __future__ import annotations

import base64
import json
import struct
import sys
from pathlib import Path

import cases
import guest
import guide
import install
import short_way
from cluster import Cluster
from image import HERE
from machine import NETWORKS, Machine
from support import in_parallel, progress, require, require_safe, wait_for

sys.path.append(str(HERE.parents[1] / "scripts"))

from labkit import boot_sector

TARGET = "/iscsi/iqn.2025-01.org.example:san/tpg1"
# LIO makes the manual's ids of these serial numbers.
LUNS = {"state": "1" * 32, "guests": "2" * 32}
# g1 cannot migrate with Debian 12's swtpm.
MIGRANT = """\
<domain type="qemu">
  <name>g2</name> <memory unit="MiB">64</memory> <os><type arch="x86_64">hvm</type></os>
  <devices><disk type="block" device="disk"><driver name="qemu" type="raw" cache="none"/>
    <source dev="/dev/san/g2"/><target dev="hda" bus="ide"/></disk></devices>
</domain>
"""


def prepare_array(storage: Machine) -> None:
    install.prepare_storage(storage)
    storage.run("systemctl kill --signal=KILL tgt; systemctl stop tgt; modprobe configfs; "
                "mount -t configfs configfs /sys/kernel/config")
    commands = ["set global auto_add_default_portal=false", f"/iscsi create {TARGET.split('/')[2]}"]
    for name, serial in LUNS.items():
        commands += [f"/backstores/fileio create {name} /srv/lun-{name} 2G false true {serial}",
                     f"{TARGET}/luns create /backstores/fileio/{name}"]
    commands += [f"{TARGET}/portals create {storage.address(network)}" for network in NETWORKS]
    commands.append(f"{TARGET} set attribute generate_node_acls=1 demo_mode_write_protect=0")
    storage.run("targetcli", "\n".join([*commands, "exit\n"]))


def working_paths(host: Machine) -> int:
    return host.run("multipathd show paths raw format '%m %t'").count("guests active")


def attach(cluster: Cluster, host: Machine) -> None:
    host.run(f"echo InitiatorName=iqn.2025-01.example:{host} > /etc/iscsi/initiatorname.iscsi")
    host.run("cat > /etc/multipath.conf", "\n".join([*guide.commands("multipath-conf"), ""]))
    install.follow(host, "san-attach")
    wait_for(f"{host} has two paths", lambda: working_paths(host) == len(NETWORKS), 120)
    install.follow(host, "nfs-mounts")
    short_way.prepare_host(cluster, host)


def doctor_says(host: Machine) -> str:
    checks = json.loads(host.attempt("wardomctl doctor --json --timeout 60").stdout)["checks"]
    return json.dumps(next(one for one in checks if one["check"] == "san"))


def require_doctors_refusals(host: Machine) -> None:
    require('"outcome": "ok"' in doctor_says(host), f"doctor says {doctor_says(host)}")
    host.run("lvcreate --snapshot --size 8M --name before san/g2")
    host.run("sed -i 's/retry 6/retry queue/' /etc/multipath.conf && multipathd reconfigure")
    wait_for("doctor refuses both", lambda: all(
        words in doctor_says(host) for words in ("san/before", "queues for ever")), 120)


def require_old_mapping_named(first: Machine, second: Machine) -> None:
    """One host removes a volume that the other has active."""
    first.run("lvcreate --yes --size 8M --name gone san")
    second.run("lvchange -ay san/gone")
    first.run("lvremove --yes san/gone")
    remedy = "dmsetup remove /dev/mapper/san-gone"
    require(remedy in doctor_says(second), f"doctor says {doctor_says(second)}")
    second.run(remedy)


def lose_each_path(cluster: Cluster) -> None:
    host = cases.owner(cluster)
    with cases.undisturbed(cluster):
        for network in NETWORKS:
            with cases.port_blocked(host, cases.ISCSI_PORT, cluster.storage.address(network)):
                wait_for("the path has failed", lambda: working_paths(host) == 1, 120)
                progress(f"{host} has lost its path on the {network} network")
                writes = guest.wait_for_counts(host).writes
                wait_for("g1 writes", lambda: guest.wait_for_counts(host).writes > writes, 60)
            wait_for("the path is back", lambda: working_paths(host) == len(NETWORKS), 300)


def migrant_count(host: Machine) -> tuple[int, int]:
    """Its counter, and the number that it drew when it booted."""
    block = host.run("dd if=/dev/san/g2 iflag=direct bs=512 skip=1 count=1 status=none"
                     f" | od -v -An -tx1 -N{boot_sector.STATE_BYTES}")
    _, count, boot = struct.unpack(boot_sector.STATE_FORMAT, bytes.fromhex(block))
    return count, boot


def size_mib(host: Machine, volume: str) -> int:
    return int(host.run(f"blockdev --getsize64 /dev/san/{volume}")) >> 20


def migrate_there_and_back(cluster: Cluster) -> None:
    """The volume is new to the first target, and has grown since the second one had it."""
    first, second = cluster.hosts
    first.run("lvcreate --yes --size 8M --name g2 san")
    first.run("base64 -d | dd of=/dev/san/g2 conv=fsync status=none",
              base64.b64encode(boot_sector.assemble().ljust(4096, b"\0")).decode())
    first.run("virsh define /dev/stdin && virsh start g2 && wardomctl guest protect g2", MIGRANT)
    wait_for("g2 writes", lambda: migrant_count(first)[0] > 0, 300)
    boot = migrant_count(first)[1]
    for source, target in ((first, second), (second, first)):
        source.run(f"virsh -c qemu+ssh://{target}/system list")  # the first login is slow here
        source.run(f"wardomctl guest migrate g2 {target}")
        arrived = migrant_count(target)[0]
        wait_for(f"g2 writes on {target}", lambda: migrant_count(target)[0] > arrived, 120)
        require_safe(migrant_count(target)[1] == boot, "g2 was restarted")
        if target is second:
            second.run("lvextend --size 16M san/g2 && virsh blockresize g2 /dev/san/g2 16M")
            require(size_mib(first, "g2") == 8, f"the volume has grown on {first} by itself")
            require('"outcome": "ok"' in doctor_says(first), f"doctor says {doctor_says(first)}")
    require(size_mib(first, "g2") == 16, f"the volume was not refreshed on {first}")


def run(cluster: Cluster, package: Path) -> cases.Times:
    first, second = cluster.hosts
    in_parallel(lambda machine: prepare_array(machine) if machine is cluster.storage
                else install.install_package(machine, package), cluster.machines)
    in_parallel(lambda host: attach(cluster, host), cluster.hosts)
    install.follow(first, "san-group")
    in_parallel(lambda host: install.follow(host, "san-scan"), cluster.hosts)
    (setup,) = guide.commands("san-setup")
    print(first.run(f"{setup} {short_way.prepare_answers(cluster)}"), flush=True)
    install.follow(first, "san-guest")
    cases.wait_until_settled(cluster)
    install.follow(first, "san-grow")
    lose_each_path(cluster)
    require(second.attempt("test -e /dev/san/g1").returncode != 0, f"g1 is active on {second}")
    times = cases.recovery_times(cases.recover_from_power_cut(cluster))
    require(size_mib(second, "g1") == 128, f"{second} does not have the grown volume")
    migrate_there_and_back(cluster)
    require_old_mapping_named(second, first)
    require_doctors_refusals(first)
    return times
