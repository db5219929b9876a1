#!/usr/bin/python3
"""Ordinary slips that must end neither on an old disk nor with two writers: a change that cannot be
recorded, a missing mount, a start in the wrong place, a restored state volume.

Run as root: /usr/bin/python3 test/lab/test_scenarios_data_safety.py
"""

from __future__ import annotations

import shutil
import unittest

from migration_support import add_overlay
from scenario_support import GUEST_XML, ScenarioCase, each, eventually, layout, slow
from test_scenarios_move import NEW, HeldVolume
from test_scenarios_volume_copy import D_S, TAKEOVER_S

RECOVERY_S = 60.0


class SlipCase(ScenarioCase):
    """Each class has one test, and leaves its lab as it is."""

    up_words: tuple[str, ...] = ("--hosts", "3", "--guests", "1")

    def reset(self) -> None:
        """No test follows."""

    def configure_guests(self, line: str) -> None:
        for host in self.cluster.host_names:
            self.cluster.must(host, "tee", "-a", "/etc/wardom/wardom.toml",
                              stdin=f"\n[guests]\n{line}\n")
            self.restart_wardomd(host)

    def restart_wardomd(self, host: str) -> None:
        self.cluster.lab("service", host, "wardomd", "stop")
        self.cluster.lab("service", host, "wardomd", "start")
        eventually("all hosts are alive", self.cluster.all_alive, explain=self.cluster.picture)

    def await_kept(self, host: str, guest: str = "g1") -> None:
        eventually(f"{host} keeps the definition", lambda: self.cluster.run(
            host, "grep", "-rq", f"{guest}-overlay", "/var/lib/wardom/unrecorded").returncode == 0)

    def await_elsewhere(self) -> str:
        return eventually("g1 runs on another host", lambda: next(
            (host for host in self.cluster.truth()["g1"]["running_on"] if host != "n1"), None),
            RECOVERY_S, self.cluster.picture)

    def assert_refused(self, host: str, words: str, *argv: str) -> None:
        done = self.cluster.run(host, *argv)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn(words, done.stderr)


@slow
class SnapshotUnderAHold(SlipCase):
    def test_the_guest_is_recovered_on_its_new_image(self) -> None:
        self.cluster.ctl("n1", "guest", "set", "g1", "--prefer", "n3")
        self.cluster.ctl("n2", "volume", "hold", "--for", "1h")
        self.cluster.lab("service", "n3", "wardomd", "stop")
        add_overlay(self.cluster, "n1", "g1")
        self.await_kept("n2")
        self.cluster.lab("cut", "n1")
        self.cluster.lab("service", "n3", "wardomd", "start")
        self.cluster.run("n2", "wardomctl", "volume", "resume")
        host = self.await_elsewhere()
        self.assertIn("g1-overlay", self.cluster.must(host, "virsh", "domblklist", "g1"))
        eventually("the record has caught up", lambda: not self.cluster.must(
            host, "ls", "/var/lib/wardom/unrecorded"))


@slow
class SnapshotUnderAHoldOtherStarts(SlipCase):
    up_words = (*SlipCase.up_words, "--guests", "2", "--one-home")

    def start_by_agent(self, host: str) -> None:
        self.cluster.must(host, "env", "OCF_RESOURCE_INSTANCE=vm",
                          "OCF_RESKEY_config=/etc/wardom-lab/guests/g2.xml",
                          "/usr/lib/ocf/resource.d/wardom/Guest", "start")

    def test_after_a_stop_and_by_pacemakers_file(self) -> None:
        cluster = self.cluster
        cluster.ctl("n1", "guest", "set", "g1", "--avoid", "n2,n3")
        cluster.ctl("n1", "guest", "stop", "g2", "--force")
        cluster.ctl("n1", "guest", "unprotect", "g2")
        self.start_by_agent("n1")
        cluster.ctl("n2", "volume", "hold", "--for", "1h")
        for guest in self.before:
            add_overlay(cluster, "n1", guest)
            self.await_kept("n2", guest)
        cluster.lab("cut", "n1")
        cluster.run("n2", "wardomctl", "volume", "resume")
        self.await_problem("n2", "guest-fits-nowhere", "g1")
        cluster.ctl("n2", "guest", "stop", "g1")
        cluster.ctl("n2", "guest", "set", "g1", "--avoid", "none")
        cluster.ctl("n2", "guest", "start", "g1", "--on", "n2")
        self.start_by_agent("n2")
        for guest in self.before:
            self.assertIn(f"{guest}-overlay", cluster.must("n2", "virsh", "domblklist", guest))


