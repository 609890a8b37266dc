"""Groups that a gateway relays. The upstream is KAFKA_UPSTREAM, with one broker, or else a second Muster."""

import json
import os
import struct
import subprocess
import unittest
from functools import partial
from pathlib import Path

from support.host import CHECKOUT, MUSTER, command_line
from support.kafka_codes import (
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    GROUP_AUTHORIZATION_FAILED,
    GROUP_CONFIG,
    GROUP_ID_NOT_FOUND,
    NOT_COORDINATOR,
    UNKNOWN_MEMBER_ID,
    UNSUPPORTED_VERSION,
)
from support.kafka_wire import api_key, errors_in, trusting
from support.wait import TIMEOUT_S, wait_for
from system.cluster.store.store_test import SHARDS, StoreTest
from system.gateway.versions.versions_test import array, exchange, string

CLASSIC_APIS = [
    "OffsetCommit",
    "OffsetFetch",
    "JoinGroup",
    "Heartbeat",
    "LeaveGroup",
    "SyncGroup",
    "DescribeGroups",
    "TxnOffsetCommit",
    "DeleteGroups",
    "OffsetDelete",
]
NEWER_APIS = [
    "ConsumerGroupHeartbeat",
    "ConsumerGroupDescribe",
    "ShareGroupHeartbeat",
    "ShareGroupDescribe",
    "ShareFetch",
    "ShareAcknowledge",
    "StreamsGroupHeartbeat",
    "StreamsGroupDescribe",
    "DescribeShareGroupOffsets",
    "AlterShareGroupOffsets",
    "DeleteShareGroupOffsets",
    "StreamsGroupTopologyDescriptionUpdate",
]
HAS_NEWER_APIS = not os.environ.get("KAFKA_VERSION", "").startswith("3.")
TIMEOUT_CONFIG = "consumer.session.timeout.ms"


class SelectionTest(StoreTest):
    def setUp(self):
        super().setUp()
        self.options |= {"upstream.groups": "in-*,exact", "group.initial.rebalance.delay.ms": 0}
        self.admin.negotiate()
        # Each list has a group in every shard.
        self.inside, self.outside = (
            [f"{kind}-{self.name}-{shard}" for shard in range(SHARDS)] for kind in ("in", "out")
        )
        self.admin.call(
            "CreateTopics",
            {"Topics": [{"Name": self.name, "NumPartitions": 1, "ReplicationFactor": 1}], "timeoutMs": 30_000},
        )
        self.await_on_all_brokers(lambda client: not errors_in(self.metadata([self.name], client)))
        for group in self.inside + self.outside:
            wait_for(
                "a coordinator",
                lambda group=group: (
                    not errors_in(
                        [
                            self.admin.call("FindCoordinator", {"Key": group}, 3),
                            self.admin.call("OffsetFetch", {"GroupId": group}, 7),
                        ]
                    )
                ),
            )

    def command(self, *words, host=None):
        words = [MUSTER, *words, "--data-dir", (host or self.host).data_dir]
        return subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TIMEOUT_S)

    def request(self, api, *groups):
        """A stranger's request, which changes nothing."""
        named = list(groups) if api == "DescribeGroups" else [{"GroupId": group} for group in groups]
        request = {
            "GroupId": groups[0],
            "Groups": named,
            "GroupIds": groups,
            "GroupsNames": groups,
            "MemberId": "A" * 21 + "Q",
            "MemberEpoch": 5,
            "GenerationId": 5,
            "GenerationIdOrMemberEpoch": 5,
            "ShareSessionEpoch": 5,
            "TransactionalId": "t",
        }
        return request | ({"Topics": [{"Name": self.name, "Partitions": [{}]}]} if api.endswith("Commit") else {})

    def join(self, client, group):
        """Returns the fields that identify the only member of a new classic group."""
        subscription = struct.pack(">h", 0) + array(string(self.name)) + struct.pack(">i", -1)
        join = {
            "GroupId": group,
            "SessionTimeoutMs": 300_000,
            "RebalanceTimeoutMs": 60_000,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "range", "Metadata": subscription}],
        }
        joined = wait_for("the join", lambda: client.call("JoinGroup", join, 3), until=lambda got: not errors_in(got))
        member = {"GroupId": group, "MemberId": joined["MemberId"]} | dict.fromkeys(
            ("GenerationId", "GenerationIdOrMemberEpoch"), joined["GenerationId"]
        )
        self.assertEqual(errors_in(client.call("SyncGroup", member, 3)), set())
        return member

    def is_upstream(self, member):
        return not errors_in(self.admin.call("Heartbeat", member, 4))

    def await_heartbeats(self, client, members):
        for member in members:
            response = wait_for(
                "the shard",
                lambda member=member: client.call("Heartbeat", member, 4),
                until=lambda got: (
                    got["ErrorCode"] not in (COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR)
                ),
            )
            self.assertEqual(response["ErrorCode"], 0)

    def commit(self, member, offset):
        return member | {"Topics": [{"Name": self.name, "Partitions": [{"CommittedOffset": offset}]}]}

    def committed(self, group):
        return self.admin.call("OffsetFetch", {"GroupId": group}, 7)["Topics"][0]["Partitions"][0]["CommittedOffset"]

    def run_clients(self, *scenario):
        subprocess.run([CHECKOUT / "tests/clients/kit.sh", self.host.bootstrap, *scenario], check=True)


