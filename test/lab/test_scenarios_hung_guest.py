#!/usr/bin/python3
"""Real Linux guests with the real guest agent: one that hangs is restarted, and no other.

Run as root: /usr/bin/python3 test/lab/test_scenarios_hung_guest.py
"""

from __future__ import annotations

import json
import os
import re
import signal
import time
import unittest

import linux_guest
from admin_support import AdminCase
from scenario_support import eventually, slow

# isort: split
from labkit import disk_files

HANG_AFTER_S = 10
BOOT_S = 180.0
PANIC = "sleep 1; echo c >/proc/sysrq-trigger"
BUSY = ("killall -STOP qemu-ga; "
        "while :; do dd if=/dev/vda of=/dev/null iflag=direct bs=4k count=1; sleep 1; done")
HOMES = {"g1": "n1", "g2": "n2"}


@slow
class HungGuest(AdminCase):
    up_words = ("--ssh", "--guests", "2", "--disks", "files", "--profile", "default")

    @classmethod
    def edit_config(cls, text: str) -> str:
        return (super().edit_config(text) + '[guests]\nshared_paths = ["/srv/guests"]\n'
                f'hang_after = "{HANG_AFTER_S}s"\nhang_grace = "10s"\n')

    def setUp(self) -> None:
        super().setUp()
        linux_guest.write(disk_files.folder(self.cluster.record) / "linux")
        for guest, host in HOMES.items():
            self.ctl(host, "guest", "unprotect", guest)
            for one in self.cluster.host_names:
                self.cluster.run(one, "sh", "-c", f"virsh destroy {guest}; virsh undefine {guest}")
            self.cluster.must(host, "sh", "-c", f"virsh define /dev/stdin && virsh start {guest}",
                              stdin=linux_guest.XML.format(name=guest))
        for guest, host in HOMES.items():
            self.await_agent(guest)
            self.ctl(host, "guest", "protect", guest, "--alive-when", "agent", "--prefer", host)
        self.pids = self.qemus()
        self.keeps_running(7.0)  # until Wardom has heard each agent twice

    def tearDown(self) -> None:
        self.assertEqual(self.where(), {guest: [host] for guest, host in HOMES.items()})

    def agent(self, guest: str, command: str, **arguments: object) -> bool:
        return self.cluster.run(HOMES[guest], "virsh", "qemu-agent-command", guest, "--timeout=5",
                                json.dumps({"execute": command, "arguments": arguments})
                                ).returncode == 0

    def await_agent(self, guest: str) -> None:
        eventually(f"the agent of {guest} answers", lambda: self.agent(guest, "guest-ping"), BOOT_S)

    def inside(self, guest: str, script: str) -> None:
        self.assertTrue(self.agent(guest, "guest-exec", path="/bin/sh",
                                   arg=["-c", f"sleep 0.5; {script}"]))

    def qemus(self) -> dict[str, str]:
        return {guest: self.cluster.run(host, "cat", f"/run/libvirt/qemu/{guest}.pid").stdout
                for guest, host in HOMES.items()}

    def keeps_running(self, seconds: float) -> None:
        for _ in range(int(seconds)):
            self.assertEqual(self.qemus(), self.pids)
            time.sleep(1)

    def test_one_that_hangs_is_restarted_and_a_busy_one_without_its_agent_is_not(self) -> None:
        self.inside("g2", BUSY)
        self.inside("g1", PANIC)
        eventually("g1 is restarted", lambda: self.qemus()["g1"] not in ("", self.pids["g1"]),
                   120.0, self.cluster.picture)
        self.await_agent("g1")
        self.assertFalse(self.agent("g2", "guest-ping"))
        self.assertEqual(self.qemus()["g2"], self.pids["g2"])
        self.assertEqual(self.cluster.ctl("n1", "timeline")["cause"], "guest-hang")
        self.assertIn("guest-failed", self.reports())
        picture = re.search(r"/var/lib/wardom/\S+\.(png|ppm)", self.ctl("n1", "why", "-v", "g1"))
        self.cluster.must("n1", "test", "-s", picture[0])

    def test_guests_that_fall_silent_together_are_left_alone(self) -> None:
        for guest in HOMES:
            self.inside(guest, PANIC)
        for guest in HOMES:
            self.await_problem("n3", "guest-silent", guest, "at the same time", limit_s=90.0)
        self.keeps_running(3 * HANG_AFTER_S)
        self.assertNotIn("guest-failed", self.reports())

    def test_one_that_waits_for_its_disk_is_left_alone(self) -> None:
        """Killed, it would leave a write in flight that can land under its successor."""
        server = int((self.cluster.record.dir / "storage-guests.pid").read_text())
        self.inside("g1", BUSY)
        eventually("its agent is stopped", lambda: not self.agent("g1", "guest-ping"))
        os.kill(server, signal.SIGSTOP)
        try:
            self.keeps_running(4 * HANG_AFTER_S)
        finally:
            os.kill(server, signal.SIGCONT)
        self.keeps_running(HANG_AFTER_S)
        self.assertNotIn("guest-failed", self.reports())

    def test_an_idle_one_whose_agent_has_exited_is_named_and_left_alone(self) -> None:
        self.inside("g1", "killall qemu-ga")
        self.await_problem("n3", "guest-silent", "g1", "qemu-guest-agent")
        self.keeps_running(2 * HANG_AFTER_S)
        self.assertNotIn("guest-failed", self.reports())

    def test_a_port_that_never_answered_or_lost_its_route_costs_no_guest(self) -> None:
        """n3's sshd stands for a port of g1."""
        self.ctl("n1", "guest", "set", "g1", "--alive-when", "tcp:10.77.0.3:22")
        self.ctl("n2", "guest", "set", "g2", "--alive-when", "tcp:10.77.0.3:5432")
        self.keeps_running(HANG_AFTER_S)
        for guest in HOMES:
            self.inside(guest, "killall qemu-ga")
        self.await_problem("n3", "guest-silent", "wardomctl guest set g2 --alive-when none")
        self.cluster.lab("link", "n1", "mgmt", "down")
        self.addCleanup(self.cluster.heal)
        self.keeps_running(3 * HANG_AFTER_S)
        self.assertNotIn("guest-failed", self.reports())

    def test_one_whose_agent_another_program_holds_is_named_and_left_alone(self) -> None:
        """The agent waits for its shutdown program, which here never ends."""
        self.inside("g1", "mkdir -p /sbin; for name in shutdown poweroff; do rm -f /sbin/$name; "
                          "printf '#!/bin/sh\\nsleep 999' >/sbin/$name; chmod +x /sbin/$name; done")
        time.sleep(3)
        self.cluster.must("n1", "sh", "-c", "virsh qemu-agent-command g1 --block "
                          """'{"execute":"guest-shutdown"}' </dev/null >/dev/null 2>&1 &""")
        self.await_problem("n3", "guest-unwatched", "g1", "another program", limit_s=120.0)
        self.assertEqual(self.qemus(), self.pids)

    def test_a_silent_one_with_a_device_without_counters_is_named_and_left_alone(self) -> None:
        self.cluster.must("n1", "virsh", "attach-device", "g1", "/dev/stdin",
                          stdin="<interface type='user'><model type='virtio'/></interface>")
        self.inside("g1", "killall -STOP qemu-ga")
        self.await_problem("n3", "guest-unwatched", "g1", "no counters", limit_s=120.0)
        self.assertEqual(self.qemus(), self.pids)

    def test_a_paused_or_frozen_guest_is_left_alone(self) -> None:
        self.cluster.must("n1", "virsh", "suspend", "g1")
        self.cluster.must("n2", "virsh", "domfsfreeze", "g2")
        self.keeps_running(4 * HANG_AFTER_S)
        self.assertNotIn("guest-failed", self.reports())


if __name__ == "__main__":
    unittest.main()
