"""`./dev soak`: runs searches with new seeds, and variants in rotation, for a given time.

A search is a test with {seed} in its command. An equal share of the time goes to the searches of each folder, to the variants
under a sanitizer, and to the other variants.
"""

import random
import shlex
import time
from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import replace

from runner import costs, plan

TURNS = plan.WORK / "turns.txt"  # The name of each test that has had a turn.
SEEDS = range(10_000, 2**31)  # The trial's lower seeds have scripts.


def is_search(test: plan.Test) -> bool:
    return any("{seed}" in word for word in test.command)


def seeded(test: plan.Test) -> plan.Test:
    seed = random.choice(SEEDS)
    return (
        replace(test, seed=seed, command=[word.replace("{seed}", str(seed)) for word in test.command])
        if is_search(test)
        else test
    )


def choose(tests: Sequence[plan.Test], seconds: float, turns: Counter[str]) -> list[plan.Test]:
    """Fills the time by the recorded costs. The tests that have had the fewest turns come first."""
    pools: dict[str, list[plan.Test]] = defaultdict(list)
    for test in random.sample(tests, len(tests)):
        pools[
            str(test.folder) if is_search(test) else "sanitized" if "sanitizers" in test.labels else "variants"
        ].append(test)
    used, chosen = dict.fromkeys(pools, 0), []
    while pools:
        name = min(pools, key=used.__getitem__)
        room = seconds * costs.JOBS - sum(used.values())
        fitting = [test for test in pools[name] if test.cost.wall <= seconds and test.load <= room]
        if not fitting:
            del pools[name]
            continue
        test = min(fitting, key=lambda one: turns[one.name])
        if not is_search(test):
            pools[name].remove(test)
        turns[test.name] += 1
        used[name] += test.load
        chosen.append(seeded(test))
    return chosen


def run(tests: Sequence[plan.Test], everything: Sequence[plan.Test], minutes: float) -> list[str]:
    """Returns the name, the seed and the command of each run that has not passed."""
    end, failed, runs = time.monotonic() + 60 * minutes, [], 0
    TURNS.touch()
    while chosen := choose(tests, end - time.monotonic(), Counter(TURNS.read_text().splitlines())):
        waiting = {test.title: test for test in chosen}
        for test, has_passed in plan.run(chosen, everything):
            with TURNS.open("a") as turns:
                print(test.name, file=turns)
            if has_passed:
                waiting.pop(test.title, None)
        runs += len(chosen)
        failed += [f"{title}: {shlex.join(test.command)}" for title, test in waiting.items()]
        tests = [test for test in tests if is_search(test) or test not in chosen]
    print(f"dev: {runs - len(failed)} of {runs} runs passed")
    return failed if runs else [f"no test fits into {minutes:g} minutes"]
