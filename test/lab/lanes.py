#!/usr/bin/python3
"""Runs the lab's tests in lanes: each test class in a process and a lab of its own, so many at a time.

    test/lab/lanes.py [--lanes N] [--slow | --ci] [--second-try FILE] [MODULE[.CLASS[.TEST]]...]

Default: every test but the slow ones: those in slow_*.py, and those marked @slow. --slow runs only
these. --ci runs only the classes of ci.txt, without their slow tests. What is named runs, slow or not.

Two classes run at a time, and up to N (default: 4) while the processors have room for them.

A class's output is printed whole when it has ended. The last lines are unittest's, over all classes:
"Ran N tests in S s" and "OK" or "FAILED (failures=N, ...)".

--second-try: others may load the machine, so up to three failed tests are run once more, and are
listed in FILE if they pass then. Nothing is run again once a safety rule is broken (safety.py).

Exit code: 0 everything passed, 1 something failed, 2 wrong usage, 3 a safety rule was broken.
"""

from __future__ import annotations

import argparse
import concurrent.futures
import os
import re
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from collections import Counter
from pathlib import Path

import safety
from lane_budget import LaneBudget, processor_time

HERE = Path(__file__).resolve().parent
LANES = 4
SAMPLE_S = 5.0
MOST_SECOND_TRIES = 3
# Each needs two processors, or bounds the time of a guest's start. So they run one by one after the
# others.
ALONE = ("slow_steering.Overloaded", "test_scenarios_full_size.LargeDomain",
         "test_scenarios_waves.Crowd", "test_scenarios_pull.Pull",
         "test_scenarios_power.WholeDomain", "test_scenarios_ceph.GuestsOnRbd")
# A Ceph beside each lab starves them all, so the classes of this module share one lane.
ONE_LANE = "test_scenarios_ceph"
BAD = ("failures", "errors", "unexpected successes", "safety violations")
KINDS = (*BAD, "skipped", "expected failures")
RAN = re.compile(r"^Ran (\d+) tests? in ", re.MULTILINE)
ENDED = re.compile(r"^(OK|FAILED)(?: \((.*)\))?$", re.MULTILINE)
FAILED_TEST = re.compile(r"^(?:FAIL|ERROR): \S+ \(([\w.]+)\)", re.MULTILINE)

Job = tuple[str, list[str]]  # a class and its tests

printing = threading.Lock()


def classes(names: list[str], slow: bool) -> list[Job]:
    """The chosen tests by their class, the largest class first."""
    found: dict[str, list[str]] = {}

    def take(suite: unittest.TestSuite) -> None:
        for test in suite:
            if isinstance(test, unittest.TestSuite):
                take(test)
            elif type(test).__module__ == "unittest.loader":
                # A module that cannot be imported stands for its tests, under its own name.
                found[test._testMethodName] = [test._testMethodName]
            elif is_named(test.id(), names) if names else is_slow(test) == slow:
                found.setdefault(test.id().rpartition(".")[0], []).append(test.id())

    take(unittest.defaultTestLoader.discover(str(HERE), "*.py"))
    for name in names:
        if not any(is_named(test, [name]) for tests in found.values() for test in tests):
            found[name] = [name]  # unittest says what is wrong with it
    return sorted(found.items(), key=lambda one: (-len(one[1]), one[0]))


def ci_classes() -> list[Job]:
    """In the file's order. Of a class that does not exist, unittest says what is wrong."""
    usual = dict(classes([], slow=False))
    names = [line.partition("#")[0].strip() for line in (HERE / "ci.txt").read_text().splitlines()]
    return [(name, usual.get(name, [name])) for name in names if name]


def is_named(test: str, names: list[str]) -> bool:
    return any(f"{test}.".startswith(f"{name}.") for name in names)


def is_slow(test: unittest.TestCase) -> bool:
    marked = (test, getattr(test, test._testMethodName))
    return test.id().startswith("slow_") or any(hasattr(one, "is_slow") for one in marked)


