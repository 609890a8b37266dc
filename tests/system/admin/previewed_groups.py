"""Groups for the tests of previews. Their host has the assignor `assign_fails` and the topic "orders" of 4 partitions."""

# mypy: disable-error-code="import-not-found,import-untyped"
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

from confluent_kafka import Producer
from support.host import BUILD
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Host, Member, group_path
from system.admin.wire_members import StreamsMember


def start_host(token: str | None = None) -> Host:
    host = Host(
        {
            "offsets.topic.num.partitions": 4,
            "store.sync": "os",
            "group.consumer.assignors": "uniform,range",
            "group.streams.assignors": "sticky,rack-aware",
        },
        token=token,
        arguments=["--plugin", str(BUILD / "bad_plugins/assign_fails/assign_fails.so")],
    )
    host.create_topic("orders", 4)
    return host


def start_pair(host: Host, group: str, protocol: str = "consumer") -> list[Member]:
    """Returns two members that have two partitions each."""
    host.commit(group, "orders", dict.fromkeys(range(4), 0))
    pair = [host.consumer(group, ["orders"], protocol, {"client.id": name}) for name in ("east", "west")]
    wait_for(
        f"{group} to settle",
        lambda: [len(member.owned) for member in pair] == [2, 2] and host.get(group_path(group))["state"] == "Stable",
    )
    return pair


@contextmanager
def repeating(action: Callable[[], object], pause_s: float = 0.05) -> Iterator[None]:
    stopping = threading.Event()

    def repeat() -> None:
        while not stopping.wait(pause_s):
            action()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        stopping.set()
        thread.join()


@contextmanager
def traffic(bootstrap: str, topic: str, partitions: Sequence[int]) -> Iterator[None]:
    """Writes to each of the partitions at the same steady rate, of at most 100 records a second."""
    producer = Producer({"bootstrap.servers": bootstrap})
    producer.list_topics(topic, TIMEOUT_S)

    def write() -> None:
        for partition in partitions:
            producer.produce(topic, "x", partition=partition)
        assert producer.flush(TIMEOUT_S) == 0

    write()
    with repeating(write, 0.01):
        yield


@contextmanager
def warming_group(host: Host, group: str) -> Iterator[None]:
    """A streams group whose member "first" runs all four tasks, while "second" warms up two and never catches up."""
    host.commit(group, "orders", {0: 0})
    topology = [{"SubtopologyId": "0", "SourceTopics": ["orders"], "StateChangelogTopics": [{"Name": f"{group}-log"}]}]
    connection = host.connect()

    def tasks(role: str) -> int:
        return sum(
            each["role"] == role and each["state"] == "owned"
            for member in host.get(group_path(group, "members"))["members"]
            for each in member["placements"]
        )

    def beat() -> None:
        first.heartbeat()
        second.report_restoration("0", 4, reached=50, end=1_000_000)

    def has_tasks() -> bool:
        first.heartbeat()
        return tasks("active") == 4

    first = StreamsMember(connection, group, "first", topology)
    wait_for("the tasks", has_tasks)
    # Tasks wait only for a member that has reported its offsets, so the next target must come after that.
    host.set_group_config(group, "streams.assignment.interval.ms", "15000")
    second = StreamsMember(connection, group, "second", topology)
    beat()
    host.set_group_config(group, "streams.assignment.interval.ms", "0")
    with repeating(beat):
        wait_for("the warm-ups", lambda: tasks("warmup") == 2)
        yield
