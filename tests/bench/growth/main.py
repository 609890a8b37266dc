"""Times every command, admin route and admin request at two sizes a factor of ten apart, beside another group's heartbeats.

Exits with 1 if one has no row, fails, grows too fast, or delays those heartbeats.
"""

import argparse
import multiprocessing
import os
import re
import resource
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from multiprocessing.sharedctypes import Synchronized
from pathlib import Path

from bench.growth.operations import OPERATIONS, Command, Request, Route
from bench.growth.worlds import GROUP, TOKEN, WORLDS, World, call_all
from support.cpu import cpu_s
from support.host import CHECKOUT, MUSTER
from support.kafka_codes import NOT_COORDINATOR
from support.kafka_wire import Connection, errors_in
from support.wait import wait_for

MOST_GROWTH, MOST_DELAY_MS = 15, 50
# Smaller costs are mostly noise, so a ratio is taken against at least these.
LEAST_CPU_MS, LEAST_MB = 4, 4
ASSIGNORS = {"share": "pooled", "streams": "balanced"}


@dataclass
class Cost:
    cpu_ms: float = 0  # of the host and the command
    memory_mb: float = 0  # the command's peak, and the host's above its level before
    answer_bytes: int = 0
    delay_ms: float = 0
    failure: str = ""


def commands(*words: str) -> Iterator[str]:
    text = subprocess.check_output([MUSTER, *words, "--help"], text=True)
    below = re.findall(r"^  ([a-z][a-z-]*) ", text.partition("Subcommands:")[2].partition("\n\n")[0], re.MULTILINE)
    if not below:
        yield " ".join(words)
    for word in below:
        yield from commands(*words, word)


def without_rows() -> set[str]:
    described = re.findall(
        r"^  (/\S+):\n(?:    parameters.*\n)?    (\w+):",
        (CHECKOUT / "host/admin/api/openapi.yaml").read_text(),
        re.MULTILINE,
    )
    routes = {f"{method.upper()} {path}" for path, method in described}
    requests = {
        path.stem.removesuffix("Request") for path in CHECKOUT.glob("protocol/schemas/extensions/*Request.json")
    }
    assert routes
    requests.remove("Reload")  # Only the local socket takes it, and the command is nothing else.
    return {*commands(), *routes, *requests} - {operation.name for operation in OPERATIONS}


def stand_by(address: str, worst_s: Synchronized[float]) -> None:
    """Each connection may have another of the host's threads."""
    members = [
        (Connection(address), {"GroupId": f"bystander-{n}", "MemberId": "m", "SubscribedTopicNames": ["none"]})
        for n in range(4)
    ]
    for connection, member in members:
        join = member | {"RebalanceTimeoutMs": 60_000, "TopicPartitions": []}
        call = partial(connection.call, "ConsumerGroupHeartbeat", join, 1)
        member["MemberEpoch"] = wait_for("a join", call, until=lambda got: not got["ErrorCode"])["MemberEpoch"]
    while True:
        for connection, member in members:
            began = time.monotonic()
            response = connection.call("ConsumerGroupHeartbeat", member, 1)
            worst_s.value = max(worst_s.value, time.monotonic() - began)
            if response["ErrorCode"] == NOT_COORDINATOR:  # A move can cause that once.
                connection.call("FindCoordinator", {"CoordinatorKeys": [member["GroupId"]]}, 4)
                continue
            assert not response["ErrorCode"], response
            member["MemberEpoch"] = response["MemberEpoch"]
            time.sleep(0.005)


