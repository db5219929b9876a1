"""wardomd's memory while the migrations of all its guests wait for a time window."""

from __future__ import annotations

import json
import time
from typing import Any

from .lab import Lab, process_cost, tell

REST_S = 5.0  # what starting and protecting caused is over
QUEUED_S = 10
HOUR_S = 3600


def later_window() -> str:
    """It opens in two to three hours. The hosts have this machine's time zone."""
    opens, closes = (time.localtime(time.time() + hours * HOUR_S).tm_hour for hours in (3, 5))
    return f"{opens:02}:00-{closes:02}:00"


def memory(guests: int) -> dict[str, Any]:
    tell(f"queue: {guests} guests on one host")
    with Lab("wardom", 2, guests, "--one-home", "--slow-guests", "--profile", "default",
             f'--migration=windows=["{later_window()}"]') as lab:
        pids = {host["name"]: host["services"]["wardomd"]["pid"] for host in lab.hosts()}
        time.sleep(REST_S)
        rest = {host: process_cost(pid)[1] for host, pid in pids.items()}
        lab.run("exec", "n1", "wardomctl", "guest", "migrate", "--all", "n2", "--detach",
                "--in-window", "--timeout", "6h")
        most = dict(rest)
        for _ in range(QUEUED_S):
            listed = json.loads(lab.run("exec", "n1", "wardomctl", "migration", "list", "--json"))
            queued = sum(one["state"] == "queued" for one in listed["migrations"])
            if queued != guests:
                raise RuntimeError(f"{queued} migrations are queued instead of {guests}")
            most = {host: max(most[host], process_cost(pid)[1]) for host, pid in pids.items()}
            time.sleep(1)
    return {"queued": guests, "growth_mib": round(max(most[host] - rest[host] for host in pids), 1),
            "rss_mib": {host: {"rest": round(rest[host], 1), "queued": round(most[host], 1)}
                        for host in pids}}
