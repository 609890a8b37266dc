"""Each fact in a response to Muster's own requests needs Kafka's right for it, however the host authorizes."""

import struct
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from support.host import Host
from support.kafka_codes import (
    ALL,
    ALLOW,
    CLUSTER,
    DENY,
    DESCRIBE,
    DESCRIBE_CONFIGS,
    GROUP,
    GROUP_CONFIG,
    LITERAL,
    PREFIXED,
    TOPIC,
)
from support.kafka_wire import frame, read_frame, read_varint, varint
from support.wait import wait_for
from world import World, acl

# All may also describe the groups and the cluster. `partial` has a DENY on the topic `hidden`.
RIGHTS = {
    "none": [],
    "describe": [(TOPIC, DESCRIBE)],
    "sees-topics": [(TOPIC, DESCRIBE), (GROUP, DESCRIBE_CONFIGS)],
    "partial": [(TOPIC, ALL), (GROUP, DESCRIBE_CONFIGS)],
    "all": [(TOPIC, ALL), (GROUP, DESCRIBE_CONFIGS)],
}
WITH_TOPICS, WITH_CONFIGS = {"describe", "sees-topics", "all"}, {"sees-topics", "partial", "all"}
FAILING = """
from muster_assignor import ConsumerAssignor
class Mine(ConsumerAssignor):
    def assign(self, group):
        raise RuntimeError("private cause")
"""


