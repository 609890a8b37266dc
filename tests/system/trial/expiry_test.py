"""expiry_test.py KAFKA: the expiry that the judge allows an upstream, on plain Kafka and on the trial's embedded upstream."""

import sys
import tempfile
import time
import unittest
from contextlib import closing
from pathlib import Path

from support.host import Host
from support.kafka_wire import Connection
from support.wait import wait_for
from system.trial.workloads import RETENTION_S

KAFKA = sys.argv[1]
SETTINGS = {"offsets.retention.minutes": RETENTION_S // 60, "offsets.retention.check.interval.ms": 500}


class Member:
    """The only member of a KIP-848 group, on a topic with two partitions."""

    def __init__(self, wire):
        self.wire, self.epoch = wire, 0
        wire.call("CreateTopics", {"Topics": [{"Name": "t", "NumPartitions": 2, "ReplicationFactor": 1}]})
        wire.call("FindCoordinator", {"CoordinatorKeys": ["g"]})
        join = {"RebalanceTimeoutMs": 60000, "SubscribedTopicNames": ["t"], "TopicPartitions": []}
        wait_for("the join", lambda: self.heartbeat(**join), until=lambda error: error == 0)

    def heartbeat(self, **fields):
        request = {"GroupId": "g", "MemberId": "m", "MemberEpoch": self.epoch} | fields
        response = self.wire.call("ConsumerGroupHeartbeat", request)
        self.epoch = response["MemberEpoch"]
        return response["ErrorCode"]

    def commit(self, partition, offset):
        topics = [{"Name": "t", "Partitions": [{"PartitionIndex": partition, "CommittedOffset": offset}]}]
        request = {"GroupId": "g", "MemberId": "m", "GenerationIdOrMemberEpoch": self.epoch, "Topics": topics}
        return self.wire.call("OffsetCommit", request, 9)["Topics"][0]["Partitions"][0]["ErrorCode"]

    def offsets(self):
        request = {"GroupId": "g", "Topics": [{"Name": "t", "PartitionIndexes": [0, 1]}]}
        return [one["CommittedOffset"] for one in self.wire.call("OffsetFetch", request, 7)["Topics"][0]["Partitions"]]


class Expiry(unittest.TestCase):
    def test_a_group_loses_only_its_old_offsets_as_soon_as_it_is_empty(self):
        host = self.enterContext(Host(Path(self.enterContext(tempfile.TemporaryDirectory())), SETTINGS).start())
        host.await_ready()
        members = [Member(self.enterContext(closing(Connection(one))).negotiate()) for one in (KAFKA, host.bootstrap)]
        self.assertEqual([one.commit(0, 3) for one in members], [0, 0])
        end = time.monotonic() + RETENTION_S + 3
        while time.monotonic() < end:
            self.assertEqual([one.heartbeat() for one in members], [0, 0])
            time.sleep(1)
        for name, member in zip(("Kafka", "Muster"), members, strict=True):
            with self.subTest(name):
                self.assertEqual((member.commit(1, 5), member.offsets()), (0, [3, 5]))
                self.assertEqual(member.heartbeat(MemberEpoch=-1), 0)
                left = wait_for("an expiry", member.offsets, RETENTION_S / 2, until=lambda offsets: -1 in offsets)
                self.assertEqual(left, [-1, 5])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
