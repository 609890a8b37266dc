"""Measures the pauses of partial failures, and the same on plain Kafka. tests/bench/pauses.sh starts it."""

import os
import re
import signal
import statistics
import sys
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from deployment import SHARDS
from fixture import Case, Fixture, call, play_cases
from partial import cut_between_hosts, cut_from_broker, signal_host
from traffic import PROTOCOLS, Member, Pauses

ROUNDS = int(os.environ.get("BENCH_ROUNDS", 3))
figures: dict[str, list[Pauses]] = defaultdict(list)


def signal_broker(fixture: Fixture, number: signal.Signals, turn: int) -> Pauses:
    traffic = fixture.start_traffic(fixture.brokers.bootstrap)
    with fixture.broker_signalled(fixture.followers()[turn % 2], number):
        return fixture.outlast(traffic, patience_s=400)


def listed_clients(server: str, member: Member, hung: str) -> list[str] | None:
    """Returns the client ids in the member's group, or None if its coordinator does not say."""
    with suppress(OSError):
        found = call(server, "FindCoordinator", {"Key": member.group}, 3)
        if not found["ErrorCode"] and (coordinator := f"{found['Host']}:{found['Port']}") != hung:
            api, field = (
                ("DescribeGroups", "Groups") if member.protocol == "classic" else ("ConsumerGroupDescribe", "GroupIds")
            )
            group = call(coordinator, api, {field: [member.group]})["Groups"][0]
            return None if group["ErrorCode"] else [one["ClientId"] for one in group["Members"]]
    return None


def come_and_go(fixture: Fixture, on_kafka: bool) -> None:
    """In each group of three, two members close and one joins while a server hangs. Prints those that stay listed."""
    if not on_kafka:
        fixture.deploy()
    traffic = fixture.new_traffic(fixture.brokers.bootstrap if on_kafka else fixture.balancer)
    places = [(shard, protocol) for shard in range(SHARDS) for protocol in PROTOCOLS]
    staying, early, late = ([traffic.add_member(*place, debug) for place in places] for debug in ("", *["cgrp"] * 2))
    fixture.wait(lambda: [member.name for member in traffic.members if len(member.positions) != 1])
    # librdkafka sends its leave only after its last commit's response, and so never to a server that hangs.
    for member in early + late:
        member.is_committing = False
    fixture.hold(2)
    if on_kafka:
        node = fixture.followers()[0]
        server, hung = fixture.brokers.listeners[node % 3 + 1], fixture.brokers.listeners[node]
        is_hit = {member.group: fixture.coordinator_of(member.group) == node for member in staying}
        fixture.cleanup.enter_context(fixture.broker_signalled(node, signal.SIGSTOP))
    else:
        victim, asked = fixture.hosts[:2]
        server, hung, owners = fixture.balancer, "", fixture.owners(asked)
        is_hit = {member.group: owners[shard] is victim for member, (shard, _) in zip(staying, places)}
        victim.process.send_signal(signal.SIGSTOP)
    start, start_utc = time.monotonic(), time.time()
    for members in (early, late):
        fixture.hold(1)
        for member in members:
            member.is_closing = True
        fixture.hold(1)
        for place in places if members is early else ():
            traffic.add_member(*place)
    fixture.hold(11)  # By now, Kafka has replaced a broker too.
    last_listed: dict[Member, float] = {}
    unsettled = list(zip(early, late))

    def obstacle() -> list[str]:
        for pair in list(unsettled):
            if (listed := listed_clients(server, pair[0], hung)) is not None:
                last_listed.update(left := {one: time.monotonic() - start for one in pair if one.name in listed})
                if not left:
                    unsettled.remove(pair)
        return [pair[0].group for pair in unsettled]

    fixture.wait(obstacle, pause=1)
    fixture.await_progress(traffic, 400)
    print(f"  {len(last_listed)} of {2 * len(places)} members that closed were left behind; {traffic.pauses(start)}")
    log = (fixture.folder / "clients.log").read_text(errors="replace")
    for member, seconds in last_listed.items():
        closed = f"closed after {member.closed_at - start:.1f} s" if member.closed_at else "is still closing"
        whose = "the hung server" if is_hit[member.group] else "another server"
        print(f"  {member.name}, {member.protocol}, in a group of {whose}, {closed} and was listed for {seconds:.0f} s")
        lines = re.findall(rf"^%\d\|([\d.]+)\|LEAVE\w*\|{member.name}#.*?\]: (.*)", log, re.MULTILINE)
        print("   ", "; ".join(f"at {float(utc) - start_utc:.1f} s, {line}" for utc, line in lines))


FAULTS: dict[str, Callable[..., Pauses]] = {
    "broker-cut.other": partial(cut_from_broker, node=1, how="silent"),
    "broker-cut.coordinator": partial(cut_from_broker, node=0, how="silent"),
    "broker-resets.other": partial(cut_from_broker, node=1, how="resets"),
    "broker-resets.coordinator": partial(cut_from_broker, node=0, how="resets"),
    "host-cut": partial(cut_between_hosts, count=3, how="silent"),
    "kill.muster": partial(signal_host, number=signal.SIGKILL, count=3),
    "hang.muster": partial(signal_host, number=signal.SIGSTOP, count=3),
    "kill.kafka": partial(signal_broker, number=signal.SIGKILL),
    "hang.kafka": partial(signal_broker, number=signal.SIGSTOP),
}


def measure(fixture: Fixture, fault: str, turn: int) -> None:
    figures[fault].append(FAULTS[fault](fixture, turn=turn))


def summarize() -> None:
    kinds = ("commits", "produced", "read", "longest")
    if figures:
        print(f"\n{'median pause in seconds':26}{''.join(f'{kind:>9}' for kind in kinds)}  each round's longest")
    for fault, rounds in figures.items():
        medians = "".join(f"{statistics.median(getattr(one, kind) for one in rounds):9.1f}" for kind in kinds)
        print(f"{fault:26}{medians} ", *(f"{one.longest:.1f}" for one in rounds))


CASES: dict[str, Case] = {
    **{f"{fault}.{n + 1}": partial(measure, fault=fault, turn=n) for fault in FAULTS for n in range(ROUNDS)},
    "leaves.muster": partial(come_and_go, on_kafka=False),
    "leaves.kafka": partial(come_and_go, on_kafka=True),
}

if __name__ == "__main__":
    play_cases(CASES, sys.argv[2:] or list(FAULTS), summarize)
