#!/usr/bin/python3
"""`wardomctl host add`, `remove` and `replace`, renewed certificates, and a first corosync.conf.

Run as root: /usr/bin/python3 test/lab/test_scenarios_membership.py
"""

from __future__ import annotations

import unittest

from admin_support import TOML, AdminCase
from scenario_support import eventually, lab_hosts, layout, slow
from test_scenarios_resources import ResourceCase
from test_scenarios_setup import HOSTS, SETUP, BareCase

RING = "/etc/corosync/corosync.conf"
ADD = ("host", "add", "n4", "--mgmt", "10.77.0.4", "--storage", "10.78.0.4", "--bmc", "10.77.0.104",
       "--yes")


class MembershipCase(AdminCase):
    up_words = ("--ssh", "--guests", "3", "--spares", "1")

    def boot_new_machine(self, name: str = "n4") -> None:
        record = self.cluster.record
        disk = record.host_dir(record.host(name)) / "disk"
        for file in (*(disk / "etc/wardom").iterdir(), disk / RING[1:]):
            file.unlink()
        lab_hosts.power_on(record, record.host(name))
        eventually(f"{name} takes logins",
                   lambda: self.cluster.run("n1", "ssh", name, "virsh list").returncode == 0)


class Membership(MembershipCase):
    def test_a_fourth_host_comes_and_goes(self) -> None:
        cluster = self.cluster
        self.ctl("n1", "migration", "tls-setup")
        self.boot_new_machine()
        toml = cluster.must("n2", "cat", TOML)
        self.assertIn("10.77.0.2", self.ctl("n1", *ADD[:4], "10.77.0.2", *ADD[5:], code=2))
        self.assertIn("can be added", self.ctl("n1", *ADD, "--dry-run"))
        self.assertEqual(cluster.must("n2", "cat", TOML), toml)

        self.assertIn("host n4 (id 4) is added", self.ctl("n1", *ADD))
        self.await_state("n4", "alive", "n1", "n2", "n3", "n4")
        self.assertTrue(cluster.ctl("n2", "guest", "migrate", "g2", "n4")["encrypted"])
        self.assertEqual(self.where()["g2"], ["n4"])

        self.assertIn("is removed", self.ctl("n3", "host", "remove", "n4", "--yes"))
        for host in cluster.host_names:
            self.assertEqual(cluster.must(host, "cat", TOML), toml)
            self.assertNotIn("10.77.0.4", cluster.must(host, "corosync-cmapctl", "nodelist"))
            eventually(f"{host} has no problem", lambda host=host: not cluster.problems(host),
                       explain=cluster.picture)
        self.assertNotIn("n4", self.where()["g2"])
        self.assertEqual(cluster.run("n4", "test", "-e", "/etc/wardom/key").returncode, 1)
        self.assert_none_restarted()
        self.assertNotIn("host-dead", self.reports())

    @slow
    def test_what_would_go_wrong_is_said_beforehand(self) -> None:
        self.assertIn("another id, BMC or labels", self.ctl(
            "n1", "host", "add", "n3", "--mgmt", "10.77.0.3", "--storage", "10.78.0.3", "--label",
            "rack-2", "--yes", code=2))
        self.ctl("n3", "guest", "unprotect", "g3")
        eventually("n1 knows it", lambda: "g3" in self.ctl("n1", "guest", "list", "--unprotected"))
        remove = ("host", "remove", "n3", "--dry-run")
        self.assertIn("unprotected guests stay on it: g3", self.ctl("n1", *remove))
        self.cluster.must("n1", "sed", "-i.good", 's/^profile = .*/profile = "default"/', TOML)
        done = self.cluster.run("n1", "wardomctl", *remove)
        self.cluster.must("n1", "mv", f"{TOML}.good", TOML)
        self.assertIn("timing.profile is not the state volume's", done.stderr)
        self.assertNotEqual(done.returncode, 0)

    @slow
    def test_certificates_are_renewed_only_when_due(self) -> None:
        def certificate() -> str:
            return self.cluster.must("n2", "cat", "/etc/pki/qemu/server-cert.pem")

        def timers() -> None:
            for host in self.cluster.host_names:
                self.ctl(host, "migration", "tls-setup", "--if-due")

        self.ctl("n1", "migration", "tls-setup", "--days", "100")
        first = certificate()
        timers()
        self.assertEqual(certificate(), first)
        self.cluster.must("n2", "rm", "/etc/pki/qemu/client-cert.pem")
        self.await_problem(self.await_decider(), "certificates-unusable", "n2")
        timers()
        self.assertNotEqual(certificate(), first)
        self.assertTrue(self.cluster.ctl("n2", "guest", "migrate", "g2", "n3")["encrypted"])


