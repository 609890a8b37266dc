"""A librdkafka consumer and a Java one with the same interface. Neither decides anything: the member in group.py does."""

import subprocess
import threading
from collections import deque
from collections.abc import Mapping
from concurrent.futures import Executor, Future, wait
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple, Protocol

from bench.workloads.results import Json
from bench.workloads.traffic import Partition
from confluent_kafka import Consumer, KafkaException, TopicPartition  # type: ignore[import-not-found]
from support.host import CHECKOUT
from support.wait import TIMEOUT_S

SETTINGS = {
    "auto.offset.reset": "earliest",
    "enable.auto.commit": "false",
    # Small fetches make a busy member take its partitions in turns. The minimum saves CPU.
    "max.partition.fetch.bytes": 2048,
    "fetch.min.bytes": 2000,
}
FETCH_WAIT_MS = 1000


class Record(NamedTuple):
    partition: Partition
    offset: int
    serial: int


class Listener(Protocol):
    """Any thread may call these. The consumer gives the partitions up when `lose` returns."""

    def gain(self, partitions: list[Partition]) -> None: ...
    def lose(self, partitions: list[Partition]) -> None: ...
    def count_refused_commit(self) -> None: ...


@dataclass
class Subscription:
    group: str
    member: Json  # as in the workload's file
    names: dict[str, str]  # of the topics on the host, by their names in the file
    listener: Listener

    def __post_init__(self) -> None:
        self.topics = {name: topic for topic, name in self.names.items()}

    def settings(self, bootstrap: str, eager_assignor: str) -> Json:
        own = {"bootstrap.servers": bootstrap, "group.id": self.group, "client.id": self.member["id"]}
        if self.member.get("eager"):
            return SETTINGS | own | {"group.protocol": "classic", "partition.assignment.strategy": eager_assignor}
        return SETTINGS | own | {"group.protocol": "consumer"}


class LibrdkafkaConsumer:
    def __init__(self, subscription: Subscription, bootstrap: str, threads: Executor) -> None:
        self._subscription, self._threads = subscription, threads
        self._polling: Future[Any] | None = None
        listener = subscription.listener
        own = {"fetch.wait.max.ms": FETCH_WAIT_MS, "log_level": 2, "on_commit": self._report_refusal}
        self._consumer = Consumer(subscription.settings(bootstrap, "roundrobin") | own)
        self._consumer.subscribe(
            list(subscription.topics),
            on_assign=lambda _, some: listener.gain(self._partitions(some)),
            on_revoke=lambda _, some: listener.lose(self._partitions(some)),
        )

    @property
    def is_polling(self) -> bool:
        return self._polling is not None

    def poll(self) -> list[Record]:
        if self._subscription.member.get("revoke_ms"):
            # A slow revocation runs within the poll, and must not stop the driver's thread.
            self._polling = self._polling or self._threads.submit(self._consumer.poll, 0)
            if not wait([self._polling], 0.005).done:
                return []
            record, self._polling = self._polling.result(), None
        else:
            record = self._consumer.poll(0)
        if record is None:
            return []
        if record.error():
            raise KafkaException(record.error())
        partition = self._subscription.topics[record.topic()], record.partition()
        return [Record(partition, record.offset(), int(record.value()))]

    @property
    def can_commit(self) -> bool:
        """The client lets one thread in at a time, and a poll on another thread may be waiting for the member's lock."""
        return not self.is_polling

    def commit(self, offsets: Mapping[Partition, int], *, waits: bool) -> None:
        listed = [TopicPartition(self._subscription.names[topic], n, at) for (topic, n), at in offsets.items()]
        try:
            self._consumer.commit(offsets=listed, asynchronous=not waits)
        except KafkaException as error:
            self._report_refusal(error, listed)

    def close(self) -> None:
        if self._polling:
            self._polling.result()
        self._consumer.close()

    def _partitions(self, some: list[TopicPartition]) -> list[Partition]:
        return [(self._subscription.topics[one.topic], one.partition) for one in some]

    def _report_refusal(self, error: object, _: object) -> None:
        if error is not None:
            self._subscription.listener.count_refused_commit()


