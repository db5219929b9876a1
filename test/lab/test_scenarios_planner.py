#!/usr/bin/python3
"""What a dry run, `whatif` and a timeline say is true, also of an ill host, a local disk and a
wrong clock.

Run as root: /usr/bin/python3 test/lab/test_scenarios_planner.py
"""

from __future__ import annotations

import json
import random
import unittest

from scenario_support import eventually, slow
from test_scenarios_data_safety import SlipCase

# wardomd's wall clock is two hours ahead while the file exists.
CLOCK_AHEAD = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec* time) {
  int (*real)(clockid_t, struct timespec*) = dlsym(RTLD_NEXT, "clock_gettime");
  const int result = real(clock, time), error = errno;
  if (clock == CLOCK_REALTIME && strcmp(program_invocation_short_name, "wardomd") == 0 &&
      access("/etc/clock-ahead", F_OK) == 0)
    time->tv_sec += 7200;
  errno = error;
  return result;
}"""
LOCAL_DISK = "/var/tmp/data.img"


@slow
class DryRuns(SlipCase):
    up_words = ("--hosts", "4", "--guests", "2", "--health", "act")

    def migrate(self, guest: str, *words: str) -> tuple[int, str | None]:
        done = self.cluster.run("n1", "wardomctl", "guest", "migrate", guest, *words, "--json")
        return done.returncode, json.loads(done.stdout)["to"] if done.returncode == 0 else None

    def test_the_command_does_what_its_dry_run_said(self) -> None:
        self.cluster.ctl("n1", "host", "maintenance", "on", "n3")
        self.cluster.lab("ail", "n4", "psu")
        eventually("n4 is known to be ill", lambda: "being evacuated" in self.cluster.run(
            "n1", "wardomctl", "guest", "migrate", "g1", "n4", "--dry-run").stdout, 60)
        draw, answers = random.Random(1), set()
        for step in range(12):
            if step == 6:
                self.cluster.ctl("n1", "host", "maintenance", "off", "n3")
            guest = draw.choice(("g1", "g2"))
            here = self.cluster.truth()[guest]["running_on"][0]
            # Loads change by themselves, so a preference decides where no host is named.
            unable = (here, "n4", "n3" if step < 6 else None)
            preferred = next(host for host in draw.sample(self.cluster.host_names, 4)
                             if host not in unable)
            self.cluster.ctl("n1", "guest", "set", guest, "--prefer", preferred)
            named = draw.choice([[], *([host] for host in self.cluster.others(here))])
            said = self.migrate(guest, *named, "--dry-run")
            self.assertEqual(self.migrate(guest, *named), said, (guest, here, named))
            self.assertEqual(self.cluster.truth()[guest]["running_on"], [said[1] or here])
            answers.add(said[0])
        self.assertEqual(answers, {0, 1})


@slow
class LocalDisk(SlipCase):
    def test_a_file_of_the_same_name_is_not_taken_for_it(self) -> None:
        for host in self.cluster.host_names:
            self.cluster.must(host, "truncate", "-s", "1M", LOCAL_DISK)
        self.cluster.must("n1", "virsh", "attach-disk", "g1", LOCAL_DISK, "hdb", "--config")
        xml = self.cluster.must("n1", "virsh", "dumpxml", "--inactive", "g1")
        waiver = ("--waive", f"file:{LOCAL_DISK}")
        self.assertIn(f"--waive identity:{LOCAL_DISK}",
                      self.cluster.must("n1", "wardomctl", "guest", "protect", "g1", *waiver))
        self.await_problem("n2", "no-room-after-failure", "g1")
        self.cluster.lab("cut", "n1")
        self.await_problem("n2", "guest-fits-nowhere", "g1", "on n1 alone")
        self.cluster.must("n2", "virsh", "define", "/dev/stdin", stdin=xml)
        self.cluster.run("n2", "wardomctl", "guest", "protect", "g1", *waiver)
        self.assert_refused("n2", "its disks are on n1",
                            "wardomctl", "guest", "start", "g1", "--on", "n2")
        self.quiet_watch(3.0)
        self.cluster.heal()
        eventually("g1 starts", lambda: self.cluster.run(
            "n2", "wardomctl", "guest", "start", "g1").returncode == 0, 60, self.cluster.picture)
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], ["n1"])

        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.ctl("n1", "guest", "unprotect", "g1")
        self.cluster.must("n3", "virsh", "define", "/dev/stdin", stdin=xml)
        protect = ("wardomctl", "guest", "protect", "g1", *waiver)
        self.assert_refused("n3", "--disks-on n3", *protect, "--on", "n3")
        self.cluster.must("n3", *protect, "--disks-on", "n3")
        self.assertEqual(self.cluster.ctl("n3", "guest", "show", "g1")["disks_on"], "n3")


@slow
class WrongClock(SlipCase):
    def test_the_clock_is_named_and_the_down_time_is_true(self) -> None:
        self.cluster.must("n3", "sh", "-ec", "cc -xc -shared -fPIC -o /usr/local/lib/clock.so -; "
                          "echo /usr/local/lib/clock.so >/etc/ld.so.preload", stdin=CLOCK_AHEAD)
        self.restart_wardomd("n3")
        self.cluster.ctl("n1", "guest", "set", "g1", "--prefer", "n3")
        self.cluster.must("n3", "touch", "/etc/clock-ahead")
        self.await_problem("n1", "clock-differs", " 7200 s ahead", where="n3")
        self.cluster.lab("cut", "n1")
        for asked in ("n2", "n3"):
            line = self.assert_timeline(asked, "n1", {"g1": "n3"})
            self.assertLess(line["guests"][0]["down_ms"], 30_000)
        self.cluster.must("n3", "rm", "/etc/clock-ahead")
        self.await_no_problem("n2", "clock-differs")


if __name__ == "__main__":
    unittest.main()
