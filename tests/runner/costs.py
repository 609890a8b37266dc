"""What each test costs, and so how many of ctest's jobs it takes."""

import os
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import NamedTuple

RECORDED = Path(__file__).resolve().with_name("costs.tsv")
MEASURED = RECORDED.parents[2] / "build/runner/measured.tsv"
JOBS_PER_CORE = 6  # Also in schedule.cmake.
JOBS = (JOBS_PER_CORE + 1) * len(os.sched_getaffinity(0))  # As in tests/ctest.sh.
LEAST_SECONDS = 3


class Cost(NamedTuple):
    wall: int
    cpu: int

    @property
    def jobs(self) -> int:
        return min(JOBS, 1 + JOBS_PER_CORE * self.cpu // self.wall) if self.wall else 2


@cache
def read(file: Path) -> dict[str, Cost]:
    """A later row replaces an earlier one."""
    rows = (
        line.split("\t")
        for line in (file.read_text().splitlines() if file.exists() else ())
        if not line.startswith("#")
    )
    return {name: Cost(round(float(wall)), round(float(cpu))) for name, wall, cpu in rows}


def record(target: Path, slow: set[str], is_gone: Callable[[str], bool]) -> None:
    """Writes the latest costs of the slow tests, and of the others that take a while."""
    rows = [
        f"{name}\t{max(1, cost.wall)}\t{cost.cpu}\n"
        for name, cost in sorted((read(RECORDED) | read(MEASURED)).items())
        if (name in slow or cost.wall >= LEAST_SECONDS) and not is_gone(name)
    ]
    target.write_text(
        "# Written by ./dev full --record: a test, its wall time and its CPU time in seconds.\n" + "".join(rows)
    )
