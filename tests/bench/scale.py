"""Runs the benchmarks of scale.sh, and judges the lines of MEASURE SERVER VALUE that they append to BENCH_FIGURES."""

import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from fractions import Fraction
from pathlib import Path

from bench.comparison import released_muster, selected

Figures = dict[tuple[str, str], float]

SERVERS = ("muster", "release", "kafka", "echo")
FULL_SIZE = "100000"


@dataclass
class Limit:
    """At most `factor`, or that many times the figure of `server` for `measure`, which is by default the one that is judged."""

    factor: str
    server: str = ""
    measure: str = ""

    def judge(self, measure: str, figures: Figures) -> tuple[bool, str]:
        target = f"{self.factor} x {self.server} {self.measure}".strip() if self.server else self.factor
        value = figures.get((measure, "muster"))
        basis = figures.get((self.measure or measure, self.server)) if self.server else 1.0
        if value is None or basis is None:
            return False, f"{target}: NOT MEASURED"
        bound = Fraction(self.factor) * basis
        return (
            value <= bound,
            f"{target}{f' = {bound:.2f}' if self.server else ''}: {'met' if value <= bound else 'MISSED'}",
        )


TARGETS: dict[str, dict[str, list[Limit]]] = {
    "load": {
        "resident_mb": [Limit("900")],
        "stored_mb": [Limit("600")],
        "load_s": [Limit("1.1", "release")],
        "served_after_load_s": [Limit("5")],
    },
    "failover": {
        "failover_1_topic_s": [],
        "failover_1000_topics_s": [Limit("1", "release", "failover_1_topic_s"), Limit("1/15", "kafka")],
    },
    "heartbeats": {
        f"heartbeat_{connections}_{in_flight}_us": [limit]
        for in_flight, limit in ((1, Limit("1.4", "echo")), (16, Limit("1/25", "kafka")))
        for connections in (50, 5000)
    },
    "rolling": {"rolling_empty_s": [], "rolling_crowded_s": [Limit("2", "muster", "rolling_empty_s")]},
    "idle": {"idle_mb": [Limit("27")]},
}
COMMANDS = {
    "heartbeats": "heartbeats.sh muster single release echo echoes kafka",
    "rolling": "handover.sh embedded kafka franz-go rolling crowded",
    "idle": "footprint.sh idle",
}


def measure_parts(parts: list[str]) -> tuple[Figures, list[str]]:
    """Returns the figures and the failures. The scripts after one that fails still run."""
    commands = [COMMANDS[part] for part in parts if part in COMMANDS]
    if on_cluster := [part for part in parts if part not in COMMANDS]:
        commands.append(f"cluster.sh {' '.join(on_cluster)} brief")
    failures = []
    with tempfile.NamedTemporaryFile("r") as file:
        environment = os.environ | {
            "BENCH_FIGURES": file.name,
            "BENCH_RELEASE": str(released_muster()),
            "BENCH_PROTOCOLS": "consumer",
        }
        for command in commands:
            print(f"== {command}", flush=True)
            script, *words = command.split()
            if status := subprocess.call([Path(__file__).with_name(script), *words], env=environment):
                failures.append(f"`{command}` exited with {status}")
        lines = re.findall(r"^(\S+) (\S+) (\d\S*)$", file.read(), re.MULTILINE)
    return {(measure, server): float(value) for measure, server, value in lines}, failures


def print_table(parts: list[str], figures: Figures) -> list[str]:
    """Returns the measures that miss a target or cannot be judged."""
    print(f"\n{'measure':24}{''.join(f'{server:>10}' for server in SERVERS)}  at most")
    unmet = []
    for part in parts:
        for measure, limits in TARGETS[part].items():
            cells = (
                f"{figures[measure, server]:10.2f}" if (measure, server) in figures else f"{'-':>10}"
                for server in SERVERS
            )
            verdicts = [limit.judge(measure, figures) for limit in limits]
            print(f"{measure:24}{''.join(cells)}  {'; '.join(text for _, text in verdicts)}")
            if not all(is_met for is_met, _ in verdicts):
                unmet.append(measure)
    print(
        "- was not measured. Heartbeats are CPU time, by connections and requests in flight. Restarts are partition-seconds without an owner."
    )
    return unmet


def main() -> int:
    parts = selected(TARGETS)
    figures, failures = measure_parts(parts)
    if unmet := print_table(parts, figures):
        failures.append(f"missed or not measured: {', '.join(unmet)}")
    if os.environ.get("BENCH_MEMBERS", FULL_SIZE) != FULL_SIZE:
        failures.append(f"the targets apply only to BENCH_MEMBERS={FULL_SIZE}")
    print("\n".join(f"FAIL {failure}" for failure in failures) or "all of these targets are met")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
