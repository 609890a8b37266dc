"""A librdkafka member that applies its first assignment late shares no partition: late_metadata_test.py BOOTSTRAP

A proxy holds the Metadata request with which the first member resolves its assignment, so its next heartbeat owns nothing.
A second member joins meanwhile. The host must allow a heartbeat interval of 500 ms, and have a single broker on 127.0.0.1.
"""

import struct
import sys
import threading
import time

from confluent_kafka import Consumer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic
from support.kafka_wire import read_frame
from support.proxy import Proxy
from support.wait import wait_for

NAME = "late-metadata"
METADATA, HEARTBEAT = 3, 68
INTERVAL = 0.5


class LateMetadata(Proxy):
    def __init__(self, target_port, holding):
        self.holding = holding
        super().__init__(target_port)

    def relay(self, client, server):
        real, own = (b"127.0.0.1" + struct.pack(">i", number) for number in (self.target_port, self.port))
        joined = False
        while True:
            request = read_frame(client)
            key = struct.unpack_from(">h", request, 4)[0]
            joined |= key == HEARTBEAT
            if key == METADATA and joined and not self.holding.is_set():
                self.holding.set()
                time.sleep(1.5 * INTERVAL)
            server.sendall(request)
            client.sendall(read_frame(server).replace(real, own))


def main(bootstrap):
    admin = AdminClient({"bootstrap.servers": bootstrap})
    admin.create_topics([NewTopic(NAME, 4)])[NAME].result(60)
    configs = {"consumer.heartbeat.interval.ms": str(int(INTERVAL * 1000)), "consumer.assignment.interval.ms": "0"}
    group = ConfigResource(
        "group",
        NAME,
        incremental_configs=[
            ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET) for name, value in configs.items()
        ],
    )
    admin.incremental_alter_configs([group])[group].result(60)

    holding, owned, shared = threading.Event(), [set(), set()], set()
    addresses = LateMetadata(int(bootstrap.rpartition(":")[2]), holding).address, bootstrap
    first, second = (
        Consumer({"bootstrap.servers": one, "group.id": NAME, "group.protocol": "consumer"}) for one in addresses
    )

    def subscribe(consumer, mine):
        def assigned(_, partitions):
            mine.update(p.partition for p in partitions)
            shared.update(owned[0] & owned[1])

        def revoked(_, partitions):
            mine.difference_update(p.partition for p in partitions)

        consumer.subscribe([NAME], on_assign=assigned, on_revoke=revoked, on_lost=revoked)

    second.list_topics(NAME, timeout=60)
    subscribe(first, owned[0])
    assert holding.wait(60), "the first member asked for no metadata"
    subscribe(second, owned[1])
    busy_until = 0

    def poll():
        nonlocal busy_until
        second.poll(0.02)
        if time.monotonic() >= busy_until:
            first.poll(0.02)
            busy_until = time.monotonic() + 5 * INTERVAL if owned[0] else 0
        return [len(partitions) for partitions in owned]

    wait_for("two partitions for each member", poll, until=lambda sizes: sizes == [2, 2], pause=0)
    assert not shared, f"partitions {shared} had two owners"
    first.close()
    second.close()
    print("PASS late-metadata")


if __name__ == "__main__":
    main(*sys.argv[1:])
