"""Debian's Cockpit on a lab host: its login page, PAM, its shell, and Wardom's plug-in.

cockpit-ws runs in the host's namespaces, so it dies with the host. It speaks plain HTTP, because
cockpit-tls needs systemd, and only the lab's networks reach it.
"""

from __future__ import annotations

import os
import secrets
import shutil
import stat
from pathlib import Path

from . import errors, host as hosts, run, users
from .layout import Host, Lab

PORT = 9090
SERVER = Path("/usr/lib/cockpit/cockpit-ws")
SERVER_USER = "cockpit-wsinstance"  # the only one who may run cockpit-session
SESSION = SERVER.with_name("cockpit-session")
PID_FILE = "/run/lab/cockpit.pid"
PLUGIN = "usr/share/cockpit/wardom"
BUILT = Path(__file__).resolve().parents[2] / "build" / "console"
BROWSER_ADDRESS = "10.77.0.250"
START_LIMIT_S = 30.0


def address(host: Host) -> str:
    """As the fabric reaches it."""
    return f"http://{host.address('mgmt')}:{PORT}"


def password(lab: Lab) -> str:
    """Of all accounts on all hosts of the lab; made at the first call."""
    path = lab.dir / "password"
    if not path.exists():
        path.touch(mode=0o600)
        path.write_text(secrets.token_hex(8))
    return path.read_text()


def install_plugin(lab: Lab, host: Host) -> None:
    """$WARDOM_CONSOLE if it is set, else the package's plug-in, else that of build/console."""
    chosen = os.environ.get("WARDOM_CONSOLE")
    if not chosen and lab.package and (lab.installed / PLUGIN).is_dir():
        return
    source = Path(chosen) if chosen else BUILT
    if not (source / "manifest.json").exists():
        raise errors.LabError("the console is not built", str(source),
                              "run scripts/build-console, or set WARDOM_CONSOLE to its directory")
    pid, _ = hosts.identity(lab, host)
    target = Path(f"/proc/{pid}/root") / PLUGIN
    shutil.rmtree(target, ignore_errors=True)
    shutil.copytree(source, target)


def listens(lab: Lab, host: Host) -> bool:
    return bool(hosts.execute(lab, host, ["ss", "-Hltn", f"sport = {PORT}"]).stdout)


def prepare_login(lab: Lab, host: Host) -> str:
    """Returns the server's user. Debian 13 has systemd start cockpit-session; here the server
    starts it, and must be root for that."""
    if SESSION.stat().st_mode & stat.S_ISUID:
        return SERVER_USER
    hosts.execute(lab, host, ["tee", "/etc/cockpit/cockpit.conf"],
                  stdin=f"[Basic]\nCommand = {SESSION}\n")
    return "root"


def start(lab: Lab, host: Host) -> None:
    """Also when it runs already: later logins then get the plug-in as it is now."""
    if not SERVER.exists():
        raise errors.LabError("Cockpit is missing", "this machine",
                              "run `scripts/install-deps cockpit`")
    install_plugin(lab, host)
    if listens(lab, host):
        return
    users.create(lab, host, password(lab))
    # The shell would load systemd's pages in the background, which have no systemd to ask.
    hosts.execute(lab, host, ["tee", "/usr/share/cockpit/systemd/override.json"],
                  stdin='{"preload": []}')
    run.ip_batch(lab.fabric, [f"address replace {BROWSER_ADDRESS}/24 dev mgmt"])
    user = prepare_login(lab, host)
    hosts.execute(lab, host, [
        "start-stop-daemon", "--start", "--background", "--make-pidfile", "--pidfile", PID_FILE,
        "--chuid", user, "--output", "/var/log/lab/cockpit.log", "--exec", str(SERVER),
        "--", "--no-tls", "--address", host.address("mgmt"), "--port", str(PORT)])
    run.wait_for("Cockpit", lambda: listens(lab, host), START_LIMIT_S, where=f"host {host.name}",
                 todo=f"see `lab log {host.name} cockpit`")


def stop(lab: Lab, host: Host) -> None:
    hosts.execute(lab, host, ["start-stop-daemon", "--stop", "--oknodo", "--retry", "5",
                              "--pidfile", PID_FILE, "--remove-pidfile"])
