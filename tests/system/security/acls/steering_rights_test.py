"""The steering commands need the rights that the manual names, and the history names who ran them."""

import json
import struct
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import MUSTER, Host
from support.kafka_codes import (
    ALLOW,
    ALTER_CONFIGS,
    CLUSTER,
    DESCRIBE,
    DESCRIBE_CONFIGS,
    GROUP,
    LITERAL,
    PREFIXED,
    READ,
    TOPIC,
)
from support.record_batch import BATCH
from support.wait import wait_for
from system.faults.reload.deployments import command as local_command
from world import World, acl

RIGHTS = {
    "viewer": [(GROUP, DESCRIBE), (TOPIC, DESCRIBE)],
    "consumer": [(GROUP, READ), (TOPIC, READ)],
    "blind": [(GROUP, DESCRIBE), (GROUP, ALTER_CONFIGS)],
    "operator": [(GROUP, DESCRIBE), (GROUP, ALTER_CONFIGS), (TOPIC, DESCRIBE)],
    "group-reader": [(GROUP, READ), (GROUP, ALTER_CONFIGS), (TOPIC, DESCRIBE)],
    "rewinder": [(GROUP, READ), (GROUP, ALTER_CONFIGS), (TOPIC, READ)],
}


class SteeringRights(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "users").touch(0o600)
        (self.folder / "users").write_text("admin=admin-secret")
        self.host = self.enterContext(
            Host(
                self.folder,
                {
                    "bind.store": "memory",
                    "listener.security": "SASL_PLAINTEXT",
                    "super.users": "User:admin",
                    "authorizer.class.name": "standard",
                    "sasl.users.file": self.folder / "users",
                },
            ).start()
        )
        self.world = world = World(self.host.bootstrap, None)
        world.create()
        world.create_users(list(RIGHTS))
        world.set_acls(
            [
                acl("User:" + world.name(user), (kind, PREFIXED, world.prefix), operation, ALLOW)
                for user, rights in RIGHTS.items()
                for kind, operation in rights
            ]
        )

    def run_as(self, user, command, group, *words):
        name, config = self.world.name(user), self.folder / "client.properties"
        config.touch(0o600)
        config.write_text(
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\n"
            f"sasl.username={name}\nsasl.password={name}-secret\n"
        )
        named = [self.world.name(group)] if group else []
        return subprocess.run(
            [MUSTER, "group", command, *named, *words, "--server", self.host.bootstrap, "--command-config", config],
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )

    def actions(self, group):
        history = json.loads(self.run_as("viewer", "history", group, "--json").stdout)
        return [(action["action"], action["by"]) for action in history["actions"] if action["action"] != "config"]

    def by(self, user):
        return f"User:{self.world.name(user)} at /127.0.0.1"

    def test_steering_needs_the_right_to_alter_the_group(self):
        topic = self.world.name("open")
        commands = [
            ["pause", "--topic", topic],
            ["resume", "--assume-earliest"],
            ["drain", "--member", "member", "--force"],
            ["remove-member", "member"],
        ]
        for group in ("consumer", "share", "streams"):
            with self.subTest(group):
                for command, *words in commands:
                    for user in ("viewer", "consumer"):
                        self.assertIn("ALTER_CONFIGS", self.run_as(user, command, group, *words).stderr)
                self.assertEqual(self.run_as("blind", "pause", group, "--topic", topic).returncode, 1)
                self.assertEqual(self.actions(group), [])
                for command, *words in commands:
                    result = self.run_as("operator", command, group, *words)
                    self.assertEqual(result.returncode, 0, result.stderr)
                self.assertCountEqual(
                    self.actions(group),
                    [*((words[0], self.by("operator")) for words in commands), ("drain-ended", None)],
                )

    def test_a_hidden_topic_is_found_even_if_its_name_reads_like_other_text(self):
        self.world.must("CreateTopics", {"Topics": [{"Name": "all", "NumPartitions": 1, "ReplicationFactor": 1}]})
        self.world.must(
            "ConsumerGroupHeartbeat",
            self.world.heartbeat("Consumer", "other", "member") | {"SubscribedTopicNames": ["all"]},
        )
        for words in ["pause", "--topic", "all"], ["resume", "--assume-earliest"]:
            local_command(self.host, "group", words[0], self.world.name("other"), *words[1:])
        actions = json.loads(self.run_as("viewer", "history", "other", "--json").stdout)["actions"]
        self.assertEqual([(one["action"], one["subject"]) for one in actions], [("resume", "all"), ("pause", None)])

    def start_gateway(self, user, password):
        (self.folder / "password").write_text(password)
        self.host = self.enterContext(
            Host(
                self.folder,
                {
                    "upstream.groups": "*",
                    "listener.security": "SASL_PLAINTEXT",
                    "upstream.security.protocol": "SASL_PLAINTEXT",
                    "upstream.sasl.mechanism": "PLAIN" if user == "admin" else "SCRAM-SHA-256",
                    "upstream.sasl.username": user,
                    "offsets.topic.num.partitions": 1,
                    "upstream.sasl.password.file": self.folder / "password",
                },
                ["--upstream", self.host.bootstrap],
                name="gateway",
            ).start()
        )
        self.host.await_ready()

    def test_a_move_is_refused_if_the_service_principal_cannot_commit(self):
        user = self.world.name("service")
        self.world.create_users(["service"])
        self.world.set_acls(
            [
                acl("User:" + name, (kind, PREFIXED, self.world.prefix), operation, ALLOW)
                for name, rights in (
                    (user, [(GROUP, READ), (GROUP, DESCRIBE_CONFIGS), (TOPIC, DESCRIBE)]),
                    (self.world.name("operator"), RIGHTS["operator"]),
                )
                for kind, operation in rights
            ]
            + [acl("User:" + user, (CLUSTER, LITERAL, "kafka-cluster"), DESCRIBE, ALLOW)]
        )
        self.start_gateway(user, f"{user}-secret")
        self.assertRegex(
            self.run_as("operator", "move", "consumer", "--to", "muster", "--dry-run", "--assume-earliest").stderr,
            "lacks READ on the topic '.*-(open|hidden)'",
        )
        self.assertIn(
            "ALTER_CONFIGS on the cluster", self.run_as("operator", "move", None, "--all", "--to", "upstream").stderr
        )

    def test_a_user_who_cannot_see_the_topics_is_told_that_records_may_be_skipped(self):
        topic, group = self.world.name("open").encode(), {"GroupId": self.world.name("classic")}
        subscription = struct.pack(f">hih{len(topic)}si", 0, 1, len(topic), topic, -1)
        joined = self.world.must(
            "JoinGroup",
            group
            | {
                "SessionTimeoutMs": 60_000,
                "RebalanceTimeoutMs": 60_000,
                "ProtocolType": "consumer",
                "Protocols": [{"Name": "range", "Metadata": subscription}],
            },
            3,
        )
        self.world.must("SyncGroup", group | {name: joined[name] for name in ("MemberId", "GenerationId")}, 3)
        self.start_gateway("admin", "admin-secret")
        refused = self.run_as("blind", "move", "classic", "--to", "muster", "--assume-latest")
        self.assertRegex(refused.stderr, "at their present ends: .*TOPIC_AUTHORIZATION_FAILED")

    def test_a_move_needs_the_same_and_a_viewer_sees_it(self):
        self.world.must(
            "OffsetCommit",
            {
                "GroupId": self.world.name("moved"),
                "Topics": [{"Name": self.world.name("open"), "Partitions": [{"CommittedOffset": 0}]}],
            },
            9,
        )
        self.start_gateway("admin", "admin-secret")
        for user, flag in ("viewer", "--dry-run"), ("consumer", "--wait"):
            self.assertIn("ALTER_CONFIGS", self.run_as(user, "move", "moved", "--to", "upstream", flag).stderr)
        result = self.run_as("operator", "move", "moved", "--to", "upstream", "--wait")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn("side      upstream", self.run_as("viewer", "describe", "moved").stdout)
        self.assertEqual(self.actions("moved"), [("move", self.by("operator"))])

    def test_a_live_reset_also_needs_the_rights_of_a_commit(self):
        words = ["--topic", self.world.name("open"), "--to-earliest", "--live", "--execute"]
        self.world.must(
            "ConsumerGroupHeartbeat",
            self.world.heartbeat("Consumer", "other", "member") | {"SubscribedTopicNames": [self.world.name("hidden")]},
        )
        for user, why in (
            ("consumer", "ALTER_CONFIGS"),
            ("operator", "READ on the group"),
            ("group-reader", "READ on topic"),
        ):
            self.assertIn(why, self.run_as(user, "reset-offsets", "other", *words).stderr)
        self.assertEqual(self.actions("other"), [])
        result = self.run_as("rewinder", "reset-offsets", "other", *words)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(self.actions("other"), [("reset", self.by("rewinder"))])

    def test_the_dry_run_of_a_reset_warns_of_missing_rights(self):
        words = ["--topic", self.world.name("open"), "--to-earliest", "--create", "consumer"]
        for user, why in ("viewer", "READ on the group"), ("group-reader", "READ on topic"):
            self.assertRegex(self.run_as(user, "reset-offsets", "idle", *words).stderr, f"would be refused: .*{why}")
            self.assertEqual(self.run_as(user, "reset-offsets", "idle", *words, "--execute").returncode, 1)
        for more in [], ["--execute"]:
            result = self.run_as("consumer", "reset-offsets", "idle", *words, *more)
            self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_the_dry_run_of_a_reset_warns_of_members_that_it_cannot_see(self):
        user = self.world.name("one-topic")
        self.world.create_users(["one-topic"])
        self.world.set_acls(
            [
                acl("User:" + user, (kind, PREFIXED, prefix), READ, ALLOW)
                for kind, prefix in ((GROUP, self.world.prefix), (TOPIC, self.world.name("open")))
            ]
        )
        self.world.must(
            "ConsumerGroupHeartbeat",
            self.world.heartbeat("Consumer", "other", "member") | {"SubscribedTopicNames": [self.world.name("hidden")]},
        )
        words = ["reset-offsets", "other", "--topic", self.world.name("open"), "--to-earliest"]
        wait_for(
            "the warning", lambda: "would be refused: the group has members" in self.run_as("one-topic", *words).stderr
        )
        self.assertEqual(self.run_as("one-topic", *words, "--execute").returncode, 1)

    def test_a_skip_needs_the_same_and_shows_no_record_without_them(self):
        topic = self.world.name("open")
        self.world.must(
            "Produce", {"Acks": 1, "TopicData": [{"Name": topic, "PartitionData": [{"Records": BATCH}]}]}, 9
        )
        self.world.must(
            "ConsumerGroupHeartbeat",
            self.world.heartbeat("Consumer", "other", "member") | {"SubscribedTopicNames": [self.world.name("hidden")]},
        )
        words = ["--topic", f"{topic}:0", "--offset", "0"]
        for user, why in ("consumer", "ALTER_CONFIGS"), ("group-reader", "TOPIC_AUTHORIZATION_FAILED"):
            result = self.run_as(user, "skip", "other", *words, "--dry-run")
            self.assertIn(why, result.stderr)
            self.assertEqual(result.stdout, "")
        result = self.run_as("rewinder", "skip", "other", *words)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(self.actions("other"), [("skip", self.by("rewinder"))])
        self.assertIsNone(
            json.loads(self.run_as("blind", "history", "other", "--json").stdout)["actions"][0]["subject"]
        )


if __name__ == "__main__":
    unittest.main(warnings="ignore")
