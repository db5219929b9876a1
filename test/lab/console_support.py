"""A scenario with a person at the console: Chromium, Cockpit's login on n1, and a real lab."""

from __future__ import annotations

import csv
import json
from typing import Any

from scenario_support import REPOSITORY, ScenarioCase, eventually

from labkit import console

AXE = REPOSITORY / "agents/cockpit/node_modules/axe-core/axe.min.js"
SEND = """const [line, done] = arguments;
const channel = cockpit.channel({payload: "stream", unix: "/run/wardom/wardomd.sock"});
let answer = "";
channel.addEventListener("message", (_, data) => {
  if ((answer += data).endsWith("\\n")) done(answer);
});
channel.addEventListener("close", (_, how) => done(answer || JSON.stringify(how)));
channel.send(line + "\\n");"""
RUN_AXE = """axe.run(document, {preload: false, resultTypes: ["violations"]}).then((found) =>
    arguments[0]([found.passes.length, found.violations.flatMap(({id, nodes}) =>
        nodes.map((node) => `${id}: ${node.html.slice(0, 200)}: ${node.failureSummary}`))]))"""


class ConsoleCase(ScenarioCase):
    """Every test also shows that the browser met no error and asked no other address."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        from labkit.browser import Browser  # without Selenium only these classes fail
        cls.new_browser = Browser

    def setUp(self) -> None:
        super().setUp()
        record = self.cluster.record
        console.start(record, record.host("n1"))
        self.browser = self.enterContext(self.new_browser(record))

    def tearDown(self) -> None:
        errors, requests = self.browser.errors(), self.browser.requests()
        own = self.browser.origin.removeprefix("http")
        super().tearDown()
        self.assertEqual(errors, [])
        self.assertIn(f"ws{own}/cockpit/socket", requests)
        self.assertEqual([url for url in requests if not url.startswith(
            (f"http{own}/", f"ws{own}/", f"blob:http{own}/", "data:"))], [])

    def log_in(self, user: str, page: str) -> None:
        record = self.cluster.record
        self.browser.log_in(record.host("n1"), user, page)

    def open(self, page: str, heading: str) -> None:
        """Until the page has all its answers."""
        self.browser.go(page)
        self.browser.find("heading", heading)
        self.browser.wait("end of loading", lambda: not self.browser.all("progressbar", "Loading"))

    def rows(self, table: str) -> list[dict[str, str]]:
        """What a table shows, by its columns' titles; nothing if it is not there."""
        return [row for found in self.browser.all("table", table) for row in self.browser.script(
            """const [head, ...rows] = arguments[0].rows;
            return rows.map((row) => Object.fromEntries([...row.cells].map(
                (cell, at) => [head.cells[at].textContent.trim(), cell.innerText.trim()])))""",
            found)]

    def await_row(self, table: str, **cells: str) -> dict[str, str]:
        """Until a row's cells begin with these texts."""
        return self.browser.wait(f"row {cells} in {table}", lambda: next(
            (row for row in self.rows(table)
             if all(row[title].startswith(text) for title, text in cells.items())), None))

    def download(self, region: str | None, name: str) -> list[dict[str, str]]:
        self.browser.click("button", "Download CSV", region and self.browser.find("region", region))
        path = self.browser.downloads / name
        eventually(f"{name} is downloaded", lambda: path.exists() and path.stat().st_size)
        with path.open(newline="", encoding="utf-8") as file:
            return list(csv.DictReader(file, strict=True))

    def send(self, request: dict[str, Any]) -> dict[str, Any]:
        """On the page's own channel to wardomd, past its buttons."""
        return json.loads(self.browser.driver.execute_async_script(SEND, json.dumps(request)))

    def audited(self, **keys: str) -> dict[str, Any]:
        """Until the trail has such an entry."""
        def entries() -> list[dict[str, Any]]:
            return self.cluster.ctl("n2", "audit")["entries"]

        return eventually(f"the audit trail has {keys}", lambda: next(
            (entry for entry in entries() if keys.items() <= entry.items()), None), explain=entries)

    def violations(self) -> list[str]:
        """What axe-core has against the page as it stands, in light and in dark."""
        browser, found = self.browser, []
        if not browser.script("return 'axe' in window"):
            browser.script(AXE.read_text())
        for dark in (False, True):
            browser.set_dark(dark)
            browser.wait("change of colours", lambda: dark == browser.script(
                "return document.documentElement.classList.contains('pf-v6-theme-dark')"))
            browser.wait("end of transitions", lambda: browser.script(
                "return !document.getAnimations().some((one) => one instanceof CSSTransition)"))
            passes, faults = browser.driver.execute_async_script(RUN_AXE)
            self.assertGreater(passes, 0)
            found += [f"{'dark' if dark else 'light'}: {fault}" for fault in faults]
        return found
