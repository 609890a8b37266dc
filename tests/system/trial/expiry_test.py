"""expiry_test.py KAFKA: the expiry that the judge allows an upstream, on plain Kafka and on the trial's embedded upstream.

A move also empties a group, but must lose no offset.
"""

import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import closing
from pathlib import Path

from support.host import MUSTER, Host
from support.kafka_wire import Connection, errors_in
from support.record_batch import batch
from support.wait import wait_for
from system.trial.workloads import RETENTION_S

KAFKA = sys.argv[1]
SETTINGS = {"offsets.retention.minutes": RETENTION_S // 60, "offsets.retention.check.interval.ms": 20}


class Member:
    """The only member of a KIP-848 group, on a topic with two partitions."""

    def __init__(self, wire, group):
        self.wire, self.group, self.epoch, self.owned = wire, group, 0, []
        wire.call("CreateTopics", {"Topics": [{"Name": "t", "NumPartitions": 2, "ReplicationFactor": 1}]})
        wire.call("FindCoordinator", {"CoordinatorKeys": [group]})
        join = {"RebalanceTimeoutMs": 60000, "SubscribedTopicNames": ["t"]}
        wait_for("the join", lambda: self.heartbeat(**join), until=lambda error: error == 0)

    def heartbeat(self, **fields):
        request = {"GroupId": self.group, "MemberId": "m", "MemberEpoch": self.epoch, "TopicPartitions": self.owned}
        response = self.wire.call("ConsumerGroupHeartbeat", request | fields)
        if not response["ErrorCode"]:
            self.epoch = response["MemberEpoch"]
        if response["Assignment"]:
            self.owned = response["Assignment"]["TopicPartitions"]
        return response["ErrorCode"]

    def commit(self, partition, offset):
        partitions = [{"PartitionIndex": partition, "CommittedOffset": offset, "CommittedMetadata": f"at {offset}"}]
        request = {"GroupId": self.group, "MemberId": "m", "GenerationIdOrMemberEpoch": self.epoch}
        response = self.wire.call("OffsetCommit", request | {"Topics": [{"Name": "t", "Partitions": partitions}]}, 9)
        return response["Topics"][0]["Partitions"][0]["ErrorCode"]

    def offsets(self, field="CommittedOffset"):
        request = {"GroupId": self.group, "Topics": [{"Name": "t", "PartitionIndexes": [0, 1]}]}
        return [one[field] for one in self.wire.call("OffsetFetch", request, 7)["Topics"][0]["Partitions"]]


class Expiry(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        """Each member's offset of partition 0 is older than the retention."""
        work = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        embedded = cls.enterClassContext(Host(work, SETTINGS).start())
        gateway = Host(work, {"upstream.groups": "moving"}, ["--upstream", KAFKA], name="gateway")
        cls.gateway = cls.enterClassContext(gateway.start())
        embedded.await_ready()
        gateway.await_ready()

        def connect(address):
            return cls.enterClassContext(closing(Connection(address))).negotiate()

        cls.leaving = {"Kafka": Member(connect(KAFKA), "g"), "Muster": Member(connect(embedded.bootstrap), "g")}
        cls.moving = Member(connect(KAFKA), "moving")
        members = [*cls.leaving.values(), cls.moving]
        assert [one.commit(0, 3) for one in members] == [0, 0, 0]
        end = time.monotonic() + RETENTION_S + 3
        while time.monotonic() < end:
            assert [one.heartbeat() for one in members] == [0, 0, 0]
            time.sleep(1)
        cls.moving.wire = connect(gateway.bootstrap)

    def test_a_group_loses_only_its_old_offsets_as_soon_as_it_is_empty(self):
        for name, member in self.leaving.items():
            with self.subTest(name):
                self.assertEqual((member.commit(1, 5), member.offsets()), (0, [3, 5]))
                self.assertEqual(member.heartbeat(MemberEpoch=-1), 0)
                left = wait_for("an expiry", member.offsets, RETENTION_S / 2, until=lambda offsets: -1 in offsets)
                self.assertEqual(left, [-1, 5])

    def test_a_move_keeps_an_old_offset(self):
        member = self.moving
        self.assertEqual((member.heartbeat(), member.commit(1, 5)), (0, 0))
        records = [{"Name": "t", "PartitionData": [{"Index": index, "Records": batch()} for index in (0, 1)]}]
        for _ in range(5):  # A move replaces an offset that is beyond the end.
            self.assertFalse(errors_in(member.wire.call("Produce", {"Acks": 1, "TopicData": records}, 7)))
        self.gateway.await_log("group 'moving' stays upstream")
        words = [MUSTER, "group", "move", "moving", "--to", "muster", "--data-dir", self.gateway.data_dir]
        with subprocess.Popen(words, stdout=subprocess.DEVNULL) as move:
            wait_for("the move", lambda: (member.heartbeat(), "moved group 'moving'" in self.gateway.log())[1])
        self.assertEqual((move.returncode, member.offsets(), member.offsets("Metadata")), (0, [3, 5], ["at 3", "at 5"]))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
