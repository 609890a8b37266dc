"""Asks `muster simulate` for its workloads and their results."""

import json
import subprocess

from bench.comparison import refuse
from bench.workloads.results import Json, Policy, Result
from support.host import MUSTER


def simulate(*words: object) -> Json:
    done = subprocess.run([MUSTER, "simulate", *map(str, words)], stdout=subprocess.PIPE, check=False)
    if done.returncode != 0:
        refuse(f"`muster simulate {' '.join(map(str, words))}` exited with {done.returncode}")
    output: Json = json.loads(done.stdout)
    return output


def names() -> list[str]:
    return [workload["name"] for workload in simulate("--list", "--json")["workloads"]]


def workload_file(name: str, seed: int, seconds: int) -> Json:
    return simulate("--print", "--workload", name, "--seed", seed, "--seconds", seconds)


def run(workload: Json, policy: Policy, seeds: range, seconds: int) -> dict[int, Result]:
    """Returns the results of the named workload, by seed."""
    sets = [f"--set={name}={value}" for name, value in policy.configs(workload).items()]
    words = ["--workload", workload["id"], "--seed", seeds.start, "--seeds", len(seeds), "--seconds", seconds]
    output = simulate("--json", "--assignor", policy.assignor(workload), *words, *sets)
    keys = ("worst_wait_s", "mean_wait_s", "move_count", "moves", "sample_s", "waits_s")
    return {one["seed"]: Result(*(one[key] for key in keys)) for one in output["workloads"][0]["assignors"][0]["seeds"]}
