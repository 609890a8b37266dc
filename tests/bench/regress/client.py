"""The requests that are measured. One is in flight at a time, so that no batching varies, and each must succeed."""

import base64
import hashlib

from support.host import Host
from support.kafka_codes import COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, GROUP_CONFIG
from support.kafka_wire import Message, errors_in
from support.record_batch import BATCH
from support.wait import NotYet, wait_for

TOPIC = "orders"
GROUP_SIZE = PARTITIONS = 100
# Fixed, so that both builds get the same requests.
VERSIONS = {
    "ConsumerGroupHeartbeat": 1,
    "CreateTopics": 7,
    "DescribeLogDirs": 4,
    "Fetch": 12,
    "IncrementalAlterConfigs": 1,
    "OffsetCommit": 9,
    "Produce": 9,
    "ShareAcknowledge": 1,
    "ShareFetch": 1,
    "ShareGroupHeartbeat": 1,
}
ACCEPT = 1
# A gateway responds with these while a group's placeholder joins. Outside a `wait_for`, they fail the run like any error.
COORDINATOR_LOADING_OR_UNAVAILABLE = {COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE}


def new_member(number: int) -> Message:
    """Its id looks as random as a real client's, which matters to compression."""
    member_id = base64.urlsafe_b64encode(hashlib.sha256(str(number).encode()).digest()[:16]).decode().rstrip("=")
    return {"GroupId": f"group-{number // GROUP_SIZE}", "MemberId": member_id}


class Client:
    def __init__(self, host: Host) -> None:
        # These requests count towards a load, so there are few.
        wait_for(f"{host.name} to be ready", lambda: host.http("GET", "/readyz").status == 200, pause=0.5)
        self._connection = host.connect()
        wait_for(
            "the coordinator", lambda: not errors_in(self._connection.call("FindCoordinator", {"Key": "group-0"}, 3))
        )
        self.members: list[Message] = []

    def call(self, api: str, request: Message) -> Message:
        response = self._connection.call(api, request, VERSIONS[api])
        if errors := errors_in(response):
            raise (NotYet if errors <= COORDINATOR_LOADING_OR_UNAVAILABLE else AssertionError)(
                f"{api} failed: {response}"
            )
        return response

    def create_topic(self) -> None:
        self.call("CreateTopics", {"Topics": [{"Name": TOPIC, "NumPartitions": PARTITIONS, "ReplicationFactor": 1}]})

    def produce(self) -> None:
        self.call("Produce", {"Acks": 1, "TopicData": [{"Name": TOPIC, "PartitionData": [{"Records": BATCH}]}]})

    def fetch(self) -> None:
        response = self.call("Fetch", {"Topics": [{"Topic": TOPIC, "Partitions": [{"PartitionMaxBytes": 1 << 20}]}]})
        assert len(response["Responses"][0]["Partitions"][0]["Records"]) == len(BATCH), "the fetch lacks its batch"

    def stored_bytes(self) -> int:
        return sum(
            partition["PartitionSize"]
            for topic in self.call("DescribeLogDirs", {})["Results"][0]["Topics"]
            for partition in topic["Partitions"]
        )

    def _reconcile(self, member: Message, fields: Message) -> None:
        """Heartbeats, and acknowledges each new assignment at once. The key `owned` is not sent."""
        while True:
            response = self.call("ConsumerGroupHeartbeat", member | fields)
            member["MemberEpoch"] = response["MemberEpoch"]
            if response["Assignment"] in (None, member["owned"]):
                return
            fields = member["owned"] = response["Assignment"]

    def add_group(self) -> list[Message]:
        """Joins GROUP_SIZE members, and returns them when each owns one partition."""
        group: list[Message] = [
            new_member(len(self.members) + at) | {"owned": {"TopicPartitions": []}} for at in range(GROUP_SIZE)
        ]
        for member in group:
            self._reconcile(
                member, {"RebalanceTimeoutMs": 300_000, "SubscribedTopicNames": [TOPIC], "TopicPartitions": []}
            )

        def is_stable() -> bool:
            for member in group:
                self._reconcile(member, {})
            return all(
                [len(topic["Partitions"]) for topic in member["owned"]["TopicPartitions"]] == [1] for member in group
            )

        wait_for("a stable group", is_stable, pause=0)
        self.members += group
        return group

    def heartbeat(self, member: Message) -> None:
        response = self.call("ConsumerGroupHeartbeat", member)
        assert response["MemberEpoch"] == member["MemberEpoch"], f"{member} is not steady: {response}"

    def commit(self, member: Message, offset: int) -> Message:
        partitions = [{"PartitionIndex": at, "CommittedOffset": offset} for at in range(10)]
        return self.call(
            "OffsetCommit",
            member
            | {
                "GenerationIdOrMemberEpoch": member["MemberEpoch"],
                "Topics": [{"Name": TOPIC, "Partitions": partitions}],
            },
        )


class ShareConsumer:
    """Produces and acquires `records` records of one partition, and accepts them one by one."""

    def __init__(self, client: Client, records: int) -> None:
        self._client, self._accepted = client, 0
        self._member: Message = new_member(0) | {"GroupId": "queue", "ShareSessionEpoch": 0}
        client.call(
            "IncrementalAlterConfigs",
            {
                "Resources": [
                    {
                        "ResourceType": GROUP_CONFIG,
                        "ResourceName": "queue",
                        "Configs": [{"Name": "share.auto.offset.reset", "Value": "earliest"}],
                    }
                ]
            },
        )
        for _ in range(records):
            client.produce()
        self._topic_id = wait_for("the share assignment", self._join)[0]["TopicId"]
        while records > 0:
            records -= wait_for("records to acquire", self._acquire)

    def _join(self) -> list[Message]:
        assignment = self._client.call("ShareGroupHeartbeat", self._member | {"SubscribedTopicNames": [TOPIC]})[
            "Assignment"
        ]
        return assignment["TopicPartitions"] if assignment else []

    def _in_session(self, api: str, fields: Message, partition: Message) -> list[Message]:
        response = self._client.call(
            api, self._member | fields | {"Topics": [{"TopicId": self._topic_id, "Partitions": [partition]}]}
        )
        self._member["ShareSessionEpoch"] += 1
        return [each for topic in response["Responses"] for each in topic["Partitions"]]

    def _acquire(self) -> int:
        partitions = self._in_session(
            "ShareFetch", {"MaxWaitMs": 5000, "MinBytes": 1, "MaxRecords": 100, "BatchSize": 100}, {}
        )
        return sum(run["LastOffset"] - run["FirstOffset"] + 1 for each in partitions for run in each["AcquiredRecords"])

    def acknowledge(self) -> None:
        batch = {"FirstOffset": self._accepted, "LastOffset": self._accepted, "AcknowledgeTypes": [ACCEPT]}
        assert self._in_session("ShareAcknowledge", {}, {"AcknowledgementBatches": [batch]}), (
            "the acknowledgement has no result"
        )
        self._accepted += 1
