"""Writes a group's topic, and reads the output of a Streams application."""
import logging
import threading
import time
from collections import Counter
from collections.abc import Iterable
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition  # type: ignore[import-not-found]
from system.cluster.faults.history import History
from system.trial.workloads import ACCEPTABLE_LAG, BACKLOG, Workload


class Traffic:
    """One record a second for each partition. Its value is the time, and its key's remainder is the partition."""

    def __init__(self, bootstrap: str, history: History, topic: str, workload: Workload, partitions: int) -> None:
        self.partitions = partitions
        self.ends: Counter[int] = Counter()  # As far as they are acknowledged.
        self._history, self._topic, self._workload = history, topic, workload
        self._settings = {"bootstrap.servers": bootstrap, "logger": logging.getLogger(topic), "reconnect.backoff.max.ms": 1000,
                          "topic.metadata.refresh.interval.ms": 3000, "metadata.max.age.ms": 900000}
        self._closing = threading.Event()
        jobs = [self._produce, self._read_output] if workload.type == "streams" else [self._produce]
        self._threads = [threading.Thread(target=job, daemon=True) for job in jobs]
        for thread in self._threads:
            thread.start()

    @property
    def busy(self) -> set[int]:
        return {partition for partition in range(self.partitions) if not self._workload.is_idle(partition)}

    def _delivered(self, error: object, record: Any) -> None:
        if not error and record.offset() is not None:
            self.ends[record.partition()] = record.offset() + 1

    def write(self, partitions: Iterable[int], count: int) -> None:
        """For partitions that are not busy. It returns when the records are acknowledged."""
        producer = Producer({**self._settings, "enable.idempotence": True})
        for partition in list(partitions) * count:
            producer.produce(self._topic, f"{time.monotonic():.3f}", str(partition), partition, on_delivery=self._delivered)
        producer.flush()

    def _produce(self) -> None:
        producer = Producer(self._settings)
        # Each record writes twice to the changelog, so a task starts with more state than may be restored at a move.
        backlog = ACCEPTABLE_LAG if self._workload.type == "streams" else BACKLOG
        written = 0
        while not self._closing.wait(0 if written < backlog else 1):
            # In an ordered group, three keys take turns, each with three records in a row.
            key = written // 3 % 3 if self._workload.ordered else written
            for partition in self.busy:
                try:
                    producer.produce(self._topic, f"{time.monotonic():.3f}", str(key * self.partitions + partition),
                                     partition, on_delivery=self._delivered)
                except Exception as unknown_partition:
                    logging.warning("%s: %s", self._topic, unknown_partition)
            written += 1
            if written >= backlog:
                producer.flush(0.5)
        producer.purge()
        producer.flush(1)

    def _read_output(self) -> None:
        consumer = Consumer({**self._settings, "group.id": "output", "enable.auto.commit": False})
        consumer.assign([TopicPartition(f"{self._topic}-out", 0, OFFSET_BEGINNING)])
        while not self._closing.is_set():
            if (record := consumer.poll(0.5)) is not None and not record.error():
                partition, offset, count, sent = record.value().split()
                self._history.record("output", group=self._topic, partition=int(partition), offset=int(offset),
                                     count=int(count), sent=float(sent))
        consumer.close()

    def close(self) -> None:
        self._closing.set()
        for thread in self._threads:
            thread.join()