class Meter:
    def __init__(self, stack: ExitStack, world: World) -> None:
        self.world, self.host = world, world.host
        self.worst_s = multiprocessing.Value("d")
        self.bystander = multiprocessing.Process(target=stand_by, args=(self.host.bootstrap, self.worst_s))
        self.bystander.start()
        stack.callback(self.bystander.kill)
        wait_for("the bystander", lambda: self.worst_s.value)
        self._settled_cpu_s(patience_s=60)  # The work that follows the set-up is not the first operation's.

    def measure(self, operation: Command | Route | Request) -> Cost:
        """A route's dry run counts with the least CPU of three, since the host's surveys can fall into one."""
        is_repeatable = isinstance(operation, Route) and "dry_run" in operation.query
        costs = [self._measure_once(operation) for _ in range(3 if is_repeatable else 1)]
        worst = max(costs, key=lambda cost: (bool(cost.failure), cost.delay_ms))
        return replace(worst, cpu_ms=min(cost.cpu_ms for cost in costs))

    def _measure_once(self, operation: Command | Route | Request) -> Cost:
        cost = Cost()
        if isinstance(operation, Command) and operation.reaches == "stopped":
            self.bystander.kill()
            if self.host.process.poll() is None:
                self.host.stop()
            self._run_command(operation, cost)
            return cost
        with self._watching_host(cost), self._beating("move" in operation.name.replace("remove", "")):
            if isinstance(operation, Command):
                self._run_command(operation, cost)
            elif isinstance(operation, Route):
                self._run_route(operation, cost)
            else:
                self._run_request(operation, cost)
        return cost

    def _filled(self, text: str) -> str:
        half = self.world.topics[::2]
        return text.format(
            work=self.world.work,
            key=GROUP,
            assignor=ASSIGNORS.get(self.world.type, "lag-aware"),
            half=" ".join(f"--topic {topic}" for topic in half),
            half_listed="%20".join(half),
        )

    def _host_mb(self, field: str) -> float:
        return int(Path(f"/proc/{self.host.process.pid}/status").read_text().partition(field)[2].split()[0]) / 1024

    def _host_cpu_s(self) -> float:
        """Without RocksDB's flushes, which are the cost of earlier writes."""
        flushing_ns = sum(int((thread / "schedstat").read_text().split()[0]) for thread in self._store_threads())
        return cpu_s(self.host.process.pid) - flushing_ns / 1e9

    def _store_threads(self) -> Iterator[Path]:
        for thread in Path(f"/proc/{self.host.process.pid}/task").iterdir():
            with suppress(OSError):  # Other threads may end meanwhile.
                if (thread / "comm").read_text().startswith("rocksdb:"):
                    yield thread

    def _settled_cpu_s(self, patience_s: int = 2) -> float:
        """The host goes on working after a response. The bystander keeps it a little busy."""
        for _ in range(20 * patience_s):
            before_s = self._host_cpu_s()
            time.sleep(0.05)
            if self._host_cpu_s() - before_s < 0.003:
                break
        return before_s

    @contextmanager
    def _watching_host(self, cost: Cost) -> Iterator[None]:
        self._settled_cpu_s()
        Path(f"/proc/{self.host.process.pid}/clear_refs").write_text("5")
        before_s, before_mb, self.worst_s.value = self._host_cpu_s(), self._host_mb("VmRSS:"), 0
        yield
        cost.cpu_ms += 1000 * (self._settled_cpu_s() - before_s)
        cost.memory_mb += self._host_mb("VmHWM:") - before_mb
        cost.delay_ms = 1000 * self.worst_s.value
        assert self.bystander.is_alive(), "the bystander has failed"

    @contextmanager
    def _beating(self, is_needed: bool) -> Iterator[None]:
        """A move waits for each member's heartbeat."""
        ended = threading.Event()

        def beat() -> None:
            while is_needed and not ended.wait(1):
                self.world.beat()

        (thread := threading.Thread(target=beat)).start()
        yield
        ended.set()
        thread.join()

    def _run_command(self, command: Command, cost: Cost) -> None:
        if command.name == "serve":
            self.host.start().await_ready()
            cost.cpu_ms, cost.memory_mb = 1000 * self._settled_cpu_s(), self._host_mb("VmHWM:")
            return
        settings = self.host.words[2:]
        reach = {"server": ["--server", self.host.bootstrap], "nothing": []}.get(command.reaches, settings)
        output, errors = self.world.work / command.output, self.world.work / "errors"
        words = [*command.name.split(), *self._filled(command.arguments).split(), *reach]
        # A child of this large process would start with its peak of memory.
        timed = ["/usr/bin/time", f"--output={self.world.work}/peak", "--format=%M", str(MUSTER), *words]
        with output.open("wb") as out, errors.open("wb") as err:
            process = subprocess.Popen(timed, stdout=out, stderr=err, cwd=self.world.work, process_group=0)
        if command.interrupted_s:
            time.sleep(command.interrupted_s)
            os.killpg(process.pid, signal.SIGINT)
        _, process.returncode, usage = os.wait4(process.pid, 0)
        cost.cpu_ms += 1000 * (usage.ru_utime + usage.ru_stime)
        cost.memory_mb += int((self.world.work / "peak").read_text().split()[-1]) / 1024
        cost.answer_bytes = output.stat().st_size
        if process.returncode != 0 and not (command.refusal and command.refusal in errors.read_text()):
            cost.failure = (errors.read_text() or output.read_text())[:200]

    def _run_route(self, route: Route, cost: Cost) -> None:
        method, target = self._filled(f"{route.name}?{route.query}").removesuffix("?").split()
        response = self.host.http(method, target, {"Authorization": f"Bearer {TOKEN}"}, seconds=600)
        cost.answer_bytes = len(response.body)
        if response.status != route.status:
            cost.failure = f"{response.status} {response.text[:200]}"

    def _run_request(self, request: Request, cost: Cost) -> None:
        (response,) = call_all(self.world.connection, request.name, [request.body(self.world)], request.version)
        cost.answer_bytes = len(repr(response))
        if errors := errors_in(response):
            cost.failure = f"error codes {errors}"


