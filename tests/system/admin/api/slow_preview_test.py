"""A preview waits for an assignor that outlasts the timeout of a request, but not for a host that is silent."""

import json
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support.wait import wait_for
from system.admin.admin_host import Host, group_path

# The commands' timeout is 15 s, and that of the admin API's own requests is 10 s.
SLOW = """
import pathlib, time
from muster_assignor import ConsumerAssignor

class Slow(ConsumerAssignor):
    name = "slow"
    def assign(self, group):
        pathlib.Path({started!r}).touch()
        time.sleep(17)
        return group.assign_with("uniform")
"""


class SlowPreview(unittest.TestCase):
    def setUp(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.started = folder / "started"
        (folder / "slow.py").write_text(SLOW.format(started=str(self.started)))
        settings = {"offsets.topic.num.partitions": 2, "store.sync": "os", "group.consumer.assignors": "uniform"}
        self.host = self.enterContext(Host(settings, arguments=["--plugin", str(folder / "slow.py")]))
        self.host.create_topic("orders", 2)
        members = [self.host.consumer(group, ["orders"], "consumer") for group in ("a", "b")]
        wait_for("the assignments", lambda: all(member.owned for member in members))
        self.pool = self.enterContext(ThreadPoolExecutor())

    def preview(self, *words):
        words = ("group", "rebalance", "--dry-run", "--assignor", "slow", "--json", *words)
        return self.pool.submit(self.host.command, *words)

    def test_the_command_and_the_api_wait(self):
        command = self.preview("a")
        self.assertEqual(self.host.get(group_path("b", "dry-run"), assignor="slow")["assignor"], "slow")
        self.assertEqual(command.result().returncode, 0, command.result().stderr)

    def test_all_groups_are_previewed_with_progress(self):
        done = self.preview("--all").result()
        self.assertEqual([group["id"] for group in json.loads(done.stdout)["groups"]], ["a", "b"])
        self.assertIn("0 of 2 groups tried\n", done.stderr)

    def test_a_silent_host_ends_the_wait(self):
        command = self.preview("a", "--timeout", "5")
        wait_for("the assignor's run", self.started.exists)
        with self.host.paused():
            self.assertEqual(command.result().returncode, 5, command.result().stderr)


if __name__ == "__main__":
    unittest.main()
