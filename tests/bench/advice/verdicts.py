"""Compares the advice for twenty groups with the truth, then follows it and compares the predicted waits with the real ones."""

import json
import os
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path

from bench.advice.groups import Groups
from bench.advice.plans import FALLING_BEHIND, WARM_UP_S, Plan, plans
from bench.workloads.main import MOST_LATE_S
from bench.workloads.results import Json
from support.host import MUSTER, Host
from support.kafka_cluster import KafkaCluster

RIGHT_VERDICTS = 18
PREDICTED_S = 300
TOLERANCE_S, TOLERANCE, RIGHT_PREDICTIONS = 15, 0.3, 0.8
COMMAND_TIMEOUT_S = 300


@dataclass
class Row:
    plan: Plan
    advice: Json  # empty if the group was not advised
    waits_s: list[int]
    swapped_at_s: int | None = None
    refusal: str = ""


def muster(server: str, *words: str) -> str:
    command = [str(MUSTER), "group", *words, "--server", server]
    return subprocess.run(command, capture_output=True, text=True, timeout=COMMAND_TIMEOUT_S, check=True).stdout


def seconds(value: float | None) -> str:
    return "-" if value is None else f"{value:.0f} s"


def report_verdicts(rows: list[Row], advised_at_s: int) -> list[str]:
    line = "{:21}{:21}{:17}{:17}{:>10}{:>7}  {}".format
    print(line("GROUP", "CLIENT", "TRUE", "GIVEN", "REAL WAIT", "GIVEN", "DO"))
    right, missed = 0, []
    for row in rows:
        plan, given, action = row.plan, row.advice.get("verdict", "none"), row.advice.get("action", "nothing")
        waits = seconds(row.waits_s[: advised_at_s + 1][-1]), seconds(row.advice.get("wait_s"))
        shown = "right" if given == plan.verdict else given
        print(line(plan.name, f"{plan.client} {plan.protocol}", plan.verdict, shown, *waits, action))
        right += given == plan.verdict
        # Without a verdict, the advice may be to measure again, which changes nothing.
        is_change = action in ("lag-aware", "add members") if given == "not known yet" else action != "nothing"
        if plan.verdict in FALLING_BEHIND and given in ("keeps up", "catching up"):
            missed.append(f"{plan.name} is falling behind, but its verdict is '{given}'")
        if plan.verdict not in FALLING_BEHIND and is_change:
            missed.append(f"{plan.name} is healthy, but its advice is '{action}'")
    print(f"{right} of {len(rows)} verdicts are right.\n", flush=True)
    return missed + [f"fewer than {RIGHT_VERDICTS} verdicts are right"] * (right < RIGHT_VERDICTS)


def swap(gateway: str, groups: Groups, row: Row) -> None:
    try:
        muster(gateway, "move", row.plan.name, "--to", "muster", "--wait", "--assume-earliest")
        muster(gateway, "rebalance", row.plan.name, "--assignor", "lag-aware")
        row.swapped_at_s = groups.now_s()
    except subprocess.CalledProcessError as failure:
        row.refusal = failure.stderr.strip()


def report_predictions(rows: list[Row], advised_at_s: int) -> list[str]:
    line = "{:21}{:>14}{:>17}{:>7}{:>17}{:>7}  {}".format
    print(line("GROUP", "SWAPPED AFTER", "WORST: PREDICTED", "REAL", "FINAL: PREDICTED", "REAL", ""))
    right = 0
    for row in rows:
        if row.swapped_at_s is None:
            print(f"{row.plan.name:21}{row.refusal}")
            continue
        waits_s = row.waits_s[row.swapped_at_s : row.swapped_at_s + PREDICTED_S]
        predicted, real = row.advice["worst_wait_with_muster_s"], max(waits_s)
        is_right = predicted is not None and abs(predicted - real) <= max(TOLERANCE_S, TOLERANCE * real)
        figures = row.swapped_at_s - advised_at_s, predicted, real, row.advice["wait_with_muster_s"], waits_s[-1]
        print(line(row.plan.name, *map(seconds, figures), "right" if is_right else "wrong"))
        right += is_right
    print(f"{right} of {len(rows)} worst waits are within {TOLERANCE_S} s or {TOLERANCE:.0%}.")
    return [] if rows and right / len(rows) >= RIGHT_PREDICTIONS else ["fewer than four in five predictions are right"]


def run(cleanup: ExitStack, work: Path, port: int, save: Callable[[object], None]) -> list[str]:
    """Returns the missed targets."""
    seed = int(os.environ.get("BENCH_SEED", "1"))
    internal = {"offsets.topic.num.partitions": 5, "transaction.state.log.num.partitions": 1}
    [kafka] = KafkaCluster(cleanup, port, 1, internal).addresses
    settings = {
        "listener.bind": f"127.0.0.1:{port + 30}",
        "admin.bind": f"127.0.0.1:{port + 39}",
        "upstream.groups": "*",
    }
    host = cleanup.enter_context(Host(work, settings, ["--upstream", kafka]).start())
    host.await_ready()
    muster(host.bootstrap, "move", "--all", "--to", "upstream", "--wait")  # New groups now stay with Kafka.
    groups = Groups(cleanup, work, plans(seed), seed, kafka, host.bootstrap)

    groups.run_until(WARM_UP_S)
    advice = json.loads(muster(kafka, "advise", "--json"))
    advised_at_s = groups.now_s()
    advised = {one["group"]: one for one in advice.pop("groups")}
    rows = [Row(group.plan, advised.get(name, {}), group.waits_s) for name, group in groups.by_name.items()]
    figures = {"seed": seed, "advised_at_s": advised_at_s, **advice}
    save(figures | {"groups": list(map(asdict, rows))})
    print(f"Seed {seed}. The advice took {advised_at_s - WARM_UP_S} s.")
    missed = report_verdicts(rows, advised_at_s)

    moved = [row for row in rows if row.advice.get("action") == "lag-aware"]
    with ThreadPoolExecutor(len(rows)) as commands:
        list(commands.map(partial(swap, host.bootstrap, groups), moved))
    groups.run_until(groups.now_s() + (PREDICTED_S if moved else 0))
    save(figures | {"groups": list(map(asdict, rows))})
    missed += report_predictions(moved, advised_at_s)
    print(f"The producers were at most {groups.most_late_s:.1f} s late.")
    return missed + [f"the producers were over {MOST_LATE_S} s late"] * (groups.most_late_s > MOST_LATE_S)
