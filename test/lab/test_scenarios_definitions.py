#!/usr/bin/python3
"""An edit of a definition is never undone, and an older definition never wins.

Run as root: /usr/bin/python3 test/lab/test_scenarios_definitions.py
"""

from __future__ import annotations

import json
import re
import time
import unittest

from migration_support import add_overlay
from scenario_support import GUEST_XML, eventually, slow
from test_scenarios_data_safety import RECOVERY_S, SlipCase
from test_scenarios_shutdown import SHUTDOWN

FILE = "/etc/libvirt/qemu/g1.xml"
# Until a change is in the record and the mark, or in the keeper's heartbeat.
NOTICED_S = 4.0


class DefinitionCase(SlipCase):
    def setUp(self) -> None:
        super().setUp()
        time.sleep(NOTICED_S)

    def edit(self, host: str, script: str) -> None:
        self.cluster.must(host, "sh", "-c",
                          f"virsh dumpxml --inactive g1 | sed '{script}' | virsh define /dev/stdin")

    def describe(self, text: str) -> None:
        self.cluster.must("n1", "virsh", "desc", "g1", "--config", text)
        time.sleep(NOTICED_S)

    def await_running(self, guest: str = "g1") -> str:
        """Gives the XML by which it runs."""
        [host] = eventually(f"{guest} runs", lambda: self.cluster.truth()[guest]["running_on"],
                            RECOVERY_S, self.cluster.picture)
        return self.cluster.must(host, "virsh", "dumpxml", guest)

    def shut_guests_down(self) -> None:
        done = self.cluster.run("n2", "wardomctl", *SHUTDOWN, "--guests-only", "--json")
        said = json.loads(done.stdout)
        self.assertEqual((done.returncode, said["killed"], said["errors"]), (1, ["g1"], []))

    def stop_wardomd(self) -> None:
        self.cluster.lab("service", "n1", "wardomd", "stop")
        self.await_state("n1", "daemon-down", "n2", "n3")

    def reboot(self, state: str = "dead") -> None:
        self.cluster.lab("cut", "n1")
        self.await_state("n1", state, "n2", "n3")
        self.cluster.heal()


class EditedWhereRefused(DefinitionCase):
    def test_the_next_attempt_goes_by_the_edit(self) -> None:
        self.edit("n1", 's|</os>|<bios rebootTimeout="7"/>&|')
        time.sleep(NOTICED_S)
        for host in ("n2", "n3"):
            self.add_hook(host, '[ "$2" != prepare ] || ! grep -q rebootTimeout')
        self.cluster.lab("cut", "n1")
        self.await_problem("n2", "guest-fits-nowhere", "g1", "n2:", "n3:")
        self.edit("n3", "/rebootTimeout/d")
        self.await_running()


@slow
class StoppedGuestOfARestoredHost(DefinitionCase):
    def test_the_record_replaces_the_backups_definition(self) -> None:
        self.describe("of-the-backup")
        backup = self.cluster.must("n1", "cat", FILE)
        self.describe("of-today")
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.must("n1", "tee", FILE, stdin=backup)
        self.reboot()
        eventually("virsh starts it", lambda: self.cluster.run(
            "n1", "virsh", "start", "g1").returncode == 0, RECOVERY_S, self.cluster.picture)
        self.assertIn("of-today", self.await_running())
        self.cluster.must("n1", "grep", "-rq", "of-the-backup", "/var/lib/wardom/definitions")
        self.await_note("n2", "stale-definition", "g1", "virsh define")


@slow
class RestoredOnARunningHost(DefinitionCase):
    def test_the_record_wins_unless_a_person_defines_the_file(self) -> None:
        self.describe("of-the-backup")
        backup = self.cluster.must("n1", "cat", FILE)
        self.describe("of-today")
        self.cluster.lab("service", "n1", "libvirtd", "stop")
        self.cluster.must("n1", "tee", FILE, stdin=backup)
        self.cluster.lab("service", "n1", "libvirtd", "start")
        remedy = self.await_note("n2", "stale-definition", "g1")["do"]
        eventually("it is replaced", lambda: "of-today" in self.cluster.must("n1", "cat", FILE))
        self.assertIn("of-today", self.cluster.ctl("n2", "guest", "show", "g1")["xml"])
        self.cluster.must("n1", "sh", "-c", remedy.split("`")[1])
        eventually("a person's definition is recorded", lambda: "of-the-backup" in
                   self.cluster.ctl("n2", "guest", "show", "g1")["xml"])
        self.assert_all_untouched()


