"""A client reads compacted, trimmed and transactional logs: compacted_test.py BOOTSTRAP [STRATEGIES COMMAND...]

COMMAND starts a read_committed member, as in server_assignment_test.py. Without one, this only writes the logs. They are
not written if the topic exists, so that it can come from the data directory of a release.
"""

import subprocess
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable
from typing import Any, NamedTuple

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, ResourceType
from confluent_kafka.cimpl import NewTopic
from support.wait import wait_for

TOPIC = "compacted"
PARTITIONS = OVERWRITTEN, PRODUCERS, EMPTY_TAIL, ALL_GONE, ABORTS, TRIMMED = range(6)
TRIM_TO = 3
DAY_MS = "86400000"
Place = tuple[int, int]  # a partition and an offset


class Step(NamedTuple):
    """One batch, in which "-k" is a tombstone. The keys "commit" and "abort" end the producer's transaction instead."""

    partition: int
    keys: str
    producer: str = "plain"


# tests/system/released has logs that were written from these steps, so they must not change.
EXPIRING = [Step(EMPTY_TAIL, "a b c d"), Step(EMPTY_TAIL, "-d"), Step(ALL_GONE, "a"), Step(ALL_GONE, "-a")]
COMPACTED = [
    Step(OVERWRITTEN, "a b"),
    *[Step(OVERWRITTEN, "c d e f")] * 12,
    *[Step(PRODUCERS, "a", f"idempotent{n}") for n in range(3)],
    Step(PRODUCERS, "b"),
    *[Step(PRODUCERS, "a", f"idempotent{n}") for n in range(3, 7)],
    Step(ABORTS, "a", "txn1"),
    Step(ABORTS, "b", "txn2"),
    Step(ABORTS, "abort", "txn2"),
    Step(ABORTS, "abort", "txn1"),
    Step(ABORTS, "c", "txn2"),
    Step(ABORTS, "commit", "txn2"),
    Step(TRIMMED, "a b", "gzip"),
    Step(TRIMMED, "c d e f", "gzip"),
    *[Step(TRIMMED, "f g")] * 12,
]
RECENT = [
    Step(ABORTS, "d", "txn3"),
    Step(ABORTS, "e", "txn1"),
    Step(ABORTS, "abort", "txn3"),
    Step(ABORTS, "commit", "txn1"),
]
LAST = [Step(partition, "last") for partition in PARTITIONS]


class Model:
    """What the logs hold."""

    def __init__(self) -> None:
        self.ends: Counter[int] = Counter()
        self.records: dict[Place, str] = {}
        self.aborted: set[Place] = set()
        self.markers: set[Place] = set()

    def add(self, steps: list[Step]) -> None:
        written: dict[str, set[Place]] = {}
        for step in steps:
            for key in step.keys.split():
                place = (step.partition, self.ends[step.partition])
                self.ends[step.partition] += 1
                if key in ("commit", "abort"):
                    self.markers.add(place)
                    transaction = written.pop(step.producer)
                    self.aborted |= transaction if key == "abort" else set()
                else:
                    self.records[place] = key
                    written.setdefault(step.producer, set()).add(place)

    def compact(self) -> None:
        latest = {
            (place[0], key.lstrip("-")): place for place, key in self.records.items() if place not in self.aborted
        }
        self.records = {
            place: self.records[place] for place in latest.values() if not self.records[place].startswith("-")
        }


def wait(what: str, want: object, seen: Callable[[], object]) -> None:
    wait_for(f"{what}: {want}", seen, until=lambda last: last == want, pause=0.2)
    print(f"  ok: {what}", flush=True)


