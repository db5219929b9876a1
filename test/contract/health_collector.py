"""The program wardom-health, against a control socket of this test and libvirt's test driver.

health_collector.py PROGRAM
"""

import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from health_host import HealthHost

PROGRAM = sys.argv.pop(1)
QUICK = 'interval = "100ms"\ndisk_interval = "100ms"\nrecover_after = "1s"\n'
EDAC = "root/sys/devices/system/edac/mc/mc0"


def source(report, name):
    return next(one for one in report["sources"] if one["name"] == name)


def latched(report):
    return [one for one in report["findings"] if one["latched"]]


class Collector(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.host = HealthHost(PROGRAM, folder.name, QUICK)
        self.addCleanup(self.host.close)
        self.memory_errors(0)

    def memory_errors(self, uncorrected):
        self.host.put(f"{EDAC}/ce_count", "0\n")
        self.host.put(f"{EDAC}/ue_count", f"{uncorrected}\n")

    def start(self):
        self.host.serve()
        self.host.start()
        return self.host.report("memory is read", lambda r: source(r, "edac")["state"] == "ok")

    def rounds(self, count):
        for _ in range(count):
            self.host.report("a report")

    def stop_once_kept(self, words):
        kept = self.host.path / "lib/health/findings.json"
        self.host.until("it is written", lambda: kept.exists() and words in kept.read_text())
        self.assertEqual(self.host.stop(), 0)

    def history(self, show):
        request = {"do": "history", "version": 1, "show": show, "since_ms": 0}
        request["until_ms"] = int(time.time() + 3600) * 1000
        with socket.socket(socket.AF_UNIX) as query:
            query.connect(str(self.host.path / "run/wardom-health/query.sock"))
            query.sendall(json.dumps(request).encode() + b"\n")
            with query.makefile() as answer:
                return answer.read()

    def run_program(self, *words):
        return subprocess.run(
            self.host.command(*words), capture_output=True, text=True, timeout=120, check=False
        )

    def hang_smartctl(self):
        self.host.put(
            "smartctl", f"#!/bin/sh\necho $$ >>{self.host.path}/calls\nexec sleep 600\n", 0o755
        )

    def test_it_reports_guests_and_sources_and_logs_only_changes(self):
        self.start()
        report = self.host.report(
            "all is read", lambda r: all(one["state"] != "pending" for one in r["sources"])
        )
        self.assertEqual(report["do"], "health-report")
        self.assertEqual(source(report, "ipmi")["state"], "absent")
        report = self.host.report("guests", lambda r: r["guests"] and r["state"] == "healthy")
        self.assertEqual(sorted(one["name"] for one in report["guests"]), ["g1", "g2"])
        self.assertEqual(report["troubles"], [])
        self.rounds(5)
        self.assertEqual(self.host.stop(), 0)
        for line in ("source libvirt: ok", "source ipmi: absent", "disk model: shipped"):
            self.assertEqual(self.host.log().count(line), 1, self.host.log())

    def test_a_source_that_fails_is_named_and_comes_back(self):
        node = (self.host.path / "node.xml").read_text()
        self.host.put("node.xml", "<node")
        self.start()
        report = self.host.report("failures", lambda r: source(r, "libvirt")["failures"] > 2)
        self.assertIn("node.xml", source(report, "libvirt")["why"])
        self.assertEqual(self.host.log().count("source libvirt: failed"), 1)
        self.host.put("node.xml", node)
        self.host.report("the guests", lambda r: len(r["guests"]) == 2)

    def test_what_hangs_holds_up_nothing_not_even_the_end(self):
        self.hang_smartctl()
        # Opening it blocks, as a read does in a hung driver.
        (self.host.path / "node.xml").unlink()
        os.mkfifo(self.host.path / "node.xml")
        self.start()
        self.memory_errors(1)
        report = self.host.report("the error", latched)
        self.assertNotEqual(source(report, "libvirt")["state"], "ok")
        self.host.report("smartctl fails", lambda r: source(r, "smartctl")["state"] == "failed")
        threads = pathlib.Path(f"/proc/{self.host.process.pid}/task").glob("[0-9]*/comm")
        self.assertEqual([one.read_text() for one in threads].count("libvirt\n"), 1)
        self.assertEqual(self.host.stop(), 0)

    def test_a_latched_finding_and_its_clear_survive_restarts(self):
        self.start()
        self.rounds(2)
        self.memory_errors(1)
        (finding,) = latched(self.host.report("the error", latched))
        self.assertEqual(finding["component"], "memory")
        self.stop_once_kept(finding["rule"])
        self.memory_errors(0)  # as after a reboot
        self.host.start()
        self.rounds(3)
        (restored,) = latched(self.host.report("it is back", latched))
        self.assertEqual(restored["rule"], finding["rule"])

        cleared = finding["since_ms"] + 1
        self.host.guidance = {"cleared_ms": cleared}
        self.host.report("the clear", lambda r: r["cleared_ms"] == cleared and not latched(r))
        self.stop_once_kept(f'"cleared_ms":{cleared}')
        self.host.guidance = {}
        self.host.start()
        self.rounds(3)
        report = self.host.report("the clear is back", lambda r: r["cleared_ms"])
        self.assertEqual((report["cleared_ms"], latched(report)), (cleared, []))

    def test_which_supplies_have_worked_is_kept(self):
        self.host.put("lib/health/findings.json", '{"worked": ["power/PSU 2", 7]}')
        self.start()
        self.stop_once_kept('"worked":["power/PSU 2"]')  # written anew, with the state

    def test_a_state_directory_that_is_no_use_costs_no_finding(self):
        self.host.put("lib/health", "a file")
        self.start()
        self.rounds(2)
        self.memory_errors(1)
        self.host.report(
            "the error and the trouble",
            lambda r: latched(r) and any("survive" in one["what"] for one in r["troubles"]),
        )

    def test_a_state_directory_that_hangs_is_read_when_it_answers(self):
        kept = self.host.path / "lib/health/findings.json"
        kept.parent.mkdir(parents=True)
        os.mkfifo(kept)
        self.start()
        self.rounds(2)
        self.memory_errors(1)
        self.host.report("the error", latched)
        earlier = {"component": "cpu", "rule": "r", "calls_for": "evacuating", "latched": True}
        kept.write_text(json.dumps({"findings": [earlier]}))
        self.host.report(
            "both", lambda r: {one["component"] for one in latched(r)} == {"cpu", "memory"}
        )

    def test_samples_of_wardomd_and_findings_reach_the_history(self):
        link = {"component": "network", "name": "some link", "measures": {"loss": 0}}
        self.host.guidance = {"parts": [link]}
        self.start()
        self.rounds(2)
        self.memory_errors(1)
        self.host.until("the link", lambda: "some link" in self.history("series"))
        self.host.until("the finding", lambda: "mc0" in self.history("events"))

    def test_damaged_files_are_named(self):
        self.host.put("lib/health/findings.json", '{"findings": [{"component"')
        self.start()
        self.assertIn("findings.json is damaged", self.host.log())
        self.host.put("lib/health/disk.model", "no model")
        self.host.report(
            "the model", lambda r: any("disk.model" in one["what"] for one in r["troubles"])
        )
        (self.host.path / "lib/health/disk.model").unlink()
        self.host.report("no trouble", lambda r: not r["troubles"])

    def test_wardomd_may_be_absent_or_older(self):
        self.host.start()
        self.host.until("it is missed", lambda: "wardomd does not answer" in self.host.log())
        self.host.serve()
        self.host.daemon.answer = lambda _: {"ok": False, "exit": 2, "error": "unknown request"}
        self.rounds(4)
        self.assertEqual(self.host.log().count("of an older release"), 1)
        self.host.daemon.answer = lambda _: {"ok": True, "result": {"state": 7}}
        self.host.until("nonsense is named", lambda: '"state"' in self.host.log())

    def test_there_is_one_instance_and_once_runs_beside_it(self):
        self.start()
        second = self.run_program()
        self.assertEqual(second.returncode, 1)
        self.assertIn(f"as process {self.host.process.pid}", second.stderr)
        look = json.loads(self.run_program("--once", "--json").stdout)
        self.assertEqual((look["state"], look["findings"]), ("healthy", []))
        self.assertIn("memory", [one["component"] for one in look["parts"]])
        self.assertIn("This host is healthy", self.run_program("--once").stdout)

    def test_mode_off_reads_nothing_and_feeds_systemd(self):
        self.host.configure(QUICK + 'mode = "off"')
        self.hang_smartctl()
        self.host.serve()
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.bind(str(self.host.path / "notify"))
            systemd.settimeout(60)
            self.host.start({"NOTIFY_SOCKET": systemd.getsockname(), "WATCHDOG_USEC": "400000"})
            said = [systemd.recv(100) for _ in range(4)]
        self.assertEqual(said, [b"READY=1"] + 3 * [b"WATCHDOG=1"])
        self.assertEqual(self.host.stop(), 0)
        self.assertEqual(len(self.host.log().splitlines()), 1)
        self.assertEqual(self.host.daemon.requests, [])
        self.assertFalse((self.host.path / "calls").exists())

    def test_wrong_usage_is_refused(self):
        self.assertEqual(self.run_program("--json").returncode, 2)
        self.host.configure('mode = "perhaps"')
        done = self.run_program()
        self.assertEqual(done.returncode, 2)
        self.assertIn("health.mode", done.stderr)


if __name__ == "__main__":
    unittest.main()
