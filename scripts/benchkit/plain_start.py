"""What libvirt alone takes to start guests: the part of a recovery that is not Wardom's."""

from __future__ import annotations

import time

from .lab import (
    RECOVERY_LIMIT_S,
    RECOVERY_LOOK_S,
    Lab,
    all_count,
    cut_host,
    guests_by_host,
    wait_until,
)

HOOKS = "/etc/libvirt/hooks/qemu.d"
# Every virsh has connected by then, so that only the start itself is timed.
LEAD_S = 1.5


def plain_start_times(lab: Lab, guests: set[str], at_a_time: int = 0) -> list[float]:
    """Ends the guests, and starts them where they are, without Wardom's hook: so many at a time on
    each host, or else all together.

    Seconds from the request to each one's first write."""
    places = {
        host: sorted(here & guests) for host, here in guests_by_host(lab).items() if here & guests
    }
    for host, names in places.items():
        ends = "; ".join(f"destroy {name}" for name in names)
        lab.run("exec", host, "sh", "-c", f"mv {HOOKS}/wardom /run/wardom-hook; virsh '{ends}'")
    asked = time.time() + LEAD_S * len(places)
    wait = f"python3 -c 'import time; time.sleep(max(0, {asked} - time.time()))'"
    for host, names in places.items():
        lanes = min(at_a_time or len(names), len(names))
        orders = ["; ".join(f"start {name}" for name in names[at::lanes]) for at in range(lanes)]
        starts = " ".join(f"({wait}; echo '{order}') | virsh &" for order in orders)
        lab.run("exec", host, "sh", "-c", f"({starts}) >/dev/null 2>&1")

    def first_writes() -> dict[str, float]:
        return {
            event["guest"]: event["t_ms"] / 1000 - asked
            for event in lab.events()
            if event["event"] == "boot changed" and event["t_ms"] >= asked * 1000
        }

    time.sleep(asked - time.time() + RECOVERY_LOOK_S)  # a look would slow the start down
    wait_until(
        "plain starts",
        RECOVERY_LIMIT_S + len(guests),
        lambda: guests <= first_writes().keys(),
        look_s=RECOVERY_LOOK_S,
    )
    for host in places:
        lab.run("exec", host, "mv", "/run/wardom-hook", f"{HOOKS}/wardom")
    return list(first_writes().values())


def cut_and_plain_start(lab: Lab) -> tuple[float, float]:
    """Seconds for the recovery of the host with the most guests, and for their plain start."""
    by_host = guests_by_host(lab)
    victim = max(sorted(by_host), key=lambda host: len(by_host[host]))
    times = max(cut_host(lab, victim)), max(plain_start_times(lab, by_host[victim]))
    wait_until("all guests counting", RECOVERY_LIMIT_S, lambda: all_count(lab))
    return times
