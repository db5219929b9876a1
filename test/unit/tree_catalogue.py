"""The catalogue of problems against the source, and printed commands against wardomctl.

tree_catalogue.py WARDOMCTL
"""

from __future__ import annotations

import itertools
import re
import shlex
import subprocess
import sys
import unittest
from pathlib import Path

import tomllib

ROOT = Path(__file__).resolve().parents[2]
WARDOMCTL = sys.argv[1]
ENTRIES = tomllib.loads((ROOT / "libha/features/problems/catalogue/problems.toml").read_text())
SOURCES = {path: path.read_text() for folder in ("libha", "agents", "fencing", "ocf")
           for path in (ROOT / folder).rglob("*.[ch]pp") if "node_modules" not in path.parts}
USE = re.compile(r'"([a-z/-]+)"_problem')
ARGUMENT = re.compile(r"{(\w+)}")
COMMAND = re.compile(r"`(wardomctl\b[^`]*)`")
PLACEHOLDER = re.compile(r"\b[A-Z]{3,}\b(?<!CONT)|[<…]")
SUBJECTS = {"host", "guest", "guests", "domain", "self", "parts", "no_parts"}
CHOICES = {"severity": {"critical", "warning", "note"}, "scope": {"host", "domain", "viewpoint"},
           "caused_by": {"downtime", "restart", "reconfiguration"}}
# Files that give arguments to a problem whose id another file has chosen.
COMPLETED_BY = {"host-unknown": "host_problems.cpp", "keeper-trouble": "problems.cpp",
                "watchdog-unmeasured": "problems.cpp", "unidentified": "problems.cpp",
                "libvirt-silent": "problems.cpp", "hook-not-called": "problems.cpp"}
SENTENCES = ("what", "where", "remedy")
EXPLANATION = ("meaning", "consequence", "advice")


def cases():
    """Each id and each of its cases, with only what that one says itself."""
    for name, entry in ENTRIES.items():
        yield name, {key: value for key, value in entry.items() if not isinstance(value, dict)}
        yield from ((f"{name}/{case}", changes) for case, changes in entry.items()
                    if isinstance(changes, dict))


def spellings(pattern):
    """The text with and without its optional parts, and with n1 for each argument."""
    filled = ARGUMENT.sub("n1", pattern.replace("{kind}", "apart"))
    for kept in ("", r"\1"):
        yield re.sub(r"{\?([^{}]*)}", kept, filled)


def commands_of(remedy):
    """Those that end the problem, and any other."""
    for start in re.finditer(r"{\$ ", remedy):
        depths = itertools.accumulate((c == "{") - (c == "}") for c in remedy[start.start():])
        length = list(depths).index(0)
        yield remedy[start.end():start.start() + length].split(" @")[0]
    yield from re.findall(r"`([^`]*)`", remedy)


def parse(command):
    return subprocess.run([WARDOMCTL, "--parse-only", *shlex.split(command)[1:]],
                          capture_output=True, text=True, timeout=30, check=False)


def messages_in(source):
    """Its string literals, each joined with its neighbours; X stands for what is added between."""
    code = re.sub(r"^\s*//.*$", "", source, flags=re.MULTILINE)
    code = re.sub(r'"\s*\+?\s*"', "", code.replace('\\"', ""))
    code = re.sub(r'"\s*\+[^";]*?\+\s*"', "X", code)
    return re.findall(r'"([^"\n]*)"', code)


class Catalogue(unittest.TestCase):
    maxDiff = None

    def test_the_source_and_the_catalogue_have_the_same_ids(self):
        used = {name for source in SOURCES.values() for name in USE.findall(source)}
        known = {name for name, _ in cases()}
        self.assertEqual(used - known, set())
        self.assertEqual(known - used, set())

    def test_a_file_that_raises_a_problem_gives_its_arguments(self):
        for name, wording in cases():
            entry = name.partition("/")[0]
            users = "".join(source for source in SOURCES.values() if f'"{entry}' in source)
            if entry in COMPLETED_BY:
                users += SOURCES[ROOT / "libha/features/status" / COMPLETED_BY[entry]]
            for argument in ARGUMENT.findall(" ".join(wording.get(key, "") for key in SENTENCES)):
                with self.subTest(name=name, argument=argument):
                    # flap_watch.cpp makes this one for all who need it.
                    implicit = SUBJECTS | {"quiet_time"}
                    self.assertTrue(argument in implicit or f'"{argument}"' in users)

    def test_each_entry_is_whole(self):
        checks = re.findall(r'\(\s*"(\w+)"', SOURCES[ROOT / "libha/admin/doctor/examination.cpp"])
        for name, wording in cases():
            with self.subTest(name):
                required = set() if "/" in name else {"what", "remedy", "page", *EXPLANATION}
                self.assertLessEqual(required, wording.keys())
                optional = {*SENTENCES, *CHOICES, "check",
                            *(["each_host", "explains_downtime"] if required else [])}
                self.assertLessEqual(wording.keys(), required | optional)
                for key in CHOICES.keys() & wording.keys():
                    self.assertIn(wording[key], CHOICES[key])
                self.assertIn(wording.get("check", "domain"), checks)
                for key in SENTENCES:
                    self.assertEqual(*(wording.get(key, "").count(brace) for brace in "{}"))

    def test_the_reference_is_current(self):
        subprocess.run([ROOT / "scripts/problem-reference", "--check"], check=True)


class PrintedCommands(unittest.TestCase):
    def test_a_wrong_command_is_noticed_and_a_right_one_is_not_run(self):
        for wrong in ("guest move g1", "status --al", "host confirm-dead", "volume move --to x"):
            self.assertEqual(parse(f"wardomctl {wrong}").returncode, 2, wrong)
        right = parse("wardomctl config check /nonexistent")
        self.assertEqual((right.returncode, right.stdout, right.stderr), (0, "", ""))

    def test_each_command_of_the_catalogue_parses_as_printed(self):
        for name, wording in cases():
            explanation = " ".join(wording.get(key, "") for key in EXPLANATION)
            patterns = [*commands_of(wording.get("remedy", "")), *COMMAND.findall(explanation)]
            for command in {one for pattern in patterns for one in spellings(pattern)}:
                with self.subTest(name=name, command=command):
                    self.assertTrue(shlex.split(command))
                    if command.startswith("wardomctl "):
                        self.assertEqual(parse(command).stderr, "")

    def test_no_remedy_leaves_a_placeholder_to_the_reader(self):
        for name, wording in cases():
            for command in commands_of(wording.get("remedy", "")):
                with self.subTest(name):
                    self.assertNotRegex(command, PLACEHOLDER)

    def test_every_other_message_names_only_commands_and_flags_that_exist(self):
        commands = {command: path for path, source in SOURCES.items()
                    for message in messages_in(source) for command in COMMAND.findall(message)}
        self.assertGreater(len(commands), 50)
        for command, path in commands.items():
            if re.match(r"wardomctl( \w+)? ?X", command) and parse(command).returncode != 0:
                continue  # the command itself is computed
            with self.subTest(file=path.name, command=command):
                self.assertNotRegex(parse(command).stderr, "is not a command|not expected")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
