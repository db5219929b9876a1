#!/usr/bin/python3
"""Room for failures, and how guests are spread after an evacuation, a death and a cold start.

Run as root: /usr/bin/python3 test/lab/test_scenarios_admission.py
"""

from __future__ import annotations

import json
import unittest
from collections import Counter

from scenario_support import ScenarioCase, each, eventually, lab_hosts, slow

CONFIG = "/etc/wardom/wardom.toml"
WARNING = "wardomctl: warning: "


class Admission(ScenarioCase):
    """n1 refuses and n2 warns. All hosts of a lab have the same memory, so rules take the room."""

    up_words = ("--hosts", "3", "--guests", "3")

    def reset(self) -> None:
        """The class has one test."""

    def ask(self, host: str, *words: str, code: int = 0) -> tuple[str, str]:
        done = self.cluster.run(host, "wardomctl", *words)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout, done.stderr

    def warned(self, *words: str) -> str:
        out, err = self.ask("n2", *words, "--json")
        why = json.loads(out)["admission"]["why"]
        self.assertIn(WARNING + why, err)
        return why

    def await_tolerated(self, count: int) -> None:
        def shown(host: str) -> bool:
            return (self.cluster.status(host) or {}).get("tolerated") == count

        eventually(f"the domain tolerates {count}", lambda: shown("n1") and shown("n2"),
                   explain=self.cluster.picture)

    def test_commands_that_take_the_room_are_refused_or_warned_of(self) -> None:
        g1, g2, g3 = (self.guests_of(host)[0] for host in ("n1", "n2", "n3"))
        for host, word in (("n1", "refuse"), ("n2", "warn")):
            self.cluster.must(host, "sh", "-c", f"cat >> {CONFIG}",
                              stdin=f'[placement]\ntolerate = 1\nadmission = "{word}"\n')
            self.cluster.lab("service", host, "wardomd", "stop")
            self.cluster.lab("service", host, "wardomd", "start")
        eventually("all are alive", self.cluster.all_alive)
        self.await_decider()
        self.ask("n1", "guest", "set", g1, g2, g3, "--apart", "db")
        self.await_tolerated(0)
        self.await_problem("n1", "tolerance-lost", "0 hosts", "placement.tolerate is 1")
        self.assertIn("without n3, ", self.warned("host", "maintenance", "on", "n3", "--no-wait"))
        self.ask("n1", "host", "maintenance", "off", "n3")

        self.ask("n1", "guest", "stop", g3, "--force")
        self.ask("n1", "guest", "set", g3, "--apart", "none")
        self.await_tolerated(1)
        self.ask("n1", "guest", "unprotect", g1)
        _, err = self.ask("n1", "guest", "protect", g1, "--apart", "db", "--avoid", "n3", code=3)
        self.assertIn("not all guests would find room if n1 died (placement.tolerate = 1)", err)
        self.assertEqual(self.ask("n1", "guest", "protect", g1, "--apart", "db")[1], "")

        self.ask("n1", "guest", "set", g3, "--apart", "db")
        self.assertIn("lower `tolerate`", self.ask("n1", "guest", "start", g3, code=3)[1])
        self.assertIn(f"with {g3} on n3, ", self.warned("guest", "start", g3))
        self.await_tolerated(0)

        self.ask("n1", "guest", "set", g3, "--apart", "none")
        self.ask("n1", "guest", "set", g1, "--avoid", "n2")
        self.await_tolerated(1)
        self.assertIn("if n1 died", self.warned("guest", "migrate", g2, "n3", "--dry-run"))
        self.assertIn("if n1 died", self.warned("guest", "migrate", g2, "n3"))
        self.await_tolerated(0)


class Spread(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "6")

    def reset(self) -> None:
        """The class has one test."""

    def await_counts(self, **counts: int) -> None:
        def reached() -> bool:
            truth = self.cluster.truth().values()
            return Counter(host for guest in truth for host in guest["running_on"]) == counts

        eventually(f"the hosts run {counts}", reached, 120, self.cluster.picture)

    @slow
    def test_after_a_maintenance_a_cold_start_and_a_death(self) -> None:
        self.cluster.must("n1", "wardomctl", "host", "maintenance", "on", "n2")
        self.await_counts(n1=3, n3=3)
        self.cluster.must("n1", "wardomctl", "host", "maintenance", "off", "n2")

        each(lambda host: self.cluster.lab("cut", host), self.cluster.host_names)
        record = self.cluster.record
        late = record.host("n2")
        (record.host_dir(late) / "power").write_text("1\n")  # and it stays in its firmware
        each(lambda host: self.cluster.lab("power", host, "on"), ["n1", "n3"])
        self.await_counts(n1=2, n3=2)
        self.await_problem("n1", "guest-waits", "placement.cold_start_wait")
        lab_hosts.boot(record, late)
        self.await_counts(n1=2, n2=2, n3=2)

        self.cluster.lab("cut", "n2")
        self.await_counts(n1=3, n3=3)


if __name__ == "__main__":
    unittest.main(verbosity=2)
