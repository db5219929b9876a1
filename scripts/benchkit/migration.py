"""Live migration: Wardom against plain `virsh migrate --live`, in turns, in the same lab."""

from __future__ import annotations

import argparse
import statistics
from typing import Any

from labkit import errors

from . import migration_queue
from .lab import Lab, summary, tell
from .migration_runs import GUESTS, Pair, Run
from .monitor_cost import target

# On a slow link, the last of the memory makes most of a pause. `unlimited`, an idle guest on a link
# without a limit, shows the hand-over and the command's own time.
CASES = ("unlimited", "idle", "busy", "overloaded", "post-copy", "queue")
WARDOM_TIMEOUT_S = 600
EXTRA_PAUSE_MS = 100
POST_COPY_PAUSE_MS = 100
WHOLE_TIME_RATIO = 1.1
ESTIMATE_ERROR = 0.3
ESTIMATES_WITHIN = 0.9
PACE_LOSS_PERCENT = 15
QUEUE_GROWTH_MIB = 10

Runs = dict[str, list[Run]]


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--cases", nargs="+", choices=CASES, default=CASES)
    parser.add_argument("--memory", type=int, default=96, metavar="MiB", help="of each guest")
    parser.add_argument("--link-rate", type=float, default=32, metavar="MiB/s")
    parser.add_argument("--busy", type=float, metavar="MiB/s",
                        help="a busy guest's dirty rate; default: a quarter of the link's rate")
    parser.add_argument("--overloaded", type=float, metavar="MiB/s",
                        help="an overloaded guest's, also in post-copy; default: twice the link's")
    parser.add_argument("--rounds", type=int, default=4,
                        help="migrations by each tool: of idle and busy guests, and by post-copy")
    parser.add_argument("--overloaded-rounds", type=int, default=1, metavar="ROUNDS")
    parser.add_argument("--virsh-timeout", type=int, default=30, metavar="S",
                        help="after which virsh has not moved an overloaded guest")
    parser.add_argument("--queued", type=int, default=100, metavar="GUESTS",
                        help="migrations that wait at once")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE",
                        help="a line for [migration] of wardom.toml")


def dirty_rate(case: str, options: argparse.Namespace) -> float:
    if case in ("unlimited", "idle"):
        return 0.0
    if case == "busy":
        return float(options.busy or options.link_rate / 4)
    return float(options.overloaded or options.link_rate * 2)


def lab_for(case: str, options: argparse.Namespace) -> Lab:
    keys = [*options.set, *(["post_copy=true"] if case == "post-copy" else [])]
    tell(f"{case}: guests of {options.memory} MiB that write {dirty_rate(case, options):g} MiB/s")
    return Lab("wardom", 2, len(GUESTS), "--one-home", "--guest-memory", str(options.memory),
               "--dirty", str(dirty_rate(case, options)),
               "--storage-rate", "off" if case == "unlimited" else str(options.link_rate),
               *(f"--migration={key}" for key in keys))


def figures(runs: list[Run]) -> dict[str, Any]:
    """Times are of the runs that moved the guest and left it intact."""
    good = [run for run in runs if run.moved and run.intact]
    found: dict[str, Any] = {"runs": len(runs), "moved": sum(run.moved for run in runs),
                             "intact": sum(run.intact for run in runs)}
    if good:
        found |= {"pause": summary([run.pause_s for run in good]),
                  "standstill": summary([run.standstill_s for run in good]),
                  "whole": summary([run.whole_s for run in good]),
                  "pace_loss_percent": round(
                      100 * statistics.median(run.pace_loss for run in good), 1)}
    return found


