#!/usr/bin/python3
"""Starts that hang, are slow or meet an image lock; other guests on a protected guest's disk.

Run as root: /usr/bin/python3 test/lab/slow_starts.py
"""

from __future__ import annotations

import re
import time
import unittest

from scenario_support import ANY_ID, TEST_HOOK, ScenarioCase, eventually
from test_scenarios_stall import store_blocked

IMAGE = "/var/tmp/locked.img"
# No disk, so nothing to boot.
EMPTY = """<domain type='qemu'><name>{name}</name><memory unit='MiB'>16</memory>
<os><type arch='x86_64' machine='pc'>hvm</type></os><devices>{devices}</devices></domain>"""
FILE_DISK = (f"<disk type='file'><driver name='qemu' type='raw'/><source file='{IMAGE}'/>"
             "<target dev='vdb' bus='virtio'/></disk>")


class StartCase(ScenarioCase):
    up_words = ("--profile", "default", "--hosts", "3", "--guests", "1")

    def sh(self, host: str, line: str, stdin: str | None = None) -> str:
        return self.cluster.must(host, "sh", "-c", line, stdin=stdin)

    def define(self, host: str, name: str, xml: str) -> None:
        self.sh(host, "cat > /tmp/guest.xml && virsh define /tmp/guest.xml", xml)
        self.addCleanup(self.cluster.run, host, "sh", "-c",
                        f"virsh destroy {name}; virsh undefine {name}")

    def twin_xml(self, name: str) -> str:
        """g1 with its mark and its disk, under another UUID."""
        xml = self.cluster.must("n1", "virsh", "dumpxml", "--inactive", "g1")
        return re.sub("<uuid>.*</uuid>", "", xml).replace("<name>g1<", f"<name>{name}<")

    def refused(self, host: str, *argv: str) -> str:
        done = self.cluster.run(host, *argv)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def recover_into_hang(self, operation: str) -> None:
        """n1 dies, n2 is chosen, and its libvirtd stops once Wardom's hook has allowed that."""
        self.cluster.must("n1", "wardomctl", "guest", "set", "g1", "--prefer", "n2")
        self.add_hook("n2", f'[ "$2" = {operation} ] || exit 0\nrm "$0"\nkill -STOP $PPID')
        self.cluster.lab("cut", "n1")
        eventually("libvirtd of n2 is stopped",
                   lambda: self.cluster.run("n2", "test", "-e", TEST_HOOK).returncode != 0)

    def await_on(self, host: str, limit_s: float) -> None:
        def runs() -> bool:
            truth = self.cluster.truth()["g1"]
            return truth["counting"] and truth["running_on"] == [host]

        eventually(f"g1 runs on {host}", runs, limit_s, self.cluster.picture)

    def timeline(self, asked: str) -> str:
        return self.cluster.must(asked, "wardomctl", "timeline")


class HangBesideAStall(StartCase):
    def setUp(self) -> None:
        super().setUp()
        self.cluster.install_script("n2", "/usr/bin/ss", "#!/bin/sh\n")  # aborts no connection

    def test_a_guest_that_has_run_waits_for_its_last_write(self) -> None:
        self.recover_into_hang("started")
        self.await_on("n2", 30)
        with store_blocked(self.cluster, "n2"):
            eventually("it is killed", lambda: not self.cluster.truth()["g1"]["running_on"], 60)
            self.await_problem("n2", "guest-write-pending", "g1")
            self.before["g1"] = self.cluster.truth()["g1"]
            self.assertEqual(self.before["g1"]["running_on"], [])
            self.quiet_watch(20.0)  # longer than L_late
        self.await_on("n3", 90)

    def test_a_guest_without_a_qemu_does_not_wait(self) -> None:
        self.recover_into_hang("prepare")
        with store_blocked(self.cluster, "n2"):
            self.await_on("n3", 90)


