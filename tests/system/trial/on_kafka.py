"""Seeds that run on plain Kafka, as the evidence for allowances.py. Each script fails unless Kafka needs its allowance."""

import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial

from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial import checker, late_links, leaders
from system.trial.actions import slowed, stall
from system.trial.group import PATIENCE_S, Group
from system.trial.workloads import LOCK_MS, POLL_MS, SESSION_MS, Workload

ATTEMPTS = 20  # Some of the faults are races. "stale start" shows in about two attempts of five.
Script = Callable[[Group], None]


@contextmanager
def unreachable(group: Group) -> Iterator[None]:
    """To its members, this is a cluster whose brokers have all been killed."""
    group.record("outage", total=True)
    for path in (paths := group.paths()):
        path.is_down = True
    group.disconnect(*group.pods.values())
    yield
    for path in paths:
        path.is_down = False
    group.record("recovered")


def is_unreachable_for(seconds: float, group: Group) -> None:
    time.sleep(2)
    with unreachable(group):
        time.sleep(seconds)


def scales_without_a_server(group: Group) -> None:
    group.run(pod := group.new_pod())
    is_unreachable_for(6, group)
    group.settle()
    group.stop(pod)


def disconnects_in_a_join(group: Group) -> None:
    group.run(pod := group.new_pod())
    stall(group, 5, only_coordinator=True)
    time.sleep(4)
    group.disconnect(*group.pods.values())
    group.settle()
    group.stop(pod)


def is_unreachable_on_a_late_link(group: Group) -> None:
    with slowed(group, late_s=2):
        is_unreachable_for(6, group)
        time.sleep(SESSION_MS / 1000)


def disconnects_in_a_rebalance(group: Group) -> None:
    slow, joining = sorted(group.pods.values())
    group.record("suspect", member=slow)
    group.tell("hang", slow)
    time.sleep(2)
    group.run(pod := group.new_pod())
    time.sleep(6)
    group.disconnect(joining)
    time.sleep(2)
    group.tell("wake", slow)
    group.settle()
    group.stop(pod)


def brokers_restart(group: Group) -> None:
    group.announce("restart the brokers")
    group.servers.restart_brokers()


def brokers_restart_on_a_late_link(group: Group) -> None:
    with slowed(group, late_s=1.8):
        brokers_restart(group)


def hangs(group: Group) -> None:
    member = min(group.pods.values())
    group.record("suspect", member=member)
    group.tell("hang", member)
    time.sleep(POLL_MS / 1000 + 8)
    group.tell("wake", member)


def crashes(group: Group) -> None:
    group.crash(group.pods[pod := min(group.pods)])
    group.run(pod)


def crashes_before_brokers_restart(group: Group) -> None:
    def crash() -> None:
        group.settle()
        crashes(group)
        time.sleep(6)

    group.servers.restart_brokers(crash)


def scales_on_a_late_link(group: Group) -> None:
    pods = [group.new_pod() for _ in range(3)]
    with slowed(group, late_s=1):
        for pod in pods:
            group.run(pod)
            time.sleep(2.3)
        group.stop(*pods, gap_s=2.3)


def takes_over_on_a_late_link(group: Group) -> None:
    with slowed(group, late_s=3):
        group.stop(pod := min(group.pods))
        is_unreachable_for(4, group)
        group.run(pod)
        time.sleep(2 * POLL_MS / 1000)


def closes_in_a_rebalance(group: Group) -> None:
    """A member that is slow to rejoin keeps the rebalance open."""
    slow, closing = sorted(group.pods)
    group.tell("hang", group.pods[slow])
    time.sleep(1)
    group.run(group.new_pod())
    time.sleep(5)
    group.record("closing", member=group.pods[closing])
    group.tell("close", group.pods.pop(closing))
    group.tell("wake", group.pods[slow])
    group.settle()
    group.stop(max(group.pods))
    group.run(closing)


def await_event(group: Group, kind: str, member: str, api: str) -> None:
    began = time.monotonic()
    wait_for(
        f"a {api} {kind} of {member}",
        lambda: any(event["api"] == api for event in late_links.events_since(group, began, kind, member)),
        PATIENCE_S,
        pause=0.05,
    )


def closes_after_a_refused_sync(group: Group) -> None:
    """A third member joins while the SyncGroup of the first is in flight."""
    member = group.pods[pod := min(group.pods)]
    group.servers.link.paths[member].delay_s = 1
    for api in ("JoinGroup", "SyncGroup"):
        group.run(group.new_pod())
        await_event(group, "response", member, api)
    group.stop(pod, max(group.pods))


