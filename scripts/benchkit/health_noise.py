"""What the judge makes of generated healthy hosts, and how soon it finds generated faults."""

from __future__ import annotations

import json
import pathlib
import statistics
import subprocess
from typing import Any

PROGRAM = "bench-health-noise"  # the build target, too
DAYS = 365


def spread(seconds: list[float]) -> dict[str, float] | None:
    if not seconds:
        return None
    return {"least": min(seconds), "median": statistics.median(seconds), "most": max(seconds)}


def of_fault(runs: list[dict[str, float] | None]) -> dict[str, Any]:
    found = [run for run in runs if run is not None]
    return {"hosts": len(runs), "evacuated": len(found),
            "evacuated_after_s": spread([run["after_s"] for run in found]),
            "lead_before_limit_s": spread([run["lead_s"] for run in found if "lead_s" in run])}


def measure(programs: pathlib.Path, host_years: int = 30, faults: int = 40,
            seed: int = 1) -> dict[str, Any]:
    """`programs` is the directory of bench-health-noise. Each host lives for a year."""
    done = subprocess.run(
        [str(programs / PROGRAM), str(seed), str(host_years), str(DAYS), str(faults)],
        text=True, capture_output=True, check=False)
    if done.returncode not in (0, 1):  # 1: the figures show what went wrong
        raise RuntimeError(f"{PROGRAM} ended with {done.returncode}: {done.stderr}")
    result = json.loads(done.stdout)
    healthy = result["healthy"]
    return {
        "generated": True,
        "intervals": "default",
        "host_years": host_years,
        "evacuations": healthy["evacuating"]["times"],
        "evacuations_aim": 0,
        "evacuated_for": done.stderr.splitlines(),
        "per_host_year": {
            state: {"times": round(healthy[state]["times"] / host_years, 1),
                    "hours": round(healthy[state]["seconds"] / 3600 / host_years, 1),
                    "by_rule": {rule: round(times / host_years, 1)
                                for rule, times in healthy[state]["rules"].items()}}
            for state in ("quarantined", "watch")},
        "generated_faults": {name: of_fault(runs) for name, runs in result["faults"].items()},
    }