class Settings(SelectionTest):
    def test_mistakes_are_refused_with_their_cause(self):
        for pattern in ("in-.*", "^in$", "a|b", "in-?"):
            self.assertIn(
                f"'{pattern}' looks like a regular expression", self.refusal({"upstream.groups": f"good,{pattern}"})
            )
        by_hand = self.folder / "by-hand.toml"
        by_hand.write_text(
            '[[plugin]]\nname = "gateway"\nid = "org.muster.broker.gateway"\n[bind]\nbroker = "gateway"\n'
        )
        for words, remedy in (
            ([], "set upstream.bootstrap.servers"),
            ([by_hand, "--upstream", self.upstream], "bind the plugin upstream-offsets"),
        ):
            result = subprocess.run(
                command_line(["check", *words], {"upstream.groups": "a"}),
                cwd=self.folder,
                capture_output=True,
                text=True,
            )
            self.assertEqual(result.returncode, 3)
            self.assertIn(remedy, result.stdout + result.stderr)

    def test_check_names_a_pattern_without_a_group(self):
        self.admin.call("OffsetCommit", self.commit({"GroupId": self.inside[0]}, 1), 8)
        result = self.run_muster("check")
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertIn("the pattern 'exact' matches no group", result.stdout)
        self.assertNotIn("'in-*'", result.stdout)

    def test_the_removal_of_the_list_is_refused_and_holds_a_relayed_group(self):
        member = self.join(self.admin, self.inside[0])
        self.await_heartbeats(self.start().connect(), [member])
        self.host.await_log("stays upstream until it is moved")
        self.host.stop()
        self.options["upstream.groups"] = None
        with self.assertRaisesRegex(AssertionError, "upstream.groups was removed"):
            self.start()
        next(self.host.data_dir.glob("*/relays-groups")).unlink()
        client = self.start().connect()
        self.host.await_log("its members wait until upstream.groups is set again")
        self.assertEqual(errors_in(client.call("Heartbeat", member)), {COORDINATOR_NOT_AVAILABLE})
        self.assertEqual(errors_in(client.call("OffsetCommit", self.commit(member, 7))), {COORDINATOR_LOAD_IN_PROGRESS})

    def test_check_does_not_say_that_relayed_members_wait(self):
        self.join(self.admin, self.inside[0])
        self.assertNotIn("wait until", self.run_muster("check", "--group", self.inside[0]).stdout)

    def test_an_empty_list_opts_in_no_group_and_a_change_needs_a_restart(self):
        config = self.folder / "muster.toml"
        config.write_text('[options]\n"upstream.groups" = []\n')
        self.host = self.serve("host", config, "--upstream", self.upstream)
        self.host.await_ready()
        for text in ("", '[options]\n"upstream.groups" = ["in-*"]\n'):
            config.write_text(text)
            self.assertRegex(self.command("reload").stdout, "restart.*upstream.groups")
        self.assertTrue(self.is_upstream(self.join(self.host.connect(), self.inside[0])))


