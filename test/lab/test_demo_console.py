"""`scripts/demo --console`, as a person at a terminal and as a script use it."""

from __future__ import annotations

import base64
import contextlib
import http.client
import os
import pty
import re
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from scenario_support import LAB, REPOSITORY, ROOT, Cluster, eventually, slow

from labkit import console, down

START_LIMIT_S = 240.0
END_LIMIT_S = 60.0


@unittest.skipUnless(ROOT, "needs root")
class DemoConsole(unittest.TestCase):
    def start(self, stdin: int) -> None:
        """With what is built: a build would change the package under the other labs."""
        built = {"WARDOM_BIN": str(REPOSITORY / "build/release/bin"),
                 "WARDOM_CONSOLE": str(console.BUILT)}
        self.output = Path(self.enterContext(tempfile.NamedTemporaryFile()).name)
        with self.output.open("wb") as output:
            self.demo = subprocess.Popen([REPOSITORY / "scripts/demo", "--console"], stdin=stdin,
                                         stdout=output, stderr=output, env={**built, **os.environ})
        self.cluster = Cluster(f"demo{self.demo.pid}")
        self.addCleanup(subprocess.run, [LAB, "--name", self.cluster.name, "down"],
                        stdout=subprocess.DEVNULL, check=False)
        self.addCleanup(self.demo.wait)
        self.addCleanup(self.demo.kill)

    def await_output(self, text: str) -> str:
        eventually(f"the demo says {text!r}",
                   lambda: self.demo.poll() is not None or text in self.output.read_text(),
                   START_LIMIT_S, self.output.read_text)
        self.assertIn(text, self.output.read_text())
        return self.output.read_text()

    def assert_ends(self, code: int) -> None:
        self.assertEqual(self.demo.wait(END_LIMIT_S), code, self.output.read_text())
        self.assertEqual(down.remains(self.cluster.name), [])

    @staticmethod
    def log_in(address: str, password: str) -> int | None:
        """Cockpit's HTTP status, or None without an answer."""
        secret = base64.b64encode(f"operator1:{password}".encode()).decode()
        with contextlib.closing(http.client.HTTPConnection(address, timeout=60)) as connection:
            try:
                connection.request("GET", "/cockpit/login",
                                   headers={"Authorization": f"Basic {secret}"})
                return connection.getresponse().status
            except ConnectionError:
                return None

    def test_a_person_logs_in_cuts_a_host_brings_it_back_and_leaves(self) -> None:
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        self.start(terminal)
        said = self.await_output("demo> ")
        addresses = re.findall(r"http://(\S+)/wardom", said)
        password = re.search(r"password +(\S+)", said)[1]
        sockets = subprocess.run(["ss", "-Hltnp"], capture_output=True, text=True, check=True)
        self.assertCountEqual([line.split()[3] for line in sockets.stdout.splitlines()
                               if f"pid={self.demo.pid}," in line], addresses)
        self.assertEqual([address.split(":")[0] for address in addresses],
                         ["127.0.0.1", "127.0.0.2", "127.0.0.3"])
        self.assertEqual(self.log_in(addresses[0], "wrong"), 401)
        self.assertEqual(self.log_in(addresses[0], password), 200)
        self.assertEqual(self.cluster.timeline("n1")["host"], "n3")

        os.write(keyboard, b"cut n9\nfrobnicate \xff\n\ncut n2\n")
        said = self.await_output("n2 is dead")
        self.assertIn("`cut` takes one host of n1, n2, n3", said)
        self.assertIn("no such command 'frobnicate'", said)
        self.assertIsNone(self.log_in(addresses[1], password))
        os.write(keyboard, b"on n2\n")
        eventually("n2 serves the console", lambda: self.log_in(addresses[1], password) == 200,
                   END_LIMIT_S, self.output.read_text)
        os.write(keyboard, b"\x04")
        self.assert_ends(0)

    def test_ctrl_c_during_the_start_leaves_nothing(self) -> None:
        self.start(subprocess.DEVNULL)
        self.await_output("corosync, libvirtd and the state volume")
        self.demo.send_signal(signal.SIGINT)
        self.assert_ends(128 + signal.SIGINT)

    @slow
    def test_without_a_terminal_it_stays_until_sigterm(self) -> None:
        self.start(subprocess.DEVNULL)
        said = self.await_output("Up until")
        self.assertEqual(self.log_in(re.search(r"http://(\S+)/wardom", said)[1],
                                     re.search(r"password +(\S+)", said)[1]), 200)
        self.demo.terminate()
        self.assert_ends(128 + signal.SIGTERM)
