"""`muster check` with a client's properties. The upstream is a secured Kafka, or else a second Muster."""

import os
import subprocess
import unittest

from support.host import CHECKOUT, command_line
from support.kafka_codes import (
    ALL,
    ALLOW,
    CLUSTER,
    DESCRIBE,
    DESCRIBE_CONFIGS,
    GROUP,
    LITERAL,
    PREFIXED,
    READ,
    TOPIC,
    TRANSACTIONAL_ID,
    WRITE,
)
from support.wait import TIMEOUT_S, wait_for
from system.gateway.relay.processes_test import ProcessTest

USAGE, CONFIGURATION = 2, 3


class CheckTest(ProcessTest):
    """The service principal has all rights on the names that start with `self.name`, and DESCRIBE on the cluster."""

    def setUp(self):
        super().setUp()
        self.name = f"check-{os.urandom(4).hex()}"
        self.certificates = self.folder / "certificates"
        subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", self.certificates], check=True)
        self.options = {
            "host.data_dir": self.folder / "data",
            "listener.advertised": "localhost:19092",
            "listener.security": "SASL_SSL",
            "listener.certificate": self.certificates / "server-store.pem",
        } | self.service_principal("muster")
        if "KAFKA_SECURED" in os.environ:
            self.upstream = os.environ["KAFKA_SECURED"]
            self.options |= {
                "upstream.security.protocol": "SASL_SSL",
                "upstream.ssl.ca.location": f"{os.environ['KAFKA_CERTS']}/ca.pem",
            }
            self.admins = [
                self.connect(address.rpartition(":")[2]) for address in os.environ["KAFKA_UPSTREAM"].split(",")
            ]
        else:
            users = self.write(
                "users", "".join(f"{user}={user}-secret\n" for user in ("admin", "muster", "alice", "bob"))
            )
            broker = self.serve(
                "broker",
                settings={
                    "listener.security": "SASL_PLAINTEXT",
                    "sasl.users.file": users,
                    "authorizer.class.name": "standard",
                    "super.users": "User:admin",
                },
            )
            self.upstream = broker.bootstrap
            self.options["upstream.security.protocol"] = "SASL_PLAINTEXT"
            self.admins = [self.connect(broker.port).log_in_with_plain("admin")]
        topic = {"Name": self.name, "NumPartitions": 1, "ReplicationFactor": 1}
        self.assertEqual(
            self.admins[0].call("CreateTopics", {"Topics": [topic], "timeoutMs": 10_000}, 7)["Topics"][0]["ErrorCode"],
            0,
        )
        for kind in (TOPIC, GROUP, TRANSACTIONAL_ID):
            self.grant("muster", kind, self.name, ALL, PREFIXED)
        self.grant("muster", CLUSTER, "kafka-cluster", DESCRIBE)

    def write(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def service_principal(self, user):
        return {
            "upstream.sasl.username": user,
            "upstream.sasl.password.file": self.write(f"{user}.password", f"{user}-secret\n"),
        }

    def grant(self, user, kind, name, operation, pattern=LITERAL, permission=ALLOW):
        rule = {
            "ResourceType": kind,
            "ResourceName": name,
            "ResourcePatternType": pattern,
            "Principal": f"User:{user}",
            "Host": "*",
            "Operation": operation,
            "PermissionType": permission,
        }
        self.assertEqual(self.admins[0].call("CreateAcls", {"Creations": [rule]}, 1)["Results"][0]["ErrorCode"], 0)
        wanted = {
            "ResourceTypeFilter": kind,
            "ResourceNameFilter": name,
            "PatternTypeFilter": pattern,
            "PrincipalFilter": f"User:{user}",
            "HostFilter": None,
            "Operation": operation,
            "PermissionType": permission,
        }
        for admin in self.admins:
            wait_for("the ACL", lambda admin=admin: admin.call("DescribeAcls", wanted, 1)["Resources"])

    def client(self, user, **changes):
        properties = {
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": self.certificates / "ca.pem",
            "sasl.mechanism": "PLAIN",
            "sasl.username": user,
            "sasl.password": f"{user}-secret",
        }
        properties |= {name.replace("_", "."): value for name, value in changes.items()}
        return [
            "--command-config",
            self.write("client.properties", "".join(f"{name}={value}\n" for name, value in properties.items())),
        ]

    def check(self, status, pattern, *words, options=None):
        command = command_line(["check", "--upstream", self.upstream, *words], self.options | (options or {}))
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TIMEOUT_S)
        self.assertEqual(result.returncode, status, result.stdout)
        self.assertRegex(result.stdout, pattern)
        self.assertEqual(": good" in result.stdout, status == 0, result.stdout)
        self.assertNotIn("-secret", result.stdout)
        return result.stdout


