"""Seeds whose hosts are restarted in turn, while a third member of each group comes and goes."""

import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from random import Random

from system.cluster.faults.history import Failure
from system.trial.group import Group
from system.trial.workloads import Workload

ROLLS = 3


def visit(group: Group) -> bool:
    """Returns whether the visitor's leave was confirmed, which no move of its shard may then undo."""
    group.run(pod := group.new_pod())
    group.settle()
    member = group.pods[pod]
    began = time.monotonic()
    group.stop(pod)
    is_confirmed = group.sees(lambda view: view.has_left(member))
    if not is_confirmed:
        if not group.sees(lambda view: view.lost_connections(member, began - 1, time.monotonic())):
            raise Failure(f"{member} has not left, although it was connected")
    elif any(row["client_id"] == member for row in group.describe()["members"] or []):
        raise Failure(f"{member} has left, but is still a member")
    return is_confirmed


def come_and_go(group: Group) -> None:
    leaves = [visit(group)]
    while group.servers.rolls < ROLLS:
        leaves.append(visit(group))
    group.announce(f"{sum(leaves)} of {len(leaves)} visitors have left with a confirmation")
    if not any(leaves):
        raise Failure("no leave was confirmed")


def restart_hosts_meanwhile(group: Group) -> None:
    with ThreadPoolExecutor(1) as pool:
        visits = pool.submit(come_and_go, group)
        try:
            for number in range(ROLLS):
                group.servers.restart_hosts(Random(number))
        finally:
            group.servers.rolls = ROLLS
        visits.result()


GROUPS: list[tuple[Workload, Callable[[Group], None]]] = [
    (Workload("librdkafka", "cooperative"), restart_hosts_meanwhile),
    *(
        (Workload("librdkafka", protocol, commits=commits), come_and_go)
        for protocol, commits in (
            ("cooperative", "each-poll"),
            ("eager", "auto"),
            ("consumer", "auto"),
            ("consumer", "each-poll"),
        )
    ),
]
SEEDS = {9200: GROUPS, 9203: GROUPS}  # Three hosts on the embedded broker, and on Kafka.
