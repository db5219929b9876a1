"""The Redfish adapter, fence_wardom and `config check` against the lab's Redfish service.

    redfish.py POWER_DRIVER FENCE_WARDOM WARDOMCTL

Debian's fence_redfish and sushy check the service itself; without them those cases are skipped.
"""

from __future__ import annotations

import hashlib
import json
import os
import queue
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
from labkit import redfish_service as redfish

DRIVER, FENCE, WARDOMCTL = sys.argv[1:4]
del sys.argv[1:4]

UUID = "5e2f0a8c-7c1d-4a35-9d0e-0f4b8f7a1c22"
OTHER_UUID = "0b1c2d3e-4f50-4617-8293-a4b5c6d7e8f9"
PASSWORD = 'longer than IPMI allows, with " and \\'
SYSTEM = "/redfish/v1/Systems/1"
CHASSIS = "/redfish/v1/Chassis/1"
LIMIT_S = 20.0
CONFIG = """[cluster]
name = "test"
[volume]
path = "/nonexistent/volume"
[bmc]
user = "admin"
password_file = "{folder}/password"
session_timeout = "{timeout_s}s"
{defaults}
[[domain]]
name = "d"
id = 1
[[host]]
name = "{own}"
id = 1
domain = "d"
mgmt = "127.0.0.1"
storage = "127.0.1.1"
{own_bmc}
[[host]]
name = "victim"
id = 2
domain = "d"
mgmt = "127.0.0.2"
storage = "127.0.1.2"
bmc = {bmc}
"""


class Machine:
    def __init__(self, uuid=UUID, power="On"):
        self.power = power
        self.resets = []
        self.switch_after_s = 0.0
        self.system = redfish.System(uuid, lambda: self.power, self.reset)

    def reset(self, kind):
        self.resets.append(kind)
        self.system.chassis_power_state = None
        final = "On" if kind == "On" else "Off"
        if self.switch_after_s:
            self.power = f"Powering{final}"
            threading.Timer(self.switch_after_s, setattr, (self, "power", final)).start()
        else:
            self.power = final

    def lose_track(self):
        """As OpenBMC does when it restarts beside a host that does not answer it."""
        self.power = "Off"
        self.system.chassis_power_state = lambda: "On"


class Bmc:
    """The service on loopback. `fault(request, response)` may change or delay each response."""

    def __init__(self, folder, layout, certified):
        self.machine = Machine()
        shape = redfish.LAYOUTS[layout]
        self.service = redfish.Service(shape, "admin", PASSWORD,
                                       {shape.system: self.machine.system})
        self.requests = []
        self.fault = None
        self.certificate = folder / "certificate.pem"
        redfish.make_certificate(self.certificate, folder / "key", [certified])
        self.server = redfish.Server(("127.0.0.1", 0), self.certificate, folder / "key",
                                     self.answer)
        self.port = self.server.server_address[1]
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()

    def answer(self, request):
        self.requests.append(request)
        response = self.service.answer(request)
        fault = self.fault
        return (fault and fault(request, response)) or response

    def on(self, path, change):
        """Applies `change(response)` to the responses for one path."""
        self.fault = lambda request, response: change(response) if request.path == path else None

    def logins(self):
        return sum(one.method == "POST" and one.path == self.service.layout.sessions
                   for one in self.requests)

    def fingerprint(self):
        return hashlib.sha256(ssl.PEM_cert_to_DER_cert(self.certificate.read_text())).hexdigest()

    def stop(self):
        self.server.shutdown()
        self.server.server_close()


class Driver:
    def __init__(self, config, environment):
        self.process = subprocess.Popen([DRIVER, config], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True, bufsize=1,
                                        env={**os.environ, **environment})
        self.answers = queue.Queue()
        self.uuids = []
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        for line in self.process.stdout:
            event, _, result, *error = line.rstrip("\n").split(" ", 3)
            if event == "identified":
                self.uuids.append(result)
            else:
                self.answers.put((result, "".join(error)))

    def send(self, line):
        self.process.stdin.write(line + "\n")

    def do(self, line):
        self.send(line)
        return self.answers.get(timeout=LIMIT_S)

    def ask(self):
        return self.do("ask 2")

    def end(self):
        self.process.stdin.close()
        code = self.process.wait(LIMIT_S)
        self.reader.join()
        self.process.stdout.close()
        return code


def edited(**fields):
    return lambda response: response.body.update(fields)


