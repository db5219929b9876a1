#!/usr/bin/python3
"""A host joins a running ring with the quorum device 50 times, and no corosync aborts.

Run as root: /usr/bin/python3 test/lab/slow_joins.py
"""

import os
import subprocess
import unittest
from pathlib import Path

BUILD = Path(os.environ.get("WARDOM_BUILD", Path(__file__).resolve().parents[2] / "build/release"))


class Joins(unittest.TestCase):
    """The long form of a case of test/contract/votequorum_contract.cpp; it needs no lab."""

    def test_fifty_joins_over_a_slow_link(self) -> None:
        done = subprocess.run([BUILD / "bin/contract_votequorum", "[fifty-joins]"], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        if "SKIPPED:" in done.stdout:
            self.skipTest(done.stdout)


if __name__ == "__main__":
    unittest.main()
