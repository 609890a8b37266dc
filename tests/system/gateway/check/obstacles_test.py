"""Obstacles that appear while a gateway runs. The upstream is a secured Kafka, or else a second Muster."""

import re
import unittest
from contextlib import suppress

from support.kafka_codes import (
    ALL,
    BROKER_CONFIG,
    CLUSTER,
    COORDINATOR_LOAD_IN_PROGRESS,
    CREATE,
    DELETE,
    DENY,
    DESCRIBE_CONFIGS,
    GROUP,
    KAFKA_STORAGE_ERROR,
    LITERAL,
    PREFIXED,
    READ,
    TOPIC,
    TRANSACTIONAL_ID,
    UNKNOWN_SERVER_ERROR,
    WRITE,
)
from support.record_batch import BATCH
from support.wait import wait_for
from system.gateway.check import check_test


class GatewayTest(check_test.CheckTest):
    def start(self, settings=None):
        """The client has all rights that the service principal starts with."""
        for kind in (TOPIC, GROUP, TRANSACTIONAL_ID):
            self.grant("alice", kind, self.name, ALL, PREFIXED)
        self.options = {name: value for name, value in self.options.items() if name.startswith("upstream.")} | {
            "listener.security": "SASL_PLAINTEXT",
            "upstream.metadata.interval.ms": 200,
            **(settings or {}),
        }
        self.gateway = self.serve("gateway", "--upstream", self.upstream, settings=self.options)
        self.gateway.await_ready()
        brokers = self.connect(self.gateway.port).log_in_with_plain("alice").call("Metadata", {}, 12)["Brokers"]
        self.alice = self.connect(brokers[0]["Port"]).log_in_with_plain("alice")
        wait_for("a commit", self.commit, until=lambda error: error == 0)

    def deny(self, kind, name, operation):
        self.grant("muster", kind, name, operation, LITERAL, DENY)

    def commit(self, group="", api="OffsetCommit", version=8):
        request = {
            "GroupId": self.name + group,
            "TransactionalId": self.name,
            "Topics": [{"Name": self.name, "Partitions": [{"CommittedOffset": 1}]}],
        }
        return self.alice.call(api, request, version)["Topics"][0]["Partitions"][0]["ErrorCode"]

    def fetch_offset(self, group=""):
        request = {"GroupId": self.name + group, "Topics": [{"Name": self.name, "PartitionIndexes": [0]}]}
        return self.alice.call("OffsetFetch", request, 7)["ErrorCode"]

    def errors(self, kind):
        metrics = self.gateway.http("GET", "/metrics").text
        return int(re.search(rf'muster_gateway_obstacles{{kind="{kind}",level="error"}} (\d+)', metrics)[1])

    def await_lack(self, right, name):
        self.gateway.await_log(f"obstacle: the service principal lacks {right} '{name}'")
        self.assertEqual(self.gateway.http("GET", "/readyz").status, 200)
        wait_for("the metric", lambda: self.errors("rights"))


