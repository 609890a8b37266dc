"""Asks `muster simulate` for its workloads and their results."""

import json
import subprocess
from collections import defaultdict
from functools import cache
from itertools import batched

from bench.comparison import refuse
from bench.workloads.results import Json, Result, Seeds
from support.host import MUSTER

MOST_SEEDS = 100  # in one command


def simulate(*words: object, workload: Json | None = None) -> Json:
    """`workload` is the standard input."""
    command, text = [str(MUSTER), "simulate", *map(str, words)], json.dumps(workload)
    done = subprocess.run(command, input=text, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        refuse(f"`muster {' '.join(command[1:])}` exited with {done.returncode}")
    output: Json = json.loads(done.stdout)
    return output


@cache
def names() -> list[str]:
    return [workload["name"] for workload in simulate("--list", "--json")["workloads"]]


def compare(source: str | Json, seeds: range, seconds: int, *flags: object) -> list[Seeds]:
    """Plays a named workload or a file. Returns the results of the assignor in `flags`, and of the one against it, if any."""
    words, file = (["--workload", source], None) if isinstance(source, str) else (["--input", "-"], source)
    keys = ("worst_wait_s", "mean_wait_s", "move_count", "repeated_count", "moves", "sample_s", "waits_s")
    results: dict[int, Seeds] = defaultdict(dict)
    for some in batched(seeds, MOST_SEEDS):
        span = ["--seed", some[0], "--seeds", len(some), "--seconds", seconds]
        output = simulate("--json", *flags, *words, *span, workload=file)
        for index, assignor in enumerate(output["workloads"][0]["assignors"]):
            results[index] |= {one["seed"]: Result(*(one[key] for key in keys)) for one in assignor["seeds"]}
    return list(results.values())
