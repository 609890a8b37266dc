"""`muster group release`, and the refusal of an upstream.groups that excludes a placeholder.

It needs a secured cluster of two brokers, with one replica of __consumer_offsets.
"""

import json
import os
import socket
import subprocess
import tempfile
import time
import unittest
import uuid
from contextlib import closing
from itertools import count
from pathlib import Path

from offsets_test import UPSTREAM, UPSTREAM_PORT, EpochMember, Gateway, Member
from support.host import CHECKOUT, command_line
from support.kafka_codes import ALLOW, DESCRIBE, GROUP, LITERAL, READ
from support.kafka_wire import Connection
from support.proxy import Proxy
from support.wait import wait_for

CERTS = Path(os.environ["KAFKA_CERTS"])
SECURED = os.environ["KAFKA_SECURED"]
FAILED, USAGE, CONFIGURATION, UNREACHABLE = 1, 2, 3, 5
FIRST_PORT = int(os.environ["KAFKA_BASE"])


def call(api, request, version, port=FIRST_PORT, client_id="test"):
    with closing(Connection(f"127.0.0.1:{port}")) as broker:
        broker.client_id = client_id.encode()
        return broker.call(api, request, version)


def coordinator(group):
    return wait_for(
        "a coordinator", lambda: call("FindCoordinator", {"Key": group}, 3), until=lambda got: got["ErrorCode"] == 0
    )["Port"]


def members(group):
    described = wait_for(
        "a description",
        lambda: call("DescribeGroups", {"Groups": [group]}, 5, coordinator(group))["Groups"][0],
        until=lambda got: got["ErrorCode"] == 0,
    )
    return [member["MemberId"] for member in described["Members"]]


def join_directly(group, protocol, metadata=b"", client_id="muster-gateway", syncs=True):
    """By default, the member is what a host leaves behind."""
    assert not members(group)
    names = {"GroupId": group, "GroupInstanceId": "muster"}
    request = {
        "SessionTimeoutMs": 600_000,
        "RebalanceTimeoutMs": 600_000,
        "ProtocolType": "consumer",
        "Protocols": [{"Name": protocol, "Metadata": metadata}],
    }
    joined = call("JoinGroup", names | request, 6, coordinator(group), client_id)
    assert joined["ErrorCode"] == 0, joined
    if syncs:
        names |= {key: joined[key] for key in ("MemberId", "GenerationId")}
        assert call("SyncGroup", names, 4, coordinator(group))["ErrorCode"] == 0


class Deployment(unittest.TestCase):
    def setUp(self):
        self.name = self.topic = f"r{uuid.uuid4().hex[:8]}"
        self.group = f"{self.name}-g"
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.settings = {
            "upstream.bootstrap.servers": UPSTREAM,
            "group.initial.rebalance.delay.ms": 0,
            "offsets.topic.num.partitions": 2,
        }
        call(
            "CreateTopics",
            {"Topics": [{"Name": self.topic, "NumPartitions": 1, "ReplicationFactor": 1}], "timeoutMs": 60_000},
            5,
        )

    def host(self, settings=None, name="host"):
        host = Gateway(self.work, self.settings | (settings or {}), name=name).start()
        self.addCleanup(host.kill)
        return host

    def host_with_group(self):
        host = self.host()
        host.await_ready()
        Member(host.port, self.group, self.topic).join().commit(10)
        return host

    def muster(self, *words, code=0, data="host", settings=None):
        settings = self.settings | {"host.data_dir": data} | (settings or {})
        result = subprocess.run(
            command_line(words, settings), cwd=self.work, capture_output=True, text=True, timeout=120, check=False
        )
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result

    def release(self, *words, **how):
        """Returns the result of each group, and keeps the whole output in `self.said`."""
        result = self.muster("group", "release", "--json", *words, **how)
        self.said = result.stdout + result.stderr
        return {row["id"]: row["result"] for row in json.loads(result.stdout)["groups"]} if result.stdout else None

    def group_at(self, port):
        return next(group for number in count() if coordinator(group := f"{self.name}-{number}") == port)


