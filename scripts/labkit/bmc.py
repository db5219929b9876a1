"""BMCs: one OpenIPMI `ipmi_sim` or Redfish service per host, in the fabric, so that it outlives
its host."""

from __future__ import annotations

import json
import time
import uuid

from . import errors, flight, hardware_ipmi, procs, run
from .layout import (BMC_CIPHER_SUITE, BMC_PASSWORD, BMC_PORT, BMC_USER, REDFISH_PORT, Host, Lab)

START_LIMIT_S = 10.0
IPMI_LIMIT_S = 15.0
INNER_PORT = 6230  # of ipmi_sim behind session_limit.py

LAN_CONF = """\
name "{name}"
set_working_mc 0x20
  startlan 1
    addr {address} {port}
    priv_limit admin
    allowed_auths_callback none md2 md5 straight
    allowed_auths_user none md2 md5 straight
    allowed_auths_operator none md2 md5 straight
    allowed_auths_admin none md2 md5 straight
    guid {guid}
  endlan
  chassis_control "{chassis} {lab_dir} {lab} {name}"
  user 1 true "" "" user 10 none md2 md5 straight
  user 2 true "{user}" "{password}" admin 10 none md2 md5 straight
"""

EMULATION = """\
mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
sel_enable 0x20 1000 0x0a
{sensors}\
mc_enable 0x20
"""


def machine_uuid(lab: Lab, host: Host) -> uuid.UUID:
    """The host's DMI UUID, which its BMC reports as its system GUID."""
    return uuid.uuid5(uuid.NAMESPACE_DNS, f"{host.name}.{lab.name}.invalid")


def make_certificate(lab: Lab) -> None:
    from . import redfish_service  # slow to import
    redfish_service.make_certificate(lab.bmc_certificate, lab.bmc_certificate.with_suffix(".key"),
                                     [host.bmc for host in lab.machines])


def redfish_layout(host: Host) -> str:
    return ("dell", "hpe", "supermicro")[host.id % 3]


def redfish_system(host: Host) -> str:
    from . import redfish_service
    layout = redfish_service.LAYOUTS[redfish_layout(host)]
    return f"{layout.systems}/{layout.system}"


def configure_redfish(lab: Lab, host: Host, anonymous: bool) -> None:
    lab.bmc_dir(host).mkdir(parents=True, exist_ok=True)
    (lab.bmc_dir(host) / "redfish.json").write_text(json.dumps({
        "address": host.bmc, "port": REDFISH_PORT, "user": BMC_USER, "password": BMC_PASSWORD,
        "layout": redfish_layout(host), "hardware": str(lab.sensors_dir(host) / "redfish.json"),
        "max_sessions": lab.bmc_sessions or 16,
        "uuid": str(uuid.UUID(int=0) if anonymous else machine_uuid(lab, host)),
        "certificate": str(lab.bmc_certificate),
        "key": str(lab.bmc_certificate.with_suffix(".key")),
        "chassis": [str(lab.code / "labkit" / "chassis.sh"), str(lab.dir), lab.name, host.name]}))


def configure(lab: Lab, host: Host, anonymous: bool = False) -> None:
    if lab.has_redfish(host):
        configure_redfish(lab, host, anonymous)
        return
    directory = lab.bmc_dir(host)
    (directory / "state" / "ipmi_sim" / host.name).mkdir(parents=True, exist_ok=True)
    # Real BMCs differ in their byte order: that of RFC 4122, of SMBIOS, or of IPMI.
    own = uuid.UUID(int=0) if anonymous else machine_uuid(lab, host)
    guid = (own.bytes, own.bytes_le, own.bytes[::-1])[host.id % 3]
    (directory / "lan.conf").write_text(LAN_CONF.format(
        name=host.name, address=host.bmc, port=INNER_PORT if lab.bmc_sessions else BMC_PORT,
        guid=guid.hex(), lab_dir=lab.dir,
        chassis=lab.code / "labkit" / "chassis.sh", lab=lab.name, user=BMC_USER,
        password=BMC_PASSWORD))
    (directory / "sim.emu").write_text(
        EMULATION.format(sensors=hardware_ipmi.emulation(lab.sensors_dir(host))))


def start(lab: Lab, host: Host) -> None:
    """Start the BMC; `wait_ready` tells when it answers."""
    if is_running(lab, host):
        return
    directory = lab.bmc_dir(host)
    if lab.has_redfish(host):
        argv = ["/usr/bin/python3", "-I", str(lab.code / "labkit" / "redfish_service.py"),
                str(directory / "redfish.json")]
    else:
        argv = ["ipmi_sim", "-n", "-c", str(directory / "lan.conf"),
                "-f", str(directory / "sim.emu"), "-s", str(directory / "state")]
        if lab.bmc_sessions:
            argv = ["/usr/bin/python3", "-I", str(lab.code / "labkit" / "session_limit.py"),
                    host.bmc, str(BMC_PORT), str(INNER_PORT), str(lab.bmc_sessions),
                    str(directory / "most-sessions"), *argv]
    pid = run.spawn(run.in_netns(lab.fabric, argv), str(directory / "log"))
    run.put_ahead(pid)
    (directory / "pid").write_text(f"{pid}\n")


def stop(lab: Lab, host: Host) -> None:
    if is_running(lab, host):
        procs.kill_and_wait(recorded_pid(lab, host))
    (lab.bmc_dir(host) / "pid").unlink(missing_ok=True)


