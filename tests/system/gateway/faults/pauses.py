"""Groups commit directly, through a gateway and through two hosts, while one of three brokers fails. Start it with pauses.sh."""

import itertools
import os
import shutil
import signal
import sys
import tempfile
import threading
import time
from contextlib import ExitStack, closing, suppress
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, TopicPartition  # type: ignore[import-not-found]
from support.host import Host
from support.kafka_cluster import KafkaCluster
from support.kafka_wire import Connection, Message
from support.wait import wait_for

FAULTS = {"frozen": KafkaCluster.frozen, "killed": KafkaCluster.killed, "restarted": KafkaCluster.restarted}
ALLOWED_S = 4
FAULT_S = 30  # Well beyond the time that Kafka needs to drop a broker.
TOPIC = "orders"


class Group:
    """One member, which commits three times a second."""

    def __init__(self, cleanup: ExitStack, bootstrap: str, name: str, protocol: str) -> None:
        self.name = name
        self.commits = [0.0]
        self._ending = threading.Event()
        consumer = Consumer(
            {
                "bootstrap.servers": bootstrap,
                "group.id": name,
                "group.protocol": protocol,
                "enable.auto.commit": False,
                "log_level": 0,
            }
        )
        threading.Thread(target=self._commit, args=[consumer], daemon=True).start()
        cleanup.callback(self._ending.set)

    def _commit(self, consumer: Consumer) -> None:
        consumer.subscribe([TOPIC])
        while not self._ending.wait(0.3):
            consumer.poll(0)
            with suppress(KafkaException):
                if consumer.assignment():
                    consumer.commit(offsets=[TopicPartition(TOPIC, 0, 0)], asynchronous=False)
                    self.commits.append(time.monotonic())

    def longest_pause(self, since: float) -> float:
        return max(end - max(start, since) for start, end in itertools.pairwise(self.commits))


class Comparison:
    def __init__(self, cleanup: ExitStack, work: Path, port: int) -> None:
        self._kafka = KafkaCluster(cleanup, port, 3, {"offsets.topic.num.partitions": 3})
        direct = ",".join(self._kafka.addresses)
        self._call(
            "CreateTopics",
            {"Topics": [{"Name": TOPIC, "NumPartitions": 3, "ReplicationFactor": 3}], "timeoutMs": 30000},
            7,
        )
        # The first fault hits the active controller too, whose successor needs longest to drop the broker.
        quorum = self._call("DescribeQuorum", {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{}]}]}, 1)
        controller, names = (
            quorum["Topics"][0]["Partitions"][0]["LeaderId"],
            (f"pauses{number}" for number in itertools.count()),
        )
        self._deployment = wait_for(
            "a group on the controller",
            lambda: next(names),
            until=lambda name: self._coordinator(f"__muster_{name}") == controller,
        )
        shared = {"cluster.name": self._deployment, "peer.bind": "127.0.0.1:0"}
        hosts = []
        for name, settings in ("gateway", {}), ("host1", shared), ("host2", shared):
            hosts.append(
                Host(work, {"offsets.topic.num.partitions": 6, **settings}, ["--upstream", direct], name=name).start()
            )
            cleanup.callback(hosts[-1].kill)
            hosts[-1].await_ready()
        self._groups = {
            path: [
                Group(cleanup, bootstrap, f"{path}-{protocol}-{number}", protocol)
                for protocol in ("classic", "consumer")
                for number in range(6)
            ]
            for path, bootstrap in (("direct", direct), ("gateway", hosts[0].bootstrap), ("hosts", hosts[1].bootstrap))
        }
        self._await_commits()

    def _call(self, api: str, request: Message, version: int) -> Message:
        with closing(Connection(self._kafka.addresses[0])) as connection:
            return connection.call(api, request, version)

    def _coordinator(self, group: str) -> int:
        return int(self._call("FindCoordinator", {"Key": group}, 3)["NodeId"])

    def _topics(self) -> list[Message]:
        return list(self._call("Metadata", {"Topics": None}, 12)["Topics"])

    def _is_restored(self) -> bool:
        self._call("ElectLeaders", {"TopicPartitions": None, "TimeoutMs": 10000}, 2)
        return all(
            one["LeaderId"] == one["ReplicaNodes"][0] and len(one["IsrNodes"]) == 3
            for topic in self._topics()
            for one in topic["Partitions"]
        )

    def _await_commits(self) -> None:
        wanted = {group: len(group.commits) + 10 for groups in self._groups.values() for group in groups}
        wait_for(
            "commits of all groups",
            lambda: [group.name for group, count in wanted.items() if len(group.commits) < count],
            120,
            until=lambda late: not late,
        )

    def passes(self, fault: str) -> bool:
        """The broker coordinates the hosts' own group, which has the name of the state topic, and leads a third of that topic."""
        node = self._coordinator(next(topic["Name"] for topic in self._topics() if self._deployment in topic["Name"]))
        hit = {group for groups in self._groups.values() for group in groups if self._coordinator(group.name) == node}
        began = time.monotonic()
        with FAULTS[fault](self._kafka, node):
            time.sleep(FAULT_S)
        wait_for("the broker to lead its partitions again", self._is_restored, 120, pause=1)
        self._await_commits()
        passed = True
        for is_hit in False, True:
            pauses = {
                path: sorted(group.longest_pause(began) for group in groups if (group in hit) == is_hit)
                for path, groups in self._groups.items()
            }
            # A direct client may itself wait for a frozen broker to return.
            holds = max(pauses["gateway"] + pauses["hosts"]) < min(pauses["direct"][-1] + ALLOWED_S, FAULT_S)
            print(
                "PASS" if holds else "FAIL",
                "the coordinator" if is_hit else "another broker",
                f"is {fault}:",
                ", ".join(f"{path} {some[0]:.1f} to {some[-1]:.1f} s" for path, some in pauses.items()),
                flush=True,
            )
            passed &= holds
        return passed


def main(port: str, *faults: str) -> int:
    if unknown := set(faults) - FAULTS.keys():
        sys.exit(f"no such fault: {', '.join(unknown)}; there are {', '.join(FAULTS)}")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    work = Path(tempfile.mkdtemp(prefix="muster-pauses-"))
    print("a failure leaves the hosts' logs in", work, flush=True)
    with ExitStack() as cleanup:
        comparison = Comparison(cleanup, work, int(port))
        failed = [fault for fault in faults or FAULTS if not comparison.passes(fault)]
    if not failed:
        shutil.rmtree(work)
    return 1 if failed else 0


if __name__ == "__main__":
    os._exit(main(*sys.argv[1:]))  # Consumers would wait for the brokers, which are gone.
