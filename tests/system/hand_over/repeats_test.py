"""A connection repeats the response to a steady heartbeat only as long as the shard would give the same."""

import tempfile
import unittest
from pathlib import Path

from support.host import Host
from support.kafka_codes import (
    DENY,
    GROUP,
    GROUP_AUTHORIZATION_FAILED,
    LITERAL,
    READ,
    UNKNOWN_MEMBER_ID,
    UNSUPPORTED_VERSION,
)
from support.wait import wait_for

FEW_SHARDS = {"offsets.topic.num.partitions": 4}


class Repeats(unittest.TestCase):
    def start(self, settings, *arguments):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.host = self.enterContext(Host(folder, FEW_SHARDS | settings, arguments).start())
        self.host.await_ready()

    def setUp(self):
        self.start(
            {
                "authorizer.class.name": "standard",
                "allow.everyone.if.no.acl.found": "true",
                "group.initial.rebalance.delay.ms": 0,
            }
        )
        self.host.succeed("topic", "create", "t", "--partitions", "2")
        self.broker = self.host.connect()

    def heartbeat(self, **fields):
        response = self.connection.call(
            "ConsumerGroupHeartbeat", {"GroupId": "g", "MemberId": "m", "MemberEpoch": self.epoch, **fields}
        )
        self.epoch = response["MemberEpoch"] or self.epoch
        if response["Assignment"]:
            self.owned = response["Assignment"]["TopicPartitions"]
            self.heartbeat(TopicPartitions=self.owned)
        return response

    def is_repeated(self):
        before = self.host.metric("muster_repeated_heartbeats_total")
        self.assertEqual(self.heartbeat()["ErrorCode"], 0)
        return self.host.metric("muster_repeated_heartbeats_total") > before

    def join(self):
        self.epoch, self.owned, self.connection = 0, [], self.host.connect()
        wait_for("a coordinator", lambda: self.connection.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
        wait_for(
            "the join",
            lambda: (
                self.heartbeat(RebalanceTimeoutMs=300000, SubscribedTopicNames=["t"], TopicPartitions=[])["ErrorCode"]
                == 0
            ),
        )
        wait_for("a repeat", lambda: self.is_repeated() and self.owned)

    def deny(self):
        rule = {
            "ResourceType": GROUP,
            "ResourceName": "g",
            "ResourcePatternType": LITERAL,
            "Principal": "User:*",
            "Host": "*",
            "Operation": READ,
            "PermissionType": DENY,
        }
        self.assertEqual(self.broker.call("CreateAcls", {"Creations": [rule]})["Results"][0]["ErrorCode"], 0)

    def test_the_next_heartbeat_follows_an_operator(self):
        self.join()
        self.host.succeed("group", "config", "g", "--set", "consumer.heartbeat.interval.ms=6000")
        self.assertEqual(self.heartbeat()["HeartbeatIntervalMs"], 6000)
        wait_for("a repeat", self.is_repeated)
        self.host.succeed("group", "pause", "g")
        self.assertFalse(self.is_repeated())
        wait_for("the pause", lambda: self.is_repeated() and not self.owned)
        self.deny()
        self.assertEqual(self.heartbeat()["ErrorCode"], GROUP_AUTHORIZATION_FAILED)

    def test_a_disabled_protocol_repeats_nothing(self):
        self.join()
        update = {"Feature": "group.version", "MaxVersionLevel": 0, "UpgradeType": 2}
        self.assertEqual(self.broker.call("UpdateFeatures", {"FeatureUpdates": [update]})["ErrorCode"], 0)
        self.assertEqual(self.heartbeat()["ErrorCode"], UNSUPPORTED_VERSION)

    def test_a_member_that_has_left_on_another_connection_is_unknown(self):
        self.join()
        self.broker.call("ConsumerGroupHeartbeat", {"GroupId": "g", "MemberId": "m", "MemberEpoch": -1})
        self.assertEqual(self.heartbeat()["ErrorCode"], UNKNOWN_MEMBER_ID)

    def test_a_gateway_repeats_between_commits_until_the_upstream_denies_the_group(self):
        self.start({}, "--upstream", self.host.bootstrap)
        self.join()

        def commits_and_repeats():
            response = self.connection.call(
                "OffsetCommit",
                {
                    "GroupId": "g",
                    "MemberId": "m",
                    "GenerationIdOrMemberEpoch": self.epoch,
                    "Topics": [{"Name": "t", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 0}]}],
                },
                9,
            )
            return self.is_repeated() and response["Topics"][0]["Partitions"][0]["ErrorCode"] == 0

        wait_for("a repeat after a commit", commits_and_repeats)
        self.deny()
        wait_for("the denial", lambda: self.heartbeat()["ErrorCode"] == GROUP_AUTHORIZATION_FAILED)


if __name__ == "__main__":
    unittest.main()
