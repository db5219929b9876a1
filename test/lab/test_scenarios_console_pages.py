#!/usr/bin/python3
"""The console's pages What if, Balance, Health, Audit, Migrations and Recovery, in a real browser.

Run as root: /usr/bin/python3 test/lab/test_scenarios_console_pages.py
"""

from __future__ import annotations

import re
import subprocess
import unittest

from console_support import ConsoleCase
from scenario_support import LAB, eventually, slow

from labkit import users

LIMIT_S = 120.0
PAGE = 50  # entries of the audit trail
MARKUP = '=1+1 <b>"bold"</b>'


class PagesCase(ConsoleCase):
    def reset(self):
        """No test depends on where the guests are."""

    def await_rows(self, table, wanted=bool):
        """The table's rows by column title, once they are as wanted."""
        return self.browser.wait(f"such rows in {table!r}", lambda: (
            rows := self.rows(table)) and wanted(rows) and rows, LIMIT_S)

    def places(self):
        return {guest: entry["running_on"] for guest, entry in self.cluster.truth().items()}


class Advice(PagesCase):
    # Three guests that ask for a processor each, on a host that has two.
    up_words = ("--hosts", "3", "--guests", "3", "--busy-guests", "3", "--one-home",
                "--balance", "advise", "--balance-key", "eagerness=5")

    def test_an_approved_plan_is_carried_out(self):
        browser = self.browser
        # The guests are alike, so the planner's choice among them would change with every reading.
        for guest, *rule in (("g1", "--avoid", "n3"), ("g2", "--pinned", "yes"),
                             ("g3", "--pinned", "yes")):
            self.cluster.must("n1", "wardomctl", "guest", "set", guest, *rule)
        self.log_in("operator1", "/balance")
        self.assertRegex(self.await_rows("Planned migrations")[0]["Reason"], "^contention: .+")
        self.await_rows("Load of the hosts", lambda rows: re.fullmatch(
            r"now\s+\d+ %\s+after\s+\d+ %", rows[0]["CPU demand"]))
        self.assertEqual(self.violations(), [])
        self.assertEqual(self.cluster.ctl("n1", "migration", "list")["migrations"], [])

        def approve():
            """The load may change between plan and approval; wardomd then refuses."""
            browser.click("button", "Plan again")
            browser.click("button", "Approve plan")
            dialog = browser.find("dialog")
            shown = re.findall(r"(g\d) from n1 to (n\d)", dialog.text)
            browser.click("button", "Migrate", dialog)
            browser.wait("wardomd's answer", lambda: (
                not browser.all("dialog") or "wardomd reports a failure" in browser.text()))
            if not browser.all("dialog"):
                return shown
            browser.click("button", "Cancel", dialog)
            return None

        approved = eventually("a plan is approved", approve, LIMIT_S, browser.text)
        self.assertEqual(approved, [("g1", "n2")])
        self.await_rows("Approved migrations", lambda rows: [
            (row["Guest"], row["To"], row["State"]) for row in rows] == [("g1", "n2", "done")])
        eventually("only g1 has migrated",
                   lambda: self.places() == {"g1": ["n2"], "g2": ["n1"], "g3": ["n1"]})
        browser.go("/migrations")
        self.await_row("Recent migrations", Guest="g1", Result="done",
                       By="operator1 on n1, for balance")

    def test_audit_is_filtered_verified_and_downloaded(self):
        browser = self.browser
        self.cluster.must("n3", "sh", "-ec", f"for n in $(seq {PAGE // 2}); "
                                             "do wardomctl arm; done")
        refused = self.cluster.run("n1", *users.as_user("viewer1", "wardomctl", "disarm"))
        self.assertEqual(refused.returncode, 3, refused)
        self.cluster.run("n2", "wardomctl", "guest", "retry", MARKUP)
        self.log_in("viewer1", "/audit")
        self.await_rows("Audit trail", lambda rows: {("n2", MARKUP), ("n1", "–")} <= {
            (row["Host"], row["Subject"]) for row in rows})

        browser.click("button", "Older")
        browser.wait_text("Page 2")
        self.await_rows("Audit trail", lambda rows: MARKUP not in [row["Subject"] for row in rows])

        browser.find("textbox", "User").send_keys("viewer1\n")
        rows = self.await_rows("Audit trail", lambda rows: {
            row["User"] for row in rows} == {"viewer1 (viewer)"})
        self.assertEqual((rows[-1]["Action"], rows[-1]["Result"]), ("disarm", "refused"))
        browser.click("button", "Reset")
        self.await_rows("Audit trail", lambda rows: len(rows) == PAGE)
        browser.find("textbox", "Contains").send_keys("<B>\n")
        self.await_rows("Audit trail", lambda rows: {row["Subject"] for row in rows} == {MARKUP})

        self.assertEqual({row["subject"] for row in self.download(None, "audit.csv")},
                         {f"'{MARKUP}"})

        browser.click("button", "Verify")
        browser.wait_text("The trail is intact")
        self.cluster.must("n1", "sh", "-c",
                          "sed -i s/viewer1/viewer2/ /var/lib/wardom/audit/n1.*/*.jsonl")
        browser.click("button", "Verify")
        browser.wait_text("The trail has been altered")
        finding = self.await_rows("Findings of the verification")[0]
        self.assertEqual((finding["Meaning"], finding["Host"]), ("tampering", "n1"))
        self.assertEqual(self.violations(), [])

    def test_health_shows_a_finding_with_its_remedy(self):
        browser = self.browser
        self.log_in("viewer1", "/health")
        self.cluster.lab("ail", "n2", "psu")
        self.addCleanup(self.cluster.lab, "ail", "n2", "psu", "clear")
        self.await_rows("Findings of n2", lambda rows: any(
            "PSU 2" in row["Component"] and "cable" in row["Remedy"] for row in rows))
        self.await_rows("Health of the hosts", lambda rows: rows[0]["Host"] == "n2")
        self.assertEqual(self.violations(), [])
        browser.click("link", "Details of n2")
        self.await_rows("Sources", lambda rows: "ipmi" in [row["Source"] for row in rows])

    def test_what_if_follows_the_address_and_names_what_would_not_fit(self):
        browser = self.browser
        self.log_in("viewer1", "/whatif")
        browser.click("checkbox", "n1")
        rows = self.await_rows("Guests that would restart")
        self.assertCountEqual([row["Guest"] for row in rows], self.guests_of("n1"))
        self.assertLessEqual({(row["From"], row["To"]) for row in rows},
                             {("n1", "n2"), ("n1", "n3")})
        self.assertEqual(browser.script("return location.hash"), "#/whatif?fail=n1")
        wait_s = self.cluster.status("n3")["profile"]["restart"]["lease_s"]
        browser.wait_text(f"at least {wait_s:.1f} s plus the guests' start")

        for host in ("n2", "n3"):
            browser.click("checkbox", host)
            browser.wait(f"{host} is chosen", browser.find("checkbox", host).is_selected)
        browser.wait_text("3 of 3 guests would find no host")
        self.assertCountEqual([row["Guest"] for row in self.await_rows("Guests without a host")],
                              self.before)
        browser.go("/whatif?fail=n3,n2")
        browser.wait("the address's choice", lambda: [
            box.is_selected() for box in browser.all("checkbox")] == [False, True, True])
        browser.go("/whatif?fail=%3Cb%3En9")
        browser.wait_text('no host of this domain is called "<b>n9"')


