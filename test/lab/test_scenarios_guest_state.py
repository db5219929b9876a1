#!/usr/bin/python3
"""A migration or a maintenance keeps a guest as it is: its memory, its state, its checkpoints and
its backup.

Run as root: /usr/bin/python3 test/lab/test_scenarios_guest_state.py
"""

from __future__ import annotations

import unittest
from concurrent.futures import ThreadPoolExecutor

from chaos_watch import has_run
from migration_support import TIMEOUT_S, MemoryCase, add_overlay
from scenario_support import eventually, slow, views

BACKUP = """<domainbackup mode='pull'>
  <server transport='unix' socket='/tmp/g1-backup.sock'/>
  <disks><disk name='hda' type='file'><scratch file='/tmp/g1-scratch'/></disk></disks>
</domainbackup>"""
REFUSES_LATE = """
[ "$2" = prepare ] || exit 0
touch /tmp/preparing
sleep 4
exit 1
"""


class StateCase(MemoryCase):
    up_words: tuple[str, ...] = ("--hosts", "3", "--guests", "1", "--guest-memory", "16")

    def setUp(self) -> None:
        super().setUp()
        self.source = self.await_one_host("g1")
        self.target, self.third = self.cluster.others(self.source)

    def reset(self) -> None:
        for host in self.cluster.answering():
            self.cluster.run(host, "wardomctl", "host", "maintenance", "off", host)
        super().reset()

    def virsh(self, host: str, *words: str) -> str:
        return self.cluster.must(host, "virsh", *words).strip()

    def begin_slow_migration(self) -> None:
        self.cluster.ctl(self.source, "guest", "migrate", "g1", self.target,
                         "--bandwidth", "1MiB", "--detach")
        eventually("its memory is being sent",
                   lambda: "Data processed" in self.virsh(self.source, "domjobinfo", "g1"))

    def await_held_on(self, *hosts: str) -> str:
        def held() -> str | None:
            owner = self.cluster.guest_view(self.third, "g1").get("owner")
            return owner if owner in hosts and self.qemu_hosts("g1") == [owner] else None
        return eventually(f"g1 is on one of {hosts}", held, TIMEOUT_S, self.cluster.picture)

    def assert_paused_and_resume(self, host: str) -> None:
        counter = self.cluster.truth()["g1"]["counter"]
        self.before["g1"]["running_on"] = [host]
        self.quiet_watch(3.0, lambda: self.assertEqual(self.virsh(host, "domstate", "g1"),
                                                       "paused"))
        self.assertEqual(self.cluster.truth()["g1"]["counter"], counter)
        self.virsh(host, "resume", "g1")
        self.assert_intact("g1")

    def add_to_definition(self, features: str, device: str) -> None:
        self.cluster.ctl(self.source, "guest", "stop", "g1", "--force")
        xml = self.virsh(self.source, "dumpxml", "--inactive", "g1")
        xml = xml.replace("</os>", f"</os>{features}").replace("</devices>", f"{device}</devices>")
        self.cluster.must(self.source, "virsh", "define", "/dev/stdin", stdin=xml)
        self.virsh(self.source, "start", "g1")
        self.await_new_boot()
        self.before = self.cluster.truth()

    def await_new_boot(self) -> str:
        eventually("g1 has booted", lambda: self.cluster.truth()["g1"]["boot"]
                   != self.before["g1"]["boot"], TIMEOUT_S, self.cluster.picture)
        return self.await_one_host("g1")


