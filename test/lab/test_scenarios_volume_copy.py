#!/usr/bin/python3
"""An administrator clones the state volume and edits volume.path in place, while one host is
stopped. On the clone, the slots of the running hosts stand still.

Run as root: /usr/bin/python3 test/lab/test_scenarios_volume_copy.py
"""

from __future__ import annotations

import shutil
import unittest

from scenario_support import ANY_ID, eventually, matching, slow
from test_scenarios_move import NEW, HeldVolume

from labkit.layout import VOLUME_PATH

# D of the profile `fast`, rounded up.
D_S = 13.0
# For a host to take the lock, wait for L_late and start a guest, on a busy machine.
TAKEOVER_S = 10.0
RUNNING = ("n1", "n2")
UNITS = ("wardom-keeper", "wardomd")


class CopyCase(HeldVolume):
    """n1 and n2 run one guest each, on the real volume."""

    up_words = ("--ssh", "--hosts", "3", "--guests", "2")

    def reset(self) -> None:
        """Nothing: the lab ends with the only test."""

    def stop_n3_and_name_a_copy(self) -> None:
        self.await_protection()
        self.cluster.must("n3", "systemctl", "stop", *reversed(UNITS))
        self.await_state("n3", "left", *RUNNING)
        eventually("a running host decides", lambda: self.cluster.decider() in RUNNING,
                   explain=self.cluster.picture)
        disks = self.cluster.record.disks / "volume"
        shutil.copyfile(disks / "volume", disks / "volume-new")
        self.attach(*self.cluster.host_names)
        self.set_path(NEW)


@slow
class HostOnACopy(CopyCase):
    def daemons(self) -> list[int]:
        return [self.cluster.service_pid(host, service)
                for host in RUNNING for service in ("keeper", "wardomd")]

    def assert_setup_refuses(self) -> None:
        before = self.daemons()
        done = self.cluster.run("n1", "wardomctl", "setup", "--yes")
        said = done.stdout + done.stderr
        self.assertNotEqual(done.returncode, 0, said)
        self.assertIn("it is a copy of the state volume", said)
        self.assertEqual(self.daemons(), before)
        for service in ("keeper", "wardomd"):
            self.assertFalse(self.cluster.services("n3")[service]["running"], service)

    def why_names_a_copy(self, about: str) -> bool:
        return "may use a copy of the volume" in self.cluster.must(
            "n3", "wardomctl", "why", "-v", about)

    def test_setup_refuses_and_a_start_by_hand_takes_no_guest(self) -> None:
        self.stop_n3_and_name_a_copy()
        self.assert_setup_refuses()

        self.cluster.must("n3", "systemctl", "start", *UNITS)
        for host in RUNNING:
            self.await_state(host, "storage-cut", "n3")
        # Afterwards only their beats keep n3 from taking the leases for expired.
        self.quiet_watch(D_S)
        heard = self.cluster.find_problems("n3", ANY_ID)

        self.cluster.lab("split", "n1,n2|n3")
        for host in RUNNING:
            self.await_state(host, ("suspect", "dead"), "n3")
        self.quiet_watch(TAKEOVER_S)
        self.assert_nobody_dead()
        self.assert_all_untouched()
        for host in RUNNING:
            self.assertTrue(matching(heard, "host-storage-cut", host, "volume.path"), heard)
            eventually(f"n3 says that {host} may use a copy", lambda: self.why_names_a_copy(host),
                       explain=lambda: self.cluster.must("n3", "wardomctl", "why", "-v", host))

        for host in self.cluster.host_names:
            self.cluster.must(host, "systemctl", "restart", "wardomd")
            self.await_problem(host, "volume-damaged", "uses a copy")
        self.quiet_watch(TAKEOVER_S)

        # The BMC proves the lock's owner dead on both volumes.
        dead, other = RUNNING if self.cluster.status("n1")["decider"] == "n1" else RUNNING[::-1]
        guests = self.guests_of(dead)
        self.cluster.lab("cut", dead)
        for host in (other, "n3"):
            self.await_state(dead, "dead", host)
            self.await_problem(host, "volume-damaged", "uses a copy")
        self.quiet_watch(TAKEOVER_S)

        self.cluster.lab("heal")
        self.cluster.must("n3", "sed", "-i", f"s|{NEW}|{VOLUME_PATH}|", "/etc/wardom/wardom.toml")
        self.cluster.lab("cut", "n3")
        self.cluster.lab("power", "n3", "on")
        self.await_state("n3", "alive", other)
        self.cluster.must(other, "systemctl", "restart", "wardomd")
        self.await_started_once(guests, [other, "n3"])


@slow
class KeeperBackFromACopy(CopyCase):
    def test_it_writes_nothing_into_the_real_volume(self) -> None:
        self.stop_n3_and_name_a_copy()
        self.cluster.must("n3", "systemctl", "start", *UNITS)
        self.quiet_watch(D_S)
        dump = ("wardomctl", "volume", "dump", str(VOLUME_PATH), "--host", "3", "--json")
        before = self.cluster.must("n1", *dump)
        self.cluster.must("n3", "sed", "-i", f"s|{NEW}|{VOLUME_PATH}|", "/etc/wardom/wardom.toml")
        self.cluster.must("n3", "systemctl", "restart", "wardom-keeper")
        self.quiet_watch(4.0)
        self.assertEqual(self.cluster.must("n1", *dump), before)
        self.await_problem("n3", "keeper-trouble", "used a copy", "reboot n3")
        self.cluster.lab("cut", "n3")
        self.cluster.lab("power", "n3", "on")
        self.await_state("n3", "alive", *RUNNING)


if __name__ == "__main__":
    unittest.main()
