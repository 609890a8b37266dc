"""The Kafka store in real processes. The upstream is KAFKA_UPSTREAM, or else a second Muster."""

import json
import os
import re
import signal
import subprocess
import unittest
from pathlib import Path

from support.host import BUILD, CHECKOUT, MUSTER, command_line
from support.kafka_codes import (
    ALLOW,
    CLUSTER,
    CREATE,
    DELETE,
    DESCRIBE,
    DESCRIBE_CONFIGS,
    GROUP,
    GROUP_AUTHORIZATION_FAILED,
    GROUP_CONFIG,
    INVALID_REQUEST,
    LITERAL,
    READ,
    TOPIC,
    WRITE,
)
from support.proxy import Proxy
from support.record_batch import crc32c
from support.wait import TIMEOUT_S, wait_for
from system.gateway.relay.processes_test import ProcessTest

LIBRARY = BUILD / "plugins/kafka/kafka.so"
SHARDS = 3
SAFE = {
    "cleanup.policy": "delete",
    "retention.ms": "-1",
    "retention.bytes": "-1",
    "unclean.leader.election.enable": "false",
    "max.message.bytes": str(32 << 20),
    "compression.type": "producer",
}


def port_of(address):
    return int(address.split(",")[0].rpartition(":")[2])


class StoreTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.upstream = os.environ.get("KAFKA_UPSTREAM")
        if not self.upstream:
            self.broker = self.serve_broker()
            self.upstream = self.broker.bootstrap
        self.admin = self.connect(port_of(self.upstream))
        self.brokers = {each["NodeId"]: each["Port"] for each in self.metadata([])["Brokers"]}
        self.name = f"store-{os.urandom(4).hex()}"
        self.topic = f"__muster_{self.name}"
        self.options = {"cluster.name": self.name, "offsets.topic.num.partitions": SHARDS, "peer.bind": "127.0.0.1:0"}

    def metadata(self, topics, client=None):
        wanted = None if topics is None else [{"Name": name} for name in topics]
        return (client or self.admin).call("Metadata", {"Topics": wanted, "AllowAutoTopicCreation": False}, 12)

    def own_topics(self):
        return [each["Name"] for each in self.metadata(None)["Topics"] if self.name in each["Name"]]

    def await_on_all_brokers(self, condition):
        for port in self.brokers.values():
            client = self.connect(port)
            wait_for("each broker to know of the change", lambda client=client: condition(client))

    def create_topic(self, configs, partitions=SHARDS):
        replicas = len(self.brokers)
        configs = SAFE | {"min.insync.replicas": str(min(2, replicas))} | configs
        topic = {"Name": self.topic, "NumPartitions": partitions, "ReplicationFactor": replicas}
        topic["Configs"] = [{"Name": name, "Value": value} for name, value in configs.items()]
        created = self.admin.call("CreateTopics", {"Topics": [topic]}, 7)["Topics"][0]
        self.assertEqual(created["ErrorCode"], 0)
        self.await_on_all_brokers(
            lambda client: self.metadata([self.topic], client)["Topics"][0]["TopicId"] == created["TopicId"]
        )

    def delete_topic(self):
        response = self.admin.call("DeleteTopics", {"TopicNames": [self.topic], "TimeoutMs": 10_000}, 5)
        self.assertEqual(response["Responses"][0]["ErrorCode"], 0)

    def alter(self, client, kind, name, configs):
        changes = [{"Name": key, "Value": value} for key, value in configs.items()]
        resource = {"ResourceType": kind, "ResourceName": name, "Configs": changes}
        return client.call("IncrementalAlterConfigs", {"Resources": [resource]}, 1)["Responses"][0]["ErrorCode"]

    def configs(self, client, kind, name):
        resource = {"ResourceType": kind, "ResourceName": name, "ConfigurationKeys": None}
        result = client.call("DescribeConfigs", {"Resources": [resource]}, 4)["Results"][0]
        return {each["Name"]: each["Value"] for each in result["Configs"]}

    def run_muster(self, *words, options=None):
        settings = self.options | {"host.data_dir": self.folder / "command"} | (options or {})
        command = command_line([*words, "--upstream", self.upstream], settings)
        return subprocess.run(
            command, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TIMEOUT_S
        )

    def refusal(self, options=None):
        result = self.run_muster("serve", options=options)
        self.assertNotEqual(result.returncode, 0, result.stdout)
        return result.stdout

    def assert_obstacle(self, pattern):
        """Both `check` and `serve` must fail for this reason, and give no advice that belongs to another."""
        for command in ("check", "serve"):
            result = self.run_muster(command)
            self.assertNotEqual(result.returncode, 0, result.stdout)
            self.assertRegex(result.stdout, pattern)
            self.assertEqual(
                "set offsets.topic.num.partitions" in result.stdout, "set offsets.topic" in pattern, result.stdout
            )

    def start(self, name="host", ready=True):
        self.host = self.serve(name, "--upstream", self.upstream, settings=self.options)
        if ready:
            self.host.await_ready()
        return self.host

    def readiness(self):
        return self.host.http("GET", "/readyz")

    def metric(self, series):
        return float(
            re.search(rf"^muster_kafka_store_{re.escape(series)} (\S+)$", self.host.http("GET", "/metrics").text, re.M)[
                1
            ]
        )

    def store_timeout(self, client, value, group="g"):
        wait_for(
            "the config to be stored",
            lambda: self.alter(client, GROUP_CONFIG, group, {"consumer.session.timeout.ms": value}) == 0,
        )

    def stored_timeout(self, client, group="g"):
        wait_for("the stored config", lambda: self.configs(client, GROUP_CONFIG, group))
        return self.configs(client, GROUP_CONFIG, group)["consumer.session.timeout.ms"]


