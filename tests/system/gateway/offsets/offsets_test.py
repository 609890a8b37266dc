"""Offsets through the gateway on a real Kafka cluster: cut-over, the way back, fencing and expiry.

The expiry test needs a cluster with offsets.retention.minutes=1 and a short check interval.
"""
import os
import re
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

ROOT = Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / 'tests/peers/streams'))
from wire import Out, Server  # noqa: E402

UPSTREAM = os.environ['KAFKA_UPSTREAM']
LOAD_IN_PROGRESS, NOT_AVAILABLE, NOT_COORDINATOR, FENCED_INSTANCE_ID = 14, 15, 16, 82


def until(what: str, condition: Callable[[], Any], seconds: float = 60) -> Any:
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f'not within {seconds} s: {what}'
        time.sleep(0.1)
    return result


def java(*arguments: str) -> str:
    libs = subprocess.check_output([ROOT / 'tests/peers/kafka/kafka.sh', 'libs'], text=True).strip()
    command = ['java', '-Xmx128m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', f'{libs}/*', *arguments]
    result = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    assert result.returncode == 0, result.stderr
    return result.stdout


class Muster:
    """A gateway that keeps its data directory across restarts."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.start()

    def start(self) -> None:
        settings = ['listener.bind=127.0.0.1:0', 'admin.bind=127.0.0.1:0', f'host.data_dir={self.folder}/data',
                    'group.initial.rebalance.delay.ms=0']
        command = [f'{os.environ["MUSTER_BUILD"]}/bin/muster', 'serve', '--upstream', UPSTREAM]
        with open(self.folder / 'log', 'w') as log:
            self.process = subprocess.Popen(command + [f'--set={one}' for one in settings], stdout=log, stderr=log)
        found = until('Muster listens', lambda: re.search(r'listening on (\S+:(\d+)).*\nadmin on (\S+)', self.log()))
        self.address, self.port, self.admin = found[1], int(found[2]), found[3]

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def log(self) -> str:
        return (self.folder / 'log').read_text()

    def placeholders(self, state: str) -> int:
        with urllib.request.urlopen(f'http://{self.admin}/metrics') as response:
            found = re.search(rf'muster_upstream_placeholders{{.*state="{state}".*}} (\d+)', response.read().decode())
        assert found
        return int(found[1])


class Member:
    """A classic member that needs no heartbeats, for partition 0 of one topic."""

    def __init__(self, port: int, group: str, topic: str) -> None:
        self.server, self.group, self.topic = Server(port), group, topic
        self.generation, self.id, self.instance = -1, '', None

    def join(self) -> 'Member':
        def attempt() -> bool:
            body = Out().text(self.group).i32(600_000).i32(60_000).text('').text('only').text('test')
            reply = self.server.ask(11, 6, body.varint(2).text('test').text('').end().end())
            _, error, self.generation = reply.i32(), reply.i16(), reply.i32()
            assert error in (0, LOAD_IN_PROGRESS, NOT_COORDINATOR), error
            _, _, self.id = reply.text(), reply.text(), reply.text()
            return error == 0

        until('the group is joined', attempt)
        self.instance = 'only'
        reply = self.server.ask(14, 4, self.identity().varint(1).end())
        assert (reply.i32(), reply.i16()) == (0, 0)
        return self

    def identity(self) -> Out:
        return Out().text(self.group).i32(self.generation).text(self.id).text(self.instance)

    def try_commit(self, offset: int) -> int:
        body = self.identity().varint(2).text(self.topic).varint(2).i32(0).i64(offset).i32(-1).text('')
        reply = self.server.ask(8, 8, body.end().end().end())
        _ = reply.i32(), reply.varint(), reply.text(), reply.varint(), reply.i32()
        return reply.i16()

    def commit(self, offset: int) -> None:
        """Repeats the commit after the errors that Kafka's clients retry."""
        def attempt() -> bool:
            error = self.try_commit(offset)
            assert error in (0, LOAD_IN_PROGRESS, NOT_AVAILABLE, NOT_COORDINATOR), error
            return error == 0

        until('the commit succeeds', attempt, 300)

    def leave(self) -> None:
        reply = self.server.ask(13, 4, Out().text(self.group).varint(2).text(self.id).text('only').end().end())
        assert (reply.i32(), reply.i16()) == (0, 0)


