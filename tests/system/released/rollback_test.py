"""The way back that docs/upgrading.md describes: 0.3.0 opens what this build has written."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from support.host import BUILD, MUSTER, Host, built_release
from system.faults.reload.deployments import LONG_SESSIONS, await_assignor, command, history, join
from system.released import gateway
from system.released.marks import quiet_host

HERE = Path(__file__).parent
OLD = Path(built_release("6584f446"))


class Rollback(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_steering_gateway_and_marks_of_this_build_open_whole(self):
        subprocess.run([HERE / "capture.sh", "HEAD", MUSTER, self.work], check=True)
        # The release's build lacks the libraries that the tests preload.
        build = self.work / "build"
        build.mkdir()
        (build / "bin").symlink_to(OLD.parent)
        (build / "tests").symlink_to(BUILD / "tests")
        environment = os.environ | {"MUSTER_BUILD": str(build)}
        # The next case has the start offset, which 0.3.0 reads differently.
        for test, *cases in ["steering_test.py"], ["gateway_test.py"], ["marks_test.py", "-krestore", "-kmove_all"]:
            with self.subTest(test):
                subprocess.run([sys.executable, HERE / test, self.work, *cases], env=environment, check=True)

    def test_a_start_offset_counts_as_a_commit_and_a_resume_starts_at_the_remembered_end(self):
        def committed():
            rows = gateway.group(host, "offsets", "quiet")["offsets"]
            return [row["committed"] for row in rows if row["topic"] == "quiet"]

        subprocess.run([sys.executable, HERE / "write_marks.py", self.work], check=True)
        host = quiet_host(self.work)
        host.words[0] = str(OLD)
        with host.start():
            host.await_ready()
            self.assertEqual(committed(), [0, None])
            described = command(host, "group", "describe", "quiet", program=OLD)
            self.assertRegex(described, r"\nquiet +0 ")
            self.assertNotRegex(described, r"\nquiet +0 .*not watched")
            command(host, "group", "resume", "quiet", "--assume-latest", program=OLD)
            self.assertEqual(committed(), [0, 2])

    def test_groups_with_new_configs_keep_their_members(self):
        settings = LONG_SESSIONS | {"offsets.topic.num.partitions": 1}
        configs = {
            "progress": ["consumer.assignor.name=lag-aware"],
            "rates": ["consumer.assignor.name=lag-aware", "consumer.assignor.lag.aware.balance=rate"],
            "frozen": ["consumer.assignor.name=spread", "consumer.assignor.on.failure=freeze"],
            "jobs": ["share.assignor.name=pooled", "share.assignor.pooled.max.partitions=2"],
        }
        with Host(self.work, settings).start() as host:
            host.await_ready()
            command(host, "topic", "create", "orders", "--partitions", 4)
            for group, values in configs.items():
                command(host, "group", "config", group, *(f"--set={value}" for value in values))
                join(host.connect(), group, kind="Share" if group == "jobs" else "Consumer")
                await_assignor(host, group, values[0].partition("=")[2])
            before = {group: history(host, group) for group in configs}
        host = Host(self.work, settings)
        host.words[0] = str(OLD)
        with host.start():
            host.await_ready()
            for group in configs:
                described = json.loads(command(host, "group", "describe", group, "--json", program=OLD))
                self.assertEqual([member["id"] for member in described["members"]], ["a"])
            await_assignor(host, "rates", "lag-aware", after=before["rates"][0][0])
            self.assertEqual(history(host, "rates")[1:], before["rates"])
            for group in "progress", "frozen":
                self.assertEqual(history(host, group), before[group])
            await_assignor(host, "jobs", "simple")

    def test_the_old_check_names_what_is_new_in_a_configuration(self):
        config = self.work / "muster.toml"
        for text, name in (
            ('[[plugin]]\nid = "org.muster.assignor.share-pooled"', "share-pooled"),
            ('[options]\ngroup.consumer.assignor.lag.aware.balance = "rate"', "lag.aware.balance"),
            ('[options]\ngroup.share.assignor.on.failure = "freeze"', "on.failure"),
        ):
            with self.subTest(name):
                config.write_text(text)
                old = subprocess.run([OLD, "check", config], cwd=self.work, capture_output=True, text=True, check=False)
                self.assertNotEqual(old.returncode, 0)
                self.assertIn(name, old.stdout + old.stderr)


if __name__ == "__main__":
    unittest.main()
