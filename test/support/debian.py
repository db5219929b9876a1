"""Debian's releases, and the archive from which this machine installs."""

import platform
import subprocess

# Those that Wardom is tested on.
CODENAMES = {"12": "bookworm", "13": "trixie"}


class NoArchive(Exception):
    pass


def own_codename():
    return platform.freedesktop_os_release().get("VERSION_CODENAME", "")


def mirror():
    found = subprocess.check_output(
        ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian",
         f"Codename: {own_codename()}"], text=True).split()
    if not found:
        raise NoArchive(f"apt knows no archive of Debian {own_codename()}; run `apt-get update`")
    return found[0]


def apt_settings():
    """Lines of apt.conf(5) that this machine needs to reach its archive."""
    return subprocess.check_output(
        ["apt-config", "dump", "--no-empty", "--format", '%f "%v";%n', "Acquire::http",
         "Acquire::https", "Acquire::Check-Valid-Until", "Acquire::Check-Date"],
        text=True).splitlines()
