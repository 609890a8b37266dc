"""Moves a running group between Muster and the upstream, and asks the upstream whether it has happened."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing, contextmanager, suppress

from support.kafka_wire import Connection
from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial.group import PATIENCE_S, Group, Refused
from system.trial.view import pod_of


def pods_upstream(group: Group) -> set[str]:
    """Returns those of the group's pods that the upstream itself lists as members."""
    protocol = "classic" if group.workload.classic_streams else group.workload.protocol
    api = {"consumer": "ConsumerGroupDescribe", "streams": "StreamsGroupDescribe"}.get(protocol, "DescribeGroups")
    pods = set()
    for address in group.servers.broker_addresses:
        with suppress(ConnectionError), closing(Connection(address)) as broker:
            described = broker.call(api, {"Groups" if api == "DescribeGroups" else "GroupIds": [group.name]}, 0)
            pods |= {pod_of(member["ClientId"]) for member in described["Groups"][0]["Members"]}
    return pods & group.pods.keys()


def expect_side(group: Group, side: str) -> None:
    group.settle()
    described = group.described
    if described["side"] == "unknown" and group.sees(lambda view: view.had_outage()):
        described = wait_for(
            "the side", group.describe, PATIENCE_S, until=lambda got: got["side"] != "unknown", pause=1
        )
    if described["side"] != side or described.get("move"):
        raise Failure(f"the side is {described['side']} instead of {side}, with the move {described.get('move')}")
    expected = set(group.pods) if side == "upstream" else set()
    wait_for(
        f"the upstream to list {sorted(expected)}",
        lambda: pods_upstream(group),
        PATIENCE_S,
        until=expected.__eq__,
        pause=1,
    )


def move_to(group: Group, side: str) -> None:
    """The command waits for every member, so those that fail meanwhile are restarted."""
    with ThreadPoolExecutor(1) as pool:
        moving = pool.submit(group.insist, lambda: group.steer("move", "--to", side, "--wait"))
        while wait([moving], timeout=1).not_done:
            group.restart_failed()
        moving.result()


def expect_refusal(group: Group, side: str, reason: str, name: str = "") -> None:
    group.announce(f"fail to move to {side}")
    try:
        group.muster("group", "move", name or group.name, "--to", side, *group.assumes_earliest())
    except Refused as refusal:
        if reason not in str(refusal).partition("exited with")[2]:
            raise
    else:
        raise Failure(f"a move to {side} was not refused for '{reason}'")


@contextmanager
def steady(group: Group) -> Iterator[None]:
    """The group must work on without a rebalance."""
    group.record("steady")
    yield
    group.settle()
    group.record("unsteady")


def stay_relayed(group: Group) -> None:
    group.record("steady")
    expect_side(group, "upstream")
    group.insist(lambda: expect_refusal(group, "muster", "upstream.groups"))
