"""Two PDUs in the fabric. Each host has an outlet on both, with its id as the plug, and loses power
with its BMC when both are off."""

from __future__ import annotations

import contextlib
import fcntl
import functools
import threading
from pathlib import Path

from . import bmc, errors, fabric, flight, host as hosts, pdu_service, run
from .layout import PDU_ADDRESS, PDU_PASSWORD, PDU_PORTS, PDU_USER, Host, Lab

START_LIMIT_S = 20.0


def outlet(lab: Lab, host: Host, pdu: str) -> Path:
    return lab.host_dir(host) / f"outlet-{pdu}"


def states(lab: Lab, host: Host) -> dict[str, str]:
    """The truth, whatever the PDUs say."""
    return {pdu: "on" if pdu_service.is_on(outlet(lab, host, pdu)) else "off" for pdu in PDU_PORTS}


def switch(lab: Lab, host: Host, pdu: str, on: bool) -> None:
    """Returns when a host without a feed is dead. One that gets it back boots."""
    with (lab.host_dir(host) / "outlets.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        before = states(lab, host)
        after = before | {pdu: "on" if on else "off"}
        if after == before:
            return
        flight.note(lab, f"outlet {after[pdu]}", host=host.name, pdu=pdu)
        if "on" not in after.values():
            if fabric.is_powered(lab, host):
                hosts.chassis(lab, host, "cut")
            if lab.bmc:
                bmc.stop(lab, host)
        pdu_service.put(outlet(lab, host, pdu), str(int(on)))
        if "on" not in before.values():
            if lab.bmc:
                bmc.set_mode(lab, host, "up")
            hosts.chassis(lab, host, "set", "power", "1")


def command(lab: Lab, host: Host, action: str, only: str | None) -> dict[str, str]:
    if not lab.pdu:
        raise errors.refused("this lab has no PDUs", f"lab '{lab.name}'", "start it with --pdu")
    for pdu in [only] if only else PDU_PORTS:
        if action in ("on", "off"):
            switch(lab, host, pdu, action == "on")
        elif action != "status":
            pdu_service.put(outlet(lab, host, pdu).with_suffix(".mode"), action)
            flight.note(lab, f"pdu {action}", host=host.name, pdu=pdu)
    return states(lab, host)


def serve(lab: Lab) -> None:
    def switch_plug(pdu: str, plug: str, on: bool) -> None:
        switch(lab, lab.host(f"n{plug}"), pdu, on)

    for pdu, port in PDU_PORTS.items():
        server = pdu_service.Pdu((PDU_ADDRESS, port), (PDU_USER, PDU_PASSWORD),
                                 {str(host.id): outlet(lab, host, pdu) for host in lab.machines},
                                 functools.partial(switch_plug, pdu))
        threading.Thread(target=server.serve_forever, daemon=True).start()
    (lab.dir / "pdu.ready").touch()
    with contextlib.suppress(KeyboardInterrupt):
        threading.Event().wait()


def start(lab: Lab) -> None:
    for host in lab.machines:
        for pdu in PDU_PORTS:
            pdu_service.put(outlet(lab, host, pdu), "1")
    log = lab.dir / "pdu.log"
    run.put_ahead(run.spawn(run.in_netns(lab.fabric, [
        "/usr/bin/python3", "-I", str(lab.code / "lab"), "--name", lab.name, "_pdu"]), str(log)))
    run.wait_for("listening PDUs", (lab.dir / "pdu.ready").exists, START_LIMIT_S, todo=f"see {log}")
