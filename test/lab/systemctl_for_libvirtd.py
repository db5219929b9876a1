#!/usr/bin/python3
"""systemctl of a lab host on which wardom-health is to restart libvirtd.

The host's supervisor runs libvirtd. The unit's KillMode is that of the installed unit file.
"""

import json
import pathlib
import re
import socket
import sys

UNIT = "libvirtd.service"


def supervise(verb):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect("/opt/wardom-lab/host/control")
        connection.sendall(json.dumps({"verb": verb, "service": "libvirtd"}).encode() + b"\n")
        return json.loads(connection.makefile().readline())


def main():
    words = sys.argv[1:]
    if words[0] == "show":
        pid = words[-1] == UNIT and supervise("status")["libvirtd"]["inner_pid"]
        print(f"MainPID={pid or 0}\nActiveState={'active' if pid else 'inactive'}")
        unit = pathlib.Path("/lib/systemd/system", UNIT).read_text()
        print(*re.findall("(?m)^KillMode=.*", unit))
        return 0
    if words in (["kill", "--kill-who=main", "--signal=SIGKILL", UNIT],
                 ["start", "--no-block", UNIT]):
        return supervise(words[0]).get("error", 0)
    return "the lab has no systemd"


if __name__ == "__main__":
    sys.exit(main())
