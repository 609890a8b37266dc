"""Checks the history of a run: checker.py HISTORY. README.md states the rules."""

import base64
import math
import re
import sys
from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from history import Event, History
from state_topic import Corrupt, Shard

# A commit that takes longer may have been sent twice by the client.
RESEND_S = 1.0
# No response is in flight for longer than the clients' request timeout; the rest is for the client to poll it.
IN_FLIGHT_S = 35.0
CONFIG_GROUP = re.compile(rb"config-\d+-x")


def of(events: list[Event], *types: str) -> list[Event]:
    return [event for event in events if event["type"] in types]


def failed_client(events: list[Event]) -> Iterator[str]:
    for event in of(events, "failed"):
        yield event["what"]


def lost_state(events: list[Event]) -> Iterator[str]:
    for event in of(events, "lost_state"):
        yield event["what"]


def lost_offset(events: list[Event]) -> Iterator[str]:
    # For each group and partition: the acknowledged commits that raised the offset, and the members that may
    # still have a copy of a commit in flight.
    highest: dict[tuple[str, str], list[tuple[float, int, str]]] = defaultdict(list)
    in_doubt: set[tuple[str, str, int, str]] = set()
    for event in of(events, "commit", "offsets"):
        group = event["group"]
        if event["type"] == "commit":
            for partition, offset in event["offsets"].items():
                earlier = highest[group, partition]
                if event["ok"] and (not earlier or offset > earlier[-1][1]):
                    earlier.append((event["time"], offset, event["member"]))
                if not event["ok"] or event["time"] - event["start"] > RESEND_S:
                    in_doubt.add((group, partition, offset, event["member"]))
            continue
        for (of_group, partition), commits in highest.items():
            if of_group != group or not (count := bisect_right(commits, event["start"], key=lambda one: one[0])):
                continue
            _, offset, member = commits[count - 1]
            read = event["offsets"].get(partition, -1)
            if read < offset and (group, partition, read, member) not in in_doubt:
                yield f"group {group} has offset {read} in partition {partition} after {offset}, at {event['time']:.3f}"


def lost_config(events: list[Event]) -> Iterator[str]:
    known: dict[str, tuple[float, str]] = {}
    for event in of(events, "config", "configs"):
        if event["type"] == "config":
            if event["ok"]:
                known.setdefault(event["group"], (event["time"], f"{event['host']} acknowledged it"))
            continue
        for group in event["absent"]:
            if group in known and known[group][0] < event["start"]:
                yield f"the config of {group} is missing at {event['time']:.3f}, although {known[group][1]}"
        for group in event["present"]:
            known.setdefault(group, (event["time"], "a client has read it"))


def wrong_count(events: list[Event]) -> Iterator[str]:
    counts: dict[str, int] = defaultdict(int)
    for event in of(events, "count"):
        if event["value"] != counts[event["key"]] + 1:
            yield f"the count of key {event['key']} goes from {counts[event['key']]} to {event['value']}"
        counts[event["key"]] = event["value"]


def two_owners(events: list[Event]) -> Iterator[str]:
    # For each group and partition: its holders, each with the time of its assignment and with the first commit
    # that another member has begun and finished since.
    holders: dict[tuple[str, str], dict[str, tuple[float, Event | None]]] = defaultdict(dict)
    for event in of(events, "assigned", "revoked", "lost", "commit"):
        group, member = event["group"], event["member"]
        if event["type"] == "assigned":
            for partition in event["partitions"]:
                holders[group, str(partition)][member] = (event["time"], None)
        elif event["type"] != "commit":
            for partition in event["partitions"]:
                holders[group, str(partition)].pop(member, None)
        elif event["ok"]:
            for partition in event["offsets"]:
                current = holders[group, partition]
                for holder, (since, other) in current.items():
                    if holder != member and other is None and event["start"] > since:
                        current[holder] = (since, event)
                    elif holder == member and other is not None and event["start"] > other["time"]:
                        yield (
                            f"{member} and {other['member']} both own partition {partition} in group {group}, "
                            f"at {event['time']:.3f}"
                        )


def late_heartbeat(events: list[Event]) -> Iterator[str]:
    # For each group: its members, with the time of their first confirmed heartbeat.
    members: dict[str, dict[str, float]] = defaultdict(dict)
    gone: dict[str, float] = {}
    for event in of(events, "heartbeat", "members"):
        if event["type"] == "members":
            for group, listed in event["groups"].items():
                for member, since in members[group].items():
                    if member not in listed and event["start"] > since:
                        gone.setdefault(member, event["time"])
        elif event["start"] > gone.get(event["member"], math.inf):
            yield (
                f"a heartbeat in group {event['group']} was confirmed {event['start'] - gone[event['member']]:.1f} s "
                f"after its member was expelled, at {event['time']:.3f}"
            )
        else:
            members[event["group"]].setdefault(event["member"], event["time"])


def share_records(event: Event) -> Iterator[tuple[str, int]]:
    for partition, offsets in event["records"].items():
        for offset in offsets:
            yield partition, offset


