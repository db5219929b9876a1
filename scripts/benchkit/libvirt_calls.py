"""Counts the calls about guests that a lab's libvirtd gets, from its own debug log."""

from __future__ import annotations

import re
from collections import Counter

from .lab import Lab

LOG = "/run/libvirt-calls.log"
CALL = re.compile(r" debug : (virDomain\w+):")
# libvirtd calls these by itself, on what a client has sent.
LOCAL = re.compile(r"virDomain(Free|Ref|GetConnect|GetID|GetName|GetUUID\w*)$")


def log_calls(lab: Lab, hosts: list[str]) -> None:
    for host in hosts:
        lab.run("exec", host, "virt-admin", "daemon-log-outputs", f"1:file:{LOG}")
        lab.run("exec", host, "virt-admin", "daemon-log-filters", "1:libvirt.domain")


def logged_calls(lab: Lab, hosts: list[str]) -> Counter[str]:
    text = "".join(lab.run("exec", host, "cat", LOG) for host in hosts)
    return Counter(name for name in CALL.findall(text) if not LOCAL.match(name))
