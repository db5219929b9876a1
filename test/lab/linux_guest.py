"""A real Linux guest for the lab: Debian's kernel, busybox and qemu-guest-agent in an initramfs.

With a network card it serves HTTP. The packages are downloaded and unpacked, never installed.
As a program: linux_guest.py FOLDER writes the kernel and the initramfs there.
"""

from __future__ import annotations

import shutil
import stat
import subprocess
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
sys.path.append(str(REPOSITORY / "test/vm"))

import machine  # noqa: E402

CACHE = REPOSITORY / "build/vm"
MODULES = ("virtio_pci", "virtio_blk", "virtio_console", "virtio_net")
INIT = b"""#!/bin/busybox sh
/bin/busybox --install -s /bin
mkdir -p /proc /sys /var/run
mount -t proc proc /proc; mount -t sysfs sysfs /sys; mount -t devtmpfs dev /dev
for module in /mod/*; do insmod $module; done
if [ -e /sys/class/net/eth0 ]; then
  ifconfig eth0 10.0.2.15 netmask 255.255.255.0 && route add default gw 10.0.2.2
  mkdir /www && echo up >/www/index.html && httpd -h /www
fi
until [ -e /dev/vport*p1 ]; do sleep 0.1; done
qemu-ga --path /dev/vport*p1 &
while :; do sleep 3600; done
"""
# Its disk is that of one of the lab's own guests.
XML = """\
<domain type='qemu'>
  <name>{name}</name> <memory unit='MiB'>192</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type>
    <kernel>/srv/guests/linux/kernel</kernel> <initrd>/srv/guests/linux/initrd</initrd>
    <cmdline>quiet mitigations=off</cmdline></os>
  <features><acpi/></features>
  <devices>
    <disk type='network'><driver type='raw' cache='none'/>
      <source protocol='nbd' name='{name}'><host name='10.78.0.200' port='10809'/></source>
      <target dev='vda' bus='virtio'/></disk>
    <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
    <graphics type='vnc'><listen type='none'/></graphics> <video><model type='vga'/></video>
    <controller type='usb' model='none'/> <memballoon model='none'/>
  </devices>
</domain>
"""


def unpacked(package: str) -> Path:
    root = CACHE / package
    if not root.exists():
        subprocess.run(["apt-get", "-qq", "download", package], cwd=CACHE, check=True,
                       stderr=subprocess.DEVNULL)
        subprocess.run(["dpkg-deb", "-x", max(CACHE.glob(f"{package}_*.deb")), root], check=True)
    return root


def write(folder: Path) -> None:
    """The kernel and the initramfs."""
    kernel = machine.kernel(CACHE)
    agent = unpacked("qemu-guest-agent") / "usr/sbin/qemu-ga"
    archive = machine.Archive()
    archive.add("init", INIT)
    archive.add("dev", mode=stat.S_IFDIR | 0o755)
    archive.add("bin/busybox", next(unpacked("busybox-static").rglob("bin/busybox")).read_bytes())
    archive.add("bin/qemu-ga", agent.read_bytes())
    for library in sorted(machine.libraries(agent)):
        archive.add(library[1:], Path(library).read_bytes())
    for number, module in enumerate(machine.modules_in_order(kernel, MODULES)):
        archive.add(f"mod/{number:02}.ko", machine.module_bytes(module))
    folder.mkdir(exist_ok=True)
    archive.write(folder / "initrd")
    shutil.copy(next(kernel.glob("boot/vmlinuz-*")), folder / "kernel")


if __name__ == "__main__":
    write(Path(sys.argv[1]))
