"""The share assignor `pooled` in a running host and offline, and a user's assignor of the same name."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import MUSTER, Host
from support.wait import TIMEOUT_S, wait_for
from system.faults.reload.deployments import LONG_SESSIONS, command, history, script

LIMIT = "share.assignor.pooled.max.partitions"
# It declares the built-in assignor's option too, with a value that is invalid there.
OWN = script(
    "return {partition: group.members[:1] for partition in group.partitions}",
    "Share",
    attributes=f'name = "pooled"; limit = IntOption("{LIMIT}", 0, min=0)',
)


class Pooled(unittest.TestCase):
    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.config = self.work / "muster.toml"

    def serve(self, config: str = "") -> None:
        """Starts a host whose share group `g` has two members that read four partitions."""
        self.config.write_text(config)
        settings = {**LONG_SESSIONS, "group.share.assignment.interval.ms": 0}
        self.host = self.enterContext(Host(self.work, settings, [self.config]).start())
        self.host.await_ready()
        command(self.host, "topic", "create", "orders", "--partitions", 4)
        self.wire = self.host.connect()
        wait_for("a coordinator", lambda: self.wire.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
        self.epochs = {"a": 0, "b": 0}

    def await_counts(self, *counts: int) -> None:
        """Sends heartbeats until the members have these numbers of partitions."""

        def heartbeats() -> list[int]:
            for member, epoch in self.epochs.items():
                request = {"GroupId": "g", "MemberId": member, "MemberEpoch": epoch, "SubscribedTopicNames": ["orders"]}
                response = self.wire.call("ShareGroupHeartbeat", request)
                self.epochs[member] = epoch if response["ErrorCode"] else response["MemberEpoch"]
            (group,) = self.wire.call("ShareGroupDescribe", {"GroupIds": ["g"]}, 1)["Groups"]
            held = (member["Assignment"]["TopicPartitions"] for member in group["Members"])
            return sorted(sum(len(topic["Partitions"]) for topic in topics) for topics in held)

        wait_for(f"members with {counts} partitions", heartbeats, until=lambda got: got == list(counts))

    def test_a_group_chooses_it_and_its_limit_while_simple_stays_the_default(self) -> None:
        self.serve()
        self.await_counts(2, 2)
        self.assertEqual(history(self.host, "g")[0][1], "simple")
        preview = command(self.host, "group", "rebalance", "g", "--assignor", "pooled", "--dry-run")
        self.assertNotIn("warning", preview)
        self.assertRegex(preview, r"balance +4 per member")
        command(self.host, "group", "rebalance", "g", "--assignor", "pooled")
        self.await_counts(4, 4)
        command(self.host, "group", "config", "g", "--set", f"{LIMIT}=3")
        self.await_counts(3, 3)
        self.assertIn(LIMIT, command(self.host, "group", "config", "g", "--set", f"{LIMIT}=0", status=1))

    def test_a_reload_makes_it_the_default_without_force(self) -> None:
        self.serve()
        self.await_counts(2, 2)
        self.config.write_text('[options]\ngroup.share.assignors = ["pooled", "simple"]\n')
        self.assertNotIn("warning", command(self.host, "reload"))
        self.await_counts(4, 4)

    def check_namesake(self, file: str, table: str, full_name: str) -> None:
        (self.work / file).write_text(OWN)
        options = f'group.share.assignors = ["pooled", "simple"]\ngroup.{LIMIT} = 0\n'
        self.serve(f'[[plugin]]\n{table}path = "{file}"\n[options]\n{options}')
        self.await_counts(0, 4)
        described = json.loads(command(self.host, "group", "describe", "g", "--json"))
        self.assertEqual(described["assignor"], "pooled")
        self.assertRegex(described["assignor_build"], f"^{full_name}@")
        command(self.host, "group", "rebalance", "g", "--assignor", "share-pooled/pooled")
        self.await_counts(4, 4)

    def test_a_script_of_that_name_keeps_its_groups_and_its_option(self) -> None:
        self.check_namesake("pooled.py", "", "pooled/pooled")

    def test_a_plugin_table_of_that_name_keeps_its_groups_and_its_option(self) -> None:
        self.check_namesake("mine.py", 'name = "pooled"\n', "pooled/pooled")

    def test_it_passes_the_plugin_check(self) -> None:
        done = subprocess.run(
            [MUSTER, "plugin", "check", "share-pooled"], capture_output=True, text=True, timeout=TIMEOUT_S, check=False
        )
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertNotIn("warning", done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
