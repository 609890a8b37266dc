"""A gateway that asks a real Kafka for verdicts. asked-kafka.sh runs it, with ACL sets on standard input."""

import base64
import contextlib
import json
import math
import os
import struct
import sys
import tempfile
import time
import unittest
from collections.abc import Iterator
from pathlib import Path

from support.host import Host
from support.kafka_codes import (
    ALL,
    ALLOW,
    ALTER_CONFIGS,
    ANY,
    CLUSTER,
    CLUSTER_AUTHORIZATION_FAILED,
    DELETE,
    DESCRIBE,
    DESCRIBE_CONFIGS,
    GROUP,
    GROUP_AUTHORIZATION_FAILED,
    GROUP_CONFIG,
    LITERAL,
    READ,
    TOPIC,
    TOPIC_AUTHORIZATION_FAILED,
    TRANSACTIONAL_ID,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    UNKNOWN_MEMBER_ID,
)
from support.kafka_wire import Connection, Message, read_frame, trusting
from support.wait import wait_for
from world import acl, error_codes

UPSTREAM, CERTS = os.environ["KAFKA_SECURED"], Path(os.environ["KAFKA_CERTS"])
HAS_GROUP_CONFIGS = os.environ["KAFKA_VERSION"] >= "4"
TLS = trusting(CERTS / "ca.pem")
REFUSALS = {
    TOPIC_AUTHORIZATION_FAILED,
    GROUP_AUTHORIZATION_FAILED,
    CLUSTER_AUTHORIZATION_FAILED,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
}
ANY_ACL = {"ResourceTypeFilter": ANY, "PatternTypeFilter": ANY, "Operation": ANY, "PermissionType": ANY}


def random_sets() -> Iterator[tuple[list[Message], list[str]]]:
    """Yields each set's ACLs and the names that it asks about. An ACL on a topic is repeated for the other types."""
    for text in sys.stdin.read().split("\nset\t")[1:]:
        lines = [line.split("\t") for line in text.splitlines()[1:]]
        acls = []
        for _, kind, name, pattern, principal, host, operation, permission in (one for one in lines if one[0] == "acl"):
            for each in (TOPIC, GROUP, TRANSACTIONAL_ID) if int(kind) == TOPIC else (int(kind),):
                resource = (each, LITERAL, "kafka-cluster") if each == CLUSTER else (each, int(pattern), name)
                # Kafka 3.9 knows neither ranges of addresses nor the last operation.
                if HAS_GROUP_CONFIGS or ("/" not in host and int(operation) < 15):
                    acls.append(acl(principal, resource, int(operation), int(permission)) | {"Host": host})
        yield acls, list(dict.fromkeys(line[4] for line in lines if line[0] == "ask" and line[4]))[:6]


def token_message(user: str, lifetime_s: int) -> bytes:
    claims = {"sub": user, "iat": int(time.time()) - 120, "exp": int(time.time()) + lifetime_s}
    parts = [base64.urlsafe_b64encode(json.dumps(part).encode()).rstrip(b"=") for part in ({"alg": "none"}, claims)]
    return b"n,,\x01auth=Bearer %s.%s.\x01\x01" % tuple(parts)


