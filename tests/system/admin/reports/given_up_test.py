"""What an operator sees of jobs that a share group gives up, and of a dead-letter topic that will not work."""

import json
import unittest
from contextlib import closing

from confluent_kafka import TopicPartition
from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.waiting_queue import WaitingQueue

NAME, COPY = "errors.deadletterqueue.topic.name", "errors.deadletterqueue.copy.record.enable"
ENABLED = "errors.deadletterqueue.group.enable=true"


class GivenUp(unittest.TestCase):
    def start(self, options=None):
        self.host = self.enterContext(Host({"offsets.topic.num.partitions": 2, **(options or {})}))

    def create(self, topic, *configs):
        flags = [word for config in configs for word in ("--config", config)]
        self.assertEqual(self.host.command("topic", "create", topic, *flags).returncode, 0)

    def warning(self, *words):
        done = self.host.command("group", "config", "workers", *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return "".join(line for line in done.stderr.splitlines() if line.startswith("warning"))

    def test_they_are_counted_logged_and_described_until_the_group_is_deleted(self):
        self.start()
        with closing(WaitingQueue(self.host)) as queue:
            queue.give_up(37)
            self.assertRegex(
                " ".join(queue.command("describe").split()),
                "given up 37 at the delivery limit, 0 rejected, 0 whose .* LAST OFFSET jobs 1 37 36",
            )
            self.assertRegex(self.host.log(), r"warning.* group workers: \d+ records of jobs-1 .*limit; offsets=0")
            self.assertLessEqual(self.host.log().count("are archived without"), 20)

            queue.command("config", "--set", f"{NAME}=dlq.jobs")
            queue.put(1, "key", "bad", "bad")
            queue.work_until("letters to wait", lambda: self.host.metric("muster_share_dead_letters_waiting") == 2)
            self.assertRegex(
                queue.command("describe"), "2 dead letters cannot be written yet.*dlq.jobs: it does not exist"
            )
            self.assertEqual(self.host.get(group_path("workers"))["report"]["waiting_dead_letters"]["count"], 2)
            queue.command("config", "--delete", NAME)
            wait_for("the loss", lambda: self.host.metric("muster_share_records_given_up_total") == 39)
            described = json.loads(queue.command("describe", "--json"))["given_up"]
            self.assertEqual(described, {"delivery_limit": 37, "rejected": 0, "dead_letter_failed": 2, "deleted": 0})
            self.assertEqual(described, self.host.get(group_path("workers"))["report"]["given_up"])

            self.create("dlq.jobs", ENABLED)
            queue.command("config", "--set", f"{NAME}=dlq.jobs")
            queue.put(1, "key", "bad")
            queue.work_until("a letter", lambda: "deadletterqueuerecordcount" in self.host.get("/metrics"))
        wait_for("the deletion", lambda: self.host.command("group", "delete", "workers").returncode == 0)
        wait_for("the series to go", lambda: 'group="workers"' not in self.host.get("/metrics"))

    def test_jobs_that_the_topic_deletes_while_they_wait_are_counted(self):
        self.start()
        with closing(WaitingQueue(self.host)) as queue:
            queue.block_key()
            for deletion in self.host.admin_client().delete_records([TopicPartition("jobs", 0, 5)]).values():
                deletion.result()
            series = 'muster_share_records_given_up_total{cause="deleted",group="workers"} 3\n'
            queue.work_until("the count", lambda: series in self.host.get("/metrics"))
            self.assertIn("3 deleted from the topic", queue.command("describe"))
            self.assertIn("before they were processed; offsets=1-3", self.host.log())

    def test_setting_a_topic_that_takes_no_letters_warns(self):
        self.start()
        self.create("dlq.good", ENABLED)
        self.create("letters", ENABLED)
        self.create("dlq.plain")
        self.create("dlq.compacted", ENABLED, "cleanup.policy=compact")
        self.assertEqual(self.warning("--set", f"{NAME}=dlq.good"), "")
        for topic, cause in {
            "dlq.god": "does not exist",
            "letters": "does not begin with 'dlq.'",
            "dlq.plain": ENABLED,
            "dlq.compacted": "is compacted",
        }.items():
            self.assertRegex(self.warning("--set", f"{NAME}={topic}"), f"'{topic}' will take no dead letters.*{cause}")
        self.assertEqual(self.warning("--set", f"{COPY}=true"), "")
        self.assertIn("is compacted", self.warning("--delete", COPY))
        self.assertEqual(self.warning("--delete", NAME), "")

    def test_the_warning_follows_the_options_of_the_host(self):
        self.start({f"{NAME}.prefix": "dead-", "errors.deadletterqueue.auto.create.topics.enable": "true"})
        self.assertEqual(self.warning("--set", f"{NAME}=dead-jobs"), "")
        self.assertIn("does not begin with 'dead-'", self.warning("--set", f"{NAME}=dlq.jobs"))
        self.start({"features.share.version": 1})
        self.assertIn("need share.version 2", self.warning("--set", f"{NAME}=dlq.jobs"))


if __name__ == "__main__":
    unittest.main()
