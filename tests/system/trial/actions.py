"""What the trial's situations and steps have in common.

An action draws only from the `random` that it is given, and keeps the group's expectations up to date.
"""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from random import Random

from system.trial.group import Group


@dataclass(frozen=True)
class Action[T]:
    run: Callable[[Group, Random], T]
    weight: float
    applies: Callable[[Group], object] = lambda _: True


def free_pods(group: Group) -> list[str]:
    return sorted(group.pods.keys() - group.reserved)


def some_partitions(group: Group, random: Random) -> list[int]:
    busy = sorted(group.traffic.busy)
    return sorted(random.sample(busy, random.choice([1, 1, 2, len(busy)])))


def is_calm(group: Group) -> bool:
    return not group.incidents


def is_untouched(group: Group) -> bool:
    return not (group.incidents or group.paused or group.reserved)


def is_stateless(group: Group) -> bool:
    return group.workload.type != "streams"


def together(group: Group, *jobs: Callable[[], object]) -> None:
    group.announce("at once:")
    with ThreadPoolExecutor(len(jobs)) as pool:
        for result in [pool.submit(job) for job in jobs]:
            result.result()


@contextmanager
def warm_moves(group: Group) -> Iterator[None]:
    """Demands warm-ups for the tasks that its body moves, unless something else is going on."""
    if is_stateless(group) or not group.is_settled or group.paused:
        yield
        return
    group.record("warm")
    yield
    group.settle()
    group.record("cold")
