"""A generated year of history through the real store: its size, and the time of a query."""

from __future__ import annotations

import json
import pathlib
import statistics
import subprocess
import tempfile
import time

MIB = 1024 * 1024
DAY_S = 24 * 3600
MOST_MIB, MOST_QUERY_S = 512, 0.2  # what has to be reached


def query_seconds(command: list[str]) -> float:
    """The median of five runs, with the start of the program."""
    runs = []
    for _ in range(5):
        began = time.perf_counter()
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        runs.append(time.perf_counter() - began)
    return round(statistics.median(runs), 4)


def measure(programs: pathlib.Path, days: int = 365, series: int = 200, guests: int = 100) -> dict:
    """`programs` is the folder of wardomctl and bench-health-history."""
    with tempfile.TemporaryDirectory(prefix="wardom-history-") as folder:
        sizes = [str(count) for count in (days, series, guests)]
        generate = [str(programs / "bench-health-history"), folder, *sizes]
        last_day = json.loads(subprocess.run(generate, check=True, stdout=subprocess.PIPE).stdout)
        size_mib = sum(file.stat().st_size for file in pathlib.Path(folder).iterdir()) / MIB
        history = [str(programs / "wardomctl"), "history", "--file", f"{folder}/history.db"]
        whole = ["--since", f"{days}d"]
        queries = {
            "host_series": query_seconds([*history, "n1", "Sensor 1", *whole]),
            "guest_series": query_seconds([*history, "g1", "cpu", *whole]),
            "host_listing": query_seconds([*history, "n1", *whole]),
            "hourly_export": query_seconds(
                [*history, "n1", "Sensor 1", *whole, "--step", "1h", "--csv"]),
        }
    return {
        "generated": {"days": days, "series": series, "guests": guests},
        "size_mib": round(size_mib, 1),
        "query_s": queries,
        "written_mib_per_day": round(last_day["bytes_written"] / MIB, 1),
        "cpu_percent": round(100 * last_day["cpu_s"] / DAY_S, 4),
        "reached": size_mib <= MOST_MIB and max(queries.values()) <= MOST_QUERY_S,
    }
