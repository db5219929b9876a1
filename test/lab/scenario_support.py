"""What the scenario tests share: a lab with Wardom on it, its truth, Wardom's word, and healing.

The truth comes from the lab alone (disks, processes, flight recorder), Wardom's word from wardomctl
on a named host. A test class has one lab; after every test the faults end, dead hosts boot, all
hosts must become alive and all guests must run at home again, else the next test gets a new lab.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import json
import os
import shutil
import signal
import subprocess
import sys
import time
import tomllib
import unittest
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any, TypeVar

import answers
import no_harm
import safety

REPOSITORY = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(REPOSITORY / "scripts"))

from labkit import (bmc, errors, fabric, flight, host as lab_hosts, layout, recorder,  # noqa: E402
                    run, services, storage, views)

LAB = str(REPOSITORY / "scripts" / "lab")
GUEST_XML = "/etc/wardom-lab/guests/{}.xml"
TEST_HOOK = "/etc/libvirt/hooks/qemu.d/zz-test"
KEPT_LOGS = Path(os.environ.get("WARDOM_SCENARIO_LOGS", "/tmp/wardom-scenario-logs"))

CATALOGUE = REPOSITORY / "libha/features/problems/catalogue/problems.toml"
PROBLEM_IDS = frozenset(tomllib.loads(CATALOGUE.read_text(encoding="utf-8")))
ANY_ID = "*"
ProblemIds = str | tuple[str, ...]  # a tuple means any of them

STAYS_OFF_MS = 10_000  # after its verdict, a host that Wardom has powered off

POLL_S = 0.03
# A probe starts processes on the hosts. A long wait pauses for a twentieth of its length so far, at
# most this long, and leaves the processors to the other labs.
LONGEST_POLL_S = 0.25
# Deadlines of conditions. They are generous: several builds may share the machine.
LIMIT_S = 30.0
COMMAND_LIMIT_S = 120.0
UP_LIMIT_S = 600.0  # a hundred guests take 80 s on an idle machine
# What the reset between two tests should take at most, on a machine that does nothing else: a host
# that was dead is L_late (2 s) away from its volume after it has booted.
RESET_S = 5.0

T = TypeVar("T")
ROOT = os.geteuid() == 0


def eventually(what: str, probe: Callable[[], T], limit_s: float = LIMIT_S,
               explain: Callable[[], object] | None = None) -> T:
    """The first true answer of the probe; the deadline is a failure."""
    began = time.monotonic()
    deadline = began + limit_s
    while True:
        found = probe()
        if found:
            return found
        if time.monotonic() > deadline:
            told = f"\n{explain()}" if explain else ""
            raise AssertionError(f"not within {limit_s:g} s: {what}{told}")
        time.sleep(min(max(POLL_S, (time.monotonic() - began) / 20), LONGEST_POLL_S))


def slow(test: T) -> T:
    """Marks a test or a class for `scripts/test incidents`, in place of `lab`."""
    test.is_slow = True
    return test


def each(action: Callable[[T], object], items: Iterable[T]) -> None:
    """At once for all of them; the first error is the answer."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(action, items))


def line_of(problem: dict) -> str:
    return f"{problem['where']}: {problem['what']} ({problem['do']})"


def matching(problems: Iterable[dict], ids: ProblemIds, *values: str,
             where: str | None = None) -> list[dict]:
    """The problems or notes with that id whose text has all the values.

    Values are arguments, such as hosts, paths and commands. All cases of an entry of the catalogue
    have its id, so a test gives a phrase if nothing else tells one case from another.
    """
    if ids != ANY_ID:
        wanted = {ids} if isinstance(ids, str) else set(ids)
        if unknown := wanted - PROBLEM_IDS:
            raise ValueError(f"{CATALOGUE.name} has no id {sorted(unknown)}")
        problems = [one for one in problems if one["id"] in wanted]
    return [one for one in problems
            if where in (None, one["where"]) and all(value in line_of(one) for value in values)]


