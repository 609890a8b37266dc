"""steering_test.py RELEASE: reads what write_steering.py and write_partial.py made a release write."""

import json
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

from support.host import MUSTER, Host
from support.wait import TIMEOUT_S, wait_for

RELEASE = Path(__file__).parent / sys.argv.pop(1)


class ReleasedSteering(unittest.TestCase):
    def setUp(self):
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        with tarfile.open(RELEASE / "data.tar.xz") as archive:
            archive.extractall(work, [one for one in archive if one.name.startswith("STEERED")])
        self.host = Host(work, name="STEERED")

    def muster(self, *words):
        return subprocess.check_output([MUSTER, *words, "--data-dir", self.host.data_dir], timeout=TIMEOUT_S)

    def group(self, *words):
        return json.loads(self.muster("group", *words, "--json"))

    def targets(self, group):
        described = self.host.connect().call("ConsumerGroupDescribe", {"GroupIds": [group]})["Groups"][0]
        return {
            member["MemberId"]: sum(len(topic["Partitions"]) for topic in member["TargetAssignment"]["TopicPartitions"])
            for member in described["Members"]
        }

    def committed(self):
        return self.group("offsets", "paused")["offsets"][0]["committed"]

    def check_stored(self):
        self.host.await_ready()
        for group, paused in ("paused", "t:0"), ("share", "t:1"), ("streams", "t:1"):
            self.assertEqual(self.group("describe", group)["steering"]["paused"]["text"], paused)
        self.assertEqual(
            [drain["member"] for drain in self.group("describe", "drained")["steering"]["drains"]], ["goes"]
        )
        self.assertEqual(self.targets("drained"), {"stays": 2, "goes": 0})
        self.assertEqual(self.committed(), 10)
        history = self.group("history", "paused")
        self.assertEqual(
            [[action[key] for key in ("action", "subject", "from", "to")] for action in history["actions"]],
            [["reset", "t-0", "40", "10"], ["pause", "t:0", None, None], ["remove-member", "gone", None, None]],
        )
        self.assertEqual(history["rebalances"][-1]["cause"], "join")
        self.assertTrue(history["rebalances"][-1]["moves"])

    def check_it_opens_twice_and_can_be_ended(self):
        with self.host.start():
            self.check_stored()
        with self.host.start():
            self.check_stored()
            self.group("reset-offsets", "paused", "--undo", "--live", "--execute")
            self.assertEqual(self.committed(), 40)
            self.assertIsNone(self.group("resume", "paused", "--topic", "t:0")["paused"])
            self.group("drain", "drained", "--cancel")
            wait_for("the drain's end", lambda: self.targets("drained") == {"stays": 1, "goes": 1})

    def test_the_data_directory(self):
        self.check_it_opens_twice_and_can_be_ended()

    def test_the_state_file(self):
        shutil.rmtree(self.host.data_dir / "rocksdb")
        self.muster("state", "import", RELEASE / "STEERED.state")
        self.check_it_opens_twice_and_can_be_ended()

    def test_a_state_file_of_version_2(self):
        file = RELEASE / "PARTIAL.state"
        self.assertEqual(file.read_bytes()[9], 2)
        self.host = Host(self.host.work, {"offsets.topic.num.partitions": 2})
        self.muster("state", "import", file, "--partial", "--set", "offsets.topic.num.partitions=2")
        with self.host.start():
            self.host.await_ready()
            self.assertEqual([b"59000" in self.muster("group", "config", group) for group in "ab"], [True, False])


if __name__ == "__main__":
    unittest.main()
