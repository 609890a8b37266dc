"""`spread` follows the leaders of three brokers, each of which has a replica of every partition. Broker N is in the rack rN."""

import itertools
import os
import subprocess
import tempfile
import unittest
from contextlib import closing
from pathlib import Path

from confluent_kafka import Consumer, ElectionType, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from support.host import CHECKOUT, MUSTER, Host
from support.wait import wait_for

REPLICAS = [list(order) for order in itertools.permutations((1, 2, 3))] * 4


class LeaderRacks(unittest.TestCase):
    def setUp(self):
        self.admin = AdminClient({"bootstrap.servers": os.environ["KAFKA_UPSTREAM"]})
        self.admin.create_topics([NewTopic("t", len(REPLICAS), replica_assignment=REPLICAS)])["t"].result(60)
        subprocess.run(
            [CHECKOUT / "tests/peers/kafka/cluster.sh", "restart", os.environ["KAFKA_BASE"], "1"], check=True
        )
        wait_for(
            "broker 1 to follow", lambda: all(p.leader > 1 and len(p.isrs) == 3 for p in self.partitions().values())
        )
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        settings = {"group.consumer.assignors": "spread", "group.consumer.assignor.period.ms": 0}
        self.host = self.enterContext(Host(work, settings, ["--upstream", os.environ["KAFKA_UPSTREAM"]]).start())
        self.host.await_ready()
        self.group("config", "--set", "consumer.assignor.spread.leader.rack=true")
        self.members = [(broker, self.member(broker)) for broker in (1, 2, 3) * 2]

    def member(self, broker):
        consumer = Consumer(
            {
                "bootstrap.servers": self.host.bootstrap,
                "group.id": "g",
                "group.protocol": "consumer",
                "client.rack": f"r{broker}",
            }
        )
        consumer.subscribe(["t"])
        return self.enterContext(closing(consumer))

    def partitions(self):
        return self.admin.list_topics("t", 60).topics["t"].partitions

    def group(self, verb, *words):
        return subprocess.check_output([MUSTER, "group", verb, "g", "--server", self.host.bootstrap, *words], text=True)

    def local_reads(self):
        """Returns the number of partitions that are read in their leader's rack, or None unless each member has four."""
        for _, consumer in self.members:
            consumer.poll(0.02)
        if any(len(consumer.assignment()) != 4 for _, consumer in self.members):
            return None
        partitions = self.partitions()
        return sum(
            partitions[p.partition].leader == broker for broker, consumer in self.members for p in consumer.assignment()
        )

    def test_a_change_of_leaders_starts_no_rebalance_but_is_followed(self):
        wait_for("the members of two racks to read locally", self.local_reads, until=lambda count: count == 16)
        self.admin.elect_leaders(ElectionType.PREFERRED, [TopicPartition("t", p) for p in range(len(REPLICAS))]).result(
            60
        )
        wait_for(
            "a preview to see the new leaders",
            lambda: self.group("rebalance", "--dry-run"),
            until=lambda text: "moves 0" not in " ".join(text.split()),
        )
        self.assertNotIn("metadata", self.group("history"))
        self.assertLess(self.local_reads(), len(REPLICAS))

        self.group("config", "--set", "consumer.assignor.period.ms=200")
        wait_for("all members to read locally", self.local_reads, until=lambda count: count == len(REPLICAS))
        self.assertIn("metadata", self.group("history"))


if __name__ == "__main__":
    unittest.main()
