"""Lag in seconds and stuck partitions, in the commands, the API and the metrics."""

import re
import time
import unittest

from confluent_kafka import Producer, TopicPartition
from steered_groups import SETTINGS, TOKEN, SteeringTest, commit_as
from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.survey.lagging_groups import Scrape, commit
from system.admin.wire_members import join_consumer_group

HOUR_MS = 3_600_000


def hours_ago(hours):
    return int(time.time() * 1000) - hours * HOUR_MS


class Lag(SteeringTest):
    def hours(self, rows):
        return [None if row["lag_seconds"] is None else round(row["lag_seconds"] / 3600) for row in rows["offsets"]]

    def gauge(self, name, group):
        return float(re.search(rf'^{name}{{group="{group}".*}} (\S+)$', self.host.get("/metrics"), re.MULTILINE)[1])

    def fill(self):
        """Each partition gets records of five, three and one hours ago, in one batch."""
        for partition, config in enumerate([{}, {"compression.type": "lz4"}, {"batch.size": 900_000}]):
            producer = Producer({"bootstrap.servers": self.host.bootstrap, "linger.ms": 5000, **config})
            producer.list_topics("orders")
            for hours in (5, 3, 1):
                producer.produce(
                    "orders",
                    b"x" * (250_000 if partition == 2 else 1000),
                    partition=partition,
                    timestamp=hours_ago(hours),
                )
            producer.flush()

    def check_ages(self):
        self.fill()
        self.host.commit("g", "orders", {0: 1, 1: 1, 2: 2, 3: 0})
        # A compressed batch counts from its first record.
        self.assertEqual(self.hours(self.json("offsets", "g")), [3, 5, 1, 0])
        self.assertEqual(self.hours(self.host.get(group_path("g", "offsets"))), [3, 5, 1, 0])
        self.assertRegex(self.run_ok("describe", "g"), r"orders +0 +1 +3 +2 +- +108\d\d s")
        wait_for("the metric", lambda: round(self.gauge("muster_group_lag_seconds", "g") / 3600) == 5)
        self.assertEqual(self.gauge("muster_group_partitions", "g"), 4)
        self.assertEqual(round(self.host.get("/api/v1/groups")["groups"][0]["lag_seconds"] / 3600), 5)

    def test_it_is_the_age_of_the_oldest_unread_record(self):
        self.start(records=0)
        self.check_ages()

    def test_through_a_gateway(self):
        self.start(records=0)
        self.host = self.enterContext(Host(SETTINGS, token=TOKEN, arguments=["--upstream", self.host.bootstrap]))
        self.check_ages()

    def test_markers_and_deleted_records_are_no_backlog(self):
        self.start(partitions=2, records=0)
        producer = Producer({"bootstrap.servers": self.host.bootstrap, "transactional.id": "t"})
        producer.init_transactions()
        producer.begin_transaction()
        producer.produce("orders", b"x", partition=0, timestamp=hours_ago(4))
        producer.commit_transaction()
        self.host.produce("orders", {1: 1}, hours_ago(9))
        self.host.produce("orders", {1: 1}, hours_ago(2))
        for future in self.host.admin_client().delete_records([TopicPartition("orders", 1, 1)]).values():
            future.result()
        self.host.commit("g", "orders", {0: 1, 1: 0})
        rows = self.json("offsets", "g")
        self.assertEqual(([row["lag"] for row in rows["offsets"]], self.hours(rows)), ([1, 1], [0, 2]))

    def test_a_share_group_has_it_too(self):
        self.start(partitions=1, records=0)
        self.host.produce("orders", {0: 5}, hours_ago(2))
        self.run_ok("reset-offsets", "s", "--create", "share", "--topic", "orders", "--to-earliest", "--execute")
        wait_for("the metric", lambda: round(self.gauge("muster_group_lag_seconds", "s") / 3600) == 2)

    def test_a_partition_is_stuck_only_with_an_owner_and_a_backlog(self):
        self.start(partitions=3, records=0)
        self.host.produce("orders", {0: 5, 1: 5, 2: 5}, hours_ago(1))
        self.host.commit("g", "orders", {0: 2, 1: 5, 2: 2})
        self.run_ok("config", "g", "--set", "lag.stuck.timeout.ms=500")
        member = self.host.consumer("g", ["orders"])  # It never commits.
        wait_for("the member", lambda: len(member.owned) == 3)
        self.run_ok("pause", "g", "--topic", "orders:2", "--wait")
        wait_for("the metric", lambda: self.gauge("muster_group_stuck_partitions", "g") == 1)
        self.assertEqual(
            [row["stuck_seconds"] is not None for row in self.json("offsets", "g")["offsets"]], [True, False, False]
        )
        self.assertIn("STUCK for", self.run_ok("describe", "g"))
        owner = self.json("describe", "g")["members"][0]
        self.assertEqual(commit_as(self.host.connect(), owner["id"], owner["epoch"], 3), 0)
        self.assertEqual(self.host.get(group_path("g", "offsets"))["stuck_count"], 0)

    def test_a_backlog_without_a_commit_survives_a_restart_of_the_host(self):
        self.start(partitions=1)
        self.run_ok("config", "g", "--set", "lag.stuck.timeout.ms=500")
        member = self.host.consumer("g", ["orders"], config={"topic.metadata.refresh.interval.ms": 200})
        wait_for("the member", lambda: member.owned)
        self.host.command("topic", "add-partitions", "orders", "--total", "2").check_returncode()
        wait_for("the new partition", lambda: len(member.owned) == 2)
        self.host.produce("orders", {0: 3})
        self.host.produce("orders", {1: 4}, hours_ago(1))
        self.host.crash_and_restart()
        wait_for("the metric", lambda: Scrape(self.host).by_group("muster_group_stuck_partitions") == {"g": 2})
        self.assertEqual([row["lag"] for row in self.json("offsets", "g")["offsets"]], [3, 4])

    def test_a_used_up_budget_neither_fails_the_survey_nor_hides_a_stuck_partition(self):
        self.start(partitions=81, records=0)
        producer = Producer({"bootstrap.servers": self.host.bootstrap, "linger.ms": 5000})
        producer.list_topics("orders")
        for partition in range(80):
            for _ in range(900):
                producer.produce("orders", bytes(1000), partition=partition)
        producer.produce("orders", bytes(900_000), partition=80)
        producer.flush()
        self.host.commit("g", "orders", {80: 0})
        self.run_ok("config", "g", "--set", "lag.stuck.timeout.ms=500")
        connection, offsets = self.host.connect(), iter(range(900))
        join_consumer_group(connection, "g", "m", "orders")

        def scrape_after_progress():
            self.assertTrue(commit(connection, "busy", {"orders": dict.fromkeys(range(80), next(offsets))}))
            return Scrape(self.host)

        scrape = wait_for(
            "the stuck partition",
            scrape_after_progress,
            until=lambda scrape: scrape.by_group("muster_group_stuck_partitions").get("g"),
        )
        self.assertGreater(scrape.value("muster_lag_partitions_untimed"), 0)
        self.assertEqual(scrape.value("muster_lag_survey_complete"), 1)
        self.assertIn("budget", self.host.command("group", "offsets", "busy").stderr)


if __name__ == "__main__":
    unittest.main()