class Fixture(unittest.TestCase):
    def setUp(self) -> None:
        self.group = self.topic = f'offsets-{uuid.uuid4().hex[:8]}'
        self.upstream = AdminClient({'bootstrap.servers': UPSTREAM})
        self.upstream.create_topics([NewTopic(self.topic, 1)])[self.topic].result()
        producer = Producer({'bootstrap.servers': UPSTREAM, 'enable.idempotence': True})
        for number in range(100):
            producer.produce(self.topic, str(number))
        self.assertEqual(producer.flush(30), 0)
        self.muster = Muster(Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.addCleanup(lambda: print(*re.findall('.* (?:warning|error) .*', self.muster.log())[:20], sep='\n'))
        self.addCleanup(self.muster.kill)

    def consumer(self, address: str, protocol: str = 'classic') -> Consumer:
        consumer = Consumer({'bootstrap.servers': address, 'group.id': self.group, 'group.protocol': protocol,
                             'enable.auto.commit': False, 'auto.offset.reset': 'earliest', 'log_level': 0})
        consumer.subscribe([self.topic])
        self.addCleanup(consumer.close)
        return consumer

    def read(self, consumer: Consumer, first: int, commit: bool = True) -> None:
        """Reads and commits ten records, which must begin at `first`."""
        def record() -> Any:
            message = consumer.poll(0.1)
            return [message] if message is not None and not message.error() else None

        messages = [until('a record arrives', record)[0] for _ in range(10)]
        self.assertEqual([message.offset() for message in messages], list(range(first, first + 10)))
        if commit:
            consumer.commit(messages[-1], asynchronous=False)

    def committed(self, group: str) -> int:
        asked = ConsumerGroupTopicPartitions(group, [TopicPartition(self.topic, 0)])
        return max(-1, self.upstream.list_consumer_group_offsets([asked])[group].result().topic_partitions[0].offset)

    def described(self) -> Any:
        return self.upstream.describe_consumer_groups([self.group])[self.group].result()

    def remove_placeholder(self) -> None:
        """Runs the program that the manual gives."""
        source = re.search(r'```java\n(.*?)```', (ROOT / 'docs/cut-over.md').read_text(), re.S)
        assert source
        program = self.muster.folder / 'RemovePlaceholder.java'
        program.write_text(source[1])
        settings = self.muster.folder / 'admin.properties'
        settings.write_text(f'bootstrap.servers={UPSTREAM}\n')
        java(str(program), str(settings), self.group)

    def cut_over_and_back(self, direct_protocol: str) -> None:
        old = self.consumer(UPSTREAM, direct_protocol)
        self.read(old, 0)
        new = self.consumer(self.muster.address, 'consumer')
        until('the placeholder is refused', lambda: self.assertIsNone(new.poll(0)) or self.muster.placeholders('blocked'))
        self.assertIn("stop the group's members that connect to the upstream directly", self.muster.log())
        self.assertIsNone(new.poll(3))
        self.read(old, 10)
        old.close()
        self.read(new, 20)
        self.assertEqual(self.committed(self.group), 30)

        early = self.consumer(UPSTREAM)
        self.assertEqual(early.poll(30).error().name(), 'INCONSISTENT_GROUP_PROTOCOL')
        early.close()
        self.read(new, 30)
        new.close()
        until('the placeholder leaves', lambda: not self.described().members)
        self.read(self.consumer(UPSTREAM, direct_protocol), 40)


class Offsets(Fixture):
    def test_classic_group_moves_to_muster_and_back(self) -> None:
        self.cut_over_and_back('classic')

    def test_way_back_without_muster(self) -> None:
        Member(self.muster.port, self.group, self.topic).join().commit(10)
        self.muster.kill()
        self.remove_placeholder()
        direct = self.consumer(UPSTREAM)
        self.read(direct, 10)
        # A Muster that returns with its old state must not disturb the group.
        self.muster.start()
        until('the placeholder is refused', lambda: self.muster.placeholders('blocked') == 1)
        self.read(direct, 20)
        self.assertEqual(self.committed(self.group), 30)

    def test_lag_tool_works_on_the_upstream_and_through_muster(self) -> None:
        self.read(self.consumer(self.muster.address, 'consumer'), 0)
        for address in (UPSTREAM, self.muster.address):
            table = java('org.apache.kafka.tools.consumer.group.ConsumerGroupCommand', '--bootstrap-server', address,
                         '--describe', '--group', self.group)
            self.assertRegex(table, rf'{self.group} +{self.topic} +0 +10 +100 +90 ')

    def test_removed_placeholder_returns_with_the_next_commit(self) -> None:
        member = Member(self.muster.port, self.group, self.topic).join()
        member.commit(1)
        self.remove_placeholder()
        self.assertEqual(member.try_commit(2), NOT_AVAILABLE)
        self.assertEqual(self.committed(self.group), 1)
        self.assertEqual(member.try_commit(3), 0)
        self.assertEqual(self.committed(self.group), 3)

    def test_restart_fences_commits_of_the_previous_run(self) -> None:
        Member(self.muster.port, self.group, self.topic).join().commit(1)
        before = self.described()
        late = Member(before.coordinator.port, self.group, self.topic)
        late.generation, late.id, late.instance = 1, before.members[0].member_id, 'muster'
        self.assertEqual(late.try_commit(2), 0)
        self.muster.kill()
        self.muster.start()
        until('the placeholder joins again', lambda: self.muster.placeholders('ready') == 1)
        self.assertEqual(late.try_commit(3), FENCED_INSTANCE_ID)
        self.assertEqual(self.committed(self.group), 2)

    def test_next_owner_waits_for_a_transaction_and_the_former_one_is_refused(self) -> None:
        first = self.consumer(self.muster.address, 'consumer')
        self.read(first, 0, commit=False)
        membership = first.consumer_group_metadata()
        producer = Producer({'bootstrap.servers': self.muster.address, 'transactional.id': self.group, 'log_level': 0})
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.send_offsets_to_transaction([TopicPartition(self.topic, 0, 10)], membership, 60)
        first.close()
        second = self.consumer(self.muster.address, 'consumer')
        self.assertIsNone(second.poll(5))
        producer.commit_transaction(60)
        self.read(second, 10)
        producer.begin_transaction()
        with self.assertRaisesRegex(KafkaException, 'UNKNOWN_MEMBER_ID'):
            producer.send_offsets_to_transaction([TopicPartition(self.topic, 0, 11)], membership, 60)
        producer.abort_transaction(60)
        self.assertEqual(self.committed(self.group), 20)

    def test_offsets_outlive_retention_and_a_restart_while_the_group_has_members(self) -> None:
        Member(self.muster.port, self.group, self.topic).join().commit(1)
        self.muster.kill()
        self.muster.start()
        control = f'{self.group}-without-members'
        Member(self.muster.port, control, self.topic).commit(1)
        until('a younger offset expires', lambda: self.committed(control) == -1, 120)
        time.sleep(3)
        self.assertEqual(self.committed(self.group), 1)

    def test_a_thousand_groups_start_at_once(self) -> None:
        def start(number: int) -> Member:
            member = Member(self.muster.port, f'{self.group}-{number}', self.topic).join()
            member.commit(number)
            return member

        began = time.monotonic()
        with ThreadPoolExecutor(1000) as pool:
            members = list(pool.map(start, range(1000)))
        print(f'all had committed after {time.monotonic() - began:.0f} s', file=sys.stderr)
        self.assertEqual(self.muster.placeholders('ready'), 1000)
        self.assertEqual([self.committed(member.group) for member in members], list(range(1000)))
        for member in members:
            member.leave()
            member.server.socket.close()
        until('all placeholders leave', lambda: self.muster.placeholders('ready') + self.muster.placeholders('waiting') == 0)


class SinceKafka4(Fixture):
    def test_consumer_group_moves_to_muster_and_back(self) -> None:
        self.cut_over_and_back('consumer')


if __name__ == '__main__':
    unittest.main(warnings='ignore')
