"""`muster group reset-offsets` and `topic add-partitions` with real clients, compared with Kafka's tools.

With an argument, the host is a gateway in front of that cluster.
"""

import json
import subprocess
import sys
import time
import unittest
import uuid

from confluent_kafka import Producer, TopicPartition
from support.host import CHECKOUT, MUSTER
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Host
from system.demo.workloads import GROUPS, Workloads, exit_without_java

UPSTREAM = sys.argv[1:]
HOUR_MS = 3_600_000
# Record N of each partition is 9.5 - N hours old.
FIRST_MS = int(time.time()) * 1000 - 19 * HOUR_MS // 2
CONSUMER_TOOL = "consumer.group.ConsumerGroupCommand"


def time_of(record, zone_hours=0):
    return time.strftime("%Y-%m-%dT%H:%M:%S.000", time.gmtime((FIRST_MS + (record + zone_hours) * HOUR_MS) // 1000))


class Resets(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.host = cls.enterClassContext(Host(arguments=["--upstream", *UPSTREAM] if UPSTREAM else []))

    def setUp(self):
        """Partition 0 has the offsets 0 to 9, partition 1 has 4 to 9, and partition 2 is empty."""
        self.topic, self.group = f"t-{uuid.uuid4()}", f"g-{uuid.uuid4()}"
        self.host.create_topic(self.topic, 3)
        self.await_partitions(3)
        producer = Producer({"bootstrap.servers": self.host.bootstrap})
        for partition in 0, 1:
            for record in range(10):
                producer.produce(self.topic, str(record), partition=partition, timestamp=FIRST_MS + record * HOUR_MS)
        self.assertEqual(producer.flush(TIMEOUT_S), 0)
        for deleted in self.host.admin_client().delete_records([TopicPartition(self.topic, 1, 4)]).values():
            deleted.result(TIMEOUT_S)

    def await_partitions(self, count):
        """Brokers learn of new partitions shortly after their creation has returned."""

        def ends():
            ran = self.host.command("topic", "describe", self.topic, "--json")
            return [] if ran.returncode else [row["end"] for row in json.loads(ran.stdout)["partitions"]]

        wait_for("the partitions", lambda: sum(isinstance(end, int) for end in ends()) == count)

    def muster(self, *words):
        ran = self.host.command(*words, "--json")
        self.assertEqual(ran.returncode, 0, ran.stderr)
        return json.loads(ran.stdout)

    def reset(self, *flags):
        rows = self.muster("group", "reset-offsets", self.group, *flags)["offsets"]
        return {(row["topic"], row["partition"]): row["new_offset"] for row in rows}

    def kafka_reset(self, tool, *flags):
        output = subprocess.check_output(
            [
                CHECKOUT / "tests/peers/kafka/kafka.sh",
                "java",
                f"org.apache.kafka.tools.{tool}",
                "--bootstrap-server",
                self.host.bootstrap,
                "--group",
                self.group,
                "--reset-offsets",
                "--dry-run",
                *flags,
            ],
            text=True,
        )
        rows = [line.split() for line in output.splitlines() if line.startswith(self.group)]
        return {(topic, int(partition)): int(offset) for _, topic, partition, offset in rows}

    def stored(self):
        rows = self.muster("group", "describe", self.group)["offsets"]
        return {(row["topic"], row["partition"]): row["committed"] for row in rows}

    def offsets(self, *values):
        return {(self.topic, partition): value for partition, value in enumerate(values)}

    def test_each_position_is_the_one_that_kafkas_tool_finds(self):
        self.host.commit(self.group, self.topic, {0: 8, 1: 5, 2: 0})
        for flags, wanted in [
            (["--to-earliest"], (0, 4, 0)),
            (["--to-latest"], (10, 10, 0)),
            (["--to-offset", "2"], (2, 4, 0)),
            (["--shift-by", "-3"], (5, 4, 0)),
            (["--shift-by", "3"], (10, 8, 0)),
            (["--to-datetime", time_of(6)], (6, 6, 0)),
            (["--to-datetime", time_of(2, zone_hours=3) + "+03:00"], (2, 4, 0)),
            (["--by-duration", "PT3H"], (7, 7, 0)),
            (["--by-duration", "PT1M"], (10, 10, 0)),
        ]:
            with self.subTest(flags):
                self.assertEqual(self.reset(*flags), self.offsets(*wanted))
                self.assertEqual(self.kafka_reset(CONSUMER_TOOL, "--all-topics", *flags), self.offsets(*wanted))
        self.assertEqual(self.stored(), self.offsets(8, 5, 0))

    def test_members_of_each_protocol_read_on_from_the_new_offsets(self):
        for protocol in ("classic", "consumer", "share"):
            with self.subTest(protocol):
                self.group = f"{protocol}-{uuid.uuid4()}"
                self.reset("--to-offset", "8", "--topic", self.topic, "--create", protocol, "--execute")
                self.expect_records(protocol, 4)
                self.reset("--to-offset", "10", "--execute")
                self.reset("--by-duration", "3h", "--topic", f"{self.topic}:1", "--execute")
                self.assertEqual(self.stored(), self.offsets(10, 7, 0))
                self.expect_records(protocol, 3)

    def expect_records(self, protocol, count):
        member = self.host.consumer(self.group, [self.topic], protocol)
        wait_for("the records", lambda: member.received >= count)
        refused = self.host.command("group", "reset-offsets", self.group, "--to-earliest", "--execute")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("it has 1 member (", refused.stderr)
        member.close()
        self.assertEqual(member.received, count)
        wait_for("an empty group", lambda: self.muster("group", "describe", self.group)["state"] == "Empty")

    def test_a_streams_group_is_reset_on_its_source_topics_only(self):
        self.group = GROUPS["streams"]
        with Workloads(self.host.bootstrap, "streams"):
            wait_for("the offsets of all tasks", lambda: sum(each is not None for each in self.stored().values()) == 8)
        wait_for("an empty group", lambda: self.muster("group", "describe", self.group)["state"] == "Empty", 90)
        before, sources = self.stored(), {("clicks", partition): 0 for partition in range(4)}
        self.assertEqual(
            self.kafka_reset("streams.StreamsGroupCommand", "--all-input-topics", "--to-earliest"), sources
        )
        self.assertEqual(self.reset("--to-earliest", "--execute"), sources)
        self.assertEqual(self.stored(), before | sources)

    def test_the_local_socket_reaches_every_leader(self):
        self.host.commit(self.group, self.topic, {0: 8, 1: 5, 2: 0})
        subprocess.run(
            [
                MUSTER,
                "group",
                "reset-offsets",
                self.group,
                "--to-datetime",
                time_of(6),
                "--execute",
                "--data-dir",
                self.host.data_dir,
            ],
            check=True,
            stdout=subprocess.DEVNULL,
        )
        self.assertEqual(self.stored(), self.offsets(6, 6, 0))

    def test_added_partitions_can_be_reset(self):
        self.assertEqual(self.muster("topic", "add-partitions", self.topic, "--total", "5")["added"], 2)
        self.await_partitions(5)
        self.assertEqual(
            self.reset("--to-latest", "--topic", self.topic, "--create", "consumer"), self.offsets(10, 10, 0, 0, 0)
        )


if __name__ == "__main__":
    exit_without_java()
    unittest.main(argv=sys.argv[:1])
