"""The share group `workers`, whose queue stands still for a different reason in two of its partitions."""

# mypy: disable-error-code="import-not-found,import-untyped"
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from confluent_kafka import AcknowledgeType, KafkaException, Producer, ShareConsumer
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Host

KEY = "private-key"


class WaitingQueue:
    """Its consumer releases the value "bad". Both features are turned on while it runs."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.accepted: list[str] = []
        host.create_topic("jobs", 3)
        host.set_group_config("workers", "share.auto.offset.reset", "earliest")
        self._producer = Producer({"bootstrap.servers": host.bootstrap})
        self._consumer = ShareConsumer(
            {
                "bootstrap.servers": host.bootstrap,
                "group.id": "workers",
                "share.acknowledgement.mode": "explicit",
                "fetch.wait.max.ms": 50,
            }
        )
        self._consumer.subscribe(["jobs"])
        self.put(0, KEY, "first")
        self.work_until("the first record", lambda: self.accepted)
        self.command(
            "config",
            "--set",
            "share.ordering=key",
            "--set",
            "share.release.backoff.mode=fixed",
            "--set",
            "share.release.backoff.ms=3600000",
        )

    def close(self) -> None:
        self._consumer.close()

    def command(self, name: str, *words: str) -> str:
        done = self.host.command("group", name, "workers", *words)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def put(self, partition: int, key: str, *values: str) -> None:
        for value in values:
            self._producer.produce("jobs", value, key, partition)
        assert self._producer.flush(TIMEOUT_S) == 0

    def work_until(self, what: str, condition: Callable[[], Any]) -> None:
        def step() -> Any:
            try:
                for record in self._consumer.poll(0.05):
                    if record.error():
                        continue
                    is_bad = record.value() == b"bad"
                    self._consumer.acknowledge(record, AcknowledgeType.RELEASE if is_bad else AcknowledgeType.ACCEPT)
                    if not is_bad:
                        self.accepted.append(record.value().decode())
                self._consumer.commit_sync()
            except KafkaException as failure:
                if failure.args[0].name() != "INVALID_MSG":  # librdkafka's name for CORRUPT_MESSAGE
                    raise
            return condition()

        wait_for(what, step)

    def steer(self, name: str, *words: str) -> str:
        """Runs a command while the consumer works."""
        with ThreadPoolExecutor(1) as pool:
            output = pool.submit(self.command, name, *words)
            self.work_until(name, output.done)
        return output.result()

    def block_key(self) -> None:
        """Offset 1 of partition 0 is delayed, and blocks two records."""
        self.put(0, KEY, "bad", "second", "third")
        self.put(0, "other", "passes")
        self.work_until("another key to pass", lambda: "passes" in self.accepted)

    def give_up(self, count: int, cause: str = "delivery_limit") -> None:
        """Turns both features off, and lets so many records of partition 1 use up their deliveries."""
        self.command("config", "--set", "share.ordering=none", "--set", "share.release.backoff.mode=off")
        self.put(1, "key", *["bad"] * count)
        series = f'muster_share_records_given_up_total{{cause="{cause}",group="workers"}} {count}\n'
        self.work_until("the records to be given up", lambda: series in self.host.get("/metrics"))

    def damage_batch(self) -> None:
        """Offset 0 of partition 2 gets a wrong checksum on the disk, and the group is rewound to it."""
        self.put(2, KEY, "to be damaged")
        self.put(2, KEY, "behind the damage")
        self.work_until("both records", lambda: "behind the damage" in self.accepted)
        self.accepted.clear()
        (segment,) = [path for path in self.host.data_dir.rglob("*.log") if b"to be damaged" in path.read_bytes()]
        with segment.open("r+b") as file:
            file.seek(file.read().index(b"to be damaged"))
            file.write(b"X")
        self.steer("reset-offsets", "--topic", "jobs:2", "--to-offset", "0", "--live", "--execute")
        self.work_until("the gauge", lambda: self.host.metric("muster_share_partition_unreadable") == 1)