class Base(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="redfish-")))
        self.config = self.folder / "wardom.toml"
        (self.folder / "password").touch(0o600)
        (self.folder / "password").write_text(PASSWORD + "\n")

    def bmc(self, layout="hpe", certified="127.0.0.1"):
        bmc = Bmc(Path(tempfile.mkdtemp(dir=self.folder)), layout, certified)
        self.addCleanup(bmc.stop)
        return bmc

    def write_config(self, table, defaults="", timeout_s=5, own_bmc=""):
        self.config.write_text(CONFIG.format(folder=self.folder, own=socket.gethostname(),
                                             bmc=table, defaults=defaults, timeout_s=timeout_s,
                                             own_bmc=own_bmc))

    def configure(self, bmc, keys="", **more):
        self.write_config(f'{{ address = "127.0.0.1:{bmc.port}"{keys and ", "}{keys} }}',
                          f'protocol = "redfish"\nca_file = "{bmc.certificate}"', **more)

    def driver(self, bmc, keys="", environment=None, **more):
        self.configure(bmc, keys, **more)
        driver = Driver(self.config, environment or {})
        self.addCleanup(lambda: self.assertEqual(driver.end(), 0))
        return driver

    def eventually(self, condition):
        until = time.monotonic() + LIMIT_S
        while not condition():
            self.assertLess(time.monotonic(), until)
            time.sleep(0.05)

    def assert_error(self, answer, result, *words):
        self.assertEqual(answer[0], result, answer)
        for word in ("Redfish at https://127.0.0.1:", *words):
            self.assertIn(word, answer[1])
        self.assertNotIn("longer than IPMI", answer[1])

    def assert_unknown(self, driver, *words):
        self.assert_error(driver.ask(), "unknown", *words)


class Switching(Base):
    def test_every_layout_is_read_and_switched_in_one_session(self):
        for layout in redfish.LAYOUTS:
            with self.subTest(layout):
                bmc = self.bmc(layout)
                driver = self.driver(bmc)
                self.assertEqual(driver.ask(), ("on", ""))
                self.assertEqual(driver.do(f"off 2 {UUID}"), ("yes", ""))
                self.assertEqual(driver.ask(), ("off", ""))
                self.assertEqual(driver.do(f"on 2 {UUID}"), ("yes", ""))
                self.assertEqual(driver.ask(), ("on", ""))
                self.assertEqual(driver.uuids, [UUID])
                driver.end()
                self.assertEqual(bmc.machine.resets, ["ForceOff", "On"])
                self.assertEqual((bmc.logins(), bmc.service.sessions), (1, {}))

    def test_a_late_switch_is_unknown_until_it_is_done(self):
        bmc = self.bmc()
        bmc.machine.switch_after_s = 3.0
        driver = self.driver(bmc)
        self.assertEqual(driver.do(f"off 2 {UUID}"), ("yes", ""))
        self.assert_unknown(driver, "PoweringOff")
        self.eventually(lambda: driver.ask()[0] == "off")

    def test_no_order_goes_to_another_system(self):
        bmc = self.bmc()
        driver = self.driver(bmc)
        self.assertEqual(driver.ask()[0], "on")
        bmc.machine.system.uuid = OTHER_UUID
        bmc.service.sessions.clear()
        self.assert_error(driver.do(f"off 2 {UUID}"), "no", "another system UUID")
        self.assertEqual((driver.uuids, bmc.machine.resets), ([UUID, OTHER_UUID], []))

    def test_a_new_uuid_is_reported_before_its_reading(self):
        bmc = self.bmc()
        driver = self.driver(bmc)
        self.assertEqual(driver.ask()[0], "on")
        bmc.machine.system.uuid, bmc.machine.power = OTHER_UUID, "Off"
        self.assertEqual((driver.ask()[0], driver.uuids), ("off", [UUID, OTHER_UUID]))

    def test_nothing_stands_in_for_force_off(self):
        bmc = self.bmc()
        bmc.on(SYSTEM, lambda response: response.body["Actions"]["#ComputerSystem.Reset"].update(
            {"ResetType@Redfish.AllowableValues": ["GracefulShutdown", "PushPowerButton"]}))
        self.assert_error(self.driver(bmc).do(f"off 2 {UUID}"), "no", "no reset of type ForceOff")
        self.assertEqual(bmc.machine.resets, [])

    def test_a_refused_order_names_the_role(self):
        bmc = self.bmc()
        bmc.on(f"{SYSTEM}/Actions/ComputerSystem.Reset",
               lambda _: redfish.error(403, "InsufficientPrivilege"))
        self.assert_error(self.driver(bmc).do(f"off 2 {UUID}"), "no", "InsufficientPrivilege",
                          "role Operator")

    def test_one_of_several_systems_must_be_named(self):
        bmc = self.bmc()
        other = Machine(OTHER_UUID, "Off")
        bmc.service.systems = {"11": other.system, "1": bmc.machine.system}
        unnamed = self.driver(bmc)
        self.assert_unknown(unnamed, "several systems", 'set `system`', '"11", "1"')
        self.assert_error(unnamed.do(f"off 2 {UUID}"), "no", "several systems")
        self.assert_unknown(self.driver(bmc, 'system = "2"'), 'no single system "2"')
        named = self.driver(bmc, 'system = "1"')
        self.assertEqual((named.ask()[0], named.do(f"off 2 {UUID}")[0]), ("on", "yes"))
        self.assertEqual((other.resets, bmc.machine.resets), ([], ["ForceOff"]))

    def test_no_order_follows_a_link_to_another_system(self):
        bmc = self.bmc()
        other = Machine(OTHER_UUID)
        bmc.service.systems = {"1": bmc.machine.system, "11": other.system}
        action = "Actions/ComputerSystem.Reset"

        def target(path):
            return edited(Actions={"#ComputerSystem.Reset": {"target": path}})

        for change, words in (
                (target(f"{SYSTEM}1/{action}"), 'belongs to system "11"'),
                (target(f"{SYSTEM}/../11/{action}"), "no reset of type ForceOff"),
                (target(f"{SYSTEM}/%2E%2e/11/{action}"), "no reset of type ForceOff")):
            with self.subTest(words):
                bmc.on(SYSTEM, change)
                self.assert_error(self.driver(bmc, 'system = "1"').do(f"off 2 {UUID}"), "no", words)
                self.assertEqual(other.resets, [])
        bmc.on(f"{SYSTEM}/{action}", lambda _: redfish.Response(
            307, headers={"Location": f"{SYSTEM}1/{action}"}))
        self.assertIn("redirects a POST", self.driver(bmc, 'system = "1"').do(f"off 2 {UUID}")[1])
        self.assertEqual(other.resets, [])
        bmc.machine.resets.clear()  # the service has acted before its answer was replaced
        bmc.fault = None
        self.assertEqual(self.driver(bmc, 'system = "11"').do(f"off 2 {OTHER_UUID}"), ("yes", ""))
        self.assertEqual((other.resets, bmc.machine.resets), (["ForceOff"], []))

    def test_systems_are_read_to_their_last_page(self):
        bmc = self.bmc()
        systems = bmc.service.layout.systems
        pages = {systems: {"Members": [redfish.link(f"{systems}/0")],
                           "Members@odata.nextLink": f"{systems}?$skip=1"},
                 f"{systems}?$skip=1": {"Members": [redfish.link(SYSTEM)]}}
        bmc.fault = lambda request, _: (
            redfish.Response(200, pages[request.path]) if request.path in pages else None)
        self.assert_unknown(self.driver(bmc), "several systems")
        self.assertEqual(self.driver(bmc, 'system = "1"').ask(), ("on", ""))

    def test_each_host_has_its_own_protocol(self):
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as ipmi:
            ipmi.bind(("127.0.0.1", 0))
            ipmi.settimeout(LIMIT_S)
            (self.folder / "short").touch(0o600)
            (self.folder / "short").write_text("secret\n")
            driver = self.driver(self.bmc(), own_bmc=(
                f'bmc = {{ address = "127.0.0.1:{ipmi.getsockname()[1]}", protocol = "ipmi", '
                f'password_file = "{self.folder}/short" }}'))
            self.assertEqual(driver.do("ask 1")[0], "unknown")
            self.assertEqual(ipmi.recv(100)[:4], b"\x06\x00\xff\x07", "an RMCP header")
            self.assertEqual(driver.ask(), ("on", ""))
            self.assertEqual(driver.do("ask 3"), ("unknown", "no BMC is configured for this host"))


