"""Seeds that move every kind of group to Kafka and back. Members keep default timers, and commit only on revocation."""

import itertools
import os
import threading
import time
from collections import Counter
from collections.abc import Callable
from contextlib import closing
from dataclasses import replace
from functools import partial
from io import BytesIO
from typing import Any

from support.kafka_wire import Codec, Connection
from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial.group import PATIENCE_S, Group
from system.trial.rollouts import Script
from system.trial.secured_servers import Layout, SecuredServers
from system.trial.sides import expect_refusal, expect_side, move_to, stay_relayed, steady
from system.trial.workloads import CLASSIC, PROTOCOLS, RELAYED, Workload

ROUND_TRIPS = int(os.environ.get("TRIAL_ROUND_TRIPS", "10"))
BUSY_S = 70  # Longer than any default session, and than any client retries a join.
SILENCE_S = 60  # For which a move renews the session of a member that it may have silenced.
RETURN_S = 25  # Shorter than a session, after which a busy member may be removed.
SIDES = {"upstream": 2, "muster": 1}
PHASES = ("watching", "revoking", "closed", "done", "failed")
Plan = list[tuple[Workload, Script]]


def secured(group: Group) -> SecuredServers:
    assert isinstance(group.servers, SecuredServers)
    return group.servers


def longest_pause_s(group: Group, since: float) -> float:
    """Returns the longest time between two reads of a partition. Records come once a second, which it may include."""
    reads = sorted((event["partition"], event["time"]) for event in list(group.events) if event["type"] == "read")
    return float(
        max(
            after[1] - before[1]
            for before, after in itertools.pairwise(reads)
            if before[0] == after[0] and after[1] > since
        )
    )


def there_and_back(group: Group) -> None:
    group.record("careful")
    with steady(group):
        group.steer("move", "--to", "upstream", "--dry-run")
    pauses = dict.fromkeys(SIDES, 0.0)
    for side in list(SIDES) * ROUND_TRIPS:
        began = time.monotonic()
        move_to(group, side)
        expect_side(group, side)
        pauses[side] = max(pauses[side], longest_pause_s(group, began))
    if group.workload.assignor and group.described["type"] != "consumer":
        raise Failure("Muster no longer assigns for the classic members")
    group.record(
        "figure", text="longest pause " + ", ".join(f"{seconds:4.1f} s to {side}" for side, seconds in pauses.items())
    )


# Members that hold a move up


def an_owner(group: Group) -> str:
    return next(pod for pod, member in group.pods.items() if group.view.owned[member])


def hold_in_revoking(group: Group, side: str) -> str:
    """Returns the pod that is busy."""
    member, began = group.pods[pod := an_owner(group)], time.monotonic()
    group.tell("hang", member)
    wait_for(
        f"{member} to be busy",
        lambda: group.sees(lambda view: view.latest.get(("hanging", member), {"time": 0})["time"] > began),
        PATIENCE_S,
        pause=0.3,
    )
    group.steer("move", "--to", side)
    return pod


def await_end_of_move(group: Group) -> None:
    """A second command would hide that the move was lost."""
    wait_for("the move to end", lambda: not group.describe().get("move"), SILENCE_S + PATIENCE_S, pause=3)


def await_move(group: Group, side: str) -> None:
    await_end_of_move(group)
    expect_side(group, side)


def beside_busy_and_joining(group: Group) -> None:
    group.record("careful")
    for side in SIDES:
        busy = group.pods[hold_in_revoking(group, side)]
        group.run(group.new_pod())
        time.sleep(BUSY_S)
        if busy not in str(move := group.describe().get("move")):
            raise Failure(f"the move does not wait for {busy}: {move}")
        group.tell("wake", busy)
        await_move(group, side)


def beside_overdue(group: Group) -> None:
    """The move goes on without a member that stays silent beyond its renewals, and the member then joins the new side."""
    for side in SIDES:
        busy, began = group.pods[hold_in_revoking(group, side)], time.monotonic()
        with group.removing(busy):
            group.run(group.new_pod())
            await_end_of_move(group)
        if (waited := time.monotonic() - began) < BUSY_S:
            raise Failure(f"the move has waited only {waited:.0f} s for {busy}")
        group.tell("wake", busy)
        expect_side(group, side)


