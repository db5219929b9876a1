"""What an open console costs, and how soon a large site's page can be used."""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import time
from pathlib import Path
from typing import Any

from labkit import console as cockpit
from labkit import layout

from .lab import Lab, process_cost, summary, tell

TARGETS = "installed bench-domain-view"
# wardomd stops reading the site 10 s after the last request, at the end of a look.
REST_S = 16.0
# As libha/features/status/live_views.hpp and domain_view.hpp have them.
RENDERINGS_PER_S = 2.5
WHOLE_REPLIES_PER_S = 0.5
PEOPLE = 5
# Milliseconds since the console's frame began to load, once the new page has the text.
HAS_TEXT = """
return !window.labOld && document.body?.textContent.includes(arguments[0]) && performance.now()
"""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--hosts", type=int, default=2000, help="of the site; three are real")
    parser.add_argument("--guests", type=int, default=20000)
    parser.add_argument("--seconds", type=int, default=40, help="of each measurement of CPU")
    parser.add_argument("--loads", type=int, default=3, help="of the page, cold and warm")
    parser.add_argument("--domain-hosts", type=int, default=128,
                        help="of the simulated domain, with 1,300 guests per 128; 0: none")


def core_percent(pids: dict[str, int], seconds: int) -> dict[str, float]:
    before = {name: process_cost(pid)[0] for name, pid in pids.items()}
    time.sleep(seconds)
    return {name: round(100 * (process_cost(pid)[0] - before[name]) / seconds, 2)
            for name, pid in pids.items()}


def load_site(browser: Any, domains: int) -> float:
    """Seconds from the loading of the console to a page with all domains, within 0.1 s."""
    browser.script("window.labOld = true; history.replaceState(null, '', '#/site'); "
                   "location.reload()")
    return float(browser.wait("site page",
                              lambda: browser.script(HAS_TEXT, f"Domains{domains}"))) / 1000


def large_domain(record: layout.Lab, hosts: int) -> dict[str, Any]:
    tell(f"a simulated domain of {hosts} hosts")
    figures: dict[str, Any] = json.loads(subprocess.run(
        [str(Path(record.wardom_bin) / "bench-domain-view"), str(hosts), str(hosts * 1300 // 128)],
        check=True, stdout=subprocess.PIPE).stdout)
    each_second_ms = (RENDERINGS_PER_S * figures["rendering_ms"]
                      + PEOPLE * WHOLE_REPLIES_PER_S * figures["whole_reply_ms"])
    return {**figures, "people": PEOPLE, "core_percent": round(each_second_ms / 10, 2)}


def console(options: argparse.Namespace) -> dict[str, Any]:
    """A large site's page in Chromium: seconds until it is usable, and wardomd's CPU under it."""
    from labkit import ghosts
    from labkit.browser import Browser  # needs Selenium, which no other benchmark does
    if not os.environ.get("WARDOM_CONSOLE"):
        subprocess.run([str(Path(__file__).parents[1] / "build-console")], check=True, stdout=2)
    tell(f"a site of {options.hosts} hosts and {options.guests} guests")
    # No real guest: one ghost has a damaged table, so nothing can be protected in this site.
    with Lab("wardom", 3, 0, "--ghost-hosts", str(options.hosts),
             "--ghost-guests", str(options.guests)) as lab:
        record = layout.load(lab.name)
        domains = ghosts.domain_count(record) + 1
        pids = {name: lab.hosts()[0]["services"][name]["pid"] for name in ("wardomd", "keeper")}
        cockpit.start(record, record.hosts[0])
        cpu = {"no_console": core_percent(pids, options.seconds)}
        loads: dict[str, list[float]] = {"cold": [], "warm": []}
        with Browser(record) as browser:
            browser.log_in(record.hosts[0], "viewer1", "/domain")
            for _ in range(options.loads):
                browser.go("/domain")
                time.sleep(REST_S)
                for times in loads.values():
                    times.append(load_site(browser, domains))
            for page in ("site", "domain"):
                browser.go(f"/{page}")
                time.sleep(REST_S)
                cpu[f"{page}_page"] = core_percent(pids, options.seconds)
    return {"bench": "console", "hosts": options.hosts, "guests": options.guests,
            "measures": "seconds from the loading of the console to the whole site page; cold: "
                        "wardomd has to read the whole state volume first",
            "site_page": {kind: summary(times) for kind, times in loads.items()},
            "core_percent": cpu,
            "large_domain": options.domain_hosts and large_domain(record, options.domain_hosts)}
