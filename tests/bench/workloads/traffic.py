"""The records of one workload. All its groups read the same ones."""

import random
from collections.abc import Iterator

from bench.workloads.results import Json
from confluent_kafka import Producer  # type: ignore[import-not-found]
from support.wait import TIMEOUT_S

Partition = tuple[str, int]


def changes(workload: Json, event: Json, kind: str) -> Iterator[tuple[Partition, float]]:
    """Yields the partitions that an event of the file is about, each with its value."""
    numbers = event.get("partitions", range(workload["topics"][event["topic"]]["partitions"]))
    values = event[kind] if isinstance(event[kind], list) else [event[kind]] * len(numbers)
    return zip(((event["topic"], number) for number in numbers), values, strict=True)


class Traffic:
    """A record's value counts the records of its partition. A topic's name on the host begins with the workload's."""

    def __init__(self, workload: Json, seed: int, client: Json, producer: Producer) -> None:
        self.workload = workload
        self.topics: dict[str, Json] = workload["topics"]
        self.names = {topic: f"{workload['id']}.{topic}" for topic in self.topics}
        self.rates = {
            (name, n): rate for name, topic in self.topics.items() for n, rate in enumerate(topic["produce_rates"])
        }
        self.measured = [(name, n) for name, n in self.rates if n not in self.topics[name].get("ignored", ())]
        # For each record, the second in which it became readable.
        self.readable_since: dict[Partition, list[int]] = {partition: [] for partition in self.rates}
        self._sent = dict.fromkeys(self.rates, 0)
        self._random = random.Random(f"{workload['id']}/{seed}")
        self._producers = dict.fromkeys(self.topics, producer)
        for name, topic in self.topics.items():
            if "transaction_ms" in topic:
                own = self._producers[name] = Producer(client | {"transactional.id": self.names[name]})
                own.init_transactions(TIMEOUT_S)
                own.begin_transaction()

    def apply(self, event: Json) -> None:
        if "rates" in event:
            self.rates.update(changes(self.workload, event, "rates"))
        elif "backlog" in event:
            for partition, count in changes(self.workload, event, "backlog"):
                self._send(partition, round(count))

    def produce(self, second: int) -> None:
        for partition, rate in self.rates.items():
            count, left = 0, rate
            while (left := left - self._random.expovariate(1)) > 0:
                count += 1
            self._send(partition, count)
        for name, topic in self.topics.items():
            if "transaction_ms" in topic:
                if second * 1000 % topic["transaction_ms"]:
                    continue
                self._producers[name].commit_transaction(TIMEOUT_S)
                self._producers[name].begin_transaction()
            for number in range(topic["partitions"]):
                since = self.readable_since[name, number]
                since += [second] * (self._sent[name, number] - len(since))

    def _send(self, partition: Partition, count: int) -> None:
        (topic, number), first = partition, self._sent[partition]
        produce, name = self._producers[topic].produce, self.names[topic]
        for serial in range(first, first + count):
            produce(name, b"%d" % serial, partition=number)
        self._sent[partition] += count
