"""The cache of what the machines boot from. Each entry is named by a digest of its recipe."""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

import guide
from support import Failure, Skipped, progress

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("WARDOM_HOSTS_CACHE", "/var/cache/wardom-hosts"))
SUITE = "bookworm"


@dataclass(frozen=True)
class Image:
    qemu: Path  # an unpacked QEMU
    boot: Path  # disk, kernel, initrd and ssh-key


def prepare(packages: list[Path]) -> Image:
    """Builds what the cache lacks. Only what the packages depend on or recommend goes in."""
    fields = [subprocess.check_output(["dpkg-deb", "--field", package, name], text=True).strip()
              for package in packages for name in ("Depends", "Recommends")]
    names = re.sub(r" \(.*?\)", "", ", ".join(filter(None, fields))).split(", ")
    depends = ", ".join(name for name in names if name != "wardom")
    mirror = debian_mirror()
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        qemu = cached("fetch-qemu", [mirror, SUITE])
        system = cached("bootstrap", [mirror, SUITE, guide.commands("install")[0]])
        return Image(qemu, cached("make-disk", [str(system), depends], ("guest.c",)))


def debian_mirror() -> str:
    """The archive from which this machine installs."""
    mirrors = subprocess.check_output(
        ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian",
         f"Codename: {SUITE}"], text=True).split()
    if not mirrors:
        raise Skipped(f"apt knows no archive of Debian {SUITE}")
    return mirrors[0]


def cached(script: str, arguments: list[str], inputs: tuple[str, ...] = ()) -> Path:
    """The directory that `script` fills."""
    recipe = [(HERE / name).read_text() for name in (script, *inputs)] + arguments
    entry = CACHE / f"{script}-{hashlib.sha256(repr(recipe).encode()).hexdigest()[:12]}"
    if entry.exists():
        return entry
    unfinished, log = CACHE / "unfinished", CACHE / f"{script}.log"
    progress(f"image: {script}, log in {log}")
    shutil.rmtree(unfinished, ignore_errors=True)
    unfinished.mkdir()
    with log.open("w") as output:
        done = subprocess.run(["unshare", "--mount", HERE / script, unfinished, *arguments],
                              stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False)
    if done.returncode != 0:
        raise Failure(f"{script} failed:\n{log.read_text()[-2000:]}")
    return unfinished.rename(entry)