def measure(case: str, options: argparse.Namespace) -> dict[str, Any]:
    if case == "queue":
        return migration_queue.memory(options.queued)
    post_copy = case == "post-copy"
    rounds = options.overloaded_rounds if case == "overloaded" else options.rounds
    virsh_timeout_s = options.virsh_timeout if case == "overloaded" else WARDOM_TIMEOUT_S
    runs: Runs = {tool: [] for tool in GUESTS}
    estimates: list[dict[str, object]] = []
    while len(runs["wardom"]) < rounds:
        with lab_for(case, options) as lab:
            pair = Pair(lab)
            intact = True
            while intact and len(runs["wardom"]) < rounds:  # a damaged guest needs a new lab
                estimate: dict[str, object] = {} if post_copy else pair.estimate()
                runs["virsh"].append(pair.migrate("virsh", virsh_timeout_s, post_copy=post_copy))
                runs["wardom"].append(pair.migrate("wardom", WARDOM_TIMEOUT_S, post_copy=post_copy))
                if runs["wardom"][-1].moved and not post_copy:
                    estimates.append({**estimate, "took_s": round(runs["wardom"][-1].whole_s, 3)})
                intact = all(done[-1].intact for done in runs.values())
    return {"dirty_mib_s": dirty_rate(case, options), "estimates": estimates,
            **{tool: figures(done) for tool, done in runs.items()}}


def targets_of(case: str, result: dict[str, Any]) -> dict[str, Any]:
    if case == "queue":
        return {"growth_mib": target(QUEUE_GROWTH_MIB, result["growth_mib"])}
    ours, plain = result["wardom"], result["virsh"]
    found = {"moved": target(ours["runs"], ours["moved"], at_least=True),
             "intact": target(plain["intact"] if case == "post-copy" else ours["runs"],
                              ours["intact"], at_least=True)}
    if "pause" not in ours:
        return found
    pause_ms = 1000 * ours["pause"]["median_s"]
    if case == "post-copy":
        found["pause_ms"] = target(POST_COPY_PAUSE_MS, round(pause_ms))
    elif "pause" in plain:
        found["pause_over_virsh_ms"] = target(
            EXTRA_PAUSE_MS, round(pause_ms - 1000 * plain["pause"]["median_s"]))
        found["whole_time_ratio"] = target(
            WHOLE_TIME_RATIO, round(ours["whole"]["median_s"] / plain["whole"]["median_s"], 2))
    if case == "busy":
        found["pace_loss_percent"] = target(PACE_LOSS_PERCENT, ours["pace_loss_percent"])
    return found


def estimates_target(cases: dict[str, dict[str, Any]]) -> dict[str, Any]:
    """A migration without an estimate counts as a miss; one that is unsure does not count."""
    within = [one["estimate_s"] is not None
              and abs(one["estimate_s"] - one["took_s"]) <= ESTIMATE_ERROR * one["took_s"]
              for result in cases.values() for one in result.get("estimates", [])
              if not one["estimate_unsure"]]
    if not within:
        return {}
    return {"estimates_within_30_percent": target(
        ESTIMATES_WITHIN, round(sum(within) / len(within), 2), at_least=True)}


def migration(options: argparse.Namespace) -> dict[str, Any]:
    """Live migration of idle, busy and overloaded guests: Wardom against plain virsh."""
    if min(options.rounds, options.overloaded_rounds, options.virsh_timeout, options.queued) < 1:
        raise RuntimeError("give --rounds, --overloaded-rounds, --virsh-timeout and --queued of 1 "
                           "or more")
    try:
        cases = {case: measure(case, options) for case in CASES if case in options.cases}
    except errors.LabError as error:
        raise RuntimeError(str(error)) from error
    targets = {f"{case.replace('-', '_')}_{name}": one for case, result in cases.items()
               for name, one in targets_of(case, result).items()} | estimates_target(cases)
    return {"bench": "migration", "memory_mib": options.memory, "link_mib_s": options.link_rate,
            "measures": "pause: seconds that the guest was stopped, by its own clocks; standstill: "
                        "the longest time between two of its disk writes, of 55 ms at rest; whole: "
                        "the command's time; pace: pages that the guest writes a second",
            "cases": cases, "targets": targets}
