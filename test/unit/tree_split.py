"""wardom-split as people call it: what it prints, and how it ends.

    tree_split.py PROGRAM
"""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = sys.argv[1] if len(sys.argv) > 1 else "wardom-split"


class Split(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.file = pathlib.Path(folder.name) / "hosts.csv"
        self.file.write_text("name,rack,switch,feed\n" + "".join(
            f"n{i},r{i % 4},s{i % 4},{'ab'[i % 2]}\n" for i in range(1, 17)))

    def plan(self, *options: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([PROGRAM, "plan", str(self.file), *options], text=True,
                              capture_output=True, timeout=20)

    def test_plan_names_domains_losses_and_the_one_ring_beside_them(self) -> None:
        told = self.plan()
        self.assertEqual((told.returncode, told.stderr), (0, ""))
        self.assertIn("16 hosts in 2 domains", told.stdout)
        self.assertRegex(told.stdout, r"a switch of 4 +4 +2 +2 of 8 +of none")
        self.assertRegex(told.stdout, r"one ring, the same times +1 +16 +5\.28 s +none")
        self.assertRegex(told.stdout, r"one ring, corosync's times +1 +16 +26\.62 s +none")
        self.assertFalse(any(line.endswith(" ") for line in told.stdout.splitlines()))

    def test_plan_is_json_where_asked(self) -> None:
        plan = json.loads(self.plan("--json", "--size", "4").stdout)
        self.assertEqual([len(one["hosts"]) for one in plan["domains"]], [4, 4, 4, 4])
        self.assertEqual({one["notices_ms"] for one in plan["domains"]}, {2640})
        self.assertEqual([one for one in plan["losses"] if one["majority_of"]], [])

    def test_a_ring_that_is_to_notice_sooner_is_smaller(self) -> None:
        plan = json.loads(self.plan("--json", "--notice", "3s").stdout)
        self.assertEqual({len(one["hosts"]) for one in plan["domains"]}, {4})
        told = self.plan("--notice", "2s")
        self.assertEqual(told.returncode, 2)
        self.assertIn("a ring of 4 hosts needs 2.64 s", told.stderr)

    def test_apply_writes_a_clusters_files_and_lets_it_grow(self) -> None:
        folder = self.file.parent
        base = folder / "base.toml"
        base.write_text('[cluster]\nname = "prod"\n[volume]\npath = "/dev/null"\n')

        def write(hosts: int) -> None:
            self.file.write_text("name,switch,mgmt,storage\n" + "".join(
                f"n{i},s{i % 3},10.0.0.{i},10.1.0.{i}\n" for i in range(1, hosts + 1)))

        def apply(*options: str) -> subprocess.CompletedProcess[str]:
            return subprocess.run([PROGRAM, "apply", "--base", str(base), "--into",
                                   str(folder / "out"), "--size", "4", *options, str(self.file)],
                                  text=True, capture_output=True, timeout=20)

        write(8)
        told = apply()
        self.assertEqual((told.returncode, told.stderr), (0, ""))
        config = (folder / "out/wardom.toml").read_text()
        self.assertEqual((config.count("[[domain]]"), config.count("[[host]]")), (2, 8))
        self.assertEqual(config.count("guardian ="), 2)
        ring = (folder / "out/d1/corosync.conf").read_text()
        self.assertEqual(ring.count("nodeid:"), 4)
        self.assertIn("cluster_name: prod-d1\n", ring)
        self.assertNotIn("written", apply().stdout)

        write(9)  # one more finds a place beside the others, who stay where they are
        self.assertIn("+name = \"n9\"", apply("--dry-run").stdout)
        self.assertEqual((folder / "out/wardom.toml").read_text(), config)
        apply()
        grown = (folder / "out/wardom.toml").read_text()
        self.assertTrue(grown.startswith(config))  # as people have left it
        self.assertEqual(grown.count("[[domain]]"), 2)
        ring = folder / "out/d1/corosync.conf"
        ring.write_text(ring.read_text().replace("corosync_votequorum", "corosync_votequorum\n# mine"))
        write(13)  # four more are enough for a domain of their own
        apply()
        self.assertIn("# mine", ring.read_text())
        self.assertEqual((folder / "out/d3/corosync.conf").read_text().count("nodeid:"), 4)

        write(12)
        told = apply()
        self.assertEqual(told.returncode, 3)
        self.assertIn("has hosts that the inventory lacks: n13", told.stderr)
        self.file.write_text("name\nn1\nn2\nn3\nn4\n")
        (folder / "out/wardom.toml").unlink()
        told = apply()
        self.assertEqual(told.returncode, 2)
        self.assertIn("lacks `mgmt` or `storage`", told.stderr)

    def test_move_gives_a_host_to_another_domain_or_says_why_not(self) -> None:
        folder = self.file.parent
        base = folder / "base.toml"
        base.write_text('[cluster]\nname = "prod"\n[volume]\npath = "/dev/null"\n')
        self.file.write_text("name,switch,mgmt,storage\n" + "".join(
            f"n{i},s{i % 4},10.0.0.{i},10.1.0.{i}\n" for i in range(1, 9)))
        into = ("--into", str(folder / "out"))
        made = subprocess.run([PROGRAM, "apply", "--base", str(base), *into, "--size", "4",
                               str(self.file)], capture_output=True, timeout=20)
        self.assertEqual(made.returncode, 0)

        def move(host: str, to: str, *options: str) -> subprocess.CompletedProcess[str]:
            return subprocess.run([PROGRAM, "move", host, "--to", to, *into, *options], text=True,
                                  capture_output=True, timeout=20)

        config = folder / "out/wardom.toml"
        before = config.read_text()
        goes = next(line for line in before.split("[[host]]") if 'domain = "d1"' in line)
        name = goes.split('"')[1]
        self.assertIn("+id = 9", move(name, "d2", "--dry-run").stdout)
        self.assertEqual(config.read_text(), before)
        told = move(name, "d2")
        self.assertEqual((told.returncode, told.stderr), (0, ""))
        self.assertIn(f"restart {name}, the machine: it is host 9 from then on", told.stdout)
        after = config.read_text()
        self.assertEqual(after.count("[[host]]"), 8)
        self.assertIn(f'name = "{name}"\nid = 9\ndomain = "d2"\n', after)
        for domain, nodes in (("d1", 3), ("d2", 5)):
            ring = (folder / "out" / domain / "corosync.conf").read_text()
            self.assertEqual((ring.count("nodeid:"), ring.count(f"name: {name}\n")),
                             (nodes, int(domain == "d2")))

        for host, to, words in ((name, "d2", "is in domain d2 already"),
                                ("n77", "d1", "there is no host n77"),
                                ("n1", "d7", "there is no domain d7; did you mean")):
            told = move(host, to)
            self.assertEqual((told.returncode, told.stdout), (3, ""), told.stderr)
            self.assertIn(words, told.stderr)
        others = [part.split('"')[1] for part in after.split("[[host]]") if 'domain = "d1"' in part]
        self.assertEqual(move(others[0], "d2").returncode, 0)
        told = move(others[1], "d2")
        self.assertEqual(told.returncode, 3)
        self.assertIn("domain d1 would be left with 1 of at least 2 hosts", told.stderr)

    def test_what_is_wrong_is_said_with_its_place(self) -> None:
        self.file.write_text("name\nn1\nn1\n")
        told = self.plan()
        self.assertEqual((told.returncode, told.stdout), (2, ""))
        self.assertIn(f"{self.file}:3:1: key `name`: n1 is already that of line 2", told.stderr)
        for options, words in ((("--sizes", "16-4"), "give the fewest and the most"),
                               (("--racks", "up"), "--racks"), (("--size", "1"), "--size")):
            told = self.plan(*options)
            self.assertEqual(told.returncode, 2, options)
            self.assertIn(words, told.stderr)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0]])
