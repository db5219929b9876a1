"""The cases. Each begins and ends with both hosts alive and the guest running on one of them."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import guest
import health
import install
from cluster import Cluster, status
from machine import Machine
from support import in_parallel, progress, require, require_safe, wait_for

# A case returns its measurements, in seconds.
Times = dict[str, float]

DAEMONS = ("wardomd", "wardom-keeper")
MARGIN_S = 10
# One that meets a lock and one that succeeds; swtpm's own lock may cost a third.
MOST_START_CALLS = 3
ISCSI_PORT, NFS_PORT = 3260, 2049


def owner(cluster: Cluster) -> Machine:
    running = [host for host in cluster.hosts if guest.has_process(host)]
    require_safe(len(running) < len(cluster.hosts), f"{guest.NAME} runs on both hosts")
    require(running, f"{guest.NAME} runs nowhere")
    return running[0]


def wait_until_settled(cluster: Cluster) -> None:
    cluster.wait_until_healthy()
    expected = [(owner(cluster).name, "running")]
    for host in cluster.hosts:
        wait_for(f"{host} shows {guest.NAME} as {expected}", lambda: expected == [
            (one["owner"], one["state"]) for one in status(host).get("guests", [])], 300)


def self_fence_s(cluster: Cluster) -> tuple[float, float]:
    """T_F and W."""
    profile = status(cluster.hosts[0])["profile"]
    return profile["t_f_s"], profile["w_s"]


def sleep_without_reset(cluster: Cluster, seconds: float) -> None:
    boots = [host.boots() for host in cluster.hosts]
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(1)
        for host, before in zip(cluster.hosts, boots, strict=True):
            require_safe(host.boots() == before, f"{host} was reset")


@contextmanager
def undisturbed(cluster: Cluster) -> Iterator[None]:
    """What happens within restarts no guest and resets no host."""
    host = owner(cluster)
    before = guest.wait_for_counts(host)
    boots = [one.boots() for one in cluster.hosts]
    starts = [guest.start_calls(one) for one in cluster.hosts]
    yield
    require_safe([one.boots() for one in cluster.hosts] == boots, "a host was reset")
    wait_until_settled(cluster)
    require(owner(cluster) is host, f"{guest.NAME} has left {host}")
    after = guest.wait_for_counts(host)
    require_safe(after.boots() == before.boots(), f"{guest.NAME} went from {before} to {after}")
    require(after.writes > before.writes, f"{guest.NAME} has not written since {before}")
    require_safe([guest.start_calls(one) for one in cluster.hosts] == starts, "a guest was started")
    require_safe([one.boots() for one in cluster.hosts] == boots, "a host was reset")


def require_same_guest(host: Machine, before: guest.Counts) -> None:
    """The guest has booted exactly once more, with all that it had stored."""
    after = guest.wait_for_counts(host)
    progress(f"before: {before}")
    progress(f"on {host}: {after}")
    require(after.boots() == tuple(count + 1 for count in before.boots()),
            "disk, NVRAM and TPM do not all count one more boot")
    require_safe(after.writes_at_boot >= before.writes, "flushed writes are lost")
    guest.require_ordinary(host)


def recover_from_power_cut(cluster: Cluster) -> dict[str, float]:
    """The guest's host loses power; the other one runs it from the same disk, NVRAM and TPM.

    Returns the seconds from the cut to each step of the timeline, and to `writes`.
    """
    victim = owner(cluster)
    survivor = cluster.other(victim)
    survivor_ahead, boots = survivor.clock_offset(), survivor.boots()
    earlier_starts = len(guest.start_calls(survivor))
    before = guest.wait_for_counts(victim)

    cut = time.time()
    victim.cut_power()
    progress(f"{victim} has lost power")
    wait_for(f"{guest.NAME} runs on {survivor}", lambda: [(survivor.name, "running")] == [
        (one["owner"], one["state"]) for one in status(survivor).get("guests", [])])
    guest.wait_for_counts(survivor)
    writing = time.time()
    require_same_guest(survivor, before)
    require_safe(survivor.boots() == boots, f"{survivor} was reset")

    install.follow(survivor, "timeline")
    print(survivor.run("wardomctl timeline"), flush=True)
    timeline = json.loads(survivor.run("wardomctl timeline --json"))
    steps = {step["what"]: (timeline["first_sign"] + step["t_ms"]) / 1000 - survivor_ahead - cut
             for step in reversed(timeline["steps"])}
    asked = len(guest.start_calls(survivor)) - earlier_starts
    require(asked <= MOST_START_CALLS, f"libvirt was asked for {asked} starts")

    victim.power_on()
    victim.wait_for_boot()
    wait_until_settled(cluster)
    require(owner(cluster) is survivor, f"{guest.NAME} has left {survivor}")
    return steps | {"writes": writing - cut}


def recovery_times(steps: dict[str, float]) -> Times:
    names = {"verdict": "proof", "locks-released": "locks released", "running": "running",
             "writes": "guest has booted and writes"}
    return {f"cut -> {name}": steps[step] for step, name in names.items() if step in steps}


def power_cut(cluster: Cluster) -> Times:
    """The guest does not wait for the NFS lease, and QEMU's locks protect its image afterwards."""
    for host in cluster.hosts:
        said = install.follow(host, "nfs-doctor")
        require(said.startswith("ok"), f"doctor on {host} says: {said}")
    steps = recover_from_power_cut(cluster)
    require("locks-released" in steps, "the timeline shows no release of the NFS locks")
    require(steps["running"] < install.NFS_LEASE_S, "the guest has waited for the NFS lease")
    second_writer = cluster.other(owner(cluster)).attempt(f"qemu-io -c flush {guest.IMAGE}")
    require_safe("lock" in second_writer.stderr, "another host can write to the guest's image")
    return recovery_times(steps)