class Relayed(SelectionTest):
    def setUp(self):
        super().setUp()
        self.client = self.start().connect()

    def test_only_opted_in_groups_come_to_muster(self):
        for group, is_relayed in (
            ("exact", False),
            ("exactly", True),
            (self.inside[0], False),
            (self.outside[0], True),
        ):
            member = self.join(self.client, group)
            self.assertEqual(self.is_upstream(member), is_relayed, group)
            self.assertEqual(errors_in(self.client.call("OffsetCommit", self.commit(member, 7), 8)), set())
            self.assertEqual(self.committed(group), 7)
        mixed = self.client.call("DescribeGroups", {"Groups": ["exact", "exactly"]}, 5)["Groups"]
        self.assertEqual([[member["ClientId"] for member in group["Members"]] for group in mixed], [["test"], ["test"]])

    def test_the_group_of_the_hosts_stays_closed(self):
        for api in (
            "JoinGroup",
            "LeaveGroup",
            "OffsetCommit",
            "DescribeGroups",
            "DeleteGroups",
            "ConsumerGroupHeartbeat",
        ):
            self.assertEqual(
                errors_in(self.client.call(api, self.request(api, self.topic))), {GROUP_AUTHORIZATION_FAILED}, api
            )
        described = self.client.call("DescribeGroups", {"Groups": [self.outside[0], self.topic]}, 5)
        self.assertEqual(errors_in(described), {GROUP_AUTHORIZATION_FAILED})
        self.assertEqual(
            self.alter(self.client, GROUP_CONFIG, self.topic, {TIMEOUT_CONFIG: "46000"}), GROUP_AUTHORIZATION_FAILED
        )

    def test_the_configs_of_other_groups_are_the_upstreams(self):
        inside, outside = self.inside[0], self.outside[0]
        self.assertEqual(self.alter(self.client, GROUP_CONFIG, inside, {TIMEOUT_CONFIG: "46000"}), 0)
        self.assertEqual(self.alter(self.client, GROUP_CONFIG, outside, {TIMEOUT_CONFIG: "47000"}) == 0, HAS_NEWER_APIS)
        if HAS_NEWER_APIS:
            wait_for("the config", lambda: self.configs(self.admin, GROUP_CONFIG, outside)[TIMEOUT_CONFIG] == "47000")
        self.assertEqual(
            self.configs(self.client, GROUP_CONFIG, outside), self.configs(self.admin, GROUP_CONFIG, outside)
        )
        self.assertNotEqual(self.configs(self.admin, GROUP_CONFIG, inside).get(TIMEOUT_CONFIG), "46000")
        refused = self.command("group", "config", outside, "--set", f"{TIMEOUT_CONFIG}=48000")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("upstream.groups", refused.stdout)

    def test_an_opted_in_group_with_a_member_upstream_is_relayed(self):
        member = self.join(self.admin, self.inside[0])
        self.await_heartbeats(self.client, [member])
        self.assertEqual(errors_in(self.client.call("OffsetCommit", self.commit(member, 7), 8)), set())
        self.assertEqual(self.committed(self.inside[0]), 7)
        unchanged = GROUP_ID_NOT_FOUND if HAS_NEWER_APIS else UNSUPPORTED_VERSION
        if "KAFKA_VERSION" not in os.environ:  # The upstream is a Muster.
            unchanged = UNKNOWN_MEMBER_ID
        for api in ("ConsumerGroupHeartbeat", "ShareGroupHeartbeat", "StreamsGroupHeartbeat"):
            for group, error in ((self.inside[0], UNKNOWN_MEMBER_ID), (self.outside[0], unchanged)):
                self.assertEqual(errors_in(self.client.call(api, self.request(api, group))), {error}, api)


class Expired(SelectionTest):
    def test_the_last_member_of_an_opted_in_group_is_told_to_join_again(self):
        self.options |= {
            f"group.{kind}.{bound}{timer}.ms": ms
            for kind in ("consumer", "share")
            for bound in ("", "min.")
            for timer, ms in (("session.timeout", 1000), ("heartbeat.interval", 500))
        }
        client = self.start().connect()
        for api, group in zip(("ConsumerGroupHeartbeat", "ShareGroupHeartbeat"), self.inside):
            member = {"GroupId": group, "MemberId": "A" * 21 + "Q"}
            join = partial(
                client.call,
                api,
                member | {"RebalanceTimeoutMs": 1000, "SubscribedTopicNames": [self.name], "TopicPartitions": []},
            )
            joined = wait_for("the join", join, until=lambda got: not errors_in(got))
            self.host.await_log(f"group {group}: member {member['MemberId']} is removed: its session expired")
            wait_for(
                "the placeholder to leave",
                partial(self.admin.call, "DescribeGroups", {"Groups": [group]}, 5),
                until=lambda got: not got["Groups"][0]["Members"],
            )
            for epoch in (joined["MemberEpoch"], -1):
                self.assertEqual(
                    errors_in(client.call(api, member | {"MemberEpoch": epoch})), {UNKNOWN_MEMBER_ID}, (api, epoch)
                )
            wait_for("the second join", join, until=lambda got: not errors_in(got))