@slow
class DeadMember(AdminCase):
    def tearDown(self) -> None:
        self.assert_no_two_writers()

    def test_a_dead_host_is_removed(self) -> None:
        self.cluster.lab("cut", "n3")
        self.await_recovery("n3")
        self.assertIn("it was not reached",
                      self.ctl("n1", "host", "remove", "n3", "--yes", "--ssh-timeout", "2"))
        self.assertEqual([one["name"] for one in self.cluster.status("n2")["hosts"]], ["n1", "n2"])
        self.assert_untouched(["g1", "g2"])
        self.assertIn("a domain needs two hosts",
                      self.ctl("n1", "host", "remove", "n2", "--yes", code=3))


@slow
class DeadHostOfAnotherDomain(AdminCase):
    up_words = ("--ssh", "--hosts", "5", "--domains", "2", "--guests", "1")

    def reset(self) -> None:
        """No test follows."""

    def test_it_is_skipped(self) -> None:
        self.cluster.lab("cut", "n5")
        self.await_state("n5", "dead", "n4")
        words = ("host", "replace", "n3", "--yes", "--ssh-timeout", "2")
        self.assertIn("--skip", self.ctl("n1", *words, code=3))
        self.assertIn("another domain", self.ctl("n1", *words, "--skip", "n2", code=2))
        self.assertIn("host n3 (id 6)", self.ctl("n1", *words, "--skip", "n5"))
        self.assertEqual(self.cluster.must("n4", "cat", TOML), self.cluster.must("n1", "cat", TOML))
        self.assert_none_restarted()


@slow
class BmcPassword(AdminCase):
    def test_a_changed_password_is_noticed_and_the_procedure_mends_it(self) -> None:
        cluster = self.cluster
        for host in cluster.record.hosts:
            cluster.must("n1", "ipmitool", "-I", "lanplus", "-C", "3", "-H", host.bmc,
                         "-U", "admin", "-P", layout.BMC_PASSWORD,
                         "user", "set", "password", "2", "another")
        self.assertIn("a new login fails", self.ctl("n1", "doctor", code=1))
        cluster.must("n1", "sh", "-c", "echo another >/etc/wardom/bmc-password")
        self.assertIn("--replace-files", self.ctl("n1", "config", "push", "--yes", code=3))
        self.ctl("n1", "config", "push", "--yes", "--replace-files")
        self.assertNotIn("login", cluster.run("n2", "wardomctl", "doctor").stdout)
        cluster.lab("cut", "n3")
        self.await_recovery("n3")
        self.await_proof("n3", "power-off")


@slow
class NoRingYet(BareCase):
    def test_setup_writes_corosync_conf(self) -> None:
        for host in HOSTS:
            self.sh(host, f"systemctl stop corosync; rm {RING}")
        self.assertIn("--host", self.stops(2, *SETUP, "--yes"))
        words = (*SETUP, "--yes", *(f"--host=n{i}=10.77.0.{i},10.78.0.{i}" for i in (1, 2, 3)))
        self.cluster.must("n1", *words)
        self.assert_set_up()
        self.assertEqual(len({self.sh(host, f"cat {RING} /etc/corosync/authkey | cksum")
                              for host in HOSTS}), 1)
        self.assertEqual(self.cluster.ctl("n2", *words[1:])["steps"], [])


@slow
class Retirement(AdminCase):
    up_words = ("--ssh", "--hosts", "4", "--guests", "4", "--outage", "ride-out")

    def reset(self) -> None:
        """No test follows."""

    def test_a_host_with_a_last_record_does_not_limit_outages(self) -> None:
        self.ctl("n4", "guest", "stop", "g4", "--force")
        self.ctl("n4", "guest", "unprotect", "g4")
        self.ctl("n1", "host", "remove", "n4", "--yes")
        eventually("an outage has no limit", lambda: (self.cluster.status("n2") or {}).get(
            "volume_outage") == {"limit_ms": None}, explain=self.cluster.picture)
        self.assert_untouched(["g1", "g2", "g3"])


