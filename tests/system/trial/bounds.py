"""How much clients may react to one fault. README.md says how these figures come from the counts on plain Kafka."""

import re
from collections import defaultdict
from dataclasses import dataclass, field
from enum import StrEnum
from functools import partial

from system.trial.view import Kind
from system.trial.workloads import Workload


class Count(StrEnum):
    """The comment says whose reactions to one fault a bound limits. The first two count once a second."""

    REPEATS = "repeated records"  # A partition's, by the time of their first read.
    REFUSALS = "refused commits"  # A member's.
    FENCES = "fences"  # A member's.
    CRASHES = "crashes"  # A pod's.
    UNREAD = "seconds unread"  # A partition's at a stretch, from the end of the fault.
    REBALANCES = "needless rebalances"  # A member's, if its group has no reason for one.
    OVERLAPS = "overlaps of a key"  # A partition's.
    COMMANDS = "failed commands"  # A group's, without the repetitions of one command.


ANY, OUTAGES = tuple(Kind), (Kind.DISCONNECT, Kind.NO_SERVER)
FAULTS = tuple(
    kind for kind in Kind if kind not in (Kind.NONE, Kind.REBALANCE, Kind.EXPIRY, Kind.TOPIC_CHANGE, Kind.FENCE)
)
EVICTIONS = (Kind.CRASH, Kind.FENCE, Kind.HANG, Kind.REMOVAL, Kind.LONG_OUTAGE, Kind.RESTORE)

# A row has the kinds of faults, the start of "CLIENT PROTOCOL COMMITS" as a pattern, and the bound. Without a row, it is 0.
BOUNDS: dict[Count, list[tuple[tuple[Kind, ...], str, int]]] = {
    Count.REPEATS: [
        ((Kind.REBALANCE, Kind.EXPIRY, *EVICTIONS), "", 15),
        (OUTAGES, r"\S+ share|sarama|kafkajs|kafka-python|librdkafka consumer", 10),
        ((Kind.NO_SERVER,), "franz-go", 10),
    ],
    Count.REFUSALS: [(ANY, "", 9), (FAULTS, "", 20)],
    Count.FENCES: [
        ((Kind.HANG, Kind.REMOVAL), "", 2),
        ((Kind.LONG_OUTAGE, Kind.RESTORE), "", 4),
        ((Kind.NO_SERVER,), "franz-go", 2),
        ((Kind.DISCONNECT,), "kafkajs", 2),
        ((Kind.SLOW_LINK,), "sarama|java.* streams", 4),
        ((Kind.CRASH_AND_RESTART,), "librdkafka cooperative each-poll", 1),
    ],
    Count.CRASHES: [(FAULTS, "", 15), ((Kind.TOPIC_CHANGE,), "", 2)],  # Only with an error of FATAL_ERRORS.
    Count.UNREAD: [(ANY, "", 45), (ANY, r"\S+ streams", 60)],
    Count.REBALANCES: [(OUTAGES, "java (eager|cooperative)", 1), ((Kind.NO_SERVER,), "franz-go", 1)],
    Count.OVERLAPS: [(OUTAGES, "franz-go", 3)],
    Count.COMMANDS: [(ANY, "", 4)],
}

MAX_EXCESS = 15  # Of a group's refused commits over half its accepted ones, outside outages.

# The only errors with which a member may end: the client as above, a pattern of the error, and the kinds of faults.
FATAL_ERRORS: list[tuple[str, str, tuple[Kind, ...]]] = [
    (r"\S+ consumer", "Unreleased|still used by another", (Kind.CRASH, Kind.LOST_LEAVE, Kind.CRASH_AND_RESTART)),
    ("librdkafka consumer", "still used by another", (Kind.HANG,)),
    ("java share", "must be acknowledged", (Kind.SLOW_LINK, Kind.FREEZE, Kind.LONG_OUTAGE, *OUTAGES)),
    ("sarama", "EOF|connection reset|broken pipe|not connected|run out of available brokers", OUTAGES),
    ("sarama cooperative", "member is not known", (Kind.SLOW_LINK, Kind.HANG, Kind.REMOVAL, Kind.LONG_OUTAGE)),
    ("sarama cooperative", "ConsumeClaim did not exit", (Kind.HANG,)),  # Its own timer for a revocation.
    ("kafkajs", "No broker available|Failed to find group coordinator|Closed connection|Connection error", OUTAGES),
    ("kafkajs", "coordinator is loading|abandoned its join", OUTAGES),
    ("kafkajs", "coordinator is not available", (Kind.NO_SERVER,)),  # A server that stops says so before it closes.
    ("kafkajs", r"undefined \(reading '\d+'\)", (Kind.TOPIC_CHANGE,)),  # It got a partition that the topic has lost.
    ("kafka-python", "KafkaConnectionError|Unable to bootstrap", (Kind.NO_SERVER,)),
    ("kafka-python", "abandoned its join", (Kind.TOPIC_CHANGE, Kind.SLOW_LINK, Kind.FREEZE, *OUTAGES)),
]


def applies(pattern: str, workload: Workload) -> bool:
    return bool(re.match(pattern, f"{workload.client} {workload.protocol} {workload.commits}"))


def bound(count: Count, kind: Kind, workload: Workload) -> float:
    """The benchmark has the trial's short sessions, so the bounds of what a session can prolong grow with it."""
    most = max((most for kinds, who, most in BOUNDS[count] if kind in kinds and applies(who, workload)), default=0)
    return most * (3 if workload.default_timers and count in (Count.UNREAD, Count.REPEATS, Count.REFUSALS) else 1)


def kinds_with(error: str, workload: Workload) -> set[Kind]:
    """Returns the kinds of faults with which a member may end in this error."""
    return {
        kind for who, text, kinds in FATAL_ERRORS if applies(who, workload) and re.search(text, error) for kind in kinds
    }


@dataclass
class Tally:
    """The sum of each count by the kind of fault, and the most that one fault has had towards its bound."""

    totals: defaultdict[tuple[Count, Kind], float] = field(default_factory=partial(defaultdict, float))
    worst: defaultdict[tuple[Count, Kind], float] = field(default_factory=partial(defaultdict, float))

    def total(self, count: Count) -> float:
        return sum(self.totals[count, kind] for kind in Kind)

    def add(self, other: Tally) -> None:
        for key, amount in other.totals.items():
            self.totals[key] += amount
            self.worst[key] = max(self.worst[key], other.worst[key])
