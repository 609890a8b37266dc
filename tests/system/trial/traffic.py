"""Writes a group's topic, and reads the output of a Streams application."""

import itertools
import logging
import threading
import time
from collections import Counter
from collections.abc import Iterable
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer, TopicPartition  # type: ignore[import-not-found]
from confluent_kafka.admin import AdminClient  # type: ignore[import-not-found]
from support.wait import wait_for
from system.cluster.faults.history import History
from system.trial.workloads import ABORTED_KEY, ACCEPTABLE_LAG, BACKLOG, SESSION_MS, Workload

TRANSACTION_STEP_S = 10


class Traffic:
    """One record a second for each partition. Its value is the time, and its key's remainder is the partition."""

    def __init__(self, bootstrap: str, history: History, topic: str, workload: Workload, partitions: int) -> None:
        self.partitions = partitions
        self.ends: Counter[int] = Counter()  # As far as they are acknowledged.
        self._history, self._topic, self._workload = history, topic, workload
        self._settings = {
            "bootstrap.servers": bootstrap,
            "logger": logging.getLogger(topic),
            "reconnect.backoff.max.ms": 1000,
            "topic.metadata.refresh.interval.ms": 3000,
            "metadata.max.age.ms": 900000,
        }
        self._closing = threading.Event()
        jobs = [self._transact if workload.ordered else self._produce] + [self._read_output] * (
            workload.type == "streams"
        )
        self._threads = [threading.Thread(target=job, daemon=True) for job in jobs]
        for thread in self._threads:
            thread.start()

    @property
    def busy(self) -> set[int]:
        return {partition for partition in range(self.partitions) if not self._workload.is_idle(partition)}

    def _delivered(self, error: object, record: Any) -> None:
        if not error and record.offset() is not None:
            self.ends[record.partition()] = max(self.ends[record.partition()], record.offset() + 1)

    def write(self, partitions: Iterable[int], count: int, key: str = "") -> None:
        """Without a key, it is for partitions that are not busy. It returns when the records are acknowledged."""
        producer = Producer({**self._settings, "enable.idempotence": True})
        for partition in list(partitions) * count:
            producer.produce(
                self._topic, f"{time.monotonic():.3f}", key or str(partition), partition, on_delivery=self._delivered
            )
        producer.flush()

    def _produce(self) -> None:
        producer = Producer(self._settings)
        # Each record writes twice to the changelog, so a task starts with more state than may be restored at a move.
        backlog = ACCEPTABLE_LAG if self._workload.type == "streams" else BACKLOG
        written = 0
        while not self._closing.wait(0 if written < backlog else 1):
            for partition in self.busy:
                try:
                    producer.produce(
                        self._topic,
                        f"{time.monotonic():.3f}",
                        str(written * self.partitions + partition),
                        partition,
                        on_delivery=self._delivered,
                    )
                except Exception as unknown_partition:
                    logging.warning("%s: %s", self._topic, unknown_partition)
            written += 1
            if written >= backlog:
                producer.flush(0.5)
        producer.purge()
        producer.flush(1)

    def _write_transaction(self, producer: Any, numbers: range, commits: bool) -> None:
        """Three keys take turns, each with three records in a row."""
        records: list[Any] = []
        producer.begin_transaction()
        for number, partition in itertools.product(numbers, self.busy):
            key = str(number // 3 % 3 * self.partitions + partition) if commits else ABORTED_KEY
            producer.produce(
                self._topic,
                f"{time.monotonic():.3f}",
                key,
                partition,
                on_delivery=lambda _, record: records.append(record),
            )
        producer.flush(TRANSACTION_STEP_S)
        if not commits:
            producer.abort_transaction(TRANSACTION_STEP_S)
            return
        producer.commit_transaction(TRANSACTION_STEP_S)
        for record in records:
            self._delivered(None, record)

    def _transact(self) -> None:
        written = 0
        while not self._closing.wait(0.2):
            producer = Producer(
                {**self._settings, "transactional.id": self._topic, "transaction.timeout.ms": SESSION_MS}
            )
            try:
                producer.init_transactions(TRANSACTION_STEP_S)
                while not self._closing.wait(min(written, 1)):
                    numbers = range(written, max(written + 1, BACKLOG))
                    self._write_transaction(producer, numbers, commits=True)
                    written = numbers.stop
                    if written % 4 == 0:
                        self._write_transaction(producer, numbers, commits=False)
            except KafkaException as failure:  # The next producer ends the transaction.
                logging.warning("%s: %s", self._topic, failure)

    def committed(self, partition: int) -> list[int]:
        """Reads from the log which offsets have records for the group, at least up to the partition's end."""
        end, offsets = self.ends[partition], list[int]()
        if not self._workload.ordered:
            return list(range(end))
        with Consumer(
            {**self._settings, "group.id": "output", "enable.auto.commit": False, "auto.offset.reset": "earliest"}
        ) as consumer:
            consumer.assign([TopicPartition(self._topic, partition, OFFSET_BEGINNING)])

            def has_read_all() -> bool:
                offsets.extend(record.offset() for record in consumer.consume(10000, 0.2) if not record.error())
                return max(offsets, default=-1) >= end - 1

            wait_for("the topic's records", has_read_all, 90)
        return offsets

    def delete_before(self, partition: int, offset: int) -> None:
        admin = AdminClient(self._settings)

        def attempt() -> bool:
            [result] = admin.delete_records(
                [TopicPartition(self._topic, partition, offset)], request_timeout=10
            ).values()
            if failure := result.exception():
                logging.warning("%s: %s", self._topic, failure)
            return not failure

        wait_for("a purge", attempt, 90, pause=1)

    def _read_output(self) -> None:
        consumer = Consumer({**self._settings, "group.id": "output", "enable.auto.commit": False})
        consumer.assign([TopicPartition(f"{self._topic}-out", 0, OFFSET_BEGINNING)])
        while not self._closing.is_set():
            if (record := consumer.poll(0.5)) is not None and not record.error():
                partition, offset, count, sent = record.value().split()
                self._history.record(
                    "output",
                    group=self._topic,
                    partition=int(partition),
                    offset=int(offset),
                    count=int(count),
                    sent=float(sent),
                )
        consumer.close()

    def close(self) -> None:
        self._closing.set()
        for thread in self._threads:
            thread.join()