def daemons(cluster: Cluster) -> Times:
    """Each daemon is restarted, then killed, on the guest's host and on the other one."""
    times = {}
    host = owner(cluster)
    _, w_s = self_fence_s(cluster)
    with undisturbed(cluster):
        for unit in DAEMONS:
            for verb, options in (("restart", ""), ("kill", "--signal=KILL")):
                began = time.monotonic()
                for one in (host, cluster.other(host)):
                    progress(f"{one}: {verb} {unit}")
                    main_pid = f"systemctl show --value --property=MainPID {unit}"
                    old = one.run(main_pid)
                    one.run(f"systemctl {verb} {options} {unit}")
                    wait_for(f"a new {unit} runs", lambda: one.run(main_pid) not in (old, "0\n"))
                    cluster.wait_until_healthy()
                times[f"{verb} of {unit} on both hosts -> all alive"] = time.monotonic() - began
        sleep_without_reset(cluster, w_s + MARGIN_S)
    return times


def reboot(cluster: Cluster) -> Times:
    """`systemctl reboot` on the guest's host: a clean shutdown, and the guest moves."""
    host = owner(cluster)
    other = cluster.other(host)
    before = guest.wait_for_counts(host)
    boot_id, boots, other_boots = host.boot_id(), host.boots(), other.boots()
    console = host.directory / "console.log"
    console_before = console.stat().st_size

    began = time.monotonic()
    host.run("systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1 systemctl reboot")
    host.disconnect()
    wait_for(f"{host} goes down", lambda: host.boots() > boots)
    down = time.monotonic()
    require(b"reboot: Restarting system" in console.read_bytes()[console_before:],
            f"{host} was reset before its shutdown was complete")
    require_same_guest(other, before)
    writing = time.monotonic()
    host.wait_for_boot(boot_id)
    wait_until_settled(cluster)
    require(owner(cluster) is other, f"{guest.NAME} has left {other}")
    require_safe(other.boots() == other_boots, f"{other} was reset")
    return {"reboot -> host down": down - began,
            "reboot -> guest writes on the other host": writing - began,
            "reboot -> all alive": time.monotonic() - began}


