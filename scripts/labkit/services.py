"""The services of a host, as its supervisor starts them, and requests to that supervisor."""

from __future__ import annotations

import json
import socket
from collections.abc import Sequence

from . import ceph_config, errors, flight, host as hosts, run
from .layout import (HOST_CODE_DIR, HOST_HEALTH_ROOT, HOST_SMARTCTL, STORAGE_SERVER, VOLUME_PATH,
                     VOLUME_PORT, Host, Lab)

REQUEST_LIMIT_S = 25.0
VERBS = ("start", "stop", "kill", "hang", "resume", "status")

BASE = ("volume", "corosync", "libvirtd")
OF_STACK = {"none": (), "wardom": ("keeper", "wardomd"), "stock": ("pacemaker",)}


def base(lab: Lab) -> tuple[str, ...]:
    return (*BASE, *(("virtproxyd", "virtstoraged") if lab.modular else ()),
            *(("sshd",) if lab.ssh else ()),
            *(("ceph-mon", "ceph-osd") if lab.ceph == "hosts" else ()))


def of_stack(lab: Lab) -> tuple[str, ...]:
    """Those above the base, in the order in which they start."""
    return (*OF_STACK[lab.stack], *(("health",) if lab.health else ()),
            *(("load",) if lab.balance else ()),
            *(("pacemaker",) if lab.pacemaker else ()))


def specification(lab: Lab, host: Host) -> dict[str, dict]:
    """argv, what it starts after, whether it is restarted when it dies, and how nice it is."""
    def service(argv: Sequence[str], after: Sequence[str] = (), restart: bool = False,
                env: dict[str, str] | None = None, nice: int = 0) -> dict:
        return {"argv": list(argv), "after": list(after), "restart": restart, "env": env or {},
                "nice": nice}

    known = {
        "volume": service(["nbdfuse", VOLUME_PATH,
                           f"nbd://{STORAGE_SERVER}:{VOLUME_PORT}/volume"], restart=True,
                          nice=run.AHEAD),
        # Denied real-time scheduling: the hosts share their cores, so corosyncs that spin while
        # a ring changes would make all of them stand still and lose their leases.
        "corosync": service(["setpriv", "--bounding-set=-sys_nice", "corosync", "-f"],
                            nice=run.AHEAD),
        "libvirtd": service(["virtqemud"] if lab.modular else ["libvirtd", "--listen"]),
        "virtproxyd": service(["virtproxyd"]),
        "virtstoraged": service(["virtstoraged"]),
        "keeper": service(unit_command(lab, "wardom-keeper"), ["volume"], restart=True,
                          env={"WARDOM_KEEPER_FORK": "1"}, nice=unit_nice(lab, "wardom-keeper")),
        "wardomd": service(unit_command(lab, "wardomd"), ["corosync", "libvirtd"], restart=True,
                           nice=unit_nice(lab, "wardomd")),
        "pacemaker": service(["pacemakerd"], [
            "corosync", "libvirtd", *(("wardomd",) if lab.pacemaker else ())], env={
            "PCMK_logfile": "/var/log/lab/pacemaker-detail.log", "PCMK_logpriority": "notice"}),
        "sshd": service(["sh", "-c", "mkdir -p /run/sshd && exec /usr/sbin/sshd -D -e"]),
    }
    if lab.ceph:
        known["volume"]["argv"] = ceph_config.volume_command()
    for kind in ("mon", "osd") if lab.ceph == "hosts" else ():
        known[f"ceph-{kind}"] = service(
            ceph_config.daemon_command(kind, ceph_config.HOST_DIR, host.id - 1,
                                       host.address("storage")), restart=True, nice=run.AHEAD)
    if lab.health or lab.ssh:
        known["health"] = service([*unit_command(lab, "wardom-health"),
                                   "--root", str(HOST_HEALTH_ROOT),
                                   "--smartctl", str(HOST_SMARTCTL)], ["wardomd"], restart=True)
    if lab.balance:
        known["load"] = service(["/usr/bin/python3", "-I", str(HOST_CODE_DIR / "lab"), "_load",
                                 *lab.busy_guests], nice=run.AHEAD)
    return {name: known[name] for name in (*base(lab), *of_stack(lab),
                                           *(("health",) if lab.ssh else ()))}


