"""The source `ipmi` against OpenIPMI's ipmi_sim, with the lab's sensors."""

from __future__ import annotations

import re
import shutil
import socket
import subprocess
import threading
import time
import unittest
import uuid

from health_bmc_support import LIMIT_S, OTHER_UUID, PASSWORD, UUID, HardwareCase, events, faults
from labkit import bmc, hardware_ipmi, session_limit

MEMORY = 0x0C
DIMM = [sensor.name for sensor in hardware_ipmi.SENSORS].index("DIMM A1") + 1


def free_port():
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def logged(kind, sensor, offset, reading_type=0x6F):
    return f"sel_add 0x20 2 0 0 0 0 0x20 0 4 {kind} {sensor} {reading_type} {offset} 0xff 0xff\n"


@unittest.skipUnless(shutil.which("ipmi_sim") and shutil.which("ipmitool"),
                     "needs the packages openipmi and ipmitool")
class Ipmi(HardwareCase):
    def setUp(self):
        super().setUp()
        self.make_hardware()
        self.simulator = None
        self.addCleanup(self.stop_bmc)
        self.port = free_port()
        self.start_bmc()
        self.start_source()

    def start_source(self):
        self.start_driver(f'address = "127.0.0.1:{self.port}", workarounds = ["opensesspriv"]')

    def start_bmc(self, more="", guid=UUID):
        """With an empty event log, and the commands `more`."""
        self.stop_bmc()
        shutil.rmtree(self.folder / "sim", ignore_errors=True)
        (self.folder / "sim").mkdir()
        without_chassis = re.sub(r".*chassis_control.*\n", "", bmc.LAN_CONF)
        (self.folder / "lan.conf").write_text(without_chassis.format(
            name="own", address="127.0.0.1", port=self.port, guid=uuid.UUID(guid).hex, user="admin",
            password=PASSWORD))
        (self.folder / "sim.emu").write_text(
            bmc.EMULATION.format(sensors=hardware_ipmi.emulation(self.files.sensors) + more))
        self.simulator = subprocess.Popen(
            ["ipmi_sim", "-n", "-c", self.folder / "lan.conf", "-f", self.folder / "sim.emu",
             "-s", self.folder / "sim"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        deadline = time.monotonic() + LIMIT_S
        while True:
            with open("/proc/net/udp", encoding="ascii") as table:
                if f"0100007F:{self.port:04X} 00000000:0000" in table.read():
                    return
            self.assertLess(time.monotonic(), deadline, "ipmi_sim does not listen")
            time.sleep(0.01)

    def stop_bmc(self):
        if self.simulator:
            self.simulator.kill()
            self.simulator.wait()

    def ipmitool(self, *words):
        return subprocess.run(
            ["ipmitool", "-I", "lanplus", "-C", "3", "-H", "127.0.0.1", "-p", str(self.port),
             "-U", "admin", "-P", PASSWORD, *words],
            check=True, capture_output=True, text=True).stdout

    def sessions(self):
        said = self.ipmitool("session", "info", "active")
        return int(re.search(r"active sessions\s*: (\d+)", said).group(1)) - 1

    def test_a_sound_host_and_no_session_between_reads(self):
        self.check_sound_host()
        self.check_sound_host()
        self.assertEqual(self.sessions(), 0)
        self.assertRegex(self.ipmitool("sensor"), r"CPU Temp +\| 45.* 85\.000 +\| 95\.000")

    def test_ailments(self):
        self.check_ailments()

    def test_each_entry_of_the_log_once_also_after_a_restart(self):
        self.read()
        self.ail("memory")
        self.assertEqual(events(self.read_until(events)), [("memory", "corrected", False)])
        self.stop_driver()
        self.ail("memory", for_s=60)
        self.start_source()
        sample = self.read_until(events)
        self.assertEqual(events(sample), [("memory", "uncorrected", False)])
        self.assertEqual(sample["events"][0]["part"], "DIMM A1")
        self.ail()
        self.assertEqual(events(self.read_until(lambda sample: not faults(sample))), [])
        self.start_source()
        self.assertEqual(events(self.read()), [])

    def test_a_long_log_is_old_at_first_and_a_cleared_one_is_followed(self):
        self.start_bmc(logged(0x12, 0, 0) * 300 + logged(MEMORY, DIMM, 1) + logged(8, 7, 1))
        self.assertEqual(events(self.read()), [("memory", "uncorrected", True)])
        self.assertEqual(events(self.read()), [])
        self.ipmitool("sel", "clear")
        self.ail("memory")
        self.assertEqual(events(self.read_until(events)), [("memory", "corrected", False)])

    def test_a_state_that_has_ended_is_no_event(self):
        self.read()
        self.start_bmc(logged(8, 7, 1) + logged(8, 7, 1, 0xEF)
                       + logged(8, 6, 3) + logged(0x13, 0, 10))
        self.assertEqual([(event["part"], event["kind"]) for event in self.read()["events"]],
                         [("PSU 1", "other"), ("", "fatal")])

    def test_a_bmc_that_is_reset_and_has_other_sensors(self):
        self.read()
        self.stop_bmc()
        sample = self.ask("read 2000")
        self.assertIn("no answer in time", sample["failure"])
        self.assertEqual((sample["parts"], sample["state"]), ({}, "unknown"))
        more = ""
        for number, name, kind, entity, bits in ((20, "Drive 0", 0x0D, (4, 1), (0, 2)),
                                                 (21, "Status", 8, (0x0A, 3), (0, 1, 3)),
                                                 (22, "Status", 8, (0x0A, 4), ()),
                                                 (23, "CPU 1", 7, (3, 1), (7, 8))):
            record = hardware_ipmi.record(number, hardware_ipmi.Sensor(name, kind, entity, 0x6F))
            # The ipmi_sim of Debian 13 gives a reading only for a sensor that it polls.
            states = self.folder / f"states-{number}"
            states.write_text(f"{sum(1 << bit for bit in bits)}\n")
            more += (f'sensor_add 0x20 0 {number} {kind} 0x6f poll 100 file "{states}"\n'
                     f"sensor_set_event_support 0x20 0 {number} disable scanning none"
                     + f" {'0' * 15}" * 4 + f"\nmain_sdr_add 0x20 {' '.join(map(str, record))}\n"
                     + "".join(f"sensor_set_bit 0x20 0 {number} {bit} 1 0\n" for bit in bits))
        self.start_bmc(more)
        sample = self.read_until(faults)
        self.assertEqual(faults(sample), {"Drive 0": "predicts_failure",
                                          "Power Supply 3 Status": "no_feed"})
        self.assertEqual(sample["parts"]["Power Supply 4 Status"]["condition"], "absent")

    def test_a_refused_password_is_not_tried_again_until_it_changes(self):
        self.set_password("wrong")
        self.assertIn("refuses the password", self.read()["failure"])
        # A login that was tried now would meet silence.
        self.stop_bmc()
        self.assertIn("refuses the password", self.read()["failure"])
        self.start_source()
        self.assertIn("refuses the password", self.read()["failure"])
        self.start_bmc()
        self.set_password(PASSWORD)
        self.check_sound_host()

    def test_a_full_bmc_is_left_alone_for_a_while(self):
        port, record = free_port(), self.folder / "most-sessions"
        relay = session_limit.Relay(("127.0.0.1", port), ("127.0.0.1", self.port), 0, record)
        threading.Thread(target=relay.run, daemon=True).start()
        self.start_driver(f'address = "127.0.0.1:{port}", cipher_suite = 3')
        for _ in range(3):
            self.assertIn("no free session", self.read()["failure"])
        self.assertEqual(record.read_text(), "1\n")

    def test_sigterm_among_reads_leaves_no_session(self):
        self.read()
        threading.Timer(0.05, self.driver.terminate).start()
        deadline = time.monotonic() + LIMIT_S
        while "stopped" not in self.read()["failure"]:
            self.assertLess(time.monotonic(), deadline)
        self.assertEqual(self.sessions(), 0)

    def test_another_machines_bmc_is_not_read(self):
        self.start_bmc(guid=OTHER_UUID)
        self.assertIn("another machine's GUID", self.read()["failure"])
        self.assertEqual(self.sessions(), 0)

    def test_a_device_that_does_not_open_and_no_bmc_at_all(self):
        self.start_driver()
        self.assertTrue(self.read()["absent"])
        (self.files.root / "dev/ipmi0").touch()
        sample = self.read()
        self.assertFalse(sample["absent"])
        self.assertIn("ipmi0 cannot be opened", sample["failure"])
        self.start_source()
        self.check_sound_host()


if __name__ == "__main__":
    unittest.main()
