"""The clients of cuts.py. Each remembers, across the host's restarts, what it was told."""

from collections import deque
from collections.abc import Callable
from random import Random

from support.kafka_codes import (
    CONCURRENT_TRANSACTIONS,
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    NOT_COORDINATOR,
    NOT_ENOUGH_REPLICAS,
    UNSTABLE_OFFSET_COMMIT,
)
from support.kafka_wire import Connection, Message, errors_in
from support.wait import wait_for
from system.faults.power import records
from system.faults.power.records import Producer

RETRIABLE = {
    CONCURRENT_TRANSACTIONS,
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    NOT_COORDINATOR,
    NOT_ENOUGH_REPLICAS,
    UNSTABLE_OFFSET_COMMIT,
}
ACCEPT = 1


def succeed(what: str, attempt: Callable[[], Message]) -> Message:
    """Repeats a request after the errors that every client retries."""
    response = wait_for(what, attempt, until=lambda got: not errors_in(got) & RETRIABLE, pause=0.005)
    assert not errors_in(response), (what, response)
    return response


def call(connection: Connection, api: str, request: Message, version: int) -> Message:
    return succeed(api, lambda: connection.call(api, request, version))


def committed_offset(connection: Connection, group: str, topic: str) -> int:
    request = {"GroupId": group, "Topics": [{"Name": topic, "PartitionIndexes": [0]}], "RequireStable": True}
    return max(0, int(call(connection, "OffsetFetch", request, 7)["Topics"][0]["Partitions"][0]["CommittedOffset"]))


def offset_of(topic: str, offset: int) -> list[Message]:
    return [{"Name": topic, "Partitions": [{"CommittedOffset": offset}]}]


class Client:
    connection: Connection

    def begin(self) -> None:
        """Runs once on each new connection."""

    def step(self) -> None:
        """Does a little work, and raises OSError if the host is gone."""
        raise NotImplementedError


class IdempotentProducer(Client):
    """Keeps up to five batches in flight, and sends them again after a restart."""

    def __init__(self, name: str, topic: str, random: Random) -> None:
        self.name, self.topic, self._random = name, topic, random
        self.acknowledged: dict[int, str] = {}
        self._producer: Producer | None = None
        self._in_flight: deque[int] = deque()

    def begin(self) -> None:
        if self._producer is None:
            self._producer = Producer(call(self.connection, "InitProducerId", {}, 4)["ProducerId"], 0)
        for sequence in self._in_flight:
            self._send(sequence)
        self._drain()

    def step(self) -> None:
        first = len(self.acknowledged)
        self._in_flight.extend(range(first, first + self._random.randint(1, 5)))
        self.begin()

    def _send(self, sequence: int) -> None:
        records.send(self.connection, self.topic, f"{self.name}-{sequence}", self._producer, sequence)

    def _drain(self) -> None:
        while self._in_flight:
            result = records.receive(self.connection)
            assert result["ErrorCode"] == 0, (self.name, result)
            assert result["BaseOffset"] not in self.acknowledged, (self.name, result)
            self.acknowledged[result["BaseOffset"]] = f"{self.name}-{self._in_flight.popleft()}"


class TransactionalProducer(Client):
    """Each transaction writes its text to all topics, and counts itself in the offset of the group of its name."""

    def __init__(self, name: str, topics: list[str], random: Random) -> None:
        self.name, self.topics, self._random = name, topics, random
        self.committed: set[str] = set()  # as the coordinator has confirmed
        self.to_commit: set[str] = set()  # of which it has been asked
        self.count = 0
        self._begun = 0
        self._producer = Producer()

    def begin(self) -> None:
        call(self.connection, "FindCoordinator", {"Key": self.name, "KeyType": 1}, 3)
        request = {"TransactionalId": self.name, "TransactionTimeoutMs": 600_000}
        self._take_epoch(call(self.connection, "InitProducerId", request, 5))
        self.count = committed_offset(self.connection, self.name, self.topics[0])

    def step(self) -> None:
        self._begun += 1
        text = f"{self.name}-{self._begun}"
        for topic in self.topics:
            self._produce(topic, text)
        who = {"TransactionalId": self.name, "ProducerId": self._producer.id, "ProducerEpoch": self._producer.epoch}
        offsets = {"GroupId": self.name, "Topics": offset_of(self.topics[0], self.count + 1)}
        call(self.connection, "TxnOffsetCommit", who | offsets, 5)
        commits = self._random.random() < 0.7
        if commits:
            self.to_commit.add(text)
        self._take_epoch(call(self.connection, "EndTxn", who | {"Committed": commits}, 5))
        if commits:
            self.committed.add(text)
            self.count += 1

    def _take_epoch(self, response: Message) -> None:
        self._producer = Producer(response["ProducerId"], response["ProducerEpoch"], self.name)

    def _produce(self, topic: str, text: str) -> None:
        def attempt() -> Message:
            records.send(self.connection, topic, text, self._producer, 0)
            return records.receive(self.connection)

        succeed("Produce", attempt)


