#!/usr/bin/python3
"""A receiver of reports over HTTP, which writes down what it gets.

    http_sink.py PORT_FILE REQUESTS_FILE [ADDRESS] [PORT]

The path says how it answers: /ok takes everything, /refuse calls it a bad request, /hang never
answers, /busy/N answers 500 N times and then takes what comes. /v3/auth/tokens and /v1/notifications
answer as Keystone and Masakari do, by tokens that are good for one notification.
/segment/notifications needs no token and answers 409 as Masakari does: to a duplicate, and about a host
that was reported as stopped and is therefore on maintenance. The port goes into PORT_FILE once it
listens; each request is a line of JSON in REQUESTS_FILE, written before the answer.
"""
import hashlib
import hmac
import http.server
import json
import os
import sys
import threading
import time

SECRET = b"a secret of the tests"


class Handler(http.server.BaseHTTPRequestHandler):
    seen: dict[str, int] = {}
    lock = threading.Lock()
    token = ""
    notified: list[tuple[str, dict]] = []

    def conflict(self, notification: dict) -> str:
        host, payload = notification["hostname"], notification["payload"]
        if any(name == host and old["event"] == "STOPPED" for name, old in self.notified):
            return f"{host} is already under maintenance."
        if (host, payload) in self.notified:
            return f"This one about {host} is duplicate."
        self.notified.append((host, payload))
        return ""

    def openstack(self, word: str) -> int:
        if word == "v3":
            Handler.token = f"token-{self.seen[self.path]}"
            return 201
        good = self.headers["X-Auth-Token"] == self.token != ""
        Handler.token = ""
        return 202 if good else 401

    def do_GET(self):
        known = self.path.startswith("/segment") or self.headers["X-Auth-Token"] == self.token
        self.send_response(200 if known else 401)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_POST(self):
        arrived_ms = time.time_ns() // 1_000_000
        body = self.rfile.read(int(self.headers["Content-Length"]))
        with self.lock:
            before = self.seen.get(self.path, 0)
            self.seen[self.path] = before + 1
        word, _, number = self.path[1:].partition("/")
        busy = word == "busy" and before < int(number)
        status = 500 if busy else 400 if word == "refuse" else 200
        if word in ("v1", "v3"):
            status = self.openstack(word)
        answer = b""
        if word == "segment":
            status = 202
            if why := self.conflict(json.loads(body)["notification"]):
                status = 409
                answer = json.dumps({"conflictingRequest": {"code": 409, "message": why}}).encode()
        digest = hmac.new(SECRET, body, hashlib.sha256).hexdigest()
        line = {"arrived_ms": arrived_ms, "path": self.path, "status": status,
                "from": self.client_address[0],
                "event": self.headers["X-Wardom-Event"], "id": self.headers["X-Wardom-Report"],
                "signed": self.headers["X-Wardom-Signature"] == f"sha256={digest}",
                "report": json.loads(body)}
        with self.lock, open(sys.argv[2], "a", encoding="utf-8") as log:
            log.write(json.dumps(line) + "\n")
        if word == "hang":
            threading.Event().wait()  # until the test ends this process
        self.send_response(status)
        if word == "v3":
            self.send_header("X-Subject-Token", self.token)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


def main() -> None:
    address = sys.argv[3] if len(sys.argv) > 3 else "127.0.0.1"
    port = int(sys.argv[4]) if len(sys.argv) > 4 else 0
    server = http.server.ThreadingHTTPServer((address, port), Handler)
    server.daemon_threads = True
    with open(sys.argv[1] + ".new", "w", encoding="utf-8") as file:
        file.write(str(server.server_address[1]))
    os.rename(sys.argv[1] + ".new", sys.argv[1])
    server.serve_forever()


if __name__ == "__main__":
    main()
