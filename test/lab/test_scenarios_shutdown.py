#!/usr/bin/python3
"""`wardomctl domain shutdown`, as a UPS calls it.

Run as root: /usr/bin/python3 test/lab/test_scenarios_shutdown.py
"""

from __future__ import annotations

import unittest

from admin_support import AdminCase
from scenario_support import eventually, slow

# The lab's guests ignore their power button, so each is killed at nine tenths of this.
SHUTDOWN = ("domain", "shutdown", "--yes", "--deadline", "20s")


@slow
class Shutdown(AdminCase):
    def test_all_goes_down_in_order_and_comes_back_with_the_power(self) -> None:
        cluster = self.cluster
        self.ctl("n1", "guest", "set", "g1", "--after", "g2")
        self.ctl("n1", "guest", "stop", "g3", "--force")
        self.assertEqual(cluster.ctl("n2", *SHUTDOWN, "--dry-run")["guests"], [["g1"], ["g2"]])
        self.assert_untouched(["g1", "g2"])
        self.ctl("n2", *SHUTDOWN)
        eventually("all hosts are off", lambda: not any(map(cluster.is_powered, cluster.host_names)))
        self.assertEqual(cluster.events(self.began_ms, "watchdog resets"), [])
        self.assertEqual(cluster.starts(self.began_ms), [])
        cluster.heal()
        self.await_started_once(["g1", "g2"], [], 90.0)
        self.assertLess(self.starts_of("g2", 1), self.starts_of("g1", 1))
        self.assertEqual(self.where()["g3"], [])
        self.assertNotIn("host-dead", self.reports())

    def test_guests_start_again_when_the_power_never_fails(self) -> None:
        self.ctl("n1", *SHUTDOWN, "--guests-only")
        self.assertFalse(any(self.where().values()))
        self.await_problem("n2", "shut down by", "wardomctl arm")
        self.quiet_watch(3.0)
        self.ctl("n3", "arm")
        self.await_started_once(self.before, [])


if __name__ == "__main__":
    unittest.main()
