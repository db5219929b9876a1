"""The scenarios that upgrade.py runs. scenario_support is the released commit's, not this tree's.

The lab's program folder holds the released programs, and the current ones in new/.
"""

import itertools
import os
import time
import unittest

import safety
from compatibility import lost_items, stored_items
from scenario_support import ScenarioCase, eventually, layout, run, storage

NEW = layout.HOST_BIN_DIR / "new"
# Where a lab host has each program, as a symbolic link.
LINKS = {
    "wardomd": "/usr/sbin/wardomd",
    "wardom-keeper": "/usr/sbin/wardom-keeper",
    "wardomctl": "/usr/sbin/wardomctl",
    "fence_wardom": "/usr/sbin/fence_wardom",
    "wardom-ocf-guest": "/usr/lib/ocf/resource.d/wardom/Guest",
    "wardom-ocf-hostguard": "/usr/lib/ocf/resource.d/wardom/HostGuard",
    "wardom-alert": "/usr/libexec/wardom/wardom-alert",
    "wardom-qemu-hook": "/etc/libvirt/hooks/qemu.d/wardom",
}
NEW_LEVEL = 4
FIRST_LEVEL_WITH_IDS = 3


class TwoReleases(ScenarioCase):
    """A subclass with a test ends in the name of its commit."""

    links = LINKS
    services = ("keeper", "wardomd")

    def reset(self):
        """No test follows in this lab."""

    def assert_no_two_writers(self):
        with safety.checking(safety.Rule.ONE_WRITER):
            super().assert_no_two_writers()

    def assert_no_start(self, since_ms):
        if starts := self.cluster.starts(since_ms):
            safety.violate(safety.Rule.NO_HARM, starts)

    def await_level(self, level, hosts=None):
        """Every cell of the domain is of that format level, as each host has read them."""
        for host in hosts or self.cluster.host_names:
            for key in ("level", "oldest_level"):
                eventually(f"{host} tells {key} {level}",
                           lambda: (self.cluster.status(host) or {}).get(key) == level, 60.0,
                           self.cluster.picture)

    def install(self, host, settle):
        """As the package does: new files, two checks, a restart of each daemon."""
        for program, link in self.links.items():
            self.cluster.must(host, "ln", "-sfT", str(NEW / program), link)
        self.cluster.must(host, "wardomctl", "config", "check")
        self.cluster.must(host, "wardom-keeper", "--check")
        for service in self.services:
            self.cluster.ask_manager(host, "stop", service)
            self.cluster.ask_manager(host, "start", service)
            settle()


