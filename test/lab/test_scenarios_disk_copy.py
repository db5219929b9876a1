#!/usr/bin/python3
"""Migrations that copy disks which are not shared.

Run as root: /usr/bin/python3 test/lab/test_scenarios_disk_copy.py
"""

from __future__ import annotations

import json
import subprocess
import unittest

from scenario_support import ScenarioCase, eventually, lab_hosts, slow

IMAGES = "/var/lib/libvirt/images"
DATA_MIB = 12
# At this rate the copy outlasts whatever a test does meanwhile.
CRAWL = ("--detach", "--bandwidth", "1MiB")
ASK = """import socket, sys
with socket.socket(socket.AF_UNIX) as daemon:
    daemon.connect("/run/wardom/wardomd.sock")
    daemon.sendall(sys.argv[1].encode() + b"\\n")
    print(daemon.makefile().readline())
"""


class DiskCopyCase(ScenarioCase):
    """g1 boots from shared storage, and has a raw and a qcow2 image on n1."""

    up_words = ("--hosts", "3", "--guests", "1", "--profile", "fast")
    disks = {"hdb": (f"{IMAGES}/data.raw", "raw"), "hdc": (f"{IMAGES}/data.qcow2", "qcow2")}

    def reset(self) -> None:
        pass

    def setUp(self) -> None:
        super().setUp()
        self.paths = [path for path, _ in self.disks.values()]
        raw, qcow2 = self.paths
        for host in self.cluster.host_names:
            self.cluster.must(host, "mkdir", "-p", IMAGES)
        self.cluster.must("n1", "sh", "-c", f"head -c {DATA_MIB}M /dev/urandom >{raw} && "
                          f"qemu-img convert -O qcow2 {raw} {qcow2} && chmod 640 {raw} {qcow2}")
        self.content = self.contents("n1")
        for target, (path, kind) in self.disks.items():
            self.cluster.must("n1", "virsh", "attach-disk", "g1", path, target, "--config",
                              "--subdriver", kind)
        eventually("the disks are recorded",
                   lambda: qcow2 in self.cluster.ctl("n1", "guest", "show", "g1")["xml"])
        self.cluster.ctl("n1", "guest", "protect", "g1",
                         *(f"--waive=file:{path}" for path in self.paths))
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.ctl("n1", "guest", "start", "g1")
        first = self.before["g1"]["boot"]
        eventually("g1 has booted anew", lambda: self.cluster.truth()["g1"]["boot"] != first)
        self.before = self.cluster.truth()

    def contents(self, host: str) -> list[str]:
        return [self.cluster.must(host, "sh", "-c", f"qemu-img convert -U -f {kind} -O raw {path} "
                                  "/run/seen && sha256sum </run/seen && rm /run/seen")
                for path, kind in self.disks.values()]

    def has_images(self, host: str) -> bool:
        return any(self.cluster.run(host, "test", "-e", path).returncode == 0
                   for path in self.paths)

    def migrate(self, to: str, *words: str) -> subprocess.CompletedProcess:
        return self.cluster.run("n3", "wardomctl", "guest", "migrate", "g1", to, *words)

    def assert_refused(self, done: subprocess.CompletedProcess, reason: str) -> None:
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn(reason, done.stdout + done.stderr)

    def copy_to(self, host: str) -> None:
        done = self.migrate(host, "--copy-storage")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.await_running(host)
        self.assertEqual(self.contents(host), self.content)

    def begin_copy(self, host: str) -> None:
        done = self.migrate(host, "--copy-storage", *CRAWL)
        self.assertEqual(done.returncode, 0, done.stderr)

        def sent() -> int:
            shown = self.cluster.run("n3", "wardomctl", "migration", "show", "g1", "--json")
            return (json.loads(shown.stdout or "{}").get("progress") or {}).get("sent_bytes", 0)
        eventually("the copy has begun", sent, explain=self.cluster.picture)
        self.assertTrue(self.has_images(host))

    def await_running(self, host: str) -> None:
        def runs() -> bool:
            truth = self.cluster.truth()["g1"]
            shown = self.cluster.ctl("n3", "guest", "show", "g1")
            return (truth["counting"] and truth["running_on"] == [host]
                    and (shown["owner"], shown["disks_on"]) == (host, host))
        eventually(f"g1 runs on {host}", runs, explain=self.cluster.picture)

    def stale_images_remedy(self, host: str) -> str:
        return self.await_note("n3", "stale-images", f"images on {host}")["do"]

    def cut(self, host: str) -> None:
        lab_hosts.cut(self.cluster.record, self.cluster.record.host(host))

    def assert_waits_for(self, host: str) -> None:
        self.await_problem("n3", "guest-fits-nowhere", "g1", f"on {host} alone",
                           "bring that host back")
        for other in self.cluster.others(host):
            self.assert_refused(
                self.cluster.run("n3", "wardomctl", "guest", "start", "g1", "--on", other),
                f"its disks are on {host}")
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], [])


