"""`wardomctl balance` against a scripted wardomd: balance_command.py PROGRAM"""

import json
import os
import signal
import socket
import socketserver
import struct
import subprocess
import sys
import tempfile
import threading
import unittest

PROGRAM = sys.argv[1] if len(sys.argv) > 1 else "wardomctl"


def move(guest, to):
    return {"guest": guest, "uuid": f"id-{guest}", "from": "n1", "to": to, "reason": "contention",
            "why": "n1 is crowded", "gain_cpu_s": 120.5, "cost_cpu_s": 2.0, "time_ms": 1500}


def host(name, before, after):
    return {"name": name, "known": True, "why": None,
            "before": {"cpu_percent": before, "memory_percent": 40},
            "after": {"cpu_percent": after, "memory_percent": 40}}


PLAN = {"mode": "advise", "goal": "spread", "eagerness": 3, "in_force": False, "round": [],
        "held": {"by": "window", "why": "no window is open"},
        "moves": [move("g1", "n2"), move("g2", "n3"), move("g3", "n2")],
        "conflicts": [{"guests": ["db1", "db2"], "what": "db1, db2: they are to be apart"}],
        "hosts": [host("n1", 210, 120), host("n2", 4, 60),
                  {"name": "n4", "known": False, "why": "no fresh figures", "before": None,
                   "after": None}]}
APPLIED = {"by": "root on n1", "since_ms": 1, "finished": False, "plan": PLAN}
MIGRATED = {"uuid": "1" * 32, "state": "done", "done": True, "why": None, "asked_at_ms": 1}


def ok(result):
    return {"ok": True, "result": result}


def error(code, text):
    return {"ok": False, "exit": code, "error": text}


def converse(words, errors=None, locale="C", interrupts=False):
    """`errors`: the replies to "balance-apply", or about the moves of some guests."""
    errors, asked = errors or {}, []
    moves = {one["guest"]: one | {"id": one["guest"]} for one in PLAN["moves"]}

    def reply_to(request):
        if request["do"] == "balance-plan":
            return ok(PLAN)
        if request["do"] == "balance-apply":
            return errors.get("balance-apply", ok(APPLIED | {"moves": list(moves.values())}))
        if request["do"] != "balance-wait":
            return ok({})
        return errors.get(request["id"], ok(moves[request["id"]] | MIGRATED))

    class Daemon(socketserver.StreamRequestHandler):
        def handle(self):
            asked.append(json.loads(self.rfile.readline()))
            if interrupts and asked[-1]["do"] == "balance-apply":
                peer = self.request.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12)
                os.kill(struct.unpack("3i", peer)[0], signal.SIGINT)
            self.wfile.write(json.dumps(reply_to(asked[-1])).encode() + b"\n")

    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "sock")
        with socketserver.UnixStreamServer(path, Daemon) as server:
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
            done = subprocess.run([PROGRAM, "--socket", path, "balance", *words.split()],
                                  env={"LC_ALL": locale}, capture_output=True, encoding="utf-8",
                                  timeout=60, check=False)
            server.shutdown()
    return done, asked


def followed(asked):
    return [one["id"] for one in asked if one["do"] == "balance-wait"]


class Plan(unittest.TestCase):
    def test_everything_is_told_in_plain_text(self):
        done, asked = converse("plan --goal pack --eagerness 5")
        self.assertEqual((asked[0]["goal"], asked[0]["eagerness"]), ("pack", 5))
        self.assertTrue(done.stdout.isascii())
        lines = [" ".join(line.split()) for line in done.stdout.splitlines()]
        for line in ("held back: no window is open",
                     "n1 210% ##########|####> 120% ##########|## 40%",
                     "n2 4% ..........| 60% ######....| 40%",
                     "g1 n1 n2 contention 120.5 s 2 s 1.50 s",
                     "g1: n1 is crowded",
                     "conflict db1, db2: they are to be apart",
                     "left out n4: no fresh figures"):
            self.assertIn(line, lines)

    def test_bars_are_blocks_in_a_utf8_locale(self):
        self.assertIn("██████░░░░|", converse("plan", locale="C.UTF-8")[0].stdout)

    def test_wrong_options_ask_nothing(self):
        for words in ("plan --goal even", "plan --eagerness 0", "apply --eagerness 6", ""):
            done, asked = converse(words)
            self.assertEqual((done.returncode, asked), (2, []), words)


class Apply(unittest.TestCase):
    def test_each_move_of_the_plan_is_told(self):
        done, asked = converse("apply --now --json --goal pack")
        self.assertEqual(done.returncode, 0)
        self.assertEqual([(one["guest"], one["result"]["to"]) for one in json.loads(done.stdout)],
                         [("g1", "n2"), ("g2", "n3"), ("g3", "n2")])
        self.assertEqual([asked[0][key] for key in ("moves", "now", "goal")], ["all", True, "pack"])

    def test_ctrl_c_before_the_plan_is_made_stops_it(self):
        _, asked = converse("apply", interrupts=True)
        self.assertIn("balance-stop", [one["do"] for one in asked])

    def test_refusal_migrates_nothing(self):
        done, asked = converse("apply", {"balance-apply": error(3, "a recovery is under way")})
        self.assertEqual((done.returncode, followed(asked)), (3, []))
        self.assertIn("a recovery is under way", done.stderr)

    def test_a_skipped_move_is_a_refusal(self):
        done, _ = converse("apply", {"g3": error(3, "a recovery is under way")})
        self.assertEqual(done.returncode, 3)
        self.assertIn("guest g3: not migrated: a recovery is under way", done.stderr)

    def test_one_failure_is_exit_code_1_and_stops_no_other(self):
        done, asked = converse("apply", {"g2": error(1, "its check has failed")})
        self.assertEqual((done.returncode, followed(asked)), (1, ["g1", "g2", "g3"]))
        self.assertIn("guest g3 runs on n2", done.stdout)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
