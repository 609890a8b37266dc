"""Consumers that join one by one each get a share of every topic: spread_test.py BOOTSTRAP"""

import sys

from confluent_kafka import Consumer
from confluent_kafka.admin import AdminClient, NewTopic
from support.wait import wait_for

TOPICS = {"spread-small": 6, "spread-hot": 24}


def main(bootstrap):
    server = {"bootstrap.servers": bootstrap}
    admin = AdminClient(server)
    for created in admin.create_topics([NewTopic(name, size, 1) for name, size in TOPICS.items()]).values():
        created.result(20)
    consumers = []

    def shares():
        for consumer in consumers:
            consumer.poll(0.1)
        return [[sum(p.topic == name for p in consumer.assignment()) for name in TOPICS] for consumer in consumers]

    for count in (1, 2, 3):
        consumers.append(
            Consumer({**server, "group.id": "spread", "group.protocol": "consumer", "group.remote.assignor": "spread"})
        )
        consumers[-1].subscribe(list(TOPICS))
        wanted = [[size // count for size in TOPICS.values()]] * count
        print("  ok:", wait_for(f"{count} equal shares", shares, until=wanted.__eq__, pause=0))
    for consumer in consumers:
        consumer.close()
    print("PASS spread")


if __name__ == "__main__":
    main(*sys.argv[1:])
