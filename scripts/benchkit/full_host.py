"""A host with many guests dies: Wardom, stock Pacemaker, and plain libvirt as the limit."""

from __future__ import annotations

import argparse
import os
import statistics
import time
from typing import Any

from .lab import RECOVERY_LOOK_S, Lab, cut_and_await, guests_by_host, process_cost, tell
from .libvirt_calls import log_calls, logged_calls
from .plain_start import plain_start_times

VICTIM = "n1"
LIMIT_S = 900.0
PARALLEL_STARTS = max(4, (os.cpu_count() or 1) // 4)  # the default of placement.parallel_starts
STACKS = ("wardom", "stock")


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--hosts", type=int, default=3)
    parser.add_argument("--guests", type=int, default=100)
    parser.add_argument("--stacks", nargs="+", choices=STACKS, default=STACKS)
    parser.add_argument("--rounds", type=int, default=3, help="labs, each with one cut")


def spread(times: list[float]) -> dict[str, float]:
    return {
        "first_s": round(min(times), 2),
        "median_s": round(statistics.median(times), 2),
        "last_s": round(max(times), 2),
    }


def cut_full_host(lab: Lab) -> dict[str, float]:
    by_guest = cut_and_await(lab, VICTIM, LIMIT_S)
    if any(event["event"] == "two writers" for event in lab.events()):
        raise RuntimeError("two writers: a guest ran on two hosts")
    times = spread(list(by_guest.values()))
    tell(f"{lab.stack}: {len(by_guest)} guests: {times}")
    return times


def cut_with_cost(lab: Lab) -> dict[str, float]:
    """Also what wardomd and wardom-keeper of the other hosts take, in all."""
    pids = [
        host["services"][name]["pid"]
        for host in lab.hosts()
        if host["name"] != VICTIM
        for name in ("wardomd", "keeper")
    ]
    cpu_before = sum(process_cost(pid)[0] for pid in pids)
    times = cut_full_host(lab)
    return times | {
        "own_cpu_s": round(sum(process_cost(pid)[0] for pid in pids) - cpu_before, 2),
        "own_rss_mib": round(sum(process_cost(pid)[1] for pid in pids), 1),
    }


def full_lab(stack: str, hosts: int, guests: int) -> Lab:
    tell(f"{stack}: a lab with {guests} guests on {VICTIM}")
    words = ["--one-home", "--slow-guests", "--profile", "default"]
    if stack == "stock":  # it powers the dead host on again
        words += ["--post-s", "600"]
    lab = Lab(stack, hosts, guests, *words)
    time.sleep(RECOVERY_LOOK_S)  # what starting caused is over
    return lab


def medians(runs: list[dict[str, float]]) -> dict[str, float]:
    return {key: round(statistics.median(run[key] for run in runs), 2) for key in runs[0]}


def with_wardom(options: argparse.Namespace) -> dict[str, Any]:
    """After each cut, plain libvirt starts the same guests on the same hosts, as many at a time."""
    few = max(1, options.guests // 10)
    with full_lab("wardom", options.hosts, few) as lab:
        survivors = [host["name"] for host in lab.hosts() if host["name"] != VICTIM]
        log_calls(lab, survivors)
        tenth = cut_with_cost(lab)
        time.sleep(RECOVERY_LOOK_S)  # the readings that follow a start
        calls = logged_calls(lab, survivors)
        tell(f"calls to libvirt: {dict(calls)}")
    cuts, plain_starts = [], []
    for _ in range(options.rounds):
        with full_lab("wardom", options.hosts, options.guests) as lab:
            cuts.append(cut_with_cost(lab))
            guests = set().union(*guests_by_host(lab).values())
            plain_starts.append(spread(plain_start_times(lab, guests, PARALLEL_STARTS)))
            tell(f"plain libvirt: {plain_starts[-1]}")
    whole, plain = medians(cuts), medians(plain_starts)
    return {
        "rounds": options.rounds,
        "wardom": whole,
        "wardom_with_a_tenth": tenth,
        "ten_times_the_guests": {
            cost: round(whole[cost] / tenth[cost], 1) for cost in ("own_cpu_s", "own_rss_mib")
        },
        "libvirt_calls_per_start": round(calls.total() / few, 1),
        "plain": plain,
        "last_over_plain": round(whole["last_s"] / plain["last_s"], 2),
    }


def full_host(options: argparse.Namespace) -> dict[str, Any]:
    """A host with 100 guests loses power: Wardom, stock Pacemaker, and plain libvirt's starts."""
    result = {
        "bench": "full-host",
        "hosts": options.hosts,
        "guests": options.guests,
        "measures": "seconds from the power cut to a guest's first write on another host",
    }
    if "wardom" in options.stacks:
        result |= with_wardom(options)
    if "stock" in options.stacks:
        try:
            lab = full_lab("stock", options.hosts, options.guests)
        except RuntimeError as wrong:  # on a small machine, its monitors alone take all CPUs
            return result | {"stock": {"error": str(wrong)}}
        with lab:
            result["stock"] = cut_full_host(lab)
    return result
