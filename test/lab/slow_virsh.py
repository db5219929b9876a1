#!/usr/bin/python3
"""Changes made with virsh to a running guest, followed by the death of its host.

Run as root: /usr/bin/python3 test/lab/slow_virsh.py
"""

from __future__ import annotations

import os
import subprocess
import unittest

from scenario_support import ScenarioCase, eventually

SERVER = "<host name='10.78.0.200' port='10809'/>"


class VirshCase(ScenarioCase):
    """n1 has g1 and g4. The guests do not go home afterwards: their disks have changed."""

    up_words = ("--profile", "default", "--hosts", "3", "--guests", "4")

    def reset(self) -> None:
        pass

    def virsh(self, host, *words, stdin=None):
        return self.cluster.must(host, "virsh", *words, stdin=stdin)

    def export(self, name):
        return f"/run/wardom-lab/{self.cluster.name}/disks/guests/{name}"

    def snapshot(self, guest):
        """Onto the export GUEST-top."""
        top = self.export(f"{guest}-top")
        subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", "-u", "-F", "raw", "-b",
                        f"nbd://10.78.0.200:10809/{guest}", top, "1M"], check=True)
        os.truncate(top, 4 << 20)
        self.virsh("n1", "snapshot-create", guest, "/dev/stdin", "--disk-only", "--reuse-external",
                   stdin="<domainsnapshot><disks><disk name='hda' snapshot='external' "
                   "type='network'><driver type='qcow2'/>"
                   f"<source protocol='nbd' name='{guest}-top'>{SERVER}"
                   "</source></disk></disks></domainsnapshot>")

    def hot_plug(self, guest):
        with open(self.export("data"), "wb") as image:
            image.truncate(1 << 20)
        self.virsh("n1", "attach-device", guest, "/dev/stdin",
                   stdin="<disk type='network'><driver type='raw' cache='none'/>"
                   f"<source protocol='nbd' name='data'>{SERVER}</source>"
                   "<target dev='sdb' bus='scsi'/></disk>")

    def record(self, guest):
        return self.cluster.ctl("n3", "guest", "show", guest)["xml"]

    def disks_elsewhere(self, guest):
        view = self.cluster.guest_view("n3", guest)
        if view.get("owner") not in ("n2", "n3") or view.get("state") != "running":
            return None
        return self.virsh(view["owner"], "domblklist", guest)


class Virsh(VirshCase):
    def test_guests_come_back_on_the_disks_that_they_used(self):
        self.virsh("n1", "undefine", "g1")
        self.snapshot("g1")

        # The lab's guests have no PCI hot-plug.
        self.virsh("n1", "destroy", "g4")
        self.virsh("n1", "attach-device", "g4", "/dev/stdin", "--config",
                   stdin="<controller type='scsi' model='virtio-scsi'/>")
        self.virsh("n1", "start", "g4")
        older = self.virsh("n1", "dumpxml", "--inactive", "g4")
        older = older[:older.index("<metadata>")] + older.split("</metadata>")[1]
        self.snapshot("g4")
        self.virsh("n1", "define", "/dev/stdin", stdin=older)
        self.await_problem("n1", "guest-definition", "g4", "g4-top", "virsh start")
        eventually("g4 has its mark again",
                   lambda: "urn:wardom" in self.virsh("n1", "dumpxml", "--inactive", "g4"))
        self.hot_plug("g4")

        wanted = (("g1", "g1-top"), ("g4", "g4-top"), ("g4", "data"))
        eventually("all is recorded",
                   lambda: all(f"name='{disk}'" in self.record(g) for g, disk in wanted))
        self.cluster.lab("cut", "n1")
        for guest, disk in wanted:
            self.assertIn(disk, eventually(f"{guest} runs elsewhere",
                                           lambda g=guest: self.disks_elsewhere(g), 90.0,
                                           self.cluster.picture))

        self.cluster.lab("power", "n1", "on")
        self.await_state("n1", "alive", "n1")
        eventually("the stale definitions are gone, the one with a snapshot too",
                   lambda: not self.cluster.defined("n1"), explain=self.cluster.picture)
        self.assertIn("snapshot-", self.cluster.must("n1", "ls", "-R", "/var/lib/wardom/snapshots"))


class UnknownImage(VirshCase):
    def test_a_crashed_guest_waits_for_a_person_who_can_start_it(self):
        older = self.virsh("n1", "dumpxml", "--inactive", "g1")
        self.snapshot("g1")
        eventually("the overlay is recorded", lambda: "g1-top" in self.record("g1"))
        newer = self.virsh("n1", "dumpxml", "--inactive", "g1")
        self.cluster.ask_manager("n1", "stop", "wardomd")
        self.virsh("n1", "define", "/dev/stdin", stdin=older)
        self.cluster.must("n1", "sh", "-c", "kill -9 $(cat /run/libvirt/qemu/g1.pid)")
        self.cluster.ask_manager("n1", "start", "wardomd")
        eventually("every host has refused it", lambda: any(
            self.cluster.find_problems(host, "guest-fits-nowhere", "g1", "has refused")
            for host in self.cluster.host_names), explain=self.cluster.picture)
        self.assertIn("not known which is current",
                      self.cluster.must("n1", "wardomctl", "why", "-v", "g1"))
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], [])

        self.virsh("n1", "define", "/dev/stdin", stdin=newer)
        self.cluster.must("n1", "wardomctl", "guest", "protect", "g1")
        self.cluster.run("n1", "virsh", "start", "g1")  # Wardom may be quicker
        (host,) = eventually("g1 runs", lambda: self.cluster.truth()["g1"]["running_on"],
                             explain=self.cluster.picture)
        self.assertIn("g1-top", self.virsh(host, "domblklist", "g1"))
        eventually("its record is decided", lambda: "<!--" not in self.record("g1"))


if __name__ == "__main__":
    unittest.main()
