"""Light librdkafka clients with default timeouts, which note when their work succeeds. Each is a thread of the test."""

import itertools
import threading
import time
from dataclasses import dataclass
from typing import Any

import confluent_kafka  # type: ignore[import-not-found]
from deployment import OFFSETS_PARTITIONS, SHARDS
from stayers import shard_of

TOPIC = "orders"
PARTITIONS = range(3)  # Broker N leads partition N - 1.
PROTOCOLS = ("classic", "consumer")
INTERVAL_S = 0.2  # between two commits of a member, and two records of a producer


def group_on(shard: int, offsets_partition: int, prefix: str) -> str:
    """Returns a group of this shard and this partition of __consumer_offsets."""
    names, places = (f"{prefix}-{n}" for n in itertools.count()), (shard, offsets_partition)
    return next(name for name in names if (shard_of(name, SHARDS), shard_of(name, OFFSETS_PARTITIONS)) == places)


def longest_pause(times: list[float], start: float, end: float) -> float:
    """Returns the longest time between two successes, among those that overlap the span."""
    first = max((moment for moment in times if moment <= start), default=start)
    moments = [first, *sorted(moment for moment in times if start < moment < end), end]
    return max(later - earlier for earlier, later in itertools.pairwise(moments))


class Client(threading.Thread):
    def __init__(self, name: str, bootstrap: str) -> None:
        super().__init__(name=name, daemon=True)
        self.failure = ""
        self.is_closing = False
        self._settings: dict[str, object] = {"bootstrap.servers": bootstrap, "client.id": name}

    def work(self) -> None:
        raise NotImplementedError

    def run(self) -> None:
        try:
            self.work()
        except Exception as failure:
            self.failure = f"{self.name} has failed: {failure!r}"


