#!/usr/bin/env python3
"""Runs a copy of scripts/lint, with the real configuration and tools, on a small tree."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
COPIED = ("scripts/lint", "scripts/toolchain", ".clang-format", ".clang-tidy", "ruff.toml",
          "mypy.ini")
PROJECT = """cmake_minimum_required(VERSION 4.4)
project(small LANGUAGES CXX)
add_library(small a.cpp)
target_compile_definitions(small PRIVATE FROM_THE_BUILD=1)
"""
UNTYPED = "def same(value):\n    return value\n"
NULL_AS_ZERO = "inline int* none() { return 0; }\n"
# file, content, the tool that objects
BAD_FILES = (
    ("spaces.cpp", "int  one( ) {return 1;}\n", "clang-format"),
    ("a.cpp", NULL_AS_ZERO, "clang-tidy"),
    ("never_included.hpp", NULL_AS_ZERO, "clang-tidy"),
    ("broken.hpp", "Unknown value;\n", "clang-tidy"),
    ("test/unquoted.sh", "#!/bin/sh\nrm $1\n", "shellcheck"),
    ("unquoted", "#!/usr/bin/env bash\nrm $1\n", "shellcheck"),
    ("test/unused.py", "import os\n", "ruff"),
    ("test/unused", "#!/usr/bin/python3\nimport os\n", "ruff"),
    ("scripts/untyped.py", UNTYPED, "mypy"),
    ("scripts/untyped-tool", "#!/usr/bin/env python3\n" + UNTYPED, "mypy"),
)


class Lint(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for file in COPIED:
            self.write(file, (REPOSITORY / file).read_text())
        (self.root / "scripts/toolchain").chmod(0o755)
        self.write("CMakeLists.txt", PROJECT)
        self.write("a.cpp", "int one() { return 1; }\n")
        self.exempt()

    def write(self, file, text):
        (self.root / file).parent.mkdir(parents=True, exist_ok=True)
        (self.root / file).write_text(text)

    def exempt(self, *files):
        self.write("scripts/lint-exempt", "\n".join(["# comment", "scripts/lint", *files]) + "\n")

    def run_lint(self, *words, env=None):
        return subprocess.run([sys.executable, "scripts/lint", *words], cwd=self.root, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=env)

    def lint(self, *words, code=0):
        done = self.run_lint(*words)
        if "left out:" in done.stdout:
            self.skipTest(done.stdout)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def test_a_bad_new_file_of_each_kind_fails(self):
        for file, text, tool in BAD_FILES:
            with self.subTest(file):
                self.write(file, text)
                self.assertIn(f"lint: findings by {tool}\n", self.lint(file, code=1))
        output = self.lint(code=1)
        for file, _, _ in BAD_FILES:
            self.assertIn(f"{file}:", output)

    def test_exempt_files_are_ignored_even_when_named(self):
        files = [file for file, _, _ in BAD_FILES]
        for file, text, _ in BAD_FILES:
            self.write(file, text)
        self.exempt(*files)
        self.lint()
        self.lint("--fix", *files)
        for file, text, _ in BAD_FILES:
            self.assertEqual((self.root / file).read_text(), text)

    def test_new_files_do_not_inherit_findings_of_exempt_ones(self):
        self.write("old.hpp", NULL_AS_ZERO)
        self.write("a.cpp", '#include "old.hpp"\n')
        self.write("scripts/old.py", UNTYPED)
        self.write("scripts/new.py", "import old\n\nold.same(1)\n")
        self.exempt("old.hpp", "scripts/old.py")
        self.lint()

    def test_of_files_that_are_checked_together_only_the_bad_one_is_named(self):
        self.write("good.hpp", "#pragma once\n\ninline int two() { return 2; }\n")
        self.write("bad.hpp", "#pragma once\n\n" + NULL_AS_ZERO)
        self.write("a.cpp", '#include "bad.hpp"\n#include "good.hpp"\n')
        for _ in ("checked", "the good ones from the cache"):
            output = self.lint(code=1)
            self.assertEqual(output.count("modernize-use-nullptr"), 1, output)
            self.assertIn("bad.hpp:3:", output)

    def test_a_header_is_parsed_with_the_flags_of_the_build(self):
        self.write("new.hpp", "#pragma once\n\ninline int flag() { return FROM_THE_BUILD; }\n")
        self.lint()

    def test_tests_need_no_annotations(self):
        self.write("test/untyped.py", UNTYPED)
        self.lint("--quick")

    def test_a_changed_header_invalidates_a_cached_result(self):
        self.write("old.hpp", "using Handle = int;\n")
        self.write("a.cpp", '#include "old.hpp"\n\nHandle none() { return 0; }\n')
        self.exempt("old.hpp")
        self.lint()
        self.write("old.hpp", "using Handle = int*;\n")
        self.assertIn("modernize-use-nullptr", self.lint(code=1))
        self.lint("--quick")

    def test_fix_formats(self):
        self.write("a.cpp", "int  one( ) {return 1;}\n")
        self.lint("--fix")
        self.assertEqual((self.root / "a.cpp").read_text(), "int one() { return 1; }\n")

    def test_a_moved_file_stays_exempt_without_git(self):
        self.write("moved/old.py", "import os\n")
        self.exempt("old.py", "deleted.py")
        self.assertIn("--follow-moves", self.lint("--quick", code=2))
        self.lint("--follow-moves")
        self.lint("--quick")

    def test_a_renamed_file_stays_exempt_with_git(self):
        self.write("old.py", "import os\n")
        self.exempt("old.py")
        for words in ("init -q", "add .", "commit -qm old", "mv old.py renamed.py"):
            subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org",
                            *words.split()], cwd=self.root, check=True)
        self.assertIn("old.py -> renamed.py", self.lint("--follow-moves"))
        self.lint("--quick")

    def test_a_missing_tool_is_reported_as_left_out(self):
        self.write("test/unused.py", "import os\n")
        empty = str(self.root / "empty")
        done = self.run_lint("test", env=os.environ | {"PATH": empty, "XDG_CACHE_HOME": empty})
        self.assertIn("left out: ruff is not installed; put micromamba", done.stdout)
        self.assertEqual(done.returncode, 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
