"""A topic of jobs for the workers."""

# mypy: disable-error-code="import-not-found"
import uuid
from collections.abc import Iterable, Sequence
from contextlib import closing
from typing import NamedTuple

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType
from support.host import Host, Settings
from support.kafka_wire import Connection
from support.wait import TIMEOUT_S, wait_for
from system.faults.reload.deployments import command


class Job(NamedTuple):
    key: object
    work_ms: int = 0
    failures: int = 0
    value: bytes = b"." * 100
    partition: int = 0


class Record(NamedTuple):
    partition: int
    offset: int
    key: str
    timestamp: int
    size: int
    job: str


class Topic:
    def __init__(self, broker: str, partitions: int = 1, configs: Settings | None = None, prefix: str = "jobs") -> None:
        self.name, self._partitions = f"{prefix}.{uuid.uuid4().hex[:8]}", partitions
        self._client = {"bootstrap.servers": broker}
        self._admin = AdminClient(self._client)
        self._admin.create_topics([NewTopic(self.name, partitions, config=dict(configs or {}))])[self.name].result(
            TIMEOUT_S
        )
        wait_for("the topic", lambda: self.name in self._admin.list_topics(timeout=TIMEOUT_S).topics)

    def configure_group(self, host: Host, configs: Settings) -> None:
        """The group of the same name is ordered and begins at the log's start, unless `configs` say otherwise."""
        values = {"share.ordering": "key", "share.auto.offset.reset": "earliest", **configs}
        command(host, "group", "config", self.name, *(f"--set={name}={value}" for name, value in values.items()))

    def stop_compaction(self) -> None:
        entry = ConfigEntry("cleanup.policy", "delete", incremental_operation=AlterConfigOpType.SET)
        resource = ConfigResource(ResourceType.TOPIC, self.name, incremental_configs=[entry])
        self._admin.incremental_alter_configs([resource])[resource].result(TIMEOUT_S)
        wait_for(
            "the new policy",
            lambda: (
                self._admin.describe_configs([resource])[resource].result(TIMEOUT_S)[entry.name].value == entry.value
            ),
        )

    def write(self, jobs: Iterable[Job], codec: str = "none", commits: bool | None = None, batch: int = 10000) -> None:
        """With `commits`, it writes a transaction. A record batch has at most `batch` jobs."""
        errors = []
        producer = Producer(
            {
                **self._client,
                "compression.type": codec,
                "message.max.bytes": 100 << 20,
                "max.in.flight": 1,
                "batch.num.messages": batch,
                "on_delivery": lambda error, _: errors.append(error),
                "delivery.report.only.error": True,
                **({} if commits is None else {"transactional.id": uuid.uuid4().hex}),
            }
        )
        producer.list_topics(self.name, timeout=TIMEOUT_S)
        if commits is not None:
            producer.init_transactions(TIMEOUT_S)
            producer.begin_transaction()
        for job in jobs:
            producer.produce(
                self.name, job.value, str(job.key), job.partition, headers={"job": f"{job.work_ms} {job.failures}"}
            )
        assert producer.flush(TIMEOUT_S) == 0 and not errors, errors[:3]
        if commits is not None:
            (producer.commit_transaction if commits else producer.abort_transaction)(TIMEOUT_S)

    def read(self, partitions: Sequence[int] = ()) -> set[Record]:
        """Returns what a plain consumer with read_committed gets, by default from all partitions."""
        partitions = partitions or range(self._partitions)
        records, ended = set(), set[int]()
        with closing(
            Consumer(
                {
                    **self._client,
                    "group.id": "plain",
                    "enable.auto.commit": False,
                    "enable.partition.eof": True,
                    "fetch.wait.max.ms": 10,
                    "fetch.queue.backoff.ms": 10,
                }
            )
        ) as consumer:
            consumer.assign([TopicPartition(self.name, partition, OFFSET_BEGINNING) for partition in partitions])
            while len(ended) < len(partitions):
                one = consumer.poll(TIMEOUT_S)
                assert one is not None, f"cannot read {self.name} to its end"
                if one.error():
                    assert one.error().code() == KafkaError._PARTITION_EOF, one.error()
                    ended.add(one.partition())
                else:
                    records.add(
                        Record(
                            one.partition(),
                            one.offset(),
                            one.key().decode(),
                            one.timestamp()[1],
                            len(one),
                            one.headers()[0][1].decode(),
                        )
                    )
        return records

    def on_kafka(self) -> tuple[str, int]:
        """Returns the folder and the bytes of partition 0 on a single Kafka broker."""
        with closing(Connection(self._client["bootstrap.servers"])) as broker:
            result = broker.call("DescribeLogDirs", {"Topics": [{"Topic": self.name, "Partitions": [0]}]}, 2)[
                "Results"
            ][0]
        return f"{result['LogDir']}/{self.name}-0", result["Topics"][0]["Partitions"][0]["PartitionSize"]
