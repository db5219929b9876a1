"""Compares a build's output with a release's. Each comparison lists what is lost; additions
are allowed."""

import json
import re
from pathlib import Path

HERE = Path(__file__).resolve().parent
RELEASES = sorted(path.parent for path in HERE.glob("*/interface.json"))

# For each sample in json/: the arguments of wardomctl, on n2 after a recovery of n1.
COMMANDS = {
    "config-check": "config check",
    "domain-list": "domain list",
    "guest-list": "guest list",
    "guest-migrate": "guest migrate g2 n3",
    "guest-show": "guest show g1",
    "host-list": "host list",
    "host-show": "host show n1",
    "key-status": "key status",
    "quorum-status": "quorum status",
    "report-list": "report list",
    "status": "status",
    "status-all": "status --all",
    "timeline": "timeline",
    "volume-check": "volume check",
    "volume-show": "volume show",
    "whatif": "whatif --fail n2",
    "why-guest": "why g1",
    "why-host": "why n1",
}
JSON_TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "integer",
              float: "float", type(None): "null"}


def samples(release):
    return {path.stem: json.loads(path.read_text()) for path in sorted(release.glob("json/*.json"))}


def lost_values(old, new, path=""):
    """Where the new value lacks or changes a part of the old one."""
    if isinstance(old, dict) and isinstance(new, dict):
        return [loss for key in old for loss in (
            lost_values(old[key], new[key], f"{path}.{key}") if key in new
            else [f"{path}.{key} is gone"])]
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [loss for index, pair in enumerate(zip(old, new, strict=True))
                for loss in lost_values(*pair, f"{path}[{index}]")]
    return [] if type(old) is type(new) and old == new else [f"{path} was {old!r}, is {new!r}"]


def lost_keys(old, new, path="", optional=()):
    """Where the new answer lacks a key of the old one, or gives it another type. Values and the
    lengths of arrays may differ. The paths in `optional` may also be null or without elements."""
    def compare(olds, news, path):
        old_types = {JSON_TYPES[type(value)] for value in olds}
        if old_types <= {"null"}:  # the sample does not show the type
            return
        if not news and path not in optional:
            yield f"{path} has no element to compare"
        allowed = old_types | ({"null"} if path in optional else set())
        for kind in sorted({JSON_TYPES[type(value)] for value in news} - allowed):
            yield f"{path} was {' or '.join(sorted(old_types))}, is {kind}"
        old_objects, new_objects = of_type(dict, olds), of_type(dict, news)
        for key in sorted({key for one in old_objects for key in one}):
            if not all(key in one for one in new_objects):
                yield f"{path}.{key} is gone"
            elif new_objects:
                yield from compare([one[key] for one in old_objects if key in one],
                                   [one[key] for one in new_objects], f"{path}.{key}")
        if of_type(list, news):
            yield from compare(sum(of_type(list, olds), []), sum(of_type(list, news), []),
                               f"{path}[]")

    return list(compare([old], [new], path))


def of_type(kind, values):
    return [value for value in values if isinstance(value, kind)]


def lost_metrics(old, exposition):
    """`old` has "NAME TYPE" lines; `exposition` is Prometheus's text format."""
    now = re.findall(r"^# TYPE (.+)$", exposition, re.MULTILINE)
    return [f"metric {line} is gone" for line in old.splitlines() if line not in now]
