"""The console in Chromium, behind Cockpit's login, against a real lab.

Elements are found by their accessible roles and names. What an action did is judged by the lab's
truth and by wardomctl, not by the page.
"""

from __future__ import annotations

import re
from urllib.parse import quote
from xml.sax.saxutils import escape

from console_support import ConsoleCase
from scenario_support import GUEST_XML, eventually

from labkit import hardware, run, users

TAB, ENTER, ESCAPE, BACKSPACE, END = "\ue004", "\ue007", "\ue00c", "\ue003", "\ue010"
MOST_TABS = 60
LIVE_MS = 1000
# Notes in top.shownMs when the page first matches a pattern.
WATCH = """const pattern = new RegExp(arguments[0]);
top.shownMs = null;
const observer = new MutationObserver(() => {
  if (!pattern.test(document.body.innerText)) return;
  top.shownMs = Date.now();
  observer.disconnect();
});
observer.observe(document.body, {subtree: true, childList: true, characterData: true});"""
# libvirt allows no slash in a name.
CUT_OFF = """return [...document.querySelectorAll(".wd-table")]
    .filter((one) => one.scrollWidth > one.clientWidth)
    .map((one) => one.querySelector("table").ariaLabel)"""
ODD_GUEST = """=<img id="planted" src=x>, 'g' & "h\""""
# wardomd quotes an unknown name in its reason.
ODD_REASON = """=1+1, <b id="planted">"why" isn't</b>"""


class Outages(ConsoleCase):
    def shown_ms(self) -> int:
        return self.browser.wait("change", lambda: self.browser.script("return top.shownMs"))

    def assert_live(self, first_lag_ms: int) -> None:
        """Three changes in a row show within a second. A busy machine may spoil some."""
        lags = [first_lag_ms]
        while len(lags) < 3 or max(lags[-3:]) > LIVE_MS:
            self.assertLess(len(lags), 20, f"milliseconds behind wardomd: {lags}")
            for command, shown in (("disarm", r"\bdisarmed\b"), ("arm", r"\barmed\b")):
                self.browser.script(WATCH, rf"Domain d1\s+{shown}")
                self.cluster.must("n1", "wardomctl", command)
                done_ms = run.now_ms()
                lags.append(self.shown_ms() - done_ms)
        print(f"milliseconds behind wardomd: {lags}")

    def assert_shows_nothing_old(self) -> None:
        self.browser.find("heading", "Not connected")
        self.assertEqual(self.browser.all("table"), [])
        self.assertNotRegex(self.browser.text(), r"\b(alive|running|g1)\b")

    def test_a_power_cut_and_its_recovery_appear(self) -> None:
        browser = self.browser
        self.log_in("viewer1", "/")
        browser.find("heading", "Site")
        browser.click("link", "d1")
        self.await_row("Hosts", Host="n2", State="alive", Power="on")
        self.await_row("Guests", Guest="g2", State="running", Host="n2")

        browser.script(WATCH, r"\b1\s+dead\b")
        self.cluster.lab("cut", "n2")
        self.await_row("Hosts", Host="n2", State="dead", Power="off")
        where = self.await_recovery("n2")
        self.await_row("Guests", Guest="g2", State="running", Host=where["g2"])
        browser.wait("g2 is marked", lambda: "restarted" in
                     self.await_row("Guests", Guest="g2")["State"])
        timeline = self.assert_timeline("n1", "n2", where)
        verdict = next(step for step in timeline["steps"] if step["what"] == "verdict")
        self.assert_live(self.shown_ms() - timeline["first_sign"] - verdict["t_ms"])

        browser.click("link", "Last recovery: n2")
        picture = browser.find("group", "Timeline", browser.find("region", "Recovery of n2"))
        for lane in ("n2", "g2"):
            browser.find("group", re.compile(rf"\b{lane}\b"), picture)
        self.await_row("Guests of the recovery", Guest="g2", To=where["g2"], Result="running")
        browser.click("button", "Table")
        self.await_row("Steps", Step="verdict", Detail="dead, by power-off")

        browser.click("link", "Site")
        self.assertTrue(self.await_row("Problems", About="n2", Problem="dead")["Remedy"])

    def test_it_says_when_its_daemon_or_its_host_is_gone(self) -> None:
        self.log_in("operator1", "/domain")
        self.await_row("Guests", Guest="g1", State="running")
        self.cluster.lab("service", "n1", "wardomd", "stop")
        self.browser.find("heading", re.compile("wardomd on n1 does not answer"))
        self.assert_shows_nothing_old()
        self.assertEqual(self.violations(), [])

        self.cluster.lab("service", "n1", "wardomd", "start")
        self.await_row("Guests", Guest="g1", State="running")
        self.await_state("n1", "alive", "n1", "n2", "n3")

        self.cluster.lab("cut", "n1")
        self.browser.find("heading", re.compile(r"\bn1 does not answer$"))
        self.assert_shows_nothing_old()
        self.browser.find("link", "n2", self.browser.find("region", "Consoles on other hosts"))
        self.await_recovery("n1")