class Clients(CheckTest):
    def test_each_missing_right_of_a_client_is_named_and_nothing_is_created(self):
        words = [
            *self.client("alice"),
            "--group",
            self.name,
            "--topic",
            self.name,
            "--topic",
            f"{self.name}-new",
            "--transactional-id",
            self.name,
        ]
        for kind, operation, text in (
            (GROUP, READ, "READ on the group"),
            (TOPIC, READ, "READ on the topic"),
            (TRANSACTIONAL_ID, WRITE, "WRITE on the transactional id"),
        ):
            self.check(CONFIGURATION, f"the client lacks {text} '{self.name}' at upstream broker", *words)
            self.grant("alice", kind, self.name, operation, PREFIXED)
        output = self.check(
            0, f"the client can use the group '{self.name}' with bootstrap.servers=localhost:19092\n", *words
        )
        self.assertIn(f"sees no topic '{self.name}-new'", output)
        for admin in self.admins:
            self.assertNotIn(self.name, [group["GroupId"] for group in admin.call("ListGroups", {}, 4)["Groups"]])
            topics = admin.call("Metadata", {"Topics": None}, 12)["Topics"]
            self.assertEqual([topic["Name"] for topic in topics if self.name in topic["Name"]], [self.name])

    def test_a_group_that_only_the_client_may_read_is_refused(self):
        self.grant("alice", GROUP, f"other-{self.name}", READ)
        self.check(
            CONFIGURATION,
            "the service principal lacks READ on the group 'other-",
            *self.client("alice"),
            "--group",
            f"other-{self.name}",
        )

    def test_each_obstacle_to_a_login_is_named(self):
        group = ["--group", self.name]
        self.grant("alice", GROUP, self.name, READ)
        self.check(
            CONFIGURATION,
            "the client fails at upstream broker .*cannot log in",
            *self.client("alice", sasl_password="x"),
            *group,
        )
        self.check(
            CONFIGURATION,
            "SASL_PLAINTEXT, which no listener has",
            *self.client("alice", security_protocol="SASL_PLAINTEXT"),
            *group,
        )
        self.check(
            CONFIGURATION,
            "the client ends the TLS handshake",
            *group,
            *self.client("alice", ssl_ca_location=self.certificates / "other-ca.pem"),
        )
        self.check(
            CONFIGURATION,
            "the client ends the TLS handshake",
            *self.client("alice"),
            *group,
            options={"listener.advertised": "elsewhere.example:9092"},
        )
        mutual = {"listener.client_ca": self.certificates / "ca.pem"}
        self.check(CONFIGURATION, "the listener ends the TLS handshake", *self.client("alice"), *group, options=mutual)
        own = {
            "ssl_certificate_location": self.certificates / "alice.pem",
            "ssl_key_location": self.certificates / "alice.key",
        }
        self.check(0, "no topic was tried", *self.client("alice", **own), *group, options=mutual)

    def test_a_login_without_rights_must_be_denied(self):
        self.grant("alice", GROUP, self.name, DESCRIBE)
        words = ["--expect-denied", "--group", self.name]
        self.check(0, "denied every right that was tried", *self.client("bob"), *words)
        output = self.check(CONFIGURATION, "would grant the login DESCRIBE on the group", *self.client("alice"), *words)
        self.assertNotIn("login READ", output)
        self.check(CONFIGURATION, "cannot log in", *self.client("bob", sasl_password="x"), *words)

    def test_the_service_principal_needs_to_list_the_acls_and_some_rights_on_groups(self):
        self.check(
            0, f"READ on topics only for some names, such as '{self.name}'", "--group", self.name, "--topic", self.name
        )
        self.check(
            CONFIGURATION,
            "(?s)lacks DESCRIBE on the cluster.*lacks READ on groups for every name that was tried.*--group",
            options=self.service_principal("bob"),
        )

    def test_a_copy_of_the_acls_that_differs_from_the_upstream_is_noticed(self):
        for operation in (DESCRIBE, DESCRIBE_CONFIGS):
            self.grant("alice", CLUSTER, "kafka-cluster", operation)
        for kind in (TOPIC, GROUP, TRANSACTIONAL_ID):
            self.grant("alice", kind, self.name, ALL)
        options = self.service_principal("alice") | {"upstream.authorization": "acls"}
        words = [*self.client("bob"), "--expect-denied"]
        self.check(0, "denied every right", *words, options=options)
        self.check(
            CONFIGURATION,
            "would grant the login READ on the group .*its copy of the ACLs",
            *words,
            options=options | {"super.users": "User:bob"},
        )

    def test_a_trial_needs_a_purpose_and_an_upstream(self):
        self.check(USAGE, "requires --group or --expect-denied", *self.client("alice"))
        self.check(USAGE, "requires --command-config", "--expect-denied")
        result = subprocess.run(
            command_line(["check", "--group", "g"], {}), cwd=self.folder, stderr=subprocess.PIPE, text=True
        )
        self.assertEqual(
            (result.returncode, result.stderr), (USAGE, "only a gateway can try a client or a group; add --upstream\n")
        )

    def test_an_upstream_without_an_authorizer_allows_a_client_and_its_direct_members_are_noticed(self):
        broker = self.serve("open", settings={"group.initial.rebalance.delay.ms": 0})
        self.upstream, self.options = broker.bootstrap, {"host.data_dir": self.folder / "data"}
        client = ["--command-config", self.write("plain.properties", "")]
        self.assertNotIn("has members", self.check(0, "can use the group 'g'", *client, "--group", "g"))
        self.check(CONFIGURATION, "no authorizer", *client, "--expect-denied")
        join = {
            "GroupId": "g",
            "SessionTimeoutMs": 300_000,
            "RebalanceTimeoutMs": 300_000,
            "ProtocolType": "p",
            "Protocols": [{"Name": "p"}],
        }
        wait_for("a coordinator", lambda: broker.connect().call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
        wait_for("the join", lambda: broker.connect().call("JoinGroup", join, 3)["ErrorCode"] == 0)
        self.check(0, "the group 'g' has members on the upstream", *client, "--group", "g")


class Brokers(CheckTest):
    """On two brokers that are configured differently."""

    def test_brokers_that_judge_the_service_principal_differently_are_named(self):
        self.check(
            CONFIGURATION, "at upstream broker 1, but not at upstream broker 2", options=self.service_principal("boss1")
        )

    def test_a_login_that_only_one_broker_takes_is_refused(self):
        self.check(
            CONFIGURATION,
            "the client fails at upstream broker 2",
            *self.client("drifter", sasl_password="secret1"),
            "--group",
            self.name,
        )

    def test_one_broker_that_allows_a_login_without_rights_is_named(self):
        self.check(
            CONFIGURATION,
            "would grant the login READ on the group .*going by upstream broker 1\n",
            *self.client("boss1"),
            "--expect-denied",
            "--group",
            self.name,
        )


if __name__ == "__main__":
    unittest.main()
