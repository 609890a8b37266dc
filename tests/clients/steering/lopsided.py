"""The assignors that the groups swap to. They give partition 0 to "east" and the others to "west", as no client's does."""

# mypy: disable-error-code="import-not-found,misc"
from typing import Any

from muster_assignor import ConsumerAssignor, ShareAssignor, StreamsAssignor, TaskPlan


def owner(group: Any, number: int) -> Any:
    return (max if number else min)(group.members, key=lambda member: member.client_id)


class Consumer(ConsumerAssignor):
    def assign(self, group: Any) -> dict[Any, Any]:
        return {one: owner(group, one.number) for one in group.partitions}


class Share(ShareAssignor):
    def assign(self, group: Any) -> dict[Any, Any]:
        return {one: [owner(group, one.number)] for one in group.partitions if one.assignable}


class Streams(StreamsAssignor):
    def assign(self, group: Any) -> Any:
        return TaskPlan(active={task: owner(group, task.number) for task in group.tasks})
