#!/usr/bin/env python3
"""The shipped alert rules and dashboard queries, evaluated by Prometheus's promtool.

Exit code 77 where promtool is not installed.
"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

MONITORING = Path(__file__).resolve().parents[2] / "packaging/monitoring"
RULES = MONITORING / "wardom.rules.yml"
DOMAINS = {"n1": "a", "n2": "a", "n3": "b", "n4": "b"}
HEALTHY = {
    "up": 1, "wardom_decider_known": 1, "wardom_armed": 1, "wardom_guests_down": 0,
    "wardom_health_shared_causes": 0, 'wardom_host_health{host="x",state="watch"}': 1,
    "wardom_problems": 0, 'wardom_reports_waiting{sink="pager"}': 0,
    'wardom_host_state{host="x",state="alive"}': 1, 'wardom_link_up{host="x",link="mgmt"}': 1}
# Each alert: what the hosts of domain b report, and the labels of what then fires.
FAULTS = {
    "WardomNobodyDecides": ({"wardom_decider_known": 0}, ['domain="b"']),
    "WardomGuestsDown": ({"wardom_guests_down": 2}, ['domain="b"']),
    "WardomDisarmed": ({"wardom_armed": 0}, ['domain="b"']),
    "WardomHostNotAlive": ({'wardom_host_state{host="y",state="dead"}': 1},
                           ['domain="b",host="y",state="dead"']),
    "WardomLinkDown": ({'wardom_link_up{host="x",link="mgmt"}': 0},
                       ['domain="b",host="x",link="mgmt"']),
    "WardomHostFailing": ({'wardom_host_health{host="y",state="evacuating"}': 1},
                          ['domain="b",host="y"']),
    "WardomHostQuarantined": ({'wardom_host_health{host="y",state="quarantined"}': 1},
                              ['domain="b",host="y"']),
    "WardomSharedFault": ({"wardom_health_shared_causes": 1}, ['domain="b"']),
    "WardomProblems": ({"wardom_problems": 1},
                       [f'domain="b",instance="{host}"' for host in ("n3", "n4")]),
    "WardomReportsWait": ({'wardom_reports_waiting{sink="pager"}': 1},
                          [f'domain="b",instance="{host}",sink="pager"' for host in ("n3", "n4")]),
    "WardomAway": ({"up": 0}, [f'job="wardom",instance="{host}"' for host in ("n3", "n4")]),
}
FIRING = 'sum without (alertstate, severity) (ALERTS{alertstate="firing"})'


def scraped(changes, not_upgraded=()):
    """Three hours of all hosts' series, with `changes` on the hosts in it."""
    series = []
    for host, domain in DOMAINS.items():
        values = HEALTHY | changes.get(host, {})
        if host not in not_upgraded:
            values[f'wardom_domain_info{{domain="{domain}"}}'] = 1
        for text, value in values.items():
            name, _, labels = text.rstrip("}").partition("{")
            series.append({"series": f'{name}{{job="wardom",instance="{host}",{labels}}}',
                           "values": f"{value}+0x180"})
    return series


def in_domain_b(values):
    return {"n3": values, "n4": values}


class AlertRules(unittest.TestCase):
    def promtool(self, *words):
        done = subprocess.run(["promtool", *words], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def expect(self, series, samples, query=FIRING):
        check = {"expr": query, "eval_time": "130m",
                 "exp_samples": [{"labels": "{" + labels + "}", "value": value}
                                 for labels, value in samples.items()]}
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
            json.dump({"rule_files": [str(RULES)], "evaluation_interval": "1m",
                       "tests": [{"interval": "1m", "input_series": series,
                                  "promql_expr_test": [check]}]}, file)
            file.flush()
            self.promtool("test", "rules", file.name)

    def test_the_rules_are_valid_and_all_have_a_case(self):
        self.promtool("check", "rules", RULES)
        self.assertEqual(set(re.findall(r"alert: (\w+)", RULES.read_text())), set(FAULTS))

    def test_healthy_domains_raise_nothing(self):
        self.expect(scraped({}), {})

    def test_a_healthy_domain_hides_no_fault_of_another(self):
        for alert, (values, fired) in FAULTS.items():
            with self.subTest(alert):
                self.expect(scraped(in_domain_b(values)),
                            {f'alertname="{alert}",{labels}': 1 for labels in fired})

    def test_one_host_that_knows_the_decider_is_enough(self):
        self.expect(scraped({"n3": {"wardom_decider_known": 0}}), {})

    def test_hosts_that_name_no_domain_still_raise_alerts(self):
        self.expect(scraped(in_domain_b({"wardom_decider_known": 0}), not_upgraded=("n3", "n4")),
                    {'alertname="WardomNobodyDecides"': 1})

    def test_the_dashboard_covers_all_domains(self):
        panels = json.loads((MONITORING / "wardom-dashboard.json").read_text())["panels"]
        queries = [target["expr"] for panel in panels for target in panel["targets"]]
        series = scraped({"n1": {"wardom_guests_down": 1}, "n2": {"wardom_guests_down": 1}}
                         | in_domain_b({"wardom_decider_known": 0, "wardom_guests_down": 2}))
        for metric, value in (("wardom_decider_known", 0), ("wardom_guests_down", 3)):
            self.expect(series, {"": value}, next(query for query in queries if metric in query))
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
            rules = [{"record": f"panel:{i}", "expr": query} for i, query in enumerate(queries)]
            json.dump({"groups": [{"name": "dashboard", "rules": rules}]}, file)
            file.flush()
            self.promtool("check", "rules", file.name)


if __name__ == "__main__":
    if not shutil.which("promtool"):
        print("skipped: promtool is not installed (package promtool, on Debian 12 prometheus)")
        sys.exit(77)
    unittest.main()
