#!/usr/bin/python3
"""What guests need of their hosts is known before a host dies, and decides where they go.

Run as root: /usr/bin/python3 test/lab/slow_needs.py
"""

from __future__ import annotations

import json
import time
import unittest

from scenario_support import GUEST_XML, ScenarioCase, eventually

TOML = "/etc/wardom/wardom.toml"
BRIDGE = ("ip link add br0 type bridge && ip link add up0 type veth peer name sw0 && "
          "ip link set up0 master br0 up && ip link set sw0 up && ip link set br0 up")
LUN = "/dev/san/g1"
NVRAM = "/srv/shared/g1_VARS.fd"


class Needs(ScenarioCase):
    """One guest, g1 on n1, whose definition each test changes."""

    up_words = ("--hosts", "3", "--guests", "1", "--profile", "default")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for host in cls.cluster.host_names:
            toml = cls.cluster.must(host, "cat", TOML).replace("[guests]\n", "")
            toml += '\n[guests]\nshared_paths = ["/dev/san", "/srv/shared"]\n'
            cls.cluster.must(host, "tee", TOML, stdin=toml)
            for action in ("stop", "start"):
                cls.cluster.lab("service", host, "wardomd", action)
            eventually("all hosts are alive", cls.cluster.all_alive, 60)

    def reset(self):
        if self.cluster.is_powered("n1"):
            self.define()
            self.await_rejections({})

    def sh(self, host, line):
        return self.cluster.must(host, "sh", "-c", line)

    def define(self, devices="", boot=""):
        xml = self.cluster.must("n1", "cat", GUEST_XML.format("g1"))
        xml = xml.replace("<devices>", f"<devices>{devices}").replace("</os>", f"{boot}</os>")
        self.cluster.must("n1", "virsh", "define", "/dev/stdin", stdin=xml)

    def await_rejections(self, expected):
        """Until whatif rejects exactly these hosts, with these words."""
        def rejected():
            guests = self.cluster.ctl("n3", "whatif", "--fail", "n1")["guests"]
            return {one["host"]: one["why"] for guest in guests for one in guest["rejected"]}

        def agrees():
            found = rejected()
            return found.keys() == expected.keys() and all(
                words in found[host] for host, words in expected.items())

        # A host tells of a new interface once a minute.
        eventually(f"whatif rejects {expected}", agrees, 90, explain=rejected)

    def test_1_a_namesake_is_foretold(self):
        for host in ("n2", "n3"):
            self.sh(host, f"grep -v '<uuid>' {GUEST_XML.format('g1')} | virsh define /dev/stdin")
        self.await_rejections(dict.fromkeys(("n2", "n3"), "has another guest called g1"))
        self.await_problem("n2", "no-room-after-failure", "g1")
        for host in ("n2", "n3"):
            self.sh(host, "virsh undefine g1")

    def test_2_an_unsafe_change_suspends_recovery_until_it_is_waived(self):
        self.define("<serial type='dev'><source path='/dev/ttyS7'/></serial>")
        for host in self.cluster.host_names:
            self.await_problem(host, "recovery-suspended", "g1", "chardev:/dev/ttyS7")
        self.assertIn("ttyS7", self.cluster.ctl("n2", "guest", "show", "g1")["xml"])
        self.await_rejections(dict.fromkeys(("n2", "n3"), "suspended"))
        for host in ("n1", "n2"):
            done = self.cluster.run(host, "wardomctl", "guest", "check", "g1", "--json")
            self.assertEqual(done.returncode, 3, done.stderr)
            self.assertEqual(json.loads(done.stdout)["refusals"][0]["id"], "chardev:/dev/ttyS7")
        said = self.sh("n1", "wardomctl guest protect g1 --waive chardev:/dev/ttyS7")
        self.assertIn("remark  chardev:/dev/ttyS7: waived", said)
        self.await_rejections({})
        self.await_note("n2", "guest-has-waivers", "ttyS7")

    def test_3_an_address_a_device_and_nvram_are_needs(self):
        self.define("<graphics type='vnc' autoport='yes' listen='192.0.2.11'/>")
        self.sh("n3", "ip address add 192.0.2.11 dev lo")
        self.await_rejections({"n2": "has no address:192.0.2.11"})
        for host in ("n1", "n2"):
            self.sh(host, f"mkdir -p /dev/san && touch {LUN}")
        self.define(f"<disk type='block' device='cdrom'><source dev='{LUN}'/>"
                    "<target dev='hdc'/></disk>")
        self.await_rejections({"n3": f"has no device:{LUN}"})
        for host in ("n1", "n3"):
            self.sh(host, f"mkdir -p /srv/shared && touch {NVRAM}")
        self.define(boot=f"<loader type='pflash'>/usr/bin/true</loader><nvram>{NVRAM}</nvram>"
                         "</os><features><acpi/></features><os>")
        self.await_rejections({"n2": f"does not see its TPM state or NVRAM {NVRAM}"})

    def test_4_a_guest_goes_where_its_bridge_has_a_link(self):
        """The last one: n1 stays off."""
        for host in self.cluster.host_names:
            self.sh(host, BRIDGE)
        self.define("<interface type='bridge'><source bridge='br0'/></interface>")
        self.sh("n1", "wardomctl guest set g1 --prefer n2")
        self.sh("n2", "ip link set sw0 down")
        self.await_rejections({"n2": "interface:br0"})
        self.cluster.lab("cut", "n1")
        self.assertEqual(self.await_recovery("n1", 90), {"g1": "n3"})


