"""write_gateway.py FOLDER: writes the data directories UPSTREAM and GATEWAY into FOLDER, for capture.sh."""

import sys
from pathlib import Path

from support.host import Host
from support.wait import wait_for
from system.admin.wire_members import checked
from system.released.gateway import (
    ACCEPT,
    MEMBERS,
    RELEASE,
    TOPICS,
    Worker,
    create_topic,
    gateway_host,
    group,
    produce,
    upstream_host,
)


def write_ordered_group(host: Host) -> None:
    """Of the keys a, a, a, b, b, the first a is released and the first b accepted."""
    connection = host.connect()
    for key in b"a", b"a", b"a", b"b", b"b":
        produce(connection, "jobs", 0, key)
    group(host, "config", "in-ordered", "--set", "share.ordering=key", "--set", "share.auto.offset.reset=earliest")
    worker = Worker(host, "before")
    held: dict[int, int] = {}
    while len(held) < 2:
        held |= worker.acquire()
    assert held == {0: 1, 3: 1}, held
    worker.acknowledge({0: RELEASE, 3: ACCEPT})
    worker.leave()


def write_moved_group(host: Host) -> None:
    group(
        host, "reset-offsets", "in-moved", "--create", "consumer", "--topic", "jobs:0", "--to-offset", "3", "--execute"
    )
    group(host, "move", "in-moved", "--to", "upstream", "--wait")


def write_large_group(host: Host) -> None:
    connection = host.connect()
    for member in MEMBERS:
        checked(
            connection.call(
                "ConsumerGroupHeartbeat",
                {
                    "GroupId": "in-large",
                    "MemberId": member,
                    "RebalanceTimeoutMs": 300_000,
                    "SubscribedTopicNames": TOPICS,
                    "TopicPartitions": [],
                },
            )
        )
    wait_for(
        "compression",
        lambda: host.metric("muster_kafka_store_written_bytes_total") < host.metric("muster_kafka_store_log_bytes"),
    )


def main() -> None:
    with upstream_host(Path(sys.argv[1]).resolve()).start() as upstream:
        upstream.await_ready()
        create_topic(upstream.connect(), "jobs", 1)
        with gateway_host(upstream).start() as host:
            host.await_ready()
            # The large group comes first, so that the records of the others are compressed too.
            for write in write_large_group, write_ordered_group, write_moved_group:
                write(host)
            wait_for(
                "the placeholder",
                lambda: (
                    upstream.connect().call("DescribeGroups", {"Groups": ["in-large"]})["Groups"][0]["GroupState"]
                    == "Stable"
                ),
            )


if __name__ == "__main__":
    main()
