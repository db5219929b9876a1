#!/usr/bin/python3
"""Maintenance: a host's guests leave it, live or by a restart, and come home.

Run as root: /usr/bin/python3 test/lab/test_scenarios_maintenance.py
"""

from __future__ import annotations

import unittest

from scenario_support import ScenarioCase, eventually

LIMIT_S = 90.0
SCRATCH = "/srv/scratch.img"
CONFIG = "/etc/wardom/wardom.toml"


class Maintenance(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "6")

    def reset(self) -> None:
        for host in self.cluster.host_names:
            self.cluster.run("n1", "wardomctl", "host", "maintenance", "off", host)
        super().reset()

    def maintenance(self, *words: str, code: int = 0) -> str:
        """Asked on a host that it is not about."""
        done = self.cluster.run("n1", "wardomctl", "host", "maintenance", *words)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def on(self, guest: str) -> list[str]:
        return self.cluster.truth()[guest]["running_on"]

    def test_guests_leave_live_and_come_home(self) -> None:
        guests = self.guests_of("n2")
        told = self.maintenance("on", "n2")
        self.assertIn("host n2 is in maintenance, and no guest of Wardom's runs on it", told)
        self.assertIn("2 to go: ", told)
        for guest in guests:
            self.assertEqual(len(self.on(guest)), 1)
            self.assertNotIn("n2", self.on(guest))
        for asked in ("n1", "n3"):
            self.await_state("n2", "maintenance", asked)
        self.assertIn("its guests come home", self.maintenance("off", "n2", "--return"))
        eventually("they are at home", lambda: all(self.on(guest) == ["n2"] for guest in guests),
                   LIMIT_S, self.cluster.picture)
        self.assert_all_untouched()
        eventually("nothing is left of it", lambda: self.cluster.ctl(
            "n1", "host", "show", "n2")["maintenance"] is None)

    def test_an_unprotected_guest_is_named_and_leaves_once_it_is_protected(self) -> None:
        guests = self.guests_of("n2")
        guest = guests[0]
        self.cluster.must("n2", "wardomctl", "guest", "unprotect", guest)
        self.assertIn(f"not protected, so left running on it: {guest};",
                      self.maintenance("on", "n2"))
        self.assertEqual(self.cluster.ctl("n1", "host", "maintenance", "on", "n2")["left_behind"],
                         [guest])
        self.await_problem("n3", "unprotected-guest-stays", guest, "maintenance")
        self.cluster.must("n2", "wardomctl", "guest", "protect", guest)
        eventually(f"{guest} has left", lambda: self.on(guest) not in ([], ["n2"]), LIMIT_S,
                   self.cluster.picture)
        self.assertNotIn("not protected", self.maintenance("on", "n2"))
        self.maintenance("off", "n2", "--return")
        eventually("they are at home", lambda: all(
            self.on(one) == ["n2"] for one in guests), LIMIT_S, self.cluster.picture)
        self.assert_all_untouched()

    def test_a_host_in_maintenance_is_given_no_guest_of_the_dead(self) -> None:
        self.maintenance("on", "n3")
        self.cluster.lab("cut", "n2")
        dead = self.guests_of("n2")
        self.assertEqual(self.await_started_once(dead, ["n1"]), dict.fromkeys(dead, "n1"))

    def test_what_cannot_go_live_stays_unless_it_may_be_restarted(self) -> None:
        """libvirt sends no guest with a disk of its host's own."""
        guest, other = self.guests_of("n2")
        for host in self.cluster.host_names:
            self.cluster.must(host, "truncate", "-s", "1M", SCRATCH)
        disk = (f"<disk type='file'><driver type='raw' cache='none'/><source file='{SCRATCH}'/>"
                "<target dev='hdb' bus='ide'/></disk>")
        xml = self.cluster.must("n2", "virsh", "dumpxml", "--inactive", guest)
        self.cluster.must("n2", "virsh", "define", "/dev/stdin",
                          stdin=xml.replace("</devices>", f"{disk}</devices>", 1))
        self.cluster.must("n2", "virsh", "destroy", guest)
        self.cluster.must("n2", "virsh", "start", guest)
        eventually(f"{guest} counts", lambda: self.cluster.truth()[guest]["counting"])
        self.await_problem("n1", "recovery-suspended", guest, SCRATCH)
        self.cluster.must("n2", "wardomctl", "guest", "protect", guest,
                          "--waive", f"file:{SCRATCH}", "--waive", f"identity:{SCRATCH}")
        eventually("other hosts can take it", lambda: all(
            one["to"] for one in self.cluster.ctl("n2", "whatif", "--fail", "n2")["guests"]))

        told = self.maintenance("on", "n2", code=1)
        self.assertIn(f"{guest}: libvirt: ", told)
        self.assertIn("--restart", told)
        self.assertEqual(self.on(guest), ["n2"])
        self.assertNotIn("n2", self.on(other))
        self.await_problem("n2", "guest-cannot-leave", guest, "for maintenance")

        # No guest of the lab knows a power button: each is killed once the patience has ended.
        self.cluster.must("n2", "sh", "-c", f"cat >> {CONFIG}",
                          stdin='[isolation]\npatience = "3s"\n')
        self.cluster.lab("service", "n2", "wardomd", "stop")
        self.cluster.lab("service", "n2", "wardomd", "start")
        eventually("n2 has read its table", lambda: self.cluster.status("n2") and self.cluster.ctl(
            "n2", "host", "show", "n2")["maintenance"])
        self.cluster.must("n2", "wardomctl", "host", "maintenance", "on", "--restart")
        eventually(f"{guest} counts elsewhere", lambda: self.on(guest) not in ([], ["n2"]) and
                   self.cluster.truth()[guest]["counting"], LIMIT_S, self.cluster.picture)


if __name__ == "__main__":
    unittest.main(verbosity=2)
