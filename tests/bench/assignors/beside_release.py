"""Times `lag-aware` of this build and of a release with the same benchmarks. See ../lag-aware-time.sh."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from bench.comparison import refuse, released_muster, selected
from support.host import BUILD

BENCHMARKS = {"partitions": "assignors_bench", "tasks": "task_assignors_bench"}
PREFIX = "policy lag-aware "
ROUNDS = 9  # The fastest counts. Of three, it still varied by 40% on a shared machine.
# Unlike 0.4.0, every run reads a larger memo, and one that gives reasons finds distinct names for the members.
MOST_RATIO, MOST_RATIO_WITH_REASONS = 1.3, 1.5

Run = dict[str, Any]


def measure(benchmark: str, build: Path) -> list[Run]:
    """Runs this build's benchmark with the plugins of `build`."""
    command = [
        str(BUILD / "bin" / benchmark),
        "--benchmark_format=json",
        "--benchmark_min_time=0.001",  # A second iteration would repeat the costly set-up.
        f"--benchmark_filter={PREFIX}",
    ]
    output = subprocess.check_output(command, env=os.environ | {"MUSTER_BUILD": str(build)})
    runs: list[Run] = json.loads(output)["benchmarks"]
    if failed := [run["name"] for run in runs if run.get("error_occurred")]:
        refuse(f"the assignor of {build} failed in {', '.join(failed)}")
    return runs


def fastest(rounds: list[list[Run]]) -> list[Run]:
    return [min(runs, key=lambda run: run["cpu_time"]) for runs in zip(*rounds, strict=True)]


def main() -> int:
    parts = selected(BENCHMARKS)
    release, slower = released_muster().parents[1], []
    print(f"muster is {BUILD}\nrelease is {release}")
    print(f"{'CPU ms':42}{'muster':>9}{'release':>9}{'ratio':>7}{'moved':>7}{'reasons':>9}{'memo':>11}", flush=True)
    for part in parts:
        rounds = [[measure(BENCHMARKS[part], build) for build in (BUILD, release)] for _ in range(ROUNDS)]
        for now, before in zip(fastest([r[0] for r in rounds]), fastest([r[1] for r in rounds]), strict=True):
            name, ratio = f"{part}, {now['name'].removeprefix(PREFIX)}", now["cpu_time"] / before["cpu_time"]
            times = f"{now['cpu_time']:9.1f}{before['cpu_time']:9.1f}{ratio:7.2f}"
            print(
                f"{name:42}{times}{now['moved']:7.0f}{now.get('reasons', 0):9.0f}{now.get('memo', 0):11,.0f}",
                flush=True,
            )
            if ratio > (MOST_RATIO_WITH_REASONS if now.get("reasons") else MOST_RATIO):
                slower.append(name)
    limits = f"{MOST_RATIO} times as long, or {MOST_RATIO_WITH_REASONS} times with reasons"
    print(f"FAIL over {limits}: {'; '.join(slower)}" if slower else f"none takes over {limits}")
    return 1 if slower else 0


if __name__ == "__main__":
    sys.exit(main())
