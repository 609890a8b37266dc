"""A real broker throttles the client id that caused a call of the gateway, and no other id."""

import os
import tempfile
import unittest
import uuid
from pathlib import Path

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic
from support.host import Host
from support.kafka_codes import GROUP_CONFIG
from support.kafka_wire import Connection, Message
from support.wait import wait_for

UPSTREAM = os.environ["KAFKA_UPSTREAM"]


class Quotas(unittest.TestCase):
    def setUp(self) -> None:
        self.topic = f"quotas-{uuid.uuid4().hex[:8]}"
        self.noisy_id = f"{self.topic}-noisy"
        admin = AdminClient({"bootstrap.servers": UPSTREAM})
        admin.create_topics([NewTopic(self.topic, 1)])[self.topic].result()
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.muster = Host(work, {}, ["--upstream", UPSTREAM]).start()
        self.addCleanup(self.muster.kill)
        metadata = self.connect(self.muster.bootstrap, "setup").call("Metadata", {"Topics": [{"Name": self.topic}]}, 12)
        self.topic_id = metadata["Topics"][0]["TopicId"]
        self.node = f"127.0.0.1:{metadata['Brokers'][0]['Port']}"
        self.quiet = self.connect(self.node, "quiet")
        wait_for("a first commit", lambda: self.commit(self.quiet, "quiet")[0] == 0)

    def connect(self, address: str, client_id: str) -> Connection:
        connection = Connection(address)
        connection.client_id = client_id.encode()
        self.addCleanup(connection.close)
        return connection

    def limit_noisy(self, key: str, value: float) -> None:
        entry = {
            "Entity": [{"EntityType": "client-id", "EntityName": self.noisy_id}],
            "Ops": [{"Key": key, "Value": value}],
        }
        response = self.connect(UPSTREAM, "setup").call("AlterClientQuotas", {"Entries": [entry]}, 1)
        self.assertEqual(response["Entries"][0]["ErrorCode"], 0)

    def commit(self, connection: Connection, group: str) -> tuple[int, int]:
        """Returns the error and the throttle time."""
        topic = {"Name": self.topic, "Partitions": [{"CommittedOffset": 1, "CommittedMetadata": ""}]}
        response = connection.call("OffsetCommit", {"GroupId": f"{self.topic}-{group}", "Topics": [topic]}, 8)
        return response["Topics"][0]["Partitions"][0]["ErrorCode"], response["ThrottleTimeMs"]

    def share_fetch(self, connection: Connection, member: str) -> Message:
        """Fetches in a new session."""
        return connection.call(
            "ShareFetch",
            {
                "GroupId": self.topic,
                "MemberId": member,
                "MaxWaitMs": 500,
                "MinBytes": 1,
                "MaxBytes": 1 << 20,
                "MaxRecords": 1,
                "BatchSize": 1,
                "Topics": [{"TopicId": self.topic_id, "Partitions": [{}]}],
            },
            1,
        )

    def test_request_quota_throttles_only_the_commits_of_its_client_id(self) -> None:
        self.limit_noisy("request_percentage", 0.001)
        noisy = self.connect(self.node, self.noisy_id)
        wait_for("a throttled commit", lambda: self.commit(noisy, "noisy")[1])
        for _ in range(3):
            error, throttle_ms = self.commit(noisy, "noisy")
            self.assertEqual(error, 0)
            self.assertGreater(throttle_ms, 0)
            self.assertEqual(self.commit(self.quiet, "quiet"), (0, 0))

    def test_throttled_share_consumer_holds_up_neither_commits_nor_its_group(self) -> None:
        producer = Producer({"bootstrap.servers": UPSTREAM, "enable.idempotence": True})
        for _ in range(20):
            producer.produce(self.topic, os.urandom(200_000))
        self.assertEqual(producer.flush(30), 0)
        self.limit_noisy("consumer_byte_rate", 1000)
        noisy = self.connect(self.node, self.noisy_id)
        resource = {
            "ResourceType": GROUP_CONFIG,
            "ResourceName": self.topic,
            "Configs": [{"Name": "share.auto.offset.reset", "Value": "earliest"}],
        }
        self.assertEqual(
            self.quiet.call("IncrementalAlterConfigs", {"Resources": [resource]}, 1)["Responses"][0]["ErrorCode"], 0
        )
        join = {"GroupId": self.topic, "MemberId": "noisy", "SubscribedTopicNames": [self.topic]}
        self.assertEqual(noisy.call("ShareGroupHeartbeat", join, 1)["ErrorCode"], 0)

        # The broker mutes the connection for longer than a commit may take.
        wait_for("a long throttle", lambda: self.share_fetch(noisy, "noisy")["ThrottleTimeMs"] > 20_000)
        for _ in range(3):
            self.assertEqual(self.commit(self.quiet, "quiet"), (0, 0))
            self.assertEqual(self.commit(noisy, "noisy"), (0, 0))
        throttled = self.share_fetch(noisy, "noisy")
        self.assertGreater(throttled["ThrottleTimeMs"], 0)
        self.assertEqual([one["ErrorCode"] for one in throttled["Responses"][0]["Partitions"]], [0])
        other = self.share_fetch(self.quiet, "quiet")
        self.assertEqual(other["ThrottleTimeMs"], 0)
        self.assertTrue(other["Responses"][0]["Partitions"][0]["AcquiredRecords"])


if __name__ == "__main__":
    unittest.main(warnings="ignore")
