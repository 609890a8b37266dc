"""A share group's start offsets on both sides of a gateway. The upstream is KAFKA_UPSTREAM, or else a second Muster."""

import os
import shutil
import tempfile
import unittest
import uuid
from contextlib import closing
from pathlib import Path

from support.host import Host, Settings
from support.kafka_codes import NON_EMPTY_GROUP
from support.kafka_wire import Connection, Message, errors_in
from support.record_batch import BATCH
from support.wait import wait_for

ACCEPT = 1
QUICK = {
    "offsets.topic.num.partitions": 2,
    "store.sync": "os",
    "group.initial.rebalance.delay.ms": 0,
    "group.share.assignment.interval.ms": 0,
}


class Worker:
    """The member of a share group that reads partition 0 of the topic with the group's name."""

    def __init__(self, address: str, group: str) -> None:
        self.server = Connection(address).negotiate()
        self.member = {"GroupId": group, "MemberId": uuid.uuid4().hex[:21] + "A"}
        self.epoch = self.session = 0
        self.topic_id = b""
        wait_for("an assignment", self.heartbeat)

    def heartbeat(self) -> bytes:
        join = {} if self.epoch else {"SubscribedTopicNames": [self.member["GroupId"]]}
        response = self.server.call("ShareGroupHeartbeat", self.member | join | {"MemberEpoch": self.epoch})
        self.epoch = 0 if response["ErrorCode"] else response["MemberEpoch"]
        for topic in (response["Assignment"] or {}).get("TopicPartitions", []):
            self.topic_id = topic["TopicId"]
        return self.topic_id

    def in_session(self, api: str, request: Message, partition: Message) -> Message:
        topics = [{"TopicId": self.topic_id, "Partitions": [partition]}]
        response = self.server.call(api, self.member | request | {"ShareSessionEpoch": self.session, "Topics": topics})
        assert response["ErrorCode"] == 0, response
        self.session += 1
        return response

    def fetch(self) -> list[int]:
        limits = {"MaxWaitMs": 100, "MinBytes": 1, "MaxRecords": 500, "BatchSize": 500}
        return [
            offset
            for topic in self.in_session("ShareFetch", limits, {})["Responses"]
            for acquired in topic["Partitions"][0]["AcquiredRecords"]
            for offset in range(acquired["FirstOffset"], acquired["LastOffset"] + 1)
        ]

    def accept(self, jobs: list[int]) -> None:
        batches = [{"FirstOffset": job, "LastOffset": job, "AcknowledgeTypes": [ACCEPT]} for job in jobs]
        assert not errors_in(self.in_session("ShareAcknowledge", {}, {"AcknowledgementBatches": batches}))

    def work(self) -> list[int]:
        """Returns the offsets of the next jobs, which it accepts."""
        jobs = wait_for("a job", self.fetch)
        self.accept(jobs)
        return jobs

    def stop(self) -> None:
        self.server.call("ShareAcknowledge", self.member | {"ShareSessionEpoch": -1})
        self.server.call("ShareGroupHeartbeat", self.member | {"MemberEpoch": -1})
        self.server.close()


