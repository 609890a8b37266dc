"""`muster group skip`, with librdkafka consumers that fail at a record. The classes at the end are the three modes."""

import contextlib
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import AcknowledgeType, Consumer, KafkaException, Producer, ShareConsumer, TopicPartition
from confluent_kafka.admin import NewTopic
from steered_groups import SETTINGS, TOKEN, SteeringTest, commit_as
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Host, group_path
from system.admin.wire_members import StreamsMember

GOOD, BAD = b"good" * 50, b"poison" * 50
BROKER = {**SETTINGS, "log.cleaner.backoff.ms": 100}


class Application(threading.Thread):
    """Reads the topic that has its group's name. At a bad record it tries again, or restarts if it `crashes`."""

    def __init__(self, host, group, protocol, crashes=False):
        super().__init__(daemon=True)
        self.config = {"bootstrap.servers": host.bootstrap, "group.id": group, "fetch.wait.max.ms": 50}
        self.group, self.protocol, self.crashes = group, protocol, crashes
        self.done, self.failed, self.stopping = [], [], threading.Event()
        self.start()

    def stop(self):
        self.stopping.set()
        self.join(TIMEOUT_S)

    def run(self):
        while not self.stopping.wait(0.05):
            own = {"heartbeat.interval.ms": 100} if self.protocol == "classic" else {}
            consumer = Consumer(
                {
                    **self.config,
                    **own,
                    "group.protocol": self.protocol,
                    "enable.auto.commit": False,
                    "auto.offset.reset": "earliest",
                }
            )
            consumer.subscribe([self.group])
            self.consume(consumer)
            consumer.close()

    def consume(self, consumer):
        while not self.stopping.is_set():
            record = consumer.poll(0.05)
            if record is None or record.error():
                continue
            with contextlib.suppress(KafkaException):  # The partition may have been revoked.
                if record.value() != BAD:
                    consumer.commit(record, asynchronous=False)
                    self.done.append(record.offset())
                    continue
                self.failed.append(record.offset())
                if self.crashes:
                    return
                consumer.seek(TopicPartition(self.group, 0, record.offset()))
                time.sleep(0.05)


