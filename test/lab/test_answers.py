#!/usr/bin/python3
"""The check of answers finds a wrong one."""

import json
import os
import unittest
from pathlib import Path

from answers import AnswerCheck

ROOT = Path(__file__).resolve().parents[2]
BUILD = os.environ.get("WARDOM_BUILD", ROOT / "build/release")
PROGRAMS = os.environ.get("WARDOM_BIN") or f"{BUILD}/bin"


class Answers(unittest.TestCase):
    def test_a_wrong_word_is_named_with_its_place(self):
        hosts = json.loads((ROOT / "test/released/a3aa4e31/json/host-list.json").read_text())
        argv = ["wardomctl", "host", "list", "--json"]
        check = AnswerCheck()
        check.take(PROGRAMS, argv, json.dumps(hosts))
        check.assert_none()
        hosts[1]["state"] = "asleep"
        check.take(PROGRAMS, argv, json.dumps(hosts))
        with self.assertRaisesRegex(AssertionError, r"host list: \$\[1\]\.state: 'asleep'"):
            check.assert_none()


if __name__ == "__main__":
    unittest.main()
