"""Guests on RBD with Ceph's default image features: a power cut, and a pulled cord."""

from __future__ import annotations

import argparse
import json
from typing import Any

from .hang import POWER_OFF_AFTER_S
from .lab import (
    RECOVERY_LOOK_S,
    Lab,
    cut_fullest,
    down_times,
    guests_by_host,
    summary,
    tell,
    wait_until,
)
from .monitor_cost import target

OVER_NBD_S = 3.0
STOCK_RATIO = 8.0
FENCE_SLACK_S = 5.0
PULL_LIMIT_S = 120.0


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--cuts", type=int, default=3, help="faults of each kind")


def cuts_in(stack: str, count: int, *more: str) -> dict[str, Any]:
    tell(f"{stack} {' '.join(more)}: power cuts")
    with Lab(stack, 3, 3, *more) as lab:
        return summary([min(cut_fullest(lab)) for _ in range(count)])


def one_pull(*more: str) -> float:
    """Of a host that does not decide."""
    with Lab("wardom", 3, 3, "--ceph", "--profile", "default", *more) as lab:
        def status() -> Any:
            return json.loads(lab.run("exec", "n1", "wardomctl", "status", "--json"))

        wait_until("hosts that can fence", PULL_LIMIT_S, lambda: not more or all(
            host["can_fence_storage"] for host in status()["hosts"]))
        by_host = guests_by_host(lab)
        victim = max(set(by_host) - {status()["decider"]})

        def is_fenceable(guest: str) -> bool:
            shown = lab.run("exec", "n1", "wardomctl", "guest", "show", guest, "--json")
            return any(need.startswith("fenceable:") for need in json.loads(shown)["needs"])

        # That is recorded a moment after the protection.
        wait_until("guests that a fence covers", PULL_LIMIT_S,
                   lambda: not more or all(map(is_fenceable, by_host[victim])))
        lab.run("pull", victim)
        wait_until(f"recovery of {victim}", PULL_LIMIT_S,
                   lambda: down_times(lab, victim, by_host[victim]), look_s=RECOVERY_LOOK_S)
        took: float = min(down_times(lab, victim, by_host[victim]).values())
        tell(f"wardom {' '.join(more)}: cord of {victim} pulled, first write after {took:.2f} s")
        return took


def ceph(options: argparse.Namespace) -> dict[str, Any]:
    """Guests on RBD: Wardom against itself on NBD, and against pacemaker + VirtualDomain."""
    cut = {"wardom_nbd": cuts_in("wardom", options.cuts),
           "wardom_rbd": cuts_in("wardom", options.cuts, "--ceph"),
           "stock_rbd": cuts_in("stock", options.cuts, "--ceph")}
    pull = {"storage_fenced": summary([one_pull("--storage-fence") for _ in range(options.cuts)]),
            "lease_expired": summary([one_pull()])}
    medians = {name: times["median_s"] for name, times in (cut | pull).items()}
    return {"bench": "ceph",
            "measures": "seconds from the fault to a guest's first write on another host",
            "power_cut": cut, "cord_pulled": pull, "power_off_after_s": POWER_OFF_AFTER_S,
            "ratio_of_medians": round(medians["stock_rbd"] / medians["wardom_rbd"], 2),
            "ratio_aim": STOCK_RATIO,
            "targets": {
                "over_nbd_s": target(OVER_NBD_S, medians["wardom_rbd"] - medians["wardom_nbd"]),
                "beyond_power_off_after_s": target(
                    FENCE_SLACK_S, medians["storage_fenced"] - POWER_OFF_AFTER_S)}}
