"""Headless Chromium in the lab's fabric, where it reaches the hosts and nothing else."""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from typing import Any

from . import console, errors, netns, run
from .layout import Lab

try:
    from selenium import webdriver
    from selenium.webdriver.chrome.service import Service
except ImportError as missing:
    raise errors.LabError("Selenium is missing", "this Python",
                          "run `scripts/install-deps browser`, and use /usr/bin/python3"
                          ) from missing

FLAGS = ("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync",
         "--disable-background-networking", "--disable-component-update", "--no-proxy-server",
         "--disable-dev-shm-usage", "--lang=en-US", "--force-prefers-reduced-motion")


def program(name: str) -> str:
    found = shutil.which(name)
    if not found:
        raise errors.LabError(f"program '{name}' is missing", "this machine",
                              "run `scripts/install-deps browser`")
    return found


class Driver(webdriver.Chrome):
    """It keeps its profile, temporary files and downloads under `directory`."""

    def __init__(self, lab: Lab, directory: Path) -> None:
        self.fabric = lab.fabric
        options = webdriver.ChromeOptions()
        options.binary_location = program("chromium")
        # Pages get what they get behind Cockpit's TLS, such as downloads without a warning.
        secure = ",".join(console.address(host) for host in lab.machines)
        for flag in (*FLAGS, f"--user-data-dir={directory / 'profile'}",
                     f"--unsafely-treat-insecure-origin-as-secure={secure}",
                     *(("--no-sandbox",) if os.geteuid() == 0 else ())):
            options.add_argument(flag)
        options.add_experimental_option("prefs", {
            "download.default_directory": str(directory / "downloads"),
            "profile.default_content_setting_values.automatic_downloads": 1,
            "session.restore_on_startup": 4, "session.startup_urls": ["about:blank"],
            "credentials_enable_service": False})
        options.set_capability("goog:loggingPrefs", {"browser": "ALL", "performance": "ALL"})
        options.add_experimental_option("perfLoggingPrefs", {"enablePage": False})
        options.ignore_local_proxy_environment_variables()
        service = Service(program("chromedriver"),
                          env={**run.CLEAN_ENV, "HOME": str(directory), "TMPDIR": str(directory)})
        with netns.inside(self.fabric):
            super().__init__(service=service, options=options)

    def execute(self, driver_command: str, params: dict[str, Any] | None = None) -> Any:
        with netns.inside(self.fabric):
            return super().execute(driver_command, params)

    def quit(self) -> None:
        with netns.inside(self.fabric):
            super().quit()