class Rights(GatewayTest):
    def test_clients_are_not_blamed_for_a_right_on_offsets_and_other_groups_go_on(self):
        self.start()
        self.assertEqual(self.errors("rights"), 0)
        closed = f"{self.name}-closed"
        self.deny(GROUP, closed, ALL)
        self.assertEqual(
            (self.commit("-closed"), self.fetch_offset("-closed")),
            (COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS),
        )
        for api, request, version, field in (
            ("DescribeGroups", {"Groups": [closed]}, 5, "Groups"),
            ("ShareGroupDescribe", {"GroupIds": [closed]}, 1, "Groups"),
            ("DeleteGroups", {"GroupsNames": [closed]}, 2, "Results"),
        ):
            self.assertEqual(self.alice.call(api, request, version)[field][0]["ErrorCode"], UNKNOWN_SERVER_ERROR, api)
        self.await_lack("READ on the group", closed)
        self.await_lack("DELETE on the group", closed)
        self.deny(TRANSACTIONAL_ID, self.name, WRITE)
        self.assertEqual(self.commit(api="TxnOffsetCommit", version=3), COORDINATOR_LOAD_IN_PROGRESS)
        self.await_lack("WRITE on the transactional id", self.name)
        self.assertEqual(self.commit(), 0)
        self.deny(TOPIC, self.name, ALL)
        self.assertEqual(
            (self.commit(), self.fetch_offset()), (COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS)
        )
        self.await_lack("READ on the topic", self.name)
        self.assertEqual(self.errors("rights"), 4)

    def test_a_share_group_whose_start_offsets_are_out_of_reach_gets_nothing(self):
        self.start()
        group = f"{self.name}-share"
        self.deny(GROUP, group, READ)
        join = {"GroupId": group, "MemberId": "A" * 22, "SubscribedTopicNames": [self.name]}
        self.assertEqual(self.alice.call("ShareGroupHeartbeat", join, 1)["ErrorCode"], COORDINATOR_LOAD_IN_PROGRESS)
        described = self.alice.call("DescribeGroups", {"Groups": [group]}, 6)["Groups"][0]
        self.assertIn("service principal lacks READ on the group", described["ErrorMessage"])

    def test_a_subscription_to_a_topic_that_muster_never_saw_is_noticed(self):
        self.start()
        topic = f"other-{self.name}"
        self.grant("alice", TOPIC, topic, READ)
        self.alice.call(
            "ConsumerGroupHeartbeat",
            {
                "GroupId": self.name,
                "MemberId": "m",
                "RebalanceTimeoutMs": 1000,
                "SubscribedTopicNames": [topic],
                "TopicPartitions": [],
            },
            1,
        )
        self.await_lack("READ on the topic", topic)

    def test_configs_that_cannot_be_read_are_reported(self):
        text = "cannot read the configs .the service principal lacks DESCRIBE_CONFIGS on the cluster"
        self.check(0, text, "--group", self.name, "--topic", self.name)
        self.start()
        self.assertRegex(self.gateway.log(), text)