class Fixture(unittest.TestCase):
    upstream_settings: Settings = {}

    def setUp(self) -> None:
        self.name = f"jobs-{uuid.uuid4().hex[:8]}"
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.upstream = os.environ.get("KAFKA_UPSTREAM", "")
        if not self.upstream:
            host = self.enterContext(Host(self.work, {**QUICK, **self.upstream_settings}, name="upstream").start())
            host.await_ready()
            self.upstream = host.bootstrap
        self.kafka = self.enterContext(closing(Connection(self.upstream))).negotiate()
        # The records have the timestamp 0.
        configs = [{"Name": "retention.ms", "Value": "-1"}]
        topic = {"Name": self.name, "NumPartitions": 1, "ReplicationFactor": 1, "Configs": configs}
        self.assertEqual(errors_in(self.kafka.call("CreateTopics", {"Topics": [topic], "timeoutMs": 30_000})), set())
        wait_for("the coordinator", lambda: not errors_in(self.kafka.call("FindCoordinator", {"Key": self.name}, 3)))
        self.end = 0
        self.produce(3)  # These are older than the group.

    def start_gateway(self, settings: Settings | None = None) -> None:
        options = {**QUICK, "upstream.offsets.name": self.name, **(settings or {})}
        self.gateway = self.enterContext(Host(self.work, options, ["--upstream", self.upstream]).start())
        self.gateway.await_ready()

    def lose_directory(self) -> None:
        self.gateway.kill()
        shutil.rmtree(self.gateway.data_dir)
        self.start_gateway()

    def produce(self, count: int) -> list[int]:
        request = {
            "Acks": -1,
            "TimeoutMs": 30_000,
            "TopicData": [{"Name": self.name, "PartitionData": [{"Records": BATCH}]}],
        }
        for _ in range(count):
            wait_for("the leader", lambda: not errors_in(self.kafka.call("Produce", request, 9)))
        self.end += count
        return list(range(self.end - count, self.end))

    def worker(self, address: str = "") -> Worker:
        worker = Worker(address or self.gateway.bootstrap, self.name)
        self.addCleanup(worker.server.close)
        return worker

    def begin(self, address: str = "") -> tuple[Worker, int]:
        """Starts a new group. Returns its worker and its first job, which is not acknowledged."""
        worker = self.worker(address)
        first = wait_for("the first job", lambda: self.produce(1) and worker.fetch())[0]
        self.assertGreaterEqual(first, 3)
        return worker, first

    def run_new_group(self, address: str = "") -> None:
        """Leaves a stopped group that has done all jobs."""
        worker, first = self.begin(address)
        while worker.fetch():
            pass
        worker.accept(list(range(first, self.end)))
        worker.stop()

    def do_jobs(self, address: str = "") -> list[int]:
        worker, jobs = self.worker(address), list[int]()
        while self.end - 1 not in jobs:
            jobs += worker.work()
        worker.stop()
        return jobs

    def start_offsets(self, server: Connection) -> list[int]:
        [group] = server.call("DescribeShareGroupOffsets", {"Groups": [{"GroupId": self.name}]})["Groups"]
        return [one["StartOffset"] for topic in group["Topics"] for one in topic["Partitions"]]

    def await_copy(self, offset: int) -> None:
        wait_for("the upstream's copy", lambda: self.start_offsets(self.kafka), until=lambda got: got == [offset])

    def reset(self, server: Connection, offset: int) -> Message:
        topics = [{"TopicName": self.name, "Partitions": [{"StartOffset": offset}]}]
        return server.call("AlterShareGroupOffsets", {"GroupId": self.name, "Topics": topics})

    def assert_continues(self, waiting: list[int], address: str = "") -> None:
        """Kafka's start offset trails the last acknowledgement, so earlier jobs of the group may be repeated."""
        jobs = self.do_jobs(address)
        self.assertEqual(jobs[-len(waiting) :], waiting)
        self.assertGreaterEqual(jobs[0], 3)

    def move(self, side: str) -> None:
        self.gateway.succeed("group", "move", self.name, "--to", side, "--wait")

    def listed(self, server: Connection) -> list[str]:
        return [one["GroupId"] for one in server.call("ListGroups", {})["Groups"] if self.name in one["GroupId"]]


