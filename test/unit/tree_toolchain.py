"""scripts/toolchain, and that the programs need nothing of it when they run.

tree_toolchain.py BIN
"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BIN = Path(sys.argv.pop(1))
NEW = {"c++": "16.1.0", "cmake": "cmake version 4.10.0", "node": "v26.0.0", "npm": "11.0.0"}


class Script(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("dirname", "flock", "grep", "mkdir", "rm", "sed", "sort"):
            (self.folder / name).symlink_to(shutil.which(name))

    def run_with(self, versions, *words, **environment):
        for name, version in versions.items():
            self.program(name, f"echo {version}")
        done = subprocess.run([ROOT / "scripts/toolchain", *words], capture_output=True, text=True,
                              env={"PATH": self.folder, "HOME": self.folder, **environment})
        self.assertEqual(done.stdout, f"{self.folder}\n", done.stderr)
        return done.returncode, done.stderr

    def program(self, name, script):
        (self.folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.folder / name).chmod(0o755)

    def test_new_tools_are_taken_as_they_are(self):
        self.assertEqual(self.run_with(NEW), (0, ""))

    def test_each_old_tool_is_named_with_both_versions(self):
        code, said = self.run_with(NEW | {"c++": "9.5.0", "cmake": "cmake version 3.25.1"})
        self.assertEqual(code, 1)
        self.assertIn("needs GCC 16 or later, and PATH has 9.5.0; put", said)
        self.assertIn("needs CMake 4.4 or later, and PATH has 3.25.1; put", said)
        self.assertNotIn("Node.js", said)

    def test_only_the_tools_asked_for_are_needed(self):
        self.assertEqual(self.run_with({"cmake": NEW["cmake"]}, "cmake"), (0, ""))
        code, said = self.run_with({}, "node")
        self.assertEqual(code, 1)
        self.assertIn("needs Node.js 26 or later, and PATH has none", said)

    def test_a_command_runs_only_with_its_tools(self):
        self.program("job", 'echo "$PATH"; exit 7')
        self.assertEqual(self.run_with(NEW, "gcc", "--", "job"), (7, ""))
        self.program("c++", "echo 12.2.0")
        done = subprocess.run([ROOT / "scripts/toolchain", "gcc", "--", "job"], capture_output=True,
                              env={"PATH": self.folder, "HOME": self.folder})
        self.assertEqual((done.returncode, done.stdout), (1, b""))

    def test_an_old_compiler_in_cxx_is_not_hidden_by_a_new_one_on_path(self):
        code, said = self.run_with(NEW | {"old": "12.2.0"}, CXX="old")
        self.assertEqual(code, 1)
        self.assertIn("CXX=old has 12.2.0; unset CXX", said)

    def test_a_failed_installation_is_tried_again(self):
        self.program("micromamba", "echo no network >&2; exit 1")
        for _ in range(2):
            code, said = self.run_with({}, "cmake")
            self.assertEqual(code, 1)
            self.assertIn("no network", said)
            self.assertIn("installing it failed", said)

    def test_it_asks_for_the_versions_that_the_builds_require(self):
        def found(path, pattern):
            return re.search(pattern, (ROOT / path).read_text())[1]

        console = json.loads((ROOT / "agents/cockpit/package.json").read_text())
        self.assertEqual(
            dict(re.findall(r"\[(\w+)\]=([0-9.]+)", found("scripts/toolchain", r"MINIMUM=(.*)"))),
            {"gcc": found("cmake/compiler.cmake", r"WARDOM_GNU_MINIMUM ([0-9.]+)"),
             "cmake": found("CMakeLists.txt", r"minimum_required\(VERSION ([0-9.]+)"),
             "node": console["engines"]["node"].removeprefix(">=")})


class Programs(unittest.TestCase):
    def setUp(self):
        names = ["wardomd", "wardom-keeper", "wardom-health", "wardom-drbd", "wardomctl",
                 "fence_wardom", *(path.name for path in BIN.glob("wardom-ceph"))]
        self.linked = {name: subprocess.check_output(
            ["readelf", "--wide", "--dynamic", "--dyn-syms", BIN / name], text=True)
            for name in names}
        if re.search(r"\[lib[at]san\.", self.linked["wardomd"]):
            self.skipTest("SKIPPED: the sanitizers need the shared library")

    def test_none_loads_or_exports_a_standard_library(self):
        for name, linked in self.linked.items():
            with self.subTest(name):
                self.assertIn("[libc.so", linked)
                self.assertEqual(re.findall(r"libstdc\+\+|RUNPATH|RPATH|__cxa_throw", linked), [])

    def test_no_program_or_test_needs_a_newer_libgcc_than_debian_12s(self):
        for path in BIN.iterdir():
            with self.subTest(path.name):
                needed = subprocess.check_output(["readelf", "-W", "--dyn-syms", path], text=True)
                self.assertEqual([name for name, major in re.findall(r"(\w+)@GCC_(\d+)", needed)
                                  if int(major) > 12], [])

    def test_none_measures_a_timeout_by_the_wall_clock(self):
        self.assertIn("pthread_cond_clockwait", self.linked["wardomd"])
        for name, linked in self.linked.items():
            with self.subTest(name):
                self.assertEqual(re.findall(r"pthread_\w+_timed\w+", linked), [])


if __name__ == "__main__":
    unittest.main()
