"""Hosts with many groups or with one large group, at a scale of 1 or 10. Members send no heartbeats unless they are told to."""

import struct
import time
from collections.abc import Iterable, Sequence
from contextlib import ExitStack
from itertools import batched
from pathlib import Path

from support.host import Host
from support.kafka_wire import Connection, Message, errors_in
from support.record_batch import batch
from support.wait import wait_for

LARGE_TYPES = ("consumer", "classic", "share", "streams")
WORLDS = ("many", *LARGE_TYPES, "gateway-many", "gateway-large")
GROUP, IDLE_GROUP, TOKEN = "group-0", "idle", "a-token-for-the-growth-benchmark"
HOUR_MS = 3_600_000
SETTINGS: dict[str, object] = {
    "store.sync": "os",
    "group.streams.initial.rebalance.delay.ms": 0,
    "group.share.max.size": 1000,
    "group.max.session.timeout.ms": HOUR_MS,
    **{
        f"group.{kind}.{most}session.timeout.ms": HOUR_MS
        for kind in ("consumer", "share", "streams")
        for most in ("", "max.")
    },
}
HEARTBEATS = {"consumer": "ConsumerGroupHeartbeat", "share": "ShareGroupHeartbeat", "streams": "StreamsGroupHeartbeat"}
ROLES = ("ActiveTasks", "StandbyTasks", "WarmupTasks")


def call_all(
    connection: Connection, api: str, requests: Iterable[Message], version: int | None = None
) -> list[Message]:
    responses = []
    for some in batched(requests, 20, strict=False):
        for request in some:
            connection.client_id = request.get("client", "bench").encode()
            connection.send(api, request, version)
        responses += [connection.receive() for _ in some]
    return responses


def succeed_all(connection: Connection, api: str, requests: Iterable[Message], version: int | None = None) -> None:
    errors = errors_in(call_all(connection, api, requests, version))
    assert not errors, f"{api} has failed with {errors}"


def names_and_numbers(topics: Sequence[str], numbers: Sequence[int] | None) -> bytes:
    """A classic consumer's subscription, or with `numbers` its assignment, in version 0."""
    listed = b"" if numbers is None else struct.pack(f">i{len(numbers)}i", len(numbers), *numbers)
    entries = b"".join(struct.pack(">h", len(topic)) + topic.encode() + listed for topic in topics)
    return struct.pack(">hi", 0, len(topics)) + entries + struct.pack(">i", -1)


