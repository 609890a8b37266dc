"""What the groups of all three kinds have in common."""

from __future__ import annotations

import struct
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from ._fields import Fields, encode, encode_numbers

# As in muster/abi/assignor.h. Asking for progress sets the first two.
WANTS_LOADS, WANTS_PROGRESS, LEAVES_UNASSIGNED, PERIODIC = 1, 16, 2, 4
PAUSED, AGE_AT_LEAST = 1, 2


class BaseAssignorError(Exception):
    """The assignor that `assign_with` names is not loaded, or has failed."""


class UsageError(TypeError):
    """A script has passed or returned the wrong thing. The message says what to fix."""


class Indexed:
    """Hashes and sorts by `index`, so that a set of these has the same order in every process."""

    __slots__ = ("index",)
    index: int

    def __hash__(self) -> int:
        return self.index

    def __lt__(self, other: Indexed) -> bool:
        return self.index < other.index


class Group:
    id: str
    now_ms: int
    """The time of this run in milliseconds since 1970, or 0 if it is unknown. Read it instead of the clock."""
    memo: bytes
    """What the group's last accepted run gave to `remember`. It may be empty at any time."""

    def __init__(self, view: Fields, flags: int, call_base: Callable[[bytes], Fields]) -> None:
        self._view, self._flags, self._call_base = view, flags, call_base
        self.id = view.text("group_id")
        self.now_ms = view.numbers("now_ms", "q")[0]
        self.memo = view.raw("memo")
        self._racks = view.strings("racks")
        self._next_memo: bytes | None = None
        self._reasons: dict[int, str] = {}

    def remember(self, memo: bytes) -> None:
        """Sets the `memo` of the group's next run, which is otherwise empty. More than 4 MiB fail this run."""
        if not isinstance(memo, (bytes, bytearray, memoryview)):
            raise UsageError(f"remember needs bytes, such as json.dumps(value).encode(), not {shown(memo)}")
        self._next_memo = bytes(memo)

    def explain(self, unit: Unit, reason: str) -> None:
        """Tells the operator why a partition or task moves. Its first reason counts."""
        if not isinstance(unit, Unit) or unit._group is not self:
            raise UsageError(f"explain needs a partition or task of this run, not {shown(unit)}")
        if not isinstance(reason, str):
            raise UsageError(f"explain needs a string as the reason, not {shown(reason)}")
        self._reasons.setdefault(unit.index, reason)

    def _output(self) -> bytes:
        reasons = [encode(reason=encode(unit=unit, text=text)) for unit, text in self._reasons.items()]
        return encode(memo=self._next_memo) + b"".join(reasons)

    def _describe(self, members: Sequence[BaseMember]) -> None:
        view, count = self._view, len(members)
        for member, rack, joined_ms, instance_id, client_id, client_host in zip(
            members,
            view.numbers("member_racks") or [-1] * count,
            view.numbers("joined_ms", "q") or [0] * count,
            view.nullable_strings("instance_ids") or [None] * count,
            view.strings("client_ids") or [""] * count,
            view.strings("client_hosts") or [""] * count,
        ):
            member.rack = None if rack < 0 else self._racks[rack]
            member.joined_ms, member.instance_id = joined_ms, instance_id
            member.client_id, member.client_host = client_id, client_host

    @cached_property
    def _loads(self) -> list[tuple[int, int, float]]:
        if not self._flags & WANTS_LOADS:
            raise UsageError("to read offsets, lag or produce rates, set wants_loads = True in the assignor's class")
        return list(struct.iter_unpack("<qqd", self._view.raw("loads")))

    @cached_property
    def _progress(self) -> list[tuple[int, int, float, int]]:
        if not self._flags & WANTS_PROGRESS:
            raise UsageError("to read progress, set wants_progress = True in the assignor's class")
        return list(struct.iter_unpack("<qqdI4x", self._view.raw("progress")))


class BaseMember(Indexed):
    __slots__ = ("client_host", "client_id", "id", "instance_id", "joined_ms", "rack", "tags")
    id: str
    instance_id: str | None
    """The `group.instance.id` of a static member."""
    client_id: str
    client_host: str
    """The client's address, in the form `/127.0.0.1`."""
    rack: str | None
    joined_ms: int
    """When it joined, in milliseconds since 1970, or 0 if that is unknown."""
    tags: Mapping[str, str]
    """The tags that the operator gave it, and a Streams client's own."""

    def __repr__(self) -> str:
        return f"<member {self.id}>"


