"""Streams groups, as an assignor sees them. Their objects belong to one run, and must not be changed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from ._fields import Fields
from ._view import BaseMember, Group, Indexed, Unit, read_lists, read_pairs, run_base


class Subtopology(Indexed):
    __slots__ = ("_group", "id", "source_topics", "stateful", "tasks")
    stateful: bool
    """Whether it has changelogs. Only then can its tasks have standbys and warm-ups."""
    source_topics: Sequence[str]
    """Its source and repartition source topics."""
    tasks: Sequence[Task]

    def __init__(self, group: StreamsGroup, index: int, subtopology_id: str) -> None:
        self._group, self.index, self.id = group, index, subtopology_id

    @property
    def runners(self) -> Sequence[StreamsMember]:
        """The members that can run it. During a topology update, these may be only some, or none."""
        return self._group._runners[self.index]

    def __repr__(self) -> str:
        return f"<subtopology {self.id}>"


class Task(Unit):
    """Task `number` of `subtopology`. `index` is its place in `group.tasks`. Its loads are sums over its sources."""

    __slots__ = ("subtopology",)
    _group: StreamsGroup

    def __init__(self, group: StreamsGroup, index: int, subtopology: Subtopology, number: int) -> None:
        self._group, self.index, self.subtopology, self.number = group, index, subtopology, number

    @property
    def owner(self) -> StreamsMember | None:
        """The member that runs it now. If two do while it moves, this is the first."""
        return self._group._owners[self.index]

    def __repr__(self) -> str:
        return f"<task {self.subtopology.id}_{self.number}>"


class StreamsMember(BaseMember):
    """A member of a streams group. `index` is its place in `group.members`."""

    __slots__ = ("_group", "active", "process_id", "standby", "subtopologies", "warmup")
    process_id: str
    """No process may get a task twice, in whatever roles."""
    subtopologies: frozenset[Subtopology]
    """Those that it can run."""
    active: Sequence[Task]
    """The tasks that it runs now, without those that it is revoking or has yet to receive."""
    standby: Sequence[Task]
    warmup: Sequence[Task]

    def __init__(self, group: StreamsGroup, index: int, member_id: str) -> None:
        self._group, self.index, self.id = group, index, member_id

    @property
    def task_offsets(self) -> Mapping[Task, int]:
        """The changelog offsets that it last reported for the state that it holds."""
        return self._group._offsets[0][self.index]

    @property
    def task_end_offsets(self) -> Mapping[Task, int]:
        return self._group._offsets[1][self.index]


@dataclass
class TaskPlan:
    """The final placement of tasks. Muster warms up a stateful task before it moves it."""

    active: dict[Task, StreamsMember] = field(default_factory=dict)
    standby: dict[Task, list[StreamsMember]] = field(default_factory=dict)
    warmup: dict[Task, list[StreamsMember]] = field(default_factory=dict)
    """Warm-ups that come before Muster's own."""


class StreamsGroup(Group):
    members: Sequence[StreamsMember]
    """In the order of their ids."""
    subtopologies: Mapping[str, Subtopology]
    """By id."""
    tasks: Sequence[Task]
    num_standby_replicas: int
    num_warmup_replicas: int
    acceptable_recovery_lag: int
    rack_aware_tags: Sequence[str]
    """The tags to spread standbys over, in their configured order."""

    def __init__(self, view: Fields, flags: int, call_base: Callable[[bytes], Fields]) -> None:
        super().__init__(view, flags, call_base)
        self.num_standby_replicas = view.numbers("num_standby_replicas", "I")[0]
        self.num_warmup_replicas = view.numbers("num_warmup_replicas", "I")[0]
        self.acceptable_recovery_lag = view.numbers("acceptable_recovery_lag", "q")[0]
        self._tag_keys = view.strings("tag_keys")
        self.rack_aware_tags = tuple(self._tag_keys[key] for key in view.numbers("rack_aware_tags"))
        self._read_tasks(view)
        self._read_members(view)

    def assign_with(
        self, name: str, *, members: Iterable[StreamsMember] | None = None, tasks: Iterable[Task] | None = None
    ) -> TaskPlan:
        """Returns the result of the assignor `name` for these members and tasks, by default all.

        It leaves out a task that none of these members can run. Raises BaseAssignorError.
        """
        done = run_base(self, name, members=(self.members, members), tasks=(self.tasks, tasks))
        return TaskPlan(
            dict(read_pairs(done, "assigned", self.tasks, self.members)),
            read_lists(done, "standby", self.tasks, self.members),
            read_lists(done, "warmup", self.tasks, self.members),
        )

    def _read_tasks(self, view: Fields) -> None:
        parts = [Subtopology(self, *row) for row in enumerate(view.strings("subtopology_ids"))]
        first = view.numbers("task_first")
        sources = view.split("source_first", tuple(view.strings("source_topics")), len(parts))
        for part, start, end, stateful, topics in zip(parts, first, first[1:], view.raw("stateful"), sources):
            part.stateful, part.source_topics = stateful != 0, topics
            part.tasks = tuple([Task(self, start + p, part, p) for p in range(end - start)])
        self.subtopologies = {part.id: part for part in parts}
        self.tasks = tuple([task for part in parts for task in part.tasks])

    def _read_members(self, view: Fields) -> None:
        self.members = tuple(StreamsMember(self, *row) for row in enumerate(view.strings("member_ids")))
        self._describe(self.members)
        processes, values = view.strings("process_ids"), view.strings("tag_values")
        tags = [
            (self._tag_keys[key], values[value])
            for key, value in zip(view.numbers("member_tag_keys"), view.numbers("member_tag_values"))
        ]
        parts, runs, topologies = (
            self.subtopologies.values(),
            view.raw("topology_runs"),
            view.numbers("member_topology"),
        )
        runnable = {t: frozenset(part for part in parts if runs[t * len(parts) + part.index]) for t in set(topologies)}
        for member, process, topology, own_tags, active, standby, warmup in zip(
            self.members,
            view.numbers("member_processes"),
            topologies,
            view.split("member_tag_first", tags, len(self.members)),
            *map(self._by_member, ("active", "standby", "warmup")),
        ):
            member.process_id, member.subtopologies, member.tags = (
                processes[process],
                runnable[topology],
                dict(own_tags),
            )
            member.active, member.standby, member.warmup = active, standby, warmup

    def _by_member(self, name: str) -> list[Sequence[Task]]:
        tasks = tuple([self.tasks[task] for task in self._view.numbers(f"{name}.tasks")])
        return self._view.split(f"{name}.first", tasks, len(self.members))

    @cached_property
    def _offsets(self) -> list[list[dict[Task, int]]]:
        view, count = self._view, len(self.members)
        return [
            [
                dict(zip(*row))
                for row in zip(
                    self._by_member(name), view.split(f"{name}.first", view.numbers(f"{name}.offsets", "q"), count)
                )
            ]
            for name in ("task_offsets", "task_end_offsets")
        ]

    @cached_property
    def _runners(self) -> list[Sequence[StreamsMember]]:
        return [
            tuple([member for member in self.members if part in member.subtopologies])
            for part in self.subtopologies.values()
        ]

    @cached_property
    def _owners(self) -> list[StreamsMember | None]:
        owners: list[StreamsMember | None] = [None] * len(self.tasks)
        for member in reversed(self.members):
            for task in member.active:
                owners[task.index] = member
        return owners
