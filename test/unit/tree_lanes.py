"""How many classes test/lab/lanes.py runs at once, and what it tries a second time."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LAB = Path(__file__).resolve().parents[1] / "lab"
sys.path.insert(0, str(LAB))

from lane_budget import LaneBudget, ProcessorTime

# Its test goes wrong only at the first run.
MODULE = """
import contextlib, os, pathlib, unittest
import safety

class Case(unittest.TestCase):
    def test_it(self):
        with open(__name__ + ".runs", "a") as runs:
            first = runs.tell() == 0
            runs.write("x")
        if first:
            {}
        else:
            {}
"""
TWO_WRITERS = "safety.check_events([{'event': 'two writers'}])"
CAUGHT = f"with contextlib.suppress(AssertionError): {TWO_WRITERS}"


class Budget(unittest.TestCase):
    def lanes_after(self, *percent_per_lab, most=4):
        """Five minutes with each of these costs; the machine has no more than 100 percent."""
        now = ProcessorTime(0, 0)
        budget = LaneBudget(most, now)
        for percent in percent_per_lab:
            for _ in range(60):
                labs = budget.lanes()
                now = ProcessorTime(now.busy + min(100, labs * percent), now.total + 100)
                budget.record(labs, now)
        return budget.lanes()

    def test_as_many_run_as_leave_the_processors_unsaturated(self):
        self.assertEqual([self.lanes_after(percent) for percent in (5, 27, 40, 90)], [4, 3, 2, 2])

    def test_it_follows_the_speed_of_the_machine(self):
        self.assertEqual(self.lanes_after(20, 50), 2)
        self.assertEqual(self.lanes_after(50, 10), 4)

    def test_one_lane_is_one(self):
        self.assertEqual(self.lanes_after(5, most=1), 1)


class SecondTries(unittest.TestCase):
    def run_lanes(self, *first_runs, later="pass"):
        """The exit code, how often each test ran, and those that are listed as second tries."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("lanes.py", "lane_budget.py", "safety.py"):
            shutil.copy(LAB / name, folder)
        for number, first in enumerate(first_runs):
            (folder / f"m{number}.py").write_text(MODULE.format(first, later))
        listed = folder / "listed"
        listed.touch()
        done = subprocess.run([sys.executable, folder / "lanes.py", "--second-try", listed],
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.stdout.splitlines()[-1] == "OK", done.returncode == 0, done)
        runs = [path.stat().st_size for path in sorted(folder.glob("*.runs"))]
        return done.returncode, runs, listed.read_text().split()

    def test_an_ordinary_failure_is_tried_again_whatever_it_says(self):
        self.assertEqual(self.run_lanes("self.fail('two writers')", "pass"),
                         (0, [2, 1], ["m0.Case.test_it"]))

    def test_a_second_failure_counts(self):
        self.assertEqual(self.run_lanes("self.fail()", later="self.fail()"), (1, [2], []))

    def test_many_failures_are_not_tried_again(self):
        self.assertEqual(self.run_lanes(*["self.fail()"] * 4), (1, [1] * 4, []))

    def test_a_second_try_does_not_hide_a_process_that_died(self):
        self.assertEqual(self.run_lanes("self.fail()", "os._exit(9)"), (1, [1, 1], []))

    def test_a_broken_safety_rule_is_final(self):
        for first in (TWO_WRITERS, CAUGHT, f"self.addCleanup(os._exit, 0); {TWO_WRITERS}",
                      "with safety.checking(safety.Rule.NO_HARM): self.fail()"):
            with self.subTest(first):
                self.assertEqual(self.run_lanes(first), (3, [1], []))

    def test_so_is_one_that_the_second_try_breaks(self):
        self.assertEqual(self.run_lanes("self.fail()", later=CAUGHT), (3, [2], []))


if __name__ == "__main__":
    unittest.main()