class Producer(Client):
    def __init__(self, name: str, bootstrap: str, partition: int) -> None:
        super().__init__(name, bootstrap)
        self.acknowledged: list[float] = []
        self._partition = partition
        self.start()

    def _delivered(self, error: object, _: object) -> None:
        if error:
            self.failure = f"{self.name} has lost a record: {error}"
        else:
            self.acknowledged.append(time.monotonic())

    def work(self) -> None:
        producer = confluent_kafka.Producer(self._settings)
        while not self.is_closing:
            producer.produce(TOPIC, b"0", partition=self._partition, on_delivery=self._delivered)
            # All producers send at the same moments, so that one fetch gets their records.
            due = (time.monotonic() // INTERVAL_S + 1) * INTERVAL_S
            while (left := due - time.monotonic()) > 0:
                producer.poll(max(left, 0.001))


class Member(Client):
    """It has one commit in flight at a time, and reads on meanwhile."""

    def __init__(self, name: str, bootstrap: str, group: str, protocol: str, debug: str = "") -> None:
        super().__init__(name, bootstrap)
        self.group, self.protocol = group, protocol
        self.commits: list[float] = []
        self.reads: list[list[float]] = [[] for _ in PARTITIONS]
        self.rebalances: list[float] = []
        self.positions: dict[int, int] = {}  # of the partitions that it owns and has read
        self.is_committing = True
        self.closed_at: float | None = None
        self._commit_due: float | None = 0
        self._settings |= {"group.id": group, "group.protocol": protocol, "enable.auto.commit": False}
        self._settings |= {"debug": debug} if debug else {}
        self.start()

    def _committed(self, error: object, partitions: list[Any]) -> None:
        self._commit_due = time.monotonic() + INTERVAL_S
        if not error and not any(partition.error for partition in partitions):
            self.commits.append(time.monotonic())

    def _rebalanced(self, _: object, partitions: list[Any]) -> None:
        self.rebalances.append(time.monotonic())
        for partition in partitions:
            self.positions.pop(partition.partition, None)

    def work(self) -> None:
        consumer = confluent_kafka.Consumer(self._settings | {"on_commit": self._committed})
        consumer.subscribe([TOPIC], on_assign=self._rebalanced, on_revoke=self._rebalanced, on_lost=self._rebalanced)
        while not self.is_closing:
            record = consumer.poll(INTERVAL_S / 2)
            if record is not None and not record.error():
                self.reads[record.partition()].append(time.monotonic())
                self.positions[record.partition()] = record.offset() + 1
            elif record is not None and record.error().fatal():
                raise confluent_kafka.KafkaException(record.error())
            is_due = self._commit_due is not None and time.monotonic() >= self._commit_due
            if is_due and self.is_committing and self.positions:
                self._commit_due = None
                offsets = [confluent_kafka.TopicPartition(TOPIC, *position) for position in self.positions.items()]
                consumer.commit(offsets=offsets, asynchronous=True)
        consumer.close()
        self.closed_at = time.monotonic()


@dataclass(frozen=True)
class Pauses:
    """The longest pause of any group's commits, any producer's records, and any group's reading of a partition."""

    commits: float
    produced: float
    read: float
    slowest: str

    @property
    def longest(self) -> float:
        return max(self.commits, self.produced, self.read)

    def __str__(self) -> str:
        others = f"producers for {self.produced:.1f} s, reads for {self.read:.1f} s"
        return f"commits paused for {self.commits:.1f} s, {others} (longest: {self.slowest})"


class Traffic:
    """Producers to each broker, and groups that read all their records."""

    def __init__(self, name: str, bootstrap: str) -> None:
        self._name, self._bootstrap = name, bootstrap
        self.producers: list[Producer] = []
        self.members: list[Member] = []
        self.offsets_partitions = list(range(OFFSETS_PARTITIONS))  # for the groups that start later
        for partition in [*PARTITIONS] * 2:
            self.add_producer(partition)

    @property
    def clients(self) -> list[Client]:
        return [*self.producers, *self.members]

    def add_producer(self, partition: int) -> None:
        self.producers.append(Producer(f"{self._name}-producer{len(self.producers)}", self._bootstrap, partition))

    def add_member(self, shard: int, protocol: str, debug: str = "") -> Member:
        offsets_partition = self.offsets_partitions[shard % len(self.offsets_partitions)]
        group = group_on(shard, offsets_partition, f"{self._name}-{protocol}{shard}")
        name = f"{self._name}-member{len(self.members)}"
        self.members.append(Member(name, self._bootstrap, group, protocol, debug))
        return self.members[-1]

    def _streams(self) -> list[dict[str, list[float]]]:
        """Returns the times of all successes, in the order of the fields of Pauses."""
        commits: dict[str, list[float]] = {}
        reads: dict[str, list[float]] = {}
        for member in self.members:
            commits.setdefault(f"the commits of {member.group}", []).extend(member.commits)
            for partition, times in enumerate(member.reads):
                reads.setdefault(f"partition {partition} of {member.group}", []).extend(times)
        return [commits, {producer.name: producer.acknowledged for producer in self.producers}, reads]

    def stuck(self, since: float) -> str:
        """Names what has had no success since then."""
        names = [name for kind in self._streams() for name, times in kind.items() if max(times, default=0) <= since]
        return ", ".join(names) and f"no progress of {', '.join(names)}"

    def pauses(self, start: float) -> Pauses:
        end = time.monotonic()
        commits, produced, read = (
            max(((longest_pause(times, start, end), name) for name, times in kind.items()), default=(0.0, ""))
            for kind in self._streams()
        )
        return Pauses(commits[0], produced[0], read[0], max(commits, produced, read)[1])

    def rebalanced(self, since: float) -> list[str]:
        return [member.group for member in self.members if max(member.rebalances, default=0) > since]

    def close(self) -> None:
        """It does not wait for a client whose servers have failed."""
        for client in self.clients:
            client.is_closing = True
        deadline = time.monotonic() + 2
        for client in self.clients:
            client.join(max(0, deadline - time.monotonic()))