class Skips:
    """Each test has a group and a topic of one partition, both with its own name."""

    def setUp(self):
        self.name = self._testMethodName
        self.skip_words = ("skip", self.name, "--topic", f"{self.name}:0")

    def create(self, **config):
        self.host.admin_client().create_topics([NewTopic(self.name, 1, 1, config=config)])[self.name].result(TIMEOUT_S)

    def producer(self, **config):
        producer = Producer({"bootstrap.servers": self.host.bootstrap, "linger.ms": 1000, **config})
        producer.list_topics(self.name, TIMEOUT_S)
        if "transactional.id" in config:
            producer.init_transactions(TIMEOUT_S)
        return producer

    def put(self, *values, producer=None):
        producer = self.producer() if producer is None else producer
        for value in values:
            producer.produce(self.name, value, partition=0)
        self.assertEqual(producer.flush(TIMEOUT_S), 0)

    def put_transactions(self):
        """The records are 0 good, 2 aborted, 4 bad and 6 good."""
        producer = self.producer(**{"transactional.id": self.name})
        for value in (GOOD, b"aborted", BAD, GOOD):
            producer.begin_transaction()
            self.put(value, producer=producer)
            (producer.abort_transaction if value == b"aborted" else producer.commit_transaction)(TIMEOUT_S)
        return producer

    def failing(self, protocol, crashes=False):
        application = Application(self.host, self.name, protocol, crashes)
        self.addCleanup(application.stop)
        wait_for("the bad record", lambda: application.failed)
        return application

    def skip(self, *words):
        return self.json(*self.skip_words, *words)

    def undo(self, *words):
        self.run_ok("reset-offsets", self.name, "--undo", "--execute", *words)

    def last_action(self):
        action = self.json("history", self.name)["actions"][0]
        return [action[key] for key in ("action", "subject", "from", "to")]

    def check_running(self, protocol, crashes=False):
        self.create()
        self.put_transactions()
        application = self.failing(protocol, crashes)
        shown = self.run_ok(*self.skip_words, "--dry-run")
        self.assertRegex(shown, rf" 0 +4 +\d{{4}}-\S+Z +{len(BAD)}\n")
        self.assertNotIn("poison", shown)
        self.assertEqual(self.committed(self.name), [1])
        self.assertEqual(self.skip()["offset"], 4)
        wait_for("the next record", lambda: application.done == [0, 6])
        self.assertEqual(self.last_action(), ["skip", f"{self.name}-0 offset 4", "1", "5"])
        self.refused("has passed offset 4", *self.skip_words, "--offset", "4")
        self.refused("no unread record", *self.skip_words)
        application.failed.clear()
        self.undo("--live")
        wait_for("the bad record again", lambda: 4 in application.failed)

    def test_consumer(self):
        self.check_running("consumer")

    def test_classic(self):
        self.check_running("classic")

    def test_consumer_in_a_crash_loop(self):
        self.check_running("consumer", crashes=True)

    def test_classic_in_a_crash_loop(self):
        self.check_running("classic", crashes=True)

    def test_a_stopped_group_keeps_its_type_and_a_paused_one_its_pause(self):
        self.create()
        self.put(GOOD, BAD, BAD, GOOD)
        self.failing("classic").stop()
        self.assertEqual(self.skip()["offset"], 1)
        wait_for("the old type", lambda: self.host.get(group_path(self.name))["type"] == "classic")
        application = self.failing("classic")
        self.run_ok("pause", self.name, "--wait")
        self.assertEqual(self.skip()["offset"], 2)
        self.assertIn("PAUSED", self.run_ok("describe", self.name))
        self.run_ok("resume", self.name)
        wait_for("the next record", lambda: application.done == [3])

    def test_without_a_commit_old_records_need_an_offset(self):
        self.create()
        self.put(BAD, GOOD)
        application = self.failing("consumer")
        self.refused("add --offset 0", *self.skip_words)
        self.assertIsNone(self.skip("--offset", "0")["old_offset"])
        wait_for("the next record", lambda: application.done == [1])

    def test_without_a_commit_the_first_record_of_a_new_partition_goes(self):
        self.create()
        member = self.host.consumer(self.name, [self.name])
        self.addCleanup(member.close)
        wait_for("the partition", lambda: member.owned)
        self.put(BAD, GOOD)
        self.assertEqual(self.skip()["offset"], 0)
        self.assertEqual(self.committed(self.name), [1])
        self.undo("--live")
        self.assertIsNone(self.json("offsets", self.name)["offsets"][0]["committed"])

    def test_an_offset_names_a_record_and_what_else_goes(self):
        self.create()
        producer = self.put_transactions()
        self.host.commit(self.name, self.name, {0: 1})
        self.refused("the next record is at 4", *self.skip_words, "--offset", "3")
        self.refused("no record at or after offset 99", *self.skip_words, "--offset", "99")
        self.assertIsNone(self.skip("--offset", "2", "--dry-run")["also_skipped_from"])
        route = group_path(self.name, "skip")
        self.assertIn("gone back from 3", self.host.request("POST", f"{route}?topic={self.name}:0&old_offset=3").text)
        self.assertIn(
            "also skips the records at offsets 2 to 5", self.run_ok(*self.skip_words, "--offset", "6", "--dry-run")
        )
        self.assertEqual(self.host.post(route, topic=f"{self.name}:0", offset=6, old_offset=1)["also_skipped_from"], 2)
        self.assertEqual(self.committed(self.name), [7])
        producer.begin_transaction()
        self.put(GOOD, producer=producer)
        self.refused("open transaction at offset 8", *self.skip_words)
        producer.abort_transaction(TIMEOUT_S)
        self.undo()
        self.assertEqual(self.committed(self.name), [1])
        for deletion in self.host.admin_client().delete_records([TopicPartition(self.name, 0, 5)]).values():
            deletion.result(TIMEOUT_S)
        self.assertEqual(self.skip()["offset"], 6)

    def test_mistakes_are_refused(self):
        self.create()
        self.put(BAD)
        self.host.commit(self.name, self.name, {0: 0})
        for topic in ("t", "t:0,1", "t:0-1"):
            self.refused("must name one partition", "skip", self.name, "--topic", topic, code=2)
        for words in (["--offset", "-1"], ["--offset", "x"], ["--offset", ""], ["--topic", "t:1"]):
            self.refused(words[0], *self.skip_words, *words, code=2)
        self.refused("the last partition is 0", "skip", self.name, "--topic", f"{self.name}:1")
        self.refused(f"did you mean '{self.name}'", "skip", self.name, "--topic", f"{self.name}x:0")
        for query in ("", f"?topic={self.name}:0&offset="):
            self.assertEqual(self.host.request("POST", group_path(self.name, "skip") + query).status, 400)
        self.assertEqual(self.committed(self.name), [0])

    def test_compacted_batches_of_every_codec(self):
        self.create(**{"cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0"})
        codecs, began = ("none", "gzip", "snappy", "lz4", "zstd"), int(time.time() - 60) * 1000
        for codec in codecs:
            producer = self.producer(**{"compression.type": codec})
            for number, key in enumerate(("replaced", codec, "replaced")):
                producer.produce(self.name, BAD, key, partition=0, timestamp=began + number, headers={"h": b"12"})
            producer.flush(TIMEOUT_S)
        self.host.commit(self.name, self.name, {0: 0})

        def is_compacted():
            producer.produce(self.name, GOOD, "replaced", partition=0)
            producer.flush(TIMEOUT_S)
            return "was deleted" in self.host.command("group", *self.skip_words, "--offset", "14", "--dry-run").stderr

        wait_for("the compaction", is_compacted)
        for number, codec in enumerate(codecs):
            skipped = self.skip()
            self.assertEqual(
                [skipped[key] for key in ("offset", "timestamp_ms", "bytes", "also_skipped_from")],
                [3 * number + 1, began + 1, len(BAD) + len(codec) + 3, None],
            )

    def test_a_group_that_moves_meanwhile_skips_nothing(self):
        self.create()
        self.put(*[GOOD] * 10)
        self.host.commit(self.name, self.name, {0: 3})
        member = self.host.consumer(self.name, [self.name])
        self.addCleanup(member.close)
        for offset, why in ((4, "has passed the record meanwhile"), (2, "gone back from 4 to 2")):
            wait_for("the partition", lambda: member.owned)
            member.may_revoke.clear()
            with ThreadPoolExecutor() as pool:
                refusal = pool.submit(self.refused, why, *self.skip_words)
                wait_for("the skip", lambda: self.host.get(group_path(self.name, "steering"))["reset"])
                owner = self.host.get(group_path(self.name, "members"))["members"][0]
                self.assertEqual(
                    commit_as(self.host.connect(), owner["id"], owner["epoch"], offset, self.name, self.name), 0
                )
                member.may_revoke.set()
                refusal.result()
            self.assertEqual(self.committed(self.name), [offset])
            self.assertEqual(self.last_action()[0], "skip-failed")

    def test_streams_skips_in_sources_and_repartition_topics(self):
        self.create()
        inner = f"{self.name}-by-key"
        self.host.create_topic(inner, 1)
        for topic in (self.name, inner):
            self.host.produce(topic, {0: 3})
            self.host.commit(self.name, topic, {0: 1})
        member = StreamsMember(
            self.host.connect(),
            self.name,
            "m",
            [
                {"SubtopologyId": "0", "SourceTopics": [self.name], "RepartitionSinkTopics": [inner]},
                {
                    "SubtopologyId": "1",
                    "RepartitionSourceTopics": [{"Name": inner}],
                    "StateChangelogTopics": [{"Name": f"{self.name}-log"}],
                },
            ],
        )
        wait_for("the tasks", lambda: member.heartbeat() or self.host.get(group_path(self.name))["state"] == "Stable")
        with ThreadPoolExecutor() as pool:
            skips = pool.submit(
                lambda: [self.json("skip", self.name, "--topic", f"{topic}:0") for topic in (self.name, inner)]
            )
            wait_for("the skips", lambda: member.heartbeat() or skips.done())
        self.assertEqual([one["offset"] for one in skips.result()], [1, 1])
        self.assertEqual(self.committed(self.name), [2, 2])
        self.refused("not a source topic", "reset-offsets", self.name, "--undo", "--live")

    def share_consumer(self):
        consumer = ShareConsumer(
            {
                "bootstrap.servers": self.host.bootstrap,
                "group.id": self.name,
                "share.acknowledgement.mode": "explicit",
                "fetch.wait.max.ms": 50,
            }
        )
        consumer.subscribe([self.name])
        return contextlib.closing(consumer)

    def settle(self, consumer, records):
        """Releases the bad records and accepts the others. Returns their offsets and delivery counts."""
        for record in records:
            consumer.acknowledge(record, AcknowledgeType.RELEASE if record.value() == BAD else AcknowledgeType.ACCEPT)
        consumer.commit_sync()
        return [(record.offset(), record.delivery_count()) for record in records]

    def test_a_share_group_archives_and_restores_just_that_record(self):
        self.create()
        self.host.set_group_config(self.name, "share.auto.offset.reset", "earliest")
        self.put(GOOD, BAD, GOOD, BAD, GOOD)
        with self.share_consumer() as consumer:

            def poll():
                return wait_for("records", lambda: consumer.poll(0.1))

            held = poll()
            self.assertIsNone(self.skip("--offset", "3")["also_skipped_from"])
            self.assertEqual(len(self.settle(consumer, held)), 5)
            self.assertEqual(self.settle(consumer, poll()), [(1, 2)])
        self.refused("already accepted", *self.skip_words, "--offset", "2")
        self.assertEqual(self.skip()["new_offset"], 5)
        self.assertEqual(self.json("offsets", self.name)["offsets"][0]["lag"], 0)
        self.undo("--live")
        self.assertEqual(self.last_action(), ["skip-undo", f"{self.name}-0 offset 1", "5", "1"])
        self.assertEqual(self.json("offsets", self.name)["offsets"][0]["lag"], 1)
        with self.share_consumer() as consumer:
            self.assertEqual(self.settle(consumer, poll()), [(1, 1)])
        self.undo("--live")
        self.assertEqual(self.committed(self.name), [5])

    def test_a_share_group_follows_its_isolation_level(self):
        self.create()
        self.put_transactions()
        self.run_ok(
            "reset-offsets", self.name, "--create", "share", "--topic", self.name, "--to-offset", "1", "--execute"
        )
        self.assertEqual(self.skip("--dry-run")["offset"], 2)
        self.host.set_group_config(self.name, "share.isolation.level", "read_committed")
        self.assertEqual([self.skip()["offset"] for _ in range(2)], [4, 6])
        self.undo()
        self.assertEqual(self.committed(self.name), [6])