class DiskCopyOnce(DiskCopyCase):
    def test_guest_goes_on_with_the_same_data(self) -> None:
        self.copy_to("n2")
        self.assertEqual(self.cluster.truth()["g1"]["boot"], self.before["g1"]["boot"])


@slow
class DiskCopyEncrypted(DiskCopyCase):
    def content_is_seen(self, source: str, target: str) -> bool:
        """On the link, during a copy."""
        dump = f"od -An -v -w32 -tx8 --endian=big {self.paths[0]}"
        samples = self.cluster.must(source, "sh", "-c", f"{dump} | sed -n 1~9999p")
        capture = self.cluster.record.dir / f"{source}.pcap"
        self.cluster.lab("link", source, "storage", "capture", str(capture))
        self.copy_to(target)
        self.cluster.lab("link", source, "storage", "capture", "off")
        seen = capture.read_bytes()
        self.assertGreater(len(seen), 1 << 20, "the capture has missed the copy")
        return any(bytes.fromhex(line) in seen for line in samples.splitlines())

    def test_copy_is_encrypted_when_memory_is(self) -> None:
        self.assertTrue(self.content_is_seen("n1", "n2"))
        self.cluster.ctl("n1", "migration", "tls-setup")
        self.assertFalse(self.content_is_seen("n2", "n3"))


@slow
class DiskCopy(DiskCopyCase):
    def assert_wrong_uri_is_refused(self) -> None:
        """As the agent asks for a resource whose remoteuri leads to n3 in the place of n2."""
        request = {"do": "migration-request", "guest": "g1", "to": "n2", "copy_storage": True,
                   "dry_run": True, "overrides": {"uri": "qemu+tcp://n3-storage/system"}}
        self.assertIn("leads to another machine",
                      self.cluster.must("n1", "python3", "-c", ASK, json.dumps(request)))

    def test_cancelled_then_copied_and_back(self) -> None:
        self.assert_refused(self.migrate("n2"), "--copy-storage")
        self.cluster.must("n3", "sh", "-c", f"echo other >{self.paths[1]}")
        for words in ((), ("--dry-run",)):
            self.assert_refused(self.migrate("n3", "--copy-storage", *words), "exists there")
        self.assertEqual(self.cluster.must("n3", "cat", self.paths[1]), "other\n")

        self.assert_wrong_uri_is_refused()

        self.begin_copy("n2")
        self.cluster.ctl("n3", "migration", "cancel", "g1")
        eventually("the incomplete copy is gone", lambda: not self.has_images("n2"))
        self.await_running("n1")

        access = ("stat", "-c", "%U %G %a", *self.paths)
        before = self.cluster.must("n1", *access)
        self.copy_to("n2")
        self.assertEqual(self.cluster.must("n2", *access), before)
        self.assertEqual(self.contents("n1"), self.content)
        self.await_note("n3", "guest-has-local-disks")
        self.assertIn(f"`rm {' '.join(self.paths)}` on n1", self.stale_images_remedy("n1"))

        self.assert_refused(self.migrate("n1", "--copy-storage"), "remove it on that host")
        self.cluster.must("n1", "sh", "-c", f"echo other >{IMAGES}/new && "
                          f"mv {IMAGES}/new {self.paths[0]}")
        eventually("only the guest's own file is named",
                   lambda: self.stale_images_remedy("n1").endswith(f"`rm {self.paths[1]}` on n1"))
        self.cluster.must("n1", "rm", *self.paths)
        self.copy_to("n1")
        self.assertEqual(self.cluster.truth()["g1"]["boot"], self.before["g1"]["boot"])
        self.assertNotIn("wardom", self.cluster.must("n1", "virsh", "pool-list", "--all"))

        self.cluster.ctl("n3", "guest", "stop", "g1", "--force")
        eventually("the stale images are to be kept",
                   lambda: self.stale_images_remedy("n2").startswith("keep them"))
        self.assertIn("its current disks are on n1; a copy on n2",
                      self.cluster.must("n3", "wardomctl", "guest", "unprotect", "g1"))