class Cluster:
    """One lab, and how to ask on its hosts."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.up_words: tuple[str, ...] = ()
        self.whole = False
        self.answers = answers.AnswerCheck()

    # --- the lab -----------------------------------------------------------------------------

    def lab(self, *words: str, code: int = 0, limit_s: float = COMMAND_LIMIT_S) -> str:
        done = subprocess.run([LAB, "--name", self.name, *words], capture_output=True, text=True,
                              timeout=limit_s)
        if done.returncode != code:
            raise AssertionError(f"lab {' '.join(words)}: exit code {done.returncode} instead of "
                                 f"{code}: {done.stdout}{done.stderr}")
        return done.stdout if code == 0 else done.stderr

    def up(self, *words: str) -> None:
        self.up_words = words
        self.lab("up", "--stack", "wardom", *words, limit_s=UP_LIMIT_S)
        self.whole = True

    def down(self) -> None:
        self.lab("down")
        self.whole = False

    def check_and_down(self) -> None:
        """Also finds what happened between tests, or in one that failed before its own check."""
        try:
            with contextlib.suppress(errors.LabError, FileNotFoundError):  # it never came up
                self.check_flight(0)
            self.answers.assert_none()
        finally:
            self.down()

    def renew(self) -> None:
        self.check_and_down()
        self.up(*self.up_words)

    @property
    def record(self) -> layout.Lab:
        return layout.load(self.name)

    @property
    def host_names(self) -> list[str]:
        return [host.name for host in self.record.hosts]

    def others(self, *but: str) -> list[str]:
        return [name for name in self.host_names if name not in but]

    def is_powered(self, host: str) -> bool:
        return (self.record.host_dir(self.record.host(host)) / "power").read_text().strip() == "1"

    def install_script(self, host: str, path: str, text: str) -> None:
        """It appears whole: a program of the host may run it at any moment."""
        new = f"{os.path.dirname(path)}.new"  # libvirt would run it in a folder of hooks
        self.must(host, "sh", "-ec", f"cat >{new}; chmod +x {new}; mv {new} {path}", stdin=text)

    def service_pid(self, host: str, service: str) -> int:
        answer = json.loads(self.lab("service", host, service, "status", "--json"))
        assert answer["pid"], f"{service} of {host} does not run"
        return answer["pid"]

    def kill_service(self, host: str, service: str) -> None:
        os.kill(self.service_pid(host, service), signal.SIGKILL)
        flight.note(self.record, f"service {service} kill", host=host)

    def note_own_fault(self, host: str, what: str) -> None:
        """For a fault that the lab does not see, and that may have the host reset."""
        flight.note(self.record, "own fault", host=host, detail=what)

    def log_path(self, host: str, service: str) -> Path:
        return self.record.host_dir(self.record.host(host)) / "log" / f"{service}.log"

    # --- the truth ---------------------------------------------------------------------------

    def truth(self) -> dict[str, dict]:
        return {entry["guest"]: entry for entry in views.guests(self.record)}

    def events(self, since_ms: int, event: str | None = None) -> list[dict]:
        return [e for e in flight.read(self.record, since_ms)
                if event is None or e["event"] == event]

    def check_flight(self, since_ms: int) -> None:
        events = self.events(0)  # a reset may have its cause before since_ms
        safety.check_events(event for event in events if event["t_ms"] >= since_ms)
        for reset in no_harm.needless_resets(self.record, events):
            if reset["t_ms"] >= since_ms:
                safety.violate(safety.Rule.NO_HARM, reset)

    def starts(self, since_ms: int) -> list[dict]:
        """Every guest that came to life since then, with those that `truth` already shows."""
        eventually("the recorder has noted every boot on the disks",
                   lambda: recorder.has_noted_every_boot(self.record))
        return self.events(since_ms, "boot changed")

    # --- Wardom's word -----------------------------------------------------------------------

    def run(self, host: str, *argv: str, stdin: str | None = None) -> subprocess.CompletedProcess:
        """A command on the host, to its end, whatever its exit code."""
        record = self.record
        command = lab_hosts.enter_command(record, record.host(host), list(argv))
        done = subprocess.run(command, capture_output=True, text=True, timeout=COMMAND_LIMIT_S,
                              input=stdin, env=run.CLEAN_ENV)
        if done.returncode in range(4):  # not killed
            self.answers.take(record.wardom_bin, argv, done.stdout)
        return done

    def must(self, host: str, *argv: str, stdin: str | None = None) -> str:
        done = self.run(host, *argv, stdin=stdin)
        assert done.returncode == 0, (f"{host}: {' '.join(argv)}: exit code {done.returncode}: "
                                      f"{done.stdout}{done.stderr}")
        return done.stdout

    def ctl(self, host: str, *words: str) -> Any:
        return json.loads(self.must(host, "wardomctl", *words, "--json"))

    def status(self, host: str) -> dict | None:
        """None while its daemon does not answer, or while it boots."""
        try:
            done = self.run(host, "wardomctl", "status", "--json")
        except errors.LabError:
            return None
        return json.loads(done.stdout) if done.returncode == 0 else None

    def state(self, asked: str, about: str) -> str | None:
        return self.host_view(asked, about).get("state")

    def host_view(self, asked: str, about: str) -> dict:
        status = self.status(asked)
        return next((h for h in status["hosts"] if h["name"] == about), {}) if status else {}

    def guest_view(self, asked: str, guest: str) -> dict:
        status = self.status(asked)
        return next((g for g in status["guests"] if g["name"] == guest), {}) if status else {}

    def problems(self, asked: str) -> list[str]:
        status = self.status(asked)
        return list(map(line_of, status["problems"])) if status else ["wardomd does not answer"]

    def find_problems(self, asked: str, ids: ProblemIds, *values: str,
                      where: str | None = None) -> list[dict]:
        """See `matching`. Empty while the host's daemon does not answer."""
        return matching((self.status(asked) or {}).get("problems", []), ids, *values, where=where)

    def find_notes(self, asked: str, ids: ProblemIds, *values: str,
                   where: str | None = None) -> list[dict]:
        return matching((self.status(asked) or {}).get("notes", []), ids, *values, where=where)

    def decider(self) -> str | None:
        """On whom all agree that answer. Which host it is says nothing: it stays where it is."""
        named = {status["decider"] for status in map(self.status, self.answering()) if status}
        return named.pop() if len(named) == 1 else None

    def timeline(self, asked: str) -> dict | None:
        done = self.run(asked, "wardomctl", "timeline", "--json")
        return json.loads(done.stdout) if done.returncode == 0 else None

    def incarnation(self, asked: str, about: str) -> int:
        return int(self.host_view(asked, about)["incarnation"].split("/")[0])

    def answering(self) -> list[str]:
        """Hosts on which a command can be run."""
        record = self.record
        return [h.name for h in record.hosts
                if lab_hosts.living(record, h) and not lab_hosts.is_hung(record, h)]

    def all_alive(self) -> bool:
        for host in self.host_names:
            status = self.status(host)
            if status is None or any(h["state"] != "alive" for h in status["hosts"]):
                return False
        return True

    def picture(self) -> str:
        """For a failure's message: what every host says, and the truth."""
        lines = [json.dumps(entry) for entry in self.truth().values()]
        for host in self.answering():
            status = self.status(host)
            if status is None:
                lines.append(f"{host}: wardomd does not answer")
                continue
            states = ", ".join(f"{h['name']} {h['state']}" for h in status["hosts"])
            guests = ", ".join(f"{g['name']} {g['state']} on {g['owner']} generation "
                               f"{g['generation']}" for g in status["guests"])
            lines.append(f"{host}: decider {status['decider']}; {states}; {guests}; "
                         f"{self.problems(host)}")
        return "\n".join(lines)

    # --- healing -----------------------------------------------------------------------------

    def heal(self) -> None:
        """Ends every fault and waits until every host calls every host alive."""
        record = self.record
        stored = storage.describe(record)
        if stored["state"] == "paused":
            self.lab("storage", "resume")
        if stored["errors"]:
            self.lab("storage", "error", "off")
        faults = fabric.load_faults(record)
        if any(faults["links"].values()) or faults["split"]:
            self.lab("heal")
        for host in record.hosts:
            if lab_hosts.is_hung(record, host):
                try:
                    self.lab("resume", host.name)
                except AssertionError:  # unless its watchdog has reset it meanwhile
                    if lab_hosts.is_hung(record, host) and lab_hosts.living(record, host):
                        raise
            if bmc.mode_of(record, host) != "up":
                self.lab("bmc", host.name, "up")
        eventually("all service managers answer, and resume their services",
                   lambda: self.managers_answer() and self.resume_services(), explain=self.picture)
        eventually("all hosts alive in all eyes",
                   lambda: self.managers_answer() and self.all_alive(), explain=self.picture)

    def resume_services(self) -> bool:
        """False if a host has lost its power meanwhile."""
        try:
            for host in self.host_names:
                for service, state in self.services(host).items():
                    if state["running"]:
                        self.ask_manager(host, "resume", service)
                    elif not state["wanted"] and (service != "health" or self.record.health):
                        self.ask_manager(host, "start", service)
        except errors.Unreachable:
            return False
        return True

    def managers_answer(self) -> bool:
        """Powers hosts on again: a decider that holds a booting host for a hung one shoots it."""
        record = self.record
        for host in record.hosts:
            if not self.is_powered(host.name):
                lab_hosts.power_on(record, host)
        try:
            return all(self.services(host) for host in self.host_names)
        except errors.LabError:
            return False

    def make_decider(self, wanted: str) -> None:
        """An owner keeps the domain lock for as long as it lives; an orderly stop of its wardomd
        hands it to the next in line, young daemons last."""
        def decides() -> bool:
            decider = self.status(wanted)["decider"]
            if decider is not None and decider != wanted:
                self.ask_manager(decider, "stop", "wardomd")
                eventually("another decides",
                           lambda: self.status(wanted)["decider"] not in (None, decider),
                           explain=self.picture)
                self.ask_manager(decider, "start", "wardomd")
            return self.status(wanted)["decider"] == wanted
        eventually(f"{wanted} decides", decides, 60.0, self.picture)

    def ask_manager(self, host: str, verb: str, service: str | None = None) -> dict:
        return services.request(self.record, self.record.host(host), verb, service)

    def services(self, host: str) -> dict[str, dict]:
        return self.ask_manager(host, "status")

    def at_home(self, guest: str, truth: dict[str, dict]) -> bool:
        home = self.record.home_of(guest).name
        view = self.guest_view(home, guest)
        return (truth[guest]["running_on"] == [home] and truth[guest]["counting"]
                and view.get("owner") == home and view.get("state") == "running"
                and view.get("wanted") == "running")

    def bring_home(self) -> None:
        """Ends the guests that are elsewhere and starts them at home, protected."""
        truth = self.truth()
        each(lambda guest: self.bring_one_home(guest, truth[guest]["running_on"]),
             [g for g in self.record.guests if not self.at_home(g, truth)])
        eventually("all guests count at home", self.all_at_home, explain=self.picture)

    def bring_one_home(self, guest: str, running_on: list[str]) -> None:
        home = self.record.home_of(guest).name
        if running_on not in ([], [home]):
            # A guest that was evacuated may be returning by itself.
            eventually(f"{home} has cleaned its stale definition of {guest}",
                       lambda: guest not in self.defined(home) or self.at_home(guest, self.truth()),
                       explain=self.picture)

        def everywhere(script: str) -> None:
            each(lambda host: self.run(host, "sh", "-c", script), self.host_names)

        def is_unprotected() -> bool:
            """The command is refused while a recovery starts the guest."""
            everywhere(f"wardomctl guest unprotect {guest}")
            return not any(self.guest_view(host, guest) for host in self.host_names)

        eventually(f"everybody knows that {guest} is not protected", is_unprotected,
                   explain=self.picture)
        everywhere(f"virsh destroy {guest}; virsh undefine {guest}")
        self.must(home, "virsh", "define", GUEST_XML.format(guest))
        self.must(home, "virsh", "start", guest)
        # A request that is sent while corosync's ring still takes the host in may be lost.
        eventually(f"{guest} is protected", lambda: self.run(
            home, "wardomctl", "guest", "protect", guest).returncode == 0, explain=self.picture)

    def defined(self, host: str) -> list[str]:
        return self.must(host, "virsh", "list", "--all", "--name").split()

    def all_at_home(self) -> bool:
        truth = self.truth()
        return all(self.at_home(guest, truth) for guest in truth)

    def keep_logs(self, title: str) -> Path:
        """The logs of a failed test, which `down` would remove."""
        kept = KEPT_LOGS / title
        shutil.rmtree(kept, ignore_errors=True)
        for host in self.record.hosts:
            shutil.copytree(self.record.host_dir(host) / "log", kept / host.name,
                            ignore=lambda where, names: [
                                name for name in names if (Path(where) / name).is_fifo()])
        shutil.copy(self.record.flight_log, kept / "flight.jsonl")
        return kept


