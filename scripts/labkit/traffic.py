"""The traffic on a host's cable: a limit to its rate, and a capture of it.

A limit is a token bucket at each end of the cable, so it holds for each direction. Everything on
the cable waits in the same queue, as in a network card without priorities. It outlasts a reboot.
"""

from __future__ import annotations

import re
import signal
import time
from pathlib import Path

from . import errors, flight, procs, run
from .layout import LINKS, Host, Lab

MIN_MIB_S, MAX_MIB_S = 0.1, 10_000
BURST_BYTES = 128 << 10  # more than a segment before offloading, which would have to be split
QUEUE_MS = 50
CAPTURE_TIMEOUT_S = 20.0
CAPTURE_BUFFER_KIB = 128 << 10
CAPTURE_DELAY_S = 1.1  # the kernel hands packets to tcpdump at least once a second


def parse_rate(text: str, where: str) -> float:
    """MiB/s; 0 for `off`."""
    if text == "off":
        return 0.0
    if not re.fullmatch(r"[0-9]+(\.[0-9]+)?", text) or not MIN_MIB_S <= float(text) <= MAX_MIB_S:
        raise errors.usage(f"'{text}' is not a rate", where,
                           f"use {MIN_MIB_S} to {MAX_MIB_S} (MiB/s), or off")
    return float(text)


def rate_of(lab: Lab, host: Host, link: str) -> float:
    """MiB/s; 0 for no limit."""
    try:
        return float((lab.host_dir(host) / f"{link}.rate").read_text())
    except FileNotFoundError:
        return lab.link_rates.get(link, 0.0)


def shape(lab: Lab, host: Host, link: str, mib_s: float) -> None:
    for namespace, device in ((lab.fabric, host.port(link)), (lab.netns(host), link)):
        shape_device(namespace, device, mib_s)


def shape_device(namespace: str, device: str, mib_s: float) -> None:
    tc = ["tc", "-n", namespace, "qdisc"]
    if mib_s:
        run.command([*tc, "replace", "dev", device, "root", "tbf", "rate",
                     f"{round(mib_s * (8 << 20))}bit", "burst", str(BURST_BYTES),
                     "latency", f"{QUEUE_MS}ms"])
    elif "tbf" in run.command([*tc, "show", "dev", device]).stdout:
        run.command([*tc, "del", "dev", device, "root"])


def restore_rates(lab: Lab, host: Host) -> None:
    """For the new cables of a host that boots."""
    for link in LINKS:
        if mib_s := rate_of(lab, host, link):
            shape(lab, host, link, mib_s)


def set_rate(lab: Lab, host: Host, link: str, mib_s: float, *, plugged_in: bool) -> None:
    """The caller holds the host's lock."""
    fresh = lab.host_dir(host) / f"{link}.rate.new"
    fresh.write_text(f"{mib_s}\n")
    fresh.replace(fresh.with_suffix(""))
    if plugged_in:
        shape(lab, host, link, mib_s)
    flight.note(lab, f"link {link} rate", host=host.name, mib_s=mib_s or None)


def sent_bytes(lab: Lab, host: Host, link: str) -> int:
    """What the host has sent on this cable since its boot."""
    table = run.command(run.in_netns(lab.fabric, ["cat", "/proc/net/dev"])).stdout
    found = re.search(rf"^\s*{host.port(link)}:\s*(\d+)", table, re.MULTILINE)
    return int(found[1]) if found else 0


def capturing(lab: Lab, host: Host, link: str) -> int:
    """The PID of the cable's tcpdump, or 0."""
    try:
        pid = int((lab.host_dir(host) / f"{link}.capture").read_text())
    except FileNotFoundError:
        return 0
    return pid if procs.namespace_of(pid, "net") == procs.netns_identity(lab.fabric) else 0


def start_capture(lab: Lab, host: Host, link: str, file: Path) -> None:
    """Returns when packets are being recorded."""
    where = f"link {host.name} {link}"
    if capturing(lab, host, link):
        raise errors.refused("it is being captured already", where, f"`{where} capture off` first")
    run.command(["tcpdump", "--version"])
    log = lab.host_dir(host) / "log" / f"capture-{link}.log"
    log.write_text("")
    pid = run.spawn(run.in_netns(lab.fabric, [
        "tcpdump", "-i", host.port(link), "-n", "-p", "-Z", "root", "-B", str(CAPTURE_BUFFER_KIB),
        "-w", str(file.absolute())]), str(log))
    run.put_ahead(pid)
    (lab.host_dir(host) / f"{link}.capture").write_text(f"{pid}\n")
    run.wait_for("capture", lambda: "listening on" in log.read_text() or not procs.lives(pid),
                 CAPTURE_TIMEOUT_S, where=where, todo=f"see {log}")
    if not procs.lives(pid):
        raise errors.LabError(log.read_text().strip(), where,
                              "the host needs power, and the file's directory must exist")


def stop_capture(lab: Lab, host: Host, link: str) -> dict[str, int]:
    """Returns when the file is complete: how many packets it has, and how many it lacks."""
    where = f"link {host.name} {link}"
    pid = capturing(lab, host, link)
    if not pid:
        raise errors.LabError("it is not being captured", where, f"`{where} capture FILE` begins")
    time.sleep(CAPTURE_DELAY_S)
    procs.send(pid, signal.SIGINT)
    run.wait_for("end of tcpdump", lambda: not procs.lives(pid), CAPTURE_TIMEOUT_S, where=where)
    (lab.host_dir(host) / f"{link}.capture").unlink()
    said = (lab.host_dir(host) / "log" / f"capture-{link}.log").read_text()
    counts = {what: int(count) for count, what in re.findall(r"(\d+) packets? (\w+)", said)}
    return {"packets": counts.get("captured", 0), "dropped": counts.get("dropped", 0)}
