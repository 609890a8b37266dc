"""One group of real consumers that follows a workload. Work is a time budget, so it takes no CPU."""

import math
import threading
import time
from collections import Counter, defaultdict, deque
from concurrent.futures import Future

from bench.workloads.clients import Clients, Record, Subscription
from bench.workloads.results import Json, Policy, Result
from bench.workloads.traffic import Partition, Traffic, changes

TICK_MS = 500


def cold_factor(described: Json, age_ms: float) -> float:
    """Returns by how much the `cold` key of a topic or member multiplies the cost of a record."""
    return float(described["cold"]["cost"]) if "cold" in described and age_ms < described["cold"]["ms"] else 1


class Member:
    """Follows the keys of a member and of its topics, as docs/simulate.md describes them."""

    def __init__(self, group: Group, described: Json) -> None:
        self.group, self.described = group, described
        self.speed: float = described["speed"]
        self.is_hung = False
        # It guards the fields below. A revocation holds it, so the member misses the ticks meanwhile.
        self.lock = threading.RLock()
        self.owned: dict[Partition, float] = {}  # since when
        self._joined_ms = group.now_ms
        self._has_workers: bool = described.get("worker_per_partition", False)
        # By worker, which is a partition, or None for the only one.
        self._budgets_ms: dict[Partition | None, float] = defaultdict(float)
        self._polled: deque[Record] = deque()
        # The records whose partition was blocked, or whose worker was busy, when their turn came.
        self._held: dict[Partition, deque[Record]] = {}
        self._open_files: dict[Partition, tuple[float, Record]] = {}  # when each closes, and its last record
        self._done_offsets: dict[Partition, int] = {}
        self._is_commit_due = False
        self.consumer = group.clients.subscribe(Subscription(group.id, described, group.traffic.names, self))

    def poll(self) -> bool:
        self._commit_if_due()
        records = self.consumer.poll()  # A revocation within it replaces `_polled`.
        self._polled += records
        return bool(records)

    def begin_tick(self) -> None:
        is_blocked = any(what == "owner" and partition in self.owned for partition, what in self.group.blocks.items())
        more_ms = 0 if is_blocked else TICK_MS * self.speed
        # The driver sees the result of a poll one tick late, which must not cost the member any time.
        kept_ms = more_ms if self.consumer.is_polling and not self._has_workers else 0
        # A member whose worker has died still polls.
        if not self._is_within_poll() or self.speed == 0:
            self.poll()
        for worker in {self._worker(partition) for partition in self.owned}:
            self._budgets_ms[worker] = min(self._budgets_ms[worker], kept_ms) + more_ms

    def work(self) -> float:
        """Processes one record, and returns its cost in ms. Returns 0 if it can do no more in this tick."""
        if not (record := self._next_record()):
            return 0
        partition, now_ms = record.partition, self.group.now_ms
        topic = self.group.traffic.topics[partition[0]]
        cost_ms: float = topic["cost_ms"] * cold_factor(topic, now_ms - self.owned[partition])
        cost_ms *= cold_factor(self.described, now_ms - self._joined_ms)
        self._budgets_ms[self._worker(partition)] -= cost_ms
        self.group.processed(record)
        if not (file_ms := topic.get("file_ms")):
            self._finish(record)
        elif partition in self._open_files:
            self._open_files[partition] = self._open_files[partition][0], record
        elif record.serial == 0 and self.owned[partition] < 0:
            # The first files close at different times, which are those of the simulation.
            self._open_files[partition] = file_ms * (partition[1] * 37 % 100) / 100, record
        else:
            self._open_files[partition] = now_ms + file_ms, record
        return cost_ms

    def end_tick(self) -> None:
        now_ms = self.group.now_ms
        for partition in [p for p, (closes_ms, _) in self._open_files.items() if closes_ms <= now_ms]:
            self._finish(self._open_files.pop(partition)[1])
        self._is_commit_due |= (now_ms + self.described["phase_ms"]) % self.described["commit_interval_ms"] < TICK_MS
        self._commit_if_due()

    def gain(self, partitions: list[Partition]) -> None:
        with self.lock:
            for partition in partitions:
                self.owned[partition] = self.group.now_ms
                self.group.gained(partition, self.described["id"])

    def lose(self, partitions: list[Partition]) -> None:
        with self.lock:
            if partitions:
                time.sleep(self.described.get("revoke_ms", 0) / 1000)
            if not self.is_hung and not self.described.get("drops_work"):
                self._commit(waits=True)
            for partition in partitions:
                for table in (self.owned, self._held, self._open_files, self._done_offsets):
                    table.pop(partition, None)
            self._polled = deque(record for record in self._polled if record.partition in self.owned)

    def count_refused_commit(self) -> None:
        self.group.faults["refused commits"] += 1

    def _worker(self, partition: Partition) -> Partition | None:
        return partition if self._has_workers else None

    def _can_work(self, partition: Partition) -> bool:
        return self.group.blocks.get(partition, "none") == "none" and self._budgets_ms[self._worker(partition)] > 0

    def _next_record(self) -> Record | None:
        if not self._has_workers and self._budgets_ms[None] <= 0:
            return None
        for partition, held in self._held.items():
            if held and self._can_work(partition):
                return held.popleft()
        while self._polled or self.poll():
            record = self._polled.popleft()
            if self._can_work(record.partition):
                return record
            self._held.setdefault(record.partition, deque()).append(record)
        return None

    def _finish(self, record: Record) -> None:
        self._done_offsets[record.partition] = record.offset + 1
        self.group.done[record.partition] = record.serial + 1

    def _is_within_poll(self) -> bool:
        return bool(self.described.get("poll_records") and self._polled)

    def _commit_if_due(self) -> None:
        if self._is_commit_due and self.consumer.can_commit and not self._is_within_poll():
            self._is_commit_due = False
            self._commit(waits=False)

    def _commit(self, *, waits: bool) -> None:
        if self._done_offsets:
            self.consumer.commit(self._done_offsets, waits=waits)


