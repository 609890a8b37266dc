"""Shards with compressed writes move between hosts that differ in their release or in store.compression.enable."""

import json
import unittest
from contextlib import closing

from lost_state_test import ReleaseTest
from operators_test import GROUPS
from support.wait import wait_for

# With this subscription, the members of one group take their shard's log past 1 MiB.
TOPICS = ["t", *(f"absent-{number:0200}" for number in range(1_000))]
MEMBERS = [f"member-{number}" for number in range(8)]


class Compression(ReleaseTest):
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
        """Without the two fields that a host derives from the stored moves, since the last release lacks them."""
        entries = json.loads(host.http("GET", f"/api/v1/groups/{group}/history").text).get("rebalances", [])
        return [{key: entry[key] for key in entry.keys() - {"also_joined", "also_left"}} for entry in entries]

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

    def setUp(self):
        super().setUp()
        self.options |= {"group.consumer.session.timeout.ms": 600_000, "group.consumer.max.session.timeout.ms": 600_000}
        self.admin.call("CreateTopics", {"Topics": [{"Name": "t", "NumPartitions": 1, "ReplicationFactor": 1}]}, 7)

    def fill(self):
        """Returns the share of the logs' plain size that was written."""
        for group in GROUPS:
            self.fill_group(group)
        self.written = wait_for(
            "members, offsets and history", lambda: self.state(self.host), until=lambda got: all(map(all, got))
        )
        wait_for("the logs' sizes", lambda: self.metric("log_bytes") > len(GROUPS) * len(MEMBERS) * 200_000)
        return self.metric("written_bytes_total") / self.metric("log_bytes")

    def test_a_host_without_compression_reads_it_and_one_of_the_last_release_keeps_it(self):
        self.start()
        self.assertLess(self.fill(), 0.9)
        old = self.start_released()
        wait_for("a shard", lambda: old.metric("muster_shards_active"))
        self.host.stop()
        self.assert_whole(old)
        plain = self.join("plain", store__compression__enable="false")
        wait_for("a shard", lambda: plain.metric("muster_shards_active"))
        old.stop()
        self.assert_whole(plain)
        self.assertIn("all hosts accept compressed writes", old.log())
        self.assertNotIn("does not accept", old.log())

    def test_the_option_switches_it_off(self):
        self.options["store.compression.enable"] = "false"
        self.start()
        self.assertGreaterEqual(self.fill(), 0.99)


if __name__ == "__main__":
    unittest.main()
