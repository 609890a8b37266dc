"""The relay in a real host, in front of a second Muster (Traffic) or a secured Kafka (Logins)."""

import base64
import os
import tempfile
import time
import unittest
from pathlib import Path

from support.host import Host
from support.kafka_codes import (
    ALLOW,
    DESCRIBE,
    GROUP,
    GROUP_AUTHORIZATION_FAILED,
    GROUP_CONFIG,
    ILLEGAL_SASL_STATE,
    INVALID_TOPIC_EXCEPTION,
    OPERATION_NOT_ATTEMPTED,
    SASL_AUTHENTICATION_FAILED,
    TOPIC_CONFIG,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
)
from support.kafka_wire import Connection, LoginError, salted_password, trusting
from support.ports import reserved_port
from support.record_batch import BATCH
from support.wait import wait_for


class ProcessTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def serve(self, name, *arguments, settings=None):
        return self.enterContext(Host(self.folder, settings, arguments, name=name).start())

    def serve_broker(self):
        """Its port stays reserved, so that it can be stopped and started again."""
        return self.serve("broker", settings={"listener.bind": f"127.0.0.1:{self.enterContext(reserved_port())}"})

    def connect(self, port, tls=None):
        client = Connection(f"127.0.0.1:{port}", tls)
        self.addCleanup(client.close)
        return client