@slow
class RemovedHostInTheHistory(MembershipCase):
    def reset(self) -> None:
        """No test follows."""

    def test_it_keeps_its_name_until_its_id_is_used_again(self) -> None:
        self.cluster.lab("cut", "n3")
        self.await_recovery("n3")
        self.ctl("n1", "host", "remove", "n3", "--yes")
        for host in ("n1", "n2"):
            self.assertEqual(self.cluster.ctl(host, "timeline")["host"], "n3")
            for words in (["timeline"], ["timeline", "--list"], ["why", "g3"]):
                said = self.ctl(host, *words)
                self.assertIn("n3", said)
                self.assertNotIn("host 3", said)
        self.boot_new_machine()
        self.assertIn("host n4 (id 3) is added", self.ctl("n1", *ADD, "--id", "3"))


@slow
class RemovedHostReturns(MembershipCase):
    def reset(self) -> None:
        """No test follows."""

    def test_it_is_added_once_its_old_services_are_off(self) -> None:
        cluster = self.cluster
        cluster.lab("cut", "n3")
        self.await_recovery("n3")
        self.ctl("n1", "host", "remove", "n3", "--yes")
        cluster.lab("power", "n3", "on")
        eventually("its old services have written its slot",
                   lambda: cluster.host_view("n3", "n3").get("disk") == "ok")
        eventually("it takes logins", lambda: cluster.run(
            "n1", "ssh", "n3", "systemctl is-active wardomd").returncode == 0)
        words = ("host", "add", "n3", "--mgmt", "10.77.0.3", "--storage", "10.78.0.3", "--yes")
        cluster.must("n3", "sh", "-c", self.ctl("n1", *words, code=3).split("`")[1])
        cluster.lab("cut", "n3")
        cluster.lab("power", "n3", "on")
        eventually("n3 takes logins",
                   lambda: cluster.run("n1", "ssh", "n3", "virsh list").returncode == 0)
        self.assertIn("host n3 (id 4) is added", self.ctl("n1", *words))


@slow
class GuestInAnotherDomain(AdminCase):
    up_words = ("--ssh", "--hosts", "6", "--domains", "2", "--guests", "2", "--guarded")

    def reset(self) -> None:
        """No test follows."""

    def test_neither_a_replacement_nor_a_restore_overlooks_it(self) -> None:
        cluster = self.cluster
        self.ctl("n1", "guest", "set", "g1", "--avoid", "n3")
        self.ctl("n1", "config", "backup", "/tmp/saved")
        eventually("it migrates", lambda: cluster.run(
            "n1", "wardomctl", "guest", "migrate", "g1", "n5").returncode == 0, 60.0)
        self.assertIn("g1 is in domain d2 and is to avoid n3",
                      self.ctl("n1", "host", "replace", "n3", "--dry-run", code=3))
        self.ctl("n5", "guest", "unprotect", "g1")
        eventually("its old domain has forgotten it",
                   lambda: not cluster.ctl("n1", "guest", "export", "--all")[1:], 60.0)
        self.assertIn("g1 is defined on n5 of another domain", self.ctl(
            "n1", "config", "restore", "--missing=define", "/tmp/saved", code=3))


@slow
class DeadHalfOfAPair(MembershipCase):
    up_words = ("--ssh", "--hosts", "2", "--guests", "2", "--spares", "1")

    def reset(self) -> None:
        """No test follows."""

    def test_it_is_replaced_though_the_command_is_killed_at_each_step(self) -> None:
        self.ctl("n1", "guest", "set", "g1", "--avoid", "n2")
        self.cluster.lab("cut", "n2")
        self.await_recovery("n2")
        self.boot_new_machine("n3")
        self.assertIn("seem to be swapped", self.ctl(
            "n1", "host", "replace", "n2", "--as", "n3", "--mgmt", "10.78.0.3", "--storage",
            "10.77.0.3", "--dry-run", "--ssh-timeout", "2"))
        self.assertIn("host replace n2", self.ctl("n1", "host", "remove", "n2", "--yes", code=3))
        words = ("host", "replace", "n2", "--as", "n3", "--mgmt", "10.77.0.3", "--storage",
                 "10.78.0.3", "--bmc", "10.77.0.103", "--yes", "--ssh-timeout", "2")
        self.assertIn("can be the successor", self.ctl("n1", *words, "--dry-run"))
        for step in ("1/3", "3/3", "bringing n3 in", "1/5", "2/5", "3/5", "4/5", "5/5"):
            replace = self.start("n1", *words)
            said = []
            for line in replace.stdout:
                said.append(line)
                if line.startswith(step):
                    break
            self.assertIn(step, said[-1], said)
            self.cluster.run("n1", "pkill", "-KILL", "-f", "wardomctl (host|config) ")
            replace.communicate()
        self.assertIn("host n3 (id 3) is the successor of n2", self.ctl("n1", *words))
        self.await_state("n3", "alive", "n1", "n3")
        self.assertEqual(self.cluster.guest_view("n1", "g1")["owner"], "n1")
        self.assertEqual(self.cluster.ctl("n3", "guest", "show", "g1")["avoid"], ["n3"])
        self.ctl("n1", "guest", "migrate", "g2", "n3")
        self.assert_untouched(["g1"])
        self.starts_of("g2", 1)