class Release(Deployment):
    def test_single_host_must_be_down_and_does_not_disturb_the_group_when_it_returns(self):
        host = self.host_with_group()
        placeholder = members(self.group)
        self.assertEqual(self.release("--all", code=FAILED), {self.group: "failed"})
        self.assertIn("is running in host", self.said)
        self.release("--all", "--upstream", host.bootstrap, code=CONFIGURATION)
        self.assertIn("is a running Muster host", self.said)
        host.kill()
        self.assertEqual(self.release("--all", "--dry-run"), {self.group: "would-release"})
        self.assertEqual(members(self.group), placeholder)

        self.assertRegex(self.muster("group", "release", "--all").stdout, rf"{self.group} +\S+ +released")
        self.assertEqual(self.release(self.group), {self.group: "no-placeholder"})
        [topic] = call("OffsetFetch", {"GroupId": self.group, "Topics": None}, 7, coordinator(self.group))["Topics"]
        self.assertEqual(topic["Partitions"][0]["CommittedOffset"], 10)
        direct = Member(coordinator(self.group), self.group, self.topic).join()
        host.start().await_log("refuses its placeholder")
        self.assertEqual(direct.try_commit(20), 0)

    def test_host_on_another_machine_is_noticed(self):
        self.settings["upstream.offsets.session.timeout.ms"] = 10_000
        self.host_with_group()
        self.assertEqual(self.release(self.group, data="none", code=FAILED), {self.group: "failed"})
        self.assertIn("a running host", self.said)
        self.assertFalse((self.work / "none").exists())

    def test_all_hosts_of_a_deployment_must_be_down(self):
        cluster = {"cluster.name": self.name, "peer.bind": "127.0.0.1:0"}
        host = self.host(cluster)
        host.await_ready()
        Member(host.port, self.group, self.topic).join().commit(10)
        self.assertEqual(self.release(self.group, data="none", code=FAILED), {self.group: "failed"})
        self.assertIn("is running at '/127.0.0.1'", self.said)
        host.kill()
        self.assertEqual(self.release("--all", data="none", settings=cluster), {self.group: "released"})
        self.assertNotIn("watching", self.said)

    def test_only_the_placeholders_of_the_deployment_are_removed(self):
        own = [self.group_at(FIRST_PORT), self.group_at(UPSTREAM_PORT), f"{self.name} half\njoined"]
        kept = real, real_joining, lookalike, foreign, foreign_joining = [
            f"{self.name}-kept{number}" for number in range(5)
        ]
        for group in own:
            join_directly(group, f"muster-{self.name}", syncs=group != own[-1])
        join_directly(real, "range", bytes(10), "app")
        join_directly(real_joining, "range", bytes(10), "app", syncs=False)
        join_directly(lookalike, f"muster-{self.name}", bytes(10), "app")
        join_directly(foreign, f"muster-{self.name}2")
        join_directly(foreign_joining, f"muster-{self.name}2", syncs=False)
        before = list(map(members, kept))

        self.assertEqual(self.release("--all", code=FAILED), {})
        self.assertIn(f"'{self.name}2'", self.said)
        self.settings["upstream.offsets.name"] = self.name
        self.assertEqual(self.release("--all", "--watch-for", 0), dict.fromkeys(own, "released"))
        self.assertIn("a host may still run", self.said)
        self.assertEqual(list(self.release(*kept, code=FAILED).values()), 3 * ["no-placeholder"] + 2 * ["failed"])
        self.assertEqual(list(map(members, own + kept)), [[], [], [], *before])
        self.assertEqual(
            self.release(foreign, "--deployment", f"{self.name}2", "--watch-for", 1), {foreign: "released"}
        )
        self.assertTrue(members(foreign_joining))

    def login(self, user, password=None):
        file = self.work / "client.properties"
        file.write_text(
            f"bootstrap.servers={SECURED}\nsecurity.protocol=SASL_SSL\nssl.ca.location={CERTS}/ca.pem\n"
            f"sasl.mechanism=SCRAM-SHA-256\nsasl.username={user}\nsasl.password={password or user + '-secret'}\n"
        )
        return "--command-config", file, "--deployment", self.name, "--watch-for", 0

    def grant(self, user, operation):
        acl = {
            "ResourceType": GROUP,
            "ResourceName": self.group,
            "ResourcePatternType": LITERAL,
            "Principal": f"User:{user}",
            "Host": "*",
            "Operation": operation,
            "PermissionType": ALLOW,
        }
        call("CreateAcls", {"Creations": [acl]}, 2)
        query = {
            "ResourceTypeFilter": GROUP,
            "ResourceNameFilter": self.group,
            "PatternTypeFilter": LITERAL,
            "PrincipalFilter": f"User:{user}",
            "HostFilter": "*",
            "Operation": operation,
            "PermissionType": ALLOW,
        }
        wait_for("the ACL", lambda: call("DescribeAcls", query, 2, coordinator(self.group))["Resources"])

    def test_client_properties_and_missing_rights(self):
        self.settings = {}
        join_directly(self.group, f"muster-{self.name}")
        self.release("--all", *self.login("admin", "wrong"), code=CONFIGURATION)
        self.release("--all", *self.login("bob"), code=FAILED)
        self.assertIn("lacks DESCRIBE on the cluster", self.said)
        for right, complaint in (DESCRIBE, "lacks READ on the group"), (READ, "cannot delete the empty group"):
            self.grant("bob", right)
            self.release(self.group, *self.login("bob"), code=FAILED)
            self.assertIn(complaint, self.said)
        join_directly(self.group, f"muster-{self.name}")
        self.assertEqual(self.release("--all", *self.login("admin")), {self.group: "released"})

    def test_config_file_gives_the_service_principal(self):
        self.settings = {}
        join_directly(self.group, f"muster-{self.name}", b"\xff\xff" + bytes(8))
        self.grant("muster", READ)
        options = {
            "bootstrap.servers": SECURED.split(","),
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": f"{CERTS}/ca.pem",
            "sasl.username": "muster",
            "sasl.password.file": f"{CERTS}/muster.password",
            "offsets.name": self.name,
        }
        (self.work / "host.toml").write_text(
            "[options]\n" + "".join(f'"upstream.{key}" = {json.dumps(value)}\n' for key, value in options.items())
        )
        self.assertEqual(self.release("--all", "--config", "host.toml", "--watch-for", 0), {self.group: "released"})

    def test_mistakes_are_named(self):
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        for words, code, text in [
            ([], USAGE, "either ID or --all"),
            (["g", "--all"], USAGE, "either ID or --all"),
            (["[a,b]"], USAGE, "square brackets"),
            ([self.group], FAILED, "no such group"),
            (["g", "--upstream", f"127.0.0.1:{closed.getsockname()[1]}"], UNREACHABLE, "cannot use the upstream"),
        ]:
            self.release(*words, code=code)
            self.assertIn(text, self.said)
        self.settings = {}
        self.release("--all", code=USAGE)
        self.assertIn("only a gateway", self.said)


