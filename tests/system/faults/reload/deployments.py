"""What the tests, the trial and the benchmark of reloads share: versions of a Python assignor, and groups that use it."""

import json
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from support.host import MUSTER, Host, Response
from support.kafka_wire import Connection
from support.wait import TIMEOUT_S, wait_for

# Members that have joined stay for an hour without a heartbeat.
LONG_SESSIONS = {
    f"group.{kind}.{bound}session.timeout.ms": 3_600_000
    for kind in ("consumer", "share", "streams")
    for bound in ("", "max.")
}
FAULTS = {
    "misspelt": "asign(group)",
    "exits": "os._exit(3)",
    "invalid": "return {}",
    "hangs": "time.sleep(600)",
    "unowned": "all(partition.owner for partition in group.partitions) or asign(group)",
}
ALL_TO_FIRST = "return dict.fromkeys(group.partitions, group.members[0])"
TOKEN = "the-admin-token-of-these-tests"


class HostWithToken(Host):
    """`reload --all` needs an admin token, which the metrics then need too."""

    def http(
        self, method: str, target: str, headers: Mapping[str, str] | None = None, seconds: float = TIMEOUT_S
    ) -> Response:
        return super().http(method, target, {"Authorization": f"Bearer {TOKEN}", **(headers or {})}, seconds)


def script(first_line: str = "pass", kind: str = "Consumer", base: str = "uniform", attributes: str = "") -> str:
    """An assignor that runs `first_line`, and then leaves the work to `base`."""
    return f"""
import os, time
from muster_assignor import {kind}Assignor, IntOption

class Mine{kind}({kind}Assignor):
    {attributes}
    def assign(self, group):
        {first_line}
        return group.assign_with("{base}")
"""


def configuration(scripts: list[Path], **lists: list[str]) -> str:
    options = "".join(f"group.{kind}.assignors = {json.dumps(names)}\n" for kind, names in lists.items())
    return "".join(f'[[plugin]]\npath = "{path}"\n' for path in scripts) + f"[options]\n{options}"


def table(match: str | list[str], configs: Mapping[str, object]) -> str:
    lines = "".join(f"config.{json.dumps(name)} = {json.dumps(value)}\n" for name, value in configs.items())
    return f"[[group]]\nmatch = {json.dumps(match)}\n{lines}"


def command(host: Host, *words: object, status: int = 0, program: Path = MUSTER) -> str:
    """Returns what it printed, which with --json is only its standard output."""
    done = subprocess.run(
        [program, *map(str, words), "--data-dir", host.data_dir], capture_output=True, text=True, check=False
    )
    assert done.returncode == status, f"{words} exited with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout if "--json" in words else done.stdout + done.stderr


def join(
    connection: Connection,
    group: str,
    member: str = "a",
    kind: str = "Consumer",
    assignor: str | None = None,
    **fields: object,
) -> None:
    """The member reads the topic `orders`, unless the fields of its request say otherwise."""
    request = {
        "GroupId": group,
        "MemberId": member,
        "RebalanceTimeoutMs": 3_600_000,
        "SubscribedTopicNames": ["orders"],
        "TopicPartitions": [],
        "ServerAssignor": assignor,
        "ProcessId": member,
        "ActiveTasks": [],
        "StandbyTasks": [],
        "WarmupTasks": [],
        "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": ["orders"]}]},
        **fields,
    }
    wait_for("a coordinator", lambda: connection.call("FindCoordinator", {"Key": group}, 3)["ErrorCode"] == 0)
    wait_for(
        f"{member} to join {group}",
        lambda: connection.call(f"{kind}GroupHeartbeat", request),
        until=lambda got: got["ErrorCode"] == 0,
    )


def history(host: Host, group: str) -> list[Any]:
    """The epoch and assignor of each rebalance, the newest first."""
    return [
        (entry["epoch"], entry["assignor"])
        for entry in json.loads(command(host, "group", "history", group, "--json"))["rebalances"]
    ]


def await_assignor(host: Host, group: str, assignor: str, after: int = 0) -> None:
    wait_for(
        f"{assignor} to assign {group} after epoch {after}",
        lambda: history(host, group),
        until=lambda entries: entries and entries[0][0] > after and entries[0][1] == assignor,
        pause=0.2,
    )


def traces(hosts: list[Host], groups: list[str]) -> list[Any]:
    """What neither a refused reload nor a dry run may change."""
    names = 'muster_reloads_total{result="applied"}', "muster_assignor_faults_total", "muster_assignor_fallbacks_total"
    return [host.metric(name) for host in hosts for name in names] + [history(hosts[0], group) for group in groups]
