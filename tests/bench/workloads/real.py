"""Runs workloads with real clients on one embedded host, all groups at once."""

import os
import resource
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

from bench.workloads.clients import Clients
from bench.workloads.group import TICK_MS, Group
from bench.workloads.results import HEARTBEAT_OPTION, Json, Policy
from bench.workloads.traffic import Traffic
from confluent_kafka import Producer, admin  # type: ignore[import-not-found]
from support.cpu import cpu_s
from support.host import Host
from support.wait import TIMEOUT_S, wait_for

HEARTBEAT_S = 5


@dataclass
class Conditions:
    most_late_s: float
    driver_cores: float
    host_cores: float
    fallbacks: int  # runs in which the host used another assignor


def configure(client: admin.AdminClient, configs: Mapping[str, Json]) -> None:
    """Sets configs, by group. The client takes one group in a request."""
    operation = admin.AlterConfigOpType.SET
    for group, values in configs.items():
        entries = [
            admin.ConfigEntry(name, str(value), incremental_operation=operation) for name, value in values.items()
        ]
        for done in client.incremental_alter_configs(
            [admin.ConfigResource("group", group, incremental_configs=entries)]
        ).values():
            done.result(TIMEOUT_S)


def group_configs(workload: Json) -> Json:
    """Leaves out the heartbeat interval, which only tells the simulation what the client gets by default."""
    return {name: value for name, value in workload.get("options", {}).items() if name != HEARTBEAT_OPTION}


def first_owners(group: Group) -> list[str]:
    return [
        f"{group.traffic.names[topic]}:{number}={member['id']}"
        for member in group.workload["members"]
        for topic, numbers in member.get("assigned", {}).items()
        for number in numbers
    ]


def await_owned(groups: list[Group], counts: Iterable[int]) -> None:
    wanted = dict(zip(groups, counts, strict=True))

    def unformed() -> list[str]:
        for member in (member for group in groups for member in group.members.values()):
            with member.lock:
                member.poll()
        return [g.id for g in groups if sum(len(m.owned) for m in g.members.values()) != wanted[g]]

    wait_for("the groups to form", unformed, 2 * TIMEOUT_S, until=lambda names: not names, pause=TICK_MS / 1000)


def form(client: admin.AdminClient, groups: list[Group]) -> None:
    """Gives each group its workload's first assignment, and then its own assignor."""
    configure(
        client,
        {g.id: {"consumer.assignor.name": "planned", "planned.owners": " ".join(first_owners(g))} for g in groups},
    )
    most = max(len(group.workload["members"]) for group in groups)
    for index in range(most):
        for group in groups:
            for member in group.workload["members"][index : index + 1]:
                group.join(member)
        time.sleep(HEARTBEAT_S / most)  # Otherwise the members' heartbeats would be in step.
    await_owned(groups, (len(first_owners(group)) for group in groups))
    chosen = {
        g: {"consumer.assignor.name": g.policy.assignor(g.workload)} | g.policy.configs(g.workload) for g in groups
    }
    configure(client, {group.id: group_configs(group.workload) | own for group, own in chosen.items()})
    await_owned(groups, (len(group.traffic.rates) for group in groups))


class Run:
    """The groups of some workloads on one host."""

    def __init__(self, host: Host, readers: Mapping[Traffic, list[Group]], producer: Producer) -> None:
        self.host, self._readers, self._producer = host, readers, producer
        self.groups = {(g.workload["id"], g.policy): g for groups in readers.values() for g in groups}
        self._events: dict[tuple[Traffic, int], list[Json]] = defaultdict(list)
        for traffic in readers:
            for event in traffic.workload.get("events", ()):
                self._events[traffic, event["at_ms"] + -event["at_ms"] % TICK_MS].append(event)
        self._start_s, self._driver_s, self._host_s = time.monotonic(), time.process_time(), cpu_s(host.process.pid)
        self.now_ms = 0
        self._most_late_s = 0.0

    def play_until(self, second: int) -> None:
        while self.now_ms < second * 1000:
            due_s = self._start_s + self.now_ms / 1000
            time.sleep(max(0, due_s - time.monotonic()))
            self._most_late_s = max(self._most_late_s, time.monotonic() - due_s)
            self._tick(self.now_ms)
            self.now_ms += TICK_MS

    def conditions(self) -> Conditions:
        seconds = self.now_ms / 1000
        driver_s, host_s = time.process_time() - self._driver_s, cpu_s(self.host.process.pid) - self._host_s
        fallbacks = self.host.log().count("fallback assignor")
        return Conditions(self._most_late_s, driver_s / seconds, host_s / seconds, fallbacks)

    def _tick(self, now_ms: int) -> None:
        for traffic, readers in self._readers.items():
            for event in self._events.get((traffic, now_ms), ()):
                traffic.apply(event)
                for group in readers:
                    group.apply(event)
            for group in readers:
                group.tick(now_ms)
                if now_ms % 1000:
                    group.measure(now_ms / 1000)
            if now_ms % 1000 == 0:
                traffic.produce(now_ms // 1000)
        self._producer.poll(0)


def host_settings(index: int) -> Json:
    """The hosts of one benchmark take two ports each from BENCH_PORT on, or else any free ones."""
    if "BENCH_PORT" not in os.environ:
        return {}
    port = int(os.environ["BENCH_PORT"]) + 2 * index
    return {"listener.bind": f"127.0.0.1:{port}", "admin.bind": f"127.0.0.1:{port + 1}"}


@contextmanager
def started(
    wanted: Iterable[tuple[Json, Iterable[Policy]]], seed: int, plugins: Iterable[Path] = (), host_index: int = 0
) -> Iterator[Run]:
    """Starts a host, and forms a group for each policy of each workload."""
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    arguments = [word for path in (Path(__file__).with_name("planned.py"), *plugins) for word in ("--plugin", path)]
    with (
        tempfile.TemporaryDirectory() as work,
        Host(Path(work), host_settings(host_index), arguments).start() as host,
        # Each member may need a thread for its close, and one for its revocation.
        ThreadPoolExecutor(2000) as threads,
        closing(Clients(host.bootstrap, threads)) as clients,
    ):
        host.await_ready()
        settings = {"bootstrap.servers": host.bootstrap, "log_level": 2}
        client, producer = admin.AdminClient(settings), Producer(settings | {"linger.ms": 30})
        policies = {Traffic(workload, seed, settings, producer): some for workload, some in wanted}
        topics = [
            admin.NewTopic(t.names[name], topic["partitions"]) for t in policies for name, topic in t.topics.items()
        ]
        for created in client.create_topics(topics).values():
            created.result(TIMEOUT_S)
        readers = {t: [Group(t, policy, clients) for policy in some] for t, some in policies.items()}
        groups = [group for some in readers.values() for group in some]
        try:
            form(client, groups)
            yield Run(host, readers, producer)
        finally:
            for group in groups:
                for name in list(group.members):
                    group.leave(name)
            producer.flush(TIMEOUT_S)
            for closed in (closed for group in groups for closed in group.closings):
                closed.result()