@slow
class EditedWithoutWardomd(DefinitionCase):
    def test_the_guest_waits_for_its_host_to_boot(self) -> None:
        self.shut_guests_down()
        self.stop_wardomd()
        self.describe("edited-meanwhile")
        self.cluster.ctl("n2", "arm")
        self.await_problem("n2", "guest-record-outdated", "g1", "n1")
        self.reboot()
        self.assertIn("edited-meanwhile", self.await_running())


@slow
class DefinedAnewAfterABoot(DefinitionCase):
    def test_the_first_definition_of_a_lost_guest_counts(self) -> None:
        self.cluster.ctl("n2", "disarm")
        self.shut_guests_down()
        self.cluster.must("n1", "virsh", "undefine", "g1")
        self.reboot("suspect")  # a disarmed domain gives no verdict
        time.sleep(NOTICED_S)
        xml = self.cluster.must("n1", "cat", GUEST_XML.format("g1"))
        self.cluster.must("n1", "virsh", "define", "/dev/stdin",
                          stdin=xml.replace("</uuid>", "</uuid><title>anew</title>"))
        time.sleep(NOTICED_S)
        self.cluster.ctl("n2", "arm")
        self.assertIn("<title>anew", self.await_running())


@slow
class SnapshotWithoutWardomd(DefinitionCase):
    up_words = (*SlipCase.up_words, "--guests", "2", "--one-home")

    def test_only_that_guest_waits_and_then_starts_on_its_new_image(self) -> None:
        self.stop_wardomd()
        add_overlay(self.cluster, "n1", "g1")
        self.cluster.must("n1", "virsh", "desc", "g2", "--config", "--live", "no disk")
        for service in ("libvirtd", "keeper"):
            self.cluster.kill_service("n1", service)
        time.sleep(NOTICED_S)
        self.cluster.lab("cut", "n1")
        self.await_running("g2")
        self.await_problem("n2", "guest-record-outdated", "g1", "boot n1")
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], [])
        self.cluster.heal()
        self.assertIn("g1-overlay", self.await_running())


@slow
class SnapshotOnAHostThatIsLost(DefinitionCase):
    def test_guest_start_is_refused_until_guest_stop(self) -> None:
        self.stop_wardomd()
        add_overlay(self.cluster, "n1", "g1")
        time.sleep(NOTICED_S)
        self.cluster.lab("cut", "n1")
        self.await_state("n1", "dead", "n2", "n3")
        self.assert_refused("n3", "wardomctl guest stop g1", "wardomctl", "guest", "start", "g1")
        self.await_problem("n3", "guest-record-outdated", "g1", "n1")
        for words in (["--all"], ["--all", "--force"], ["g1"]):
            self.assert_refused("n3", "give that change up", "wardomctl", "guest", "stop", *words)
        remove = ("wardomctl", "host", "remove", "n1", "--yes")
        self.assert_refused("n3", "boot n1", *remove)
        self.cluster.ctl("n3", "disarm")  # only an acting decider lists the problem
        self.await_no_problem("n3", "guest-record-outdated")
        self.assert_refused("n3", "boot n1", *remove)
        self.cluster.ctl("n3", "arm")
        self.assert_refused("n3", "boot n1", *remove)
        self.assertIn("on n3", self.cluster.ctl("n3", "guest", "stop", "g1", "--force")["warning"])
        self.edit("n3", "s|</uuid>|&<title>checked</title>|")
        self.cluster.ctl("n3", "guest", "start", "g1")
        self.assertIn("<title>checked", self.await_running())


