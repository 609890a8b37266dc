"""Causes the events on one running server and measures them."""

import json
import os
import random
import subprocess
import threading
import time
import uuid
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from confluent_kafka import ConsumerGroupType  # type: ignore[import-not-found]
from confluent_kafka.admin import (  # type: ignore[import-not-found]
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewTopic,
)
from kafka import KafkaProducer  # type: ignore[import-untyped]

from bench.handover.members import Group, MemberProcess, program
from bench.handover.plan import RESTARTS, Case
from support.cpu import cpu_s
from support.wait import TIMEOUT_S

MEMBERS, PARTITIONS = 3, 12  # A join adds a fourth member, and a leave removes the oldest.
KILL_MEMBERS, KILL_PARTITIONS = 3, 3
ROLLING_PROCESSES, ROLLING_MEMBERS, ROLLING_AWAY_S = 5, 200, 2
# An event falls at a random point of the longest heartbeat interval.
LONGEST_INTERVAL_S = 5
# A new owner would skip the waiting records if its predecessor had made no automatic commit yet.
FIRST_COMMIT_S = 6
# On a crowded host, a group keeps the short interval for this long after a change.
CHANGED_FOR_S = 60


@dataclass
class Result:
    """What one server showed."""

    samples: dict[Case, list[float]] = field(default_factory=dict)
    cpu: dict[str, dict[str, tuple[float, float]]] = field(
        default_factory=dict
    )  # Phase, process: CPU and wall seconds.
    idle_rates: list[int] = field(default_factory=list)  # Heartbeats a second, over 5 s each.
    overlaps: list[str] = field(default_factory=list)
    warnings: dict[str, Counter[str]] = field(default_factory=dict)  # By client.
    failures: list[str] = field(default_factory=list)


def machine_cpu_s() -> float:
    user, nice, system, _idle, _iowait, irq, softirq = Path("/proc/stat").read_text().split()[1:8]
    return sum(map(int, [user, nice, system, irq, softirq])) / os.sysconf("SC_CLK_TCK")


Job = tuple[str, Callable[[], object]]  # The name is for the report of a failure.