def grows_on_a_late_link(group: Group, at_its_join: Callable[[], object] = lambda: None) -> None:
    member = min(group.pods.values())
    group.announce("grow the topic")
    group.servers.link.paths[member].delay_s = 1
    group.muster("topic", "add-partitions", group.name, "--total", total := group.traffic.partitions + 1)
    await_event(group, "request", member, "JoinGroup")
    at_its_join()
    group.traffic.close()
    group.start_traffic(total)


def joins_when_its_topic_has_grown(group: Group) -> None:
    """A second member joins in the same rebalance, and hears of the result sooner."""
    pod = min(group.pods)
    grows_on_a_late_link(group, lambda: group.run(group.new_pod()))
    group.settle()
    group.stop(pod)


def revokes_on_a_late_link(group: Group) -> None:
    """The next rebalance begins just as the member is told to give partitions up."""
    member, pods = min(group.pods.values()), [group.new_pod() for _ in range(2)]
    with slowed(group, late_s=2):
        group.run(pods[0])
        await_event(group, "response", member, "SyncGroup")
        group.run(pods[1])
        time.sleep(2 * POLL_MS / 1000)
    group.stop(*pods)


def revokes_before_its_first_read(group: Group) -> None:
    """The member loses new partitions while it looks up where they start, and gets them back after another has committed."""
    member, began = min(group.pods.values()), time.monotonic()
    group.announce("grow the topic")
    path = group.servers.link.paths[member]
    path.list_offsets_s = 8
    group.muster("topic", "add-partitions", group.name, "--total", total := group.traffic.partitions + 16)
    group.traffic.close()
    group.start_traffic(total)
    wait_for("the new partitions", lambda: late_links.events_since(group, began, "assign", member), PATIENCE_S)
    time.sleep(2)
    path.list_offsets_s = 0
    group.run(pod := group.new_pod())
    group.settle()
    time.sleep(2)
    group.stop(pod)


def leaders_move_on_a_late_link(group: Group) -> None:
    with slowed(group, late_s=1):
        leaders.move(group, 3)


def scales_while_silenced(group: Group) -> None:
    for path in group.paths():
        path.silenced_at = time.monotonic()
    group.run(*(pods := [group.new_pod() for _ in range(4)]))
    group.settle()
    group.stop(*pods)


def closes_while_it_reconnects(group: Group) -> None:
    member = group.pods[pod := min(group.pods)]
    with unreachable(group):
        group.record("closing", member=member)
        group.tell("close", group.pods.pop(pod))
        time.sleep(2)
    wait_for(f"{member} to close", lambda: group.sees(lambda view: member in view.ended), PATIENCE_S, pause=0.3)
    if not group.sees(lambda view: view.has_left(member)):
        group.record("allowed", name="lost leave")
    group.run(pod)


def closes_while_it_joins(group: Group) -> None:
    group.run(pod := group.new_pod())
    stall(group, 4, only_coordinator=True)
    time.sleep(3)
    group.stop(pod)
    group.run(pod)
    group.settle()
    group.stop(pod)


def closes_at_its_first_assignment(group: Group) -> None:
    group.run(pod := group.new_pod())
    group.servers.link.paths[member := group.pods[pod]].late_s = 1
    await_event(group, "share_assignment", member, "ShareGroupHeartbeat")
    time.sleep(1.1)
    group.stop(pod)


def loses_connections(group: Group) -> None:
    group.record("slow", until=time.monotonic() + 4)
    for path in (paths := group.paths()):
        path.delay_s = 0.7
    time.sleep(4)
    group.disconnect(*group.pods.values())
    for path in paths:
        path.delay_s = 0


def renews_on_a_late_link(group: Group) -> None:
    """A renewal that takes longer than a poll makes the client fetch meanwhile. One is due every 40 s."""
    with slowed(group, late_s=0.7):
        time.sleep(40)


def renews_synchronously(group: Group) -> None:
    group.stop(*group.pods)
    group.workload = replace(group.workload, renews_synchronously=True)
    group.run(pod := group.new_pod())
    member = group.pods[pod]
    wait_for("a renewal", lambda: group.sees(lambda view: ("renewing", member) in view.latest), PATIENCE_S, pause=1)
    time.sleep(3 * LOCK_MS / 1000)
    if group.sees(lambda view: ("renewed", member) not in view.latest):
        group.record("allowed", name="commitSync with a renewal")
    group.crash(group.pods.pop(pod))
    group.workload = replace(group.workload, renews_synchronously=False)
    group.run(group.new_pod())


