#!/usr/bin/python3
"""The commands that begin, show and cancel migrations, and their records.

Run as root: /usr/bin/python3 test/lab/test_scenarios_migration_commands.py
"""

from __future__ import annotations

import fcntl
import json
import os
import pty
import re
import struct
import subprocess
import sys
import termios
import unittest

from scenario_support import ScenarioCase, eventually, lab_hosts, run, slow

TOML = "/etc/wardom/wardom.toml"
MEMORY_MIB = 48
# At this rate a guest takes longer than any test waits.
CRAWL = ("--bandwidth", "1MiB")
# wardomd's metrics answer on every host, and nothing on the next port.
OPEN_PORT, CLOSED_PORT = 9177, 9178


class MigrationCommands(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "1", "--profile", "fast",
                "--guest-memory", str(MEMORY_MIB))

    def setUp(self) -> None:
        super().setUp()
        self.source = self.home()
        self.target, self.third = self.cluster.others(self.source)

    def home(self) -> str:
        return self.cluster.truth()["g1"]["running_on"][0]

    def ctl(self, host: str, *words: str) -> subprocess.CompletedProcess:
        return self.cluster.run(host, "wardomctl", *words)

    def record(self, host: str, about: str) -> dict:
        done = self.ctl(host, "migration", "show", about, "--json")
        return json.loads(done.stdout) if done.returncode == 0 else {}

    def await_sending(self, host: str, about: str = "g1") -> dict:
        def sending() -> dict | None:
            record = self.record(host, about)
            return record if (record.get("progress") or {}).get("sent_bytes") else None
        return eventually("g1 is being sent", sending, explain=lambda: self.record(host, about))

    def detach(self) -> str:
        began = self.cluster.ctl(self.source, "guest", "migrate", "g1", self.target, "--detach",
                                 *CRAWL)
        self.assertFalse(began["done"])
        self.await_sending(self.third, began["id"])
        return began["id"]

    def metrics(self, host: str) -> dict[str, float]:
        text = self.cluster.must(
            host, sys.executable, "-c", "import urllib.request as web; print(web.urlopen("
            f"'http://127.0.0.1:{OPEN_PORT}/metrics', timeout=5).read().decode())")
        return {name: float(value)
                for name, value in re.findall(r"^(wardom_migration\S*) (\S+)$", text, re.MULTILINE)}

    def restart_wardomd(self, host: str) -> None:
        self.cluster.ask_manager(host, "stop", "wardomd")
        self.cluster.ask_manager(host, "start", "wardomd")
        eventually("all hosts alive in all eyes", self.cluster.all_alive)

    def assert_runs_on(self, host: str) -> None:
        eventually(f"g1 runs on {host} alone", lambda: self.cluster.truth()["g1"]["counting"]
                   and self.cluster.truth()["g1"]["running_on"] == [host])
        self.assertEqual(self.cluster.truth()["g1"]["boot"], self.before["g1"]["boot"])

    def test_figures_record_and_metrics(self) -> None:
        done_key = 'wardom_migrations_total{result="done"}'
        before = self.metrics(self.source)
        result = self.cluster.ctl(self.third, "guest", "migrate", "g1", self.target,
                                  "--mode", "pre-copy", "--max-pause", "300ms")
        self.assertEqual(
            [result[key] for key in ("done", "from", "to", "mode", "encrypted", "by", "cause")],
            [True, self.source, self.target, "pre-copy", False, f"root on {self.third}", "command"])
        self.assertGreater(result["bytes"], (MEMORY_MIB - 2) << 20)
        self.assertGreaterEqual(result["passes"], 1)
        self.assertLess(0, result["pause_ms"])
        self.assertLess(result["pause_ms"], result["total_ms"])
        self.assert_runs_on(self.target)

        self.assertEqual(self.record(self.target, "g1"), result | {"silent": []})
        self.assertRegex(self.cluster.must(self.third, "wardomctl", "migration", "list"),
                         rf"{result['id']} .* g1 +{self.source} +{self.target} +command +done")
        after = self.metrics(self.source)
        self.assertEqual(after[done_key], before[done_key] + 1)
        self.assertEqual(after["wardom_migration_sent_bytes_total"],
                         before["wardom_migration_sent_bytes_total"] + result["bytes"])
        late = self.ctl(self.third, "migration", "cancel", result["id"])
        self.assertEqual(late.returncode, 1)
        self.assertIn(f"has switched to {self.target}", late.stderr)

    def test_without_a_host_the_planner_chooses(self) -> None:
        plan = self.cluster.ctl(self.third, "guest", "migrate", "g1", "--dry-run")
        self.assertEqual(sorted(plan["targets"]), [self.target, self.third])
        self.assert_runs_on(self.source)
        printed = self.cluster.must(self.third, "wardomctl", "guest", "migrate", "g1")
        self.assertRegex(printed, f"^guest g1 runs on ({self.target}|{self.third})\n$")
        self.assert_runs_on(printed.split()[-1])

    def test_bar_and_ctrl_c(self) -> None:
        columns = 60
        master, slave = pty.openpty()
        self.addCleanup(os.close, master)
        os.set_blocking(master, False)
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("4H", 24, columns, 0, 0))
        record = self.cluster.record
        argv = ["sh", "-c", 'echo $$ > /tmp/migrate.pid; TERM=xterm exec wardomctl "$@"', "sh",
                "guest", "migrate", "g1", self.target, "--json", *CRAWL]
        process = subprocess.Popen(lab_hosts.enter_command(record, record.host(self.third), argv),
                                   stdout=subprocess.PIPE, stderr=slave, env=run.CLEAN_ENV)
        self.addCleanup(process.kill)
        self.addCleanup(os.close, slave)
        shown = bytearray()

        def shows(pattern: bytes) -> bool:
            try:
                shown.extend(os.read(master, 65536))
            except BlockingIOError:
                return False
            return re.search(pattern, shown) is not None

        eventually("the bar", lambda: shows(rb"\[#*\.+\] \d+%, [\d.]+ MiB/s, pass 1"),
                   explain=lambda: shown)
        self.cluster.must(self.third, "sh", "-c", "kill -INT $(cat /tmp/migrate.pid)")
        printed, _ = process.communicate(timeout=60)
        self.assertEqual(process.returncode, 1)
        eventually("what became of g1",
                   lambda: shows(f"g1 goes on running on {self.source}".encode()),
                   explain=lambda: shown)
        self.assertLess(max(map(len, re.findall(rb"\r([^\r\n\x1b]*)\x1b\[K", shown))), columns)
        result = json.loads(printed)
        self.assertEqual((result["done"], result["state"], result["why"], result["pause_ms"]),
                         (False, "cancelled", f"cancelled by root on {self.third}", None))
        self.assert_runs_on(self.source)

    def test_detach_and_cancel_from_another_host(self) -> None:
        migration = self.detach()
        self.assertEqual(self.metrics(self.source)["wardom_migrations_running"], 1)
        listed = self.cluster.ctl(self.target, "migration", "list")["migrations"][0]
        self.assertEqual((listed["id"], listed["state"]), (migration, "running"))
        second = self.ctl(self.third, "guest", "migrate", "g1", self.third)
        self.assertEqual(second.returncode, 1)
        self.assertIn(f"wardomctl migration cancel {migration}", second.stderr)
        self.assertEqual(self.cluster.must(self.third, "wardomctl", "migration", "cancel", "g1"),
                         f"migration {migration}: cancelled by root on {self.third}; "
                         f"g1 goes on running on {self.source}\n")
        self.assertEqual(self.record(self.target, migration[:6])["state"], "cancelled")
        self.assert_runs_on(self.source)

    def test_probe(self) -> None:
        self.cluster.must(self.target, "sed", "-i",
                          r's/^\[migration\]$/&\nverify_timeout = "1s"/', TOML)
        self.restart_wardomd(self.target)
        self.cluster.ctl(self.source, "guest", "set", "g1", "--up-when",
                         f"tcp:127.0.0.1:{OPEN_PORT}")
        self.assertIs(self.cluster.ctl(self.source, "guest", "migrate", "g1",
                                       self.target)["verified"], True)
        self.cluster.ctl(self.target, "guest", "set", "g1", "--up-when",
                         f"tcp:127.0.0.1:{CLOSED_PORT}")
        done = self.ctl(self.third, "guest", "migrate", "g1", self.source, "--json")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(f"g1 runs on {self.source} now, but its probe tcp:127.0.0.1:{CLOSED_PORT}",
                      done.stderr)
        result = json.loads(done.stdout)
        self.assertEqual((result["done"], result["state"], result["verified"]),
                         (False, "unverified", False))
        self.assert_runs_on(self.source)
        self.cluster.ctl(self.source, "guest", "set", "g1", "--up-when", "started")
        self.cluster.must(self.target, "sed", "-i", "/^verify_timeout/d", TOML)
        self.restart_wardomd(self.target)

    @slow
    def test_pause_is_what_the_guest_feels(self) -> None:
        def grown(seconds: int) -> dict:
            least = max(self.cluster.truth()["g1"]["uptime_s"] or 0, 1) + seconds
            eventually("g1 has looked at its clocks",
                       lambda: (self.cluster.truth()["g1"]["uptime_s"] or 0) >= least)
            return self.cluster.truth()["g1"]

        before = grown(4)
        result = self.cluster.ctl(self.source, "guest", "migrate", "g1", self.target)
        felt = grown(4)["paused_ms"] - before["paused_ms"]
        print(f"pause_ms {result['pause_ms']} +/- {result['pause_error_ms']}, libvirt's downtime "
              f"{result['downtime_ms']}, felt by the guest {felt}", file=sys.stderr)
        self.assertAlmostEqual(result["pause_ms"], felt,
                               delta=result["pause_error_ms"] + max(100, felt / 2))

    @slow
    def test_records_outlive_their_source(self) -> None:
        first = self.detach()
        self.cluster.kill_service(self.source, "wardomd")
        eventually("it is interrupted",
                   lambda: self.record(self.third, first).get("state") == "interrupted")
        self.assertIn(f"wardomd of {self.source} stopped while it was running",
                      self.record(self.source, first)["why"])
        self.assert_runs_on(self.source)

        eventually("all hosts alive in all eyes", self.cluster.all_alive)
        eventually("g1 may go again", lambda: self.ctl(
            self.source, "guest", "migrate", "g1", self.target, "--detach", *CRAWL).returncode == 0)
        second = self.await_sending(self.third)["id"]
        self.cluster.lab("cut", self.source)
        eventually("the target's copy tells of it",
                   lambda: f"{self.source} is dead" in (self.record(self.third, second).get("why")
                                                        or ""))
        listed = self.cluster.ctl(self.third, "migration", "list", "g1")
        self.assertEqual(listed["migrations"][0]["state"], "interrupted")
        self.assertEqual([one["host"] for one in listed["silent"]], [self.source])


if __name__ == "__main__":
    unittest.main(verbosity=2)
