#!/usr/bin/python3
"""BMCs that take four sessions: Wardom holds two, whatever the domain's size.

Run as root: /usr/bin/python3 test/lab/test_scenarios_sessions.py
"""

from __future__ import annotations

import re
import unittest

from scenario_support import ScenarioCase, bmc, eventually, run, slow

# After its start a daemon stays at the end of the line for about 10 s.
LINE_SETTLES_S = 60.0
COUNT_REDFISH = """\
import base64, json, ssl, sys, urllib.request
url, certificate, login = sys.argv[1:]
def get(path):
    request = urllib.request.Request(url + path, headers={
        "Authorization": "Basic " + base64.b64encode(login.encode()).decode()})
    return json.load(urllib.request.urlopen(
        request, context=ssl.create_default_context(cafile=certificate)))
print(len(get(get("/redfish/v1/")["Links"]["Sessions"]["@odata.id"])["Members"]))
"""


class SessionCase(ScenarioCase):
    def sessions(self, name: str) -> int:
        """As the BMC tells an operator, without the operator's own."""
        record = self.cluster.record
        host = record.host(name)
        if record.has_redfish(host):
            return int(run.command(run.in_netns(record.fabric, [
                "/usr/bin/python3", "-c", COUNT_REDFISH, f"https://{host.bmc}",
                str(record.bmc_certificate), f"{bmc.BMC_USER}:{bmc.BMC_PASSWORD}"])).stdout)
        said = bmc.ipmitool(record, host, "session", "info", "active").stdout
        return int(re.search(r"active sessions\s*: (\d+)", said).group(1)) - 1

    def await_two_each(self) -> None:
        def counts() -> dict[str, int]:
            return {host: self.sessions(host) for host in self.cluster.host_names}

        eventually("two sessions on every BMC", lambda: set(counts().values()) == {2},
                   LINE_SETTLES_S, counts)


class FourHosts(SessionCase):
    up_words = ("--hosts", "4", "--guests", "1", "--bmc", "mixed", "--bmc-sessions", "4")

    def test_two_sessions_also_after_the_decider_has_changed(self) -> None:
        self.await_two_each()
        decider = self.await_decider()
        self.cluster.lab("service", decider, "wardomd", "stop")
        eventually("another host decides",
                   lambda: self.cluster.decider() not in (None, decider))
        self.await_two_each()
        self.cluster.lab("service", decider, "wardomd", "start")


@slow
class EightHosts(SessionCase):
    # Without a watchdog there is no lease, so only the BMC can prove a host dead.
    up_words = ("--hosts", "8", "--guests", "1", "--bmc-sessions", "4", "--no-watchdog",
                "--profile", "default")

    def cut_and_return(self, victim: str) -> None:
        eventually("a host reads it on", lambda: any(
            self.cluster.host_view(asked, victim).get("power") == "on"
            for asked in self.cluster.others(victim)), explain=self.cluster.picture)
        self.cluster.lab("cut", victim)
        self.await_proof(victim, "power-off")
        for host in self.cluster.host_names:  # by ipmitool
            said = bmc.power(self.cluster.record, self.cluster.record.host(host), "status")
            self.assertEqual(said, "off" if host == victim else "on")
        self.cluster.lab("power", victim, "on")
        eventually("all hosts alive", self.cluster.all_alive, explain=self.cluster.picture)

    def test_every_cut_is_proved_by_power_and_ipmitool_gets_in(self) -> None:
        self.await_two_each()
        record = self.cluster.record
        for host in record.hosts:  # since all daemons started, and with one of ipmitool
            self.assertLessEqual(bmc.most_sessions(record, host), 3, host.name)
        decider = self.await_decider()
        for victim in reversed(self.cluster.others(decider)):
            self.cut_and_return(victim)
        self.assertEqual(self.await_decider(), decider)
        self.cut_and_return(decider)
        self.await_two_each()  # the sessions of the dead have expired


if __name__ == "__main__":
    unittest.main(verbosity=2)
