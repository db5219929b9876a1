"""wardom-predict's commands about the disk model, as people call them, on generated drives.

    health_predict.py PROGRAM GENERATOR
"""

import json
import lzma
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM, GENERATOR = sys.argv[1:3]
READINGS = """serial_number,model,hours,smart_5,smart_187,smart_197,smart_198
A,generated,9000,0,0,0,0
A,generated,9500,8,3,16,16
A,generated,9524,24,9,48,48
B,generated,9000,0,,0,0
"""
HEADER = "serial_number,hours_from,hours_to,fails,smart_5,smart_189\n"
NO_XGBOOST = {**os.environ, "WARDOM_XGBOOST": "/nonexistent/libxgboost.so"}


def generated_histories(drives, prefix="G"):
    """High-fly writes announce every failure. Reallocated sectors, the plain rule's sign, none."""
    chance = random.Random(prefix)
    rows = [HEADER]
    for number in range(drives):
        at = chance.randrange(5000, 20000)
        rows.append(f"{prefix}{number},0,{at},0,0,0\n")
        rows.append(f"{prefix}{number},{at},{at + 48},1,0,2\n" if number % 4 == 0 else
                    f"{prefix}{number},{at},{at + 5000},0,8,0\n")
    return "".join(rows)


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.model = self.folder / "disk.model"

    def run_it(self, *words, given="", code=0, env=None):
        done = subprocess.run([PROGRAM, *map(str, words)], capture_output=True, env=env,
                              input=given if isinstance(given, bytes) else given.encode())
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout.decode(), done.stderr.decode()

    def answer(self, *words, **more):
        return json.loads(self.run_it(*words, "--json", **more)[0])


class Score(Case):
    def risks(self, given, **more):
        said, _ = self.run_it("score-disks", "--model", "shipped", given=given, **more)
        return [float(line) for line in said.splitlines()]

    def test_one_risk_a_reading_from_the_past_alone_and_without_xgboost(self):
        risks = self.risks(READINGS, env=NO_XGBOOST)
        self.assertEqual([risk > 0.05 for risk in risks], [False, True, True, False])
        self.assertEqual(self.risks("".join(READINGS.splitlines(True)[:3])), risks[:2])
        self.assertEqual(self.answer("score-disks", "--model", "shipped", given=READINGS),
                         {"within_s": 30 * 86400, "risks": risks})

    def test_needs_no_option_and_no_library_of_xgboost(self):
        self.assertEqual(len(self.run_it("score-disks", given=READINGS)[0].split()), 4)
        self.assertNotIn("xgboost", subprocess.check_output(["ldd", PROGRAM], text=True))

    def test_drives_may_be_mixed(self):
        header, *rows = READINGS.splitlines(True)
        risks, order = self.risks(READINGS), (0, 3, 1, 2)
        self.assertEqual(self.risks(header + "".join(rows[i] for i in order)),
                         [risks[i] for i in order])

    def test_tables_as_people_save_them(self):
        for given in (READINGS.replace("\n", "\r\n").encode("utf-16"),
                      "Drives\n\n" + READINGS.replace(",", " ; "),
                      READINGS.replace("serial_number", '"Serial Number"').replace(",,", ",NA,"),
                      READINGS.replace("smart_5", "smart_5_raw").replace("9000", "9e3"),
                      lzma.compress(READINGS.encode())):
            self.assertEqual(self.risks(given), self.risks(READINGS), given)

    def test_bad_input_is_named_and_nothing_is_printed(self):
        for given, cause in (
                ("", "standard input is empty"),
                ("1,2\n", "no header with serial_number"),
                (READINGS.replace("hours", "h"), "line 1: the header has no column hours"),
                (READINGS.replace("187", "5"), "line 1: the header has smart_5 twice"),
                ("serial_number,hours\n", "line 1: the header has no SMART attribute"),
                (READINGS.replace("9500", "soon"), 'line 3: hours is "soon"'),
                (READINGS.replace("9500", "9.500"), 'line 3: hours is "9.500"'),
                (READINGS.replace("9500", "inf"), 'line 3: hours is "inf"'),
                (READINGS.replace(",24,", ",-1,"), 'line 4: smart_5 is "-1"'),
                (READINGS.replace("9500", "9,500"), "line 3: the row has 8 cells"),
                (READINGS[:-5], "line 5: the row has 5 cells"),
                (READINGS.replace("B", ""), "line 5: serial_number is empty"),
                (READINGS.replace("B", "Total"), "line 5: this row holds totals"),
                (READINGS.replace("B", '"B'), "line 5: this quote is never closed"),
                (lzma.compress(READINGS.encode())[:-9], "damaged or cut short")):
            said, told = self.run_it("score-disks", given=given, code=2)
            self.assertEqual(said, "")
            self.assertIn(cause, told)

    def test_a_foreign_model_is_refused(self):
        self.model.write_text("{}")
        _, told = self.run_it("score-disks", "--model", self.model, given=READINGS, code=2)
        self.assertIn(f"{self.model} is no disk model", told)