def show(name: str, fault: Script, group: Group) -> None:
    for _ in range(ATTEMPTS):
        fault(group)
        group.settle()
        allowed: Counter[str] = Counter()
        group.sees(lambda _: checker.check(group.workload, group.events, allowed))
        if allowed[name]:
            return
    raise Failure(f"Kafka has not needed the allowance '{name}'")


JAVA, SHARE = Workload("java", "consumer"), Workload("java", "share")
SHOWN: list[tuple[str, Workload, Script]] = [
    ("faulty member", JAVA, hangs),
    ("long outage", Workload("librdkafka", "eager"), partial(is_unreachable_for, SESSION_MS / 1000)),
    ("long outage", Workload("librdkafka", "eager"), is_unreachable_on_a_late_link),
    ("unreleased instance id", replace(JAVA, static=True), crashes),
    ("refused commit", Workload("librdkafka", "cooperative", commits="each-poll"), scales_on_a_late_link),
    ("commit in a rebalance", Workload("librdkafka", "cooperative"), closes_in_a_rebalance),
    ("close in a rebalance", Workload("java", "cooperative"), closes_in_a_rebalance),
    ("overtaken commit", Workload("librdkafka", "consumer", members=4, partitions=24), scales_while_silenced),
    ("lost leave", Workload("librdkafka", "eager", commits="never"), closes_while_it_reconnects),
    ("no server: franz-go", Workload("franz-go", "eager"), scales_without_a_server),
    ("no server: kafka-python", Workload("kafka-python", "eager"), scales_without_a_server),
    ("closed connections: sarama", Workload("sarama", "eager"), disconnects_in_a_join),
    ("closed connections: kafkajs", Workload("kafkajs", "eager"), disconnects_in_a_join),
    ("resumed reading", Workload("kafkajs", "eager"), disconnects_in_a_rebalance),
    ("blocked thread", Workload("java", "streams"), takes_over_on_a_late_link),
    ("lost acknowledgement", Workload("librdkafka", "share"), loses_connections),
    ("lock expires behind a renewal", replace(SHARE, partitions=1), renews_on_a_late_link),
    ("late copy behind a renewal", replace(SHARE, partitions=1), renews_on_a_late_link),
    ("two copies behind a renewal", replace(SHARE, members=1), renews_on_a_late_link),
    ("commitSync with a renewal", replace(SHARE, members=1), renews_synchronously),
    ("slow settling", JAVA, crashes),
    ("close in a join", Workload("librdkafka", "consumer", static=True), closes_while_it_joins),
    ("close without a server", Workload("franz-go", "eager"), closes_while_it_reconnects),
    ("late rejoin", late_links.SARAMA, late_links.misses_rebalances),
    ("close after a refused sync", Workload("java", "cooperative", members=1), closes_after_a_refused_sync),
    ("unannounced join", Workload("kafkajs", "eager", members=1), joins_when_its_topic_has_grown),
    ("moved leader", Workload("librdkafka", "share"), leaders_move_on_a_late_link),
    ("abandoned join", Workload("kafka-python", "eager", members=1), grows_on_a_late_link),
    (
        "failed late rejoin",
        Workload("sarama", "cooperative", members=1, commits="each-poll", heartbeat_ms=1000),
        revokes_on_a_late_link,
    ),
    (
        "lost static leave",
        Workload("librdkafka", "consumer", static=True, commits="never"),
        closes_while_it_reconnects,
    ),
    ("endless close", Workload("librdkafka", "share"), closes_at_its_first_assignment),
    ("stale start", Workload("librdkafka", "eager", members=1), revokes_before_its_first_read),
]
# Their faults would disturb other groups, so each has its own seed.
ALONE: list[tuple[str, Workload, Script]] = [
    ("dropped commit", Workload("kafkajs", "eager"), brokers_restart),
    ("long outage", Workload("librdkafka", "eager", members=3), brokers_restart_on_a_late_link),
    (
        "blocked commit",
        Workload("librdkafka", "cooperative", members=3, commits="each-poll", heartbeat_ms=1000),
        crashes_before_brokers_restart,
    ),
]
SEEDS: dict[int, list[tuple[Workload, Script]]] = {
    seed: [(workload, partial(show, name, fault)) for name, workload, fault in shown]
    for seed, shown in enumerate([SHOWN, *([one] for one in ALONE)], 9400)
}
