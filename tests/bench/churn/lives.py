"""The life of one group of each type, as a generator that yields requests and receives their responses."""

import itertools
import struct
import time
from collections.abc import Callable, Generator, Iterable
from dataclasses import dataclass

from support.kafka_codes import (
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    GROUP_CONFIG,
    MEMBER_ID_REQUIRED,
    UNKNOWN_MEMBER_ID,
)
from support.kafka_wire import Codec, Connection, Message, errors_in
from support.wait import TIMEOUT_S

SESSION_MS = 20_000
PAUSE, DRAIN, RESET = 1, 3, 6  # SteerAction
ACCEPT, RELEASE, REJECT = 1, 2, 3
SET, DELETE = 0, 1
RECORDS = 3  # in each topic
VERSIONS = {"OffsetCommit": 9, "Produce": 9, "DeleteTopics": 5, "SteerGroup": 0}
Request = tuple[str, Message, int | None]
Steps = Generator[Request, Message, Message]


def ask(api: str, request: Message, until: Callable[[Message], object] = bool) -> Steps:
    """Repeats the request while its coordinator is not ready, as a client does, and until its response is as wanted."""
    deadline = time.monotonic() + TIMEOUT_S
    while True:
        response = yield api, request, VERSIONS.get(api)
        errors = errors_in(response) - ({MEMBER_ID_REQUIRED, UNKNOWN_MEMBER_ID} if api == "JoinGroup" else set())
        assert errors <= {COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE}, f"{api} {request}: {response}"
        if not errors and until(response):
            return response
        assert time.monotonic() < deadline, f"{api} {request} still gets {response}"


def run(connection: Connection, lives: Iterable[Steps]) -> None:
    """Advances all lives in rounds, with the requests of a round pipelined."""
    waiting = [(life, next(life)) for life in lives]
    while waiting:
        for _, request in waiting:
            connection.send(*request)
        responses = [(life, connection.receive()) for life, _ in waiting]
        waiting = []
        for life, response in responses:
            try:
                waiting.append((life, life.send(response)))
            except StopIteration:
                continue


@dataclass
class Stage:
    """What the groups of one wave share. All of it is removed after the wave."""

    topic: str
    topic_id: bytes
    assignor: str


