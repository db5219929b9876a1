#!/usr/bin/python3
"""A guest of which several hosts have a copy: none starts on an old answer, and no command has one
killed or undefined without naming it.

Run as root: /usr/bin/python3 test/lab/test_scenarios_copies.py
"""

from __future__ import annotations

import re
import unittest

from migration_support import add_overlay
from scenario_support import GUEST_XML, eventually, lab_hosts, slow
from test_scenarios_data_safety import SlipCase
from test_scenarios_membership import ADD, RING

PROTECT = ("wardomctl", "guest", "protect", "g1")


class CopiesCase(SlipCase):
    def g1_xml(self, *without: str, name: str = "g1") -> str:
        xml = self.cluster.must("n1", "cat", GUEST_XML.format("g1"))
        for element in without:
            xml = re.sub(f"<{element}[ >].*?</{element}>", "", xml, flags=re.DOTALL)
        return xml.replace("<name>g1<", f"<name>{name}<")

    def define(self, host: str, xml: str) -> None:
        self.cluster.must(host, "virsh", "define", "/dev/stdin", stdin=xml)

    def unprotect(self) -> None:
        self.cluster.ctl("n1", "guest", "unprotect", "g1")
        eventually("all know it", lambda: not any(
            self.cluster.guest_view(host, "g1") for host in self.cluster.answering()))

    def follow_refusal(self, host: str, words: str, *argv: str) -> None:
        """Runs the first remedy as it is printed."""
        done = self.cluster.run(host, *argv)
        self.assertEqual(done.returncode, 3, done)
        self.assertIn(words, done.stderr)
        command, where = re.findall(r"`(virsh [^`]*)` on (n\d)", done.stderr)[0]
        self.cluster.must(where, "sh", "-c", command)

    def await_archived(self, host: str) -> None:
        eventually("the definition is removed", lambda: "g1" not in self.cluster.defined(host))
        kept = re.findall(r"kept as (\S+\.xml)",
                          self.cluster.must(host, "wardomctl", "why", "-v", "g1"))
        self.assertIn("<name>g1<", self.cluster.must(host, "cat", kept[0]))


@slow
class StartWithoutTheVolume(CopiesCase):
    up_words = (*SlipCase.up_words, "--no-watchdog")

    def test_only_a_guest_without_shared_disks_starts(self) -> None:
        cluster = self.cluster
        self.unprotect()
        self.define("n3", self.g1_xml())
        self.define("n3", self.g1_xml("uuid", name="clone"))
        cluster.ctl("n1", "volume", "hold", "--for", "1h")
        self.assert_refused("n3", "on hold", "virsh", "start", "g1")
        cluster.ctl("n1", "volume", "resume")
        eventually("all hosts are alive", cluster.all_alive)
        cluster.make_decider("n1")
        eventually("n3 has read the volume again",
                   lambda: cluster.run("n3", "wardomctl", "guest", "export").returncode == 0)

        cluster.lab("service", "n3", "volume", "hang")
        eventually("g1 is protected", lambda: cluster.run("n1", *PROTECT).returncode == 0)
        for guest in ("g1", "clone"):
            self.assert_refused("n3", "allow-start", "virsh", "start", guest)

        self.define("n3", self.g1_xml("disk"))
        cluster.must("n3", "virsh", "start", "g1")
        self.await_problem("n2", "guest-second-copy", "`virsh destroy g1` on n3")
        cluster.must("n3", "virsh", "destroy", "g1")
        self.await_no_problem("n2", "guest-second-copy")


class ProtectBesideACopy(CopiesCase):
    def test_it_is_refused_until_nothing_would_be_lost(self) -> None:
        cluster = self.cluster
        cluster.must("n1", "sh", "-ec", "wardomctl guest export >/tmp/rules.toml; "
                     "wardomctl config backup /tmp/backup")
        self.unprotect()
        self.define("n3", self.g1_xml())
        self.define("n2", self.g1_xml("disk"))
        cluster.must("n2", "virsh", "start", "g1")
        self.follow_refusal("n1", "g1 runs on n2, and would be killed", *PROTECT)
        for words in (("guest", "protect", "--all"), ("guest", "apply", "/tmp/rules.toml"),
                      ("config", "restore", "/tmp/backup"), (*PROTECT[1:], "--on", "n1")):
            done = cluster.run("n1", "wardomctl", *words)
            self.assertNotEqual(done.returncode, 0, done)
            self.assertIn("on n2 differs", done.stdout + done.stderr)
        cluster.must("n2", "sh", "-ec", "virsh start g1; virsh managedsave g1")
        self.follow_refusal("n1", "saved memory on n2", *PROTECT)
        cluster.must("n1", *PROTECT)
        self.await_archived("n3")


@slow
class DefinitionOfADeadHost(CopiesCase):
    def test_it_does_not_replace_the_newer_one(self) -> None:
        cluster = self.cluster
        cluster.lab("cut", "n1")
        newer = self.await_recovery("n1")["g1"]
        add_overlay(cluster, newer, "g1")
        cluster.ctl(newer, "guest", "stop", "g1", "--force")
        cluster.ctl(newer, "guest", "unprotect", "g1")
        cluster.heal()
        cluster.lab("cut", newer)
        self.await_state(newer, "dead", "n1")
        silent = f"last protected on {newer}, which does not answer"
        # Until the ring has formed anew, the refusal is that no host answers.
        eventually("only it is silent", lambda: silent in cluster.run("n1", *PROTECT).stderr)
        self.assert_refused("n1", silent, *PROTECT)
        cluster.heal()
        eventually("it answers", lambda: "differs" in cluster.run("n1", *PROTECT).stderr)
        self.assert_refused("n1", "g1-overlay", "env", "OCF_RESOURCE_INSTANCE=vm",
                            f"OCF_RESKEY_config={GUEST_XML.format('g1')}",
                            "/usr/lib/ocf/resource.d/wardom/Guest", "start")
        self.follow_refusal("n1", "g1-overlay", *PROTECT)
        cluster.must("n1", *PROTECT)
        self.assertIn("g1-overlay", cluster.ctl("n1", "guest", "show", "g1")["xml"])


@slow
class MachineThatJoins(CopiesCase):
    up_words = (*SlipCase.up_words, "--ssh", "--spares", "1")

    def test_its_copies_and_namesakes_are_named_first(self) -> None:
        cluster, record = self.cluster, self.cluster.record
        disk = record.host_dir(record.host("n4")) / "disk"
        for file in (*(disk / "etc/wardom").iterdir(), disk / RING[1:]):
            file.unlink()
        lab_hosts.power_on(record, record.host("n4"))
        eventually("n4 takes logins",
                   lambda: cluster.run("n1", "ssh", "n4", "virsh list").returncode == 0)
        self.define("n4", self.g1_xml("uuid", "disk"))
        self.follow_refusal("n1", "has the name of protected guest g1", "wardomctl", *ADD)
        self.define("n4", self.g1_xml("disk"))
        cluster.must("n4", "virsh", "start", "g1")
        self.follow_refusal("n1", "g1 runs on n4", "wardomctl", *ADD, "--dry-run")
        self.follow_refusal("n1", "on n4 differs", "wardomctl", *ADD)
        self.define("n4", self.g1_xml())
        cluster.must("n1", "wardomctl", *ADD)
        self.await_archived("n4")

        cluster.must("n4", "systemctl", "stop", "wardomd", "wardom-keeper")
        self.define("n4", self.g1_xml("disk"))
        self.assert_refused("n1", "on n4 differs", "wardomctl", "setup", "--yes")


if __name__ == "__main__":
    unittest.main()
