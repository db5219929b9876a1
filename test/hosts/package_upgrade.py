"""The case `upgrade`: a cluster of the last release's package is upgraded by the manual's steps."""

from __future__ import annotations

import json
import os
import platform
import shlex
import subprocess
import sys
import time
from pathlib import Path

import cases
import install
import short_way
from cluster import Cluster, status
from image import HERE
from machine import Machine
from support import in_parallel, progress, require, require_safe, wait_for

sys.path.append(str(HERE.parent / "released"))

import upgrade
from compatibility import lost_items, stored_items

COMMIT, RELEASED_LEVEL, NEW_LEVEL = "a3aa4e31", 3, 4
PACKAGES = upgrade.KEPT / COMMIT / "package"
DAEMONS = (*cases.DAEMONS, "wardom-health")


def make_released_package() -> None:
    source = upgrade.released_source(COMMIT)
    require(source, f"case upgrade needs commit {COMMIT}; run `git fetch --unshallow`")
    progress(f"packaging {COMMIT}")
    # dpkg-shlibdeps must find Debian's libstdc++ first, also where the loader prefers a newer one.
    libraries = {"LD_LIBRARY_PATH": f"/lib/{platform.machine()}-linux-gnu"}
    subprocess.run([upgrade.REPOSITORY / "scripts/toolchain", "cmake", "--",
                    source / "scripts/package", "--as-built", "--no-console", "--out", PACKAGES,
                    "--build", upgrade.released_build(source)],
                   env=os.environ | libraries, check=True)


def ask(host: Machine, *words: str):
    return json.loads(host.run(shlex.join(["wardomctl", *words, "--json"])))


class Stores:
    """What a host has stored up to now."""

    def __init__(self, host: Machine) -> None:
        self.host = host
        self.series = wait_for(f"{host} has a history",
                               lambda: ask(host, "history", host.name)["series"])[0]["name"]
        wait_for(f"{host} has stored points and audit entries", self.take_stock)

    def take_stock(self) -> bool:
        self.until_ms = status(self.host)["now_ms"] - 2000  # the last second's point may grow
        self.items = self.read()
        return bool(self.items["points"] and self.items["audit"])

    def read(self) -> dict[str, list]:
        shown = [ask(self.host, "guest", "show", name) for name in ("g1", "g2")]
        keys = ("uuid", "owner", "generation", "priority", "after")
        return {"guests": [{key: guest[key] for key in keys} for guest in shown],
                **stored_items(lambda *words: ask(self.host, *words), self.host.name, self.series,
                               self.until_ms)}

    def require_whole(self) -> None:
        for kind, now in self.read().items():
            lost = lost_items(self.items[kind], now)
            require(not lost, f"{self.host} has lost of its {kind}: {lost}")
            progress(f"{self.host} has kept its {kind}: {len(self.items[kind])}")
        verified = ask(self.host, "audit", "verify")
        require(verified["intact"] and len(verified["chains"]) == 2,
                f"the hosts do not continue their audit trails: {verified}")


def wait_for_level(cluster: Cluster, level: int) -> None:
    wait_for(f"the volume is of format level {level}", lambda: all(
        (seen.get("level"), seen.get("oldest_level")) == (level, level)
        for seen in map(status, cluster.hosts)), 300)


def upgrade_host(cluster: Cluster, host: Machine, package: Path) -> None:
    host.run("rm wardom_*.deb")
    install.install_package(host, package)
    for daemon in DAEMONS:
        host.run(f"cmp /proc/$(systemctl show --value --property=MainPID {daemon})/exe "
                 f"/usr/sbin/{daemon}")
    cluster.wait_until_healthy()


def run(cluster: Cluster, package: Path) -> cases.Times:
    second = cluster.hosts[1]
    install.install(cluster, next(PACKAGES.glob("wardom_*.deb")))
    in_parallel(lambda host: install.follow(host, "health"), cluster.hosts)
    cases.wait_until_settled(cluster)
    second.run("virsh define /dev/stdin && virsh start g2 && "
               "wardomctl guest protect g2 --priority 7 --after g1", short_way.BARE_GUEST)
    with cases.undisturbed(cluster):
        qemu = second.run("cat /run/libvirt/qemu/g2.pid")
        stores = [Stores(host) for host in cluster.hosts]
        began = time.monotonic()
        for host in cluster.hosts:
            wait_for_level(cluster, RELEASED_LEVEL)
            upgrade_host(cluster, host, package)
        wait_for_level(cluster, NEW_LEVEL)
        times = {"first package -> new format level": time.monotonic() - began}
        # A watchdog that the new keeper failed to feed would fire by then.
        cases.sleep_without_reset(cluster, sum(cases.self_fence_s(cluster)) + cases.MARGIN_S)
        for one in stores:
            one.require_whole()
        require_safe(second.run("cat /run/libvirt/qemu/g2.pid") == qemu, "g2 was restarted")
        second.run("wardomctl guest unprotect g2 && virsh destroy g2")
    return times | cases.power_cut(cluster)
