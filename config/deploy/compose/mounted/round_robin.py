"""Edit this assignor, and run: docker compose exec muster muster reload"""

from muster_assignor import ConsumerAssignor, ConsumerGroup, Member, Partition


class RoundRobin(ConsumerAssignor):
    def assign(self, group: ConsumerGroup) -> dict[Partition, Member]:
        result = {}
        for partition in group.partitions:
            members = partition.topic.subscribers
            result[partition] = members[partition.index % len(members)]
        return result