class Traffic(ProcessTest):
    def setUp(self):
        super().setUp()
        self.broker = self.serve_broker()
        self.gateway = self.serve("gateway", "--upstream", self.broker.bootstrap)
        self.port = self.gateway.port
        topic = {"Name": "t", "NumPartitions": 1, "ReplicationFactor": 1}
        created = self.connect(self.port).call("CreateTopics", {"Topics": [topic], "timeoutMs": 10_000}, 7)
        self.assertEqual(created["Topics"][0]["ErrorCode"], 0)
        self.node_port = self.connect(self.port).call("Metadata", {}, 12)["Brokers"][0]["Port"]

    def produce(self, client, acks):
        client.send("Produce", {"Acks": acks, "TopicData": [{"Name": "t", "PartitionData": [{"Records": BATCH}]}]}, 9)

    def produced_offset(self, client):
        return client.receive()["Responses"][0]["PartitionResponses"][0]["BaseOffset"]

    def fetch(self, client, offset=0, wait_ms=0):
        partition = {"FetchOffset": offset, "PartitionMaxBytes": 4 << 20}
        client.send(
            "Fetch", {"MaxWaitMs": wait_ms, "MinBytes": 1, "Topics": [{"Topic": "t", "Partitions": [partition]}]}, 12
        )

    def gateway_status(self, field):
        return int(Path(f"/proc/{self.gateway.process.pid}/status").read_text().split(field + ":")[1].split()[0])

    def test_offsets_that_are_stored_in_the_gateway_take_no_part_in_a_transaction(self):
        config = self.folder / "by-hand.toml"
        config.write_text(
            '[[plugin]]\nname = "gateway"\nid = "org.muster.broker.gateway"\n[bind]\nbroker = "gateway"\n'
        )
        host = self.serve("by-hand", config, "--upstream", self.broker.bootstrap)
        client = self.connect(host.port)
        for kind in (0, 1):
            wait_for(
                "a coordinator",
                lambda kind=kind: client.call("FindCoordinator", {"Key": "g", "KeyType": kind}, 3)["ErrorCode"] == 0,
            )
        transaction = {"TransactionalId": "tx", "GroupId": "g", "TransactionTimeoutMs": 60_000}
        wait_for("a producer id", lambda: client.call("InitProducerId", transaction, 4)["ErrorCode"] == 0)
        transaction |= client.call("InitProducerId", transaction, 4)
        self.assertEqual(client.call("AddOffsetsToTxn", transaction, 3)["ErrorCode"], 0)

        def commit(api, version, offset):
            topics = [{"Name": "t", "Partitions": [{"CommittedOffset": offset}]}]
            return client.call(api, transaction | {"Topics": topics}, version)["Topics"][0]["Partitions"][0][
                "ErrorCode"
            ]

        wait_for("the commit", lambda: commit("OffsetCommit", 8, 1) == 0)
        for version in (3, 5):
            self.assertEqual(commit("TxnOffsetCommit", version, 2), TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
        fetch = {"GroupId": "g", "Topics": [{"Name": "t", "PartitionIndexes": [0]}], "RequireStable": True}
        fetched = client.call("OffsetFetch", fetch, 7)["Topics"][0]["Partitions"][0]
        self.assertEqual((fetched["ErrorCode"], fetched["CommittedOffset"]), (0, 1))
        host.await_log("bind org.muster.upstream-offsets")

    def test_a_client_outlasts_the_upstreams_short_idle_limit(self):
        broker = self.serve("impatient", settings={"connections.max.idle.ms": 3000})
        gateway = self.serve("patient", "--upstream", broker.bootstrap)
        relayed = self.connect(gateway.port)
        brokers = relayed.call("Metadata", {}, 12)["Brokers"]
        for _ in range(2):
            direct = self.connect(broker.port)
            direct.call("Metadata", {}, 12)
            self.assertEqual(direct.socket.recv(1), b"")
        self.assertEqual(relayed.call("Metadata", {}, 12)["Brokers"], brokers)

    def test_a_request_that_adds_partitions_to_an_internal_topic_is_not_relayed(self):
        client = self.connect(self.node_port)

        def grow(*names):
            topics = [{"Name": name, "Count": 100, "Assignments": None} for name in names]
            return [result["ErrorCode"] for result in client.call("CreatePartitions", {"Topics": topics}, 3)["Results"]]

        for name in ("__consumer_offsets", "__transaction_state", "__share_group_state"):
            self.assertEqual(grow("t", name), [OPERATION_NOT_ATTEMPTED, INVALID_TOPIC_EXCEPTION])
        self.assertEqual(grow("t"), [0])

    def test_relayed_and_local_requests_keep_their_order_around_acks_0(self):
        self.assertNotIn(self.node_port, (self.port, self.broker.port))
        client = self.connect(self.node_port)
        for _ in range(100):
            self.produce(client, 0)
            client.send("ShareGroupDescribe", {"GroupIds": ["absent"]}, 1)
            self.produce(client, 1)
            client.send(
                "DescribeConfigs",
                {
                    "Resources": [
                        {"ResourceType": kind, "ResourceName": "t", "ConfigurationKeys": ["retention.ms"]}
                        for kind in (GROUP_CONFIG, TOPIC_CONFIG)
                    ]
                },
                4,
            )
        for turn in range(100):
            self.assertEqual(client.receive()["Groups"][0]["GroupId"], "absent")
            self.assertEqual(self.produced_offset(client), 2 * turn + 1)
            self.assertEqual(
                sorted(one["ResourceType"] for one in client.receive()["Results"]), [TOPIC_CONFIG, GROUP_CONFIG]
            )

    def test_a_slow_reader_holds_little_memory_and_then_gets_every_response(self):
        client = self.connect(self.node_port)
        for offset in range(500):
            self.produce(client, 1)
            self.assertEqual(self.produced_offset(client), offset)
        peak_kib = self.gateway_status("VmHWM")
        for _ in range(100):
            self.fetch(client)
        for _ in range(100):
            time.sleep(0.01)
            self.assertEqual(len(client.receive()["Responses"][0]["Partitions"][0]["Records"]), 500 * len(BATCH))
        # Without back-pressure the host's 64 requests in flight would hold 128 MB.
        self.assertLess(self.gateway_status("VmHWM") - peak_kib, 48 << 10)

    def test_a_paused_broker_stops_the_producer_and_loses_nothing(self):
        client = self.connect(self.node_port)
        self.produce(client, 1)
        self.assertEqual(self.produced_offset(client), 0)
        client.socket.settimeout(0.5)
        with self.broker.paused(), self.assertRaises(TimeoutError):
            while client.sent < 25_000:
                self.produce(client, 0)
        whole = client.sent - 1
        latest = {"ReplicaId": -1, "Topics": [{"Name": "t", "Partitions": [{"Timestamp": -1}]}]}
        other = self.connect(self.node_port)
        wait_for(
            "every record",
            lambda: other.call("ListOffsets", latest, 1)["Topics"][0]["Partitions"][0]["Offset"] == whole,
        )

    def test_a_host_that_hung_relays_no_write_that_its_client_has_given_up(self):
        gone, patient = self.connect(self.node_port), self.connect(self.node_port)
        for offset, client in enumerate((gone, patient)):
            self.produce(client, 1)
            self.assertEqual(self.produced_offset(client), offset)
        transaction = {"TransactionalId": "tx", "TransactionTimeoutMs": 60_000, "V3AndBelowTransactionalId": "tx"}
        writes = ("InitProducerId", "AddPartitionsToTxn", "AddOffsetsToTxn", "EndTxn")
        commit = transaction | {"GroupId": "g", "Topics": [{"Name": "t", "Partitions": [{"CommittedOffset": 1}]}]}
        commits = ("OffsetCommit", "TxnOffsetCommit")

        def received(host, api):
            return host.metric(f'muster_api_requests_total{{api="{api}"}}')

        with self.gateway.paused():
            for api in writes + commits:
                gone.send(api, commit if api in commits else transaction, 3)
            self.produce(gone, 1)
            self.produce(gone, 0)
            gone.close()
            self.produce(patient, 1)
            time.sleep(1.6)
        self.assertIn(self.produced_offset(patient), (2, 3))
        wait_for("the record with acks=0", lambda: received(self.broker, "Produce") >= 4)
        self.produce(patient, 1)
        self.assertEqual(self.produced_offset(patient), 4)
        self.assertEqual([api for api in writes + commits if received(self.gateway, api)], [])

    def test_a_host_that_stops_answers_a_waiting_fetch(self):
        client = self.connect(self.node_port)
        self.fetch(client, 0, 600_000)
        wait_for("the fetch", lambda: self.broker.metric('muster_api_requests_total{api="Fetch"}'))
        self.gateway.stop()
        response = client.receive()
        self.assertEqual((response["ErrorCode"], response["ThrottleTimeMs"], response["Responses"]), (0, 1, []))
        self.assertRaises(ConnectionError, client.receive)

    def test_clients_are_closed_with_the_broker_and_served_when_it_returns(self):
        idle, polling = self.connect(self.node_port), self.connect(self.node_port)
        self.produce(idle, 1)
        self.assertEqual(self.produced_offset(idle), 0)
        self.fetch(polling, 1, 600_000)
        self.broker.kill()
        self.assertRaises(ConnectionError, idle.receive)
        self.assertRaises(ConnectionError, polling.receive)
        self.assertRaises(ConnectionError, self.connect(self.port).call, "ApiVersions", {}, 0)
        self.serve("broker", settings={"listener.bind": self.broker.bootstrap})
        client = self.connect(self.node_port)
        self.produce(client, 1)
        self.assertEqual(self.produced_offset(client), 1)

    def test_clients_that_leave_take_their_upstream_connections_along(self):
        def descriptors():
            return len(os.listdir(f"/proc/{self.gateway.process.pid}/fd"))

        before = descriptors()
        clients = [self.connect(self.node_port) for _ in range(100)]
        for client in clients:
            self.assertEqual(client.call("ApiVersions", {}, 0)["ErrorCode"], 0)
            self.fetch(client, 0, 600_000)
        self.assertGreaterEqual(descriptors(), before + 200)
        for client in clients[1:]:
            client.close()
        # The gateway's own pools may have grown. The last long poll stays open through the shutdown.
        wait_for("the connections to close", lambda: descriptors() < before + 20)
        self.gateway.stop()


class Logins(ProcessTest):
    """Each user may describe only the group of its own name, which shows whom Muster takes it for."""

    def setUp(self):
        super().setUp()
        certificates = Path(os.environ["KAFKA_CERTS"])
        self.tls = trusting(certificates / "ca.pem")
        self.kafka_port = int(os.environ["KAFKA_SECURED"].rpartition(":")[2])
        self.admin = self.connect(self.kafka_port, self.tls).log_in_with_plain("admin")
        self.prefix = f"relay-{os.urandom(4).hex()}-"
        self.users = [self.prefix + name for name in ("a,b=c", "a=2Cb=3Dc")]
        credential = {
            "Mechanism": 1,
            "Iterations": 4096,
            "Salt": b"salt",
            "SaltedPassword": salted_password("secret", b"salt"),
        }
        self.admin.call(
            "AlterUserScramCredentials", {"Upsertions": [credential | {"Name": user} for user in self.users]}, 0
        )
        describe_group = {"ResourceType": GROUP, "Host": "*", "Operation": DESCRIBE, "PermissionType": ALLOW}
        self.groups = {user: user for user in self.users} | {"alice": self.prefix + "alice"}
        acls = [
            describe_group | {"Principal": f"User:{user}", "ResourceName": group} for user, group in self.groups.items()
        ]
        self.admin.call("CreateAcls", {"Creations": acls}, 1)
        wait_for("Kafka's ACLs", lambda: self.identities(self.logged_in(self.kafka_port)) == ["alice"])
        self.options = {
            "listener.security": "SASL_PLAINTEXT",
            "upstream.security.protocol": "SASL_SSL",
            "upstream.ssl.ca.location": certificates / "ca.pem",
            "upstream.sasl.mechanism": "PLAIN",
            "upstream.sasl.username": "admin",
            "upstream.sasl.password.file": certificates / "admin.password",
        }
        self.port = self.serve("gateway", "--upstream", os.environ["KAFKA_SECURED"], settings=self.options).port
        wait_for("the gateway's ACLs", lambda: self.identities(self.logged_in(self.port)) == ["alice"])

    def open(self, port):
        return self.connect(port, self.tls if port == self.kafka_port else None)

    def logged_in(self, port):
        return self.open(port).log_in_with_plain("alice")

    def identities(self, client):
        """Returns None if the connection has no login."""
        try:
            response = client.call("DescribeGroups", {"Groups": list(self.groups.values())}, 5)
        except ConnectionError:
            return None
        if response["Groups"][0]["ErrorCode"] == ILLEGAL_SASL_STATE:
            return None
        errors = {group["GroupId"]: group["ErrorCode"] for group in response["Groups"]}
        return [user for user, group in self.groups.items() if errors[group] != GROUP_AUTHORIZATION_FAILED]

    def plain(self, client, message, version=2):
        self.assertEqual(client.call("SaslHandshake", {"Mechanism": "PLAIN"}, 1)["ErrorCode"], 0)
        return client.call("SaslAuthenticate", {"AuthBytes": message}, version)

    def scram(self, client, user, password, extensions=""):
        """Returns the error code of the last step that was reached."""
        try:
            client.log_in_with_scram(user, password, extensions)
        except LoginError as error:
            return error.args[0]
        return 0

    def test_muster_and_kafka_derive_the_same_principal(self):
        for port in (self.kafka_port, self.port):
            for user in self.users:
                client = self.open(port)
                self.assertEqual(self.scram(client, user, "secret"), 0)
                self.assertEqual(self.identities(client), [user])
            for user, password, error in (("alice", "wrong", SASL_AUTHENTICATION_FAILED), ("alice", None, 0)):
                client = self.open(port)
                self.assertEqual(self.scram(client, user, password), error)
                self.assertIsNone(self.identities(client))
            for message in ("admin\0alice\0alice-secret", "\0alice\0wrong"):
                client = self.open(port)
                self.assertEqual(self.plain(client, message)["ErrorCode"], SASL_AUTHENTICATION_FAILED)
                self.assertIsNone(self.identities(client))

    def test_a_delegation_token_acts_as_its_owner_unless_the_acls_are_copied(self):
        token = self.logged_in(self.port).call("CreateDelegationToken", {"MaxLifetimeMs": -1}, 2)
        self.assertEqual(token["ErrorCode"], 0)
        login = (token["TokenId"], base64.b64encode(token["Hmac"]).decode(), ",tokenauth=true")
        wait_for("the token", lambda: self.scram(self.open(self.kafka_port), *login) == 0)
        client = self.open(self.port)
        self.assertEqual(self.scram(client, *login), 0)
        self.assertEqual(self.identities(client), ["alice"])
        copying = self.serve(
            "copying",
            "--upstream",
            os.environ["KAFKA_SECURED"],
            settings=self.options | {"upstream.authorization": "acls"},
        )
        self.assertEqual(self.scram(self.open(copying.port), *login), SASL_AUTHENTICATION_FAILED)

    def test_a_session_ends_unless_the_same_user_renews_it(self):
        renewed, changed, old = self.logged_in(self.port), self.logged_in(self.port), self.open(self.port)
        self.assertEqual(self.plain(old, "\0alice\0alice-secret", version=0)["ErrorCode"], 0)
        self.assertEqual(self.identities(old), ["alice"])
        # The cluster's connections.max.reauth.ms is 10 s.
        time.sleep(6)
        self.assertEqual(self.plain(renewed, "\0alice\0alice-secret")["SessionLifetimeMs"], 10_000)
        self.assertEqual(self.plain(changed, "\0admin\0admin-secret")["ErrorCode"], SASL_AUTHENTICATION_FAILED)
        self.assertIsNone(self.identities(changed))
        time.sleep(4.5)
        self.assertEqual(self.identities(renewed), ["alice"])
        self.assertTrue(renewed.call("Metadata", {"Topics": []}, 12)["Brokers"])
        self.assertIsNone(self.identities(old))


if __name__ == "__main__":
    unittest.main()