class Doubts(Base):
    def test_only_an_exact_fresh_off_of_the_system_is_off(self):
        def whole(response):
            return json.dumps(response.body).encode()

        faults = [
            *((edited(PowerState=state), "neither On nor Off") for state in (
                "PoweringOff", "PoweringOn", "Paused", "off", "OFF", "Off ", "Off\0", "", None,
                False, ["Off"], "Off\n" + "x" * 5000)),
            (edited(PowerState=None, Oem={"PowerState": "Off"}), "missing"),
            (edited(Status={"State": "Absent"}), "does not see the system"),
            (edited(**{"@odata.id": "/redfish/v1/Systems/2"}), "not the document"),
            (edited(**{"@odata.type": "#Chassis.v1_0_0.Chassis"}), "not the document"),
            (edited(Padding="x" * 1024 * 1024), "larger than 1 MiB"),
            (lambda _: redfish.Response(200, b'<html>"PowerState": "Off"</html>'), "HTML"),
            (lambda _: redfish.Response(200, b""), "not a complete JSON"),
            (lambda _: redfish.Response(200, b"[" * 100_000), "not a complete JSON"),
            (lambda good: redfish.Response(200, whole(good)[:-1]), "not a complete JSON"),
            (lambda good: redfish.Response(200, whole(good) + b"{}"), "not a complete JSON"),
            (lambda good: redfish.Response(200, b'{"PowerState": "On", ' + whole(good)[1:]),
             "more than one PowerState"),
            (lambda good: good.headers.update({"Content-Length": "99999"}), "breaks off"),
            (lambda good: good.headers.update(Age="0"), "cache"),
            (lambda good: good.headers.update(Warning='110 - "Response is Stale"'), "cache"),
            (lambda _: redfish.Response(304), "HTTP 304"),
            *((lambda good, status=status: redfish.Response(status, good.body), f"HTTP {status}")
              for status in (202, 203, 206, 404, 500, 503)),
            (lambda _: redfish.Response(307, headers={"Location": SYSTEM}), "too often"),
        ]
        bmc = self.bmc()
        bmc.machine.power = "Off"
        driver = self.driver(bmc)
        for number, (change, words) in enumerate(faults):
            with self.subTest(number=number, words=words):
                bmc.fault = None
                self.assertEqual(driver.ask(), ("off", ""))
                bmc.on(SYSTEM, change)
                self.assert_unknown(driver, words)
        self.assertEqual(bmc.logins(), 1)
        self.assertEqual({one.headers["cache-control"] for one in bmc.requests}, {"no-cache"})

    def test_no_link_leads_to_another_origin(self):
        bmc, other = self.bmc(), self.bmc()
        both = self.folder / "both.pem"
        both.write_text(bmc.certificate.read_text() + other.certificate.read_text())
        there = f"127.0.0.1:{other.port}"
        for prefix in (f"https://{there}", f"//{there}", f"@{there}",
                       f"https://127.0.0.1:{bmc.port}@{there}", f"http://127.0.0.1:{bmc.port}"):
            sessions = redfish.link(prefix + bmc.service.layout.sessions)
            for path, change in (
                    ("/redfish/v1/", edited(Links={"Sessions": sessions})),
                    ("/redfish/v1/Systems", edited(Members=[redfish.link(prefix + SYSTEM)])),
                    (SYSTEM, lambda _, to=prefix + SYSTEM: redfish.Response(
                        307, headers={"Location": to}))):
                with self.subTest(prefix=prefix, path=path):
                    bmc.on(path, change)
                    driver = self.driver(bmc, f'ca_file = "{both}"')
                    self.assert_unknown(driver, "not followed")
                    driver.end()
        self.assertEqual(other.requests, [])

    def test_a_redirect_within_the_origin_is_followed_and_no_proxy_is_used(self):
        bmc, proxy = self.bmc(), self.bmc()
        bmc.on("/redfish/v1/", lambda _: redfish.Response(
            308, headers={"Location": f"https://127.0.0.1:{bmc.port}/redfish/v1"}))
        environment = {"https_proxy": f"http://127.0.0.1:{proxy.port}", "no_proxy": "",
                       "NO_PROXY": ""}
        self.assertEqual(self.driver(bmc, environment=environment).ask(), ("on", ""))