@slow
class Paused(StateCase):
    def test_a_guest_that_is_paused_on_its_way_arrives_paused(self) -> None:
        self.begin_slow_migration()
        self.virsh(self.source, "suspend", "g1")
        self.await_held_on(self.target)
        (_, qemu, _), = views.qemu_processes(self.cluster.record)["g1"]
        self.assertFalse(has_run(qemu), "the chaos would take it for a runner")
        self.assert_paused_and_resume(self.target)
        eventually("the chaos takes it for a runner", lambda: has_run(qemu), 5.0)

    def test_a_guest_that_is_paused_just_before_a_cancellation_stays_paused(self) -> None:
        self.begin_slow_migration()
        self.cluster.must(self.source, "sh", "-ec",
                          "virsh suspend g1; wardomctl migration cancel g1")
        self.await_held_on(self.source)
        self.quiet_watch(1.0)  # libvirt resumes it, and Wardom pauses it again
        self.assert_paused_and_resume(self.source)

    def await_backup_and_pause(self) -> None:
        eventually("the backup has begun",
                   lambda: "Backup" in self.virsh(self.source, "domjobinfo", "g1"), 6.0)
        try:
            eventually("it is paused again",
                       lambda: self.virsh(self.source, "domstate", "g1") == "paused", 5.0)
        finally:
            self.virsh(self.source, "domjobabort", "g1")

    def test_a_backup_that_follows_a_cancellation_does_not_delay_the_pause(self) -> None:
        self.begin_slow_migration()
        self.virsh(self.source, "suspend", "g1")
        with ThreadPoolExecutor(2) as pool:
            pool.submit(self.cluster.run, self.source, "virsh", "backup-begin", "g1", "/dev/stdin",
                        stdin=BACKUP)
            eventually("the backup is asked for", lambda: self.cluster.run(
                self.source, "pgrep", "-f", "^virsh backup-begin").returncode == 0, 5.0)
            pool.submit(self.cluster.run, self.source, "wardomctl", "migration", "cancel", "g1")
            self.await_backup_and_pause()
        self.await_held_on(self.source)
        self.assert_paused_and_resume(self.source)

    def test_a_guest_that_is_paused_while_its_target_is_prepared_stays_paused(self) -> None:
        self.add_hook(self.target, REFUSES_LATE)
        self.addCleanup(self.cluster.run, self.target, "rm", "-f", "/tmp/preparing")
        self.cluster.ctl(self.source, "guest", "migrate", "g1", self.target, "--detach")
        eventually("the target is being prepared", lambda: self.cluster.run(
            self.target, "test", "-e", "/tmp/preparing").returncode == 0)
        self.virsh(self.source, "suspend", "g1")
        self.cluster.ctl(self.source, "migration", "cancel", "g1")
        self.quiet_watch(1.0)
        self.assert_paused_and_resume(self.source)

    def test_a_resume_that_has_waited_for_a_cancelled_migration_stands(self) -> None:
        self.virsh(self.source, "suspend", "g1")
        self.begin_slow_migration()
        self.cluster.must(self.source, "sh", "-ec",
                          "virsh resume g1 & sleep 1; wardomctl migration cancel g1; wait $!")
        self.await_held_on(self.source)
        self.quiet_watch(2.0)
        self.assertEqual(self.virsh(self.source, "domstate", "g1"), "running")

    def test_a_pause_outlasts_a_restart_of_the_daemon(self) -> None:
        self.begin_slow_migration()
        self.virsh(self.source, "suspend", "g1")
        self.cluster.ask_manager(self.source, "stop", "wardomd")
        self.cluster.ask_manager(self.source, "start", "wardomd")
        self.await_held_on(self.source)
        self.quiet_watch(1.0)
        self.assert_paused_and_resume(self.source)

    def test_a_paused_guest_that_arrives_while_the_daemon_is_down_stays_paused(self) -> None:
        self.cluster.ctl(self.source, "guest", "migrate", "g1", self.target,
                         "--bandwidth", "5MiB", "--detach")
        eventually("its job has begun",
                   lambda: "Unbounded" in self.virsh(self.source, "domjobinfo", "g1"))
        self.virsh(self.source, "suspend", "g1")
        self.cluster.ask_manager(self.source, "stop", "wardomd")
        eventually("it has left", lambda: self.qemu_hosts("g1") == [self.target], TIMEOUT_S)
        self.cluster.ask_manager(self.source, "start", "wardomd")
        self.assert_paused_and_resume(self.await_held_on(self.target))

    def test_a_paused_guest_leaves_for_a_maintenance(self) -> None:
        self.virsh(self.source, "suspend", "g1")
        self.cluster.ctl(self.source, "host", "maintenance", "on", self.source)
        self.assert_paused_and_resume(self.await_held_on(self.target, self.third))


