"""Takes each row of rows.py through each step of steps.py, and compares the result with docs/compatibility.md.

The rows run side by side on one host. Run it with run.sh. A failed run keeps its logs and prints their path.
"""

import argparse
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

from clients.steering.group import Group
from clients.steering.rows import CACHE, ROWS, Row
from clients.steering.steps import STEPS, Refused
from support.host import CHECKOUT, Host
from support.kafka_wire import api_key, read_frame
from support.proxy import Proxy

PAGE = CHECKOUT / "docs/compatibility.md"
# By default, classic clients look for new partitions every 5 or 10 minutes, or never.
GROWTH_METADATA_MS = 5000
# kafka-go commits each record, so it would wait for the disk.
SETTINGS = {"store.sync": "os"}
# A start takes seconds of processor time, so on a busy machine all of them at once would time out.
STARTING = threading.Semaphore(4)
# It is longer than the time between two records, so a fetch returns while each commit is under way.
SLOW_COMMIT_S = 0.7


class SlowCommits(Proxy):
    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        if source.getsockname()[1] != self.port:
            return super().copy(source, sink)
        while request := read_frame(source):
            if int.from_bytes(request[4:6]) == api_key("OffsetCommit"):
                time.sleep(SLOW_COMMIT_S)
            sink.sendall(request)


def start_host(cleanup: ExitStack, work: Path, mode: str) -> Host:
    shutil.copy(Path(__file__).with_name("lopsided.py"), work)
    (work / "muster.toml").write_text('[[plugin]]\npath = "lopsided.py"\n')
    arguments: list[object] = [work / "muster.toml"]
    if mode == "gateway":
        upstream = cleanup.enter_context(Host(work, SETTINGS, name="upstream").start())
        upstream.await_ready()
        arguments += ["--upstream", upstream.bootstrap]
    proxy = cleanup.enter_context(closing(SlowCommits()))
    advertised = proxy.address if mode == "slow-commits" else None
    host = cleanup.enter_context(Host(work, {**SETTINGS, "listener.advertised": advertised}, arguments).start())
    proxy.target_port = host.port
    host.await_ready()
    return host


def start_group(cleanup: ExitStack, host: Host, row: Row, step: str, metadata_ms: int) -> Group:
    with STARTING:
        group = Group(cleanup, host, row, host.work / f"{row.name}.{step}", metadata_ms)
        group.wait("the first record", lambda: group.reads)
    group.settle()
    return group


def run_step(group: Group, step: str) -> str:
    members, ended = group.member_ids(), group.ended_processes
    try:
        cell = STEPS[step](group)
    except Refused:
        cell = "refused"
    if step != "removal" and group.ended_processes == ended:
        assert members.items() <= group.member_ids().items(), "a member was fenced, and has a new id"
    return cell


def run_row(host: Host, row: Row, steps: Sequence[str]) -> list[str]:
    """Returns the row's cells. After a failed step, the next one gets a new group."""
    cells = []
    group = None
    with ExitStack() as cleanup:
        for step in steps:
            metadata_ms = GROWTH_METADATA_MS if (step, row.protocol) == ("growth", "classic") else 0
            start, why = time.monotonic(), ""
            try:
                if group is None or metadata_ms:
                    cleanup.close()
                    group = start_group(cleanup, host, row, step, metadata_ms)
                cells.append(run_step(group, step))
            except (AssertionError, subprocess.TimeoutExpired) as failure:
                cells.append("FAILED")
                group, why = None, f": {failure}"
            print(f"{row.name} {step} ({time.monotonic() - start:.0f} s): {cells[-1]}{why}\n", end="", flush=True)
    return cells


def table_line(row: Row, cells: Sequence[str]) -> str:
    return f"| {row.client.title} {row.client.version} | {row.protocol} | {' | '.join(cells)} |"


def documented_lines() -> set[str]:
    table = PAGE.read_text().split("\n## Clients under steering\n")[1].split("---|\n")[1].split("\n\n")[0]
    return set(table.splitlines())


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("mode", choices=["embedded", "gateway", "slow-commits"])
    parser.add_argument("rows", nargs="*", metavar="CLIENT[.PROTOCOL]")
    parser.add_argument("--steps", nargs="+", choices=STEPS, default=list(STEPS))
    options = parser.parse_args()
    if unknown := set(options.rows) - {name for row in ROWS for name in (row.name, row.client.name)}:
        parser.error(f"no row is named {', '.join(unknown)}; the rows are {', '.join(row.name for row in ROWS)}")
    rows = [row for row in ROWS if not options.rows or {row.name, row.client.name} & set(options.rows)]

    work = Path(tempfile.mkdtemp(prefix="steering.", dir=CACHE / "log"))
    print(f"the logs are in {work}", flush=True)
    with ExitStack() as cleanup, ThreadPoolExecutor(len(rows)) as pool:
        host = start_host(cleanup, work, options.mode)
        results = list(pool.map(lambda row: run_row(host, row, options.steps), rows))
    lines = list(map(table_line, rows, results))
    print(*lines, sep="\n")
    failures = [f"{row.name} failed" for row, cells in zip(rows, results) if "FAILED" in cells]
    if not failures and options.steps == list(STEPS):
        documented = documented_lines()
        differing = set(lines) ^ documented if rows == ROWS else set(lines) - documented
        failures = [f"{PAGE.name} and this run differ in the line {line}" for line in sorted(differing)]
    if failures:
        print(f"FAIL steering: {'; '.join(failures)}; the logs are in {work}")
        return 1
    shutil.rmtree(work)
    print("PASS steering")
    return 0


if __name__ == "__main__":
    sys.exit(main())
