#!/usr/bin/python3
"""What `setup` offers: new guests are protected, and alerts go out by mail.

Run as root: /usr/bin/python3 test/lab/test_scenarios_defaults.py
"""

from __future__ import annotations

import email
import email.policy
import unittest

from scenario_support import eventually, slow
from test_scenarios_setup import SETUP, WITH_DATA_DISK, BareCase

PLAIN = ("<domain type='qemu'><name>{}</name><memory unit='MiB'>16</memory>"
         "<os><type>hvm</type></os></domain>")
CERTIFICATE = ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mx"
               " -keyout /run/mx.key -out /run/mx.pem")
# Keeps the last message. With a good certificate, it takes none in clear text.
MAIL_SERVER = r"""
import contextlib, os, pathlib, socket, ssl
server = socket.create_server(("127.0.0.1", 25))
if os.fork():
    os._exit(0)
os.closerange(0, 3)
def serve(connection):
    client = connection.makefile("rwb", 0)
    certificate = pathlib.Path("/run/mx.pem")
    offers_tls = certificate.exists()
    client.write(b"220 lab\r\n")
    while (line := client.readline()) and not line.startswith(b"QUIT"):
        reply = b"250 ok"
        if line.startswith(b"STARTTLS"):
            client.write(b"220 go on\r\n")
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            if certificate.stat().st_size:
                tls.load_cert_chain(certificate, "/run/mx.key")
            client = tls.wrap_socket(connection, server_side=True).makefile("rwb", 0)
            offers_tls = False
            continue
        if offers_tls and line.startswith(b"EHLO"):
            reply = b"250-lab\r\n250 STARTTLS"
        elif offers_tls and certificate.stat().st_size:
            reply = b"530 STARTTLS first"
        elif line.startswith(b"DATA"):
            client.write(b"354 go on\r\n")
            pathlib.Path("/run/mail").write_bytes(b"".join(iter(client.readline, b".\r\n")))
        client.write(reply + b"\r\n")
    client.write(b"221 bye\r\n")
while True:
    with server.accept()[0] as connection, contextlib.suppress(OSError):
        serve(connection)
"""


@slow
class SafeByDefault(BareCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.cluster.must("n1", *SETUP, "--yes", "--protect-new", "yes", "--alerts",
                         "admins@example.org")

    def protected(self) -> list[str]:
        return [guest["name"] for guest in self.cluster.ctl("n1", "guest", "list")]

    def create(self, xml: str, name: str) -> None:
        self.sh("n2", f"virsh define /dev/stdin && virsh start {name}", xml)

    def test_a_new_guest_is_protected_or_named_and_no_other(self) -> None:
        self.sh("n2", "truncate -s 1M /tmp/data.img; virsh create /dev/stdin",
                PLAIN.format("transient"))
        # As Pacemaker's VirtualDomain does with a config file in libvirt's folder.
        self.sh("n2", "cd /etc/libvirt/qemu && cat >resource.xml && virsh create resource.xml",
                PLAIN.format("resource"))
        self.create(PLAIN.format("first"), "first")
        self.create(WITH_DATA_DISK, "with-data")
        eventually("it is protected", lambda: self.protected() == ["first"], 60.0,
                   self.cluster.picture)
        eventually("the other is named", lambda: self.cluster.find_notes(
            "n1", "new-guest-unprotected", "with-data", "/tmp/data.img"), 60.0)
        self.cluster.ctl("n1", "guest", "unprotect", "first")
        self.sh("n2", "systemctl restart wardomd")
        self.create(PLAIN.format("second"), "second")
        eventually("it is protected", lambda: "second" in self.protected(), 60.0)
        self.assertEqual(self.protected(), ["second"])

        old = self.cluster.ctl("n1", "guest", "show", "second")["uuid"]
        self.cluster.ctl("n1", "guest", "stop", "second", "--force")
        self.sh("n2", "virsh undefine second")
        self.create(PLAIN.format("second"), "second")
        eventually("its namesake is named", lambda: self.cluster.find_notes(
            "n1", "new-guest-unprotected", "second", "has its name"), 60.0)
        self.cluster.ctl("n1", "guest", "unprotect", old)
        eventually("it is protected", lambda: self.protected() == ["second"], 90.0)

    def test_mail_arrives(self) -> None:
        self.assertIn("no mail server", self.cluster.run("n1", "wardomctl", "doctor").stdout)
        self.cluster.must("n1", "python3", "-c", MAIL_SERVER)
        self.cluster.must("n1", "wardomctl", "report", "test")
        mail = email.message_from_string(self.sh("n1", "cat /run/mail"),
                                         policy=email.policy.default)
        self.assertEqual(mail["To"], "admins@example.org")
        self.assertRegex(mail["Subject"], "^Wardom .*n1: test$")
        self.assertIn("nothing happened", mail.get_body().get_content())
        self.assertRegex(self.cluster.run("n1", "wardomctl", "doctor").stdout, r"ok +reports")

        for change in (CERTIFICATE, "truncate -s 0 /run/mx.pem"):  # then the handshake fails
            self.sh("n1", f"rm /run/mail && {change}")
            self.cluster.must("n1", "wardomctl", "report", "test")
            self.assertIn("To: admins@example.org", self.sh("n1", "cat /run/mail"))


if __name__ == "__main__":
    unittest.main()