def called_off_beside_busy(group: Group) -> None:
    """The other member must read again while the busy one, which would hold any rebalance up, still hangs."""
    group.record("careful")
    for side, back in zip(SIDES, reversed(SIDES)):
        busy = group.pods[hold_in_revoking(group, side)]
        [healthy] = set(group.pods.values()) - {busy}
        wait_for(
            f"{healthy} to revoke", lambda: group.sees(lambda view: not view.owned[healthy]), PATIENCE_S, pause=0.3
        )
        group.steer("move", "--to", back)
        began = time.monotonic()
        wait_for(
            f"{healthy} to read again",
            lambda: group.sees(lambda view: view.latest["read", healthy]["sent"] > began),
            RETURN_S,
            pause=0.3,
        )
        group.tell("wake", busy)
        await_move(group, back)
        if side == "upstream":
            move_to(group, side)
            expect_side(group, side)


def beside_dead(group: Group) -> None:
    """A member dies while the others revoke, and then before a move."""
    for side in SIDES:
        group.crash(group.pods.pop(hold_in_revoking(group, side)))
        group.run(group.new_pod())
        await_move(group, side)
    for side in SIDES:
        group.crash(group.pods.pop(an_owner(group)))
        move_to(group, side)
        expect_side(group, side)


# The death of the owner


class Meeting:
    """A barrier for the groups of a seed, which goes on without those that have failed."""

    def __init__(self) -> None:
        self._changed = threading.Condition()  # Guards the list.
        self._arrived: list[Group] = []

    def then(self, group: Group, action: Callable[[list[Group]], None]) -> None:
        """One of the groups runs `action` for all."""
        with self._changed:
            self._arrived.append(group)
            while group in self._arrived:
                if all(one in self._arrived or one.workload.relayed or one.is_over for one in group.all_groups):
                    arrived, self._arrived = self._arrived, []
                    self._changed.notify_all()
                    return action(arrived)
                self._changed.wait(1)


def phase_of(connection: Connection, group: Group, to: int = 0) -> str:
    response = connection.call("MoveGroup", {"GroupId": group.name, "To": to}, 0)
    if response["ErrorCode"]:
        raise Failure(f"MoveGroup has failed for {group.name}: {response}")
    return PHASES[int(Codec("GroupSide", 0).decode(BytesIO(response["State"]))["Moves"][0]["Phase"])]


def kill_owner(phase: str, side: str, groups: list[Group]) -> None:
    """The closed phase cannot be held, so the owner dies as soon as one group is in it."""
    servers = secured(groups[0])
    for group in groups:
        group.record("switching")
    with closing(servers.connect(owner := servers.owner())) as connection:
        phases = Counter(phase_of(connection, group, SIDES[side]) for group in groups)
        if phase == "closed":
            wait_for("a closed move", lambda: any(phase_of(connection, group) == phase for group in groups), PATIENCE_S)
        elif set(phases) != {phase}:
            raise Failure(f"the moves are {phases} instead of {phase}")
        servers.replace(owner)


def killed_in_each_phase(meeting: Meeting, group: Group) -> None:
    group.record("careful")
    for phase, side in itertools.product(reversed(PHASES[:3]), SIDES):
        meeting.then(group, lambda _: None)
        group.announce(f"kill the owner while the move to {side} is {phase}")
        busy = hold_in_revoking(group, side) if phase == "revoking" else None
        meeting.then(group, partial(kill_owner, phase, side))
        if busy:
            group.tell("wake", group.pods[busy])
        await_move(group, side)


# Refusals


def refused(reason: str, group: Group) -> None:
    with steady(group):
        expect_refusal(group, "upstream", reason)


def direct_member(group: Group) -> None:
    """It keeps the group upstream and is named. Once it has gone, the group moves."""
    [(pod, member)] = group.pods.items()
    group.bootstrap = group.servers.bootstrap
    group.run(group.new_pod())
    expect_side(group, "upstream")
    with steady(group):
        expect_refusal(group, "muster", member)
    group.stop(pod)
    move_to(group, "muster")
    expect_side(group, "muster")