class Group:
    def __init__(self, traffic: Traffic, policy: Policy, clients: Clients) -> None:
        self.traffic, self.workload, self.policy, self.clients = traffic, traffic.workload, policy, clients
        self.id = f"{self.workload['id']}.{policy.name}"
        self.now_ms = -math.inf  # The members of the start have been there for ever.
        self.members: dict[str, Member] = {}
        self.blocks: dict[Partition, object] = {}
        self.faults: Counter[str] = Counter()
        self.closings: list[Future[None]] = []
        # The number of records that have been processed, and of those that are not in an open file.
        self._processed = dict.fromkeys(traffic.rates, 0)
        self.done = dict.fromkeys(traffic.rates, 0)
        self._repeated = 0
        self._shared_limit = math.inf  # in members of speed 1
        self._shared_budget_ms = 0.0
        self._owners: dict[Partition, str] = {}
        self._moves: list[Json] = []
        self._waits_s: list[float] = []
        self._waited_s = 0

    def join(self, described: Json) -> None:
        self.members[described["id"]] = Member(self, described)

    def leave(self, name: str) -> None:
        self.closings.append(self.clients.threads.submit(self.members.pop(name).consumer.close))

    def apply(self, event: Json) -> None:
        self.now_ms = event["at_ms"]
        if "join" in event:
            self.join(event["join"])
        elif "leave" in event:
            self.leave(event["leave"])
        elif "hang" in event:
            self.members[event["hang"]].is_hung = True
        elif "speed" in event:
            member = self.members[event["member"]]
            member.speed, member.is_hung = event["speed"], False
        elif "block" in event:
            self.blocks.update(changes(self.workload, event, "block"))
        elif "shared_limit" in event:
            self._shared_limit = math.inf if event["shared_limit"] == "none" else event["shared_limit"]
        elif "rates" not in event and "backlog" not in event:
            raise ValueError(f"real members cannot follow the event {event} of {self.workload['id']}")

    def gained(self, partition: Partition, name: str) -> None:
        former, self._owners[partition] = self._owners.get(partition, name), name
        if former != name and self.now_ms >= 0:
            self._moves.append(
                {
                    "at_s": self.now_ms / 1000,
                    "topic": partition[0],
                    "partition": partition[1],
                    "from": former,
                    "to": name,
                }
            )

    def processed(self, record: Record) -> None:
        count = self._processed[record.partition]
        assert record.serial <= count, f"{self.id} has skipped record {count} of {record.partition}"
        self._repeated += record.serial < count
        self._processed[record.partition] = max(count, record.serial + 1)

    def tick(self, now_ms: int) -> None:
        self.now_ms = now_ms
        awake = [m for m in self.members.values() if not m.is_hung and m.lock.acquire(blocking=False)]
        try:
            for member in awake:
                member.begin_tick()
            self._shared_budget_ms = min(self._shared_budget_ms, 0) + TICK_MS * self._shared_limit
            busy = awake
            while busy and self._shared_budget_ms > 0:
                costs_ms = {member: member.work() for member in busy}
                self._shared_budget_ms -= sum(costs_ms.values())
                busy = [member for member in busy if costs_ms[member]]
            for member in awake:
                member.end_tick()
        finally:
            for member in awake:
                member.lock.release()

    def measure(self, now_s: float) -> None:
        """Call it once a second."""
        oldest = now_s
        for partition in self.traffic.measured:
            since, position = self.traffic.readable_since[partition], self.done[partition]
            if position < len(since):
                oldest = min(oldest, since[position])
                self._waited_s += len(since) - position
        self._waits_s.append(round(now_s - oldest, 1))

    def result(self) -> Result:
        records = sum(len(self.traffic.readable_since[partition]) for partition in self.traffic.measured)
        worst, mean, moves = max(self._waits_s), self._waited_s / records, list(self._moves)
        return Result(worst, mean, len(moves), self._repeated, moves, 1, list(self._waits_s), dict(self.faults))