class Train(Case):
    def test_learns_and_does_so_alike_each_time(self):
        table = self.folder / "generated.csv.xz"
        table.write_bytes(lzma.compress(generated_histories(1200).encode()))
        trained = self.answer("train", table, "-o", self.model, "--credit", "generated")["held_out"]
        self.assertEqual(trained["caught_at"]["0.01"], 1)
        self.assertEqual(trained["plain_rule_caught_at"]["0.04"], 0)
        first = self.model.read_bytes()
        said, told = self.run_it("train", "-o", self.model, "--credit", "generated",
                                 given=generated_histories(1200))
        self.assertEqual(self.model.read_bytes(), first)
        self.assertIn("tree 60 of 60", told)
        self.assertIn("100.0 %", said)

        again = self.answer("evaluate", table, "--model", self.model, env=NO_XGBOOST)
        self.assertEqual({key: again[key] for key in trained}, trained)
        self.assertEqual((again["outside_fit"], again["credit"]), (True, "generated"))
        self.assertAlmostEqual(again["drives"], 360, delta=50)
        others = self.answer("evaluate", "--model", self.model, given=generated_histories(40, "H"))
        self.assertEqual((others["drives"], others["caught_at"]["0.01"]), (40, 1))
        riskiest = others["calibration"][-1]
        self.assertAlmostEqual(riskiest["predicted"], riskiest["observed"], delta=0.3)

    def test_drives_of_the_fit_are_not_passed_off_as_others(self):
        given = generated_histories(120)
        self.assertNotIn("held_out", self.answer("train", "-o", self.model, "--hold-out", 0,
                                                 given=given))
        said, told = self.run_it("evaluate", "--model", self.model, "--json", given=given)
        self.assertFalse(json.loads(said)["outside_fit"])
        self.assertIn("fitted to these drives", told)

    def test_refusals_leave_the_model_alone(self):
        self.model.write_text("as it was")
        for given, code, cause in (
                (HEADER + "A,0,9,1,0,0\n", 3, "1 drive with 1 failure, and needs 100 with 20"),
                (HEADER + "A,9,0,0,0,0\n", 2, "line 2: hours_to is less than hours_from"),
                (HEADER + "A,0,9,2,0,0\n", 2, 'line 2: fails is "2"'),
                (HEADER + "A,0,9,0,0,0\n" * 2, 2, "line 3: hours_from is less"),
                (HEADER + "A,0,9,1,0,0\nA,9,10,0,0,0\n", 2, "line 3: drive A has failed")):
            self.assertIn(cause, self.run_it("train", "-o", self.model, "--hold-out", 0,
                                             given=given, code=code)[1])
        self.assertIn("apt install libxgboost0",
                      self.run_it("train", "-o", self.model, code=1, env=NO_XGBOOST)[1])
        self.assertIn("also the input",
                      self.run_it("train", self.model, "-o", self.model, code=2)[1])
        self.assertEqual(self.model.read_text(), "as it was")


class Retrain(Case):
    def history(self, name, first, count):
        path = self.folder / name
        subprocess.run([GENERATOR, path, str(first), str(count)], check=True)
        return path

    def timer(self, retrain):
        config = self.folder / "wardom.toml"
        config.write_text((ROOT / "packaging/wardom.toml.example").read_text() +
                          f"\n[health]\nretrain = {retrain}\n")
        return "train", "-o", self.model, "--timer", "--config", config, "--history"

    def test_only_a_better_model_replaces_the_present_one(self):
        hosts = self.history("hosts/n1.db", 0, 200), self.history("hosts/n2.db", 200, 200)
        self.assertEqual(self.answer(*self.timer("false"), *hosts)["result"], "off")
        self.assertFalse(self.model.exists())

        first = self.answer(*self.timer("true"), *hosts)
        self.assertEqual(first["result"], "written")
        self.assertEqual(first["held_out"]["caught_at"]["0.01"], 1)
        self.assertLess(first["present"]["caught_at"]["0.01"], 0.5)
        self.assertIn("Backblaze", self.model.read_text())
        written = self.model.stat()

        second = self.answer("train", "-o", self.model, "--history", self.folder / "hosts")
        self.assertEqual((second["result"], second["present"]), ("kept", first["held_out"]))
        self.assertEqual(self.model.stat().st_ino, written.st_ino)
        judged = self.answer("evaluate", "--model", self.model, "--history", *hosts)
        self.assertEqual(judged["drives"], first["held_out"]["drives"])

        self.model.write_text(self.model.read_text()[:5000])
        said, told = self.run_it("train", "-o", self.model, "--history", *hosts)
        self.assertIn("cut short", told)
        self.assertIn(f"wrote {self.model}", said)
        self.assertNotEqual(self.model.stat().st_ino, written.st_ino)  # by a rename

    def test_too_little_history_is_no_failure_of_the_timer(self):
        few = self.history("history.db", 0, 12)
        numbers = r"too little history .* \d+ drives with \d failures?, and needs 100 with 20"
        self.assertRegex(self.run_it("train", "-o", self.model, "--history", few, code=3)[1],
                         numbers)
        self.assertRegex(self.run_it(*self.timer("true"), few, env=NO_XGBOOST)[0], numbers)
        self.assertEqual(self.answer(*self.timer("true"), self.folder / "none.db")["result"],
                         "too-little-history")
        self.assertFalse(self.model.exists())

    def test_a_foreign_history_is_named(self):
        foreign = self.folder / "history.db"
        foreign.write_text(READINGS * 50)
        self.assertIn(str(foreign), self.run_it(*self.timer("true"), foreign, code=2)[1])


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
