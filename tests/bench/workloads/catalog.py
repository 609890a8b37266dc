"""The workloads that the benchmarks play: the named ones of `muster simulate`, and the files in situations/.

cold-cache  Records cost three times as much for 30 s after a move, and one member pauses for 25 s.
eager       Eager classic members need 5 s to give up their partitions, and one of them pauses for 25 s.
file-sink   A healthy sink closes each partition's file after 90 s, and commits the closed files every 30 s.
import      One member becomes three times slower. Later, every partition gets two minutes' records at once.
outage      All members stop for a minute, and then catch up. Their loads differ.
paused      Six members have one partition each, and two partitions cannot be read for 40 s.
workers     Each partition has its own worker, and one gets twice as much as its worker can do.
"""

import json
from pathlib import Path
from random import Random

from bench.comparison import released_muster
from bench.workloads import simulated
from bench.workloads.results import HEARTBEAT_OPTION, Json, Policy, Seeds

SITUATIONS = {path.stem: path for path in sorted(Path(__file__).with_name("situations").glob("*.json"))}
JAVA = "-java"


def defaults() -> list[str]:
    named = [name for name in simulated.names() if name != "random"]
    return [*named, *SITUATIONS, *(name + JAVA for name in ("cold-start", *SITUATIONS))]


def released_policy() -> Path:
    return released_muster().parents[1] / "plugins/lag-aware/lag-aware.so"


def all_members(workload: Json) -> list[Json]:
    return [*workload["members"], *(event["join"] for event in workload.get("events", ()) if "join" in event)]


def situation(name: str, seed: int) -> Json:
    """Fills in what `muster simulate` would assume, so that the real members do the same."""
    workload: Json = {"type": "consumer"} | json.loads(SITUATIONS[name].read_text())
    for topic in workload["topics"].values():
        if not isinstance(topic["produce_rates"], list):
            topic["produce_rates"] = [topic["produce_rates"]] * topic["partitions"]
    phases = Random(f"{name}/{seed}")
    for member in all_members(workload):
        member |= {"speed": 1, "commit_interval_ms": 5000, "phase_ms": phases.randrange(0, 300_000, 500)} | member
    return workload


def workload_file(name: str, seed: int, seconds: int) -> Json:
    base = name.removesuffix(JAVA)
    if base in SITUATIONS:
        workload = situation(base, seed)
    else:
        workload = simulated.simulate("--print", "--workload", base, "--seed", seed, "--seconds", seconds)
    if base != name:
        for member in all_members(workload):
            member["poll_records"] = 500
        # A workload with classic members has their interval already.
        workload["options"] = {HEARTBEAT_OPTION: "250"} | workload.get("options", {})
    return workload | {"id": name}


def simulate(workload: Json, policy: Policy, seeds: range, seconds: int) -> Seeds:
    """Returns the results of the workload with this one's id, which each seed draws anew."""
    name, sets = workload["id"], (f"--set={key}={value}" for key, value in policy.configs(workload).items())
    flags = ["--assignor", policy.assignor(workload), *sets]
    if name in simulated.names():
        return simulated.compare(name, seeds, seconds, *flags)[0]
    return {
        seed: simulated.compare(workload_file(name, seed, seconds), range(seed, seed + 1), seconds, *flags)[0][seed]
        for seed in seeds
    }
