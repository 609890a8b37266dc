"""promtool accepts the scrapes of hosts in each mode and the alert rules, and the docs name each metric."""

import re
import subprocess
import unittest
from contextlib import ExitStack
from pathlib import Path

from metered_hosts import families, require, start_all_modes
from support.host import CHECKOUT

DOCS = CHECKOUT / "docs"

# Released names that follow Kafka's JMX exporter. promtool's linter reports them, but they cannot change.
COORDINATOR = "kafka_server_group_coordinator_metrics_"
JMX_GAUGES = [
    f"{COORDINATOR}{name}_count"
    for name in ("group", "classic_group", "consumer_group", "share_group", "streams_group", "offset")
]
JMX_COUNTERS = [
    f"{COORDINATOR}{name}_count"
    for name in (
        "group_completed_rebalance",
        "consumer_group_rebalance",
        "share_group_rebalance",
        "streams_group_rebalance",
        "offset_commit",
        "offset_deletion",
        "offset_expiration",
    )
]
JMX_COUNTERS += [
    f"kafka_server_{name}_{suffix}"
    for suffix in ("count", "sum")
    for name in (
        "sharegroupmetrics_partitionloadtimems",
        "sharegroupmetrics_requesttopicpartitionsfetchratio",
        "sharegroupmetrics_topicpartitionsacquiretimems",
        "sharepartitionmetrics_fetchlocktimems",
        "sharepartitionmetrics_inflightbatchmessagecount",
    )
]
JMX_COUNTERS.append("kafka_server_sharegroupmetrics_deadletterqueuerecordcount_count")
JMX_FINDINGS = {
    *(f'{name} counter metrics should have "_total" suffix' for name in JMX_COUNTERS),
    *(
        f'{name} non-histogram and non-summary metrics should not have "_{name.rpartition("_")[2]}" suffix'
        for name in JMX_COUNTERS + JMX_GAUGES
    ),
    "kafka_server_sharegroupmetrics_recordacknowledgements_total label names should be written in 'snake_case' not 'camelCase'",
}


def promtool(*arguments, text=None):
    return subprocess.run(
        ["promtool", *arguments], input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
    )


def documented_names():
    """Returns the names in the tables of metrics.md, which may give a prefix once."""
    page = (DOCS / "metrics.md").read_text()
    prefixes = ["", *re.findall(r"`(\w+_)`", page)]
    cells = re.findall(r"^\|([^|]*)\|", page, re.MULTILINE)
    return {prefix + name for cell in cells for name in re.findall(r"`(\w+)[`{]", cell) for prefix in prefixes}


class Scrapes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        with ExitStack() as stack:
            cls.scrapes = [host.get("/metrics") for host in start_all_modes(stack)]

    def test_the_first_host_has_a_group_of_each_type(self):
        for protocol in ("classic", "consumer", "share", "streams"):
            self.assertRegex(self.scrapes[0], rf'_group_count{{protocol="{protocol}"}} [1-9]')

    def test_promtool_objects_only_to_names_from_kafka(self):
        findings = set()
        for text in self.scrapes:
            result = promtool("check", "metrics", text=text)
            self.assertIn(result.returncode, (0, 3), result.stdout)  # 3: it parses, but has lint findings
            findings |= set(result.stdout.splitlines())
        self.maxDiff = None
        self.assertEqual(findings, JMX_FINDINGS)

    def test_the_docs_name_every_metric(self):
        known = documented_names()
        exported = {name for text in self.scrapes for name in families(text)}
        self.assertGreater(len(exported), 100)
        # The docs name each pair of Kafka's _sum and _count once.
        missing = [name for name in exported if not {name, re.sub("_(sum|count)$", "", name)} & known]
        self.assertEqual(sorted(missing), [])


class Rules(unittest.TestCase):
    def test_promtool_accepts_the_rules_and_each_alert_has_a_passing_test(self):
        rules, tests = CHECKOUT / "config/monitoring/alerts.yml", Path(__file__).with_name("alerts_test.yml")
        for result in promtool("check", "rules", "--lint=all", rules), promtool("test", "rules", tests):
            self.assertEqual(result.returncode, 0, result.stdout)
        alerts = set(re.findall(r"- alert: (\w+)", rules.read_text()))
        self.assertEqual(set(re.findall(r"alertname: (\w+)\n\s+exp_alerts:", tests.read_text())), alerts)


if __name__ == "__main__":
    require("promtool")
    unittest.main()
