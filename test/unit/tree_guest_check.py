"""`wardomctl guest check --xml` without wardomd: tree_guest_check.py PROGRAM"""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = sys.argv[1] if len(sys.argv) > 1 else "wardomctl"
GUEST = """<domain type='qemu'>
  <name>büro</name>
  <memory unit='MiB'>64</memory>
  <devices><disk><source file='/srv/büro.img'/><target dev='vda'/></disk></devices>
</domain>
"""
THING = "file:/srv/büro.img"
CONFIG = """\
[cluster]
name = "c"
[volume]
path = "/dev/v"
[guests]
shared_paths = ["/srv"]
[[domain]]
name = "d"
id = 1
[[host]]
name = "n1"
id = 1
domain = "d"
mgmt = "10.0.0.1"
storage = "10.0.1.1"
"""


def check(content, *words):
    return subprocess.run([PROGRAM, "--socket", "/nonexistent", "guest", "check", *words],
                          input=content, capture_output=True, timeout=30, check=False)


class GuestCheck(unittest.TestCase):
    def test_a_refusal_names_the_thing_in_every_encoding(self):
        declared = "<?xml version='1.0' encoding='{}'?>\n" + GUEST
        for content in (GUEST.encode(), GUEST.encode("utf-8-sig"), GUEST.encode("utf-16"),
                        GUEST.replace("\n", "\r\n").encode(),
                        declared.format("UTF-16").encode("utf-16-be"),
                        declared.format("ISO-8859-1").encode("latin-1")):
            done = check(content, "--xml", "-", "--json")
            self.assertEqual(done.returncode, 3, done.stderr)
            result = json.loads(done.stdout)
            self.assertFalse(result["accepted"])
            self.assertEqual([(one["id"], sorted(one)) for one in result["refusals"]],
                             [(THING, ["fix", "id", "why"])])

    def test_a_waived_thing_is_a_remark(self):
        done = check(GUEST.encode(), "--waive", THING, "--xml", "-")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(f"remark  {THING}: waived", done.stdout.decode())

    def test_shared_paths_come_from_the_configuration(self):
        with tempfile.TemporaryDirectory() as folder:
            config = pathlib.Path(folder, "wardom.toml")
            config.write_text(CONFIG)
            done = check(GUEST.encode(), "--xml", "-", "--config", config, "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("disk:/srv/büro.img", json.loads(done.stdout)["needs"])

    def test_bad_input_is_a_usage_error_that_names_the_cause(self):
        for content, words, cause in ((b"", (), "name a guest"),
                                      (b"", ("--xml", "/nonexistent"), "No such file"),
                                      (b"", ("--xml", "/"), "Is a directory"),
                                      (b"", ("--xml", "/dev/zero"), "too large"),
                                      (b"<network/>", ("--xml", "-"), "not <domain>"),
                                      (GUEST.encode("latin-1"), ("--xml", "-"), "UTF-8")):
            done = check(content, *words)
            self.assertEqual((done.returncode, done.stdout), (2, b""), cause)
            self.assertIn(cause, done.stderr.decode())


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
