"""The users, ACLs, topics and groups that the requests run against, all under one name prefix."""

import itertools
import os
import time
from collections.abc import Iterator
from typing import Any

from support.kafka_codes import (
    ALL,
    ALLOW,
    ALTER,
    ALTER_CONFIGS,
    CLUSTER,
    CLUSTER_ACTION,
    CREATE,
    DELETE,
    DENY,
    DESCRIBE,
    DESCRIBE_CONFIGS,
    GROUP,
    GROUP_CONFIG,
    IDEMPOTENT_WRITE,
    LITERAL,
    PREFIXED,
    READ,
    TOPIC,
    TRANSACTIONAL_ID,
    WRITE,
)
from support.kafka_wire import SCRAM_ITERATIONS, Connection, LoginError, Message, salted_password, trusting
from support.wait import wait_for

TYPES = (TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID)


def everywhere(*operations: int) -> list[tuple[int, int]]:
    return [(kind, operation) for kind in TYPES for operation in operations]


# Each user's operations by resource type. Only `partial` has a DENY, on the topic `hidden`.
USERS = {
    "none": [],
    "read": everywhere(READ),
    "write": everywhere(WRITE),
    "create": everywhere(CREATE),
    "delete": everywhere(DELETE),
    "alter": everywhere(ALTER),
    "describe": everywhere(DESCRIBE),
    "cluster-action": everywhere(CLUSTER_ACTION),
    "describe-configs": everywhere(DESCRIBE_CONFIGS),
    "alter-configs": everywhere(ALTER_CONFIGS),
    "idempotent-write": everywhere(IDEMPOTENT_WRITE),
    "topics": [(TOPIC, ALL)],
    "groups": [(GROUP, ALL)],
    "cluster": [(CLUSTER, ALL)],
    "transactions": [(TRANSACTIONAL_ID, ALL)],
    "sees-topics": [(GROUP, ALL), (TRANSACTIONAL_ID, ALL), (TOPIC, DESCRIBE)],
    "partial": [(GROUP, ALL), (TRANSACTIONAL_ID, ALL), (TOPIC, ALL)],
    "all": everywhere(ALL),
}


def error_codes(value: Any) -> Iterator[int]:
    for key, part in value.items() if isinstance(value, dict) else enumerate(value):
        if str(key).endswith("ErrorCode"):
            yield part
        elif isinstance(part, dict | list):
            yield from error_codes(part)


def acl(principal: str, resource: tuple[int, int, str], operation: int, permission: int) -> Message:
    """Serves as a creation and as the filter that deletes it."""
    kind, pattern, name = resource
    return {
        "ResourceType": kind,
        "ResourceName": name,
        "ResourcePatternType": pattern,
        "Principal": principal,
        "Host": "*",
        "Operation": operation,
        "PermissionType": permission,
        "ResourceTypeFilter": kind,
        "ResourceNameFilter": name,
        "PatternTypeFilter": pattern,
        "PrincipalFilter": principal,
        "HostFilter": "*",
    }


