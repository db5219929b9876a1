"""Which host fence_wardom takes a node's name for, against a fake wardomd.

    node_names.py PROGRAM
"""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_daemon import FakeDaemon

PROGRAM = sys.argv.pop(1) if len(sys.argv) > 1 else "fence_wardom"
SELF = os.uname().nodename
CONFIG = """[cluster]
name = "test"
[volume]
path = "/nonexistent/volume"
[[domain]]
name = "d"
id = 1
""" + "".join(f"""[[host]]
name = "{name}"
id = {number}
domain = "d"
mgmt = "127.0.1.{number}"
storage = "127.0.2.{number}"
""" for number, name in enumerate((SELF, "n2", "n3"), 1))
OWN_NODE = (SELF, 1, "127.0.1.1")
THIRD_NETWORK = "127.0.9.9"


class NodeNames(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        (self.folder / "wardom.toml").write_text(CONFIG)
        self.daemon = FakeDaemon(self.folder / "sock", lambda _: {"ok": True, "result": {}})
        self.addCleanup(self.daemon.close)

    def ring(self, *nodes):
        listed = "".join("node {\n" + (f"name: {name}\n" if name else "")
                         + f"nodeid: {number}\nring0_addr: {address}\n}}\n"
                         for name, number, address in nodes)
        (self.folder / "corosync.conf").write_text(f"nodelist {{\n{listed}}}\n")

    def call(self, action, lines=""):
        return subprocess.run(
            [PROGRAM], capture_output=True, text=True, timeout=30, check=False,
            input=f"action={action}\nconfig={self.folder}/wardom.toml\nsocket={self.folder}/sock\n"
                  f"corosync_conf={self.folder}/corosync.conf\n{lines}")

    def fenced(self, node, plug=None):
        """The host that wardomd is asked to fence; None if the agent refuses."""
        self.daemon.requests.clear()
        done = self.call("off", f"nodename={node}\nplug={plug or node}\n")
        hosts = [request["host"] for request in self.daemon.asked("host-fence")]
        self.assertEqual((done.returncode, len(hosts)), (0, 1) if hosts else (1, 0), done.stderr)
        return hosts[0] if hosts else None

    def test_a_node_is_the_host_of_its_id(self):
        for name in ("n2.example.org", "N2", "beta"):
            for address in ("127.0.1.2", THIRD_NETWORK, "beta.example.org"):
                with self.subTest(name=name, address=address):
                    network = "127.0.8" if address == THIRD_NETWORK else "127.0.1"
                    self.ring((SELF, 1, f"{network}.1"), (name, 2, address),
                              ("n3", 3, f"{network}.3"))
                    self.assertEqual(self.fenced(name), "n2")
                    self.assertEqual(self.call("list").stdout, f"{SELF},\nn2,\nn3,\n{name},\n")
                    self.assertEqual(self.call("validate-all").returncode, 0)

    def test_an_unnamed_node_is_called_by_its_address(self):
        self.ring(OWN_NODE, ("", 2, "beta.example.org"))
        self.assertEqual(self.fenced("beta.example.org"), "n2")

    def test_addresses_decide_between_a_name_and_an_id(self):
        self.ring(OWN_NODE, ("n3", 2, "127.0.1.2"), ("n2", 3, "127.0.1.3"))
        self.assertEqual((self.fenced("n3"), self.fenced("n2")), ("n2", "n3"))
        self.ring(OWN_NODE, ("n2", 3, "127.0.1.2"), ("n3", 2, "127.0.1.3"))
        self.assertEqual((self.fenced("n2"), self.fenced("n3")), ("n2", "n3"))

    def test_exact_names_count_in_a_ring_with_other_ids(self):
        for second, third in (("n2", "n3"), ("127.0.8.2", "127.0.8.3")):
            self.ring(OWN_NODE, ("n3", 2, third), ("n2", 3, second))
            self.assertEqual((self.fenced("n2"), self.fenced("n3")), ("n2", "n3"))

    def test_a_doubt_fences_nobody(self):
        for nodes in ([("arbiter", 3, THIRD_NETWORK), ("n2", 2, "127.0.1.2")],
                      [("alpha", 2, "n3"), ("beta", 3, "n2")],
                      [("alpha", 2, "alpha.example.org"), ("n3", 7, "n3")],
                      [("N2.example.org", 3, THIRD_NETWORK)],
                      [("beta", 3, "127.0.1.2")],
                      [("n2", 2, "127.0.1.3")],
                      [("n2.example.org", 9, THIRD_NETWORK)],
                      [("arbiter", 3, THIRD_NETWORK), ("n3", 4, "127.0.1.3")]):
            with self.subTest(nodes):
                self.ring(OWN_NODE, *nodes)
                self.assertIsNone(self.fenced(nodes[0][0]))
                validated = self.call("validate-all")
                self.assertEqual(validated.returncode, 0)
                self.assertIn(f'node "{nodes[0][0]}" (id {nodes[0][1]})', validated.stderr)

    def test_a_node_outside_the_domain_is_not_fenced(self):
        self.ring(OWN_NODE, ("arbiter", 9, THIRD_NETWORK))
        self.assertIsNone(self.fenced("arbiter"))
        self.assertEqual(self.call("validate-all").returncode, 0)

    def test_the_ring_of_a_fresh_installation_identifies_no_host(self):
        self.ring(("node1", 2, "127.0.0.1"))
        self.assertIsNone(self.fenced("node1"))
        self.assertEqual(self.fenced("n2"), "n2")

    def test_a_host_map_names_the_host(self):
        self.ring(OWN_NODE, ("n3", 2, THIRD_NETWORK))
        self.assertEqual(self.fenced("n3", plug="n2"), "n2")

    def test_without_a_nodelist_only_the_hosts_own_name_counts(self):
        self.assertEqual(self.fenced("n2"), "n2")
        self.assertIsNone(self.fenced("n2.example.org"))


if __name__ == "__main__":
    unittest.main()
