"""Muster does not overrule an application's placement: a policy's partitions, and the pairs of `range`."""

import json
import unittest
from typing import Any

from support.kafka_codes import POLICY_VIOLATION
from support.wait import wait_for
from system.faults.classic.classic_member import ClassicMember
from system.faults.reload.deployments import ALL_TO_FIRST, await_assignor, command, configuration, join, script
from system.faults.reload.live_groups_test import OneHost

TOGETHER = "consumer.assignor.co.partitioned"
DECIDE = f"splits .* pairs .*{TOGETHER}=true"
WITHHOLDS = "leaves_unassigned = True"


class Placement(OneHost):
    def group(self, verb: str, *words: str, status: int = 0) -> str:
        return command(self.host, "group", verb, "g", *words, status=status)

    def described(self) -> Any:
        return json.loads(self.group("describe", "--json"))

    def restart(self, text: str) -> None:
        self.host.stop()
        self.config.write_text(text)
        self.host.start().await_ready()
        self.wire = self.host.connect()


class Pairs(Placement):
    def start(self, listed: list[str], request: str | None, partitions: int = 5) -> None:
        """Three members of two topics run `range`. The script gives all to one member."""
        self.serve(script(ALL_TO_FIRST), consumer=listed)
        for topic in "left", "right":
            command(self.host, "topic", "create", topic, "--partitions", partitions)
        for member in "abc":
            self.join("g", "range", member=member, assignor=request, SubscribedTopicNames=["left", "right"])

    def is_together(self) -> bool:
        return all(row["target"].get("left") == row["target"].get("right") for row in self.described()["members"])

    def await_hold(self, wanted: str) -> None:
        group = wait_for("the reason", self.described, until=lambda group: group["assignor_fault"])
        self.assertRegex(group["assignor_fault"], DECIDE)
        self.assertEqual(group["assignor_wanted"], wanted)
        await_assignor(self.host, "g", "range")
        self.assertTrue(self.is_together())

    def test_a_swap_is_refused_in_every_way_until_the_config_is_set(self) -> None:
        self.start(["uniform", "range"], "range")
        self.assertRegex(self.group("rebalance", "--assignor", "uniform", "--dry-run"), DECIDE)
        self.assertNotIn(
            "warning", self.group("rebalance", "--assignor", "uniform", "--dry-run", "--set", f"{TOGETHER}=false")
        )
        self.assertRegex(self.group("rebalance", "--assignor", "uniform", status=1), DECIDE)
        self.assertRegex(self.group("config", "--set", "consumer.assignor.name=uniform", status=1), DECIDE)
        configs = [{"Name": "consumer.assignor.name", "Value": "uniform"}]
        for api in "AlterConfigs", "IncrementalAlterConfigs":
            altered = self.wire.call(
                api, {"Resources": [{"ResourceType": 32, "ResourceName": "g", "Configs": configs}]}
            )
            self.assertEqual(altered["Responses"][0]["ErrorCode"], POLICY_VIOLATION)
        self.assertEqual(self.described()["assignor_wanted"], "range")
        self.group("config", "--set", "consumer.assignor.name=uniform", "--set", f"{TOGETHER}=true")
        await_assignor(self.host, "g", "uniform")
        self.assertTrue(self.is_together())

    def test_topics_of_one_partition_form_no_pairs(self) -> None:
        self.start(["uniform", "range"], "range", partitions=1)
        self.assertNotIn("warning", self.group("rebalance", "--assignor", "uniform"))
        self.assertFalse(self.is_together())

    def test_an_assignor_that_keeps_the_pairs_is_taken_but_no_version_that_splits_them(self) -> None:
        self.start(["uniform", "range"], "range")
        self.group("rebalance", "--assignor", "mine")
        self.mine.write_text(script())
        self.assertRegex(self.unchanged_by(), DECIDE)
        command(self.host, "reload", "--force")
        self.await_hold("mine")
        command(self.host, "reload")  # It splits nothing newly.
        self.assertRegex(self.group("rebalance", status=1), DECIDE)
        self.group("config", "--set", f"{TOGETHER}=false")
        await_assignor(self.host, "g", "mine")
        self.assertFalse(self.is_together())

    def test_a_group_that_got_range_as_the_default_keeps_it_through_a_reload_and_a_restart(self) -> None:
        self.start(["range"], None)
        other = configuration([self.mine], consumer=["uniform"])
        self.config.write_text(other)
        self.assertRegex(self.unchanged_by(), DECIDE)
        self.restart(other)
        self.await_hold("uniform")

    def test_the_members_may_choose_another_assignor_themselves(self) -> None:
        self.start(["range", "uniform"], None)
        self.join("g", "uniform", member="d", assignor="uniform", SubscribedTopicNames=["left", "right"])
        self.assertFalse(self.described()["assignor_fault"])


class Freeze(Placement):
    def counts(self) -> dict[str, int]:
        return {row["id"]: sum(map(len, row["target"].values())) for row in self.described()["members"]}

    def test_a_host_that_lacks_the_assignor_freezes_its_group_until_the_operator_decides(self) -> None:
        self.serve(script(ALL_TO_FIRST, attributes=WITHHOLDS))
        self.join("g")
        self.restart("")
        self.join("g", member="b")
        self.assertEqual(self.counts(), {"a": 4, "b": 0})
        self.assertRegex(self.group("describe"), "frozen.*muster group rebalance")
        self.group("rebalance")
        self.assertEqual(self.counts(), {"a": 2, "b": 2})

    def test_a_classic_group_does_not_return_to_its_clients_on_such_a_host(self) -> None:
        self.serve(script("return {}", attributes=WITHHOLDS))
        command(self.host, "topic", "create", "t", "--partitions", 2)
        join(self.wire, "other")  # The first group creates the coordinator's topic.
        self.group("config", "--set", "consumer.assignor.name=mine")
        member = ClassicMember(self.host, "g")
        nothing = member.rebalance()
        self.restart("")
        self.wire.call("LeaveGroup", member.names, 2)
        member = ClassicMember(self.host, "g")
        self.assertEqual(member.rebalance(), nothing)
        self.assertEqual(self.described()["assignor_fault"], "it is not loaded")
        self.group("rebalance")
        wait_for(
            "its clients to assign",
            lambda: (member.heartbeat() and member.rebalance(), self.described()["type"])[1] == "classic",
        )


if __name__ == "__main__":
    unittest.main()
