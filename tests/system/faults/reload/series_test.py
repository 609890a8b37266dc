"""An assignor that a reload removes takes its metric series and its faults with it."""

import json
import unittest

from support.wait import wait_for
from system.faults.reload.deployments import command, configuration, script
from system.faults.reload.live_groups_test import OneHost

FAILS_FOR_ONE = "assert group.id != 'failing'"


class Series(OneHost):
    def names_with(self, text: str) -> set[str]:
        lines = self.host.http("GET", "/metrics").text.splitlines()
        return {line.partition("{")[0] for line in lines if text in line}

    def faults(self) -> int:
        plugins = json.loads(self.host.http("GET", "/api/v1/plugins").text)
        return int(next(plugin["faults"] for plugin in plugins if plugin["name"] == "mine"))

    def test_a_removed_assignor_leaves_nothing_behind(self) -> None:
        self.serve(script(FAILS_FOR_ONE))
        command(self.host, "group", "config", "compared", "--set", "consumer.assignor.shadow=uniform")
        self.join("compared")
        self.join("failing", expected="uniform")
        expected = {
            *(f"muster_assignor_{name}_total" for name in ("runs", "seconds", "moves", "faults", "fallbacks")),
            "muster_consumer_assignments",
            "muster_plugin_faults_total",
        }
        wait_for("the series", lambda: self.names_with('="mine"'), until=expected.issubset)
        self.assertGreater(self.faults(), 0)

        self.config.write_text(configuration([], consumer=["uniform"]))
        command(self.host, "reload", "--force")
        wait_for("the series to end", lambda: self.names_with('="mine"'), until=lambda names: not names)
        self.assertIn("muster_assignor_runs_total", self.names_with('assignor="uniform"'))

        self.config.write_text(configuration([self.mine], consumer=["uniform"]))
        command(self.host, "reload")
        self.assertEqual(self.faults(), 0)


if __name__ == "__main__":
    unittest.main()
