"""A real Linux guest with a web server: from the power cut until its port answers again."""

from __future__ import annotations

import argparse
import concurrent.futures
import re
import subprocess
import sys
import time
from typing import Any

from labkit import configs, disk_files, layout

from .lab import (
    REJOIN_LIMIT_S,
    ROOT,
    SETTLE_SAMPLES,
    Lab,
    guests_by_host,
    rejoined,
    summary,
    tell,
    wait_until,
)

STACKS = ("wardom", "stock")
GUEST = "g1"
DEFINITION = f"{configs.GUEST_XML_DIR}/{GUEST}.xml"
MEMORY = "<memory unit='MiB'>192</memory>"
KERNEL = """<kernel>/srv/guests/linux/kernel</kernel><initrd>/srv/guests/linux/initrd</initrd>
<cmdline>quiet mitigations=off</cmdline></os><features><acpi/></features>"""
# The hosts have no bridge, so QEMU forwards a port of its host.
NETWORK = """<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
<arg value='-netdev'/><arg value='user,id=web,hostfwd=tcp::8080-:80'/>
<arg value='-device'/><arg value='virtio-net-pci,netdev=web,addr=0x10,romfile='/>
</commandline></domain>"""
# Prints the time of day at which one of the hosts first serves the page. QEMU accepts a connection
# before its guest does, so each try is a new one.
POLLER = """
import socket, sys, time
end = time.time() + 90
while time.time() < end:
    for host in sys.argv[1:]:
        try:
            with socket.create_connection((host, 8080), 0.2) as web:
                web.sendall(b"GET / HTTP/1.0\\r\\n\\r\\n")
                if web.recv(4) == b"HTTP":
                    print(time.time())
                    sys.exit()
        except OSError:
            time.sleep(0.01)
sys.exit("the guest's port does not answer")
"""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--cuts", type=int, default=3, help="power cuts per stack")
    parser.add_argument("--stacks", nargs="+", choices=STACKS, default=STACKS)


def first_answer(lab: Lab, hosts: list[str]) -> float:
    return float(lab.run("exec", hosts[0], "python3", "-c", POLLER, *hosts))


def install_linux(lab: Lab, hosts: list[str]) -> None:
    """In place of the lab's own guest."""
    folder = disk_files.folder(layout.load(lab.name)) / "linux"
    subprocess.run([sys.executable, ROOT / "test/lab/linux_guest.py", folder], check=True)
    xml = re.sub(r"<memory .*</memory>", MEMORY, lab.run("exec", hosts[0], "cat", DEFINITION))
    xml = xml.replace("</os>", KERNEL).replace("</domain>", NETWORK)
    for host in hosts:
        lab.run("exec", host, "tee", DEFINITION, stdin=xml)
    (home,) = guests_by_host(lab)
    if lab.stack == "stock":
        lab.run("exec", home, "crm_resource", "--restart", "--resource", GUEST)
        return
    lab.run("exec", home, "wardomctl", "guest", "unprotect", GUEST)
    lab.run("exec", home, "virsh", f"destroy {GUEST}; define {DEFINITION}; start {GUEST}")
    # All hosts have these files, though Wardom cannot tell that of a tmpfs.
    waivers = [f"--waive=kernel:/srv/guests/linux/{name}" for name in ("kernel", "initrd")]
    lab.run("exec", home, "wardomctl", "guest", "protect", GUEST, *waivers)


def cut_its_host(lab: Lab, hosts: list[str]) -> float:
    first_answer(lab, hosts)
    (victim,) = guests_by_host(lab)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        answered = pool.submit(first_answer, lab, [host for host in hosts if host != victim])
        time.sleep(1)  # until the poller has started
        lab.run("cut", victim)
        answered_at = answered.result()
    cut_ms = max(event["t_ms"] for event in lab.events() if event["event"] == "power cut")
    took = answered_at - float(cut_ms) / 1000
    tell(f"{lab.stack}: {victim} cut, the port answers after {took:.2f} s")
    lab.run("power", victim, "on")
    wait_until(f"return of {victim}", REJOIN_LIMIT_S, lambda: rejoined(lab, victim), SETTLE_SAMPLES)
    if lab.stack == "stock":  # it may take the guest back to its first host
        lab.run("exec", victim, "crm_resource", "--wait")
    return took


def boot(options: argparse.Namespace) -> dict[str, Any]:
    """A Linux guest's service after a power cut: Wardom against stock Pacemaker."""
    stacks = {}
    for stack in options.stacks:
        tell(f"{stack}: a lab of 3 hosts and a Linux guest")
        with Lab(stack, 3, 1, "--disks", "files") as lab:
            hosts = [host["name"] for host in lab.hosts()]
            install_linux(lab, hosts)
            stacks[stack] = summary([cut_its_host(lab, hosts) for _ in range(options.cuts)])
    return {
        "bench": "boot",
        "measures": "seconds from the power cut until the guest's web server answers on another "
        "host; Debian's kernel and busybox from an initramfs, emulated",
        "stacks": stacks,
    }
