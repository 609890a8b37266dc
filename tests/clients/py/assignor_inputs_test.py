"""Racks and lag of three brokers decide the assignment: assignor_inputs_test.py BOOTSTRAP"""

import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from support.wait import wait_for

BACKLOG = 50_000


def await_owners(consumers, wanted, what):
    def poll():
        for consumer in consumers:
            consumer.consume(1000, 0.1)
        return [sorted(p.partition for p in consumer.assignment()) for consumer in consumers]

    owned = wait_for(what, poll, until=wanted, pause=0)
    print(f"  ok: {what}: {owned}")
    for consumer in consumers:
        consumer.close()


def member(server, name, settings):
    consumer = Consumer(
        {**server, "group.id": name, "group.protocol": "consumer", "enable.auto.commit": False, **settings}
    )
    consumer.subscribe([name])
    return consumer


def racks(server, admin):
    """Broker N is in the rack rN, and each partition is on one broker."""
    brokers = [2, 3, 1, 1, 3, 2]
    admin.create_topics([NewTopic("racks", len(brokers), replica_assignment=[[b] for b in brokers])])["racks"].result(
        20
    )
    consumers = [member(server, "racks", {"client.rack": f"r{broker}"}) for broker in (1, 2, 3)]
    await_owners(consumers, lambda owned: owned == [[2, 3], [0, 5], [1, 4]], "each member reads in its rack")


def lag(server, admin):
    """Two partitions are long, but the group has committed one of them to its end."""
    admin.create_topics([NewTopic("lag", 4, 1)])["lag"].result(20)
    producer = Producer({**server, "enable.idempotence": True})
    for partition in (0, 1):
        for _ in range(BACKLOG):
            producer.produce("lag", b"", partition=partition)
        assert producer.flush(30) == 0
    committer = Consumer({**server, "group.id": "lag"})
    committer.commit(offsets=[TopicPartition("lag", p, BACKLOG if p == 1 else 0) for p in range(4)], asynchronous=False)
    committer.close()
    consumers = [member(server, "lag", {"group.remote.assignor": "lag-aware"}) for _ in range(2)]
    await_owners(consumers, lambda owned: sorted(owned) == [[0], [1, 2, 3]], "one member has only the backlog")


def main(bootstrap):
    server = {"bootstrap.servers": bootstrap}
    admin = AdminClient(server)
    racks(server, admin)
    lag(server, admin)
    print("PASS assignor-inputs")


if __name__ == "__main__":
    main(*sys.argv[1:])