class Upgrade(TwoReleases):
    released_level: int

    def test_cuts_before_during_and_after_a_rolling_upgrade(self):
        self.upgraded = set()
        self.expected_starts = []
        self.boot_ids = self.read_boot_ids()
        self.first_ms = self.began_ms

        self.cut("n3", decider="n1")
        self.upgrade("n1")
        self.share_problem("n2", told="n1")
        self.share_problem("n1", told="n2")
        self.stall_storage()
        self.cut("n1", decider="n2")  # released hosts read what the new one stored
        self.cut("n2", decider="n1")  # and follow a new decider
        self.upgrade("n2")
        self.await_level(self.released_level)
        self.upgrade("n3")
        self.await_level(NEW_LEVEL)
        self.stall_storage()
        self.cut("n3", decider="n3")

    def read_boot_ids(self):
        return {host: self.cluster.must(host, "cat", "/proc/sys/kernel/random/boot_id")
                for host in self.cluster.host_names}

    def await_agreement(self):
        """All hosts are alive and in the ring, and know where each guest runs."""
        def agrees(host):
            status, truth = self.cluster.status(host), self.cluster.truth()
            return (status and all(view["state"] == "alive" for view in status["hosts"])
                    and {g["name"]: [g["owner"]] for g in status["guests"]
                         if g["state"] == "running"} == {g: truth[g]["running_on"] for g in truth}
                    and all(h["in_ring"] for h in self.cluster.ctl(host, "key", "status")["hosts"]))

        for host in self.cluster.host_names:
            eventually(f"{host} sees a whole cluster", lambda: agrees(host), 60.0,
                       self.cluster.picture)

    def begin_step(self, host):
        """Migrates a guest to the host if it has none, and takes the state to compare with."""
        self.await_agreement()
        truth = self.cluster.truth()
        if all(entry["running_on"] != [host] for entry in truth.values()):
            guest = min(truth)
            self.cluster.ctl(truth[guest]["running_on"][0], "guest", "migrate", guest, host)
            self.await_agreement()
        self.began_ms = run.now_ms()
        self.before = self.cluster.truth()
        self.generations = {g["name"]: g["generation"] for g in self.cluster.status(host)["guests"]}

    def end_step(self):
        """Since the lab came up: only cuts restarted guests or hosts, and no disk had two writers.
        Each host runs the programs that it is meant to."""
        starts, boot_ids = self.cluster.starts(self.first_ms), self.read_boot_ids()
        safety.check_events(self.cluster.events(self.first_ms))
        self.assert_no_two_writers()
        with safety.checking(safety.Rule.NO_HARM):
            self.assertCountEqual([start["guest"] for start in starts], self.expected_starts)
            self.assertEqual(boot_ids, self.boot_ids)
        for host in self.cluster.host_names:
            for service in self.services:
                program = os.readlink(f"/proc/{self.cluster.service_pid(host, service)}/exe")
                self.assertEqual(program.startswith(f"{NEW}/"), host in self.upgraded, program)

    def cut(self, host, decider):
        self.cluster.make_decider(decider)
        self.begin_step(host)
        guests = self.guests_of(host)
        began = time.monotonic()
        self.cluster.lab("cut", host)
        self.await_recovery(host)
        print(f"\ncut {host}, upgraded {sorted(self.upgraded)}: {guests} run elsewhere after "
              f"{time.monotonic() - began:.1f} s", end="", flush=True)
        self.cluster.heal()
        self.expected_starts += guests
        self.boot_ids[host] = self.read_boot_ids()[host]
        self.end_step()

    def share_problem(self, host, told):
        """Hosts of different releases show each other's problems; this one names their hosts."""
        if self.released_level == 1:
            return  # it sends no reports
        self.begin_step(host)
        self.cluster.ask_manager(host, "stop", "health")

        def shown():
            status = self.cluster.status(told)
            return [one for one in status["problems"] + status["notes"]
                    if "wardom-health has stopped" in one["what"] and host in one["where"]]

        problem, = eventually(f"{told} shows the problem of {host}", shown, 90.0,
                              self.cluster.picture)
        if self.released_level >= FIRST_LEVEL_WITH_IDS:
            self.assertEqual((problem["id"], problem["hosts"]), ("health-collector-down", [host]))
        elif told in self.upgraded:
            self.assertEqual((problem["id"], problem["hosts"]), ("unidentified", [host]))
        self.cluster.heal()
        eventually("it has ended", lambda: not shown(), 60.0, self.cluster.picture)
        self.end_step()

    def stall_storage(self):
        """For longer than any lease."""
        self.begin_step("n1")
        lasts_s = self.cluster.status("n1")["profile"]["d_s"]
        storage.control(self.cluster.record, "pause")
        self.quiet_watch(lasts_s)
        storage.control(self.cluster.record, "resume")
        self.await_agreement()
        self.assert_all_untouched()
        self.end_step()

    def upgrade(self, host):
        self.begin_step(host)
        self.install(host, self.await_agreement)
        self.upgraded.add(host)
        # A lease that the new keeper failed to renew would expire within D.
        self.quiet_watch(self.cluster.status(host)["profile"]["d_s"], also=self.assert_nobody_dead)
        self.assert_all_untouched()
        print(f"\nupgraded {host} under {self.guests_of(host)}", end="", flush=True)
        self.end_step()


class From212e04c(Upgrade):
    released_level = 1
    up_words = (*Upgrade.up_words, "--outage", "ride-out")  # its default is `fence`


