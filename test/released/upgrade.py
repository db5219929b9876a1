#!/usr/bin/env python3
"""Upgrades a lab of a released commit's own programs to the current build, host by host.

    test/released/upgrade.py [COMMIT]       as root; default: each released commit in turn

WARDOM_BUILD            the current build; default: build/release
WARDOM_RELEASED_BUILD   an existing build of COMMIT; default: it is built from git history into
                        build/released/, and kept there

Exit code: 0 passed, 1 failed, 2 usage, 3 a safety rule was broken, 77 skipped (not root, or a
commit is not in git).
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from compatibility import HERE, RELEASES

REPOSITORY = HERE.parents[1]
KEPT = REPOSITORY / "build" / "released"
PROGRAMS = ("wardomd", "wardom-keeper", "wardomctl", "wardom-qemu-hook", "wardom-alert",
            "wardom-ocf-guest", "wardom-ocf-hostguard", "fence_wardom")
HEALTH_PROGRAMS = ("wardom-health", "wardom-predict")
UNSAFE = 3
SKIPPED = 77


def released_source(commit):
    """The commit's tree, or None if git does not have it."""
    source = KEPT / commit / "source"
    if source.exists():
        return source
    if not shutil.which("git"):
        return None
    archive = subprocess.run(["git", "archive", commit], cwd=REPOSITORY, stdout=subprocess.PIPE)
    if archive.returncode != 0:
        return None
    partial = source.with_name("source.partial")
    partial.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-x", "-C", partial], input=archive.stdout, check=True)
    return partial.rename(source)


def released_build(source):
    if named := os.environ.get("WARDOM_RELEASED_BUILD"):
        return Path(named)
    build = source.with_name("build")
    # Released commits were built with Debian's compiler. They have -Werror, and newer libraries
    # warn of more. Only -w overrides it from here. Their tests need Catch2 2; Debian 13 has 3.
    cmake = [REPOSITORY / "scripts/toolchain", "cmake", "--", "cmake"]
    subprocess.run([*cmake, "--preset", "release", "-B", build, "-DCMAKE_CXX_FLAGS=-w",
                    "-DCMAKE_CXX_COMPILER=/usr/bin/g++", "-DWARDOM_TESTS=OFF", "-Wno-author",
                    "--log-level=WARNING"], cwd=source, check=True)
    subprocess.run([*cmake, "--build", build, "--parallel", "2"], check=True)
    return build


def copy_programs(names, build, folder):
    folder.mkdir()
    for program in names:
        if not (build / "bin" / program).exists():
            sys.exit(f"upgrade: {build}/bin/{program} is missing; build it first")
        shutil.copy(build / "bin" / program, folder)


def upgrade_from(commit):
    source = released_source(commit)
    if source is None:
        print(f"upgrade: skipped: commit {commit} is not in the git history here; use a full "
              "clone, or run `git fetch --unshallow`")
        return SKIPPED
    print(f"upgrade: from {commit}", flush=True)
    names = PROGRAMS + (HEALTH_PROGRAMS if (source / "agents/health").exists() else ())
    with tempfile.TemporaryDirectory(dir="/var/tmp", prefix="wardom-upgrade-") as folder:
        programs = Path(folder) / "bin"
        copy_programs(names, released_build(source), programs)
        copy_programs(names, Path(os.environ.get("WARDOM_BUILD", REPOSITORY / "build" / "release")),
                      programs / "new")
        # The commit's own lab scripts write a configuration that its programs accept.
        # Of this tree's, only safety.py is found.
        violations = Path(folder) / "violations"
        env = os.environ | {"WARDOM_BIN": str(programs), "WARDOM_SAFETY_RECORD": str(violations),
                            "PYTHONPATH": f"{source}/test/lab:{REPOSITORY}/test/lab"}
        code = subprocess.run([sys.executable, HERE / "upgrade_scenario.py", "-k", commit],
                              env=env).returncode
        return UNSAFE if violations.exists() else code


def main():
    known = [release.name for release in RELEASES]
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", nargs="?", choices=known)
    commit = parser.parse_args().commit
    if os.environ.get("WARDOM_RELEASED_BUILD") and not commit:
        parser.error("WARDOM_RELEASED_BUILD is the build of one commit; name that commit")
    if os.geteuid() != 0:
        print("upgrade: skipped: needs root")
        return SKIPPED
    codes = {upgrade_from(one) for one in ([commit] if commit else known)}
    if UNSAFE in codes:
        return UNSAFE
    return 1 if codes - {0, SKIPPED} else max(codes)


if __name__ == "__main__":
    sys.exit(main())
