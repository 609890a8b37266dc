"""Compares the `lag-aware` of this build and of 0.4.0 with `uniform` on many seeds of the workload `random`.

Exits with 1 if a target is missed.
"""

import argparse
import sys
from collections.abc import Collection

from bench.workloads import catalog, simulated, verdict
from bench.workloads.results import Seeds

SECONDS = 300
CALM_S = 10
MOST_LOSS_S = 150


def clearly_worse(results: Seeds, others: Seeds) -> set[int]:
    return {seed for seed, result in results.items() if verdict.is_much_worse(result, others[seed])}


def share(some: Collection[int], of: Collection[int]) -> tuple[float, str]:
    part = len(some) / len(of) if of else 0
    return part, f"{part:.2%} ({len(some)} of {len(of)})"


def main() -> int:
    parser = argparse.ArgumentParser(prog="random.sh", description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first seed (default: %(default)s)")
    parser.add_argument("--seeds", type=int, default=3000, help="the targets are for the default of %(default)s")
    given = parser.parse_args()
    if given.seeds < 1:
        parser.error("--seeds must be at least 1")
    seeds = range(given.seed, given.seed + given.seeds)
    old, _ = simulated.compare("random", seeds, SECONDS, "--plugin", catalog.released_policy())
    new, uniform = simulated.compare("random", seeds, SECONDS, "--assignor", "lag-aware")

    old_wins = clearly_worse(uniform, old)
    calm = {seed for seed in seeds if uniform[seed].worst_wait_s < CALM_S}
    losses_s = [{seed: one[seed].worst_wait_s - uniform[seed].worst_wait_s for seed in seeds} for one in (old, new)]
    # Each has the figure of 0.4.0 and that of this build, as a number and as text.
    worse = [share(clearly_worse(one, uniform), seeds) for one in (old, new)]
    better = [share(clearly_worse(uniform, one), seeds) for one in (old, new)]
    kept = [share(clearly_worse(uniform, one) & old_wins, old_wins) for one in (old, new)]
    still = [share({s for s in calm if one[s].move_count <= uniform[s].move_count}, calm) for one in (old, new)]
    loss = [(most, f"{most:.1f} s") for most in (max(some.values()) for some in losses_s)]
    rows = [
        ("clearly worse", worse, {"0.4.0 at least 3%": worse[0][0] >= 0.03, "at most 3%": worse[1][0] <= 0.03}),
        ("greatest loss", loss, {f"at most {MOST_LOSS_S} s": loss[1][0] <= MOST_LOSS_S}),
        ("clearly better", better, {"0.4.0 at least 25%": better[0][0] >= 0.25}),
        ("wins of 0.4.0 kept", kept, {"at least 85%": kept[1][0] >= 0.85}),
        ("calm, no extra move", still, {"at least 98%": still[1][0] >= 0.98}),
    ]

    print(f"`lag-aware` against `uniform` on seeds {seeds[0]} to {seeds[-1]} of `random`, by the worst wait.")
    print(f"Clearly means over 10 s and over 15%. A calm group never waits {CALM_S} s under `uniform`.")
    print("The targets only catch a regression. docs/performance.md has the stricter goals for a default assignor.")
    print(f"{'':20}{'0.4.0':>24}{'this build':>24}  target")
    missed = []
    for label, figures, targets in rows:
        own = [f"{label}: {target}" for target, is_met in targets.items() if not is_met]
        cells = "".join(f"{text:>24}" for _, text in figures)
        print(f"{label:20}{cells}  {', '.join(targets)}{'  FAIL' if own else ''}")
        missed += own
    if greatest := sorted(clearly_worse(new, uniform), key=lambda seed: -losses_s[1][seed])[:10]:
        print("This build's greatest losses:", ", ".join(f"seed {s} ({losses_s[1][s]:.0f} s)" for s in greatest))
    return verdict.conclude(missed)


if __name__ == "__main__":
    sys.exit(main())
