"""Rolling deploys with real clients on both protocols: successors, and static members that are killed."""

import re
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bench.handover.events import Run
from bench.handover.members import Group
from bench.workloads.real import configure
from support.host import Host
from support.wait import wait_for

PARTITIONS = 12
SESSION_S = 45


def shares(group):
    owners = group.ownership().owners
    return {member: {p for p in owners if member in owners[p]} for member in group.members}


class Deploys(unittest.TestCase):
    def setUp(self):
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.host = self.enterContext(Host(work).start())
        self.host.await_ready()
        self.clients = Run(self.host.bootstrap, {}, work, 1)
        self.topic = self.enterContext(self.clients.busy_topic(PARTITIONS, 1))

    def for_each(self, check, cases):
        with ThreadPoolExecutor(len(cases)) as pool:
            for case, done in [(case, pool.submit(check, *case)) for case in cases]:
                with self.subTest(case):
                    done.result()

    def deploy(self, client, protocol, assignor):
        group = Group(f"{client}-{protocol}", protocol, self.topic, PARTITIONS)
        configs = {"consumer.assignor.name": assignor, "consumer.successor.wait.ms": 60_000}
        configure(self.clients.admin, {group.name: configs})
        with self.clients.process(client) as process:
            first, *others = [group.start(process) for _ in range(3)]
            group.settle()
            group.start(process)
            group.settle()
            group.close(first)
            group.settle(quiet_s=6)
            waits = re.compile(rf"group {group.name}: member \S+ waits up to")
            for count, old in enumerate(others, 1):
                before, began = shares(group), time.time()
                new = group.start(process)
                wait_for("the newcomer to wait", lambda n=count: len(waits.findall(self.host.log())) == n)
                group.close(old)
                group.settle(quiet_s=6)
                before[new] = before.pop(old)
                self.assertEqual(shares(group), before)
                disturbed = {r.member for r in group.history if r.when > began and r.word != "read" and r.partitions}
                self.assertLessEqual(disturbed, {old, new})
            self.assertEqual(group.ownership().overlaps, [])

    def test_a_newcomer_inherits_and_the_others_notice_nothing(self):
        self.for_each(
            self.deploy,
            [
                ("java", "classic", "range"),
                ("java", "consumer", "lag-aware"),
                ("librdkafka", "classic", "lag-aware"),
                ("librdkafka", "consumer", "range"),
                ("franz-go", "classic", "uniform"),
                ("franz-go", "consumer", "uniform"),
                ("sarama", "classic", "uniform"),
                ("kafka-python", "classic", "uniform"),
            ],
        )

    def restart(self, client):
        group = Group(f"static-{client}", "consumer", self.topic, PARTITIONS)
        with self.clients.process(client) as doomed, self.clients.process(client) as successor:
            killed, other = group.start(doomed, "group.instance.id=a"), group.start(successor, "group.instance.id=b")
            group.settle(quiet_s=6)
            before, killed_at = shares(group), doomed.kill()
            new = group.start(successor, "group.instance.id=a")
            group.settle(seconds=SESSION_S / 2)
            self.assertEqual(shares(group), {new: before[killed], other: before[other]})
            assigned = min(r.when for r in group.history if r.member == new and r.partitions)
            print(f"{client}: the successor had its partitions {assigned - killed_at:.1f} s after the kill")

    def test_a_killed_static_member_restarts_before_its_session_ends(self):
        self.for_each(self.restart, [("java",), ("librdkafka",)])


if __name__ == "__main__":
    unittest.main()
