"""Watches a lab all through a chaos run: who runs which guest, what the disks saw, what the daemons
said. Two runners or two writers end the run at that moment."""

from __future__ import annotations

import contextlib
import json
import re
import threading
import time
from pathlib import Path

from chaos_judge import Qemu, Stop, Word
from scenario_support import Cluster, run, views

from labkit import procs

PERIOD_S = 0.15
# A sample that comes later than this is told: the machine was busy, and so were the daemons.
LATE_S = 0.5
LOGS = ("wardomd", "keeper", "libvirtd")
# Where own faults alone are made, a guest that stands still for so long was harmed.
STILL_MS = 5000
LOADING_SLICES = 50


def data_version(text: str) -> int | None:
    """The newest image of a guest's data disk that a text names (chaos_operations.py)."""
    return max(map(int, re.findall(r"-data(\d+)", text)), default=None)


def has_run(pid: int) -> bool:
    """Loading a migration's state schedules a QEMU's processors only a few times."""
    slices = 0
    with contextlib.suppress(OSError):
        for thread in Path(f"/proc/{pid}/task").iterdir():
            if "CPU" in (thread / "comm").read_text():
                slices += int((thread / "schedstat").read_text().split()[2])
    return slices > LOADING_SLICES


class Tail:
    """The lines that were added to a file since the last look."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.offset = 0
        self.rest = b""

    def read(self) -> list[str]:
        try:
            with self.path.open("rb") as file:
                file.seek(self.offset)
                data = file.read()
        except FileNotFoundError:
            return []
        self.offset += len(data)
        *lines, self.rest = (self.rest + data).split(b"\n")
        return [line.decode(errors="replace") for line in lines]


class Watch(threading.Thread):
    """Samples until it is ended; `violated` is set with `violation`, what was seen."""

    def __init__(self, cluster: Cluster, guests_never_stop: bool) -> None:
        super().__init__(daemon=True)
        self.lab = cluster.record
        self.guests_never_stop = guests_never_stop
        self.flight = Tail(self.lab.flight_log)
        self.logs = {(host.name, service): Tail(cluster.log_path(host.name, service))
                     for host in self.lab.hosts for service in LOGS}
        self.began_ms = run.now_ms()
        self.events: list[dict] = []
        self.words: list[Word] = []
        self.stops: list[Stop] = []
        self.qemus: list[Qemu] = []
        self.running: dict[str, set[tuple[str, int]]] = {}
        self.samples = 0
        self.latest_s = 0.0
        self.violation: str | None = None
        self.violated = threading.Event()
        self.ending = threading.Event()

    def run(self) -> None:
        last = time.monotonic()
        try:
            while not self.ending.is_set():
                self.sample()
                self.samples += 1
                now = time.monotonic()
                self.latest_s = max(self.latest_s, now - last)
                last = now
                self.ending.wait(PERIOD_S)
        except Exception as error:  # a watcher that is blind must end the run
            self.violate(f"the watcher failed: {error!r}")
            raise

    def end(self) -> None:
        self.ending.set()
        self.join()

    def violate(self, text: str) -> None:
        if self.violation is None:
            self.violation = text
        self.violated.set()

    def sample(self) -> None:
        t_ms = run.now_ms()
        self.look_at_processes(t_ms)
        for line in self.flight.read():
            event = json.loads(line)
            if event["t_ms"] >= self.began_ms:
                self.events.append(event)
                self.look_at_event(event)
        for (host, service), tail in self.logs.items():
            self.words += [Word(t_ms, host, service, line) for line in tail.read()]

    def look_at_processes(self, t_ms: int) -> None:
        for guest, found in views.qemu_processes(self.lab).items():
            started = [(host, pid) for host, pid, incoming in found if not incoming]
            # One scan takes a while: two count only if both live at the same moment.
            if len(started) > 1 and all(procs.lives(pid) for _, pid in started):
                self.violate(f"two runners of {guest}: {started}")
            now = {(host, pid) for host, pid, _ in found}
            # A guest that has arrived is a runner too, once it has run there.
            arrived = [(host, pid) for host, pid, incoming in found
                       if incoming and (host, pid) in self.running.get(guest, ())]
            for booted in set(started) - self.running.get(guest, set()):
                for other in arrived:
                    if has_run(other[1]) and procs.lives(other[1]) and procs.lives(booted[1]):
                        self.violate(f"two runners of {guest}: {[other, booted]}")
            for host, pid in sorted(self.running.get(guest, set()) - now):
                self.stops.append(Stop(t_ms, guest, host, pid))
                if self.guests_never_stop:
                    self.violate(f"{guest} stopped on {host}")
            self.qemus += [
                Qemu(t_ms, guest, host, pid, incoming, data_version(" ".join(views.arguments(pid))))
                for host, pid, incoming in found if (host, pid) not in self.running.get(guest, ())]
            self.running[guest] = now

    def hosts_by_age(self, guest: str) -> list[str]:
        """Those with a QEMU of it, the oldest first."""
        return [one.host for one in self.qemus
                if (one.host, one.pid) in self.running.get(guest, ())]

    def has_been_on(self, guest: str, host: str, since_ms: int) -> bool:
        return host in self.hosts_by_age(guest) or any(
            (stop.guest, stop.host) == (guest, host) and stop.t_ms >= since_ms for stop in self.stops)

    def has_booted(self, guest: str, since_ms: int) -> bool:
        return any(one.guest == guest and not one.incoming and one.t_ms >= since_ms
                   for one in self.qemus)

    def look_at_event(self, event: dict) -> None:
        if event["event"] == "two writers":
            self.violate(f"two writers of {event['guest']}: {event}")
        if self.guests_never_stop and event["event"] == "boot changed":
            self.violate(f"{event['guest']} started anew: {event}")
        if self.guests_never_stop and event["event"] == "resumed" and event["gap_ms"] > STILL_MS:
            self.violate(f"{event['guest']} stood still: {event}")
