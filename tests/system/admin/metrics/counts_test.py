"""Known requests give exact counts in each mode, and the store's and the process's metrics match other sources."""

import os
import re
import resource
import time
import unittest
from contextlib import ExitStack
from pathlib import Path

from metered_hosts import FEW_SHARDS, bad_plugin, join, scrape, start_deployment, start_gateway
from support.kafka_codes import COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR, UNKNOWN_MEMBER_ID
from support.kafka_wire import frame, open_socket
from support.wait import wait_for
from system.admin.admin_host import Host

GROUPS = [f"g{number}" for number in range(4)]  # one in each shard


def rise(before, after, name):
    """Returns the increase of each series of `name` that changed, by its label values."""
    return {
        " ".join(re.findall(r'="(.*?)"', series)): value - before.get(series, 0)
        for series, value in after.items()
        if series.partition("{")[0] == name and value != before.get(series, 0)
    }


def heartbeat(connection, group):
    return connection.call("Heartbeat", {"GroupId": group, "MemberId": "m"})["ErrorCode"]


def fetch(connection, offsets, wait_ms=0):
    partitions = [
        {"Partition": index, "FetchOffset": offset, "PartitionMaxBytes": 1 << 24} for index, offset in offsets.items()
    ]
    request = {"MaxWaitMs": wait_ms, "MinBytes": 1, "Topics": [{"Topic": "t", "Partitions": partitions}]}
    return connection.call("Fetch", request, 12)["Responses"][0]["Partitions"]


def commit(connection, group, partitions):
    topics = [{"Name": "t", "Partitions": [{"PartitionIndex": index, "CommittedOffset": 1} for index in partitions]}]
    response = connection.call("OffsetCommit", {"GroupId": group, "Topics": topics}, 8)
    return sorted(partition["ErrorCode"] for topic in response["Topics"] for partition in topic["Partitions"])