class World:
    """At the scale 10, it has 10,000 groups (400 behind a gateway), or 2,000 members (1,000 of a share group) on 20,000 partitions."""

    def __init__(self, stack: ExitStack, work: Path, name: str, scale: int, topic_count: int) -> None:
        self.name, self.work, self.is_gateway = name, work, name.startswith("gateway")
        self.type = name if name in LARGE_TYPES else "consumer"
        has_many = name.endswith("many")
        self.topics = [f"topic-{number}" for number in range(1 if has_many else topic_count)]
        self.partitions = 4 if has_many else 2000 * scale // topic_count
        self.groups = [f"group-{n}" for n in range(scale * (40 if self.is_gateway else 1000) if has_many else 1)]
        (work / "token").write_text(TOKEN)
        (work / "token").chmod(0o600)
        settings, arguments = SETTINGS | {"admin.token_file": work / "token"}, []
        if self.is_gateway:
            upstream = stack.enter_context(Host(work, SETTINGS, name="upstream").start())
            upstream.await_ready()
            settings["upstream.groups"], arguments = "*", ["--upstream", upstream.bootstrap]
            settings |= {"cluster.name": "growth", "peer.bind": "127.0.0.1:0", "store.sync": None}
        self.host = stack.enter_context(Host(work, settings, arguments).start())
        self.host.await_ready()
        self.connection = self.host.connect()
        self._fill_topics(upstream.connect() if self.is_gateway else self.connection)
        self.connection.call("FindCoordinator", {"CoordinatorKeys": [GROUP]})
        self.members: list[Message] = []
        count = 2 if has_many else (100 if name == "share" else 200) * scale
        for group in [IDLE_GROUP] if self.type == "share" else [IDLE_GROUP, *self.groups]:
            self._commit(group)
        if self.type == "classic":
            self._join_classic(count)
        else:
            self._join(count)

    def offsets(self, **fields: object) -> list[Message]:
        return [
            {"Name": topic, "Partitions": [{"PartitionIndex": p, **fields} for p in range(self.partitions)]}
            for topic in self.topics
        ]

    def beat(self) -> bool:
        """Sends a heartbeat for each member, and returns whether any has got news."""
        has_news = False
        responses = call_all(self.connection, HEARTBEATS[self.type], self.members, 0 if self.type == "streams" else 1)
        for member, response in zip(self.members, responses, strict=True):
            if response["ErrorCode"]:
                self.connection.call("FindCoordinator", {"CoordinatorKeys": [member["GroupId"]]})
                has_news = True
                continue
            told = (response.get("Assignment") or {}) | response
            news = {key: told[key] for key in ("MemberEpoch", "TopicPartitions", *ROLES) if told.get(key) is not None}
            has_news |= any(member[key] != value for key, value in news.items())
            member.update(news, Topology=None, ProcessId=None, SubscribedTopicNames=None)
        return has_news

    def _fill_topics(self, broker: Connection) -> None:
        topics = [{"Name": name, "NumPartitions": self.partitions, "ReplicationFactor": 1} for name in self.topics]
        succeed_all(broker, "CreateTopics", [{"Topics": [topic], "timeoutMs": 60_000} for topic in topics])
        record = batch()
        data = [{"Index": p, "Records": record} for p in range(0, self.partitions, 10)]
        requests = [
            {"Acks": 1, "TimeoutMs": 60_000, "TopicData": [{"Name": name, "PartitionData": data}]}
            for name in self.topics
        ]
        succeed_all(broker, "Produce", requests, 9)

    def _commit(self, group: str) -> None:
        request = {"GroupId": group, "GenerationIdOrMemberEpoch": -1, "Topics": self.offsets(CommittedOffset=0)}
        wait_for(
            "a commit",
            lambda: errors_in(self.connection.call("OffsetCommit", request, 8)),
            until=lambda errors: not errors,
        )

    def _join(self, count: int) -> None:
        topology = {"Subtopologies": [{"SubtopologyId": name, "SourceTopics": [name]} for name in self.topics]}
        for group in self.groups:
            if self.type == "share":
                self.host.succeed("group", "config", group, "--set", "share.auto.offset.reset=earliest")
            self.members += [
                {"GroupId": group, "MemberId": f"{k + 1:021}A", "client": f"pod-{k}", "ProcessId": f"pod-{k // 4}"}
                | {
                    "MemberEpoch": 0,
                    "RebalanceTimeoutMs": HOUR_MS,
                    "SubscribedTopicNames": self.topics,
                    "Topology": topology,
                }
                | {key: [] for key in ("TopicPartitions", *ROLES)}
                for k in range(count)
            ]

        def is_stable() -> bool:
            has_news = self.beat()
            time.sleep(1.2)
            return not self.beat() and not has_news

        wait_for("stable groups", is_stable, seconds=600)
        if self.type == "share":
            limits = {"MinBytes": 1, "MaxBytes": 1 << 20, "MaxRecords": 1, "BatchSize": 1}
            fetches = (
                member
                | limits
                | {
                    "Topics": [
                        t | {"Partitions": [{"PartitionIndex": p} for p in t["Partitions"]]}
                        for t in member["TopicPartitions"]
                    ]
                }
                for member in self.members
            )
            succeed_all(self.connection, "ShareFetch", fetches, 1)

    def _join_classic(self, count: int) -> None:
        protocols = [{"Name": "range", "Metadata": names_and_numbers(self.topics, None)}]
        join = {
            "GroupId": GROUP,
            "SessionTimeoutMs": HOUR_MS,
            "RebalanceTimeoutMs": HOUR_MS,
            "ProtocolType": "consumer",
            "Protocols": protocols,
        }
        connections = [self.host.connect() for _ in range(count)]
        for number, connection in enumerate(connections):
            connection.client_id = f"pod-{number}".encode()
            connection.send("JoinGroup", join, 3)
        joined = [connection.receive() for connection in connections]
        assert len({one["GenerationId"] for one in joined}) == 1, "the members have not joined in one rebalance"
        # Each member gets whole rows of partitions, or a part of one.
        width = max(count // self.partitions, 1)
        shares = [
            {
                "MemberId": one["MemberId"],
                "Assignment": names_and_numbers(
                    self.topics[k % width :: width], range(k // width, self.partitions, count // width)
                ),
            }
            for k, one in enumerate(joined)
        ]
        syncs = (
            {
                "GroupId": GROUP,
                "GenerationId": one["GenerationId"],
                "MemberId": one["MemberId"],
                "Assignments": shares if one["Members"] else [],
            }
            for one in sorted(joined, key=lambda one: not one["Members"])
        )
        succeed_all(self.connection, "SyncGroup", syncs, 3)
