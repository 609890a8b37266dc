"""Gives the members with the tag canary=true a fixed percentage of each topic, however many members there are."""

from __future__ import annotations

import math

from muster_assignor import ConsumerAssignor, ConsumerGroup, IntOption, Member, Partition


class Canary(ConsumerAssignor):
    percent = IntOption("canary.percent", 10, min=0, max=100, doc="The canaries' share of each topic, rounded up.")

    def assign(self, group: ConsumerGroup) -> dict[Partition, Member]:
        canaries = {m for m in group.members if m.tags.get("canary") == "true"}
        # These are always the lowest partitions, so a larger share only adds to them.
        share = [p for p in group.partitions if p.number < math.ceil(len(p.topic.partitions) * self.percent / 100)]
        result = group.assign_with("uniform", members=canaries, partitions=share)
        # The others get the rest. A canary gets more only of topics to which no other member subscribes.
        for members in (set(group.members) - canaries, canaries):
            rest = [p for p in group.partitions if p not in result]
            result.update(group.assign_with("uniform", members=members, partitions=rest))
        return result
