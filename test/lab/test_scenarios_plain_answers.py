#!/usr/bin/python3
"""What `status`, `why` and dry runs say is true, and begins with the answer.

Run as root: /usr/bin/python3 test/lab/test_scenarios_plain_answers.py
"""

from __future__ import annotations

import unittest

from admin_support import AdminCase
from chaos_silence import SilenceWatch
from scenario_support import ScenarioCase, eventually, slow

JARGON = r"grant|yielded|claimed|incarnation|T_F|L_late|lock version"


class SilentHost(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3")

    def said(self, *words):
        text = self.cluster.must("n1", "wardomctl", *words)
        self.assertNotRegex(text, JARGON)
        return text

    def test_its_guest_is_not_called_running_and_its_restart_is_foretold(self):
        self.cluster.lab("pull", "n2")
        self.await_problem("n1", "guest-down", "at the latest", where="g2")
        self.assertRegex(self.said("why", "g2"),
                         r"\Ag2 restarts( on n[13])? in \d+ s at the latest")
        self.assertRegex(self.said("status"), r"\ng2 +\S+ +(unconfirmed|lost) ")
        target = self.await_recovery("n2")["g2"]
        self.await_no_problem("n1", "guest-down")
        self.assertRegex(self.said("why", "g2"), rf"\Ag2 runs on {target}\n")
        self.assertRegex(self.said("why", "n2"),
                         rf"\An2 is dead.*\n.*\nrestarted: g2 on {target}\n")
        self.assertLess(len(self.said("why", "n2").splitlines()), 20)
        self.assertGreater(len(self.cluster.must("n1", "wardomctl", "why", "n2", "--verbose")),
                           len(self.said("why", "n2")))


@slow
class JustProtected(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3")

    def test_it_is_not_named_as_lost_without_protection(self):
        self.cluster.ctl("n2", "guest", "unprotect", "g2")
        self.quiet_watch(15.0)  # for the report of n2 to name it
        self.cluster.must("n2", "sh", "-ec", "wardomctl guest protect g2; pkill -STOP -x wardomd")
        self.cluster.lab("cut", "n2")
        self.await_started_once(["g2"], ["n1", "n3"], known_there=True)
        self.before["g2"] = self.cluster.truth()["g2"]
        self.quiet_watch(5.0)
        self.assertNotIn("not protected", self.cluster.must("n1", "wardomctl", "timeline"))


@slow
class NeverProvedDead(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3", "--no-watchdog")

    def test_its_guest_is_named_for_as_long_as_it_is_down(self):
        watch = SilenceWatch(self.cluster)
        watch.start()
        self.addCleanup(watch.end)
        self.cluster.lab("pull", "n2")
        eventually("the watcher has checked", lambda: watch.checks > 2 or watch.findings, 90.0)
        self.assertEqual(watch.findings, set())
        self.await_problem("n3", "guest-down", "`wardomctl host confirm-dead n2`", where="g2")


@slow
class Operations(AdminCase):
    def test_an_update_is_shown_on_the_other_hosts_with_what_it_causes(self):
        words = ("host", "update", "n2", "--reboot", "--run", "true")
        self.assertRegex(self.ctl("n1", *words, "--dry-run"),
                         r"(?s)\An2 can be updated.*runs g2 now.*run: true.*reboot it")
        update = self.start("n1", *words)
        seen = []
        while update.poll() is None:
            seen.append(self.cluster.status("n3"))
        self.ended(update)
        during = [status for status in seen
                  if any(one["host"] == "n2" for one in status["operations"])]
        self.assertTrue(during)
        for status in during:
            operation, = status["operations"]
            self.assertIn("on n1", operation["by"])
            for problem in status["problems"]:
                self.assertEqual((problem["operation"], problem["commands"]), (operation["id"], []),
                                 problem)
        self.assertIn("host-update", {one["operations"][0]["kind"] for one in during})
        self.assertTrue(any(status["problems"] for status in during))
        eventually("it has ended", lambda: not self.cluster.status("n3")["operations"])

    def test_one_whose_command_is_killed_ends(self):
        update = self.start("n1", "host", "update", "n2", "--before", "sleep 20", "--run", "true")
        eventually("n3 shows it", lambda: "ongoing  host update of n2" in self.ctl("n3", "status"))
        self.assertIn("on n1", self.ctl("n3", "host", "update", "--status", code=1))
        self.cluster.must("n1", "pkill", "-KILL", "-f", "wardomctl host update")
        update.communicate()
        eventually("it has ended", lambda: not self.cluster.status("n3")["operations"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
