#!/usr/bin/python3
"""Roles on the control socket, with real accounts on the lab's hosts.

Run as root: /usr/bin/python3 test/lab/test_scenarios_access.py
"""

from __future__ import annotations

import concurrent.futures
import json
import os
import signal
import subprocess
import unittest
from typing import Any

from scenario_support import GUEST_XML, REPOSITORY, ScenarioCase, each, eventually, slow

# isort: split
from labkit import layout, users

SOCKET = "/run/wardom/wardomd.sock"
TOML = "/etc/wardom/wardom.toml"
RANKS = {"nobody1": "none", "viewer1": "viewer", "operator1": "operator", "admin1": "admin"}
OPEN_VOLUME = "/var/tmp/open-volume"
SECRET = "s3cr3tpw"

# One request on each line of standard input, one reply on each line of standard output.
ASK = f"""
import json, socket, sys, time
for line in sys.stdin.buffer:
    while True:
        with socket.socket(socket.AF_UNIX) as daemon:
            daemon.connect("{SOCKET}")
            daemon.sendall(line)
            reply = json.loads(daemon.makefile().readline())
        if reply.get("refused") != "rate":
            break
        time.sleep(reply["retry_after_ms"] / 1000)
    print(json.dumps(reply))
"""
# What wardom-volume.socket does, which needs systemd. It returns once it listens.
VOLUME_SOCKET = """
import os, socket, subprocess
os.umask(0o077)
listener = socket.socket(socket.AF_UNIX)
listener.bind("/run/wardom-volume.sock")
listener.listen()
if os.fork() == 0:
    for stream in range(3):
        os.dup2(os.open("/dev/null", os.O_RDWR), stream)
    while True:
        with listener.accept()[0] as client:
            subprocess.run(["wardomctl", "volume", "serve"], stdin=client, stdout=client)
"""
# Fills the listen queue of a stopped wardomd, and prints how many connections it took.
FILL_QUEUE = f"""
import socket
for made in range(100_000):
    with socket.socket(socket.AF_UNIX) as client:
        client.setblocking(False)
        if client.connect_ex("{SOCKET}") != 0:
            break
print(made)
"""


class AccessCase(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "2")

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        record = cls.cluster.record
        each(lambda host: users.create(record, host), record.hosts[:2])
        cls.cluster.must("n1", "chmod", "a+rX", "/etc/wardom", TOML)  # as setup leaves them
        cls.cluster.must("n2", "chmod", "0700", "/etc/wardom")

    def setUp(self) -> None:
        super().setUp()
        for host in ("n1", "n2"):
            eventually(
                f"{host} can ask all hosts",
                lambda host=host: self.cluster.ctl(host, "migration", "list")["silent"] == [],
                explain=self.cluster.picture,
            )

    def ctl(self, user: str, *words: str, host: str = "n1") -> subprocess.CompletedProcess:
        return self.cluster.run(host, *users.as_user(user, "wardomctl", *words))

    def does(self, user: str, *words: str, host: str = "n1") -> Any:
        done = self.ctl(user, *words, "--json", host=host)
        self.assertEqual(done.returncode, 0, done)
        return json.loads(done.stdout)

    def refused(self, user: str, *words: str) -> str:
        done = self.ctl(user, *words)
        self.assertEqual(done.returncode, 3, done)
        return done.stderr

    def ask(self, user: str, *requests: dict) -> list[dict]:
        said = self.cluster.must(
            "n1",
            *users.as_user(user, "/usr/bin/python3", "-c", ASK),
            stdin="".join(json.dumps(request) + "\n" for request in requests),
        )
        return [json.loads(line) for line in said.splitlines()]

    def audited(self, action: str, user: str, result: str = "ok") -> dict:
        def found() -> list[dict]:
            entries = self.cluster.ctl("n1", "audit", "--user", user, "--text", action)["entries"]
            return [entry for entry in entries if entry["result"] == result]

        return eventually(f"the trail has {action}", found)[-1]

    def restart_with(self, more: str) -> None:
        self.cluster.must("n1", "sh", "-c", f"cat >> {TOML}", stdin=more)
        self.cluster.ask_manager("n1", "stop", "wardomd")
        self.cluster.ask_manager("n1", "start", "wardomd")
        eventually("all hosts alive in all eyes", self.cluster.all_alive)


