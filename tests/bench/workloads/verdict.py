"""Judges the results by the targets of `lag-aware`, and prints them."""

from collections.abc import Iterator, Sequence
from statistics import median

from bench.workloads.results import BY_COUNT, BY_RATE, EMPTYING, LAG_AWARE, Policy, Result, Results, Table

# The worst wait in seconds, and the moves.
TARGETS = {
    ("skew", LAG_AWARE): (20, 4),
    ("moving", LAG_AWARE): (20, 8),
    ("backlog-one", LAG_AWARE): (90, 6),
    ("slow", LAG_AWARE): (30, 6),
    ("stopped", EMPTYING): (60, 8),
    ("costs", LAG_AWARE): (5, 0),
    ("poison-two", LAG_AWARE): (5, 0),
    ("bursts", LAG_AWARE): (12, 3),
    ("commits", LAG_AWARE): (5, 0),
    ("giant", LAG_AWARE): (25, 8),
    ("wandering", LAG_AWARE): (40, 14),
}
PREDICTED_SHARE = 0.9


def is_much_worse(result: Result, by_count: Result) -> bool:
    return result.worst_wait_s > max(by_count.worst_wait_s + 10, by_count.worst_wait_s * 1.15)


def is_predicted(real: Result, predicted: Result) -> bool:
    return abs(real.worst_wait_s - predicted.worst_wait_s) <= max(10, 0.2 * real.worst_wait_s)


def of_kind(results: Results, kind: str) -> dict[str, Result]:
    """Returns the simulated or the real results, by a description of each run."""
    if kind == "simulated":
        return {f"simulated seed {seed}": result for seed, result in results.simulated.items()}
    return {kind: results.real} if results.real else {}


def medians(results: Results, kind: str) -> tuple[float, float] | None:
    some = of_kind(results, kind).values()
    return (median(r.worst_wait_s for r in some), median(r.move_count for r in some)) if some else None


def cell(figures: tuple[float, float] | None) -> str:
    return f"{figures[0]:.1f} ({figures[1]:g})" if figures else "-"


def misses(name: str, policy: Policy, row: dict[Policy, Results], kind: str) -> Iterator[str]:
    target, figures = TARGETS.get((name, policy)), medians(row[policy], kind)
    if target and figures and (figures[0] > target[0] or figures[1] > target[1]):
        yield f"{kind}: {cell(figures)} misses the target {target[0]} ({target[1]})"
    for run, result in of_kind(row[policy], kind).items():
        if is_much_worse(result, by_count := of_kind(row[BY_COUNT], kind)[run]):
            yield f"{run}: the worst wait is {result.worst_wait_s:.1f} s, and {by_count.worst_wait_s:.1f} s by count"


def report_waits(table: Table, kinds: Sequence[str]) -> list[str]:
    """Prints the table, and returns what has been missed."""
    others = [BY_RATE] if any(BY_RATE in row for row in table.values()) else []
    names = "".join(f"{policy.name:>13}" for policy in (BY_COUNT, LAG_AWARE, *others))
    print(
        "The worst wait in seconds, with the moves in brackets. Streams workloads have `balanced` in place of `uniform`."
    )
    print(
        " " * 27
        + "".join(f"{'real clients' if kind == 'real' else 'simulated, median':>{len(names)}}" for kind in kinds)
    )
    print(f"{'workload':18}{'target':>9}{names * len(kinds)}")
    all_missed = []
    for name, row in table.items():
        for policy in (policy for policy in (LAG_AWARE, EMPTYING) if policy in row):
            label = name if policy == LAG_AWARE else f"{name}, {policy.name}"
            target = "{} ({})".format(*TARGETS[name, policy]) if (name, policy) in TARGETS else "-"
            cells = (cell(medians(row[shown], kind)) for kind in kinds for shown in (BY_COUNT, policy, *others))
            missed = [f"{label}, {miss}" for kind in kinds for miss in misses(name, policy, row, kind)]
            print(f"{label:18}{target:>9}" + "".join(f"{one:>13}" for one in cells) + ("  FAIL" if missed else ""))
            all_missed += missed
    return all_missed


def report_repeats(table: Table, kinds: Sequence[str]) -> None:
    for name, row in table.items():
        for policy, results in row.items():
            runs = {kind: of_kind(results, kind).values() for kind in kinds}
            counts = {kind: median(r.repeated_count for r in some) for kind, some in runs.items() if some}
            if any(counts.values()):
                shown = ", ".join(f"{count:.0f} {kind}" for kind, count in counts.items())
                print(f"{name}, {policy.name}: repeated records: {shown}")


def report_predictions(table: Table, seed: int) -> list[str]:
    """Prints how well the simulation has predicted the real clients, and returns what has been missed."""
    verdicts = []
    for name, row in table.items():
        for policy, results in row.items():
            if not (real := results.real):
                continue
            label, predicted = f"{name}, {policy.name}:", results.simulated[seed]
            verdicts.append(is_predicted(real, predicted))
            if not verdicts[-1]:
                print(
                    label,
                    f"real clients waited {real.worst_wait_s:.1f} s, and simulated ones {predicted.worst_wait_s:.1f} s",
                )
            if real.faults:
                print(label, ", ".join(f"{count} {what}" for what, count in real.faults.items()))
    share = sum(verdicts) / len(verdicts)
    print(f"The simulation is within 10 s or 20% of {sum(verdicts)} of {len(verdicts)} real results ({share:.0%}).")
    return (
        [] if share >= PREDICTED_SHARE else [f"the simulation predicts under {PREDICTED_SHARE:.0%} of the real results"]
    )


def conclude(missed: Sequence[str]) -> int:
    """Prints what has been missed, and returns the exit status."""
    print("\n".join(f"FAIL {miss}" for miss in missed) or "All targets are met.")
    return 1 if missed else 0