class Reader(Client):
    def __init__(self, group: str, topic: str) -> None:
        self.group, self.topic = group, topic
        self.seen: dict[int, str] = {}

    def see(self, texts: dict[int, str]) -> None:
        for offset, text in texts.items():
            assert self.seen.setdefault(offset, text) == text, f"{self.group} saw two records at {offset}"


class Consumer(Reader):
    """The only member of a consumer group. After a restart, it continues at the group's offset."""

    def __init__(self, group: str, topic: str, *, committed: bool) -> None:
        super().__init__(group, topic)
        self.committed = committed
        self._member = {"GroupId": group, "MemberId": "member"}
        self._epoch = self._position = self._confirmed = 0

    def begin(self) -> None:
        join = {"RebalanceTimeoutMs": 60_000, "SubscribedTopicNames": [self.topic], "TopicPartitions": []}
        joined = wait_for(
            "an assignment",
            lambda: call(self.connection, "ConsumerGroupHeartbeat", self._member | join, 1),
            until=lambda got: got["Assignment"] and got["Assignment"]["TopicPartitions"],
            pause=0.01,
        )
        self._epoch = joined["MemberEpoch"]
        self._position = committed_offset(self.connection, self.group, self.topic)
        assert self._position >= self._confirmed, f"{self.group} lost its commit of {self._confirmed}"

    def step(self) -> None:
        partition = records.fetch(self.connection, self.topic, self._position, committed=self.committed, wait_ms=50)
        self.see(records.visible_in(partition))
        for batch in records.batches_in(partition["Records"]):
            self._position = batch.offset + 1
        commit = {"GenerationIdOrMemberEpoch": self._epoch, "Topics": offset_of(self.topic, self._position)}
        call(self.connection, "OffsetCommit", self._member | commit, 9)
        self._confirmed = self._position


class ShareConsumer(Reader):
    """The only member of a share group. It accepts every record."""

    def __init__(self, group: str, topic: str, topic_id: bytes) -> None:
        super().__init__(group, topic)
        self._topic_id = topic_id
        self._member = {"GroupId": group, "MemberId": "member"}
        self._session_epoch = 0
        self._accepted: set[int] = set()  # as the host has confirmed

    def begin(self) -> None:
        join = self._member | {"SubscribedTopicNames": [self.topic]}
        wait_for(
            "an assignment",
            lambda: call(self.connection, "ShareGroupHeartbeat", join, 1)["Assignment"],
            until=lambda got: got and got["TopicPartitions"],
            pause=0.01,
        )
        self._session_epoch = 0

    def _in_session(self, api: str, request: Message, partition: Message) -> Message:
        topics = [{"TopicId": self._topic_id, "Partitions": [partition]}]
        session = {"ShareSessionEpoch": self._session_epoch, "Topics": topics}
        response = self.connection.call(api, self._member | session | request, 1)
        assert not errors_in(response), (api, response)
        self._session_epoch += 1
        return response

    def step(self) -> None:
        limits = {"MaxWaitMs": 50, "MinBytes": 1, "MaxRecords": 200, "BatchSize": 200}
        for topic in self._in_session("ShareFetch", limits, {})["Responses"]:
            for partition in topic["Partitions"]:
                self._accept(partition)

    def _accept(self, partition: Message) -> None:
        runs = partition["AcquiredRecords"]
        offsets = {offset for run in runs for offset in range(run["FirstOffset"], run["LastOffset"] + 1)}
        assert not offsets & self._accepted, f"{self.group} got accepted records again: {offsets & self._accepted}"
        self.see(
            {
                one.offset: one.text
                for one in records.batches_in(partition["Records"])
                if one.text and one.offset in offsets
            }
        )
        if runs:
            batches = [run | {"AcknowledgeTypes": [ACCEPT]} for run in runs]
            self._in_session("ShareAcknowledge", {}, {"AcknowledgementBatches": batches})
            self._accepted |= offsets
