"""Every configuration file of a host, written before its first boot.

OWN_DIRECTORIES replace the machine's own of the same path inside the host; anything else is written
through the overlay.
"""

from __future__ import annotations

import os
import pwd
import shutil
import uuid
from pathlib import Path

from . import ceph_config, ghosts, guest, pdu_config
from .layout import (BMC_CIPHER_SUITE, BMC_PASSWORD, BMC_PORT, BMC_USER, HOST_BIN_DIR,
                     HOST_LAB_DIR, LINKS, PDU_PASSWORD, VOLUME_PATH, WATCHDOG_SOCKET, Host, Lab)

GUEST_XML_DIR = "/etc/wardom-lab/guests"
NAMESPACE = uuid.UUID("0b6f7f0e-54b8-4b8a-9f5b-1f0f6b8e2f00")

# Directories that are a host's own and start empty.
OWN_DIRECTORIES = (
    "etc/corosync", "etc/libvirt", "etc/wardom", "etc/wardom-lab", "var/lib/corosync",
    "var/lib/libvirt", "var/lib/wardom", "var/lib/pacemaker", "var/log/libvirt",
    "var/log/corosync", "var/log/pacemaker", "var/cache/libvirt",
)
SSH_DIRECTORIES = ("etc/ssh", "root/.ssh")

KNET_PING_INTERVAL_MS = 100
KNET_PING_TIMEOUT_MS = 300
KNET_QUICK_PINGS_UP_TO = 16  # hosts

# As `wardomctl quorum setup` adds it.
QUORUM_DEVICE = """\
    device {
        model: wardom
        timeout: 8000
        sync_timeout: 4000
    }
"""

# The keeper counts on a second more (kLabLateness): that makes the profiles' W.
WATCHDOG_TIMEOUT_S = {"fast": 4, "default": 9}

LIBVIRTD_CONF = """\
# Only inside the lab: migration between hosts without keys.
listen_tls = 0
listen_tcp = 1
auth_tcp = "none"
auth_unix_rw = "none"
log_outputs = "2:stderr"
"""

# Hosts share this machine's cgroups, so libvirt must leave them alone. Without virtlogd, QEMU
# writes its own log. keepalive: a peer that died during a migration is noticed after 4 s.
QEMU_CONF = """\
user = "root"
group = "root"
dynamic_ownership = 0
remember_owner = 0
security_driver = "none"
cgroup_controllers = []
namespaces = []
stdio_handler = "file"
keepalive_interval = 1
keepalive_count = 3
"""

# Short, unless the lab was asked for others.
HEALTH_TIMES = {"interval": "500ms", "bmc_interval": "500ms", "disk_interval": "500ms",
                "recover_after": "5s"}
BALANCE_TIMES = {"interval": "2s", "rest": "3s"}

NSSWITCH = """\
passwd: files
group: files
shadow: files
hosts: files
networks: files
protocols: files
services: files
"""


def own_directories(lab: Lab) -> tuple[str, ...]:
    return (*OWN_DIRECTORIES, *(SSH_DIRECTORIES if lab.ssh else ()))


def write_host(lab: Lab, host: Host) -> None:
    directory = lab.host_dir(host)
    disk, upper = directory / "disk", directory / "upper"
    for name in own_directories(lab):
        (disk / name).mkdir(parents=True)
    (disk / "etc/libvirt/qemu").mkdir()  # as packages do; libvirtd makes it at the first define
    etc = upper / "etc"
    etc.mkdir()
    put(etc / "hostname", f"{host.name}\n")
    put(etc / "hosts", hosts_file(lab, host))
    put(etc / "machine-id", uuid.uuid5(NAMESPACE, f"{lab.name}/{host.name}").hex + "\n")
    put(etc / "nsswitch.conf", NSSWITCH)
    put(disk / "etc/corosync/corosync.conf", corosync_conf(lab, host.domain))
    for daemon in ("virtqemud", "virtproxyd", "virtstoraged") if lab.modular else ("libvirtd",):
        put(disk / f"etc/libvirt/{daemon}.conf", LIBVIRTD_CONF)
    put(disk / "etc/libvirt/qemu.conf", QEMU_CONF)
    for name in lab.guests:
        put(disk / GUEST_XML_DIR[1:] / f"{name}.xml", guest.xml(lab, name))
    put(disk / VOLUME_PATH[1:], "")
    for path, text in ceph_config.secret_files(lab).items() if lab.ceph else ():
        put(disk / path, text, 0o600)
    write_pacemaker_directories(disk / "var/lib/pacemaker")
    if lab.stack == "wardom":
        write_wardom(lab, disk, upper)


def put(path: Path, text: str, mode: int = 0o644) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)


