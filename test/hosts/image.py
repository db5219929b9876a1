"""The cache of what the machines boot from. Each entry is named by a digest of its recipe."""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import guide
from support import Failure, Skipped, progress

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "support"))

import debian  # noqa: E402

CACHE = Path(os.environ.get("WARDOM_HOSTS_CACHE", "/var/cache/wardom-hosts"))
# The machines get the release on which the package was built.
SUITE = debian.own_codename()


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
    try:
        mirror = debian.mirror()
    except debian.NoArchive as reason:
        raise Skipped(reason) from None
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        qemu = cached("fetch-qemu", [mirror, SUITE])
        system = cached("bootstrap", [mirror, SUITE, guide.commands("install")[0]])
        return Image(qemu, cached("make-disk", [str(system), depends], ("guest.c",)))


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