class ScenarioCase(unittest.TestCase):
    """Base of all scenarios: three hosts, four guests, one lab for the class."""

    up_words: tuple[str, ...] = ("--hosts", "3", "--guests", "4")
    cluster: Cluster
    resets_s: list[float]

    @classmethod
    def setUpClass(cls) -> None:
        if not ROOT:
            raise unittest.SkipTest("needs root")
        cls.cluster = Cluster(f"s{os.getpid()}-{cls.__name__.lower()[:18]}")
        cls.resets_s = []
        cls.addClassCleanup(cls.cluster.check_and_down)
        cls.cluster.up(*cls.up_words)

    @classmethod
    def tearDownClass(cls) -> None:
        if cls.resets_s:
            longest = max(cls.resets_s)
            over = f", MORE THAN {RESET_S:g} s" if longest > RESET_S else ""
            print(f"{cls.__name__}: {len(cls.resets_s)} resets, the longest {longest:.1f} s{over}",
                  file=sys.stderr, flush=True)

    def setUp(self) -> None:
        if not self.cluster.whole:
            self.cluster.renew()
        self.began_ms = run.now_ms()
        self.before = self.cluster.truth()
        status = self.cluster.status("n1")
        assert status is not None
        self.generations = {g["name"]: g["generation"] for g in status["guests"]}

    def tearDown(self) -> None:
        """Also a judgement: every fault's end must lead back to a whole cluster."""
        began = time.monotonic()
        self.cluster.whole = False
        self.assert_no_two_writers()
        self.reset()
        self.assert_no_two_writers()
        self.cluster.whole = True
        self.resets_s.append(time.monotonic() - began)

    def reset(self) -> None:
        """The cluster as the next test expects it."""
        self.cluster.heal()
        self.cluster.bring_home()

    def run(self, result: unittest.TestResult | None = None) -> unittest.TestResult | None:
        if result is None:
            return super().run(result)
        bad = len(result.failures) + len(result.errors)
        super().run(result)
        if len(result.failures) + len(result.errors) > bad and hasattr(self, "cluster"):
            print(f"\nlogs: {self.cluster.keep_logs(self.id().split('.', 1)[-1])}",
                  file=sys.stderr)
        return result

    # --- judgements by the lab's truth -------------------------------------------------------

    def guests_of(self, host: str) -> list[str]:
        """The guests that ran on the host when the test began."""
        found = [g for g, entry in self.before.items() if entry["running_on"] == [host]]
        self.assertTrue(found, f"{host} runs no guest: the test would show nothing")
        return found

    def assert_no_two_writers(self) -> None:
        for guest, entry in self.cluster.truth().items():
            if entry["two_writers"]:
                safety.violate(safety.Rule.ONE_WRITER, f"{guest}: {entry}")
        self.cluster.check_flight(self.began_ms)

    def assert_no_reset(self) -> None:
        if resets := self.cluster.events(self.began_ms, "watchdog resets"):
            safety.violate(safety.Rule.NO_HARM, resets)

    def assert_no_start(self, since_ms: int) -> None:
        if starts := self.cluster.starts(since_ms):
            safety.violate(safety.Rule.NO_EARLY_START, starts)

    def assert_untouched(self, guests: Iterable[str]) -> None:
        """They count, where they were, and never booted since the test began."""
        def untouched() -> bool:
            truth = self.cluster.truth()
            return all(truth[g]["counting"] for g in guests)

        guests = list(guests)
        try:
            eventually(f"{guests} count", untouched, explain=self.cluster.picture)
        finally:  # a guest that does not count may be slow, or may have been killed
            truth = self.cluster.truth()
            for guest in guests:
                now, before = truth[guest], self.before[guest]
                if now["boot"] != before["boot"] or (before["running_on"] and not now["running_on"]):
                    safety.violate(safety.Rule.NO_HARM, f"{before} has become {now}")
        for guest in guests:
            self.assertEqual(truth[guest]["running_on"], self.before[guest]["running_on"], guest)

    def assert_all_untouched(self) -> None:
        self.assert_untouched(self.before)
        self.assert_no_start(self.began_ms)

    def assert_nobody_dead(self) -> None:
        for asked in self.cluster.answering():
            status = self.cluster.status(asked)
            for view in status["hosts"] if status else []:
                self.assertNotEqual(view["state"], "dead", f"{view} says {asked}")

    def quiet_watch(self, seconds: float, also: Callable[[], None] | None = None) -> None:
        """Nothing is started for this long: the guests' disks and processes are watched all the
        while. This is the only place that waits for time to pass."""
        since_ms = run.now_ms()
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            for guest, entry in self.cluster.truth().items():
                if entry["two_writers"]:
                    safety.violate(safety.Rule.ONE_WRITER, entry)
                if set(entry["running_on"]) - set(self.before[guest]["running_on"]):
                    safety.violate(safety.Rule.NO_EARLY_START, entry)
            if also:
                also()
            time.sleep(POLL_S)
        self.assert_no_start(since_ms)

    # --- judgements by Wardom's word ---------------------------------------------------------

    def await_state(self, about: str, state: str | Sequence[str], *asked: str) -> None:
        """Until each of the asked hosts gives `about` (one of) the state(s)."""
        wanted = [state] if isinstance(state, str) else list(state)
        for host in asked:
            eventually(f"{host} calls {about} {' or '.join(wanted)}",
                       lambda: self.cluster.state(host, about) in wanted,
                       explain=self.cluster.picture)

    def await_decider(self) -> str:
        return eventually("all agree on who decides", self.cluster.decider,
                          explain=self.cluster.picture)

    def await_problem(self, asked: str, ids: ProblemIds, *values: str, where: str | None = None,
                      limit_s: float = LIMIT_S) -> dict:
        """Until `status` on the host has such a problem (see `matching`); the first of them."""
        about = f" about {where}" if where else ""
        return eventually(f"{asked} has the problem {ids}{about} with {values}",
                          lambda: self.cluster.find_problems(asked, ids, *values, where=where),
                          limit_s, self.cluster.picture)[0]

    def await_no_problem(self, asked: str, ids: ProblemIds, *values: str) -> None:
        """Until it has no such problem: those of other hosts end a moment later."""
        eventually(f"{asked} has no problem {ids} with {values}",
                   lambda: not self.cluster.find_problems(asked, ids, *values),
                   explain=self.cluster.picture)

    def await_note(self, asked: str, ids: ProblemIds, *values: str,
                   limit_s: float = LIMIT_S) -> dict:
        return eventually(f"{asked} has the note {ids} with {values}",
                          lambda: self.cluster.find_notes(asked, ids, *values), limit_s,
                          lambda: self.cluster.find_notes(asked, ANY_ID))[0]

    def await_started_once(self, guests: Iterable[str], asked: Sequence[str],
                           limit_s: float = LIMIT_S, known_there: bool = False) -> dict[str, str]:
        """Until each guest counts again on one host, by the only start since the test began, and
        all of the asked hosts agree; where each is. known_there: it was given to somebody before, who
        has not started it, so that its generation is above the next one."""
        guests = list(guests)

        def started() -> bool:
            truth = self.cluster.truth()
            return all(truth[g]["counting"] and truth[g]["boot"] != self.before[g]["boot"]
                       and len(truth[g]["running_on"]) == 1 for g in guests)

        eventually(f"{guests} count again, each on one host", started, limit_s,
                   self.cluster.picture)
        truth = self.cluster.truth()
        where = {guest: truth[guest]["running_on"][0] for guest in guests}
        for guest in guests:
            self.starts_of(guest, 1)
        for host in asked:
            for guest in guests:
                eventually(f"{host} says that {guest} runs on {where[guest]}", lambda: (
                    lambda view: view.get("owner") == where[guest]
                    and view.get("state") == "running"
                    and (view.get("generation", 0) == self.generations[guest] + 1 or
                         known_there and view["generation"] > self.generations[guest]))(
                        self.cluster.guest_view(host, guest)), explain=self.cluster.picture)
        return where

    def starts_of(self, guest: str, count: int) -> list[int]:
        """When its disk saw it start since the test began; that many times, no more, no less."""
        found = [e["t_ms"] for e in self.cluster.starts(self.began_ms) if e["guest"] == guest]
        if len(found) > count:
            safety.violate(safety.Rule.NO_HARM, f"{guest} started more than {count} times: {found}")
        self.assertEqual(len(found), count, f"starts of {guest}: {found}")
        return found

    def await_recovery(self, victim: str, limit_s: float = LIMIT_S) -> dict[str, str]:
        """Until every guest of the victim counts elsewhere and everybody agrees; where each is."""
        guests = self.guests_of(victim)
        where = self.await_started_once(guests, self.cluster.others(victim), limit_s)
        self.assertNotIn(victim, where.values())
        self.assert_untouched(set(self.before) - set(guests))
        return where

    def assert_off_before_starts(self, victim: str) -> None:
        """By the record, since Wardom may have powered it on again by now."""
        def times_of(what: str) -> list[int]:
            return [e["t_ms"] for e in self.cluster.events(self.began_ms, what)
                    if e["host"] == victim]

        starts = self.cluster.starts(self.began_ms)
        deaths = times_of("host dead")
        with safety.checking(safety.Rule.NO_EARLY_START):
            self.assertTrue(deaths, "its guests start only when it is off")
            for event in starts:
                self.assertGreater(event["t_ms"], deaths[0])
        cut = times_of("power cut")[-1]
        self.assertFalse([on for on in times_of("power on") if cut < on < cut + STAYS_OFF_MS])

    def add_hook(self, host: str, script: str) -> None:
        """A shell script that libvirt runs after Wardom's hook, until the test ends."""
        self.cluster.install_script(host, TEST_HOOK, f"#!/bin/sh\n{script}\n")
        self.addCleanup(self.cluster.run, host, "rm", "-f", TEST_HOOK)

    def await_proof(self, victim: str, *proofs: str) -> str:
        """The decider tells by which of them the victim was proved dead. (A timeline tells it too,
        of the last recovery.)"""
        def told() -> str | None:
            decider = self.cluster.decider()
            if decider not in self.cluster.answering():
                return None
            return next((proof for fact in self.cluster.ctl(decider, "why", victim)["chain"]
                         for proof in proofs if f"dead, by {proof}:" in fact["what"]), None)

        return eventually(f"the decider says that {victim} was dead by {' or '.join(proofs)}", told,
                          explain=lambda: [self.cluster.ctl(host, "why", victim)
                                           for host in self.cluster.answering()])

    def assert_timeline(self, asked: str, victim: str, where: dict[str, str],
                        proof: str = "power-off") -> dict:
        """The recovery is on record there: finished, its proof, a line per guest. What other
        hosts tell comes over corosync's ring, which first has to form anew without the victim."""
        def finished() -> dict | None:
            found = self.cluster.timeline(asked)
            whole = found and found["host"] == victim and found["finished"] and all(
                guest["result"] == "running" for guest in found["guests"])
            return found if whole else None

        line = eventually(f"{asked} has the finished recovery of {victim}", finished,
                          explain=lambda: self.cluster.timeline(asked))
        self.assertEqual(line["proof"], proof)
        self.assertEqual(sorted(g["name"] for g in line["guests"]), sorted(where))
        for guest in line["guests"]:
            self.assertEqual((guest["from"], guest["to"], guest["result"]),
                             (victim, where[guest["name"]], "running"))
            self.assertGreater(guest["down_ms"], 0)
        times = [step["t_ms"] for step in line["steps"]]
        self.assertEqual(times, sorted(times), "steps in the order of their times")
        self.assertGreaterEqual(times[0], 0)
        return line
