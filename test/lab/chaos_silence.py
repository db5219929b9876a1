"""Compares what the hosts say with the lab's truth, all through a chaos run.

A protected guest that has not counted for a minute is named by a problem on every host that can
know it, and no guest is called running on a host that has stopped.
"""

from __future__ import annotations

import subprocess
import threading
import time

from scenario_support import Cluster

PERIOD_S = 2.0
DOWN_S = 60.0
# A wardomd that has just started takes a start or a stop for normal for 30 s.
UNNAMED_S = 40.0
STOPPED_S = 5.0
# A host that has been frozen itself needs a moment to notice what it has missed.
MISCALLED_S = 6.0


def keep_times(times: dict, keys, now: float) -> dict:
    """Since when each of the keys has been there without a break."""
    return {key: times.get(key, now) for key in keys}


def is_unnamed(status: dict, guest: str, stopped_hosts) -> bool:
    view = next((one for one in status["guests"] if one["name"] == guest), None)
    if view is None or not status["volume_read"] or view["state"] == "paused":
        return False
    if view["wanted"] == "stopped" and view.get("condition") != "down":
        return False
    # Nobody sees the guests of a host that runs without its wardomd or libvirt.
    if view["owner"] not in stopped_hosts and (
            view["state"] == "unknown" or view.get("condition") == "unconfirmed"):
        return False
    return not any(guest in problem["guests"] for problem in status["problems"])


class SilenceWatch(threading.Thread):
    """Samples until it is ended. Hosts are asked only while a guest or a host is down."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(daemon=True)
        self.cluster = cluster
        self.findings: set[str] = set()
        self.checks = 0  # of guests that had been down for DOWN_S
        self.ending = threading.Event()
        self.down, self.stopped, self.unnamed, self.miscalled = {}, {}, {}, {}

    def run(self) -> None:
        try:
            while not self.ending.wait(PERIOD_S):
                self.sample(time.monotonic())
        except Exception as error:  # a watcher that is blind must fail the run
            self.findings.add(f"the watcher of silence failed: {error!r}")
            raise

    def end(self) -> None:
        self.ending.set()
        self.join()

    def statuses(self, hosts: list[str]) -> dict[str, dict]:
        found = {}
        for host in hosts:
            try:
                if status := self.cluster.status(host):
                    found[host] = status
            except subprocess.TimeoutExpired:
                continue  # it was frozen meanwhile
        return found

    def sample(self, now: float) -> None:
        answering = self.cluster.answering()
        idle = [guest for guest, entry in self.cluster.truth().items() if not entry["counting"]]
        self.down = keep_times(self.down, idle, now)
        self.stopped = keep_times(self.stopped, set(self.cluster.host_names) - set(answering), now)
        guests = [one for one, since in self.down.items() if now - since >= DOWN_S - UNNAMED_S]
        hosts = [one for one, since in self.stopped.items() if now - since >= STOPPED_S]
        statuses = self.statuses(answering) if guests or hosts else {}
        self.checks += sum(now - self.down[guest] >= DOWN_S for guest in guests) * len(statuses)
        self.unnamed = keep_times(self.unnamed, [
            (asked, guest) for asked, status in statuses.items() for guest in guests
            if is_unnamed(status, guest, self.stopped)], now)
        self.miscalled = keep_times(self.miscalled, [
            (asked, view["name"], view["owner"]) for asked, status in statuses.items()
            for view in status["guests"]
            if view["owner"] in hosts and view["state"] == "running"], now)
        self.findings |= {f"{guest} is down, and no problem on {asked} names it"
                          for (asked, guest), since in self.unnamed.items()
                          if now - since >= UNNAMED_S}
        self.findings |= {f"{asked} calls {guest} running on {owner}, which has stopped"
                          for (asked, guest, owner), since in self.miscalled.items()
                          if now - since >= MISCALLED_S}