class KilledWithoutItsStorage(SlipCase):
    """Only the path to the guest's disk fails, so the state volume shows nothing of it."""

    def unsent_bytes(self) -> int:
        """Without the SYN of wardomd's probe, which counts as a byte."""
        listed = self.cluster.must("n1", "ss", "-tnH", f"dport = :{layout.GUEST_PORT}")
        return sum(int(line.split()[2]) for line in listed.splitlines()
                   if not line.startswith("SYN-SENT"))

    def test_its_last_write_does_not_land_under_its_successor(self) -> None:
        self.cluster.must("n1", "nft", "add table ip cut; "
                          "add chain ip cut out { type filter hook output priority 0; }; "
                          f"add rule ip cut out tcp dport {layout.GUEST_PORT} drop")
        eventually("a write waits", self.unsent_bytes)
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.assertEqual(self.unsent_bytes(), 0)
        self.cluster.ctl("n1", "guest", "start", "g1", "--on", "n2")
        self.await_started_once(["g1"], [])
        self.cluster.must("n1", "nft", "delete table ip cut")


class RestoreCase(SlipCase):
    def restore_with(self, xml: str, backup: str) -> int:
        self.cluster.run("n1", "wardomctl", "guest", "unprotect", "g1")
        self.cluster.must("n1", "virsh", "define", "/dev/stdin", stdin=xml)
        eventually("it is unprotected", lambda: self.cluster.ctl(
            "n1", "guest", "list", "--unprotected")["guests"])
        return self.cluster.run("n1", "wardomctl", "config", "restore", backup).returncode


@slow
class RestoreOfAnOldDefinition(RestoreCase):
    up_words = (*SlipCase.up_words, "--disks", "files")

    def test_one_from_before_the_backups_snapshot_is_refused(self) -> None:
        overlay = "/srv/shared/g1.qcow2"
        old = self.cluster.must("n1", "virsh", "dumpxml", "--inactive", "g1")
        self.configure_guests('shared_paths = ["/srv"]')
        self.cluster.ctl("n1", "config", "backup", "/tmp/before")
        self.cluster.must("n1", "install", "-d", "-m", "777", "/srv/shared")
        self.cluster.must("n1", "virsh", "snapshot-create-as", "g1", "--disk-only",
                          "--no-metadata", "--diskspec", f"hda,file={overlay}")
        eventually("it is recorded", lambda: f"disk:{overlay}" in self.cluster.ctl(
            "n1", "guest", "show", "g1")["needs"])
        self.cluster.ctl("n1", "config", "backup", "/tmp/after")
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        new = self.cluster.must("n1", "virsh", "dumpxml", "g1")
        self.assertEqual(self.restore_with(old, "/tmp/after"), 3)
        self.assert_refused("n1", f"had {overlay}", "wardomctl", "config", "restore", "/tmp/after")
        self.assertEqual(self.restore_with(new, "/tmp/before"), 0)


@slow
class RestoreOfAnOldNetworkDisk(RestoreCase):
    def test_it_is_refused(self) -> None:
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.ctl("n1", "config", "backup", "/tmp/saved")
        new = self.cluster.must("n1", "virsh", "dumpxml", "g1")
        self.assertEqual(self.restore_with(new.replace("name='g1'", "name='old'"), "/tmp/saved"), 3)
        self.assert_refused("n1", "had nbd:g1", "wardomctl", "config", "restore", "/tmp/saved")
        self.assertEqual(self.restore_with(new, "/tmp/saved"), 0)


