"""The steps of ../handover.sh. They share FOLDER, and the words that select what is measured.

main.py prepare FOLDER [WORD]...                          builds the member programs and prints the servers
main.py measure FOLDER SERVER BOOTSTRAP PIDS [WORD]...    PIDS is NAME=PID,...
main.py report FOLDER [WORD]...                           exits with 1 after a failure, or two owners on Muster
"""

import os
import pickle
import signal
import statistics
import sys
from pathlib import Path

from bench.handover.events import ROLLING_MEMBERS, Result, Run
from bench.handover.members import program
from bench.handover.plan import KAFKAS, RESTARTS, Case, Plan, as_on

COLUMNS = ("kafka", "tuned", "release", "embedded", "gateway", "hosts")


def rounds() -> int:
    text = os.environ.get("BENCH_ROUNDS", "3")
    if not text.isdecimal() or int(text) < 1:
        raise ValueError(f"BENCH_ROUNDS must be a positive number, not '{text}'")
    return int(text)


def prepare(folder: Path, words: list[str]) -> None:
    try:
        plan = Plan(words)
        rounds()
    except ValueError as error:
        print(f"handover.sh: {error}", file=sys.stderr)
        sys.exit(2)
    cases = plan.cases(plan.servers[0])
    if not cases:
        print(f"handover.sh: nothing to measure: {plan.omission(plan.selected()[0])}", file=sys.stderr)
        sys.exit(2)
    for client in {case.client for case in cases}:
        program(client, folder)
    print(*plan.servers)


def measure(folder: Path, server: str, bootstrap: str, pids: str, words: list[str]) -> None:
    # Ctrl-C ends this process without waiting for its threads. The member programs end with their input.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    named = {name: int(pid) for name, pid in (pair.split("=") for pair in pids.split(","))}
    result = Run(bootstrap, named, folder, rounds()).measure(Plan(words).cases(server))
    (folder / f"{server}.result").write_bytes(pickle.dumps(result))


def print_times(plan: Plan, results: dict[str, Result]) -> None:
    def median(server: str, case: Case) -> float | None:
        samples = results[server].samples.get(as_on(server, case), []) if server in results else []
        return statistics.median(samples) if len(samples) == (1 if case.event in RESTARTS else rounds()) else None

    def cell(server: str, case: Case) -> str:
        seconds, baseline = median(server, case), median("kafka", case)
        if seconds is None:
            return "failed"
        return f"{seconds:.2f}" + (f" ({seconds / baseline:.3f})" if baseline and server != "kafka" else "")

    print(f"\nSeconds from the event until the last new owner has its first record; median of {rounds()}.")
    print(
        f"rolling, crowded: seconds without an owner, summed over {ROLLING_MEMBERS} partitions, in one restart of "
        f"{ROLLING_MEMBERS} members."
    )
    print("In brackets: the ratio to Kafka with its defaults. Kafka's figures for server-side are those for classic.")
    print(f"{'event':8}{'protocol':12}{'client':11}" + "".join(f"{server:>17}" for server in results))
    for case in plan.selected():
        if not plan.omission(case):
            print(
                f"{case.event:8}{case.protocol:12}{case.client:11}"
                + "".join(f"{cell(server, case):>17}" for server in results)
            )
    for reason in dict.fromkeys(filter(None, map(plan.omission, plan.selected()))):
        print(f"Left out: {reason}.")


def record_restarts(results: dict[str, Result]) -> None:
    with Path(os.environ.get("BENCH_FIGURES") or os.devnull).open("a") as figures:
        for server, name in ("embedded", "muster"), ("release", "release"), ("kafka", "kafka"):
            for event, figure in zip(RESTARTS, ("rolling_empty_s", "rolling_crowded_s")):
                for seconds in results.get(server, Result()).samples.get(Case(event, "consumer", "franz-go"), []):
                    print(figure, name, f"{seconds:.1f}", file=figures)


def report(folder: Path, words: list[str]) -> None:
    plan = Plan(words)
    results: dict[str, Result] = {
        server: pickle.loads((folder / f"{server}.result").read_bytes()) for server in COLUMNS if server in plan.servers
    }
    print_times(plan, results)
    record_restarts(results)
    for server, result in results.items():
        if result.idle_rates:
            print(
                f"{server}: the idle members sent {min(result.idle_rates)} to {max(result.idle_rates)} heartbeats a second."
            )
    print("\nThe servers' CPU during the events, in percent of one core. It includes producing and fetching,")
    print(f"and Kafka's JIT compiler. Times grow when the whole machine nears {100 * (os.cpu_count() or 1)}.")
    for server, result in results.items():
        for phase, processes in result.cpu.items():
            shares = ", ".join(f"{name} {100 * used / wall:.1f}" for name, (used, wall) in processes.items())
            print(f"{server:9}{phase} ({max(wall for _, wall in processes.values()):.0f} s): {shares}")
    print("\nPartitions with two owners, except in share groups")
    for server, result in results.items():
        for line in result.overlaps or ["never"]:
            print(f"{server:9}{line}")
    print("\nClient warnings")
    for server, result in results.items():
        print(f"{server:9}" + ", ".join(f"{client} {texts.total()}" for client, texts in result.warnings.items()))
        for client, texts in result.warnings.items():
            for text, count in texts.most_common():
                print(f"{count:12} {client}: {text}")
    failures = [f"{server}: {failure}" for server, result in results.items() for failure in result.failures]
    failures += [
        f"{server}: a partition had two owners"
        for server, result in results.items()
        if result.overlaps and server not in KAFKAS
    ]
    for failure in failures:
        print("FAIL", failure)
    sys.exit(1 if failures else 0)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["prepare", work, *selection]:
            prepare(Path(work), selection)
        case ["measure", work, name, address, processes, *selection]:
            measure(Path(work), name, address, processes, selection)
        case ["report", work, *selection]:
            report(Path(work), selection)
        case _:
            sys.exit(__doc__)
