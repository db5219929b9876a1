"""What the tests of the BMC's source of health share. Each takes the driver as its argument."""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
from labkit import hardware
from labkit.hardware_files import HardwareFiles

DRIVER = sys.argv.pop(1)
UUID = "5e2f0a8c-7c1d-4a35-9d0e-0f4b8f7a1c22"
OTHER_UUID = "0b1c2d3e-4f50-4617-8293-a4b5c6d7e8f9"
PASSWORD = "secret"
BEGAN = 1_700_000_000.0
LIMIT_S = 60.0
CONFIG = """[cluster]
name = "test"
[volume]
path = "/nonexistent/volume"
[bmc]
user = "admin"
password_file = "{folder}/password"
[[domain]]
name = "d"
id = 1
[[host]]
name = "own"
id = 1
domain = "d"
mgmt = "127.0.0.1"
storage = "127.0.1.1"
{bmc}
[[host]]
name = "other"
id = 2
domain = "d"
mgmt = "127.0.0.2"
storage = "127.0.1.2"
"""


def faults(sample):
    return {name: part["condition"] for name, part in sample["parts"].items()
            if part["condition"] not in ("ok", "unknown", "absent")}


def events(sample):
    return [(event["component"], event["kind"], event["old"]) for event in sample["events"]]


class DriverCase(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.driver = None
        self.addCleanup(self.stop_driver)
        self.set_password(PASSWORD)

    def set_password(self, password):
        (self.folder / "password").touch(0o600)
        (self.folder / "password").write_text(password + "\n")

    def start_driver(self, bmc=""):
        self.stop_driver()
        config = self.folder / "wardom.toml"
        config.write_text(CONFIG.format(folder=self.folder, bmc=bmc and f"bmc = {{ {bmc} }}"))
        self.driver = subprocess.Popen(
            [DRIVER, config, self.folder / "state", self.folder / "root"], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, text=True, bufsize=1)

    def stop_driver(self):
        if self.driver:
            self.driver.communicate(timeout=LIMIT_S)
            self.assertEqual(self.driver.returncode, 0)
            self.driver = None

    def ask(self, line):
        print(line, file=self.driver.stdin)
        return json.loads(self.driver.stdout.readline())

    def read(self):
        return self.ask("read 30000")

    def read_until(self, condition):
        """That sample, with the events of all before it."""
        deadline, seen = time.monotonic() + LIMIT_S, []
        while True:
            sample = self.read()
            seen += sample["events"]
            sample["events"] = seen
            if not sample["failure"] and condition(sample):
                return sample
            self.assertLess(time.monotonic(), deadline, sample)
            time.sleep(0.05)


class HardwareCase(DriverCase):
    """The lab's hardware behind either protocol."""

    def make_hardware(self, redfish_system=""):
        self.files = HardwareFiles(self.folder / "root", self.folder / "sensors", UUID,
                                   ("mgmt", "storage"), redfish_system)
        self.files.create(hardware.readings(BEGAN, {}, BEGAN))

    def ail(self, *ailments, for_s=0.0):
        self.files.update(hardware.readings(BEGAN, dict.fromkeys(ailments, BEGAN), BEGAN + for_s))

    def check_sound_host(self):
        sample = self.read()
        parts = sample["parts"]
        self.assertEqual((sample["failure"], faults(sample), sample["events"], sample["rejected"],
                          sample["state"]), ("", {}, [], [], "healthy"))
        self.assertEqual(parts["CPU Temp"]["temperature"], 45)
        self.assertEqual(parts["CPU Temp"]["limits"], [None, None, 85, 95])
        self.assertEqual([name for name, part in parts.items() if part["inlet"]], ["Inlet Temp"])
        self.assertEqual((parts["Fan 2"]["rpm"], parts["Fan 2"]["limits"][:2]), (6000, [500, 1000]))
        self.assertAlmostEqual(parts["12V"]["volts"], 12)
        self.assertEqual([name for name, part in parts.items() if part["component"] == "power"],
                         ["PSU 1", "PSU 2"])
        self.assertEqual(parts["DIMM A1"]["condition"], "ok")

    def check_ailments(self):
        for ailment, for_s, expected, cpu_c in (
                ("psu", 0, {"PSU 2": "failed", "PSU Redundancy": "warning"}, 45),
                ("fan", 60, {"Fan 1": "failed", "CPU Temp": "warning"}, 93),
                ("temperature", 60, {"CPU Temp": "warning"}, 88),
                ("memory", 60, {"DIMM A1": "failed"}, 45),
                ("stuck", 0, {"CPU Temp": "failed"}, 99),
                ("room", 60, {"Inlet Temp": "warning"}, 63)):
            with self.subTest(ailment):
                self.ail(ailment, for_s=for_s)
                self.read_until(lambda sample: faults(sample) == expected and abs(
                    sample["parts"]["CPU Temp"]["temperature"] - cpu_c) <= 1)
        self.ail("vanish")
        self.read_until(lambda sample: not faults(sample)
                        and not {"CPU Temp", "Fan 2", "PSU 2"} & set(sample["parts"]))
        self.ail()
        self.read_until(lambda sample: not faults(sample)
                        and {"CPU Temp", "Fan 2", "PSU 2"} <= set(sample["parts"]))
