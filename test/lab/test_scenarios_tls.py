#!/usr/bin/python3
"""Encrypted migration: what a capture of the link shows, and that nothing leads back to clear.

Run as root: /usr/bin/python3 test/lab/test_scenarios_tls.py
"""

from __future__ import annotations

import re
import subprocess
import unittest

from scenario_support import ANY_ID, ScenarioCase, eventually, line_of, matching, slow

# isort: split
from labkit import memory_guest

MEMORY_MIB = 16
CONFIG = "/etc/wardom/wardom.toml"
PKI = "/etc/pki/qemu"
EPOCH_FILES = "/var/lib/wardom/migration-tls /etc/wardom/migration-tls"
EXPIRE = f"""
cd {PKI}
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=old -days 9 \
    -keyout /tmp/ca.key -out /tmp/ca.pem
openssl req -new -key server-key.pem -subj /CN=$(uname -n) |
    openssl x509 -req -CA /tmp/ca.pem -CAkey /tmp/ca.key -days -1 -out server-cert.pem
cat /tmp/ca.pem >> ca-cert.pem
"""
LARGE_GUEST = """<domain type='qemu'><name>large</name><memory unit='GiB'>1</memory>
<os><type arch='x86_64'>hvm</type></os></domain>"""
# Up to the end of its random bytes.
CLIENT_HELLO = re.compile(rb"\x16\x03[\x01\x03]..\x01\x00..\x03\x03.{32}", re.DOTALL)
METRICS = """
import urllib.request
print(urllib.request.urlopen("http://127.0.0.1:9177/metrics").read().decode())
"""


class TlsCase(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "1", "--guest-memory", str(MEMORY_MIB))

    def tls_setup(self, host: str, *words: str) -> subprocess.CompletedProcess:
        return self.cluster.run(host, "wardomctl", "migration", "tls-setup", *words)

    def set_up(self, host: str, *words: str) -> dict:
        """Once the domain has risen, and every daemon is in the ring."""

        def reported() -> bool:
            status = self.cluster.status(host)
            return bool(status) and status["level"] > 1 and not status["unreported"]

        eventually("all report", reported, explain=self.cluster.picture)
        return self.cluster.ctl(host, "migration", "tls-setup", *words)

    def await_valid(self) -> None:
        def valid(host: str) -> bool:
            tls = (self.cluster.status(host) or {}).get("migration_tls", {"hosts": []})
            return [one["fault"] for one in tls["hosts"]] == [None] * 3 and not any(
                one["id"] == "certificates-unusable" or "libvirt" in line_of(one)
                for one in self.cluster.find_problems(host, ANY_ID)
            )

        for host in self.cluster.host_names:
            eventually(
                f"{host} knows of valid certificates",
                lambda host=host: valid(host),
                explain=self.cluster.picture,
            )

    def captured(self, target: str) -> tuple[subprocess.CompletedProcess, bytes]:
        """A migration of the guest, and what crossed its source's link meanwhile."""
        (source,) = self.cluster.truth()["g1"]["running_on"]
        capture = self.cluster.record.dir / "capture.pcap"
        capture.unlink(missing_ok=True)
        self.cluster.lab("link", source, "storage", "capture", str(capture))
        done = self.cluster.run(source, "wardomctl", "guest", "migrate", "g1", target)
        self.cluster.lab("link", source, "storage", "capture", "off")
        return done, capture.read_bytes()

    def patterns_in_migration(self, target: str) -> int:
        done, seen = self.captured(target)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertGreater(len(seen), 2**20, "the capture has missed the migration")
        eventually(
            f"g1 runs on {target} alone",
            lambda: self.cluster.truth()["g1"]["running_on"] == [target],
        )
        return seen.count(memory_guest.PATTERN)

    def assert_refused(self, target: str, words: str) -> None:
        before = self.cluster.truth()["g1"]["running_on"]
        done, seen = self.captured(target)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, words)
        self.assertEqual(seen.count(memory_guest.PATTERN), 0)
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], before)

    def assert_intact(self) -> None:
        wanted = self.cluster.truth()["g1"]["sweeps"] + 2
        eventually("two sweeps", lambda: self.cluster.truth()["g1"]["sweeps"] >= wanted)
        entry = self.cluster.truth()["g1"]
        self.assertEqual((entry["damaged"], entry["boot"]), (0, self.before["g1"]["boot"]))


class Encryption(TlsCase):
    def test_the_link_shows_memory_only_before_the_setup(self) -> None:
        self.assertTrue(matching(self.cluster.status("n3")["notes"], "migration-in-clear"))
        self.assertGreater(self.patterns_in_migration("n2"), 1000)

        result = self.set_up("n3", "--days", "29")
        self.assertEqual([one["name"] for one in result["hosts"]], ["n1", "n2", "n3"])
        self.assertFalse(matching(self.cluster.status("n1")["notes"], "migration-in-clear"))
        self.await_problem("n1", "certificates-expire", where="n1, n2, n3")
        self.assertIn(
            'wardom_migration_certificate_expiry_seconds{host="n2"} '
            f"{result['hosts'][1]['expires_ms'] // 1000}\n",
            self.cluster.must("n1", "python3", "-c", METRICS),
        )
        text = self.cluster.must("n2", "openssl", "x509", "-text", "-in", f"{PKI}/server-cert.pem")
        n2 = self.cluster.record.host("n2")
        self.assertIn(
            f"DNS:n2, IP Address:{n2.address('mgmt')}, IP Address:{n2.address('storage')}", text
        )
        self.assertEqual(self.patterns_in_migration("n1"), 0)
        self.assert_intact()