class Contract(StoreTest):
    def test_passes_every_check_and_leaves_only_the_deployments_topic(self):
        self.create_topic({"cleanup.policy": "compact"})  # The store would refuse it.
        options = ["--set", f"upstream.bootstrap.servers={self.upstream}", "--set", f"cluster.name={self.name}"]
        command = [MUSTER, "plugin", "check", LIBRARY, "--json", "--deadline-ms", "30000", *options]
        result = subprocess.run(command, stdout=subprocess.PIPE, text=True)
        checks = json.loads(result.stdout)["exports"][0]["checks"]
        self.assertEqual([check for check in checks if check["result"] != "passed"], [])
        self.assertLessEqual({"fencing", "kill-durability", "clean-up"}, {check["name"] for check in checks})
        wait_for("the topics of the check to go", lambda: self.own_topics() == [self.topic])


class Start(StoreTest):
    def test_creates_a_safe_topic_and_another_host_finds_the_state_there(self):
        host = self.start()
        self.assertLessEqual(SAFE.items(), self.configs(self.admin, TOPIC, self.topic).items())
        partitions = self.metadata([self.topic])["Topics"][0]["Partitions"]
        self.assertEqual([len(each["ReplicaNodes"]) for each in partitions], [len(self.brokers)] * SHARDS)
        client = self.connect(host.port)
        self.store_timeout(client, "46000")
        self.assertEqual(self.metric("take_seconds_count"), SHARDS)
        self.assertGreater(self.metric('commit_seconds_bucket{le="+Inf"}'), 0)
        self.assertGreater(self.metric("written_bytes_total"), 0)

        join = {
            "GroupId": self.topic,
            "SessionTimeoutMs": 10_000,
            "ProtocolType": "muster",
            "Protocols": [{"Name": "p"}],
        }
        self.assertEqual(client.call("JoinGroup", join, 7)["ErrorCode"], GROUP_AUTHORIZATION_FAILED)
        deleted = client.call("DeleteGroups", {"GroupsNames": [self.topic]}, 2)
        self.assertEqual(deleted["Results"][0]["ErrorCode"], GROUP_AUTHORIZATION_FAILED)
        client.close()
        host.stop()
        self.assertEqual(self.stored_timeout(self.connect(self.start("other").port)), "46000")

    def test_names_each_unsafe_setting_and_the_fix(self):
        unsafe = {
            "cleanup.policy": "compact,delete",
            "retention.ms": "604800000",
            "retention.bytes": "1000000000",
            "unclean.leader.election.enable": "true",
            "max.message.bytes": "1000012",
            "compression.type": "gzip",
        }
        if len(self.brokers) > 1:
            unsafe["min.insync.replicas"] = "1"
        self.create_topic(unsafe)
        refusal = self.refusal()
        for name, value in unsafe.items():
            self.assertIn(f"with {name}={value}, ", refusal)
        fix = dict(pair.split("=") for pair in re.search(r"--add-config ([\w.,=-]+)", refusal)[1].split(","))
        self.assertEqual(fix.keys(), unsafe.keys())
        self.assertEqual(self.alter(self.admin, TOPIC, self.topic, fix), 0)
        self.await_on_all_brokers(lambda client: fix.items() <= self.configs(client, TOPIC, self.topic).items())
        self.start()

    def test_refuses_another_partition_count_and_a_bad_name(self):
        self.create_topic({}, partitions=SHARDS + 1)
        self.assert_obstacle("has 4 partitions, but this host has 3 shards; set offsets.topic.num.partitions")
        self.assertIn("cluster.name 'a/b' cannot be part of a topic's name", self.refusal({"cluster.name": "a/b"}))

    def test_check_finds_an_unsafe_topic(self):
        self.create_topic({"retention.ms": "1000"})
        self.assert_obstacle("with retention.ms=1000, ")

    def test_a_topic_with_small_messages_is_used_and_the_check_says_what_it_allows(self):
        self.create_topic({"max.message.bytes": str(1 << 20)})
        result = self.run_muster("check")
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertRegex(
            result.stdout, r"takes writes of 1048576 bytes \(max.message.bytes\).* groups of roughly \d+ members"
        )
        client = self.connect(self.start().port)
        self.store_timeout(client, "46000")
        join = {
            "GroupId": "large",
            "MemberId": "m",
            "RebalanceTimeoutMs": 10_000,
            "TopicPartitions": [],
            "SubscribedTopicNames": [f"{number:0200}" for number in range(3_000)],
        }
        wait_for("the refusal", lambda: client.call("ConsumerGroupHeartbeat", join, 1)["ErrorCode"] == INVALID_REQUEST)
        self.assertIn("half of the state topic's max.message.bytes", self.host.log())

    def test_check_neither_creates_nor_claims_nor_joins(self):
        result = self.run_muster("check")
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertEqual(self.own_topics(), [])
        for port in self.brokers.values():
            self.assertNotIn(
                self.topic, [each["GroupId"] for each in self.connect(port).call("ListGroups", {}, 4)["Groups"]]
            )


