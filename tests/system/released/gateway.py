"""A deployment with its state in a topic, whose upstream is a Muster with the embedded broker.

write_gateway.py makes a release fill it, and gateway_test.py reads the result.
"""

import json
import subprocess
from pathlib import Path
from typing import Any

from support.host import MUSTER, Host
from support.kafka_wire import Connection
from support.record_batch import batch
from support.wait import TIMEOUT_S, wait_for
from system.admin.wire_members import checked

STATE_TOPIC = "__muster_released"
ACCEPT, RELEASE = 1, 2
# With this subscription, the members take their shard's log past the size at which compression starts.
TOPICS = ["jobs", *(f"absent-{number:0200}" for number in range(1_000))]
MEMBERS = [f"member-{number}" for number in range(8)]
SETTINGS = {
    "offsets.topic.num.partitions": 1,
    "cluster.name": "released",
    "peer.bind": "127.0.0.1:0",
    "upstream.groups": "in-*",
}


def upstream_host(work: Path) -> Host:
    return Host(work, {"offsets.topic.num.partitions": 1}, name="UPSTREAM")


def gateway_host(upstream: Host, name: str = "GATEWAY") -> Host:
    return Host(upstream.work, SETTINGS, ["--upstream", upstream.bootstrap], name=name)


def group(host: Host, *words: str) -> Any:
    return json.loads(
        subprocess.check_output([MUSTER, "group", *words, "--json", "--server", host.bootstrap], timeout=TIMEOUT_S)
    )


def create_topic(connection: Connection, name: str, partitions: int) -> None:
    """Its records never expire."""
    configs = [{"Name": "retention.ms", "Value": "-1"}]
    topic = {"Name": name, "NumPartitions": partitions, "ReplicationFactor": 1, "Configs": configs}
    checked(connection.call("CreateTopics", {"Topics": [topic]})["Topics"][0])


def produce(connection: Connection, topic: str, partition: int, key: bytes = b"") -> None:
    data = [{"Name": topic, "PartitionData": [{"Index": partition, "Records": batch(key)}]}]
    response = connection.call("Produce", {"Acks": -1, "TimeoutMs": 5000, "TopicData": data}, 9)
    checked(response["Responses"][0]["PartitionResponses"][0])


class Worker:
    """A member of the share group "in-ordered", which reads the one partition of "jobs"."""

    def __init__(self, host: Host, name: str) -> None:
        self._connection, self._session_epoch = host.connect(), 0
        self._member = {"GroupId": "in-ordered", "MemberId": name}
        join = self._member | {"SubscribedTopicNames": ["jobs"]}
        joined = wait_for(
            "the share assignment",
            lambda: self._connection.call("ShareGroupHeartbeat", join),
            until=lambda got: got["Assignment"] and got["Assignment"]["TopicPartitions"],
        )
        self._topic_id = joined["Assignment"]["TopicPartitions"][0]["TopicId"]

    def _call(self, api: str, fields: dict[str, Any], partition: dict[str, Any]) -> list[Any]:
        response = checked(
            self._connection.call(
                api,
                self._member
                | fields
                | {
                    "ShareSessionEpoch": self._session_epoch,
                    "Topics": [{"TopicId": self._topic_id, "Partitions": [partition]}],
                },
                1,
            )
        )
        self._session_epoch += 1
        return [checked(each) for topic in response["Responses"] for each in topic["Partitions"]]

    def acquire(self) -> dict[int, int]:
        """Waits for records, and returns the delivery count of each offset."""
        fetch = {"MaxWaitMs": 1000, "MinBytes": 1, "MaxBytes": 1 << 20, "MaxRecords": 100, "BatchSize": 100}
        return wait_for(
            "records",
            lambda: {
                offset: run["DeliveryCount"]
                for each in self._call("ShareFetch", fetch, {})
                for run in each["AcquiredRecords"]
                for offset in range(run["FirstOffset"], run["LastOffset"] + 1)
            },
        )

    def acknowledge(self, kinds: dict[int, int]) -> None:
        self._call(
            "ShareAcknowledge",
            {},
            {
                "AcknowledgementBatches": [
                    {"FirstOffset": offset, "LastOffset": offset, "AcknowledgeTypes": [kind]}
                    for offset, kind in kinds.items()
                ]
            },
        )

    def leave(self) -> None:
        checked(self._connection.call("ShareGroupHeartbeat", self._member | {"MemberEpoch": -1}))
