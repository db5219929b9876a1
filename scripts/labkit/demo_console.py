"""Keeps a lab up with the console on loopback, and lets a person cut hosts and watch.

Run by `scripts/demo --console`.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from types import FrameType

from labkit import console, errors, layout, run, users
from labkit.console_forward import Forwarder
from labkit.demo import LAB_NAME, ROOT, build, guests, lab, paint, place, say, step, stop

UP = ("up", "--stack", "wardom", "--hosts", "3", "--guests", "6", "--health", "advise",
      "--balance", "advise")
LIMIT_S = 120.0
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
# Each command that takes a host: the lab's words around the host, and what it does.
ACTIONS = {"cut": (("cut",), (), "cut its power"),
           "on": (("power",), ("on",), "switch it on again"),
           "fail": (("ail",), ("fan",), "stop one of its fans"),
           "mend": (("ail",), ("fan", "clear"), "mend the fan")}
HELP = "\n".join([*(f"  {name + ' HOST':10} {what}" for name, (_, _, what) in ACTIONS.items()),
                  "  guests     where they run, by their own disks",
                  "  quit       remove the lab; also Ctrl-C or Ctrl-D"])


def build_all() -> None:
    build("wardom-health")
    if not os.environ.get("WARDOM_CONSOLE") and subprocess.call(ROOT / "scripts/build-console"):
        stop("`scripts/build-console` failed")


def is_settled(state_of_n3: str) -> bool:
    status = json.loads(lab("exec", "n1", "wardomctl", "status", "--json"))
    alive = [host["name"] for host in status["hosts"] if host["state"] == "alive"]
    return status["hosts"][2]["state"] == state_of_n3 and all(
        guest["state"] == "running" and guest["owner"] in alive for guest in status["guests"])


def migrates(guest: str, host: str) -> bool:
    return subprocess.run([ROOT / "scripts/lab", "--name", LAB_NAME, "exec", "n1", "wardomctl",
                           "guest", "migrate", guest, host], stdin=subprocess.DEVNULL,
                          capture_output=True, check=False).returncode == 0


def make_history() -> None:
    """One recovery and one migration, so that their pages have something to show."""
    lab("cut", "n3")
    run.wait_for("recovery of n3's guests", lambda: is_settled("dead"), LIMIT_S, poll_s=0.2)
    lab("power", "n3", "on")
    run.wait_for("return of n3", lambda: is_settled("alive"), LIMIT_S, poll_s=0.2)
    # A host that has just booted takes guests only once it has its lease.
    run.wait_for("migration of g3 to n3", lambda: migrates("g3", "n3"), LIMIT_S, poll_s=0.5)


def show_access(record: layout.Lab) -> None:
    first, *others = [Forwarder(record, host) for host in record.hosts]
    console.start(record, first.host)
    say(f"\n  {paint('1', first.address)}   served by {first.host.name}\n")
    say(f"  users     {', '.join(name for name, group in users.USERS.items() if group)}")
    say(f"  password  {console.password(record)}")
    say(f"\nA console dies with its host. If you cut {first.host.name}, go on at")
    for other in others:
        say(f"  {other.address}   served by {other.host.name}")
    say(f"\n{HELP}\n")


def obey(words: list[str], hosts: list[str]) -> None:
    if words == ["guests"]:
        say("  ".join(f"{guest['guest']}@{place(guest)}" for guest in guests()))
    elif words[0] not in ACTIONS:
        say(HELP if words[0] in ("help", "?") else f"no such command {words[0]!r}:\n{HELP}")
    elif len(words) != 2 or words[1] not in hosts:
        say(f"`{words[0]}` takes one host of {', '.join(hosts)}, as in `{words[0]} n2`")
    else:
        before, after, _ = ACTIONS[words[0]]
        lab(*before, words[1], *after, check=False, show=True)


def converse(hosts: list[str]) -> None:
    """The end of a terminal's input ends the demo; without a terminal only a signal does."""
    on_terminal = sys.stdin is not None and sys.stdin.isatty()
    while sys.stdin:
        if on_terminal:
            print("demo> ", end="", flush=True)
        line = sys.stdin.buffer.readline().decode(errors="replace")
        if not line:
            break
        if line.split() in (["quit"], ["exit"]):
            return
        if line.split():
            obey(line.split(), hosts)
    if not on_terminal:
        say(f"Up until Ctrl-C or `kill {os.getpid()}`. From another shell: "
            f"`scripts/lab --name {LAB_NAME} cut n2`")
        while True:
            signal.pause()


def ignore_signals() -> None:
    for number in SIGNALS:
        signal.signal(number, signal.SIG_IGN)


def end(number: int, _: FrameType | None) -> None:
    ignore_signals()
    sys.exit(128 + number)


def main() -> None:
    os.chdir(ROOT)
    for number in SIGNALS:
        signal.signal(number, end)
    step(1, "build")
    build_all()
    try:
        step(2, "a lab of 3 hosts and 6 protected guests, with health and balancing")
        lab(*UP, show=True)
        step(3, "some history: n3 loses power and returns, g3 migrates back")
        make_history()
        step(4, "the console")
        record = layout.load(LAB_NAME)
        show_access(record)
        converse([host.name for host in record.hosts])
        say()
        step(5, "the lab is removed")
    except errors.LabError as error:
        stop(str(error))
    finally:
        ignore_signals()
        lab("down", check=False)


if __name__ == "__main__":
    main()
