"""Request versions through the gateway. The upstream is KAFKA_UPSTREAM, or else a second Muster."""

import os
import re
import struct
import subprocess
import tempfile
import unittest
import uuid
from contextlib import closing
from pathlib import Path

from support.host import Host
from support.kafka_codes import UNSUPPORTED_VERSION
from support.kafka_wire import Connection, api_key, frame, read_frame
from support.wait import wait_for

BROKER_RESOURCE, TOPIC_RESOURCE = 4, 2

# BOOTSTRAP GROUP TOPIC COUNT [API-VERSION], with the output of sarama/main.go.
KAFKA_PYTHON = """
import itertools, sys, kafka
assert kafka.__version__ == "2.0.2"
bootstrap, group, topic, count, *version = sys.argv[1:]
consumer = kafka.KafkaConsumer(topic, bootstrap_servers=bootstrap, group_id=group, auto_offset_reset="earliest",
                               enable_auto_commit=False, api_version=tuple(map(int, version)) or None)
for record in itertools.islice(consumer, int(count)):
    print(record.offset)
consumer.commit()
consumer.close()
"""
KAFKA_PYTHON_PRODUCER = """
import sys, kafka
producer = kafka.KafkaProducer(bootstrap_servers=sys.argv[1], api_version=(0, 10, 0))
for _ in range(10):
    producer.send(sys.argv[2], b"value").get()
"""


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


def array(*elements):
    return struct.pack(">i", len(elements)) + b"".join(elements)


def exchange(client, api, version, body, client_id=b"test"):
    """Returns the body of the response, for versions that have no schema."""
    client.socket.sendall(frame(api_key(api), version, body, client_id=client_id))
    return read_frame(client.socket)[8:]


class GatewayTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.upstream = (
            os.environ.get("KAFKA_UPSTREAM") or cls.enterClassContext(Host(folder, name="broker").start()).bootstrap
        )
        settings = {"group.initial.rebalance.delay.ms": 0}
        cls.gateway = cls.enterClassContext(Host(folder, settings, ["--upstream", cls.upstream]).start())
        cls.gateway.await_ready()

    def setUp(self):
        self.direct = self.enterContext(closing(Connection(self.upstream))).negotiate()
        self.relayed = self.gateway.connect()
        self.name = uuid.uuid4().hex  # of the test's topic and group

    def create_topic(self):
        topic = {"Name": self.name, "NumPartitions": 1, "ReplicationFactor": 1}
        self.assertEqual(
            self.relayed.call("CreateTopics", {"Topics": [topic], "timeoutMs": 30_000})["Topics"][0]["ErrorCode"], 0
        )
        wait_for("a coordinator", lambda: self.relayed.call("FindCoordinator", {"Key": self.name}, 0)["ErrorCode"] == 0)
        wait_for("the group's offsets", lambda: self.offset(self.relayed)["ErrorCode"] == 0)

    def offset(self, client, version=1):
        request = {"GroupId": self.name, "Topics": [{"Name": self.name, "PartitionIndexes": [0]}]}
        return client.call("OffsetFetch", request, version)["Topics"][0]["Partitions"][0]

    def commit_in_version_1(self, client, offset, member="", generation=-1):
        partition = struct.pack(">iqq", 0, offset, 1_700_000_000_000) + string("note")
        body = (
            string(self.name)
            + struct.pack(">i", generation)
            + string(member)
            + array(string(self.name) + array(partition))
        )
        response = exchange(client, "OffsetCommit", 1, body)
        self.assertEqual(response[:-2], array(string(self.name) + array(struct.pack(">i", 0))))
        return int.from_bytes(response[-2:])


class Offers(GatewayTest):
    def test_every_api_begins_at_the_upstreams_oldest_version_and_loses_none(self):
        self.assertGreater(len(self.direct.versions), 20)
        for key, theirs in self.direct.versions.items():
            with self.subTest(key=key):
                self.assertEqual(self.relayed.versions[key][: len(theirs)], theirs)

    def test_a_commit_in_version_1_is_checked_and_stored_upstream(self):
        self.create_topic()
        self.assertEqual(self.commit_in_version_1(self.relayed, 7), 0)
        self.assertNotEqual(self.commit_in_version_1(self.relayed, 8, "unknown", 1), 0)
        stored = self.offset(self.direct)
        self.assertEqual((stored["CommittedOffset"], stored["Metadata"]), (7, "note"))


