"""The dashboard and the alert rules of config/monitoring, and a real Prometheus to run their queries."""

# mypy: disable-error-code="import-not-found,import-untyped"
import http.client
import json
import math
import subprocess
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import yaml
from support.host import CHECKOUT
from support.ports import reserved_port
from support.wait import wait_for

DASHBOARD = json.loads((CHECKOUT / "config/monitoring/dashboard.json").read_text())
PANELS = {panel["title"]: panel for panel in DASHBOARD["panels"] if panel["type"] != "row"}
_SECOND_ROW_Y = sorted(panel["gridPos"]["y"] for panel in DASHBOARD["panels"] if panel["type"] == "row")[1]
FIRST_ROW = [title for title, panel in PANELS.items() if panel["gridPos"]["y"] < _SECOND_ROW_Y]
RULES = CHECKOUT / "config/monitoring/alerts.yml"
ALERTS = {
    rule["alert"]: rule["expr"] for group in yaml.safe_load(RULES.read_text())["groups"] for rule in group["rules"]
}


class Prometheus:
    """Scrapes `hosts` every second, and has the alert rules."""

    def __init__(self, stack: ExitStack, work: Path, hosts: Sequence[Any]) -> None:
        # One host has logins, and so a token. The others ignore it.
        tokens = [file for host in hosts if (file := host.data_dir / "admin-read.token").is_file()]
        config = {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(RULES)],
            "scrape_configs": [
                {
                    "job_name": "muster",
                    **({"authorization": {"credentials_file": str(tokens[0])}} if tokens else {}),
                    "static_configs": [
                        {"targets": [host.admin for host in hosts], "labels": {"app_kubernetes_io_name": "muster"}}
                    ],
                }
            ],
        }
        (work / "prometheus.yml").write_text(yaml.safe_dump(config))
        self.address = f"127.0.0.1:{stack.enter_context(reserved_port())}"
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

    def get(self, route: str, **query: str) -> Any:
        connection = http.client.HTTPConnection(self.address, timeout=60)
        try:
            connection.request("GET", f"/api/v1/{route}?{urlencode(query)}")
            response = json.load(connection.getresponse())
        finally:
            connection.close()
        assert response["status"] == "success", (query, response)
        return response["data"]

    def series(self, query: str) -> list[dict[str, str]]:
        """Returns the labels of each result that is a number."""
        return [
            each["metric"]
            for each in self.get("query", query=query)["result"]
            if math.isfinite(float(each["value"][1]))
        ]

    def instances(self) -> list[str]:
        """Returns what the dashboard's variable `instance` offers, which Grafana takes from a query's result."""
        (variable,) = (each for each in DASHBOARD["templating"]["list"] if each["name"] == "instance")
        assert variable["regex"] == '/instance="([^"]+)"/' and variable["query"].startswith("query_result(")
        query = variable["query"].removeprefix("query_result").replace("$__range", "1h")
        return [each["instance"] for each in self.series(query)]
