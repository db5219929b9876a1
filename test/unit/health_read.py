"""`wardom-predict read`, on outputs that are made up.

health_read.py WARDOM_PREDICT
"""

import json
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "scripts"))
from benchkit import health_samples

PREDICT = sys.argv[1]


def drive(passed=True, **more):
    verdict = {} if passed is None else {"smart_status": {"passed": passed}}
    return json.dumps({"json_format_version": [1, 0], "model_name": "Plättchen",
                       "device": {"name": "/dev/sda", "protocol": "SCSI"},
                       "scsi_grown_defect_list": 0, **verdict, **more},
                      indent=2, ensure_ascii=False)


class Read(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def save(self, content, name="saved.json"):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return path

    def run_read(self, *words, given=""):
        return subprocess.run([PREDICT, "read", *map(str, words)], input=given, text=True,
                              capture_output=True, check=False)

    def read(self, kind, path, code=0):
        done = self.run_read(kind, path, "--json")
        self.assertEqual(done.returncode, code, done.stderr)
        result = json.loads(done.stdout)
        if code != 0:
            self.assertEqual((result["state"], result["findings"]), ("unknown", []))
            self.assertIn(result["why"], done.stderr)
        return result

    def test_sound_drive(self):
        result = self.read("smartctl", self.save(drive(temperature={"current": 37})))
        self.assertEqual((result["state"], result["findings"]), ("healthy", []))
        self.assertEqual(result["parts"][0]["measures"], {"grown_defects": 0, "temperature": 37})

    def test_failing_drive_as_people_save_it(self):
        for encoding in ("utf-8", "utf-8-sig", "utf-16", "latin-1"):
            with self.subTest(encoding):
                text = drive(passed=False).replace("\n", "\r\n")
                result = self.read("smartctl", self.save(text.encode(encoding)))
                self.assertEqual(result["state"], "evacuating")
                self.assertIn("SMART status FAILED", result["findings"][0]["what"])
                self.assertEqual(result["parts"][0]["model"], "Plättchen")

    def test_text_and_standard_input(self):
        done = self.run_read("nvme", "-", given='{"critical_warning": 8, "temperature": 300}')
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stdout, r"^evacuating\n.*read-only")
        self.assertRegex(done.stdout, r"nvme +failed +temperature 27 C")

    def test_what_is_in_doubt_is_unknown(self):
        for text in (drive(passed=None), drive(temperature={"current": 9000}),
                     drive() + "\n" + drive(passed=False)[:50]):
            result = self.read("smartctl", self.save(text))
            self.assertEqual(result["state"], "unknown")
            self.assertTrue(result["why"])

    def test_unreadable_input_is_named(self):
        self.assertIn("cut short", self.read("smartctl", self.save(drive()[:-9]), 1)["why"])
        self.assertIn("smart-log", self.read("nvme", self.save("{}"), 1)["why"])
        self.assertIn("too large", self.read("smartctl", "/dev/zero", 1)["why"])
        self.assertIn("directory", self.read("smartctl", self.folder, 1)["why"])
        self.assertIn("sys/", self.read("sysfs", self.folder, 1)["why"])
        for kind in ("smartctl", "nvme", "redfish", "sysfs"):
            self.assertIn("missing", self.read(kind, self.folder / "missing", 1)["why"])
        self.assertEqual(self.run_read("ipmi", "x").returncode, 2)

    def test_tree_of_the_kernel(self):
        for errors, state in (("0", "healthy"), ("1", "quarantined"), ("many", "unknown")):
            self.save("0\n", "sys/devices/system/edac/mc/mc0/ce_count")
            self.save(errors + "\r\n", "sys/devices/system/edac/mc/mc0/ue_count")
            for path in (self.folder, self.folder / "sys"):
                self.assertEqual(self.read("sysfs", path)["state"], state)

    def test_redfish_resource(self):
        path = self.save(json.dumps({
            "@odata.id": "/redfish/v1/Systems/1/Storage/1/Drives/0", "Id": "0", "Name": "SSD 0",
            "@odata.type": "#Drive.v1_9_0.Drive", "FailurePredicted": True,
            "Status": {"State": "Enabled", "Health": "OK"}}), "drive/index.json")
        result = self.read("redfish", path.parent)
        self.assertEqual(result["findings"][0]["component"], "disk")

    def test_benchmark_counts_the_states(self):
        with tarfile.open(self.folder / "drives.tar.xz", "w:xz") as archive:
            for name, text in (("a.json", drive()), ("b.json", drive(passed=False))):
                archive.add(self.save(text, name), name)
        result = health_samples.measure(pathlib.Path(PREDICT).parent, self.folder)
        self.assertEqual(result["states"], {"smartctl": {"healthy": 1, "evacuating": 1}})
        self.assertEqual((result["drives_that_say_they_fail"], result["met"]), (1, True))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
