"""What `wardomctl import-virtualdomain` finds in guests' XML files and in timeouts.

    tree_import_checks.py PROGRAM
"""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from html import escape

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_daemon import FakeDaemon, released_result

PROGRAM = sys.argv.pop(1) if len(sys.argv) > 1 else "wardomctl"
AGENT = 'class="ocf" provider="heartbeat" type="VirtualDomain"'
UUID = "0b1c52de-6f0a-4c5e-8a11-3d2f7e9a4401"


def guest_xml(name="web", uuid=UUID):
    element = f"<uuid>{uuid}</uuid>" if uuid else ""
    return f"<domain type='kvm'><name>{name}</name>{element}<memory>65536</memory></domain>"


def operation(name, timeout):
    return f'<operations><op id="o" name="{name}" interval="0" timeout="{timeout}"/></operations>'


def meta(name, value, rule="", score=0):
    return (f'<meta_attributes id="m{value}" score="{score}">{rule}'
            f'<nvpair id="p{value}" name="{name}" value="{value}"/></meta_attributes>')


class ImportChecks(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def resource(self, name="web", xml=None, more="", agent=AGENT, file=None):
        if file is None:
            file = self.folder / f"{name} & co.xml"
            file.write_text(guest_xml(name) if xml is None else xml)
        return (f'<primitive id="{name}" {agent}><instance_attributes id="{name}-i">'
                f'<nvpair id="{name}-c" name="config" value="{escape(str(file))}"/>'
                f"</instance_attributes>{more}</primitive>")

    def run_import(self, resources, *words, defaults="", code=0):
        cib = (f"<cib><configuration><resources>{resources}</resources>"
               f"<op_defaults>{defaults}</op_defaults></configuration></cib>")
        done = subprocess.run(
            [PROGRAM, "--socket", self.folder / "sock", "import-virtualdomain", *words, "-"],
            input=cib, capture_output=True, text=True, timeout=30, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def warnings(self, resources, **how):
        said = json.loads(self.run_import(resources, "--json", **how))
        return "\n".join(warning for one in said["resources"] for warning in one["warnings"])

    def test_a_sound_resource_is_imported_without_a_warning(self):
        self.assertEqual(self.warnings(self.resource(more=operation("start", "90s"))), "")

    def test_xml_that_guest_cannot_start_stays(self):
        for xml, reason in ((guest_xml(uuid=""), "has no <uuid>"),
                            (guest_xml(uuid="12"), "damaged <uuid>"),
                            ("<domain><name>web", "correct the file"),
                            ("", "correct the file"),
                            (guest_xml() + " " * 5_000_000, "correct the file")):
            with self.subTest(xml[:50]):
                said = self.run_import(self.resource(xml=xml), code=3)
                self.assertIn("web: stays", said)
                self.assertIn(reason, said)

    def test_what_is_no_file_stays(self):
        os.mkfifo(self.folder / "pipe")
        for file in (self.folder, self.folder / "pipe"):
            self.assertIn("not a regular file", self.run_import(self.resource(file=file), code=3))

    def test_two_files_of_one_guest_stay(self):
        for xml, shared in ((guest_xml("db"), f"the uuid {UUID}"),
                            (guest_xml(uuid=UUID[:-1] + "2"), "the name web")):
            said = self.run_import(self.resource() + self.resource("db", xml), code=3)
            self.assertIn(f"has {shared}, and so has the guest of db", said)
            self.assertNotIn("becomes", said)

    def test_a_file_that_is_not_here_is_named(self):
        said = self.run_import(self.resource(file=self.folder / "elsewhere.xml"))
        self.assertRegex(said, "warning: web: config=.*elsewhere.xml: not checked")

    def test_start_timeouts_are_read_as_pacemaker_reads_them(self):
        for timeout in ("30", "30s", "40000ms", "0", "soon"):
            self.assertIn("D + L_late = 42 s",
                          self.warnings(self.resource(more=operation("start", timeout))), timeout)
        for timeout in ("60", "2min", "1h", "90SEC"):
            self.assertEqual(self.warnings(self.resource(more=operation("start", timeout))), "")
        self.assertIn("Pacemaker's default of 20 s", self.warnings(self.resource()))

    def test_timeouts_come_from_templates_and_defaults_too(self):
        template = f'<template id="vm" {AGENT}>{operation("start", "90s")}</template>'
        self.assertEqual(self.warnings(template + self.resource(agent='template="vm"')), "")
        own = self.resource(agent='template="vm"', more=operation("start", "25s"))
        self.assertIn("is 25s", self.warnings(template + own))
        for defaults, short in (
                (meta("timeout", "90s"), False),
                (meta("timeout", "90s") + meta("timeout", "30s", score="INFINITY"), True),
                (meta("timeout", "90s", '<rule><op_expression name="start"/></rule>'), False),
                (meta("timeout", "90s", '<rule><op_expression name="monitor"/></rule>'), True)):
            said = self.warnings(self.resource(), defaults=defaults)
            self.assertEqual("start timeout" in said, short, defaults)

    def test_the_cluster_tells_its_slowest_proof(self):
        status = {"ok": True, "result": released_result("status")}
        status["result"]["profile"].update(t_f_s=60, d_s=72.8, l_late_s=30)
        with FakeDaemon(self.folder / "sock", lambda _: status):
            said = self.warnings(self.resource(more=operation("start", "90s")))
        self.assertIn("D + L_late = 103 s for a proof", said)
        self.assertIn("op start timeout=133s", said)

    def test_a_short_stop_timeout_is_named(self):
        self.assertIn("the stop timeout is 5s",
                      self.warnings(self.resource(more=operation("stop", "5s"))))

    def test_booleans_are_pacemakers(self):
        for word, migrates in (("Yes", True), ("oN", True), ("Y", True), ("No", False)):
            said = self.warnings(self.resource(more=meta("allow-migrate", word)))
            self.assertEqual("allow-migrate needs" in said, migrates, word)


if __name__ == "__main__":
    unittest.main()