class Refusal(Deployment):
    def assert_refused(self, settings, data):
        for command in "check", "serve":
            said = self.muster(command, settings=settings, data=data, code=CONFIGURATION).stderr
            self.assertRegex(said, rf"upstream.groups excludes .*: '{self.group}'; .*muster group release")

    def test_single_host_starts_only_after_the_release(self):
        self.host_with_group().kill()
        join_directly(f"{self.name}-foreign", "muster-foreign")
        narrow = {"upstream.groups": "other-*"}
        self.assert_refused(narrow, "host")
        self.muster("check", settings={"upstream.groups": self.group})
        self.release(self.group, settings=narrow)
        self.host(narrow).await_ready()
        time.sleep(3)  # The stored member must not bring the placeholder back at one of the next ticks.
        self.assertEqual(members(self.group), [])

    def test_host_that_would_join_others_is_refused(self):
        self.settings |= {"cluster.name": self.name, "peer.bind": "127.0.0.1:0"}
        self.host_with_group()
        placeholder = members(self.group)
        self.assert_refused({"upstream.groups": "other-*"}, "second")
        self.assertEqual(members(self.group), placeholder)

    def test_host_that_starts_before_the_upstream_serves_no_client_until_the_placeholder_is_gone(self):
        join_directly(self.group, f"muster-{self.name}")
        bootstrap = self.enterContext(socket.socket())
        bootstrap.bind(("127.0.0.1", 0))
        host = self.host(
            {
                "upstream.bootstrap.servers": f"127.0.0.1:{bootstrap.getsockname()[1]}",
                "upstream.groups": "other-*",
                "upstream.offsets.name": self.name,
            }
        )
        self.addCleanup(Proxy(FIRST_PORT, bootstrap).close)
        host.await_log("upstream.groups excludes")
        wait_for(
            "the group in /readyz", lambda: host.http("GET", "/readyz").text, until=lambda text: self.group in text
        )
        heartbeat = {"GroupId": self.group, "MemberId": "member"}
        self.assertRaises(ConnectionError, call, "Heartbeat", heartbeat, 4, host.port)
        self.release(self.group, "--watch-for", 0, data="none")
        host.await_ready()
        call("Heartbeat", heartbeat, 4, host.port)
        host.stop()


