"""Runs the commands that move offsets, and records for the checker what each has claimed."""

from collections.abc import Iterable
from typing import Any

from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial.group import PATIENCE_S, Group, Interrupted, Refused

Row = tuple[int, int | None, int | None]  # A partition with its old and its new offset.


def selector(group: Group, partitions: Iterable[int]) -> list[str]:
    return ["--topic", f"{group.name}:{','.join(map(str, sorted(partitions)))}"]


def rows_of(result: Any) -> list[Row]:
    if "offsets" not in result:
        return [(result["partition"], result["offset"], result["offset"] + 1)]
    # Without an offset, members start at the beginning.
    return [(row["partition"], row["old_offset"], max(0, row["new_offset"])) for row in result["offsets"]]


def resume_after_failure(group: Group, partitions: Iterable[int]) -> None:
    """A reset that fails leaves a pause where records have arrived and the group has no offset."""
    unpaused = set(partitions) - group.paused
    if group.workload.commits != "never" or not unpaused or not group.assumes_earliest():
        return

    def is_released() -> bool:
        result = group.steer("resume", *selector(group, unpaused))
        return not result["changed"] and unpaused.isdisjoint(row["partition"] for row in result["without_offset"] or [])

    wait_for("the partitions of a failed reset", is_released, PATIENCE_S, pause=1)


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
        resume_after_failure(group, targets)
        raise
    except Interrupted:
        group.await_no_reset()
        resume_after_failure(group, targets)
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