def chassis(kind, power, systems=(SYSTEM,), inside=None, contains=()):
    links = {"ComputerSystems": [redfish.link(path) for path in systems],
             "Contains": [redfish.link(f"/redfish/v1/Chassis/{name}") for name in contains]}
    if inside:
        links["ContainedBy"] = redfish.link(f"/redfish/v1/Chassis/{inside}")
    return {"ChassisType": kind, "Links": links, **({"PowerState": power} if power else {})}


def without(key):
    def change(response):
        response.body.pop(key, None)
    return change


class Chassis(Base):
    def test_a_system_that_reads_off_in_a_chassis_with_power_is_on_and_is_switched_off(self):
        for layout in redfish.LAYOUTS:
            with self.subTest(layout):
                bmc = self.bmc(layout)
                driver = self.driver(bmc)
                self.assertEqual(driver.ask(), ("on", ""))
                bmc.machine.lose_track()
                bmc.service.sessions.clear()
                self.assertEqual(driver.ask(), ("on", ""))
                self.assertEqual(driver.do(f"off 2 {UUID}"), ("yes", ""))
                self.assertEqual(driver.ask(), ("off", ""))

    def test_only_an_exact_fresh_off_of_the_chassis_confirms(self):
        faults = [
            *((edited(PowerState=state), "neither On nor Off")
              for state in ("PoweringOff", "PoweringOn", "off", None)),
            (without("PowerState"), "no chassis of its own"),
            (edited(Status={"State": "Absent"}), "does not see the chassis"),
            (edited(**{"@odata.id": "/redfish/v1/Chassis/2"}), "not the document"),
            (edited(**{"@odata.type": "#Manager.v1_0_0.Manager"}), "not the document"),
            (lambda _: redfish.Response(200, b"<html>"), "HTML"),
            (lambda good: good.headers.update(Age="0"), "cache"),
            *((lambda good, status=status: redfish.Response(status, good.body), f"HTTP {status}")
              for status in (401, 403, 404, 500, 503)),
        ]
        bmc = self.bmc()
        bmc.machine.power = "Off"
        driver = self.driver(bmc)
        for number, (change, words) in enumerate(faults):
            with self.subTest(number=number, words=words):
                bmc.fault = None
                self.assertEqual(driver.ask(), ("off", ""))
                bmc.on(CHASSIS, change)
                self.assert_unknown(driver, "the system reads Off, but", words)
        self.assertEqual(bmc.logins(), 1)

    def test_which_of_the_linked_chassis_count(self):
        both = (SYSTEM, "/redfish/v1/Systems/2")
        cases = [
            ("off", {}),
            ("off", {"a": chassis("RackMount", None)}),
            ("off", {"a": chassis("RackMount", "On", both)}),
            ("off", {"a": chassis("Enclosure", "On", ())}),
            ("off", {"a": chassis("Rack", "On")}),
            ("on", {"a": chassis("Enclosure", "On")}),
            ("on", {"a": chassis(None, "On", ())}),
            ("off", {"a": chassis("Blade", "Off"), "b": chassis("Enclosure", "On")}),
            ("off", {"a": chassis("Sled", None), "b": chassis("RackMount", "On")}),
            ("on", {"a": chassis("Blade", "On"), "b": chassis("Enclosure", "Off", both)}),
            ("off", {"a": chassis("RackMount", "Off"), "b": chassis("StorageEnclosure", "On")}),
            ("on", {"a": chassis("RackMount", "On"), "b": chassis("Module", "Off", inside="a")}),
            ("on", {"a": chassis("Enclosure", "On"), "b": chassis("Card", "Off", inside="a")}),
            ("on", {"a": chassis("RackMount", "On"), "b": chassis("RackMount", "Off")}),
            ("off", {"a": chassis("RackMount", "On"),
                     "b": chassis("RackMount", "Off", inside="a")}),
            ("off", {"a": chassis("RackMount", "On", contains="b"),
                     "b": chassis("RackMount", "Off")}),
            ("on", {"a": chassis("Blade", "On", inside="b"),
                    "b": chassis("Blade", "On", inside="a")}),
            # None: it cannot be read.
            ("unknown", {"a": chassis("Card", "Off", inside="b"), "b": None}),
            ("unknown", {"a": chassis("RackMount", "Off"), "b": None}),
            ("off", {"a": chassis("Blade", "Off", inside="b"), "b": None}),
            ("unknown", {f"c{number}": chassis("Blade", "Off") for number in range(17)}),
        ]
        bmc = self.bmc()
        bmc.machine.power = "Off"
        for expected, linked in cases:
            paths = {f"/redfish/v1/Chassis/{name}": fields for name, fields in linked.items()}
            found = {path: redfish.resource(path, "Chassis.v1_14_0", **fields).body
                     for path, fields in paths.items() if fields}
            bmc.service.hardware = found.copy
            for order in (list(paths), list(reversed(paths))):
                with self.subTest(linked=linked, order=order):
                    found[SYSTEM] = {"Links": {"Chassis": [redfish.link(path) for path in order]}}
                    driver = self.driver(bmc)
                    self.assertEqual(driver.ask()[0], expected)
                    driver.end()

    def test_a_chassis_at_another_origin_is_not_asked(self):
        bmc, other = self.bmc(), self.bmc()
        bmc.machine.power = "Off"
        there = redfish.link(f"https://127.0.0.1:{other.port}{CHASSIS}")
        bmc.on(SYSTEM, edited(Links={"Chassis": [there]}))
        self.assert_unknown(self.driver(bmc), "not followed")
        self.assertEqual(other.requests, [])

    def test_a_bmc_that_starts_without_its_chassis_proves_nothing(self):
        for layout, seen_before in (("hpe", True), ("openbmc", False)):
            system = f"/redfish/v1/Systems/{redfish.LAYOUTS[layout].system}"
            for path, key in ((system, "Links"), (CHASSIS, "PowerState")):
                with self.subTest(layout=layout, lacks=key):
                    bmc = self.bmc(layout)
                    driver = self.driver(bmc)
                    if seen_before:
                        self.assertEqual([driver.ask(), driver.ask()], [("on", "")] * 2)
                    bmc.machine.lose_track()
                    bmc.service.sessions.clear()
                    bmc.on(path, without(key))
                    self.assert_unknown(driver, "no chassis of its own", "restart the BMC")

    def test_the_chassis_costs_one_request_a_session_and_one_for_each_off(self):
        bmc = self.bmc()
        driver = self.driver(bmc)
        for power, asked in (("On", 1), ("Off", 4)):
            bmc.machine.power = power
            self.assertEqual([driver.ask()[0] for _ in range(3)], [power.lower()] * 3)
            self.assertEqual(sum(one.path == CHASSIS for one in bmc.requests), asked)

    def test_a_chassis_that_hangs_bars_off_and_not_on(self):
        bmc = self.bmc()
        release = threading.Event()
        self.addCleanup(release.set)
        bmc.on(CHASSIS, lambda _: release.wait(60) and None)
        driver = self.driver(bmc, timeout_s=1)
        for _ in range(2):
            self.eventually(lambda: driver.ask()[0] == "on")
        bmc.machine.power = "Off"
        self.assert_unknown(driver, "no answer within")


