"""What an operator sees of a share group that stands still, and the commands that get it going."""

import json
import unittest
from contextlib import closing

from support.kafka_codes import ALL, DENY, LITERAL, TOPIC
from system.admin.admin_host import Host, group_path
from system.admin.waiting_queue import KEY, WaitingQueue


class Queues(unittest.TestCase):
    def setUp(self):
        self.host = self.enterContext(
            Host(
                {
                    "offsets.topic.num.partitions": 2,
                    "authorizer.class.name": "standard",
                    "allow.everyone.if.no.acl.found": "true",
                }
            )
        )
        self.queue = self.enterContext(closing(WaitingQueue(self.host)))

    def describe(self):
        return " ".join(self.queue.command("describe").split())

    def test_a_delayed_record_blocks_its_key_until_it_is_skipped(self):
        self.queue.block_key()
        self.assertRegex(
            self.describe(), "ordering key backoff fixed .* jobs 0 0 1 2 0 3 from offset 1 jobs 1 0 0 0 0 - "
        )
        described, report = (
            json.loads(self.queue.command("describe", "--json")),
            self.host.get(group_path("workers"))["report"],
        )
        for field in ("ordering", "release_backoff", "share_partitions"):
            self.assertEqual(described[field], report[field])
        gauges = [
            self.host.metric(f"muster_share_{name}_records")
            for name in ("delayed", "blocked", "deliverable", "longest_key_queue")
        ]
        self.assertEqual(gauges, [1, 2, 0, 3])

        skipped = self.queue.steer("skip", "--topic", "jobs:0", "--offset", "1")
        self.queue.work_until("the key to go on", lambda: "third" in self.queue.accepted)
        self.assertEqual(self.queue.accepted, ["first", "passes", "second", "third"])
        self.assertNotIn(KEY, str([described, report, skipped, self.host.get("/metrics"), self.host.log()]))

    def test_each_feature_is_shown_only_while_it_is_on(self):
        self.queue.block_key()
        self.queue.command("config", "--delete", "share.ordering")
        self.queue.work_until("the blocked records", lambda: "third" in self.queue.accepted)
        self.assertRegex(self.describe(), "ordering - backoff fixed .* jobs 0 0 1 0 0 - ")
        self.queue.command("config", "--delete", "share.release.backoff.mode")
        self.assertNotIn("DELAYED", self.describe())

    def test_a_caller_who_may_not_describe_the_topic_is_told_that_queues_are_missing(self):
        self.queue.block_key()
        deny_all = {
            "ResourceType": TOPIC,
            "ResourceName": "jobs",
            "ResourcePatternType": LITERAL,
            "Principal": "User:*",
            "Host": "*",
            "Operation": ALL,
            "PermissionType": DENY,
        }
        self.assertEqual(
            self.host.connect().call("CreateAcls", {"Creations": [deny_all]})["Results"][0]["ErrorCode"], 0
        )
        for form in [], ["--json"]:
            done = self.host.command("group", "describe", "workers", *form)
            self.assertNotIn("jobs", done.stdout + done.stderr)
            self.assertIn("unreadable records are not shown", done.stderr)

    def test_an_unreadable_partition_does_not_look_healthy_when_its_consumer_has_left(self):
        self.queue.block_key()
        self.queue.damage_batch()
        self.queue.close()
        self.assertRegex(self.describe(), "jobs 2 0 (- - - - no consumer reads it|0 0 0 - UNREADABLE)")

    def test_an_unreadable_partition_comes_first_and_a_reset_passes_its_batch(self):
        self.queue.damage_batch()
        self.assertIn(
            "NOTE jobs 2 0 0 0 0 - UNREADABLE: cannot decode the batch with the offsets 0 to 0", self.describe()
        )
        self.assertEqual(
            self.host.get(group_path("workers"))["report"]["share_partitions"][0]["queue"]["stopped_by"], "error"
        )
        self.queue.command("config", "--set", "lag.stuck.timeout.ms=1000")
        self.queue.work_until("it to count as stuck", lambda: "STUCK" in self.queue.command("offsets"))
        self.queue.steer("reset-offsets", "--topic", "jobs:2", "--to-offset", "1", "--live", "--execute")
        self.queue.work_until("the next record", lambda: self.queue.accepted == ["behind the damage"])
        self.assertNotIn("UNREADABLE", self.describe())
        self.assertEqual(self.host.metric("muster_share_partition_unreadable"), 0)


if __name__ == "__main__":
    unittest.main()
