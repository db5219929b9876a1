"""A badly behaved client of a lab host's control socket, for test_scenarios_access.py.

To the socket that its argument names, it sends oversized, malformed, slow and very many requests
until /tmp/flood-ends exists, and prints how each kind was answered.
"""

import collections
import contextlib
import json
import os
import socket
import sys
import threading
import time

LINES = {
    "oversized": b'{"do":"why","about":"' + b"x" * 300_000 + b'"}\n',
    "deep": b"[" * 5000 + b"\n",
    "malformed": b'{"do":\xff\n',
    "forbidden": b'{"do":"disarm"}\n',
    "status": b'{"do":"status"}\n',
    "relayed": b'{"do":"migration-list"}\n',
    "plan": b'{"do":"balance-plan"}\n',
}
answers = {kind: collections.Counter() for kind in (*LINES, "slow")}


def outcome(client: socket.socket) -> str:
    line = client.makefile("rb").readline()
    return json.loads(line).get("refused", "served") if line else "closed"


def connected() -> socket.socket:
    client = socket.socket(socket.AF_UNIX)
    client.connect(sys.argv[1])
    return client


def ask(kind: str) -> None:
    with connected() as client:
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            client.sendall(LINES[kind])
        answers[kind][outcome(client)] += 1


def flood(kind: str) -> None:
    while not os.path.exists("/tmp/flood-ends"):
        ask(kind)
        time.sleep(0.002)  # other labs share the processors


def main() -> None:
    for kind in LINES:
        ask(kind)
    slow = [connected() for _ in range(20)]
    for client in slow:
        client.sendall(b'{"do":')
    threads = [threading.Thread(target=flood, args=(kind,)) for kind in LINES]
    for thread in threads:
        thread.start()
    answers["slow"].update(map(outcome, slow))
    while not answers["status"]["rate"] and not os.path.exists("/tmp/flood-ends"):
        time.sleep(0.05)
    open("/tmp/flood-was-limited", "w").close()
    for thread in threads:
        thread.join()
    print(json.dumps(answers))


if __name__ == "__main__":
    main()
