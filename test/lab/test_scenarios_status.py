"""What an operator is told: the same on every host, and also of faults that come and go."""

import json
import unittest

from scenario_support import ANY_ID, ScenarioCase, eventually, line_of, matching, slow


class StatusCase(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3")

    def await_everywhere(self, where, wanted, *values, hosts=None):
        """Until the hosts list the same problems, and exactly one of them matches."""
        def agreed():
            asked, *rest = hosts or self.cluster.host_names
            listed = self.cluster.find_problems(asked, ANY_ID)
            found = matching(listed, wanted, *values, where=where)
            alike = all(self.cluster.problems(host) == list(map(line_of, listed)) for host in rest)
            return len(found) == 1 and alike and found[0]

        return eventually(f"all hosts name {wanted} about {where} with {values} alike", agreed,
                          explain=self.cluster.picture)

    def await_guest(self, guest, state):
        for host in self.cluster.host_names:
            eventually(f"{host} calls {guest} {state}",
                       lambda host=host: self.cluster.guest_view(host, guest)["state"] == state,
                       explain=self.cluster.picture)

    def await_all_well(self):
        for host in self.cluster.host_names:
            eventually(f"{host} says: no problems", lambda host=host: self.cluster.run(
                host, "wardomctl", "status").stdout.startswith("no problems"),
                       explain=self.cluster.picture)

    def signal_qemu(self, host, guest, name):
        self.cluster.must(host, "sh", "-c", f"kill -{name} $(cat /run/libvirt/qemu/{guest}.pid)")


class OneView(StatusCase):
    def test_a_paused_and_a_hung_guest(self):
        self.cluster.must("n3", "virsh", "suspend", "g3")
        self.signal_qemu("n2", "g2", "STOP")
        try:
            self.await_guest("g3", "paused")
            self.await_everywhere("g2", "guest-hung", "on n2", "kill -CONT")
            self.await_guest("g2", "hung")
            self.assertIn("is hung", self.cluster.must("n1", "wardomctl", "guest", "show", "g2"))
        finally:
            self.signal_qemu("n2", "g2", "CONT")
            self.cluster.must("n3", "virsh", "resume", "g3")
        self.await_all_well()
        self.assert_all_untouched()

    def test_a_hung_libvirtd_is_told_to_a_daemon_that_starts_later(self):
        self.cluster.lab("service", "n2", "libvirtd", "hang")
        told = self.await_everywhere("n2", "libvirt-silent", "on n2")
        for verb in ("stop", "start"):
            self.cluster.lab("service", "n3", "wardomd", verb)
        self.await_problem("n3", "libvirt-silent", line_of(told))

    def test_a_link_that_is_down_is_put_on_its_host(self):
        self.cluster.lab("link", "n3", "mgmt", "down")
        self.await_everywhere("n3", "link-down", "mgmt-lost", "n1, n2")

    def test_a_host_outside_the_ring_is_not_taken_for_well(self):
        self.cluster.lab("service", "n3", "corosync", "stop")
        self.await_everywhere("n3", "report-missing", hosts=("n1", "n2"))
        self.assertEqual(self.cluster.status("n1")["unreported"], ["n3"])
        self.cluster.lab("service", "n3", "corosync", "start")
        self.await_all_well()


class DownGuest(StatusCase):
    def reset(self):
        """The lab has only this test."""

    def test_a_guest_without_a_place_is_named_on_every_host(self):
        victim, *others = self.cluster.host_names
        guest = self.guests_of(victim)[0]
        self.cluster.must(victim, "wardomctl", "guest", "set", guest, "--avoid", ",".join(others))
        self.cluster.lab("cut", victim)
        self.await_everywhere(guest, "guest-fits-nowhere", hosts=others)
        self.await_everywhere(victim, "host-dead", "power-off", "power it on", hosts=others)
        self.assertNotIn("verdict", json.dumps(self.cluster.status(others[0])))


@slow
class DownGuestWithLocalImage(StatusCase):
    def reset(self):
        """The lab has only this test."""

    def test_it_is_named_on_every_host(self):
        self.cluster.must("n1", "sh", "-c", "truncate -s 1M /var/lib/libvirt/tools.iso; virsh "
                          "attach-disk g1 /var/lib/libvirt/tools.iso hdc --type cdrom --mode "
                          "readonly --config")
        self.await_everywhere("g1", "recovery-suspended")
        self.cluster.lab("cut", "n1")
        self.await_everywhere("g1", "guest-fits-nowhere", hosts=("n2", "n3"))


@slow
class SilentBmc(StatusCase):
    def test_it_is_named_once_on_hosts_that_do_not_poll_it_too(self):
        self.cluster.lab("bmc", "n3", "down")
        for host in self.cluster.host_names:
            self.await_problem(host, "bmc-unreachable", "not answered", where="n3")
            self.assertEqual(len(self.cluster.find_problems(host, "bmc-unreachable")), 1)


class Flapping(StatusCase):
    def test_a_link_is_named_while_it_is_up(self):
        self.await_all_well()

        def flapped():
            self.cluster.lab("link", "n2", "mgmt", "down")
            self.await_state("n2", "mgmt-lost", "n1", "n3")
            self.cluster.lab("link", "n2", "mgmt", "up")
            self.await_state("n2", "alive", "n1", "n3")
            return self.cluster.find_problems("n1", "link-flapping", "management", where="n2")

        self.assertFalse(flapped(), "one outage is no flapping")
        eventually("n1 names the link", flapped, 60, self.cluster.picture)
        self.await_everywhere("n2", "link-flapping", "management", "n1, n3", "5 min")
        self.assert_all_untouched()


@slow
class CrashingDaemon(StatusCase):
    def test_it_is_named_on_its_own_host_too(self):
        for _ in range(5):
            self.cluster.ask_manager("n3", "kill", "wardomd")
            eventually("all are alive again", self.cluster.all_alive, explain=self.cluster.picture)
        self.await_everywhere("n3", "service-restarts", "journalctl -u wardomd")
        self.assert_all_untouched()


if __name__ == "__main__":
    unittest.main()
