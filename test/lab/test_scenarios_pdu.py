#!/usr/bin/python3
"""Hosts with an outlet on each of two PDUs, which Debian's fence_netio drives.

Run as root: /usr/bin/python3 test/lab/test_scenarios_pdu.py
"""

from __future__ import annotations

import json
import unittest

from scenario_support import ScenarioCase, eventually, slow

# Longer than power_off_after and a few runs of the agent.
NO_PROOF_WATCH_S = 8.0
CONFIG = "/etc/wardom/wardom.toml"


class PduCase(ScenarioCase):
    # Without a watchdog there is no lease, so only a power device can prove a host dead.
    up_words = ("--hosts", "3", "--guests", "3", "--pdu", "--no-watchdog")

    def setUp(self) -> None:
        super().setUp()
        self.decider = self.await_decider()
        self.victim = self.cluster.others(self.decider)[-1]

    def reset(self) -> None:
        for host in self.cluster.host_names:
            self.cluster.lab("pdu", host, "up")
            self.cluster.lab("pdu", host, "on")
        super().reset()

    def outlets(self, host: str) -> list[str]:
        said = json.loads(self.cluster.lab("pdu", host, "status", "--json"))
        return list(said["outlets"].values())

    def assert_recovered_at_the_outlets(self, victim: str, fenced: bool = False) -> None:
        eventually("its outlets are off", lambda: self.outlets(victim) == ["off", "off"])
        where = self.await_recovery(victim)
        line = self.assert_timeline(self.cluster.others(victim)[0], victim, where, "power-off")
        plug = victim.removeprefix("n")
        self.assertIn(f"outlets pdu-a:{plug} + pdu-b:{plug} read off", json.dumps(line))
        for other in self.cluster.others(victim):
            self.assertEqual(self.outlets(other), ["on", "on"])
            self.assertNotIn("pdu-secret", self.cluster.log_path(other, "wardomd").read_text())
        if fenced:
            self.assertEqual(self.outlets(victim), ["off", "off"])
        else:
            eventually("its outlets are on again", lambda: self.outlets(victim) == ["on", "on"])

    def hang_without_bmc(self) -> None:
        self.cluster.lab("bmc", self.victim, "down")
        self.cluster.lab("hang", self.victim)
        self.await_state(self.victim, "suspect", self.decider)

    def assert_no_proof_comes(self) -> None:
        self.quiet_watch(NO_PROOF_WATCH_S, also=self.assert_nobody_dead)
        self.assertTrue(self.cluster.is_powered(self.victim))


class Pdu(PduCase):
    def test_pulled_cord(self) -> None:
        # Not the other test's victim: a second power-off within an hour is final.
        victim = self.cluster.others(self.decider)[0]
        self.cluster.lab("pull", victim)
        self.assert_recovered_at_the_outlets(victim)

    def test_hang_with_a_dead_bmc(self) -> None:
        self.cluster.lab("bmc", self.victim, "down")
        self.cluster.lab("hang", self.victim)
        self.assert_recovered_at_the_outlets(self.victim)


@slow
class PduDecider(PduCase):
    def test_pulled_cord_of_the_decider(self) -> None:
        self.cluster.lab("pull", self.decider)
        self.assert_recovered_at_the_outlets(self.decider)

    def test_fence_wardom_with_a_dead_bmc(self) -> None:
        self.cluster.lab("bmc", self.victim, "down")
        self.cluster.must(self.decider, "fence_wardom", "--action=off", f"--plug={self.victim}")
        self.assertFalse(self.cluster.is_powered(self.victim))
        self.assert_recovered_at_the_outlets(self.victim, fenced=True)
        self.cluster.must(self.decider, "fence_wardom", "--action=on", f"--plug={self.victim}")
        self.assertTrue(self.cluster.is_powered(self.victim))

    def test_a_living_bmc_comes_first(self) -> None:
        self.cluster.lab("cut", self.victim)
        self.await_recovery(self.victim)
        self.assertEqual(self.outlets(self.victim), ["on", "on"])


@slow
class PduFaults(PduCase):
    def test_a_pdu_that_hangs_proves_nothing(self) -> None:
        self.cluster.lab("pdu", self.victim, "hang", "--only", "b")
        self.await_problem(self.decider, "outlets-unreadable", self.victim, ": pdu-b:",
                           "fence_netio")
        self.hang_without_bmc()
        self.assert_no_proof_comes()
        self.cluster.lab("resume", self.victim)

    def test_one_outlet_of_two_off_proves_nothing(self) -> None:
        self.cluster.lab("pdu", self.victim, "stuck", "--only", "b")
        self.hang_without_bmc()
        eventually("one outlet is off", lambda: self.outlets(self.victim) == ["off", "on"],
                   explain=self.cluster.picture)
        self.assert_no_proof_comes()
        self.cluster.lab("resume", self.victim)