class UnrecordedDeath(SlipCase):
    def die_without_wardomd(self) -> None:
        self.cluster.lab("service", "n1", "wardomd", "stop")
        self.await_state("n1", "daemon-down", "n2", "n3")
        self.cluster.lab("cut", "n1")

    def doubts(self, asked: str) -> list[dict]:
        return self.cluster.find_notes(asked, "guest-record-outdated", where="g1")


@slow
class OutdatedRecordStarts(UnrecordedDeath):
    def test_the_doubt_is_told_until_it_is_cleared(self) -> None:
        self.die_without_wardomd()
        host = self.await_elsewhere()
        other = self.cluster.others("n1", host)[0]
        eventually("another host tells the doubt", lambda: self.doubts(other))
        self.assertIn("may be outdated", self.cluster.must(host, "wardomctl", "why", "-v", "g1"))
        self.cluster.ctl(other, "host", "clear", host)
        eventually("the doubt is cleared", lambda: not self.doubts(other))


@slow
class OutdatedRecordWaits(UnrecordedDeath):
    def test_the_guest_waits_for_the_command_that_status_names(self) -> None:
        self.configure_guests('outdated_record = "wait"')
        self.die_without_wardomd()
        self.await_problem("n2", "guest-record-outdated", "wardomctl guest start g1")
        self.quiet_watch(3.0)
        self.cluster.ctl("n2", "guest", "start", "g1")
        self.await_elsewhere()


@slow
class OldFileBeneathAMount(SlipCase):
    up_words = ("--hosts", "2", "--guests", "1")

    def test_a_host_without_the_mount_does_not_start_the_guest(self) -> None:
        image = "/srv/guests/data.raw"
        self.cluster.must("n1", "mkdir", "-p", "/srv/guests")
        self.cluster.must("n1", "mount", "-t", "tmpfs", "storage", "/srv/guests")
        for host in ("n1", "n2"):
            self.cluster.must(host, "install", "-D", "-m", "666", "/bin/true", image)
        self.cluster.ctl("n1", "guest", "unprotect", "g1")
        self.cluster.must("n1", "sh", "-ec", "virsh destroy g1; "
                          f"virsh attach-disk g1 {image} hdb --config --subdriver raw; "
                          "virsh start g1")
        self.configure_guests('shared_paths = ["/srv/guests"]')
        self.cluster.ctl("n1", "guest", "protect", "g1")
        self.cluster.lab("cut", "n1")
        self.await_state("n1", "dead", "n2")
        self.await_problem("n2", "guest-fits-nowhere", "g1", "/srv/guests")
        self.quiet_watch(5.0)
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], [])


@slow
class StartInAnotherDomain(SlipCase):
    up_words = ("--hosts", "4", "--domains", "2", "--guests", "1")

    def test_it_is_refused_until_the_first_domain_lets_go(self) -> None:
        near = {host["name"] for host in self.cluster.ctl("n1", "status")["hosts"]}
        far = self.cluster.others(*near)[0]
        self.cluster.must(far, "virsh", "define", GUEST_XML.format("g1"))
        self.assert_refused(far, "is protected in domain d1, on n1", "virsh", "start", "g1")
        self.assert_refused(far, "is protected in domain d1", "wardomctl", "guest", "protect", "g1")
        self.assert_all_untouched()
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.ctl("n1", "guest", "unprotect", "g1")
        self.cluster.must(far, "virsh", "start", "g1")
        self.cluster.ctl(far, "guest", "protect", "g1")
        self.cluster.ctl(far, "guest", "stop", "g1", "--force")
        self.assert_refused("n1", "is protected in domain d2", "virsh", "start", "g1")

        self.cluster.ctl(far, "guest", "unprotect", "g1")
        for _ in range(5):
            each(lambda host: self.cluster.run(host, "wardomctl", "guest", "protect", "g1"),
                 ("n1", far))
            owners = [host for host in ("n1", far) if self.cluster.guest_view(host, "g1")]
            self.assertLessEqual(len(owners), 1)
            for host in owners:
                self.cluster.ctl(host, "guest", "unprotect", "g1")