def measure_world(name: str, scale: int, given: argparse.Namespace) -> list[tuple[str, Cost]]:
    with tempfile.TemporaryDirectory(prefix="muster-growth-") as work, ExitStack() as stack:
        meter = Meter(stack, World(stack, Path(work), name, scale, given.topics))
        chosen = (one for one in OPERATIONS if name in one.worlds and re.search(given.only, one.name))
        return [(one.name, meter.measure(one)) for one in chosen]


def report(name: str, small: Cost, large: Cost) -> bool:
    """Prints the row, and returns whether it meets the targets."""
    cpu, memory = large.cpu_ms / max(small.cpu_ms, LEAST_CPU_MS), large.memory_mb / max(small.memory_mb, LEAST_MB)
    most = MOST_GROWTH * max(large.answer_bytes / max(small.answer_bytes, 1) / 10, 1)
    checks = {"CPU": cpu > most, "memory": memory > most, "bystander": large.delay_ms >= MOST_DELAY_MS}
    missed = [*(what for what, fails in checks.items() if fails), *filter(None, [large.failure or small.failure])]
    cells = f"{small.cpu_ms:8.0f}{large.cpu_ms:8.0f}{cpu:7.1f}{small.memory_mb:7.0f}{large.memory_mb:7.0f}{memory:7.1f}{large.delay_ms:11.0f}"
    print(f"{name:44}{cells}" + (f"  FAIL {', '.join(missed)!r}" if missed else ""), flush=True)
    return not missed


def main() -> int:
    parser = argparse.ArgumentParser(prog="growth.sh", description=__doc__)
    parser.add_argument("worlds", nargs="*", choices=WORLDS, help="default: all")
    parser.add_argument("--topics", type=int, default=10, help="that a large group reads (default: %(default)s)")
    parser.add_argument("--only", default="", metavar="PATTERN", help="of the operations' names")
    given = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    results = [not (missing := without_rows())]
    if missing:
        print(f"FAIL these have no row in operations.py: {', '.join(sorted(missing))}")
    for name in given.worlds or WORLDS:
        small, large = (measure_world(name, scale, given) for scale in (1, 10))
        print(f"\n{name:44}{'CPU in ms':>16}{'ratio':>7}{'memory in MB':>14}{'ratio':>7}{'bystander':>11}")
        results += [report(operation, one, other) for (operation, one), (_, other) in zip(small, large, strict=True)]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