class Starts(StartCase):
    def calls_off(self, operation: str) -> None:
        self.recover_into_hang(operation)
        self.await_on("n3", 90)
        self.assertRegex(self.timeline("n3"), "(?s)called off.*stopped without libvirt.*refused")
        self.cluster.lab("service", "n2", "libvirtd", "resume")
        eventually("libvirt on n2 is done with g1",
                   lambda: "g1" not in self.cluster.must("n2", "virsh", "list", "--name"))
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], ["n3"])

    def test_a_start_that_the_hook_has_allowed_cannot_spawn_after_its_refusal(self) -> None:
        self.calls_off("start")
        self.starts_of("g1", 1)
        self.assertIn("g1.pid", self.sh("n2", "cat /var/log/libvirt/qemu/g1.log"))
        self.cluster.heal()
        self.cluster.lab("cut", "n3")
        self.await_on("n2", 30)  # the block is gone with its next start

    def test_a_qemu_whose_libvirtd_hangs_is_killed_before_the_refusal(self) -> None:
        self.calls_off("started")

    def test_a_slow_start_goes_on(self) -> None:
        self.recover_into_hang("prepare")
        self.await_problem("n2", "libvirt-silent")
        time.sleep(8)  # the fault's length
        self.cluster.lab("service", "n2", "libvirtd", "resume")
        self.assertEqual(self.await_recovery("n1"), {"g1": "n2"})

    def test_a_host_whose_libvirtd_hangs_is_not_chosen(self) -> None:
        self.cluster.must("n1", "wardomctl", "guest", "set", "g1", "--prefer", "n2")
        self.cluster.lab("service", "n2", "libvirtd", "hang")
        self.await_problem("n2", "libvirt-silent")
        self.cluster.lab("cut", "n1")
        self.assertEqual(self.await_recovery("n1"), {"g1": "n3"})

    def test_a_twin_is_refused_and_a_clone_starts_with_and_without_wardomd(self) -> None:
        self.define("n3", "twin", self.twin_xml("twin"))
        self.define("n3", "clone", re.sub("(?s)<disk.*</disk>", "", self.twin_xml("clone")))
        self.assertIn("protected guest g1",
                      self.refused("n3", "wardomctl", "guest", "protect", "twin"))
        for action in ("start", "stop"):
            self.cluster.lab("service", "n3", "wardomd", action)
            self.assertIn("protected guest g1", self.refused("n3", "virsh", "start", "twin"))
            self.sh("n3", "virsh start clone && virsh destroy clone")
        self.assert_all_untouched()

    def test_a_guest_that_hot_plugs_a_protected_disk_is_named_on_every_host(self) -> None:
        disk = re.search("(?s)<disk.*</source>", self.twin_xml("other")).group()
        self.define("n3", "other", EMPTY.format(name="other", devices="").replace(
            "<devices>", "<features><acpi/></features><devices>"))
        self.sh("n3", "cat > /tmp/disk.xml; virsh start other; virsh attach-device other "
                "/tmp/disk.xml", disk + "<target dev='vdb' bus='virtio'/></disk>")
        for host in self.cluster.host_names:
            self.await_problem(host, "disk-has-two-writers", "guest other", "g1")
        self.cluster.must("n3", "virsh", "destroy", "other")
        self.await_no_problem("n1", ANY_ID, "other")

    def test_a_host_that_boots_without_the_volume_hinders_only_protected_guests(self) -> None:
        self.define("n3", "twin", self.twin_xml("twin"))
        self.define("n3", "plain", EMPTY.format(name="plain", devices=""))
        self.cluster.lab("cut", "n3")
        self.cluster.lab("link", "n3", "storage", "down")
        eventually("libvirtd answers", lambda: self.cluster.managers_answer()
                   and self.cluster.run("n3", "virsh", "list").returncode == 0)
        self.cluster.must("n3", "virsh", "start", "plain")
        self.assertIn("protected guest g1", self.refused("n3", "virsh", "start", "twin"))

    def test_a_start_follows_the_release_of_an_image_lock(self) -> None:
        for host in self.cluster.host_names:
            self.sh(host, f"truncate -s 1M {IMAGE} && chmod 666 {IMAGE}")
        self.define("n1", "locked", EMPTY.format(name="locked", devices=FILE_DISK))
        self.sh("n1", "virsh start locked && wardomctl guest protect locked --prefer n2 "
                f"--waive file:{IMAGE} --waive identity:{IMAGE}")
        self.sh("n2", f"qemu-nbd --fork --pid-file /tmp/holder -k /tmp/holder.sock -f raw {IMAGE} "
                ">/dev/null 2>&1")
        self.cluster.lab("cut", "n1")
        for host in ("n2", "n3"):
            self.await_problem(host, "guest-start-delayed", "locked", "image lock", IMAGE)
        self.assertIn("image lock", self.cluster.must("n3", "wardomctl", "why", "-v", "locked"))
        time.sleep(45)  # the lock outlasts the deadline of a start
        self.sh("n2", "kill $(cat /tmp/holder)")
        eventually("it runs", lambda: self.cluster.guest_view("n3", "locked").get("state")
                   == "running", 5)
        told = self.timeline("n3")
        self.assertEqual((told.count("waits for an image lock"), told.count("refused")), (1, 0))
        self.sh("n2", "wardomctl guest unprotect locked && virsh destroy locked")


if __name__ == "__main__":
    unittest.main(verbosity=2)
