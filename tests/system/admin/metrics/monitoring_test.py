"""A real Prometheus scrapes hosts in each mode. Every query of the dashboard and every selector of the rules has data."""

import re
import unittest
from contextlib import ExitStack

from metered_hosts import bad_plugin, join, require, start_all_modes
from monitoring import ALERTS, DASHBOARD, PANELS, Prometheus
from support.host import CHECKOUT
from support.wait import wait_for
from system.admin.admin_host import Host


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
        instances = self.prometheus.instances()
        self.assertCountEqual(instances, [host.admin for host in self.hosts])

        self.assertGreater(len(PANELS), 20)
        for panel in PANELS.values():
            self.assertEqual(panel["datasource"]["uid"], "${datasource}")
            for target in panel["targets"]:
                query = target["expr"].replace("$__rate_interval", "2m")

                def ask(chosen, query=query):
                    return self.prometheus.series(query.replace("$instance", chosen))

                self.assertEqual(ask("elsewhere"), [], query)
                # The last host is not ready, so a tile rightly shows nothing if that one is selected.
                together = [host.admin for host in (self.hosts[:-1] if panel["type"] == "stat" else self.hosts)]
                # Of labels that stand side by side in a legend, a series has one.
                legend = [
                    set(re.findall(r"\w+", run)) for run in re.findall(r"(?:{{\w+}})+", target.get("legendFormat", ""))
                ]
                # Selected alone, only the hosts of some modes have a panel's metric.
                for choices in (["|".join(together)], instances):
                    results = wait_for(query, lambda: [each for chosen in choices for each in ask(chosen)])
                    self.assertLessEqual(set().union(*legend), set().union(*results), query)
                    for labels in results:
                        self.assertEqual([names for names in legend if names.isdisjoint(labels)], [], query)

    def test_every_selector_of_the_rules_returns_data(self):
        for rule in ALERTS.values():
            selectors = re.findall(r"\b(?:up|muster_\w+|process_\w+)\b(?:{[^}]*})?", rule)
            self.assertTrue(selectors, rule)
            for selector in selectors:
                wait_for(selector, lambda: self.prometheus.series(selector))

    def test_the_manuals_lag_query_returns_one_number_unless_the_group_is_paused(self):
        (query,) = re.findall(r"```promql\n(.*?)\n```", (CHECKOUT / "docs/autoscaling.md").read_text(), re.DOTALL)
        for group in ("later", "share"):
            own = query.replace("mailer", group)
            wait_for(own, lambda own=own: len(self.prometheus.series(own)) == 1)
        self.assertEqual(self.prometheus.series(query.replace("mailer", "streams")), [])

    def test_real_faults_raise_their_alerts(self):
        for alert, host in ("MusterPluginFaults", self.hosts[0]), ("MusterStoreCommitsFailing", self.hosts[-1]):
            firing = wait_for(
                alert, lambda: self.prometheus.series(f'ALERTS{{alertname="{alert}", alertstate="firing"}}')
            )
            self.assertEqual([each["instance"] for each in firing], [host.admin])
        for alert, cause in ("MusterJobsGivenUp", "rejected"), ("MusterDeadLettersFailing", "dead_letter_failed"):
            firing = wait_for(
                alert, lambda: self.prometheus.series(f'ALERTS{{alertname="{alert}", alertstate="firing"}}')
            )
            self.assertEqual([(each["group"], each["cause"]) for each in firing], [("failing", cause)])
        for group in self.prometheus.get("rules")["groups"]:
            self.assertEqual([rule.get("lastError") for rule in group["rules"] if rule["health"] == "err"], [])


if __name__ == "__main__":
    require("prometheus")
    unittest.main()
