"""Power devices behind fence agents, without a daemon: wardom.toml, `config check`, confirmation,
and fence_wardom with Debian's fence_netio on a loopback PDU, and with agents that misbehave.

    fence_agents.py FENCE_WARDOM WARDOMCTL
"""

import json
import os
import pathlib
import shutil
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "scripts"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_daemon import released_result
from labkit import pdu_service

FENCE_WARDOM = sys.argv.pop(1)
WARDOMCTL = sys.argv.pop(1)
SECRET = "s3cr/et"
ON, UNKNOWN, OFF = 0, 1, 2

CONFIG = """[cluster]
name = "test"
[volume]
path = "/nonexistent/volume"
[[domain]]
name = "d"
id = 1
[[power_device]]
name = "pdu"
agent = "{agent}"
parameters = {{ {parameters} }}
secret_files = {{ password = "{folder}/password" }}
timeout = "{timeout}"
[[host]]
name = "{self}"
id = 1
domain = "d"
mgmt = "127.0.0.1"
storage = "127.0.1.1"
outlets = {own}
[[host]]
name = "victim"
id = 2
domain = "d"
mgmt = "127.0.0.2"
storage = "127.0.1.2"
outlets = {outlets}
"""
AGENT = """#!/bin/sh
input=$(cat)
cd "$(dirname "$0")"
case "$input" in *action=metadata*) cat <<END
<resource-agent name="fence_own"><parameters><parameter name="plug" required="1"/>
<parameter name="ssh"/><parameter name="ssl_insecure"><content type="boolean"/></parameter>
<parameter name="lanplus"><content type="boolean" default="1"/></parameter>
<parameter name="snmpget_path"/><parameter name="password"/></parameters>
<actions><action name="on"/><action name="off"/><action name="status"/></actions></resource-agent>
END
exit ;; esac
"""
# An outlet whose state is the file `off`.
SWITCH = """case "$input" in *action=on*) rm -f off ;;
*action=off*) [ -e off ] && echo 'Success: Already OFF' && exit; touch off; %s ;;
*) [ -e off ] && echo 'Status: OFF' && exit 2; echo 'Status: ON' ;; esac"""


