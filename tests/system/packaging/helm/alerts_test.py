"""Every case of alerts_test.yml holds with the labels that Prometheus gives to the pods of the rendered chart."""

import json
import re
import subprocess
import tempfile
import unittest

import yaml
from support.host import CHECKOUT
from system.admin.metrics.metered_hosts import require

VALUES = {
    "image": {"repository": "muster"},
    "metrics": {"serviceMonitor": {"enabled": True}},
    "hosts": 3,
    "clusterName": "test",
    "peer": {"tlsSecret": "peer"},
    "upstream": {"bootstrapServers": ["kafka:9092"], "brokerIds": [1]},
}


class ChartAlerts(unittest.TestCase):
    def rendered(self, kind):
        text = subprocess.check_output(
            ["helm", "template", "shop", CHECKOUT / "config/deploy/helm", "--values=-"],
            input=json.dumps(VALUES),
            text=True,
        )
        return [each for each in yaml.safe_load_all(text) if each and each["kind"] == kind]

    def assert_cases_hold(self, shared, of_pod):
        """`shared` are the labels of all pods, and `of_pod` the names of those in which pods can differ."""

        def labels(instance):
            return shared | dict.fromkeys(of_pod if instance else (), instance)

        # Any other loader takes the values "0x5" for a number.
        cases = yaml.load((CHECKOUT / "tests/system/admin/metrics/alerts_test.yml").read_text(), yaml.BaseLoader)
        cases["rule_files"] = [str(CHECKOUT / "config/monitoring/alerts.yml")]
        for case in cases["tests"]:
            for series in case["input_series"]:
                own = dict(re.findall(r'(\w+)="([^"]*)"', series["series"]))
                if own.get("job") != "other":
                    pairs = ",".join(
                        f'{name}="{value}"' for name, value in (own | labels(own.get("instance", "a"))).items()
                    )
                    series["series"] = f"{series['series'].partition('{')[0]}{{{pairs}}}"
            for alert in (alert for test in case["alert_rule_test"] for alert in test.get("exp_alerts", [])):
                alert["exp_labels"] |= labels(alert["exp_labels"].get("instance"))
                texts = alert["exp_annotations"]
                texts["summary"] = texts["summary"].replace("job muster", f"job {shared['job']}")
        with tempfile.NamedTemporaryFile("w") as file:
            yaml.safe_dump(cases, file)
            result = subprocess.run(
                ["promtool", "test", "rules", file.name], capture_output=True, text=True, check=False
            )
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def test_with_the_labels_of_the_prometheus_operator(self):
        monitor = self.rendered("ServiceMonitor")[0]["spec"]
        (service,) = (
            each["metadata"]
            for each in self.rendered("Service")
            if monitor["selector"]["matchLabels"].items() <= each["metadata"]["labels"].items()
        )
        self.assert_cases_hold(
            {
                "job": service["labels"].get(monitor.get("jobLabel"), service["name"]),
                "service": service["name"],
                "namespace": "default",
                "container": "muster",
                "endpoint": monitor["endpoints"][0]["port"],
            },
            ["pod"],
        )

    def test_with_the_labels_of_a_job_that_follows_the_annotations(self):
        pod = self.rendered("Deployment")[0]["spec"]["template"]["metadata"]
        self.assertEqual(pod["annotations"]["prometheus.io/scrape"], "true")
        shared = {re.sub(r"\W", "_", name): value for name, value in pod["labels"].items()}
        del shared["app_kubernetes_io_version"]
        self.assert_cases_hold(
            shared | {"job": "kubernetes-pods", "namespace": "default"},
            ["pod", "node", "pod_template_hash", "controller_revision_hash", "app_kubernetes_io_version"],
        )


if __name__ == "__main__":
    require("promtool")
    unittest.main()