@slow
class PduLies(PduCase):
    def test_pdus_that_lie_prove_nothing(self) -> None:
        self.cluster.lab("pdu", self.victim, "lie")
        self.await_problem(self.decider, "bmc-distrusted", self.victim, "pdu-a:")
        self.hang_without_bmc()
        self.assert_no_proof_comes()


@slow
class OnlyOutlets(PduCase):
    up_words = (*PduCase.up_words, "--no-bmc")

    def reset(self) -> None:
        """No test follows."""

    def test_a_power_cycle(self) -> None:
        self.assertIn("its outlets were told", self.cluster.must(
            self.decider, "wardomctl", "host", "power", "cycle", self.victim, "--force"))
        self.await_state(self.victim, "alive", self.decider)


class OffTestCase(PduCase):
    def off_test(self, host: str, config: str = CONFIG):
        return self.cluster.run(self.decider, "wardomctl", "host", "test-outlets", host, "--config",
                                config, "--yes-cut-the-power")

    def changed_config(self, *edits: str) -> str:
        changed = self.cluster.must(self.decider, "sed", ";".join(edits), CONFIG)
        self.cluster.must(self.decider, "tee", "/tmp/changed", stdin=changed)
        return "/tmp/changed"

    def await_all_alive(self) -> None:
        def all_run() -> bool:
            statuses = map(self.cluster.status, self.cluster.host_names)
            return all(status and all(host["state"] in ("alive", "maintenance")
                                      for host in status["hosts"]) for status in statuses)

        eventually("all hosts run", all_run, explain=self.cluster.picture)


@slow
class OffTest(OffTestCase):
    up_words = ("--hosts", "3", "--guests", "3", "--pdu", "unconfirmed", "--no-watchdog")

    def test_outlets_act_only_after_they_have_passed(self) -> None:
        victim, cluster = self.victim, self.cluster
        for host in cluster.host_names:
            self.await_problem(host, "outlets-unconfirmed", f"test-outlets {victim}")
        self.hang_without_bmc()
        self.assert_no_proof_comes()
        self.assertEqual(self.outlets(victim), ["on", "on"])
        cluster.heal()

        refused = self.off_test(victim)
        self.assertEqual((refused.returncode, "maintenance on" in refused.stderr), (3, True))
        self.assertEqual(self.off_test(self.decider).returncode, 3)
        cluster.must(self.decider, "wardomctl", "host", "maintenance", "on", victim)
        plug = victim.removeprefix("n")
        half = self.off_test(victim, self.changed_config(f's/, "pdu-b:{plug}"//'))
        self.assertIn("went on running", half.stderr)
        self.assertEqual(self.outlets(victim), ["on", "on"])
        passed = self.off_test(victim)
        self.assertEqual(passed.returncode, 0, passed.stderr)
        self.await_all_alive()

        text = cluster.must(self.decider, "cat", CONFIG)
        for host in cluster.host_names:
            cluster.must(host, "tee", CONFIG, stdin=text)
            cluster.lab("service", host, "wardomd", "stop")
            cluster.lab("service", host, "wardomd", "start")
            self.await_all_alive()
        self.await_decider()
        self.assertEqual(cluster.find_problems(victim, "outlets-unconfirmed", where=victim), [])
        cluster.must(victim, "wardomctl", "host", "maintenance", "off", victim)
        eventually("all hosts alive", cluster.all_alive, explain=cluster.picture)
        cluster.lab("bmc", victim, "down")
        cluster.must(cluster.others(victim)[0], "fence_wardom", "--action=off", f"--plug={victim}")
        self.assertEqual(self.outlets(victim), ["off", "off"])


@slow
class WrongOutlets(OffTestCase):
    up_words = ("--hosts", "3", "--guests", "0", "--pdu", "unconfirmed", "--no-bmc")

    def reset(self) -> None:
        """There is no BMC to heal."""
        self.await_all_alive()

    def test_outlets_of_another_host_fail_the_test(self) -> None:
        named, hit = self.cluster.others(self.decider)
        one, other = named.removeprefix("n"), hit.removeprefix("n")
        swapped = self.changed_config(f's/:{one}"/:x"/g', f's/:{other}"/:{one}"/g',
                                      f's/:x"/:{other}"/g')
        failed = self.off_test(named, swapped)
        self.assertEqual(failed.returncode, 1)
        self.assertIn(f"{hit} fell silent", failed.stderr)
        self.assertEqual(self.outlets(hit), ["on", "on"])
        self.assertNotIn("confirmed_outlets", self.cluster.must(self.decider, "cat", swapped))


if __name__ == "__main__":
    unittest.main()