class SlowRights(GatewayTest):
    def test_a_share_consumer_retries_until_the_right_returns(self):
        self.start()
        member = {"GroupId": f"{self.name}-share", "MemberId": "AAAAAAAAAAAAAAAAAAAAAg"}
        join = member | {"SubscribedTopicNames": [self.name]}
        wait_for(
            "an assignment",
            lambda: (self.alice.call("ShareGroupHeartbeat", join, 1)["Assignment"] or {}).get("TopicPartitions"),
        )
        topic_id = self.alice.call("Metadata", {"Topics": [{"Name": self.name}]}, 12)["Topics"][0]["TopicId"]

        def fetch():
            self.admins[0].call(
                "Produce", {"Acks": 1, "TopicData": [{"Name": self.name, "PartitionData": [{"Records": BATCH}]}]}, 9
            )
            request = member | {
                "MaxWaitMs": 200,
                "MinBytes": 1,
                "MaxRecords": 100,
                "BatchSize": 100,
                "Topics": [{"TopicId": topic_id, "Partitions": [{}]}],
            }
            # A new group's partition is left out until the upstream has its start offset.
            topics = self.alice.call("ShareFetch", request, 1)["Responses"]
            return topics[0]["Partitions"][0] if topics else {"AcquiredRecords": [], "ErrorCode": 0}

        wait_for("records", lambda: fetch()["AcquiredRecords"])
        self.deny(TOPIC, self.name, READ)
        self.assertEqual(wait_for("an error", lambda: fetch()["ErrorCode"]), KAFKA_STORAGE_ERROR)
        self.await_lack("READ on the topic", self.name)
        self.admins[0].call(
            "DeleteAcls",
            {
                "Filters": [
                    {
                        "ResourceTypeFilter": TOPIC,
                        "ResourceNameFilter": self.name,
                        "PatternTypeFilter": LITERAL,
                        "PrincipalFilter": None,
                        "HostFilter": None,
                        "Operation": READ,
                        "PermissionType": DENY,
                    }
                ]
            },
            1,
        )
        wait_for("records", lambda: fetch()["AcquiredRecords"])
        wait_for("the obstacle to end", lambda: self.errors("rights") == 0)

    def test_a_streams_member_is_told_who_cannot_create_its_topic(self):
        self.start()
        changelog = f"{self.name}-changelog"
        self.deny(TOPIC, changelog, CREATE)
        topology = {
            "Subtopologies": [
                {"SubtopologyId": "0", "SourceTopics": [self.name], "StateChangelogTopics": [{"Name": changelog}]}
            ]
        }
        join = {
            "GroupId": f"{self.name}-streams",
            "MemberId": "m",
            "RebalanceTimeoutMs": 1000,
            "ProcessId": "p",
            "Topology": topology,
            "ActiveTasks": [],
            "StandbyTasks": [],
            "WarmupTasks": [],
        }
        wait_for(
            "the status",
            lambda: str(self.alice.call("StreamsGroupHeartbeat", join, 0)),
            until=lambda response: "service principal lacks CREATE" in response,
        )
        self.await_lack("CREATE on the topic", changelog)

    def test_a_right_on_the_state_topic_is_missed_before_it_is_used(self):
        state = f"__muster_{self.name}"
        for kind in (TOPIC, GROUP):
            self.grant("muster", kind, state, ALL)
        settings = {
            "cluster.name": self.name,
            "offsets.topic.num.partitions": 1,
            "peer.bind": "127.0.0.1:0",
            "peer.certificate": self.certificates / "server-store.pem",
            "peer.ca": self.certificates / "ca.pem",
        }
        # With one broker, the host must read how many replicas the topic is to wait for.
        with self.assertRaisesRegex(AssertionError, "cannot create the topic.*lacks DESCRIBE_CONFIGS on the cluster"):
            self.start(settings)
        self.grant("muster", CLUSTER, "kafka-cluster", DESCRIBE_CONFIGS)
        self.start(settings)
        self.deny(TOPIC, state, DELETE)
        self.await_lack("DELETE on the topic", state)
        self.assertEqual((self.errors("rights"), self.commit()), (1, 0))


class Limits(GatewayTest):
    """These need Kafka, and leave it changed."""

    def test_limits_that_all_clients_share_are_named_before_and_when_they_are_reached(self):
        self.grant("muster", CLUSTER, "kafka-cluster", DESCRIBE_CONFIGS)
        self.start()
        self.assertNotIn("obstacle", self.gateway.log())
        quotas = [
            {"Entity": [{"EntityType": kind, "EntityName": None}], "Ops": [{"Key": key, "Value": 500.0}]}
            for kind, key in (("ip", "connection_creation_rate"), ("user", "request_percentage"))
        ]
        self.admins[0].call("AlterClientQuotas", {"Entries": quotas}, 1)
        limit = {"ResourceType": BROKER_CONFIG, "Configs": [{"Name": "max.connections.per.ip", "Value": "40"}]}
        self.admins[0].call("IncrementalAlterConfigs", {"Resources": [limit]}, 1)
        for text in ("max.connections.per.ip=40", "connection_creation_rate=500", "request_percentage=500"):
            self.gateway.await_log(text)
            self.check(
                0, text, "--group", self.name, "--topic", self.name, options={"host.data_dir": self.folder / "data"}
            )
        self.assertEqual(self.errors("connections"), 0)
        for _ in range(40):
            with suppress(ConnectionError):
                self.connect(self.gateway.port).call("ApiVersions", {}, 0)
        self.gateway.await_log("closes clients' new connections")
        self.assertEqual(self.commit(), 0)


if __name__ == "__main__":
    unittest.main()