class AskedOnKafka(unittest.TestCase):
    def setUp(self) -> None:
        self.admin = self.enterContext(contextlib.closing(Connection(os.environ["KAFKA_UPSTREAM"]))).negotiate()
        self.set_acls([])
        for kind in (0, 1):
            wait_for(
                "a coordinator",
                lambda kind=kind: (
                    not any(
                        error_codes(  # type: ignore[misc]
                            self.admin.call("FindCoordinator", {"Key": "any", "KeyType": kind}, 3)
                        )
                    )
                ),
            )
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.gateway = self.enterContext(
            Host(
                folder,
                {
                    "listener.security": "SASL_PLAINTEXT",
                    "upstream.security.protocol": "SASL_SSL",
                    "upstream.ssl.ca.location": CERTS / "ca.pem",
                    "upstream.sasl.username": "admin",
                    "upstream.sasl.password.file": CERTS / "admin.password",
                    "upstream.authorization": "ask",
                    "upstream.acls.allow.hosts": "true",
                },
                ["--upstream", UPSTREAM],
            ).start()
        )
        self.gateway.await_ready()

    def set_acls(self, acls: list[Message]) -> None:
        """Brokers apply changes in order, so a last ACL shows that all are in force."""
        self.admin.call("DeleteAcls", {"Filters": [ANY_ACL]}, 3)
        marker = acl("User:nobody", (GROUP, LITERAL, os.urandom(4).hex()), ALL, ALLOW)
        created = self.admin.call("CreateAcls", {"Creations": [*acls, marker]}, 3)
        self.assertFalse(any(error_codes(created)), created)
        wait_for("the ACLs", lambda: self.admin.call("DescribeAcls", marker, 3)["Resources"], pause=0.005)

    def heartbeat(self, client: Connection) -> int:
        return int(client.call("Heartbeat", {"GroupId": "g", "MemberId": "nobody"}, 4)["ErrorCode"])

    def verdicts(self, client: Connection, names: list[str]) -> list[object]:
        """The refusals of requests that need each kind of right, and the operations on each group."""
        topics = [{"Name": name, "Partitions": [{"CommittedMetadata": ""}], "PartitionIndexes": [0]} for name in names]
        request = {
            "GroupId": names[0],
            "TransactionalId": names[-1],
            "MemberId": "nobody",
            "Topics": topics,
            "GenerationId": 7,
            "GenerationIdOrMemberEpoch": 7,
        }
        found: list[object] = []
        for api, version in ("OffsetCommit", 8), ("TxnOffsetCommit", 3), ("OffsetFetch", 7), ("OffsetDelete", 0):
            response = client.call(api, request, version)
            self.assertNotIn(15, error_codes(response), api)
            whole = [(api, response["ErrorCode"])] if response.get("ErrorCode") in REFUSALS else []
            found += whole or sorted(
                (api, topic["Name"], code)
                for topic in response["Topics"]
                for code in error_codes(topic)
                if code in REFUSALS
            )
        operations = (READ, DELETE, DESCRIBE, *((DESCRIBE_CONFIGS, ALTER_CONFIGS) if HAS_GROUP_CONFIGS else ()))
        groups = client.call("DescribeGroups", {"Groups": names, "IncludeAuthorizedOperations": True}, 5)["Groups"]
        return found + sorted(
            (
                group["GroupId"],
                -group["ErrorCode"] or group["AuthorizedOperations"] & sum(1 << one for one in operations),
            )
            for group in groups
        )

    def test_random_acl_sets_give_kafkas_verdicts(self) -> None:
        direct = {
            user: self.enterContext(contextlib.closing(Connection(UPSTREAM, TLS))).log_in_with_plain(user)
            for user in ("alice", "bob")
        }
        seen, count = set(), 0
        for count, (acls, names) in enumerate(random_sets(), 1):
            self.set_acls(acls)
            user = "bob" if count % 3 == 0 else "alice"
            expected = self.verdicts(direct[user], names)
            with contextlib.closing(Connection(self.gateway.bootstrap)) as client:
                with self.subTest(count):
                    self.assertEqual(self.verdicts(client.log_in_with_plain(user), names), expected, (user, acls))
            seen.add(repr(expected))
        self.assertEqual(count, int(os.environ["SETS"]))
        self.assertGreater(len(seen), count // 2)

    def test_a_member_costs_two_probes_in_ten_seconds_and_loses_a_right_within_fifteen(self) -> None:
        def probes() -> float:
            return self.gateway.metric("muster_gateway_probes_total")

        def work(seconds: float) -> set[int]:
            end, codes = time.monotonic() + seconds, set()
            while time.monotonic() < end:
                codes |= {self.heartbeat(alice), *error_codes(alice.call("OffsetCommit", commit, 8))}
                time.sleep(0.5)
            return codes

        names = ["first", "second"]
        self.admin.call(
            "CreateTopics",
            {
                "timeoutMs": 30_000,
                "Topics": [{"Name": name, "NumPartitions": 1, "ReplicationFactor": 1} for name in names],
            },
            7,
        )
        commit = {
            "GroupId": "g",
            "GenerationIdOrMemberEpoch": -1,
            "Topics": [{"Name": name, "Partitions": [{"CommittedMetadata": ""}]} for name in names],
        }
        self.set_acls([acl("User:alice", (kind, LITERAL, "*"), READ, ALLOW) for kind in (GROUP, TOPIC)])
        alice = self.gateway.connect().log_in_with_plain("alice")
        wait_for("a commit", lambda: not any(error_codes(alice.call("OffsetCommit", commit, 8))))
        start, before = time.monotonic(), probes()
        self.assertEqual(work(28), {0, UNKNOWN_MEMBER_ID})
        self.assertIn(probes() - before, range(1, 2 * math.ceil((time.monotonic() - start) / 10) + 1))
        self.set_acls([])
        work(14.5)
        self.assertEqual(work(0.1), {GROUP_AUTHORIZATION_FAILED})

    def test_an_id_that_is_not_utf8_spoils_no_list(self) -> None:
        self.set_acls(
            [
                acl("User:alice", (GROUP, LITERAL, "*"), READ, ALLOW),
                acl("User:bob", (GROUP, LITERAL, "odd-not"), READ, ALLOW),
            ]
        )
        alice, bob = (self.gateway.connect().log_in_with_plain(user) for user in ("alice", "bob"))
        for group in b"odd-not", b"odd-gr\xf6\xdfe", b"odd-\xe2\x82":
            join = {
                "GroupId": group,
                "MemberId": "m",
                "RebalanceTimeoutMs": 30_000,
                "SubscribedTopicNames": [],
                "TopicPartitions": [],
            }
            wait_for(
                "a member",
                lambda join=join: alice.call("ConsumerGroupHeartbeat", join, 1),  # type: ignore[misc]
                until=lambda response: response["ErrorCode"] == 0,
            )
        for client, names in (bob, ["odd-not"]), (alice, ["odd-gr\ufffd\ufffde", "odd-not", "odd-\ufffd"]):
            groups = client.call("ListGroups", {}, 5)["Groups"]
            self.assertEqual(
                sorted((one["GroupId"], one["GroupType"]) for one in groups if one["GroupId"].startswith("odd-")),
                [(name, "consumer") for name in names],
            )

    def test_group_configs_need_their_own_right_where_kafka_has_them(self) -> None:
        resource = {"ResourceType": GROUP_CONFIG, "ResourceName": "g", "Configs": []}
        for operation in ALTER_CONFIGS, DELETE:
            self.set_acls([acl("User:alice", (GROUP, LITERAL, "g"), operation, ALLOW)])
            alice = self.gateway.connect().log_in_with_plain("alice")
            allowed = operation == (ALTER_CONFIGS if HAS_GROUP_CONFIGS else DELETE)
            for api in "DescribeConfigs", "IncrementalAlterConfigs":
                self.assertEqual(
                    list(error_codes(alice.call(api, {"Resources": [resource]}))),
                    [0 if allowed else GROUP_AUTHORIZATION_FAILED],
                )

    def test_a_token_gives_its_subjects_rights_and_an_expired_one_none(self) -> None:
        def log_in(version: int, message: bytes) -> Connection:
            client = self.gateway.connect()
            self.assertEqual(client.call("SaslHandshake", {"Mechanism": "OAUTHBEARER"}, version)["ErrorCode"], 0)
            if version == 0:
                client.socket.sendall(struct.pack(">i", len(message)) + message)
                read_frame(client.socket)
            else:
                self.assertEqual(client.call("SaslAuthenticate", {"AuthBytes": message}, 2)["ErrorCode"], 0)
            return client

        self.set_acls([acl("User:alice", (GROUP, LITERAL, "g"), READ, ALLOW)])
        for version in 0, 1:
            self.assertEqual(self.heartbeat(log_in(version, token_message("alice", 600))), UNKNOWN_MEMBER_ID)
            self.assertEqual(self.heartbeat(log_in(version, token_message("bob", 600))), GROUP_AUTHORIZATION_FAILED)
            self.assertRaises(ConnectionError, self.heartbeat, log_in(version, token_message("alice", -60)))


if __name__ == "__main__":
    unittest.main(warnings="ignore")
