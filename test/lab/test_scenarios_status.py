"""What an operator is told: the same on every host, and also of faults that come and go."""

import json
import unittest

from scenario_support import ScenarioCase, eventually, slow


class StatusCase(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "3")

    def await_everywhere(self, *words, hosts=None):
        """Until the hosts list the same problems, and exactly one has all the words."""
        def agreed():
            first, *rest = map(self.cluster.problems, hosts or self.cluster.host_names)
            found = [one for one in first if all(word in one for word in words)]
            return len(found) == 1 and all(other == first for other in rest) and found[0]

        return eventually(f"all hosts name {words} alike", agreed, explain=self.cluster.picture)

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
            self.await_everywhere("g2: is hung", "on n2", "kill -CONT")
            self.await_guest("g2", "hung")
            self.assertIn("is hung", self.cluster.must("n1", "wardomctl", "guest", "show", "g2"))
        finally:
            self.signal_qemu("n2", "g2", "CONT")
            self.cluster.must("n3", "virsh", "resume", "g3")
        self.await_all_well()
        self.assert_all_untouched()

    def test_a_hung_libvirtd_is_told_to_a_daemon_that_starts_later(self):
        self.cluster.lab("service", "n2", "libvirtd", "hang")
        told = self.await_everywhere("n2: libvirt does not answer", "hangs", "on n2")
        for verb in ("stop", "start"):
            self.cluster.lab("service", "n3", "wardomd", verb)
        self.await_problem("n3", told)

    def test_a_link_that_is_down_is_put_on_its_host(self):
        self.cluster.lab("link", "n3", "mgmt", "down")
        self.await_everywhere("n3: mgmt-lost", "to n1, n2 is down")

    def test_a_host_outside_the_ring_is_not_taken_for_well(self):
        self.cluster.lab("service", "n3", "corosync", "stop")
        self.await_everywhere("n3: no report", hosts=("n1", "n2"))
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
        self.await_everywhere(f"{guest}: is down and fits nowhere", hosts=others)
        self.await_everywhere(f"{victim}: dead", "(proof: power-off)", "power it on", hosts=others)
        self.assertNotIn("verdict", json.dumps(self.cluster.status(others[0])))


@slow
class DownGuestWithLocalImage(StatusCase):
    def reset(self):
        """The lab has only this test."""

    def test_it_is_named_on_every_host(self):
        self.cluster.must("n1", "sh", "-c", "truncate -s 1M /var/lib/libvirt/tools.iso; virsh "
                          "attach-disk g1 /var/lib/libvirt/tools.iso hdc --type cdrom --mode "
                          "readonly --config")
        self.await_everywhere("g1: recovery is suspended")
        self.cluster.lab("cut", "n1")
        self.await_everywhere("g1: is down and fits nowhere", hosts=("n2", "n3"))


@slow
class SilentBmc(StatusCase):
    def test_it_is_named_once_on_hosts_that_do_not_poll_it_too(self):
        self.cluster.lab("bmc", "n3", "down")
        for host in self.cluster.host_names:
            self.await_problem(host, "n3: ", "BMC", "not answered")
            self.assertEqual(sum("not answered" in p for p in self.cluster.problems(host)), 1)


class Flapping(StatusCase):
    def test_a_link_is_named_while_it_is_up(self):
        self.await_all_well()

        def flapped():
            self.cluster.lab("link", "n2", "mgmt", "down")
            self.await_state("n2", "mgmt-lost", "n1", "n3")
            self.cluster.lab("link", "n2", "mgmt", "up")
            self.await_state("n2", "alive", "n1", "n3")
            return any("n2: its management link" in p and "flapping" in p
                       for p in self.cluster.problems("n1"))

        self.assertFalse(flapped(), "one outage is no flapping")
        eventually("n1 names the link", flapped, 60, self.cluster.picture)
        self.await_everywhere("n2: its management link to n1, n3 is flapping", "clears 5 min")
        self.assert_all_untouched()


@slow
class CrashingDaemon(StatusCase):
    def test_it_is_named_on_its_own_host_too(self):
        for _ in range(5):
            self.cluster.ask_manager("n3", "kill", "wardomd")
            eventually("all are alive again", self.cluster.all_alive, explain=self.cluster.picture)
        self.await_everywhere("n3: wardomd keeps restarting")
        self.assert_all_untouched()


if __name__ == "__main__":
    unittest.main()
