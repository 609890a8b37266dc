"""Transactions of librdkafka, which adds partitions explicitly whatever the server's transaction version is.

The arguments are the addresses that scenarios.sh describes.
"""

import sys
import unittest
import uuid

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from support.wait import wait_for

PATIENCE = 30
VERSION_2, VERSION_1, WITHOUT_PLUGIN = sys.argv[1:]


def connect(address: str, name: str) -> Producer:
    producer = Producer({"bootstrap.servers": address, "transactional.id": name})
    # Otherwise the client looks for its coordinator before it has a connection, and waits 500 ms.
    producer.list_topics(timeout=PATIENCE)
    producer.init_transactions(PATIENCE)
    return producer


class OnVersion2(unittest.TestCase):
    address = VERSION_2

    def setUp(self) -> None:
        self.name = uuid.uuid4().hex
        admin = AdminClient({"bootstrap.servers": self.address})
        admin.create_topics([NewTopic(self.name, 1)])[self.name].result(PATIENCE)
        self.producer = connect(self.address, self.name)
        self.consumer = Consumer(
            {
                "bootstrap.servers": self.address,
                "group.id": self.name,
                "enable.auto.commit": False,
                "isolation.level": "read_committed",
                "fetch.wait.max.ms": 50,
            }
        )
        self.addCleanup(self.consumer.close)

    def begin(self, producer: Producer, value: str, offset: int) -> None:
        producer.begin_transaction()
        producer.produce(self.name, value)
        self.assertEqual(producer.flush(PATIENCE), 0)
        offsets = [TopicPartition(self.name, 0, offset)]
        producer.send_offsets_to_transaction(offsets, self.consumer.consumer_group_metadata(), PATIENCE)

    def committed(self) -> int:
        return self.consumer.committed([TopicPartition(self.name, 0)], PATIENCE)[0].offset

    def read_until(self, last: str) -> list[str]:
        self.consumer.assign([TopicPartition(self.name, 0, 0)])
        values: list[str] = []

        def read() -> list[str]:
            if (message := self.consumer.poll(0.1)) is not None:
                self.assertIsNone(message.error())
                values.append(message.value().decode())
            return values

        return wait_for(f"the record {last}", read, PATIENCE, until=lambda seen: last in seen, pause=0)

    def test_only_committed_records_and_offsets_count(self) -> None:
        self.begin(self.producer, "first", 1)
        self.producer.commit_transaction(PATIENCE)
        self.begin(self.producer, "aborted", 2)
        self.producer.abort_transaction(PATIENCE)
        self.assertEqual(self.committed(), 1)
        self.begin(self.producer, "last", 3)
        self.producer.commit_transaction(PATIENCE)
        self.assertEqual(self.committed(), 3)
        self.assertEqual(self.read_until("last"), ["first", "last"])

    def test_a_second_producer_fences_the_first_and_aborts_its_transaction(self) -> None:
        self.begin(self.producer, "fenced", 1)
        replacement = connect(self.address, self.name)
        with self.assertRaises(KafkaException) as refusal:
            self.producer.commit_transaction(PATIENCE)
        self.assertEqual(refusal.exception.args[0].code(), KafkaError._FENCED)
        self.assertLess(self.committed(), 0)
        self.begin(replacement, "kept", 2)
        replacement.commit_transaction(PATIENCE)
        self.assertEqual(self.read_until("kept"), ["kept"])


class OnVersion1(OnVersion2):
    address = VERSION_1


class WithoutPlugin(unittest.TestCase):
    def test_the_producer_gets_a_fatal_error_instead_of_a_timeout(self) -> None:
        with self.assertRaises(KafkaException) as refusal:
            connect(WITHOUT_PLUGIN, "refused")
        self.assertTrue(refusal.exception.args[0].fatal(), refusal.exception)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
