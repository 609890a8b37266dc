"""A member of a consumer, classic, share and streams group, for move.sh: members_test.py UPSTREAM PORT NAME.

For each line of input it writes ten records, checks that every member goes on where it was, and prints "ok".
"""

import sys
from collections.abc import Callable
from typing import Any

from confluent_kafka import Consumer, KafkaException, Producer, ShareConsumer
from confluent_kafka.admin import AdminClient, NewTopic
from support.kafka_wire import Connection, Message
from support.wait import wait_for

UPSTREAM, PORT, NAME = sys.argv[1], int(sys.argv[2]), sys.argv[3]
MUSTER = {"bootstrap.servers": f"127.0.0.1:{PORT}", "log_level": 0, "reconnect.backoff.max.ms": 500}
# Well below the 5 minutes after which a placeholder of another name would time out.
PATIENCE_S = 90


class OffsetReader:
    def __init__(self, protocol: str) -> None:
        self.protocol = protocol
        self.events: list[str] = []
        settings = {
            "group.id": f"{NAME}-{protocol}",
            "group.protocol": protocol,
            "enable.auto.commit": False,
            "auto.offset.reset": "earliest",
        }
        if protocol == "classic":
            settings["session.timeout.ms"] = 240_000
        self.consumer = Consumer(MUSTER | settings)
        self.consumer.subscribe(
            [NAME], on_assign=self.on("assign"), on_revoke=self.on("revoke"), on_lost=self.on("lost")
        )

    def on(self, event: str) -> Callable[[Any, list[Any]], None]:
        return lambda _, partitions: self.events.extend(event for _ in partitions)

    def expect(self, offsets: list[int]) -> None:
        messages: list[Any] = []

        def has_all() -> bool:
            messages.extend(message for message in self.consumer.consume(10, 0.1) if not message.error())
            return len(messages) >= len(offsets)

        def commits() -> bool:
            try:
                return not self.consumer.commit(messages[-1], asynchronous=False)[0].error
            except KafkaException as failure:
                assert "COORD" in failure.args[0].name() or failure.args[0].name() == "_TRANSPORT", failure
                return False

        wait_for(f"the {self.protocol} member to read", has_all, PATIENCE_S)
        assert [message.offset() for message in messages] == offsets, self.protocol
        wait_for(f"the {self.protocol} member to commit", commits, PATIENCE_S)
        assert self.events == ["assign"], (self.protocol, self.events)


class ShareReader:
    def __init__(self) -> None:
        self.consumer = ShareConsumer(MUSTER | {"group.id": f"{NAME}-share"})
        self.consumer.subscribe([NAME])

    def expect(self, offsets: list[int]) -> None:
        """The group starts at the earliest record, so without its state it would deliver all of them again."""
        seen: list[int] = []

        def has_all() -> bool:
            seen.extend(message.offset() for message in self.consumer.poll(0.1) if not message.error())
            failures = self.consumer.commit_sync(30)
            assert not any(failures.values()), failures
            return len(seen) >= len(offsets)

        wait_for("the share member to read", has_all, PATIENCE_S)
        assert seen == offsets, seen


class StreamsMember:
    """Only heartbeats, because the Python client has no Kafka Streams."""

    def __init__(self) -> None:
        self.epoch = 0
        join = self.owning([]) | {
            "RebalanceTimeoutMs": 60_000,
            "ProcessId": "process",
            "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": [NAME]}]},
        }

        def has_task() -> bool:
            response = self.send(join if self.epoch == 0 else {})
            self.epoch = response["MemberEpoch"]
            return bool(response["ActiveTasks"])

        wait_for("the streams member's task", has_task, PATIENCE_S)

    def owning(self, tasks: list[Message]) -> Message:
        return {"ActiveTasks": tasks, "StandbyTasks": [], "WarmupTasks": []}

    def send(self, fields: Message) -> Message:
        request = {"GroupId": f"{NAME}-streams", "MemberId": "only", "MemberEpoch": self.epoch} | fields
        response = Connection(f"127.0.0.1:{PORT}").call("StreamsGroupHeartbeat", request, 0)
        assert response["ErrorCode"] == 0, response
        return response

    def expect(self, _: list[int]) -> None:
        assert self.send(self.owning([{"SubtopologyId": "0", "Partitions": [0]}]))["MemberEpoch"] == self.epoch


def main() -> None:
    admin = AdminClient(MUSTER)
    admin.create_topics([NewTopic(NAME, 1)])[NAME].result()
    producer = Producer({"bootstrap.servers": UPSTREAM, "enable.idempotence": True})
    members = [OffsetReader("consumer"), OffsetReader("classic"), ShareReader(), StreamsMember()]
    for turn, _ in enumerate(sys.stdin):
        offsets = list(range(10 * turn, 10 * turn + 10))
        for offset in offsets:
            producer.produce(NAME, str(offset))
        assert producer.flush(60) == 0
        for member in members:
            member.expect(offsets)
        print("ok", flush=True)


if __name__ == "__main__":
    main()