class Fromed687a8(Upgrade):
    """Also has a history, an audit trail and a migration log, which must be read whole."""

    released_level = 2
    up_words = (*Upgrade.up_words, "--health", "advise")
    links = LINKS | {name: f"/usr/sbin/{name}" for name in ("wardom-health", "wardom-predict")}
    services = (*Upgrade.services, "health")

    def test_cuts_before_during_and_after_a_rolling_upgrade(self):
        self.stored = {}
        super().test_cuts_before_during_and_after_a_rolling_upgrade()
        filled = set()
        for host, (before, until_ms) in self.stored.items():
            after = self.read_stores(host, until_ms)
            for kind, items in before.items():
                self.assertEqual(lost_items(items, after[kind]), [],
                                 f"{kind} of {host}, which are now {after[kind]}")
            filled |= {kind for kind, items in before.items() if items}
            verified = self.cluster.ctl(host, "audit", "verify")
            self.assertTrue(verified["intact"], verified)
            self.assertCountEqual([chain["host"] for chain in verified["chains"]],
                                  self.cluster.host_names, "each host continues its one chain")
            self.assertGreater(len(after["audit"]), len(before["audit"]))
            self.assertGreater(len(self.read_stores(host, run.now_ms())["points"]),
                               len(before["points"]))
        self.assertEqual(filled, set(before), "the released programs had stored some of each")

    def upgrade(self, host):
        until_ms = run.now_ms() - 2000  # the last second's point may still grow
        self.stored[host] = self.read_stores(host, until_ms), until_ms
        super().upgrade(host)

    def read_stores(self, host, until_ms):
        return stored_items(lambda *words: self.cluster.ctl(host, *words), host, "fan/Fan 1/rpm",
                            until_ms)


class Froma3aa4e31(Fromed687a8):
    """Also writes rules files and backups, which hosts of either release must read."""

    released_level = 3

    def upgrade(self, host):
        self.cluster.ctl(host, "guest", "set", "g1", "--priority", str(len(self.upgraded) + 1))
        super().upgrade(host)
        for writer, reader in itertools.permutations(("n1", "n3")):
            self.cluster.ctl(writer, "config", "backup", "/tmp/backup")
            for words, text in (
                    (("guest", "apply"), self.cluster.must(writer, "wardomctl", "guest", "export")),
                    (("config", "restore"), self.cluster.must(writer, "cat", "/tmp/backup"))):
                self.cluster.must(reader, "tee", "/tmp/input", stdin=text)
                self.assertEqual(self.cluster.ctl(reader, *words, "/tmp/input")["changed"], [])


class GuardiansOfa3aa4e31(TwoReleases):
    """Two domains guard each other, and one is upgraded long before the other."""

    timeout_s = 15
    up_words = ("--hosts", "6", "--domains", "2", "--guests", "6", "--guarded",
                "--majority-timeout", str(timeout_s))

    def test_each_takes_the_other_over_and_rides_out_an_outage(self):
        old, new = ("n1", "n2", "n3"), ("n4", "n5", "n6")
        self.upgrade(new)
        self.stall_storage(self.timeout_s - 2)
        self.await_level(3, old + new)
        self.switch_off(old, guardian=new)
        self.switch_off(new, guardian=old)
        self.upgrade(old)
        self.await_level(NEW_LEVEL)
        for host in ("n1", "n4"):
            eventually(f"{host} has no limit on an outage", lambda: (
                self.cluster.status(host)["volume_outage"]["limit_ms"] is None), 60.0)
        self.stall_storage(2 * self.timeout_s + 10)

    def await_whole(self, hosts):
        def is_whole(host):
            status = self.cluster.status(host)
            return status and status["decider"] and all(
                view["state"] == "alive" for view in status["hosts"])

        eventually(f"{hosts} are whole", lambda: all(map(is_whole, hosts)), 90.0,
                   self.cluster.picture)

    def begin_step(self):
        self.began_ms, self.before = run.now_ms(), self.cluster.truth()

    def upgrade(self, hosts):
        self.begin_step()
        for host in hosts:
            self.install(host, lambda: self.await_whole(hosts))
        self.assert_all_untouched()

    def stall_storage(self, seconds):
        self.begin_step()
        storage.control(self.cluster.record, "pause")
        self.quiet_watch(seconds)
        storage.control(self.cluster.record, "resume")
        self.await_whole(self.cluster.host_names)
        self.assert_all_untouched()

    def switch_off(self, hosts, guardian):
        self.begin_step()
        lost = [guest for guest, was in self.before.items() if was["running_on"][0] in hosts]
        for host in hosts:
            self.cluster.lab("cut", host)
        where = self.await_started_once(lost, (), 120.0)
        self.assertLessEqual(set(where.values()), set(guardian))
        for host in hosts:
            self.cluster.lab("power", host, "on")
        self.await_whole(hosts)
        self.assert_no_two_writers()
        started = [start["guest"] for start in self.cluster.starts(self.began_ms)]
        self.assertCountEqual(started, lost)


if __name__ == "__main__":
    unittest.main(verbosity=2)
