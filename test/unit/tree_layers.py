"""scripts/check-layers on small trees: good ones pass, and each rule can fail.

    tree_layers.py ROOT    ROOT: this repository
"""

import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else ".") / "scripts" / "check-layers"

GOOD = {
    "libha/core/CMakeLists.txt": "wardom_layer(core SOURCES a.cpp)\n",
    "libha/wire/CMakeLists.txt": "wardom_layer(wire\n  SOURCES w.cpp\n  DEPENDS core\n"
                                 "  LIBRARIES PkgConfig::SODIUM)\n",
    "libha/port/CMakeLists.txt": "wardom_layer(port DEPENDS core)\n",
    "libha/adapters/disk/CMakeLists.txt": "wardom_layer(disk SOURCES d.cpp DEPENDS wire LIBRARIES port)\n",
    "libha/adapters/disk/inner/CMakeLists.txt": "wardom_layer(inner DEPENDS core)\n",
    "libha/base/b/CMakeLists.txt": "wardom_layer(b DEPENDS disk)\n",
    "libha/core/model/a.hpp": "#include <chrono>\n#include <map>\nstruct A { A() = default; };\n",
    "libha/core/model/a.cpp": '#include "libha/core/model/a.hpp"\n'
                        "// No std::thread here, no printf(), no default: either.\n"
                        'const char* kText = "steady_clock";\n'
                        "int f(int state) {\n  switch (state) {\n    case 1: return 1'000;\n  }\n"
                        "  return runtime(0) + read(2);\n}\nvoid A::g() {}\n",
    "libha/core/model/c.cpp": "A::Kind C::kind() {\n  return A::g();\n}\nint n = A::g();\n",
    "libha/wire/w.cpp": '#include <sodium.h>\n#include "libha/core/model/a.hpp"\n',
    "libha/port/p.hpp": '#include <functional>\n#include "libha/core/model/a.hpp"\n',
    "libha/adapters/disk/d.cpp": '#include <fcntl.h>\n#include <thread>\n#include "libha/wire/w.hpp"\n'
                        '#include "libha/core/model/a.hpp"\nvoid g(int n) { switch (n) { default: ; } }\n',
    "libha/features/CMakeLists.txt": "wardom_layer(features DEPENDS core)\n",
    "libha/features/status/s.cpp": '#include "libha/features/guests/g.hpp"\n',
    "agents/x/main.cpp": '#include "libha/adapters/disk/d.hpp"\n#include <iostream>\n',
    "test/unit/t.cpp": '#include "test/unit/t.hpp"\n#include "libha/core/model/a.hpp"\n',
}

