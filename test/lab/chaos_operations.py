"""What operators do in a chaos run of operations, and whether each command has told the truth.

An operation that cannot be done just now says why, as a fault does. One that finds an untruth
raises AssertionError, which fails the run.
"""

from __future__ import annotations

import collections
import contextlib
import json
import os
import random
import re
import signal
import subprocess
import threading
import time
from collections.abc import Callable

from chaos_faults import Hands
from chaos_judge import Snapshot
from chaos_schedule import Fault, Resource, holds
from chaos_watch import Watch, data_version
from scenario_support import Cluster, errors, eventually, lab_hosts, layout, run

TOML = "/etc/wardom/wardom.toml"
COMMAND_TIMEOUT_S = 60
# For what ends an operation: a host may have to boot first.
UNDO_TIMEOUT_S = 180.0
MOST_SNAPSHOTS = 15  # of one guest
BACKUP = """<domainbackup mode='pull'><server transport='unix' socket='/tmp/{0}.sock'/>
  <disks><disk name='hda' backup='no'/>
  <disk name='hdb' type='file'><scratch file='/tmp/{0}.scratch'/></disk></disks></domainbackup>"""
PLANTS = ("pause", "maintenance", "snapshot", "silence")  # test/sim/planted_daemon.cpp


def plant(cluster: Cluster, bug: str) -> None:
    for host in cluster.host_names:
        cluster.must(host, "tee", "/etc/wardom/planted", stdin=bug)
        cluster.must(host, "ln", "-sfT", f"{layout.HOST_BIN_DIR}/wardomd-planted",
                     "/usr/sbin/wardomd")
        for verb in ("stop", "start"):
            cluster.ask_manager(host, verb, "wardomd")
        eventually("all hosts are alive", cluster.all_alive, explain=cluster.picture)


def data_source(cluster: Cluster, guest: str, version: int) -> str:
    """Creates that image of the guest's second disk, which it never writes to."""
    image = cluster.record.disks / "guests" / f"{guest}-data{version}"
    subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", image, "1M"], check=True)
    os.truncate(image, 4 << 20)  # an export does not grow
    return (f"<source protocol='nbd' name='{image.name}'><host name='{layout.STORAGE_SERVER}' "
            f"port='{layout.GUEST_PORT}'/></source>")


def add_data_disks(cluster: Cluster) -> None:
    for guest, entry in cluster.truth().items():
        host = entry["running_on"][0]
        cluster.ctl(host, "guest", "stop", guest, "--force")
        cluster.must(host, "virsh", "attach-device", "--config", guest, "/dev/stdin", stdin=(
            "<disk type='network'><driver type='qcow2' cache='none'/>"
            f"{data_source(cluster, guest, 0)}<target dev='hdb' bus='ide'/></disk>"))
        cluster.must(host, "virsh", "start", guest)
    eventually("all guests count", lambda: all(one["counting"] for one in cluster.truth().values()))
    cluster.starts(0)


def outcome(done: subprocess.CompletedProcess) -> str:
    return f"exit code {done.returncode}" + (
        ": " + " ".join(done.stderr.split())[-160:] if done.returncode else "")


