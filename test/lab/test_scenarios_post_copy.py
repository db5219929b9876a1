#!/usr/bin/python3
"""Post-copy: the guest goes on at its target, or starts cold, once; it never runs twice.

Emulation has damaged guests in post-copy with plain libvirt too, so nothing here asks for intact
memory.

Run as root: /usr/bin/python3 test/lab/test_scenarios_post_copy.py
"""

from __future__ import annotations

import subprocess
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from migration_support import post_copy_faults
from scenario_support import ScenarioCase, eventually, slow, views
from test_scenarios_stall import store_blocked

LIMIT_S = 120.0
SLOW_START_S = 35  # longer than a job may send before its switch
SLOW_LINK_MIB_S = "2"
CUT_S = 12.0  # longer than the keepalive of the job's connection to the target


class PostCopy(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "1", "--guest-memory", "32", "--dirty", "2")

    def setUp(self) -> None:
        super().setUp()
        self.source = self.before["g1"]["running_on"][0]
        self.target, self.third = self.cluster.others(self.source)

    def migrate(self) -> subprocess.CompletedProcess:
        return self.cluster.run(self.source, "wardomctl", "guest", "migrate", "g1", self.target,
                                "--mode", "post-copy")

    def state_on(self, host: str) -> str:
        return self.cluster.run(host, "virsh", "domstate", "--reason", "g1").stdout

    def during_post_copy(self, fault: Callable[[], object]) -> subprocess.CompletedProcess:
        """The fault, while the guest runs at the target and lacks most of its memory."""
        self.cluster.lab("link", self.target, "storage", "rate", SLOW_LINK_MIB_S)
        with ThreadPoolExecutor(1) as pool:
            answer = pool.submit(self.migrate)
            try:
                eventually("it has switched",
                           lambda: "running (post-copy)" in self.state_on(self.target),
                           explain=self.cluster.picture)
                fault()
            finally:
                self.cluster.lab("link", self.target, "storage", "rate", "off")
            return answer.result()

    def await_held(self, *hosts: str) -> None:
        """One QEMU is left of it, on one of these hosts, and that host holds the guest."""
        def held() -> bool:
            qemus = [host for host, _, _ in views.qemu_processes(self.cluster.record)["g1"]]
            if len(qemus) != 1 or qemus[0] not in hosts:
                return False
            view = self.cluster.guest_view(qemus[0], "g1")
            return (view.get("owner"), view.get("state")) == (qemus[0], "running")
        eventually(f"g1 is held on one of {hosts}", held, LIMIT_S, self.cluster.picture)

    def assert_arrived(self) -> None:
        self.await_held(self.target)
        self.assertNotIn("post-copy", self.state_on(self.target))
        self.assertIn("has switched here by post-copy",
                      self.cluster.log_path(self.target, "wardomd").read_text())
        self.starts_of("g1", 0)

    def assert_arrives_at_the_first_attempt(self) -> None:
        done = self.migrate()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_arrived()
        record = self.cluster.ctl(self.source, "migration", "show", "g1")
        self.assertEqual(len(record["attempts"]), 1)

    def assert_started_cold(self, *hosts: str) -> None:
        eventually("g1 boots", lambda: self.cluster.starts(self.began_ms), LIMIT_S,
                   self.cluster.picture)
        self.await_held(*hosts)
        self.starts_of("g1", 1)

    def test_arrives(self) -> None:
        done = self.migrate()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.await_held(self.target)
        self.assertIn("has switched here by post-copy",
                      self.cluster.log_path(self.target, "wardomd").read_text())

    @slow
    def test_target_is_slow_to_start_its_qemu(self) -> None:
        self.add_hook(self.target, f'[ "$2" != started ] || sleep {SLOW_START_S}')
        self.assert_arrives_at_the_first_attempt()

    @slow
    def test_target_is_slow_to_prepare_its_storage(self) -> None:
        self.add_hook(self.target, f'[ "$2" != prepare ] || sleep {SLOW_START_S}')
        self.assert_arrives_at_the_first_attempt()

    @slow
    def test_is_not_cancelled(self) -> None:
        def cancel() -> None:
            refused = self.cluster.run(self.source, "wardomctl", "migration", "cancel", "g1")
            self.assertIn("no way back", refused.stderr)
        self.assertEqual(self.during_post_copy(cancel).returncode, 0)
        self.assert_arrived()

    @slow
    def test_source_dies(self) -> None:
        self.during_post_copy(lambda: self.cluster.lab("cut", self.source))
        self.assert_started_cold(self.target, self.third)

    @slow
    def test_source_dies_and_target_loses_the_store(self) -> None:
        with ExitStack() as faults:
            def strike() -> None:
                self.cluster.lab("cut", self.source)
                faults.enter_context(store_blocked(self.cluster, self.target))
            self.during_post_copy(strike)
            self.assert_started_cold(self.third)

    @slow
    def test_target_dies(self) -> None:
        done = self.during_post_copy(lambda: self.cluster.lab("cut", self.target))
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assert_started_cold(self.source, self.third)

    @slow
    def test_link_is_cut(self) -> None:
        def cut() -> None:
            self.cluster.lab("split", f"{self.source}|{self.target}")
            eventually("the job has failed", lambda: "failed" in self.state_on(self.source),
                       3 * CUT_S, self.cluster.picture)
            self.cluster.lab("heal")
        self.assertEqual(self.during_post_copy(cut).returncode, 0)
        self.assert_arrived()

    @slow
    def test_link_stays_cut(self) -> None:
        done = self.during_post_copy(
            lambda: self.cluster.lab("split", f"{self.source}|{self.target}"))
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assert_started_cold(self.source, self.target, self.third)

    @slow
    def test_connection_breaks(self) -> None:
        resumes = "libvirt" not in post_copy_faults(self.cluster, self.source, self.target)
        libvirtd = self.cluster.service_pid(self.target, "libvirtd")
        done = self.during_post_copy(
            lambda: self.cluster.must(self.source, "virsh", "domjobabort", "--postcopy", "g1"))
        self.assertEqual(self.cluster.service_pid(self.target, "libvirtd"), libvirtd)
        self.assertEqual(done.returncode, 0 if resumes else 1, done.stderr)
        if resumes:
            return self.assert_arrived()
        self.assertIn("it was not resumed", done.stderr)
        self.assert_started_cold(self.source, self.target, self.third)

    def restart_wardomd(self, host: str) -> None:
        self.cluster.kill_service(host, "wardomd")
        eventually(f"{host} knows g1 again", lambda: self.cluster.guest_view(host, "g1"))

    def restart_libvirtd(self, host: str) -> None:
        self.cluster.lab("service", host, "libvirtd", "kill")
        self.cluster.lab("service", host, "libvirtd", "start")

    @slow
    def test_source_libvirtd_restarts(self) -> None:
        def sent() -> int:
            record = self.cluster.ctl(self.source, "migration", "show", "g1")
            return (record.get("progress") or {}).get("sent_bytes", 0)

        def restart() -> None:
            self.restart_libvirtd(self.source)
            # Without readings, a long job would count as stalled.
            for _ in range(2):
                before = sent()
                eventually("the job is read again", lambda least=before: sent() > least,
                           explain=self.cluster.picture)
            self.assertIn("post-copy", self.state_on(self.target))
        self.during_post_copy(restart)
        self.assert_arrived()

    @slow
    def test_target_libvirtd_restarts(self) -> None:
        self.during_post_copy(lambda: self.restart_libvirtd(self.target))
        self.assert_arrived()

    @slow
    def test_source_wardomd_restarts(self) -> None:
        self.during_post_copy(lambda: self.restart_wardomd(self.source))
        self.assert_arrived()
        # For a while, a restarted wardomd refuses the start by hand that would bring it home.
        self.cluster.must(self.target, "wardomctl", "guest", "migrate", "g1", self.source)

    @slow
    def test_target_wardomd_restarts(self) -> None:
        self.during_post_copy(lambda: self.restart_wardomd(self.target))
        self.assert_arrived()

    @slow
    def test_decider_dies(self) -> None:
        self.cluster.make_decider(self.third)
        done = self.during_post_copy(lambda: self.cluster.lab("cut", self.third))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_arrived()

    @slow
    def test_volume_pauses(self) -> None:
        def pause() -> None:
            self.cluster.lab("storage", "pause")
            self.cluster.lab("storage", "resume")
        self.assertEqual(self.during_post_copy(pause).returncode, 0)
        self.assert_arrived()


if __name__ == "__main__":
    unittest.main(verbosity=2)
