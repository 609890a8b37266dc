"""Java and librdkafka reach every broker through one port of HAProxy, and the assignor sees their own address.

The clients connect from 127.0.0.1, and HAProxy connects to the hosts from 127.0.0.9. run.sh provides the host names.
"""

import os
import re
import socket
import subprocess
import tempfile
import unittest
import uuid
from contextlib import closing
from pathlib import Path

from confluent_kafka import Consumer, Producer, ShareConsumer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType
from support.host import CHECKOUT, Host
from support.kafka_codes import NOT_LEADER_OR_FOLLOWER
from support.kafka_wire import Connection, trusting
from support.wait import wait_for

HERE = Path(__file__).resolve().parent
CLIENT, BALANCER = "127.0.0.1", "127.0.0.9"
LEADERS = [1, 2, 1, 2, 1, 2, 1]
# Only librdkafka, in this process, needs the preloaded resolver.
del os.environ["LD_PRELOAD"]


def haproxy_config(listening: socket.socket, hosts: list[Host], send_proxy: str) -> str:
    """The backend `checks` carries no traffic. It adds each kind of health check on the clients' port."""

    def servers(name: str, options: str) -> str:
        return "".join(
            f"  server {name}-{host.name} {host.bootstrap} source {BALANCER} check inter 200ms "
            f"{options.format(admin=host.admin.rpartition(':')[2])}\n"
            for host in hosts
        )

    return (
        "defaults\n  mode tcp\n  timeout connect 10s\n  timeout check 30s\n  timeout client 1h\n  timeout server 1h\n"
        f"listen muster\n  bind fd@{listening.fileno()}\n  balance roundrobin\n  option httpchk GET /readyz\n"
        + servers("ready", f"port {{admin}} {send_proxy}")
        + "backend checks\n"
        + servers("empty", "")
        + servers("header", send_proxy)
    )


