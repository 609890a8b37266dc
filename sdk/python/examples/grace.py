"""Holds a departed member's partitions for a minute, so that a restart moves nothing between the other members.

A successor is a newcomer with the same instance id or, if neither has one, the same client id. It gets those
partitions at once. If none comes in time, `uniform` gives them out.

The price is that nobody reads them meanwhile: after a real departure, their records wait for the grace period and up
to one `consumer.assignor.period.ms` more. If records arrive in a held partition that has older ones and no committed
offset, Muster pauses it until `muster group resume` says where the consumers are to start.
"""

from __future__ import annotations

import json
from typing import TypedDict

from muster_assignor import ConsumerAssignor, ConsumerGroup, IntOption, Member, Partition


class Entry(TypedDict):
    """What the memo, which is a JSON object by member id, has about a present or departed member."""

    name: str
    partitions: dict[str, list[int]]
    left_ms: int | None


def name_of(member: Member) -> str:
    return f"instance {member.instance_id}" if member.instance_id else f"client {member.client_id}"


def without_owner(group: ConsumerGroup, entry: Entry) -> list[Partition]:
    """The memo may be older than the assignment, so it never takes a partition from a member."""
    topics = [
        (group.topics[name], set(numbers)) for name, numbers in entry["partitions"].items() if name in group.topics
    ]
    return [p for topic, numbers in topics for p in topic.partitions if p.number in numbers and p.owner is None]


class Grace(ConsumerAssignor):
    periodic = True
    leaves_unassigned = True
    grace_ms = IntOption("grace.ms", 60_000, min=0, doc="How long a departed member's partitions wait for a successor.")

    def assign(self, group: ConsumerGroup) -> dict[Partition, Member]:
        known: dict[str, Entry] = json.loads(group.memo or b"{}")
        present = {member.id for member in group.members}
        newcomers = [member for member in group.members if member.id not in known]
        # If all members are new, the group may have been empty for hours.
        may_hold = len(newcomers) < len(present)
        result: dict[Partition, Member] = {}
        held: set[Partition] = set()
        memo: dict[str, Entry] = {}
        for member_id, entry in known.items():
            if member_id in present and entry["left_ms"] is None:
                continue
            name, left_ms, partitions = entry["name"], entry["left_ms"] or group.now_ms, without_owner(group, entry)
            # A client may also return with its old member id.
            successor = next((m for m in group.members if m.id == member_id), None) or next(
                (m for m in newcomers if name_of(m) == name), None
            )
            if successor is not None:
                newcomers = [m for m in newcomers if m is not successor]
                partitions = [p for p in partitions if p.topic in successor.topics]
                result.update(dict.fromkeys(partitions, successor))
                reason = f"{name} is back"
            elif may_hold and group.now_ms - left_ms < self.grace_ms:
                held.update(partitions)
                memo[member_id] = {**entry, "left_ms": left_ms}
                reason = f"held for {name}"
            else:
                reason = f"{name} did not come back"
            for partition in partitions:
                group.explain(partition, reason)

        # Successors have their share, and take only what nobody else can.
        for members in set(group.members) - set(result.values()), set(group.members):
            free = [p for p in group.partitions if p not in result and p not in held]
            result.update(group.assign_with("uniform", members=members, partitions=free))

        memo.update({m.id: {"name": name_of(m), "partitions": {}, "left_ms": None} for m in group.members})
        for partition, member in result.items():
            memo[member.id]["partitions"].setdefault(partition.topic.name, []).append(partition.number)
        group.remember(json.dumps(memo, separators=(",", ":")).encode())
        return result
