#!/usr/bin/python3
"""The JSON answers of a whole cluster keep the keys and types of every release (test/released).

Run as root: /usr/bin/python3 test/lab/test_scenarios_released.py
"""

import sys
import unittest

from scenario_support import REPOSITORY, ScenarioCase, eventually

sys.path.append(str(REPOSITORY / "test" / "released"))

from compatibility import COMMANDS, RELEASES, lost_keys, samples


class ReleasedAnswers(ScenarioCase):
    maxDiff = None

    def test_every_answer_after_a_recovery(self):
        self.cluster.ctl("n1", "guest", "set", "g1", "--prefer", "n2", "--apart", "db")
        self.cluster.lab("cut", "n1")
        self.assert_timeline("n2", "n1", self.await_recovery("n1"))
        self.cluster.heal()
        eventually("all hosts are in the ring", lambda: all(
            host["in_ring"] for host in self.cluster.ctl("n2", "key", "status")["hosts"]))
        # As in the samples, every host has a lease: without a guest n1 would give its lease up.
        self.cluster.ctl("n3", "guest", "migrate", "g3", "n1")
        eventually("n2 has timed enough heartbeats",
                   lambda: self.cluster.status("n2")["volume_write_ms"] is not None)
        # `whatif` needs a guest on n2, so the migration of g2 away from it comes last.
        names = sorted(COMMANDS, key=lambda name: name == "guest-migrate")
        answers = {name: self.cluster.ctl("n2", *COMMANDS[name].split()) for name in names}
        self.assertTrue(RELEASES)
        self.assertEqual([f"{release.name}: {loss}" for release in RELEASES
                          for name, sample in samples(release).items()
                          for loss in lost_keys(sample, answers[name], name)], [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
