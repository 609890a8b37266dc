"""A real Prometheus scrapes hosts in each mode. Every query of the dashboard and every selector of the rules has data."""

import http.client
import json
import math
import re
import socket
import subprocess
import unittest
from contextlib import ExitStack
from urllib.parse import urlencode

import yaml
from metered_hosts import bad_plugin, join, require, start_all_modes
from support.host import CHECKOUT
from support.wait import wait_for
from system.admin.admin_host import Host

DASHBOARD = json.loads((CHECKOUT / "config/monitoring/dashboard.json").read_text())
RULES = CHECKOUT / "config/monitoring/alerts.yml"


class Prometheus:
    def __init__(self, stack, work, hosts):
        config = {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(RULES)],
            "scrape_configs": [
                {
                    "job_name": "muster",
                    "static_configs": [
                        {"targets": [host.admin for host in hosts], "labels": {"app_kubernetes_io_name": "muster"}}
                    ],
                }
            ],
        }
        (work / "prometheus.yml").write_text(yaml.safe_dump(config))
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.address = f"127.0.0.1:{free.getsockname()[1]}"
        log = work / "prometheus.log"
        with log.open("wb") as output:
            process = subprocess.Popen(
                [
                    "prometheus",
                    f"--config.file={work}/prometheus.yml",
                    f"--storage.tsdb.path={work}/tsdb",
                    f"--web.listen-address={self.address}",
                ],
                stdout=output,
                stderr=output,
            )
        stack.callback(process.wait)
        stack.callback(process.kill)
        wait_for("Prometheus", lambda: "ready to receive" in log.read_text() or process.poll() is not None)
        assert process.poll() is None, log.read_text()

    def get(self, route, **query):
        connection = http.client.HTTPConnection(self.address, timeout=60)
        try:
            connection.request("GET", f"/api/v1/{route}?{urlencode(query)}")
            response = json.load(connection.getresponse())
        finally:
            connection.close()
        assert response["status"] == "success", (query, response)
        return response["data"]

    def series(self, query):
        """Returns the labels of each result that is a number."""
        return [
            each["metric"]
            for each in self.get("query", query=query)["result"]
            if math.isfinite(float(each["value"][1]))
        ]


class Monitoring(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        stack = cls.enterClassContext(ExitStack())
        cls.hosts = start_all_modes(stack)
        broken = stack.enter_context(
            Host({"bind.store": "store_commit_fails"}, arguments=bad_plugin("store_commit_fails"))
        )
        cls.hosts.append(broken)
        cls.prometheus = Prometheus(stack, broken.work, cls.hosts)
        wait_for(
            "two scrapes of each host",
            lambda: len(cls.prometheus.series("rate(process_cpu_seconds_total[1m])")) == len(cls.hosts),
        )
        # Percentiles and increases need events after the first scrape.
        cls.hosts[0].commit("later", "orders", {0: 1})
        connection = broken.connect()
        wait_for("a failed commit", lambda: join(connection, "g", "t") == 15)

    def test_every_query_of_the_dashboard_returns_data_with_the_labels_of_its_legend(self):
        variables = {variable["name"]: variable for variable in DASHBOARD["templating"]["list"]}
        self.assertEqual(variables["datasource"]["query"], "prometheus")
        metric, label = re.fullmatch(r"label_values\((\w+), (\w+)\)", variables["instance"]["query"]).groups()
        instances = self.prometheus.get(f"label/{label}/values", **{"match[]": metric})
        self.assertCountEqual(instances, [host.admin for host in self.hosts])

        panels = [panel for panel in DASHBOARD["panels"] if panel["type"] != "row"]
        self.assertGreater(len(panels), 20)
        for panel in panels:
            self.assertEqual(panel["datasource"]["uid"], "${datasource}")
            for target in panel["targets"]:
                query = target["expr"].replace("$__rate_interval", "2m")
                for chosen in ("|".join(instances), self.hosts[0].admin):
                    results = wait_for(query, lambda: self.prometheus.series(query.replace("$instance", chosen)))
                    self.assertLessEqual(
                        set(re.findall(r"{{(\w+)}}", target.get("legendFormat", ""))), set(results[0]), query
                    )
                self.assertEqual(self.prometheus.series(query.replace("$instance", "elsewhere")), [], query)

    def test_every_selector_of_the_rules_returns_data(self):
        rules = [rule for group in yaml.safe_load(RULES.read_text())["groups"] for rule in group["rules"]]
        for rule in rules:
            selectors = re.findall(r"\b(?:up|muster_\w+|process_\w+)\b(?:{[^}]*})?", rule["expr"])
            self.assertTrue(selectors, rule)
            for selector in selectors:
                wait_for(selector, lambda: self.prometheus.series(selector))

    def test_the_manuals_keda_queries_return_one_number_unless_the_group_is_paused(self):
        triggers = yaml.safe_load(
            re.search(r"```yaml\n(maxReplicaCount:.*?)```", (CHECKOUT / "docs/metrics.md").read_text(), re.DOTALL)[1]
        )
        self.assertGreater(triggers["maxReplicaCount"], 0)
        for trigger in triggers["triggers"]:
            for group in ("later", "share"):
                query = trigger["metadata"]["query"].replace("billing", group)
                wait_for(query, lambda query=query: len(self.prometheus.series(query)) == 1)
            self.assertEqual(self.prometheus.series(trigger["metadata"]["query"].replace("billing", "streams")), [])

    def test_real_faults_raise_their_alerts(self):
        for alert, host in ("MusterPluginFaults", self.hosts[0]), ("MusterStoreCommitsFailing", self.hosts[-1]):
            firing = wait_for(
                alert, lambda: self.prometheus.series(f'ALERTS{{alertname="{alert}", alertstate="firing"}}')
            )
            self.assertEqual([each["instance"] for each in firing], [host.admin])
        for group in self.prometheus.get("rules")["groups"]:
            self.assertEqual([rule.get("lastError") for rule in group["rules"] if rule["health"] == "err"], [])


if __name__ == "__main__":
    require("prometheus")
    unittest.main()
