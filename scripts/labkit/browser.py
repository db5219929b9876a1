"""A person at the console: logs in to a lab host's Cockpit, and finds things by role and name.

Roles and names are those of Chromium's accessibility tree, which is what a screen reader gets.
"""

from __future__ import annotations

import base64
import json
import re
import shutil
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

from . import console, errors, run, users
from .browser_driver import Driver
from .layout import Host, Lab

from selenium.common import exceptions

T = TypeVar("T")
Name = str | re.Pattern[str] | None
Element = Any  # Selenium's WebElement

LIMIT_S = 60.0
POLL_S = 0.1
WIDTH, HEIGHT, MAX_HEIGHT = 1400, 900, 6000
WEBP_QUALITY = 80
FRAME = "iframe[name$='/wardom']"
# What a page that redraws itself does to an element that was found a moment ago.
REDRAWN = (exceptions.StaleElementReferenceException, exceptions.NoSuchElementException,
           exceptions.ElementClickInterceptedException, exceptions.ElementNotInteractableException)
HIDDEN_BELOW = """return Math.max(0, ...[...document.querySelectorAll('*')].filter(
    one => one === document.scrollingElement || /auto|scroll/.test(getComputedStyle(one).overflowY)
).map(one => one.scrollHeight - one.clientHeight))"""


