#!/usr/bin/python3
"""Slips that would give a disk a second writer, or a guest the wrong disk.

Run as root: /usr/bin/python3 test/lab/test_scenarios_writers.py
"""

from __future__ import annotations

import concurrent.futures
import os
import re
import signal
import subprocess
import time
import unittest

from scenario_support import GUEST_XML, TEST_HOOK, eventually, slow, storage
from test_scenarios_data_safety import RECOVERY_S, SlipCase
from test_scenarios_definitions import NOTICED_S
from test_scenarios_stall import store_blocked

# isort: split
from labkit import host as lab_hosts, migrations, services
from labkit.layout import GUEST_PORT, STORAGE_SERVER

AGENT = ("env", "OCF_RESOURCE_INSTANCE=vm", f"OCF_RESKEY_config={GUEST_XML.format('g1')}",
         "/usr/lib/ocf/resource.d/wardom/Guest")
# In one command, so that no probe notices the stall first. The field after the state is the
# length of the send queue; a probe's is shorter than a sector.
KILL_WITH_A_WRITE_QUEUED = (
    f"until grep -qP ':{GUEST_PORT:04X} 01 (?!00000[01])' /proc/net/tcp; do :; done; "
    "kill -9 $(cat /run/libvirt/qemu/g1.pid)")
# Answers every query for an IPv4 address with the storage server's.
NAME_SERVER = f"""
import os, socket
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("127.0.0.1", 53))
if os.fork():
    os._exit(0)
os.closerange(0, 3)
while True:
    query, client = server.recvfrom(512)
    count = int(query[-3] == 1)
    record = bytes.fromhex("c00c000100010000003c0004") + socket.inet_aton("{STORAGE_SERVER}")
    server.sendto(query[:2] + bytes([0x81, 0x80, 0, 1, 0, count, 0, 0, 0, 0]) + query[12:]
                  + record * count, client)
"""


class WriterCase(SlipCase):
    def twin_xml(self) -> str:
        """Of another guest with the disk of g1."""
        xml = self.cluster.must("n1", "cat", GUEST_XML.format("g1"))
        return re.sub("<uuid>.{8}", "<uuid>00000000", xml).replace("<name>g1<", "<name>twin<")

    def define(self, host: str, xml: str) -> None:
        self.cluster.must(host, "virsh", "define", "/dev/stdin", stdin=xml)

    def unprotect(self) -> None:
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.ctl("n1", "guest", "unprotect", "g1")

    def begin(self, host: str, *argv: str) -> concurrent.futures.Future:
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        return pool.submit(self.cluster.run, host, *argv)

    def lose_sight_of_a_migration(self, fails: bool) -> None:
        """The wardomd of n1 is down while its job goes on."""
        self.add_hook("n2", '[ "$2" = start ] || exit 0\nmkfifo /run/held\n'
                            f'timeout 60 cat /run/held\nexit {int(fails)}')
        self.begin("n1", "wardomctl", "guest", "migrate", "g1", "n2")
        eventually("the job has begun",
                   lambda: self.cluster.run("n2", "test", "-e", "/run/held").returncode == 0)
        for verb in ("kill", "stop"):
            services.request(self.cluster.record, self.cluster.record.host("n1"), verb, "wardomd")
        self.cluster.must("n2", "sh", "-ec", f"rm {TEST_HOOK}; : >/run/held")

    def runners(self) -> list[str]:
        return self.cluster.truth()["g1"]["running_on"]


class DiskOfAnotherDomain(WriterCase):
    up_words = ("--hosts", "4", "--domains", "2", "--guests", "1")

    def test_no_guest_starts_on_it_or_is_protected_with_it(self) -> None:
        owner = "g1, which is protected in domain d1"
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.define("n3", self.twin_xml())
        self.assert_refused("n3", owner, "virsh", "start", "twin", "--paused")
        self.assert_refused("n3", owner, "wardomctl", "guest", "protect", "twin")
        checked = self.cluster.run("n3", "wardomctl", "guest", "check", "twin")
        self.assertEqual(checked.returncode, 3, checked.stdout)
        self.assertIn("g1", checked.stdout + checked.stderr)
        self.define("n3", re.sub("(?s)<disk.*</disk>", "", self.twin_xml()))
        self.cluster.ctl("n3", "guest", "protect", "twin")
        self.define("n3", self.twin_xml())
        time.sleep(NOTICED_S)
        self.assert_refused("n3", owner, "virsh", "start", "twin", "--paused")
        self.cluster.ctl("n1", "guest", "start", "g1")
        self.unprotect()
        self.cluster.must("n3", "virsh", "start", "twin", "--paused")


