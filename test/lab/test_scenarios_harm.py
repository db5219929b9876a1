#!/usr/bin/python3
"""Faults that come together, under default settings: healthy hosts keep their guests, and what was
lost comes back without a person.

Run as root: /usr/bin/python3 test/lab/test_scenarios_harm.py
"""

from __future__ import annotations

import time
import unittest

from scenario_support import ScenarioCase, each, eventually, layout, slow, storage

DEFAULTS = ("--profile", "default")
LONGER_THAN_T_F_S = 24.0
# D and L_late, and time to boot.
COLD_START_S = 90.0


class HarmCase(ScenarioCase):
    """Each class has one test, and leaves its lab as it is."""

    def reset(self) -> None:
        """No test follows."""

    def await_outage_limit(self, asked: str, limit_ms: int | None) -> None:
        eventually(f"{asked} tells the limit {limit_ms} ms of an outage",
                   lambda: (self.cluster.status(asked) or {}).get("volume_outage")
                   == {"limit_ms": limit_ms}, explain=self.cluster.picture)

    def stall_storage(self, seconds: float, *fault: str) -> None:
        storage.control(self.cluster.record, "pause")
        if fault:
            self.cluster.lab(*fault)
        self.quiet_watch(seconds)
        storage.control(self.cluster.record, "resume")

    def assert_no_harm(self, *lost: str) -> None:
        self.assert_no_reset()
        self.assert_untouched(guest for guest, entry in self.before.items()
                              if not set(entry["running_on"]) & set(lost))

    def await_all_started(self, *only: str) -> None:
        eventually("all guests run again", lambda: all(
            entry["counting"] and entry["boot"] != self.before[guest]["boot"]
            for guest, entry in self.cluster.truth().items() if not only or guest in only),
                   COLD_START_S, self.cluster.picture)


@slow
class DeathInAStall(HarmCase):
    up_words: tuple[str, ...] = ("--hosts", "3", "--guests", "3", *DEFAULTS)

    def test_a_cord_is_pulled_as_the_storage_stalls_for_a_minute(self) -> None:
        self.await_outage_limit("n2", None)
        self.stall_storage(60.0, "pull", "n1")
        self.await_started_once(self.guests_of("n1"), ["n2"], COLD_START_S)
        self.assert_no_harm("n1")


@slow
class DeathInAStallOfFive(DeathInAStall):
    up_words = ("--hosts", "5", "--guests", "5", *DEFAULTS)


@slow
class DeathInAStallWithGuardians(DeathInAStall):
    up_words = ("--hosts", "6", "--domains", "2", "--guarded", "--guests", "4", *DEFAULTS)


@slow
class DeathInAStallOfTwo(HarmCase):
    up_words = ("--hosts", "2", "--guests", "2", *DEFAULTS)

    def test_the_off_reading_is_a_grant(self) -> None:
        self.await_outage_limit("n2", None)
        self.stall_storage(LONGER_THAN_T_F_S, "cut", "n1")
        self.await_started_once(self.guests_of("n1"), ["n2"], COLD_START_S)
        self.assert_no_harm("n1")


@slow
class HostInRepair(HarmCase):
    up_words = ("--hosts", "3", "--guests", "2", *DEFAULTS)

    def test_the_others_ride_out_and_restart_their_daemons(self) -> None:
        for service in ("wardomd", "keeper"):
            self.cluster.lab("service", "n3", service, "stop")
        self.await_outage_limit("n1", 180_000)
        self.assertIn("killed by an outage of the volume of more than 3m",
                      self.cluster.run("n1", "wardomctl", "status").stdout)
        decider = self.cluster.decider()
        storage.control(self.cluster.record, "pause")
        # The decider's last write hangs by then.
        for host in (*({"n1", "n2"} - {decider}), decider):
            self.quiet_watch(LONGER_THAN_T_F_S)
            self.cluster.lab("service", host, "wardomd", "kill")
        self.stall_storage(LONGER_THAN_T_F_S)
        self.assert_no_harm()


