"""Commands whose first broker is a follower that lags. KAFKA_UPSTREAM has three brokers."""
import json
import os
import subprocess
import unittest

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

from support.host import MUSTER
from support.wait import TIMEOUT_S
from system.admin.admin_host import Host


def ask(host, *words):
    return json.loads(subprocess.check_output([MUSTER, "group", *words, "--json", "--server", host.bootstrap], timeout=TIMEOUT_S))


class Followers(unittest.TestCase):
    def test_skip_and_describe_find_a_record_that_only_the_leader_serves(self):
        host = self.enterContext(Host({}, arguments=["--upstream", os.environ["KAFKA_UPSTREAM"]]))
        settings, topic = {"bootstrap.servers": host.bootstrap}, f"followers-{os.getpid()}"
        admin, producer, consumer = AdminClient(settings), Producer(settings), Consumer(settings | {"group.id": topic})
        self.addCleanup(consumer.close)
        admin.create_topics([NewTopic(topic, 3, 3)])[topic].result()
        for partition in range(3):  # Each has another leader.
            producer.produce(topic, b"old", partition=partition)
        self.assertEqual(producer.flush(TIMEOUT_S), 0)
        consumer.commit(offsets=[TopicPartition(topic, partition, 1) for partition in range(3)], asynchronous=False)
        for partition in range(3):
            producer.produce(topic, b"new", partition=partition)
            self.assertEqual(producer.flush(TIMEOUT_S), 0)
            with self.subTest("skip", partition=partition):
                self.assertEqual(ask(host, "skip", topic, "--topic", f"{topic}:{partition}", "--dry-run")["offset"], 1)
            with self.subTest("describe", partition=partition):
                self.assertGreater(ask(host, "describe", topic)["offsets"][partition]["lag_seconds"], 0)


if __name__ == "__main__":
    unittest.main()
