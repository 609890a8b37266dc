"""Runs seeds of the trial, several at once. Start it with run.sh."""

import argparse
import multiprocessing
import os
import re
import shutil
import signal
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor, as_completed
from multiprocessing.connection import Connection
from pathlib import Path

from support.host import SANITIZER_REPORT
from system.trial import programs, seed, situations, steps
from system.trial.bounds import Count, Tally

SetupOf = Callable[[int], seed.Setup]  # It must be picklable, because each seed has its own process.


def seed_list(text: str) -> list[int]:
    ranges = [part.split("-", 1) for part in text.split(",")]
    if not (seeds := [number for ends in ranges for number in range(int(ends[0]), int(ends[-1]) + 1)]):
        raise ValueError(text)
    return list(dict.fromkeys(seeds))


def child(
    results: Connection, setup_of: SetupOf, number: int, work: Path, built: programs.Programs, only: list[str]
) -> None:
    """A signal ends the seed's servers and clients too. Its threads are not waited for."""
    for ending in (signal.SIGINT, signal.SIGTERM):
        signal.signal(ending, signal.default_int_handler)
    try:
        results.send(seed.run(number, setup_of(number), work, built, only))
    finally:
        os._exit(0)


def run_seed(setup_of: SetupOf, number: int, built: programs.Programs, only: list[str]) -> seed.Result:
    began, work = time.monotonic(), Path(tempfile.mkdtemp(prefix=f"muster-trial-{number}-"))
    receiver, sender = multiprocessing.Pipe(duplex=False)
    with sender:
        arguments = sender, setup_of, number, work, built, only
        multiprocessing.get_context("spawn").Process(target=child, args=arguments).start()
    try:
        result: seed.Result = receiver.recv()
    except EOFError:
        result = seed.Result(f"seed {number}, whose process has died", failed=True)
    # A host runs on after a data race, and is killed in the end, so only its log tells.
    for log in sorted(work.glob("*.log")):
        if re.search(SANITIZER_REPORT, log.read_text(errors="replace")):
            result.failed = True
            result.lines.append(f"  {log.name} has a sanitizer's report")
    result.title += f", {time.monotonic() - began:.0f} s"
    shutil.rmtree(work / "state", ignore_errors=True)
    if result.failed or os.environ.get("KEEP"):
        result.lines.append(f"  the history and the logs are in {work}")
    else:
        shutil.rmtree(work)
    return result


def run_seeds(setup_of: SetupOf, seeds: list[int], jobs: int, only: list[str]) -> Iterator[tuple[int, seed.Result]]:
    """Yields each seed as it ends."""
    with tempfile.TemporaryDirectory(prefix="muster-trial-programs-") as folder, programs.built(Path(folder)) as built:
        pool = ThreadPoolExecutor(jobs)
        runs = {pool.submit(run_seed, setup_of, number, built, only): number for number in seeds}
        try:
            for done in as_completed(runs):
                yield runs[done], done.result()
        finally:
            pool.shutdown(cancel_futures=True)


def main() -> int:
    parser = argparse.ArgumentParser("run.sh BUILD", description=__doc__)
    parser.add_argument("seeds", type=seed_list, help="such as 7 or 1-30,42")
    parser.add_argument(
        "--jobs", type=int, default=min(12, 2 * len(os.sched_getaffinity(0))), help="how many seeds run at once"
    )
    parser.add_argument(
        "--groups", type=lambda text: text.split(","), default=[], help="run only these, such as s7g3,s7g4"
    )
    arguments = parser.parse_args()
    failed, tally, total = [], Tally(), len(arguments.seeds)
    drawn = Counter({action.run.__name__: 0 for table in (situations.SITUATIONS, steps.STEPS) for action in table})
    for number, result in run_seeds(seed.setup_of, arguments.seeds, arguments.jobs, arguments.groups):
        print(f"{'FAIL' if result.failed else 'PASS'} {result.title}", *result.lines, sep="\n", flush=True)
        drawn.update(result.drawn)
        tally.add(result.tally)
        if result.failed:
            failed.append(number)
    print("actions:", ", ".join(f"{name} {count}" for name, count in drawn.items()))
    print("totals:", ", ".join(f"{name} {tally.total(name):.0f}" for name in Count))
    print(f"{total - len(failed)} of {total} seeds passed" + (f"; failed: {sorted(failed)}" if failed else ""))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
