"""The measurement of tests/bench/steering.sh."""

import os
import random
import time
from collections.abc import Iterable

import support.host
from support.cpu import cpu_s
from support.kafka_wire import Connection, Message
from support.wait import wait_for
from system.admin.admin_host import Host

GROUPS = int(os.environ.get("BENCH_GROUPS", "10000"))
TOPICS, PARTITIONS, RECORDS = 100, 4, 1000
CONNECTIONS = 32
LAG_SECONDS = 60


def send_all(host: support.host.Host, api: str, version: int, requests: Iterable[Message]) -> list[Message]:
    """Keeps one request in flight on each connection, and returns the responses."""
    connections = [Connection(host.bootstrap) for _ in range(CONNECTIONS)]
    responses = []
    for number, request in enumerate(requests):
        connection = connections[number % CONNECTIONS]
        if connection.sent:
            responses.append(connection.receive())
        connection.send(api, request, version)
    for connection in connections:
        if connection.sent:
            responses.append(connection.receive())
        connection.close()
    return responses


def create_topics(host: support.host.Host) -> None:
    host.await_ready()
    topics = [
        {"Name": f"topic-{number}", "NumPartitions": PARTITIONS, "ReplicationFactor": 1} for number in range(TOPICS)
    ]
    connection = host.connect()
    connection.call("CreateTopics", {"Topics": topics, "timeoutMs": 60_000})
    wait_for("the coordinator", lambda: connection.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)


def join(host: support.host.Host) -> None:
    responses = send_all(
        host,
        "ConsumerGroupHeartbeat",
        1,
        (
            {
                "GroupId": f"group-{group}",
                "MemberId": "member",
                "RebalanceTimeoutMs": 300_000,
                "SubscribedTopicNames": [f"topic-{group % TOPICS}"],
                "TopicPartitions": [],
            }
            for group in range(GROUPS)
        ),
    )
    assert not any(response["ErrorCode"] for response in responses), "a join failed"


def measure_lag() -> None:
    with Host(
        {"group.consumer.session.timeout.ms": 3_600_000, "group.consumer.max.session.timeout.ms": 3_600_000}
    ) as host:
        create_topics(host)
        for number in range(TOPICS):
            host.produce(f"topic-{number}", dict.fromkeys(range(PARTITIONS), RECORDS), int(time.time() - 3600) * 1000)
        offsets = random.Random(1)
        responses = send_all(
            host,
            "OffsetCommit",
            9,
            (
                {
                    "GroupId": f"group-{group}",
                    "GenerationIdOrMemberEpoch": -1,
                    "Topics": [
                        {
                            "Name": f"topic-{group % TOPICS}",
                            "Partitions": [
                                {"PartitionIndex": at, "CommittedOffset": offsets.randrange(RECORDS)}
                                for at in range(PARTITIONS)
                            ],
                        }
                    ],
                }
                for group in range(GROUPS)
            ),
        )
        assert not any(response["Topics"][0]["Partitions"][0]["ErrorCode"] for response in responses), "a commit failed"
        join(host)
        time.sleep(5)
        print(f"lag in seconds: {GROUPS:,} groups, each behind at its own offsets of {PARTITIONS} partitions")
        for name in ("first", "second"):
            started, before = time.monotonic(), cpu_s(host.process.pid)
            while time.monotonic() - started < LAG_SECONDS:
                scrape = host.http("GET", "/metrics").text
                time.sleep(1)
            share = (cpu_s(host.process.pid) - before) / (time.monotonic() - started)
            series = scrape.count("\nmuster_group_lag_seconds{")
            print(
                f"  the {name} {LAG_SECONDS} s: {share:.1%} of a core; {series:,} groups have a series, the survey is "
                f"{host.metric('muster_lag_survey_age_seconds'):.0f} s old and "
                f"{'complete' if host.metric('muster_lag_survey_complete') else 'incomplete'}",
                flush=True,
            )


if __name__ == "__main__":
    measure_lag()
