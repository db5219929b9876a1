"""`lab console` and `lab screenshot`."""

from __future__ import annotations

import argparse
import json
import re
import sys
import time
from pathlib import Path

from . import console, errors, users
from .layout import Lab


def do_console(lab: Lab, arguments: argparse.Namespace) -> int:
    host = lab.host(arguments.host)
    if arguments.action == "stop":
        console.stop(lab, host)
        if arguments.json:
            print(json.dumps({"host": host.name, "address": None}))
        return errors.DONE
    console.start(lab, host)
    address, password = f"{console.address(host)}/wardom", console.password(lab)
    if arguments.json:
        print(json.dumps({"host": host.name, "address": address, "users": list(users.USERS),
                          "password": password}))
    else:
        print(f"{address}, in the network namespace {lab.fabric}")
        print(f"users {', '.join(users.USERS)}; password {password}")
    return errors.DONE


def do_screenshot(lab: Lab, arguments: argparse.Namespace) -> int:
    from .browser import Browser
    host = lab.host(arguments.host) if arguments.host else lab.hosts[0]
    into = Path(arguments.into)
    into.mkdir(parents=True, exist_ok=True)
    pages = ["/" + page.lstrip("#/") for page in arguments.pages]
    console.start(lab, host)
    files = []
    with Browser(lab, arguments.width) as browser:
        browser.set_dark(arguments.dark)
        browser.log_in(host, arguments.user, pages[0])
        for page in pages:
            browser.go(page)
            for name in arguments.click:
                browser.click("button", re.compile(re.escape(name)))
            time.sleep(arguments.wait)
            stem = re.sub(r"[^\w.-]+", "-", page).strip("-") or "site"
            files.append(into / f"{stem}{'-dark' if arguments.dark else ''}.png")
            browser.screenshot(files[-1])
        faults = browser.errors()
    for fault in faults:
        print(f"browser: {fault}", file=sys.stderr)
    print(json.dumps({"files": [str(one) for one in files], "errors": faults}) if arguments.json
          else "\n".join(map(str, files)))
    return errors.DONE


COMMANDS = {"console": do_console, "screenshot": do_screenshot}