class Roles(AccessCase):
    def test_every_command_above_a_role_is_refused(self) -> None:
        order = [*RANKS.values(), "root"]
        table = self.does("nobody1", "roles")["commands"]
        root = {"uid": 0, "user": "root", "role": "root"}
        for user, role in RANKS.items():
            me = self.does(user, "whoami")
            self.assertEqual((me["user"], me["role"], me["host"]), (user, role, "n1"))
            above = [row["name"] for row in table if order.index(row["role"]) > order.index(role)]
            self.assertEqual(sorted(above + me["may"]), sorted(row["name"] for row in table))
            # Who has no role is served slowly.
            names = above[:: 5 if role == "none" else 1]
            replies = self.ask(user, *({"do": name, "caller": root} for name in names))
            for name, reply in zip(names, replies, strict=True):
                self.assertEqual((reply.get("exit"), reply.get("refused")), (3, "role"), name)
        self.assertEqual(self.cluster.ctl("n1", "whoami")["role"], "root")
        self.assertIn("wardom-viewer", self.refused("nobody1", "status"))
        self.assertIn("wardom-operator", self.refused("viewer1", "guest", "stop", "g2"))
        self.assertIn("wardom-admin", self.refused("operator1", "disarm"))
        self.assertIn("waive", self.refused("operator1", "guest", "protect", "g1", "--waive", "x"))
        elsewhere = {"do": "guest-migrate", "guest": "g1", "to": "n2", "overrides": {}}
        self.assertEqual(self.ask("admin1", elsewhere)[0].get("refused"), "role")
        self.assert_all_untouched()

    def test_a_viewer_sees_everything_but_secrets(self) -> None:
        vnc = f"<graphics type='vnc' passwd='{SECRET}'><listen type='none'/></graphics></devices>"
        xml = self.cluster.must("n2", "cat", GUEST_XML.format("g2")).replace("</devices>", vnc)
        self.cluster.must("n2", "virsh", "define", "/dev/stdin", stdin=xml)
        self.addCleanup(self.cluster.run, "n2", "virsh", "define", GUEST_XML.format("g2"))
        eventually(
            "root sees the password",
            lambda: SECRET in self.cluster.ctl("n1", "guest", "show", "g2")["xml"],
        )
        for user in ("viewer1", "operator1", "admin1"):
            shown = self.does(user, "guest", "show", "g2")
            self.assertIn("passwd='***'", shown["xml"])
            self.assertNotIn(SECRET, json.dumps(shown))
        for words in (
            "status",
            "status --all",
            "domain list",
            "why g2",
            "why n2",
            "whatif --fail n2",
            "timeline --list",
            "host show n2",
            "health n2",
            "guest list",
            "migration list",
            "balance status",
            "key status",
            "report list",
        ):
            self.assertNotIn(SECRET, json.dumps(self.does("viewer1", *words.split())), words)
        self.assertNotIn(SECRET, json.dumps(self.does("operator1", "guest", "check", "g2")))

        open_to_others = self.cluster.must(
            "n1", "find", "/run/wardom", "-mindepth", "1", "-perm", "/077"
        )
        self.assertEqual(open_to_others.split(), [SOCKET])

    def test_an_operator_acts_here_and_on_other_hosts(self) -> None:
        self.does("operator1", "guest", "set", "g2", "--priority", "3")
        moved = self.does("operator1", "guest", "migrate", "g2", "n1")
        record = self.does("viewer1", "migration", "show", moved["id"], host="n2")
        self.assertEqual((record["state"], record["by"]), ("done", "operator1 on n1"))
        self.does("operator1", "guest", "migrate", "g2", "n2")

        pretence = {"by": "admin1", "from_host": "n2"}
        begin = {"do": "host-maintenance", "host": "n3", "change": "on", **pretence}
        self.assertTrue(self.ask("operator1", begin)[0]["ok"])
        word = eventually(
            "maintenance", lambda: self.does("viewer1", "host", "show", "n3")["maintenance"]
        )
        self.assertEqual(word["by"], "operator1 on n1")
        self.does("operator1", "host", "maintenance", "off", "n3", host="n2")

    def test_an_admin_has_keys_and_the_volume(self) -> None:
        self.does("admin1", "disarm")
        off = eventually("disarmed", lambda: self.does("viewer1", "status")["disarmed"])
        self.assertEqual(off["by"], "admin1 on n1")
        self.does("admin1", "arm")
        before = self.does("admin1", "key", "status")["present"]
        self.assertNotEqual(self.does("admin1", "key", "rotate")["present"], before)

        self.assertIn("wardom-volume.socket", self.ctl("admin1", "volume", "show").stderr)
        self.cluster.must("n1", "/usr/bin/python3", "-c", VOLUME_SOCKET)
        self.assertIn("wardom-admin", self.refused("operator1", "volume", "show"))
        self.assertEqual(len(self.does("admin1", "volume", "show")["slots"]), 3)
        self.assertEqual(self.does("admin1", "volume", "check")["damages"], [])
        self.assertEqual(self.ctl("admin1", "volume", "hold", "--for", "never").returncode, 2)
        self.assertEqual(self.does("admin1", "volume", "hold", "--for", "5m")["state"], "held")
        eventually("the console knows of the hold by the keeper's words",
                   lambda: self.ask("viewer1", {"do": "domain"})[0]["result"]["hold"])
        eventually("no remedy names the watchdog",
                   lambda: "[watchdog]" not in str(self.cluster.problems("n1")))
        self.assertEqual(self.does("admin1", "volume", "resume")["state"], "resumed")
        self.assertEqual(self.audited("volume-resume", "admin1")["detail"], "")
        self.assertIn("has begun", self.audited("key-rotate", "admin1")["detail"])

        for words in ("volume dump", "config check", "quorum status", "migration tls-setup"):
            done = self.ctl("admin1", *words.split(), host="n2")
            self.assertNotEqual(done.returncode, 0, done)
            self.assertIn(f"`{words}` needs root: ", done.stderr)
        self.assertIn("`wardomctl quorum status` is refused",
                      self.audited("quorum-look", "admin1", "refused")["error"])
        self.assert_all_untouched()

    def test_what_needs_root_is_skipped_and_no_failure(self) -> None:
        checked = self.does("viewer1", "config", "check")
        self.assertIn("/etc/wardom/key", checked["skipped"])
        self.assertIn("needs root", self.ctl("viewer1", "import-virtualdomain").stderr)
        for user, host in (("viewer1", "n1"), ("nobody1", "n1"), ("nobody1", "n2")):
            report = json.loads(self.ctl(user, "doctor", "--json", host=host).stdout)
            checks = {check["check"]: check for check in report["checks"]}
            for name in ("secrets", "volume"):
                self.assertIn(checks[name]["outcome"], ("skipped", "warning"), checks[name])
            # wardomd tells a viewer of real faults, which other tests may have left.
            if user == "nobody1":
                self.assertTrue(report["passed"], report)
                self.assertEqual(checks["volume"]["summary"], "needs root")
            self.assertNotRegex(json.dumps(report), "Permission denied|CS_ERR|start libvirtd")

    def test_who_may_read_the_volume_needs_no_role_for_that(self) -> None:
        self.cluster.must("n1", "wardomctl", "volume", "format", OPEN_VOLUME, "--sparse",
                          "--hosts", "3", "--domains", "1")
        self.cluster.must("n1", "chmod", "a+r", OPEN_VOLUME)
        self.cluster.must("n1", "sh", "-c",
                          f"umask 022; sed s,{layout.VOLUME_PATH},{OPEN_VOLUME}, {TOML} >/tmp/open")
        # Only this command sees that file as the host's.
        swapped = ("unshare", "--mount", "sh", "-c", f'mount --bind /tmp/open {TOML} && "$@"', "-")
        for words in ("volume show", "volume check", "volume dump", "domain list"):
            command = users.as_user("nobody1", "wardomctl", *words.split())
            self.cluster.must("n1", *swapped, *command)
        self.assertIn("wardom-admin", self.refused("nobody1", "volume", "show"))
        self.assertNotIn("needs root", self.ctl("nobody1", "volume", "dump", "/absent").stderr)

    def test_a_flood_holds_up_nobody(self) -> None:
        client = (REPOSITORY / "test/support/flood_client.py").read_text()
        command = users.as_user("viewer1", "/usr/bin/python3", "-c", client, SOCKET)
        log = self.cluster.log_path("n1", "wardomd")
        logged = log.stat().st_size

        def all_is_well() -> bool:
            for host in ("n1", "n2"):
                states = [one["state"] for one in self.cluster.ctl(host, "status")["hosts"]]
                self.assertEqual(states, ["alive"] * 3)
            self.does("operator1", "guest", "list")
            return self.cluster.run("n1", "test", "-e", "/tmp/flood-was-limited").returncode == 0

        with concurrent.futures.ThreadPoolExecutor() as pool:
            flood = pool.submit(self.cluster.must, "n1", *command)
            try:
                eventually("the flood is limited", lambda: flood.done() or all_is_well())
            finally:
                self.cluster.must("n1", "touch", "/tmp/flood-ends")
            answers = json.loads(flood.result())
        expected = {"oversized": "size", "deep": "size", "forbidden": "role"}
        expected |= {"malformed": "malformed", "slow": "malformed"}
        for kind, counts in answers.items():
            self.assertEqual(set(counts) - {"rate"}, {expected.get(kind, "served")}, answers)
        self.assertGreater(answers["status"]["rate"], 0)
        since = log.read_bytes()[logged:].decode()
        self.assertNotIn("stalled", since)
        self.assertLess(since.count("\n"), 100)
        self.assert_all_untouched()

    def test_a_full_listen_queue_is_not_roots(self) -> None:
        daemon = self.cluster.service_pid("n1", "wardomd")
        os.kill(daemon, signal.SIGSTOP)
        try:
            self.cluster.must("n1", *users.as_user("nobody1", "/usr/bin/python3", "-c", FILL_QUEUE))
            self.assertEqual(self.cluster.must("n1", "/usr/bin/python3", "-c", FILL_QUEUE), "0\n")
            with concurrent.futures.ThreadPoolExecutor() as pool:
                asked = pool.submit(self.cluster.run, "n1", "wardomctl", "whoami")
                eventually(
                    "root's connection waits in a queue of its own",
                    lambda: self.cluster.must("n1", "cat", "/proc/net/unix").count(f"{SOCKET}.root")
                    > 1,
                )
                os.kill(daemon, signal.SIGCONT)
                self.assertEqual(asked.result().returncode, 0, asked.result())
        finally:
            os.kill(daemon, signal.SIGCONT)


@slow
class OwnGroups(AccessCase):
    def test_groups_of_the_configuration_and_a_receivers_words(self) -> None:
        self.restart_with(
            '\n[access]\nviewers = ["nobody1", "absent"]\noperators = []\n'
            f'[[report]]\nname = "pager"\ncommand = "echo no way to /hook/{SECRET}; false"\n'
        )
        roles = [self.does(user, "whoami")["role"] for user in RANKS]
        self.assertEqual(roles, ["viewer", "none", "none", "admin"])
        self.assertIn("no Unix group", self.refused("nobody1", "guest", "stop", "g1"))
        self.ctl("admin1", "report", "test", "--wait", "0")
        eventually(
            "root sees what the command has said",
            lambda: SECRET in self.cluster.ctl("n1", "report", "list")["sinks"][0]["why"],
        )
        self.assertEqual(
            self.does("nobody1", "report", "list")["sinks"][0]["why"],
            "the command ended with exit code 1: ***",
        )


if __name__ == "__main__":
    unittest.main()
