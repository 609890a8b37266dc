"""lag.py BOOTSTRAP SECONDS: the workload of ../lag.sh.

Each assignor has a topic and a group of rate-limited librdkafka consumers. Once the group is
balanced by count, records arrive at random, and half go to the partitions that one consumer owns.
"""

import random
import sys
import time

from confluent_kafka import Consumer, Producer, admin  # type: ignore[import-not-found]
from support.wait import wait_for

ASSIGNORS = ("uniform", "lag-aware")
CONSUMERS = 4
PARTITIONS = 24
CAPACITY = 200  # records per second and consumer
UTILIZATION = 0.7
TICKS_PER_SECOND = 5


class Group:
    """The topic and the group are named after the assignor."""

    def __init__(self, bootstrap: str, assignor: str) -> None:
        self.name = assignor
        self.producer = Producer({"bootstrap.servers": bootstrap})
        config = {
            "bootstrap.servers": bootstrap,
            "group.id": assignor,
            "group.protocol": "consumer",
            "group.remote.assignor": assignor,
            "auto.offset.reset": "earliest",
        }
        self.consumers = [Consumer(config) for _ in range(CONSUMERS)]
        for consumer in self.consumers:
            consumer.subscribe([assignor])
        self.random = random.Random(1)
        self.weights: list[int] = []
        self.ends = [0] * PARTITIONS
        self.positions = [0] * PARTITIONS
        self.owners: dict[int, int] = {}
        self.moves = 0
        self.last_lag = 0
        self.worst_lag = 0

    def skew_when_balanced(self) -> None:
        def is_balanced() -> bool:
            self.consume()
            return all(len(c.assignment()) == PARTITIONS // CONSUMERS for c in self.consumers)

        wait_for(f"group {self.name} to be balanced", is_balanced, pause=1 / TICKS_PER_SECOND)
        self.consume()
        self.moves = 0
        self.weights = [CONSUMERS - 1 if self.owners[p] == 0 else 1 for p in range(PARTITIONS)]

    def produce(self) -> None:
        count = round(CONSUMERS * CAPACITY * UTILIZATION / TICKS_PER_SECOND)
        for partition in self.random.choices(range(PARTITIONS), self.weights, k=count):
            self.producer.produce(self.name, b"x", partition=partition)
            self.ends[partition] += 1
        self.producer.poll(0)

    def consume(self) -> None:
        for index, consumer in enumerate(self.consumers):
            for _ in range(CAPACITY // TICKS_PER_SECOND):
                record = consumer.poll(0)
                if record is None:
                    break
                if record.error():
                    sys.exit(f"group {self.name}: {record.error()}")
                self.positions[record.partition()] = record.offset() + 1
            for owned in consumer.assignment():
                self.moves += self.owners.get(owned.partition) != index
                self.owners[owned.partition] = index
        self.last_lag = self.lag()
        self.worst_lag = max(self.worst_lag, self.last_lag)

    def lag(self) -> int:
        """Returns the unprocessed records of the consumer that is furthest behind."""
        lags = [0] * CONSUMERS
        for partition, owner in self.owners.items():
            lags[owner] += self.ends[partition] - self.positions[partition]
        return max(lags)

    def close(self) -> None:
        self.producer.flush(10)
        for consumer in self.consumers:
            consumer.close()


def main(bootstrap: str, seconds: int) -> None:
    client = admin.AdminClient({"bootstrap.servers": bootstrap})
    topics = [admin.NewTopic(name, PARTITIONS, 1) for name in ASSIGNORS]
    for created in client.create_topics(topics).values():
        created.result()
    groups = [Group(bootstrap, name) for name in ASSIGNORS]
    for group in groups:
        group.skew_when_balanced()

    start = time.monotonic()
    for tick in range(1, seconds * TICKS_PER_SECOND + 1):
        for group in groups:
            group.consume()
            group.produce()
        time.sleep(max(0, start + tick / TICKS_PER_SECOND - time.monotonic()))
        if tick % (10 * TICKS_PER_SECOND) == 0:
            cells = (f"{g.name}: lag {g.last_lag:5}, moves {g.moves:2}" for g in groups)
            print(f"{tick // TICKS_PER_SECOND:3} s", *cells, sep="   ", flush=True)
    for group in groups:
        print(f"{group.name}: worst lag {group.worst_lag} records, {group.moves} moves")
        group.close()


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