class Growth(StoreTest):
    """On three brokers, of which the last is cordoned or has not registered yet."""

    reason = "fewer than 3 brokers that are not cordoned, and its offsets.topic.replication.factor is 3"

    def test_a_cordoned_broker_does_not_count(self):
        third, broker_config = self.connect(self.brokers[3]), 4
        self.assertEqual(self.alter(third, broker_config, "3", {"cordoned.log.dirs": "*"}), 0)
        wait_for("the reason", lambda: self.reason in self.run_muster("check").stdout)
        self.assertEqual((len(self.metadata([])["Brokers"]), self.own_topics()), (3, []))
        self.assertEqual(self.alter(third, broker_config, "3", {"cordoned.log.dirs": ""}), 0)
        wait_for("the check to pass", lambda: self.run_muster("check").returncode == 0)

    def test_the_topic_waits_for_the_brokers_that_the_upstream_expects(self):
        cluster, base = CHECKOUT / "tests/peers/kafka/cluster.sh", os.environ["KAFKA_BASE"]
        subprocess.run([cluster, "kill", base, "3"], check=True)
        wait_for("the removal", lambda: self.admin.call("UnregisterBroker", {"BrokerId": 3}, 0)["ErrorCode"] == 0)
        wait_for("two brokers", lambda: len(self.metadata([])["Brokers"]) == 2)
        checked = self.run_muster("check")
        self.assertNotEqual(checked.returncode, 0, checked.stdout)
        self.assertIn(self.reason, checked.stdout)
        host = self.start(ready=False)
        wait_for("the reason", lambda: self.reason in host.log())
        self.assertEqual((self.readiness().status, self.own_topics()), (503, []))
        subprocess.run([cluster, "restart", base, "3"], check=True)
        host.await_ready()
        partitions = self.metadata([self.topic])["Topics"][0]["Partitions"]
        self.assertEqual([len(each["ReplicaNodes"]) for each in partitions], [3] * SHARDS)