class Certificates(Base):
    def test_an_untrusted_bmc_is_sent_nothing(self):
        bmc, other = self.bmc(), self.bmc()
        self.assert_unknown(self.driver(bmc, f'ca_file = "{other.certificate}"'), "not trusted")
        self.assert_unknown(self.driver(bmc, f'ca_file = "{self.folder}/none"'), "PEM file")
        pinned = self.driver(bmc, f'fingerprint = "{other.fingerprint()}"')
        for _ in range(2):
            self.assert_unknown(pinned, "not the pinned one",
                                bytes.fromhex(bmc.fingerprint()).hex(":").upper())
        self.assertEqual(bmc.requests, [])

    def test_a_ca_file_checks_the_name_and_a_pin_does_not(self):
        bmc = self.bmc(certified="127.0.0.9")
        self.assert_unknown(self.driver(bmc), "not trusted", "name in the certificate")
        self.assertEqual(bmc.requests, [])
        colons = bytes.fromhex(bmc.fingerprint()).hex(":").upper()
        for text in (bmc.fingerprint(), f"sha256 Fingerprint={colons}"):
            self.assertEqual(self.driver(bmc, f'fingerprint = "{text}"').ask(), ("on", ""))


class Sessions(Base):
    def test_a_released_session_is_closed_and_the_next_tells_the_uuid_again(self):
        bmc = self.bmc()
        driver = self.driver(bmc)
        self.assertEqual((driver.ask(), len(bmc.service.sessions)), (("on", ""), 1))
        driver.send("release 2")
        self.eventually(lambda: not bmc.service.sessions)
        self.assertEqual(driver.ask(), ("on", ""))
        self.assertEqual((driver.uuids, bmc.logins()), ([UUID, UUID], 2))

    def test_an_expired_session_is_replaced_within_the_request(self):
        bmc = self.bmc()
        driver = self.driver(bmc)
        self.assertEqual(driver.ask()[0], "on")
        bmc.service.sessions.clear()
        self.assertEqual(driver.ask()[0], "on")
        bmc.service.sessions.clear()
        self.assertEqual(driver.do(f"off 2 {UUID}"), ("yes", ""))
        self.assertEqual((bmc.logins(), bmc.machine.resets), (3, ["ForceOff"]))

    def test_a_wrong_password_is_not_repeated_at_once_or_shown(self):
        bmc = self.bmc()
        bmc.service.password = "another"
        bmc.on(bmc.service.layout.sessions,
               lambda response: response.body["error"].update(message=PASSWORD))
        driver = self.driver(bmc)
        for _ in range(20):
            self.assert_unknown(driver, 'refuses user "admin" or the password', "password file")
        self.assertLessEqual(bmc.logins(), 2)

    def test_a_full_bmc_is_used_once_it_has_room(self):
        bmc = self.bmc()
        bmc.service.max_sessions = 0
        driver = self.driver(bmc)
        self.assert_unknown(driver, "SessionLimitExceeded", "close unused sessions")
        bmc.service.max_sessions = 1
        self.eventually(lambda: driver.ask()[0] == "on")

    def test_a_slow_login_serves_later_requests_and_no_expired_order(self):
        bmc = self.bmc()
        release = threading.Event()
        bmc.on(bmc.service.layout.sessions, lambda _: release.wait(LIMIT_S) and None)
        driver = self.driver(bmc, timeout_s=1)
        self.assertEqual(driver.ask()[0], "unknown")
        self.eventually(bmc.logins)
        self.assert_error(driver.do(f"off 2 {UUID}"), "no", "login is still under way")
        release.set()
        self.eventually(lambda: driver.ask()[0] == "on")
        self.assertEqual((bmc.logins(), bmc.machine.resets), (1, []))

    def test_an_order_is_not_sent_again_after_its_timeout(self):
        bmc = self.bmc()
        driver = self.driver(bmc, timeout_s=2)
        self.eventually(lambda: driver.ask()[0] == "on")
        release = threading.Event()

        def drop_connection(_):
            release.wait(LIMIT_S)
            raise ConnectionResetError

        bmc.on(f"{SYSTEM}/Actions/ComputerSystem.Reset", drop_connection)
        self.assert_error(driver.do(f"off 2 {UUID}"), "no", "may still switch")
        bmc.machine.power = "On"
        release.set()
        self.eventually(lambda: driver.ask()[0] != "unknown")
        self.assertEqual((bmc.machine.resets, bmc.machine.power), (["ForceOff"], "On"))

    def test_a_login_that_outlasts_the_adapter_is_closed(self):
        bmc = self.bmc()
        bmc.on(bmc.service.layout.sessions, lambda _: time.sleep(0.5))
        driver = self.driver(bmc)
        driver.send("ask 2")
        self.eventually(lambda: bmc.service.sessions)
        driver.end()
        self.assertEqual(bmc.service.sessions, {})

    def test_a_late_off_answers_no_later_request(self):
        bmc = self.bmc()
        bmc.machine.power = "Off"
        driver = self.driver(bmc, timeout_s=2)
        self.eventually(lambda: driver.ask()[0] == "off")
        release = threading.Event()
        bmc.on(SYSTEM, lambda _: release.wait(LIMIT_S) and None)
        began = time.monotonic()
        self.assert_unknown(driver, "no answer within 2000 ms", "session_timeout")
        self.assertLess(time.monotonic() - began, 4.0)
        bmc.machine.power = "On"
        driver.send("ask 2")
        release.set()
        self.assertEqual(driver.answers.get(timeout=LIMIT_S), ("on", ""))

    def test_a_hung_bmc_does_not_hold_up_the_end(self):
        bmc = self.bmc()
        driver = self.driver(bmc, timeout_s=1)
        self.eventually(lambda: driver.ask()[0] == "on")
        release = threading.Event()
        self.addCleanup(release.set)
        bmc.fault = lambda *_: release.wait(LIMIT_S) and None
        driver.send("ask 2")
        began = time.monotonic()
        driver.end()
        self.assertLess(time.monotonic() - began, 4.0)
        self.assertEqual((driver.answers.get_nowait()[0], driver.answers.qsize()), ("unknown", 0))