class LargeGuest(TlsCase):
    def reset(self) -> None:
        """No test follows."""

    def test_it_is_sent_in_two_streams(self) -> None:
        self.set_up("n1")
        self.await_valid()
        self.cluster.must("n1", "virsh", "define", "/dev/stdin", stdin=LARGE_GUEST)
        self.cluster.must("n1", "virsh", "start", "large")
        self.cluster.ctl("n1", "guest", "protect", "large")
        capture = self.cluster.record.dir / "capture.pcap"
        self.cluster.lab("link", "n1", "storage", "capture", str(capture))
        self.assertTrue(self.cluster.ctl("n1", "guest", "migrate", "large", "n2")["encrypted"])
        self.cluster.lab("link", "n1", "storage", "capture", "off")
        # One more for the main connection.
        self.assertEqual(len(set(CLIENT_HELLO.findall(capture.read_bytes()))), 3)


@slow
class NoWayBack(TlsCase):
    def wardomd(self, verb: str, *hosts: str) -> None:
        for host in hosts:
            self.cluster.ask_manager(host, verb, "wardomd")

    def test_from_the_first_setup_to_its_end(self) -> None:
        self.check_a_host_that_is_down()
        self.check_expired_and_renewed()
        self.check_a_deleted_certificate()
        self.check_a_reinstalled_host()
        self.check_a_skipped_host()
        self.check_restart_without_state()
        self.assertEqual(self.set_up("n2", "--disable"), {"required": False})
        self.assertGreater(self.patterns_in_migration("n1"), 1000)
        self.check_required_by_the_configuration()
        self.assert_intact()

    def check_a_host_that_is_down(self) -> None:
        self.wardomd("stop", "n3")
        self.assertRegex(self.tls_setup("n1").stderr, "(?s)n3: .*nothing was changed")
        self.assertIn("only for a renewal", self.tls_setup("n1", "--skip", "n3").stderr)
        self.assertEqual(self.tls_setup("n1", "--skip", "n9").returncode, 2)
        self.assertGreater(self.patterns_in_migration("n2"), 1000)
        self.cluster.heal()
        self.set_up("n1")

    def check_expired_and_renewed(self) -> None:
        self.cluster.must("n1", "sh", "-ec", EXPIRE)
        self.await_problem("n2", "certificates-unusable", "expired", where="n1")
        self.assert_refused("n1", "(?s)of n1 cannot be used: a certificate expired.*tls-setup")
        self.assertIn("--replace", self.tls_setup("n2").stderr)
        backups = [one["backup"] for one in self.set_up("n2", "--replace")["hosts"]]
        self.assertEqual([bool(one) for one in backups], [True, False, False])
        self.await_valid()
        self.assertEqual(self.patterns_in_migration("n1"), 0)

    def check_a_deleted_certificate(self) -> None:
        """From libvirt's directory, while wardomd checks a copy: so QEMU has to refuse."""
        conf = "/etc/libvirt/qemu.conf"
        copy = f"cp -a {PKI} /tmp/pki; echo 'migrate_tls_x509_cert_dir = \"/tmp/pki\"' >> {conf}"
        self.cluster.must("n2", "sh", "-ec", f"{copy}; rm {PKI}/server-cert.pem")
        self.assert_refused("n2", "(?s)credentials.*server-cert.pem")
        self.cluster.must("n2", "sed", "-i", "$d", conf)
        self.await_problem("n1", "certificates-unusable", "server-cert.pem is missing")
        self.assert_refused("n2", "of n2 cannot be used: .*server-cert.pem is missing")

    def check_a_reinstalled_host(self) -> None:
        self.wardomd("stop", "n1")
        self.cluster.must("n1", "sh", "-ec", f"rm -r {PKI} {EPOCH_FILES}")
        self.cluster.heal()
        self.await_problem("n1", "certificates-unusable", "ca-cert.pem is missing")
        self.assert_refused("n2", "of n1 cannot be used: .*ca-cert.pem is missing")
        self.set_up("n1")
        self.await_valid()

    def check_a_skipped_host(self) -> None:
        self.set_up("n1", "--skip", "n3")
        self.await_problem("n1", "certificates-unusable", "another CA", where="n3")
        self.assert_refused("n3", "of n3 are of another CA")
        self.set_up("n3")

    def check_restart_without_state(self) -> None:
        self.wardomd("stop", "n1", "n2", "n3")
        for host in self.cluster.host_names:
            self.cluster.must(host, "sh", "-ec", f"for f in {EPOCH_FILES}; do echo x > $f; done")
        self.cluster.heal()
        self.await_valid()
        self.assertEqual(self.patterns_in_migration("n3"), 0)

    def check_required_by_the_configuration(self) -> None:
        for host in self.cluster.host_names:
            self.cluster.must(host, "sed", "-i", r"/^\[migration\]/a tls = true", CONFIG)
            self.wardomd("stop", host)
            self.cluster.heal()
        self.await_valid()
        self.assertEqual(self.patterns_in_migration("n2"), 0)
        self.assertIn("tls = true", self.tls_setup("n1", "--disable").stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
