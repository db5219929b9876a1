"""A lab host's Cockpit on a loopback address of this machine, for a person's own browser."""

from __future__ import annotations

import contextlib
import socket
import socketserver
import threading

from . import console, errors, netns
from .layout import Host, Lab

CONNECT_LIMIT_S = 3.0


class Forwarder(socketserver.ThreadingTCPServer):
    """Host i is 127.0.0.i: browsers keep one login for each address, whatever the port."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, lab: Lab, host: Host) -> None:
        super().__init__((f"127.0.0.{host.id}", 0), Connection)
        self.lab = lab
        self.host = host
        self.starting = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    @property
    def address(self) -> str:
        name, port = self.socket.getsockname()
        return f"http://{name}:{port}/wardom"

    def connect(self) -> socket.socket:
        """Starts Cockpit on a host that has booted anew, as cockpit.socket would."""
        try:
            return self.dial()
        except ConnectionRefusedError:
            with self.starting:
                if not console.listens(self.lab, self.host):
                    console.start(self.lab, self.host)
            return self.dial()

    def dial(self) -> socket.socket:
        with netns.inside(self.lab.fabric):
            far = socket.create_connection((self.host.address("mgmt"), console.PORT),
                                           CONNECT_LIMIT_S)
        far.settimeout(None)
        return far


class Connection(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        assert isinstance(self.server, Forwarder)
        try:
            far = self.server.connect()
        except (OSError, errors.LabError):
            return  # the host is off, which the browser shows as a closed connection
        with far:
            threading.Thread(target=pump, args=(far, self.request), daemon=True).start()
            pump(self.request, far)


def pump(source: socket.socket, sink: socket.socket) -> None:
    with contextlib.suppress(OSError):
        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(1 << 16):
            sink.sendall(data)
    with contextlib.suppress(OSError):
        sink.shutdown(socket.SHUT_RDWR)
