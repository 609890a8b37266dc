"""Two librdkafka consumers own what the named assignor gave them: follows_test.py BOOTSTRAP ASSIGNOR"""

import sys

from confluent_kafka import Consumer
from confluent_kafka.admin import AdminClient, NewTopic
from support.wait import wait_for

NAME = "follows"
PARTITIONS = 6


def await_even_split(admin: AdminClient, consumers: dict[str, Consumer], assignor: str) -> dict[str, set[int]]:
    """Polls until the clients own the target that `assignor` made, and returns it by client id."""

    def poll() -> dict[str, set[int]]:
        for consumer in consumers.values():
            consumer.poll(0.1)
        return {name: {p.partition for p in consumer.assignment()} for name, consumer in consumers.items()}

    share = PARTITIONS // len(consumers)
    owned = wait_for("an even split", poll, until=lambda owned: all(len(each) == share for each in owned.values()))
    group = admin.describe_consumer_groups([NAME])[NAME].result(20)
    target = {m.client_id: {p.partition for p in m.target_assignment.topic_partitions} for m in group.members}
    assert group.partition_assignor == assignor, f"the group uses {group.partition_assignor}"
    assert owned == target, f"the consumers own {owned}, but the target is {target}"
    assert set().union(*owned.values()) == set(range(PARTITIONS)), f"the consumers own {owned}"
    return owned


def main(bootstrap: str, assignor: str) -> None:
    server = {"bootstrap.servers": bootstrap}
    admin = AdminClient(server)
    admin.create_topics([NewTopic(NAME, PARTITIONS, 1)])[NAME].result(20)
    consumers: dict[str, Consumer] = {}
    for name in ("a", "b"):
        consumers[name] = Consumer({**server, "group.id": NAME, "group.protocol": "consumer", "client.id": name})
        consumers[name].subscribe([NAME])
        print(f"  ok: {assignor} assigned {await_even_split(admin, consumers, assignor)}")
    for consumer in consumers.values():
        consumer.close()
    print("PASS follows")


if __name__ == "__main__":
    main(*sys.argv[1:])
