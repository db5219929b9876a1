"""A BMC's Redfish service, for the lab and the contract tests. Standard library only.

    redfish_service.py SETTINGS.json      written by labkit/bmc.py

It has what power control needs: the service root, sessions, Basic authentication, the systems,
their reset action and chassis. `LAYOUTS` has the differences between vendors that a client meets on
that way. The sensors, components and log come from hardware_redfish.py.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import http.server
import json
import secrets
import socket
import socketserver
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

ROOT = "/redfish/v1"
RESET_TYPES = ["On", "ForceOff", "ForceRestart", "GracefulShutdown"]


@dataclasses.dataclass(frozen=True)
class Layout:
    system: str
    systems: str = f"{ROOT}/Systems"
    sessions: str = f"{ROOT}/SessionService/Sessions"
    action: str = "Actions/ComputerSystem.Reset"
    action_info: bool = False  # the reset types are in a document of their own
    upper_case_uuid: bool = False
    absolute_location: bool = False


LAYOUTS = {
    "dell": Layout("System.Embedded.1"),
    "hpe": Layout("1", upper_case_uuid=True, absolute_location=True),
    "supermicro": Layout("1", action_info=True, upper_case_uuid=True),
    "openbmc": Layout("system", action_info=True),
    # No vendor's: only a client that follows links finds its way.
    "unusual": Layout("node-a", f"{ROOT}/Machines", f"{ROOT}/Logins", "Switch"),
}


@dataclasses.dataclass
class System:
    uuid: str
    power_state: Callable[[], str]
    reset: Callable[[str], None]
    chassis_power_state: Callable[[], str] | None = None  # None: the same as the system's

    def chassis_power(self) -> str:
        return (self.chassis_power_state or self.power_state)()


@dataclasses.dataclass
class Request:
    method: str
    path: str
    headers: dict[str, str]  # names in lower case
    body: bytes


@dataclasses.dataclass
class Response:
    status: int
    body: dict[str, Any] | bytes = b""
    headers: dict[str, str] = dataclasses.field(default_factory=dict)


def link(path: str) -> dict[str, str]:
    return {"@odata.id": path}


def error(status: int, name: str) -> Response:
    return Response(status, {"error": {
        "code": "Base.1.8.GeneralError", "message": "See ExtendedInfo.",
        "@Message.ExtendedInfo": [{"MessageId": f"Base.1.8.{name}", "Message": name}]}})


def resource(path: str, kind: str, **fields: Any) -> Response:
    return Response(200, {"@odata.id": path, "@odata.type": f"#{kind}.{kind.split('.')[0]}",
                          "Id": path.rsplit("/", 1)[1], "Name": kind.split(".")[0], **fields})


def collection(path: str, kind: str, members: list[str]) -> Response:
    return resource(path, kind, Members=[link(member) for member in members],
                    **{"Members@odata.count": len(members)})


class Service:
    """Answers requests; knows nothing of sockets."""

    def __init__(self, layout: Layout, user: str, password: str,
                 systems: dict[str, System]) -> None:
        self.layout = layout
        self.user, self.password = user, password
        self.systems = systems
        self.max_sessions = 8
        self.session_timeout_s = 30.0  # the least that the standard allows
        self.sessions: dict[str, tuple[str, float]] = {}  # token -> path, last use
        self.lock = threading.Lock()
        # More resources by path; for the root, a system and its chassis, more properties.
        self.hardware: Callable[[], dict[str, dict[str, Any]]] = dict

    def answer(self, request: Request) -> Response:
        path = request.path.rstrip("/")
        if (request.method, path) == ("GET", ROOT):
            return resource(ROOT, "ServiceRoot.v1_9_0", RedfishVersion="1.11.0",
                            Systems=link(self.layout.systems),
                            SessionService=link(f"{ROOT}/SessionService"),
                            Links={"Sessions": link(self.layout.sessions)},
                            **self.hardware().get(ROOT, {}))
        with self.lock:
            oldest = time.monotonic() - self.session_timeout_s
            self.sessions = {token: one for token, one in self.sessions.items() if one[1] > oldest}
            if (request.method, path) == ("POST", self.layout.sessions):
                return self.log_in(request)
            if not self.authorized(request):
                return error(401, "NoValidSession")
            for token, (session, _) in self.sessions.items():
                if (request.method, path) == ("DELETE", session):
                    del self.sessions[token]
                    return Response(204)
            sessions = [session for session, _ in self.sessions.values()]
        if request.method == "GET":
            return self.document(path, sessions)
        for name, system in self.systems.items():
            if (request.method, path) == (
                    "POST", f"{self.layout.systems}/{name}/{self.layout.action}"):
                return self.reset(system, request)
        return error(404, "ResourceMissingAtURI")

    def log_in(self, request: Request) -> Response:
        given = json.loads(request.body)
        if (given.get("UserName"), given.get("Password")) != (self.user, self.password):
            return error(401, "ResourceAtUriUnauthorized")
        if len(self.sessions) >= self.max_sessions:
            return error(503, "SessionLimitExceeded")
        token, path = secrets.token_hex(16), f"{self.layout.sessions}/{secrets.token_hex(4)}"
        self.sessions[token] = (path, time.monotonic())
        origin = f"https://{request.headers['host']}" if self.layout.absolute_location else ""
        return Response(201, resource(path, "Session.v1_3_0", UserName=self.user).body,
                        {"X-Auth-Token": token, "Location": origin + path})

    def authorized(self, request: Request) -> bool:
        token = request.headers.get("x-auth-token", "")
        if token in self.sessions:
            self.sessions[token] = (self.sessions[token][0], time.monotonic())
            return True
        basic = base64.b64encode(f"{self.user}:{self.password}".encode()).decode()
        return request.headers.get("authorization") == f"Basic {basic}"

    def document(self, path: str, sessions: list[str]) -> Response:
        if path == f"{ROOT}/SessionService":
            return resource(path, "SessionService.v1_1_8", ServiceEnabled=True,
                            SessionTimeout=int(self.session_timeout_s),
                            Sessions=link(self.layout.sessions))
        if path == self.layout.sessions:
            return collection(path, "SessionCollection", sessions)
        if path == self.layout.systems:
            return collection(path, "ComputerSystemCollection",
                              [f"{path}/{name}" for name in self.systems])
        for number, (name, system) in enumerate(self.systems.items(), 1):
            chassis = f"{ROOT}/Chassis/{number}"
            if path == f"{self.layout.systems}/{name}":
                return self.system_document(path, system, chassis)
            if path == chassis:
                return self.with_hardware(
                    path, "Chassis.v1_14_0", ChassisType="RackMount",
                    PowerState=system.chassis_power(),
                    Links={"ComputerSystems": [link(f"{self.layout.systems}/{name}")]})
            if path == f"{self.layout.systems}/{name}/ResetActionInfo":
                return resource(path, "ActionInfo.v1_1_2", Parameters=[{
                    "Name": "ResetType", "Required": True, "DataType": "String",
                    "AllowableValues": RESET_TYPES}])
        found = self.hardware().get(path)
        return Response(200, found) if found else error(404, "ResourceMissingAtURI")

    def system_document(self, path: str, system: System, chassis: str) -> Response:
        reset: dict[str, Any] = {"target": f"{path}/{self.layout.action}"}
        if self.layout.action_info:
            reset["@Redfish.ActionInfo"] = f"{path}/ResetActionInfo"
        else:
            reset["ResetType@Redfish.AllowableValues"] = RESET_TYPES
        power = system.power_state()
        return self.with_hardware(
            path, "ComputerSystem.v1_14_0", SystemType="Physical", PowerState=power,
            UUID=system.uuid.upper() if self.layout.upper_case_uuid else system.uuid,
            Status={"State": "StandbyOffline" if power == "Off" else "Enabled", "Health": "OK"},
            Boot={"BootSourceOverrideEnabled": "Disabled", "BootSourceOverrideTarget": "None"},
            Actions={"#ComputerSystem.Reset": reset}, Links={"Chassis": [link(chassis)]})

    def with_hardware(self, path: str, kind: str, **fields: Any) -> Response:
        fields.update(self.hardware().get(path, {}))
        return resource(path, kind, **fields)

    @staticmethod
    def reset(system: System, request: Request) -> Response:
        if request.headers.get("content-type") != "application/json":
            return error(415, "HeaderInvalid")
        kind = json.loads(request.body).get("ResetType")
        if kind not in RESET_TYPES:
            return error(400, "ActionParameterValueNotInList")
        if (kind, system.chassis_power()) in (("On", "On"), ("ForceOff", "Off")):
            return error(409, "ResourceInUse")
        system.reset(kind)
        return Response(204)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    timeout = 60
    server: Server

    def respond(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {name.lower(): value for name, value in self.headers.items()}
        try:
            response = self.server.answer(Request(self.command, self.path, headers, body))
        except json.JSONDecodeError:
            response = error(400, "MalformedJSON")
        sent = (response.body if isinstance(response.body, bytes)
                else json.dumps(response.body).encode())
        length = str(len(sent))
        fields = {"Content-Type": "application/json", "OData-Version": "4.0",
                  "Content-Length": length, **response.headers}
        if self.close_connection:
            fields["Connection"] = "close"
        self.send_response(response.status)
        for name, value in fields.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(sent)
        if fields["Content-Length"] != length:
            self.close_connection = True

    do_GET = do_POST = do_DELETE = respond

    def log_message(self, *_: Any) -> None:
        """Polling would fill the log."""


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, address: tuple[str, int], certificate: Path, key: Path,
                 answer: Callable[[Request], Response]) -> None:
        self.answer = answer
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(certificate, key)
        super().__init__(address, Handler)

    def finish_request(self, request: Any, client_address: Any) -> None:
        """In the connection's thread, so that no handshake holds up another."""
        request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with contextlib.suppress(OSError), self.tls.wrap_socket(request, server_side=True) as tls:
            Handler(tls, client_address, self)


