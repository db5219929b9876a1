"""Runs one suite's cases in several processes at once, for suites that mostly wait.

    in_lanes.py LANES CATCH_PROGRAM [TEST_SPEC]
    in_lanes.py LANES UNITTEST_SCRIPT.py [ARGUMENT...]

Each lane's output is printed whole. Exit code: 0 only if every lane passed.
"""

import concurrent.futures
import re
import subprocess
import sys
from pathlib import Path


def run(argv):
    return subprocess.run(argv, text=True, errors="replace", stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, check=False)


def commands(lanes, program, arguments):
    if program.endswith(".py"):
        names = sorted(set(re.findall(r"^    def (test\w+)", Path(program).read_text(), re.M)))
        return [[sys.executable, program, *arguments, *(f"-k*.{name}" for name in names[i::lanes])]
                for i in range(min(lanes, len(names)))]
    # -# tags each case with its file's name, for TEST_SPEC.
    # Catch2 2 and 3 spell the same listing in two ways.
    old = "--list-test-names-only"
    new = ["--list-tests", "--verbosity", "quiet"]
    listing = [old] if old in run([program, "--help"]).stdout else new
    names = run([program, "-#", *arguments, *listing]).stdout.splitlines()
    if not all(re.fullmatch(r"\w+", name) for name in names):
        return [[program, "-#", *arguments]]  # it says why it is skipped, or names need quoting
    return [[program, ",".join(names[i::lanes])] for i in range(min(lanes, len(names)))]


def main():
    chosen = commands(int(sys.argv[1]), sys.argv[2], sys.argv[3:])
    if not chosen:
        sys.exit(f"{sys.argv[2]} has no such test case")
    with concurrent.futures.ThreadPoolExecutor(len(chosen)) as pool:
        results = list(pool.map(run, chosen))
    for result in results:
        print(result.stdout)
    sys.exit(1 if any(result.returncode for result in results) else 0)


if __name__ == "__main__":
    main()