class OwnFields(unittest.TestCase):
    def serve(self, authorization):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in ("users", "admin=admin-secret"), ("password", "admin-secret"), ("mine.py", FAILING):
            (folder / name).touch(0o600)
            (folder / name).write_text(text)
        common = {
            "bind.store": "memory",
            "listener.security": "SASL_PLAINTEXT",
            "offsets.topic.num.partitions": 2,
            "group.initial.rebalance.delay.ms": 0,
        }
        assignors, plugin = {"group.consumer.assignors": "uniform,range,mine"}, ["--plugin", "mine.py"]
        self.host = self.enterContext(
            Host(
                folder,
                common
                | assignors
                | {"authorizer.class.name": "standard", "super.users": "User:admin", "sasl.users.file": "users"},
                plugin,
            ).start()
        )
        if authorization:
            self.host = self.enterContext(
                Host(
                    folder,
                    common
                    | assignors
                    | {
                        "upstream.security.protocol": "SASL_PLAINTEXT",
                        "upstream.sasl.username": "admin",
                        "upstream.sasl.password.file": "password",
                        "upstream.authorization": authorization,
                        "super.users": "User:admin" if authorization == "acls" else None,
                    },
                    [*plugin, "--upstream", self.host.bootstrap],
                    name="gateway",
                ).start()
            )
        self.host.await_ready()
        self.world = world = World(self.host.bootstrap, None)
        world.create()
        world.set_acls(
            [
                acl("User:*", (CLUSTER, LITERAL, "kafka-cluster"), DESCRIBE, ALLOW),
                acl("User:" + world.name("partial"), (TOPIC, LITERAL, world.name("hidden")), ALL, DENY),
                *(
                    acl("User:" + world.name(user), (kind, PREFIXED, world.prefix), operation, ALLOW)
                    for user, rights in RIGHTS.items()
                    for kind, operation in [*rights, (GROUP, DESCRIBE)]
                ),
            ]
        )

    def assert_seen(self, group, text, users, *parts):
        """Exactly `users` find `text` in each of the parts."""
        name = self.world.name(group)

        def part_for(connection, part):
            tagged = []

            def keep_tags(source):
                tagged.extend(
                    (read_varint(source), source.read(read_varint(source))) for _ in range(read_varint(source))
                )

            with mock.patch("support.kafka_wire.skip_tags", keep_tags):
                if part == "Assignor":
                    return str([connection.call("DescribeAssignor", {"GroupId": name}, 0), tagged])
                request = {"GroupIds": [name], "IncludeHistory": True, "IncludeReport": True}
                (found,) = connection.call("InspectGroups", request, 0)["Groups"]
            self.assertEqual(found["ErrorCode"], 0)
            return str(tagged if part == "Actions" else found[part])

        for part in parts:
            wait_for(text, lambda part=part: part_for(self.world.admin, part), until=lambda got: text in got)
            self.assertEqual(
                {user for user in RIGHTS if text in part_for(self.world.connection(user), part)},
                users,
                f"{text} in {part} of {group}",
            )

    def configure(self, group, name, value):
        self.world.must(
            "IncrementalAlterConfigs",
            {
                "Resources": [
                    {
                        "ResourceType": GROUP_CONFIG,
                        "ResourceName": self.world.name(group),
                        "Configs": [{"Name": name, "Value": value}],
                    }
                ]
            },
        )

    def check_topics_and_members(self):
        hidden = self.world.name("hidden")
        for group in "consumer", "share", "streams":
            self.assert_seen(group, "'member'", WITH_TOPICS, "Rebalances")
            self.assert_seen(group, "member_count", WITH_TOPICS & WITH_CONFIGS, "Report")
            steer = {"GroupId": self.world.name(group)}
            for topic in hidden, self.world.name("open"):
                self.world.must("SteerGroup", steer | {"Action": 1, "Partitions": [{"Topic": topic}]}, 0)
            self.assert_seen(group, hidden, WITH_TOPICS, "Actions")
            self.assert_seen(group, self.world.name("open"), WITH_TOPICS | {"partial"}, "Actions")

    def check_configs(self):
        self.configure("share", "share.ordering", "key")
        self.assert_seen("share", "ordering", WITH_TOPICS & WITH_CONFIGS, "Report")
        self.configure("consumer", "consumer.assignor.shadow", "range")
        self.assert_seen("consumer", "range", WITH_CONFIGS, "Actions", "Assignor")
        self.configure("consumer", "consumer.assignor.rack.aware", "true")
        self.assert_seen("consumer", "rack.aware", WITH_CONFIGS, "Actions", "Assignor")
        self.configure("failing", "consumer.assignor.name", "mine")
        self.world.until_served("ConsumerGroupHeartbeat", self.world.heartbeat("Consumer", "failing", "member"))
        self.assert_seen("failing", "private cause", WITH_TOPICS & WITH_CONFIGS, "Rebalances", "Assignor")
        self.assert_seen("failing", "mine", WITH_CONFIGS, "Assignor")

    def check_shadow_loads(self):
        group, hidden = {"GroupId": self.world.name("classic")}, self.world.name("hidden").encode()
        subscription = struct.pack(f">hih{len(hidden)}si", 0, 1, len(hidden), hidden, -1)
        joined = self.world.admin.call(
            "JoinGroup",
            group
            | {
                "SessionTimeoutMs": 300_000,
                "RebalanceTimeoutMs": 60_000,
                "ProtocolType": "consumer",
                "Protocols": [{"Name": "range", "Metadata": subscription}],
            },
            3,
        )
        self.world.must(
            "SyncGroup", group | {"MemberId": joined["MemberId"], "GenerationId": joined["GenerationId"]}, 3
        )
        self.configure("classic", "consumer.assignor.shadow", "range")

        def sees_rate(user, name):
            brief, rate_tag_and_size = b"\1\0\1\1", b"\x01\x12"
            socket, key = self.world.connection(user).socket, self.world.name(name).encode()
            socket.sendall(frame(32702, 0, b"\0" + varint(len(key) + 1) + key + brief))  # DescribeAssignor
            return rate_tag_and_size in read_frame(socket)

        for name in "consumer", "classic":
            wait_for("the rate", lambda name=name: sees_rate("all", name))
            self.assertEqual({user for user in RIGHTS if sees_rate(user, name)}, WITH_TOPICS & WITH_CONFIGS, name)

    def check_topic_configs(self):
        for value in "1111111", "2222222":
            join = self.world.heartbeat("Streams", "app", value)
            join["Topology"]["Subtopologies"][0] |= {
                "SourceTopics": [self.world.name("open")],
                "StateChangelogTopics": [
                    {"Name": self.world.name("hidden"), "TopicConfigs": [{"Key": "retention.ms", "Value": value}]}
                ],
            }
            self.world.until_served("StreamsGroupHeartbeat", join)
            self.assert_seen("app", self.world.name("hidden"), WITH_TOPICS & WITH_CONFIGS, "Report")
            self.world.must("StreamsGroupHeartbeat", {"GroupId": join["GroupId"], "MemberId": value, "MemberEpoch": -1})
        self.assert_seen("app", "retention.ms=2222222", {"all"}, "Actions")

    def check_member_data(self):
        """It needs the rights of a report, and is only in a response that asks for it."""

        def users_who_see_tags(name, tagged_fields):
            key = self.world.name(name).encode()
            found = set()
            for user in RIGHTS:
                socket = self.world.connection(user).socket
                socket.sendall(frame(32702, 0, b"\0" + varint(len(key) + 1) + key + tagged_fields))  # DescribeAssignor
                if b"golden" in read_frame(socket):
                    found.add(user)
            return found

        include_members = b"\1\2\1\1"
        for name in "consumer", "share", "streams":
            self.configure(name, f"{name}.member.tags", "*:tier=golden")
            self.assertEqual(users_who_see_tags(name, include_members), WITH_TOPICS & WITH_CONFIGS, name)
            self.assertEqual(users_who_see_tags(name, b"\0"), set(), name)
        denial = acl("User:" + self.world.name("all"), (CLUSTER, LITERAL, "kafka-cluster"), DESCRIBE, DENY)
        self.world.set_acls([*self.world.acls, denial])
        self.assertEqual(users_who_see_tags("consumer", include_members), {"sees-topics"})

    def check(self, authorization):
        self.serve(authorization)
        self.check_topics_and_members()
        self.check_configs()
        self.check_shadow_loads()
        self.check_topic_configs()
        self.check_member_data()

    def test_the_embedded_broker(self):
        self.check(None)

    def test_a_gateway_that_asks(self):
        self.check("ask")

    def test_a_gateway_with_a_copy_of_the_acls(self):
        self.check("acls")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