class Damage(SelectionTest):
    def test_other_groups_need_no_shard(self):
        client = self.start().connect()
        for group in self.inside:
            self.store_timeout(client, "46000", group)
        self.host.stop()
        everything = {
            "Name": self.topic,
            "Partitions": [{"PartitionIndex": shard, "Offset": -1} for shard in range(SHARDS)],
        }
        self.assertEqual(
            errors_in(self.admin.call("DeleteRecords", {"Topics": [everything], "TimeoutMs": 10_000})), set()
        )
        host = self.start(ready=False)
        wait_for("the damage", lambda: host.metric("muster_shards_damaged") == SHARDS)

        client = self.connect(host.port)  # It sends no ApiVersions.
        member = self.join(client, self.outside[0])
        self.assertEqual(errors_in(client.call("OffsetCommit", self.commit(member, 7), 8)), set())
        self.assertEqual(self.committed(self.outside[0]), 7)
        for api in CLASSIC_APIS + NEWER_APIS * HAS_NEWER_APIS:
            offered = self.admin.versions[api_key(api)]
            for version in (min(offered[0] + 2, offered[-1]), offered[-1]):
                request = self.request(api, *self.outside)
                self.assertEqual(
                    client.call(api, request, version), self.admin.call(api, request, version), (api, version)
                )


class Hosts(SelectionTest):
    def start_beside(self, other, name, groups):
        self.options["upstream.groups"] = groups
        host = self.start(name)
        wait_for(
            "the hosts to share the shards",
            lambda: sorted(one.metric("muster_shards_active") for one in (host, other)) == [1, 2],
        )
        return host

    def status(self, host):
        return json.loads(self.command("cluster", "status", "--json", host=host).stdout)

    def test_an_opted_in_share_group_fetches_from_muster_through_either_host(self):
        first = self.start("first")
        self.start_beside(first, "second", "exact,in-*")
        for group in self.inside:
            client, member = first.connect(), {"GroupId": group, "MemberId": "A" * 21 + "Q"}
            join = member | {"SubscribedTopicNames": [self.name]}
            wait_for(
                "the join", lambda client=client, join=join: not errors_in(client.call("ShareGroupHeartbeat", join))
            )
            self.assertEqual(errors_in(client.call("ShareFetch", member | {"MaxRecords": 1, "BatchSize": 1})), set())
            acknowledge, session_not_found = member | {"ShareSessionEpoch": 1}, 122
            self.assertEqual(errors_in(self.admin.call("ShareAcknowledge", acknowledge)), {session_not_found})
            self.assertEqual(errors_in(client.call("ShareAcknowledge", acknowledge)), set())

    def test_an_opted_in_share_group_that_runs_upstream_fetches_there(self):
        first = self.start("first")
        self.start_beside(first, "second", "exact,in-*")
        for group in self.inside:
            client, member = first.connect(), {"GroupId": group, "MemberId": "A" * 21 + "Q"}
            join = member | {"SubscribedTopicNames": [self.name]}
            for path in (self.admin, client):
                wait_for("the join", lambda path=path, join=join: not errors_in(path.call("ShareGroupHeartbeat", join)))
            self.assertEqual(errors_in(client.call("ShareFetch", member | {"MaxRecords": 1, "BatchSize": 1})), set())
            for epoch, path in enumerate((self.admin, client), 1):
                self.assertEqual(errors_in(path.call("ShareAcknowledge", member | {"ShareSessionEpoch": epoch})), set())
            self.assertIn(
                "while it has no members", self.command("group", "move", group, "--to", "muster", host=first).stdout
            )

    def test_later_requests_do_not_overtake_one_whose_owner_is_slow(self):
        first = self.start("first")
        second = self.start_beside(first, "second", "exact,in-*")
        self.assertNotIn("hindrance", self.status(first))
        members = [self.join(self.admin, group) for group in self.inside]
        client = first.connect()
        self.await_heartbeats(client, members)
        with second.paused():
            for offset in range(10):
                for member in members:
                    client.send("OffsetCommit", self.commit(member, offset), 8)
            client.send("OffsetCommit", self.commit({"GroupId": self.outside[0]}, 1), 8)
            client.send("DeleteTopics", {"TopicNames": [self.name], "TimeoutMs": 10_000}, 5)
            self.assertEqual(errors_in(self.metadata([self.name], first.connect())), set())
            self.assertEqual(self.admin.call("OffsetFetch", {"GroupId": self.outside[0]}, 7)["Topics"], [])
        self.assertEqual(errors_in([client.receive() for _ in range(10 * SHARDS + 2)]), set())

    def test_a_pattern_is_added_host_by_host_while_its_groups_run(self):
        first = self.start("first")
        members = [self.join(first.connect(), group) for group in self.inside + self.outside]
        second = self.start_beside(first, "second", "in-*,out-*")
        for host in (first, second):
            host.await_log("the hosts differ in upstream.groups")
            self.assertEqual(self.status(host)["differences"], ["upstream.groups"])
            self.assertRegex(
                self.command("cluster", "status", host=host).stdout, "problem +groups may be unable to move"
            )
            self.await_heartbeats(host.connect(), members)
        for group in self.outside:
            members.append(self.join(second.connect(), f"{group}-new"))
            self.assertTrue(self.is_upstream(members[-1]))

        first.stop()
        for host in (self.start_beside(second, "first", "out-*,in-*"), second):
            self.assertNotIn("hindrance", self.status(host))
            self.await_heartbeats(host.connect(), members)
        self.assertFalse(self.is_upstream(self.join(second.connect(), "out-last")))