class Embedded(Skips, SteeringTest):
    @classmethod
    def setUpClass(cls):
        cls.host = cls.enterClassContext(Host(BROKER, token=TOKEN))


class Gateway(Skips, SteeringTest):
    @classmethod
    def setUpClass(cls):
        arguments = ["--upstream", cls.enterClassContext(Host(BROKER)).bootstrap]
        cls.host = cls.enterClassContext(Host(SETTINGS, token=TOKEN, arguments=arguments))


class Hosts(Skips, SteeringTest):
    @classmethod
    def setUpClass(cls):
        arguments = ["--upstream", cls.enterClassContext(Host(BROKER)).bootstrap]
        # The host that has not relayed a topic's creation learns of it only at this interval.
        settings = {
            "offsets.topic.num.partitions": 2,
            "cluster.name": "skips",
            "peer.bind": "127.0.0.1:0",
            "upstream.metadata.interval.ms": 50,
        }
        hosts = [cls.enterClassContext(Host(settings, token=TOKEN, arguments=arguments)) for _ in range(2)]
        wait_for(
            "a shard on each host",
            lambda: all('\nmuster_shards_active{space="groups"} 1\n' in host.get("/metrics") for host in hosts),
        )
        cls.host = hosts[0]


if __name__ == "__main__":
    unittest.main()