class Logs:
    def __init__(self, boot: str) -> None:
        self.connection: dict[str, Any] = {"bootstrap.servers": boot}
        self.admin = AdminClient(self.connection)
        self.producers: dict[str, Producer] = {}
        self.in_transaction: set[str] = set()

    def create(self) -> None:
        config = {
            "cleanup.policy": "compact,delete",
            "retention.ms": "-1",
            "internal.segment.bytes": "1024",
            "segment.ms": "100",
            "min.cleanable.dirty.ratio": "0",
            "min.compaction.lag.ms": DAY_MS,
        }
        self.admin.create_topics([NewTopic(TOPIC, len(PARTITIONS), 1, config=config)])[TOPIC].result()

    def configure(self, name: str, value: str) -> None:
        entry = ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
        resource = ConfigResource(ResourceType.TOPIC, TOPIC, incremental_configs=[entry])
        self.admin.incremental_alter_configs([resource])[resource].result()

    def producer(self, name: str) -> Producer:
        if name not in self.producers:
            kinds: dict[str, dict[str, Any]] = {
                "plain": {},
                "gzip": {"compression.type": "gzip"},
                "idempotent": {"enable.idempotence": True},
                "txn": {"transactional.id": name},
            }
            self.producers[name] = Producer({**self.connection, "linger.ms": 1000, **kinds[name.rstrip("0123456789")]})
            self.producers[name].list_topics(TOPIC, 30)
            if name.startswith("txn"):
                self.producers[name].init_transactions(30)
        return self.producers[name]

    def write(self, steps: list[Step]) -> None:
        for partition, keys, name in steps:
            producer = self.producer(name)
            if keys in ("commit", "abort"):
                (producer.commit_transaction if keys == "commit" else producer.abort_transaction)(30)
                self.in_transaction.remove(name)
                continue
            if name.startswith("txn") and name not in self.in_transaction:
                producer.begin_transaction()
                self.in_transaction.add(name)
            for key in keys.split():
                producer.produce(TOPIC, None if key.startswith("-") else "v" * 150, key.lstrip("-"), partition)
            assert producer.flush(30) == 0

    def read(self) -> list[Place]:
        consumer = Consumer(
            {
                **self.connection,
                "group.id": "none",
                "enable.auto.commit": False,
                "fetch.wait.max.ms": 50,
                "enable.partition.eof": True,
                "isolation.level": "read_uncommitted",
            }
        )
        consumer.assign([TopicPartition(TOPIC, partition, OFFSET_BEGINNING) for partition in PARTITIONS])
        places: list[Place] = []
        ended = 0
        while ended < len(PARTITIONS):
            record: Any = consumer.poll(30)
            if record.error():
                assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
                ended += 1
            else:
                places.append((record.partition(), record.offset()))
        consumer.close()
        return sorted(places)


def prepare(logs: Logs) -> Model:
    model = Model()
    is_new = TOPIC not in logs.admin.list_topics(timeout=30).topics
    if is_new:
        logs.create()
    for steps, delete_retention_ms in ((EXPIRING, "0"), (COMPACTED, DAY_MS)):
        model.add(steps)
        model.compact()
        if is_new:
            logs.write(steps)
            logs.configure("delete.retention.ms", delete_retention_ms)
            logs.configure("min.compaction.lag.ms", "0")
            wait("compacted", sorted(model.records), logs.read)
            logs.configure("min.compaction.lag.ms", DAY_MS)
    model.add(RECENT)
    model.records = {place: key for place, key in model.records.items() if place[0] != TRIMMED or place[1] >= TRIM_TO}
    if is_new:
        logs.write(RECENT)
        for result in logs.admin.delete_records([TopicPartition(TOPIC, TRIMMED, TRIM_TO)]).values():
            result.result()
    return model


def consume(logs: Logs, model: Model, command: list[str]) -> None:
    # kafka-go's Reader delivers markers and aborted records at either isolation level, from any broker.
    ignored = model.markers | model.aborted if "kafka-go" in command else set()
    seen: list[Place] = []
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as member:

        def collect() -> None:
            for line in member.stdout or ():
                partition, offset = line.split()
                seen.append((int(partition), int(offset)))

        def delivered() -> list[Place]:
            assert member.poll() is None, f"the member ended with {member.returncode}"
            return sorted(place for place in list(seen) if place not in ignored)

        threading.Thread(target=collect, daemon=True).start()
        try:
            wait("each committed record once", sorted(model.records.keys() - model.aborted), delivered)
            time.sleep(3)  # The member fetches at the end of each log, and must not start over.
            logs.write(LAST)
            model.add(LAST)
            wait("and then the new ones", sorted(model.records.keys() - model.aborted), delivered)
        finally:
            member.kill()


def main(boot: str, strategies: str = "", *command: str) -> None:
    logs = Logs(boot)
    model = prepare(logs)
    if command:
        consume(logs, model, [*command, boot, TOPIC, strategies.split(",")[0]])
    print("PASS compacted")


if __name__ == "__main__":
    main(*sys.argv[1:])