class Browser:
    """One Chromium. Close it, or use `with`, before the lab goes down."""

    def __init__(self, lab: Lab, width: int = WIDTH) -> None:
        self.lab = lab
        self.width = width
        self.origin = ""
        self.directory = Path(tempfile.mkdtemp(prefix="browser-", dir=lab.dir))
        self.downloads = self.directory / "downloads"
        self.downloads.mkdir()
        self.driver = Driver(lab, self.directory)
        self.driver.set_script_timeout(LIMIT_S)
        self.resize(HEIGHT)
        self.driver.get("about:blank")
        self.requests()  # those of Chromium's own start page

    def __enter__(self) -> Browser:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.driver.quit()
        shutil.rmtree(self.directory, ignore_errors=True)

    # --- going places ----------------------------------------------------------------------------

    def log_in(self, host: Host, user: str, page: str = "/") -> None:
        """Through Cockpit's login page; whoever was logged in is forgotten."""
        if user not in users.USERS:
            raise errors.usage(f"no such account '{user}'", f"lab '{self.lab.name}'",
                               f"accounts are {', '.join(users.USERS)}")
        self.driver.get("about:blank")
        self.cdp("Network.clearBrowserCookies")
        self.origin = console.address(host)
        self.driver.get(f"{self.origin}/wardom#{page}")
        self.wait("login page", lambda: self.css("#login-user-input").is_displayed())
        for field, text in (("user", user), ("password", console.password(self.lab))):
            self.css(f"#login-{field}-input").clear()
            self.css(f"#login-{field}-input").send_keys(text)
        self.css("#login-button").click()
        self.driver.switch_to.frame(self.wait("console after the login",
                                              lambda: self.css(f"{FRAME}[data-loaded]")))
        self.wait("text in the console", self.text)

    def go(self, page: str) -> None:
        """`page` is what follows the # in the address, such as /guest?name=g1."""
        self.script("location.hash = arguments[0]", page)

    def set_dark(self, dark: bool) -> None:
        """As the desktop's setting does, which Cockpit follows."""
        self.cdp("Emulation.setEmulatedMedia", features=[
            {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}])

    def resize(self, height: int) -> None:
        self.cdp("Emulation.setDeviceMetricsOverride", width=self.width, height=height,
                 deviceScaleFactor=1, mobile=False)

    # --- looking ---------------------------------------------------------------------------------

    def text(self) -> str:
        return str(self.script("return document.body ? document.body.innerText : ''"))

    def all(self, role: str, name: Name = None, within: Element = None) -> list[Element]:
        """What has this role now, and this whole name, or one in which the pattern is found."""
        self.script("top.labScope = arguments[0] || document; top.labFound = []", within)
        scope = self.cdp("Runtime.evaluate", expression="labScope")["result"]["objectId"]
        for node in self.cdp("Accessibility.queryAXTree", objectId=scope, role=role)["nodes"]:
            said = node.get("name", {}).get("value", "").strip()
            if node["ignored"] or not (name is None or (
                    said == name if isinstance(name, str) else name.search(said))):
                continue
            try:
                found = self.cdp("DOM.resolveNode", backendNodeId=node["backendDOMNodeId"])
            except exceptions.WebDriverException:
                continue  # it has just left the page
            self.cdp("Runtime.callFunctionOn", objectId=found["object"]["objectId"],
                     functionDeclaration="function() { top.labFound.push(this) }")
        return list(self.script("return top.labFound.filter(one => one.isConnected)"))

    def find(self, role: str, name: Name = None, within: Element = None) -> Element:
        return self.wait(f"{role} {name!r}", lambda: self.all(role, name, within))[0]

    def wait_text(self, text: str | re.Pattern[str]) -> None:
        pattern = re.compile(re.escape(text)) if isinstance(text, str) else text
        self.wait(f"text {text!r}", lambda: pattern.search(self.text()))

    def wait(self, what: str, probe: Callable[[], T], limit_s: float = LIMIT_S) -> T:
        """Until probe() returns something true. The error quotes the page."""
        def tolerant() -> Any:
            try:
                return probe()
            except REDRAWN:
                return None
            except exceptions.WebDriverException as error:
                # chromedriver has no class for a query that meets the load of the next page.
                if "aborted by navigation" in str(error.msg):
                    return None
                raise

        try:
            found: T = run.wait_for(what, tolerant, limit_s, poll_s=POLL_S)
        except errors.LabError as error:
            raise errors.LabError(f"{error.what}; the page says:\n{self.text()[:4000]}",
                                  self.script("return location.href")) from None
        return found

    def screenshot(self, path: Path, whole: bool = True) -> None:
        """PNG or WebP, with Cockpit's shell; `whole` includes what one would have to scroll to."""
        self.resize(min(HEIGHT + (self.script(HIDDEN_BELOW) if whole else 0), MAX_HEIGHT))
        self.driver.execute_async_script(
            "document.fonts.ready.then(() => requestAnimationFrame("
            "() => requestAnimationFrame(arguments[0])))")
        form = {"format": "webp", "quality": WEBP_QUALITY} if path.suffix == ".webp" else {}
        path.write_bytes(base64.b64decode(self.cdp("Page.captureScreenshot", **form)["data"]))
        self.resize(HEIGHT)

    # --- acting ----------------------------------------------------------------------------------

    def click(self, role: str, name: Name = None, within: Element = None) -> None:
        """Waits until there is one that is enabled."""
        def clicked() -> bool:
            for element in self.all(role, name, within):
                if not self.is_disabled(element):
                    element.click()
                    return True
            return False

        self.wait(f"enabled {role} {name!r}", clicked)

    @staticmethod
    def is_disabled(element: Element) -> bool:
        return not element.is_enabled() or element.get_dom_attribute("aria-disabled") == "true"

    # --- what the browser has noted since the last call -------------------------------------------

    def errors(self) -> list[str]:
        """Errors in the browser's console, violations of the content policy among them. Those of
        Cockpit's own pages are left out: the login's 401, and the lack of systemd."""
        return [entry["message"] for entry in self.driver.get_log("browser")
                if entry["source"] == "security" or "Content Security Policy" in entry["message"]
                or entry["level"] == "SEVERE" and "/wardom/" in entry["message"]]

    def requests(self) -> list[str]:
        """The addresses of all requests and WebSockets."""
        found = []
        for entry in self.driver.get_log("performance"):
            event = json.loads(entry["message"])["message"]
            if event["method"] == "Network.requestWillBeSent":
                found.append(event["params"]["request"]["url"])
            elif event["method"] == "Network.webSocketCreated":
                found.append(event["params"]["url"])
        return found

    # --- below roles and names -------------------------------------------------------------------

    def css(self, selector: str) -> Element:
        return self.driver.find_element("css selector", selector)

    def script(self, source: str, *arguments: object) -> Any:
        """In the console's frame, once logged in."""
        return self.driver.execute_script(source, *arguments)

    def cdp(self, method: str, **parameters: object) -> Any:
        return self.driver.execute_cdp_cmd(method, parameters)
