"""What a share group gets of a partition with transactions. The argument is the host's address."""

import sys
import unittest
import uuid

from confluent_kafka import Producer, ShareConsumer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType
from support.wait import wait_for

PATIENCE = 30
ADDRESS = sys.argv[1]


class ShareGroups(unittest.TestCase):
    def setUp(self) -> None:
        self.topic = uuid.uuid4().hex
        self.admin = AdminClient({"bootstrap.servers": ADDRESS})
        self.admin.create_topics([NewTopic(self.topic, 1)])[self.topic].result(PATIENCE)

    def begin(self, value: str) -> Producer:
        """Returns a new producer with an open transaction that has this record."""
        producer = Producer({"bootstrap.servers": ADDRESS, "transactional.id": self.topic + value})
        producer.list_topics(self.topic, timeout=PATIENCE)
        producer.init_transactions(PATIENCE)
        producer.begin_transaction()
        producer.produce(self.topic, value)
        self.assertEqual(producer.flush(PATIENCE), 0)
        return producer

    def join(self, isolation: str) -> ShareConsumer:
        group = self.topic + isolation
        values = {"share.auto.offset.reset": "earliest", "share.isolation.level": isolation}
        entries = [ConfigEntry(*value, incremental_operation=AlterConfigOpType.SET) for value in values.items()]
        resource = ConfigResource(ResourceType.GROUP, group, incremental_configs=entries)
        self.admin.incremental_alter_configs([resource])[resource].result(PATIENCE)
        consumer = ShareConsumer({"bootstrap.servers": ADDRESS, "group.id": group, "fetch.wait.max.ms": 100})
        self.addCleanup(consumer.close)
        consumer.subscribe([self.topic])
        return consumer

    def read_until(self, consumer: ShareConsumer, last: str) -> list[str]:
        values: list[str] = []

        def read() -> list[str]:
            for message in consumer.poll(0.05):
                self.assertIsNone(message.error())
                values.append(message.value().decode())
            return values

        return wait_for(f"the record {last}", read, PATIENCE, until=lambda seen: last in seen, pause=0)

    def test_read_committed_waits_for_an_open_transaction_and_skips_an_aborted_one(self) -> None:
        self.begin("first").commit_transaction(PATIENCE)
        oldest = self.begin("aborted")
        self.begin("last").commit_transaction(PATIENCE)
        committed = self.join("read_committed")
        everything = self.join("read_uncommitted")
        self.assertEqual(self.read_until(everything, "last"), ["first", "aborted", "last"])
        self.assertEqual(self.read_until(committed, "first"), ["first"])
        self.assertEqual(len(committed.poll(0.3)), 0)
        oldest.abort_transaction(PATIENCE)
        self.assertEqual(self.read_until(committed, "last"), ["last"])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