@slow
class FileOfAnotherDomain(DiskOfAnotherDomain):
    up_words = (*DiskOfAnotherDomain.up_words, "--disks", "files")


@slow
class DiskOfAnotherDomainPluggedIn(WriterCase):
    up_words = DiskOfAnotherDomain.up_words

    def test_it_is_a_problem_and_bars_the_next_start(self) -> None:
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.define("n3", re.sub("(?s)<disk.*</disk>", "<controller type='scsi'/>",
                                 self.twin_xml()))
        self.cluster.must("n3", "virsh", "start", "twin", "--paused")
        self.cluster.ctl("n3", "guest", "protect", "twin")
        [source] = re.findall("(?s)<source.*?</source>", self.twin_xml())
        self.cluster.must("n3", "virsh", "attach-device", "twin", "/dev/stdin", "--persistent",
                          stdin=f"<disk type='network'>{source}<target dev='sda'/></disk>")
        self.await_problem("n4", "disk-of-another-domain", "twin", "g1", "d1")
        self.cluster.must("n3", "virsh", "destroy", "twin")
        self.assert_refused("n3", "domain d1", "virsh", "start", "twin", "--paused")


@slow
class DiskAddedInTwoDomains(WriterCase):
    up_words = DiskOfAnotherDomain.up_words

    def test_the_second_start_sees_the_first_before_it_runs(self) -> None:
        self.unprotect()
        twins = {"n1": self.twin_xml(), "n3": self.twin_xml().replace("<uuid>0", "<uuid>1")}
        for host, xml in twins.items():
            self.define(host, re.sub("(?s)<disk.*</disk>", "", xml))
            self.cluster.ctl(host, "guest", "protect", "twin")
        for host, xml in twins.items():
            self.define(host, xml)
        # It comes after Wardom's hook.
        self.add_hook("n1",
                      '[ "$2" = start ] || exit 0\nmkfifo /run/held\ntimeout 60 cat /run/held')
        first = self.begin("n1", "wardomctl", "guest", "start", "twin", "--on", "n1")
        eventually("its start is allowed",
                   lambda: self.cluster.run("n1", "test", "-e", "/run/held").returncode == 0)
        self.assert_refused("n3", "domain d1", "virsh", "start", "twin", "--paused")
        self.cluster.must("n1", "sh", "-c", ": >/run/held")
        self.assertEqual(first.result().returncode, 0, first.result().stderr)


@slow
class DiskAddedInAnOutage(WriterCase):
    up_words = DiskOfAnotherDomain.up_words

    def test_a_start_that_other_domains_cannot_learn_of_is_refused(self) -> None:
        self.unprotect()
        self.define("n1", re.sub("(?s)<disk.*</disk>", "", self.twin_xml()))
        self.cluster.must("n1", "virsh", "start", "twin", "--paused")
        self.cluster.ctl("n1", "guest", "protect", "twin")
        self.define("n1", self.twin_xml())
        self.cluster.must("n1", "virsh", "destroy", "twin")
        storage.control(self.cluster.record, "pause")
        self.assert_refused("n1", "new disk", "virsh", "start", "twin", "--paused")
        storage.control(self.cluster.record, "resume")
        eventually("it starts", lambda: self.cluster.run(
            "n1", "virsh", "start", "twin", "--paused").returncode == 0)


@slow
class ResourceInLibvirtsFolder(WriterCase):
    def test_it_starts_where_that_file_was_removed(self) -> None:
        self.unprotect()
        agent = (*AGENT[:2], "OCF_RESKEY_config=/etc/libvirt/qemu/g1.xml",
                 "OCF_RESKEY_force_stop=1", AGENT[-1])
        for host in ("n1", "n2"):
            self.cluster.must(host, "virsh", "define", GUEST_XML.format("g1"))
        self.cluster.must("n1", *agent, "start")
        eventually("n2's definition is removed", lambda: not self.cluster.defined("n2"))
        self.cluster.must("n2", *agent, "stop")
        self.cluster.must("n1", *agent, "stop")
        for action in ("start", "monitor"):
            self.cluster.must("n2", *agent, action)
        self.assertEqual(self.runners(), ["n2"])
        self.cluster.must("n2", *agent, "stop")
        self.assertEqual(self.runners(), [])


