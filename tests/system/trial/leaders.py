"""Partitions change their leaders under a share group that acknowledges at once. On Kafka, that repeats no record."""

import time
from collections import Counter
from collections.abc import Callable

from system.cluster.faults.history import Failure
from system.trial.group import Group
from system.trial.workloads import LOCK_MS, Workload


def move(group: Group, times: int) -> None:
    for _ in range(times):
        group.servers.elect_leaders(group.name)
        time.sleep(7.3)
    time.sleep(LOCK_MS / 1000)


def repeat_nothing(group: Group) -> None:
    move(group, 10)
    reads: Counter[tuple[int, int]] = Counter()
    group.sees(
        lambda _: reads.update(
            (event["partition"], event["offset"]) for event in group.events if event["type"] == "read"
        )
    )
    if repeated := [record for record, count in reads.items() if count > 1]:
        raise Failure(f"these partitions and offsets were delivered twice: {repeated}")


# This number selects a gateway on Kafka.
SEEDS: dict[int, list[tuple[Workload, Callable[[Group], None]]]] = {
    9604: [(Workload("librdkafka", "share"), repeat_nothing)]
}
