"""The measurements of ../deploys.sh: deploys.py FOLDER SERVER=BOOTSTRAP... [CLIENT]..."""

import sys
import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

from bench.comparison import refuse
from bench.handover.events import Run
from bench.handover.members import Group, MemberProcess
from bench.handover.ownership import Ownership
from bench.workloads.real import configure
from bench.workloads.results import Json

CLIENTS = ("java", "librdkafka", "sarama", "kafka-python")
MEMBERS, PARTITIONS, STEP_S, WAIT_S = 8, 24, 5, 15
SLOW_CALLBACK = "revoke.ms=2000"
UNIFORM = {"consumer.assignor.name": "uniform"}
# By column: the server, and the group's configs.
COLUMNS: dict[str, tuple[str, Json]] = {
    "kafka": ("kafka", {}),
    "release": ("release", UNIFORM),
    "spared": ("current", UNIFORM),
    "successors": ("current", UNIFORM | {"consumer.successor.wait.ms": WAIT_S * 1000}),
}
# By deploy and column: the most unread time, as a part of Kafka's.
TARGETS = {("surge", "spared"): 0.5, ("surge", "successors"): 0.2, ("stop", "spared"): 0.7}
# sarama's heartbeats are not held, so it learns of each change up to 3 s late.
SARAMA_TARGETS = TARGETS | {("surge", "spared"): 0.55, ("surge", "successors"): 0.3}
MOST_REVOKED = 36


class Cost(NamedTuple):
    revoked: int
    unread_s: float  # summed over the partitions, from the start of a revoke callback to the next assignment
    overlaps: int
    scale_out_s: float  # until a ninth member has partitions


def deploy(group: Group, process: MemberProcess, kind: str) -> Cost:
    def settle() -> None:
        group.settle(quiet_s=8)

    for _ in range(MEMBERS):
        group.start(process, SLOW_CALLBACK)
    settle()
    scale_out_s = 0.0
    if kind == "grow":
        began, newcomer = time.time(), group.start(process, SLOW_CALLBACK)
        settle()
        scale_out_s = min(r.when for r in group.history if r.member == newcomer and r.partitions) - began
    began = time.time()
    with ThreadPoolExecutor(MEMBERS) as pool:
        closings = []
        for old in list(group.members) if kind != "grow" else ():
            if kind == "surge":
                group.start(process, SLOW_CALLBACK)
                time.sleep(STEP_S)
                closings.append(pool.submit(group.close, old))
            else:
                group.close(old)
                time.sleep(STEP_S)
                group.start(process, SLOW_CALLBACK)
            time.sleep(STEP_S)
        for closing in closings:
            closing.result()
    settle()
    history = list(group.history)
    readers, holders = Ownership(history), Ownership(r for r in history if r.word != "revoking")
    revoked = sum(gap.start >= began for gap in readers.gaps)
    return Cost(revoked, readers.unowned_seconds(began), len(holders.overlaps), scale_out_s)


def measure(client: str, runs: Mapping[str, Run]) -> dict[tuple[str, str], Cost]:
    """Runs all of one client's deploys side by side, and returns their costs by deploy and column."""
    with ExitStack() as cleanup, ThreadPoolExecutor(3 * len(COLUMNS)) as pool:
        topics = {server: cleanup.enter_context(run.busy_topic(PARTITIONS, 1)) for server, run in runs.items()}
        jobs = {}
        for column, (server, configs) in COLUMNS.items():
            if server not in runs:
                continue
            process = cleanup.enter_context(runs[server].process(client))
            for kind in ("surge", "stop", "grow"):
                group = Group(f"{client}-{kind}-{column}", "classic", topics[server], PARTITIONS)
                configure(runs[server].admin, {group.name: configs} if configs else {})
                jobs[kind, column] = pool.submit(deploy, group, process, kind)
        return {key: job.result() for key, job in jobs.items()}


def report(client: str, costs: Mapping[tuple[str, str], Cost]) -> list[str]:
    """Prints the client's rows, and returns the targets that it misses."""
    missed = [f"{kind} {column}: two owners" for (kind, column), cost in costs.items() if cost.overlaps]
    targets = SARAMA_TARGETS if client == "sarama" else TARGETS
    for kind in ("surge", "stop"):
        row = {column: cost for (its_kind, column), cost in costs.items() if its_kind == kind}
        parts = {column: cost.unread_s / row["kafka"].unread_s for column, cost in row.items()}
        cells = [f"{cost.revoked}/{cost.unread_s:.0f} ({parts[column]:.2f})" for column, cost in row.items()]
        print(f"{client:14}{kind:7}" + "".join(f"{cell:>18}" for cell in cells))
        missed += [f"{kind} {column}" for column, part in parts.items() if part > targets.get((kind, column), part)]
        if parts["spared"] > parts.get("release", parts["spared"]):
            missed.append(f"{kind}: worse than the release")
    grown_s = {column: cost.scale_out_s for (kind, column), cost in costs.items() if kind == "grow"}
    print(f"{client:14}{'grow':7}" + "".join(f"{seconds:>16.1f} s" for seconds in grown_s.values()), flush=True)
    if grown_s["successors"] >= WAIT_S:
        missed.append("a scale-out is delayed")
    if costs["surge", "successors"].revoked > MOST_REVOKED:
        missed.append(f"successors revoke over {MOST_REVOKED} partitions")
    return [f"{client}: {miss}" for miss in missed]


def main(folder: str, *words: str) -> int:
    clients = [word for word in words if "=" not in word] or CLIENTS
    if unknown := set(clients) - set(CLIENTS):
        refuse(f"unknown client '{min(unknown)}'; the clients are {', '.join(CLIENTS)}")
    servers = dict(word.split("=") for word in words if "=" in word)
    runs = {name: Run(bootstrap, {}, Path(folder), 1) for name, bootstrap in servers.items()}
    print(
        "Revoked partitions/unread partition-seconds (as a part of Kafka's); grow: until a new member has partitions."
    )
    print(" " * 21 + "".join(f"{column:>18}" for column, (server, _) in COLUMNS.items() if server in runs))
    missed = [miss for client in clients for miss in report(client, measure(client, runs))]
    print("\n".join(f"FAIL {miss}" for miss in missed) or "All targets are met.")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
