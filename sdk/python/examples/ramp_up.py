"""Lets a new member reach its full share gradually, while its caches fill."""

from __future__ import annotations

from collections import defaultdict

from muster_assignor import ConsumerAssignor, ConsumerGroup, IntOption, Member, Partition


class RampUp(ConsumerAssignor):
    periodic = True
    duration_ms = IntOption("ramp.up.ms", 300_000, min=1, doc="The time until a new member has its full share.")

    def assign(self, group: ConsumerGroup) -> dict[Partition, Member]:
        result = group.assign_with("uniform")
        warm = {m for m in group.members if group.now_ms - m.joined_ms >= self.duration_ms}
        shares = defaultdict(list)
        for partition, member in result.items():
            shares[member].append(partition)
        orphans = []
        for member in set(group.members) - warm:
            allowed = len(shares[member]) * max(group.now_ms - member.joined_ms, 0) // self.duration_ms
            gains = [p for p in shares[member] if p.owner is not member]
            kept = len(shares[member]) - len(gains)
            # What it may not have yet stays where it is, or else goes to a warm member, if there is one.
            for partition in gains[max(allowed - kept, 0) :]:
                if partition.owner in warm and partition.topic in partition.owner.topics:
                    result[partition] = partition.owner
                else:
                    orphans.append(partition)
        result.update(group.assign_with("uniform", members=warm, partitions=orphans))
        return result