class Policies(StoreTest):
    """On two brokers with NamedPolicy."""

    def choose(self, rules):
        self.name += f"-{rules}"
        self.topic = f"__muster_{self.name}"
        self.options["cluster.name"] = self.name

    def adapted(self, rules):
        """Returns the configs of the topic that a host creates and uses."""
        self.choose(rules)
        result = self.run_muster("check")
        self.assertEqual((result.returncode, self.own_topics()), (0, []), result.stdout)
        client = self.connect(self.start().port)
        self.store_timeout(client, "46000")
        self.assertEqual(self.stored_timeout(client), "46000")
        configs = self.configs(self.admin, TOPIC, self.topic)
        self.assertIn(f"takes writes of {configs['max.message.bytes']} bytes", result.stdout)
        return configs

    def test_a_cap_on_messages_is_met_beside_a_setting_that_is_demanded(self):
        self.assertLessEqual(
            (SAFE | {"max.message.bytes": str(8 << 20)}).items(), self.adapted("eight-explicit").items()
        )

    def test_settings_that_are_forbidden_keep_their_defaults(self):
        configs = self.adapted("fixedsize-fewconfigs")
        self.assertLessEqual(
            (SAFE | {"max.message.bytes": "1048588", "message.timestamp.type": "CreateTime"}).items(), configs.items()
        )

    def test_a_policy_that_makes_the_topic_unsafe_is_quoted(self):
        self.choose("expiring")
        self.assert_obstacle(
            "retention.ms=-1 gets POLICY_VIOLATION .against the rule expiring.*with retention.ms=604800000, "
        )
        self.assertEqual(self.own_topics(), [])

    def test_a_policy_that_accepts_no_attempt_is_quoted(self):
        self.choose("compacted")
        self.assert_obstacle("against the rule compacted.; exempt the topic")

    def test_a_limit_on_partitions_is_recognized(self):
        self.choose("narrow")
        self.assert_obstacle("not with 3, so lower offsets.topic.num.partitions")
        self.options["offsets.topic.num.partitions"] = 2
        self.start()

    def test_a_policy_on_replicas_gets_the_clusters_default(self):
        self.assertEqual(self.adapted("onereplica-eight")["min.insync.replicas"], "1")
        self.assertEqual(len(self.metadata([self.topic])["Topics"][0]["Partitions"][0]["ReplicaNodes"]), 1)


class Sessions(StoreTest):
    def test_an_upstream_that_refuses_the_hosts_session_timeout_is_named(self):
        self.upstream = self.serve("slow", settings={"group.min.session.timeout.ms": 10_000}).bootstrap
        self.assert_obstacle("group.min.session.timeout.ms and group.max.session.timeout.ms must allow 6000 ms")


