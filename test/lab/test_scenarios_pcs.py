#!/usr/bin/python3
"""Wardom in a cluster as pcs and the distribution make it: `pcs cluster` commands, node names that
are not the hosts', imported resources, and a ring that is not the domain.

Run as root: /usr/bin/python3 test/lab/test_scenarios_pcs.py
"""

from __future__ import annotations

import re
import unittest

from scenario_support import GUEST_XML, REPOSITORY, ScenarioCase, eventually, slow

CONF = "/etc/corosync/corosync.conf"
UNIT = "/etc/systemd/system/corosync-qdevice.service"
ENABLED = "/etc/systemd/system/multi-user.target.wants/corosync-qdevice.service"
UNIT_PROGRAM = "/usr/libexec/wardom/wardom-qdevice-unit"
GUEST_AGENT = "/usr/lib/ocf/resource.d/wardom/Guest"
LIMIT_S = 90.0
FRESH_RING = """\
totem {
    version: 2
    cluster_name: debian
    crypto_cipher: none
    crypto_hash: none
}
quorum {
    provider: corosync_votequorum
}
nodelist {
    node {
        name: node1
        nodeid: 1
        ring0_addr: 127.0.0.1
    }
}
"""


class StackCase(ScenarioCase):
    def put(self, host: str, path: str, text: str, mode: str = "644") -> None:
        self.cluster.must(host, "sh", "-c", f"cat >{path} && chmod {mode} {path}", stdin=text)

    def exists(self, host: str, path: str) -> bool:
        return self.cluster.run(host, "stat", path).returncode == 0

    def await_online(self, asked: str, *nodes: str) -> None:
        def members() -> str:
            return self.cluster.run(asked, "crm_node", "--list").stdout

        eventually(f"{nodes} are members", lambda: all(
            f" {node} member" in members() for node in nodes), LIMIT_S, members)


class PcsCluster(StackCase):
    """The lab writes the device into corosync.conf as 0.1.0 did, and no unit for it."""

    up_words = ("--hosts", "3", "--guests", "1", "--profile", "default", "--pacemaker")

    def pcs(self, *words: str) -> None:
        self.cluster.must("n3", "pcs", "cluster", *words)

    def running(self) -> list[bool]:
        services = self.cluster.services("n3")
        return [services[name]["running"] for name in ("corosync", "pacemaker", "wardomd")]

    def test_start_stop_and_enable(self) -> None:
        cluster = self.cluster
        cluster.must("n3", "mv", "/usr/bin/systemctl", "/usr/bin/systemctl.real")
        for source, path in (("test/lab/systemctl_for_pcs.py", "/usr/bin/systemctl"),
                             ("packaging/systemd/wardom-qdevice-unit", UNIT_PROGRAM)):
            self.put("n3", path, (REPOSITORY / source).read_text(), "755")
        refused = cluster.run("n3", "pcs", "cluster", "start")
        self.assertIn("corosync-qdevice", refused.stderr)
        self.assertNotEqual(refused.returncode, 0)

        cluster.must("n3", UNIT_PROGRAM)  # as the package does at an upgrade
        self.pcs("stop")
        self.assertEqual(self.running(), [False, False, True])
        self.pcs("start")
        self.await_online("n3", "n1", "n2", "n3")
        self.pcs("enable")
        self.assertTrue(self.exists("n3", ENABLED))
        self.pcs("disable")
        self.assertFalse(self.exists("n3", ENABLED))
        self.pcs("enable")

        cluster.must("n3", "wardomctl", "quorum", "remove", "--this-host")
        self.assertFalse(self.exists("n3", UNIT) or self.exists("n3", ENABLED))
        eventually("setup finds all hosts", lambda: cluster.run(
            "n3", "wardomctl", "quorum", "setup").returncode == 0, LIMIT_S)
        self.pcs("enable")
        self.assertTrue(self.exists("n3", ENABLED))
        self.assert_all_untouched()


