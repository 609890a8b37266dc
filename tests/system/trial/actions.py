"""What the trial does to one group. A round is up to two situations, inside which it takes one or two steps.

An action draws only from the `random` that it is given, and keeps the group's expectations up to date.
"""

import math
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from dataclasses import dataclass
from random import Random
from typing import Generic, TypeVar

from support.host import BUILD
from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial.group import PATIENCE_S, Group, Interrupted, Refused, build_has
from system.trial.moves import move, reset_to, selector, undo
from system.trial.queues import skip_in_flight
from system.trial.sides import expect_refusal, expect_side, move_to
from system.trial.view import pod_of
from system.trial.workloads import BACKLOG, BEARABLE_S, LOCK_MS, POLL_MS, RETENTION_S, TOPOLOGIES

T = TypeVar("T")
ASSIGNORS = {
    "consumer": ["uniform", "range", "spread"],
    "share": ["simple"] + ["pooled"] * (BUILD / "plugins/share-pooled").exists(),
    "streams": ["sticky"] + ["rack-aware", "balanced", "lag-aware"] * (BUILD / "plugins/task-balance").exists(),
}


@dataclass(frozen=True)
class Action(Generic[T]):
    run: Callable[[Group, Random], T]
    weight: float
    applies: Callable[[Group], object] = lambda _: True


def free_pods(group: Group) -> list[str]:
    return sorted(group.pods.keys() - group.reserved)


def some_partitions(group: Group, random: Random) -> list[int]:
    busy = sorted(group.traffic.busy)
    return sorted(random.sample(busy, random.choice([1, 1, 2, len(busy)])))


def is_calm(group: Group) -> bool:
    return not group.incidents


def is_untouched(group: Group) -> bool:
    return not (group.incidents or group.paused or group.reserved)


def is_stateless(group: Group) -> bool:
    return group.workload.type != "streams"


def together(group: Group, *jobs: Callable[[], object]) -> None:
    group.announce("at once:")
    with ThreadPoolExecutor(len(jobs)) as pool:
        for result in [pool.submit(job) for job in jobs]:
            result.result()


@contextmanager
def warm_moves(group: Group) -> Iterator[None]:
    """Demands warm-ups for the tasks that its body moves, unless something else is going on."""
    if is_stateless(group) or not group.is_settled or group.paused:
        yield
        return
    group.record("warm")
    yield
    group.settle()
    group.record("cold")


# Situations


@contextmanager
def pausing(group: Group, partitions: set[int], words: list[str]) -> Iterator[None]:
    group.insist(lambda: group.steer("pause", *words, "--wait", confined_to=partitions))
    group.record("paused", partitions=sorted(partitions))
    group.paused |= partitions
    yield
    resumed = set(group.paused if group.pauses_topic else partitions)
    group.record("resuming", partitions=sorted(resumed))
    group.insist(lambda: group.steer("resume", *words), "")
    group.paused -= resumed


@contextmanager
def paused(group: Group, random: Random) -> Iterator[None]:
    group.pauses_topic = random.random() < 0.25
    partitions = set(range(group.traffic.partitions) if group.pauses_topic else some_partitions(group, random))
    with pausing(
        group,
        partitions,
        random.choice([[], ["--topic", group.name]]) if group.pauses_topic else selector(group, partitions),
    ):
        yield
    group.pauses_topic = False


@contextmanager
def drained(group: Group, random: Random) -> Iterator[None]:
    group.settle()
    pod, is_timed = random.choice(free_pods(group)), random.random() < 0.4
    pattern = ["--member", f"{pod}-*"]
    words = [*pattern, *(["--for", "1h"] if is_timed else []), *random.choice([[], [], ["--all-groups"]])]
    waits = random.random() >= 0.2

    def drain() -> str:
        member = group.live_member(pod)  # Muster refuses a pattern that matches no member.
        group.drains = {pod if is_timed else member}
        group.steer("drain", *words, *["--wait"] * waits)
        return member

    group.reserved.add(pod)
    with warm_moves(group):
        member = group.insist(drain)
        if waits:
            group.record("drained", member=member)
    yield
    if random.random() < 0.6:
        group.stop(pod, gap_s=random.choice([0, 2]))
        group.run(pod)
        group.settle()
    if is_timed and is_calm(group) and random.random() < 0.5:
        group.settle()
        group.insist(lambda: group.steer("drain", *pattern, "--for", "2s"))
    elif is_timed or group.pods[pod] == member:
        group.insist(lambda: group.steer("drain", "--cancel"), "")
    group.drains = set()
    group.reserved.remove(pod)


@contextmanager
def hanging(group: Group, random: Random) -> Iterator[None]:
    pod = random.choice(free_pods(group))
    member = group.pods[pod]
    group.reserved.add(pod)
    group.incidents += 1
    group.tell("hang", member)
    time.sleep(random.choice([2, 2, POLL_MS / 1000 + 3]))
    yield
    group.tell("wake", member)
    group.incidents -= 1
    group.reserved.remove(pod)


@contextmanager
def crash_loop(group: Group, random: Random) -> Iterator[None]:
    pod, ending = group.new_pod(), threading.Event()
    lives_s = [random.uniform(1, 4) for _ in range(6)]

    def loop() -> None:
        for seconds in lives_s:
            if not ending.is_set():
                member = group.start(pod)
                time.sleep(seconds)
                group.crash(member)

    group.incidents += 1
    with ThreadPoolExecutor(1) as pool:
        looping = pool.submit(loop)
        time.sleep(lives_s[0] + 1)
        yield
        ending.set()
        looping.result()
    group.incidents -= 1


