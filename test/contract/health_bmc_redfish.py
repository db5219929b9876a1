"""The source `redfish` against the lab's Redfish service, and its ailments up to the judge."""

from __future__ import annotations

import json
import subprocess
import threading
import time
import unittest
from pathlib import Path

from health_bmc_support import (BEGAN, DRIVER, LIMIT_S, OTHER_UUID, PASSWORD, UUID, HardwareCase,
                                events, faults)
from labkit import hardware
from labkit import redfish_service as redfish

SYSTEM = "/redfish/v1/Systems/1"
THERMAL = "/redfish/v1/Chassis/1/Thermal"
DIMM = f"{SYSTEM}/Memory/A1"


class RedfishCase(HardwareCase):
    def setUp(self):
        super().setUp()
        self.make_hardware(SYSTEM)
        self.service = redfish.Service(redfish.LAYOUTS["hpe"], "admin", PASSWORD,
                                       {"1": redfish.System(UUID, lambda: "On", self.fail)})
        self.more = {}
        self.service.hardware = lambda: {
            **json.loads((self.files.sensors / "redfish.json").read_text()), **self.more}
        self.requests = []
        self.most_sessions = 0
        self.fault = lambda request: None
        redfish.make_certificate(self.folder / "ca.pem", self.folder / "key", ["127.0.0.1"])
        self.server = redfish.Server(("127.0.0.1", 0), self.folder / "ca.pem", self.folder / "key",
                                     self.answer)
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        self.start_source()

    def start_source(self):
        self.start_driver(f'protocol = "redfish", system = "1", ca_file = "{self.folder}/ca.pem", '
                          f'address = "127.0.0.1:{self.server.server_address[1]}"')

    def answer(self, request):
        self.requests.append((request.method, request.path))
        response = self.fault(request) or self.service.answer(request)
        self.most_sessions = max(self.most_sessions, len(self.service.sessions))
        return response

    def logins(self):
        return sum(method == "POST" for method, _ in self.requests)


