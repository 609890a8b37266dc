"""Commands whose first broker is a follower that lags. KAFKA_UPSTREAM has three brokers."""

import json
import os
import unittest
import uuid

from confluent_kafka.admin import NewTopic

from support.wait import TIMEOUT_S
from system.admin.admin_host import Host


def ask(host, *words):
    done = host.command("group", *words, "--json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


class Followers(unittest.TestCase):
    def setUp(self):
        host = self.enterContext(Host({}, arguments=["--upstream", os.environ["KAFKA_UPSTREAM"]]))
        topic, one_each = f"followers-{uuid.uuid4()}", dict.fromkeys(range(3), 1)
        host.admin_client().create_topics([NewTopic(topic, 3, 3)])[topic].result()
        host.produce(topic, one_each)
        host.commit(topic, topic, one_each)
        self.host, self.topic = host, topic

    def test_skip_and_describe_find_a_record_that_only_the_leader_serves(self):
        host, topic = self.host, self.topic
        for partition in range(3):  # Each has another leader.
            host.produce(topic, {partition: 1})
            with self.subTest("skip", partition=partition):
                self.assertEqual(ask(host, "skip", topic, "--topic", f"{topic}:{partition}", "--dry-run")["offset"], 1)
            with self.subTest("describe", partition=partition):
                self.assertGreater(ask(host, "describe", topic)["offsets"][partition]["lag_seconds"], 0)

    def test_through_a_tunnel_to_one_broker_skip_believes_it_only_where_it_leads(self):
        host, topic = self.host, self.topic
        host.stop()
        host.words += ["--set", "listener.advertised=127.0.0.2:0"]  # The host does not listen there.
        host.start().await_ready()
        metadata = host.admin_client().list_topics(topic, TIMEOUT_S)
        host.bootstrap = f"127.0.0.1:{metadata.brokers[1].port}"
        for index, partition in metadata.topics[topic].partitions.items():
            with self.subTest(leader=partition.leader):
                refusal = host.command("group", "skip", topic, "--topic", f"{topic}:{index}", "--dry-run").stderr
                self.assertIn(
                    "no unread record" if partition.leader == 1 else "its leader: BROKER_NOT_AVAILABLE", refusal
                )


if __name__ == "__main__":
    unittest.main()