def unit_command(lab: Lab, program: str) -> list[str]:
    """What the package's unit starts; without a package the program by its name."""
    if not lab.package:
        return [program]
    return unit_says(lab, program, "ExecStart").split()


def unit_nice(lab: Lab, program: str) -> int:
    return int(unit_says(lab, program, "Nice")) if lab.package else 0


def unit_says(lab: Lab, program: str, key: str) -> str:
    unit = lab.installed / "usr/lib/systemd/system" / f"{program}.service"
    for line in unit.read_text().splitlines():
        if line.startswith(f"{key}="):
            return line.removeprefix(f"{key}=")
    raise errors.LabError(f"it has no {key}=", str(unit))


def write(lab: Lab, host: Host) -> None:
    """At its first boot a host starts only the base; `up` enables the stack when all is ready."""
    directory = lab.host_dir(host)
    (directory / "services.json").write_text(json.dumps(specification(lab, host)))
    (directory / "enabled.json").write_text(json.dumps(base(lab)))


def request(lab: Lab, host: Host, verb: str, service: str | None = None) -> dict:
    """Ask the host's supervisor; raises with its words when it cannot."""
    hosts.identity(lab, host)
    if hosts.is_hung(lab, host):
        raise errors.refused("it is hung, its service manager too", f"host {host.name}",
                             f"`lab resume {host.name}` first")
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(REQUEST_LIMIT_S)
            connection.connect(str(lab.host_dir(host) / "control"))
            connection.sendall(json.dumps({"verb": verb, "service": service}).encode() + b"\n")
            answer = json.loads(connection.makefile().readline() or "{}")
    except OSError as error:
        raise errors.Unreachable(f"its service manager does not answer: {error}",
                                 f"host {host.name}", f"see {lab.host_dir(host)}/log/boot.log")
    if "error" in answer:
        raise errors.LabError(answer["error"], f"host {host.name}")
    if service and verb in VERBS:
        flight.note(lab, f"service {service} {verb}", host=host.name)
    return answer


def ready(lab: Lab, host: Host, names: Sequence[str]) -> bool:
    """True when all of these run and are ready; a host that is still booting is not."""
    if not (lab.host_dir(host) / "control").exists():
        if not hosts.living(lab, host):
            log = (lab.host_dir(host) / "log" / "boot.log").read_text().strip()
            raise errors.LabError(f"it died while booting: {log}", f"host {host.name}")
        return False
    try:
        state = request(lab, host, "status")
    except errors.LabError:
        return False
    for name in names:
        if state[name]["starts"] and not state[name]["wanted"]:
            raise errors.LabError(f"service {name} ended (exit {state[name]['last_exit']}): "
                                  + log_tail(lab, host, name), f"host {host.name}")
    return all(state[name]["ready"] for name in names)


def wait_ready(lab: Lab, host: Host, names: Sequence[str], limit_s: float) -> None:
    try:
        run.wait_for(f"readiness of {', '.join(names)}", lambda: ready(lab, host, names), limit_s,
                     where=f"host {host.name}", poll_s=0.05)
    except errors.LabError as error:
        if error.what.startswith("no readiness"):
            error.what += "".join(f"\n  {name}: {log_tail(lab, host, name)}" for name in names)
        raise


def log_tail(lab: Lab, host: Host, name: str, lines: int = 8) -> str:
    path = lab.host_dir(host) / "log" / f"{name}.log"
    try:
        text = path.read_text(errors="replace").splitlines()[-lines:]
    except FileNotFoundError:
        return "(no log)"
    return "\n    ".join(text) or "(it said nothing)"
