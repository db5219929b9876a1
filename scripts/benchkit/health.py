"""`scripts/bench health`: joins its parts, each of which has a file of its own."""

from __future__ import annotations

import argparse
import os
import pathlib
from collections.abc import Callable
from typing import Any

from . import health_cost, health_disks, health_history, health_noise, health_samples
from .lab import ROOT, tell

TARGETS = "installed bench-health-noise bench-health-history"
PARTS = ("disks", "samples", "noise", "cost", "history")


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--histories", help="drives' histories, as `wardom-predict train` reads")
    parser.add_argument("--samples", type=pathlib.Path,
                        help="a directory with archives of smartctl, Redfish and sysfs output")
    parser.add_argument("--only", choices=PARTS, action="append", help="may be repeated")


def health(options: argparse.Namespace) -> dict[str, Any]:
    """The disk model's accuracy, false evacuations, and the cost of collector and history."""
    programs = pathlib.Path(os.environ.get("WARDOM_BIN", ROOT / "build/release/bin"))
    parts: dict[str, Callable[[], dict[str, Any]]] = {
        "disks": lambda: health_disks.measure(options.histories),
        "samples": lambda: health_samples.measure(programs, options.samples),
        "noise": lambda: health_noise.measure(programs),
        "cost": lambda: health_cost.measure(programs),
        "history": lambda: health_history.measure(programs)}
    result: dict[str, Any] = {"bench": "health"}
    for name in options.only or PARTS:
        tell(f"health: {name}")
        result[name] = parts[name]()
    return result
