"""An installed Muster takes a Python assignor with two modules through a broken version, a preview, a canary and a rollback.

MUSTER_BUILD is the installation's prefix. Started as root, the test runs Muster as `nobody`.
"""

import os
import pwd
import subprocess
import tempfile
import unittest
from pathlib import Path

from confluent_kafka import Consumer
from support.host import CHECKOUT, MUSTER, Host
from support.wait import TIMEOUT_S, wait_for
from system.bridges.faults import kill_runtimes

SCRIPT = """
import rules
from muster_assignor import ConsumerAssignor

class Mine(ConsumerAssignor):
    def assign(self, group):
        return {partition: rules.pick(partition) for partition in group.partitions}
"""
RULES = "def pick(partition):\n    from order import rank\n    return {}(partition.topic.subscribers, key=rank)\n"
PARTITIONS = 4


class Rollout(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run([CHECKOUT / "tests/support/public_python.sh", self.work / "python"], check=True)
        self.as_user = ["env", "-i", f"HOME={self.work}", f"PATH={self.work}/python:/usr/bin:/bin"]
        if os.getuid() == 0:
            nobody = pwd.getpwnam("nobody")
            os.chown(self.work, nobody.pw_uid, nobody.pw_gid)
            self.as_user[:0] = ["setpriv", f"--reuid={nobody.pw_uid}", f"--regid={nobody.pw_gid}", "--clear-groups"]
        self.consumers = {}

    def deploy(self, folder, function):
        (self.work / folder).mkdir(exist_ok=True)
        for name, text in (
            ("mine", SCRIPT),
            ("rules", RULES.format(function)),
            ("order", "def rank(member): return member.client_id"),
        ):
            (self.work / folder / f"{name}.py").write_text(text)

    def configure(self, *folders):
        tables = "".join(f"[[plugin]]\nname = '{folder}'\npath = '{folder}/mine.py'\n" for folder in folders)
        (self.work / "muster.toml").write_text(
            tables + "[options]\ngroup.consumer.assignors = ['stable/mine', 'uniform']\n"
        )

    def muster(self, *words, code=0):
        done = subprocess.run(
            [*self.as_user, MUSTER, *words, "--data-dir", self.host.data_dir],
            cwd=self.work,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=TIMEOUT_S,
            check=False,
        )
        print("$ muster", *words, "\n" + done.stdout)
        self.assertEqual(done.returncode, code)
        return done.stdout

    def start_group(self, group):
        for client in "ab":
            consumer = self.consumers[group, client] = Consumer(
                {
                    "bootstrap.servers": self.host.bootstrap,
                    "group.id": group,
                    "client.id": client,
                    "group.protocol": "consumer",
                }
            )
            self.addCleanup(consumer.close)
            consumer.subscribe(["orders"])
        wait_for(
            f"the members of {group}",
            lambda: self.describe(group),
            until=lambda found: len(found["Members"]) == 2 and found["AssignmentEpoch"] == found["GroupEpoch"],
        )

    def describe(self, group):
        return self.connection.call("ConsumerGroupDescribe", {"GroupIds": [group]})["Groups"][0]

    def await_readers(self, **wanted):
        """Waits until the named client of each group has all partitions."""

        def owned():
            for consumer in self.consumers.values():
                consumer.poll(0)
            return {key: count for key, consumer in self.consumers.items() if (count := len(consumer.assignment()))}

        wait_for(f"the readers {wanted}", owned, until=lambda got: got == dict.fromkeys(wanted.items(), PARTITIONS))

    def test_only_the_canary_moves_until_the_new_version_is_deployed(self):
        self.deploy("stable", "min")
        self.configure("stable")
        self.host = self.enterContext(Host(self.work, arguments=["muster.toml"], prefix=self.as_user).start())
        self.host.await_ready()
        self.assertNotEqual(self.host.data_dir.stat().st_uid, 0)
        self.connection = self.host.connect()
        self.muster("topic", "create", "orders", "--partitions", str(PARTITIONS))
        self.start_group("main")
        self.await_readers(main="a")
        epoch = self.describe("main")["GroupEpoch"]

        # One broken version does not load, and the other fails only in a run.
        for function, cause in ("min(", "SyntaxError"), ("mni", "NameError"):
            self.deploy("stable", function)
            self.assertIn(f"rules.py:3: {cause}", self.muster("reload", code=3))
        kill_runtimes(self.host)
        self.start_group("canary")
        self.await_readers(main="a", canary="a")

        self.deploy("stable", "max")
        preview = self.muster("reload", "--dry-run")
        for group in "main", "canary":
            self.assertRegex(preview, rf"(?m)^{group} .* {PARTITIONS} ")

        self.deploy("stable", "min")
        self.deploy("next", "max")
        self.configure("stable", "next")
        self.muster("reload")
        self.assertRegex(self.muster("group", "rebalance", "canary", "--assignor", "next/mine"), r"moves +4\n")
        self.await_readers(main="a", canary="b")

        self.muster("group", "config", "canary", "--delete", "consumer.assignor.name")
        self.await_readers(main="a", canary="a")
        self.configure("stable")
        self.assertIn("retired assignor next/mine", self.muster("reload"))
        self.assertEqual(self.describe("main")["GroupEpoch"], epoch)

        # A version that all groups have is rolled back with the earlier files.
        for function, reader in ("max", "b"), ("min", "a"):
            self.deploy("stable", function)
            self.muster("reload")
            self.await_readers(main=reader, canary=reader)
        self.assertNotIn("using a fallback", self.host.log())


if __name__ == "__main__":
    unittest.main()