class Run:
    """`pids` names the server's processes."""

    def __init__(self, bootstrap: str, pids: Mapping[str, int], folder: Path, rounds: int) -> None:
        self.bootstrap, self.pids, self.folder, self.rounds = bootstrap, pids, folder, rounds
        self.admin = AdminClient({"bootstrap.servers": bootstrap})
        self.result = Result()

    def measure(self, cases: Sequence[Case]) -> Result:
        if small := [case for case in cases if case.event not in RESTARTS]:
            self.together([("small groups", partial(self.small_groups, small))])
        for case in cases:
            if case.event in RESTARTS:
                self.together([(" ".join(case), partial(self.rolling, case))])
        return self.result

    def together(self, jobs: Sequence[Job]) -> set[str]:
        """Runs the jobs in parallel. Records their failures, and returns the names of those that failed."""
        failed = set()
        with ThreadPoolExecutor(max(len(jobs), 1)) as pool:
            for name, future in [(name, pool.submit(job)) for name, job in jobs]:
                if failure := future.exception():
                    self.result.failures.append(f"{name}: {type(failure).__name__}: {failure}")
                    failed.add(name)
        return failed

    def new_topic(self, partitions: int) -> str:
        name = f"handover-{uuid.uuid4().hex[:12]}"
        self.admin.create_topics([NewTopic(name, partitions)])[name].result(TIMEOUT_S)
        return name

    @contextmanager
    def busy_topic(self, partitions: int, pause_s: float) -> Iterator[str]:
        """Yields a new topic, each of whose partitions gets a record every `pause_s`."""
        topic, done = self.new_topic(partitions), threading.Event()
        # Unlike librdkafka, this client writes to all partitions in one request, which wakes each member only once.
        producer = KafkaProducer(bootstrap_servers=self.bootstrap, linger_ms=50, enable_idempotence=False)

        def produce() -> None:
            while not done.wait(pause_s - time.monotonic() % pause_s):
                sent = [producer.send(topic, b"x", partition=partition) for partition in range(partitions)]
                producer.flush(TIMEOUT_S)
                for record in sent:
                    record.get(TIMEOUT_S)
            producer.close()

        with ThreadPoolExecutor(1) as pool:
            producing = pool.submit(produce)
            try:
                yield topic
            finally:
                done.set()
                producing.result()

    @contextmanager
    def process(self, client: str) -> Iterator[MemberProcess]:
        log = self.folder / f"{client}-{uuid.uuid4().hex[:8]}.members"
        process = MemberProcess(program(client, self.folder), self.bootstrap, log)
        try:
            yield process
        finally:
            process.kill()
            self.result.warnings.setdefault(client, Counter()).update(process.warnings())

    @contextmanager
    def group(self, protocol: str, client: str, topic: str, partitions: int) -> Iterator[Group]:
        name = f"{protocol}-{client}-{uuid.uuid4().hex[:12]}"
        group = Group(name, "classic" if protocol == "server-side" else protocol, topic, partitions)
        if protocol == "server-side":
            entry = ConfigEntry("consumer.assignor.name", "uniform", incremental_operation=AlterConfigOpType.SET)
            resource = ConfigResource("group", name, incremental_configs=[entry])
            self.admin.incremental_alter_configs([resource])[resource].result(TIMEOUT_S)
        try:
            yield group
        finally:
            if seconds := [overlap.seconds for overlap in group.ownership().overlaps if protocol != "share"]:
                self.result.overlaps.append(
                    f"{protocol} {client}, {partitions} partitions: {len(seconds)} times, "
                    f"{sum(seconds):.3f} s in all, {max(seconds):.3f} s at most"
                )

    @contextmanager
    def cpu_of(self, phase: str) -> Iterator[None]:
        def used() -> dict[str, float]:
            return {name: cpu_s(pid) for name, pid in self.pids.items()} | {"whole machine": machine_cpu_s()}

        began, before = time.monotonic(), used()
        yield
        self.result.cpu[phase] = {
            name: (seconds - before[name], time.monotonic() - began) for name, seconds in used().items()
        }

    @contextmanager
    def crowd(self) -> Iterator[None]:
        """Adds idle members in groups of 100, and waits until the groups that were there before count as idle too."""
        began = time.monotonic()
        command = [
            f"{os.environ['MUSTER_BUILD']}/bin/failover_load",
            "--idle",
            str(int(os.environ.get("BENCH_MEMBERS", "100000")) // 100),
            self.bootstrap.rpartition(":")[2],
        ]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as tool:
            assert tool.stdout
            try:
                # Its first line follows the joins, and three more outlast the delays that those have caused.
                for number, _ in enumerate(tool.stdout):
                    if number >= 3 and time.monotonic() > began + CHANGED_FOR_S:
                        break
                yield
                assert tool.poll() is None, "the idle members have failed"
            finally:
                tool.kill()
            self.result.idle_rates += [json.loads(line)["heartbeats_per_second"] for line in tool.stdout]

    def fill(self, group: Group, processes: Iterable[MemberProcess], *, reading: bool = True) -> None:
        """Starts a member in each of `processes`, at random times so that their heartbeats are not in step."""
        members = list(processes)
        began = time.monotonic()
        for process, offset in zip(members, sorted(random.uniform(0, LONGEST_INTERVAL_S) for _ in members)):
            time.sleep(max(0, began + offset - time.monotonic()))
            group.start(process)
        group.settle(reading=reading)
        if group.name.startswith("server-side"):
            described = self.admin.describe_consumer_groups([group.name])[group.name].result(TIMEOUT_S)
            assert described.type == ConsumerGroupType.CONSUMER, "the group kept its client-side assignor"

    def join_and_leave(self, group: Group, process: MemberProcess, join: Case) -> None:
        def timed(case: Case, action: Callable[[], object]) -> float:
            time.sleep(random.uniform(0, LONGEST_INTERVAL_S))
            before, event = group.settle(), time.time()
            action()
            self.result.samples.setdefault(case, []).append(group.settle().handover_seconds(before, event))
            return event

        for _ in range(self.rounds):
            joined = timed(join, partial(group.start, process))
            if group.protocol == "share":
                # Until its next heartbeat, an old member may still fetch from the newcomer's partitions.
                time.sleep(max(0, joined + LONGEST_INTERVAL_S - time.time()))
            timed(join._replace(event="leave"), partial(group.close, next(iter(group.members))))

    def kill(self, victim: MemberProcess, groups: Mapping[Group, Case]) -> None:
        """One process holds a member of each group, so that all rounds wait out their sessions together."""
        before = {group: group.settle() for group in groups}
        event = victim.kill()
        for group, case in groups.items():
            self.result.samples.setdefault(case, []).append(group.settle().handover_seconds(before[group], event))

    def small_groups(self, cases: Sequence[Case]) -> None:
        """Measures joins, leaves and kills. The groups run in parallel, since they mostly wait."""
        joins = list(dict.fromkeys(case._replace(event="join") for case in cases if case.event != "kill"))
        kills = [case for case in cases if case.event == "kill"]
        with ExitStack() as stack:
            enter = stack.enter_context
            homes = {client: enter(self.process(client)) for client in dict.fromkeys(case.client for case in cases)}
            victims = {client: enter(self.process(client)) for client in dict.fromkeys(case.client for case in kills)}
            # Records pile up while a killed member's partitions wait, so their topic can be slow.
            fast, slow = enter(self.busy_topic(PARTITIONS, 0.1)), enter(self.busy_topic(KILL_PARTITIONS, 1))
            joined = {enter(self.group(case.protocol, case.client, fast, PARTITIONS)): case for case in joins}
            killed = {
                enter(self.group(case.protocol, case.client, slow, KILL_PARTITIONS)): case
                for case in kills
                for _ in range(self.rounds)
            }
            places = {group: [homes[case.client]] * MEMBERS for group, case in joined.items()}
            places |= {
                group: [homes[case.client]] * (KILL_MEMBERS - 1) + [victims[case.client]]
                for group, case in killed.items()
            }
            failed = self.together([(group.name, partial(self.fill, group, place)) for group, place in places.items()])
            time.sleep(FIRST_COMMIT_S)

            jobs: list[Job] = [
                (group.name, partial(self.join_and_leave, group, homes[case.client], case))
                for group, case in joined.items()
                if group.name not in failed
            ]
            for client, victim in victims.items():
                groups = {
                    group: case for group, case in killed.items() if case.client == client and group.name not in failed
                }
                jobs.append((f"kill {client}", partial(self.kill, victim, groups)))
            with self.cpu_of(", ".join(dict.fromkeys(case.event for case in cases))):
                self.together(jobs)
            # Members that timed out later would be charged to the next measurement.
            self.together([(group.name, partial(group.close, *group.members)) for group in places])

    def rolling(self, case: Case) -> None:
        """Restarts the members of one process after the other. The topic is idle, since only ownership counts."""
        with ExitStack() as stack:
            processes = [stack.enter_context(self.process(case.client)) for _ in range(ROLLING_PROCESSES)]
            topic = self.new_topic(ROLLING_MEMBERS)
            group = stack.enter_context(self.group(case.protocol, case.client, topic, ROLLING_MEMBERS))
            self.fill(group, processes * (ROLLING_MEMBERS // ROLLING_PROCESSES), reading=False)
            if case.event == "crowded":
                stack.enter_context(self.crowd())
            began = time.time()
            with self.cpu_of(" ".join(case)):
                for process in processes:
                    members = [member for member, home in group.members.items() if home is process]
                    group.close(*members)
                    time.sleep(ROLLING_AWAY_S)
                    for _ in members:
                        group.start(process)
                    state = group.settle(reading=False)
            self.result.samples[case] = [state.unowned_seconds(began)]
            group.close(*group.members)