@slow
class Arrival(StateCase):
    def test_a_guest_that_has_arrived_waits_for_the_targets_libvirtd(self) -> None:
        self.cluster.ctl(self.source, "guest", "migrate", "g1", self.target,
                         "--bandwidth", "5MiB", "--detach")
        eventually("its job has begun",
                   lambda: "Unbounded" in self.virsh(self.source, "domjobinfo", "g1"))
        self.cluster.ask_manager(self.source, "stop", "wardomd")  # which holds the hand-over up
        eventually("it has left", lambda: self.qemu_hosts("g1") == [self.target], TIMEOUT_S)
        self.cluster.ask_manager(self.target, "stop", "libvirtd")
        self.cluster.ask_manager(self.source, "start", "wardomd")
        log = self.cluster.log_path(self.target, "wardomd")
        eventually("the target tries to resume it", lambda: "libvirt resumes it" in log.read_text())
        self.cluster.ask_manager(self.target, "start", "libvirtd")
        self.await_held_on(self.target)
        self.before["g1"]["running_on"] = [self.target]
        self.assert_intact("g1")


@slow
class Panic(StateCase):
    def test_a_guest_that_panics_on_its_way_is_restarted(self) -> None:
        self.add_to_definition("<features><acpi/></features>", "<panic model='isa'/>")
        self.begin_slow_migration()
        self.virsh(self.source, "qemu-monitor-command", "g1", "--hmp", "o /b 0x505 1")
        self.await_new_boot()


@slow
class LibvirtUpgrade(StateCase):
    def test_a_guest_whose_migration_ends_meanwhile_keeps_its_memory(self) -> None:
        self.begin_slow_migration()
        for verb in ("stop", "start"):
            self.cluster.lab("service", self.source, "libvirtd", verb)
        self.await_one_host("g1")
        self.assert_intact("g1")


@slow
class Backups(StateCase):
    up_words = ("--hosts", "3", "--guests", "1")

    def test_a_backup_is_named_and_waited_for_and_checkpoints_follow(self) -> None:
        add_overlay(self.cluster, self.source, "g1")
        for name in ("sunday", "monday"):
            self.virsh(self.source, "checkpoint-create-as", "g1", name)
        self.cluster.must(self.source, "virsh", "backup-begin", "g1", "/dev/stdin", stdin=BACKUP)
        self.cluster.ctl(self.source, "host", "maintenance", "on", self.source, "--no-wait")
        eventually("the backup is named", lambda: "the end of its backup" in self.cluster.must(
            self.third, "wardomctl", "migration", "list"))
        self.virsh(self.source, "domjobabort", "g1")
        host = self.await_held_on(self.target, self.third)
        self.assertEqual(self.virsh(host, "checkpoint-list", "g1", "--topological",
                                    "--name").split(), ["sunday", "monday"])
        self.virsh(host, "checkpoint-delete", "g1", "sunday")


@slow
class MaintenanceAndMigrations(StateCase):
    def test_a_host_that_is_called_empty_gets_no_guest(self) -> None:
        self.begin_slow_migration()
        self.cluster.ctl(self.target, "host", "maintenance", "on", self.target)
        self.quiet_watch(3.0, lambda: self.assertNotIn(self.target, self.qemu_hosts("g1")))
        self.assertEqual(self.await_one_host("g1"), self.source)
        self.assert_intact("g1")


@slow
class CancelledMigration(StateCase):
    def test_a_later_recovery_goes_where_whatif_said(self) -> None:
        self.cluster.ctl(self.source, "guest", "set", "g1", "--prefer", self.target)
        self.begin_slow_migration()
        self.cluster.ctl(self.source, "migration", "cancel", "g1")
        self.await_held_on(self.source)
        self.assertRegex(self.cluster.must(self.third, "wardomctl", "whatif", "--fail",
                                           self.source), rf"(?m)^g1 +{self.source} +{self.target}")
        self.cluster.lab("cut", self.source)
        self.assertEqual(self.await_new_boot(), self.target)


@slow
class NowhereElse(StateCase):
    up_words = ("--hosts", "3", "--guests", "1")

    def test_a_restart_for_maintenance_does_not_stop_a_guest_without_a_place(self) -> None:
        self.cluster.must(self.source, "mkdir", "-p", "-m", "777", "/srv/logs")
        self.add_to_definition("", "<serial type='file'><source path='/srv/logs/g1'/></serial>")
        eventually("whatif misses the folder", lambda: "/srv/logs" in self.cluster.run(
            self.third, "wardomctl", "whatif", "--fail", self.source).stdout)
        done = self.cluster.run(self.source, "wardomctl", "host", "maintenance", "on", self.source,
                                "--restart")
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn("/srv/logs", done.stdout + done.stderr)
        self.assert_untouched(["g1"])


if __name__ == "__main__":
    unittest.main()
