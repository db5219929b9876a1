"""What each stack's configuration says of the lab's PDUs."""

from __future__ import annotations

from pathlib import Path

from . import run
from .layout import PDU_ADDRESS, PDU_PORTS, PDU_USER, Host, Lab

AGENT = "fence_netio"
PASSWORD_FILE = "/etc/wardom/pdu-password"


def parameters(pdu: str) -> dict[str, str]:
    return {"ip": PDU_ADDRESS, "ipport": str(PDU_PORTS[pdu]), "username": PDU_USER}


def device_tables() -> str:
    return "".join(f"""
[[power_device]]
name = "pdu-{pdu}"
agent = "{AGENT}"
parameters = {{ {", ".join(f'{name} = "{value}"' for name, value in parameters(pdu).items())} }}
secret_files = {{ password = "{PASSWORD_FILE}" }}
""" for pdu in PDU_PORTS)


def outlets_line(host: Host) -> str:
    return "outlets = [" + ", ".join(f'"pdu-{pdu}:{host.id}"' for pdu in PDU_PORTS) + "]\n"


def confirmations(lab: Lab, wardom_toml: str) -> str:
    """The tables that `wardomctl host confirm-outlets` appends for all hosts."""
    file = lab.dir / "confirming.toml"
    file.write_text(wardom_toml)
    for host in lab.hosts:
        run.command([str(Path(lab.wardom_bin) / "wardomctl"), "host", "confirm-outlets", host.name,
                     "--config", str(file), "--yes-i-traced-the-cables"])
    return file.read_text().removeprefix(wardom_toml)
