"""Runs the members a and b of each named group on the topic "t": members.py BOOTSTRAP GROUP...

A group whose name starts with "share" is a share group. Each change of a consumer's partitions is
printed as "GROUP MEMBER COUNT", and a lost assignment or a fatal error as a line with "FAULT".
"""

import sys
import threading

from confluent_kafka import Consumer, KafkaError, ShareConsumer, TopicPartition  # type: ignore[import-not-found]
from confluent_kafka.admin import AdminClient  # type: ignore[import-not-found]
from confluent_kafka.cimpl import NewTopic  # type: ignore[import-not-found]


def say(line: str) -> None:
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def run(bootstrap: str, group: str, member: str) -> None:
    config = {
        "bootstrap.servers": bootstrap,
        "group.id": group,
        "client.id": member,
        "reconnect.backoff.max.ms": 500,
        "log_level": 2,
    }
    if group.startswith("share"):
        reader = ShareConsumer(config)
        reader.subscribe(["t"])
        while True:
            reader.poll(0.5)

    def on_lost(_consumer: Consumer, _partitions: list[TopicPartition]) -> None:
        say(f"FAULT {group} {member} lost its partitions")

    consumer = Consumer({**config, "group.protocol": "consumer"})
    consumer.subscribe(["t"], on_lost=on_lost)
    count = -1
    while True:
        message = consumer.poll(0.2)
        error: KafkaError | None = message.error() if message else None
        if error and error.fatal():
            say(f"FAULT {group} {member} {error}")
        if count != len(consumer.assignment()):
            count = len(consumer.assignment())
            say(f"{group} {member} {count}")


def main(bootstrap: str, *groups: str) -> None:
    threading.excepthook = lambda fault: say(f"FAULT {fault.exc_value!r}")
    admin = AdminClient({"bootstrap.servers": bootstrap, "log_level": 2})
    admin.create_topics([NewTopic("t", 4, 1)])["t"].result()
    for group in groups:
        for member in "ab":
            threading.Thread(target=run, args=(bootstrap, group, member)).start()


if __name__ == "__main__":
    main(*sys.argv[1:])
