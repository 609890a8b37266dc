"""Derives from the members' reports who owned each partition when. All members share one machine's clock."""

import math
import time
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable
from typing import NamedTuple


class Report(NamedTuple):
    when: float
    member: str
    word: str  # A word of the line protocol in members.py, or `killed`.
    partitions: tuple[int, ...] = ()


class Span(NamedTuple):
    """A time in which a partition had no owner, or several. The end of one that still lasts is infinite."""

    partition: int
    start: float
    end: float

    @property
    def seconds(self) -> float:
        return min(self.end, time.time()) - self.start


class Ownership:
    """The state after a group's reports."""

    def __init__(self, history: Iterable[Report]) -> None:
        self.owners: defaultdict[int, set[str]] = defaultdict(set)
        self.unread: set[tuple[str, int]] = set()  # Owners that have received no record from the partition yet.
        self.gaps: list[Span] = []  # Without an owner, after the partition's first one.
        self.overlaps: list[Span] = []  # With two owners or more.
        self.changed = 0.0  # The time of the last change of an owner.
        self._reads: defaultdict[tuple[str, int], list[float]] = defaultdict(list)
        self._free_since: dict[int, float] = {}
        self._shared_since: dict[int, float] = {}
        ended = set()
        for when, member, word, partitions in sorted(history, key=lambda report: report.when):
            if member in ended:
                continue
            if word in ("closed", "killed"):
                ended.add(member)
                partitions = tuple(partition for partition, owners in self.owners.items() if member in owners)
            for partition in partitions:
                if word == "read":
                    self.unread.discard((member, partition))
                    self._reads[member, partition].append(when)
                elif word == "assign":
                    self._gain(when, member, partition)
                elif member in self.owners[partition]:
                    self._lose(when, member, partition)
        self.gaps += [Span(partition, since, math.inf) for partition, since in self._free_since.items()]
        self.overlaps += [Span(partition, since, math.inf) for partition, since in self._shared_since.items()]

    def _gain(self, when: float, member: str, partition: int) -> None:
        self.owners[partition].add(member)
        self.unread.add((member, partition))
        self.changed = when
        if partition in self._free_since:
            self.gaps.append(Span(partition, self._free_since.pop(partition), when))
        if len(self.owners[partition]) > 1:
            self._shared_since.setdefault(partition, when)

    def _lose(self, when: float, member: str, partition: int) -> None:
        self.owners[partition].remove(member)
        self.unread.discard((member, partition))
        self.changed = when
        if not self.owners[partition]:
            self._free_since[partition] = when
        if len(self.owners[partition]) == 1:
            self.overlaps.append(Span(partition, self._shared_since.pop(partition), when))

    def is_even(self, members: Collection[str], partitions: int) -> bool:
        """Tells whether each partition has one owner among `members`, whose shares differ by one at most."""
        counts = Counter(member for owners in self.owners.values() for member in owners)
        shares = [counts[member] for member in members]
        return (
            all(len(self.owners[partition]) == 1 for partition in range(partitions))
            and sum(shares) == partitions
            and max(shares) - min(shares) <= 1
        )

    def handover_seconds(self, before: Ownership, event: float) -> float:
        """Returns the time from `event` until each partition that moved since `before` gave its new owner a record."""
        moved = [
            (member, partition)
            for partition, owners in self.owners.items()
            for member in owners - before.owners[partition]
        ]
        assert moved, "the event moved no partition"
        return max(min(when for when in self._reads[pair] if when > event) for pair in moved) - event

    def unowned_seconds(self, since: float) -> float:
        """Returns the time without an owner that began after `since`, summed over the partitions."""
        return sum(gap.seconds for gap in self.gaps if gap.start >= since)

    def __repr__(self) -> str:
        shares = Counter(member for owners in self.owners.values() for member in owners)
        return f"partitions per member {dict(shares)}, {len(self.unread)} of them unread"
