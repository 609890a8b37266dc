"""The manual's commands give a gateway all that it needs, and leave others' rights as they were.

Usage: documented_rights_test.py true|false, under `with-kafka.sh --secured` with that value
of allow.everyone.if.no.acl.found.
"""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

from support.host import Host, Settings, command_line
from support.kafka_codes import (
    ALL,
    ALLOW,
    CLUSTER,
    CLUSTER_AUTHORIZATION_FAILED,
    DESCRIBE,
    GROUP,
    GROUP_AUTHORIZATION_FAILED,
    LITERAL,
    PREFIXED,
    TOPIC,
    TOPIC_AUTHORIZATION_FAILED,
    TRANSACTIONAL_ID,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
)
from support.kafka_wire import Connection, Message, trusting
from support.wait import wait_for
from world import acl, error_codes

ALLOWS_EVERYONE = sys.argv[1]
UPSTREAM, CERTS = os.environ["KAFKA_SECURED"], Path(os.environ["KAFKA_CERTS"])
CA = str(CERTS / "ca.pem")
# Each is a topic, a group and a transactional id. Only the first has no ACL.
NAMES = ["open", "of-alice", "team-of-alice"]
STATE = "__muster_NAME"
REFUSALS = {
    TOPIC_AUTHORIZATION_FAILED,
    GROUP_AUTHORIZATION_FAILED,
    CLUSTER_AUTHORIZATION_FAILED,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
}
GATEWAY = {
    "listener.security": "SASL_SSL",
    "listener.certificate": CERTS / "server.pem",
    "listener.key": CERTS / "server.key",
    "upstream.security.protocol": "SASL_SSL",
    "upstream.ssl.ca.location": CA,
    "upstream.sasl.mechanism": "PLAIN",
    "upstream.sasl.username": "muster",
    "upstream.sasl.password.file": CERTS / "muster.password",
    "super.users": "User:admin",
    "allow.everyone.if.no.acl.found": ALLOWS_EVERYONE,
}


def succeed(connection: Connection, api: str, request: Message, version: int) -> Message:
    """Repeats the request while topics and coordinators start, but fails at a refusal."""

    def attempt() -> Message:
        response = connection.call(api, request, version)
        assert REFUSALS.isdisjoint(error_codes(response)), f"{api}: {response}"
        return response

    return wait_for(f"successful {api}", attempt, until=lambda response: not any(error_codes(response)))


