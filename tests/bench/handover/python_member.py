"""The member program for librdkafka or kafka-python, with default settings. members.py describes its input and output."""

import os
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterable
from typing import Any

from confluent_kafka import Consumer, ShareConsumer  # type: ignore[import-not-found]
from kafka import ConsumerRebalanceListener, KafkaConsumer  # type: ignore[import-untyped]

POLL_S = 0.1
output_lock = threading.Lock()  # Guards the standard output.


def say(member: str, word: str, partitions: Iterable[int] = ()) -> None:
    line = " ".join([f"{time.time():.6f}", member, word, *map(str, partitions)])
    with output_lock:
        print(line, flush=True)


def partitions_of(records: Iterable[Any]) -> set[int]:
    partitions = set()
    for record in records:
        if record.error():
            print("poll:", record.error(), file=sys.stderr, flush=True)
        else:
            partitions.add(record.partition())
    return partitions


class Callbacks(ConsumerRebalanceListener):  # type: ignore[misc]
    def __init__(self, member: str, settings: dict[str, str]) -> None:
        self._member, self._revoke_s = member, int(settings.pop("revoke.ms", "0")) / 1000
        self._unread: set[int] = set()

    def changed(self, word: str, changed: Iterable[Any]) -> None:
        partitions = [each.partition for each in changed]
        (self._unread.update if word == "assign" else self._unread.difference_update)(partitions)
        if word == "revoke" and partitions and self._revoke_s:
            say(self._member, "revoking", partitions)
            time.sleep(self._revoke_s)
        say(self._member, word, partitions)

    def read(self, partitions: set[int]) -> None:
        if first := partitions & self._unread:
            self._unread -= first
            say(self._member, "read", first)

    def on_partitions_assigned(self, assigned: Iterable[Any]) -> None:
        self.changed("assign", assigned)

    def on_partitions_revoked(self, revoked: Iterable[Any]) -> None:
        self.changed("revoke", revoked)


def consume(member: str, settings: dict[str, str], topic: str, closing: threading.Event) -> None:
    callbacks = Callbacks(member, settings)

    def callback(word: str) -> Callable[[object, list[Any]], None]:
        return lambda _, changed: callbacks.changed(word, changed)

    consumer = Consumer(settings)
    consumer.subscribe([topic], on_assign=callback("assign"), on_revoke=callback("revoke"), on_lost=callback("lost"))
    while not closing.is_set():
        if (record := consumer.poll(POLL_S)) is not None:
            callbacks.read(partitions_of([record]))
    consumer.close()
    say(member, "closed")


def consume_in_python(member: str, settings: dict[str, str], topic: str, closing: threading.Event) -> None:
    callbacks = Callbacks(member, settings)
    consumer = KafkaConsumer(bootstrap_servers=settings["bootstrap.servers"], group_id=settings["group.id"])
    consumer.subscribe([topic], listener=callbacks)
    while not closing.is_set():
        callbacks.read({each.partition for each in consumer.poll(500)})
    # It closes without a revoke callback, and has left before close() returns.
    say(member, "revoke", [each.partition for each in consumer.assignment()])
    consumer.close()
    say(member, "closed")


def share(member: str, settings: dict[str, str], topic: str, closing: threading.Event) -> None:
    with ShareConsumer(settings) as consumer:
        consumer.subscribe([topic])
        while not closing.is_set():
            if partitions := partitions_of(consumer.poll(POLL_S)):
                say(member, "read", partitions)
    say(member, "closed")


def end_process(failure: threading.ExceptHookArgs) -> None:
    traceback.print_exception(failure.exc_value)
    os._exit(1)


def main(client: str, bootstrap: str) -> None:
    threading.excepthook = end_process
    closing: dict[str, threading.Event] = {}
    say("-", "ready")
    for line in sys.stdin:
        command, member, *arguments = line.split()
        if command == "close":
            closing.pop(member).set()
            continue
        protocol, group, topic, *extra = arguments
        settings = {"bootstrap.servers": bootstrap, "group.id": group} | dict(one.split("=") for one in extra)
        if protocol != "share":
            settings["group.protocol"] = protocol
        closing[member] = threading.Event()
        threading.Thread(
            target=consume_in_python if client == "kafka-python" else share if protocol == "share" else consume,
            args=(member, settings, topic, closing[member]),
            daemon=True,
        ).start()
    os._exit(0)


if __name__ == "__main__":
    main(*sys.argv[1:])
