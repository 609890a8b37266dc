"""Order by key and the retry delay, as real share consumers see them. With KAFKA_UPSTREAM, the hosts are gateways."""

import json
import os
import re
import tempfile
import time
import unittest
from contextlib import ExitStack, contextmanager
from itertools import count, pairwise
from pathlib import Path
from random import Random

from support.host import Host
from support.wait import wait_for
from system.cluster.faults.history import History
from system.faults.reload.deployments import command
from system.key_order.topic import Job, Topic
from system.key_order.workers import CLIENTS, Workers, program
from system.trial.link import Link
from system.trial.link import Path as Network
from system.trial.servers import reserve_ports

UPSTREAM = os.environ.get("KAFKA_UPSTREAM")
CODECS = ("none", "gzip", "snappy", "lz4", "zstd")
SHORT_DELAY = {"share.release.backoff.mode": "fixed", "share.release.backoff.ms": 200}


class Fixture(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.random = Random(1)

    def serve(self, settings=None, name="host"):
        mode = ["--upstream", UPSTREAM] if UPSTREAM else ["--set", "log.cleaner.backoff.ms=100"]
        self.host = self.enterContext(Host(self.work, settings, mode, name=name).start())
        self.host.await_ready()
        self.broker = UPSTREAM or self.host.bootstrap
        return self.host

    def consume(self, topic, configs, consumers=(2, 2, 2)):
        """Returns when the consumers, whose numbers are those of CLIENTS, have joined."""
        topic.configure_group(self.host, configs)
        workers = self.enterContext(Workers(self.work, self.host.bootstrap, topic.name))
        for client, number in zip(CLIENTS, consumers):
            if number:
                workers.start(program(client, self.work), [f"{client}-{n}" for n in range(number)])
        workers.until("all to join", lambda: self.report(topic).get("member_count") == sum(consumers))
        return workers

    def report(self, topic):
        response = self.host.http("GET", f"/api/v1/groups/{topic.name}")
        self.assertIn(response.status, (200, 404), response.text)
        return json.loads(response.body).get("report", {}) if response.status == 200 else {}

    def queues(self, topic, field):
        return [one.get("queue", {}).get(field) for one in self.report(topic)["share_partitions"]]

    def jobs(self, number, keys, work_ms):
        return [Job(self.random.randrange(keys), work_ms, int(self.random.random() < 0.05)) for _ in range(number)]

    def assert_delays(self, workers, least_s):
        retries = [(one, then) for works in workers.by_key() for one, then in pairwise(works) if not one["ok"]]
        self.assertTrue(retries)
        for one, then in retries:
            # The host counts whole milliseconds.
            self.assertGreater(then["began"] - one["time"], least_s(one["count"]) - 0.002, (one, then))


class Short(Fixture):
    def test_a_released_record_waits_and_blocks_its_key(self):
        self.serve()
        topic = Topic(self.broker)
        workers = self.consume(topic, SHORT_DELAY, (0, 4, 0))
        for codec in CODECS:
            topic.write(self.jobs(60, 20, 2), codec)
        workers.finish(topic.read())
        self.assert_delays(workers, lambda _: 0.2)


class Order(Fixture):
    def test_sixteen_consumers_keep_the_order_through_codecs_aborts_and_compaction(self):
        self.serve()
        topic = Topic(
            self.broker, 1, {"cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0"}
        )
        for codec in CODECS:
            topic.write(self.jobs(400, 1000, 5), codec)
        new_keys = count(1000)

        def roll():
            topic.write([Job(next(new_keys))])
            return [record.key for record in topic.read()]

        compacted = wait_for("compaction", roll, until=lambda keys: len(keys) == len(set(keys)), pause=0.5)
        topic.stop_compaction()
        workers = self.consume(topic, {**SHORT_DELAY, "share.isolation.level": "read_committed"}, (6, 5, 5))
        for codec in CODECS:
            for commits in (True, False, None):
                topic.write(self.jobs(1000, 1000, 5), codec, commits)
        workers.finish(
            wait_for("the markers", topic.read, until=lambda records: len(records) == len(compacted) + 10_000)
        )
        self.assert_delays(workers, lambda _: 0.2)
        self.assertEqual(len(workers.members("work")), 16)
        self.assertEqual(workers.events["error"], [])


class Delay(Fixture):
    def outage(self, ordering):
        self.serve()
        topic, letters = (
            Topic(self.broker),
            Topic(self.broker, 1, {"errors.deadletterqueue.group.enable": "true"}, "dlq"),
        )
        workers = self.consume(
            topic,
            {
                "share.ordering": ordering,
                "share.release.backoff.mode": "exponential",
                "errors.deadletterqueue.topic.name": letters.name,
            },
        )
        with workers.switched("outage"):
            topic.write(Job(n % 100 if ordering == "key" else n) for n in range(500))
            workers.until("a failure", lambda: workers.events["work"])
            time.sleep(10)
        workers.finish(topic.read())
        self.assert_delays(workers, lambda deliveries: 2 ** (deliveries - 1))
        self.assertEqual(letters.read(), set())

    def test_an_outage_of_ten_seconds_causes_no_dead_letter_with_order(self):
        self.outage("key")

    def test_an_outage_of_ten_seconds_causes_no_dead_letter_without_order(self):
        self.outage("none")

    def test_fifty_thousand_records_pass_a_delayed_one(self):
        self.serve()
        for ordering, waiting in (("key", 2), ("none", 1)):
            topic = Topic(self.broker)
            with (
                self.subTest(ordering),
                self.consume(
                    topic,
                    {
                        "share.ordering": ordering,
                        "share.release.backoff.mode": "fixed",
                        "share.release.backoff.ms": 600_000,
                        "share.release.backoff.max.ms": 600_000,
                    },
                ) as workers,
            ):
                topic.write([Job("late", failures=1)])
                workers.until("the failure", lambda: workers.events["work"])
                topic.write(
                    [Job("late")] * (waiting - 1) + [Job(n % 1000 if ordering == "key" else n) for n in range(50_000)],
                    "lz4",
                )
                workers.finish({record for record in topic.read() if record.offset >= waiting})
                self.assertEqual(self.queues(topic, "delayed"), [1])


class Memory(Fixture):
    def test_200_partitions_of_large_records_advance_with_a_small_cache(self):
        cache, value = 64 << 20, b"." * 1_000_000
        self.serve({"group.share.ordering.cache.bytes": cache})
        topic = Topic(self.broker, 200)
        for codec in ("none", "zstd", "lz4") * 2:
            topic.write((Job("key", 10, value=value, partition=partition) for partition in range(200)), codec)
        records = topic.read()
        workers = self.consume(topic, {})
        cached = []
        workers.until(
            "all records",
            lambda: cached.append(self.host.metric("muster_share_ordering_cached_bytes")) or workers.done >= records,
        )
        workers.finish(records)
        resident = int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{self.host.process.pid}/status").read_text())[1]) << 10
        print(
            f"at most {max(cached) / 1e6:.0f} MB cached and {resident / 1e6:.0f} MB resident, for 1,200 MB of records"
        )
        # Every partition may hold one record beyond the cache.
        limit = cache + 200 * len(value)
        self.assertTrue(0 < max(cached) <= limit, max(cached))
        self.assertLess(resident, 2 * limit)


class Unreadable(Fixture):
    def stop_and_pass(self, value, codec, damage, cause, remedy):
        self.serve()
        for client in CLIENTS:
            topic = Topic(self.broker, 2)
            topic.write(Job(n % 3) for n in range(10))
            topic.write([Job(0, value=value)], codec)
            topic.write(Job(n % 3, partition=n % 2) for n in range(20))
            records = topic.read()
            damage(topic)
            with self.subTest(client), self.consume(topic, {}, [2 * (one == client) for one in CLIENTS]) as workers:
                workers.until("the partition to stop", lambda: any(self.queues(topic, "problem")))
                # franz-go fetches again after CORRUPT_MESSAGE, and does not tell the application.
                if client != "franz-go":
                    workers.until("the client's error", lambda: workers.events["error"])
                    self.assertRegex(workers.events["error"][0]["why"], f"corrupt .*{topic.name}-0")
                self.assertRegex(self.queues(topic, "problem")[0], f"offsets 10 to 10: .*{cause}")
                topic.write(Job(n % 3, partition=1) for n in range(30))
                records |= topic.read([1])
                workers.finish({record for record in records if record.partition == 1 or record.offset < 10})
                command(self.host, "group", remedy[0], topic.name, "--topic", f"{topic.name}:0", *remedy[1:])
                workers.finish({record for record in records if (record.partition, record.offset) != (0, 10)})
                self.assertEqual(self.queues(topic, "problem"), ["", ""])

    def test_an_oversized_batch_stops_only_its_partition_until_it_is_skipped(self):
        self.stop_and_pass(bytes(70 << 20), "zstd", lambda _: None, "expands beyond", ["skip"])

    def test_a_damaged_batch_stops_only_its_partition_until_a_live_reset(self):
        value = b"the disk changes this value"

        def damage(topic):
            folder = Path(topic.on_kafka()[0]) if UPSTREAM else self.host.data_dir
            [segment] = [path for path in folder.rglob("*") if path.is_file() and value in path.read_bytes()]
            with segment.open("r+b") as file:
                file.seek(file.read().index(value))
                file.write(b"?")

        self.stop_and_pass(
            value, "none", damage, "(?i:crc|checksum)", ["reset-offsets", "--to-offset", 11, "--live", "--execute"]
        )


class Faults(Fixture):
    """Needs KAFKA_UPSTREAM."""

    def test_no_work_overlaps_or_is_lost_when_a_connection_a_consumer_and_a_host_fail(self):
        first = reserve_ports(self.enterContext(ExitStack()))
        bootstrap, ports = f"127.0.0.1:{first}", [first + 5, first + 10]
        link = Link(History(self.work / "link"), {first + node: [port + node for port in ports] for node in range(5)})
        hosts = [
            self.serve(
                {
                    "cluster.name": self.work.name,
                    "offsets.topic.num.partitions": 2,
                    "peer.bind": f"127.0.0.1:{port + 20}",
                    "listener.bind": f"127.0.0.1:{port}",
                    "listener.advertised": bootstrap,
                    "group.share.min.session.timeout.ms": 20_000,
                },
                f"host{port}",
            )
            for port in ports
        ]
        wait_for(
            "a shard on each host",
            lambda: all(
                'muster_shards_active{space="groups"} 1\n' in host.http("GET", "/metrics").text for host in hosts
            ),
        )
        topic = Topic(self.broker, 3)
        topic.configure_group(
            self.host,
            {
                **SHORT_DELAY,
                "share.session.timeout.ms": 20_000,
                "share.record.lock.duration.ms": 60_000,
                "share.delivery.count.limit": 10,
            },
        )
        workers = self.enterContext(Workers(self.work, bootstrap, topic.name))
        # The link knows members by names of this form.
        java, librdkafka, doomed = ([f"s0g0-pod{pod}-{n}" for n in range(size)] for pod, size in enumerate((4, 4, 1)))
        link.paths |= {member: Network() for member in java + librdkafka + doomed}
        for client, members in (("java", java), ("librdkafka", librdkafka), ("librdkafka", doomed)):
            workers.start(program(client, self.work), members)

        def write():
            topic.write(job._replace(partition=job.key % 3) for job in self.jobs(60, 300, 10))

        @contextmanager
        def at_work(*members):
            """These members have a record in hand throughout. The others then have time to take it, if the host lets them."""
            workers.events["holding"].clear()
            with workers.switched(*members):
                workers.until(
                    "the members to be at work", lambda: write() or workers.members("holding") >= set(members)
                )
                yield
                write()
                time.sleep(5)
            workers.finish(topic.read(), may_repeat=True)

        workers.until("all to work", lambda: write() or len(workers.members("work")) == 9)
        with at_work(java[0], librdkafka[0]):
            for member in (java[0], librdkafka[0]):
                link.disconnect(member)
        with at_work(*doomed):
            workers.kill(*doomed)
        with at_work(java[1], librdkafka[1]):
            self.host, owner = sorted(
                hosts, key=lambda host: host.metric("kafka_server_sharesessioncache_sharesessionscount")
            )
            owner.kill()
            wait_for(
                "sessions on the other host",
                lambda: self.host.metric("kafka_server_sharesessioncache_sharesessionscount") >= 6,
                pause=0.5,
            )


if __name__ == "__main__":
    unittest.main(verbosity=2)
