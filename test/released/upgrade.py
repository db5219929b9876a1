#!/usr/bin/env python3
"""Upgrades a lab of the released commit's own programs to the current build, host by host.

    test/released/upgrade.py        as root

WARDOM_BUILD            the current build; default: build/release
WARDOM_RELEASED_BUILD   an existing build of the released commit; default: it is built from git
                        history into build/released/, and kept there

Exit code: 0 passed, 1 failed, 77 skipped (not root, or the commit is not in the git history).
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

COMMIT = "212e04c"
HERE = Path(__file__).resolve().parent
REPOSITORY = HERE.parents[1]
KEPT = REPOSITORY / "build" / "released" / COMMIT
PROGRAMS = ("wardomd", "wardom-keeper", "wardomctl", "wardom-qemu-hook", "wardom-alert",
            "wardom-ocf-guest", "wardom-ocf-hostguard", "fence_wardom")
SKIPPED = 77


def released_source():
    """The commit's tree, or None if git does not have it."""
    source = KEPT / "source"
    if source.exists():
        return source
    if not shutil.which("git"):
        return None
    archive = subprocess.run(["git", "archive", COMMIT], cwd=REPOSITORY, stdout=subprocess.PIPE)
    if archive.returncode != 0:
        return None
    partial = KEPT / "source.partial"
    partial.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-x", "-C", partial], input=archive.stdout, check=True)
    return partial.rename(source)


def released_build(source):
    if named := os.environ.get("WARDOM_RELEASED_BUILD"):
        return Path(named)
    build = KEPT / "build"
    subprocess.run(["cmake", "--preset", "release", "-B", build, "-DWARDOM_TESTS=OFF", "-Wno-dev",
                    "--log-level=WARNING"], cwd=source, check=True)
    subprocess.run(["cmake", "--build", build, "--parallel", "2"], check=True)
    return build


def copy_programs(build, folder):
    folder.mkdir()
    for program in PROGRAMS:
        if not (build / "bin" / program).exists():
            sys.exit(f"upgrade: {build}/bin/{program} is missing; build it first")
        shutil.copy(build / "bin" / program, folder)


def main():
    if len(sys.argv) > 1:
        sys.exit(__doc__)
    if os.geteuid() != 0:
        print("upgrade: skipped: needs root")
        return SKIPPED
    source = released_source()
    if source is None:
        print(f"upgrade: skipped: commit {COMMIT} is not in the git history here; use a full "
              "clone, or run `git fetch --unshallow`")
        return SKIPPED
    with tempfile.TemporaryDirectory(dir="/var/tmp", prefix="wardom-upgrade-") as folder:
        programs = Path(folder) / "bin"
        copy_programs(released_build(source), programs)
        copy_programs(Path(os.environ.get("WARDOM_BUILD", REPOSITORY / "build" / "release")),
                      programs / "new")
        # The commit's own lab scripts write a configuration that its programs accept.
        env = os.environ | {"WARDOM_BIN": str(programs), "PYTHONPATH": str(source / "test/lab")}
        return subprocess.run([sys.executable, HERE / "upgrade_scenario.py"], env=env).returncode


if __name__ == "__main__":
    sys.exit(main())