class OnePort(unittest.TestCase):
    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.name = f"one-port-{uuid.uuid4().hex[:8]}"
        subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", self.work], check=True)
        self.listening = self.enterContext(socket.create_server((CLIENT, 0)))
        self.port = self.listening.getsockname()[1]
        self.bootstrap = f"bootstrap.muster.test:{self.port}"
        self.client = {
            "bootstrap.servers": self.bootstrap,
            "security.protocol": "SSL",
            "ssl.ca.location": str(self.work / "ca.pem"),
        }

    def start(self, *words: object, pass_fds: tuple[int, ...] = ()) -> subprocess.Popen[bytes]:
        process = self.enterContext(subprocess.Popen([str(word) for word in words], pass_fds=pass_fds))
        self.addCleanup(process.kill)
        return process

    def deploy(self, count: int, send_proxy: str) -> list[Host]:
        settings = {
            "listener.security": "SSL",
            "listener.certificate": "wildcard.pem",
            "listener.key": "wildcard.key",
            "listener.advertised": self.bootstrap,
            "listener.node_hosts": "b{node}.muster.test",
            "listener.proxy_protocol_from": BALANCER,
            "offsets.topic.num.partitions": 3,
            "group.consumer.assignors": "weighted",
            "group.consumer.assignor.weighted.weights": f"small=1,/{CLIENT}=3",
            **({"cluster.name": self.name, "peer.bind": "127.0.0.1:0"} if count > 1 else {}),
        }
        hosts = [
            self.enterContext(
                Host(self.work, settings, ["--upstream", os.environ["KAFKA_UPSTREAM"]], name=f"host{number}").start()
            )
            for number in range(count)
        ]
        for host in hosts:
            host.await_ready()
        config = self.work / "haproxy.cfg"
        config.write_text(haproxy_config(self.listening, hosts, send_proxy))
        self.start("haproxy", "-db", "-f", config, pass_fds=(self.listening.fileno(),))
        return hosts

    def produce(self, admin: AdminClient) -> None:
        topic = NewTopic(self.name, len(LEADERS), replica_assignment=[[leader] for leader in LEADERS])
        admin.create_topics([topic])[self.name].result(60)
        failures = []
        producer = Producer({**self.client, "enable.idempotence": True})
        for partition in range(len(LEADERS)):
            producer.produce(
                self.name, b"librdkafka", partition=partition, on_delivery=lambda why, _: failures.append(why)
            )
        producer.flush(60)
        self.assertEqual(failures, [None] * len(LEADERS))

    def consume_in_a_group(self, admin: AdminClient) -> None:
        java = self.start(
            CHECKOUT / "tests/peers/kafka/kafka.sh",
            "java",
            "-Xmx128m",
            f"-Djdk.net.hosts.file={HERE / 'hosts'}",
            HERE / "OnePortMember.java",
            self.bootstrap,
            self.work / "ca.pem",
            self.name,
        )
        settings = {
            **self.client,
            "group.id": self.name,
            "group.protocol": "consumer",
            "auto.offset.reset": "earliest",
            "auto.commit.interval.ms": 200,
        }
        consumers = [
            self.enterContext(closing(Consumer({**settings, "client.id": name}))) for name in ("librdkafka", "small")
        ]
        for consumer in consumers:
            consumer.subscribe([self.name])

        def poll() -> None:
            self.assertIsNone(java.poll())
            for consumer in consumers:
                self.assertEqual([record.error() for record in consumer.consume(100, 0.2) if record.error()], [])

        def members() -> dict[str, tuple[str, int]]:
            poll()
            if not any(consumer.assignment() for consumer in consumers):
                return {}
            group = admin.describe_consumer_groups([self.name])[self.name].result(60)
            return {
                member.client_id: (member.host, len(member.assignment.topic_partitions)) for member in group.members
            }

        # A member whose address the assignor does not see has the weight 1.
        wanted = {"java": (f"/{CLIENT}", 3), "librdkafka": (f"/{CLIENT}", 3), "small": (f"/{CLIENT}", 1)}
        wait_for("the weights of the clients' address", members, 180, until=lambda got: got == wanted)

        producer = Producer(self.client)
        partitions = [TopicPartition(self.name, partition) for partition in range(len(LEADERS))]
        for partition in partitions:
            producer.produce(self.name, b"assigned", partition=partition.partition)
        self.assertEqual(producer.flush(60), 0)

        def committed() -> set[int]:
            poll()
            return {partition.offset for partition in consumers[0].committed(partitions, 60)}

        wait_for("each member to commit the last records", committed, until=lambda offsets: offsets == {3})

    def consume_in_a_share_group(self, admin: AdminClient) -> None:
        group = f"{self.name}-share"
        earliest = ConfigEntry("share.auto.offset.reset", "earliest", incremental_operation=AlterConfigOpType.SET)
        resource = ConfigResource(ResourceType.GROUP, group, incremental_configs=[earliest])
        admin.incremental_alter_configs([resource])[resource].result(60)
        wanted = {
            (partition, value) for partition in range(len(LEADERS)) for value in (b"librdkafka", b"java", b"assigned")
        }
        seen = set()
        with ShareConsumer({**self.client, "group.id": group}) as consumer:
            consumer.subscribe([self.name])

            def poll() -> set[tuple[int, bytes]]:
                seen.update((record.partition(), record.value()) for record in consumer.poll(0.2))
                return seen

            wait_for("the records of both brokers", poll, until=lambda got: got == wanted)

    def offset_errors(self, node: int) -> list[int]:
        with closing(Connection(f"{CLIENT}:{self.port}")) as broker:
            broker.socket = trusting(self.work / "ca.pem").wrap_socket(
                broker.socket, server_hostname=f"b{node}.muster.test"
            )
            partitions = [{"PartitionIndex": partition, "Timestamp": -1} for partition in range(len(LEADERS))]
            response = broker.call(
                "ListOffsets", {"ReplicaId": -1, "Topics": [{"Name": self.name, "Partitions": partitions}]}, 1
            )
        errors = {
            partition["PartitionIndex"]: partition["ErrorCode"] for partition in response["Topics"][0]["Partitions"]
        }
        return [errors[partition] for partition in range(len(LEADERS))]

    def run_clients(self, hosts: list[Host]) -> None:
        admin = AdminClient(self.client)
        self.produce(admin)
        addresses = {node: (broker.host, broker.port) for node, broker in admin.list_topics(timeout=60).brokers.items()}
        self.assertEqual(addresses, {node: (f"b{node}.muster.test", self.port) for node in (1, 2)})
        for node in addresses:
            for _ in range(2 * len(hosts)):
                self.assertEqual(
                    self.offset_errors(node), [0 if leader == node else NOT_LEADER_OR_FOLLOWER for leader in LEADERS]
                )
        self.consume_in_a_group(admin)
        self.consume_in_a_share_group(admin)
        for host in hosts:
            self.assertEqual(re.findall(f".*(?:opened a port|PROXY header|SNI|client=/{BALANCER}).*", host.log()), [])
            self.assertRegex(host.http("GET", "/metrics").text, r"\nmuster_requests_total [1-9]")

    def test_one_host_with_headers_of_version_1(self) -> None:
        self.run_clients(self.deploy(1, "send-proxy"))

    def test_three_hosts_with_headers_of_version_2(self) -> None:
        self.run_clients(self.deploy(3, "send-proxy-v2"))


if __name__ == "__main__":
    unittest.main()
