#!/usr/bin/env python3
"""Starts this build's wardom-keeper and wardomd as host n2 on a release's stored files, and holds
their answers against that release's.

    test_daemons.py BIN_DIR COMMIT

Runs in its own network, mount and PID namespaces, without corosync and with libvirt's test driver.
Exit code 77 where the machine allows no namespaces.
"""

import gzip
import http.client
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import tomllib
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from compatibility import COMMANDS, HERE, lost_keys, lost_metrics, lost_values, samples

HOST = "n2"
START_TIMEOUT_S = 60
CONFIG = Path("/etc/wardom/wardom.toml")
STATE = Path("/var/lib/wardom")
# ../lab/test_scenarios_released.py checks these, and that the paths below are filled.
NEED_A_CLUSTER = {"guest-migrate", "quorum-status"}
EMPTY_WITHOUT_A_CLUSTER = {
    "whatif.guests[].to", "status-all.domains[].hosts[].guests[]", "volume-show.slots[].w_s",
    *(f"{host}.{key}" for host in ("status.hosts[]", "host-list[]", "host-show")
      for key in ("power", "last_seen_ms", "longest_gap_ms.mgmt", "longest_gap_ms.storage"))}
# The keys of `guest show` that come from the volume alone.
STORED_GUEST_KEYS = ("uuid", "manager", "priority", "wanted", "on_crash", "memory_mib", "vcpus",
                     "waived", "prefer", "avoid", "apart", "labels", "after", "up_when", "xml")


def must(*argv):
    subprocess.run(argv, check=True)


def ctl(words):
    return subprocess.run([BIN / "wardomctl", *words.split(), "--json"], capture_output=True,
                          text=True, timeout=30)


def install_host(folder):
    """Replaces /etc, /var/lib and /run in this mount namespace with those of the host."""
    etc, real_etc, state = folder / "etc", folder / "real-etc", folder / "lib" / "wardom"
    for path in (etc / "wardom", real_etc, state):
        path.mkdir(parents=True)
    must("mount", "--rbind", "/etc", real_etc)
    for name in set(os.listdir("/etc")) - {"wardom", "machine-id", "corosync"}:
        (etc / name).symlink_to(real_etc / name)
    slot = next(s for s in samples(RELEASE)["volume-show"]["slots"] if s["name"] == HOST)
    for name, text in (("machine-id", slot["machine_id"]), ("wardom/key", "ab" * 32),
                       ("wardom/bmc-password", "secret")):
        (etc / name).write_text(text + "\n")
        (etc / name).chmod(0o600)
    (state / "volume").write_bytes(gzip.decompress((RELEASE / "volume.gz").read_bytes()))
    shutil.copyfile(RELEASE / "recoveries.jsonl", state / "recoveries.jsonl")
    must("mount", "--bind", etc, "/etc")
    must("mount", "--bind", state.parent, "/var/lib")
    must("mount", "-t", "tmpfs", "tmpfs", "/run")
    Path("/run/wardom").mkdir()

    text = (RELEASE / "lab.toml").read_text()
    CONFIG.write_text(re.sub(r"\[watchdog\]\n(.+\n)+", "", text))  # the lab's device is not here
    host = next(host for host in tomllib.loads(text)["host"] if host["name"] == HOST)
    must("ip", "link", "set", "lo", "up")
    for link in ("mgmt", "storage"):
        must("ip", "address", "add", f"{host[link]}/32", "dev", "lo")


def is_ready():
    done = ctl("status")
    status = json.loads(done.stdout) if done.returncode == 0 else {}
    return (status.get("decider") and status.get("guests") and (STATE / "protected").exists()
            and status.get("volume_write_ms") is not None
            and all(host.get("slot_age_ms") is not None for host in status["hosts"]))


class Daemons(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.samples = samples(RELEASE)
        # Without root, the keeper would lock its memory and then run into RLIMIT_MEMLOCK.
        for argv in (["prlimit", "--memlock=0", BIN / "wardom-keeper"],
                     [BIN / "wardomd", "--libvirt", "test:///default"]):
            daemon = subprocess.Popen([*argv, "--host", HOST])
            cls.addClassCleanup(daemon.wait)
            cls.addClassCleanup(daemon.kill)
        deadline = time.monotonic() + START_TIMEOUT_S
        while not is_ready():
            if time.monotonic() > deadline:
                raise AssertionError(f"the daemons do not come up: {ctl('status')}")
            time.sleep(0.1)

    def answer(self, name):
        done = ctl(COMMANDS[name])
        self.assertEqual(done.returncode, 0, done)
        return json.loads(done.stdout)

    def test_keys_and_types_of_json_answers(self):
        def losses(name):
            return lost_keys(self.samples[name], self.answer(name), name, EMPTY_WITHOUT_A_CLUSTER)

        names = sorted(self.samples.keys() - NEED_A_CLUSTER)
        # In parallel: some commands watch the silent hosts' slots for seconds.
        with ThreadPoolExecutor(len(names)) as pool:
            self.assertEqual(sum(pool.map(losses, names), []), [])
        self.assertEqual(lost_keys({"armed": "yes", "other": 1}, self.answer("status")),
                         [".armed was string, is boolean", ".other is gone"])

    def test_metrics(self):
        connection = http.client.HTTPConnection(
            "127.0.0.1", tomllib.loads(CONFIG.read_text())["metrics"]["port"], timeout=30)
        self.addCleanup(connection.close)
        connection.request("GET", "/metrics")
        text = connection.getresponse().read().decode()
        self.assertEqual(lost_metrics((RELEASE / "metrics.txt").read_text(), text), [])
        self.assertEqual(len(lost_metrics("wardom_armed counter\nwardom_other gauge\n", text)), 2)

    def test_the_stored_recovery_reads_as_it_did(self):
        stored, answer = self.samples["timeline"], self.answer("timeline")
        self.assertEqual(lost_values(stored, answer), [])
        self.assertNotEqual(lost_values(stored | {"proof": "lease-expired"}, answer), [])

    def test_a_stored_guest_keeps_its_rules(self):
        stored = {key: self.samples["guest-show"][key] for key in STORED_GUEST_KEYS}
        self.assertEqual(lost_values(stored, self.answer("guest-show")), [])

    def test_the_list_of_protected_guests_is_written_as_it_was(self):
        self.assertEqual((STATE / "protected").read_text(), (RELEASE / "protected").read_text())

    def test_the_lab_configuration_is_accepted_unchanged(self):
        done = ctl(f"config check {shutil.copyfile(RELEASE / 'lab.toml', '/run/lab.toml')}")
        self.assertEqual(done.returncode, 0, done)


def run_in_namespaces():
    unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    if os.geteuid() != 0:
        unshare.append("--map-root-user")
    if not shutil.which("ip") or subprocess.run([*unshare, "true"]).returncode != 0:
        print("skipped: needs ip(8), and root or user namespaces")
        return 77
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:  # a tmpfs has no direct I/O
        return subprocess.run([*unshare, sys.executable, "-B", *sys.argv, folder]).returncode


if __name__ == "__main__":
    if len(sys.argv) == 3:
        sys.exit(run_in_namespaces())
    if len(sys.argv) != 4 or os.getpid() != 1:  # never mount outside the namespaces
        sys.exit(__doc__)
    BIN, RELEASE = Path(sys.argv[1]).resolve(), HERE / sys.argv[2]
    install_host(Path(sys.argv[3]))
    unittest.main(argv=sys.argv[:1], verbosity=2)