class Counts(unittest.TestCase):
    def setUp(self):
        self.stack = self.enterContext(ExitStack())

    def start(self, settings=None, **options):
        host = self.stack.enter_context(Host(FEW_SHARDS | (settings or {}), **options))
        created = host.connect().call(
            "CreateTopics", {"Topics": [{"Name": "t", "NumPartitions": 2, "ReplicationFactor": 1}], "timeoutMs": 60000}
        )
        self.assertEqual(created["Topics"][0]["ErrorCode"], 0)
        return host

    def start_with_records(self):
        host = self.start()
        host.produce("t", {0: 20000})
        wait_for("the producer to disconnect", lambda: scrape(host)["muster_connections"] == 1)
        return host

    def check_known_requests(self, host):
        connection = host.connect()
        connection.call("FindCoordinator", {"CoordinatorKeys": GROUPS})
        wait_for("the shards", lambda: all(heartbeat(connection, group) == UNKNOWN_MEMBER_ID for group in GROUPS))
        wait_for("the topic", lambda: commit(connection, "g0", [0]) == [0])
        before = scrape(host)

        for group in GROUPS:
            heartbeat(connection, group)
        self.assertEqual(join(connection, "joined", "t"), 0)
        self.assertEqual(commit(connection, "g0", [0, 1]), [0, 0])
        self.assertEqual(commit(connection, "g1", [0, 7, 8]), [0, 3, 3])
        connection.call(
            "Metadata",
            {"Topics": [{"Name": "t"}, {"Name": "absent"}, {"Name": "bad name"}], "AllowAutoTopicCreation": False},
            12,
        )
        connection.call(
            "Produce",
            {
                "Acks": 1,
                "TimeoutMs": 60000,
                "TopicData": [{"Name": "t", "PartitionData": [{"Index": 7, "Records": b""}]}],
            },
            9,
        )
        # This error follows records, which the embedded broker sends from a file.
        read = fetch(connection, {0: 0, 1: 999})
        self.assertGreater(len(read[0]["Records"]), 100000)
        fetch(connection, {1: 0}, wait_ms=300)
        with open_socket(host.bootstrap) as newer:
            newer.sendall(frame(18, 99, b"\0"))  # ApiVersions v99
            self.assertTrue(newer.recv(1))
        after = scrape(host)

        requests = {
            "Heartbeat": 4,
            "FindCoordinator": 1,
            "ConsumerGroupHeartbeat": 1,
            "OffsetCommit": 2,
            "Metadata": 1,
            "Produce": 1,
            "Fetch": 2,
            "ApiVersions": 1,
        }
        self.assertEqual(rise(before, after, "muster_api_requests_total"), requests)
        self.assertEqual(rise(before, after, "muster_api_request_seconds_count"), requests)
        self.assertEqual(
            rise(before, after, "muster_api_errors_total"),
            {
                "Heartbeat UNKNOWN_MEMBER_ID": 4,
                "OffsetCommit UNKNOWN_TOPIC_OR_PARTITION": 1,
                "Metadata UNKNOWN_TOPIC_OR_PARTITION": 1,
                "Metadata INVALID_TOPIC_EXCEPTION": 1,
                "Produce UNKNOWN_TOPIC_OR_PARTITION": 1,
                "Fetch OFFSET_OUT_OF_RANGE": 1,
                "ApiVersions UNSUPPORTED_VERSION": 1,
            },
        )
        self.assertGreater(rise(before, after, "muster_api_request_seconds_sum")["Fetch"], 0.29)
        buckets = rise(before, after, "muster_api_request_seconds_bucket")
        self.assertLess(buckets.get("Fetch 0.25", 0), 2)
        self.assertEqual(buckets["Fetch 300"], 2)
        wait_for(
            "the total", lambda: rise(before, scrape(host), "muster_requests_total") == {"": sum(requests.values())}
        )
        return before, after

    def test_the_embedded_broker_counts_known_requests(self):
        self.check_known_requests(self.start_with_records())

    def test_the_gateway_counts_relayed_requests_too(self):
        self.check_known_requests(start_gateway(self.stack, self.start_with_records()))

    def test_a_forwarded_request_counts_only_on_the_host_of_its_client(self):
        entry, other = start_deployment(self.stack, self.start_with_records(), 2)
        before, after = self.check_known_requests(entry)
        self.assertGreater(rise(before, after, "muster_forwarded_requests_total")[""], 0)
        self.assertEqual(rise({}, scrape(other), "muster_api_requests_total"), {})

    def test_an_unknown_api_gets_no_series(self):
        host = self.start()
        before = scrape(host)
        with open_socket(host.bootstrap) as unknown:
            unknown.sendall(frame(999, 0))
            self.assertEqual(unknown.recv(1), b"")
        after = scrape(host)
        self.assertEqual(rise(before, after, "muster_refused_frames_total"), {"": 1})
        self.assertEqual(rise(before, after, "muster_api_requests_total"), {})

    def test_each_batch_is_timed_and_a_steady_heartbeat_has_none(self):
        host = self.start()
        connection = host.connect()
        connection.call("FindCoordinator", {"CoordinatorKeys": ["g"]})
        wait_for("the shard", lambda: commit(connection, "g", [0]) == [0])
        before = scrape(host)
        for _ in range(5):
            commit(connection, "g", [0, 1])
            heartbeat(connection, "g")
        after = scrape(host)
        self.assertEqual(rise(before, after, "muster_store_commit_seconds_count"), {"": 5})
        self.assertGreater(rise(before, after, "muster_store_commit_seconds_sum")[""], 0)
        self.assertEqual(rise({}, after, "muster_store_commit_failures_total"), {})

    def test_a_failed_commit_counts_under_its_cause(self):
        for plugin, cause, code, error in [
            ("store_commit_fails", "error", COORDINATOR_NOT_AVAILABLE, "COORDINATOR_NOT_AVAILABLE"),
            ("store_fences", "fenced", NOT_COORDINATOR, "NOT_COORDINATOR"),
        ]:
            with self.subTest(plugin):
                host = self.start({"bind.store": plugin}, arguments=bad_plugin(plugin))
                connection = host.connect()
                connection.call("FindCoordinator", {"CoordinatorKeys": ["g"]})
                wait_for("the shard", lambda: heartbeat(connection, "g") == UNKNOWN_MEMBER_ID)
                before = scrape(host)
                self.assertEqual(commit(connection, "g", [0]), [code])
                after = scrape(host)
                self.assertEqual(rise(before, after, "muster_store_commit_failures_total"), {cause: 1})
                self.assertEqual(rise(before, after, "muster_api_errors_total"), {f"OffsetCommit {error}": 1})
                self.assertEqual(after["muster_store_commit_seconds_count"], 0)

    def test_the_process_and_the_build_are_described(self):
        launched = time.time()
        host = self.start()
        process = Path(f"/proc/{host.process.pid}")
        before = scrape(host)
        for _ in range(40):
            host.connect()
        now = scrape(host)
        status = dict(re.findall(r"(\w+):\s+(\d+)", (process / "status").read_text()))
        ticks = (process / "stat").read_text().rpartition(")")[2].split()[11:13]
        self.assertTrue(launched - 1 < now["process_start_time_seconds"] < time.time())
        self.assertGreater(now["process_cpu_seconds_total"], before["process_cpu_seconds_total"])
        self.assertAlmostEqual(
            now["process_cpu_seconds_total"], sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK"), delta=0.5
        )
        self.assertAlmostEqual(now["process_resident_memory_bytes"] / 1024 / int(status["VmRSS"]), 1, delta=0.3)
        self.assertAlmostEqual(now["process_virtual_memory_bytes"] / 1024 / int(status["VmSize"]), 1, delta=0.3)
        self.assertAlmostEqual(now["process_threads"], int(status["Threads"]), delta=4)
        self.assertEqual(now["process_max_fds"], resource.prlimit(host.process.pid, resource.RLIMIT_NOFILE)[0])
        wait_for("the descriptors", lambda: abs(scrape(host)["process_open_fds"] - len(os.listdir(process / "fd"))) < 4)
        (build,) = rise({}, now, "muster_build_info").items()
        version = re.search(r"starting Muster.* version=(\S+)", host.log())[1]
        self.assertRegex(build[0], rf"^(\S+ )?\d+\.\d+ {re.escape(version)}$")
        self.assertEqual(build[1], 1)


if __name__ == "__main__":
    unittest.main()