class Programs(Base):
    def fence(self, action, timeout_s=30):
        return subprocess.run(
            [FENCE], text=True, capture_output=True, check=False, timeout=60,
            input=f"action={action}\nplug=victim\nconfig={self.config}\n"
                  f"socket={self.folder}/none.sock\npower_timeout={timeout_s}\n")

    def test_fence_wardom_waits_for_a_slow_bmc(self):
        bmc = self.bmc("dell")
        bmc.machine.switch_after_s = 1.0
        self.configure(bmc, f'guid = "{UUID}"', timeout_s=2)
        bmc.on(bmc.service.layout.sessions, lambda _: time.sleep(2.5))
        self.assertEqual(self.fence("status").returncode, 0)
        bmc.fault = None
        done = self.fence("off")
        self.assertEqual((done.returncode, bmc.machine.power), (0, "Off"), done.stderr)
        self.assertNotIn("cannot be verified", done.stderr)
        self.assertEqual(self.fence("status").returncode, 2)
        self.assertEqual((self.fence("on").returncode, bmc.machine.power), (0, "On"))
        self.assertEqual((bmc.machine.resets, bmc.service.sessions), (["ForceOff", "On"], {}))

    def test_fence_wardom_waits_for_the_chassis(self):
        bmc = self.bmc("openbmc")
        self.configure(bmc, f'guid = "{UUID}"', timeout_s=1)
        bmc.machine.lose_track()
        self.assertEqual(self.fence("status").returncode, 0)
        bmc.on(CHASSIS, lambda response: response.body.update(PowerState="PoweringOff")
               if bmc.machine.resets else None)
        done = self.fence("off", timeout_s=7)
        self.assertEqual((done.returncode, bmc.machine.resets), (1, ["ForceOff"]), done.stderr)
        self.assertIn("PoweringOff", done.stderr)
        bmc.fault = None
        bmc.machine.lose_track()
        done = self.fence("off")
        self.assertEqual((done.returncode, bmc.machine.resets), (0, ["ForceOff"] * 2), done.stderr)

    def test_fence_wardom_believes_no_bmc_of_another_machine(self):
        bmc = self.bmc()
        bmc.machine.power = "Off"
        self.configure(bmc, f'guid = "{OTHER_UUID}"')
        done = self.fence("status")
        self.assertEqual(done.returncode, 1)
        self.assertIn(f"reports system GUID {UUID}", done.stderr)
        self.assertIn("correct the host's BMC address (Redfish at https://", done.stderr)
        self.assertNotIn("ipmitool", done.stderr)

    def test_fence_wardom_ends_within_its_timeout_while_a_login_hangs(self):
        bmc = self.bmc()
        self.configure(bmc, f'guid = "{UUID}"', timeout_s=3)
        release = threading.Event()
        self.addCleanup(release.set)
        bmc.on(bmc.service.layout.sessions, lambda _: release.wait(60) and None)
        for action in ("status", "on"):
            began = time.monotonic()
            done = self.fence(action, timeout_s=7)
            # Three readings and a logout would take 12 s.
            self.assertLess(time.monotonic() - began, 9.5, action)
            self.assertEqual(done.returncode, 1)
            self.assertIn("the login is still under way", done.stderr)

    def test_fence_wardom_validates_the_ca_file(self):
        bmc = self.bmc()
        self.configure(bmc)
        self.assertEqual(self.fence("validate-all").returncode, 0)
        bmc.certificate.write_bytes(b"\x30\x82")
        done = self.fence("validate-all")
        self.assertEqual(done.returncode, 1)
        self.assertIn(f"BMC of victim: {bmc.certificate}: holds no PEM certificate", done.stderr)

    def check(self, table, **more):
        self.write_config(table, **more)
        done = subprocess.run([WARDOMCTL, "config", "check", self.config], text=True,
                              capture_output=True, check=False)
        return done.returncode, done.stderr

    def test_config_check_names_host_key_and_remedy(self):
        start = '{ address = "127.0.0.1", protocol = "redfish"'
        pin = f'fingerprint = "{"ab" * 32}"'
        for table, words in (
                (f"{start} }}", "set `bmc.ca_file`"),
                (f'{start}, fingerprint = "{"ab" * 20}" }}', "openssl x509"),
                (f'{start}, {pin}, ca_file = "/ca" }}', "give one of the two"),
                (f'{start}, ca_file = "ca.pem" }}', "absolute path"),
                (f'{start}, {pin}, system = "{SYSTEM}" }}', "last segment"),
                ('{ address = "127.0.0.1", protocol = "https" }', "one of ipmi, redfish"),
                (f'{{ address = "127.0.0.1", {pin} }}', 'add protocol = "redfish"'),
                ('"https://127.0.0.1"', 'and protocol = "redfish"')):
            with self.subTest(table):
                code, said = self.check(table)
                self.assertEqual(code, 2)
                for word in ("host.victim.bmc", words, ": 1 problem\n"):
                    self.assertIn(word, said)

    def test_config_check_lets_hosts_share_a_bmc_but_no_system(self):
        defaults = 'protocol = "redfish"\nca_file = "/ca"'
        own = 'bmc = { address = "127.0.0.1:443", system = "1" }'
        self.assertEqual(self.check('{ address = "127.0.0.1", system = "2" }', defaults=defaults,
                                    own_bmc=own), (0, ""))
        self.assertIn("is already that of host", self.check(
            '{ address = "127.0.0.1", system = "1" }', defaults=defaults, own_bmc=own)[1])

    def test_config_check_finds_one_bmc_under_two_forms(self):
        plain, named = '"127.0.0.1"', '{ address = "127.0.0.1", system = "1" }'
        ipmi = '{ address = "127.0.0.1", protocol = "ipmi" }'
        for first, second in ((plain, named), (named, plain), (plain, ipmi), (ipmi, plain)):
            with self.subTest(first=first, second=second):
                code, said = self.check(second, defaults='protocol = "redfish"\nca_file = "/ca"',
                                        own_bmc=f"bmc = {first}")
                self.assertEqual(code, 2)
                for word in ("host.victim.bmc", "is already that of host", ": 1 problem\n"):
                    self.assertIn(word, said)