def hosts_file(lab: Lab, host: Host) -> str:
    lines = ["127.0.0.1 localhost"]
    for other in lab.machines:
        lines.append(f"{other.address('mgmt')} {other.name} {other.name}-mgmt")
        lines.append(f"{other.address('storage')} {other.name}-storage")
        if lab.bmc:
            lines.append(f"{other.bmc} {other.name}-bmc")
    return "\n".join(lines) + "\n"


def corosync_conf(lab: Lab, domain: str) -> str:
    """One corosync cluster per detection domain; the same file for every stack, but that two nodes
    need no device where Wardom is the quorum device."""
    members = lab.domains()[domain]
    more = ""
    if lab.pacemaker:
        more = QUORUM_DEVICE
    elif len(members) == 2:
        more = "    two_node: 1\n    wait_for_all: 0\n"
    text = f"""\
totem {{
    version: 2
    cluster_name: {lab.name}-{domain}
    transport: knet
    crypto_cipher: none
    crypto_hash: none
    token: {lab.token_ms}
"""
    if lab.token_coefficient_ms is not None:
        text += f"    token_coefficient: {lab.token_coefficient_ms}\n"
    # The quick pings of a larger ring would take both cores.
    for number in range(len(LINKS) if len(members) <= KNET_QUICK_PINGS_UP_TO else 0):
        text += f"""\
    interface {{
        linknumber: {number}
        knet_ping_interval: {KNET_PING_INTERVAL_MS}
        knet_ping_timeout: {KNET_PING_TIMEOUT_MS}
    }}
"""
    text += "}\nnodelist {\n"
    for member in members:
        text += corosync_node(member)
    return text + f"""\
}}
quorum {{
    provider: corosync_votequorum
{more}}}
logging {{
    to_stderr: yes
    to_syslog: no
    to_logfile: no
    timestamp: hires
}}
"""


def corosync_node(host: Host) -> str:
    return f"""\
    node {{
        name: {host.name}
        nodeid: {host.id}
        ring0_addr: {host.address('mgmt')}
        ring1_addr: {host.address('storage')}
    }}
"""


# --- wardom --------------------------------------------------------------------------------------


def write_wardom(lab: Lab, disk: Path, upper: Path) -> None:
    """Wardom's own files. The package lies under the host's root (boot.py), but for what lies in
    directories of the host's own; without one the programs stand where it would put them."""
    given = disk / ("etc/wardom-lab" if lab.bare else "etc/wardom")
    if not lab.bare:
        put(disk / "etc/wardom/wardom.toml", wardom_toml(lab))
        put(disk / "etc/wardom/key", (lab.dir / "wardom.key").read_text(), 0o600)
    put(given / "bmc-password", f"{BMC_PASSWORD}\n", 0o600)
    if lab.pdu:
        put(disk / pdu_config.PASSWORD_FILE[1:], f"{PDU_PASSWORD}\n", 0o600)
    if lab.bmc_protocol != "ipmi":
        put(given / "bmc-ca.pem", lab.bmc_certificate.read_text())
    if lab.package:
        for name in ("etc/wardom", "var/lib/wardom"):
            shutil.copystat(lab.installed / name, disk / name)
        shutil.copytree(lab.installed / "etc/libvirt", disk / "etc/libvirt", dirs_exist_ok=True)
        return
    sbin = upper / "usr/sbin"
    sbin.mkdir(parents=True)
    for program in ("wardomd", "wardom-keeper", "wardomctl", "fence_wardom", "wardom-health",
                    "wardom-predict", "wardom-split"):
        (sbin / program).symlink_to(HOST_BIN_DIR / program)
    agents = upper / "usr/lib/ocf/resource.d/wardom"
    agents.mkdir(parents=True)
    (agents / "Guest").symlink_to(HOST_BIN_DIR / "wardom-ocf-guest")
    (agents / "HostGuard").symlink_to(HOST_BIN_DIR / "wardom-ocf-hostguard")
    alerts = upper / "usr/libexec/wardom"
    alerts.mkdir(parents=True)
    (alerts / "wardom-alert").symlink_to(HOST_BIN_DIR / "wardom-alert")
    (alerts / "wardom-ceph").symlink_to(HOST_BIN_DIR / "wardom-ceph")
    hooks = disk / "etc/libvirt/hooks/qemu.d"
    hooks.mkdir(parents=True)
    (hooks / "wardom").symlink_to(HOST_BIN_DIR / "wardom-qemu-hook")


