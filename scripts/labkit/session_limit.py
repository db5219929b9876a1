"""An IPMI BMC with few sessions: relays datagrams to `ipmi_sim`, which always has 63.

    session_limit.py ADDRESS PORT INNER_PORT SESSIONS RECORD IPMI_SIM_COMMAND...

ipmi_sim gives each new session its lowest free slot and shows that in the session id. A higher
slot than SESSIONS is turned into the refusal of a full BMC. The file RECORD gets the highest slot
so far, which is the most sessions that were wanted at once.
"""

from __future__ import annotations

import selectors
import socket
import struct
import subprocess
import sys
import time
from pathlib import Path

PAYLOAD_TYPE_AT = 5
LENGTH_AT = 14
STATUS_AT = 17
SESSION_ID_AT = 24
OPEN_SESSION_RESPONSE = b"\x06\x11"  # RMCP+, and the payload type
INSUFFICIENT_RESOURCES = 1
CLIENT_IDLE_S = 120.0


def granted_slot(packet: bytes) -> int:
    """0 unless the packet opens a session (IPMI 2.0, section 13.18)."""
    opens = packet[PAYLOAD_TYPE_AT - 1:PAYLOAD_TYPE_AT + 1] == OPEN_SESSION_RESPONSE
    if not opens or len(packet) <= SESSION_ID_AT or packet[STATUS_AT] != 0:
        return 0
    return packet[SESSION_ID_AT] >> 1 & 0x3F


def refusal(packet: bytes) -> bytes:
    """The same response with the status of a full BMC, and without the session."""
    short = bytearray(packet[:SESSION_ID_AT])
    struct.pack_into("<H", short, LENGTH_AT, SESSION_ID_AT - LENGTH_AT - 2)
    short[STATUS_AT] = INSUFFICIENT_RESOURCES
    return bytes(short)


class Relay:
    def __init__(self, outer: tuple[str, int], inner: tuple[str, int], sessions: int,
                 record: Path) -> None:
        self.inner, self.sessions, self.record = inner, sessions, record
        self.most = 0
        self.clients: dict[tuple[str, int], tuple[socket.socket, float]] = {}
        self.front = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.front.bind(outer)
        self.selector = selectors.DefaultSelector()
        self.selector.register(self.front, selectors.EVENT_READ)

    def run(self) -> None:
        while True:
            for key, _ in self.selector.select():
                if key.data is None:
                    self.pass_request()
                elif key.data in self.clients:
                    self.pass_response(key.data)

    def pass_request(self) -> None:
        packet, client = self.front.recvfrom(2048)
        now = time.monotonic()
        if client in self.clients:
            back = self.clients[client][0]
        else:
            self.forget_clients(now - CLIENT_IDLE_S)
            back = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            self.selector.register(back, selectors.EVENT_READ, client)
        self.clients[client] = (back, now)
        back.sendto(packet, self.inner)

    def pass_response(self, client: tuple[str, int]) -> None:
        packet = self.clients[client][0].recv(2048)
        slot = granted_slot(packet)
        if slot > self.most:
            self.most = slot
            self.record.write_text(f"{slot}\n")
        self.front.sendto(refusal(packet) if slot > self.sessions else packet, client)

    def forget_clients(self, idle_since: float) -> None:
        for client, (back, last) in list(self.clients.items()):
            if last < idle_since:
                self.selector.unregister(back)
                back.close()
                del self.clients[client]


def main() -> None:
    address, port, inner_port, sessions, record, *command = sys.argv[1:]
    with subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command]) as simulator:
        try:
            Relay((address, int(port)), (address, int(inner_port)), int(sessions),
                  Path(record)).run()
        finally:
            simulator.kill()


if __name__ == "__main__":
    main()