class Jvm:
    """The process of Consumers.java."""

    def __init__(self) -> None:
        # A consumer that closes with a new assignment pending would log a harmless stack trace.
        noisy = "org.apache.kafka.clients.consumer.internals.ConsumerMembershipManager"
        flags = [
            "-Xmx1g",
            *(f"-Dorg.slf4j.simpleLogger.{one}" for one in ("defaultLogLevel=error", f"log.{noisy}=off")),
        ]
        peer, source = CHECKOUT / "tests/peers/kafka/kafka.sh", Path(__file__).with_name("Consumers.java")
        command = [str(peer), "java", *flags, str(source)]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.consumers: dict[str, JavaConsumer] = {}
        self._writing = threading.Lock()
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()

    def tell(self, *words: str) -> None:
        assert self.process.stdin
        with self._writing:
            print(*words, file=self.process.stdin, flush=True)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()

    def _read(self) -> None:
        for line in self.process.stdout or ():
            name, what, *words = line.split()
            self.consumers[name].receive(what, [word.split(":") for word in words])


class JavaConsumer:
    """A poll returns at once. Its records come with a later one."""

    can_commit = True

    def __init__(self, subscription: Subscription, bootstrap: str, threads: Executor, jvm: Jvm) -> None:
        self._subscription, self._threads, self._jvm = subscription, threads, jvm
        self._name = str(len(jvm.consumers))
        self._batches: deque[list[Record]] = deque()
        self._closed = threading.Event()
        self.is_polling = False
        jvm.consumers[self._name] = self
        settings = subscription.settings(bootstrap, "org.apache.kafka.clients.consumer.RoundRobinAssignor") | {
            "fetch.max.wait.ms": FETCH_WAIT_MS,
            "max.poll.records": subscription.member["poll_records"],
            "isolation.level": "read_committed",
            "enable.metrics.push": "false",
        }
        jvm.tell(self._name, "join", ",".join(subscription.topics), *(f"{k}={v}" for k, v in settings.items()))

    def poll(self) -> list[Record]:
        assert self._jvm.reader.is_alive(), "the Java consumers have ended"
        if self._batches:
            self.is_polling = False
            return self._batches.popleft()
        if not self.is_polling:
            self.is_polling = True
            self._jvm.tell(self._name, "poll")
        return []

    def commit(self, offsets: Mapping[Partition, int], *, waits: bool) -> None:
        words = (f"{self._subscription.names[topic]}:{n}:{at}" for (topic, n), at in offsets.items())
        self._jvm.tell(self._name, "commit", "sync" if waits else "async", *words)

    def close(self) -> None:
        self._jvm.tell(self._name, "close")
        assert self._closed.wait(TIMEOUT_S), f"a Java consumer of {self._subscription.group} does not close"

    def receive(self, what: str, items: list[list[str]]) -> None:
        listener = self._subscription.listener
        partitions = [(self._subscription.topics[item[0]], int(item[1])) for item in items]
        match what:
            case "records":
                self._batches.append([Record(p, int(i[2]), int(i[3])) for p, i in zip(partitions, items, strict=True)])
            case "gain":
                listener.gain(partitions)
            case "lose":
                self._threads.submit(self._revoke, partitions)
            case "refused":
                listener.count_refused_commit()
            case "closed":
                self._closed.set()

    def _revoke(self, partitions: list[Partition]) -> None:
        self._subscription.listener.lose(partitions)
        self._jvm.tell(self._name, "resume")


class Clients:
    """Makes the consumers of one host. A member with `poll_records` gets a Java one."""

    def __init__(self, bootstrap: str, threads: Executor) -> None:
        self.bootstrap, self.threads = bootstrap, threads
        self._jvm: Jvm | None = None

    def subscribe(self, subscription: Subscription) -> LibrdkafkaConsumer | JavaConsumer:
        if not subscription.member.get("poll_records"):
            return LibrdkafkaConsumer(subscription, self.bootstrap, self.threads)
        self._jvm = self._jvm or Jvm()
        return JavaConsumer(subscription, self.bootstrap, self.threads, self._jvm)

    def close(self) -> None:
        if self._jvm:
            self._jvm.close()
