"""What `wardom-predict read` makes of real outputs of drives, BMCs and kernels."""

from __future__ import annotations

import collections
import json
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator
from typing import Any

READ_LIMIT_S = 120


def inputs_in(folder: pathlib.Path) -> Iterator[tuple[str, pathlib.Path]]:
    """Each sample below `folder` and its kind, told by what it holds."""
    if (folder / "sys").is_dir():
        yield "sysfs", folder
    elif (folder / "redfish").is_dir() or (folder / "index.json").is_file():
        yield "redfish", folder
    else:
        for path in sorted(folder.iterdir()):
            if path.is_dir():
                yield from inputs_in(path)
            elif path.suffix == ".json":
                text = path.read_bytes()
                of_smartctl = b'"smartctl"' in text or b'"device"' in text
                yield "smartctl" if of_smartctl else "nvme", path


def says_it_fails(kind: str, path: pathlib.Path) -> bool:
    """By the drive's own verdict, read here without Wardom's parsers."""
    if kind not in ("smartctl", "nvme"):
        return False
    try:
        output = json.loads(path.read_bytes())
        return (output.get("smart_status", {}).get("passed") is False
                or float(output.get("critical_warning", 0)) != 0)
    except (ValueError, TypeError, AttributeError):
        return False


def measure(programs: pathlib.Path, samples: pathlib.Path | None = None) -> dict[str, Any]:
    """`programs` is the directory of wardom-predict; `samples` holds archives, *.tar.*."""
    archives = sorted(samples.glob("*.tar*")) if samples else []
    if not archives:
        return {"skipped": "no directory with archives of samples was given"}
    states: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
    not_healthy, unread, failing, missed = {}, [], [], []
    with tempfile.TemporaryDirectory() as scratch:
        for archive in archives:
            folder = pathlib.Path(scratch, archive.name.partition(".tar")[0])
            folder.mkdir(exist_ok=True)
            subprocess.run(["tar", "-xf", str(archive), "-C", str(folder)], check=True)
        for kind, path in inputs_in(pathlib.Path(scratch)):
            name = str(path.relative_to(scratch))
            done = subprocess.run([str(programs / "wardom-predict"), "read", kind, str(path),
                                   "--json"], capture_output=True, check=False,
                                  timeout=READ_LIMIT_S)
            result = json.loads(done.stdout)
            state = result["state"]
            states[kind][state] += 1
            if done.returncode != 0:
                unread.append(name)
            if state != "healthy":
                why = result["why"] or result["findings"][0]["what"]
                not_healthy[name] = f"{state}: {why}"
            if says_it_fails(kind, path):
                failing.append(name)
                if state in ("healthy", "unknown"):
                    missed.append(name)
    return {"samples": sum(sum(counts.values()) for counts in states.values()),
            "states": {kind: dict(counts) for kind, counts in states.items()},
            "unread": unread, "drives_that_say_they_fail": len(failing), "missed": missed,
            "not_healthy": not_healthy, "met": not unread and not missed}