class Actions(ConsoleCase):
    def runs_on(self, guest: str) -> list[str]:
        return self.cluster.truth()[guest]["running_on"]

    def press(self, *keys: str) -> None:
        self.browser.driver.switch_to.active_element.send_keys(*keys)

    def focus(self) -> str:
        return self.browser.driver.switch_to.active_element.accessible_name

    def tab_to(self, name: str) -> None:
        passed = []
        while (here := self.focus()) != name:
            passed.append(here)
            self.assertLess(len(passed), MOST_TABS, f"Tab does not reach {name!r}: {passed}")
            self.press(TAB)

    def test_an_operator_migrates_a_guest_and_starts_a_maintenance(self) -> None:
        browser = self.browser
        self.log_in("operator1", "/domain")
        browser.click("button", "Migrate g1")
        dialog = browser.find("dialog", "Migrate g1?")
        browser.click("option", "n3", browser.find("combobox", "Target host", dialog))
        browser.wait_text("from n1 to n3")
        browser.click("button", "Migrate", dialog)
        eventually("g1 runs on n3", lambda: self.runs_on("g1") == ["n3"], explain=browser.text)
        self.await_row("Guests", Guest="g1", State="running", Host="n3")
        browser.click("link", "Migrations")
        self.assertRegex(self.await_row("Recent migrations", Guest="g1")["Route"], r"(?s)n1.*n3")
        self.audited(user="operator1", action="guest-migrate", result="ok")

        self.open("/host?name=n3", "Host n3")
        browser.click("button", "Start maintenance")
        dialog = browser.find("dialog", "Start maintenance of n3?")
        self.await_row("Where its guests would go", Guest="g3")
        browser.click("button", "Start maintenance", dialog)
        self.await_state("n3", "maintenance", "n1")
        eventually("n3 is empty", lambda: all(
            self.runs_on(guest) in (["n1"], ["n2"]) for guest in ("g1", "g3")), 60, browser.text)
        browser.wait_text("No protected guests")
        browser.click("button", "End maintenance")
        browser.click("button", "End maintenance", browser.find("dialog", "End maintenance of n3?"))
        self.await_state("n3", "alive", "n1")
        self.assert_no_start(self.began_ms)

    def test_a_rule_is_edited_by_keyboard_alone(self) -> None:
        browser = self.browser
        self.log_in("operator1", "/domain")
        self.await_row("Guests", Guest="g2")
        self.tab_to("g2")
        self.press(ENTER)
        browser.find("button", "Edit rules")
        self.tab_to("Edit rules")
        self.press(ENTER)
        browser.find("dialog", "Rules of g2")
        self.press(ESCAPE)
        browser.wait("focus back on the button", lambda: self.focus() == "Edit rules")

        self.press(ENTER)
        browser.find("dialog", "Rules of g2")
        self.tab_to("Priority")
        self.press(END, BACKSPACE, "high")
        browser.wait_text("Give a whole number")
        self.assertTrue(browser.is_disabled(browser.find("button", "Save")))
        self.press(BACKSPACE * 4, "7")
        self.tab_to("Save")
        self.press(ENTER)
        browser.wait_text("The rules of g2 are saved")
        eventually("g2 has priority 7",
                   lambda: self.cluster.ctl("n2", "guest", "show", "g2")["priority"] == 7)
        browser.wait_text(re.compile(r"Priority\s+7\b"))

    def test_the_daemon_refuses_a_viewer_and_a_user_without_a_role(self) -> None:
        browser = self.browser
        self.log_in("viewer1", "/domain")
        self.await_row("Guests", Guest="g1", State="running")
        for name in ("Migrate g1", "Stop g1", "Protect a guest", "Disarm"):
            self.assertTrue(browser.is_disabled(browser.find("button", name)), name)
        self.open("/host?name=n2", "Host n2")
        self.assertTrue(browser.is_disabled(browser.find("button", "Start maintenance")))

        root = {"uid": 0, "user": "root", "role": "root"}
        migrate = {"do": "migration-request", "guest": "g1", "to": "n2", "detach": True}
        as_root = {"do": "host-maintenance", "host": "n2", "change": "on", "caller": root}
        for action, request in (("guest-migrate", migrate), ("host-maintenance", as_root)):
            answer = self.send(request)
            self.assertEqual((answer["ok"], answer["refused"]), (False, "role"), answer)
            self.audited(user="viewer1", action=action, result="refused", host="n1")
        browser.click("link", "Audit")
        self.await_row("Audit trail", User="viewer1", Action="guest-migrate", Result="refused")
        self.assert_all_untouched()
        self.assertEqual(self.cluster.state("n1", "n2"), "alive")

        self.log_in("nobody1", "/domain")
        browser.wait("advice", lambda: any(
            "wardom-viewer" in alert.text and "next login" in alert.text
            for alert in browser.all("alert")))
        self.assertEqual(browser.all("table"), [])
        self.assertEqual(self.send({"do": "domain"})["refused"], "role")


