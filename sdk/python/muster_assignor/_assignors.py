"""The classes that a script derives its assignors from."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import ClassVar

from ._fields import Fields, encode
from ._partitions import ConsumerGroup, Member, Partition, ShareGroup
from ._tasks import StreamsGroup, TaskPlan
from ._view import LEAVES_UNASSIGNED, PERIODIC, WANTS_LOADS, WANTS_PROGRESS, UsageError, shown, write_pairs


class Assignor:
    """Muster makes an instance, without arguments, in each of several processes, and calls it for one group at a time.

    The same group and options must give the same result, so keep state between runs only with `group.remember`.
    """

    name: ClassVar[str] = ""
    """What configurations call it. By default, this is the script's name with hyphens for underscores."""
    wants_loads: ClassVar[bool] = False
    """Whether it reads offsets, lag or produce rates. It then also runs periodically."""
    wants_progress: ClassVar[bool] = False
    """Whether it reads ages, commit rates and the rest of the progress. This includes `wants_loads`."""
    leaves_unassigned: ClassVar[bool] = False
    """Whether it may leave partitions without a member. This does not apply to tasks."""
    periodic: ClassVar[bool] = False
    """Whether it runs periodically, as it must if its result depends on `group.now_ms`."""

    _kind: ClassVar[str]

    def validate(self) -> None:
        """Override this to check options when they are set. Raise ValueError to refuse them."""

    def _run(self, view: Fields, call_base: Callable[[bytes], Fields]) -> bytes:
        raise NotImplementedError


def flags_of(assignor: Assignor) -> int:
    return (
        (WANTS_LOADS if assignor.wants_loads else 0)
        | (WANTS_LOADS | WANTS_PROGRESS if assignor.wants_progress else 0)
        | (LEAVES_UNASSIGNED if assignor.leaves_unassigned else 0)
        | (PERIODIC if assignor.periodic else 0)
    )


class ConsumerAssignor(Assignor):
    _kind = "consumer"

    def assign(self, group: ConsumerGroup) -> Mapping[Partition, Member | None]:
        """Returns a member for each partition, which must subscribe to its topic."""
        raise NotImplementedError

    def _run(self, view: Fields, call_base: Callable[[bytes], Fields]) -> bytes:
        group = ConsumerGroup(view, flags_of(self), call_base)
        result = self.assign(group)
        pairs = write_pairs(result, "the result of assign", group.partitions, "partitions", group.members, lists=False)
        return encode(assigned=pairs) + group._output()


class ShareAssignor(Assignor):
    _kind = "share"

    def assign(self, group: ShareGroup) -> Mapping[Partition, Iterable[Member]]:
        """Returns one or more subscribers for each assignable partition."""
        raise NotImplementedError

    def _run(self, view: Fields, call_base: Callable[[bytes], Fields]) -> bytes:
        group = ShareGroup(view, flags_of(self), call_base)
        result = self.assign(group)
        pairs = write_pairs(result, "the result of assign", group.partitions, "partitions", group.members, lists=True)
        return encode(assigned=pairs) + group._output()


class StreamsAssignor(Assignor):
    _kind = "streams"

    def assign(self, group: StreamsGroup) -> TaskPlan:
        """Returns an active member for each task that some member can run, and any standbys."""
        raise NotImplementedError

    def _run(self, view: Fields, call_base: Callable[[bytes], Fields]) -> bytes:
        group = StreamsGroup(view, flags_of(self), call_base)
        plan = self.assign(group)
        if not isinstance(plan, TaskPlan):
            raise UsageError(f"the result of assign must be a TaskPlan, but is {shown(plan)}")

        def write(role: str) -> bytes:
            return write_pairs(
                getattr(plan, role), f"TaskPlan.{role}", group.tasks, "tasks", group.members, lists=role != "active"
            )

        return encode(assigned=write("active"), standby=write("standby"), warmup=write("warmup")) + group._output()
