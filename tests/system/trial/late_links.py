"""Seeds in which librdkafka's KIP-848 members meet slow logins, late and silent links, and stalls.

The client takes the heartbeat interval as its timeout, so these faults lock it out if the interval is short.
One group has sarama members, which miss rebalances on a late link.
"""

import time
from collections.abc import Callable
from functools import partial

from support.wait import wait_for
from system.cluster.faults.history import Event, Failure
from system.trial.actions import together
from system.trial.group import PATIENCE_S, Group
from system.trial.sides import steady
from system.trial.situations import slowed, stall
from system.trial.workloads import POLL_MS, Workload

STALL_S = 4.5  # Just under Kafka's interval.
QUIET_S = 13  # After this, a host has forgotten the delays of its start.


def events_since(group: Group, began: float, kind: str, member: str) -> list[Event]:
    group.sees(lambda _: True)
    return [
        event
        for event in list(group.events)
        if event["time"] > began and (event["type"], event.get("member")) == (kind, member)
    ]


def commits_since(group: Group, began: float, member: str) -> list[Event]:
    return [
        event
        for event in events_since(group, began, "commit", member)
        if not any(error for _, _, error in event["results"])
    ]


def joined_while_slow(late_s: float, login_s: float, after_change: bool, group: Group) -> None:
    """A second member joins while the first one's link is slow, or just before."""
    [member] = group.pods.values()
    time.sleep(QUIET_S)
    if after_change:
        group.run(group.new_pod())
        wait_for(
            "the revocation", lambda: group.sees(lambda view: ("revoke", member) in view.latest), PATIENCE_S, pause=0.05
        )
        time.sleep(0.5)
    began = time.monotonic()
    with slowed(group, late_s, login_s):
        time.sleep(5)
        if not after_change:
            group.run(group.new_pod())
        time.sleep(55)
        if (commits := len(commits_since(group, began, member))) < 11:
            raise Failure(f"{member} has committed {commits} times in a minute")
        group.settle()


def misses_rebalances(group: Group) -> None:
    """A member joins while late members start their sessions. The group must recover with the link."""
    members, began = list(group.pods.values()), time.monotonic()
    with slowed(group, late_s=1.3):
        group.run(pod := group.new_pod())
        wait_for(
            "the rebalance",
            lambda: group.sees(lambda view: ("assign", group.pods[pod]) in view.latest),
            PATIENCE_S,
            pause=0.3,
        )
        group.run(group.new_pod())
        time.sleep(3 * POLL_MS / 1000)
    removed = [member for member in members if events_since(group, began, "rejoining", member)]
    group.record("figure", text=f"{len(removed)} of {len(members)} late members were removed")
    group.settle()


def stall_coordinator(group: Group) -> None:
    stall(group, STALL_S, only_coordinator=True)


def stall_store(group: Group) -> None:
    group.servers.freeze_broker_for(STALL_S)


def scaled_out_in_stalls(fault: Callable[[Group], None], rounds: int, group: Group) -> None:
    members = list(group.pods.values())
    time.sleep(QUIET_S)
    for _ in range(rounds):
        began, joining = time.monotonic(), [group.new_pod() for _ in range(4)]

        def join() -> None:
            for pod in joining:
                group.run(pod)
                time.sleep(1)

        together(group, partial(fault, group), join)
        group.settle()
        group.stop(*joining)
        group.settle()
        if timed_out := [member for member in members if events_since(group, began, "connected", member)]:
            raise Failure(f"{timed_out} have timed out and reconnected")


def silenced(group: Group) -> None:
    time.sleep(QUIET_S)
    with steady(group):
        group.announce("silence the connections to the coordinator")
        began = time.monotonic()
        for path in group.paths():
            path.silenced_at = began
        time.sleep(12)
        if idle := [member for member in group.pods.values() if not commits_since(group, began, member)]:
            raise Failure(f"{idle} have not committed within 12 s")


ONE = Workload("librdkafka", "consumer", members=1, partitions=12, default_timers=True)
SIX = Workload("librdkafka", "consumer", members=6, partitions=12)
SARAMA = Workload("sarama", "eager", members=6, partitions=18, commits="never", heartbeat_ms=1000)
Plan = list[tuple[Workload, Callable[[Group], None]]]
GROUPS: Plan = [
    *(
        (ONE, partial(joined_while_slow, late_s, login_s, after_change))
        for late_s, login_s in ((0, 1.5), (1.5, 0), (2.5, 0))
        for after_change in (False, True)
    ),
    *[(SIX, partial(scaled_out_in_stalls, stall_coordinator, 5))] * 2,
    (Workload("librdkafka", "consumer"), silenced),
    (SARAMA, misses_rebalances),
]
# These numbers select the embedded broker, three hosts and three hosts.
SEEDS: dict[int, Plan] = {
    9210: GROUPS,
    9212: GROUPS,
    9215: [(SIX, partial(scaled_out_in_stalls, stall_store, 10))],
}
