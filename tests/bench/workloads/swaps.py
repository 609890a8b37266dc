"""Swaps the assignor of real groups with `muster group rebalance --watch`. Exits with 1 if a target is missed.

The harmful or needless swaps are to the `lag-aware` of 0.4.0, and the good ones to that of this build.
"""

import argparse
import json
import sys
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack, closing
from dataclasses import asdict, dataclass
from pathlib import Path

from bench.workloads import catalog, real, verdict
from bench.workloads.main import report_conditions
from bench.workloads.results import BY_COUNT, Json, Policy, Result
from support.host import BUILD
from system.admin.swaps.swapped_groups import Watch

WATCHED = Policy("watched", is_lag_aware=False)
# The commands start once the members have committed. The events come later than usual, so that they follow the swap.
START_S = 10
DELAY_S = 30
# A command samples for up to 150 s before the swap, and may watch on for some minutes after its time.
MOST_EXTRA_S = 480


@dataclass(frozen=True)
class Part:
    name: str
    workloads: tuple[str, ...]
    outcome: str  # the right one
    least_right: int


HARMFUL = Part("harmful", ("cold-start", "cold-cache", "paused", "file-sink", "workers", "eager"), "restored", 5)
GOOD = Part(
    "good",
    ("slow", "skew", "giant", "moving", "backlog-one", "even", "bursts", "wandering", "joined", "import"),
    "kept",
    9,
)


@dataclass
class Swap:
    """The results are those at the end of the command."""

    outcome: str
    why: str
    swapped_s: int | None
    ended_s: int
    watched: Result
    uniform: Result  # of a second group, which reads the same records and is left alone
    log: str


class TimedWatch(Watch):
    swapped_s: int | None = None

    def verdict(self) -> tuple[str, str]:
        if self.process.poll() is None:
            return "undecided", "the command has not ended"
        if not (text := self._out.read_text()):
            return "refused", self.log().strip().rpartition("\n")[2]
        output = json.loads(text)
        return output["outcome"], output["why"] or ""


def delayed(workload: Json) -> Json:
    return workload | {"events": [e | {"at_ms": e["at_ms"] + 1000 * DELAY_S} for e in workload.get("events", ())]}


def play(part: Part, seed: int, seconds: int) -> tuple[dict[str, Swap], real.Conditions]:
    last_s = START_S + seconds + MOST_EXTRA_S
    wanted = [(delayed(catalog.workload_file(name, seed, last_s)), (BY_COUNT, WATCHED)) for name in part.workloads]
    # The plugin of 0.4.0 replaces the built-in one, so each part has its own host.
    plugins, host_index = ([catalog.released_policy()], 1) if part == HARMFUL else ([], 0)
    swaps: dict[str, Swap] = {}
    with real.started(wanted, seed, plugins, host_index) as run, ExitStack() as cleanup:
        run.play_until(START_S)
        watches = {}
        for name in part.workloads:
            watch = TimedWatch(run.host.bootstrap, run.groups[name, WATCHED].id, "lag-aware", "--watch", f"{seconds}s")
            watches[name] = cleanup.enter_context(closing(watch))
        for second in range(START_S + 1, last_s + 1):
            run.play_until(second)
            for name, watch in list(watches.items()):
                if watch.swapped_s is None and "set the group config" in watch.log():
                    watch.swapped_s = second
                if watch.process.poll() is not None or second == last_s:
                    watched, uniform = (run.groups[name, policy].result() for policy in (WATCHED, BY_COUNT))
                    swaps[name] = Swap(*watch.verdict(), watch.swapped_s, second, watched, uniform, watch.log())
                    del watches[name]
            if not watches:
                break
        return {name: swaps[name] for name in part.workloads}, run.conditions()


def objection(part: Part, swap: Swap) -> str | None:
    """Returns why the swap does not count as rightly judged."""
    if swap.outcome != part.outcome:
        return "WRONG"
    # Such a swap has done no harm yet, so the command has taken it back for another reason.
    if part == HARMFUL and swap.watched.move_count == 0:
        return "BUT NOTHING HAD MOVED"
    return None


def report(part: Part, swaps: dict[str, Swap]) -> list[str]:
    """Prints the table, and returns what has been missed."""
    print(f"\n{part.name:14}{'uniform':>13}{'watched':>13}{'repeated':>10}{'swap':>6}{'end':>6}  outcome")
    for name, swap in swaps.items():
        cells = "".join(f"{verdict.cell((r.worst_wait_s, r.move_count)):>13}" for r in (swap.uniform, swap.watched))
        figures = f"{swap.watched.repeated_count:>10}{swap.swapped_s or '-':>6}{swap.ended_s:>6}"
        outcome = swap.outcome + (f" ({text})" if (text := objection(part, swap)) else "")
        print(f"{name:14}{cells}{figures}  {outcome}{': ' if swap.why else ''}{swap.why}")
    right = sum(not objection(part, swap) for swap in swaps.values())
    summary = (
        f"{right} of {len(swaps)} {part.name} swaps are rightly {part.outcome}, and the target is {part.least_right}"
    )
    print(f"{summary}.")
    return [] if right >= part.least_right else [summary]


def main() -> int:
    parser = argparse.ArgumentParser(prog="swaps.sh", description=__doc__)
    parser.add_argument("--only", choices=(HARMFUL.name, GOOD.name))
    parser.add_argument("--seed", type=int, default=1, help="default: %(default)s")
    parser.add_argument("--seconds", type=int, default=300, help="the time of --watch (default: %(default)s)")
    parser.add_argument(
        "--json",
        type=Path,
        default=BUILD / "swaps.json",
        help="for the commands' output, every move and the waits over time (default: %(default)s)",
    )
    given = parser.parse_args()
    parts = [part for part in (HARMFUL, GOOD) if given.only in (None, part.name)]
    with ProcessPoolExecutor(len(parts)) as processes:
        runs = {part: processes.submit(play, part, given.seed, given.seconds) for part in parts}

    print("The worst wait in seconds until the command ended, with the moves in brackets. `swap` and `end` are times.")
    missed, figures = [], {}
    for part, run in runs.items():
        swaps, conditions = run.result()
        missed += report(part, swaps) + report_conditions(conditions)
        figures[part.name] = {name: asdict(swap) for name, swap in swaps.items()}
    given.json.write_text(json.dumps(figures))
    print(f"\n{given.json} has the commands' output, every move, and the waits over time.")
    return verdict.conclude(missed)


if __name__ == "__main__":
    sys.exit(main())
