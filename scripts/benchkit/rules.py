"""How long `wardomctl guest apply` takes, and how its check grows with the file."""

from __future__ import annotations

import argparse
import json
import time

from .lab import Lab, tell

POOL = "/srv/pool"
SETTLE_S = 10  # for the daemons, which are restarted with the pool in their configuration
GUEST = ("<domain type='qemu'><name>%s</name><memory unit='MiB'>16</memory>"
         "<os><type arch='x86_64'>hvm</type></os><devices><disk type='file'><driver name='qemu' "
         f"type='qcow2'/><source file='{POOL}/%s.qcow2'/><target dev='vda' bus='virtio'/></disk>"
         "<controller type='usb' model='none'/><memballoon model='none'/></devices></domain>")
DEFINE = """for name; do printf "$0" "$name" "$name" >"/tmp/$name.xml"; echo "define /tmp/$name.xml"
done | virsh -q"""
# Each host has a copy of every image, so reading one costs no network.
MAKE_IMAGES = f"""mkdir -p {POOL}; qemu-img create -q -f qcow2 -o cluster_size=512 /tmp/image 1M
for name; do cp /tmp/image "{POOL}/$name.qcow2"; done
printf '\\n[guests]\\nshared_paths = ["{POOL}"]\\n' >>/etc/wardom/wardom.toml"""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--hosts", type=int, default=5)
    parser.add_argument("--guests", type=int, default=1000, help="off, with a qcow2 image each")


def rules_file(names: list[str], priority: int) -> str:
    return "".join(f'[[guest]]\nname = "{name}"\npriority = {priority}\napart = ["p{at // 2}"]\n'
                   for at, name in enumerate(names))


def apply(options: argparse.Namespace) -> dict[str, object]:
    """`guest apply` of a file that protects all guests, changes all, and changes none."""
    names = [f"v{number}" for number in range(options.guests)]
    with Lab("wardom", options.hosts, 0, "--profile", "default") as lab:
        tell(f"defining {len(names)} guests")
        for at in range(options.hosts):
            host = f"n{at + 1}"
            lab.run("exec", host, "sh", "-c", MAKE_IMAGES, "sh", *names)
            lab.run("service", host, "wardomd", "kill")
            lab.run("exec", host, "sh", "-c", DEFINE, GUEST, *names[at::options.hosts])
        time.sleep(SETTLE_S)

        def seconds(text: str, changes: int, *words: str) -> float:
            began = time.monotonic()
            shown = json.loads(lab.run("exec", "n1", "wardomctl", "guest", "apply", "--json",
                                       *words, "-", stdin=text))
            if len(shown["changed"]) != changes:
                raise RuntimeError(f"{len(shown['changed'])} guests changed instead of {changes}")
            return round(time.monotonic() - began, 2)

        tenth = names[:len(names) // 10]
        return {"bench": "apply", "hosts": options.hosts, "guests": len(names),
                "protect_s": seconds(rules_file(names, 1), len(names)),
                "change_s": seconds(rules_file(names, 2), len(names)),
                "change_none_s": seconds(rules_file(names, 2), 0),
                "check_all_s": seconds(rules_file(names, 3), len(names), "--dry-run"),
                "check_a_tenth_s": seconds(rules_file(tenth, 3), len(tenth), "--dry-run")}