def stall(group: Group, seconds: float, only_coordinator: bool) -> None:
    group.announce(f"stall the {'coordinator' if only_coordinator else 'link'} for {seconds:.1f} s")
    for path in group.paths():
        if only_coordinator:
            path.coordinator_stalled_until = time.monotonic() + seconds
        else:
            path.stalled_until = time.monotonic() + seconds
    group.record("slow", until=time.monotonic() + seconds, reconnect_s=seconds)


@contextmanager
def stalled_link(group: Group, random: Random) -> Iterator[None]:
    """The members are late to hear of the next step, by up to just under what their sessions and locks bear."""
    longest_s = LOCK_MS / 1000 - 3 if group.workload.type == "share" else BEARABLE_S
    stall(group, random.uniform(1, longest_s), random.random() < 0.5)
    yield


@contextmanager
def slowed(group: Group, late_s: float = 0, login_s: float = 0) -> Iterator[None]:
    """It concerns the present members."""
    group.announce(f"delay responses by {late_s:.1f} s and logins by {login_s:.1f} s")
    # A client that reconnects logs in twice, and waits for five responses before its heartbeat is sent.
    group.record("slow", until=math.inf, reconnect_s=5 * late_s + 2 * login_s)
    for path in (paths := group.paths()):
        path.late_s, path.login_s = late_s, login_s
    if login_s:
        group.disconnect(*group.pods.values())
    yield
    for path in paths:
        path.late_s = path.login_s = 0
    group.record("slow", until=time.monotonic() + late_s + login_s)


@contextmanager
def late_link(group: Group, random: Random) -> Iterator[None]:
    """sarama sends its requests one by one, so it can miss every rebalance until the link has recovered."""
    is_incident = group.workload.client == "sarama"
    group.incidents += is_incident
    with slowed(group, late_s=random.uniform(1, 2)):
        yield
    group.incidents -= is_incident


def slow_login(group: Group, random: Random) -> AbstractContextManager[None]:
    return slowed(group, login_s=random.uniform(1, 2))


def is_quick(group: Group) -> bool:
    """Two faults of the link could add up to more than a session."""
    return group.sees(lambda view: view.latest.get(("slow", ""), {"until": 0})["until"] < time.monotonic())


Situation = Action[AbstractContextManager[None]]
SITUATIONS: list[Situation] = [
    Action(paused, 3, lambda group: not group.paused),
    Action(drained, 4, lambda group: len(free_pods(group)) > 1 and not group.drains),
    Action(hanging, 1, lambda group: len(free_pods(group)) > 1),
    Action(crash_loop, 1, is_calm),
    Action(stalled_link, 2, is_quick),
    Action(late_link, 1, is_quick),
    Action(slow_login, 1, is_quick),
]


# Steps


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
        if random.random() < 0.6 and build_has("skip", "--offset"):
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
        can_watch = is_untouched(group) and group.workload.commits == "auto" and build_has("rebalance", "--watch")
        group.steer("rebalance", "--assignor", name, *["--watch", "5s", "--max-lag", "15s"] * can_watch)
    else:
        group.steer("config", *(["--delete", config] if way == "delete" else ["--set", f"{config}={name}"]))
    if group.workload.type == "consumer" and build_has("resume", "--assume-latest"):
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
    Action(crash, 2),
    Action(remove_live_member, 1, is_calm),
    Action(rewind, 4, is_stateless),
    Action(rewind_twice_at_once, 1, is_stateless),
    Action(rewind_beside_another, 1, is_stateless),
    Action(call_off_rewind, 1.5, lambda group: is_stateless(group) and build_has("reset-offsets", "--cancel")),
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


def run_one(actions: list[Action[T]], group: Group, random: Random) -> T | None:
    """The action gets a generator of its own, so that an outage which cuts it short changes no later draw."""
    if not (possible := [action for action in actions if action.applies(group)]):
        return None
    action = random.choices(possible, [action.weight for action in possible])[0]
    group.record("drawn", name=action.run.__name__)
    return action.run(group, Random(random.random()))


def play_round(
    group: Group, random: Random, situations: list[Situation] = SITUATIONS, steps: list[Action[None]] = STEPS
) -> None:
    with ExitStack() as stack:
        for _ in range(random.choice([0, 0, 1, 1, 2])):
            if situation := run_one(situations, group, random):
                stack.enter_context(situation)
        for _ in range(random.randint(1, 2)):
            with suppress(Interrupted):
                run_one(steps, group, random)
            if random.random() < 0.7:
                group.settle()
    group.settle()


def grow_old(group: Group, random: Random) -> None:
    """Outlives every timer: at work, paused, or paused without members."""
    way, pods = random.choice(["working", "paused", "stopped"]), sorted(group.pods)
    with ExitStack() as stack:
        if way != "working":
            stack.enter_context(pausing(group, set(range(group.traffic.partitions)), []))
        if way == "stopped":
            group.stop(*pods)
        group.announce("grow old")
        time.sleep(RETENTION_S + 5)
    if way == "stopped":
        time.sleep(4)
        group.run(*pods)
    group.settle()
