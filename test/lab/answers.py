"""Holds what `wardomctl … --json` prints in a lab against the schema that Wardom publishes."""

from __future__ import annotations

import functools
import json
import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

import jsonschema

NUMBER = re.compile(r"\d+")


@functools.cache
def schema_of(programs: str) -> dict:
    return json.loads(subprocess.check_output([Path(programs, "wardomctl"), "schema"]))


@functools.cache
def predates_schema(programs: str) -> bool:
    """Such a release is run to show that a test fails without the fix."""
    return b"schema" not in subprocess.check_output([Path(programs, "wardomctl"), "--help"])


def command_of(schema: dict, argv: Sequence[str]) -> str | None:
    words = argv[3:] if argv[1] == "--socket" else argv[1:]
    named = (" ".join(words[:count]) for count in (3, 2, 1))
    return next((name for name in named if name in schema["outputs"]), None)


class AnswerCheck:
    """Collects the faults, so that a test which catches an error cannot hide one."""

    def __init__(self) -> None:
        self.faults: list[str] = []
        self.seen: set[tuple[str, str]] = set()

    def take(self, programs: str, argv: Sequence[str], printed: str) -> None:
        if not programs or not printed or "wardomctl" not in argv or "--json" not in argv:
            return
        if predates_schema(programs):
            return
        schema = schema_of(programs)
        command = command_of(schema, argv[argv.index("wardomctl"):])
        if command is None:
            self.faults.append(f"{' '.join(argv)}: has no schema")
            return
        # Most answers differ from an earlier one only in their times.
        form = (command, NUMBER.sub("0", printed))
        if form in self.seen:
            return
        self.seen.add(form)
        validator = jsonschema.Draft202012Validator(
            {**schema["outputs"][command], "$defs": schema["$defs"]})
        self.faults += [f"{command}: {error.json_path}: {error.message}"
                        for line in printed.rstrip().split("\n")  # several in `volume dump`
                        for found in validator.iter_errors(json.loads(line))
                        for error in found.context or [found]]

    def assert_none(self) -> None:
        faults, self.faults = sorted(set(self.faults)), []
        assert not faults, "answers that break the schema:\n" + "\n".join(faults)
