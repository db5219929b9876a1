"""wardom-health under systemd: what its unit's sandbox must let through."""

from __future__ import annotations

import json
import re
from typing import Any

import install
from machine import Machine
from support import progress, require, wait_for

# Run in the same sandbox: a SCSI command to the state volume's device, and a request that systemd
# grants only to those who may restart libvirtd.
DROP_IN = """\
[Service]
ExecStartPre=/usr/sbin/smartctl --info /dev/sda
ExecStartPre=/bin/systemctl reset-failed libvirtd.service
TimeoutStartSec=5min
"""
# The emulated machines have no sensors, no EDAC and no drive with SMART: those may have nothing.
MUST_READ = {"kernel", "diskstats", "filesystem", "network", "load", "libvirt", "services"}
SOCKET = "/run/wardom-health/query.sock"
DENIED = re.compile("permission denied|not permitted|read-only file system", re.IGNORECASE)


def shown(host: Machine) -> dict[str, Any]:
    hosts = json.loads(host.run(f"wardomctl health {host} --json"))["hosts"]
    return next(one for one in hosts if one["name"] == host.name)


def sources(host: Machine) -> dict[str, dict[str, Any]]:
    return {one["name"]: one for one in shown(host).get("sources", [])}


def start(host: Machine) -> None:
    host.run("install -D /dev/stdin /run/systemd/system/wardom-health.service.d/test.conf", DROP_IN)
    host.run("systemctl daemon-reload")
    install.follow(host, "health")


def require_sources(host: Machine) -> None:
    def all_read() -> bool:
        found = sources(host)
        progress(", ".join(f"{name} {one['state']}" for name, one in found.items()))
        return (
            all(one["state"] != "pending" for one in found.values())
            and all(found.get(name, {}).get("state") == "ok" for name in MUST_READ)
            and (found["libvirt"]["parts"], found["services"]["parts"]) == (1, 2)
        )

    wait_for("every source is read, with the guest, corosync and libvirtd", all_read, 300)
    for one in sources(host).values():
        require(not DENIED.search(one["why"]), f"the sandbox keeps a source out: {one}")
    require("not installed" not in sources(host)["smartctl"]["why"], "smartctl is not found")
    wrong = [one for one in shown(host)["findings"] if one["component"] == "filesystem"]
    require(not wrong, f"the sandbox's mounts are taken for the host's: {wrong}")
    host.run(f"test -s /var/lib/wardom/health/history.db -a -S {SOCKET}")


def require_return(host: Machine) -> None:
    main_pid = "systemctl show --value --property=MainPID wardom-health"
    old = host.run(main_pid)
    host.run("systemctl kill --signal=KILL wardom-health")
    wait_for("a new wardom-health runs", lambda: host.run(main_pid) not in (old, "0\n"))
    # Until then wardomd shows the killed one's last report.
    wait_for("it listens", lambda: host.attempt(f"test -S {SOCKET}").returncode == 0)
    require_sources(host)
