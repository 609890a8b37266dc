"""What is compared, and what a run of either kind yields."""

from dataclasses import dataclass, field
from typing import Any

Json = dict[str, Any]

HEARTBEAT_OPTION = "consumer.heartbeat.interval.ms"


@dataclass(frozen=True)
class Policy:
    name: str
    # The group configs of `lag-aware` that it sets, without the group type and the assignor's name.
    options: tuple[tuple[str, str], ...] = ()
    is_lag_aware: bool = True

    def assignor(self, workload: Json) -> str:
        if self.is_lag_aware:
            return "lag-aware"
        return "balanced" if workload["type"] == "streams" else "uniform"

    def configs(self, workload: Json) -> dict[str, str]:
        return {f"{workload['type']}.assignor.lag.aware.{name}": value for name, value in self.options}


BY_COUNT = Policy("uniform", is_lag_aware=False)
LAG_AWARE = Policy("lag-aware")
EMPTYING = Policy("emptying", (("empty.stalled.members", "true"),))
BY_RATE = Policy("rate", (("balance", "rate"),))


@dataclass
class Result:
    """A wait is the age of the oldest unprocessed record. The workload's ignored partitions are left out."""

    worst_wait_s: float
    mean_wait_s: float
    move_count: int
    repeated_count: int
    moves: list[Json]
    sample_s: int
    waits_s: list[float]
    # Only real clients can have a commit refused.
    faults: dict[str, int] = field(default_factory=dict)


Seeds = dict[int, Result]


@dataclass
class Results:
    """Of one workload under one policy."""

    simulated: Seeds = field(default_factory=dict)
    real: Result | None = None


# By workload and policy.
Table = dict[str, dict[Policy, Results]]
