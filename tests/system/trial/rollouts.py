"""Seeds whose Streams applications change their topology by a script. They are judged like any other."""

import time
from collections.abc import Callable
from dataclasses import replace
from random import Random

from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial import adoption, late_links, leaders, restarts
from system.trial.group import PATIENCE_S, Group
from system.trial.steps import roll_to
from system.trial.workloads import Workload

Script = Callable[[Group], None]


def there_and_back(group: Group) -> None:
    for topology in ("retention", "renumbered", "first"):
        roll_to(group, topology, len(group.pods) == 1, group.settle)


def expect_no_rebalance(group: Group) -> None:
    before = group.described["epoch"]
    group.settle()
    if group.described["epoch"] != before:
        raise Failure(f"the group went from epoch {before} to {group.described['epoch']}")


def expect_refusal(group: Group, topology: str, reason: str) -> str:
    member = group.start(group.new_pod(), topology)
    group.record("misconfigured", member=member)
    wait_for(f"{member} to fail", lambda: group.sees(lambda view: member in view.ended), PATIENCE_S)
    why: str = group.view.latest["failed", member]["why"]
    if reason not in why:
        raise Failure(f"the topology {topology} failed with {why}")
    expect_no_rebalance(group)
    return why


def mistakes(group: Group) -> None:
    expect_refusal(group, "misspelt", f"Source topics {group.name}-otehr are missing")
    expect_refusal(group, "uncreatable", "cannot be created")
    expect_refusal(group, "foreign", "reads none of the group's source topics")
    approval = expect_refusal(group, "renamed", f"drops the internal topics {group.name}-unused-changelog").split()[-1]
    group.steer("config", "--set", approval)
    member = group.start(group.new_pod(), "renamed")
    wait_for("the approved instance to wait", lambda: group.describe().get("waiting_instances"), PATIENCE_S, pause=1)
    group.tell("close", member)
    group.steer("config", "--delete", "streams.topology.replace")
    group.record("misconfigured", member=member)
    expect_refusal(group, "renumbered", "StreamsInvalidTopologyEpochException")


def crash_loop(group: Group) -> None:
    """Two of its lives would outnumber the group's one instance."""
    roll_to(group, "renumbered", False, group.settle)
    pod = group.new_pod()
    for _ in range(8):
        member = group.start(pod, "first")
        wait_for("its join", lambda: member in str(group.describe().get("waiting_instances")), PATIENCE_S, pause=0.2)
        group.crash(member)
        time.sleep(0.2)
    expect_no_rebalance(group)


def kill_at_each_step(group: Group) -> None:
    host = group.servers.hosts[0]
    for topology, step in (
        ("renumbered", "switches to topology"),
        ("first", "have given up their tasks"),
        ("renumbered", " replaces "),
    ):
        group.topology, earlier = topology, len(host.log())
        for number, pod in enumerate(sorted(group.pods)):
            group.stop(pod)
            group.run(pod)
            if number == 1:
                wait_for(f"'{step}' in the log", lambda: step in host.log()[earlier:], PATIENCE_S, pause=0.01)
                group.servers.kill_host(Random(step))
            group.settle()


THREE = Workload("java", "streams", members=3, unused_store=True)
ONE, OLDER = replace(THREE, members=1), replace(THREE, client="java-4.2")

# The number selects the servers, as for any seed. Kafka Streams 4.2 has no static members.
SEEDS: dict[int, list[tuple[Workload, Script]]] = {
    9001: [(THREE, kill_at_each_step)],
    9002: [
        (THREE, there_and_back),
        (replace(THREE, static=True), there_and_back),
        (replace(THREE, remains=True), there_and_back),
    ],
    9003: [(OLDER, there_and_back), (replace(OLDER, members=1), there_and_back), (ONE, crash_loop)],
    9004: [(ONE, mistakes), (ONE, there_and_back)],
    9007: [(OLDER, kill_at_each_step)],
    **adoption.SEEDS,
    **restarts.SEEDS,
    **late_links.SEEDS,
    **leaders.SEEDS,
}