def make_certificate(certificate: Path, key: Path, addresses: list[str]) -> None:
    """Self-signed, so that the certificate is its own CA file."""
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
         "-nodes", "-days", "365", "-subj", "/CN=Test BMC", "-keyout", key, "-out", certificate,
         "-addext", "subjectAltName=" + ",".join(f"IP:{address}" for address in addresses)],
        check=True, capture_output=True)


def chassis_system(uuid: str, chassis: list[str]) -> System:
    """A lab host, by the command that chassis.sh describes."""
    def run(*words: str) -> str:
        return subprocess.run([*chassis, *words], stdout=subprocess.PIPE, text=True,
                              check=False).stdout.strip()

    def reset(kind: str) -> None:
        run("set", "reset" if kind == "ForceRestart" else "power",
            "1" if kind in ("On", "ForceRestart") else "0")

    states = {"power:0": "Off", "power:1": "On"}
    return System(uuid, lambda: states.get(run("get", "power"), "Unknown"), reset)


def main() -> None:
    settings = json.loads(Path(sys.argv[1]).read_text())
    layout = LAYOUTS[settings["layout"]]
    service = Service(layout, settings["user"], settings["password"],
                      {layout.system: chassis_system(settings["uuid"], settings["chassis"])})
    service.max_sessions = settings["max_sessions"]
    service.hardware = lambda: json.loads(Path(settings["hardware"]).read_text())
    Server((settings["address"], settings["port"]), Path(settings["certificate"]),
           Path(settings["key"]), service.answer).serve_forever()


if __name__ == "__main__":
    main()
