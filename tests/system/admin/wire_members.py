"""Group members that heartbeat only when a test says so, and can thus stop at any step of a rebalance."""

from typing import Any

from support.host import Host
from support.kafka_wire import Connection, Message


def checked(response: Message) -> Message:
    assert response["ErrorCode"] == 0, response
    return response


def join_consumer_group(connection: Connection, group: str | bytes, member: str, topic: str) -> Message:
    return checked(
        connection.call(
            "ConsumerGroupHeartbeat",
            {
                "GroupId": group,
                "MemberId": member,
                "RebalanceTimeoutMs": 300_000,
                "SubscribedTopicNames": [topic],
                "TopicPartitions": [],
            },
        )
    )


class StreamsMember:
    """It takes every task that it is given, and gives up at once what it is told to."""

    ROLES = ("ActiveTasks", "StandbyTasks", "WarmupTasks")

    def __init__(
        self, connection: Connection, group: str, member: str, subtopologies: list[Message], **fields: Any
    ) -> None:
        self._connection = connection
        self._state: Message = {"GroupId": group, "MemberId": member, **{role: [] for role in self.ROLES}}
        self.heartbeat(
            RebalanceTimeoutMs=300_000,
            ProcessId=f"process-{member}",
            Topology={"Subtopologies": subtopologies},
            **fields,
        )

    def heartbeat(self, **fields: Any) -> None:
        response = checked(self._connection.call("StreamsGroupHeartbeat", self._state | fields))
        self._state |= {name: response[name] for name in ("MemberEpoch", *self.ROLES) if response[name] is not None}

    def report_restoration(self, subtopology: str, tasks: int, reached: int, end: int) -> None:
        """Heartbeats with the same progress for each task."""

        def offsets(offset: int) -> list[Message]:
            return [{"SubtopologyId": subtopology, "Partition": task, "Offset": offset} for task in range(tasks)]

        self.heartbeat(TaskOffsets=offsets(reached), TaskEndOffsets=offsets(end))

    def report_caught_up(self, end: int) -> None:
        """Heartbeats with the state of the tasks that it has, in any role, at the end of their changelogs."""
        offsets = [
            {"SubtopologyId": tasks["SubtopologyId"], "Partition": task, "Offset": end}
            for role in self.ROLES
            for tasks in self._state[role]
            for task in tasks["Partitions"]
        ]
        self.heartbeat(TaskOffsets=offsets, TaskEndOffsets=offsets)


def join_streams_group(host: Host, group: str, member: str, subtopology: str, topic: str) -> None:
    """Joins with one heartbeat, which can carry names that Kafka Streams would never send."""
    connection = host.connect()
    connection.client_id = member.encode()
    StreamsMember(connection, group, member, [{"SubtopologyId": subtopology, "SourceTopics": [topic]}])