class SinceKafka4(Deployment):
    def test_share_group_can_start_upstream(self):
        host = self.host()
        host.await_ready()
        EpochMember(host.port, "Share", self.group, self.topic).join()
        wait_for("the placeholder to make room", lambda: host.placeholders("watching"))
        wait_for(
            "the upstream's share group",
            lambda: call("ShareGroupDescribe", {"GroupIds": [self.group]}, 1, coordinator(self.group))["Groups"][0],
            until=lambda described: described["ErrorCode"] == 0,
        )
        host.kill()
        self.assertEqual(self.release(self.group), {self.group: "no-placeholder"})
        self.assertEqual(EpochMember(coordinator(self.group), "Share", self.group, self.topic).heartbeat(), 0)

    def test_share_group_needs_no_release_if_the_host_dies_as_its_placeholder_leaves(self):
        host = self.host()
        host.await_ready()
        EpochMember(host.port, "Share", self.group, self.topic).join()
        wait_for("the placeholder to make room", lambda: host.placeholders("watching"))
        host.kill()
        self.assertEqual(EpochMember(coordinator(self.group), "Share", self.group, self.topic).heartbeat(), 0)
        self.assertEqual(self.release(self.group), {self.group: "no-placeholder"})

    def test_consumer_group_can_start_upstream_and_then_keeps_its_member(self):
        host = self.host()
        host.await_ready()
        EpochMember(host.port, "Consumer", self.group, self.topic).join()
        wait_for("the placeholder", lambda: host.placeholders("ready"))
        host.stop()
        self.assertEqual(self.release(self.group), {self.group: "released"})
        direct = EpochMember(coordinator(self.group), "Consumer", self.group, self.topic)
        direct.identity["InstanceId"] = "muster"
        direct.join()
        self.assertEqual(self.release(self.group), {self.group: "no-placeholder"})
        self.assertEqual(direct.heartbeat(), 0)


class Outage(Deployment):
    def test_coordinator_that_is_down_is_not_taken_for_one_without_placeholders(self):
        reachable, lost = self.group_at(FIRST_PORT), self.group_at(UPSTREAM_PORT)
        for group in reachable, lost:
            join_directly(group, f"muster-{self.name}", b"\xff\xff" + bytes(8))
        self.settings["upstream.offsets.name"] = self.name
        cluster = CHECKOUT / "tests/peers/kafka/cluster.sh"
        subprocess.run([cluster, "kill", str(FIRST_PORT), "2"], check=True)
        try:
            self.assertEqual(self.release("--all", "--watch-for", 0, code=FAILED), {reachable: "released"})
            self.assertIn("placeholders may be left", self.said)
            host = self.host({"upstream.groups": "other-*"})
            self.assertEqual(host.http("GET", "/readyz").status, 503)
            host.await_log("has no leader; Muster serves clients")
            host.await_ready()
        finally:
            subprocess.run([cluster, "restart", str(FIRST_PORT), "2"], check=True)
        host.await_log(f"'{lost}'; keep them in upstream.groups")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
