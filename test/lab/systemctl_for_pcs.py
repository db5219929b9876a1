#!/usr/bin/python3
"""/bin/systemctl of a lab host on which pcs is to manage services.

The real systemctl, offline, finds and enables units. Starting is the lab's: corosync and Pacemaker
go to the host's supervisor, and any other unit has its ExecStart= run.
"""

import json
import os
import pathlib
import socket
import subprocess
import sys

REAL = "/usr/bin/systemctl.real"
OFFLINE = {**os.environ, "SYSTEMD_OFFLINE": "1", "SYSTEMCTL_SKIP_SYSV": "1"}
UNIT_PATH = ("/etc/systemd/system", "/lib/systemd/system")
NOT_FOUND = 5


def supervise(verb, service):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect("/opt/wardom-lab/host/control")
        connection.sendall(json.dumps({"verb": verb, "service": service}).encode() + b"\n")
        return json.loads(connection.makefile().readline()).get("error", 0)


def main():
    verb, unit = sys.argv[1], sys.argv[-1]
    if verb not in ("start", "stop"):
        return subprocess.run([REAL, *sys.argv[1:]], env=OFFLINE, check=False).returncode
    if unit in ("corosync.service", "pacemaker.service"):
        return supervise(verb, unit.removesuffix(".service"))
    files = [file for folder in UNIT_PATH if (file := pathlib.Path(folder, unit)).exists()]
    if not files:
        print(f"Unit {unit} not found.", file=sys.stderr)
        return NOT_FOUND
    key = f"Exec{verb.capitalize()}="
    commands = [line.removeprefix(key).split() for line in files[0].read_text().splitlines()
                if line.startswith(key)]
    return max((subprocess.run(one, check=False).returncode for one in commands), default=0)


if __name__ == "__main__":
    sys.exit(main())
