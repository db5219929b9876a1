"""The cases in which Wardom does not release a dead host's NFS locks."""

from __future__ import annotations

import json
from collections.abc import Callable

import cases
import guest
import install
from cases import Times
from cluster import Cluster
from support import in_parallel, require, wait_for

TOML = "/etc/wardom/wardom.toml"


def edit_config(cluster: Cluster, sed_script: str) -> None:
    for host in cluster.hosts:
        host.run(f"sed -i '{sed_script}' {TOML} && systemctl restart wardomd")
    cases.wait_until_settled(cluster)


def without_release(cluster: Cluster) -> Times:
    """With the release switched off, the guest starts when the server's default lease ends."""
    edit_config(cluster, r"$a[guests]\nrelease_nfs_locks = false")
    steps = cases.recover_from_power_cut(cluster)
    require("locks-released" not in steps, "the locks were released")
    edit_config(cluster, r"/^\[guests\]/,$d")
    return cases.recovery_times(steps)


def version_3(cluster: Cluster) -> Times:
    """The hosts change to NFSv3 with nolock and stay so; the server keeps a short lease."""
    host = cases.owner(cluster)
    host.run(f"wardomctl guest unprotect {guest.NAME} && virsh destroy {guest.NAME}")
    cluster.storage.run("systemctl start rpcbind")
    install.follow(cluster.storage, "nfs-short-lease")
    require(install.nfs_lease_s(cluster.storage) < install.NFS_LEASE_S, "the lease is not shorter")
    in_parallel(lambda one: install.follow(one, "nfs3-mounts"), cluster.hosts)
    # The hook refuses for L_late if wardomd has only just started.
    wait_for("it starts", lambda: host.attempt(f"virsh start {guest.NAME}").returncode == 0, 120)
    report = json.loads(host.run(f"wardomctl guest check --json {guest.NAME}"))
    require("image-lock" not in json.dumps(report), f"`guest check` still warns: {report}")
    host.run(f"wardomctl guest protect {guest.NAME}")
    cases.wait_until_settled(cluster)
    steps = cases.recover_from_power_cut(cluster)
    require("locked" not in steps, "the start has met a lock")
    return cases.recovery_times(steps)


# After those of `cases`, since the last one changes the mounts.
CASES: dict[str, Callable[[Cluster], Times]] = {"nfs-lease": without_release, "nfs3": version_3}