class Unit(Indexed):
    """A partition or a task. Its loads need `wants_loads`, and its progress `wants_progress`. None means unknown."""

    __slots__ = ("_group", "number")
    _group: Group
    number: int

    def _load(self) -> tuple[int, int, float]:
        loads = self._group._loads
        return loads[self.index] if loads else (-1, -1, -1.0)

    @property
    def committed_offset(self) -> int | None:
        offset = self._load()[0]
        return None if offset < 0 else offset

    @property
    def end_offset(self) -> int | None:
        offset = self._load()[1]
        return None if offset < 0 else offset

    @property
    def lag(self) -> int | None:
        committed, end, _ = self._load()
        return None if committed < 0 or end < 0 else max(end - committed, 0)

    @property
    def produce_rate(self) -> float | None:
        """In offsets per second."""
        rate = self._load()[2]
        return None if rate < 0 else rate

    def _progress(self) -> tuple[int, int, float, int]:
        progress = self._group._progress
        return progress[self.index] if progress else (-1, 0, -1.0, 0)

    @property
    def age_ms(self) -> int | None:
        """How long its first uncommitted record has waited, or 0 if it has none."""
        age = self._progress()[0]
        return None if age < 0 else age

    @property
    def age_is_lower_bound(self) -> bool:
        """Whether that record was there before the host's history begins, and so may be older."""
        return bool(self._progress()[3] & AGE_AT_LEAST)

    @property
    def advanced_ms(self) -> int | None:
        """When a run last found its committed offset higher than before, in milliseconds since 1970."""
        return self._progress()[1] or None

    @property
    def commit_rate(self) -> float | None:
        """In offsets per second."""
        rate = self._progress()[2]
        return None if rate < 0 else rate

    @property
    def paused(self) -> bool:
        """Whether an operator has paused it."""
        return bool(self._progress()[3] & PAUSED)


def shown(value: object) -> str:
    text = repr(value)
    return text if len(text) <= 60 else text[:57] + "..."


def index_in(pool: Sequence[Indexed], item: object, pool_name: str, place: str) -> int:
    if not isinstance(item, Indexed):
        raise UsageError(f"{place} has {shown(item)} where it needs an element of group.{pool_name}")
    if item.index >= len(pool) or pool[item.index] is not item:
        raise UsageError(f"{place} has {shown(item)}, which is not in this run's group.{pool_name}")
    return item.index


def run_base(group: Group, name: str, **selection: tuple[Sequence[Indexed], Iterable[Indexed] | None]) -> Fields:
    """`selection` has the members, and then the partitions or tasks: each as all of them and the chosen ones."""
    if not isinstance(name, str):
        raise UsageError(f"assign_with needs an assignor's name, such as 'uniform', not {shown(name)}")
    masks: dict[str, bytes] = {}
    for field, (pool_name, (pool, chosen)) in zip(("members", "units"), selection.items()):
        if chosen is not None:
            mask = bytearray(len(pool))
            for item in chosen:
                mask[index_in(pool, item, pool_name, f"the argument {pool_name} of assign_with")] = 1
            masks[field] = bytes(mask)
    done = group._call_base(encode(type="base", name=name, **masks))
    if "error" in done:
        raise BaseAssignorError(done.text("error"))
    return done


def read_pairs[T: Indexed, M: Indexed](
    done: Fields, role: str, units: Sequence[T], members: Sequence[M]
) -> Iterator[tuple[T, M]]:
    numbers = done.numbers(role)
    return zip(map(units.__getitem__, numbers[::2]), map(members.__getitem__, numbers[1::2]))


def read_lists[T: Indexed, M: Indexed](
    done: Fields, role: str, units: Sequence[T], members: Sequence[M]
) -> dict[T, list[M]]:
    lists: dict[T, list[M]] = {}
    for unit, member in read_pairs(done, role, units, members):
        lists.setdefault(unit, []).append(member)
    return lists


def write_pairs(
    result: object, place: str, units: Sequence[Indexed], unit_name: str, members: Sequence[Indexed], *, lists: bool
) -> bytes:
    """Encodes a mapping from partition or task to a member, or with `lists` to several."""
    if not isinstance(result, Mapping):
        values = "lists of members" if lists else "members"
        raise UsageError(f"{place} must be a dict from {unit_name} to {values}, but is {shown(result)}")
    numbers = []
    for unit, value in result.items():
        index = index_in(units, unit, unit_name, place)
        if value is None:
            continue
        if not lists:
            numbers += [index, index_in(members, value, "members", place)]
        elif isinstance(value, Iterable) and not isinstance(value, str):
            for member in value:
                numbers += [index, index_in(members, member, "members", place)]
        else:
            raise UsageError(f"{place} must have a list of members for {unit!r}, but has {shown(value)}")
    return encode_numbers(numbers)
