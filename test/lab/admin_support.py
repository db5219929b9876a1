"""What the tests of commands for whole hosts share: a new wardom.toml, and the reports sent."""

from __future__ import annotations

import json
import subprocess

from scenario_support import ScenarioCase, eventually, lab_hosts, run

TOML = "/etc/wardom/wardom.toml"
REPORTS = """
[[report]]
name = "file"
command = 'echo "$2" >>/var/log/lab/reports.log'
"""
LONG_S = 400.0


class AdminCase(ScenarioCase):
    """Hosts with ssh, whose reports go to a file."""

    up_words: tuple[str, ...] = ("--ssh", "--guests", "3")

    @classmethod
    def edit_config(cls, text: str) -> str:
        return text + REPORTS

    def setUp(self) -> None:
        super().setUp()
        if REPORTS not in (text := self.cluster.must("n1", "cat", TOML)):
            self.cluster.must("n1", "sh", "-c", "cat >/tmp/new.toml", stdin=self.edit_config(text))
            self.ctl("n1", "config", "push", "--yes", "/tmp/new.toml")
        for host in self.cluster.host_names:
            self.cluster.log_path(host, "reports").write_text("")

    def reports(self) -> set[str]:
        """The events that any host has reported since the test began."""
        logs = (self.cluster.log_path(host, "reports") for host in self.cluster.host_names)
        return {word for log in logs if log.exists() for word in log.read_text().split()}

    def start(self, host: str, *words: str) -> subprocess.Popen[str]:
        record = self.cluster.record
        process = subprocess.Popen(
            lab_hosts.enter_command(record, record.host(host), ["wardomctl", *words]), text=True,
            env=run.CLEAN_ENV, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT)
        self.addCleanup(process.kill)
        return process

    def ended(self, process: subprocess.Popen[str], code: int = 0) -> str:
        said = process.communicate(timeout=LONG_S)[0]
        self.assertEqual(process.returncode, code, said)
        return said

    def ctl(self, host: str, *words: str, code: int = 0) -> str:
        return self.ended(self.start(host, *words), code)

    def where(self) -> dict[str, list[str]]:
        return {guest: one["running_on"] for guest, one in self.cluster.truth().items()}

    def assert_none_restarted(self) -> None:
        self.assertEqual({guest: one["boot"] for guest, one in self.cluster.truth().items()},
                         {guest: one["boot"] for guest, one in self.before.items()})

    def await_update(self, host: str) -> dict:
        def ended() -> dict | None:
            if not self.cluster.status(host):
                return None
            shown = json.loads(self.ctl(host, "host", "update", "--status", "--json"))
            return shown if shown["complete"] or shown["error"] else None

        return eventually("the update has ended", ended, LONG_S, self.cluster.picture)
