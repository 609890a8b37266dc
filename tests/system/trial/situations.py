"""The conditions that last for a round of the trial, such as a pause or a slow link."""

import math
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from random import Random

from system.trial.actions import (
    Action,
    free_pods,
    is_calm,
    some_partitions,
    warm_moves,
)
from system.trial.group import Group
from system.trial.moves import selector
from system.trial.workloads import BEARABLE_S, LOCK_MS, POLL_MS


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