def wait_for(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def has_ended(pid_file):
    try:
        stat = pathlib.Path("/proc", pid_file.read_text().strip(), "stat").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return True
    return stat.rsplit(") ", 1)[1][0] in "ZX"


class Base(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="fence-agents-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.config = self.folder / "wardom.toml"
        self.set_password(SECRET)

    def set_password(self, text):
        (self.folder / "password").write_text(text + "\n")
        (self.folder / "password").chmod(0o600)

    def write(self, agent, parameters="", outlets='["pdu:1"]', own="[]", timeout="60s"):
        self.config.write_text(CONFIG.format(
            agent=agent, parameters=parameters, folder=self.folder, self=socket.gethostname(),
            outlets=outlets, own=own, timeout=timeout))

    def own_agent(self, body, name="fence_own"):
        path = self.folder / name
        path.write_text(AGENT + body + "\n")
        path.chmod(0o700)
        return path

    def finish(self, argv, stdin=""):
        done = subprocess.run(argv, input=stdin, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, timeout=200, check=False)
        self.assertNotIn(SECRET, done.stdout)
        return done

    def check(self):
        return self.finish([WARDOMCTL, "config", "check", self.config])

    def confirm(self):
        done = self.finish([WARDOMCTL, "host", "confirm-outlets", "victim", "--config", self.config,
                            "--yes-i-traced-the-cables", "--json"])
        self.assertEqual(done.returncode, 0, done.stdout)
        return json.loads(done.stdout)

    def fence(self, action, seconds=120):
        return self.finish([FENCE_WARDOM], f"action={action}\nplug=victim\nconfig={self.config}\n"
                           f"socket={self.folder}/none.sock\npower_timeout={seconds}\n")

    def expect(self, done, code, *words):
        self.assertEqual(done.returncode, code, done.stdout)
        for word in words:
            self.assertIn(word, done.stdout)


class Configuration(Base):
    def test_faults_of_the_file_are_named(self):
        agent = self.own_agent("")
        for given, words in (
                ({"parameters": 'action = "reboot"'}, "would replace the action"),
                ({"parameters": "port = 3"}, "ipport"),
                ({"parameters": "missing-as-off = true"}, "makes a wrong outlet read off"),
                ({"parameters": "quiet = true"}, "hides the agent's errors"),
                ({"parameters": "network_fencing = true"}, "not the power"),
                ({"parameters": f'community = "{SECRET}"'}, "is a secret"),
                ({"parameters": "ssl_insecure = 0"}, "write true or false"),
                ({"parameters": 'ssl_insecure = "false"'}, "write true or false"),
                ({"parameters": "lanplus = false"}, "is always set"),
                ({"parameters": 'snmpget_path = "/nonexistent"'}, "install that program"),
                ({"agent": "fence_crosslink"}, "reads no power state"),
                ({"agent": "fence_heuristics_ping"}, "reads no power state"),
                ({"parameters": "verbose = 1"}, "log its password"),
                ({"parameters": f'passwd = "{SECRET}"'}, "is a secret"),
                ({"parameters": r'ip = "a\naction=off"'}, "without control characters"),
                ({"parameters": r'"ip\naction" = "off"'}, "is no parameter's name"),
                ({"outlets": r'["pdu:1\raction=off"]'}, "give one plug"),
                ({"outlets": '["pdu:1,2"]'}, "give one plug"),
                ({"outlets": '["pud:1"]'}, "no [[power_device]]"),
                ({"outlets": '["pdu"]'}, "needs a plug"),
                ({"outlets": "[[]]"}, "a set of 0 outlets"),
                ({"outlets": '["pdu:1", ["pdu:2"]]'}, "has a list in it"),
                ({"own": '["pdu:01"]'}, "is already an outlet of host"),
                ({"timeout": "1ms"}, "from 1s to 2m"),
                ({"agent": "fence_nonesuch"}, "install the package fence-agents (it feeds victim)"),
                ({"agent": "../bin/true"}, "give a fence agent's name"),
                ({"agent": "/bin/true"}, "prints no metadata"),
                ({"agent": "fence_wardom"}, "reads no power state")):
            with self.subTest(given):
                self.write(**{"agent": agent, **given})
                self.expect(self.check(), 2, words)

    @unittest.skipUnless(shutil.which("fence_netio", path="/usr/sbin"), "needs fence-agents")
    def test_parameters_are_held_against_the_agents_metadata(self):
        self.write("fence_netio", 'ipaddr = "127.0.0.1", usernme = "admin"')
        done = self.check()
        self.expect(done, 2, "did you mean `username`", "lacks `username`")
        self.assertNotIn("lacks `ip`", done.stdout)
        self.write("fence_brocade", 'ip = "127.0.0.1", username = "admin"')
        self.expect(self.check(), 2, "not off its power")

    def test_a_word_holds_until_the_configuration_changes(self):
        self.write(self.own_agent(""), outlets='["pdu:1", "pdu:2"]')
        self.expect(self.check(), 0, "pdu:1 + pdu:2 are not confirmed", "test-outlets victim")
        self.expect(self.finish([WARDOMCTL, "host", "confirm-outlets", "victim", "--config",
                                 self.config]), 3, "no terminal")
        self.assertTrue(self.confirm()["file_changed"])
        self.assertFalse(self.confirm()["file_changed"])
        self.set_password("another")
        self.assertNotIn("not confirmed", self.check().stdout)
        confirmed = self.config.read_text()
        for old, new in (('"pdu:2"', '"pdu:3"'), (', "pdu:2"', ""), ("id = 2", "id = 3"),
                         ('"60s"', '"50s"'), ("/fence_own", "/./fence_own")):
            with self.subTest(new):
                self.config.write_text(confirmed.replace(old, new))
                self.expect(self.check(), 0, "not confirmed")


class Protocol(Base):
    def status_by(self, body, timeout="60s"):
        self.write(self.own_agent(body), timeout=timeout)
        self.confirm()
        return self.fence("status")

    def test_only_exit_code_and_text_together_are_a_state(self):
        for body, code in (("echo 'Status: ON'", ON),
                           ("echo 'Status: OFF'; exit 2", OFF),
                           ("echo 'usage: fence_own'; exit 2", UNKNOWN),
                           ("exit 2", UNKNOWN),
                           ("exit 0", UNKNOWN),
                           ("echo 'Status: OFF'", UNKNOWN),
                           ("echo 'Status: OFF'; exit 1", UNKNOWN),
                           ("echo 'Status: OFF'; echo 'Status: ON'; exit 2", UNKNOWN),
                           ("echo 'ERROR: no login' >&2; echo 'Status: OFF'; exit 2", UNKNOWN),
                           ("echo 'Status: OFF'; kill -9 $$", UNKNOWN),
                           ("echo 'Status: OFF'; head -c 1000000 /dev/zero; exit 2", UNKNOWN)):
            with self.subTest(body):
                done = self.status_by(body)
                self.expect(done, code, *(["victim", "pdu:1", "fence_own"] * (code == UNKNOWN)))

    def test_the_secret_comes_on_standard_input_and_is_never_shown(self):
        done = self.status_by('echo "$input" > input; (echo "$@"; env) > elsewhere\n'
                              "echo Failed: $input s3cr%2Fet; exit 1")
        self.expect(done, UNKNOWN, "password=*** plug=1 action=status ***")
        self.assertEqual((self.folder / "input").read_text(),
                         f"password={SECRET}\nplug=1\naction=status\n")
        self.assertNotIn(SECRET, (self.folder / "elsewhere").read_text())

    def test_an_agent_that_hangs_is_killed_with_its_children(self):
        done = self.status_by("sleep 600 & echo $! > child; yes", timeout="3s")
        self.expect(done, UNKNOWN, "did not end within 3s")
        wait_for(lambda: has_ended(self.folder / "child"))

    def test_an_agent_does_not_outlive_its_caller(self):
        self.write(self.own_agent("echo $$ > new; mv new agent; exec sleep 100"), timeout="2m")
        self.confirm()
        with subprocess.Popen([FENCE_WARDOM, "--action=status", "--plug=victim",
                               "--power-timeout=300", f"--config={self.config}"]) as caller:
            try:
                wait_for((self.folder / "agent").exists)
            finally:
                caller.kill()
        wait_for(lambda: has_ended(self.folder / "agent"))

    def test_a_secret_in_a_shell_command_is_not_shown(self):
        self.set_password("left'right")
        done = self.status_by("cat <<'END'\nFailed: -c 'left'\\''right' 'left\\'right'\nEND\n"
                              "exit 1")
        self.expect(done, UNKNOWN, "-c '***' '***'")

    def test_a_false_flag_is_not_sent(self):
        self.write(self.own_agent('echo "$input" > input'), "ssl_insecure = false, ssh = true")
        self.confirm()
        self.fence("status")
        self.assertEqual((self.folder / "input").read_text(),
                         f"ssh=1\npassword={SECRET}\nplug=1\naction=status\n")

    def test_a_machine_that_may_be_suspended_is_off_only_by_our_own_power_off(self):
        self.write(self.own_agent(SWITCH % "echo 'Success: Powered OFF'", "fence_virsh"))
        self.confirm()
        self.expect(self.fence("off"), 0, "is fenced")
        self.expect(self.fence("status"), UNKNOWN, "suspended")
        (self.folder / "off").unlink()
        # It is suspended between the reading and the power-off.
        self.own_agent(SWITCH % "echo 'Success: Already OFF'", "fence_virsh")
        self.expect(self.fence("off", seconds=12), 1, "is not fenced")
        self.assertTrue((self.folder / "off").exists())

    def test_a_retry_counts_on_a_recent_reading_on(self):
        self.write(self.own_agent(SWITCH % "true"))
        self.confirm()
        self.expect(self.fence("off"), 0)
        self.expect(self.fence("off"), 0, "is fenced")
        (record,) = self.folder.glob("fence-outlets-on-*")
        os.utime(record, (time.time() - 301,) * 2)
        self.expect(self.fence("off"), 1, "only after all have read on")

    def test_outlets_that_have_not_read_on_fence_nobody(self):
        self.expect(self.status_by("echo 'Status: OFF'; exit 2"), OFF)
        self.expect(self.fence("off"), 1, "only after all have read on")

    def test_a_power_off_that_is_only_acknowledged_fences_nobody(self):
        self.expect(self.status_by("echo 'Status: ON'"), ON)
        self.expect(self.fence("off", seconds=12), 1, "is not fenced")

    def test_unconfirmed_outlets_are_not_touched(self):
        self.write(self.own_agent("touch ran; echo 'Status: ON'"))
        self.expect(self.fence("off"), 1, "not confirmed")
        self.assertFalse((self.folder / "ran").exists())


class OffTest(Base):
    def off_test(self, stops, agent=SWITCH % "true", confirmed=False):
        """`stops`: the signs of life that end with the power, as wardomd would report them."""
        def host(name):
            def gone(sign):
                return (name, sign) in stops and (self.folder / "off").exists()

            links = {"mgmt": "down" if gone("links") else "up", "storage": "down"}
            return released_result("host-show", name=name, state="alive", links=links,
                                   disk="silent" if gone("disk") else "ok")

        class Status(socketserver.StreamRequestHandler):
            def handle(self):
                self.rfile.readline()
                result = released_result("status", hosts=[host("victim"), host("other")], guests=[])
                self.wfile.write(json.dumps({"ok": True, "result": result}).encode() + b"\n")

        daemon = socketserver.UnixStreamServer(str(self.folder / "sock"), Status)
        threading.Thread(target=daemon.serve_forever, daemon=True).start()
        self.addCleanup(daemon.server_close)
        self.addCleanup(daemon.shutdown)
        self.write(self.own_agent(agent))
        if confirmed:
            self.confirm()
        return self.finish([WARDOMCTL, "--socket", self.folder / "sock", "host", "test-outlets",
                            "victim", "--config", self.config, "--yes-cut-the-power"])

    def test_outlets_that_feed_only_a_switch_fail(self):
        self.expect(self.off_test({("victim", "links")}), 1, "went on running")

    def test_outlets_that_stop_another_hosts_disk_heartbeat_fail(self):
        stops = {("victim", "links"), ("victim", "disk"), ("other", "disk")}
        self.expect(self.off_test(stops), 1, "other fell silent")

    def test_a_confirmation_that_is_disproved_is_to_be_removed(self):
        stops = {("victim", "links"), ("victim", "disk"), ("other", "disk")}
        self.expect(self.off_test(stops, confirmed=True), 1, "remove their [[confirmed_outlets]]")

    def test_outlets_that_cannot_be_read_keep_their_confirmation(self):
        done = self.off_test(set(), "echo 'login refused' >&2; exit 1", confirmed=True)
        self.expect(done, 1, "were not tested", "nothing was switched", "secret_files")
        self.assertNotIn("confirmed_outlets", done.stdout)


@unittest.skipUnless(shutil.which("fence_netio", path="/usr/sbin") and shutil.which("telnet"),
                     "needs fence-agents and telnet")
class Netio(Base):
    def setUp(self):
        super().setUp()
        self.outlets = {plug: self.folder / f"outlet-{plug}" for plug in "123"}
        for outlet in self.outlets.values():
            pdu_service.put(outlet, "1")
        pdu = pdu_service.Pdu(("127.0.0.1", 0), ("admin", SECRET), self.outlets,
                              lambda plug, on: pdu_service.put(self.outlets[plug], str(int(on))))
        threading.Thread(target=pdu.serve_forever, daemon=True).start()
        self.addCleanup(pdu.server_close)
        self.addCleanup(pdu.shutdown)
        self.parameters = f'ip = "127.0.0.1", ipport = {pdu.server_address[1]}, username = "admin"'

    def states(self):
        return [pdu_service.is_on(outlet) for outlet in self.outlets.values()]

    def test_both_outlets_go_off_and_on_and_no_other(self):
        self.write("fence_netio", self.parameters + ", shell_timeout = 30", '["pdu:1", "pdu:2"]')
        self.confirm()
        self.expect(self.fence("off"), 0, "victim is fenced")
        self.assertEqual(self.states(), [False, False, True])
        self.expect(self.fence("on"), 0)
        self.assertEqual(self.states(), [True, True, True])

    def test_a_wrong_password_is_unknown(self):
        self.write("fence_netio", self.parameters)
        self.confirm()
        pdu_service.put(self.outlets["1"], "0")
        self.set_password("wrong")
        self.expect(self.fence("status"), UNKNOWN, "pdu:1", "Unable to connect/login")


if __name__ == "__main__":
    unittest.main()