def connect_worker(group: Group) -> None:
    """A member with Connect's protocol type forms a group of its own."""
    name, worker = f"{group.name}-connect", secured(group).connect(group.servers.hosts[0])
    join = {
        "GroupId": name,
        "SessionTimeoutMs": 300000,
        "RebalanceTimeoutMs": 60000,
        "ProtocolType": "connect",
        "Protocols": [{"Name": "sessioned", "Metadata": b"worker"}],
    }
    joined = wait_for(
        "the worker to join",
        lambda: worker.call("JoinGroup", join, 3),
        until=lambda response: not response["ErrorCode"],
    )
    member = {"GroupId": name, "GenerationId": joined["GenerationId"], "MemberId": joined["MemberId"]}
    worker.call("SyncGroup", member, 3)
    expect_refusal(group, "upstream", "protocol type 'connect'", name)
    if error := worker.call("Heartbeat", member, 3)["ErrorCode"]:
        raise Failure(f"the worker's heartbeat has failed with {error}")


# Seeds

BASE = Workload("java", "eager", partitions=2, commits="revocation", default_timers=True)
STREAMS = replace(BASE, protocol="streams")
ALL = [
    *(
        replace(BASE, client=client, protocol=protocol)
        for client, protocols in PROTOCOLS.items()
        for protocol in protocols
        if protocol in (*CLASSIC, "consumer")
    ),
    *(
        replace(BASE, client=client, protocol=protocol, static=True)
        for client, classic in (("java", "eager"), ("librdkafka", "cooperative"), ("franz-go", "cooperative"))
        for protocol in (classic, "consumer")
    ),
    *(replace(BASE, protocol=protocol, commits="transaction") for protocol in ("cooperative", "consumer")),
    replace(BASE, client="librdkafka", assignor="uniform"),
    replace(BASE, protocol="cooperative", assignor="uniform"),
    replace(STREAMS, classic_streams=True),
    STREAMS,
]


def plan(layout: Layout, script: Script, **changes: Any) -> Plan:
    movable = [one for one in ALL if layout.version >= "4" or one.protocol in CLASSIC or one.classic_streams]
    relayed = [
        RELAYED,
        replace(RELAYED, client="franz-go", protocol="consumer" if layout.version >= "4" else "cooperative"),
    ]
    return [*((replace(one, **changes), script) for one in movable), *((one, stay_relayed) for one in relayed)]


def refusals(layout: Layout) -> Plan:
    one = replace(BASE, client="librdkafka", members=1)
    found: Plan = [(replace(one, starts_direct=True), direct_member), (one, connect_worker)]
    if not layout.fronted:
        found.append((replace(one, protocol="share"), partial(refused, "share group")))
    if layout.version < "4":
        found += [
            (replace(one, protocol="consumer"), partial(refused, "KIP-848")),
            (replace(STREAMS, members=1), partial(refused, "KIP-1071")),
        ]
    return found


def seeds(first: int, layout: Layout) -> dict[int, tuple[Layout, Plan]]:
    return {
        first: (layout, plan(layout, there_and_back) + refusals(layout)),
        first + 10: (layout, plan(layout, beside_busy_and_joining, transaction_ms=300000)),
        first + 20: (layout, plan(layout, beside_dead, members=3)),  # One is idle.
        first + 30: (
            replace(layout, shards=1),
            plan(layout, partial(killed_in_each_phase, Meeting()), transaction_ms=300000),
        ),
        first + 40: (layout, plan(layout, called_off_beside_busy, transaction_ms=300000)),
    }


LAYOUTS = [Layout(version, fronted) for version in ("4.4.0", "3.9.1") for fronted in (False, True)]
SEEDS = {number: seed for first, layout in enumerate(LAYOUTS, 9300) for number, seed in seeds(first, layout).items()}
SILENT_WHEN_BUSY = [one for one in ALL if (one.client, one.protocol) == ("franz-go", "consumer")]
SEEDS[9350] = LAYOUTS[0], [*((one, beside_overdue) for one in SILENT_WHEN_BUSY), (RELAYED, stay_relayed)]
