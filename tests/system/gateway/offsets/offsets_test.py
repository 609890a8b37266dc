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
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from support.host import CHECKOUT, Host
from support.kafka_wire import Connection, Message
from support.wait import wait_for

UPSTREAM = os.environ['KAFKA_UPSTREAM']
LOAD_IN_PROGRESS, NOT_AVAILABLE, NOT_COORDINATOR, FENCED_INSTANCE_ID = 14, 15, 16, 82


def java(*arguments: str) -> str:
    libs = subprocess.check_output([CHECKOUT / 'tests/peers/kafka/kafka.sh', 'libs'], text=True).strip()
    command = ['java', '-Xmx128m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', f'{libs}/*', *arguments]
    result = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    assert result.returncode == 0, result.stderr
    return result.stdout


class Gateway(Host):
    def placeholders(self, state: str) -> int:
        found = re.search(rf'muster_upstream_placeholders{{.*state="{state}".*}} (\d+)', self.http('GET', '/metrics').text)
        assert found
        return int(found[1])


class Member:
    """A classic member that needs no heartbeats, for partition 0 of one topic."""

    def __init__(self, port: int, group: str, topic: str) -> None:
        self.server, self.group, self.topic = Connection(f'127.0.0.1:{port}'), group, topic
        self.server.socket.settimeout(300)
        self.generation, self.id, self.instance = -1, '', None

    def join(self) -> 'Member':
        def attempt() -> bool:
            response = self.server.call('JoinGroup', {
                'GroupId': self.group, 'SessionTimeoutMs': 600_000, 'RebalanceTimeoutMs': 60_000,
                'GroupInstanceId': 'only', 'ProtocolType': 'test', 'Protocols': [{'Name': 'test'}]}, 6)
            assert response['ErrorCode'] in (0, LOAD_IN_PROGRESS, NOT_COORDINATOR), response
            self.generation, self.id = response['GenerationId'], response['MemberId']
            return response['ErrorCode'] == 0

        wait_for('the join', attempt)
        self.instance = 'only'
        assert self.server.call('SyncGroup', self.identity() | {'GenerationId': self.generation}, 4)['ErrorCode'] == 0
        return self

    def identity(self) -> Message:
        return {'GroupId': self.group, 'MemberId': self.id, 'GroupInstanceId': self.instance}

    def try_commit(self, offset: int) -> int:
        topic = {'Name': self.topic, 'Partitions': [{'CommittedOffset': offset, 'CommittedMetadata': ''}]}
        request = self.identity() | {'GenerationIdOrMemberEpoch': self.generation, 'Topics': [topic]}
        return self.server.call('OffsetCommit', request, 8)['Topics'][0]['Partitions'][0]['ErrorCode']

    def commit(self, offset: int) -> None:
        """Repeats the commit after the errors that Kafka's clients retry."""
        def attempt() -> bool:
            error = self.try_commit(offset)
            assert error in (0, LOAD_IN_PROGRESS, NOT_AVAILABLE, NOT_COORDINATOR), error
            return error == 0

        wait_for('the commit', attempt, 300)

    def leave(self) -> None:
        assert self.server.call('LeaveGroup', {'GroupId': self.group, 'Members': [self.identity()]}, 4)['ErrorCode'] == 0


class Fixture(unittest.TestCase):
    def setUp(self) -> None:
        self.group = self.topic = f'offsets-{uuid.uuid4().hex[:8]}'
        self.upstream = AdminClient({'bootstrap.servers': UPSTREAM})
        self.upstream.create_topics([NewTopic(self.topic, 1)])[self.topic].result()
        producer = Producer({'bootstrap.servers': UPSTREAM, 'enable.idempotence': True})
        for number in range(100):
            producer.produce(self.topic, str(number))
        self.assertEqual(producer.flush(30), 0)
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.muster = Gateway(work, {'group.initial.rebalance.delay.ms': 0}, ['--upstream', UPSTREAM]).start()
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

        messages = [wait_for('a record', record)[0] for _ in range(10)]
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
        source = re.search(r'```java\n(.*?)```', (CHECKOUT / 'docs/gateway.md').read_text(), re.S)
        assert source
        program = self.muster.work / 'RemovePlaceholder.java'
        program.write_text(source[1])
        settings = self.muster.work / 'admin.properties'
        settings.write_text(f'bootstrap.servers={UPSTREAM}\n')
        java(str(program), str(settings), self.group)

    def cut_over_and_back(self, direct_protocol: str) -> None:
        old = self.consumer(UPSTREAM, direct_protocol)
        self.read(old, 0)
        new = self.consumer(self.muster.bootstrap, 'consumer')
        wait_for('the refusal of the placeholder', lambda: self.assertIsNone(new.poll(0)) or self.muster.placeholders('blocked'))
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
        wait_for('the placeholder to leave', lambda: not self.described().members)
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
        wait_for('the refusal of the placeholder', lambda: self.muster.placeholders('blocked') == 1)
        self.read(direct, 20)
        self.assertEqual(self.committed(self.group), 30)

    def test_lag_tool_works_on_the_upstream_and_through_muster(self) -> None:
        self.read(self.consumer(self.muster.bootstrap, 'consumer'), 0)
        for address in (UPSTREAM, self.muster.bootstrap):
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
        wait_for('the placeholder to join again', lambda: self.muster.placeholders('ready') == 1)
        self.assertEqual(late.try_commit(3), FENCED_INSTANCE_ID)
        self.assertEqual(self.committed(self.group), 2)

    def test_next_owner_waits_for_a_transaction_and_the_former_one_is_refused(self) -> None:
        first = self.consumer(self.muster.bootstrap, 'consumer')
        self.read(first, 0, commit=False)
        membership = first.consumer_group_metadata()
        producer = Producer({'bootstrap.servers': self.muster.bootstrap, 'transactional.id': self.group, 'log_level': 0})
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.send_offsets_to_transaction([TopicPartition(self.topic, 0, 10)], membership, 60)
        first.close()
        second = self.consumer(self.muster.bootstrap, 'consumer')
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
        wait_for('a younger offset to expire', lambda: self.committed(control) == -1, 120)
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
            member.server.close()
        wait_for('all placeholders to leave', lambda: self.muster.placeholders('ready') + self.muster.placeholders('waiting') == 0)


class SinceKafka4(Fixture):
    def test_consumer_group_moves_to_muster_and_back(self) -> None:
        self.cut_over_and_back('consumer')


if __name__ == '__main__':
    unittest.main(warnings='ignore')
