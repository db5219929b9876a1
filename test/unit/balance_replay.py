"""scripts/bench balance on small traces: its sums, each rule's choice, and what it refuses."""

import json
import lzma
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

BENCH = pathlib.Path(__file__).resolve().parents[2] / "scripts/bench"
PROGRAMS = pathlib.Path(sys.argv.pop(1)).resolve().parent
HEADER = ("vm,seconds,cores,cpu_capacity_mhz,cpu_used_mhz,memory_mib,memory_used_mib,"
          "disk_read_kbs,disk_write_kbs,net_in_kbs,net_out_kbs\n")


def trace(*guests):
    """Each guest: name, MiB, and MHz in each step; None leaves the row out."""
    return HEADER + "".join(f"{name},{297 + 300 * step},10,10000,{mhz},{mib},{mib},0,0,0,0\n"
                            for name, mib, loads in guests
                            for step, mhz in enumerate(loads) if mhz is not None)


def crowded(*mhz, steps=4):
    """Steady guests a, b, ... of falling size on host 2; a large idle one has host 1."""
    return trace(("idle", 20000, [0] * steps),
                 *((chr(ord("a") + i), 4000 - 500 * i, [load] * steps)
                   for i, load in enumerate(mhz)))


def bench(*words):
    return subprocess.run([sys.executable, BENCH, "balance", "--dealings", "1", *words],
                          env={**os.environ, "WARDOM_BIN": str(PROGRAMS)}, text=True,
                          capture_output=True, check=False)


def run(content, *words, hosts=2, mib=50000):
    """On hosts of 10 processors of 1,000 MHz."""
    with tempfile.NamedTemporaryFile(suffix=".csv") as file:
        file.write(content.encode() if isinstance(content, str) else content)
        file.flush()
        return bench("--trace", file.name, "--no-round", "--list-moves", "--hosts", str(hosts),
                     "--host-mhz", "10000", "--host-mib", str(mib), *words)


def rules(content, *words, **sizes):
    done = run(content, *words, **sizes)
    assert done.returncode == 0, done.stderr
    result = json.loads(done.stdout)
    return result["rules"] | result["other_readings"]["rules"]


def moves(rule):
    return [(move["at_s"], move["vm"], move["to"]) for move in rule["list"]]


class Sums(unittest.TestCase):
    def test_one_host_moves_nothing_and_serves_what_it_has(self):
        played = rules(trace(("a", 1000, [8000, 2000]), ("b", 1000, [7000, 3000])), hosts=1)
        for name, rule in played.items():  # 5,000 of 20,000
            self.assertEqual((rule["unserved_percent"], rule["moves"]), (25, 0), name)

    def test_a_move_comes_after_the_sample_and_costs_time_and_processors(self):
        content = crowded(6000, 6000, steps=2)
        free, paid = rules(content, "--free-moves"), rules(content)
        self.assertAlmostEqual(free["neat"]["unserved_percent"], 100 * 2000 / 24000, places=3)
        seconds = paid["neat"]["list"][0]["takes_s"]
        self.assertAlmostEqual(seconds, 2 + 3500 * 2**20 / 1e9, places=2)
        self.assertAlmostEqual(paid["neat"]["unserved_percent"],
                               100 * (2000 + 3000 * seconds / 300) / 24000, places=3)
        self.assertEqual(paid["neat"]["moves_per_guest_day"], 288 / 6)

    def test_no_rule_asks_for_a_host_without_the_memory(self):
        for name, rule in rules(crowded(6000, 6000, steps=12), mib=22000).items():
            self.assertEqual([move for move in moves(rule) if move[2] == 1], [], name)
            self.assertEqual(rule["moves_refused"], 0, name)

    def test_a_return_within_a_day_is_counted(self):
        for quiet, undone in ((1, 1), (300, 0)):
            content = trace(("big", 20000, [0] * (1 + quiet) + [7000] * 2),
                            ("a", 4000, [7000] + [0] * (quiet + 2)),
                            ("b", 1000, [2000] * (quiet + 3)))
            neat = rules(content)["neat"]
            self.assertEqual((neat["moves"], neat["moves_undone_within_a_day"]), (2, undone))

    def test_short_gaps_are_bridged_and_duplicates_averaged(self):
        content = trace(("a", 1000, [10000] * 6), ("b", 1000, [4000, *[None] * 4, 1000]))
        content += "b,1800,10,10000,3000,1000,1000,0,0,0,0\noff,297,0,0,0,0,0,0,0,0,0\n"
        self.assertAlmostEqual(rules(content, hosts=1)["none"]["unserved_percent"],
                               100 * 14000 / 74000, places=3)

    def test_days_cut_the_trace(self):
        content = trace(("a", 1000, [9000] * 144 + [12000] * 144))
        self.assertEqual(rules(content, "--days", "0.5")["none"]["unserved_percent"], 0)

    def test_a_made_up_load_is_named_and_the_large_round_moves_guests(self):
        done = bench("--days", "0.05")
        result = json.loads(done.stdout)
        self.assertIn("made up", done.stderr)
        self.assertEqual(result["method"]["trace"], "made up")
        self.assertEqual(list(result["rules"]),
                         ["none", "wardom", "proxmox", "proxlb", "watcher", "neat"])
        self.assertGreater(result["round"]["moves"], 0)


