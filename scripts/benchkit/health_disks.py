"""The disk model's accuracy: it is trained on a part of real drives and judged on the rest."""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import tempfile
import time

from .lab import ROOT, tell

HELD_OUT_PERCENT = 30
AIM = {"0.01": 0.55, "0.02": 0.62}


def measure(histories: str | None = None) -> dict:
    """`histories`: a table as for `wardom-predict train`, such as Backblaze's of 2013 to 2016."""
    if not histories:
        why = "no drive histories are given; the repository has none, see wardom-predict(8)"
        tell(f"disks: {why}")
        return {"skipped": why}
    program = pathlib.Path(os.environ.get("WARDOM_BIN", ROOT / "build/release/bin"))
    with tempfile.TemporaryDirectory() as folder:
        model = pathlib.Path(folder, "disk.model")
        began = time.monotonic()
        done = subprocess.run([str(program / "wardom-predict"), "train", "--json", "--hold-out",
                               str(HELD_OUT_PERCENT), "--output", str(model), "--", str(histories)],
                              text=True, stdout=subprocess.PIPE, check=False)
        seconds = time.monotonic() - began
        if done.returncode != 0:
            raise RuntimeError(f"no model could be trained from {histories}")
        size = model.stat().st_size
    held_out = json.loads(done.stdout).get("held_out")
    if held_out is None:
        raise RuntimeError(f"none of the held-out drives of {histories} has failed")
    return {"measures": "share of failures caught when a share of all drive time is flagged, on "
                        f"the {HELD_OUT_PERCENT} % of drives that are outside the fit",
            **held_out, "aim": AIM,
            "aim_met": all(held_out["caught_at"][share] >= aim for share, aim in AIM.items()),
            "train_s": round(seconds, 1), "model_bytes": size}
