"""When a response takes longer than the short heartbeat interval, librdkafka repeats its request on a new connection."""
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import MUSTER, Host
from support.wait import wait_for

FENCED_MEMBER_EPOCH = 110


class LostResponse(unittest.TestCase):
    def muster(self, *words):
        subprocess.run([MUSTER, *words, "--server", self.host.bootstrap], check=True, capture_output=True)

    def heartbeat(self, **fields):
        response = self.connection.call(self.api, {"GroupId": "g", "MemberId": "m", "MemberEpoch": self.epoch, **fields})
        if not (response["Assignment"] or {}).get("TopicPartitions"):
            self.epoch, response["Assignment"] = response["MemberEpoch"], None
        return response

    def next_assignment(self):
        return wait_for("an assignment", self.heartbeat, until=lambda response: response["Assignment"])

    def join(self, api, settings=None):
        self.host = self.enterContext(Host(Path(self.enterContext(tempfile.TemporaryDirectory())), settings).start())
        self.host.await_ready()
        self.muster("topic", "create", "t", "--partitions", "2")
        self.api, self.epoch, self.connection = api, 0, self.host.connect()
        wait_for("a coordinator", lambda: self.connection.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
        joined = self.heartbeat(RebalanceTimeoutMs=300000, SubscribedTopicNames=["t"], TopicPartitions=[])
        assigned = joined if joined["Assignment"] else self.next_assignment()
        self.epoch = assigned["MemberEpoch"]
        self.heartbeat(**assigned["Assignment"])

    def lose_response(self, *command):
        self.muster(*command)
        lost = self.next_assignment()
        self.connection = self.host.connect()
        return lost

    def assert_repeated_once(self, lost):
        again = self.heartbeat()
        for field in ("ErrorCode", "MemberEpoch", "Assignment"):
            self.assertEqual(again[field], lost[field])
        self.epoch = again["MemberEpoch"]
        self.assertIsNone(self.heartbeat()["Assignment"])

    def test_a_revocation_is_repeated(self):
        self.join("ConsumerGroupHeartbeat")
        self.assert_repeated_once(self.lose_response("group", "pause", "g", "--topic", "t:0"))

    def test_a_new_epoch_is_repeated(self):
        for api in ("ConsumerGroupHeartbeat", "ShareGroupHeartbeat"):
            with self.subTest(api):
                self.join(api)
                self.assert_repeated_once(self.lose_response("topic", "add-partitions", "t", "--total", "3"))

    def test_with_kafkas_timing_the_member_is_fenced_as_on_kafka(self):
        self.join("ConsumerGroupHeartbeat", {"group.coordinator.timing": "kafka"})
        self.lose_response("topic", "add-partitions", "t", "--total", "3")
        self.assertEqual(self.heartbeat()["ErrorCode"], FENCED_MEMBER_EPOCH)


if __name__ == "__main__":
    unittest.main()
