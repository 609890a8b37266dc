"""A librdkafka group commits nothing for its quiet partitions. Records arrive there while Muster leaves them unread."""

import time
from random import Random

from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial.group import PATIENCE_S, Group, Refused, build_has
from system.trial.moves import selector
from system.trial.sides import expect_side, move_to
from system.trial.workloads import BACKLOG, CLASSIC, Workload

EMPTY, FILLED = (1, 2), (3, 4)  # The latter have records from before the group's start.


def draw(random: Random, reset: str) -> Workload:
    return Workload("librdkafka", random.choice([*CLASSIC, "consumer"]), partitions=5, quiet=True, reset=reset)


def prepare(group: Group) -> None:
    group.traffic.write(FILLED, BACKLOG)
    if group.workload.reset == "latest":
        for partition in FILLED:
            group.record("passed", partition=partition, offset=BACKLOG)
        group.insist(
            lambda: group.steer(
                "reset-offsets", *selector(group, [0]), "--create", "consumer", "--to-offset", 0, "--execute"
            )
        )


def await_reads(group: Group, partitions: list[int]) -> None:
    """The checker notices a gap."""
    last = {partition: group.traffic.ends[partition] - 1 for partition in partitions}
    wait_for(
        f"reads of the offsets {last}",
        lambda: group.sees(
            lambda view: all(
                view.latest.get(("read", partition), {}).get("offset") == offset for partition, offset in last.items()
            )
        ),
        PATIENCE_S,
        pause=0.5,
    )


def expect_question(group: Group) -> None:
    try:
        group.muster("group", "resume", group.name, "--dry-run")
    except Refused as refusal:
        if "--assume-earliest" not in str(refusal):
            raise
    else:
        raise Failure("a resume that would skip records was not refused")


def write_while_paused(group: Group, partitions: list[int], flags: list[str]) -> None:
    group.insist(lambda: group.steer("pause", *selector(group, partitions), "--wait"))
    group.traffic.write(partitions, 3)
    if group.workload.reset == "latest" and build_has("resume", "--assume-earliest"):
        group.insist(lambda: expect_question(group))
    group.insist(lambda: group.steer("resume", *flags))


def write_while_moving(group: Group, partitions: list[int], flags: list[str]) -> None:
    group.record("away")
    began = time.monotonic()
    group.insist(lambda: group.steer("move", "--to", "upstream", *flags))
    wait_for(
        "the revocation",
        lambda: group.sees(
            lambda view: all(
                max(view.latest.get((kind, member), {"time": 0})["time"] for kind in ("revoke", "lost")) > began
                for member in group.pods.values()
            )
        ),
        PATIENCE_S,
        pause=0.05,
    )
    group.traffic.write(partitions, 3)
    for side in ("upstream", "muster"):
        move_to(group, side)
        expect_side(group, side)
    group.record("back")


def lose_nothing(group: Group) -> None:
    flags = ["--assume-latest"] * (group.workload.reset == "latest")
    stops = [write_while_paused, write_while_moving if group.servers.opted_in else write_while_paused]
    for stop, *partitions in zip(stops, EMPTY, FILLED):
        stop(group, partitions, flags)
        await_reads(group, partitions)
        group.settle()