class Changes(StoreTest):
    def leader(self):
        partition = next(
            each for each in self.metadata([self.topic])["Topics"][0]["Partitions"] if each["PartitionIndex"] == 0
        )
        return self.connect(self.brokers[partition["LeaderId"]])

    def test_an_idle_owner_notices_a_late_claim_and_takes_the_shard_again(self):
        self.start()
        leader = self.leader()
        wanted = {"Topic": self.topic, "Partitions": [{"Partition": 0, "PartitionMaxBytes": 1}]}
        claim = leader.call("Fetch", {"Topics": [wanted]}, 12)["Responses"][0]["Partitions"][0]["Records"]
        # The broker has set the attribute LogAppendTime, which a producer must not send.
        signed = b"\0\0" + claim[23:]
        claim = claim[:17] + crc32c(signed).to_bytes(4) + signed
        data = {"Name": self.topic, "PartitionData": [{"Index": 0, "Records": claim}]}
        produced = leader.call("Produce", {"Acks": -1, "TimeoutMs": 10_000, "TopicData": [data]}, 9)
        self.assertEqual(produced["Responses"][0]["PartitionResponses"][0]["ErrorCode"], 0)
        wait_for("the shard to be taken again", lambda: self.metric("take_seconds_count") == SHARDS + 1)
        self.assertEqual(self.metric('shards_lost_total{cause="claimed"}'), 1)

    def test_a_later_unsafe_setting_is_reported_and_the_host_serves_on(self):
        host = self.start()
        self.assertEqual(self.alter(self.admin, TOPIC, self.topic, {"retention.ms": "86400000"}), 0)
        wait_for("the report of the setting", lambda: self.metric("topic_unsafe") == 1)
        self.assertIn("with retention.ms=86400000", host.log())
        self.store_timeout(self.connect(host.port), "46000")
        (self.folder / "command").mkdir()
        verified = self.run_muster("data", "verify")
        self.assertNotEqual(verified.returncode, 0)
        self.assertIn("with retention.ms=86400000", verified.stdout)
        self.assertEqual(self.alter(self.admin, TOPIC, self.topic, {"retention.ms": "-1"}), 0)
        wait_for("the report to end", lambda: self.metric("topic_unsafe") == 0)
        wait_for("a clean verification", lambda: "kafka: no damage found" in self.run_muster("data", "verify").stdout)


class Outages(StoreTest):
    """These stop their upstream, so each has one of its own."""

    def setUp(self):
        os.environ.pop("KAFKA_UPSTREAM", None)
        super().setUp()

    def stop_broker(self):
        self.admin.close()
        self.broker.stop()

    def start_broker(self, name="broker"):
        self.serve(name, settings={"listener.bind": self.broker.bootstrap})

    def start_behind_proxies(self):
        """Returns two routes from the host to the broker: the advertised one, and a bootstrap server."""
        advertised, spare = Proxy(self.broker.port), Proxy(self.broker.port)
        self.stop_broker()
        self.serve(
            "broker", settings={"listener.bind": self.broker.bootstrap, "listener.advertised": advertised.address}
        )
        self.upstream = f"{advertised.address},{spare.address}"
        self.start()
        for proxy in (advertised, spare):
            self.addCleanup(proxy.passing.set)
        return advertised, spare

    def test_a_host_that_is_cut_off_is_not_ready_until_it_reaches_a_broker(self):
        proxies = self.start_behind_proxies()
        client = self.connect(self.host.port)
        self.store_timeout(client, "46000")
        for proxy in proxies:
            proxy.passing.clear()
        wait_for("the host to be unready", lambda: self.readiness().status == 503)
        self.assertIn("no broker responds", self.readiness().text)
        self.assertEqual(client.socket.recv(1), b"")
        self.assertGreater(self.host.metric("muster_clients_turned_away_total"), 0)
        wait_for("the end of the leases", lambda: self.metric("leases_expired_total") == SHARDS)
        # It must not take as long as the shards' own timeout.
        self.assertEqual(self.metric('shards_lost_total{cause="timeout"}'), 0)
        for proxy in proxies:
            proxy.passing.set()
        self.host.await_ready()
        self.assertEqual(self.stored_timeout(self.connect(self.host.port)), "46000")

    def test_a_host_that_reaches_only_a_bootstrap_server_lets_its_clients_go(self):
        advertised, _ = self.start_behind_proxies()
        client = self.connect(self.host.port)
        self.store_timeout(client, "46000")
        advertised.passing.clear()
        self.assertEqual(client.socket.recv(1), b"")
        self.host.await_log("has lost shards, and cannot reach the hosts' group")
        wait_for("the cause", lambda: "can be reached at the address that it advertises" in self.readiness().text)
        self.assertEqual(self.readiness().status, 503)

    def test_a_host_that_starts_first_waits_for_the_upstream(self):
        self.stop_broker()
        host = self.start(ready=False)
        self.assertEqual(self.readiness().status, 503)
        self.start_broker()
        self.host.await_ready()
        self.store_timeout(self.connect(host.port), "46000")

    def test_a_host_that_waited_still_refuses_an_unsafe_topic(self):
        self.create_topic({"retention.ms": "1000"})
        self.stop_broker()
        host = self.start(ready=False)
        self.start_broker()
        self.assertGreater(host.wait(), 0)
        self.assertIn("with retention.ms=1000", host.log())

    def test_shards_close_in_an_outage_and_return_with_their_state(self):
        host = self.start()
        self.store_timeout(self.connect(host.port), "46000")
        self.stop_broker()
        wait_for("the loss of the shards", lambda: self.metric('shards_lost_total{cause="timeout"}') >= SHARDS)
        self.assertEqual(self.readiness().status, 503)
        self.start_broker()
        self.host.await_ready()
        self.assertEqual(self.stored_timeout(self.connect(host.port)), "46000")

    def test_the_host_stops_if_the_upstream_is_another_cluster(self):
        host = self.start()
        self.stop_broker()
        self.start_broker("new-broker")
        self.assertGreater(host.wait(), 0)
        self.assertIn("the upstream is now cluster", host.log())


