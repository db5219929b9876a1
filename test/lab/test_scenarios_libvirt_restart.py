#!/usr/bin/python3
"""wardom-health restarts a libvirtd that hangs.

Run as root: /usr/bin/python3 test/lab/test_scenarios_libvirt_restart.py
"""

from __future__ import annotations

import unittest

from scenario_support import REPOSITORY, ScenarioCase, eventually, slow

SYSTEMCTL = "/usr/sbin/systemctl"  # found before the real one
LIMIT_S = 90.0


class RestartCase(ScenarioCase):
    """g1 runs on n1, and g2 on n2, whose libvirtd hangs."""

    up_words = ("--hosts", "3", "--guests", "2", "--health", "act",
                "--health-key", "restart_libvirt_after=2s", "--health-key", "probation=0s")

    def setUp(self) -> None:
        super().setUp()
        self.cluster.install_script(
            "n2", SYSTEMCTL, (REPOSITORY / "test/lab/systemctl_for_libvirtd.py").read_text())
        self.hung = self.cluster.service_pid("n2", "libvirtd")

    def restarts(self) -> int:
        return self.cluster.log_path("n2", "wardomd").read_text().count("restarted libvirtd")

    def await_restart(self, count: int = 1) -> None:
        eventually(f"libvirtd was restarted {count} times", lambda: self.restarts() == count,
                   LIMIT_S, self.cluster.picture)
        eventually("it answers", lambda: self.cluster.run("n2", "virsh", "list").returncode == 0)
        self.await_no_problem("n2", "libvirt-silent")
        self.assertNotEqual(self.cluster.service_pid("n2", "libvirtd"), self.hung)


class HungLibvirtd(RestartCase):
    def test_it_is_restarted_with_guests_running(self) -> None:
        self.cluster.lab("service", "n2", "libvirtd", "hang")
        self.await_restart()
        self.assertIn("g2", self.cluster.must("n2", "virsh", "list", "--name"))
        self.assert_all_untouched()


@slow
class RestartsAreBounded(RestartCase):
    def test_the_fourth_hang_is_left_alone_also_by_a_new_wardom_health(self) -> None:
        for count in (1, 2, 3):
            self.cluster.lab("service", "n2", "libvirtd", "hang")
            self.await_restart(count)
            self.cluster.kill_service("n2", "health")
        self.cluster.lab("service", "n2", "libvirtd", "hang")
        self.await_problem("n2", "health-collector-trouble", "not restarted again")
        self.assertEqual(self.restarts(), 3)
        self.assert_all_untouched()


@slow
class JobsBarTheRestart(RestartCase):
    up_words = (*RestartCase.up_words, "--guests", "1")

    def assert_barred(self, reason: str) -> None:
        self.cluster.lab("service", "n2", "libvirtd", "hang")
        self.await_problem("n2", "health-collector-trouble", f"while {reason}")
        self.cluster.lab("service", "n2", "libvirtd", "resume")
        self.await_no_problem("n2", "health-collector-trouble", "not restarted")
        self.assertEqual(self.cluster.service_pid("n2", "libvirtd"), self.hung)

    def create(self, host: str, name: str, devices: str = "") -> None:
        """A guest of which Wardom knows nothing."""
        self.cluster.must(host, "virsh", "create", "/dev/stdin", stdin=f"""<domain type='qemu'>
            <name>{name}</name><memory unit='MiB'>16</memory><devices>{devices}</devices>
            <os><type arch='x86_64' machine='pc'>hvm</type></os></domain>""")
        for where in self.cluster.host_names:
            self.addCleanup(self.cluster.run, where, "virsh", "destroy", name)

    def test_a_block_job(self) -> None:
        self.cluster.must("n2", "sh", "-c", "truncate -s 1M /var/tmp/a; chmod 666 /var/tmp/a")
        self.create("n2", "copied", "<disk type='file'><driver name='qemu' type='raw'/>"
                    "<source file='/var/tmp/a'/><target dev='vda' bus='virtio'/></disk>")
        self.cluster.must("n2", "virsh", "blockcopy", "copied", "vda", "/var/tmp/b")
        self.assert_barred("copied has a block job")

    def migrate_slowly(self, name: str, source: str, target: str) -> None:
        """A hook of the target holds the job up, with the target's QEMU there."""
        self.create(source, name)
        self.add_hook(target, '[ "$2" = started ] || exit 0\ntouch /run/held\n'
                              'for _ in $(seq 3000); do [ -e "$0" ] || break; sleep 0.1; done\n'
                              'rm /run/held')
        self.cluster.must(source, "sh", "-c", f"virsh migrate --live --p2p {name} "
                          f"qemu+tcp://{target}/system >/dev/null 2>&1 &")
        eventually("the migration is held",
                   lambda: self.cluster.run(target, "test", "-e", "/run/held").returncode == 0)

    def test_a_foreign_migration_out(self) -> None:
        self.migrate_slowly("leaver", "n2", "n3")
        self.assert_barred("leaver migrates away")

    def test_a_foreign_migration_in(self) -> None:
        self.migrate_slowly("comer", "n3", "n2")
        self.assert_barred("comer arrives by migration")


@slow
class PendingStart(RestartCase):
    """With the default times, so that the restart comes before the start's deadline."""

    up_words = (*RestartCase.up_words, "--profile", "default")

    def recover_into_hang(self, stop: str) -> str:
        """n1 dies, n2 is chosen, and its libvirtd stops in the start. Returns where g1 runs."""
        earlier = self.restarts()
        self.cluster.must("n1", "wardomctl", "guest", "set", "g1", "--prefer", "n2")
        self.add_hook("n2", stop)
        self.cluster.lab("cut", "n1")
        self.await_restart(earlier + 1)
        log = self.cluster.log_path("n2", "wardomd").read_text()
        self.assertEqual(log.count("start left open"), earlier + 1)

        def settled() -> str | None:
            truth, view = self.cluster.truth()["g1"], self.cluster.guest_view("n3", "g1")
            self.assertLessEqual(len(truth["running_on"]), 1, truth)
            whole = (truth["counting"] and view.get("state") == "running"
                     and truth["running_on"] == [view["owner"]])
            return view["owner"] if whole else None

        owner = eventually("g1 runs, where Wardom says", settled, LIMIT_S, self.cluster.picture)
        for host in ("n2", "n3"):
            qemus = self.cluster.run(host, "pgrep", "-cf", "[-]name guest=g1,").stdout
            self.assertEqual(int(qemus), host == owner, host)
        self.starts_of("g1", 1)
        self.assert_untouched(["g2"])
        return owner

    @staticmethod
    def at(operation: str, stop: str = "kill -STOP $PPID; sleep 1") -> str:
        """On a busy machine the starting thread runs on for a while after the signal."""
        return f'[ "$1 $2" = "g1 {operation}" ] || exit 0\nrm "$0"\n{stop}'

    def test_before_its_qemu_is_spawned(self) -> None:
        self.recover_into_hang(self.at("start"))

    def test_with_its_qemu_half_started(self) -> None:
        self.recover_into_hang(self.at("start", (
            "(until [ -e /run/libvirt/qemu/g1.xml ] && pgrep -f '^/usr/bin/qemu.*guest=g1,'; "
            "do :; done; kill -STOP $PPID) >/dev/null 2>&1 </dev/null &")))

    def test_with_its_qemu_running(self) -> None:
        self.assertEqual(self.recover_into_hang(self.at("started")), "n2")


if __name__ == "__main__":
    unittest.main(verbosity=2)
