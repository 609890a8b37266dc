"""A member repeats its heartbeat on a new connection if the response is lost, and librdkafka does so unchanged."""

import tempfile
import unittest
import uuid
from pathlib import Path

from support.host import Host
from support.kafka_codes import COORDINATOR_LOAD_IN_PROGRESS, FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH, UNKNOWN_MEMBER_ID
from support.kafka_wire import errors_in
from support.wait import wait_for

JOINS = {
    "ConsumerGroupHeartbeat": {"RebalanceTimeoutMs": 300000, "SubscribedTopicNames": ["t"], "TopicPartitions": []},
    "ShareGroupHeartbeat": {"SubscribedTopicNames": ["t"]},
    "StreamsGroupHeartbeat": {
        "RebalanceTimeoutMs": 300000,
        "ProcessId": "p",
        "ActiveTasks": [],
        "StandbyTasks": [],
        "WarmupTasks": [],
        "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": ["t"]}]},
    },
}


def assigned(response):
    lists = response.get("ActiveTasks") or (response.get("Assignment") or {}).get("TopicPartitions") or []
    return sorted(partition for one in lists for partition in one["Partitions"])


class LostResponse(unittest.TestCase):
    def heartbeat(self, **fields):
        response = self.connection.call(
            self.api, {"GroupId": "g", "MemberId": "m", "MemberEpoch": self.epoch, **fields}
        )
        self.assertEqual(response["ErrorCode"], 0, response)
        if not assigned(response):
            self.epoch = response["MemberEpoch"]
        return response

    def next_assignment(self):
        return wait_for("an assignment", self.heartbeat, until=assigned)

    def acknowledge(self, response):
        self.epoch = response["MemberEpoch"]
        if self.api == "StreamsGroupHeartbeat":
            return self.heartbeat(ActiveTasks=response["ActiveTasks"], StandbyTasks=[], WarmupTasks=[])
        return self.heartbeat(**response["Assignment"])

    def join(self, api, settings=None, **fields):
        settings = {
            "group.streams.initial.rebalance.delay.ms": 0,
            "offsets.topic.num.partitions": 2,
            **(settings or {}),
        }
        self.host = self.enterContext(Host(Path(self.enterContext(tempfile.TemporaryDirectory())), settings).start())
        self.host.await_ready()
        self.host.succeed("topic", "create", "t", "--partitions", "2")
        self.api, self.epoch, self.connection = api, 0, self.host.connect()
        wait_for("a coordinator", lambda: self.connection.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
        joined = self.heartbeat(**JOINS[api] | fields)
        self.acknowledge(joined if assigned(joined) else self.next_assignment())

    def lose_response(self, *command):
        self.host.succeed(*command)
        lost = self.next_assignment()
        self.connection = self.host.connect()
        return lost

    def assert_repeated(self, lost):
        again = self.heartbeat()
        for field in ("MemberEpoch", "ActiveTasks" if self.api == "StreamsGroupHeartbeat" else "Assignment"):
            self.assertEqual(again[field], lost[field])

    def assert_repeated_once(self, lost):
        self.assert_repeated(lost)
        self.epoch = lost["MemberEpoch"]
        self.assertIsNone(self.heartbeat()["Assignment"])

    def test_a_revocation_is_repeated(self):
        self.join("ConsumerGroupHeartbeat")
        self.assert_repeated_once(self.lose_response("group", "pause", "g", "--topic", "t:0"))

    def test_a_new_epoch_is_repeated(self):
        for api in ("ConsumerGroupHeartbeat", "ShareGroupHeartbeat"):
            with self.subTest(api):
                self.join(api)
                self.assert_repeated_once(self.lose_response("topic", "add-partitions", "t", "--total", "3"))

    def test_a_gain_at_the_same_epoch_is_repeated_after_a_load(self):
        self.join("ConsumerGroupHeartbeat")
        other = {"GroupId": "g", "MemberId": "other"}
        joined = self.connection.call(self.api, {**other, "MemberEpoch": 0, **JOINS[self.api]})
        revocation = self.next_assignment()
        epoch = self.connection.call(self.api, {**other, "MemberEpoch": joined["MemberEpoch"]})["MemberEpoch"]
        self.acknowledge(revocation)
        repeated = {**other, "MemberEpoch": epoch}
        lost = wait_for("the gain", lambda: self.connection.call(self.api, repeated), until=assigned)
        self.host.stop()
        self.host.start().await_ready()
        self.assertEqual(
            (lost["MemberEpoch"], assigned(self.host.connect().call(self.api, repeated))), (epoch, assigned(lost))
        )

    def test_platformatic_gets_errors_that_it_survives_after_its_removal(self):
        self.join("ConsumerGroupHeartbeat")
        amended, plain = [{STALE_MEMBER_EPOCH}, {FENCED_MEMBER_EPOCH}], [{UNKNOWN_MEMBER_ID}] * 2
        # It names itself only on its first connection.
        for software, member, errors in (
            ("platformatic-kafka", str(uuid.uuid4()), amended),
            (None, str(uuid.uuid4()), amended),
            (None, "gone", plain),
            ("librdkafka", str(uuid.uuid4()), plain),
        ):
            names = {"GroupId": "g", "MemberId": member, "MemberEpoch": 1, "GenerationIdOrMemberEpoch": 1}
            commit = names | {"Topics": [{"Name": "t", "Partitions": [{"PartitionIndex": 0}]}]}
            connection = self.host.connect()
            if software:
                connection.call("ApiVersions", {"ClientSoftwareName": software, "ClientSoftwareVersion": "2"}, 3)
            responses = [connection.call("OffsetCommit", commit, 9), connection.call(self.api, names)]
            self.assertEqual(list(map(errors_in, responses)), errors, software)

    def test_kafka_streams_has_time_to_leave_before_it_hears_of_its_removal(self):
        self.join("StreamsGroupHeartbeat")
        tasks = [{"SubtopologyId": "0", "Partitions": [0]}]
        for software, epoch, active, first in (
            ("librdkafka", 1, tasks, UNKNOWN_MEMBER_ID),
            ("apache-kafka-java", 1, [], UNKNOWN_MEMBER_ID),
            ("apache-kafka-java", -1, tasks, UNKNOWN_MEMBER_ID),
            ("apache-kafka-java", 1, tasks, COORDINATOR_LOAD_IN_PROGRESS),
        ):
            connection = self.host.connect()
            connection.call("ApiVersions", {"ClientSoftwareName": software, "ClientSoftwareVersion": "4"}, 3)
            request = {"GroupId": "g", "MemberId": "gone", "MemberEpoch": epoch, "ActiveTasks": active}
            request |= {"StandbyTasks": [], "WarmupTasks": []}
            self.assertEqual(connection.call(self.api, request)["ErrorCode"], first, (software, epoch, active))
        wait_for("the removal", lambda: connection.call(self.api, request)["ErrorCode"] == UNKNOWN_MEMBER_ID)

    def test_a_member_that_hears_no_response_is_removed(self):
        for api in JOINS:
            with self.subTest(api):
                timing = {"min.session.timeout.ms": 1000, "session.timeout.ms": 2000}
                timing |= {"min.heartbeat.interval.ms": 100, "heartbeat.interval.ms": 100}
                kind = api.removesuffix("GroupHeartbeat").lower()
                self.join(api, {f"group.{kind}.{name}": ms for name, ms in timing.items()}, RebalanceTimeoutMs=500)
                self.lose_response("topic", "add-partitions", "t", "--total", "3")
                repeated = {"GroupId": "g", "MemberId": "m", "MemberEpoch": self.epoch}
                errors = wait_for("the removal", lambda: errors_in(self.connection.call(self.api, repeated)))  # noqa: B023
                self.assertEqual(errors, {UNKNOWN_MEMBER_ID})
                self.host.await_log("it kept sending an outdated epoch")

    def test_no_number_of_lost_responses_fences_a_member_within_its_timeouts(self):
        for api, timing in (*((api, "adaptive") for api in JOINS), ("ConsumerGroupHeartbeat", "kafka")):
            with self.subTest(api=api, timing=timing):
                self.join(
                    api,
                    {
                        "group.coordinator.timing": timing,
                        **{f"group.{kind}.assignment.interval.ms": 0 for kind in ("consumer", "share", "streams")},
                    },
                )
                lost = self.lose_response("topic", "add-partitions", "t", "--total", "3")
                for total in "456":
                    self.host.succeed("topic", "add-partitions", "t", "--total", total)
                    for _ in range(3):
                        self.assert_repeated(lost)
                        self.connection = self.host.connect()
                response = self.acknowledge(lost)
                while assigned(response) != list(range(6)):
                    response = self.acknowledge(response) if assigned(response) else self.next_assignment()


if __name__ == "__main__":
    unittest.main()
