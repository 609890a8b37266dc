"""The group configs that a group brings along. The upstream is a secured Kafka, or else a second Muster."""

import json
import os
import subprocess
import unittest

from support.host import MUSTER
from support.kafka_codes import (
    COORDINATOR_LOAD_IN_PROGRESS,
    DESCRIBE_CONFIGS,
    GROUP,
    GROUP_CONFIG,
    READ,
)
from support.kafka_wire import Message, errors_in
from support.wait import TIMEOUT_S, wait_for
from system.gateway.check import check_test, obstacles_test

ISOLATION, INTERVAL = "share.isolation.level", "share.heartbeat.interval.ms"
LACK = "lacks DESCRIBE_CONFIGS on the group"


class ConfigsTest(obstacles_test.GatewayTest):
    def setUp(self) -> None:
        super().setUp()
        wait_for("a coordinator", lambda: not errors_in(self.admins[0].call("FindCoordinator", {"Key": "g"}, 3)))

    def set_upstream(self, group: str, configs: dict[str, str]) -> None:
        resource = {"ResourceType": GROUP_CONFIG, "ResourceName": group}
        changes = [{"Name": name, "Value": value} for name, value in configs.items()]
        altered = self.admins[0].call("IncrementalAlterConfigs", {"Resources": [resource | {"Configs": changes}]}, 1)
        self.assertEqual(errors_in(altered), set())

        def shown() -> dict[str, str]:
            request = {"Resources": [resource | {"ConfigurationKeys": list(configs)}]}
            rows = self.admins[0].call("DescribeConfigs", request, 4)["Results"][0]["Configs"]
            return {row["Name"]: row["Value"] for row in rows}

        wait_for("the configs", shown, until=lambda got: got == configs)

    def group(self, *words: str) -> subprocess.CompletedProcess[str]:
        command = [str(MUSTER), "group", *words, "--data-dir", str(self.gateway.data_dir)]
        return subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_S, check=False)

    def configs(self, group: str) -> dict[str, str]:
        rows = json.loads(self.group("config", group, "--json").stdout)["configs"]
        return {row["name"]: row["value"] for row in rows}

    def heartbeat(self, group: str, epoch: int = 0) -> Message:
        member = {"GroupId": group, "MemberId": "A" * 21 + "Q", "MemberEpoch": epoch}
        topics = [self.name] if epoch == 0 else None
        response: Message = self.alice.call("ShareGroupHeartbeat", member | {"SubscribedTopicNames": topics}, 1)
        return response

    def join(self, group: str) -> Message:
        return wait_for("the join", lambda: self.heartbeat(group), until=lambda got: got["ErrorCode"] == 0)


class Arrival(ConfigsTest):
    def test_a_group_brings_its_configs_or_waits_for_the_right_to_read_them(self) -> None:
        self.start({"upstream.groups": "*"})
        workers, closed = f"{self.name}-workers", f"{self.name}-closed"
        self.set_upstream(workers, {ISOLATION: "read_committed", INTERVAL: "6000"})
        self.assertEqual(self.group("config", workers, "--set", f"{INTERVAL}=7000").returncode, 0)
        self.assertEqual(self.join(workers)["HeartbeatIntervalMs"], 7000)
        self.assertEqual(self.configs(workers), {ISOLATION: "read_committed", INTERVAL: "7000"})

        for group in (workers, closed):
            self.deny(GROUP, group, DESCRIBE_CONFIGS)
        wait_for("a commit", lambda: self.commit("-closed"), until=lambda error: error == 0)
        self.assertIn(LACK, self.group("move", closed, "--to", "muster", "--dry-run").stderr)
        join = {"GroupId": closed, "MemberId": "m", "RebalanceTimeoutMs": 1000, "TopicPartitions": []}
        refusal = self.alice.call("ConsumerGroupHeartbeat", join | {"SubscribedTopicNames": [self.name]}, 1)
        self.assertEqual(refusal["ErrorCode"], COORDINATOR_LOAD_IN_PROGRESS)
        self.assertRegex(self.group("describe", closed).stdout, f"waiting .*{LACK}")
        self.assertIn(LACK, self.gateway.http("GET", f"/api/v1/groups/{closed}").text)
        self.await_lack("DESCRIBE_CONFIGS on the group", closed)
        self.options["host.data_dir"] = self.folder / "checked"
        self.check(check_test.CONFIGURATION, f"{LACK} '{closed}'", "--group", closed)

        self.heartbeat(workers, -1)
        self.join(workers)
        self.assertEqual(self.configs(workers)[ISOLATION], "read_committed")


class Departure(ConfigsTest):
    def test_a_share_group_does_not_go_where_it_would_get_aborted_records(self) -> None:
        self.start({"upstream.groups": "*"})
        workers = f"{self.name}-workers"
        self.group("config", workers, "--set", f"{ISOLATION}=read_committed")
        self.join(workers)
        self.heartbeat(workers, -1)
        move, lost = ("move", workers, "--to", "upstream", "--dry-run"), f"has {ISOLATION}=read_committed on Muster"
        self.assertIn(lost, self.group(*move).stderr)
        self.set_upstream(workers, {ISOLATION: "read_committed"})
        self.assertNotIn(lost, self.group(*move).stderr)


class Kafka3(ConfigsTest):
    def test_a_kafka_without_group_configs_has_none_to_read(self) -> None:
        self.assertRegex(os.environ["KAFKA_VERSION"], r"^3\.")
        self.start()
        workers = f"{self.name}-workers"
        self.deny(GROUP, workers, DESCRIBE_CONFIGS)
        self.join(workers)
        self.assertEqual(self.configs(workers), {})
        self.options["host.data_dir"] = self.folder / "checked"
        self.assertNotIn("DESCRIBE_CONFIGS on groups", self.check(0, ": good", "--group", workers))
        self.deny(GROUP, f"{workers}.muster-share", READ)
        self.check(0, f"lacks READ on the group '{workers}.muster-share'", "--group", workers)


if __name__ == "__main__":
    unittest.main()
