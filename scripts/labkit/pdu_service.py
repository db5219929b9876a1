"""A PDU that speaks the telnet dialect of a NETIO-230B, as Debian's fence_netio drives it.

Each outlet is a file that holds 0 or 1. Beside it, a file with the suffix `.mode` may say:
`lie` (reads off, and switches nothing), `hang` (never answers), `stuck` (takes orders, stays on).
"""

from __future__ import annotations

import contextlib
import os
import re
import socketserver
from collections.abc import Callable
from pathlib import Path

MAX_LINE_BYTES = 512
IDLE_LIMIT_S = 120
# The client's offers of telnet options, which stay unanswered, and the NUL after a CR.
TELNET_BYTES = re.compile(rb"\xff[\xfb-\xfe].|\0", re.DOTALL)


def mode_of(outlet: Path) -> str:
    try:
        return outlet.with_suffix(".mode").read_text().strip()
    except FileNotFoundError:
        return "up"


def put(path: Path, word: str) -> None:
    """A reader never sees half a file."""
    new = path.with_name(f"{path.name}.{os.urandom(4).hex()}")
    new.write_text(f"{word}\n")
    new.replace(path)


def is_on(outlet: Path) -> bool:
    return outlet.read_text().strip() == "1"


class Pdu(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True

    def __init__(self, address: tuple[str, int], login: tuple[str, str], outlets: dict[str, Path],
                 switch: Callable[[str, bool], None]) -> None:
        """`switch` gets a plug and its new state, and returns when that holds."""
        super().__init__(address, Session)
        self.login = login
        self.outlets = outlets
        self.switch = switch

    def port_command(self, words: list[str]) -> str | None:
        """None: no answer."""
        if words[0] == "setup":
            return f'250 "outlet{words[-1]}" manual 5 1'
        outlet = self.outlets.get(words[0])
        if outlet is None or words[1:] not in ([], ["0"], ["1"]):
            return "501 INVALID PARAMETR"
        mode = mode_of(outlet)
        if mode == "hang":
            return None
        if len(words) == 1:
            return f"250 {int(mode != 'lie' and is_on(outlet))}"
        if mode == "up":
            self.switch(words[0], words[1] == "1")
        return "250 OK"


class Session(socketserver.StreamRequestHandler):
    server: Pdu
    timeout = IDLE_LIMIT_S
    disable_nagle_algorithm = True

    def say(self, line: str) -> None:
        self.wfile.write(f"{line}\r\n".encode())

    def handle(self) -> None:
        with contextlib.suppress(OSError):
            self.say("100 HELLO 00000000 - KSHELL V1.5")
            self.converse()

    def converse(self) -> None:
        logged_in = False
        while line := self.rfile.readline(MAX_LINE_BYTES):
            words = TELNET_BYTES.sub(b"", line).decode(errors="replace").split()
            if words[:1] == ["quit"]:
                self.say("110 BYE")
                return
            if words[:1] == ["login"]:
                logged_in = tuple(words[1:]) == self.server.login
                self.say("250 OK" if logged_in else "503 INVALID LOGIN")
            elif logged_in and len(words) > 1 and words[0] == "port":
                if answer := self.server.port_command(words[1:]):
                    self.say(answer)
            elif words:
                self.say("502 UNKNOWN COMMAND" if logged_in else "505 FORBIDDEN")