class Refusals(GatewayTest):
    """For an upstream with the versions of Kafka 4."""

    def refuse(self, api, version, client_id):
        with self.assertRaises(ConnectionError):
            exchange(self.gateway.connect(), api, version, b"", client_id)

    def test_a_version_that_the_upstream_has_dropped_is_logged(self):
        self.refuse("Fetch", 3, b"old")
        self.gateway.await_log('client_id=old request="Fetch version 3" why="the upstream did not respond')

    def test_a_version_that_is_too_new_is_logged_once_and_the_name_stays_text(self):
        for _ in range(5):
            self.refuse("OffsetCommit", 99, b"new\nforged \x1b[2J")
        self.refuse("OffsetCommit", 99, b"other")
        self.gateway.await_log(
            'client_id=other request="OffsetCommit version 99" why="this host serves versions 0 to 10"'
        )
        self.assertEqual(re.findall(r'client_id="new\\nforged \\u001b\[2J".* times=(\d+)', self.gateway.log()), ["1"])

    def test_an_unknown_api_is_logged(self):
        self.relayed.socket.sendall(frame(10_000, 0, client_id=b"vendor"))
        self.assertEqual(self.relayed.socket.recv(1), b"")
        self.gateway.await_log('client_id=vendor request="API 10000 version 0"')


class OldVersions(GatewayTest):
    """For Kafka 3.9 with KRaft."""

    def test_the_versions_for_zookeeper_get_the_upstreams_error(self):
        self.create_topic()
        commit = {"GroupId": self.name, "Topics": [{"Name": self.name, "Partitions": [{"CommittedOffset": 1}]}]}
        response = self.relayed.call("OffsetCommit", commit, 0)
        self.assertEqual(response["Topics"][0]["Partitions"][0]["ErrorCode"], UNSUPPORTED_VERSION)
        self.assertEqual(response, self.direct.call("OffsetCommit", commit, 0))
        self.assertEqual(self.offset(self.relayed, 0), self.offset(self.direct, 0))

    def test_topics_are_created_described_and_deleted(self):
        for version in (0, 1):
            name = f"{self.name}-{version}"
            topic = string(name) + struct.pack(">ih", 1, 1) + array() + array()
            created = exchange(
                self.relayed, "CreateTopics", version, array(topic) + struct.pack(">i", 30_000) + b"\0" * version
            )
            self.assertTrue(created.startswith(array(string(name) + b"\0\0")), created)
            resource = array(bytes([TOPIC_RESOURCE]) + string(name) + array(string("retention.ms")))
            described = wait_for(
                "the topic's configs",
                lambda resource=resource: exchange(self.relayed, "DescribeConfigs", 0, resource),
                until=lambda body: b"retention.ms" in body,
            )
            self.assertEqual(described, exchange(self.direct, "DescribeConfigs", 0, resource))
            deleted = exchange(self.relayed, "DeleteTopics", 0, array(string(name)) + struct.pack(">i", 30_000))
            self.assertEqual(deleted, array(string(name) + b"\0\0"))

    def test_broker_configs_in_version_0_hide_addresses(self):
        node = self.direct.call("Metadata", {"Topics": []})["Brokers"][0]["NodeId"]
        resource = array(bytes([BROKER_RESOURCE]) + string(str(node)) + struct.pack(">i", -1))
        self.assertIn(self.upstream.encode(), exchange(self.direct, "DescribeConfigs", 0, resource))
        described = exchange(self.relayed, "DescribeConfigs", 0, resource)
        self.assertIn(b"log.retention.hours", described)
        self.assertNotIn(self.upstream.encode(), described)


class OldClients(GatewayTest):
    """Needs with-old-clients.sh. Each client must continue where its previous run has committed."""

    def client(self, program, *arguments):
        command = [Path(os.environ["OLD_CLIENTS"], program), *arguments]
        return subprocess.run(command, stdout=subprocess.PIPE, text=True, timeout=120, check=True).stdout.split()

    def check(self, command, version=()):
        self.create_topic()
        self.client("python/bin/python", "-c", KAFKA_PYTHON_PRODUCER, self.gateway.bootstrap, self.name)
        for first in (0, 5):
            offsets = self.client(*command, self.gateway.bootstrap, self.name, self.name, "5", *version)
            self.assertEqual(offsets, [str(offset) for offset in range(first, first + 5)])
            self.assertEqual(self.offset(self.direct)["CommittedOffset"], first + 5)
        self.assertNotIn("unsupported request version", self.gateway.log())

    def test_sarama(self):
        self.check(["sarama"])

    def test_kafka_python(self):
        self.check(["python/bin/python", "-c", KAFKA_PYTHON])

    def test_kafka_python_with_the_versions_of_kafka_0_10(self):
        self.check(["python/bin/python", "-c", KAFKA_PYTHON], ["0", "10", "0"])

    def test_kafka_python_with_the_versions_of_kafka_0_8_2(self):
        self.check(["python/bin/python", "-c", KAFKA_PYTHON], ["0", "8", "2"])


if __name__ == "__main__":
    unittest.main()
