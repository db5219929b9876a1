"""From booted machines to a protected guest, by the install guide's commands."""

from __future__ import annotations

import json
import re
from pathlib import Path

import guest
import guide
from cluster import BMC_PASSWORD, Cluster, bmc_address
from machine import Machine
from support import in_parallel, progress, require, wait_for

VOLUME = "/dev/disk/by-id/wwn-0x5000c500a1b2c3d4"
NFS_LEASE_S = 90  # Linux's default

WARDOM_TOML = """\
[cluster]
name = "hosts"
[volume]
path = "{volume}"
#uuid
[timing]
profile = "tolerant"
beat_interval = "1s"
suspect_after = "10s"
disk_interval = "1s"
power_poll = "5s"
power_off_after = "35s"
[isolation]
delay = "30s"
[watchdog]
device = "/dev/watchdog0"
timeout = "12s"
[bmc]
user = "wardom"
password_file = "/etc/wardom/bmc-password"
workarounds = ["opensesspriv"]
session_timeout = "10s"
[[domain]]
name = "rack1"
id = 1
"""
WARDOM_HOST = """\
[[host]]
name = "{name}"
id = {number}
domain = "rack1"
mgmt = "{mgmt}"
storage = "{storage}"
bmc = "{bmc}"
"""
COROSYNC_CONF = """\
totem {{
    version: 2
    cluster_name: hosts
    token: 15000
}}
quorum {{
    provider: corosync_votequorum
}}
# With one emulated processor, a real-time corosync would keep the watchdog from being fed.
system {{
    sched_rr: no
}}
logging {{
    to_syslog: yes
}}
nodelist {{
{nodes}}}
"""
COROSYNC_NODE = """\
    node {{
        name: {name}
        nodeid: {number}
        ring0_addr: {mgmt}
        ring1_addr: {storage}
    }}
"""


def follow(machine: Machine, block: str, typed: str = "") -> str:
    """Runs a block of the guide, and returns what its last command prints."""
    output = ""
    for command in guide.commands(block):
        progress(f"{machine}# {command}")
        output = machine.run(command, typed)
    return output


def for_each_host(cluster: Cluster, template: str) -> str:
    return "".join(
        template.format(name=host.name, number=host.number, mgmt=host.address("mgmt"),
                        storage=host.address("storage"), bmc=bmc_address(host))
        for host in cluster.hosts)


def nfs_lease_s(storage: Machine) -> int:
    return int(storage.run("cat /proc/fs/nfsd/nfsv4leasetime"))


def prepare_storage(storage: Machine) -> None:
    storage.wait_for_boot()
    follow(storage, "nfs-server")
    require(nfs_lease_s(storage) == NFS_LEASE_S, "the NFS server does not have its default lease")
    storage.run("cp /srv/base.qcow2 /srv/guests/images/")


def install_package(host: Machine, package: Path) -> None:
    host.wait_for_boot()
    host.upload(package)
    command = guide.commands("install")[1]  # the first one has made the image
    progress(f"{host}# {command}")
    host.run(command)


def attach_storage(host: Machine, storage: Machine) -> None:
    host.run(f"echo InitiatorName=iqn.2025-01.example:{host} > /etc/iscsi/initiatorname.iscsi")
    host.run(f"iscsiadm --mode discovery --type sendtargets --portal {storage.address('storage')}"
             " --login")
    follow(host, "nfs-mounts")
    wait_for(f"{host} sees the state volume",
             lambda: host.attempt(f"test -b {VOLUME}").returncode == 0)


def configure(cluster: Cluster) -> None:
    first, second = cluster.hosts
    first.run("cat > /etc/corosync/corosync.conf",
              COROSYNC_CONF.format(nodes=for_each_host(cluster, COROSYNC_NODE)))
    # The editor replaces the file by what is typed.
    first.run("install /dev/stdin /usr/local/bin/editor", '#!/bin/sh\ncat > "$1"\n')
    follow(first, "configure",
           WARDOM_TOML.format(volume=VOLUME) + for_each_host(cluster, WARDOM_HOST))
    follow(first, "password", f"{BMC_PASSWORD}\n")
    uuids = re.findall(r"[0-9a-f]{8}-[0-9a-f-]{27}", follow(first, "format"))
    require(uuids, "`volume format` shows no UUID")
    first.run(f"""sed -i 's/^#uuid/uuid = "{uuids[0]}"/' /etc/wardom/wardom.toml""")
    second.run("base64 -d | tar -x -C /etc",
               first.run("tar -c -C /etc wardom corosync/corosync.conf | base64"))


def measure_watchdog(host: Machine) -> None:
    mask, measure = guide.commands("watchdog")
    host.run(mask)
    boot_id, boots = host.boot_id(), host.boots()
    progress(f"{host}# {measure}")
    host.run(f"echo {host} | {measure} > measure.log 2>&1 &")
    wait_for(f"{host} is reset by its watchdog", lambda: host.boots() > boots)
    host.disconnect()
    host.wait_for_boot(boot_id)
    progress(f"{host}: {host.run(measure).splitlines()[0]}")


def start_wardom(cluster: Cluster) -> None:
    in_parallel(lambda host: follow(host, "start"), cluster.hosts)
    cluster.wait_until_healthy()
    follow(cluster.hosts[0], "status")
    wait_for("corosync's ring has both hosts", lambda: all(
        host["in_ring"]
        for host in json.loads(cluster.hosts[0].run("wardomctl key status --json"))["hosts"]))
    follow(cluster.hosts[0], "quorum")


def create_guest(host: Machine) -> None:
    follow(host, "guest")
    counts = guest.wait_for_counts(host)
    require(counts.boots() == (1, 1, 1), f"the new guest counts {counts}")
    guest.require_ordinary(host)


def prepare_machines(cluster: Cluster, package: Path) -> None:
    """The hosts have the package and the shared storage."""
    in_parallel(lambda machine: prepare_storage(machine) if machine is cluster.storage
                else install_package(machine, package), cluster.machines)
    in_parallel(lambda host: attach_storage(host, cluster.storage), cluster.hosts)


def install(cluster: Cluster, package: Path) -> None:
    first = cluster.hosts[0]
    prepare_machines(cluster, package)
    in_parallel(lambda host: follow(host, "no-pacemaker"), cluster.hosts)
    configure(cluster)
    in_parallel(measure_watchdog, cluster.hosts)
    create_guest(first)
    boots = [host.boots() for host in cluster.hosts]
    start_wardom(cluster)
    require([host.boots() for host in cluster.hosts] == boots, "a host was reset")
    follow(first, "protect")