class DocumentedRights(unittest.TestCase):
    def connect(self, address: str, user: str) -> Connection:
        connection = Connection(address, trusting(CA)).log_in_with_plain(user)
        self.addCleanup(connection.close)
        return connection

    def setUp(self) -> None:
        self.admin = self.connect(UPSTREAM, "admin")
        topics = [{"Name": name, "NumPartitions": 1, "ReplicationFactor": 1} for name in NAMES]
        succeed(self.admin, "CreateTopics", {"Topics": topics, "timeoutMs": 60_000}, 7)
        for kind in (0, 1):
            succeed(self.admin, "FindCoordinator", {"Key": "any", "KeyType": kind}, 3)
        creations = [
            acl("User:alice", (kind, pattern, name), ALL, ALLOW)
            for kind in (TOPIC, GROUP, TRANSACTIONAL_ID)
            for pattern, name in ((LITERAL, "of-alice"), (PREFIXED, "team-"))
        ]
        creations.append(acl("User:alice", (CLUSTER, LITERAL, "kafka-cluster"), DESCRIBE, ALLOW))
        creations.append(acl("User:alice", (GROUP, LITERAL, "-a * 'b'"), ALL, ALLOW))
        self.create_acls(creations)

    def create_acls(self, creations: list[Message]) -> None:
        """Returns when the broker applies the last of them, and so all earlier ACLs."""
        succeed(self.admin, "CreateAcls", {"Creations": creations}, 3)
        wait_for("ACL", lambda: self.admin.call("DescribeAcls", creations[-1], 3)["Resources"])

    def follow_manual(self, heading: str) -> None:
        subprocess.run([Path(__file__).with_name("documented.sh"), heading], check=True)
        self.create_acls([acl("User:" + os.urandom(4).hex(), (TOPIC, LITERAL, "of-alice"), ALL, ALLOW)])

    def rights(self, user: str, names: list[str]) -> dict[str, Any]:
        """Kafka's own verdicts on the user: all operations on each resource, or a refusal."""
        call = self.connect(UPSTREAM, user).call
        cluster = call("DescribeCluster", {"IncludeClusterAuthorizedOperations": True}, 0)
        found: dict[str, Any] = {"cluster": cluster["ClusterAuthorizedOperations"]}
        for name in names:
            topic = call(
                "Metadata",
                {"Topics": [{"Name": name}], "AllowAutoTopicCreation": False, "IncludeTopicAuthorizedOperations": True},
                12,
            )["Topics"][0]
            found["topic " + name] = None if topic["ErrorCode"] in REFUSALS else topic["TopicAuthorizedOperations"]
            group = call("DescribeGroups", {"Groups": [name], "IncludeAuthorizedOperations": True}, 5)
            found["group " + name] = (
                None if group["Groups"][0]["ErrorCode"] in REFUSALS else group["Groups"][0]["AuthorizedOperations"]
            )
            ended = call("EndTxn", {"TransactionalId": name, "ProducerId": 1 << 62}, 3)
            found["transaction " + name] = None if ended["ErrorCode"] in REFUSALS else "write"
        return found

    def others_rights(self) -> list[dict[str, Any]]:
        return [self.rights(user, NAMES) for user in ("alice", "bob")]

    def new_folder(self) -> Path:
        return Path(self.enterContext(tempfile.TemporaryDirectory()))

    def check(self) -> tuple[int, str]:
        command = command_line(["check", "--upstream", UPSTREAM, "--data-dir", self.new_folder()], GATEWAY)
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        return result.returncode, result.stdout

    def use_gateway(self, names: list[str], settings: Settings) -> None:
        """As alice, commits offsets without and with a transaction, and deletes the group."""
        with Host(self.new_folder(), {**GATEWAY, **settings}, ["--upstream", UPSTREAM]).start() as host:
            alice = self.connect(host.bootstrap, "alice")
            for name in names:
                topics = [{"Name": name, "Partitions": [{"CommittedOffset": 7}], "PartitionIndexes": [0]}]
                request = {
                    "GroupId": name,
                    "GroupsNames": [name],
                    "TransactionalId": name,
                    "TransactionTimeoutMs": 60_000,
                    "Topics": topics,
                    "Committed": True,
                    "RequireStable": True,
                }
                succeed(alice, "OffsetCommit", request, 8)
                topics[0]["Partitions"] = [{"CommittedOffset": 8}]
                request |= succeed(alice, "InitProducerId", request, 4)
                for api in ("AddOffsetsToTxn", "TxnOffsetCommit", "EndTxn"):
                    succeed(alice, api, request, 3)
                fetched = succeed(alice, "OffsetFetch", request, 7)
                self.assertEqual(fetched["Topics"][0]["Partitions"][0]["CommittedOffset"], 8)
                succeed(alice, "DeleteGroups", request, 2)

    def test_the_gateway_works_and_others_keep_their_rights(self) -> None:
        is_open = ALLOWS_EVERYONE == "true"
        for name in NAMES:  # A coordinator that still loads reports no operations.
            succeed(self.admin, "DescribeGroups", {"Groups": [name]}, 5)
        before = self.others_rights()
        for kind in ("topic", "group", "transaction"):
            self.assertEqual(before[1][f"{kind} open"] is not None, is_open)
            self.assertIsNone(before[1][f"{kind} of-alice"])
        status, findings = self.check()
        self.assertNotEqual(status, 0)
        self.assertIn("service principal lacks", findings)

        self.follow_manual(f"is `{ALLOWS_EVERYONE}`")
        self.assertEqual(self.others_rights(), before)
        status, findings = self.check()
        self.assertEqual(status, 0, findings)
        self.assertNotIn("service principal", findings)
        self.assertIn(f"allow.everyone.if.no.acl.found but hides its value; it is {ALLOWS_EVERYONE} here", findings)
        self.use_gateway(NAMES if is_open else NAMES[1:], {})

        self.follow_manual("Rights for several hosts")
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-noenc",
                "-subj",
                "/CN=peer",
                "-keyout",
                CERTS / "peer.key",
                "-out",
                CERTS / "peer.pem",
            ],
            check=True,
            capture_output=True,
        )
        self.use_gateway(
            NAMES[1:],
            {
                "cluster.name": "NAME",
                "offsets.topic.num.partitions": 2,
                "peer.bind": "127.0.0.1:0",
                "peer.certificate": CERTS / "peer.pem",
                "peer.key": CERTS / "peer.key",
                "peer.ca": CERTS / "peer.pem",
            },
        )
        self.assertEqual(self.others_rights(), before)
        state = self.rights("bob", [STATE])
        self.assertEqual((state["topic " + STATE], state["group " + STATE]), (None, None))

        # A resource that gets its first ACL is closed to the gateway only on the open kind.
        self.create_acls([acl("User:bob", (TOPIC, LITERAL, "later"), ALL, ALLOW)])
        status, findings = self.check()
        self.assertEqual((status, "such as 'later'" in findings), (0, is_open), findings)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
