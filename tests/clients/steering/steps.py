"""The columns of the table. A step starts and ends with an evenly assigned, settled group, and returns its cell.

When a command arrives, "east" is waiting in a fetch, and "west" is working off a backlog.
"""

import json
import re
from collections import Counter
from collections.abc import Callable, Collection, Mapping

from clients.steering.group import MEMBERS, RECORDS_PER_S, Group, MemberEnded, Owners

# A member needs 6 s for this many records of two partitions, which is more than a heartbeat interval.
BACKLOG_RECORDS = 60
PAUSE_S = 10
ADVICE_S = 240
# The replay of this many records of each partition takes 8 s, so a rebalance just after the reset would interrupt it.
REWOUND_RECORDS = 80
# The share of the rewound records that may be read yet another time.
MAX_REPEATS = 0.1
LOPSIDED = {0: "east", 1: "west", 2: "west", 3: "west"}


class Refused(Exception):
    """Muster has refused the step, as the row expects."""


def assigned_type(group: Group) -> str:
    """Returns the type of the group while Muster assigns for it."""
    return "consumer" if group.row.protocol == "classic" else group.row.protocol


def without(member: str) -> Callable[[Owners], bool]:
    return lambda owners: member not in owners.values()


def occupy_west(group: Group) -> None:
    group.write([partition for partition, owner in group.owners.items() if owner == "west"], BACKLOG_RECORDS)


def steer(group: Group, *command: str) -> str:
    occupy_west(group)
    if group.row.is_steerable:
        return group.run(*command)
    done = group.command(*command)
    assert done.returncode == 1 and "its client-side assignor" in done.stderr, f"not refused: {done}"
    group.settle()
    raise Refused


def check_stopped(group: Group, members: Collection[str], ends: Mapping[int, int]) -> str:
    """Checks that the members have read nothing that was written after the partitions had these ends."""
    late = [read for read in group.reads if read.member in members and read.offset >= ends[read.partition]]
    if group.row.drops_late_fetch:
        assert not late, f"read after the command had returned: {late}"
        return "yes"
    # The first new record ends a fetch that waits. The next one may arrive before its response is made.
    assert all(read.offset < ends[read.partition] + RECORDS_PER_S for read in late), f"more than a fetch: {late}"
    return "after one more fetch"


def advice(group: Group) -> str:
    done = group.host.command("group", "advise", group.name, "--json", timeout=ADVICE_S)
    if group.row.protocol in ("share", "streams"):
        assert done.returncode == 1 and group.row.protocol in done.stdout + done.stderr, f"not refused: {done}"
        return "no"
    [found] = json.loads(done.stdout)["groups"]
    assert (found["verdict"], found["action"]) == ("keeps up", "nothing"), found
    for member in found["members"]:
        assert abs(member["rate_done"] / member["partitions"] - RECORDS_PER_S) < RECORDS_PER_S / 2, found
    return "yes"


def autoscaling(group: Group) -> str:
    def gauges() -> list[str]:
        series = f'muster_group_members_needed{{group="{group.name}"}} '
        return re.findall(rf"{re.escape(series)}(\d+)", group.host.http("GET", "/metrics").text)

    group.run("config", "--set", "autoscaling.enable=true")
    group.idle(2 * PAUSE_S)
    if group.row.protocol not in ("share", "streams"):
        group.wait("the gauge", gauges)
    found = gauges()
    assert found in ([], [str(len(MEMBERS))]), f"it asks for {found}"
    group.run("config", "--delete", "autoscaling.enable")
    return "yes" if found else "no"


def successor(group: Group) -> str:
    if group.row.protocol in ("share", "streams") or not group.row.is_steerable:
        return "no"
    group.run("config", "--set", "consumer.assignor.name=uniform", "--set", "consumer.successor.wait.ms=600000")
    group.start("north")
    group.settle(lambda owners: "north" in owners.values(), "consumer")
    # A join and a leave show that a deploy has begun.
    group.start("passing")
    group.settle(lambda owners: "passing" in owners.values(), "consumer")
    group.kill_and_remove("passing")
    group.settle(lambda owners: "north" in owners.values(), "consumer")
    before = group.owners
    group.start("south")
    group.settle(lambda owners: owners == before, "consumer")
    group.kill_and_remove("north")
    inherited = {partition: owner.replace("north", "south") for partition, owner in before.items()}
    group.settle(lambda owners: owners == inherited, "consumer")
    group.kill_and_remove("south")
    group.run("config", "--delete", "consumer.assignor.name", "--delete", "consumer.successor.wait.ms")
    group.settle()
    return "yes"


