#!/usr/bin/env python3
"""No shell script pipes into a reader that may leave before the end of its input.

A slower writer then dies of SIGPIPE, and `pipefail` fails the pipeline by chance.
Scripts without `pipefail` are held to the rule too, since they may get the option later.
"""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = (".ci", "packaging", "scripts", "test")
SHEBANG = re.compile(rb"#!.*\b(ba|da)?sh\b")
EARLY_READER = re.compile(r"""(?<!\|)\|&?\s*(?:\\\n\s*)?(?:
      e?grep\b[^|\n;]*?\s(?:-[a-zA-Z]*[qml]\w*|--quiet|--silent|--max-count\S*)(?=\s|$)
    | (?:head|cmp|read)\b
    | sed\b[^|\n]*[\d/;{ ][qQ]\b
    | awk\b[^|\n]*\bexit\b)""", re.VERBOSE | re.MULTILINE)


def is_shell(path):
    if not path.is_file():
        return False
    with path.open("rb") as stream:
        return path.suffix in (".sh", ".spec") or SHEBANG.match(stream.readline(200))


class Pipes(unittest.TestCase):
    def test_no_script_has_a_reader_that_leaves_early(self):
        scripts = [path for folder in FOLDERS for path in (ROOT / folder).rglob("*")
                   if is_shell(path)]
        self.assertIn(ROOT / "scripts/install-deps", scripts)
        self.assertEqual([f"{path.relative_to(ROOT)}: {found.group()}" for path in scripts
                          for found in EARLY_READER.finditer(path.read_text())], [],
                         "read all of the input, or match the output of $(…)")

    def test_such_readers_are_recognised(self):
        for line in ("apt-cache policy a | grep -q 'Candidate: [^(]'", "a | grep -E -m1 b",
                     "a |\n  head -n1", "a | \\\n  grep b --quiet", "a | sed 1q",
                     "a | awk '{print; exit}'", "a | cmp -s - b"):
            self.assertRegex(line, EARLY_READER)
        for line in ("a || grep -q b c", "a | grep b >/dev/null", "a | sed -n 1p",
                     "a | while read -r b"):
            self.assertNotRegex(line, EARLY_READER)


if __name__ == "__main__":
    unittest.main()
