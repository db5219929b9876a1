"""`wardomctl config push` over real ssh, with guests running."""

from __future__ import annotations

import json
import os
import pty
import re
import select
import subprocess
import unittest
from typing import Any

from migration_support import MemoryCase
from scenario_support import (ANY_ID, COMMAND_LIMIT_S, ScenarioCase, each, eventually, lab_hosts,
                              run, slow)
from test_scenarios_move import NEW, HeldVolume
from test_scenarios_setup import Terminal

# isort: split
from labkit import configs, layout, users

TOML = "/etc/wardom/wardom.toml"
DRAFT = "/etc/wardom/wardom.toml.new"
KNOWN_HOSTS = "/root/.ssh/known_hosts"
# Hides /srv from wardomd alone, as the sandbox of its unit hides /tmp.
SANDBOXED_WARDOMD = """\
#!/bin/sh
exec unshare --mount sh -c 'mount -t tmpfs none /srv && exec /usr/sbin/real/wardomd'
"""
# Never gets ready with a file from commented().
HANGING_WARDOMD = """\
#!/bin/sh
grep -q '^# .*test_' /etc/wardom/wardom.toml && exec sleep infinity
exec /usr/sbin/real/wardomd
"""


class PushCase(ScenarioCase):
    """Pushes come from n1. Each test starts from the file that the one before has left."""

    up_words: tuple[str, ...] = ("--ssh", "--guests", "3")

    def setUp(self) -> None:
        super().setUp()
        self.toml = self.read("n1")

    def read(self, host: str, path: str = TOML) -> str:
        return self.cluster.must(host, "cat", path)

    def write(self, host: str, path: str, text: str) -> None:
        self.cluster.must(host, "sh", "-c", 'umask 077; cat > "$0"', path, stdin=text)

    def edited(self, old: str, new: str) -> str:
        self.assertIn(old, self.toml)
        return self.toml.replace(old, new, 1)

    def commented(self) -> str:
        return f"{self.toml}# {self.id()}\n"

    def fatal_for(self, host: str) -> str:
        """A file that passes every check, and with which that host's wardomd cannot start."""
        self.cluster.must(host, "sh", "-ec", "cd /usr/sbin; mkdir real; mv wardomd real; "
                          "install /dev/stdin wardomd", stdin=SANDBOXED_WARDOMD)
        self.cluster.must("n1", "cp", "/etc/wardom/key", "/srv/key")
        return self.edited("[cluster]\n", '[cluster]\nkey_file = "/srv/key"\n')

    def push(self, text: str, *words: str, code: int = 0) -> dict[str, Any]:
        self.write("n1", DRAFT, text)
        done = self.cluster.run("n1", "wardomctl", "config", "push", DRAFT, "--json", "--yes",
                                *words)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        order = re.findall(r"^\[\d+/\d+\] (\w+):", done.stderr, re.MULTILINE)
        result = json.loads(done.stdout)
        return {**result, "order": order, "progress": done.stderr,
                "said": "\n".join(result["errors"]),
                "states": {host["name"]: host["state"] for host in result["hosts"]}}

    def start_push(self, text: str, *words: str, **streams: Any) -> subprocess.Popen[str]:
        self.write("n1", DRAFT, text)
        record = self.cluster.record
        command = lab_hosts.enter_command(record, record.host("n1"), [
            "setsid", "--wait", *["--ctty"] * bool(streams), "wardomctl", "config", "push", DRAFT,
            *words])
        process = subprocess.Popen(command, text=True, env=run.CLEAN_ENV, **(streams or {
            "stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}))
        self.addCleanup(process.communicate, timeout=COMMAND_LIMIT_S)
        return process

    def await_line(self, process: subprocess.Popen[str], part: str) -> None:
        lines = []
        for line in process.stdout:
            if part in line:
                return
            lines.append(line)
        self.fail(f"the push has ended without {part!r}: {''.join(lines)}")

    def starts(self) -> dict[tuple[str, str], int]:
        return {(host, name): state["starts"] for host in self.cluster.answering()
                for name, state in self.cluster.services(host).items()}

    def restarted_since(self, starts: dict[tuple[str, str], int]) -> set[tuple[str, str]]:
        return {unit for unit, count in self.starts().items() if count != starts[unit]}

    def assert_all_run_with(self, text: str) -> None:
        for host in self.cluster.answering():
            self.assertEqual(self.read(host), text, host)
            self.assertEqual(self.read(host, "/run/wardom/wardomd.toml"), text, host)
            self.await_no_problem(host, ANY_ID, "wardom.toml")

    def assert_harmless(self) -> None:
        self.assert_all_untouched()
        self.assert_nobody_dead()
        for event in ("watchdog resets", "power cut", "host dead"):
            self.assertEqual(self.cluster.events(self.began_ms, event), [])


class Push(PushCase):
    def test_all_hosts_get_the_file_and_the_decider_restarts_last(self) -> None:
        self.write("n1", "/etc/wardom/new-password", f"{layout.BMC_PASSWORD}\n")
        text = self.edited("[timing]\n", '[timing]\ndisk_interval = "300ms"\n').replace(
            "/bmc-password", "/new-password")
        starts, decider = self.starts(), self.await_decider()

        plan = self.push(text, "--dry-run")
        self.assertEqual(plan["result"], "planned")
        self.assertIn('\n+disk_interval = "300ms"\n', plan["differences"][0]["diff"])
        self.assertEqual(plan["hosts"][1]["writes"], ["/etc/wardom/new-password", TOML])
        self.assertNotIn(layout.BMC_PASSWORD, json.dumps(plan))
        self.assertEqual((self.read("n2"), self.starts()), (self.toml, starts))

        done = self.push(text)
        self.assertEqual((len(done["order"]), done["order"][-1]), (3, decider), done)
        self.assertEqual(self.starts(), {
            unit: count + (unit[1] in ("keeper", "wardomd")) for unit, count in starts.items()})
        self.assert_all_run_with(text)
        self.assertEqual(self.cluster.must("n2", "stat", "-c", "%a", TOML,
                                           "/etc/wardom/new-password").split(), ["644", "600"])
        self.assertEqual(self.cluster.must("n2", "sh", "-c", f"cat $(ls {TOML}.2* | tail -n 1)"),
                         self.toml)
        self.assertEqual(self.push(text)["result"], "unchanged")
        saved = self.cluster.run("n1", "sh", "-ec", f"sed 's/$/\\r/' {TOML} | iconv -t utf-16 "
                                 f">{DRAFT}; wardomctl config push --yes {DRAFT}")
        self.assertIn("had it already: n1, n2, n3", saved.stdout, saved.stderr)
        self.assertIn("the hosts get it as UTF-8", saved.stderr)
        last = self.cluster.ctl("n1", "audit", "--kind", "direct", "--host", "n1")["entries"][-1]
        self.assertEqual((last["action"], last["result"]), ("config-push", "ok"))
        self.assert_harmless()

    def test_a_host_that_does_not_come_back_gets_its_old_file(self) -> None:
        cluster = self.cluster
        victim = self.await_decider()
        text = self.fatal_for(victim)
        starts = self.starts()

        stopped = self.push(text, code=1)
        self.assertEqual(stopped["states"],
                         {**dict.fromkeys(cluster.others(victim), "done"), victim: "rolled-back"})
        self.assertIn(f"host {victim}: wardomd does not start", stopped["said"])
        self.assertEqual(self.read(victim), self.toml)
        self.assertEqual(cluster.state(victim, victim), "alive")
        self.assertEqual(self.restarted_since(starts),
                         {(host, "wardomd") for host in cluster.host_names})

        for asked, action in (("n1", "config-push"), (victim, "config-apply")):
            failed = cluster.ctl(asked, "audit", "--host", asked, "--text", "does not start")
            self.assertIn((action, "failed"),
                          [(entry["action"], entry["result"]) for entry in failed["entries"]])

        cluster.must(victim, "mv", "/usr/sbin/real/wardomd", "/usr/sbin/wardomd")
        self.assertEqual(self.push(text)["order"], [victim])
        self.assert_all_run_with(text)
        applied = cluster.ctl(victim, "audit", "--host", victim, "--text", "keys: ")
        self.assertIn("config-apply", [entry["action"] for entry in applied["entries"]])
        self.assert_harmless()

    def test_unsafe_changes_are_refused_with_their_procedure(self) -> None:
        starts = self.starts()
        record = self.cluster.record
        for host in self.cluster.host_names:
            self.cluster.must(host, "sh", "-c", "umask 077; printf %064d 7 > /root/other-key")
        other_key = re.sub(r"(?m)^key_file.*\n", "", self.toml).replace(
            "[cluster]\n", '[cluster]\nkey_file = "/root/other-key"\n')
        for text, code, words in (
                (self.edited("id = 3", "id = 7"), 3, "n3 gets another id, but still is alive"),
                (self.edited(configs.host_table(record, record.host("n3")), ""), 3,
                 "Remove a host"),
                (self.edited(layout.VOLUME_PATH, "/srv/volume"), 3, "volume move /srv/volume"),
                (self.edited('"fast"', '"default"'), 3, "volume profile default"),
                (self.edited("host/watchdog", "host/other"), 3, "Change the watchdog"),
                (other_key, 3, "key rotate"),
                (self.edited("10.78.0.2", "10.78.0.99"), 2, "on n2: no interface has the address"),
                (self.edited("qemu+tcp", "qemu+tpc"), 2, '`migration.uri` is "qemu+tpc://'),
                (self.edited("port = 9177", "prot = 9177"), 2, "metrics.prot")):
            with self.subTest(words):
                self.assertIn(words, self.push(text, code=code)["said"])
        self.assertIn("--skip is for a host that is down",
                      self.push(self.commented(), "--skip", "n3", code=3)["said"])
        unasked = self.cluster.run("n1", "wardomctl", "config", "push", DRAFT, stdin="y\n")
        self.assertEqual(unasked.returncode, 2)
        self.assertIn("--yes", unasked.stderr)
        self.assertEqual(self.starts(), starts)
        self.assert_all_run_with(self.toml)

    def test_ssh_failures_name_host_and_remedy_before_any_change(self) -> None:
        cluster, text = self.cluster, self.commented()
        known = self.read("n1", KNOWN_HOSTS)
        first, second, _ = known.splitlines()
        try:
            self.write("n1", KNOWN_HOSTS, f"n3 {first.split(' ', 1)[1]}\n")
            said = self.push(text, code=3)["said"]
            self.assertIn("host n2: ssh does not know its host key", said)
            self.assertIn("host n3: its ssh host key differs", said)
            # Only n2's address is known, which is enough.
            self.write("n1", KNOWN_HOSTS, known.replace(second, second.removeprefix("n2,")))
            cluster.ask_manager("n3", "stop", "sshd")
            refused = self.push(text, code=3)
            self.assertEqual(refused["states"],
                             {"n1": "pending", "n2": "pending", "n3": "unreachable"})
            self.assertIn("host n3: it refuses ssh connections", refused["said"])
        finally:
            self.write("n1", KNOWN_HOSTS, known)
            cluster.must("n3", "systemctl", "start", "ssh")

        for host in ("n2", "n3"):
            users.create(cluster.record, cluster.record.host(host), "unused")
        as_admin = (text, "--dry-run", "--ssh-user", "admin1")
        self.assertIn("host n2: ssh may not log in as admin1", self.push(*as_admin, code=3)["said"])
        for host in ("n2", "n3"):
            cluster.must(host, "install", "-D", "-m", "644", "/root/.ssh/authorized_keys",
                         "/home/admin1/.ssh/authorized_keys")
        self.write("n2", "/etc/sudoers.d/admin1", "admin1 ALL=(root) NOPASSWD: ALL\n")
        refused = self.push(*as_admin, code=3)
        self.assertIn("host n3: admin1 cannot become root", refused["said"])
        self.assertEqual(refused["hosts"][1]["restarts"], ["wardomd"])
        self.assert_all_run_with(self.toml)

    def test_a_push_goes_on_when_one_from_a_later_host_gives_up(self) -> None:
        self.write("n2", DRAFT, self.commented())
        other = Terminal(self.cluster, "n2", "wardomctl", "config", "push", DRAFT)
        self.addCleanup(other.close)
        other.shows("[y/N]")
        push = self.start_push(self.toml, "--yes")
        self.await_line(push, "for another push to give up")
        os.write(other.keyboard, b"n\n")
        self.await_line(push, "had it already: n1, n2, n3")
        self.assertEqual(push.wait(COMMAND_LIMIT_S), 0)

    def test_a_question_at_the_terminal_holds_off_a_second_push(self) -> None:
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, terminal)
        self.cluster.must("n1", "sed", "-i", "/^n3,/d", KNOWN_HOSTS)
        first = self.start_push(self.commented(), stdin=terminal, stdout=terminal, stderr=terminal)
        self.addCleanup(os.close, keyboard)
        screen = bytearray()

        def shows(part: bytes) -> bool:
            if select.select([keyboard], [], [], 0)[0]:
                screen.extend(os.read(keyboard, 65536))
            return part in screen

        eventually("ssh asks for n3's key", lambda: shows(b"(yes/no"), explain=lambda: screen)
        os.write(keyboard, b"yes\n")
        eventually("the push asks", lambda: shows(b"[y/N]"), explain=lambda: screen)
        for host in ("n1", "n2"):
            second = self.cluster.run(host, "wardomctl", "config", "push", "--yes")
            self.assertEqual(second.returncode, 3, second.stderr)
            self.assertIn("another push is under way, by root on n1", second.stderr)
        os.write(keyboard, b"n\n")
        self.assertEqual(first.wait(COMMAND_LIMIT_S), 3)
        self.assert_all_run_with(self.toml)


@slow
class Procedures(PushCase):
    up_words = ("--ssh", "--guests", "3", "--health", "advise", "--spares", "1")

    def test_an_edit_in_place_restarts_only_what_reads_it(self) -> None:
        starts = self.starts()
        text = self.edited("[health]\n", '[health]\nprobation = "1h"\n')
        self.write("n1", TOML, "\ufeff" + text.replace("\n", "\r\n"))
        said = self.cluster.must("n1", "wardomctl", "config", "push", "--yes")
        self.assertIn("--- now on n1, n2, n3\n", said)
        self.assertEqual(self.cluster.must("n1", "sh", "-c", f"cat $(ls {TOML}.2* | tail -n 1)"),
                         self.toml)
        self.assertEqual(self.restarted_since(starts), {
            (host, name) for host in self.cluster.host_names for name in ("health", "wardomd")})
        self.assert_all_run_with(text)
        self.assert_harmless()

    def test_health_follows_although_wardomd_has_the_file_already(self) -> None:
        text = self.edited("[health]\n", '[health]\nretrain = false\n')
        self.write("n1", TOML, text)
        self.cluster.must("n1", "systemctl", "restart", "wardomd")
        self.assertIn("wardom-health", self.push(text)["hosts"][0]["restarts"])
        self.assertEqual(self.read("n1", "/run/wardom-health/wardom.toml"), text)
        self.assertEqual(self.push(text)["result"], "unchanged")

    def test_a_changed_password_file_is_replaced_on_request(self) -> None:
        path, changed = "/etc/wardom/bmc-password", f"{layout.BMC_PASSWORD}\nsecond line\n"
        self.write("n1", path, changed)
        self.assertIn(f"on n2, n3: {path} differs", self.push(self.toml, "--dry-run")["notes"][0])
        self.cluster.must("n3", "chmod", "644", path)
        self.assertEqual(len(self.push(self.toml, "--replace-files")["order"]), 3)
        self.assertEqual(self.cluster.must("n3", "stat", "-c", "%a", path).strip(), "600")
        self.assertEqual(self.read("n3", path), changed)
        self.assertEqual(self.push(self.toml)["result"], "unchanged")
        self.assert_harmless()

    def test_an_address_changes_with_its_host_first(self) -> None:
        self.cluster.must("n3", "ip", "address", "add", "10.77.0.53/24", "dev", "mgmt")
        for text in (self.edited('"10.77.0.3"', '"10.77.0.53"'), self.toml):
            self.assertEqual(self.push(text)["order"][0], "n3")
            self.assert_all_run_with(text)
        self.assert_harmless()

    def test_a_host_is_renamed(self) -> None:
        for text in (self.edited('name = "n3"', 'name = "third"'), self.toml):
            self.push(text)
            self.assert_all_run_with(text)
        self.assert_harmless()

    def test_the_port_changes_under_a_hold(self) -> None:
        cluster, text = self.cluster, self.edited("[metrics]", "[beats]\nport = 6000\n[metrics]")
        self.assertIn("volume hold", self.push(text, code=3)["said"])
        cluster.must("n1", "wardomctl", "volume", "hold", "--for", "10m")
        each(lambda host: cluster.must(host, "systemctl", "stop", "wardomd"), cluster.host_names)
        third = configs.host_table(cluster.record, cluster.record.host("n3"))
        for old, new, words in ((third, "", "n3 is removed, but by the state volume"),
                                ("id = 3", "id = 7", "n3 gets another id"),
                                (layout.VOLUME_PATH, "/srv/copy", "not the volume in use")):
            self.assertIn(words, self.push(self.edited(old, new), code=3)["said"])
        self.push(text)
        each(lambda host: cluster.must(host, "systemctl", "start", "wardomd"), cluster.host_names)
        cluster.must("n1", "wardomctl", "volume", "resume")
        self.assert_all_run_with(text)
        self.assert_harmless()

    def test_the_profile_follows_the_volume(self) -> None:
        for profile in ("default", "fast"):
            self.cluster.must("n1", "wardomctl", "volume", "profile", profile)
            text = self.edited('"fast"', f'"{profile}"')
            self.push(text)
            self.assert_all_run_with(text)
        self.assert_harmless()

    def test_a_new_host_gets_all_files_and_is_removed_again(self) -> None:
        cluster, record = self.cluster, self.cluster.record
        spare = record.host("n4")
        for file in (record.host_dir(spare) / "disk/etc/wardom").iterdir():
            file.unlink()
        lab_hosts.power_on(record, spare)
        eventually("n4 takes logins",
                   lambda: cluster.run("n1", "ssh", "n4", "true").returncode == 0)
        text = self.toml + configs.host_table(record, spare)
        self.write("n4", "/etc/wardom/key", "7" * 64)
        self.assertIn("on n4: /etc/wardom/key is another key", self.push(text, code=3)["said"])
        self.write("n4", "/etc/wardom/key.next", self.read("n1", "/etc/wardom/key"))
        self.push(text, "--dry-run")
        cluster.must("n4", "rm", "/etc/wardom/key", "/etc/wardom/key.next")
        cluster.must("n1", "chmod", "600", TOML)
        self.assertEqual(self.push(text)["hosts"][3]["restarts"], [])
        self.assertEqual(cluster.must("n4", "stat", "-c", "%a", TOML).strip(), "600")
        cluster.must("n4", "wardomctl", "config", "check")
        self.assertEqual(self.read("n4", "/etc/wardom/key"), self.read("n1", "/etc/wardom/key"))
        self.assertEqual(cluster.state("n2", "n4"), "unknown")
        self.push(self.toml)
        self.assert_all_run_with(self.toml)
        self.assert_harmless()

    def test_an_interrupted_or_killed_push_goes_on_when_run_again(self) -> None:
        for signal in ("INT", "KILL"):
            text = f"{self.commented()}# {signal}\n"
            push = self.start_push(text, "--yes")
            self.await_line(push, "[1/3]")
            pid = self.cluster.must("n1", "pgrep", "-of", f"^wardomctl config push {DRAFT}").strip()
            self.cluster.must("n1", "kill", "-s", signal, "--", f"-{pid}")
            if signal == "INT":
                self.await_line(push, "wardomctl: interrupted")
            push.wait(COMMAND_LIMIT_S)
            eventually("the host that was being changed is through", lambda: self.cluster.run(
                "n1", "wardomctl", "config", "push", DRAFT, "--dry-run").returncode == 0)
            self.assertIn(len(self.push(text)["order"]), (1, 2))
            self.assert_all_run_with(text)
        self.assert_harmless()


@slow
class Refusals(PushCase):
    def test_changed_bmc_settings_are_tried(self) -> None:
        cluster, path = self.cluster, "/etc/wardom/other-password"
        second, third = (f'"{cluster.record.host(name).bmc}:' for name in ("n2", "n3"))
        swapped = self.edited(second, "\0").replace(third, second).replace("\0", third)
        self.assertIn("is that of n3", self.push(swapped, code=3)["said"])
        self.write("n1", path, "stale\n")
        stale = self.toml.replace("/etc/wardom/bmc-password", path)
        self.assertIn("cannot be read", self.push(stale, code=3)["said"])
        self.assertEqual(self.push(stale, "--dry-run", "--no-bmc-check")["result"], "planned")
        self.assert_all_run_with(self.toml)

    def test_the_pushing_hosts_key_must_be_its_daemons(self) -> None:
        path = "/etc/wardom/key"
        self.addCleanup(self.write, "n1", path, self.read("n1", path))
        self.write("n1", path, "7" * 64)
        self.assertIn("is not the key that wardomd uses", self.push(self.toml, code=3)["said"])

    def test_a_host_with_an_older_file_does_not_push_it_unasked(self) -> None:
        cluster, text = self.cluster, self.commented()
        self.write("n2", TOML, text)
        cluster.must("n2", "systemctl", "restart", "wardomd")
        stale = cluster.run("n1", "wardomctl", "config", "push", "--yes")
        self.assertEqual(stale.returncode, 3, stale.stderr)
        self.assertIn("on n2: wardom.toml is newer", stale.stderr)
        cluster.must("n1", "wardomctl", "config", "push", TOML, "--dry-run")
        cluster.must("n2", "wardomctl", "config", "push", "--yes")
        self.assert_all_run_with(text)


@slow
class StoppedPusher(PushCase):
    up_words = ("--ssh", "--hosts", "2", "--guests", "2", "--spares", "1")

    def test_a_new_host_pushes_neither_its_own_key_nor_a_file_without_a_running_host(self) -> None:
        cluster, record = self.cluster, self.cluster.record
        spare = record.host("n3")
        for file in (record.host_dir(spare) / "disk/etc/wardom").iterdir():
            file.unlink()
        lab_hosts.power_on(record, spare)
        eventually("n3 takes logins",
                   lambda: cluster.run("n1", "ssh", "n3", "true").returncode == 0)
        self.write("n3", "/etc/wardom/bmc-password", self.read("n1", "/etc/wardom/bmc-password"))

        def dry_run(text: str, key: str) -> str:
            self.write("n3", "/etc/wardom/key", key)
            self.write("n3", TOML, text)
            done = cluster.run("n3", "wardomctl", "config", "push", "--dry-run")
            return f"exit {done.returncode}: {done.stderr}"

        key = self.read("n1", "/etc/wardom/key")
        grown = self.toml + configs.host_table(record, spare)
        with self.subTest("its own key"):
            self.assertRegex(dry_run(grown, "7" * 64),
                             "(?s)^exit 3.*on n3: .*key is another key than wardomd on n1")
        self.assertRegex(dry_run(grown, key), "^exit 0")

        replaced = grown.replace(configs.host_table(record, record.host("n2")), "")
        cluster.must("n1", "wardomctl", "volume", "hold", "--for", "10m")
        cluster.must("n1", "systemctl", "stop", "wardomd", "wardom-keeper")
        self.write("n1", TOML, replaced)
        with self.subTest("edited in place"):
            self.assertRegex(dry_run(replaced, key),
                             r"(?s)^exit 3.*on n1, n3: by the state volume, host 2 \(n2\)")
        self.write("n1", TOML, self.toml)
        cluster.must("n1", "systemctl", "start", "wardom-keeper", "wardomd")
        cluster.must("n2", "wardomctl", "volume", "resume")


@slow
class RejectedEdit(PushCase):
    def test_an_edit_in_place_is_undone_and_not_lost(self) -> None:
        text = self.fatal_for("n1").replace("[timing]\n", '[timing]\ndisk_interval = "300ms"\n')
        self.write("n1", TOML, text)
        done = self.cluster.run("n1", "wardomctl", "config", "push", "--yes")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("back on the old file: n1\n", done.stdout)
        self.assertEqual(self.read("n1", "/run/wardom/wardom.toml"), self.toml)
        self.assertEqual(self.read("n1", re.search(r"\S+\.rejected", done.stderr)[0]), text)
        self.push(self.toml)
        self.assert_all_run_with(self.toml)
        self.assert_harmless()


@slow
class BesidePacemaker(PushCase):
    up_words = ("--ssh", "--guests", "3", "--pacemaker")

    def test_every_host_votes_again(self) -> None:
        text = self.edited("[timing]\n", '[timing]\ndisk_interval = "300ms"\n')
        self.push(text)
        for host in self.cluster.host_names:
            eventually(f"{host} casts its vote",
                       lambda host=host: self.cluster.status(host)["quorum_device"]["casts"])
        self.assert_all_run_with(text)
        self.assert_harmless()


@slow
class QuorumByTheVote(PushCase):
    up_words = ("--ssh", "--hosts", "2", "--guests", "2", "--pacemaker")

    def test_a_restart_needs_consent_and_a_hanging_start_is_given_up_early(self) -> None:
        cluster, text = self.cluster, self.commented()
        cluster.lab("pull", "n2")
        self.await_state("n2", "dead", "n1")
        eventually("n1 votes", lambda: cluster.status("n1")["quorum_device"]["casts"])
        self.assertIn("without n2, quorum depends on wardomd's vote",
                      self.push(text, "--skip", "n2", code=3)["said"])
        cluster.must("n1", "sh", "-ec", "cd /usr/sbin; mkdir real; mv wardomd real; "
                     "install /dev/stdin wardomd", stdin=HANGING_WARDOMD)
        stopped = self.push(text, "--skip", "n2", "--risk-quorum", "--timeout", "1h", code=1)
        self.assertEqual(stopped["states"]["n1"], "rolled-back", stopped)
        self.assertEqual(self.read("n1"), self.toml)


@slow
class OnlyItsKeeper(PushCase):
    up_words = ("--ssh", "--hosts", "2", "--guests", "1", "--pacemaker")

    def test_a_living_host_is_missing_for_quorum_once_its_corosync_stops(self) -> None:
        cluster, text = self.cluster, self.commented()
        self.push(text, "--dry-run")
        for unit in ("pacemaker", "corosync", "wardomd"):
            cluster.must("n2", "systemctl", "stop", unit)
        self.await_state("n2", "daemon-down", "n1")
        eventually("n1 votes", lambda: cluster.status("n1")["quorum_device"]["casts"])
        self.assertIn("without n2, quorum depends on wardomd's vote",
                      self.push(text, "--dry-run", code=3)["said"])
        cluster.must("n2", "systemctl", "start", "corosync", "wardomd", "pacemaker")


@slow
class MovedVolume(PushCase, HeldVolume):
    def test_the_path_follows_the_volume(self) -> None:
        self.make_new()
        self.attach(*self.cluster.host_names)
        self.cluster.must("n1", "wardomctl", "volume", "move", NEW)
        text = self.edited(layout.VOLUME_PATH, NEW)
        self.push(text)
        self.assert_all_run_with(text)
        self.assert_harmless()


@slow
class DeadHost(PushCase):
    def test_the_push_waits_for_the_recovery_and_the_host_follows_later(self) -> None:
        text = self.commented()
        self.cluster.lab("pull", "n3")
        self.await_state("n3", "suspect", "n1", "n2")
        self.assertIn("host n3: it does not answer ssh",
                      self.push(text, "--ssh-timeout", "1", code=3)["said"])
        push = self.start_push(text, "--yes", "--skip", "n3")
        self.await_line(push, "waits, because")
        self.await_line(push, "[1/2]")
        self.assertTrue(self.cluster.truth()["g3"]["counting"])
        self.assertEqual(push.wait(COMMAND_LIMIT_S), 0, push.stdout.read())
        self.await_recovery("n3")
        self.cluster.heal()
        self.assertEqual(self.push(text)["order"], ["n3"])
        self.assert_all_run_with(text)


@slow
class DuringMigration(PushCase, MemoryCase):
    up_words = ("--ssh", "--guests", "1", "--guest-memory", "64", "--storage-rate", "4")

    def test_the_migration_ends_before_its_hosts_restart(self) -> None:
        migration = self.begin_migration("g1", "n1", "n2")
        eventually("it runs", lambda: [one["state"] for one in self.cluster.ctl(
            "n1", "migration", "list")["migrations"]] == ["running"])
        done = self.push(self.commented())
        self.assertIn("waits, because the migration of guest g1", done["progress"])
        self.assertEqual(migration.result().returncode, 0, migration.result().stderr)
        self.assertEqual(self.await_one_host("g1"), "n2")
        self.assert_intact("g1")


@slow
class TwoDomains(PushCase):
    up_words = ("--ssh", "--hosts", "4", "--domains", "2", "--guests", "4")

    def test_both_domains_get_the_file_and_no_host_changes_sides(self) -> None:
        moved = self.edited('id = 2\ndomain = "d1"', 'id = 2\ndomain = "d2"')
        self.assertIn("wardom-split move", self.push(moved, code=3)["said"])
        text = self.commented()
        self.assertEqual(len(self.push(text)["order"]), 4)
        self.assert_all_run_with(text)
        self.assert_harmless()


if __name__ == "__main__":
    unittest.main()