@slow
class SnapshotOfAResource(DefinitionCase):
    START = ("env", "OCF_RESOURCE_INSTANCE=vm", f"OCF_RESKEY_config={GUEST_XML.format('g1')}",
             "/usr/lib/ocf/resource.d/wardom/Guest", "start")

    def test_pacemakers_start_is_refused(self) -> None:
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.ctl("n1", "guest", "unprotect", "g1")
        self.cluster.must("n1", *self.START)
        time.sleep(NOTICED_S)
        self.stop_wardomd()
        add_overlay(self.cluster, "n1", "g1")
        time.sleep(NOTICED_S)
        self.cluster.lab("cut", "n1")
        self.await_state("n1", "dead", "n2")
        self.assert_refused("n2", "boot that host", *self.START)
        time.sleep(NOTICED_S)
        self.cluster.must("n2", "virsh", "define", GUEST_XML.format("g1"))
        for verb in ("protect", "unprotect"):
            self.cluster.ctl("n2", "guest", verb, "g1")
        self.cluster.must("n2", *self.START)


@slow
class SnapshotInAGuardedDomain(DefinitionCase):
    up_words = ("--hosts", "6", "--domains", "2", "--guests", "2", "--one-home", "--guarded",
                "--outage", "fence")

    def test_the_guardian_leaves_that_guest_until_it_is_told(self) -> None:
        self.stop_wardomd()
        add_overlay(self.cluster, "n1", "g1")
        time.sleep(NOTICED_S)
        for host in ("n3", "n2", "n1"):
            self.cluster.lab("cut", host)
        self.await_running("g2")
        problem = self.await_problem("n4", "takeover-waits", "g1", "old disks")
        self.assertEqual(self.cluster.truth()["g1"]["running_on"], [])
        self.cluster.must("n4", "sh", "-c", problem["do"].split("`")[1])
        self.await_running()


@slow
class VirshStartWithoutNvram(DefinitionCase):
    def test_it_is_refused_until_the_guest_is_protected_again(self) -> None:
        nvram = "/srv/shared/g1_VARS.fd"
        self.configure_guests('shared_paths = ["/srv/shared"]')
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.must("n1", "sh", "-ec", "install -d -m 777 /srv/shared; cd /srv/shared; "
                          f"truncate -s 128K code.fd template.fd {nvram}")
        self.edit("n1", 's|</os>|<loader readonly="yes" type="pflash">/srv/shared/code.fd</loader>'
                  f'<nvram template="/srv/shared/template.fd">{nvram}</nvram>&'
                  "<features><acpi/></features>|")
        eventually("it is checked", lambda: f"state:{nvram}" in self.cluster.ctl(
            "n1", "guest", "show", "g1")["needs"])
        time.sleep(NOTICED_S)
        self.cluster.must("n1", "rm", nvram)
        self.assert_refused("n1", f"NVRAM {nvram}", "virsh", "start", "g1", "--paused")
        self.cluster.ctl("n1", "guest", "protect", "g1")
        self.cluster.must("n1", "virsh", "start", "g1", "--paused")


@slow
class DiskOfAGuestThatIsOff(DefinitionCase):
    up_words = (*SlipCase.up_words, "--guests", "2")

    def test_the_guest_that_had_it_first_is_recovered(self) -> None:
        self.cluster.ctl("n2", "guest", "stop", "g2", "--force")
        self.cluster.must("n2", "sh", "-c", "virsh dumpxml g2 | sed '/<source/s/g2/g1/' "
                          "| virsh define /dev/stdin")
        time.sleep(NOTICED_S)
        self.cluster.must("n3", "rm", "/var/lib/wardom/protected-disks")  # as on a new host
        self.restart_wardomd("n3")
        self.cluster.ctl("n1", "guest", "set", "g1", "--avoid", "n2")
        self.cluster.lab("cut", "n1")
        self.await_elsewhere()
        self.assert_refused("n2", "protected guest g1", "wardomctl", "guest", "start", "g2")


