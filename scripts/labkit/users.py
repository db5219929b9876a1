"""Accounts for each role, in a lab host's own /etc. They outlast a power cut."""

from __future__ import annotations

from . import host as hosts
from .layout import Host, Lab

# Each account, and the group that gives it its role.
USERS = {"viewer1": "wardom-viewer", "operator1": "wardom-operator", "admin1": "wardom-admin",
         "nobody1": ""}
# The same on every host, and far from what a machine gives its people.
FIRST_UID = 47001


def create(lab: Lab, host: Host, password: str | None = None) -> None:
    """Makes what is missing. Without a password nobody can log in to the accounts."""
    script = ["set -e"]
    for uid, (user, group) in enumerate(USERS.items(), FIRST_UID):
        if group:
            script.append(f"groupadd --force --system {group}")
        script.append(f"getent passwd {user} >/dev/null || useradd --uid {uid} --no-log-init "
                      f"--create-home --shell /bin/bash --groups '{group}' {user}")
    hosts.execute(lab, host, ["sh", "-c", "\n".join(script)])
    if password is not None:
        hosts.execute(lab, host, ["chpasswd", "--crypt-method", "SHA512"],
                      stdin="".join(f"{user}:{password}\n" for user in USERS))


def as_user(user: str, *argv: str) -> list[str]:
    """The command that runs argv on a host with that account's groups, as after a login."""
    return ["setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups", "--", *argv]
