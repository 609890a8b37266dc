"""kafka_export_test.py VERSION PORT: `muster group export` at each of three brokers of a plain Kafka cluster."""

import json
import subprocess
import sys
import unittest
from contextlib import ExitStack, closing

from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from support.host import MUSTER
from support.kafka_cluster import KafkaCluster
from support.kafka_wire import Connection
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Member
from system.admin.previewed_groups import repeating, traffic
from system.admin.wire_members import StreamsMember

VERSION, PORT = sys.argv[1:]
ASSIGNORS = {"classic": "lag-aware"}
if VERSION.startswith("4"):
    ASSIGNORS |= {"consumer": "uniform", "share": "simple", "streams": "sticky"}


def muster(*words, stdin=None):
    return subprocess.run([MUSTER, *words], input=stdin, capture_output=True, text=True, timeout=TIMEOUT_S, check=False)


class PlainKafka(unittest.TestCase):
    def start_group(self, kind, server):
        wait_for(
            "a coordinator",
            lambda: muster("group", "export", kind, "--server", server).stderr,
            until=lambda said: "there is no group" in said,
        )
        config = {"bootstrap.servers": server, "group.id": kind, "client.rack": "r1"}
        if kind != "share":
            with closing(Consumer(config)) as consumer:
                consumer.commit(
                    offsets=[TopicPartition("orders", number, 0) for number in range(3)], asynchronous=False
                )
            config |= {"group.protocol": kind, "enable.auto.commit": False}
        if kind != "streams":
            self.enterContext(closing(Member(config, ["orders"], share=kind == "share")))
            return
        with closing(Connection(server)) as connection:
            found = connection.call("FindCoordinator", {"Key": kind}, 3)
        connection = self.enterContext(closing(Connection(f"{found['Host']}:{found['Port']}"))).negotiate()
        self.enterContext(
            repeating(
                StreamsMember(connection, kind, "m", [{"SubtopologyId": "0", "SourceTopics": ["orders"]}]).heartbeat, 1
            )
        )

    def check_export(self, kind, server):
        done = muster("group", "export", kind, "--server", server, "--sample-ms", "2000")
        self.assertEqual(done.returncode, 0, done.stderr)
        [topic] = json.loads(done.stdout)["subtopologies" if kind == "streams" else "topics"].values()
        self.assertEqual([rate > 0 for rate in topic["produce_rates"]], [True] * 3)
        if kind != "streams":
            self.assertEqual(topic["leader_racks"], ["r2", "r3", "r1"])
        tried = muster("assign", "--assignor", ASSIGNORS[kind], "--input", "-", "--json", stdin=done.stdout)
        busiest = json.loads(tried.stdout)["assignors"][0]["groups"][0]["runs"][0]["busiest"]
        self.assertAlmostEqual(busiest["rate"]["before"], sum(topic["produce_rates"]))
        lag = sum(
            max(end - done, 0) for end, done in zip(topic["end_offsets"], topic["committed_offsets"], strict=True)
        )
        self.assertEqual(busiest["lag"], {"before": lag, "after": lag, "partial": False})

    def test_every_broker_exports_every_type_with_its_loads(self):
        servers = KafkaCluster(
            self.enterContext(ExitStack()),
            int(PORT),
            3,
            {"offsets.topic.num.partitions": 3, "share.coordinator.state.topic.num.partitions": 1},
            VERSION,
        ).addresses
        admin = AdminClient({"bootstrap.servers": servers[0]})
        # Each broker leads one partition, follows one and lacks one.
        admin.create_topics([NewTopic("orders", 3, replica_assignment=[[2, 3], [3, 1], [1, 2]])])["orders"].result(
            TIMEOUT_S
        )
        for kind in ASSIGNORS:
            self.start_group(kind, servers[0])
        self.enterContext(traffic(servers[0], "orders", range(3)))
        for kind in ASSIGNORS:
            wait_for(
                f"the {kind} group",
                lambda kind=kind: muster("group", "offsets", kind, "--server", servers[0], "--json"),
                until=lambda done: (
                    done.returncode == 0
                    and sum(
                        None not in (row["member"], row["committed"])
                        for row in json.loads(done.stdout)["offsets"] or []
                    )
                    == 3
                ),
            )
            for server in servers:
                with self.subTest(kind=kind, server=server):
                    self.check_export(kind, server)
        for server in servers:
            self.assertIn("there is no group 'nobody'", muster("group", "export", "nobody", "--server", server).stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
