"""Commands whose first broker is a follower that lags. KAFKA_UPSTREAM has three brokers."""
import json
import os
import unittest

from confluent_kafka.admin import NewTopic

from system.admin.admin_host import Host


def ask(host, *words):
    done = host.command("group", *words, "--json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


class Followers(unittest.TestCase):
    def test_skip_and_describe_find_a_record_that_only_the_leader_serves(self):
        host = self.enterContext(Host({}, arguments=["--upstream", os.environ["KAFKA_UPSTREAM"]]))
        topic, one_each = f"followers-{os.getpid()}", dict.fromkeys(range(3), 1)
        host.admin_client().create_topics([NewTopic(topic, 3, 3)])[topic].result()
        host.produce(topic, one_each)
        host.commit(topic, topic, one_each)
        for partition in range(3):  # Each has another leader.
            host.produce(topic, {partition: 1})
            with self.subTest("skip", partition=partition):
                self.assertEqual(ask(host, "skip", topic, "--topic", f"{topic}:{partition}", "--dry-run")["offset"], 1)
            with self.subTest("describe", partition=partition):
                self.assertGreater(ask(host, "describe", topic)["offsets"][partition]["lag_seconds"], 0)


if __name__ == "__main__":
    unittest.main()
