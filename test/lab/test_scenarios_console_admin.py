"""The console's actions on several guests and on power, its rules, and its remedies."""

from __future__ import annotations

from console_support import ConsoleCase
from scenario_support import eventually, slow


@slow
class DayToDay(ConsoleCase):
    def await_places(self, **hosts: list[str]) -> None:
        eventually(f"the guests run on {hosts}", lambda: all(
            self.cluster.truth()[guest]["running_on"] == on for guest, on in hosts.items()),
            60.0, self.browser.text)

    def confirm(self, title: str, button: str, host: str | None = None) -> None:
        dialog = self.browser.find("dialog", title)
        if host:
            self.browser.click("option", host, dialog)
        self.browser.click("button", button, dialog)

    def test_several_guests_migrate_and_one_is_protected(self) -> None:
        self.cluster.ctl("n1", "guest", "unprotect", "g3")
        self.log_in("operator1", "/domain")
        self.await_row("Unprotected guests", Guest="g3", Host="n3")
        self.browser.click("button", "Protect g3")
        self.browser.wait_text("Nothing ties g3")
        self.confirm("Protect a guest?", "Protect")
        self.await_row("Guests", Guest="g3", State="running")
        for guest in ("g1", "g2"):
            self.browser.click("checkbox", f"Select {guest}")
        self.assertEqual(self.violations(), [])
        self.browser.click("button", "Migrate 2 guests")
        self.confirm("Migrate 2 guests?", "Migrate", "n3")
        self.await_places(g1=["n3"], g2=["n3"], g4=["n1"])
        self.assert_no_start(self.began_ms)

    def test_a_rule_is_set_for_several_guests_and_is_a_task(self) -> None:
        self.log_in("operator1", "/site")
        self.browser.wait_text("2 host failures")
        self.open("/domain", "Domain d1")
        for guest in ("g2", "g3"):
            self.browser.click("checkbox", f"Select {guest}")
        self.browser.click("button", "Set a rule for 2 guests")
        self.browser.find("textbox", None, self.browser.find("dialog")).send_keys("web")
        self.assertEqual(self.violations(), [])
        self.confirm("Set a rule for 2 guests?", "Save")
        self.addCleanup(self.cluster.ctl, "n1", "guest", "set", "g2", "g3", "--apart", "none")
        self.open("/rules", "Rules")
        self.await_row("Placement rules", Rule="apart", Guests="g2, g3", State="holds")
        self.open("/tasks", "Tasks")
        task = self.await_row("Tasks", User="operator1", State="ok")
        self.browser.click("link", task["Task"])
        self.await_row("Entries of the task", Result="requested")
        self.await_row("Entries of the task", Result="ok")
        self.assertEqual(self.violations(), [])

    def test_a_broken_rule_is_listed_and_mended_by_its_button(self) -> None:
        for guest in ("g1", "g4"):
            self.cluster.ctl("n1", "guest", "set", guest, "--apart", "db")
        self.log_in("operator1", "/rules")
        self.await_row("Placement rules", Rule="apart", Guests="g1, g4", State="broken")
        self.open("/site", "Site")
        self.browser.click("button", "Remedy: Migrate: g4")
        self.browser.wait_text("from n1 to")
        self.confirm("Migrate g4?", "Migrate")
        self.open("/rules", "Rules")
        self.await_row("Placement rules", Rule="apart", State="holds")
        self.open("/guest?name=g1", "Guest g1")
        link = self.browser.find("link", "Open it in cockpit-machines on n1")
        self.assertEqual(link.get_attribute("href"),
                         f"{self.browser.origin}/machines#/vm/console?name=g1&connection=system")

    def test_a_host_is_powered_off_and_on(self) -> None:
        self.log_in("admin1", "/host?name=n3")
        self.browser.click("button", "Power off")
        dialog = self.browser.find("dialog", "Power off n3?")
        self.browser.find("textbox", None, dialog).send_keys("n3")
        self.assertTrue(self.browser.is_disabled(self.browser.find("button", "Power off", dialog)))
        self.browser.click("checkbox", "Power it off all the same", dialog)
        self.browser.click("button", "Power off", dialog)
        self.await_recovery("n3")
        self.browser.click("button", "Remedy: Power on: n3")
        self.confirm("Power on n3?", "Power on")
        self.await_state("n3", "alive", "n1")