def swap(group: Group) -> str:
    steer(group, "rebalance", "--assignor", "lopsided")
    group.settle(lambda owners: owners == LOPSIDED, assigned_type(group))
    steer(group, "config", "--delete", f"{assigned_type(group)}.assignor.name")
    group.settle()
    return "yes"


def pause(group: Group) -> str:
    steer(group, "pause", "--wait")
    ends = dict(group.ends)
    group.idle(PAUSE_S)
    cell = check_stopped(group, MEMBERS, ends)
    group.run("resume", "--assume-earliest")
    group.settle()
    return cell


def reset(group: Group) -> str:
    group.wait("enough to rewind", lambda: min(group.committed()) >= REWOUND_RECORDS)
    earlier = len(group.reads)
    result = steer(group, "reset-offsets", "--shift-by", f"-{REWOUND_RECORDS}", "--live", "--execute", "--json")
    moves = {one["partition"]: range(one["new_offset"], one["old_offset"]) for one in json.loads(result)["offsets"]}
    rewound = {(partition, offset) for partition, offsets in moves.items() for offset in offsets}
    assert len(rewound) == REWOUND_RECORDS * len(group.ends), result
    # The owners may have read some of these for the first time after the command had begun.
    read = {one.record for one in group.reads[:earlier]}

    def replays() -> list[int]:
        counts = Counter(one.record for one in group.reads[earlier:])
        return [counts[record] - (record not in read) for record in rewound]

    group.wait("the replay", lambda: min(replays()) > 0)
    # A classic group returns to its own assignor only at its next rebalance, which the drain brings.
    group.settle(group_type=assigned_type(group))
    too_old = [one for one in group.reads[earlier:] if one.record in read and one.offset < moves[one.partition].start]
    assert not too_old, f"the replay began too early: {too_old}"
    repeats = sum(replays()) - len(rewound)
    assert repeats <= MAX_REPEATS * len(rewound), f"{len(rewound)} records were replayed with {repeats} repeats"
    return "yes"


def drain(group: Group) -> str:
    for member in MEMBERS:
        steer(group, "drain", "--member", f"{member}*", "--wait")
        ends = dict(group.ends)
        group.settle(without(member), assigned_type(group))
        cell = check_stopped(group, [member], ends)
        group.run("drain", "--cancel")
        group.settle()
    return cell


def removal(group: Group) -> str:
    """The member is alive, so it must join again."""
    for member in MEMBERS:
        occupy_west(group)
        group.run("remove-member", group.member_ids()[member])
        try:
            group.settle()
        except MemberEnded as ended:
            if not group.row.removal_error or not re.match(f"{member} ended: .*{group.row.removal_error}", str(ended)):
                raise
            group.settle(without(member))
            group.start(member)
            group.settle()
    return "can get an error, as on Kafka" if group.row.removal_error else "yes"


def growth(group: Group) -> str:
    """Only its leader rebalances a classic group for a new partition, so the swap back must leave it a leader."""
    if group.row.is_steerable:
        swap(group)
    group.add_partition()
    if not group.row.finds_partitions:
        group.idle(PAUSE_S)  # Its cached metadata must expire first.
        group.start("north")
    try:
        group.settle()
    except MemberEnded as ended:
        if not group.row.growth_error or group.row.growth_error not in str(ended):
            raise
        group.skip_to_committed()
        group.start(*MEMBERS)
        group.settle()
    if group.row.growth_error:
        return "can crash, as on Kafka"
    return "yes" if group.row.finds_partitions else "at the next rebalance"


STEPS = {step.__name__: step for step in (advice, autoscaling, successor, swap, pause, reset, drain, removal, growth)}
