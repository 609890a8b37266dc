"""The single changes that the trial makes to a group, such as a restart, a reset or a move."""

import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from random import Random

from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial.actions import (
    Action,
    free_pods,
    is_calm,
    is_stateless,
    is_untouched,
    some_partitions,
    together,
    warm_moves,
)
from system.trial.group import PATIENCE_S, Group, Interrupted, Refused
from system.trial.moves import move, reset_to, selector, undo
from system.trial.queues import skip_in_flight
from system.trial.sides import expect_refusal, expect_side, move_to
from system.trial.situations import paused, pausing
from system.trial.view import pod_of
from system.trial.workloads import BACKLOG, TOPOLOGIES

ASSIGNORS = {
    "consumer": ["uniform", "range", "spread"],
    "share": ["simple", "pooled"],
    "streams": ["sticky", "rack-aware", "balanced", "lag-aware"],
}


def scale_out(group: Group, random: Random) -> None:
    gap_s = random.choice([0, 0.3, 1])
    with warm_moves(group):
        for _ in range(random.randint(1, min(3, group.workload.max_members - len(group.pods)))):
            group.run(group.new_pod())
            time.sleep(gap_s)


def scale_in(group: Group, random: Random) -> None:
    pods = free_pods(group)
    group.stop(*random.sample(pods, random.randint(len(pods) // 2, len(pods) - 1)), gap_s=random.uniform(0, 0.6))


def restart(group: Group, random: Random) -> None:
    pods = free_pods(group)
    for pod in random.sample(pods, random.randint(1, min(3, len(pods)))):
        group.stop(pod, gap_s=random.choice([0, 0.3, 2]))
        group.run(pod)


def surge(group: Group, random: Random) -> None:
    """A rolling deploy that starts each new member before it stops an old one. Some waits end in vain."""
    group.steer(
        "config",
        "--set",
        f"consumer.successor.wait.ms={random.choice([2000, 6000])}",
        "--set",
        "autoscaling.enable=true",
    )
    pods = free_pods(group)
    for pod in random.sample(pods, min(3, len(pods))):
        group.run(group.new_pod())
        time.sleep(random.choice([0.5, 1.5, 3]))
        group.stop(pod, gap_s=random.choice([0, 1, 3]))
    if (found := group.describe().get("assessment")) and found["autoscaling"] and found["members_needed"] < 1:
        raise Failure(f"a busy group is to be scaled to zero: {found['autoscaling']}")


def remove(group: Group, pod: str) -> None:
    """The group must have settled just before."""
    member_id = next(row["id"] for row in group.described["members"] if pod_of(row["client_id"]) == pod)
    with group.removing(group.pods[pod]):
        group.steer("remove-member", pod if group.workload.static else member_id)


def crash(group: Group, random: Random) -> None:
    pod = random.choice(free_pods(group))
    removes = random.random() < 0.5 and group.is_settled and not group.workload.portable
    group.crash(group.pods[pod])
    with suppress(Interrupted):
        if removes:
            remove(group, pod)
            if any(pod_of(row["client_id"]) == pod for row in group.describe()["members"] or []):
                raise Failure(f"the removed {pod} is still a member")
    group.run(pod)


def remove_live_member(group: Group, random: Random) -> None:
    group.settle()
    remove(group, random.choice(free_pods(group)))


def rewind(group: Group, random: Random) -> None:
    partitions = some_partitions(group, random)
    for _ in range(random.randint(1, 2)):
        if random.random() < 0.2:
            rows = move(
                group,
                dict.fromkeys(partitions, 0),
                "reset-offsets",
                *selector(group, partitions),
                *random.choice([["--to-earliest"], ["--by-duration", "1h"]]),
            )
        else:
            rows = reset_to(group, partitions, random.randrange(BACKLOG))
        if random.random() < 0.25:
            undo(group, rows)
        group.settle()


def rewind_twice_at_once(group: Group, random: Random) -> None:
    """Muster may refuse one of them, which then must have no effect."""
    refusals = []

    def attempt(partitions: list[int], offset: int) -> None:
        try:
            reset_to(group, partitions, offset)
        except Refused as refusal:
            refusals.append(refusal)

    first, second = some_partitions(group, random), some_partitions(group, random)
    together(group, lambda: attempt(first, 3), lambda: attempt(second, 7))
    if len(refusals) == 2:
        raise refusals[0]


def rewind_beside_another(group: Group, random: Random) -> None:
    partitions, offset = some_partitions(group, random), random.randrange(BACKLOG)

    def other() -> None:
        if group.paused or random.random() < 0.5:
            random.choice([restart, swap_assignor])(group, random)
        else:
            with paused(group, random):
                time.sleep(random.uniform(0, 2))

    together(group, other, lambda: reset_to(group, partitions, offset))


def call_off_rewind(group: Group, random: Random) -> None:
    """The reset may be quicker. Either way, its exit code must tell what happened."""
    partitions, offset, delay_s = some_partitions(group, random), random.randrange(BACKLOG), random.uniform(0.1, 1)

    def reset(interrupt_after_s: float | None = None) -> None:
        with suppress(Refused):
            reset_to(group, partitions, offset, interrupt_after_s)

    def cancel() -> None:
        time.sleep(delay_s)
        with suppress(Refused):
            group.steer("reset-offsets", "--cancel")

    if random.random() < 0.5:
        group.announce(f"press Ctrl-C after {delay_s:.1f} s")
        reset(delay_s)
    else:
        together(group, reset, cancel)


def skip_ahead(group: Group, random: Random) -> None:
    """A pause provides the unread records."""
    partition = random.choice(sorted(group.traffic.busy))
    words = selector(group, [partition])
    with ExitStack() as stack, suppress(Interrupted):
        if partition not in group.paused:
            stack.enter_context(pausing(group, {partition}, words))
        unread = group.traffic.ends[partition] + 2
        wait_for("unread records", lambda: group.traffic.ends[partition] > unread + 1, PATIENCE_S, pause=0.3)
        unread = min(offset for offset in group.traffic.committed(partition) if offset >= unread)
        if random.random() < 0.6:
            named = ["--offset", unread] if group.workload.commits == "never" or random.random() < 0.5 else []
            offset = group.steer("skip", *words, *named, "--dry-run")["offset"]
            move(group, {partition: offset + 1 if named else None}, "skip", *words, *named)
        else:
            ways = [["--to-latest"], ["--to-offset", str(unread)]] + [["--shift-by", "2"]] * (
                group.workload.commits != "never"
            )
            move(group, {partition: None}, "reset-offsets", *words, *random.choice(ways))


def dry_runs(group: Group, random: Random) -> None:
    """The checks notice if one has an effect."""
    assignor = ASSIGNORS[group.workload.type][-1]
    outlook = group.steer("rebalance", "--assignor", assignor, "--dry-run").get("outlook", [])
    if any(run["fault"] for run in outlook):
        raise Failure(f"{assignor} has the outlook {outlook}")
    group.steer("config", "--set", f"{group.workload.type}.assignor.shadow={assignor}")
    group.steer("pause", "--dry-run")
    group.steer("drain", "--member", f"{group.name}-*", "--force", "--dry-run")
    if is_stateless(group):
        group.steer("reset-offsets", *selector(group, some_partitions(group, random)), "--to-earliest", "--live")


def swap_assignor(group: Group, random: Random) -> None:
    config, name = f"{group.workload.type}.assignor.name", random.choice(ASSIGNORS[group.workload.type])
    way = random.choice(["rebalance", "set", "delete"])
    if way == "rebalance" and group.is_settled:
        # None of these assignors does harm, so a watch must keep it.
        can_watch = is_untouched(group) and group.workload.commits == "auto"
        group.steer("rebalance", "--assignor", name, *["--watch", "5s", "--max-lag", "15s"] * can_watch)
    else:
        group.steer("config", *(["--delete", config] if way == "delete" else ["--set", f"{config}={name}"]))
    if group.workload.type == "consumer":
        group.steer("config", "--set", f"consumer.assignor.co.partitioned={random.random() < 0.5}")


def grow_topic(group: Group, random: Random) -> None:
    total = group.traffic.partitions + random.randint(1, 3)
    if group.workload.restarts_unseen:
        group.settle()
    group.announce(f"grow the topic to {total} partitions")
    group.record("growing")
    group.insist(lambda: group.muster("topic", "add-partitions", group.name, "--total", total), "already")
    group.traffic.close()
    group.start_traffic(total)
    if group.pauses_topic:
        group.paused = set(range(total))
    if group.workload.client == "kafkajs":  # Its leader looks for new partitions only in a rebalance.
        restart(group, random)
    if group.workload.restarts_unseen:
        group.settle()


def recreate_topic(group: Group, random: Random) -> None:
    """Members that have outlived the topic commit its old offsets, so they are restarted and the offsets are reset."""
    pods, partitions, is_live = sorted(group.pods), random.randint(3, 8), random.random() < 0.5
    if not is_live:
        group.stop(*pods)
    group.announce(f"re-create the topic with {partitions} partitions")
    group.record("recreating")
    group.traffic.close()
    group.insist(lambda: group.muster("topic", "delete", group.name), "")
    time.sleep(random.choice([0, 3]))
    group.create_topic(group.name, partitions)
    group.start_traffic(partitions)
    if is_live:
        time.sleep(3)
        group.stop(*pods)
        group.insist(lambda: group.describe()["state"] == "Dead" or reset_to(group, list(range(partitions)), 0))
    if group.workload.restarts_unseen:
        wait_for("the sessions to end", lambda: group.describe()["members"] == [], PATIENCE_S, pause=1)
    group.record("recreated")
    group.run(*pods)
    group.settle()


def roll_to(group: Group, topology: str, surges: bool, between: Callable[[], object]) -> None:
    group.announce(f"roll to the topology {topology}")
    group.topology = topology
    for pod in sorted(group.pods):
        if surges:
            group.run(group.new_pod())
            between()
            group.stop(pod)
        else:
            group.stop(pod)
            group.run(pod)
        between()


def change_topology(group: Group, random: Random) -> None:
    topology = random.choice([name for name in [*TOPOLOGIES, "renumbered"] if name != group.topology])
    roll_to(
        group,
        topology,
        random.random() < 0.5,
        lambda: group.settle() if random.random() < 0.3 else time.sleep(random.uniform(0, 4)),
    )


def downtime(group: Group, random: Random) -> None:
    pods = sorted(group.pods)
    if not is_stateless(group) and not group.workload.portable:
        group.topology = random.choice(sorted(TOPOLOGIES))
    group.stop(*pods)
    with suppress(Interrupted):
        can_reset = is_stateless(group) and group.workload.commits != "never" and not group.workload.portable
        if can_reset and random.random() < 0.5:
            reset_to(group, some_partitions(group, random), random.randrange(BACKLOG))
    time.sleep(random.uniform(0, 4))
    group.run(*pods)
    group.settle()


def visit_upstream(group: Group, random: Random) -> None:
    """The group comes back within the step, because most other actions need it on Muster."""
    group.settle()
    group.record("away")
    for side in ("upstream", "muster"):
        if random.random() < 0.4:
            group.insist(lambda: group.steer("move", "--to", side))
            time.sleep(random.uniform(0, 4))
            random.choice([restart, crash])(group, random)
        move_to(group, side)
        expect_side(group, side)
    group.record("back")


def call_off_move(group: Group, random: Random) -> None:
    """The move may be quicker, and then the group moves back."""
    group.settle()
    group.record("away")
    group.insist(lambda: group.steer("move", "--to", "upstream"))
    time.sleep(random.uniform(0, 3))
    move_to(group, "muster")
    expect_side(group, "muster")
    group.record("back")


def carry_stopped(group: Group, _: Random) -> None:
    """A share group moves only without members. The records that arrive meanwhile must all be delivered."""
    group.settle()
    pods = sorted(group.pods)
    group.stop(*pods)
    # A member whose leave was lost stays until its session ends.
    wait_for("the group to be empty", lambda: not group.describe()["members"], PATIENCE_S, pause=1)
    for side in ("upstream", "muster"):
        move_to(group, side)
    group.run(*pods)
    group.settle()


def can_be_carried(group: Group) -> bool:
    """An ordered group's configs keep it on Muster."""
    return bool(group.servers.opted_in) and group.workload.type == "share" and not group.workload.ordered


def refused_move(group: Group, _: Random) -> None:
    group.settle()
    reason = "pause" if group.paused else "share group"
    # An ordered group has read_committed only on Muster, which the command checks first.
    expect_refusal(group, "upstream", "share.isolation.level" if group.workload.ordered else reason)


STEPS: list[Action[None]] = [
    Action(scale_out, 3, lambda group: len(group.pods) < group.workload.max_members),
    Action(scale_in, 4, lambda group: len(free_pods(group)) > 1),
    Action(restart, 2),
    Action(surge, 5, lambda group: group.workload.type == "consumer" and len(group.pods) < group.workload.max_members),
    Action(crash, 2),
    Action(remove_live_member, 1, is_calm),
    Action(rewind, 4, is_stateless),
    Action(rewind_twice_at_once, 1, is_stateless),
    Action(rewind_beside_another, 1, is_stateless),
    Action(call_off_rewind, 1.5, is_stateless),
    Action(skip_ahead, 2),
    Action(skip_in_flight, 6, lambda group: (group.workload.ordered or group.workload.renews) and is_untouched(group)),
    Action(dry_runs, 0.5, lambda group: group.is_settled),
    Action(swap_assignor, 1.5),
    Action(swap_assignor, 4, lambda group: not is_stateless(group)),
    Action(grow_topic, 1, lambda group: is_stateless(group) and (is_calm(group) or not group.workload.restarts_unseen)),
    Action(recreate_topic, 1.5, lambda group: is_stateless(group) and is_untouched(group)),
    Action(change_topology, 8, lambda group: not is_stateless(group) and not group.reserved),
    Action(downtime, 1, lambda group: is_calm(group) and not group.reserved),
    Action(
        visit_upstream,
        12,
        lambda group: group.servers.opted_in and group.workload.type != "share" and is_untouched(group),
    ),
    Action(
        call_off_move,
        4,
        lambda group: group.servers.opted_in and group.workload.type != "share" and is_untouched(group),
    ),
    Action(carry_stopped, 12, lambda group: can_be_carried(group) and is_untouched(group)),
    Action(
        refused_move,
        2,
        lambda group: group.servers.opted_in and is_calm(group) and (group.workload.type == "share" or group.paused),
    ),
]
