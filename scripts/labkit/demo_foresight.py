"""Shows an evacuation on this machine: a fan fails, the guests leave live, the host dies.

Run by `scripts/demo foresight`. The fault is generated in the host's simulated BMC; everything that
Wardom does about it is real.
"""

from __future__ import annotations

import json
import os
import sys
import time
from collections.abc import Callable
from typing import Any

from labkit.demo import LOOK_S, ROOT, SURVIVOR, VICTIM, build, guests, host_state, lab, place
from labkit.demo import say, step, stop

LIMIT_S = 120.0


def wardomctl(*words: str) -> str:
    return lab("exec", SURVIVOR, "wardomctl", *words).rstrip()


def health(host: str) -> dict[str, Any]:
    hosts: list[dict[str, Any]] = json.loads(wardomctl("health", "--json"))["hosts"]
    return next(one for one in hosts if one["name"] == host)


def wait_for(what: str, done: Callable[[], bool]) -> None:
    deadline = time.monotonic() + LIMIT_S
    while not done():
        if time.monotonic() > deadline:
            stop(f"not within {LIMIT_S:g} s: {what}\n{wardomctl('health')}")
        time.sleep(LOOK_S)


class Watcher:
    """Prints a line whenever the host's health or a guest's place changes, and each new finding."""

    def __init__(self) -> None:
        self.began = time.monotonic()
        self.line = ""
        self.told: set[tuple[str, str]] = set()

    def host_is_empty(self) -> bool:
        seen, now = health(VICTIM), guests()
        if any(guest["two_writers"] for guest in now):
            stop("two hosts write to one guest's disk: this must never happen, please report it")
        clock = f"  {time.monotonic() - self.began:6.2f} s"
        for finding in seen["findings"]:
            if (kind := (finding["part"], finding["calls_for"])) not in self.told:
                self.told.add(kind)
                say(f"{clock}  {VICTIM}: {finding['what']}")
        line = f"{VICTIM} {seen['state']:11}  " + "  ".join(
            f"{guest['guest']}@{place(guest)}" for guest in now)
        if line != self.line:
            self.line = line
            say(f"{clock}  {line}")
        return all(guest["counting"] and VICTIM not in guest["running_on"] for guest in now)


def volume_shows_host_empty() -> bool:
    return all(guest["owner"] != VICTIM and guest["state"] == "running"
               for guest in json.loads(wardomctl("guest", "list", "--json")))


def show_outcome(boots: dict[str, object]) -> None:
    say(wardomctl("migration", "list"))
    say()
    restarted = [guest["guest"] for guest in guests() if guest["boot"] != boots[guest["guest"]]]
    if restarted:
        stop(f"these guests were restarted: {', '.join(restarted)}")
    say(f"{VICTIM} is dead, and by their own disks none of the {len(boots)} guests has restarted")


def main() -> None:
    os.chdir(ROOT)
    step(1, "build")
    build("wardom-health")
    step(2, 'a lab of 3 hosts and 4 protected guests, with [health] mode = "act"')
    try:
        lab("up", "--stack", "wardom", "--hosts", "3", "--guests", "4", "--health", "act",
            show=True)
        wait_for(f"{VICTIM} is healthy", lambda: health(VICTIM)["state"] == "healthy")
        say(wardomctl("health"))
        boots = {guest["guest"]: guest["boot"] for guest in guests()}
        step(3, f"a fan of {VICTIM} fails, and its processor gets hot (a generated fault)")
        lab("ail", VICTIM, "fan")
        wait_for(f"{VICTIM} is empty", Watcher().host_is_empty)
        wait_for("the migrations are recorded", volume_shows_host_empty)
        say()
        say(wardomctl("health"))
        step(4, f"{VICTIM} dies")
        lab("cut", VICTIM)
        wait_for(f"{VICTIM} is proved dead", lambda: host_state() == "dead")
        step(5, "what happened")
        show_outcome(boots)
    finally:
        lab("down", check=False)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