def redelivered(events: list[Event]) -> Iterator[str]:
    accepted: dict[tuple[str, int], float] = {}
    late: set[tuple[str, tuple[str, int]]] = set()
    for event in of(events, "delivered", "accepted"):
        for record in share_records(event):
            what = f"offset {record[1]} of partition {record[0]} was accepted, and then"
            if event["type"] == "delivered":
                delay = event["start"] - accepted.get(record, math.inf)
                if delay > IN_FLIGHT_S:
                    yield f"{what} delivered {delay:.0f} s later, at {event['time']:.3f}"
                elif delay > 0:
                    late.add((event["member"], record))
            elif event["ok"]:
                if (event["member"], record) in late:
                    yield f"{what} delivered to {event['member']} and accepted again, at {event['time']:.3f}"
                accepted.setdefault(record, event["time"])


def read_state_topic(events: list[Event]) -> dict[int, Shard]:
    shards: dict[int, Shard] = defaultdict(Shard)
    for event in of(events, "state"):
        try:
            shards[event["shard"]].add(event["offset"], base64.b64decode(event["value"] or ""))
        except Corrupt as error:
            raise Corrupt(f"shard {event['shard']}: {error}") from None
    return shards


def deposed_write(events: list[Event]) -> Iterator[str]:
    # The copy of the topic is complete only at the end.
    if not of(events, "end"):
        return
    try:
        keys = [key for shard in read_state_topic(events).values() for key in shard.state]
    except Corrupt as error:
        yield f"the state topic is corrupt: {error}"
        return
    stored = {name.decode() for key in keys for name in CONFIG_GROUP.findall(key)}
    visible = {group for event in of(events, "configs") for group in event["present"]}
    for group in sorted(visible - stored):
        yield f"a client has read the config of {group}, which is in no write that counts"
    for event in of(events, "config"):
        if event["ok"] and event["group"] not in stored:
            yield f"{event['host']} acknowledged the config of {event['group']}, which is in no write that counts"


def unfinished(events: list[Event]) -> Iterator[str]:
    if not (end := of(events, "end")):
        yield "the history has no end"
        return
    ends: dict[str, int] = end[0]["offsets"]
    final = {event["group"]: event["offsets"] for event in of(events, "offsets")}
    counts = {event["key"]: event["value"] for event in of(events, "count")}
    records = {record for event in of(events, "delivered") for record in share_records(event)}
    delivered = Counter(partition for partition, _ in records)
    for group, reached in [
        ("consumer", final.get("consumer")),
        ("classic", final.get("classic")),
        ("count", counts),
        ("share", dict(delivered)),
    ]:
        if reached != ends:
            yield f"group {group} has processed {reached} of the events {ends}"
    read = {group for event in of(events, "configs") for group in event["present"] + event["absent"]}
    for event in of(events, "config"):
        if event["group"] not in read:
            yield f"the config of {event['group']} was never read"


def rebalance(events: list[Event]) -> Iterator[str]:
    """Applies between two events `stable`, which only the rolling restart has."""
    if len(marks := of(events, "stable")) < 2:
        return
    before, after = marks
    for group, epochs in before["groups"].items():
        if after["groups"][group] != epochs:
            yield f"group {group} has changed from {epochs} to {after['groups'][group]}"
    epoch_of: dict[str, int] = {}
    for event in of(events, "assigned", "revoked", "lost", "streams", "commit"):
        inside = before["time"] < event["time"] < after["time"]
        if event["type"] != "commit":
            if inside and (event["type"] != "assigned" or event["partitions"]):
                yield f"a client saw {event}"
        elif event["ok"]:
            if inside and epoch_of.get(event["member"], event["epoch"]) != event["epoch"]:
                yield f"{event['member']} went from epoch {epoch_of[event['member']]} to {event['epoch']}"
            epoch_of[event["member"]] = event["epoch"]


RULES: list[Callable[[list[Event]], Iterator[str]]] = [
    failed_client,
    lost_state,
    lost_offset,
    lost_config,
    wrong_count,
    two_owners,
    late_heartbeat,
    redelivered,
    deposed_write,
    rebalance,
    unfinished,
]


@dataclass(frozen=True)
class Violation:
    rule: str
    what: str


def check(events: list[Event]) -> list[Violation]:
    ordered = sorted(events, key=lambda event: event["time"])
    return [Violation(rule.__name__, what) for rule in RULES for what in rule(ordered)]


def report(events: list[Event]) -> list[Violation]:
    """Prints how much was checked and the first violations of each rule, and returns all of them."""
    kinds = Counter(event["type"] + ("" if event.get("ok", True) else " (failed)") for event in events)
    print("checked:", ", ".join(f"{count} {kind}" for kind, count in sorted(kinds.items())))
    violations = check(events)
    for rule, count in Counter(violation.rule for violation in violations).items():
        print(f"violations of {rule}: {count}")
        for violation in [one for one in violations if one.rule == rule][:3]:
            print(f"  {violation.what}")
    return violations


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.exit(1 if report(History(Path(sys.argv[1])).read()) else 0)
