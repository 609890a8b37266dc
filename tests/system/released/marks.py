"""What write_marks.py and marks_test.py share."""

from collections.abc import Sequence
from pathlib import Path

from support.host import Host
from support.kafka_wire import Connection, Message

SETTINGS = {"offsets.topic.num.partitions": 1}


def quiet_host(work: Path, prefix: Sequence[str] = ()) -> Host:
    return Host(work, SETTINGS, name="QUIET", prefix=prefix)


def join_as_instance(connection: Connection, member: str) -> Message:
    """All members of the group "quiet" have the same instance id."""
    request = {
        "GroupId": "quiet",
        "MemberId": member,
        "InstanceId": "instance",
        "RebalanceTimeoutMs": 300_000,
        "SubscribedTopicNames": ["quiet", "busy"],
        "TopicPartitions": [],
    }
    return connection.call("ConsumerGroupHeartbeat", request)