class Pages(ConsoleCase):
    """With something on every page, and markup wherever a user or a BMC can put it."""

    up_words = ("--hosts", "3", "--guests", "2", "--bmc", "redfish", "--balance", "advise")

    def reset(self) -> None:
        """The class has one test."""

    def make_history(self) -> None:
        cluster = self.cluster
        xml = re.sub(r"<uuid>.*</uuid>|<disk.*</disk>", "",
                     cluster.must("n3", "cat", GUEST_XML.format("g1")), flags=re.DOTALL)
        cluster.must("n3", "virsh", "define", "/dev/stdin",
                     stdin=xml.replace("<name>g1<", f"<name>{escape(ODD_GUEST)}<"))
        cluster.must("n3", "virsh", "start", "--domain", ODD_GUEST)
        cluster.must("n3", "wardomctl", "guest", "protect", ODD_GUEST)
        cluster.must("n1", "wardomctl", "guest", "set", "g1", "--avoid", "n3")
        cluster.lab("ail", "n2", "markup")
        cluster.lab("cut", "n3")

        def survivor() -> str | None:
            view = cluster.guest_view("n1", ODD_GUEST)
            return view["owner"] if view.get("state") == "running" and view["owner"] != "n3" \
                else None

        source = eventually("the guest is recovered", survivor, explain=cluster.picture)
        eventually("the guest migrates", lambda: cluster.run(
            "n1", "wardomctl", "guest", "migrate", ODD_GUEST, "n2" if source == "n1" else "n1"
            ).returncode == 0, 60, cluster.picture)
        cluster.run("n1", *users.as_user("viewer1", "wardomctl", "guest", "unprotect", ODD_GUEST))

    def test_every_page_is_accessible_and_keeps_text_as_text(self) -> None:
        self.make_history()
        browser = self.browser
        browser.width = 1200
        browser.resize(900)
        self.log_in("admin1", "/")
        reason = self.send({"do": "guest-set", "guest": "g1", "avoid": [ODD_REASON]})["error"]
        self.assertIn('<b id=', reason)
        guest = f"/guest?name={quote(ODD_GUEST)}"
        owner = self.cluster.guest_view("n1", ODD_GUEST)["owner"]
        migration = self.cluster.ctl("n1", "migration", "list")["migrations"][0]["id"]
        faults = []

        def check(place: str, texts: tuple[str, ...]) -> None:
            for text in texts:
                browser.wait_text(text)
            self.assertEqual(browser.script("return document.querySelectorAll('#planted')"), [])
            faults.extend(f"{place}, {fault}" for fault in self.violations())
            faults.extend(f"{place}: {table} is cut off" for table in browser.script(CUT_OFF))

        for page, heading, *texts in (
                ("/site", "Site", hardware.MARKUP_NAME),
                ("/domain", "Domain d1", ODD_GUEST),
                (f"/host?name={owner}", f"Host {owner}", ODD_GUEST),
                ("/rules", "Rules", "avoid"),
                ("/recovery", "Recovery", ODD_GUEST),
                (f"/whatif?fail={owner}", "What if", ODD_GUEST),
                ("/migrations", "Migrations", ODD_GUEST),
                (f"/migrations?id={migration}", re.compile("^Migration of "), ODD_GUEST),
                ("/balance", "Balance", "Plan"),
                ("/health", "Health", hardware.MARKUP_NAME),
                ("/tasks", "Tasks", ODD_GUEST, reason),
                ("/audit", "Audit", ODD_GUEST, reason),
                (guest, f"Guest {ODD_GUEST}", "History")):
            self.open(page, heading)
            check(page, tuple(texts))
        for button, title in (("Migrate", f"Migrate {ODD_GUEST}?"),
                              ("Edit rules", f"Rules of {ODD_GUEST}")):
            browser.click("button", button)
            dialog = browser.find("dialog", title)
            check(button, ())
            browser.click("button", "Cancel", dialog)
        self.assertEqual(faults, [], "\n".join(faults))

        self.open("/domain", "Domain d1")
        self.assertCountEqual([row["Guest"] for row in self.download("Guests", "guests.csv")],
                              ["g1", "g2", f"'{ODD_GUEST}"])
        self.open("/audit", "Audit")
        trail = self.download(None, "audit.csv")
        self.assertIn(f"'{ODD_GUEST}", [row["subject"] for row in trail])
        self.assertIn(reason, [row["error"].removeprefix("'") for row in trail])
        self.assertEqual([cell for row in trail for cell in row.values() if cell[:1] == "="], [])
        browser.click("button", "Verify")
        browser.wait_text("The trail is intact")

        browser.script("document.querySelector('main').append(document.createElement('button'))")
        self.assertIn("button-name", " ".join(self.violations()), "axe-core finds a planted fault")
