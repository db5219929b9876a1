"""Holds what `wardomctl … --json` prints in a lab against the schema that Wardom publishes."""

from __future__ import annotations

import functools
import json
import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

import jsonschema

SAME_ANSWER = {"--json", "--fail", "--for", "--stays-off", "--yes-i-saw-it-off"}
NUMBER = re.compile(r"\d+")


@functools.cache
def schema_of(programs: str) -> dict:
    return json.loads(subprocess.check_output([Path(programs, "wardomctl"), "schema"]))


def command_of(schema: dict, argv: Sequence[str]) -> str | None:
    """None if it has no schema, or an option that may change what is printed."""
    words = [word for word in argv[1:] if word not in SAME_ANSWER]
    if argv[0] != "wardomctl" or "--json" not in argv or any(w.startswith("-") for w in words):
        return None
    named = [" ".join(words[:count]) for count in (2, 1)]
    return next((name for name, command in schema["commands"].items()
                 if command.get("printed_by") in named), None)


class AnswerCheck:
    """Collects the faults, so that a test which catches an error cannot hide one."""

    def __init__(self) -> None:
        self.faults: list[str] = []
        self.seen: set[tuple[str, str]] = set()

    def take(self, programs: str, argv: Sequence[str], printed: str) -> None:
        if not programs or "--json" not in argv:
            return
        schema = schema_of(programs)
        command = command_of(schema, argv)
        # Most answers differ from an earlier one only in their times.
        form = (command or "", NUMBER.sub("0", printed))
        if command is None or form in self.seen:
            return
        self.seen.add(form)
        validator = jsonschema.Draft202012Validator(
            {**schema["commands"][command]["reply"], "$defs": schema["$defs"]})
        self.faults += [f"{command}: {error.json_path}: {error.message}"
                        for error in validator.iter_errors(json.loads(printed))]

    def assert_none(self) -> None:
        faults, self.faults = sorted(set(self.faults)), []
        assert not faults, "answers that break the schema:\n" + "\n".join(faults)