class Sides(Fixture):
    def test_a_group_continues_on_each_side_from_the_other(self) -> None:
        self.run_new_group(self.upstream)
        self.start_gateway()
        self.assert_continues(self.produce(5))
        self.await_copy(self.end)
        self.assertEqual(self.produce(5), self.do_jobs(self.upstream))
        # Also on Kafka, this takes the start offset past those five.
        self.produce(1)
        self.do_jobs(self.upstream)
        [start], waiting = self.start_offsets(self.kafka), self.produce(5)
        self.assertEqual(self.do_jobs(), list(range(start, waiting[-1] + 1)))

        self.await_copy(self.end)
        self.assertEqual(errors_in(self.reset(self.kafka, 1)), set())
        self.assertEqual(self.do_jobs(), list(range(1, self.end)))

    def test_the_upstream_has_the_first_offset_before_a_job_is_delivered(self) -> None:
        self.start_gateway()
        _, first = self.begin()
        self.produce(5)
        self.lose_directory()
        self.assertEqual(self.do_jobs(), list(range(first, self.end)))

    def test_resets_and_deletions_are_confirmed_when_the_upstream_has_them(self) -> None:
        self.start_gateway()
        muster = self.gateway.connect()
        for offset in (2, 1):
            self.assertEqual(errors_in(self.reset(muster, offset)), set())
            self.assertEqual(self.start_offsets(self.kafka), [offset])
        deletion = {"GroupId": self.name, "Topics": [{"TopicName": self.name}]}
        self.assertEqual(errors_in(muster.call("DeleteShareGroupOffsets", deletion)), set())
        self.assertEqual((self.start_offsets(self.kafka), self.start_offsets(muster)), ([], []))

        self.assertEqual(errors_in(self.reset(muster, 1)), set())
        direct = self.worker(self.upstream)
        self.assertEqual(errors_in(self.reset(muster, 3)), {NON_EMPTY_GROUP})
        direct.stop()
        self.assertEqual(self.do_jobs(), [1, 2])

        self.assertEqual(errors_in(muster.call("DeleteGroups", {"GroupsNames": [self.name]})), set())
        self.assertEqual((self.listed(self.kafka), self.listed(muster)), ([], []))

    def test_a_stopped_group_moves_both_ways(self) -> None:
        self.run_new_group(self.upstream)
        self.start_gateway({"upstream.groups": self.name})
        self.gateway.succeed("group", "move", "--all", "--to", "muster", "--wait")
        self.assertEqual(self.gateway.metric("kafka_server_group_coordinator_metrics_share_group_count"), 1)
        self.assert_continues(self.produce(5))
        self.assertGreaterEqual(self.gateway.metric("kafka_server_sharegroupmetrics_recordacknowledgements_total"), 5)

        worker = self.worker()
        refused = self.gateway.command("group", "move", self.name, "--to", "upstream")
        self.assertIn("only while it has no members", refused.stderr)
        self.produce(1)
        worker.work()
        worker.stop()
        self.move("upstream")
        self.assertEqual(self.start_offsets(self.kafka), [self.end])
        self.assertEqual(self.produce(5), self.do_jobs())
        self.assertEqual(self.gateway.metric("kafka_server_group_coordinator_metrics_share_group_count"), 0)


class WithoutShareGroups(Fixture):
    upstream_settings: Settings = {"features.share.version": 0}

    def test_a_substitute_group_has_the_start_offsets(self) -> None:
        self.start_gateway({"upstream.groups": self.name})
        worker, first = self.begin()
        self.produce(5)
        worker.stop()
        refused = self.gateway.command("group", "move", self.name, "--to", "upstream")
        self.assertIn("The upstream has no share groups.", refused.stderr)
        self.lose_directory()
        self.assertEqual(self.do_jobs(), list(range(first, self.end)))
        self.assertIn(f"{self.name}.muster-share", self.listed(self.kafka))
        self.assertEqual(self.listed(self.gateway.connect()), [self.name])
        self.gateway.succeed("group", "delete", self.name)
        self.assertEqual(self.listed(self.kafka), [])


class TakenId(Fixture):
    def test_a_group_of_another_type_keeps_its_offsets_until_it_is_deleted(self) -> None:
        commit = {"GroupId": self.name, "Topics": [{"Name": self.name, "Partitions": [{"CommittedOffset": 1}]}]}
        wait_for("the commit", lambda: not errors_in(self.kafka.call("OffsetCommit", commit, 8)))
        self.start_gateway()
        self.run_new_group()
        self.assertIn("Another type of group has this id", self.gateway.command("group", "describe", self.name).stdout)
        self.assertEqual(errors_in(self.kafka.call("DeleteGroups", {"GroupsNames": [self.name]})), set())
        self.assertEqual(self.produce(5), self.do_jobs())
        self.await_copy(self.end)


if __name__ == "__main__":
    unittest.main()
