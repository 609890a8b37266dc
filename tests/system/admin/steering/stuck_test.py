"""Which partitions have a backlog and are stuck, and why. The same scenarios run in each mode."""

import json
import time
import unittest
from functools import partial

from confluent_kafka import Producer, TopicPartition
from confluent_kafka.admin import NewPartitions
from steered_groups import SETTINGS
from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.survey.lagging_groups import Scrape
from system.admin.wire_members import StreamsMember

TIMEOUT_MS = 500
LONG_AGO, NO_TIMESTAMP = 1000, -1
FAR_AHEAD = int(time.time() + 3500) * 1000  # A broker accepts up to an hour.


class Embedded(unittest.TestCase):
    """A test's group and its topic have the test's name."""

    @classmethod
    def start_hosts(cls, broker):
        return [broker]

    @classmethod
    def setUpClass(cls):
        cls.hosts = cls.start_hosts(cls.enterClassContext(Host(SETTINGS)))
        cls.host = cls.hosts[0]
        cls.host.create_topic("first", 1)
        cls.host.commit("first", "first", {0: 0})

    def setUp(self):
        self.name = self._testMethodName
        self.host.create_topic(self.name, 2)
        self.set_timeout(TIMEOUT_MS)

    def set_timeout(self, timeout_ms):
        self.host.set_group_config(self.name, "lag.stuck.timeout.ms", str(timeout_ms))

    def group(self, verb, *words):
        result = self.hosts[-1].command("group", verb, self.name, *words)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def member(self, protocol="consumer", **config):
        """It never commits."""
        member = self.host.consumer(self.name, [self.name], protocol, config)
        self.addCleanup(member.close)
        wait_for("its partitions", lambda: member.owned)
        return member

    def gauge(self, name):
        return sum(Scrape(host).by_group(f"muster_group_{name}").get(self.name, 0) for host in self.hosts)

    def rows(self):
        return self.host.get(group_path(self.name, "offsets"))["offsets"]

    def expect(self, *wanted):
        """Waits until the metrics, the API and the command agree on each partition's lag, stuck state and reasons."""
        sums = sum(lag or 0 for lag, *_ in wanted), sum(stuck for _, stuck, *_ in wanted)
        wait_for(f"the metrics {sums}", lambda: (self.gauge("lag"), self.gauge("stuck_partitions")), until=sums.__eq__)
        for read in self.rows, lambda: json.loads(self.group("offsets", "--json"))["offsets"]:
            wait_for(
                f"the rows {wanted}",
                lambda read=read: tuple(
                    (row["lag"], row["stuck_seconds"] is not None, *row["reasons"]) for row in read()
                ),
                until=wanted.__eq__,
            )

    def transactional_producer(self):
        producer = Producer({"bootstrap.servers": self.host.bootstrap, "transactional.id": self.name})
        producer.list_topics(self.name)
        producer.init_transactions()
        return producer

    def begin(self, producer, count, size=1):
        producer.begin_transaction()
        for _ in range(count):
            producer.produce(self.name, bytes(size), partition=0, timestamp=LONG_AGO)
        producer.flush()

    def check_crash_loop(self, protocol):
        self.set_timeout(1500)
        self.host.produce(self.name, {0: 5}, FAR_AHEAD)
        self.host.commit(self.name, self.name, {0: 1})
        self.member(protocol).close()
        self.host.produce(self.name, {1: 3})
        wait_for("two stuck partitions", lambda: self.member(protocol).close() or self.gauge("stuck_partitions") == 2)
        self.expect((4, True, "restarts"), (3, True, "restarts", "no_commit"))
        self.assertRegex(self.group("describe"), r"STUCK for \d+ s +members restart; no commit yet\n")
        self.assertRegex(
            "".join(Scrape(host).text for host in self.hosts),
            rf'stuck_reasons{{group="{self.name}".*reason="restarts".*}} 2\n',
        )
        self.set_timeout(1)
        self.expect((4, False), (3, False, "no_commit"))

    def test_a_crash_loop_is_stuck_although_every_reading_finds_the_group_empty(self):
        self.check_crash_loop("consumer")

    def test_so_is_that_of_a_classic_group(self):
        self.check_crash_loop("classic")

    def test_the_restart_of_a_static_member_is_named(self):
        self.host.produce(self.name, {0: 5, 1: 5})
        self.host.commit(self.name, self.name, {0: 1, 1: 5})
        first = self.member("classic", **{"group.instance.id": "pod"})
        self.expect((4, True), (0, False))
        first.close()
        self.member("classic", **{"group.instance.id": "pod"})
        self.expect((4, True, "restarts"), (0, False))

    def test_timestamps_do_not_hide_a_backlog(self):
        self.host.produce(self.name, {0: 2}, FAR_AHEAD)
        self.host.produce(self.name, {1: 2}, NO_TIMESTAMP)
        self.host.commit(self.name, self.name, {0: 0, 1: 0})
        self.member()
        self.expect((2, True), (2, True))
        self.assertEqual([TIMEOUT_MS / 1000 <= row["lag_seconds"] < 3600 for row in self.rows()], [True, True])
        self.assertEqual({Scrape(host).value("muster_lag_survey_complete") for host in self.hosts}, {1})
        self.group("pause", "--topic", f"{self.name}:1", "--wait")
        self.expect((2, True), (2, False))

    def test_without_a_commit_only_new_records_count(self):
        self.host.produce(self.name, {0: 7})
        self.host.produce(self.name, {1: 7}, FAR_AHEAD)
        member = self.member(**{"auto.offset.reset": "latest", "topic.metadata.refresh.interval.ms": 200})
        self.expect((None, False), (None, False))
        self.host.admin_client().create_partitions([NewPartitions(self.name, 3)])[self.name].result()
        self.host.produce(self.name, {1: 2, 2: 4}, LONG_AGO)
        wait_for("the new partition", lambda: len(member.owned) == 3)
        self.expect((None, False), (2, True, "no_commit"), (4, True, "no_commit"))

    def test_a_stopped_group_has_a_lag_in_partitions_without_a_commit(self) -> None:
        self.set_timeout(60_000)
        self.host.produce(self.name, {0: 1, 1: 9})
        self.host.commit(self.name, self.name, {0: 1})
        self.member().close()
        self.expect((0, False))
        self.host.admin_client().create_partitions([NewPartitions(self.name, 3)])[self.name].result()
        self.host.produce(self.name, {1: 5, 2: 2})
        self.expect((0, False), (5, False, "no_commit"), (2, False, "no_commit"))
        self.assertGreater(self.gauge("lag_seconds"), 0)

    def test_a_topic_without_any_commit_of_the_members_is_not_watched_beside_one_with_commits(self):
        def expect(lag, stuck, unwatched):
            wait_for(
                "the figures",
                lambda: (
                    self.gauge("lag"),
                    self.gauge("stuck_partitions"),
                    self.gauge("lag_seconds") > 0,
                    self.group("describe").count("not watched"),
                ),
                until=(lag, stuck, lag > 0, unwatched).__eq__,
            )

        self.host.create_topic(changelog := f"{self.name}-changelog", 1)
        self.host.commit(self.name, self.name, {0: 0, 1: 0})
        member = self.host.consumer(self.name, [self.name, changelog], "consumer", {})
        self.addCleanup(member.close)
        wait_for("its partitions", lambda: len(member.owned) == 3)
        self.group("pause", "--wait")
        self.group("resume")
        self.assertEqual([row["committed"] for row in self.rows()], [0, 0, 0])
        self.host.produce(changelog, {0: 5})
        expect(0, 0, 1)
        self.host.set_group_config(self.name, "lag.watched.topics", "*-changelog")
        self.host.produce(self.name, {0: 2})
        expect(7, 2, 0)
        self.host.set_group_config(self.name, "lag.watched.topics", "*-changelog,!*")
        expect(5, 1, 1)

    def test_a_streams_task_without_a_commit(self):
        self.host.produce(self.name, {0: 7})
        member = StreamsMember(
            self.host.connect(), self.name, "m", [{"SubtopologyId": "0", "SourceTopics": [self.name]}]
        )
        wait_for("its tasks", lambda: member.heartbeat() or any(row["member"] for row in self.rows()))
        self.host.produce(self.name, {0: 2, 1: 1})
        self.expect((2, True, "no_commit"), (1, True, "no_commit"))
        self.assertEqual(self.host.get(group_path(self.name, "members"))["stuck_count"], 2)

    def test_open_and_aborted_transactions_are_nothing_to_read(self):
        self.host.produce(self.name, {1: 1})
        self.host.commit(self.name, self.name, {0: 0, 1: 0})
        producer = self.transactional_producer()
        self.begin(producer, 40, 300_000)
        self.member()
        self.expect((40, False, "open_transaction"), (1, True))
        wait_for("the metric", lambda: self.gauge("blocked_partitions") == 1)
        producer.abort_transaction()
        self.expect((41, False, "nothing_to_read"), (1, True))
        self.assertEqual((self.rows()[0]["lag_seconds"], self.gauge("blocked_partitions")), (0, 0))
        self.host.produce(self.name, {0: 1})
        self.expect((42, True), (1, True))
        self.assertLess(self.gauge("lag_seconds"), 3600)

    def test_a_group_that_commits_within_an_open_transaction_can_read_it(self):
        producer = self.transactional_producer()
        self.begin(producer, 3)
        self.host.commit(self.name, self.name, {0: 1, 1: 0})
        self.member()
        self.expect((2, True), (0, False))
        producer.commit_transaction()

    def test_a_share_group_follows_its_isolation_level(self):
        producer = self.transactional_producer()
        self.begin(producer, 3)
        producer.abort_transaction()
        self.group("reset-offsets", "--create", "share", "--topic", self.name, "--to-earliest", "--execute")
        connection = self.host.connect()
        wait_for(
            "a member that never fetches",
            lambda: (
                connection.call(
                    "ShareGroupHeartbeat", {"GroupId": self.name, "MemberId": "m", "SubscribedTopicNames": [self.name]}
                )["ErrorCode"]
                == 0
            ),
        )
        self.expect((4, True), (0, False))
        self.host.set_group_config(self.name, "share.isolation.level", "read_committed")
        self.expect((4, False, "nothing_to_read"), (0, False))

    def test_deleted_records_are_reported_and_are_no_lag(self):
        self.host.produce(self.name, {0: 10, 1: 10})
        self.host.commit(self.name, self.name, {0: 2, 1: 2})
        starts = [TopicPartition(self.name, 0, 7), TopicPartition(self.name, 1, 10)]
        for future in self.host.admin_client().delete_records(starts).values():
            future.result()
        self.member()
        self.expect((3, True, "records_deleted"), (0, False, "records_deleted"))
        self.assertEqual(([row["deleted"] for row in self.rows()], self.gauge("deleted_records")), ([5, 8], 13))
        self.assertIn("5 records deleted unread", self.group("offsets"))

    def test_a_topic_that_no_member_reads_is_not_stuck(self):
        self.host.create_topic("abandoned", 1)
        for topic in ("abandoned", self.name):
            self.host.produce(topic, {0: 3})
            self.host.commit(self.name, topic, {0: 1})
        self.member()
        self.expect((2, False), (2, True), (None, False))

    def test_nothing_carries_over_to_a_topic_that_is_created_again(self):
        self.host.produce(self.name, {1: 9})
        self.member(**{"topic.metadata.refresh.interval.ms": 200})
        self.expect((None, False), (None, False))
        self.host.produce(self.name, {0: 5}, LONG_AGO)
        self.expect((5, True, "no_commit"), (None, False))
        self.host.admin_client().delete_topics([self.name])[self.name].result()
        self.host.create_topic(self.name, 2)
        self.host.produce(self.name, {0: 2, 1: 1}, int(time.time() - 7200) * 1000)
        self.expect((2, True, "no_commit"), (1, True, "no_commit"))
        self.assertEqual(round(self.gauge("lag_seconds") / 3600), 2)


