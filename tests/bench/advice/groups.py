"""Runs planned groups with real consumers, whose work is a sleep, and notes how long their records wait."""

import os
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from random import Random

from bench.advice.plans import WARM_UP_S, Plan
from bench.workloads.results import Json
from confluent_kafka import Consumer, admin  # type: ignore[import-not-found]
from support.host import CHECKOUT
from support.wait import TIMEOUT_S, wait_for


class Java:
    """The process of Clients.java."""

    def __init__(self, work: Path) -> None:
        peer, bench = CHECKOUT / "tests/peers/kafka/kafka.sh", CHECKOUT / "tests/bench"
        path = f"{subprocess.check_output([peer, 'libs'], text=True).strip()}/*:{work}"
        sources = ["-sourcepath", str(bench / "waits"), str(bench / "advice/Clients.java")]
        subprocess.run(["javac", "-proc:none", "-cp", path, "-d", work, *sources], check=True)
        command = [
            str(peer),
            "java",
            "-Xmx512m",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
            "-cp",
            path,
            "Clients",
        ]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def tell(self, *words: object, settings: Json | None = None) -> None:
        """Any thread may call it, because a short write to a pipe is atomic."""
        assert self.process.stdin
        pairs = (f"{name}={value}" for name, value in (settings or {}).items())
        os.write(self.process.stdin.fileno(), f"{' '.join([*map(str, words), *pairs])}\n".encode())


class Group:
    """A group's traffic, and how far its members have come."""

    def __init__(self, plan: Plan, seed: int, java: Java) -> None:
        self.plan, self._java, self._random = plan, java, Random(f"{plan.name}/{seed}")
        self.is_hung = False
        self.delivered = threading.Semaphore(0)
        # For each second, the age of the oldest record that no member has processed.
        self.waits_s: list[int] = []
        # By partition, the second in which each record was made, and the number of processed records.
        self._made_s: list[list[int]] = [[] for _ in plan.rates]
        self._positions = [0] * len(plan.rates)

    def processed(self, partition: int, serial: int) -> None:
        self._positions[partition] = max(self._positions[partition], serial)

    def tick(self, second: int) -> None:
        plan = self.plan
        waiting = [made_s[at] for made_s, at in zip(self._made_s, self._positions, strict=True) if at < len(made_s)]
        self.waits_s.append(second - min(waiting, default=second))
        if second == plan.hung_from_s:
            self.is_hung = True
            for member in plan.hung:
                self._java.tell("hang", plan.name, member)
        if plan.quiet_from_s is not None and second > plan.quiet_from_s:
            return
        worth_s = 0.5 + plan.burst_s / 2 * (second % plan.burst_s == 0) if plan.burst_s else 1
        if second == 0:
            worth_s += plan.import_s
            for age_s in range(plan.outage_s, 0, -1):
                self._send(second, age_s, 1)
        self._send(second, 0, worth_s)
        commits = plan.transaction_s and second % plan.transaction_s == 0
        self._java.tell("commit" if commits else "flush", plan.name)
        assert self.delivered.acquire(timeout=TIMEOUT_S), f"the producer of {plan.name} hangs"

    def _send(self, second: int, age_s: int, worth_s: float) -> None:
        """Sends about as many records as the rates give in `worth_s`. The counts are close to a Poisson distribution."""
        counts = [self._random.binomialvariate(100_000, rate * worth_s / 100_000) for rate in self.plan.rates]
        for made_s, count in zip(self._made_s, counts, strict=True):
            made_s += [second - age_s] * count
        self._java.tell("send", self.plan.name, age_s, *counts)


