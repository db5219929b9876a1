#!/usr/bin/python3
"""Rules between guests: together, apart if possible, and apart by rack.

Run as root: /usr/bin/python3 test/lab/test_scenarios_groups.py
"""

from __future__ import annotations

import re
import unittest

from admin_support import AdminCase
from scenario_support import eventually, slow

RACKS = {"n1": "rack-a", "n2": "rack-a", "n3": "rack-b", "n4": "rack-c"}


@slow
class Groups(AdminCase):
    up_words = ("--ssh", "--hosts", "4", "--guests", "5")  # g1 and g5 are on n1

    @classmethod
    def edit_config(cls, text: str) -> str:
        return re.sub(r'name = "(n\d)"\n', lambda name: f'{name[0]}labels = ["{RACKS[name[1]]}"]\n',
                      super().edit_config(text))

    def reset(self) -> None:
        self.cluster.heal()
        self.cluster.must("n1", "wardomctl", "guest", "apply", "-", stdin="".join(
            f'[[guest]]\nname = "{guest}"\n' for guest in self.before))
        super().reset()

    def set(self, guests: str, *words: str) -> None:
        for guest in guests.split():
            self.ctl("n2", "guest", "set", guest, *words)

    def foreseen(self, host: str) -> dict[str, str | None]:
        return {one["name"]: one["to"]
                for one in self.cluster.ctl("n2", "whatif", "--fail", host)["guests"]}

    def test_guests_that_belong_together_restart_together(self) -> None:
        self.set("g1 g5", "--together", "shop")
        self.set("g1", "--prefer", "n2")
        self.set("g5", "--avoid", "n2")
        foreseen = self.foreseen("n1")
        self.cluster.lab("cut", "n1")
        where = self.await_recovery("n1")
        self.assertEqual(where["g1"], where["g5"])
        self.assertEqual(where, foreseen)

    def test_a_soft_rule_lets_a_guest_run_where_a_hard_one_makes_it_wait(self) -> None:
        self.set("g1 g2 g3 g4", "--apart", "db")
        self.assertIsNone(self.foreseen("n3")["g3"])
        self.set("g1 g2 g3 g4", "--soft")
        self.cluster.lab("cut", "n3")
        self.await_recovery("n3")
        eventually("the rule is listed as broken", lambda: [
            (one["name"], one["soft"]) for one in self.cluster.ctl("n1", "guest", "rules")
            if one["broken"]] == [("db", True)])

    def test_apart_by_rack(self) -> None:
        self.set("g1 g3", "--apart", "db", "--apart-by", "rack")
        self.set("g3", "--prefer", "n2")
        self.assertEqual(self.foreseen("n3"), {"g3": "n4"})
        self.cluster.lab("cut", "n3")
        self.assertEqual(self.await_recovery("n3"), {"g3": "n4"})

    def test_a_broken_rule_is_a_problem_whose_remedy_works(self) -> None:
        self.assertIn("names a group, not a guest",
                      self.ctl("n2", "guest", "set", "g1", "--apart", "g5"))
        self.await_problem("n3", "rule-has-no-effect", "g1")
        self.set("g5", "--apart", "g5")
        problem = self.await_problem("n3", "rule-broken", "`apart g5`", "g1, g5", "on n1")
        self.ctl("n3", *re.search(r"`wardomctl (.*?)`", problem["do"])[1].split())
        self.await_no_problem("n3", ("rule-broken", "rule-has-no-effect"), "apart g5")
        self.assert_none_restarted()

    def test_the_remedy_for_a_parted_group_migrates_its_smaller_part(self) -> None:
        self.set("g1 g5 g2", "--together", "shop")
        self.await_problem("n3", "rule-broken", "`together shop`", "`wardomctl guest migrate g2`")

    def test_a_third_host_says_who_migrated_a_guest_even_after_a_restart(self) -> None:
        self.ctl("n1", "guest", "migrate", "g1", "n2")
        eventually("n3 knows", lambda: "root" in self.ctl("n3", "why", "-v", "g1"))
        self.cluster.must("n3", "systemctl", "restart", "wardomd")
        eventually("n3 has read the volume", lambda: self.cluster.guest_view("n3", "g1"))
        self.assertRegex(self.ctl("n3", "why", "-v", "g1"), "n1.*n2.*root|root.*n1.*n2")


@slow
class GroupsInOperations(AdminCase):
    up_words = ("--ssh", "--guests", "3", "--one-home")

    def reset(self) -> None:
        self.cluster.run("n1", "wardomctl", "host", "maintenance", "off", "n1")
        self.cluster.must("n1", "wardomctl", "guest", "apply", "-", stdin="".join(
            f'[[guest]]\nname = "{guest}"\n' for guest in self.before))
        super().reset()

    def test_a_maintenance_keeps_a_group_together(self) -> None:
        self.ctl("n1", "guest", "set", "g1", "g2", "g3", "--together", "app")
        self.ctl("n1", "guest", "set", "g1", "--priority", "5", "--prefer", "n2")
        self.ctl("n1", "guest", "set", "g2", "--avoid", "n2")
        self.ctl("n1", "host", "maintenance", "on", "n1")
        self.assertEqual(list(self.where().values()), [["n3"]] * 3)

    def test_a_start_of_several_keeps_their_order_and_groups(self) -> None:
        self.ctl("n1", "guest", "set", "g1", "--after", "g2")
        self.ctl("n1", "guest", "set", "g2", "--up-when", "4s", "--apart", "db")
        self.ctl("n1", "guest", "set", "g3", "--apart", "db")
        said = self.ctl("n1", "guest", "stop", "g2", "g1", "g3", "--force")
        self.assertEqual(re.findall(r"guest (g\d) is off", said)[-1], "g2")
        started = self.cluster.ctl("n2", "guest", "start", "g1", "g2", "g3")
        self.assertEqual([one["guest"] for one in started], ["g1", "g2", "g3"])
        where = self.await_started_once(self.before, [])
        self.assertGreater(self.starts_of("g1", 1)[0], self.starts_of("g2", 1)[0] + 3000)
        self.assertNotEqual(where["g2"], where["g3"])


if __name__ == "__main__":
    unittest.main()