class Rules(unittest.TestCase):
    def test_wardom_ends_contention_with_one_move(self):
        wardom = rules(crowded(6000, 6000, steps=24))["wardom"]
        self.assertEqual([move["to"] for move in wardom["list"]], [1])

    def test_proxmox_needs_an_imbalance_and_a_gain(self):
        played = rules(crowded(3000, 1000, 2500))
        self.assertEqual(moves(played["proxmox"]), [(300, "a", 1)])
        self.assertEqual(moves(played["proxmox-slow"]), [(900, "a", 1)])
        self.assertEqual(moves(rules(crowded(9000, 400))["proxmox"]), [])  # gains 8.5 %
        even = trace(("big", 20000, [3000] * 4), ("a", 2000, [4000] * 4), ("b", 1000, [1000] * 4))
        self.assertEqual(moves(rules(even)["proxmox"]), [])  # an imbalance of 0.25

    def test_proxlb_closes_a_gap_of_five_points_every_twelve_hours(self):
        played = rules(trace(("idle", 20000, [0] * 150), ("a", 2000, [200] + [400] * 149),
                             ("b", 1000, [200] + [400] * 149)))
        self.assertEqual(moves(played["proxlb"]), [(300 + 12 * 3600, "a", 1)])
        self.assertEqual(moves(played["proxlb-often"]), [(600, "a", 1)])

    def test_watcher_goes_by_the_deviation_of_means(self):
        self.assertEqual(moves(rules(crowded(900, 900))["watcher"]), [])
        self.assertEqual(moves(rules(crowded(1100, 1100))["watcher"]), [(300, "a", 1)])
        late = [0, 0, *[1500] * 4]  # at 900 s, its mean over 720 s is 625
        played = rules(trace(("idle", 20000, [0] * 6), ("a", 2000, late), ("b", 1000, late)))
        self.assertEqual(moves(played["watcher"]), [(1500, "a", 1)])

    def test_neat_sends_the_smallest_guest_to_the_fullest_host_that_fits(self):
        self.assertEqual(moves(rules(crowded(4000, 3900))["neat"]), [])
        content = trace(("idle", 20000, [0] * 3), ("half", 19000, [5000] * 3),
                        ("a", 4000, [4500] * 3), ("b", 3000, [3000] * 3), ("c", 1000, [1000] * 3))
        played = rules(content, hosts=3)
        self.assertEqual(moves(played["neat"]), [(300, "c", 2)])
        self.assertEqual(moves(played["neat-best-move"]), [(300, "a", 1)])


class Files(unittest.TestCase):
    GOOD = crowded(6000, 5000)

    def test_files_as_people_save_them(self):
        header, *rows = self.GOOD.splitlines(keepends=True)
        expected = rules(self.GOOD)
        for content in (lzma.compress(self.GOOD.encode()),
                        self.GOOD.replace(",", "\t").replace("\n", "\r\n").encode("utf-16"),
                        "Loads\n\n" + self.GOOD.replace(",", ";").replace("vm;", "VM;"),
                        header + "".join(reversed(rows)) + self.GOOD):
            self.assertEqual(rules(content), expected)

    def test_refusals_name_the_line(self):
        row = "z,297,1,1000,5,512,100,0,0,0,0\n"
        for content, message in (
                ("", "line 1: there is no header"),
                ("time,load\n1,2\n", "line 1: there is no header"),
                (HEADER, "line 1: no row follows"),
                ("\n" + self.GOOD.replace("cores", "cpus"), 'line 2: the header has the unknown'),
                (self.GOOD.replace(",net_out_kbs", ""), "line 1: the header has no column net_out"),
                (self.GOOD.replace("cores", "seconds"), "line 1: the header has seconds twice"),
                *((self.GOOD + row.replace(",5,", f",{cell},"),
                   f'line 14: cpu_used_mhz is "{cell}"')
                  for cell in ("", "-1", "nan", "inf", "5 MHz", "1.200")),
                (self.GOOD + row[:10], "line 14: the row has 4 cells"),
                (self.GOOD + row[1:], "line 14: vm is empty"),
                (self.GOOD + row.replace("297", "9000000000"), "line 14: this is 104166 days"),
                (HEADER + row + row.replace("297", "3897"), "over 15 minutes apart"),
                (HEADER + "z,297,0,0,0,0,0,0,0,0,0\n", "no VM runs"),
                (lzma.compress(self.GOOD.encode())[:-9], "damaged or cut short")):
            with self.subTest(message):
                done = run(content)
                self.assertEqual((done.returncode, done.stdout), (1, ""))
                self.assertIn(message, done.stderr)


if __name__ == "__main__":
    unittest.main()
