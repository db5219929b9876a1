"""Requests to a lab host's wardomd as the console makes them, from outside the host, as root."""

from __future__ import annotations

import json
import socket
from typing import Any

from . import host as hosts
from .layout import Lab

LIMIT_S = 30.0


def ask_line(lab: Lab, host: str, request: dict[str, Any]) -> bytes:
    pid, _ = hosts.identity(lab, lab.host(host))
    with socket.socket(socket.AF_UNIX) as daemon:
        daemon.settimeout(LIMIT_S)
        daemon.connect(f"/proc/{pid}/root/run/wardom/wardomd.sock")
        daemon.sendall(json.dumps(request).encode() + b"\n")
        with daemon.makefile("rb") as reply:
            return reply.readline()


def ask(lab: Lab, host: str, request: dict[str, Any]) -> Any:
    """The whole reply, with `ok`."""
    return json.loads(ask_line(lab, host, request))
