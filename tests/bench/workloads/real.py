"""Runs workloads with real clients on one embedded host, all groups at once."""

import resource
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from bench.workloads.group import TICK_MS, Group
from bench.workloads.results import Json, Table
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
    configure(client, {group.id: group.workload.get("options", {}) | own for group, own in chosen.items()})
    await_owned(groups, (len(group.traffic.rates) for group in groups))


def drive(groups: Mapping[Traffic, list[Group]], producer: Producer, seconds: int) -> float:
    """Returns how late the latest tick has begun, in seconds."""
    events: dict[tuple[Traffic, int], list[Json]] = defaultdict(list)
    for traffic in groups:
        for event in traffic.workload.get("events", ()):
            events[traffic, event["at_ms"] + -event["at_ms"] % TICK_MS].append(event)
    start, most_late_s = time.monotonic(), 0.0
    for now_ms in range(0, seconds * 1000, TICK_MS):
        time.sleep(max(0, start + now_ms / 1000 - time.monotonic()))
        most_late_s = max(most_late_s, time.monotonic() - start - now_ms / 1000)
        for traffic, readers in groups.items():
            for event in events.get((traffic, now_ms), ()):
                traffic.apply(event)
                for group in readers:
                    group.apply(event)
            for group in readers:
                group.tick(now_ms)
                if now_ms % 1000:
                    group.measure(now_ms / 1000)
            if now_ms % 1000 == 0:
                traffic.produce(now_ms // 1000)
        producer.poll(0)
    return most_late_s


def run(table: Table, workloads: Mapping[str, Json], seed: int, seconds: int) -> Conditions:
    """Fills in the real results of these workloads."""
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    arguments = ["--plugin", Path(__file__).with_name("planned.py")]
    with (
        tempfile.TemporaryDirectory() as work,
        Host(Path(work), arguments=arguments).start() as host,
        ThreadPoolExecutor(32) as closer,
    ):
        host.await_ready()
        settings = {"bootstrap.servers": host.bootstrap, "log_level": 2}
        client, producer = admin.AdminClient(settings), Producer(settings | {"linger.ms": 30})
        traffics = [Traffic(workload, seed, settings, producer) for workload in workloads.values()]
        topics = [
            admin.NewTopic(t.names[name], topic["partitions"]) for t in traffics for name, topic in t.topics.items()
        ]
        for created in client.create_topics(topics).values():
            created.result(TIMEOUT_S)
        readers = {t: [Group(t, policy, settings, closer) for policy in table[t.workload["id"]]] for t in traffics}
        groups = [group for some in readers.values() for group in some]
        try:
            form(client, groups)
            driver_s, host_s = time.process_time(), cpu_s(host.process.pid)
            most_late_s = drive(readers, producer, seconds)
            driver_s, host_s = time.process_time() - driver_s, cpu_s(host.process.pid) - host_s
            for group in groups:
                table[group.workload["id"]][group.policy].real = group.result()
            return Conditions(most_late_s, driver_s / seconds, host_s / seconds, host.log().count("fallback assignor"))
        finally:
            for group in groups:
                for name in list(group.members):
                    group.leave(name)
            producer.flush(TIMEOUT_S)
            for closing in (closing for group in groups for closing in group.closings):
                closing.result()
