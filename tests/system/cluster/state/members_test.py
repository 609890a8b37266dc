"""A member of a consumer, classic, share and streams group, for move.sh: members_test.py UPSTREAM PORT NAME.

For each line of input it writes ten records, checks that every member goes on where it was, and prints "ok".
"""
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, KafkaException, Producer, ShareConsumer
from confluent_kafka.admin import AdminClient, NewTopic

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / 'peers/streams'))
from wire import Server, heartbeat  # noqa: E402

UPSTREAM, PORT, NAME = sys.argv[1], int(sys.argv[2]), sys.argv[3]
MUSTER = {'bootstrap.servers': f'127.0.0.1:{PORT}', 'log_level': 0, 'reconnect.backoff.max.ms': 500}


def until(what: str, condition: Callable[[], Any]) -> None:
    # Well below the 5 minutes after which a placeholder of another name would time out.
    deadline = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < deadline, f'timed out: {what}'
        time.sleep(0.05)


class OffsetReader:
    def __init__(self, protocol: str) -> None:
        self.protocol = protocol
        self.events: list[str] = []
        settings = {'group.id': f'{NAME}-{protocol}', 'group.protocol': protocol, 'enable.auto.commit': False,
                    'auto.offset.reset': 'earliest'}
        if protocol == 'classic':
            settings['session.timeout.ms'] = 240_000
        self.consumer = Consumer(MUSTER | settings)
        self.consumer.subscribe([NAME], on_assign=self.on('assign'), on_revoke=self.on('revoke'), on_lost=self.on('lost'))

    def on(self, event: str) -> Callable[[Any, list[Any]], None]:
        return lambda _, partitions: self.events.extend(event for _ in partitions)

    def expect(self, offsets: list[int]) -> None:
        messages: list[Any] = []

        def has_all() -> bool:
            messages.extend(message for message in self.consumer.consume(10, 0.1) if not message.error())
            return len(messages) >= len(offsets)

        def commits() -> bool:
            try:
                return not self.consumer.commit(messages[-1], asynchronous=False)[0].error
            except KafkaException as failure:
                assert 'COORD' in failure.args[0].name() or failure.args[0].name() == '_TRANSPORT', failure
                return False

        until(f'the {self.protocol} member reads', has_all)
        assert [message.offset() for message in messages] == offsets, self.protocol
        until(f'the {self.protocol} member commits', commits)
        assert self.events == ['assign'], (self.protocol, self.events)


class ShareReader:
    def __init__(self) -> None:
        self.consumer = ShareConsumer(MUSTER | {'group.id': f'{NAME}-share'})
        self.consumer.subscribe([NAME])

    def expect(self, offsets: list[int]) -> None:
        """The group starts at the earliest record, so without its state it would deliver all of them again."""
        seen: list[int] = []

        def has_all() -> bool:
            seen.extend(message.offset() for message in self.consumer.poll(0.1) if not message.error())
            failures = self.consumer.commit_sync(30)
            assert not any(failures.values()), failures
            return len(seen) >= len(offsets)

        until('the share member reads', has_all)
        assert seen == offsets, seen


class StreamsMember:
    """Only heartbeats, because the Python client has no Kafka Streams."""

    def __init__(self) -> None:
        self.request: dict[str, Any] = {'group': f'{NAME}-streams', 'member': 'only', 'epoch': 0}
        join = {'timeout': 60_000, 'process': 'process', 'owned': {},
                'topology': {'epoch': 0, 'subtopologies': [{'id': '0', 'sources': [NAME]}]}}

        def has_task() -> bool:
            response = self.send(join if self.request['epoch'] == 0 else {})
            self.request['epoch'] = response['epoch']
            return bool(response['A'])

        until('the streams member gets its task', has_task)

    def send(self, fields: dict[str, Any]) -> dict[str, Any]:
        response = heartbeat(Server(PORT), 0, self.request | fields)
        assert response['error'] == 0, response
        return response

    def expect(self, _: list[int]) -> None:
        assert self.send({'owned': {'A': {'0': [0]}}})['epoch'] == self.request['epoch']


def main() -> None:
    admin = AdminClient(MUSTER)
    admin.create_topics([NewTopic(NAME, 1)])[NAME].result()
    producer = Producer({'bootstrap.servers': UPSTREAM, 'enable.idempotence': True})
    members = [OffsetReader('consumer'), OffsetReader('classic'), ShareReader(), StreamsMember()]
    for turn, _ in enumerate(sys.stdin):
        offsets = list(range(10 * turn, 10 * turn + 10))
        for offset in offsets:
            producer.produce(NAME, str(offset))
        assert producer.flush(60) == 0
        for member in members:
            member.expect(offsets)
        print('ok', flush=True)


if __name__ == '__main__':
    main()
