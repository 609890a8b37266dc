"""Assignors for the tests of swaps. swapped_groups.py loads them."""

# mypy: disable-error-code="import-not-found,misc"
from typing import Any

from muster_assignor import ConsumerAssignor, ShareAssignor, StreamsAssignor, TaskPlan


def holdings(group: Any) -> list[list[Any]]:
    return [[one for one in group.partitions if one.owner == member] for member in group.members]


class Pinned(ConsumerAssignor):
    """Gives the even partitions to "east" and the odd ones to "west", unless a tag says `idle`."""

    name = "pinned"
    leaves_unassigned = True

    def assign(self, group: Any) -> dict[Any, Any]:
        pods = {member.client_id: member for member in group.members if "idle" not in member.tags}
        wanted = {one: ("east", "west")[one.number % 2] for one in group.partitions}
        return {one: pods[pod] for one, pod in wanted.items() if pod in pods}


class Nothing(ConsumerAssignor):
    name = "nothing"
    leaves_unassigned = True

    def assign(self, _: Any) -> dict[Any, Any]:
        return {}


class NoShares(ShareAssignor):
    name = "nothing"
    leaves_unassigned = True

    def assign(self, _: Any) -> dict[Any, Any]:
        return {}


class Rotate(ConsumerAssignor):
    """Moves everything, and does no harm: each member gets what the next one has."""

    name = "rotate"

    def assign(self, group: Any) -> Any:
        held = holdings(group)
        if not all(held) or sum(map(len, held)) < len(group.partitions):
            return group.assign_with("uniform")
        return {one: group.members[index - 1] for index, own in enumerate(held) for one in own}


class Pile(ConsumerAssignor):
    """Keeps the counts even, but gives the first member the partitions in its tag `hot`, such as 0-3-6."""

    name = "pile"

    def assign(self, group: Any) -> dict[Any, Any]:
        hot = group.members[0].tags["hot"].split("-")
        ranked = sorted(group.partitions, key=lambda one: str(one.number) not in hot)
        return {one: group.members[rank * len(group.members) // len(ranked)] for rank, one in enumerate(ranked)}


class Fragile(ConsumerAssignor):
    """Swaps the members' partitions once, and fails while one has no owner."""

    name = "fragile"

    def assign(self, group: Any) -> dict[Any, Any]:
        # The new user data of `cooperative-sticky` causes a second run.
        shift = 0 if group.memo else 1
        group.remember(b"swapped")
        return {one: group.members[list(group.members).index(one.owner) - shift] for one in group.partitions}


class ByParity(StreamsAssignor):
    """Gives the odd tasks to the first member and the even ones to the last. It fails for the tag `poison`."""

    name = "by-parity"

    def assign(self, group: Any) -> Any:
        if any("poison" in member.tags for member in group.members):
            raise ValueError("poisoned")
        return TaskPlan(active={task: group.members[task.number % 2 - 1] for task in group.tasks})