# Rule -> (file, bad text, what the finding says). The text replaces the file's.
BAD = {
    "features in a circle": ("libha/features/guests/g.cpp", '#include "libha/features/status/s.hpp"\n',
                             "features/guests includes"),
    "unknown feature": ("libha/features/other/o.cpp", "", "belongs in a folder of features"),
    "clock": ("libha/core/model/a.cpp", "auto t = std::chrono::steady_clock::now();\n", "is a clock"),
    "clock call": ("libha/wire/w.cpp", "clock_gettime(CLOCK_MONOTONIC, &t);\n", "is a clock"),
    "time(nullptr)": ("libha/core/model/a.cpp", "auto t = time(nullptr);\n", "is a clock"),
    "clock header": ("libha/core/model/a.cpp", "#include <ctime>\n", "<ctime> is a clock"),
    "thread": ("libha/core/model/a.cpp", "std::thread t;\n", "is a thread"),
    "mutex header": ("libha/wire/w.cpp", "#include <mutex>\n", "<mutex> is a thread"),
    "thread_local": ("libha/core/model/a.cpp", "thread_local int x;\n", "is a thread"),
    "I/O": ("libha/core/model/a.cpp", "void f() { printf(\"x\"); }\n", "`printf(` is I/O"),
    "I/O header": ("libha/wire/w.cpp", "#include <unistd.h>\n", "<unistd.h> is I/O"),
    "socket header": ("libha/core/model/a.hpp", "#include <sys/socket.h>\n", "is I/O"),
    "asio": ("libha/core/model/a.hpp", "#include <boost/asio/io_context.hpp>\n", "is I/O"),
    "environment": ("libha/core/model/a.cpp", "auto v = getenv(name);\n", "is I/O"),
    "logging": ("libha/core/model/a.cpp", "#include <spdlog/spdlog.h>\n", "is logging"),
    "syslog": ("libha/core/model/a.cpp", "void f() { syslog(1, x); }\n", "is logging"),
    "chance": ("libha/core/model/a.cpp", "std::random_device d;\n", "is chance"),
    "libsodium's chance": ("libha/wire/w.cpp", "randombytes_buf(p, 8);\n", "is chance"),
    "unordered": ("libha/core/model/a.hpp", "std::unordered_map<int, int> m;\n", "unordered container"),
    "unordered header": ("libha/wire/w.cpp", "#include <unordered_set>\n", "unordered container"),
    "default": ("libha/core/model/a.cpp", "switch (v) {\n  default :\n    dead();\n}\n",
                "a.cpp:2: `default:` hides cases"),
    "code after a string": ("libha/core/model/a.cpp", 'f("a // b"); std::thread t;\n', "is a thread"),
    "code after a comment": ("libha/core/model/a.cpp", "/* x */ std::thread t;\n", "is a thread"),
    "upwards": ("libha/core/model/a.cpp", '#include "libha/port/p.hpp"\n',
                "layer core includes libha/port/p.hpp, but does not depend on port"),
    "core folder upwards": ("libha/core/model/a.cpp", '#include "libha/core/guests/g.hpp"\n',
                            "core/model includes libha/core/guests/g.hpp, which is not before it"),
    "core file without folder": ("libha/core/b.cpp", "int x;\n", "belongs in a folder of the core"),
    "class in two files": ("libha/core/model/b.cpp", "std::vector<B::C> A::h() const {}\n",
                           "b.cpp:1: class A also stands in libha/core/model/a.cpp"),
    "constructor elsewhere": ("libha/core/model/b.cpp", "A::A(int n) : n_(n) {}\n",
                              "class A also stands in"),
    "sideways": ("libha/port/p.hpp", '#include "libha/wire/w.hpp"\n', "does not depend on wire"),
    "a library is no layer": ("libha/adapters/disk/d.cpp", '#include "libha/port/p.hpp"\n',
                              "does not depend on port"),
    "by angles": ("libha/core/model/a.cpp", "#include <libha/port/p.hpp>\n", "does not depend on port"),
    "by dots": ("libha/core/model/a.cpp", '#include "../port/p.hpp"\n', "from the root of the tree"),
    "layer without CMake": ("libha/adapters/new/n.cpp", '#include "libha/core/model/a.hpp"\n',
                            "its folder has no wardom_layer()"),
    "an eleventh folder": ("libha/new/n.cpp", "int x;\n", "belongs in a folder of libha"),
    "a folder upwards": ("libha/base/b/b.cpp", '#include "libha/adapters/disk/d.hpp"\n',
                         "base includes libha/adapters/disk/d.hpp, which is not before it"),
    "a layer inside a layer": ("libha/adapters/disk/d.cpp",
                               '#include "libha/adapters/disk/inner/i.hpp"\n',
                               "does not depend on inner"),
    "layers in a circle": ("libha/core/CMakeLists.txt", "wardom_layer(core DEPENDS wire)\n",
                           "core and wire depend on each other"),
    "libha knows no program": ("libha/adapters/disk/d.cpp", '#include "agents/x/x.hpp"\n', "no program"),
    "the simulator knows no program": ("test/sim/s.cpp", '#include "agents/x/x.hpp"\n',
                                       "the simulator knows no program"),
    "nothing includes test": ("agents/x/main.cpp", '#include "test/unit/t.hpp"\n',
                              "nothing includes test"),
    "third party in a port": ("libha/port/p.hpp", "#include <libvirt/libvirt.h>\n",
                              "a port shows no header of a third party"),
    "text of a message": ("agents/x/main.cpp", 'if (done.error.starts_with("no ")) f();\n',
                          "decides by the text of a message"),
    "text of a note": ("libha/adapters/disk/d.cpp", "auto at = note->text.find(kWords);\n",
                       "decides by the text of a message"),
    "key in a request": ("agents/x/main.cpp", 'ask({{"do", "arm"}});\n', "spells a JSON key"),
    "key in an object": ("agents/x/main.cpp", 'json::object o{\n  {"host", 1}};\n',
                         "main.cpp:1: spells a JSON key"),
    "key that is read": ("agents/x/main.cpp", 'json::value v;\nf(v.at("host"));\n',
                         "main.cpp:2: spells a JSON key"),
    "key in a constant": ("agents/x/main.cpp", "o.if_contains(kHost);\n", "spells a JSON key"),
    "long line": ("agents/x/main.cpp", "x" * 101 + "\n", "main.cpp:1: has 101 columns"),
    "long file": ("test/unit/t.cpp", "\n" * 901, "has 901 lines"),
    "tab": ("libha/adapters/disk/d.cpp", "int x;\n\tint y;\n", "d.cpp:2: has a tab"),
    "work left behind": ("libha/adapters/disk/d.cpp", "// TO" "DO: later\n", "leaves work behind"),
}


def check(files):
    with tempfile.TemporaryDirectory(prefix="wardom-layers-") as folder:
        for name, text in files.items():
            path = pathlib.Path(folder) / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return subprocess.run([sys.executable, PROGRAM, folder], capture_output=True, text=True,
                              timeout=60)


class CheckLayers(unittest.TestCase):
    def test_good_tree_passes(self):
        result = check(GOOD)
        self.assertEqual(result.stdout, "check-layers: the rules hold\n")
        self.assertEqual(result.returncode, 0)

    def test_limits_themselves_pass(self):
        result = check(GOOD | {"test/unit/t.cpp": "é" * 100 + "\n" * 900})
        self.assertEqual(result.returncode, 0, result.stdout)

    def test_each_rule_can_fail(self):
        for rule, (name, text, expected) in BAD.items():
            with self.subTest(rule):
                result = check(GOOD | {name: text})
                self.assertEqual(result.returncode, 1)
                self.assertIn(expected, result.stdout)
                # The bad piece alone is found: the rest of the tree is the good one's.
                self.assertEqual(result.stdout.count("\n"), 2, result.stdout)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
