"""Shards with compressed writes move to a host of 7be8ed3e, which cannot read those, and back."""

import json
import unittest
from contextlib import closing

from lost_state_test import ReleaseTest
from operators_test import GROUPS
from store_test import SHARDS
from support.wait import wait_for

# With this subscription, the members of one group take their shard's log past 1 MiB.
TOPICS = ["t", *(f"absent-{number:0200}" for number in range(1_000))]
MEMBERS = [f"member-{number}" for number in range(8)]


class OlderHosts(ReleaseTest):
    def call(self, host, api, request, version):
        with closing(self.connect(host.port)) as client:
            return client.call(api, request, version)

    def describe(self, host, group):
        return self.call(host, "ConsumerGroupDescribe", {"GroupIds": [group]}, 1)["Groups"][0]

    def fill_group(self, group):
        def beat(member, epoch, **more):
            request = {"GroupId": group, "MemberId": member, "MemberEpoch": epoch, **more}
            return self.call(self.host, "ConsumerGroupHeartbeat", request, 1)

        def is_stable():
            epochs = {each["MemberId"]: each["MemberEpoch"] for each in self.describe(self.host, group)["Members"]}
            for member in MEMBERS:
                if member in epochs:
                    beat(member, epochs[member])
                else:
                    beat(member, 0, RebalanceTimeoutMs=600_000, TopicPartitions=[], SubscribedTopicNames=TOPICS)
            return len(epochs) == len(MEMBERS) and self.describe(self.host, group)["GroupState"] == "Stable"

        wait_for("a stable group", is_stable)
        commit = {
            "GroupId": group,
            "MemberId": MEMBERS[0],
            "GenerationIdOrMemberEpoch": self.describe(self.host, group)["GroupEpoch"],
            "Topics": [{"Name": "t", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 7}]}],
        }
        wait_for(
            "the commit",
            lambda: self.call(self.host, "OffsetCommit", commit, 9)["Topics"][0]["Partitions"][0]["ErrorCode"] == 0,
        )

    def rebalances(self, host, group):
        """An older host has no field `build`, which is null for a built-in assignor."""
        history = json.loads(host.http("GET", f"/api/v1/groups/{group}/history").text)
        return [{"build": None} | each for each in history.get("rebalances", [])]

    def state(self, host):
        """Returns the members, offsets and rebalances of each group."""
        return [
            (
                self.describe(host, group)["Members"],
                self.call(host, "OffsetFetch", {"GroupId": group, "Topics": None}, 7)["Topics"],
                self.rebalances(host, group),
            )
            for group in GROUPS
        ]

    def assert_whole(self, host):
        wait_for("the same state", lambda: self.state(host) == self.written)

    def await_compressed(self, shards):
        wait_for(
            "the logs",
            lambda: self.host.metric("muster_kafka_store_state_bytes") > 0
            and self.metric("shards_compressed") == shards,
        )

    def setUp(self):
        super().setUp()
        self.options |= {"group.consumer.session.timeout.ms": 600_000, "group.consumer.max.session.timeout.ms": 600_000}
        self.admin.call("CreateTopics", {"Topics": [{"Name": "t", "NumPartitions": 1, "ReplicationFactor": 1}]}, 7)
        self.start()

    def fill(self, compressed=SHARDS):
        for group in GROUPS:
            self.fill_group(group)
        self.await_compressed(compressed)
        self.written = wait_for(
            "members, offsets and history", lambda: self.state(self.host), until=lambda got: all(map(all, got))
        )

    def test_nothing_is_compressed_beside_an_older_host(self):
        old = self.start_released()
        wait_for("a shard", lambda: old.metric("muster_shards_active"))
        self.fill(compressed=0)
        self.host.kill()
        self.assert_whole(old)

    def test_shards_move_to_an_older_host_and_back(self):
        self.fill()
        old = self.start_released()
        wait_for("a shard", lambda: old.metric("muster_shards_active"))
        self.host.stop()
        self.assert_whole(old)
        self.start()
        old.stop()
        self.assert_whole(self.host)

    def test_a_newer_host_rewrites_the_shards_that_an_older_one_got_from_a_dead_owner(self):
        self.fill()
        self.host.kill()
        old = self.start_released()
        old.await_log("has format version 2")
        self.start(ready=False).await_log("again without compression")
        self.assert_whole(old)

    def test_the_option_prepares_the_return_of_all_hosts(self):
        self.fill()
        self.host.stop()
        self.host = self.join("plain", store__compression__enable="false")
        self.host.await_ready()
        self.await_compressed(0)
        self.host.stop()
        self.assert_whole(self.start_released())


if __name__ == "__main__":
    unittest.main()
