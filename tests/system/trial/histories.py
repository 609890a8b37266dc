"""Members, workloads and events from which the tests of the judge and of settling.py make up their histories."""

from collections.abc import Iterable
from dataclasses import replace

from system.cluster.faults.history import Event
from system.trial.workloads import Workload

A, B = "g0-pod0-000", "g0-pod1-001"
CONSUMER, EAGER, SHARE, STREAMS = (Workload("java", protocol) for protocol in ("consumer", "eager", "share", "streams"))
ORDERED = replace(SHARE, ordered=True)
KAFKAJS, FRANZ_GO = Workload("kafkajs", "eager"), Workload("franz-go", "eager")
LIBRDKAFKA = Workload("librdkafka", "consumer")


def event(kind: str, member: str | None = None, **fields: object) -> list[Event]:
    return [{"type": kind, **({"member": member} if member else {}), **fields}]


def read(member: str, *offsets: int) -> list[Event]:
    return [one for offset in offsets for one in event("read", member, partition=0, offset=offset)]


def works(member: str, offset: int, key: str = "k", releases: bool = False) -> list[Event]:
    return [
        one
        for kind in ("read", "worked")
        for one in event(kind, member, partition=0, offset=offset, key=key, count=1, releases=releases)
    ]


def takes(member: str, *offsets: int) -> list[Event]:
    return event("assign", member, partitions=[0]) + read(member, *offsets)


def revoke(member: str) -> list[Event]:
    return event("revoke", member, partitions=[0])


def commit(member: str, offset: int, error: int = 0) -> list[Event]:
    return event("commit", member, results=[(0, offset, error)])


def move(old: int, new: int, meanwhile: Iterable[Event] = (), certain: bool = True, skip: bool = False) -> list[Event]:
    return (
        event("moving", id=new)
        + list(meanwhile)
        + event("moved", id=new, offsets=[(0, old, new)], certain=certain, skip=skip)
    )


def output(*pairs: tuple[int, int]) -> list[Event]:
    return [one for offset, count in pairs for one in event("output", partition=0, offset=offset, count=count)]


def lost(member: str) -> list[Event]:
    return event("lost", member, partitions=[0])


def failed(why: str, member: str = A) -> list[Event]:
    return event("failed", member, why=why)


def granted(member: str) -> list[Event]:
    return event("granted", member, partitions=[0])


def told(member: str, offset: int) -> list[Event]:
    return event("fetched", member, offsets=[(0, offset)])


def asks(member: str, offset: int, **fields: object) -> list[Event]:
    return event("committing", member, offsets=[(0, offset)], **fields)


def commits(member: str, offset: int, **fields: object) -> list[Event]:
    return asks(member, offset) + event("commit", member, results=[(0, offset, 0)], **fields)


def share(kind: str, member: str, *offsets: int) -> list[Event]:
    return event(kind, member, partition=0, offsets=offsets)


LATER = event("nothing") * 100
OUTAGE = event("outage") + LATER[:1]
NO_SERVER = event("outage", total=True) + LATER[:1]
LONG_OUTAGE = event("outage", total=True, stalls=True, seconds=10) + LATER[:10]
HANGS = event("hang", A) + LATER[:20]
REMOVED = event("removing", A) + event("removed", A, certain=True)
FAULTS: tuple[list[Event], ...] = (
    [],
    OUTAGE,
    NO_SERVER,
    LONG_OUTAGE,
    HANGS,
    event("crashed", "g0-pod2-002"),
    event("slow", until=50),
)