def reset(lab: Lab, hosts: list[Host], silent_s: float) -> None:
    """The BMCs are silent for a while, and lose their sessions and, with IPMI, their event log."""
    for host in hosts:
        stop(lab, host)
        for log in lab.bmc_dir(host).glob("state/ipmi_sim/*/sel.*"):
            log.unlink()
    time.sleep(silent_s)
    for host in hosts:
        configure(lab, host, anonymous=stored_mode(lab, host) == "anonymous")
        start(lab, host)
        wait_ready(lab, host)


def set_mode(lab: Lab, host: Host, mode: str) -> None:
    """`up`: answers the truth; `down`: the BMC is dead; `lie`: it says off and does nothing;
    `anonymous`: as `up`, but its system GUID is zero."""
    need_bmc(lab)
    path = lab.host_dir(host) / "bmc-mode"
    if (mode == "anonymous") != (mode_of(lab, host) == "anonymous"):
        stop(lab, host)
    configure(lab, host, anonymous=mode == "anonymous")
    path.write_text("up\n" if mode == "down" else f"{mode}\n")
    if mode == "down":
        stop(lab, host)
    else:
        start(lab, host)
        wait_ready(lab, host)
    flight.note(lab, f"bmc {mode}", host=host.name)


def mode_of(lab: Lab, host: Host) -> str | None:
    if not lab.bmc:
        return None
    if not is_running(lab, host):
        return "down"
    return stored_mode(lab, host)


def stored_mode(lab: Lab, host: Host) -> str:
    path = lab.host_dir(host) / "bmc-mode"
    return path.read_text().strip() if path.exists() else "up"


def most_sessions(lab: Lab, host: Host) -> int:
    """That were wanted at once of an IPMI BMC with a limit, since its start."""
    return int((lab.bmc_dir(host) / "most-sessions").read_text())


def recorded_pid(lab: Lab, host: Host) -> int:
    try:
        return int((lab.bmc_dir(host) / "pid").read_text())
    except (FileNotFoundError, ValueError):
        return 0


def is_running(lab: Lab, host: Host) -> bool:
    """The recorded process, if it still lives in this lab's fabric (a PID may be used again)."""
    pid = recorded_pid(lab, host)
    return pid > 0 and procs.namespace_of(pid, "net") == procs.netns_identity(lab.fabric)


def need_bmc(lab: Lab) -> None:
    if not lab.bmc:
        raise errors.refused("this lab has no BMCs", f"lab '{lab.name}'",
                             "start it without --no-bmc")


def ipmitool(lab: Lab, host: Host, *words: str, check: bool = True):
    """One IPMI request over the management network, as any administrator would send it."""
    return run.command(run.in_netns(lab.fabric, [
        "ipmitool", "-I", "lanplus", "-C", str(BMC_CIPHER_SUITE), "-H", host.bmc, "-p",
        str(BMC_PORT), "-U", BMC_USER, "-P", BMC_PASSWORD, "-N", "1", "-R", "3", *words]),
        limit_s=IPMI_LIMIT_S, check=check)


def fence_redfish(lab: Lab, host: Host, action: str) -> str:
    """One action of Debian's fence agent; what it prints."""
    done = run.command(run.in_netns(lab.fabric, [
        "env", f"REQUESTS_CA_BUNDLE={lab.bmc_certificate}", "fence_redfish", "--ip", host.bmc,
        "--username", BMC_USER, "--password", BMC_PASSWORD, "--action", action,
        "--power-timeout", "3"]), limit_s=IPMI_LIMIT_S, check=False)
    return (done.stdout + done.stderr).strip()


def wait_ready(lab: Lab, host: Host) -> None:
    log = lab.bmc_dir(host) / "log"

    def answers() -> bool:
        if not procs.lives(recorded_pid(lab, host)):
            raise errors.LabError(f"{'redfish_service.py' if lab.has_redfish(host) else 'ipmi_sim'}"
                                  f" ended: {log.read_text().strip()}",
                                  f"BMC of {host.name}")
        return is_listening(lab, host)

    run.wait_for("listening BMC", answers, START_LIMIT_S, where=f"BMC of {host.name}",
                 todo=f"see {log}")


def is_listening(lab: Lab, host: Host) -> bool:
    """True when something holds the BMC's port: cheaper than asking it."""
    octets = [int(part) for part in host.bmc.split(".")]
    protocol, port = ("tcp", REDFISH_PORT) if lab.has_redfish(host) else ("udp", BMC_PORT)
    address = "".join(f"{octet:02X}" for octet in reversed(octets)) + f":{port:04X}"
    with open(f"/proc/{recorded_pid(lab, host)}/net/{protocol}", encoding="ascii") as table:
        return f"{address} 00000000:0000" in table.read()


def power(lab: Lab, host: Host, action: str) -> str:
    """on, off or status through the BMC; returns what the BMC says ("on" or "off")."""
    need_bmc(lab)
    if not is_running(lab, host):
        raise errors.LabError("the BMC does not run", f"BMC of {host.name}",
                              f"`lab bmc {host.name} up` brings it back")
    if lab.has_redfish(host):
        if action != "status":
            fence_redfish(lab, host, action)
        said = fence_redfish(lab, host, "status")
    else:
        if action != "status":
            ipmitool(lab, host, "chassis", "power", action)
        said = ipmitool(lab, host, "chassis", "power", "status").stdout
    if not said.startswith(("Chassis Power is ", "Status: ")):
        raise errors.LabError(f"the BMC's answer makes no sense: {said.strip()}",
                              f"BMC of {host.name}")
    return "on" if said.split()[-1].lower() == "on" else "off"