class Life:
    """The digits of `variant` select the features, so that all combinations occur."""

    def __init__(self, number: int, stage: Stage) -> None:
        self.stage, self.variant = stage, number // 4
        self.id = f"group-{number}"
        self.member = {"GroupId": self.id, "MemberId": f"member-{number}"}
        self.instance = f"instance-{number}" if self.variant % 3 == 0 else None
        self.expires = self.variant % 2 == 0
        self.crashes = self.variant % 10 == 0  # Its member's session ends.
        self.is_steered = self.variant % 5 == 1
        self.configs = {"lag.stuck.timeout.ms": "60000"}
        self.kind = (self.classic, self.consumer, self.streams, self.share)[number % 4]

    def configure(self, operation: int) -> Steps:
        configs = [{"Name": name, "ConfigOperation": operation, "Value": value} for name, value in self.configs.items()]
        resource = {"ResourceType": GROUP_CONFIG, "ResourceName": self.id, "Configs": configs}
        return ask("IncrementalAlterConfigs", {"Resources": [resource]})

    def commit(self, epoch: int) -> Steps:
        topics = [{"Name": self.stage.topic, "Partitions": [{"CommittedOffset": 1}]}]
        request = {"GenerationIdOrMemberEpoch": epoch, "GroupInstanceId": self.instance, "Topics": topics}
        return ask("OffsetCommit", self.member | request)

    def steer(self, action: int, **fields: object) -> Steps:
        return ask("SteerGroup", {"GroupId": self.id, "Action": action, **fields})

    def join(self, api: str, fields: Message, is_assigned: Callable[[Message], object]) -> Steps:
        response = yield from ask(api, self.member | fields)
        heartbeat = self.member | {"MemberEpoch": response["MemberEpoch"], "RebalanceTimeoutMs": -1}
        if not is_assigned(response):
            response = yield from ask(api, heartbeat, is_assigned)
        return response

    def leave(self, api: str) -> Steps:
        if self.is_steered:
            partitions = [{"Topic": self.stage.topic, "Index": 0}]
            if self.expires:
                yield from self.steer(RESET, Partitions=partitions, DurationMs=1000)
            else:
                yield from self.steer(PAUSE)
                yield from self.steer(DRAIN, Member=self.member["MemberId"], Force=True)
        if self.crashes:
            return {}
        return (yield from ask(api, self.member | {"MemberEpoch": -1, "InstanceId": self.instance}))

    def classic(self) -> Steps:
        topics = {"Topics": [self.stage.topic]}
        owned = {"AssignedPartitions": [{"Topic": self.stage.topic, "Partitions": [0]}]}
        subscription = struct.pack(">h", 0) + Codec("ConsumerProtocolSubscription", 0).encode(topics)
        assignment = struct.pack(">h", 0) + Codec("ConsumerProtocolAssignment", 0).encode(owned)
        if self.variant % 7 == 0:
            self.configs["consumer.assignor.shadow"] = self.stage.assignor
        yield from self.configure(SET)
        request = {
            "GroupId": self.id,
            "GroupInstanceId": self.instance,
            "SessionTimeoutMs": SESSION_MS,
            "RebalanceTimeoutMs": SESSION_MS,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": f"protocol-of-{self.id}", "Metadata": subscription}],
        }
        # Some come back with the id that they had before their session ended.
        joined = yield from ask("JoinGroup", request | {"MemberId": "expired" if self.variant % 13 == 1 else ""})
        while joined["ErrorCode"] != 0:  # The group is empty until the second request, so it can expire before it.
            member_id = joined["MemberId"] if joined["ErrorCode"] == MEMBER_ID_REQUIRED else ""
            joined = yield from ask("JoinGroup", request | {"MemberId": member_id})
        self.member["MemberId"] = joined["MemberId"]
        assignments = [{"MemberId": joined["MemberId"], "Assignment": assignment}]
        yield from ask("SyncGroup", request | joined | {"Assignments": assignments})
        yield from self.commit(joined["GenerationId"])
        if self.crashes:
            return {}
        return (yield from ask("LeaveGroup", {"GroupId": self.id, "Members": [self.member]}))

    def consumer(self) -> Steps:
        if self.variant % 7 < 2:
            self.configs["consumer.assignor.name"] = (self.stage.assignor, "lag-aware")[self.variant % 7]
        if self.variant % 7 == 2:
            self.configs["consumer.assignor.shadow"] = self.stage.assignor
        yield from self.configure(SET)
        fields: Message = {"InstanceId": self.instance, "RebalanceTimeoutMs": SESSION_MS, "TopicPartitions": []}
        if self.variant % 11 == 0:
            fields["SubscribedTopicRegex"] = f"{self.stage.topic}|{self.id}"
        else:
            fields["SubscribedTopicNames"] = [self.stage.topic, f"missing-{self.id}"]
        response = yield from self.join("ConsumerGroupHeartbeat", fields, has_partitions)
        yield from self.commit(response["MemberEpoch"])
        return (yield from self.leave("ConsumerGroupHeartbeat"))

    def streams(self) -> Steps:
        if self.variant % 7 == 0:
            self.configs["streams.assignor.shadow"] = "lag-aware"
        yield from self.configure(SET)
        fields: Message = {
            "InstanceId": self.instance,
            "RebalanceTimeoutMs": SESSION_MS,
            "ProcessId": f"process-of-{self.id}",
            "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": [self.stage.topic]}]},
            **{tasks: [] for tasks in ("ActiveTasks", "StandbyTasks", "WarmupTasks")},
        }
        response = yield from self.join("StreamsGroupHeartbeat", fields, lambda got: got["ActiveTasks"])
        yield from self.commit(response["MemberEpoch"])
        return (yield from self.leave("StreamsGroupHeartbeat"))

    def share(self) -> Steps:
        """It accepts a record, rejects one, and releases one until that is given up."""
        self.expires = self.crashes = False  # Share groups never expire.
        self.configs |= {"share.auto.offset.reset": "earliest", "share.delivery.count.limit": "2"}
        if self.variant % 2 == 0:
            self.configs["errors.deadletterqueue.topic.name"] = f"dlq.{self.stage.topic}"
        if self.variant % 3 == 0:
            self.configs["share.ordering"] = "key"
        yield from self.configure(SET)
        yield from self.join("ShareGroupHeartbeat", {"SubscribedTopicNames": [self.stage.topic]}, has_partitions)
        epochs = itertools.count()
        verdicts = {0: [ACCEPT], 1: [REJECT], 2: [RELEASE, RELEASE]}
        batches: list[Message] = []
        deadline = time.monotonic() + SESSION_MS / 1000 * 0.9  # It sends no heartbeat meanwhile.

        def in_session(epoch: int) -> Message:
            topics = [{"TopicId": self.stage.topic_id, "Partitions": [{"AcknowledgementBatches": batches}]}]
            return self.member | {"ShareSessionEpoch": epoch, "Topics": topics}

        while any(verdicts.values()):
            assert time.monotonic() < deadline, f"{self.id} did not get its records: {verdicts}"
            limits = {"MaxWaitMs": 500, "MinBytes": 1, "MaxBytes": 1 << 20, "MaxRecords": RECORDS, "BatchSize": RECORDS}
            response = yield from ask("ShareFetch", in_session(next(epochs)) | limits)
            partitions = [partition for topic in response["Responses"] for partition in topic["Partitions"]]
            assert not any(partition["AcknowledgeErrorCode"] for partition in partitions), f"{self.id}: {partitions}"
            batches = [
                {"FirstOffset": offset, "LastOffset": offset, "AcknowledgeTypes": [verdicts[offset].pop()]}
                for partition in partitions
                for acquired in partition["AcquiredRecords"]
                for offset in range(acquired["FirstOffset"], acquired["LastOffset"] + 1)
            ]
        yield from ask("ShareAcknowledge", in_session(-1))
        return (yield from self.leave("ShareGroupHeartbeat"))

    def end(self) -> Steps:
        """As in Kafka, a group's configs outlive it until they are deleted."""
        if not self.expires:
            yield from ask("DeleteGroups", {"GroupsNames": [self.id]})
        return (yield from self.configure(DELETE))


def has_partitions(response: Message) -> bool:
    return bool(response["Assignment"] and response["Assignment"]["TopicPartitions"])
