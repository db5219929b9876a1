#!/usr/bin/python3
"""Holds Wardom's table of versions against this machine's libvirt and QEMU: a fault that it names
is there and is contained, and one that it does not name is absent.

Run as root: /usr/bin/python3 test/lab/test_scenarios_versions.py
"""

from __future__ import annotations

import json
import shutil
import unittest

from migration_support import TIMEOUT_S, MemoryCase, post_copy_faults
from scenario_support import ScenarioCase, eventually, slow

GUEST = "g1"
# Resets the data connection once QEMU has handed its last page to TCP, and prints the guest's
# events until three seconds later.
RESET_AFTER_LAST_PAGE = """
sysctl -qw net.ipv4.tcp_wmem='4096 4194304 4194304'
virsh event g1 --event lifecycle --loop &
wardomctl guest migrate g1 "$0" --mode post-copy --detach >&2
until virsh qemu-monitor-command g1 '{"execute":"query-migrate"}' |
    grep postcopy-active | grep '"remaining":0[,}]' >/dev/null; do sleep 0.05; done
nft 'add table ip test; add chain ip test out { type filter hook output priority 0; }
     add rule ip test out tcp dport 49152-49215 reject with tcp reset'
sleep 3
nft delete table ip test
kill $!
"""


class PostCopyRefused(ScenarioCase):
    up_words = ("--hosts", "2", "--guests", "1", "--migration", "accept_post_copy_risk=false")

    def test_dry_run_doctor_and_command_agree(self) -> None:
        words = ("wardomctl", "guest", "migrate", GUEST, "n2", "--mode", "post-copy")
        plan = json.loads(self.cluster.run("n1", *words, "--dry-run", "--json").stdout)
        doctor = self.cluster.run("n1", "wardomctl", "doctor").stdout
        self.assertEqual("post-copy is switched off" in doctor, not plan["possible"], doctor)
        done = self.cluster.run("n1", *words)
        self.assertEqual(done.returncode, 0 if plan["possible"] else 3, done.stderr)
        if not plan["possible"]:
            self.assertEqual([one["id"] for one in plan["refusals"]], ["post-copy-risk"])
            self.assertIn("accept_post_copy_risk", done.stderr)
            self.assert_all_untouched()


@slow
class FailureAfterTheLastPage(MemoryCase):
    up_words = ("--hosts", "3", "--guests", "1", "--profile", "default", "--guest-memory", "16",
                "--dirty", "1")

    def test_source_stays_paused_or_is_killed_at_once(self) -> None:
        runs_again = "QEMU" in post_copy_faults(self.cluster, "n1", "n2")
        self.cluster.lab("link", "n2", "storage", "rate", "1")
        events = self.cluster.must("n1", "timeout", "100", "bash", "-c",
                                   RESET_AFTER_LAST_PAGE, "n2")
        self.cluster.lab("link", "n2", "storage", "rate", "off")
        self.assertEqual("Resumed" in events, runs_again, events)
        if runs_again:
            self.assertIn("Stopped Destroyed", events)
            record = self.cluster.ctl("n1", "migration", "show", GUEST)
            self.assertEqual(record["state"], "failed")
            self.assertIn("check the file systems", record["why"])
        eventually("the migration has ended", lambda: self.cluster.ctl(
            "n1", "migration", "show", GUEST)["ended_at_ms"], TIMEOUT_S, self.cluster.picture)
        self.await_one_host(GUEST)


@unittest.skipUnless(shutil.which("virtstoraged"), "needs libvirt's modular daemons")
class ModularDaemons(ScenarioCase):
    up_words = ("--hosts", "2", "--guests", "1")

    def test_storage_calls_outlast_a_restart_of_virtstoraged(self) -> None:
        disk = ("<disk type='volume' device='disk'><driver name='qemu' type='qcow2'/>"
                "<source pool='images' volume='data.qcow2'/>"
                "<target dev='vda' bus='virtio'/></disk>")
        self.cluster.must("n1", "sh", "-ec", f"""
            mkdir -p /srv/images; cd /srv/images; qemu-img create -q -f qcow2 data.qcow2 8M
            virsh pool-define-as images dir --target /srv/images
            virsh pool-start images; virsh pool-autostart images
            echo "{disk}" >/tmp/disk.xml; virsh attach-device g1 /tmp/disk.xml --config
            wardomctl guest protect g1 --on n1 --waive volume:images/data.qcow2
            wardomctl guest stop g1 --force; wardomctl guest start g1 --on n1""")
        self.cluster.lab("service", "n1", "virtstoraged", "kill")
        self.cluster.lab("service", "n1", "virtstoraged", "start")
        refused = self.cluster.run("n1", "sh", "-ec", """
            wardomctl guest stop g1 --force; cd /srv/images; touch -d '-5 sec' data.qcow2
            qemu-img create -q -f qcow2 -F qcow2 -b data.qcow2 data.top
            wardomctl guest start g1 --on n1""")
        self.assertIn("data.top is an overlay", refused.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
