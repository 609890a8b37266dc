"""What the rules of the judge have in common."""

from collections import defaultdict
from collections.abc import Hashable
from dataclasses import dataclass, field

from support import kafka_codes
from system.cluster.faults.history import Event
from system.trial.bounds import Count, Tally, bound
from system.trial.view import Fault, Finding, Kind, View

RETRIED = {  # Clients repeat a commit after these errors.
    kafka_codes.REQUEST_TIMED_OUT,
    kafka_codes.COORDINATOR_LOAD_IN_PROGRESS,
    kafka_codes.COORDINATOR_NOT_AVAILABLE,
    kafka_codes.NOT_COORDINATOR,
    kafka_codes.CONCURRENT_TRANSACTIONS,
    kafka_codes.STALE_MEMBER_EPOCH,
}


@dataclass
class Move:
    """What a reset or skip did to one partition."""

    partition: int
    old: int | None
    new: int | None  # None if an outage has hidden it.
    began: float
    ended: float
    is_certain: bool  # Whether the command exited with 0. One that was cut short may still have had its effect.
    is_skip: bool
    used: set[int] = field(default_factory=set)  # The offsets whose reading it has explained.

    def leads_to(self, offset: int) -> bool:
        return self.new in (None, offset)

    def skips(self, offset: int) -> bool:
        return self.is_skip and self.new == offset + 1

    def passes(self, offset: int) -> bool:
        return self.is_certain and self.old is not None and self.new is not None and self.old <= offset < self.new


class Rule:
    name: str
    types: tuple[str, ...] = ("consumer", "share", "streams")

    def __init__(self, view: View, findings: list[Finding], tally: Tally) -> None:
        self.workload, self.view, self._findings, self._tally = view.workload, view, findings, tally
        self._counted: defaultdict[tuple[Count, Fault, Hashable], set[Hashable]] = defaultdict(set)
        self.begin()

    def begin(self) -> None:
        """Sets up the state for a new topic."""

    def on_recreated(self, _: Event) -> None:
        self.begin()

    def report(self, text: str) -> None:
        self._findings.append(Finding(self.name, f"at {self.view.now:.2f}, {text}"))

    def blame(self, count: Count, faults: list[Fault]) -> Fault:
        """Returns the fault with the highest bound, and of those the latest and gravest. Without any, it is the round."""
        return max(
            [self.view.round, *faults],
            key=lambda one: (bound(count, one.kind, self.workload), one.began, list(Kind).index(one.kind)),
        )

    def measure(self, count: Count, fault: Fault, amount: float, level: float, text: str) -> None:
        """Adds `amount` to the total. `level` is what the fault's bound applies to."""
        self._tally.totals[count, fault.kind] += amount
        self._tally.worst[count, fault.kind] = max(self._tally.worst[count, fault.kind], level)
        if level > (most := bound(count, fault.kind, self.workload)):
            self.report(f"{text} ({count}: {level:.0f}, and the bound is {most} with {fault.kind})")

    def count(self, count: Count, subject: Hashable, faults: list[Fault], text: str, burst: Hashable = None) -> None:
        """Counts one reaction of `subject` to one of `faults`. Those with the same `burst` count once for the bound."""
        counted = self._counted[count, fault := self.blame(count, faults), subject]
        is_new = burst not in counted
        counted.add(len(counted) if burst is None else burst)
        self.measure(count, fault, 1, len(counted) * is_new, text)