class Kafka3(SelectionTest):
    def test_versions_are_those_of_both_sides_and_newer_protocols_are_for_opted_in_groups(self):
        client = self.start().connect()
        for api in CLASSIC_APIS:
            self.assertEqual(client.versions[api_key(api)], self.admin.versions[api_key(api)], api)
        for api in NEWER_APIS:
            for version in client.versions[api_key(api)]:
                self.assertEqual(
                    errors_in(client.call(api, self.request(api, *self.outside), version)),
                    {UNSUPPORTED_VERSION},
                    (api, version),
                )
        self.assertIn(1, client.versions[api_key("ConsumerGroupHeartbeat")])
        join = {
            "GroupId": self.inside[0],
            "MemberId": "m",
            "RebalanceTimeoutMs": 1000,
            "SubscribedTopicNames": [self.name],
            "TopicPartitions": [],
        }
        wait_for("the join", lambda: not errors_in(client.call("ConsumerGroupHeartbeat", join)))

        member = self.join(client, self.outside[0])
        exchange(
            client,
            "OffsetCommit",
            1,
            string(member["GroupId"])
            + struct.pack(">i", member["GenerationId"])
            + string(member["MemberId"])
            + array(string(self.name) + array(struct.pack(">iqq", 0, 9, -1) + string(""))),
        )
        self.assertEqual(self.committed(self.outside[0]), 9)

    def test_franz_go_runs_a_relayed_group(self):
        self.start()
        self.run_clients("franz-go", "classic")
        self.assertEqual(self.host.metric("muster_upstream_placeholder_joins_total"), 0)


class Kafka4(SelectionTest):
    def test_real_clients_run_relayed_classic_consumer_and_share_groups(self):
        self.start()
        self.run_clients("franz-go")
        self.assertIn("share", [group["GroupType"].lower() for group in self.admin.call("ListGroups", {})["Groups"]])
        self.assertEqual(self.host.metric("muster_upstream_placeholder_joins_total"), 0)

    def test_the_upstream_judges_the_client_itself_and_a_new_login_follows_a_relayed_request(self):
        certificates = Path(os.environ["KAFKA_CERTS"])
        self.upstream = os.environ["KAFKA_SECURED"]
        self.options = {
            "upstream.groups": "in-*",
            "upstream.security.protocol": "SASL_SSL",
            "upstream.ssl.ca.location": certificates / "ca.pem",
            "upstream.sasl.mechanism": "PLAIN",
            "upstream.sasl.username": "admin",
            "upstream.sasl.password.file": certificates / "admin.password",
            "listener.security": "SASL_SSL",
            "listener.certificate": certificates / "server.pem",
            "listener.key": certificates / "server.key",
        }
        host = self.start()
        admin, bob = (
            self.connect(host.port, trusting(certificates / "ca.pem")).log_in_with_plain(user)
            for user in ("admin", "bob")
        )
        outsider = self.join(admin, self.outside[0])
        self.assertEqual(errors_in(bob.call("Heartbeat", outsider, 4)), {GROUP_AUTHORIZATION_FAILED})
        self.assertEqual(host.metric("muster_gateway_probes_total"), 0)

        admin.send("Heartbeat", self.join(self.admin, self.inside[0]), 4)  # It waits for a verdict.
        admin.send("SaslHandshake", {"Mechanism": "PLAIN"}, 1)
        self.assertEqual(errors_in([admin.receive(), admin.receive()]), set())
        self.assertEqual(errors_in(admin.call("SaslAuthenticate", {"AuthBytes": "\0admin\0admin-secret"}, 2)), set())
        self.await_heartbeats(admin, [outsider])


if __name__ == "__main__":
    unittest.main()