@slow
class GuardianAfterAnUpgrade(SlipCase):
    up_words = ("--hosts", "6", "--domains", "2", "--guests", "1", "--guarded", "--outage", "fence")

    def test_it_takes_over_beside_a_stopped_host_and_is_the_only_owner(self) -> None:
        for service in ("wardomd", "keeper"):
            self.cluster.lab("service", "n6", service, "stop")
        for host in ("n4", "n5"):
            for verb in ("stop", "start"):
                self.cluster.lab("service", host, "wardomd", verb)
            self.await_state(host, "alive", "n4", "n5")
        for host in ("n1", "n3", "n2"):  # n2 may begin a recovery
            self.cluster.lab("cut", host)
        host = self.await_elsewhere()
        eventually("it is held", lambda: self.cluster.guest_view(host, "g1").get("state")
                   == "running", explain=self.cluster.picture)
        self.cluster.ctl(host, "guest", "unprotect", "g1")
        eventually("it is protected again", lambda: self.cluster.run(
            host, "wardomctl", "guest", "protect", "g1").returncode == 0)


@slow
class StartWithoutWardomd(SlipCase):
    def test_it_is_refused_and_a_forced_second_copy_stays_a_problem(self) -> None:
        self.cluster.ctl("n1", "guest", "unprotect", "g1")
        uuid = self.cluster.must("n1", "virsh", "domuuid", "g1").strip()
        eventually("n3 lists it no more", lambda: uuid not in self.cluster.must(
            "n3", "cat", "/var/lib/wardom/protected"))
        self.cluster.lab("service", "n3", "wardomd", "stop")
        self.cluster.ctl("n1", "guest", "protect", "g1")
        self.cluster.must("n3", "virsh", "define", GUEST_XML.format("g1"))
        self.assert_refused("n3", "touch /var/lib/wardom/allow-start", "virsh", "start", "g1")
        self.assert_all_untouched()

        # Without its disk, so that the lab sees one writer.
        self.cluster.must("n3", "sh", "-ec", "virsh detach-disk g1 hda --config; "
                          "touch /var/lib/wardom/allow-start; virsh start g1")
        self.cluster.lab("service", "n3", "wardomd", "start")
        self.await_problem("n2", "guest-ran-twice", "g1", "n1", "wardomctl host clear n3")
        self.assert_untouched(["g1"])
        self.restart_wardomd("n3")
        self.await_problem("n3", "guest-ran-twice", "g1", "wardomctl host clear n3")
        self.cluster.ctl("n2", "host", "clear", "n3")
        self.await_no_problem("n2", "guest-ran-twice")


@slow
class UnheardHostOnACopy(HeldVolume):
    up_words = ("--hosts", "3", "--guests", "2")

    def reset(self) -> None:
        """No test follows."""

    def test_hosts_with_power_keep_their_guests(self) -> None:
        for service in ("wardomd", "keeper"):
            self.cluster.lab("service", "n3", service, "stop")
        self.await_state("n3", "left", "n1", "n2")
        disks = self.cluster.record.disks / "volume"
        shutil.copyfile(disks / "volume", disks / "volume-new")
        self.attach("n3")
        self.cluster.must("n3", "sed", "-i", f's|^path = .*|path = "{NEW}"|',
                          "/etc/wardom/wardom.toml")
        self.cluster.lab("split", "n1,n2|n3")
        for service in ("keeper", "wardomd"):
            self.cluster.lab("service", "n3", service, "start")
        self.quiet_watch(2 * D_S + TAKEOVER_S)
        self.assertIn("may use a copy of the volume",
                      self.cluster.must("n3", "wardomctl", "why", "-v", "n1"))
        self.assert_all_untouched()


if __name__ == "__main__":
    unittest.main()
