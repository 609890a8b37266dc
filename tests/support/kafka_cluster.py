"""A real Kafka cluster on loopback, and the faults of one of its brokers."""

import os
import signal
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager

from support.host import CHECKOUT, Settings
from support.kafka_wire import Connection, Message


class KafkaCluster:
    """Takes 30 ports from `port`, and ends with `cleanup`. A fault lasts for its `with` block."""

    def __init__(self, cleanup: ExitStack, port: int, brokers: int, settings: Settings, version: str = "4.4.0") -> None:
        self.nodes = range(1, brokers + 1)
        self.addresses = [f"127.0.0.1:{port + node - 1}" for node in self.nodes]
        self._port = port
        cleanup.callback(self._run, "remove", port)
        self._run("start", version, brokers, port, *(f"{name}={value}" for name, value in settings.items()))

    @staticmethod
    def _run(*words: object) -> bytes:
        return subprocess.check_output([CHECKOUT / "tests/peers/kafka/cluster.sh", *map(str, words)])

    def pid(self, node: int) -> int:
        return int(self._run("pid", self._port, node))

    def _call(self, api: str, request: Message) -> Message:
        with closing(Connection(self.addresses[0])) as admin:
            response = admin.negotiate().call(api, request)
        assert not response.get("ErrorCode"), response
        return response

    def rotate_replicas(self, topic: str) -> None:
        """Gives each partition another preferred leader."""
        partitions = [
            {"PartitionIndex": one["PartitionIndex"], "Replicas": one["ReplicaNodes"][1:] + one["ReplicaNodes"][:1]}
            for one in self._call("Metadata", {"Topics": [{"Name": topic}]})["Topics"][0]["Partitions"]
        ]
        self._call("AlterPartitionReassignments", {"Topics": [{"Name": topic, "Partitions": partitions}]})

    def elect_preferred_leaders(self) -> None:
        self._call("ElectLeaders", {"TopicPartitions": None})

    @contextmanager
    def frozen(self, node: int) -> Iterator[None]:
        """Its connections stay open, and new ones are accepted."""
        pid = self.pid(node)
        os.kill(pid, signal.SIGSTOP)
        yield
        os.kill(pid, signal.SIGCONT)

    @contextmanager
    def killed(self, node: int) -> Iterator[None]:
        self._run("kill", self._port, node)
        yield
        self._run("restart", self._port, node)

    @contextmanager
    def restarted(self, node: int) -> Iterator[None]:
        os.kill(self.pid(node), signal.SIGTERM)
        yield
        self._run("restart", self._port, node)
