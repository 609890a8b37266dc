"""Plays one group's rounds. A round is up to two situations, inside which it takes one or two steps."""

import time
from contextlib import ExitStack, suppress
from random import Random

from system.trial.actions import (
    Action,
)
from system.trial.group import Group, Interrupted
from system.trial.situations import SITUATIONS, Situation, pausing
from system.trial.steps import STEPS
from system.trial.workloads import RETENTION_S


def run_one[T](actions: list[Action[T]], group: Group, random: Random) -> T | None:
    """The action gets a generator of its own, so that an outage which cuts it short changes no later draw."""
    if not (possible := [action for action in actions if action.applies(group)]):
        return None
    action = random.choices(possible, [action.weight for action in possible])[0]
    group.record("drawn", name=action.run.__name__)
    return action.run(group, Random(random.random()))


def play_round(
    group: Group, random: Random, situations: list[Situation] = SITUATIONS, steps: list[Action[None]] = STEPS
) -> None:
    with ExitStack() as stack:
        for _ in range(random.choice([0, 0, 1, 1, 2])):
            if situation := run_one(situations, group, random):
                stack.enter_context(situation)
        for _ in range(random.randint(1, 2)):
            with suppress(Interrupted):
                run_one(steps, group, random)
            if random.random() < 0.7:
                group.settle()
    group.settle()


def grow_old(group: Group, random: Random) -> None:
    """Outlives every timer: at work, paused, or paused without members."""
    way, pods = random.choice(["working", "paused", "stopped"]), sorted(group.pods)
    with ExitStack() as stack:
        if way != "working":
            stack.enter_context(pausing(group, set(range(group.traffic.partitions)), []))
        if way == "stopped":
            group.stop(*pods)
        group.announce("grow old")
        time.sleep(RETENTION_S + 5)
    if way == "stopped":
        time.sleep(4)
        group.run(*pods)
    group.settle()
