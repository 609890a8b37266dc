"""Runs `./dev full` or `./dev soak` in the copy of a commit. ./dev builds the presets first."""

import argparse
import sys
import time
from pathlib import Path

from runner import costs, full, plan, soak


def main() -> int:
    parser = argparse.ArgumentParser("./dev")
    parser.add_argument("tier", choices=["full", "soak"])
    parser.add_argument("areas", nargs="*")
    parser.add_argument("--presets", type=str.split, required=True)
    parser.add_argument("--subject", required=True, help="what the copy holds")
    parser.add_argument("--again", action="store_true")
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--record", type=Path)
    arguments = parser.parse_intermixed_args()
    began = time.monotonic()
    plan.WORK.mkdir(exist_ok=True)
    everything = [test for preset in arguments.presets for test in plan.tests_of(preset)]
    tests = [test for test in everything if test.tier == arguments.tier]
    if unknown := [area for area in arguments.areas if not any(test.is_in(area) for test in tests)]:
        print(f"dev: no test of ./dev {arguments.tier} has the label or the name '{unknown[0]}'", file=sys.stderr)
        return 2
    tests = [test for test in tests if not arguments.areas or any(map(test.is_in, arguments.areas))]
    failed = (
        full.run(tests, everything, arguments.again)
        if arguments.tier == "full"
        else soak.run(tests, everything, arguments.minutes)
    )
    if arguments.record:
        names, unbuilt = {test.name for test in everything}, {"asan", "tsan"} - set(arguments.presets)
        costs.record(
            arguments.record,
            {test.name for test in everything if test.is_slow},
            is_gone=lambda name: name not in names and name.split(".")[0] not in unbuilt,
        )
    for name in failed:
        print(f"dev: NOT PASSED: {name}")
    print(
        f"dev: {' '.join([arguments.tier, *arguments.areas])} {'FAILED' if failed else 'passed'} on {arguments.subject}, "
        f"in {(time.monotonic() - began) / 60:.1f} minutes after the builds"
    )
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("dev: INTERRUPTED; what has passed is kept")
