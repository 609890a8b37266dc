"""Keeps partition N of the joined topics on one member, as `range` does, but moves as little as `uniform` does."""

from __future__ import annotations

from muster_assignor import ConsumerAssignor, ConsumerGroup, ListOption, Member, Partition


class StickyJoin(ConsumerAssignor):
    topics = ListOption("sticky.join.topics", [], doc="The co-partitioned topics. By default, all topics are.")

    def assign(self, group: ConsumerGroup) -> dict[Partition, Member]:
        joined = {topic for topic in group.topics.values() if not self.topics or topic.name in self.topics}
        members = [m for m in group.members if joined <= m.topics]
        result = {}
        if joined and members:
            # The stock assignor places the widest topic, and the others follow it.
            widest = max(joined, key=lambda topic: (len(topic.partitions), topic.name))
            placed = group.assign_with("uniform", members=members, partitions=widest.partitions)
            result = {p: placed[widest.partitions[p.number]] for topic in joined for p in topic.partitions}
        result.update(group.assign_with("uniform", partitions=[p for p in group.partitions if p not in result]))
        return result