class Redfish(RedfishCase):
    def test_a_sound_host_and_its_inventory_less_often(self):
        self.check_sound_host()
        self.check_sound_host()
        self.assertEqual([self.requests.count(("GET", path)) for path in (THERMAL, DIMM)], [2, 1])
        self.assertEqual((self.most_sessions, self.service.sessions), (1, {}))

    def test_ailments(self):
        self.check_ailments()

    def test_each_entry_of_the_log_once_also_after_a_restart(self):
        self.ail("memory")
        self.assertEqual(events(self.read()), [("memory", "corrected", True)])
        self.ail("memory", for_s=60)
        self.start_source()
        self.assertEqual(events(self.read()), [("memory", "corrected", False)] * 5
                         + [("memory", "uncorrected", False)])
        self.start_source()
        self.assertEqual(events(self.read()), [])

    def test_a_slow_inventory_takes_several_reads_and_blames_no_rollup_meanwhile(self):
        paths = [f"{SYSTEM}/Memory/{number}" for number in range(12)]
        self.more = {path: {"Name": path[-8:], "Status": {"Health": "OK"}} for path in paths}
        self.more[paths[-1]]["Status"]["Health"] = "Critical"
        self.more[f"{SYSTEM}/Memory"] = {"Members": [redfish.link(path) for path in paths]}
        self.ail("memory", for_s=60)
        self.fault = lambda request: time.sleep(0.2) if request.path in paths else None
        deadline, reads = time.monotonic() + LIMIT_S, 1
        while not faults(sample := self.ask("read 3000")):
            self.assertLess(time.monotonic(), deadline, sample)
            reads += 1
        self.assertGreater(reads, 1)
        self.assertEqual(faults(sample), {paths[-1][-8:]: "failed"})

    def test_once_reads_all_of_a_slow_inventory(self):
        paths = [f"{SYSTEM}/Memory/{number}" for number in range(24)]
        self.more = {path: {"Name": path[-9:], "Status": {"Health": "OK"}} for path in paths}
        self.more[paths[-1]]["Status"]["Health"] = "Critical"
        self.more[f"{SYSTEM}/Memory"] = {"Members": [redfish.link(path) for path in paths]}
        self.fault = lambda request: time.sleep(0.3) if request.path in paths else None
        places = {"config": "wardom.toml", "state-dir": "state", "run-dir": "run", "root": "root",
                  "smartctl": "root/smartctl"}
        done = subprocess.run(
            [Path(DRIVER).with_name("wardom-health"), "--once", "--json", "--host=own",
             "--libvirt-uri=test:///default",
             *(f"--{flag}={self.folder / name}" for flag, name in places.items())],
            capture_output=True, text=True, timeout=LIMIT_S, check=True)
        self.assertIn("more follow", done.stderr)
        self.assertIn(paths[-1][-9:], [one["part"] for one in json.loads(done.stdout)["findings"]])
        self.assertEqual(self.service.sessions, {})

    def test_bad_answers_are_named_and_the_session_is_closed(self):
        for response, where, words in (
                (redfish.Response(200, b'{"Fans": ['), "rejected", "not a complete JSON"),
                (redfish.error(500, "InternalError"), "rejected", "HTTP 500"),
                (redfish.Response(200, b"{}", {"Content-Length": "9"}), "failure", "breaks off"),
                (redfish.Response(200, b" " * 2_000_000), "failure", "larger than 1 MiB")):
            with self.subTest(words):
                self.fault = lambda request: response if request.path == THERMAL else None
                sample = self.read()
                self.assertIn(words, str(sample[where]))
                self.assertNotIn("CPU Temp", sample["parts"])
                self.assertEqual(self.service.sessions, {})

    def test_a_session_that_cannot_be_closed_is_used_again(self):
        self.fault = lambda request: redfish.error(500, "X") if request.method == "DELETE" else None
        self.check_sound_host()
        self.check_sound_host()
        self.assertEqual(self.logins(), 1)

    def test_the_session_of_a_killed_process_is_closed_before_the_next_opens(self):
        self.fault = lambda request: self.driver.kill() if request.path == THERMAL else None
        self.driver.communicate("read 30000\n", timeout=LIMIT_S)
        self.driver, self.fault = None, lambda request: None
        ticket = self.folder / "state/bmc-session"
        self.assertEqual((len(self.service.sessions), ticket.stat().st_mode & 0o77), (1, 0))
        self.start_source()
        self.check_sound_host()
        self.assertEqual((self.most_sessions, self.service.sessions, ticket.exists()),
                         (1, {}, False))

    def test_what_may_be_the_last_session_is_held_briefly(self):
        self.service.sessions = {f"t{n}": (f"/other/{n}", time.monotonic() + 600) for n in range(3)}
        paths = [f"{SYSTEM}/Memory/{number}" for number in range(8)]
        self.more = {path: {"Status": {"Health": "OK"}} for path in paths}
        self.more[f"{SYSTEM}/Memory"] = {"Members": [redfish.link(path) for path in paths]}
        self.fault = lambda request: time.sleep(0.3) if request.path in paths else None
        self.assertIn("CPU Temp", self.read()["parts"])
        self.assertLessEqual(sum(path in paths for _, path in self.requests), 4)
        self.assertEqual(len(self.service.sessions), 3)

    def test_sigterm_ends_a_read_that_hangs_and_closes_the_session(self):
        released = threading.Event()
        self.addCleanup(released.set)

        def hang(request):
            if request.path == THERMAL:
                self.driver.terminate()
                released.wait()

        self.fault = hang
        self.assertTrue(self.ask("read 600000")["failure"])
        self.assertEqual((self.most_sessions, self.service.sessions), (1, {}))

    def test_a_refused_password_is_tried_once(self):
        self.set_password("wrong")
        for _ in range(3):
            self.assertIn("refuses user", self.read()["failure"])
            self.start_source()
        self.assertEqual(self.logins(), 1)
        self.set_password(PASSWORD)
        self.check_sound_host()

    def test_a_full_bmc_is_left_alone_for_a_while(self):
        self.service.max_sessions = 0
        for _ in range(3):
            self.assertIn("opens no session", self.read()["failure"])
        self.assertEqual(self.logins(), 1)

    def test_another_machines_bmc_is_not_read(self):
        self.service.systems["1"].uuid = OTHER_UUID
        self.assertIn("another machine's GUID", self.read()["failure"])
        self.assertEqual(self.service.sessions, {})


class Judged(RedfishCase):
    """One reading for each second of the hardware's time."""

    ONSET_S = 4

    def states(self, ailment, seconds):
        self.start_source()
        for second in range(self.ONSET_S + seconds):
            ailments = {ailment: BEGAN + self.ONSET_S} if second >= self.ONSET_S else {}
            self.files.update(hardware.readings(BEGAN, ailments, BEGAN + second))
            self.last = self.ask(f"judge {second + 1000}")
            if not ailments:
                self.assertEqual(self.last["state"], "healthy", self.last)
            yield self.last["state"]

    def test_faults_call_for_evacuation(self):
        # Memory last: the kernel's log keeps its error.
        for ailment in ("psu", "fan", "disk", "nic", "memory"):
            with self.subTest(ailment):
                self.assertTrue("evacuating" in self.states(ailment, 40), self.last["findings"])

    def test_heat_with_working_fans_calls_for_less(self):
        states = list(self.states("temperature", 36))
        self.assertEqual(states[-1], "quarantined", self.last["findings"])
        self.assertNotIn("evacuating", states)

    def test_harmless_ailments_do_not(self):
        for ailment in ("stuck", "glitch", "vanish", "wrap", "room"):
            with self.subTest(ailment):
                states = set(self.states(ailment, 20))
                self.assertLessEqual(states, {"healthy", "watch"}, self.last["findings"])


if __name__ == "__main__":
    unittest.main()