class World:
    """The server must have one broker and the super user `admin`."""

    def __init__(self, address: str, ca: str | None) -> None:
        self.prefix = f"acls-{os.urandom(4).hex()}-"
        self.tls = trusting(ca) if ca else None
        broker = self.connect(address).log_in_with_plain("admin").call("Metadata", {"Topics": []})
        self.node = broker["Brokers"][0]["NodeId"]
        self.address = "{Host}:{Port}".format(**broker["Brokers"][0])
        self.admin = self.connect(self.address).log_in_with_plain("admin")
        self.connections: dict[str, Connection] = {}
        self.ids = {"absent": b"\x07" * 16}
        self.acls: list[Message] = []
        self.members: dict[str, tuple[str, Message]] = {}
        self.kept_at = 0.0

    def connect(self, address: str) -> Connection:
        return Connection(address, self.tls).negotiate()

    def name(self, short: str) -> str:
        return self.prefix + short

    def topic(self, short: str) -> Message:
        """The topic under every field name that requests use for one."""
        name = self.name(short)
        return {"Name": name, "Topic": name, "TopicName": name, "TopicId": self.ids[short]}

    def must(self, api: str, request: Message, version: int | None = None) -> Message:
        response = self.admin.call(api, request, version)
        if any(error_codes(response)):
            raise RuntimeError(f"{api} failed: {response}")
        return response

    def until_served(self, api: str, request: Message, version: int | None = None) -> None:
        wait_for(f"successful {api}", lambda: not any(error_codes(self.admin.call(api, request, version))))

    def connection(self, user: str) -> Connection:
        if user not in self.connections:
            name = self.name(user)
            self.connections[user] = self.connect(self.address).log_in_with_scram(name, f"{name}-secret")
        return self.connections[user]

    def create_users(self, users: list[str]) -> None:
        self.must(
            "AlterUserScramCredentials",
            {
                "Upsertions": [
                    {
                        "Name": self.name(user),
                        "Mechanism": 1,
                        "Iterations": SCRAM_ITERATIONS,
                        "Salt": b"salt",
                        "SaltedPassword": salted_password(f"{self.name(user)}-secret", b"salt"),
                    }
                    for user in users
                ]
            },
        )

        def can_log_in() -> bool:
            try:
                return all(self.connection(user) for user in users)
            except LoginError:
                return False

        wait_for("login", can_log_in)

    def set_acls(self, acls: list[Message]) -> None:
        """Replaces this world's ACLs and returns when the server applies them."""
        if self.acls:
            self.must("DeleteAcls", {"Filters": self.acls})
        # Brokers apply changes in order, so a last ACL on a new group shows that all are in force.
        marker = self.name(os.urandom(4).hex())
        self.acls = [*acls, acl("User:" + self.name("probe"), (GROUP, PREFIXED, marker), ALL, ALLOW)]
        self.must("CreateAcls", {"Creations": self.acls})
        # A gateway that asks for verdicts keeps each for a while, by connection and name.
        names = (f"{marker}-{number}" for number in itertools.count())
        wait_for(
            "effect of the ACLs",
            lambda: not any(error_codes(self.connection("probe").call("DescribeGroups", {"Groups": [next(names)]}, 5))),
        )
        for user in set(self.connections) - {"probe"}:
            self.connections.pop(user).close()

    def heartbeat(self, kind: str, group: str, member: str) -> Message:
        """A request that joins the group and subscribes to both topics."""
        topics = [self.name("open"), self.name("hidden")]
        request = {
            "GroupId": self.name(group),
            "MemberId": member,
            "RebalanceTimeoutMs": 60_000,
            "SubscribedTopicNames": topics,
            "TopicPartitions": [],
        }
        if kind == "Streams":
            request |= {
                "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": topics}]},
                "ActiveTasks": [],
                "StandbyTasks": [],
                "WarmupTasks": [],
                "ProcessId": "p",
            }
        return request

    def keep_members(self) -> None:
        if time.monotonic() - self.kept_at < 2:
            return
        self.kept_at = time.monotonic()
        for api, request in self.members.values():
            request["MemberEpoch"] = self.must(api, request)["MemberEpoch"]

    def has_assignment(self, kind: str) -> bool:
        self.kept_at = 0
        self.keep_members()
        group = self.must(kind + "GroupDescribe", {"GroupIds": [self.name(kind.lower())]})
        assignment = group["Groups"][0]["Members"][0]["Assignment"]
        return bool(assignment.get("ActiveTasks") or len(assignment.get("TopicPartitions", [])) > 1)

    def create_groups(self) -> None:
        """Makes `classic`, which has offsets, and one group of each other type with a member."""
        self.until_served("FindCoordinator", {"Key": self.name("classic")}, 3)
        self.until_served(
            "OffsetCommit",
            {
                "GroupId": self.name("classic"),
                "GenerationIdOrMemberEpoch": -1,
                "Topics": [
                    self.topic(short) | {"Partitions": [{"CommittedMetadata": ""}]} for short in ("open", "hidden")
                ],
            },
        )
        kinds = ("Consumer", "Share", "Streams")
        self.must(
            "IncrementalAlterConfigs",
            {
                "Resources": [
                    {
                        "ResourceType": GROUP_CONFIG,
                        "ResourceName": self.name("streams"),
                        "Configs": [{"Name": "streams.initial.rebalance.delay.ms", "Value": "0"}],
                    }
                ]
            },
        )
        for kind in kinds:
            api, group = kind + "GroupHeartbeat", kind.lower()
            self.until_served("OffsetFetch", {"GroupId": self.name(group)}, 7)
            epoch = self.must(api, self.heartbeat(kind, group, "member"))["MemberEpoch"]
            self.members[kind] = (api, {"GroupId": self.name(group), "MemberId": "member", "MemberEpoch": epoch})
        wait_for("assignments", lambda: all(self.has_assignment(kind) for kind in kinds))

    def create(self) -> None:
        self.must(
            "CreateTopics",
            {
                "timeoutMs": 30_000,
                "Topics": [
                    {"Name": self.name(short), "NumPartitions": 1, "ReplicationFactor": 1}
                    for short in ("open", "hidden")
                ],
            },
        )
        for short in ("open", "hidden"):
            request = {"Topics": [{"Name": self.name(short)}], "AllowAutoTopicCreation": False}
            self.until_served("Metadata", request)
            self.ids[short] = self.must("Metadata", request)["Topics"][0]["TopicId"]
        self.create_users([*USERS, "probe"])
        self.create_groups()
        name = self.name("transaction")
        self.until_served("FindCoordinator", {"Key": name, "KeyType": 1}, 3)
        self.until_served("InitProducerId", {"TransactionalId": name, "TransactionTimeoutMs": 60_000}, 2)

    def grant_rights(self) -> None:
        acls = [
            acl(
                "User:" + self.name(user),
                (kind, LITERAL, "kafka-cluster") if kind == CLUSTER else (kind, PREFIXED, self.prefix),
                operation,
                ALLOW,
            )
            for user, rights in USERS.items()
            for kind, operation in rights
        ]
        hidden = (TOPIC, LITERAL, self.name("hidden"))
        self.set_acls([*acls, acl("User:" + self.name("partial"), hidden, ALL, DENY)])

    def remove(self) -> None:
        """Leaves no rights or logins behind."""
        self.admin.call("DeleteAcls", {"Filters": self.acls})
        self.admin.call(
            "AlterUserScramCredentials",
            {"Deletions": [{"Name": self.name(user), "Mechanism": 1} for user in [*USERS, "probe"]]},
        )
        topics = [self.name(short) for short in ("open", "hidden", "changelog-all")]
        self.admin.call("DeleteTopics", {"TopicNames": topics, "TimeoutMs": 30_000}, 5)
