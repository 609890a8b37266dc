"""The assignor that gives real groups the first assignment of their workload."""

from typing import Any

from muster_assignor import ConsumerAssignor, StringOption


class Planned(ConsumerAssignor):
    owners = StringOption("planned.owners", "", doc="Words of the form TOPIC:PARTITION=CLIENT-ID.")
    leaves_unassigned = True

    def assign(self, group: Any) -> dict[Any, Any]:
        plan = dict(word.split("=") for word in self.owners.split())
        members = {member.client_id: member for member in group.members}
        names = {partition: plan.get(f"{partition.topic.name}:{partition.number}") for partition in group.partitions}
        return {partition: members[name] for partition, name in names.items() if name in members}
