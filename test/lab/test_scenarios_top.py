#!/usr/bin/python3
"""`wardomctl top` in a real terminal, which is tmux's.

Run as root: /usr/bin/python3 test/lab/test_scenarios_top.py
"""

from __future__ import annotations

import re
import subprocess
import tempfile
import unittest

from scenario_support import LAB, ScenarioCase, eventually


class Top(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "2", "--profile", "fast")

    def tmux(self, *words: str) -> str:
        command = ["tmux", "-u", "-f", "/dev/null", "-S", f"{self.folder}/tmux", *words]
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout

    def screen(self) -> str:
        return self.tmux("capture-pane", "-p")

    def shows(self, pattern: str, but_not: str = "(?!)") -> None:
        def does() -> bool:
            screen = self.screen()
            return bool(re.search(pattern, screen, re.M)) and not re.search(but_not, screen, re.M)

        eventually(f"the screen shows {pattern}", does, explain=self.screen)

    def test_it_follows_a_power_cut_and_shows_nothing_old(self) -> None:
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        top = f"{LAB} --name {self.cluster.name} exec n3 env TERM=screen wardomctl top"
        self.tmux("new-session", "-d", "-x", "80", "-y", "24", f"{top}; echo ended $?; cat")
        self.addCleanup(self.tmux, "kill-server")
        self.shows("3 of 3 hosts alive, 2 of 2 guests running")
        self.shows(r"^n1 +alive +up +up +ok .* \d+% +\d+% +1$")

        self.cluster.lab("cut", "n1")
        self.await_recovery("n1")
        self.tmux("send-keys", "h")
        self.shows(r"^HOST .*\nn1 +dead +down +down", but_not="^GUEST")
        self.tmux("send-keys", "p")
        self.shows(r"^(warning|critical) +n1: dead(.*\n)+ +do  \w", but_not="^HOST")
        self.tmux("send-keys", "g", "/", "G", "1", "Enter")
        self.shows(r"^g1 +n[23] +running", but_not="^g2")
        self.tmux("send-keys", "Escape")
        self.shows("^g2")

        self.tmux("send-keys", "a")
        self.tmux("resize-window", "-x", "50", "-y", "8")
        self.shows(r"^\d+ more", but_not="^g2")
        self.tmux("send-keys", "End")
        self.shows("^g2", but_not=r"^\d+ more")
        self.tmux("resize-window", "-x", "80", "-y", "24")

        self.cluster.lab("service", "n3", "wardomd", "stop")
        self.shows("^Nothing is known since", but_not="running|alive")
        self.cluster.lab("service", "n3", "wardomd", "start")
        self.shows("2 of 2 guests running")
        self.tmux("send-keys", "q")
        self.shows("^ended 0", but_not="q quit")


if __name__ == "__main__":
    unittest.main()
