#!/usr/bin/env python3
"""The daemons tell their supervisor when they are ready, as Type=notify in their units demands.

    readiness.py BIN_DIR COMMIT

The host is that of test/released/test_daemons.py, which must be on PYTHONPATH, in namespaces of
its own. Exit code 77 where the machine allows none.
"""

import json
import os
import socket
import struct
import subprocess
import sys
import unittest
from pathlib import Path

import test_daemons as host

UNITS = Path(__file__).resolve().parents[2] / "packaging/systemd"
READY_TIMEOUT_S = 20  # systemd allows 90 s
CREDENTIALS = struct.Struct("iII")


class Readiness(unittest.TestCase):
    def start(self, *argv):
        """Returns when the main process has sent READY=1, as `systemctl start` does."""
        address = f"/run/notify-{Path(argv[-1]).name}"
        notify = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        notify.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
        notify.settimeout(READY_TIMEOUT_S)
        notify.bind(address)
        self.addCleanup(os.unlink, address)
        daemon = subprocess.Popen([*argv, "--host", host.HOST],
                                  env=os.environ | {"NOTIFY_SOCKET": address})
        self.addCleanup(daemon.wait)
        self.addCleanup(daemon.kill)
        text, control, _, _ = notify.recvmsg(256, socket.CMSG_SPACE(CREDENTIALS.size))
        self.assertEqual((text, CREDENTIALS.unpack(control[0][2])[0]), (b"READY=1", daemon.pid))
        return daemon

    def start_keeper(self):
        keeper = self.start("prlimit", "--memlock=0", host.BIN / "wardom-keeper")
        self.assertTrue(Path("/run/wardom/keeper.sock").is_socket())
        return keeper

    def status_of_new_wardomd(self):
        self.start(host.BIN / "wardomd", "--libvirt", "test:///default")
        done = host.ctl("status")
        self.assertEqual(done.returncode, 0, done)
        return json.loads(done.stdout)

    def test_the_units_wait_for_it(self):
        # The keeper is a child of its unit's main process.
        for unit, senders in (("wardom-keeper.service", "all"), ("wardomd.service", "main")):
            self.assertLessEqual({"Type=notify", f"NotifyAccess={senders}"},
                                 set((UNITS / unit).read_text().splitlines()))

    def test_status_answers_at_once(self):
        self.start_keeper()
        self.assertEqual(self.status_of_new_wardomd()["self"], host.HOST)

    def test_both_are_ready_without_the_volume(self):
        away = (host.STATE / "volume").rename(host.STATE / "away")
        self.addCleanup(away.rename, host.STATE / "volume")
        keeper = self.start_keeper()
        self.assertIn("volume", json.dumps(self.status_of_new_wardomd()["problems"]))
        self.assertIsNone(keeper.poll())

    def test_wardomd_is_ready_without_the_keeper(self):
        self.assertIn("keeper", json.dumps(self.status_of_new_wardomd()["problems"]))


if __name__ == "__main__":
    if len(sys.argv) == 3:
        sys.exit(host.run_in_namespaces())
    if len(sys.argv) != 4 or os.getpid() != 1:  # never mount outside the namespaces
        sys.exit(__doc__)
    host.BIN, host.RELEASE = Path(sys.argv[1]).resolve(), host.HERE / sys.argv[2]
    host.install_host(Path(sys.argv[3]))
    unittest.main(argv=sys.argv[:1], verbosity=2)