@slow
class Incidents(PagesCase):
    up_words = ("--hosts", "3", "--guests", "4", "--guest-memory", "64", "--health", "advise")

    def test_a_migration_shows_its_progress_and_is_cancelled(self):
        browser = self.browser
        self.cluster.lab("link", "n2", "storage", "rate", "1")
        self.log_in("operator1", "/migrations")
        with subprocess.Popen([LAB, "--name", self.cluster.name, "exec", "n2", "wardomctl",
                               "guest", "migrate", "g2", "n3"], stderr=subprocess.DEVNULL):
            self.await_rows("Migrations under way", lambda rows: re.search(
                r"(?s)^[1-9]\d?%.*MiB/s, pass 1", rows[0]["Progress"]))
            self.assertEqual(self.violations(), [])
            browser.click("button", "Cancel migration of g2")
            browser.click("button", "Cancel migration", browser.find("dialog"))
            self.await_rows("Recent migrations",
                            lambda rows: re.search("(?s)^cancelled.*operator1", rows[0]["Result"]))
        self.cluster.lab("link", "n2", "storage", "rate", "off")
        self.assert_untouched(["g2"])
        browser.click("link", re.compile(r"^\d{4}-\d\d-\d\d "))
        self.assertEqual([row["To"] for row in self.await_rows("Attempts")], ["n3"])

    def test_a_recovery_is_walked_by_keyboard_and_its_host_cleared(self):
        browser = self.browser
        self.log_in("operator1", "/recovery")
        browser.wait_text("No recovery is on record")
        self.cluster.lab("cut", "n2")
        self.await_rows("Recoveries", lambda rows: rows[0]["State"] == "finished")
        for guest in self.guests_of("n2"):
            browser.find("button", re.compile(f"running: {guest} runs here"),
                         browser.find("group", f"Guest {guest}"))
        browser.click("button", re.compile("last-sign"))
        right, down, end = "\ue014", "\ue015", "\ue010"
        for keys, step in ((right, ", suspect:"), (down, ", assigned:"), (end, ", running:")):
            browser.driver.switch_to.active_element.send_keys(keys)
            browser.wait(step, lambda step=step: step in browser.find("note", "Chosen step").text)
        self.assertEqual(self.violations(), [])
        browser.click("button", "Table")
        self.await_rows("Steps", lambda rows: [row["Step"] for row in rows] == [
            step["what"] for step in self.cluster.timeline("n1")["steps"]])

        self.cluster.heal()
        browser.go("/health")
        browser.wait_text("with its probation")
        browser.click("button", "Clear n2")
        browser.click("button", "Clear", browser.find("dialog"))
        browser.wait("the end of the probation", lambda: not self.cluster.ctl(
            "n3", "health", "n2")["hosts"][0]["probation"])

    def test_audit_names_a_host_whose_entries_are_missing(self):
        cluster, browser = self.cluster, self.browser
        cluster.must("n3", "wardomctl", "arm")
        eventually("n1 has a copy",
                   lambda: cluster.ctl("n1", "audit", "--host", "n3")["entries"])
        copy = cluster.must("n1", "sh", "-c", "ls -d /var/lib/wardom/audit/n3.*").strip()
        cluster.must("n1", "sh", "-ec",
                     f"mount --bind {copy} {copy}; mount -o remount,ro,bind {copy}")
        try:
            cluster.must("n3", "wardomctl", "arm")
            self.log_in("viewer1", "/audit")
            browser.wait_text(re.compile(r"has not yet copied all entries of\s+n3"))
            self.assertEqual(self.violations(), [])
        finally:
            cluster.must("n1", "umount", "--lazy", copy)
        browser.wait("the copy has caught up",
                     lambda: "Entries are missing" not in browser.text(), LIMIT_S)


if __name__ == "__main__":
    unittest.main()
