"""What the tests of steering share. Their hosts have the topic "orders"."""

import json
import unittest
from typing import Any

from support.host import Settings
from support.kafka_wire import Connection
from support.wait import wait_for
from system.admin.admin_host import Host, Member, group_path

TOKEN = "test-token-" * 3
SETTINGS = {"offsets.topic.num.partitions": 2, "store.sync": "os"}
AUTO_COMMIT = {
    "enable.auto.commit": True,
    "auto.commit.interval.ms": 100,
    "fetch.wait.max.ms": 50,
    "reconnect.backoff.max.ms": 200,
}


def numbers(member: Member) -> list[int]:
    return sorted(partition for _, partition in member.owned)


def commit_as(
    connection: Connection, member: str, epoch: int, offset: int, group: str = "g", topic: str = "orders"
) -> int:
    """Commits partition 0, and returns the error code."""
    response = connection.call(
        "OffsetCommit",
        {
            "GroupId": group,
            "MemberId": member,
            "GenerationIdOrMemberEpoch": epoch,
            "Topics": [{"Name": topic, "Partitions": [{"PartitionIndex": 0, "CommittedOffset": offset}]}],
        },
        version=9,
    )
    return int(response["Topics"][0]["Partitions"][0]["ErrorCode"])


class SteeringTest(unittest.TestCase):
    host: Host

    def start(
        self, partitions: int = 4, records: int = 10, gateway: bool = False, settings: Settings | None = None
    ) -> None:
        self.host = self.enterContext(Host({**SETTINGS, **(settings or {})}, token=TOKEN))
        if gateway:
            self.upstream = self.host
            self.host = self.enterContext(
                Host(SETTINGS, token=TOKEN, arguments=["--upstream", self.upstream.bootstrap])
            )
        self.host.create_topic("orders", partitions)
        connection = self.host.connect()
        wait_for(
            "the coordinator", lambda: connection.call("FindCoordinator", {"Key": "g"}, version=3)["ErrorCode"] == 0
        )
        self.host.produce("orders", dict.fromkeys(range(partitions), records))

    def run_ok(self, *words: str) -> str:
        result = self.host.command("group", *words)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def json(self, *words: str) -> Any:
        return json.loads(self.run_ok(*words, "--json"))

    def refused(self, why: str, *words: str, code: int = 1) -> None:
        result = self.host.command("group", *words)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        self.assertIn(why, result.stderr)

    def committed(self, group: str) -> list[int]:
        return [row["committed"] for row in self.host.get(group_path(group, "offsets"))["offsets"]]

    def pair(self, group: str, protocol: str = "consumer", **config: object) -> list[Member]:
        """Returns the members "east" and "west", which have two partitions each and have committed all records."""
        pair = [
            self.host.consumer(group, ["orders"], protocol, {"client.id": name, **AUTO_COMMIT, **config})
            for name in ("east", "west")
        ]
        wait_for(
            f"{group} to settle",
            lambda: (
                [len(member.owned) for member in pair] == [2, 2]
                and self.host.get(group_path(group))["state"] == "Stable"
                and self.committed(group) == [10] * 4
            ),
        )
        return pair