class Restarts(unittest.TestCase):
    def test_a_stopped_group_lags_only_in_the_topics_of_its_last_members(self) -> None:
        host = self.enterContext(Host(SETTINGS))
        # The history lists too few moves of "wide" to name its second topic.
        for topic, partitions in {"old": 2, "a-many": 120, "orders": 2}.items():
            host.create_topic(topic, partitions)
        runs = [("wide", "consumer", ["a-many", "orders"])]
        runs += [(protocol, protocol, [topic]) for protocol in ("classic", "consumer") for topic in ("old", "orders")]
        for group, protocol, topics in runs:
            host.commit(group, topics[-1], {0: 0})
            member = host.consumer(group, topics, protocol)
            wait_for("its partitions", partial(getattr, member, "owned"))
            member.close()
        host.stop()
        host.crash_and_restart()
        host.admin_client().create_partitions([NewPartitions("orders", 3)])["orders"].result()
        host.produce("old", {1: 100})
        host.produce("orders", {1: 5, 2: 2})
        for _ in range(2):
            wait_for(
                "the lags",
                lambda: Scrape(host).by_group("muster_group_lag"),
                until={"wide": 7, "classic": 7, "consumer": 7}.__eq__,
            )
            host.crash_and_restart()


class Gateway(Embedded):
    @classmethod
    def start_hosts(cls, broker):
        return [cls.enterClassContext(Host(SETTINGS, arguments=["--upstream", broker.bootstrap]))]


class Hosts(Embedded):
    @classmethod
    def start_hosts(cls, broker):
        settings = {"offsets.topic.num.partitions": 2, "cluster.name": "stuck", "peer.bind": "127.0.0.1:0"}
        hosts = [cls.enterClassContext(Host(settings, arguments=["--upstream", broker.bootstrap])) for _ in range(2)]
        wait_for(
            "each host to have a shard",
            lambda: all(Scrape(host).value('muster_shards_active{space="groups"}') == 1 for host in hosts),
        )
        return hosts


if __name__ == "__main__":
    unittest.main()