class ManyImages(ScenarioCase):
    up_words = ("--hosts", "2", "--guests", "0", "--profile", "default")

    def protect(self, name, image=None):
        self.cluster.must("n1", "virsh", "define", "/dev/stdin", stdin=(
            f"<domain type='qemu'><name>{name}</name><memory>16384</memory>"
            "<os><type>hvm</type></os>"
            "<devices><disk><driver type='qcow2'/><target dev='hda'/>"
            f"<source file='/srv/shared/{image or name}'/></disk></devices></domain>"))
        return self.cluster.run("n1", "wardomctl", "guest", "protect", name)

    def images_read_for(self, name):
        """By their access times, on both hosts."""
        for host in self.cluster.host_names:
            self.cluster.must(host, "sh", "-c", "touch -a -d @1 /srv/shared/*")
        self.assertEqual(self.protect(name).returncode, 0)
        time.sleep(3)
        return {image for host in self.cluster.host_names for image in self.cluster.must(
            host, "find", "/srv/shared", "-type", "f", "-amin", "-60", "-printf", "%f ").split()}

    def test_protecting_a_guest_reads_only_its_own_image(self):
        for host in self.cluster.host_names:
            self.cluster.must(host, "sh", "-c", f"""
                mkdir -p /srv/shared; cd /srv/shared
                for name in a b c d e; do qemu-img create -q -f qcow2 $name 1M; done; ln -s a alias
                printf '\\n[guests]\\nshared_paths = ["/srv/shared"]\\n' >>{TOML}""")
            for action in ("stop", "start"):
                self.cluster.lab("service", host, "wardomd", action)
            eventually("all hosts are alive", self.cluster.all_alive, 60)
        for name in "abc":
            self.images_read_for(name)
        # Once a minute all images are read.
        self.assertTrue(any(self.images_read_for(name) == {name} for name in "de"))
        self.assertIn("a disk of protected guest a", self.protect("twin", "alias").stderr)


class LostNetwork(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "1")

    def test_a_guest_leaves_a_host_whose_bridge_has_lost_its_link(self):
        for host in self.cluster.host_names:
            self.cluster.must(host, "sh", "-c", BRIDGE)
        self.cluster.ctl("n1", "guest", "stop", "g1", "--force")
        self.cluster.must("n1", "virsh", "attach-interface", "g1", "bridge", "br0", "--config")
        self.cluster.ctl("n1", "guest", "start", "g1", "--on", "n1")
        boot = eventually("g1 has booted", lambda: (one := self.cluster.truth()["g1"])["counting"]
                          and one["boot"])
        for host in ("n1", "n2"):
            self.cluster.must(host, "ip", "link", "set", "sw0", "down")
        eventually("g1 is on n3", lambda: self.cluster.truth()["g1"]["running_on"] == ["n3"], 180,
                   self.cluster.picture)
        self.assertEqual(self.cluster.truth()["g1"]["boot"], boot)
        eventually("`why` says why", lambda: "network" in self.cluster.must(
            "n2", "wardomctl", "why", "-v", "g1"))


if __name__ == "__main__":
    unittest.main()