@slow
class StorageFailsHostByHost(HarmCase):
    up_words = ("--hosts", "3", "--guests", "3", *DEFAULTS)

    def test_the_backup_loses_it_as_it_ballots(self) -> None:
        self.await_outage_limit("n2", None)
        began = time.monotonic()
        for host, until_s in (("n1", 3.0), ("n3", 7.7), ("n2", LONGER_THAN_T_F_S)):
            self.cluster.lab("link", host, "storage", "down")
            self.quiet_watch(began + until_s - time.monotonic())
        each(lambda host: self.cluster.lab("link", host, "storage", "up"), self.cluster.host_names)
        self.assert_no_harm()


class OnlyTheVolume(HarmCase):
    up_words = ("--hosts", "3", "--guests", "3", *DEFAULTS)

    def test_the_decider_keeps_its_guest_and_another_death_is_recovered(self) -> None:
        self.await_outage_limit("n2", None)
        lone = self.cluster.decider()
        survivor, victim = self.cluster.others(lone)
        self.cluster.lab("service", lone, "volume", "hang")
        self.quiet_watch(LONGER_THAN_T_F_S)
        self.assertEqual(self.await_problem(survivor, "host-lacks-volume")["hosts"], [lone])
        self.cluster.lab("cut", victim)
        self.await_started_once(self.guests_of(victim), [survivor])
        self.cluster.lab("service", lone, "volume", "resume")
        self.assert_no_harm(victim)


@slow
class StorageReturnsHostByHost(HarmCase):
    up_words = ("--hosts", "3", "--guests", "3", "--majority-timeout", "30", *DEFAULTS)

    def test_the_last_host_has_the_majority_timeout_and_a_hold_prolongs_it(self) -> None:
        self.await_outage_limit("n2", None)
        each(lambda host: self.cluster.lab("link", host, "storage", "down"), ["n1", "n2", "n3"])
        self.quiet_watch(10.0)
        each(lambda host: self.cluster.lab("link", host, "storage", "up"), ["n1", "n2"])
        self.await_problem("n3", "host-lacks-volume")
        self.quiet_watch(LONGER_THAN_T_F_S)
        remedy = self.await_problem("n3", "host-lacks-volume")["do"].split("`")[1]
        self.cluster.must("n3", *remedy.split())
        self.assertIn("n3 is not gone", self.cluster.run(
            "n1", "wardomctl", "volume", "profile", "tolerant", "--gone", "3").stderr)
        self.await_problem("n1", "outage-held")
        self.quiet_watch(2 * LONGER_THAN_T_F_S)
        self.assert_no_harm("n3")
        self.assert_no_start(self.began_ms)
        for guest in self.guests_of("n3"):  # it runs, but cannot count without its disk
            self.assertEqual(self.cluster.truth()[guest]["running_on"], ["n3"])
        self.cluster.must("n1", "wardomctl", "volume", "resume")
        self.await_started_once(self.guests_of("n3"), ["n1"], 30 + COLD_START_S)


@slow
class HostStaysOff(HarmCase):
    up_words = ("--hosts", "3", "--guests", "2", "--majority-timeout", "20", *DEFAULTS)

    def test_the_printed_remedy_stops_the_countdown(self) -> None:
        self.await_outage_limit("n2", None)
        storage.control(self.cluster.record, "pause")
        self.cluster.lab("pull", "n3")
        self.quiet_watch(12.0)
        remedy = self.await_problem("n1", "volume-outage")["do"].split("`")[1]
        self.cluster.must("n1", *remedy.split())
        self.assertEqual(self.await_problem("n2", "host-stays-off")["hosts"], ["n3"])
        self.stall_storage(2 * LONGER_THAN_T_F_S)
        self.assert_no_harm()


@slow
class Switch(HarmCase):
    up_words = ("--hosts", "3", "--guests", "3", "--no-watchdog", "--token", "3000", *DEFAULTS)

    def set_links(self, state: str, *hosts: str) -> None:
        each(lambda port: self.cluster.lab("link", *port, state),
             [(host, link) for host in hosts for link in layout.LINKS])

    def test_ports_return_apart_and_later_than_power_off_after(self) -> None:
        self.set_links("down", "n2", "n3")
        self.quiet_watch(5.0)
        self.set_links("up", "n2")
        self.quiet_watch(12.0)
        self.assertTrue(self.cluster.is_powered("n3"))