class Operators:
    def __init__(self, hands: Hands, watch: Watch) -> None:
        self.hands = hands
        self.cluster = hands.cluster
        self.watch = watch
        self.snapshots: list[Snapshot] = []
        self.versions: collections.Counter[str] = collections.Counter()
        self.under_way: dict[int, set[Resource]] = {}  # by the operation's id
        self.since_ms: dict[int, int] = {}  # when it has succeeded
        self.succeeded: collections.Counter[str] = collections.Counter()
        self.lock = threading.Lock()

    def begin(self, _: Hands, fault: Fault) -> str:
        """An operation may outlast its schedule, and keeps what it holds until its end."""
        with self.lock:
            if any(holds(fault) & held for held in self.under_way.values()):
                raise errors.LabError("an earlier operation has not ended", "the lab")
            self.under_way[fault.id] = holds(fault)
        return getattr(self, fault.kind)(fault)

    def end(self, _: Hands, fault: Fault) -> str:
        method = getattr(self, f"end_{fault.kind}", None)
        try:
            return method(fault) if method and fault.id in self.under_way else ""
        finally:
            with self.lock:
                self.under_way.pop(fault.id, None)

    # --- how to ask --------------------------------------------------------------------------

    def on(self, host: str, *argv: str, stdin: str | None = None,
           limit_s: float = COMMAND_TIMEOUT_S) -> subprocess.CompletedProcess:
        record = self.hands.record
        command = lab_hosts.enter_command(record, record.host(host),
                                          ["timeout", f"{limit_s:g}", *argv])
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True, env=run.CLEAN_ENV) as process:
            while True:
                try:
                    out, err = process.communicate(stdin, timeout=1)
                    return subprocess.CompletedProcess(command, process.returncode, out, err)
                except subprocess.TimeoutExpired:
                    stdin = None
                    if not lab_hosts.is_hung(record, record.host(host)):
                        process.send_signal(signal.SIGCONT)  # nsenter stops with its child

    def ctl(self, *words: str, limit_s: float = COMMAND_TIMEOUT_S) -> subprocess.CompletedProcess:
        hosts = self.cluster.answering()
        if not hosts:
            raise errors.LabError("no host answers", "the lab")
        return self.on(random.choice(hosts), "wardomctl", *words, "--json", limit_s=limit_s)

    def qemu_hosts(self, guest: str) -> list[str]:
        return sorted(host for host, _, _ in self.hands.runners(guest))

    def virsh(self, guest: str, *words: str, stdin: str | None = None,
              hosts: list[str] | None = None) -> subprocess.CompletedProcess:
        """On the host that has had the guest for longest."""
        for host in hosts or self.watch.hosts_by_age(guest):
            if host in self.cluster.answering():
                return self.on(host, "virsh", "--quiet", *words, stdin=stdin, limit_s=20)
        raise errors.LabError(f"{guest} runs on no host that answers", "the lab")

    def counts(self, guest: str) -> bool:
        return bool(self.cluster.truth()[guest]["counting"])

    def counted(self, fault: Fault, done: subprocess.CompletedProcess) -> str:
        if done.returncode == 0:
            self.since_ms[fault.id] = run.now_ms()
            with self.lock:
                self.succeeded[fault.kind] += 1
        return outcome(done)

    def until(self, what: str, attempt: Callable[[], bool]) -> None:
        def attempted() -> bool:
            with contextlib.suppress(errors.LabError):
                if self.watch.violated.is_set() or attempt():
                    return True
            time.sleep(1)
            return False

        eventually(what, attempted, UNDO_TIMEOUT_S, self.cluster.picture)

    # --- migrations --------------------------------------------------------------------------

    def migration_words(self, fault: Fault) -> list[str]:
        return ["guest", "migrate", fault.args["guest"], *fault.args["to"].split(), "--bandwidth",
                fault.args["bandwidth"]]

    def migrate(self, fault: Fault) -> str:
        guest, began_ms = fault.args["guest"], run.now_ms()
        done = self.ctl(*self.migration_words(fault))
        result = json.loads(done.stdout or "{}")
        if done.returncode == 0:
            to = result["to"]
            if to == result["from"]:
                return "it is there already"
            assert fault.args["to"] in ("", to), f"{guest} has gone to {to}"
            eventually(f"{guest} is called migrated, and has been on {to}",
                       lambda: self.watch.has_been_on(guest, to, began_ms), 2)
        else:
            assert result.get("state") != "done", f"it is done, with {outcome(done)}"
        return self.counted(fault, done)

    def cancel(self, fault: Fault) -> str:
        begun = self.ctl(*self.migration_words(fault), "--detach")
        migration = json.loads(begun.stdout or "{}").get("id")
        if begun.returncode != 0 or migration is None:
            return "not begun: " + outcome(begun)
        time.sleep(float(fault.args["after"]))
        done = self.ctl("migration", "cancel", migration)
        if done.returncode == 0:
            time.sleep(3)
            state = json.loads(self.ctl("migration", "show", migration).stdout or "{}").get("state")
            assert state not in ("done", "verifying"), f"{migration} was cancelled, and is {state}"
        return self.counted(fault, done)

    def maintenance(self, fault: Fault) -> str:
        done = self.ctl("host", "maintenance", "on", fault.host, limit_s=30)
        if done.returncode == 0:
            def left() -> list[str]:
                return [guest for guest in self.hands.record.guests
                        if fault.host in self.qemu_hosts(guest)]
            # The source's QEMU takes a moment to exit.
            eventually(f"{fault.host} is called empty, and is", lambda: not left(), 2, left)
        return self.counted(fault, done)

    def end_maintenance(self, fault: Fault) -> str:
        def ended() -> bool:
            done = self.ctl("host", "maintenance", "off", fault.host, *fault.args["end"].split())
            return done.returncode == 0 or "is not in maintenance" in done.stderr

        self.until(f"the maintenance of {fault.host} ends", ended)
        return ""

    def prefer(self, fault: Fault) -> str:
        """For balancing to move it."""
        return self.counted(fault, self.ctl("guest", "set", fault.args["guest"], "--prefer",
                                            fault.args["to"]))

    def ail(self, fault: Fault) -> str:
        self.cluster.lab("ail", fault.host, "psu")
        return ""

    def end_ail(self, fault: Fault) -> str:
        self.cluster.lab("ail", fault.host, "psu", "clear")
        return self.counted(fault, self.ctl("host", "clear", fault.host))

    # --- a guest's state ---------------------------------------------------------------------

    def pause(self, fault: Fault) -> str:
        guest = fault.args["guest"]
        source = self.watch.hosts_by_age(guest)[:1]
        if self.virsh(guest, "domstate", guest, hosts=source).stdout.strip() != "running":
            return "it does not run"
        done = self.virsh(guest, "suspend", guest, hosts=source)
        time.sleep(2)
        if self.watch.hosts_by_age(guest)[:1] != source:
            return "it has just switched, and libvirt ignores a pause after the last page"
        return self.counted(fault, done)

    def end_pause(self, fault: Fault) -> str:
        guest, since_ms = fault.args["guest"], self.since_ms.get(fault.id)
        if since_ms and self.counts(guest) and not self.watch.has_booted(guest, since_ms):
            time.sleep(2)  # Wardom pauses it again after a migration that has failed
            assert not self.counts(guest), f"{guest} was paused, and has been resumed"

        def resumed() -> bool:
            if hosts := self.qemu_hosts(guest):
                # Never the paused copy of a migration's other end.
                if len(hosts) == 1 and self.cluster.guest_view(hosts[0], guest).get(
                        "state") == "paused":
                    self.virsh(guest, "resume", guest, hosts=hosts)
            return self.counts(guest)

        def stays_resumed() -> bool:
            if not resumed():
                return False
            time.sleep(2)  # it may be libvirt's resume, after a migration that has failed just now
            return self.counts(guest)

        self.until(f"{guest} runs again", stays_resumed)
        return ""

    def stop(self, fault: Fault) -> str:
        guest = fault.args["guest"]
        self.hands.acted("stop", guest)
        done = self.ctl("guest", "stop", guest, "--force")
        self.hands.acted("stop", guest)
        if done.returncode == 0:
            eventually(f"{guest} is called stopped, and is", lambda: not self.qemu_hosts(guest), 2)
        return self.counted(fault, done)

    def end_stop(self, fault: Fault) -> str:
        guest = fault.args["guest"]
        if since_ms := self.since_ms.get(fault.id):
            assert not self.watch.has_booted(guest, since_ms), f"{guest} was stopped, and started"

        def started() -> bool:
            began_ms = run.now_ms()
            self.hands.acted("start", guest)
            if self.ctl("guest", "start", guest).returncode != 0:
                return False
            self.hands.acted("start", guest)
            eventually(f"{guest} is called started, and has run", lambda: any(
                self.watch.has_been_on(guest, host, began_ms)
                for host in self.cluster.host_names), 2)
            return True

        self.until(f"{guest} is started", started)
        return ""

    # --- its disks ---------------------------------------------------------------------------

    def snapshot(self, fault: Fault) -> str:
        guest, hosts = fault.args["guest"], self.watch.hosts_by_age(fault.args["guest"])
        with self.lock:
            self.versions[guest] += 1
            version = self.versions[guest]
        if version > MOST_SNAPSHOTS:
            return "its chain is long enough"
        began_ms = run.now_ms()
        done = self.virsh(guest, "snapshot-create", guest, "/dev/stdin", "--disk-only",
                          "--reuse-external", "--no-metadata", hosts=hosts[:1], stdin=(
                              "<domainsnapshot><disks><disk name='hda' snapshot='no'/>"
                              "<disk name='hdb' type='network'><driver type='qcow2'/>"
                              f"{data_source(self.cluster, guest, version)}</disk></disks>"
                              "</domainsnapshot>"))
        if done.returncode == 0:
            self.snapshots.append(Snapshot(guest, hosts[0], version, began_ms, run.now_ms()))
        return self.counted(fault, done)

    def backup(self, fault: Fault) -> str:
        guest = fault.args["guest"]
        return self.counted(fault, self.virsh(guest, "backup-begin", guest, "/dev/stdin",
                                              stdin=BACKUP.format(f"{guest}-{fault.id}")))

    def end_backup(self, fault: Fault) -> str:
        guest = fault.args["guest"]

        def ended() -> bool:
            if not self.qemu_hosts(guest):
                return True
            job = self.virsh(guest, "domjobinfo", guest)
            if re.search(r"Operation:\s+Backup", job.stdout):
                return self.virsh(guest, "domjobabort", guest).returncode == 0
            return job.returncode == 0

        self.until(f"the backup of {guest} ends", ended)
        return ""

    # --- daemons -----------------------------------------------------------------------------

    def restart(self, fault: Fault) -> str:
        for verb in ("stop", "start"):
            self.hands.ask(fault, verb)
        with self.lock:
            self.succeeded[fault.kind] += 1
        return ""

    def push(self, fault: Fault) -> str:
        line = f"# push {fault.id}"
        done = self.on(fault.host, "sh", "-ec", f"umask 077; cp {TOML} {TOML}.new; "
                       f"echo '{line}' >>{TOML}.new; wardomctl config push --yes {TOML}.new",
                       limit_s=100)
        if done.returncode == 0:
            for host in self.cluster.answering():
                told = self.on(host, "cat", TOML)
                assert told.returncode != 0 or line in told.stdout, f"{host} lacks the pushed file"
        return self.counted(fault, done)

    # --- the end -----------------------------------------------------------------------------

    def check_guests(self) -> None:
        """Once all is well again."""
        for guest, entry in self.cluster.truth().items():
            assert not entry["damaged"], f"the memory of {guest} is damaged"

            def versions(guest: str = guest) -> set[int | None]:
                return {data_version(self.virsh(guest, "domblklist", guest).stdout),
                        data_version(json.loads(self.ctl("guest", "show", guest).stdout)["xml"])}

            if entry["running_on"]:
                self.until(f"the record of {guest} names the disk that it uses",
                           lambda versions=versions: len(versions()) == 1)
