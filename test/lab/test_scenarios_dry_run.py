#!/usr/bin/python3
"""The check before a migration: what a dry run says, which target is chosen, what is refused.

Run as root: /usr/bin/python3 test/lab/test_scenarios_dry_run.py
"""

from __future__ import annotations

import json
import unittest

from scenario_support import ScenarioCase, eventually, matching, slow

LIMIT_S = 60.0


class DryRunCase(ScenarioCase):
    asked = "n3"

    def plan(self, *words: str) -> dict:
        """The exit code says whether it is possible."""
        done = self.cluster.run(self.asked, "wardomctl", "guest", "migrate", "g1", *words,
                                "--dry-run", "--json")
        self.assertTrue(done.stdout, done.stderr)
        plan = json.loads(done.stdout)
        self.assertEqual(done.returncode == 0, plan["possible"], done.stdout + done.stderr)
        return plan

    def await_targets(self, *targets: str) -> dict:
        def listed() -> dict | None:
            plan = self.plan()
            return plan if sorted(plan["targets"]) == list(targets) else None
        return eventually(f"g1 could go to {targets}", listed, LIMIT_S, self.plan)

    def assert_refused(self, target: str, finding: str, remedy: str) -> None:
        eventually(f"{target} is refused with {finding}",
                   lambda: finding in [one["id"] for one in self.plan(target)["refusals"]],
                   LIMIT_S, lambda: self.plan(target))
        done = self.cluster.run(self.asked, "wardomctl", "guest", "migrate", "g1", target)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn(remedy, done.stderr)

    def stuck(self, asked: str) -> list[dict]:
        return matching(self.cluster.status(asked)["notes"], "guest-could-not-migrate")


class DryRun(DryRunCase):
    up_words = ("--hosts", "3", "--guests", "2", "--profile", "fast")

    def test_the_planner_chooses_and_a_dry_run_changes_nothing(self) -> None:
        qemu = self.cluster.must("n1", "cat", "/run/libvirt/qemu/g1.pid")
        self.cluster.ctl("n1", "guest", "set", "g1", "--prefer", "n3")
        plan = self.await_targets("n2", "n3")
        self.assertEqual((plan["from"], plan["to"], plan["mode"], plan["link"], plan["encrypted"]),
                         ("n1", "n3", "pre-copy", "storage", False))
        self.assertGreater(plan["estimate_s"], 0)
        self.assertIn("guest g1 can migrate from n1 to n2\n  time ", self.cluster.must(
            "n2", "wardomctl", "guest", "migrate", "g1", "n2", "--dry-run"))
        self.assertEqual(self.cluster.must("n1", "cat", "/run/libvirt/qemu/g1.pid"), qemu)
        self.assertEqual(self.cluster.defined("n3"), [])
        self.assertEqual(self.cluster.ctl("n2", "guest", "migrate", "g1")["to"], "n3")
        self.cluster.ctl("n1", "guest", "set", "g1", "--prefer", "none")
        self.cluster.ctl("n2", "guest", "migrate", "g1", "n1")

    def test_unfit_targets_are_refused_and_status_names_the_guest(self) -> None:
        for guest in ("g1", "g2"):
            self.cluster.ctl("n1", "guest", "set", guest, "--apart", "pair")
        self.await_targets("n3")
        self.cluster.ctl("n1", "host", "maintenance", "on", "n3")
        self.assert_refused("n3", "target-maintenance", "host maintenance off n3")
        self.assertEqual({one["host"]: one["id"] for one in self.await_targets()["excluded"]},
                         {"n2": "apart", "n3": "target-maintenance"})
        note = eventually("n2 names g1", lambda: next(
            (note for note in self.stuck("n2") if note["where"] == "g1"), None), LIMIT_S)
        self.assertRegex(note["what"], "from n1 would be refused now: .*; n3 is in maintenance")
        self.assertNotIn("maintenance off", note["do"])
        self.assertFalse(self.cluster.find_problems("n2", "guest-could-not-migrate"))
        self.cluster.ctl("n1", "host", "maintenance", "off", "n3")
        named = self.cluster.ctl("n1", "guest", "migrate", "g1", "n2")
        self.assertEqual(named["to"], "n2")
        self.assertIn("guest set g1 --apart none`", named["warning"])
        self.cluster.ctl("n2", "guest", "migrate", "g1", "n1")
        for guest in ("g1", "g2"):
            self.cluster.ctl("n1", "guest", "set", guest, "--apart", "none")
        self.cluster.ctl("n1", "guest", "set", "g1", "--post-copy", "off")
        self.assertEqual([one["id"] for one in self.plan("--mode", "post-copy")["refusals"]],
                         ["post-copy-not-allowed"])

    @slow
    def test_a_paused_guest_a_namesake_and_a_dead_host(self) -> None:
        self.asked = "n1"  # on n3 the name will be ambiguous
        self.cluster.must("n1", "virsh", "suspend", "g1")
        self.assertEqual(self.plan("n2")["refusals"], [])
        self.cluster.must("n1", "virsh", "resume", "g1")
        self.cluster.must("n3", "virsh", "define", "/dev/stdin", stdin=(
            "<domain type='qemu'><name>g1</name><memory>16384</memory>"
            "<os><type>hvm</type></os></domain>"))
        self.assert_refused("n3", "name", "rename or undefine")
        self.await_targets("n2")
        self.cluster.lab("cut", "n2")
        self.assert_refused("n2", "target-down", "wardomctl why n2")
        eventually("n3 names g1", lambda: self.stuck("n3"), LIMIT_S)
        self.cluster.must("n3", "virsh", "undefine", "g1")
        eventually("the note ends", lambda: not self.stuck("n3"), 2 * LIMIT_S)


@slow
class Estimate(DryRunCase):
    up_words = ("--hosts", "3", "--guests", "1", "--profile", "fast", "--guest-memory", "128",
                "--dirty", "0", "--storage-rate", "24")

    def test_a_migration_teaches_its_host_the_link(self) -> None:
        eventually("g1 has filled its memory", lambda: self.cluster.truth()["g1"]["counting"],
                   LIMIT_S)
        plan = self.await_targets("n2", "n3")
        self.assertNotEqual(plan["rate_source"], "migrations")
        self.assertGreater(plan["used_bytes"], 100 << 20)
        self.assertIsNotNone(plan["dirty_bytes_per_second"])
        for host in ("n2", "n1"):
            self.cluster.ctl("n3", "guest", "migrate", "g1", host)
        plan = self.await_targets("n2", "n3")
        self.assertEqual(plan["rate_source"], "migrations")
        self.assertLess(plan["bytes_per_second"], 32 << 20)
        self.assertGreater(plan["estimate_s"], 4)


if __name__ == "__main__":
    unittest.main()
