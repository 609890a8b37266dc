"""Seeds in which an operator changes the deployment, or follows docs/adoption.md, while groups run."""

import os
import re
import shlex
import subprocess
import time
from collections import Counter
from dataclasses import replace
from functools import partial
from random import Random

from support.host import CHECKOUT, MUSTER
from system.cluster.faults.history import Failure
from system.trial.group import Group
from system.trial.lost_topic import export
from system.trial.round_trips import Meeting, Plan, hold_in_revoking
from system.trial.sides import expect_side, move_to
from system.trial.workloads import Workload

PLACEHOLDER_S = 3  # It leaves within this time after the last member.
HEARTBEAT_S = 8  # The longest interval, and time to reconnect.


def restart_members(group: Group, count: int) -> None:
    for pod in sorted(group.pods)[:count]:
        group.stop(pod)
        group.run(pod)
        group.settle()


def keep_the_side(meeting: Meeting, at_backup: str, at_restore: str, group: Group) -> None:
    """The application restarts while the hosts differ in upstream.groups. Later, a backup from before its last move is restored."""
    servers = group.servers
    backup, wider = servers.hosts[0].work / "older.state", servers.wider_list()

    def roll(first: int, last: int, _: object) -> None:
        for host in servers.hosts[first:last]:
            servers.restart_host(host, groups=wider)

    # The upstream must remember its members for as long as the restore takes.
    subprocess.run(
        [
            MUSTER,
            "group",
            "config",
            group.name,
            "--set",
            "consumer.session.timeout.ms=45000",
            "--server",
            servers.upstream_address,
        ],
        check=True,
        capture_output=True,
    )
    move_to(group, at_backup)
    meeting.then(group, partial(roll, 0, 1))
    group.stop(*(pods := sorted(group.pods)))
    time.sleep(PLACEHOLDER_S)
    group.run(*pods)
    expect_side(group, at_backup)
    meeting.then(group, partial(roll, 1, 3))
    meeting.then(group, lambda _: export(servers.hosts, backup))
    move_to(group, at_restore)
    restart_members(group, 1)
    meeting.then(group, lambda _: servers.restore_older(backup))
    group.announce("go on after the restore")
    time.sleep(HEARTBEAT_S)  # Until then, a member that the backup lacks reads on as if the group had settled.
    expect_side(group, at_restore)
    if failed := [member for member, how in group.view.ended.items() if how == "failed"]:
        raise Failure(f"{failed} have failed")


def restore_during_a_move(meeting: Meeting, group: Group) -> None:
    """The restore calls the move off, and a dead member holds the next one up until its session ends."""
    meeting.then(group, lambda _: None)
    busy = hold_in_revoking(group, "upstream")
    meeting.then(group, lambda _: None)
    group.crash(group.pods.pop(busy))
    meeting.then(group, lambda _: group.servers.lose_topic(Random()))
    move_to(group, "upstream")
    expect_side(group, "upstream")
    # A classic group is refused only for a few seconds, which the command may miss.
    was_refused = any("getting their partitions back" in event.get("what", "") for event in list(group.events))
    if group.workload.protocol == "consumer" and not was_refused:
        raise Failure("the move after the restore was never refused")


def manual_commands() -> list[list[str]]:
    """Returns the lines of each block of commands."""
    return [
        block.splitlines()
        for block in re.findall(r"```sh\n(.*?)```", (CHECKOUT / "docs/adoption.md").read_text(), re.DOTALL)
    ]


def type_in(group: Group, lines: list[str]) -> None:
    """The trial has started the host, and passes its settings where the manual has a file."""
    host, servers = group.servers.hosts[0], group.servers
    for line in lines:
        if line.startswith("muster serve"):
            continue
        typed = line.replace("billing", group.name).replace("kafka1:9092", servers.upstream_address)
        typed = typed.replace("muster.toml", shlex.join(map(str, host.words[2:])))
        if typed.startswith("muster group") and "--server" not in typed:
            typed += f" --server {servers.bootstrap}"
        if "group move" in line:
            typed = " ".join([typed, *group.assumes_earliest()])
        group.announce(line)
        for moved in group.all_groups if "group move" in line else []:
            moved.record("switching")
        done = subprocess.run(
            typed,
            shell=True,
            cwd=host.work,
            capture_output=True,
            text=True,
            check=False,
            env={**os.environ, "PATH": f"{os.path.dirname(MUSTER)}:{os.environ['PATH']}"},
        )
        if done.returncode or "wait until" in done.stdout + done.stderr:
            raise Failure(f"`{line}` exited with {done.returncode}: {done.stdout}{done.stderr}")


def connect_to(group: Group, bootstrap: str) -> None:
    """Each new member starts before an old one stops, as an application with one instance must."""
    group.bootstrap = bootstrap
    for pod in sorted(group.pods):
        group.run(group.new_pod())
        group.settle()
        group.stop(pod)
        group.settle()


def adopt_and_go_back(meeting: Meeting, group: Group) -> None:
    servers = group.servers
    advise, preview, connect, coordinate, undo, move_all, undo_all = manual_commands()

    def describe_upstream(_: object = None) -> None:
        servers.command_flags = ["--server", servers.upstream_address]

    type_in(group, advise + preview + connect)
    connect_to(group, servers.bootstrap)
    expect_side(group, "upstream")
    for lines, side in (coordinate, "muster"), (undo, "upstream"):
        type_in(group, lines)
        expect_side(group, side)
    meeting.then(group, lambda _: servers.restart_host(servers.hosts[0], groups="*"))
    for lines, side in (move_all, "muster"), (undo_all, "upstream"):
        meeting.then(group, lambda _, lines=lines: type_in(group, lines))  # type: ignore[misc]
        group.announce(f"go on at the side {side}")
        expect_side(group, side)
    connect_to(group, servers.upstream_address)
    meeting.then(group, describe_upstream)
    meeting.then(group, lambda _: servers.hosts.pop().stop())
    group.announce("go on without Muster")
    group.settle()
    reads = Counter((event["partition"], event["offset"]) for event in list(group.events) if event["type"] == "read")
    if repeated := [record for record, count in reads.items() if count > 1]:
        raise Failure(f"these records were read twice: {repeated}")


BASE = Workload("java", "eager", partitions=4, default_timers=True)
KINDS = [
    BASE,
    replace(BASE, protocol="consumer"),
    replace(BASE, client="librdkafka", protocol="cooperative"),
    replace(BASE, client="librdkafka", protocol="consumer"),
]


def changes() -> Plan:
    meeting = Meeting()
    return [
        (replace(kind, static=static), partial(keep_the_side, meeting, before, after))
        for kind in KINDS
        for static, before, after in (
            (True, "muster", "muster"),
            (False, "muster", "upstream"),
            (False, "upstream", "muster"),
        )
    ]


def called_off() -> Plan:
    script = partial(restore_during_a_move, Meeting())
    return [(kind, script) for kind in (*KINDS, Workload("franz-go", "consumer", static=True))]


def manual() -> Plan:
    script = partial(adopt_and_go_back, Meeting())
    return [
        (replace(kind, members=members, starts_direct=True, commits="revocation"), script)
        for kind, members in zip(KINDS, (2, 1, 1, 2))
    ]


# 9503 selects three hosts on Kafka, 9514 one host on Kafka, and the others three hosts on the embedded broker.
SEEDS = {9500: changes(), 9503: changes(), 9506: called_off(), 9514: manual()}