class Groups:
    """The members connect to `gateway`, and all else to `kafka`. The traffic begins once Kafka has formed all groups."""

    def __init__(self, cleanup: ExitStack, work: Path, plans: list[Plan], seed: int, kafka: str, gateway: str) -> None:
        client = admin.AdminClient({"bootstrap.servers": kafka})
        topics = [admin.NewTopic(plan.name, len(plan.rates)) for plan in plans]
        for created in client.create_topics(topics).values():
            created.result(TIMEOUT_S)

        self.most_late_s = 0.0
        self._stopping = threading.Event()
        self._threads = cleanup.enter_context(ThreadPoolExecutor(200))
        self._tasks: list[Future[None]] = []
        cleanup.callback(self._stopping.set)
        self._java = Java(work)
        cleanup.callback(self._java.process.kill)
        self.by_name = {plan.name: Group(plan, seed, self._java) for plan in plans}
        self._spawn(self._read_java)
        for name, group in self.by_name.items():
            transactional = {"transactional.id": name} if group.plan.transaction_s else {}
            self._java.tell("producer", name, settings={"bootstrap.servers": kafka, "linger.ms": 500} | transactional)
            for member in group.plan.speeds:
                self._join(group, member, gateway)
                time.sleep(0.1)  # Otherwise the members' commits would be in step.
        wait_for(
            "the groups to form", lambda: self._unformed(client), 4 * TIMEOUT_S, until=lambda names: not names, pause=2
        )
        self._start = time.monotonic()
        for index, group in enumerate(self.by_name.values()):
            self._spawn(self._drive, group, index / len(plans))

    def now_s(self) -> int:
        return int(time.monotonic() - self._start)

    def run_until(self, second: int) -> None:
        """Raises the failure of a member or a producer, if there was one."""
        time.sleep(max(0, self._start + second - time.monotonic()))
        for task in self._tasks:
            if task.done():
                raise RuntimeError("a member or a producer has ended") from task.exception()

    def _spawn(self, function: Callable[..., None], *arguments: object) -> None:
        self._tasks.append(self._threads.submit(function, *arguments))

    def _read_java(self) -> None:
        for line in self._java.process.stdout or ():
            name, *numbers = line.split()
            if numbers:
                self.by_name[name].processed(*map(int, numbers))
            else:
                self.by_name[name].delivered.release()

    def _join(self, group: Group, member: str, gateway: str) -> None:
        plan = group.plan
        settings = {
            "bootstrap.servers": gateway,
            "group.id": plan.name,
            "group.protocol": plan.protocol,
            "client.id": member,
            "auto.offset.reset": "earliest",
        }
        settings |= (
            {"auto.commit.interval.ms": str(1000 * plan.commit_s)} if plan.commit_s else {"enable.auto.commit": "false"}
        )
        if plan.client == "java":
            self._java.tell("join", plan.name, member, plan.speeds[member], settings=settings)
        else:
            self._spawn(self._consume, group, member, settings | {"log_level": "2"})

    def _consume(self, group: Group, member: str, settings: Json) -> None:
        overslept_s = 0.0  # It shortens the next sleeps, so a busy machine slows no member down.
        with closing(Consumer(settings)) as consumer:
            consumer.subscribe([group.plan.name])
            while not self._stopping.is_set():
                if (record := consumer.poll(1)) is None or record.error():
                    continue
                if group.is_hung and member in group.plan.hung:
                    self._stopping.wait()
                due = time.monotonic() + 1 / group.plan.speeds[member] - overslept_s
                time.sleep(max(0, due - time.monotonic()))
                overslept_s = time.monotonic() - due
                group.processed(record.partition(), int.from_bytes(record.value()))

    def _unformed(self, client: admin.AdminClient) -> list[str]:
        def is_even(plan: Plan, described: Future[admin.ConsumerGroupDescription]) -> bool:
            members = [] if described.exception(TIMEOUT_S) else described.result().members
            owned = {member.client_id: len(member.assignment.topic_partitions) for member in members}
            return owned == dict.fromkeys(plan.speeds, len(plan.rates) // len(plan.speeds))

        described = client.describe_consumer_groups(list(self.by_name))
        return [name for name, group in self.by_name.items() if not is_even(group.plan, described[name])]

    def _drive(self, group: Group, phase_s: float) -> None:
        second = 0
        while not self._stopping.wait((due := self._start + phase_s + second) - time.monotonic()):
            if second >= WARM_UP_S:  # The JVMs are slow at first.
                self.most_late_s = max(self.most_late_s, time.monotonic() - due)
            group.tick(second)
            second += 1