@slow
class PairWithPacemaker(ResourceCase, MembershipCase):
    up_words = ("--ssh", "--hosts", "2", "--guests", "1", "--spares", "1", "--profile", "default",
                "--pacemaker")

    def tearDown(self) -> None:
        self.assert_no_two_writers()

    def test_its_guest_runs_through_the_replacement(self) -> None:
        self.manage("g1")
        self.cluster.lab("cut", "n2")
        self.await_state("n2", "dead", "n1")
        self.boot_new_machine("n3")
        replace = self.start("n1", "host", "replace", "n2", "--as", "n3", "--mgmt", "10.77.0.3",
                             "--storage", "10.78.0.3", "--bmc", "10.77.0.103", "--yes",
                             "--ssh-timeout", "2")
        self.assertTrue(any("bringing n3 in" in line for line in replace.stdout))
        self.cluster.must("n1", "pkill", "-HUP", "-f", "^[^ ]*wardomctl host replace")
        self.ended(replace)
        self.assertNotIn("n2", self.cluster.must("n1", "crm_node", "--list"))
        eventually("Pacemaker has both", lambda: "Online: [ n1 n3 ]" in self.cluster.must(
            "n1", "crm_mon", "--one-shot"), 90.0)
        shown = self.cluster.must("n1", "crm_mon", "--one-shot")
        self.assertNotIn("DISABLED", shown)
        self.assertIn("2 nodes configured", shown)
        self.assert_untouched(["g1"])


@slow
class RemovalWithPacemaker(ResourceCase, MembershipCase):
    up_words = ("--ssh", "--guests", "1", "--profile", "default", "--pacemaker")

    def tearDown(self) -> None:
        self.assert_no_two_writers()

    def test_the_node_goes_although_the_file_lacks_its_name(self) -> None:
        self.manage("g1")
        self.cluster.lab("cut", "n3")
        self.await_state("n3", "dead", "n1")
        for host in ("n1", "n2"):
            self.cluster.must(host, "sed", "-i", "s/name: n3$/name: n3.example/", RING)
        self.ctl("n1", "host", "remove", "n3", "--yes", "--ssh-timeout", "2")
        self.assertNotIn("n3", self.cluster.must("n1", "crm_node", "--list"))
        self.assert_untouched(["g1"])


@slow
class GuestThatFitsNowhere(MembershipCase):
    def reset(self) -> None:
        """No test follows."""

    def test_it_does_not_hold_up_the_replacement_of_its_host(self) -> None:
        self.ctl("n1", "guest", "set", "g3", "--avoid", "n1,n2")
        self.cluster.lab("cut", "n3")
        self.await_state("n3", "dead", "n1")
        self.boot_new_machine()
        said = self.ctl("n1", "host", "replace", "n3", "--as", *ADD[2:], "--ssh-timeout", "2")
        self.assertNotIn("the recovery of host n3", said)
        self.assertEqual(self.await_started_once(["g3"], [], 60.0), {"g3": "n4"})


@slow
class SameName(MembershipCase):
    up_words = ("--ssh", "--guests", "3")

    def reset(self) -> None:
        """No test follows."""

    def test_a_running_host_and_then_a_reinstalled_one(self) -> None:
        self.ctl("n1", "guest", "set", "g1", "--avoid", "n3", "--prefer", "n2,n1")
        self.assertIn("the rules of g1 lose", self.ctl("n1", "host", "remove", "n3", "--dry-run"))
        self.assertIn("host n3 (id 4)", self.ctl("n1", "host", "replace", "n3", "--yes"))
        self.assert_none_restarted()
        self.cluster.lab("cut", "n2")
        self.await_state("n2", "dead", "n1")
        eventually("all guests run", lambda: all(self.where().values()))
        self.boot_new_machine("n2")
        self.assertIn("host n2 (id 5)", self.ctl("n3", "host", "replace", "n2", "--yes"))
        self.await_state("n2", "alive", "n1", "n2", "n3")
        shown = self.cluster.ctl("n2", "guest", "show", "g1")
        self.assertEqual((shown["avoid"], sorted(shown["prefer"])), (["n3"], ["n1", "n2"]))


if __name__ == "__main__":
    unittest.main()