@slow
class ServerByItsDnsName(WriterCase):
    def test_its_disk_is_recognised(self) -> None:
        self.cluster.must("n2", "python3", "-c", NAME_SERVER)
        self.cluster.must("n2", "sh", "-ec", "sed -i 's/^hosts:.*/& dns/' /etc/nsswitch.conf; "
                          "rm -f /etc/resolv.conf; echo nameserver 127.0.0.1 >/etc/resolv.conf")
        self.define("n2", self.twin_xml().replace(STORAGE_SERVER, "array.example"))
        self.assert_refused("n2", "protected guest g1", "virsh", "start", "twin", "--paused")


@slow
class ClaimedInTwoDomains(WriterCase):
    up_words = DiskOfAnotherDomain.up_words

    def test_pacemakers_first_start_gives_way(self) -> None:
        self.unprotect()
        decider = self.cluster.status("n3")["decider"]
        other = "n4" if decider == "n3" else "n3"
        self.cluster.lab("service", decider, "wardomd", "hang")
        start = self.begin(other, *AGENT, "start")
        time.sleep(1)  # it has read the other domain, and waits
        self.cluster.ctl("n1", "guest", "protect", "g1")
        self.cluster.lab("service", decider, "wardomd", "resume")
        self.assertIn("is protected in domain d1", start.result().stderr)
        self.assertIn("g1 refused", self.cluster.log_path(other, "wardomd").read_text())
        eventually("d2 has no record", lambda: not self.cluster.guest_view(other, "g1"))
        self.assertEqual(self.runners(), [])


@slow
class RecordOfARemovedHost(WriterCase):
    up_words = ("--ssh", "--hosts", "6", "--domains", "2", "--guests", "1")

    def test_another_domain_finds_it(self) -> None:
        self.unprotect()
        for action in ("start", "stop"):
            self.cluster.must("n1", *AGENT, action)
        self.cluster.must("n2", "wardomctl", "host", "remove", "n1", "--yes")
        self.cluster.must("n4", "virsh", "define", GUEST_XML.format("g1"))
        self.assert_refused("n4", "in domain d1;", "wardomctl", "guest", "protect", "g1")


@slow
class MigratedByHandToo(WriterCase):
    up_words = (*DiskOfAnotherDomain.up_words, "--profile", "default")

    def test_a_new_wardomd_starts_no_second_copy(self) -> None:
        self.cluster.must("n3", "rm", "/etc/libvirt/hooks/qemu.d/wardom")
        self.lose_sight_of_a_migration(fails=True)
        eventually("the job has failed, and a person's succeeds", lambda: not
                   migrations.virsh_migrate(self.cluster.record, "g1", "n1", "n3").returncode)
        self.before = self.cluster.truth()
        self.cluster.lab("service", "n1", "wardomd", "start")
        self.quiet_watch(30.0)
        self.assertEqual(self.runners(), ["n3"])
        self.assertIn("migrated by hand", self.cluster.log_path("n1", "wardomd").read_text())


@slow
class TargetDiesAfterAnUnseenMigration(WriterCase):
    up_words = (*SlipCase.up_words, "--profile", "default")

    def test_the_guest_is_not_left_off_in_silence(self) -> None:
        self.lose_sight_of_a_migration(fails=False)
        eventually("g1 has left", lambda: "n1" not in self.runners())
        self.cluster.lab("cut", "n2")
        self.cluster.lab("service", "n1", "wardomd", "start")
        self.await_problem("n3", "guest-failed", "g1", "guest start g1")
        eventually("n1 starts it",
                   lambda: self.cluster.run("n1", "virsh", "start", "g1").returncode == 0)
        self.await_no_problem("n3", "guest-failed")
        self.cluster.heal()  # for the removal of its hook


@slow
class TransientGuestMigratedByHandToo(MigratedByHandToo):
    def setUp(self) -> None:
        super().setUp()
        self.cluster.must("n1", "virsh", "undefine", "g1")


@slow
class TransientGuestArrivesUnseen(WriterCase):
    up_words = (*SlipCase.up_words, "--profile", "default")

    def test_it_keeps_its_memory_when_its_source_has_forgotten_it(self) -> None:
        self.cluster.must("n1", "virsh", "undefine", "g1")
        self.lose_sight_of_a_migration(fails=False)
        eventually("g1 has left", lambda: not self.cluster.defined("n1"))
        for action in ("stop", "start"):
            self.cluster.lab("service", "n1", "libvirtd", action)
        self.cluster.lab("service", "n1", "wardomd", "start")
        eventually("g1 goes on", lambda: self.cluster.truth()["g1"]["counting"], RECOVERY_S)
        self.assert_no_start(self.began_ms)
        self.assertEqual(self.runners(), ["n2"])


