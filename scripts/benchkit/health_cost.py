"""What wardom-health costs with many guests, at its default intervals.

The guests are those of libvirt's test driver, which runs inside the collector: its memory counts,
but no call crosses a socket, and it gives few statistics. The kernel's files are this machine's.
"""

from __future__ import annotations

import importlib
import pathlib
import sys
import tempfile
import time
from typing import Any

from .lab import process_cost

ROOT = pathlib.Path(__file__).resolve().parents[2]
PERCENT_OF_A_CORE, RSS_MIB = 1.0, 40.0  # at most


def measure(programs: pathlib.Path, guests: int = 100, seconds: float = 120.0) -> dict[str, Any]:
    """`programs` is the directory of wardom-health. The start is left out of the time."""
    sys.path.append(str(ROOT / "test/support"))
    health_host = importlib.import_module("health_host")
    with tempfile.TemporaryDirectory() as folder:
        host = health_host.HealthHost(str(programs / "wardom-health"), folder, guests=guests)
        for name in ("sys", "proc"):  # not dev/: this machine's BMC is left alone
            (host.path / "root" / name).rmdir()
            (host.path / "root" / name).symlink_to(f"/{name}")
        try:
            host.serve()
            host.start()
            host.report("all guests", lambda report: len(report["guests"]) == guests)
            began, (cpu_before, _) = time.monotonic(), process_cost(host.process.pid)
            rss_mib = 0.0
            while True:
                last = host.report("the next round")
                cpu, rss = process_cost(host.process.pid)
                rss_mib = max(rss_mib, rss)
                if (took := time.monotonic() - began) >= seconds:
                    break
        finally:
            host.close()
    percent = 100 * (cpu - cpu_before) / took
    return {
        "guests": guests,
        "guests_are": "libvirt's test driver",
        "sources_read": [one["name"] for one in last["sources"] if one["state"] == "ok"],
        "seconds": round(took),
        "percent_of_a_core": round(percent, 3),
        "rss_mib": round(rss_mib, 1),
        "aim": {"percent_of_a_core": PERCENT_OF_A_CORE, "rss_mib": RSS_MIB},
        "met": percent <= PERCENT_OF_A_CORE and rss_mib <= RSS_MIB,
    }