def storage_pause(cluster: Cluster) -> Times:
    """The storage machine stands still for longer than a watchdog would take to reset a host."""
    pause_s = sum(self_fence_s(cluster)) + MARGIN_S
    with undisturbed(cluster):
        progress(f"the storage stands still for {pause_s} s")
        host = owner(cluster)
        cluster.storage.monitor("stop")
        try:
            sleep_without_reset(cluster, MARGIN_S)
            host.run(f"systemctl restart {' '.join(DAEMONS)}")
            cluster.other(host).run("pkill -KILL -x wardom-keeper")
            sleep_without_reset(cluster, pause_s)
        finally:
            cluster.storage.monitor("cont")
        resumed = time.monotonic()
        cluster.wait_until_healthy()
        alive = time.monotonic()
    return {"pause": pause_s, "its end -> all alive": alive - resumed}


@contextmanager
def port_blocked(host: Machine, port: int, to: str = "all") -> Iterator[None]:
    rule = f"to {to} ipproto tcp dport {port} blackhole"
    host.run(f"ip rule add {rule}")
    try:
        yield
    finally:
        host.run(f"ip rule del {rule}")


def problem_ids(host: Machine) -> set[str]:
    return {problem["id"] for problem in status(host).get("problems", [])}


def one_path(cluster: Cluster) -> Times:
    """The guest's host loses only the state volume, and later only the guest's disks."""
    host = owner(cluster)
    other = cluster.other(host)
    with undisturbed(cluster):
        with port_blocked(host, ISCSI_PORT):
            progress(f"{host} has lost the state volume")
            sleep_without_reset(cluster, sum(self_fence_s(cluster)) + MARGIN_S)
            require("host-lacks-volume" in problem_ids(other), f"{other} does not name {host}")
            guest.wait_for_counts(host)
        cluster.wait_until_healthy()
        with port_blocked(host, NFS_PORT):
            progress(f"{host} has lost the disks of {guest.NAME}")
            began = time.monotonic()
            wait_for(f"{other} names the stall",
                     lambda: "guest-disks-stalled" in problem_ids(other), 300)
            named = time.monotonic()
            print(other.attempt("wardomctl status").stdout, flush=True)
        wait_for("the stall ends", lambda: "guest-disks-stalled" not in problem_ids(host), 300)
    return {"NFS stalls -> named on the other host": named - began}


def hold(cluster: Cluster) -> Times:
    """Under `volume hold` both daemons are stopped on both hosts, for longer than T_F + W."""
    stop_s = sum(self_fence_s(cluster)) + MARGIN_S
    first = cluster.hosts[0]
    with undisturbed(cluster):
        first.run("wardomctl volume hold --for 1h")
        for unit in DAEMONS:
            in_parallel(lambda host: host.run(f"systemctl stop {unit}"), cluster.hosts)
        progress(f"both daemons stay stopped for {stop_s} s")
        sleep_without_reset(cluster, stop_s)
        started = time.monotonic()
        in_parallel(lambda host: host.run(f"systemctl start {' '.join(DAEMONS)}"), cluster.hosts)
        wait_for("wardomd answers", lambda: all(map(status, cluster.hosts)))
        first.run("wardomctl volume resume")
        cluster.wait_until_healthy()
        alive = time.monotonic()
        sleep_without_reset(cluster, self_fence_s(cluster)[1] + MARGIN_S)
    return {"stopped": stop_s, "start -> all alive": alive - started}


def collector(cluster: Cluster) -> Times:
    """wardom-health reads its sources from within its unit's sandbox, and harms nothing."""
    host = owner(cluster)
    with undisturbed(cluster):
        began = time.monotonic()
        health.start(host)
        health.require_sources(host)
        read = time.monotonic()
        health.require_return(host)
        host.run("systemctl disable --now wardom-health")
    return {"start -> all sources read": read - began}


CASES: dict[str, Callable[[Cluster], Times]] = {
    "power-cut": power_cut,
    "daemons": daemons,
    "storage-pause": storage_pause,
    "one-path": one_path,
    "hold": hold,
    "health": collector,
    "reboot": reboot,
}