class OtherNodeNames(StackCase):
    up_words = ("--hosts", "3", "--guests", "1", "--profile", "default", "--pacemaker")

    def rename_nodes(self) -> None:
        """n2 is named in the nodelist; only Pacemaker knows what n3 is called."""
        cluster = self.cluster
        text = cluster.must("n1", "cat", CONF).replace("name: n2", "name: n2.example.org")
        text = re.sub(r" *(name: n3|ring1_addr: .*)\n", "", text)  # two links would need names
        text = re.sub(r"interface \{\s*linknumber: 1[^}]*\}", "", text)
        for service in ("pacemaker", "corosync"):
            for host in cluster.host_names:
                cluster.ask_manager(host, "stop", service)
        cluster.must("n3", "hostname", "gamma")
        for host in cluster.host_names:
            self.put(host, CONF, text)
            cluster.ask_manager(host, "start", "corosync")
            cluster.ask_manager(host, "start", "pacemaker")
        self.await_online("n1", "n1", "n2.example.org", "gamma")

    def fencer_facts(self, asked: str, about: str) -> list[str]:
        return [fact["what"] for fact in self.cluster.ctl(asked, "why", about)["chain"]
                if fact["source"] == "fencer"]

    @slow
    def test_a_changed_file_does_not_outweigh_pacemakers_names(self) -> None:
        """The file now calls n2 "n3" and n3 "beta", and corosync was not restarted."""
        cluster = self.cluster
        self.await_online("n1", "n1", "n2", "n3")
        whole = cluster.must("n1", "cat", CONF)
        edited = whole.replace("name: n3", "name: beta").replace("name: n2", "name: n3")
        for path in (CONF, "/run/edited.conf"):
            self.put("n1", path, edited)
        by_file = cluster.must("n1", "fence_wardom",
                               stdin="action=list\ncorosync_conf=/run/edited.conf\n")
        self.assertIn("beta,", by_file.split())
        eventually("only Pacemaker's names are listed", lambda: cluster.must(
            "n1", "fence_wardom", "-o", "list").split() == ["n1,", "n2,", "n3,"])
        cluster.must("n1", "fence_wardom", stdin="action=off\nnodename=n3\nplug=n3\n")
        self.put("n1", CONF, whole)
        self.assertEqual([cluster.is_powered(host) for host in cluster.host_names],
                         [True, True, False])

    @slow
    def test_a_node_is_migrated_to_and_fenced_as_its_host(self) -> None:
        cluster = self.cluster
        self.rename_nodes()
        eventually("the agent lists every name", lambda: cluster.must(
            "n1", "fence_wardom", "-o", "list").split() == [
                "n1,", "n2,", "n3,", "n2.example.org,", "gamma,"])
        self.assertIn("gamma,", cluster.must("n1", "sh", "-c", """
            busy=$(pidof pacemaker-controld); kill -STOP $busy
            fence_wardom -o list & sleep 1.5; kill -CONT $busy; wait"""))
        self.assertIn('node "n2.example.org" (id 2) is n2',
                      cluster.must("n1", "wardomctl", "status"))
        cluster.must("n1", "env", "OCF_RESOURCE_INSTANCE=vm", "OCF_RESKEY_guest=g1",
                     "OCF_RESKEY_CRM_meta_migrate_target=n2.example.org", GUEST_AGENT, "migrate_to")
        eventually("g1 runs on n2", lambda: cluster.truth()["g1"]["running_on"] == ["n2"])
        cluster.must("n1", "stonith_admin", "--register", "wardom", "--agent", "fence_wardom")
        cluster.must("n1", "stonith_admin", "--fence", "gamma")
        self.assertEqual([cluster.is_powered(host) for host in cluster.host_names],
                         [True, True, False])
        # No alert agent is configured.
        for asked in ("n1", "n2"):
            fact, = eventually("the fencing is done", lambda asked=asked: [
                one for one in self.fencer_facts(asked, "n3") if "no proof" in one])
            self.assertRegex(fact, "^off of node gamma, requested by stonith_admin.* on n1: done")
        self.assertEqual(self.fencer_facts("n1", "n2"), [])


class FaultyResource(StackCase):
    up_words = ("--hosts", "2", "--guests", "1")

    def test_stop_ends_a_guest_whose_xml_has_no_uuid(self) -> None:
        """As after an import by 0.1.0: the guest runs, and Guest has never started it."""
        cluster = self.cluster
        cluster.must("n1", "wardomctl", "guest", "unprotect", "g1")
        xml = re.sub("<uuid>.*</uuid>", "", cluster.must("n1", "cat", GUEST_XML.format("g1")))
        for host in ("n2", "n1"):
            self.put(host, "/run/g1.xml", xml)
            cluster.must(host, "env", "OCF_RESOURCE_INSTANCE=vm", "OCF_RESKEY_config=/run/g1.xml",
                         "OCF_RESKEY_force_stop=yes", "OCF_RESKEY_socket=/run/mistyped.sock",
                         GUEST_AGENT, "stop")
            self.assertEqual(cluster.truth()["g1"]["running_on"], ["n1"] if host == "n2" else [])


class ForeignRing(StackCase):
    up_words = ("--hosts", "3", "--guests", "1")

    def restart_corosync(self, text: str) -> None:
        self.cluster.ask_manager("n1", "stop", "corosync")
        self.put("n1", CONF, text)
        self.cluster.ask_manager("n1", "start", "corosync")

    def test_status_names_a_ring_that_is_not_the_domain(self) -> None:
        cluster = self.cluster
        whole = cluster.must("n1", "cat", CONF)
        self.restart_corosync(FRESH_RING)
        self.await_problem("n1", "ring-is-not-domain", 'node "node1"')
        self.put("n1", CONF, whole)  # what runs counts, not the file
        self.assertIn("ring is not this domain", cluster.must("n1", "wardomctl", "status"))

        self.restart_corosync(re.sub(r"node \{\s*name: n3[^}]*\}", "", whole))
        self.await_problem("n1", "ring-is-not-domain", "n3 (id 3)")
        self.put("n1", CONF, whole)
        eventually("corosync reloads", lambda: cluster.run(
            "n1", "corosync-cfgtool", "-R").returncode == 0)
        self.await_no_problem("n1", "ring-is-not-domain")


if __name__ == "__main__":
    unittest.main(verbosity=2)