@slow
class DiskCopyUnprotected(DiskCopyCase):
    def test_virsh_starts_neither_a_blank_nor_a_stale_image(self) -> None:
        definition = self.cluster.must("n1", "virsh", "dumpxml", "--inactive", "g1")
        self.copy_to("n2")
        self.cluster.ctl("n3", "guest", "stop", "g1", "--force")
        with self.subTest("blank"):  # as if the data had been sent to another machine
            self.cluster.must("n2", "sh", "-ec", "for image; do touch -d @7 $image; "
                              "stat -c '%i:7:0 %n' $image; done "
                              ">/var/lib/wardom/disk-copies/$(virsh domuuid g1).blank",
                              "sh", *self.paths)
            self.assert_refused(self.cluster.run("n2", "virsh", "start", "g1"),
                                "nothing has arrived in it")
        self.cluster.ctl("n3", "guest", "stop", "g1", "--force")
        self.cluster.ctl("n3", "guest", "unprotect", "g1")
        eventually("n1 knows it", lambda: not self.cluster.guest_view("n1", "g1"))
        self.cluster.must("n1", "virsh", "define", "/dev/stdin", stdin=definition)
        self.assert_refused(self.cluster.run("n1", "virsh", "start", "g1"), "is out of date")
        self.cluster.must("n1", "touch", *self.paths)
        self.cluster.must("n1", "virsh", "start", "g1")


@slow
class DiskCopyRemoved(DiskCopyCase):
    def test_a_removed_image_is_reported_and_the_remedy_saves_it(self) -> None:
        self.copy_to("n2")
        raw = self.paths[0]
        self.cluster.must("n2", "rm", raw)
        self.await_problem("n3", "copied-image-missing", "g1", raw)
        saved = f"{IMAGES}/saved.raw"
        self.cluster.must("n2", "touch", raw)
        self.cluster.must("n2", "virsh", "blockcopy", "g1", raw, saved,
                          "--transient-job", "--pivot")
        self.cluster.must("n2", "rm", raw)
        eventually("the new image is recorded",
                   lambda: saved in self.cluster.ctl("n2", "guest", "show", "g1")["xml"])
        self.await_no_problem("n3", "copied-image-missing")
        self.assertEqual(self.cluster.must("n2", "sh", "-c", f"sha256sum <{saved}"),
                         self.content[0])


@slow
class DiskCopyCut(DiskCopyCase):
    def test_neither_an_incomplete_nor_a_stale_copy_is_started(self) -> None:
        self.begin_copy("n2")
        self.cut("n1")
        self.assert_waits_for("n1")
        self.cluster.heal()
        self.await_running("n1")
        eventually("the incomplete copy is gone", lambda: not self.has_images("n2"))

        self.begin_copy("n2")
        self.cut("n2")
        self.await_state("n2", "dead", "n1")
        self.cluster.run("n1", "wardomctl", "migration", "cancel", "g1")
        eventually("libvirt's job ends while its target is still dead",
                   lambda: "None" in self.cluster.must("n1", "virsh", "domjobinfo", "g1"))
        self.cluster.heal()
        self.await_running("n1")
        eventually("the incomplete copy is gone", lambda: not self.has_images("n2"))
        self.await_running("n1")

        definition = self.cluster.must("n1", "virsh", "dumpxml", "--inactive", "g1")
        self.copy_to("n2")
        self.cut("n2")
        self.assert_waits_for("n2")
        self.assert_refused(
            self.cluster.run("n1", "virsh", "create", "/dev/stdin", stdin=definition), "Wardom")
        self.cluster.heal()
        self.await_running("n2")
        self.assertEqual(self.contents("n2"), self.content)


if __name__ == "__main__":
    unittest.main()