@slow
class DiskAddedToARunningGuest(DefinitionCase):
    up_words = DiskOfAGuestThatIsOff.up_words

    def test_the_guest_that_writes_it_is_recovered(self) -> None:
        xml = self.cluster.must("n1", "cat", GUEST_XML.format("g1"))
        [disk] = re.findall("(?s)<disk.*?</disk>", xml)
        self.cluster.must("n2", "virsh", "attach-device", "g2", "/dev/stdin", "--config",
                          stdin=disk.replace("hda", "hdb"))
        self.cluster.ctl("n1", "guest", "set", "g1", "--avoid", "n2")
        eventually("n3 has the edit",
                   lambda: "hdb" in self.cluster.ctl("n3", "guest", "show", "g2")["xml"])
        self.cluster.lab("cut", "n1")
        self.await_elsewhere()
        self.cluster.ctl("n2", "guest", "stop", "g2", "--force")
        self.assert_refused("n2", "protected guest g1", "wardomctl", "guest", "start", "g2")


@slow
class TransientGuestEndsUnseen(DefinitionCase):
    up_words = (*SlipCase.up_words, "--guests", "2", "--one-home")

    def test_it_is_a_problem_and_does_not_start_on_the_image_that_it_left(self) -> None:
        self.cluster.must("n1", "sh", "-c", "virsh undefine g1 && virsh undefine g2")
        time.sleep(NOTICED_S)
        self.stop_wardomd()
        add_overlay(self.cluster, "n1", "g1")
        time.sleep(NOTICED_S)
        self.cluster.must("n1", "sh", "-c",
                          "cd /run/libvirt/qemu; kill -9 $(cat g1.pid) $(cat g2.pid)")
        eventually("libvirt forgets both", lambda: not self.cluster.defined("n1"))
        self.cluster.lab("service", "n1", "wardomd", "start")
        self.await_problem("n2", "guest-failed", "g2")
        self.cluster.ctl("n2", "guest", "retry", "g2")
        self.restart_wardomd("n1")
        self.await_problem("n2", "guest-record-outdated", "g1")
        self.assert_refused("n2", "guest stop g1", "wardomctl", "guest", "start", "g1")
        self.assert_refused("n2", "give that change up", "wardomctl", "guest", "stop", "g1")
        self.cluster.ctl("n2", "guest", "stop", "g1", "--force")
        xml = self.cluster.ctl("n2", "guest", "show", "g1")["xml"]
        self.cluster.must("n1", "virsh", "define", "/dev/stdin",
                          stdin=xml.replace("</uuid>", "</uuid><title>checked</title>"))
        self.cluster.ctl("n2", "guest", "start", "g1")
        self.assertIn("<title>checked", self.await_running())


@slow
class SnapshotOfATransientGuest(DefinitionCase):
    def test_its_own_host_does_not_start_it_on_the_old_image_after_a_boot(self) -> None:
        self.cluster.must("n1", "virsh", "undefine", "g1")
        time.sleep(NOTICED_S)
        self.stop_wardomd()
        add_overlay(self.cluster, "n1", "g1")
        self.cluster.must("n1", "rm", "-f", FILE)  # the snapshot writes it again
        time.sleep(NOTICED_S)
        self.reboot()
        eventually("n1 can take guests", lambda: "could not be recorded" in self.cluster.run(
            "n1", "wardomctl", "guest", "start", "g1", "--on", "n1").stderr)
        for host in ("n1", "n1", "n2"):
            self.assert_refused("n1", "wardomctl guest stop g1", "wardomctl", "guest", "start",
                                "g1", "--on", host)
        time.sleep(NOTICED_S)
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.edit("n1", "s|</uuid>|&<title>checked</title>|")
        self.cluster.ctl("n1", "guest", "start", "g1")
        self.assertIn("<title>checked", self.await_running())


@slow
class BackupFromBeforeTheProtection(DefinitionCase):
    def test_a_person_chooses_between_it_and_the_record(self) -> None:
        self.describe("of-today")
        for verb, of_today in (("stop", True), ("protect", False)):
            self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
            self.cluster.must("n1", "cp", GUEST_XML.format("g1"), FILE)
            self.reboot()
            self.assert_refused("n2", "may be from a backup", "wardomctl", "guest", "start", "g1")
            self.await_problem("n2", "stale-definition", "g1", f"guest {verb} g1")
            self.cluster.ctl("n1", "guest", verb, "g1")
            self.cluster.ctl("n1", "guest", "start", "g1")
            self.assertEqual("of-today" in self.await_running(), of_today)
            time.sleep(NOTICED_S)


if __name__ == "__main__":
    unittest.main()
