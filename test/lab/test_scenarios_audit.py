#!/usr/bin/python3
"""The audit trail: who did what on which host, read from any host, and verified.

Run as root: /usr/bin/python3 test/lab/test_scenarios_audit.py
"""

from __future__ import annotations

import csv
import io
import json
import pathlib
import unittest

from scenario_support import GUEST_XML, ScenarioCase, eventually, slow

from labkit import users  # isort: skip

TRAIL = "/var/lib/wardom/audit"
FORMAT_PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/internals/audit-format.md"
NASTY = '=1+"2"\n\x1b[31m<b>'
NASTY_AS_RECORDED = '=1+"2" ?[31m<b>'
# Stands in for journald: prints the first entry about a disarm.
JOURNAL = """
import os, socket, subprocess
os.makedirs("/run/systemd/journal", exist_ok=True)
with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
    journal.bind("/run/systemd/journal/socket")
    journal.settimeout(30)
    subprocess.run(["wardomctl", "disarm", "--for", "1s"], check=True, capture_output=True)
    while "WARDOM_ACTION=disarm" not in (fields := journal.recv(65536).decode()):
        pass
os.unlink("/run/systemd/journal/socket")
print(fields)
"""


class AuditCase(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3")

    def entries(self, asked: str, **wanted: object) -> list[dict]:
        found = self.cluster.ctl(asked, "audit", "--limit", "5000")["entries"]
        return [entry for entry in found if wanted.items() <= entry.items()]

    def await_entry(self, asked: str, **wanted: object) -> dict:
        return eventually(f"{asked} has an entry with {wanted}",
                          lambda: self.entries(asked, **wanted),
                          explain=lambda: self.cluster.must(asked, "wardomctl", "audit"))[-1]

    def verify(self, asked: str) -> dict:
        done = self.cluster.run(asked, "wardomctl", "audit", "verify", "--json")
        result = json.loads(done.stdout)
        self.assertEqual(done.returncode, 0 if result["intact"] else 1)
        return result

    def tampering(self, asked: str) -> list[tuple]:
        return [(one["what"], one["host"], one["file"], one["line"])
                for one in self.verify(asked)["findings"] if one["tampering"]]

    def folder_of(self, host: str) -> str:
        return f"{TRAIL}/{self.cluster.must(host, 'cat', f'{TRAIL}/own').strip()}"

    def mark(self, host: str, word: str) -> None:
        """A change that fails, and so leaves nothing but its entries."""
        self.cluster.run(host, "wardomctl", "host", "clear", word)
        self.await_entry(host, subject=word, result="failed")


class Audit(AuditCase):
    def run_as(self, user: str, host: str, *words: str) -> int:
        return self.cluster.run(host, *users.as_user(user, "wardomctl", *words)).returncode

    def people_act(self) -> None:
        cluster = self.cluster
        for host in ("n1", "n2"):
            users.create(cluster.record, cluster.record.host(host))
        self.assertEqual(self.run_as("operator1", "n1", "guest", "set", "g1", "--priority", "7"), 0)
        self.assertEqual(self.run_as("admin1", "n2", "arm"), 0)
        self.assertEqual(self.run_as("viewer1", "n1", "disarm"), 3)
        self.assertNotEqual(self.run_as("admin1", "n1", "host", "clear", NASTY), 0)
        cluster.run("n1", "wardomctl", "volume", "resume")
        eventually("n2 can ask all hosts",
                   lambda: cluster.ctl("n2", "migration", "list")["silent"] == [])
        cluster.must("n2", "wardomctl", "migration", "tls-setup", "--disable")
        cluster.run("n1", "wardomctl", "guest", "migrate", "g1", "n2", "--dry-run")
        self.assertIn("Wardom refuses",
                      cluster.run("n1", "virsh", "create", GUEST_XML.format("g2")).stderr)
        self.await_entry("n3", host="n1", kind="refusal", user="libvirt", subject="g2")

    def survivor_tells(self) -> None:
        result = self.await_entry("n3", host="n1", user="operator1", role="operator", kind="change",
                                  action="guest-set", subject="g1", result="ok")
        self.assertIn("priority=7", result["detail"])
        self.await_entry("n3", host="n1", seq=result["request"], result="requested")
        self.await_entry("n3", host="n2", user="admin1", action="arm", result="ok")
        self.await_entry("n3", host="n1", user="viewer1", action="disarm", result="refused")
        self.await_entry("n3", host="n1", kind="direct", user="root", action="volume-resume")
        self.await_entry("n3", host="n1", action="config-changed")
        self.await_entry("n3", user="wardom", action="verdict", subject="n1")
        self.await_entry("n3", user="wardom", action="running", subject="g1")
        self.assertEqual(self.entries("n3", action="guest-migrate"), [])
        self.await_entry("n3", action="migration-tls-setup", result="ok")
        protections = {entry["subject"] for entry in self.entries("n3", action="assigned")
                       if "for protection" in entry["detail"]}
        self.assertEqual(protections, {"g1", "g2", "g3"})
        self.assertEqual([(entry["action"], entry["result"]) for entry in self.entries("n3")
                          if "migration-tls" in entry["action"]],
                         [("migration-tls-setup", "requested"), ("migration-tls-setup", "ok")])

    def text_stays_text(self) -> None:
        self.await_entry("n3", subject=NASTY_AS_RECORDED, result="failed")
        shown = self.cluster.must("n3", "wardomctl", "audit", "--user", "admin1")
        self.assertIn(NASTY_AS_RECORDED, shown)
        self.assertNotIn("\x1b", shown)
        table = self.cluster.must("n3", "wardomctl", "audit", "--csv", "--text", "<B>")
        self.assertEqual({row["subject"] for row in csv.DictReader(io.StringIO(table))},
                         {"'" + NASTY_AS_RECORDED})

    def edits_are_found(self) -> None:
        file = f"{self.folder_of('n2')}/000000000001.jsonl"
        for edit, what in (("2s/wardom/nobody/", "changed"), ("2d", "removed")):
            self.cluster.must("n3", "sh", "-c", f"cp {file} /tmp/kept && sed -i {edit} {file}")
            self.assertEqual(self.tampering("n3"), [(what, "n2", file, 2)])
            self.assertEqual(self.tampering("n2"), [])
            self.cluster.must("n3", "cp", "/tmp/kept", file)
            self.assertEqual(self.tampering("n3"), [])

    def the_documented_check_agrees(self) -> None:
        script = FORMAT_PAGE.read_text().split("```python\n")[1].split("```")[0]
        folder = self.folder_of("n2")
        key = folder.replace(TRAIL, f"{TRAIL}-keys")
        self.assertIn("intact", self.cluster.must("n3", "python3", "-c", script, folder, key))

    def test_a_dead_hosts_entries_are_read_and_verified_on_a_survivor(self) -> None:
        cluster = self.cluster
        self.people_act()
        cluster.lab("cut", "n1")
        self.survivor_tells()
        self.text_stays_text()
        self.assertEqual(self.verify("n3")["witnesses"], ["n2"])

        cluster.heal()
        self.await_entry("n1", action="verdict", subject="n1")
        cluster.must("n2", "wardomctl", "key", "rotate")
        self.await_entry("n1", host="n3", action="key-change")
        for host in cluster.host_names:
            result = self.verify(host)
            self.assertTrue(result["intact"], result)
            self.assertEqual([chain["host"] for chain in result["chains"]], ["n1", "n2", "n3"])

        # A stopped wardomd appends nothing while the files are edited.
        cluster.ask_manager("n3", "stop", "wardomd")
        self.await_entry("n3", host="n1", user="operator1", result="ok")
        self.edits_are_found()
        self.the_documented_check_agrees()


@slow
class AuditTroubles(AuditCase):
    def test_entries_reach_the_journal_with_fields(self) -> None:
        fields = self.cluster.must("n1", "python3", "-c", JOURNAL).splitlines()
        for field in ("SYSLOG_IDENTIFIER=wardom-audit", "WARDOM_USER=root", "WARDOM_HOST=n1",
                      "WARDOM_RESULT=requested"):
            self.assertIn(field, fields)
        self.cluster.must("n1", "wardomctl", "arm")

    def test_a_host_that_was_away_gets_a_stopped_hosts_entries_from_a_third(self) -> None:
        self.cluster.ask_manager("n3", "stop", "wardomd")
        self.mark("n1", "while-away")
        self.await_entry("n2", subject="while-away", result="failed")
        self.cluster.ask_manager("n1", "stop", "wardomd")
        self.cluster.ask_manager("n3", "start", "wardomd")
        self.await_entry("n3", host="n1", subject="while-away", result="failed")

    def test_a_broken_disk_is_a_problem_and_holds_up_nothing(self) -> None:
        def told() -> list[dict]:
            return self.cluster.find_problems("n2", "audit-not-written", "not written")
        self.cluster.must("n2", "sh", "-c",
                          f"mount --bind {TRAIL} {TRAIL} && mount -o remount,ro,bind {TRAIL}")
        try:
            self.cluster.must("n2", "wardomctl", "guest", "set", "g2", "--priority", "9")
            eventually("status names the disk", told)
        finally:
            self.cluster.must("n2", "umount", "--lazy", TRAIL)
        self.await_entry("n1", host="n2", action="guest-set", subject="g2", result="ok")
        eventually("the problem is gone", lambda: not told())


@slow
class AuditFlooded(AuditCase):
    def inflate(self, host: str, file: str, size: str) -> str:
        """Adds a hole to the file, and returns its former size."""
        self.cluster.ask_manager(host, "stop", "wardomd")
        before = self.cluster.must(host, "stat", "--format=%s", file).strip()
        self.cluster.must(host, "truncate", "-s", size, file)
        self.cluster.ask_manager(host, "start", "wardomd")
        eventually("wardomd answers", lambda: self.cluster.status(host))
        return before

    def test_a_copy_at_its_limit_is_a_problem_and_is_named_as_behind(self) -> None:
        def told() -> list[dict]:
            return self.cluster.find_problems("n2", "audit-not-written", "1024 MiB")

        def behind() -> list[str]:
            return self.cluster.ctl("n2", "audit", "--host", "n2")["behind"]
        self.mark("n3", "copied")
        self.await_entry("n2", subject="copied", result="failed")
        file = f"{self.folder_of('n3')}/000000000001.jsonl"
        size = self.inflate("n2", file, "1G")
        self.mark("n3", "not-copied")
        eventually("status names the copy", told)
        eventually("audit names the host", lambda: behind() == ["n3"])
        self.cluster.must("n2", "truncate", "-s", size, file)
        self.await_entry("n2", subject="not-copied", result="failed")
        eventually("the copy has caught up", lambda: not told() and not behind())

    def test_a_large_trail_limits_a_user_but_not_root(self) -> None:
        cluster = self.cluster
        users.create(cluster.record, cluster.record.host("n1"))
        self.mark("n1", "before")
        file = f"{self.folder_of('n1')}/000000000001.jsonl"
        size = self.inflate("n1", file, "256M")

        def refused() -> bool:
            loop = "for i in $(seq 10); do wardomctl host clear nowhere; done"
            done = cluster.run("n1", *users.as_user("operator1", "sh", "-c", loop))
            return "audit trail has room for" in done.stderr
        eventually("the operator is refused", refused, limit_s=180)
        self.assertTrue(cluster.find_problems("n1", "audit-flooded", "operator1"))
        cluster.must("n1", "wardomctl", "arm")
        cluster.must("n1", *users.as_user("admin1", "wardomctl", "arm"))
        cluster.must("n1", "truncate", "-s", size, file)
        self.await_entry("n1", user="operator1", kind="refusal")
        eventually("the limit is gone", lambda: not refused())


@slow
class AuditRolledBack(AuditCase):
    def test_peers_keep_what_root_has_rolled_back(self) -> None:
        cluster = self.cluster
        self.mark("n1", "kept")
        folder = self.folder_of("n1")
        cluster.ask_manager("n1", "stop", "wardomd")
        cluster.must("n1", "cp", "-a", folder, "/tmp/backup")
        cluster.ask_manager("n1", "start", "wardomd")
        eventually("wardomd answers", lambda: cluster.status("n1"))
        self.mark("n1", "hidden")
        self.await_entry("n2", subject="hidden", result="failed")
        cluster.ask_manager("n1", "stop", "wardomd")
        cluster.must("n1", "sh", "-c", f"rm -r {folder} && cp -a /tmp/backup {folder}")
        self.assertEqual(self.tampering("n1"), [])
        cluster.ask_manager("n1", "start", "wardomd")

        self.await_entry("n2", host="n1", action="copy-differs")
        self.mark("n1", "afterwards")
        self.await_entry("n2", subject="afterwards")
        self.await_entry("n2", subject="hidden")
        for host in ("n1", "n2"):
            self.assertIn("differs", [finding[0] for finding in self.tampering(host)])


if __name__ == "__main__":
    unittest.main()
