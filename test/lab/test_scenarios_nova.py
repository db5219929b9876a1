#!/usr/bin/python3
"""An ill host is emptied through Nova: the real daemons, and test/support/nova_stand_in.py.

Run as root: /usr/bin/python3 test/lab/test_scenarios_nova.py
"""

from __future__ import annotations

import json
import unittest

from scenario_support import REPOSITORY, ScenarioCase, eventually, slow

LIMIT_S = 90.0
CONTROL = """import sys, urllib.request
url = "http://127.0.0.1:" + open("/run/nova.port").read() + "/control"
print(urllib.request.urlopen(url, sys.argv[1].encode()).read().decode())
"""
TABLE = """
[nova]
keystone = "http://127.0.0.1:{}/v3"
user = "wardom"
password_file = "/run/nova.password"
"""


@slow
class NovaEmpties(ScenarioCase):
    up_words = ("--hosts", "3", "--guests", "1", "--health", "act")

    def nova(self, **change: object) -> dict:
        return json.loads(self.cluster.must("n1", "python3", "-c", CONTROL, json.dumps(change)))

    def start_nova(self) -> None:
        self.cluster.must(
            "n1", "sh", "-c", "cat >/run/nova.py; umask 077; echo open sesame >/run/nova.password; "
            "setsid python3 /run/nova.py /run/nova.port /run/nova.log >/dev/null 2>&1 &",
            stdin=(REPOSITORY / "test/support/nova_stand_in.py").read_text())
        port = eventually("Nova listens",
                          lambda: self.cluster.run("n1", "cat", "/run/nova.port").stdout)
        self.cluster.must("n1", "sh", "-c", "cat >>/etc/wardom/wardom.toml",
                          stdin=TABLE.format(port))
        self.cluster.kill_service("n1", "health")

    def reset(self) -> None:
        pass

    def test_the_service_is_disabled_while_the_host_is_ill(self) -> None:
        self.start_nova()
        self.nova(add=[{"name": "web"}, {"name": "old", "status": "SHUTOFF"}])
        self.cluster.lab("ail", "n1", "psu")
        eventually("web migrates", lambda: self.nova()["migrating"] == ["web"], LIMIT_S,
                   self.cluster.picture)
        self.assertRegex(self.nova(finish=True)["disabled_reason"], "(?i)^Wardom: .*power")
        self.await_problem("n1", "health-collector-trouble", "cannot leave n1", "old (SHUTOFF)")
        log = self.cluster.log_path("n1", "wardomd")
        eventually("it is told", lambda: "Nova has live-migrated web" in log.read_text())
        self.cluster.lab("ail", "n1", "psu", "clear")
        eventually("it is enabled", lambda: self.nova()["status"] == "enabled", LIMIT_S,
                   self.cluster.picture)


if __name__ == "__main__":
    unittest.main(verbosity=2)
