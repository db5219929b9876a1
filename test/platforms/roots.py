"""Root file systems of other Debian releases, and commands in them.

As a program, the first process of new mount and PID namespaces: roots.py ROOT COMMAND...
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(REPOSITORY / "scripts"), str(REPOSITORY / "test/support")]

import debian  # noqa: E402
from labkit import boot  # noqa: E402

# Where a root sees this checkout, read-only.
CHECKOUT = "/mnt/wardom"
ENVIRONMENT = {"HOME": "/root", "LANG": "C.UTF-8", "PYTHONDONTWRITEBYTECODE": "1",
               "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"}
# The certificates that this machine trusts, for downloads behind a proxy; their place in a root.
CERTIFICATES, CERTIFICATES_THERE = Path("/etc/ssl/certs/ca-certificates.crt"), "/run/ca.crt"


def bootstrap(root, codename):
    """No more than apt, git for the clone, and this machine's micromamba for the toolchain."""
    subprocess.run(["unshare", "--mount", "mmdebstrap", "--quiet", "--mode=root", "--variant=apt",
                    "--include=git,mount", "--dpkgopt=force-unsafe-io",
                    *(f"--aptopt={line}" for line in debian.apt_settings()),
                    codename, root, debian.mirror()], check=True, stdin=subprocess.DEVNULL)
    shutil.copy("/etc/hosts", root / "etc/hosts")
    if micromamba := shutil.which("micromamba"):
        shutil.copy(micromamba, root / "usr/local/bin")


def run(root, script, **options):
    """A shell script. Every mount and process that it makes ends with it."""
    shutil.copy("/etc/resolv.conf", root / "etc/resolv.conf")
    return subprocess.run(["unshare", "--mount", "--pid", "--fork", "--kill-child", sys.executable,
                           __file__, root, "bash", "-ec", script],
                          stdin=subprocess.DEVNULL, **options)


def enter(root, command):
    boot.mount("none", "/", flags=boot.MS_REC | boot.MS_PRIVATE)
    boot.bind(root, root)  # the lab lays its hosts over /, which must be a mount point for that
    for name in ("run", "dev"):
        boot.mount("tmpfs", root / name, "tmpfs", data="mode=755")
    (root / "run/lock").mkdir()
    if CERTIFICATES.exists():
        shutil.copy(CERTIFICATES, root / CERTIFICATES_THERE[1:])
        ENVIRONMENT["NODE_EXTRA_CA_CERTS"] = ENVIRONMENT["MAMBA_SSL_VERIFY"] = CERTIFICATES_THERE
    boot.make_devices(root / "dev")
    boot.mount("proc", root / "proc", "proc")
    boot.mount("sysfs", root / "sys", "sysfs", boot.MS_RDONLY)
    boot.bind(Path("/sys/fs/cgroup"), root / "sys/fs/cgroup")  # chaos starves services of memory
    boot.bind(REPOSITORY, root / CHECKOUT[1:], read_only=True)
    boot.enter(root)
    child = os.spawnvpe(os.P_NOWAIT, command[0], command, ENVIRONMENT)
    while True:  # as init, this process reaps all orphans
        pid, status = os.wait()
        if pid == child:
            return os.waitstatus_to_exitcode(status)


if __name__ == "__main__":
    sys.exit(enter(Path(sys.argv[1]), sys.argv[2:]))
