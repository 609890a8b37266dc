"""Compares `lag-aware` with `uniform` on the workloads of `muster simulate`. Exits with 1 if a target is missed."""

import argparse
import json
import sys
from dataclasses import asdict
from pathlib import Path

from bench.comparison import refuse
from bench.workloads import catalog, real, verdict
from bench.workloads.results import BY_COUNT, BY_RATE, EMPTYING, LAG_AWARE, Json, Policy, Results
from support.host import BUILD

KINDS = ("simulated", "real")
# A later driver distorts the waits.
MOST_LATE_S = 5


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="workloads.sh", description=__doc__)
    parser.add_argument(
        "workloads",
        nargs="*",
        metavar="WORKLOAD",
        help=f"a name from `muster simulate --list`, or one of {', '.join(catalog.SITUATIONS)}. With the suffix "
        f"{catalog.JAVA}, its members are Java consumers (default: all but `random`, and the situations also in Java)",
    )
    parser.add_argument("--only", choices=KINDS, help="`real` includes the comparison with the simulation of that seed")
    parser.add_argument("--rate", action="store_true", help="also show, but do not judge, balancing by rate")
    parser.add_argument("--seeds", type=int, default=20, help="how many seeds are simulated (default: %(default)s)")
    parser.add_argument(
        "--seed", type=int, default=1, help="the first of them, and that of the real clients (default: %(default)s)"
    )
    parser.add_argument("--seconds", type=int, default=300, help="the targets are for the default of %(default)s")
    parser.add_argument(
        "--json",
        type=Path,
        default=BUILD / "workloads.json",
        help="for every move and the waits over time (default: %(default)s)",
    )
    return parser.parse_args()


def empty_row(name: str, *, with_rate: bool) -> dict[Policy, Results]:
    policies = [BY_COUNT, LAG_AWARE]
    policies += [EMPTYING] if (name, EMPTYING) in verdict.TARGETS else []
    policies += [BY_RATE] if with_rate else []
    return {policy: Results() for policy in policies}


def report_conditions(conditions: real.Conditions) -> list[str]:
    print(
        f"The driver was at most {conditions.most_late_s:.1f} s late. "
        f"It used {conditions.driver_cores:.0%} of a core, and the host {conditions.host_cores:.0%}."
    )
    missed = [f"the host used a fallback assignor {conditions.fallbacks} times"] if conditions.fallbacks else []
    if conditions.most_late_s > MOST_LATE_S:
        missed.append(f"the driver was over {MOST_LATE_S} s late; run fewer workloads at once")
    return missed


def main() -> int:
    given = parse_arguments()
    kinds = [given.only] if given.only else KINDS
    workloads = {
        name: catalog.workload_file(name, given.seed, given.seconds) for name in given.workloads or catalog.defaults()
    }
    of_consumers = {name: workload for name, workload in workloads.items() if workload["type"] == "consumer"}
    if "real" in kinds and not of_consumers:
        refuse("Streams workloads have no real clients here; use `--only simulated`, or streams-workloads.sh")
    table = {
        name: empty_row(name, with_rate=given.rate) for name in (workloads if "simulated" in kinds else of_consumers)
    }

    seeds = range(given.seed, given.seed + (given.seeds if "simulated" in kinds else 1))
    for name, row in table.items():
        for policy, results in row.items():
            results.simulated = catalog.simulate(workloads[name], policy, seeds, given.seconds)
    conditions = None
    if "real" in kinds:
        with real.started(((workload, table[name]) for name, workload in of_consumers.items()), given.seed) as run:
            run.play_until(given.seconds)
            conditions = run.conditions()
            for (name, policy), group in run.groups.items():
                table[name][policy].real = group.result()

    figures: Json = {
        name: {policy.name: asdict(results) for policy, results in row.items()} for name, row in table.items()
    }
    given.json.write_text(
        json.dumps(
            {
                "seed": given.seed,
                "seconds": given.seconds,
                "conditions": conditions and asdict(conditions),
                "workloads": figures,
            }
        )
    )
    missed = verdict.report_waits(table, kinds)
    verdict.report_repeats(table, kinds)
    if conditions:
        missed += verdict.report_predictions(table, given.seed) + report_conditions(conditions)
    print(f"{given.json} has every move, and the waits over time.")
    return verdict.conclude(missed)


if __name__ == "__main__":
    sys.exit(main())
