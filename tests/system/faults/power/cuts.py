"""cuts.py SEED COUNT: stops a host COUNT times under load, mostly by a power failure, and checks what its clients were told.

The seed decides the moments, the disk's speed, what the disk keeps and what the clients send. It does not decide how threads interleave.
"""

import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path
from random import Random
from threading import Event

from support.kafka_wire import Connection
from support.wait import wait_for
from system.faults.power import records
from system.faults.power.clients import (
    Client,
    Consumer,
    IdempotentProducer,
    Reader,
    ShareConsumer,
    TransactionalProducer,
)
from system.faults.power.machine import Machine

# Every key is unique, so compaction only merges these small segments and drops aborted records.
TOPICS: dict[str, dict[str, object]] = {
    "plain": {},
    "compacted": {"cleanup.policy": "compact", "internal.segment.bytes": 2000, "min.cleanable.dirty.ratio": 0},
}
SETTINGS = {"log.cleaner.backoff.ms": 50, "group.share.delivery.count.limit": 10}


def work(client: Client, address: str, has_worked: Event) -> None:
    with suppress(ConnectionError), closing(Connection(address)) as client.connection:
        client.begin()
        while True:
            client.step()
            has_worked.set()


class Scenario:
    def __init__(self, machine: Machine, random: Random) -> None:
        self.machine, self.random = machine, random
        connection = machine.connect()
        ids = {topic: records.create(connection, topic, configs) for topic, configs in TOPICS.items()}
        machine.succeed("group", "config", "jobs", "--set", "share.auto.offset.reset=earliest")
        self.idempotent = [
            IdempotentProducer(f"i{number}", topic, Random(random.random()))
            for number, topic in enumerate([*TOPICS, "plain"])
        ]
        self.transactional = [TransactionalProducer(f"t{n}", list(TOPICS), Random(random.random())) for n in range(2)]
        self.uncommitted: list[Reader] = [
            Consumer("all", "plain", committed=False),
            ShareConsumer("jobs", "plain", ids["plain"]),
        ]
        self.committed: list[Reader] = [Consumer(f"of-{topic}", topic, committed=True) for topic in TOPICS]
        self.clients: list[Client] = [*self.idempotent, *self.transactional, *self.uncommitted, *self.committed]

    def run_and_stop(self) -> None:
        """A third of the stops come at any time, and the others once every client is at work."""
        self.machine.simulate_syncs(self.random.choice([0.0005, 0.003, 0.01]))
        events = [Event() for _ in self.clients]
        with ThreadPoolExecutor(len(self.clients)) as pool:
            jobs = [
                pool.submit(work, client, self.machine.bootstrap, event)
                for client, event in zip(self.clients, events, strict=True)
            ]
            try:
                if self.random.random() < 2 / 3:
                    wait_for(
                        "every client to work",
                        lambda: all(event.is_set() for event in events) or any(job.done() for job in jobs),
                        pause=0.01,
                    )
                time.sleep(self.random.uniform(0, 0.3))
                assert self.machine.process.poll() is None, "the host has ended by itself"
            finally:
                self.machine.kill()
            for job in jobs:
                job.result()
        # A plain kill leaves unsynced data to the next process.
        if self.random.random() < 0.8:
            self.machine.cut_power(Random(self.random.random()))
        self.machine.start()

    def check(self) -> None:
        for client in self.clients:
            client.connection = self.machine.connect()
            client.begin()
        connection = self.machine.connect()
        for topic in TOPICS:
            self.await_no_open_transaction(connection, topic)
        visible = {topic: records.read_all(connection, topic, committed=True) for topic in TOPICS}
        for topic, texts in visible.items():
            assert len(set(texts.values())) == len(texts), f"{topic} has a record twice"
        for producer in self.idempotent:
            lost = producer.acknowledged.items() - visible[producer.topic].items()
            assert producer.acknowledged, producer.name
            assert not lost, f"acknowledged records are lost: {sorted(lost)}"
        for transactional in self.transactional:
            self.check_transactions(transactional, visible)
        for reader in self.committed:
            self.check_reader(reader, visible[reader.topic])
        for reader in self.uncommitted:
            self.check_reader(reader, records.read_all(connection, reader.topic))
        print({topic: len(texts) for topic, texts in visible.items()}, [one.count for one in self.transactional])

    @staticmethod
    def await_no_open_transaction(connection: Connection, topic: str) -> None:
        def unstable() -> int:
            partition = records.fetch(connection, topic, 0)
            return int(partition["HighWatermark"] - partition["LastStableOffset"])

        wait_for(f"the transactions in {topic} to end", unstable, until=lambda count: count == 0)

    @staticmethod
    def check_transactions(producer: TransactionalProducer, visible: dict[str, dict[int, str]]) -> None:
        first, second = ({t for t in texts.values() if t.startswith(f"{producer.name}-")} for texts in visible.values())
        assert first == second, f"transactions are half visible: {first ^ second}"
        assert producer.committed <= first, f"committed transactions are lost: {producer.committed - first}"
        assert first <= producer.to_commit, f"aborted transactions are visible: {first - producer.to_commit}"
        assert producer.count == len(first), f"{producer.name} counts {producer.count} of {len(first)} transactions"

    @staticmethod
    def check_reader(reader: Reader, texts: dict[int, str]) -> None:
        def unread() -> list[int]:
            reader.step()
            return sorted(texts.keys() - reader.seen.keys())

        wait_for(f"{reader.group} to read every record", unread, until=lambda offsets: not offsets, pause=0)
        lost = reader.seen.items() - texts.items()
        assert not lost, f"{reader.group} has read records that the log lacks: {sorted(lost)}"


def main(seed: int, count: int) -> None:
    with tempfile.TemporaryDirectory() as folder:
        machine = Machine(Path(folder), SETTINGS)
        machine.simulate_syncs(0)
        with machine.start():
            machine.await_ready()
            scenario = Scenario(machine, Random(seed))
            for _ in range(count):
                scenario.run_and_stop()
            machine.simulate_syncs(0)
            scenario.check()


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
