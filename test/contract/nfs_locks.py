#!/usr/bin/python3 -B
"""The release of NFS locks against NFS-Ganesha, in a network namespace of its own.

Usage: nfs_locks.py NFS_DRIVER. Linux's own server and client are in test/hosts.
"""

import contextlib
import itertools
import os
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

PORT = 2049
SILENT = "192.0.2.9"  # no route leads there
CREATE_SESSION, DELAY, DENIED, CLID_INUSE, BADSESSION = 43, 10008, 10010, 10017, 10052
# Without Allow_Set_Io_Flusher_Fail, Ganesha 6 needs CAP_SYS_RESOURCE. Ganesha 4 ignores it.
CONFIG = """
NFS_CORE_PARAM {{ Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false;
                  Allow_Set_Io_Flusher_Fail = true; }}
NFSv4 {{ Graceless = true; Lease_Lifetime = 90; RecoveryRoot = "{folder}"; }}
EXPORT {{ Export_Id = 1; Path = "/guests"; Pseudo = "/guests"; Access_Type = RW; Squash = None;
          Protocols = 4; FSAL {{ Name = MEM; }} }}
"""
names = itertools.count()


def numbers(*values):
    return struct.pack(f">{len(values)}I", *values)


def opaque(data):
    return numbers(len(data)) + data + bytes(-len(data) % 4)


def read_record(connection):
    head = connection.recv(4, socket.MSG_WAITALL)
    size = struct.unpack(">I", head)[0] & 0x7FFFFFFF if len(head) == 4 else 0
    return connection.recv(size, socket.MSG_WAITALL) if size else b""


def send_record(connection, record):
    connection.sendall(numbers(0x80000000 | len(record)) + record)


class Client:
    """What Linux's client does for a QEMU, from an address of its own."""

    def __init__(self, address):
        self.owner = f"Linux NFSv4.2 n{next(names)}"
        self.connection = socket.create_connection(("127.0.0.1", PORT), 10, (address, 0))
        self.calls = itertools.count(1)
        self.slot = itertools.count(1)
        _, known = self.call(numbers(42) + os.urandom(8) + opaque(self.owner.encode())
                             + numbers(0x101, 0, 0))
        self.id = known[:8]
        channel = numbers(0, 65536, 65536, 4096, 16, 1, 0)
        _, made = self.call(numbers(CREATE_SESSION) + known[:12] + numbers(0) + 2 * channel
                            + numbers(0x40000000, 1, 0))
        self.session = made[:16]
        assert self.in_session(numbers(58, 0)) == 0  # RECLAIM_COMPLETE

    def call(self, *operations):
        credentials = numbers(0) + opaque(b"test") + numbers(0, 0, 0)
        send_record(self.connection,
                    numbers(next(self.calls), 0, 2, 100003, 4, 1, 1) + opaque(credentials)
                    + numbers(0, 0, 0, 2, len(operations)) + b"".join(operations))
        reply = read_record(self.connection)[24:]
        return struct.unpack(">I", reply[:4])[0], reply[20:]

    def in_session(self, *operations):
        sequence = numbers(53) + self.session + numbers(next(self.slot), 0, 0, 0)
        return self.call(sequence, *operations)[0]

    def lock(self, image):
        """Opens the image and locks all of it; 0, or the server's error."""
        owner = self.id + opaque(b"qemu")
        current_stateid = numbers(1) + bytes(12)
        return self.in_session(
            numbers(24), numbers(15) + opaque(b"guests"),
            numbers(18, 0, 3, 0) + owner + numbers(1, 0, 0, 0, 0) + opaque(image.encode()),
            numbers(12, 2, 0, 0, 0, 0, 4096, 1, 0) + current_stateid + numbers(0) + owner)


class Proxy:
    """Passes one connection on. `meddle` may hold a request, or return its status instead."""

    def __init__(self, meddle):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.operations = []
        self.thread = threading.Thread(target=self.serve, args=(meddle,), daemon=True)
        self.thread.start()

    def serve(self, meddle):
        with (self.listener, self.listener.accept()[0] as near,
              contextlib.suppress(ConnectionError),
              socket.create_connection(("127.0.0.1", PORT)) as far):
            while request := read_record(near):
                after_credentials = 32 + struct.unpack(">I", request[28:32])[0]
                operation, = struct.unpack_from(">I", request, after_credentials + 20)
                self.operations.append(operation)
                if status := meddle(operation):
                    reply = request[:4] + numbers(1, 0, 0, 0, 0, status, 0, 1, operation, status)
                else:
                    send_record(far, request)
                    reply = read_record(far)
                send_record(near, reply)


