"""A host that hangs with its power on, beside a corosync with its default times."""

from __future__ import annotations

import argparse
import json
from typing import Any

from . import managed
from .convergence import TIMES
from .lab import (RECOVERY_LIMIT_S, RECOVERY_LOOK_S, REJOIN_LIMIT_S, SETTLE_SAMPLES, Lab,
                  guests_by_host, rejoined, summary, tell, wait_until)
from .managed_failover import marks
from .monitor_cost import target

POWER_OFF_AFTER_S = 10.0  # Wardom's default
VERDICT_WITHIN_S = POWER_OFF_AFTER_S + 1.0
# Pacemaker's DC stands for the decider. One lab has each once: Wardom powers off no third host
# within ten minutes.
ROLES = ("other", "decider")
STACKS = ("wardom", "stock")


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--sizes", type=int, nargs="+", default=[4, 8], metavar="HOSTS")
    parser.add_argument("--stacks", nargs="+", choices=STACKS, default=STACKS)
    parser.add_argument("--roles", nargs="+", choices=ROLES, default=ROLES, help="who hangs")
    parser.add_argument("--rounds", type=int, default=2, help="labs of each size and stack")


def decider_of(lab: Lab) -> str:
    if lab.stack == "stock":
        return managed.coordinator(lab, "n1")
    return str(json.loads(lab.run("exec", "n1", "wardomctl", "status", "--json"))["decider"])


def verdict_time(lab: Lab, victim: str, since: float) -> float:
    """When a survivor first took the host for dead: Wardom's verdict, or Pacemaker's fencing."""
    survivors = [host["name"] for host in lab.hosts() if host["name"] != victim]
    if lab.stack == "stock":
        times = [at for step, at in marks(lab, survivors, since, []).items() if step == "fencing"]
    else:
        times = [fact["at_ms"] / 1000 for host in survivors for fact in json.loads(
            lab.run("exec", host, "wardomctl", "why", victim, "--json"))["chain"]
            if "dead, by power-off" in fact["what"] and fact["at_ms"] / 1000 > since]
    if not times:
        raise RuntimeError(f"{lab.stack}: no host tells of a power-off of {victim}")
    return float(min(times))


def hang_host(lab: Lab, role: str) -> tuple[str, dict[str, float]]:
    """The victim, and the seconds until each stage of its recovery."""
    by_host = guests_by_host(lab)
    decider = decider_of(lab)
    victim = decider if role == "decider" else max(set(by_host) - {decider})
    if victim not in by_host:
        raise RuntimeError(f"{lab.stack}: the decider, {victim}, runs no guest")
    lab.run("hang", victim)
    hung = max(event["t_ms"] for event in lab.events() if event["event"] == "hang") / 1000

    def starts() -> dict[str, float]:
        return {event["guest"]: event["t_ms"] / 1000 for event in lab.events()
                if event["event"] == "boot changed" and event["t_ms"] / 1000 > hung}

    wait_until(f"recovery of {victim}", RECOVERY_LIMIT_S, lambda: by_host[victim] <= set(starts()),
               look_s=RECOVERY_LOOK_S)
    if any(event["event"] == "two writers" for event in lab.events()):
        raise RuntimeError("two writers: a guest ran on two hosts")
    took = {"verdict": verdict_time(lab, victim, hung) - hung,
            "first_guest": min(starts()[guest] for guest in by_host[victim]) - hung}
    tell(f"{lab.stack}: {victim} ({role}) hung, verdict after {took['verdict']:.2f} s, "
         f"first guest after {took['first_guest']:.2f} s")
    return victim, took


def one_lab(stack: str, hosts: int, roles: list[str]) -> dict[str, dict[str, float]]:
    token, coefficient = TIMES["corosync"]
    tell(f"{stack}: a lab of {hosts} hosts with a guest each")
    found = {}
    # A watchdog would reset the host at about the time of its power-off.
    with Lab(stack, hosts, hosts, "--no-watchdog", "--profile", "default", "--token", str(token),
             "--token-coefficient", str(coefficient)) as lab:
        for role in roles:
            victim, found[role] = hang_host(lab, role)
            if role != roles[-1]:
                bring_back(lab, victim)
    return found


def bring_back(lab: Lab, victim: str) -> None:
    lab.run("power", victim, "on")
    wait_until(f"return of {victim}", REJOIN_LIMIT_S, lambda: rejoined(lab, victim), SETTLE_SAMPLES)
    if lab.pacemaker:
        managed.settle(lab, victim)


def one_size(hosts: int, options: argparse.Namespace) -> dict[str, Any]:
    roles = [role for role in ROLES if role in options.roles]
    labs: dict[str, list[dict[str, dict[str, float]]]] = {stack: [] for stack in options.stacks}
    for _ in range(options.rounds):
        for stack, done in labs.items():
            done.append(one_lab(stack, hosts, roles))
    stacks = {stack: {stage: summary([lab[role][stage] for lab in done for role in roles])
                      for stage in ("verdict", "first_guest")}
              | {f"verdict_on_{role}": summary([lab[role]["verdict"] for lab in done])
                 for role in roles}
              for stack, done in labs.items()}
    result: dict[str, Any] = {"hosts": hosts, "stacks": stacks}
    if "wardom" in stacks:
        result["targets"] = {"slowest_verdict_s": target(VERDICT_WITHIN_S,
                                                         stacks["wardom"]["verdict"]["max_s"])}
    if len(stacks) == len(STACKS):
        result["ratio_of_medians"] = round(stacks["stock"]["verdict"]["median_s"]
                                           / stacks["wardom"]["verdict"]["median_s"], 2)
    return result


def hang(options: argparse.Namespace) -> dict[str, Any]:
    """A hung host with corosync's default times: Wardom against pacemaker + fence_ipmilan."""
    if min(options.sizes) < 3 or options.rounds < 1:
        raise RuntimeError("give --sizes of 3 or more, and --rounds of 1 or more")
    token, coefficient = TIMES["corosync"]
    return {"bench": "hang", "token_ms": token, "token_coefficient_ms": coefficient,
            "power_off_after_s": POWER_OFF_AFTER_S,
            "measures": "seconds from the hang to Wardom's verdict or the end of Pacemaker's "
                        "fencing, and to the first write of one of its guests on another host",
            "sizes": [one_size(hosts, options) for hosts in options.sizes]}
