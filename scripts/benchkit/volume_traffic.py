"""The load on the state volume, as its server counts it."""

from __future__ import annotations

import argparse
import json
import time
from collections.abc import Callable
from typing import Any

from .hang import decider_of
from .lab import REJOIN_LIMIT_S, Lab, rejoined, tell, wait_until

MIB = 1 << 20
SETTLE_S = 3.0
CHANGES = 5
# Beats of 32 hosts at the default interval would take both cores.
LARGE_BEAT_INTERVAL_MS = 500


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--hosts", type=int, default=16, help="without --silent")
    parser.add_argument("--guests", type=int, default=0, help="without --silent")
    parser.add_argument("--seconds", type=int, help="of each state; default 60, with --silent 15")
    parser.add_argument("--disk-interval-ms", type=int, help="default 1000, with --silent 250")
    parser.add_argument("--silent", action="store_true", help="during faults, for several sizes")
    parser.add_argument("--sizes", type=int, nargs="+", default=[8, 16, 32], metavar="HOSTS")


def volume_traffic(options: argparse.Namespace) -> dict[str, Any]:
    """Reads and writes of a domain at rest; with --silent, reads during faults by its size."""
    if options.silent:
        return by_size(options.sizes, options.seconds or 15, options.disk_interval_ms or 250)
    return at_rest(options, options.seconds or 60, options.disk_interval_ms or 1000)


def requests(lab: Lab) -> dict[str, int]:
    return dict(json.loads(lab.run("status", "--json"))["storage"]["volume_requests"])


def per_second(lab: Lab, seconds: float) -> tuple[dict[str, float], float]:
    """The rates, and over how many seconds they were taken."""
    before, began = requests(lab), time.monotonic()
    time.sleep(seconds)
    after, span = requests(lab), time.monotonic() - began
    return {name: round((after[name] - before[name]) / span, 2) for name in after}, span


def all_alive(lab: Lab) -> bool:
    return all(rejoined(lab, host["name"]) for host in lab.hosts())


def settle(lab: Lab) -> None:
    wait_until("everybody alive", REJOIN_LIMIT_S, lambda: all_alive(lab), look_s=1.0)
    time.sleep(SETTLE_S)


def at_rest(options: argparse.Namespace, seconds: int, disk_interval_ms: int) -> dict[str, Any]:
    words = ("--profile", "default", "--disk-interval-ms", str(disk_interval_ms), "--log-volume")
    with Lab("wardom", options.hosts, options.guests, *words) as lab:
        settle(lab)
        rates, span = per_second(lab, seconds)
        return {
            "bench": "volume-traffic",
            "hosts": options.hosts,
            "guests": options.guests,
            "profile": "default",
            "disk_interval_ms": disk_interval_ms,
            "seconds": round(span, 1),
            "per_second": rates,
            "limits_per_second": {"read": options.hosts, "write": options.hosts + 1},
            "all_alive_at_the_end": all_alive(lab),
        }


def read_for_a_change(lab: Lab, at_rest_mib_s: float) -> float:
    """MiB beyond the load at rest."""
    before, began = requests(lab), time.monotonic()
    for priority in range(CHANGES):
        lab.run("exec", "n1", "wardomctl", "guest", "set", "g1", "--priority", str(priority + 1))
        time.sleep(1)
    read = (requests(lab)["read_bytes"] - before["read_bytes"]) / MIB
    return round((read - at_rest_mib_s * (time.monotonic() - began)) / CHANGES, 2)


def reads_in_each_state(lab: Lab, seconds: int) -> dict[str, float]:
    def mib_per_second(fault: Callable[[], object] = lambda: None) -> float:
        fault()
        time.sleep(SETTLE_S)
        return round(per_second(lab, seconds)[0]["read_bytes"] / MIB, 2)

    names = [host["name"] for host in lab.hosts()]
    settle(lab)
    found = {"rest_mib_s": mib_per_second()}
    found["guest_change_mib"] = read_for_a_change(lab, found["rest_mib_s"])
    half = len(names) // 2
    halves = f"{','.join(names[:half])}|{','.join(names[half:])}"
    found["split_mib_s"] = mib_per_second(lambda: lab.run("split", halves))
    lab.run("heal")
    settle(lab)
    decider = decider_of(lab)
    other = next(name for name in reversed(names) if name != decider)
    found["silent_host_mib_s"] = mib_per_second(lambda: lab.run("hang", other))
    lab.run("resume", other)
    settle(lab)
    found["silent_decider_mib_s"] = mib_per_second(lambda: lab.run("hang", decider_of(lab)))
    return found


def by_size(sizes: list[int], seconds: int, disk_interval_ms: int) -> dict[str, Any]:
    """Without BMC and watchdog there is no proof, so a silence lasts."""
    words = ["--profile", "default", "--no-bmc", "--no-watchdog", "--log-volume", "--slow-guests"]
    words += ["--disk-interval-ms", str(disk_interval_ms)]
    words += ["--beat-interval-ms", str(LARGE_BEAT_INTERVAL_MS)]
    reads = {}
    for hosts in sizes:
        with Lab("wardom", hosts, 1, *words) as lab:
            reads[hosts] = reads_in_each_state(lab, seconds)
        tell(f"{hosts} hosts: {reads[hosts]}")
    least, most = reads[min(sizes)], reads[max(sizes)]
    return {
        "bench": "volume-traffic",
        "profile": "default",
        "disk_interval_ms": disk_interval_ms,
        "seconds": seconds,
        "reads_by_hosts": reads,
        "largest_over_smallest": {
            state: round(most[state] / least[state], 2) for state in most if least[state] > 0
        },
    }
