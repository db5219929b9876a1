"""One live migration by Wardom or by plain virsh, as its guest and its disk see it."""

from __future__ import annotations

import json
import subprocess
import time
from dataclasses import dataclass

from labkit import errors, host as hosts, layout, migrations, views
from labkit.watched import Watched

from .lab import Lab, tell

# Two equal guests in one lab: Wardom protects the first, and has nothing to do with the second.
GUESTS = {"wardom": "g1", "virsh": "g2"}
COMMAND_MARGIN_S = 60.0
BEFORE_S = 0.2  # the disk is watched from so long before the command
POST_COPY = {"wardom": ("--mode", "post-copy"),
             "virsh": ("--postcopy", "--postcopy-after-precopy")}


@dataclass(frozen=True)
class Run:
    moved: bool
    intact: bool
    whole_s: float
    pause_s: float       # the guest was stopped, by its own clocks
    standstill_s: float  # the longest time between two of its writes
    pace_loss: float     # of its rate of writing memory, against that just afterwards


class Pair:
    """The two guests of a lab of two hosts."""

    def __init__(self, lab: Lab) -> None:
        self.record = layout.load(lab.name)
        lab.run("exec", "n1", "wardomctl", "guest", "unprotect", GUESTS["virsh"])
        for guest in GUESTS.values():
            migrations.settled(self.record, guest, seconds=migrations.SECONDS_FOR_A_PAUSE + 1)

    def way(self, guest: str) -> tuple[layout.Host, str]:
        """Where it runs, and the name of the other host."""
        running = [host for host, _, _ in views.qemu_processes(self.record)[guest]]
        if len(running) != 1:
            raise RuntimeError(f"{guest} has a QEMU on {running}")
        return self.record.host(running[0]), "n2" if running[0] == "n1" else "n1"

    def estimate(self) -> dict[str, object]:
        source, target = self.way(GUESTS["wardom"])
        done = hosts.execute(self.record, source, [
            "wardomctl", "guest", "migrate", GUESTS["wardom"], target, "--dry-run", "--json"],
            check=False)
        if done.returncode != 0:
            tell(f"no estimate: {done.stderr.strip()}")
            return {"estimate_s": None, "estimate_unsure": None}
        plan = json.loads(done.stdout)
        return {key: plan[key] for key in ("estimate_s", "estimate_unsure")}

    def command(self, tool: str, way: tuple[layout.Host, str], timeout_s: int,
                post_copy: bool) -> subprocess.CompletedProcess[str]:
        source, target = way
        options = POST_COPY[tool] if post_copy else ()
        if tool == "virsh":
            return migrations.virsh_migrate(self.record, GUESTS[tool], source.name, target,
                                            *options, timeout_s=timeout_s)
        return hosts.execute(self.record, source, [
            "wardomctl", "guest", "migrate", GUESTS[tool], target, *options, "--timeout",
            f"{timeout_s}s"], limit_s=timeout_s + COMMAND_MARGIN_S, check=False)

    def migrate(self, tool: str, timeout_s: int, *, post_copy: bool = False) -> Run:
        guest = GUESTS[tool]
        source, target = self.way(guest)
        with Watched(self.record.guest_disk(guest)) as watched:
            time.sleep(BEFORE_S)
            before, began = migrations.report(self.record, guest), time.monotonic()
            done = self.command(tool, (source, target), timeout_s, post_copy)
            at_end, ended = migrations.report(self.record, guest), time.monotonic()
            try:
                after = migrations.settled(self.record, guest,
                                           seconds=migrations.SECONDS_FOR_A_PAUSE)
            except errors.LabError as crashed:
                tell(f"{tool}: {crashed}")
                return Run(done.returncode == 0, False, ended - began, 0, 0, 1)
            rest_pace = (after.pages_written - at_end.pages_written) / (time.monotonic() - ended)
        if second := watched.second_writer():
            raise RuntimeError(f"{tool}: {guest}: {second}")
        pace = (at_end.pages_written - before.pages_written) / (ended - began)
        run = Run(moved=done.returncode == 0 and self.way(guest)[0].name == target,
                  intact=after.damaged == 0 and len(watched.boots()) == 1,
                  whole_s=ended - began, pause_s=(after.paused_ms - before.paused_ms) / 1000,
                  standstill_s=watched.longest_still_s(),
                  pace_loss=1 - pace / rest_pace if rest_pace else 0)
        tell(f"{tool}: {'moved' if run.moved else 'NOT MOVED'} in {run.whole_s:.2f} s, pause "
             f"{run.pause_s * 1000:.0f} ms{'' if run.intact else ', DAMAGED'}"
             + ("" if run.moved else f": {done.stderr.strip()[-300:]}"))
        return run
