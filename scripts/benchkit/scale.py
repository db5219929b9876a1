"""The same faults in simulated sites of 1 to 250 detection domains on one state volume."""

from __future__ import annotations

import argparse

from .figures import new_plot, save_plot, write_between
from .lab import ROOT, printed_by, tell

DOC = ROOT / "docs/performance.md"
PLOT = ROOT / "docs/scale.svg"
# Domains, and how many sites of so many: small ones have few hosts to lose in each.
DEFAULT_LEASE_S = 42  # D and L_late
SITES = ((1, 40), (5, 8), (25, 2), (100, 1), (250, 1))


def run_site(domains: int, rounds: int) -> dict:
    tell(f"{domains} domains of 8 hosts, {rounds} times")
    return printed_by(f"the site of {domains} domains is not well", "wardom-sim-scale",
                      "--domains", str(domains), "--rounds", str(rounds))


def median(site: dict, loss: str, what: str) -> float | None:
    return site[loss][what].get("median_s")


def cell(value: float | None, form: str) -> str:
    return "" if value is None else format(value, form)


def table(sites: list[dict]) -> str:
    """As Markdown; every figure a median in seconds but for the first ones."""
    heads = ("domains", "hosts", "guests", "reads/s", "writes/s", "KiB per host",
             "power cut: decided", "guests back", "rack: guests back", "row: guests back", "domain: guests back")
    rows = [[str(site["domains"]), f"{site['hosts']:,}", f"{site['guests']:,}",
             f"{site['volume_at_rest']['reads_per_s']:,.0f}",
             f"{site['volume_at_rest']['writes_per_s']:,.0f}", f"{site['heap_per_host_kib']:.0f}",
             cell(median(site, "one_host_after_another", "decision"), ".2f"),
             cell(median(site, "one_host_after_another", "all_guests"), ".2f"),
             *(cell(median(site, loss, "all_guests"), ".1f")
               for loss in ("rack", "row", "whole_domain"))] for site in sites]
    widths = [max(len(row[i]) for row in [heads, *rows]) for i in range(len(heads))]
    lines = ["| " + " | ".join(text.rjust(width) for text, width in zip(row, widths)) + " |"
             for row in [heads, *rows]]
    rule = "|" + "|".join("-" * (width + 1) + ":" for width in widths) + "|"
    return "\n".join([lines[0], rule, *lines[1:]]) + "\n"


def plot(sites: list[dict]) -> None:
    hosts = [site["hosts"] for site in sites]
    figure, (times, load) = new_plot()
    for loss, name in (("one_host_after_another", "power cut, BMC alive"),
                       ("rack", "rack without power"), ("row", "row without power"),
                       ("whole_domain", "whole domain without power")):
        points = [(n, value) for n, site in zip(hosts, sites)
                  if (value := median(site, loss, "all_guests")) is not None]
        times.plot(*zip(*points), marker="o", label=name)
    times.set(title="Until all guests run again", ylabel="s", ylim=(0, 32))
    for kind in ("reads", "writes"):
        load.plot(hosts, [site["volume_at_rest"][f"{kind}_per_s"] for site in sites], marker="o",
                  label=kind)
    load.set(title="State volume at rest", ylabel="requests/s", yscale="log")
    for axes in (times, load):
        axes.set(xlabel="hosts", xscale="log")
        axes.set_xticks(hosts, [f"{n:,}" for n in hosts], minor=False)
        axes.set_xticks([], minor=True)
        axes.grid(True, which="major", alpha=0.3)
        axes.legend(fontsize="small", frameon=False)
    save_plot(figure, PLOT)


def write(sites: list[dict]) -> None:
    write_between(DOC, "scale", table(sites))
    plot(sites)


def scale(options: argparse.Namespace) -> dict:
    """The same faults in simulated sites of 8 to 2,000 hosts. Needs no lab, and some 10 minutes."""
    sites = [run_site(domains, rounds) for domains, rounds in SITES if domains <= options.most]
    if options.write:
        write(sites)
    decided = [median(site, "one_host_after_another", "decision") for site in sites]
    takeover = median(sites[0], "domain_switched_off_with_defaults", "all_guests")
    return {"bench": "scale", "profile": "fast",
            "measures": "simulated seconds from a loss of power to the verdict on the host, and "
                        "until the last of its guests runs elsewhere",
            "sites": sites,
            "takeover_over_lease": round(takeover / DEFAULT_LEASE_S, 3),
            "decision_spread": round(max(decided) / min(decided), 3)}
