"""What must soon be true of a group that is left alone. Each condition yields what stands in the way."""

import math
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

from system.trial.view import Finding, View, pod_of
from system.trial.workloads import Workload


@dataclass
class State:
    workload: Workload
    view: View
    since: float  # The end of the last action.
    partitions: int
    members: list[str]
    paused: set[int]
    drained: set[str]
    described: Any = None  # The output of `muster group describe --json`.
    committed: dict[int, int] = field(default_factory=dict)  # The view's offsets before that command.
    waiting: list[str] = field(default_factory=list)  # Streams instances that have another topology than the members.
    subtopology: str = "0"  # The one that reads the topic.

    @property
    def wanted(self) -> set[int]:
        return set(range(self.partitions)) - self.paused

    def _rows(self, member: str) -> list[Any]:
        return [row for row in self.described["members"] if pod_of(row["client_id"]) == pod_of(member)]

    def listed(self, member: str) -> set[int]:
        """Returns the member's partitions as the host describes them."""
        return {
            partition
            for row in self._rows(member)
            for some in (
                [row["tasks"]["active"].get(self.subtopology, [])] if "tasks" in row else row["assigned"].values()
            )
            for partition in some
        }

    def other_tasks(self, member: str) -> int:
        return sum(
            len(tasks)
            for row in self._rows(member)
            if "tasks" in row
            for subtopology, tasks in row["tasks"]["active"].items()
            if subtopology != self.subtopology
        )

    def owned(self, member: str) -> set[int]:
        """Share consumers do not reveal their assignment."""
        return self.listed(member) - self.paused if self.workload.type == "share" else self.view.owned[member]


def reading(state: State) -> Iterator[Finding]:
    """It needs no description. In key order, a key gets one record for each round trip, so on a late link the backlog grows."""
    is_throttled = state.workload.ordered and state.view.latest.get(("slow", ""), {}).get("until") == math.inf
    moment = "time" if is_throttled else "sent"
    for kind in ("read", "output") if state.workload.type == "streams" else ("read",):
        if stale := [
            partition
            for partition in sorted(state.wanted)
            if not state.workload.is_idle(partition)
            and state.view.latest.get((kind, partition), {moment: 0})[moment] < state.since
        ]:
            yield Finding("reading", f"no {kind} of a new record in the partitions {stale}")


def assigned(state: State) -> Iterator[Finding]:
    for partition in range(state.partitions):
        owners = [member for member in state.members if partition in state.owned(member)]
        if bool(owners) != (partition in state.wanted) or len(owners) > 1 and state.workload.type != "share":
            yield Finding("assigned", f"partition {partition} has the owners {owners}")
        elif (
            owners
            and not state.workload.is_idle(partition)
            and (read := state.view.latest.get(("read", partition)))
            and read["member"] not in owners
        ):
            yield Finding("assigned", f"partition {partition} belongs to {owners}, but {read['member']} read it last")


def balanced(state: State) -> Iterator[Finding]:
    """Paused partitions still count for their owners. Drained members work only if no other is left."""
    workers = [member for member in state.members if member not in state.drained] or state.members
    counts = {member: len(state.owned(member)) + state.other_tasks(member) for member in state.members}
    readers = math.ceil(len(workers) / state.partitions) if state.workload.type == "share" else 1  # Of each partition.
    if state.described.get("assignor") == "pooled":
        readers = len(workers)
    share = (readers * state.partitions + sum(map(state.other_tasks, state.members))) / len(workers)
    least, most = math.floor(share), math.ceil(share)
    if state.described.get("assignor") == "lag-aware":  # It balances loads instead, but leaves nobody idle.
        least, most = min(least, 1), sum(counts.values())
    missing = sum(max(0, least - counts[member]) for member in workers)
    if missing > readers * len(state.paused) or any(
        count > (most if member in workers else 0) for member, count in counts.items()
    ):
        yield Finding("balanced", f"the partitions per member are {counts}, with {sorted(state.drained)} drained")


def described(state: State) -> Iterator[Finding]:
    group = state.described
    pods = sorted(pod_of(row["client_id"]) for row in group["members"])
    if group["state"] != "Stable" or pods != sorted(map(pod_of, state.members)):
        yield Finding("described", f"the group is {group['state']} with {pods}, and {state.members} are running")
    waiting = sorted(pod_of(row["client_id"]) for row in group.get("waiting_instances", []))
    if waiting != sorted(map(pod_of, state.waiting)) or len(waiting) > len(pods):
        yield Finding("described", f"{waiting} wait for {pods}, and {state.waiting} have another topology")
    if group.get("warmups"):
        yield Finding("described", f"these warm-ups have not ended: {group['warmups']}")
    for member in state.members:
        if state.workload.type != "share" and state.listed(member) != state.owned(member):
            yield Finding(
                "described", f"{member} owns {sorted(state.owned(member))}, not {sorted(state.listed(member))}"
            )
    offsets = {row["partition"]: row["committed"] for row in group["offsets"] or []}
    for partition, offset in state.committed.items() & state.view.committed.items():
        if offsets.get(partition) != offset:
            yield Finding("described", f"{offset} is committed for partition {partition}, not {offsets.get(partition)}")
    steering = group["steering"] or {}
    if [bool(steering.get(part)) for part in ("paused", "drains", "reset")] != [
        bool(state.paused),
        bool(state.drained),
        False,
    ]:
        yield Finding(
            "described", f"{sorted(state.paused)} are paused and {sorted(state.drained)} drained, not {steering}"
        )


def queryable(state: State) -> Iterator[Finding]:
    for member in state.members + state.waiting if state.workload.type == "streams" else []:
        query = state.view.latest.get(("queried", member))
        if not query or query["time"] < state.since:
            yield Finding("queryable", f"{member} has made no query")
            continue
        for key, (partition, result) in enumerate(query["keys"]):
            right = key % state.partitions
            expected = (
                "unavailable"
                if right in state.paused
                else "missing"
                if right == state.workload.idle_partition
                else "found"
            )
            if (partition, result) != (right, expected):
                yield Finding("queryable", f"key {key} of partition {right} is {result} in {partition} for {member}")


CONDITIONS: list[Callable[[State], Iterator[Finding]]] = [reading, assigned, balanced, described, queryable]


def obstacles(state: State) -> list[Finding]:
    if state.described["members"] is None:
        return [Finding("described", f"the members are unknown: {state.described}")]
    return [finding for condition in CONDITIONS for finding in condition(state)]
