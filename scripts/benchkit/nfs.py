"""Guests on NFS, which takes the real kernels of test/hosts."""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import tempfile

from benchkit.lab import ROOT

LEASE_S = 90
WRITES = "cut -> guest has booted and writes"


def nfs(_: argparse.Namespace) -> dict:
    """A power cut on NFSv4.2 with Linux's default lease, with the release of locks and without."""
    with tempfile.NamedTemporaryFile() as file:
        done = subprocess.run([ROOT / "test/hosts/run", "power-cut", "nfs-lease", "--json",
                               file.name], stdout=sys.stderr, check=False)
        if done.returncode != 0:
            raise RuntimeError("test/hosts/run has failed")
        times = json.load(file)
    released = times["power-cut"]
    wait_s = released["cut -> locks released"] - released["cut -> proof"]
    return {"bench": "nfs", "lease_s": LEASE_S,
            "measures": "seconds from the power cut to the guest's first write on the other host; "
                        "emulated hosts, which suspect a host after 10 s",
            "power_cut_s": round(released[WRITES], 1),
            "without_release_s": round(times["nfs-lease"][WRITES], 1),
            "proof_s": round(released["cut -> proof"], 1),
            "lock_wait_s": round(wait_s, 2), "lock_wait_over_lease": round(wait_s / LEASE_S, 3)}