class OtherClients(Base):
    def test_fence_redfish_accepts_the_service(self):
        agent = shutil.which("fence_redfish", path=f"{os.defpath}:/usr/sbin")
        if agent is None:
            self.skipTest("SKIPPED: no fence_redfish here")
        for layout in ("dell", "supermicro"):
            bmc = self.bmc(layout)
            done = subprocess.run(
                [agent], text=True, capture_output=True, check=False, timeout=60,
                env={"REQUESTS_CA_BUNDLE": str(bmc.certificate)},
                input=f"action=off\nip=127.0.0.1\nipport={bmc.port}\nusername=admin\n"
                      f"password={PASSWORD}\n")
            self.assertEqual((done.returncode, bmc.machine.resets), (0, ["ForceOff"]), done.stderr)

    def test_sushy_accepts_the_service(self):
        program = """if True:
            import sys, sushy
            password = sys.stdin.read()
            for url, certificate in zip(sys.argv[1::2], sys.argv[2::2]):
                auth = sushy.auth.SessionAuth("admin", password)
                root = sushy.Sushy(url, auth=auth, verify=certificate)
                system, = root.get_system_collection().get_members()
                system.reset_system(sushy.ResetType.FORCE_OFF)
                system.refresh()
                print(system.uuid.lower(), system.power_state.value)
                auth.close()
            """
        bmcs = [self.bmc(layout) for layout in ("dell", "hpe", "supermicro")]
        words = [word for bmc in bmcs
                 for word in (f"https://127.0.0.1:{bmc.port}", bmc.certificate)]
        done = subprocess.run(["/usr/bin/python3", "-c", program, *words], input=PASSWORD, env={},
                              text=True, capture_output=True, check=False, timeout=60)
        if "No module named 'sushy'" in done.stderr:
            self.skipTest("SKIPPED: no sushy here")
        self.assertEqual(done.stdout, f"{UUID} Off\n" * len(bmcs), done.stderr)
        self.assertEqual([(bmc.logins(), bmc.service.sessions) for bmc in bmcs], [(1, {})] * 3)


if __name__ == "__main__":
    unittest.main()