@slow
class CrashAsAStallBegins(WriterCase):
    def test_the_guest_waits_for_a_write_that_its_host_cannot_discard(self) -> None:
        self.cluster.ctl("n1", "guest", "set", "g1", "--on-crash", "elsewhere")
        self.cluster.install_script("n1", "/usr/bin/ss", "#!/bin/sh\n")
        time.sleep(NOTICED_S)
        with store_blocked(self.cluster, "n1"):
            self.cluster.must("n1", "timeout", "20", "sh", "-c", KILL_WITH_A_WRITE_QUEUED)
            self.quiet_watch(8.0)
            self.await_problem("n1", "guest-write-pending", "g1")
        self.await_elsewhere()


@slow
class StoppedInAStall(WriterCase):
    def test_the_guest_waits_for_a_server_that_has_its_last_write(self) -> None:
        server = storage.recorded_pid(self.cluster.record, "guests")
        time.sleep(NOTICED_S)
        os.kill(server, signal.SIGSTOP)
        try:
            self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
            self.restart_wardomd("n1")
            start = self.begin("n2", "wardomctl", "guest", "start", "g1", "--on", "n2")
            time.sleep(8)
            self.assertEqual(self.cluster.guest_view("n3", "g1")["owner"], "n1")
            self.await_problem("n1", "guest-write-pending", "g1")
        finally:
            os.kill(server, signal.SIGCONT)
        self.assertEqual(start.result().returncode, 0, start.result().stderr)


@slow
class RollbackOfAHold(WriterCase):
    """n1 runs g1 with its keeper stopped. n3 has missed the hold, and n2 boots after it."""

    up_words = (*SlipCase.up_words, "--no-bmc", "--outage", "fence")

    def test_hosts_that_boot_do_not_believe_the_old_lease(self) -> None:
        cluster = self.cluster
        volume = cluster.record.disks / "volume" / "volume"
        snapshot = volume.read_bytes()
        cluster.lab("cut", "n3")
        self.await_state("n3", "dead", "n1", "n2")
        cluster.ctl("n2", "volume", "hold", "--for", "1h")
        for service in ("wardomd", "keeper"):
            cluster.lab("service", "n1", service, "stop")
        cluster.lab("cut", "n2")
        with volume.open("r+b") as file:
            file.write(snapshot)
        for host in ("n2", "n3"):
            lab_hosts.chassis(cluster.record, cluster.record.host(host), "set", "power", "1")
        self.quiet_watch(35.0)
        for host in ("n2", "n3"):
            self.assertIn("no watchdog lease", cluster.must(host, "wardomctl", "why", "-v", "n1"))
        for service in ("keeper", "wardomd"):
            cluster.lab("service", "n1", service, "start")
        eventually("all hosts are alive", cluster.all_alive, RECOVERY_S, cluster.picture)
        self.assert_all_untouched()


@slow
class WaivedLocalDevice(WriterCase):
    def attach_loop_device(self, host: str) -> None:
        image = self.cluster.record.disks / f"local-{host}"
        image.write_bytes(bytes(1 << 20))
        device = subprocess.check_output(["losetup", "--find", "--show", image], text=True).strip()
        self.addCleanup(subprocess.run, ["losetup", "--detach", device], check=True)
        number = os.stat(device).st_rdev
        self.cluster.must(host, "mknod", "-m", "666", "/dev/data", "b", str(os.major(number)),
                          str(os.minor(number)))

    def test_the_guest_waits_for_the_host_that_has_its_data(self) -> None:
        for host in ("n1", "n2", "n3"):
            self.attach_loop_device(host)
        self.cluster.must("n1", "virsh", "attach-disk", "g1", "/dev/data", "hdb", "--config")
        self.cluster.ctl("n1", "guest", "protect", "g1", "--waive", "block:/dev/data")
        time.sleep(NOTICED_S)
        self.cluster.lab("cut", "n1")
        self.quiet_watch(10.0)
        self.await_problem("n2", "guest-fits-nowhere", "g1", "another device at /dev/data")


if __name__ == "__main__":
    unittest.main()