@slow
class PoweredOnAgain(HarmCase):
    up_words = ("--hosts", "3", "--guests", "3", "--no-watchdog")

    def test_a_hung_host_is_back_by_itself(self) -> None:
        boot = self.cluster.incarnation("n1", "n3")
        self.cluster.lab("hang", "n3")
        self.await_recovery("n3")
        eventually("n3 is back", lambda: self.cluster.incarnation("n1", "n3") > boot,
                   COLD_START_S, self.cluster.picture)


@slow
class SiteWithoutLeases(HarmCase):
    up_words = ("--hosts", "3", "--guests", "2", "--no-watchdog", *DEFAULTS)

    def test_all_boot_again(self) -> None:
        each(lambda host: self.cluster.lab("cut", host), self.cluster.host_names)
        each(lambda host: self.cluster.lab("power", host, "on"), self.cluster.host_names)
        self.await_all_started()


@slow
class LastSurvivorStaysOff(HarmCase):
    up_words = ("--hosts", "2", "--guests", "2")

    def test_its_own_bmc_proves_it_dead(self) -> None:
        self.cluster.lab("cut", "n1")
        self.await_recovery("n1")
        self.before = self.cluster.truth()
        self.cluster.lab("cut", "n2")
        self.cluster.lab("power", "n1", "on")
        self.await_all_started()


@slow
class InstalledAnew(HarmCase):
    up_words = ("--hosts", "3", "--guests", "3")

    def test_it_joins_and_its_guest_that_was_off_can_start(self) -> None:
        self.cluster.must("n3", "virsh", "destroy", "g3")
        eventually("g3 is wanted stopped",
                   lambda: self.cluster.guest_view("n1", "g3").get("wanted") == "stopped")
        self.cluster.must("n3", "sh", "-c", f"echo {'5a' * 16} >/etc/machine-id")
        self.cluster.lab("cut", "n3")
        self.await_state("n3", "dead", "n1")
        self.cluster.lab("power", "n3", "on")
        eventually("all hosts alive in all eyes", self.cluster.all_alive, COLD_START_S,
                   self.cluster.picture)
        self.assertIn("another machine", self.cluster.log_path("n3", "keeper").read_text())
        self.cluster.must("n3", "wardomctl", "guest", "start", "g3")


@slow
class Sigterm(HarmCase):
    up_words = ("--hosts", "2", "--guests", "1")

    def test_a_guest_whose_qemu_is_terminated_restarts(self) -> None:
        self.cluster.must("n1", "sh", "-c", "kill -TERM $(cat /run/libvirt/qemu/g1.pid)")
        self.await_all_started()


@slow
class SigtermWithoutWardomd(HarmCase):
    up_words = ("--hosts", "2", "--guests", "3", "--one-home")

    def test_only_the_terminated_guests_restart(self) -> None:
        cluster = self.cluster
        cluster.must("n1", "sh", "-c", "virsh dumpxml --inactive g3 | "
                     "sed 's|</os>|&<features><acpi/></features>|' | virsh define /dev/stdin")
        eventually("it is recorded",
                   lambda: "<acpi/>" in cluster.ctl("n1", "guest", "show", "g3")["xml"])
        cluster.ctl("n1", "guest", "stop", "g3", "--force")
        cluster.ctl("n1", "guest", "start", "g3", "--on", "n1")
        self.await_all_started("g3")
        cluster.lab("service", "n1", "wardomd", "stop")
        # QEMU can name the first sender, which waits. The second may have exited by then.
        cluster.must("n1", "sh", "-c", "pid=$(cat /run/libvirt/qemu/g1.pid); kill $pid; "
                     "timeout 60 tail --pid $pid -s 0.1 -f /dev/null")
        cluster.must("n1", "sh", "-c", "pid=$(cat /run/libvirt/qemu/g2.pid); kill -STOP $pid; "
                     "sh -c \"kill $pid\"; kill -CONT $pid")
        # The ACPI register by which a guest powers itself off. QEMU may end before it answers.
        cluster.run("n1", "virsh", "qemu-monitor-command", "--hmp", "g3", "o /h 0x604 0x2000")
        eventually("all guests are off",
                   lambda: not cluster.must("n1", "virsh", "list", "--name").split())
        cluster.lab("service", "n1", "wardomd", "start")
        self.await_all_started("g1", "g2")
        self.assertEqual(cluster.truth()["g3"]["running_on"], [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