def run(name: str, tests: list[str]) -> tuple[Counter[str], list[str]]:
    """The totals, and the test or class of each failure that unittest names."""
    began = time.monotonic()
    with tempfile.NamedTemporaryFile("r") as record:
        done = subprocess.run([sys.executable, "-m", "unittest", "-v", *tests], cwd=HERE, text=True,
                              env=os.environ | {safety.RECORD_VARIABLE: record.name},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        violations = record.read().splitlines()
    totals = Counter({"safety violations": len(violations)})
    ran, ended = RAN.findall(done.stdout), ENDED.findall(done.stdout)
    totals["ran"] = int(ran[-1]) if ran else 0
    for word in (ended[-1][1] if ended else "").split(", "):
        if "=" in word:
            kind, count = word.split("=")
            totals[kind] += int(count)
    if done.returncode != 0 and not any(totals[kind] for kind in BAD):
        totals["errors"] += 1  # it ended without saying how
    with printing:
        print(f"---- {name}: {time.monotonic() - began:.0f} s", flush=True)
        print(done.stdout, *(f"UNSAFE: {one}" for one in violations), sep="\n", flush=True)
    return totals, FAILED_TEST.findall(done.stdout)


def queues(chosen: list[Job]) -> list[list[Job]]:
    """What may run side by side; the classes of one queue run one after the other."""
    by_key: dict[str, list[Job]] = {}
    for name, tests in chosen:
        if name not in ALONE:
            key = ONE_LANE if is_named(name, [ONE_LANE]) else name
            by_key.setdefault(key, []).append((name, tests))
    return list(by_key.values())


def run_in_lanes(waiting: list[list[Job]], most: int) -> list[tuple[Counter[str], list[str]]]:
    budget = LaneBudget(most, processor_time())
    started: list[concurrent.futures.Future[list[tuple[Counter[str], list[str]]]]] = []
    with concurrent.futures.ThreadPoolExecutor(most) as pool:
        for queue in waiting:
            while len(running := [one for one in started if not one.done()]) >= budget.lanes():
                concurrent.futures.wait(running, SAMPLE_S, concurrent.futures.FIRST_COMPLETED)
                budget.record(len(running), processor_time())
            started.append(pool.submit(lambda jobs: [run(*job) for job in jobs], queue))
    return [result for one in started for result in one.result()]


def try_again(totals: Counter[str], failed: list[str], listed_in: Path) -> None:
    """Replaces the failures in `totals` by those of a second try, if they may have one."""
    names = sorted(set(failed))
    all_named = len(failed) == sum(totals[kind] for kind in BAD)
    if totals["safety violations"] or not all_named or not 0 < len(names) <= MOST_SECOND_TRIES:
        return
    again, _ = run(f"once more: {' '.join(names)}", names)
    for kind in BAD:
        totals[kind] = again[kind]
    if not any(again[kind] for kind in BAD):
        listed_in.write_text("".join(f"{name}\n" for name in names))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--lanes", type=int, default=LANES)
    which = parser.add_mutually_exclusive_group()
    which.add_argument("--slow", action="store_true")
    which.add_argument("--ci", action="store_true")
    parser.add_argument("--second-try", type=Path, metavar="FILE")
    parser.add_argument("names", nargs="*")
    arguments = parser.parse_args()
    if arguments.ci and arguments.names:
        parser.error("--ci takes no names")
    chosen = ci_classes() if arguments.ci else classes(arguments.names, arguments.slow)
    began = time.monotonic()
    ended = run_in_lanes(queues(chosen), max(1, arguments.lanes))
    ended += [run(name, tests) for name, tests in chosen if name in ALONE]
    totals = sum((counted for counted, _ in ended), Counter[str]())
    if arguments.second_try:
        try_again(totals, [name for _, failed in ended for name in failed], arguments.second_try)
    print(f"Ran {totals['ran']} tests in {time.monotonic() - began:.3f}s\n")
    bad = any(totals[kind] for kind in BAD)
    told = ", ".join(f"{kind}={totals[kind]}" for kind in KINDS if totals[kind])
    print(("FAILED" if bad else "OK") + (f" ({told})" if told else ""))
    return safety.EXIT_UNSAFE if totals["safety violations"] else int(bad)


if __name__ == "__main__":
    sys.exit(main())
