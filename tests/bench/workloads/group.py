"""One group of librdkafka consumers that follows a workload. Work is a time budget, so it takes no CPU."""

from collections import Counter, deque
from concurrent.futures import Executor, Future

from bench.workloads.results import Json, Policy, Result
from bench.workloads.traffic import Partition, Traffic, changes
from confluent_kafka import Consumer, KafkaException, TopicPartition  # type: ignore[import-not-found]

TICK_MS = 500
CONSUMER = {
    "group.protocol": "consumer",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    # Small fetches make a busy member take its partitions in turns. The minimum saves CPU.
    "max.partition.fetch.bytes": 2048,
    "fetch.min.bytes": 2000,
    "fetch.wait.max.ms": 1000,
}


class Member:
    def __init__(self, group: Group, described: Json) -> None:
        self.group, self.described = group, described
        self.speed: float = described["speed"]
        self.is_hung = False
        self.owned: set[Partition] = set()
        self._budget_ms = 0.0
        # The partition, number and offset of each record that it has polled but not processed.
        self._polled: deque[tuple[Partition, int, int]] = deque()
        self._next_offsets: dict[Partition, int] = {}
        self._topics = {name: topic for topic, name in group.traffic.names.items()}
        own = {"group.id": group.id, "client.id": described["id"], "on_commit": self._count_refusal}
        self.consumer = Consumer(group.client | CONSUMER | own)
        self.consumer.subscribe(list(self._topics), on_assign=self._gain, on_revoke=self._lose)

    def poll(self) -> bool:
        if (record := self.consumer.poll(0)) is None:
            return False
        if record.error():
            raise KafkaException(record.error())
        self._polled.append(((self._topics[record.topic()], record.partition()), int(record.value()), record.offset()))
        return True

    def tick(self, now_ms: int) -> None:
        if self.is_hung:
            return
        self.poll()
        blocks = self.group.blocks
        is_blocked = any(what == "owner" and partition in self.owned for partition, what in blocks.items())
        self._budget_ms = min(self._budget_ms, 0) + (0 if is_blocked else TICK_MS * self.speed)
        while self._budget_ms > 0 and (self._polled or self.poll()):
            partition, serial, offset = self._polled.popleft()
            if partition not in blocks:
                self._budget_ms -= self.group.traffic.topics[partition[0]]["cost_ms"]
                self._next_offsets[partition] = offset + 1
                self.group.processed(partition, serial)
        if (now_ms + self.described["phase_ms"]) % self.described["commit_interval_ms"] < TICK_MS:
            self._commit(asynchronous=True)

    def _commit(self, *, asynchronous: bool) -> None:
        names = self.group.traffic.names
        if offsets := [TopicPartition(names[topic], n, offset) for (topic, n), offset in self._next_offsets.items()]:
            try:
                self.consumer.commit(offsets=offsets, asynchronous=asynchronous)
            except KafkaException as error:
                self._count_refusal(error, offsets)

    def _count_refusal(self, error: object, _: object) -> None:
        self.group.faults["refused commits"] += error is not None

    def _gain(self, _: Consumer, gained: list[TopicPartition]) -> None:
        for one in gained:
            partition = self._topics[one.topic], one.partition
            self.owned.add(partition)
            self.group.gained(partition, self.described["id"])

    def _lose(self, _: Consumer, lost: list[TopicPartition]) -> None:
        self._commit(asynchronous=False)
        self.owned -= {(self._topics[one.topic], one.partition) for one in lost}
        self._polled = deque(record for record in self._polled if record[0] in self.owned)
        self._next_offsets = {partition: at for partition, at in self._next_offsets.items() if partition in self.owned}


class Group:
    def __init__(self, traffic: Traffic, policy: Policy, client: Json, closer: Executor) -> None:
        self.traffic, self.workload, self.policy, self.client = traffic, traffic.workload, policy, client
        self.id = f"{self.workload['id']}.{policy.name}"
        self.members: dict[str, Member] = {}
        self.blocks: dict[Partition, object] = {}
        self.faults: Counter[str] = Counter()
        self.closings: list[Future[None]] = []
        self._closer = closer
        self._positions = dict.fromkeys(traffic.rates, 0)
        self._owners: dict[Partition, str] = {}
        self._now_ms: int | None = None
        self._moves: list[Json] = []
        self._waits_s: list[float] = []
        self._waited_s = 0

    def join(self, described: Json) -> None:
        self.members[described["id"]] = Member(self, described)

    def leave(self, name: str) -> None:
        self.closings.append(self._closer.submit(self.members.pop(name).consumer.close))

    def apply(self, event: Json) -> None:
        if "join" in event:
            self.join(event["join"])
        elif "leave" in event:
            self.leave(event["leave"])
        elif "hang" in event:
            self.members[event["hang"]].is_hung = True
        elif "speed" in event:
            member = self.members[event["member"]]
            member.speed, member.is_hung = event["speed"], False
        elif event.get("block") in ("partition", "owner"):
            self.blocks.update(changes(self.workload, event, "block"))
        elif "rates" not in event and "backlog" not in event:
            raise ValueError(f"real members cannot follow the event {event} of {self.workload['id']}")

    def gained(self, partition: Partition, name: str) -> None:
        former, self._owners[partition] = self._owners.get(partition, name), name
        if former != name and self._now_ms is not None:
            self._moves.append(
                {
                    "at_s": self._now_ms / 1000,
                    "topic": partition[0],
                    "partition": partition[1],
                    "from": former,
                    "to": name,
                }
            )

    def processed(self, partition: Partition, serial: int) -> None:
        position = self._positions[partition]
        if serial == position:
            self._positions[partition] = position + 1
        elif serial < position:
            self.faults["repeated records"] += 1
        else:
            raise AssertionError(f"{self.id} has skipped record {position} of {partition}")

    def tick(self, now_ms: int) -> None:
        self._now_ms = now_ms
        for member in self.members.values():
            member.tick(now_ms)

    def measure(self, now_s: float) -> None:
        """Call it once a second."""
        oldest = now_s
        for partition in self.traffic.measured:
            since, position = self.traffic.readable_since[partition], self._positions[partition]
            if position < len(since):
                oldest = min(oldest, since[position])
                self._waited_s += len(since) - position
        self._waits_s.append(round(now_s - oldest, 1))

    def result(self) -> Result:
        records = sum(len(self.traffic.readable_since[partition]) for partition in self.traffic.measured)
        mean = self._waited_s / records
        return Result(max(self._waits_s), mean, len(self._moves), self._moves, 1, self._waits_s, dict(+self.faults))
