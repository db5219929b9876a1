#!/usr/bin/env python3
"""`wardomctl history --file`, on a history that the real store has written.

    health_history_command.py WARDOMCTL BENCH_HEALTH_HISTORY
"""

import csv
import io
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
import unittest

WARDOMCTL, GENERATOR = sys.argv[1:3]
RELEASED = pathlib.Path(__file__).resolve().parents[1] / "released/212e04c/recoveries.jsonl"
TEXTS = ['=cmd|"/c calc"!A1', " @SUM(1,2)", "a\x1b[2J\nb\x9b", "Lüfter"]
STEPS = 450  # more than two pages


def step(at_ms, text, recovery="0"):
    return json.dumps({"recovery": recovery * 32, "at_ms": at_ms, "host": 1, "text": text}) + "\n"


class History(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(suffix="?#%")))
        at_ms = int(time.time() - 3600) * 1000
        (cls.folder / "recoveries.jsonl.old").write_bytes(RELEASED.read_bytes())
        (cls.folder / "recoveries.jsonl").write_text(
            "".join(step(at_ms, text) for text in TEXTS) + "torn\n"
            + "".join(step(at_ms, f"step {n}", "b") for n in range(STEPS)))
        subprocess.run([GENERATOR, cls.folder, "4", "2", "1"], check=True, capture_output=True)

    def run_history(self, *arguments, file="history.db", **environment):
        return subprocess.run(
            [WARDOMCTL, "history", "--file", self.folder / file, *arguments], check=False,
            env={**os.environ, "LC_ALL": "C.UTF-8", "TZ": "UTC", "COLUMNS": "80", **environment},
            capture_output=True, encoding="utf-8")

    def history(self, *arguments, **environment):
        done = self.run_history(*arguments, **environment)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return done.stdout

    def test_picture_has_the_terminals_width_and_shows_the_gap(self):
        for columns in (60, 80, 200):
            text = self.history("n1", "sensor 2", COLUMNS=str(columns))
            self.assertIn("n1: temperature/Sensor 2, in C\n", text)
            self.assertEqual(max(map(len, text.splitlines())), columns - 1)
            rows = [line[4:].ljust(columns - 5) for line in text.splitlines()
                    if line[3:4] in ("┤", "│")]
            blank = [n / columns for n, column in enumerate(zip(*rows, strict=True))
                     if set(column) == {" "} and n < columns * 0.9]
            self.assertTrue(blank and 0.27 < min(blank) and max(blank) < 0.42, text)

    def test_text_is_ascii_outside_a_utf8_locale(self):
        self.assertRegex(self.history("g1", "cpu", LC_ALL="C"), r"^[ -~\n]*\*\*[ -~\n]*$")
        self.assertIn("L?fter", self.history("n1", LC_ALL="C"))

    def test_listing_has_series_and_one_line_for_a_recovery(self):
        text = self.history("n1")
        self.assertRegex(text, r"temperature/Sensor 1 +[\d.]+ +[\d.]+ +[\d.]+ +C\n")
        self.assertEqual(text.count("wardomctl timeline bbbbbbbb"), 1)
        self.assertIn("a?[2J?b?\n", text)
        self.assertIn("could not be read: 1;", text)

    def test_json_has_every_line_whole(self):
        shown = json.loads(self.history("n1", "--json", "--since", "1970-01-01",
                                        "--until", "2100-01-01"))
        records = [event["record"] for event in shown["events"] if "record" in event]
        released = [json.loads(line) for line in RELEASED.read_text().splitlines()]
        self.assertEqual([record for record in records if "teller" in record], released)
        self.assertEqual(len(records), len(released) + len(TEXTS) + STEPS)

    def test_csv_holds_no_formula(self):
        rows = csv.DictReader(io.StringIO(self.history("n1", "--csv")))
        self.assertEqual([row["what"] for row in rows if row["kind"] == "event"],
                         ["'" + TEXTS[0], "'" + TEXTS[1], "a?[2J?b?", "Lüfter"])

    def test_export_in_pages_has_each_reading_once(self):
        def exported(*more):
            return json.loads(self.history("g1", "cpu", "--json", "--since", "5d", *more))["points"]
        coarse, fine = exported(), exported("--step", "10s")
        self.assertLessEqual(len(coarse), 500)
        self.assertGreater(len(fine), 8640)
        self.assertEqual(len({point["at_ms"] for point in fine}), len(fine))
        for key, join in (("readings", sum), ("min", min), ("max", max)):
            self.assertEqual(join(p[key] for p in fine), join(p[key] for p in coarse))

    def test_times_are_local(self):
        shown = json.loads(self.history("g1", "--json", "--since", "2020-07-01 02:00", "--until",
                                        "2020-07-01T03:00:00+01:00", TZ="CET-1CEST"))
        self.assertEqual((shown["since_ms"], shown["until_ms"]), (1593561600000, 1593568800000))
        self.assertRegex(self.history("g1", "cpu", "--csv", TZ="IST-5:30"), r":00\+05:30,")

    def test_mistakes_are_named(self):
        for arguments, code, said in (
                (["n1", "sensor"], 2, "fits 2 series of n1; name one:\n  temperature/Sensor 1\n"),
                (["n1", "volts"], 1, 'no series with "volts"'),
                (["n9"], 1, 'history of the host "n1"'),
                (["n1", "--since", "2026-02-30"], 2, "is no time"),
                (["n1", "--since", "1h", "--until", "2h"], 2, "is empty"),
                (["g1", "cpu", "--csv", "--step", "1s"], 2, "more than 100000 steps"),
                (["g1", "--csv", "--json"], 2, "excludes")):
            done = self.run_history(*arguments)
            self.assertEqual((done.returncode, done.stdout), (code, ""), arguments)
            self.assertIn(said, done.stderr)
        for file, said in (("none", "No such file"), ("recoveries.jsonl", "is damaged"),
                           (".", "not a regular file")):
            self.assertIn(said, self.run_history("n1", file=file).stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