def wardom_toml(lab: Lab) -> str:
    """The cluster's one configuration file, identical on all hosts."""
    text = f"""\
[cluster]
name = "{lab.name}"

[volume]
path = "{VOLUME_PATH}"
"""
    if lab.outage:
        text += f'outage = "{lab.outage}"\n'
    if lab.majority_timeout_s:
        text += f'majority_timeout = "{lab.majority_timeout_s}s"\n'
    text += f"""
[timing]
profile = "{lab.profile}"
"""
    if lab.disk_interval_ms:
        text += f'disk_interval = "{lab.disk_interval_ms}ms"\n'
    if lab.beat_interval_ms:
        text += f'beat_interval = "{lab.beat_interval_ms}ms"\n'
    if lab.disk_interval_ms or lab.beat_interval_ms:
        # wardom.toml wants disk_interval <= 2 x suspect_after.
        suspect_ms = max(400, lab.disk_interval_ms // 2, 4 * lab.beat_interval_ms)
        text += f'suspect_after = "{suspect_ms}ms"\n'
    if lab.power_off_after_s:
        text += f'power_off_after = "{lab.power_off_after_s}s"\n'
    if lab.hurry:
        text += "\n[corosync]\nhurry = true\n"
    text += """
[metrics]
port = 9177
[migration]
uri = "qemu+tcp://{address}/system"
"""
    if not any(line.startswith("accept_post_copy_risk") for line in lab.migration_keys):
        text += "accept_post_copy_risk = true\n"
    text += "".join(f"{line}\n" for line in lab.migration_keys)
    if lab.health:
        # The kernel counts a vCPU's wait when it ends, which blurs shorter readings of busy guests.
        times = {**HEALTH_TIMES, "interval": "1s"} if lab.busy_guests else HEALTH_TIMES
        text += keys_table("health", {"mode": lab.health, **times}, lab.health_keys)
    if lab.balance:
        text += keys_table("balance", {"mode": lab.balance, **BALANCE_TIMES}, lab.balance_keys)
    if lab.watchdog:
        text += f"""
[watchdog]
device = "{HOST_LAB_DIR / WATCHDOG_SOCKET}"
timeout = "{WATCHDOG_TIMEOUT_S[lab.profile]}s"
lab = true
"""
        if lab.stay_up:
            text += "stay_up = true\n"
    if lab.bmc:
        text += f"""
[bmc]
user = "{BMC_USER}"
password_file = "/etc/wardom/bmc-password"
cipher_suite = {BMC_CIPHER_SUITE}
workarounds = ["opensesspriv"]
"""
        if lab.bmc_protocol != "ipmi":
            text += 'ca_file = "/etc/wardom/bmc-ca.pem"\n'
    if lab.pdu:
        text += pdu_config.device_tables()
    if lab.storage_fence:
        text += ceph_config.wardom_table(lab)
    if lab.confirmed_outlets.exists():
        text += lab.confirmed_outlets.read_text()
    names = list(lab.domains())
    for at, (domain, members) in enumerate(lab.domains().items()):
        text += f'\n[[domain]]\nname = "{domain}"\nid = {members[0].domain_id}\n'
        if lab.guarded:
            text += f'guardian = "{names[(at + 1) % len(names)]}"\n'
    return text + "".join(host_table(lab, host) for host in lab.hosts) + ghosts.tables(lab)


def keys_table(name: str, defaults: dict[str, str], lines: list[str]) -> str:
    keys = dict(defaults)
    for line in lines:
        key, _, value = (part.strip() for part in line.partition("="))
        keys[key] = value
    # A duration or a mode may come without its quotes.
    return f"\n[{name}]\n" + "".join(
        f'{key} = {value}\n' if value.startswith(('"', "'", "[")) or value in ("true", "false")
        or value.isdigit() else f'{key} = "{value}"\n' for key, value in keys.items())


def host_table(lab: Lab, host: Host) -> str:
    """What wardom.toml says of one host."""
    text = f"""
[[host]]
name = "{host.name}"
id = {host.id}
domain = "{host.domain}"
mgmt = "{host.address('mgmt')}"
storage = "{host.address('storage')}"
"""
    if lab.pdu:
        text += pdu_config.outlets_line(host)
    if lab.has_redfish(host):
        return text + f'bmc = {{ address = "{host.bmc}", protocol = "redfish" }}\n'
    return text + (f'bmc = "{host.bmc}:{BMC_PORT}"\n' if lab.bmc else "")


# --- pacemaker -----------------------------------------------------------------------------------


def write_pacemaker_directories(base: Path) -> None:
    """Pacemaker's daemons drop their rights and then want their directories to be theirs."""
    try:
        owner = pwd.getpwnam("hacluster")
    except KeyError:
        return  # pacemaker is not installed; a lab that needs it checks
    for name in ("blackbox", "cib", "cores", "pengine"):
        path = base / name
        path.mkdir()
        os.chown(path, owner.pw_uid, owner.pw_gid)
        path.chmod(0o750)
