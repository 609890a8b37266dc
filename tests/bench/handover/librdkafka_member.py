"""The member program for librdkafka, with default settings. members.py describes its input and output."""

import os
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterable
from typing import Any

from confluent_kafka import Consumer, ShareConsumer  # type: ignore[import-not-found]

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


def consume(member: str, settings: dict[str, str], topic: str, closing: threading.Event) -> None:
    unread: set[int] = set()

    def callback(word: str) -> Callable[[object, list[Any]], None]:
        def called(_: object, changed: list[Any]) -> None:
            partitions = [each.partition for each in changed]
            (unread.update if word == "assign" else unread.difference_update)(partitions)
            say(member, word, partitions)

        return called

    consumer = Consumer(settings)
    consumer.subscribe([topic], on_assign=callback("assign"), on_revoke=callback("revoke"), on_lost=callback("lost"))
    while not closing.is_set():
        record = consumer.poll(POLL_S)
        if record is not None and (first := partitions_of([record]) & unread):
            unread.difference_update(first)
            say(member, "read", first)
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


def main(bootstrap: str) -> None:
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
            target=share if protocol == "share" else consume,
            args=(member, settings, topic, closing[member]),
            daemon=True,
        ).start()
    os._exit(0)


if __name__ == "__main__":
    main(sys.argv[1])
