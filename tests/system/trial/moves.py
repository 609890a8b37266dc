"""Runs the commands that move offsets, and records for the checker what each has claimed."""

import functools
import subprocess
from collections.abc import Iterable
from typing import Any

from support.host import MUSTER
from system.cluster.faults.history import Failure
from system.trial.group import Group, Interrupted, Refused

Row = tuple[int, int | None, int | None]  # A partition with its old and its new offset.


@functools.cache
def build_has(command: str, flag: str) -> bool:
    """The trial also runs against earlier releases, whose commands have fewer flags."""
    return (
        flag in subprocess.run([MUSTER, "group", command, "--help"], capture_output=True, text=True, check=False).stdout
    )


def selector(group: Group, partitions: Iterable[int]) -> list[str]:
    return ["--topic", f"{group.name}:{','.join(map(str, sorted(partitions)))}"]


def rows_of(result: Any) -> list[Row]:
    if "offsets" not in result:
        return [(result["partition"], result["offset"], result["offset"] + 1)]
    # Without an offset, members start at the beginning.
    return [(row["partition"], row["old_offset"], max(0, row["new_offset"])) for row in result["offsets"]]


def move(
    group: Group, targets: dict[int, int | None], command: str, *words: object, interrupt_after_s: float | None = None
) -> list[Row]:
    """`targets` has the offset that each partition should get, where the trial can tell."""
    serial, certain = next(group.serials), False
    rows: list[Row] = [(partition, None, target) for partition, target in targets.items()]
    if command == "reset-offsets":
        words += ("--live", "--execute")
    group.record("moving", id=serial)
    try:
        rows, certain = (
            rows_of(group.steer(command, *words, confined_to=targets, interrupt_after_s=interrupt_after_s)),
            True,
        )
    except Refused:
        rows = []
        raise
    except Interrupted:
        group.await_no_reset()
        raise
    finally:
        group.record("moved", id=serial, offsets=rows, certain=certain, skip=command == "skip")
    if {row[0] for row in rows} != set(targets) or any(
        targets[partition] not in (None, new) for partition, _, new in rows
    ):
        raise Failure(f"{command} has reported {rows} instead of {targets}")
    return rows


def reset_to(group: Group, partitions: list[int], offset: int, interrupt_after_s: float | None = None) -> list[Row]:
    return move(
        group,
        dict.fromkeys(partitions, offset),
        "reset-offsets",
        *selector(group, partitions),
        "--to-offset",
        offset,
        interrupt_after_s=interrupt_after_s,
    )


def undo(group: Group, rows: list[Row]) -> None:
    move(group, {partition: old or 0 for partition, old, _ in rows}, "reset-offsets", "--undo")
