#!/usr/bin/python3
"""Services are restarted, and hosts boot, while the state volume is away.

Run as root: /usr/bin/python3 test/lab/test_scenarios_restart.py
"""

from __future__ import annotations

import unittest

from scenario_support import eventually, slow, storage
from test_scenarios_harm import COLD_START_S, DEFAULTS, LONGER_THAN_T_F_S, HarmCase

# T_F/4, and time for the grants.
UNTIL_GRANTS_S = 7.0


class KeepersInAStall(HarmCase):
    """The usual majority timeout would hide a lapse for minutes."""

    up_words = ("--ssh", "--hosts", "3", "--guests", "3", "--majority-timeout", "1", *DEFAULTS)
    begin, end = "pause", "resume"

    def test_they_are_restarted_and_killed(self) -> None:
        self.await_outage_limit("n2", None)
        self.cluster.lab("storage", *self.begin.split())
        self.cluster.must("n1", "systemctl", "restart", "wardom-keeper")
        self.quiet_watch(UNTIL_GRANTS_S)
        self.cluster.kill_service("n2", "keeper")
        self.cluster.must("n3", "systemctl", "stop", "wardomd", "wardom-keeper")
        self.cluster.must("n3", "systemctl", "start", "wardom-keeper", "wardomd")
        self.quiet_watch(UNTIL_GRANTS_S)
        self.cluster.kill_service("n1", "keeper")
        self.quiet_watch(LONGER_THAN_T_F_S)
        self.await_outage_limit("n3", None)
        self.cluster.lab("storage", *self.end.split())
        eventually("all hosts have read the volume again", lambda: all(
            self.cluster.status(host)["volume_read"] for host in self.cluster.host_names),
            COLD_START_S, self.cluster.picture)
        self.await_decider()
        self.assert_no_harm()


@slow
class KeepersUnderErrors(KeepersInAStall):
    begin, end = "error on", "error off"


@slow
class OtherHostBoots(HarmCase):
    up_words = ("--ssh", "--hosts", "2", "--guests", "2", *DEFAULTS)

    def test_it_is_off_then_has_power_and_then_a_daemon(self) -> None:
        self.await_outage_limit("n2", None)
        self.cluster.ask_manager("n1", "not-at-boot", "wardomd")
        storage.control(self.cluster.record, "pause")
        self.cluster.lab("cut", "n1")
        self.quiet_watch(UNTIL_GRANTS_S)
        self.cluster.must("n2", "systemctl", "restart", "wardomd")
        self.quiet_watch(LONGER_THAN_T_F_S)
        self.assert_no_reset()
        self.await_outage_limit("n2", None)

        self.cluster.lab("power", "n1", "on")
        self.quiet_watch(LONGER_THAN_T_F_S)
        self.await_outage_limit("n2", 600_000)
        self.assertIn("killed in at most", self.await_problem("n2", "volume-outage")["what"])
        self.cluster.ask_manager("n1", "start", "wardomd")
        self.await_outage_limit("n2", None)

        storage.control(self.cluster.record, "resume")
        self.await_started_once(self.guests_of("n1"), ["n2"], COLD_START_S)
        self.assert_no_harm("n1")


if __name__ == "__main__":
    unittest.main()