class Rights(StoreTest):
    """The service principal gets the rights of docs/authorization.md, one after another."""

    def grant(self, kind, name, *operations):
        rule = {
            "ResourceType": kind,
            "ResourceName": name,
            "Principal": "User:muster",
            "Host": "*",
            "PermissionType": ALLOW,
        }
        self.admin.call("CreateAcls", {"Creations": [rule | {"Operation": each} for each in operations]}, 1)
        wanted = {
            "ResourceTypeFilter": kind,
            "ResourceNameFilter": name,
            "PatternTypeFilter": LITERAL,
            "PrincipalFilter": "User:muster",
        }
        wanted |= {"HostFilter": None, "Operation": operations[-1], "PermissionType": ALLOW}
        wait_for("the ACL", lambda: self.admin.call("DescribeAcls", wanted, 1)["Resources"])

    def test_each_missing_right_is_named_and_the_documented_ones_suffice(self):
        certificates = Path(os.environ["KAFKA_CERTS"])
        password = self.folder / "password"
        password.write_text("muster-secret\n")
        self.upstream = os.environ["KAFKA_SECURED"]
        self.options |= {
            "listener.security": "SASL_PLAINTEXT",
            "super.users": "User:admin",
            "upstream.security.protocol": "SASL_SSL",
            "upstream.ssl.ca.location": certificates / "ca.pem",
            "upstream.sasl.mechanism": "SCRAM-SHA-256",
            "upstream.sasl.username": "muster",
            "upstream.sasl.password.file": password,
            "peer.certificate": certificates / "stranger.pem",
            "peer.key": certificates / "stranger.key",
            "peer.ca": certificates / "other-ca.pem",
        }
        lacks = f"the service principal lacks %s on the topic {self.topic}"
        self.grant(CLUSTER, "kafka-cluster", DESCRIBE, DESCRIBE_CONFIGS)
        self.assertIn(lacks % "CREATE, READ, WRITE, DELETE, DESCRIBE_CONFIGS", self.refusal())
        self.grant(TOPIC, self.topic, READ)
        self.assertIn(lacks % "CREATE" + "; grant it, or create the topic with kafka-topics.sh", self.refusal())
        self.grant(TOPIC, self.topic, CREATE)
        self.assertIn(lacks % "WRITE, DELETE, DESCRIBE_CONFIGS", self.refusal())
        self.grant(TOPIC, self.topic, WRITE, DELETE, DESCRIBE_CONFIGS)
        self.assertRegex(self.refusal(), f"cannot join the group '{self.topic}'.*needs READ on it")
        self.grant(GROUP, self.topic, READ)
        host = self.start()
        self.store_timeout(self.connect(host.port).log_in_with_plain("admin"), "46000")

        # A reload with a wrong password keeps the working one.
        password.write_text("wrong\n")
        host.process.send_signal(signal.SIGHUP)
        host.await_log("the new secrets for the upstream do not work")
        self.store_timeout(self.connect(host.port).log_in_with_plain("admin"), "47000")
        host.stop()
        password.write_text("muster-secret\n")
        self.assertEqual(
            self.stored_timeout(self.connect(self.start("other").port).log_in_with_plain("admin")), "47000"
        )


if __name__ == "__main__":
    unittest.main()
