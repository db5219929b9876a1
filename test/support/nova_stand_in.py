#!/usr/bin/env python3
"""A stand-in for Keystone and Nova on loopback, for the faults that the real ones do not make.

    nova_stand_in.py PORT_FILE REQUESTS_FILE [CERTIFICATE_FILE]

With a certificate's file, which it writes, it speaks TLS. Each request but those to /control is a
line of JSON in REQUESTS_FILE. A POST to /control changes the keys of `STATE` that it names; "add"
adds instances, and "finish" ends all migrations. An instance whose name begins with "stuck" finds
no host, and one with "locked" is refused.
"""
import http.server
import json
import os
import ssl
import subprocess
import sys
import threading
import urllib.parse
import uuid

PAGE = 2
HOST = "OS-EXT-SRV-ATTR:host"
TASK = "OS-EXT-STS:task_state"
SERVICE = "0f4ba1c2-0000-4000-8000-000000000001"
STATE = {
    "password": "open sesame", "token": "token-1", "status": "enabled", "disabled_reason": None,
    "regions": ["one"],
    # A part of a path, and what a request to it gets: a status, "drop" (the request is carried out,
    # and not answered), "hang", "huge", or any other text as the body.
    "faults": {},
}
SERVERS = []
LOCK = threading.Lock()


def control(asked):
    for one in asked.pop("add", []):
        SERVERS.append({"id": str(uuid.uuid4()), "status": "ACTIVE", HOST: "n1", TASK: None, **one})
    if asked.pop("finish", False):
        for server in SERVERS:
            if server[TASK] == "migrating":
                server.update({TASK: None, "status": "ACTIVE",
                               HOST: "n1" if server["name"].startswith("stuck") else "n2"})
    STATE.update(asked)
    return 200, {**STATE, "migrating": [s["name"] for s in SERVERS if s[TASK] == "migrating"]}


def refusal(code, message):
    return code, {"refusal": {"code": code, "message": message}}


def log_in(asked):
    password = asked["auth"]["identity"]["password"]["user"]["password"]
    if password != STATE["password"]:
        return refusal(401, f"{password} is not the password")
    return 201, {"token": {"catalog": [{"type": "compute", "endpoints": [
        {"interface": "public", "region_id": region, "url": f"{ORIGIN}/{region}/"}
        for region in STATE["regions"]]}]}}


def page_of(query):
    """As for a user who may not filter by host."""
    ids = [server["id"] for server in SERVERS]
    first = ids.index(query["marker"]) + 1 if "marker" in query else 0
    page = SERVERS[first:first + PAGE]
    links = [{"rel": "next", "href": f"{ORIGIN}/not-followed"}] if len(page) == PAGE else []
    return 200, {"servers": page, "servers_links": links}


def of_server(server, rest, asked):
    if not rest:
        return 200, {"server": server}
    if rest == ["os-instance-actions"]:
        return 200, {"instanceActions": [{"action": "live-migration", "request_id": "req-1"}]}
    if rest == ["os-instance-actions", "req-1"]:
        return 200, {"instanceAction": {"events": [{"details": "No valid host was found. "}]}}
    if asked != {"os-migrateLive": {"host": None, "block_migration": "auto"}}:
        return refusal(400, "not a plain live migration")
    if server[TASK] or server["name"].startswith("locked"):
        return refusal(409, "Instance is locked")
    server.update({TASK: "migrating", "status": "MIGRATING"})
    return 202, None


def compute(method, path, query, asked):
    if path == ["os-services"]:
        service = {"id": SERVICE, "binary": "nova-compute", "host": "n1", "status": STATE["status"],
                   "disabled_reason": STATE["disabled_reason"]}
        return 200, {"services": [service] if query["host"] == "n1" else []}
    if (method, path) == ("PUT", ["os-services", SERVICE]):
        STATE.update({"disabled_reason": None, **asked})
        return 200, {}
    if path == ["servers", "detail"]:
        return page_of(query)
    for server in SERVERS:
        if path[:2] == ["servers", server["id"]]:
            return of_server(server, path[2:], asked)
    return refusal(404, "not found")


class Handler(http.server.BaseHTTPRequestHandler):
    def serve(self):
        asked = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        if self.path == "/control":
            with LOCK:
                return self.answer(*control(asked))
        with LOCK, open(sys.argv[2], "a", encoding="utf-8") as log:
            print(json.dumps({"method": self.command, "path": self.path}), file=log)
        fault = next((what for part, what in STATE["faults"].items() if part in self.path), None)
        if fault == "hang":
            threading.Event().wait()
        if isinstance(fault, int):
            return self.answer(*refusal(fault, f"no, {self.headers['X-Auth-Token']}"))
        if fault not in (None, "drop"):
            return self.answer(200, b" " * (5 << 20) if fault == "huge" else fault.encode())
        with LOCK:
            answer = self.carry_out(asked)
        return None if fault == "drop" else self.answer(*answer)

    def carry_out(self, asked):
        url = urllib.parse.urlsplit(self.path)
        if url.path == "/v3/auth/tokens":
            return log_in(asked)
        if self.headers["X-Auth-Token"] != STATE["token"]:
            return refusal(401, "the token has expired")
        if self.headers["OpenStack-API-Version"] not in ("compute 2.53", "compute 2.84"):
            return refusal(406, "no such microversion")
        return compute(self.command, url.path.split("/")[2:],
                       dict(urllib.parse.parse_qsl(url.query)), asked)

    def answer(self, status, body):
        text = body if isinstance(body, bytes) else json.dumps(body).encode() if body else b""
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        if status == 201:
            self.send_header("X-Subject-Token", STATE["token"])
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_POST = do_PUT = serve  # noqa: N815

    def log_message(self, *_):
        pass


listener = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
listener.handle_error = lambda *_: None  # a client that breaks off is what some tests are about
ORIGIN = f"{'https' if sys.argv[3:] else 'http'}://127.0.0.1:{listener.server_port}"
for certificate in sys.argv[3:]:
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=nova",
                    "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate,
                    "-keyout", f"{certificate}.key"], check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, f"{certificate}.key")
    listener.socket = tls.wrap_socket(listener.socket, server_side=True)
with open(sys.argv[1] + ".new", "w", encoding="utf-8") as file:
    file.write(str(listener.server_port))
os.rename(sys.argv[1] + ".new", sys.argv[1])
listener.serve_forever()
