"""Classic consumers follow the server's assignor `lopsided`: server_assignment_test.py BOOTSTRAP STRATEGIES COMMAND...

`COMMAND BOOTSTRAP NAME STRATEGY` starts one member, which consumes topic NAME in group NAME, commits its offsets and prints
"PARTITION OFFSET" for each record. With `librdkafka` or `kafka-python` as its first argument, this file is such a command.
"""

import secrets
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, Producer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType
from support.wait import wait_for

PARTITIONS = list(range(6))
LOPSIDED = [[0, 2, 3, 4, 5], [1]]


def librdkafka_member(boot, name, strategy):
    consumer = Consumer(
        {
            "bootstrap.servers": boot,
            "group.id": name,
            "group.protocol": "classic",
            "partition.assignment.strategy": strategy,
            "auto.offset.reset": "earliest",
            "auto.commit.interval.ms": 500,
            "heartbeat.interval.ms": 500,
            "session.timeout.ms": 10000,
        }
    )
    consumer.subscribe([name])
    while True:
        record = consumer.poll()
        assert not record.error(), record.error()
        print(record.partition(), record.offset(), flush=True)


def kafka_python_member(boot, name, strategy):
    from kafka import KafkaConsumer
    from kafka.coordinator.assignors.range import RangePartitionAssignor
    from kafka.coordinator.assignors.sticky.sticky_assignor import StickyPartitionAssignor

    assignor = {"range": RangePartitionAssignor, "sticky": StickyPartitionAssignor}[strategy]
    for record in KafkaConsumer(
        name,
        bootstrap_servers=boot,
        group_id=name,
        partition_assignment_strategy=[assignor],
        auto_offset_reset="earliest",
        auto_commit_interval_ms=500,
        heartbeat_interval_ms=500,
        session_timeout_ms=10000,
        isolation_level="read_committed",
    ):
        print(record.partition, record.offset, flush=True)


class Member:
    def __init__(self, command):
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        self.records = set()
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        for line in self.process.stdout:
            self.records.add(tuple(map(int, line.split())))

    def partitions_at(self, offset):
        assert self.process.poll() is None, f"a member ended with {self.process.returncode}"
        return [partition for partition in PARTITIONS if (partition, offset) in self.records]

    def kill(self):
        self.process.kill()
        self.process.wait()


class Scenario:
    def __init__(self, boot, strategy, command):
        self.strategy, self.name = strategy, f"{strategy}-{secrets.token_hex(6)}"
        self.command = [*command, boot, self.name, strategy]
        self.admin = AdminClient({"bootstrap.servers": boot})
        self.producer = Producer({"bootstrap.servers": boot})
        self.members, self.end_offset = [], 0

    def select(self, assignor):
        operation = AlterConfigOpType.SET if assignor else AlterConfigOpType.DELETE
        entry = ConfigEntry("consumer.assignor.name", assignor, incremental_operation=operation)
        group = ConfigResource(ResourceType.GROUP, self.name, incremental_configs=[entry])
        self.admin.incremental_alter_configs([group])[group].result(20)

    def split(self):
        """Produces a record to each partition, and returns the partitions whose record each member received."""
        for partition in PARTITIONS:
            self.producer.produce(self.name, "v", partition=partition)
        assert self.producer.flush(20) == 0, "records were not sent"
        self.end_offset += 1
        time.sleep(1)
        return sorted(member.partitions_at(self.end_offset - 1) for member in self.members)

    def lowest_commit(self):
        group = self.admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(self.name)])[self.name].result(20)
        offsets = {one.partition: one.offset for one in group.topic_partitions}
        return min(offsets.get(partition, 0) for partition in PARTITIONS)

    def described(self):
        """What a tool sees that knows only DescribeGroups."""
        return [(group.state, len(group.members)) for group in self.admin.list_groups(self.name, timeout=20)]

    def wait(self, what, want, seen):
        start = time.monotonic()
        wait_for(f"{self.strategy}: {what} = {want}", seen, until=lambda last: last == want, pause=0.1)
        print(f"  ok: {self.strategy}: {what} = {want} ({time.monotonic() - start:.1f} s)\n", end="", flush=True)

    def steps(self):
        self.admin.create_topics([NewTopic(self.name, len(PARTITIONS), 1)])[self.name].result(20)
        self.select("lopsided")
        self.members.append(Member(self.command))
        self.wait("new group", [PARTITIONS], self.split)
        self.members.append(Member(self.command))
        self.wait("second member", LOPSIDED, self.split)
        self.select(None)
        self.wait("sizes when turned off", [3, 3], lambda: [len(partitions) for partitions in self.split()])
        self.select("lopsided")
        self.wait("turned on again", LOPSIDED, self.split)
        self.wait("DescribeGroups", [("Stable", 2)], self.described)
        committed = self.end_offset
        self.wait("offsets committed", True, lambda: self.split() == LOPSIDED and self.lowest_commit() >= committed)
        self.wait(
            "distinct records",
            self.end_offset * len(PARTITIONS),
            lambda: len(self.members[0].records | self.members[1].records),
        )
        self.members.pop().kill()
        self.wait("after a member died", [PARTITIONS], self.split)

    def run(self):
        try:
            self.steps()
        finally:
            for member in self.members:
                member.kill()


def main(boot, strategies, *command):
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda strategy: Scenario(boot, strategy, command).run(), strategies.split(",")))
    print("PASS server-assignment")


if member_main := {"librdkafka": librdkafka_member, "kafka-python": kafka_python_member}.get(sys.argv[1]):
    member_main(*sys.argv[2:])
else:
    main(*sys.argv[1:])