def drive(verb, owner, address=SILENT, port=PORT, timeout_ms=10000):
    return subprocess.check_output(
        [sys.argv[1], verb, "127.0.0.1", str(port), owner, address, str(timeout_ms)],
        text=True).strip()


class Release(unittest.TestCase):
    def setUp(self):
        self.image = self.id()
        self.dead, self.survivor = Client("127.0.0.2"), Client("127.0.0.1")
        self.addCleanup(self.dead.connection.close)
        self.addCleanup(self.survivor.connection.close)
        self.assertEqual(self.dead.lock(self.image), 0)
        self.assertEqual(self.survivor.lock(f"own-{self.image}"), 0)
        self.assert_kept()

    def assert_kept(self):
        self.assertEqual(self.survivor.lock(self.image), DENIED)

    def test_the_locks_go_at_once_and_only_the_dead_hosts(self):
        self.assertEqual(drive("release", self.dead.owner), "released")
        self.assertEqual(self.survivor.lock(self.image), 0)
        self.assertEqual(self.dead.in_session(), BADSESSION)
        third = Client("127.0.0.3")
        self.addCleanup(third.connection.close)
        self.assertEqual(third.lock(f"own-{self.image}"), DENIED)
        self.assertEqual(drive("release", self.dead.owner), "no-client")

    def test_what_doctor_asks_changes_nothing(self):
        self.assertEqual(drive("has", self.dead.owner), "1")
        self.assertEqual(drive("has", "Linux NFSv4.2 nobody"), "0")
        self.assertEqual(drive("try", self.dead.owner), "works")
        self.assert_kept()
        self.assertEqual(self.dead.in_session(), 0)

    def test_a_host_that_answers_keeps_its_locks(self):
        self.assertEqual(drive("release", self.dead.owner, address="127.0.0.2"),
                         "failed a machine answers at 127.0.0.2")
        self.assert_kept()

    def test_a_refusal_is_final(self):
        proxy = Proxy(lambda _: CLID_INUSE)
        self.assertRegex(drive("release", self.dead.owner, port=proxy.port),
                         "^failed .*other credentials")
        self.assert_kept()

    def test_a_busy_server_is_asked_again(self):
        statuses = [0, DELAY, DELAY]
        proxy = Proxy(lambda operation: operation == CREATE_SESSION and statuses.pop())
        self.assertEqual(drive("release", self.dead.owner, port=proxy.port), "released")
        self.assertEqual(self.survivor.lock(self.image), 0)

    def test_nothing_is_confirmed_near_the_deadline(self):
        proxy = Proxy(lambda _: time.sleep(0.8))
        self.assertRegex(drive("release", self.dead.owner, port=proxy.port, timeout_ms=2500),
                         "^failed")
        proxy.thread.join()
        self.assertNotIn(CREATE_SESSION, proxy.operations)
        self.assert_kept()

    def test_a_confirmation_without_an_answer_is_reported_as_open(self):
        given_up = threading.Event()
        proxy = Proxy(lambda operation: operation == CREATE_SESSION and not given_up.wait())
        self.assertRegex(drive("release", self.dead.owner, port=proxy.port, timeout_ms=3000),
                         "^unanswered")
        self.assert_kept()
        given_up.set()
        proxy.thread.join()
        self.assertEqual(self.survivor.lock(self.image), 0)

    def test_a_server_that_is_down(self):
        self.assertRegex(drive("release", self.dead.owner, port=1), "^failed no connection")


def listens():
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", PORT)) == 0


def main():
    if os.geteuid() != 0 or not shutil.which("ganesha.nfsd"):
        print("skipped: it needs root and nfs-ganesha-mem")
        return 77
    if os.getpid() != 1:  # the server ends with the namespaces
        return subprocess.call(["unshare", "--net", "--pid", "--kill-child", *sys.argv])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with tempfile.TemporaryDirectory() as folder:
        config, log = Path(folder, "ganesha.conf"), Path(folder, "log")
        config.write_text(CONFIG.format(folder=folder))
        server = subprocess.Popen(["ganesha.nfsd", "-F", "-f", config, "-L", log,
                                   "-p", f"{folder}/pid"])
        while server.poll() is None and not listens():
            time.sleep(0.1)
        passed = unittest.main(argv=sys.argv[:1], exit=False).result.wasSuccessful()
        server.kill()
        server.wait()
        if not passed:
            print(log.read_text())
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
