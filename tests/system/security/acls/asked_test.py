"""A gateway that asks for verdicts, with a second Muster as the upstream and a faulty proxy between."""

import contextlib
import socket
import struct
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path

from support.host import CHECKOUT, Host
from support.kafka_codes import (
    ALLOW,
    CLUSTER_AUTHORIZATION_FAILED,
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    GROUP,
    GROUP_AUTHORIZATION_FAILED,
    INVALID_GROUP_ID,
    NOT_COORDINATOR,
    PREFIXED,
    READ,
    TOPIC_CONFIG,
    UNKNOWN_MEMBER_ID,
)
from support.kafka_wire import Codec, Connection, read_frame
from support.proxy import Proxy
from support.wait import wait_for
from world import acl

HEARTBEAT, SASL_HANDSHAKE, SASL_AUTHENTICATE = 12, 17, 36
ALLOWING = {
    0,
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    NOT_COORDINATOR,
    INVALID_GROUP_ID,
    UNKNOWN_MEMBER_ID,
}
ALICE_READS = acl("User:alice", (GROUP, PREFIXED, "g"), READ, ALLOW)


def sized(message: bytes) -> bytes:
    return struct.pack(">i", len(message)) + message


class FaultyProxy(Proxy):
    """Passes each response to a Heartbeat through `on_probe`, and adds the SASL mechanism OTHER.

    That is PLAIN after one step in which both sides say `hello`.
    """

    on_probe: Callable[[bytes], bytes] = bytes

    def relay(self, client: socket.socket, server: socket.socket) -> None:
        while True:
            client.sendall(self.respond(read_frame(client), server))

    def respond(self, request: bytes, upstream: socket.socket) -> bytes:
        key, version = struct.unpack(">hh", request[4:8])
        if key == SASL_AUTHENTICATE and b"hello" in request:
            codec = Codec("SaslAuthenticateResponse", version)
            return sized(request[8:12] + b"\0" * codec.flexible + codec.encode({"AuthBytes": "hello"}))
        upstream.sendall(request.replace(b"OTHER", b"PLAIN") if key == SASL_HANDSHAKE else request)
        response = read_frame(upstream)
        return self.on_probe(response) if key == HEARTBEAT else response


class AskedRights(unittest.TestCase):
    def serve(self, authorizer: str = "standard", **settings: int) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        users = "".join(f"{user}={user}-secret\n" for user in ("admin", "alice", "bob"))
        for name, text in ("users", users), ("password", "admin-secret"):
            (folder / name).touch(0o600)
            (folder / name).write_text(text)
        self.proxy = self.enterContext(contextlib.closing(FaultyProxy()))
        common = {"bind.store": "memory", "listener.security": "SASL_PLAINTEXT"}
        upstream = self.enterContext(
            Host(
                folder,
                common
                | {
                    "authorizer.class.name": authorizer,
                    "super.users": "User:admin",
                    "sasl.users.file": folder / "users",
                    "listener.advertised": self.proxy.address,
                },
                name="upstream",
            ).start()
        )
        self.proxy.target_port = upstream.port
        self.admin = upstream.connect().log_in_with_plain("admin")
        self.admin.call("FindCoordinator", {"Key": "g"}, 3)
        if authorizer == "standard":
            self.admin.call("CreateAcls", {"Creations": [ALICE_READS]})
        self.folder = folder
        self.settings = {
            **common,
            "upstream.security.protocol": "SASL_PLAINTEXT",
            "upstream.sasl.username": "admin",
            "upstream.sasl.password.file": folder / "password",
            **settings,
        }
        self.start_gateway("gateway", {})

    def start_gateway(self, name: str, settings: dict[str, str]) -> None:
        host = Host(self.folder, self.settings | settings, ["--upstream", self.proxy.address], name=name)
        self.gateway = self.enterContext(host.start())
        self.gateway.await_ready()

    def log_in(self, user: str) -> Connection:
        return self.gateway.connect().log_in_with_plain(user)

    def heartbeat(self, client: Connection, group: str = "g") -> int:
        return int(client.call("Heartbeat", {"GroupId": group, "MemberId": "nobody"}, 4)["ErrorCode"])

    def test_an_owner_that_asks_judges_the_clients_of_a_host_that_copies_the_acls(self) -> None:
        shared = {"cluster.name": "c", "peer.bind": "127.0.0.1:0", "offsets.topic.num.partitions": 1}
        tls = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", tls], check=True)
        shared |= {"peer.certificate": tls / "alice.pem", "peer.key": tls / "alice.key", "peer.ca": tls / "ca.pem"}
        self.serve(**shared, **{"bind.store": None})
        owner = self.gateway
        self.start_gateway("copying", {"upstream.authorization": "acls"})
        wait_for("the owner's copy", lambda: self.heartbeat(self.log_in("alice")) == UNKNOWN_MEMBER_ID)
        self.assertEqual(self.heartbeat(self.log_in("bob")), GROUP_AUTHORIZATION_FAILED)
        self.assertIn("copying the upstream's ACLs, for a host that does not ask", owner.log())

    def test_each_user_gets_the_upstreams_verdict(self) -> None:
        self.serve()
        self.assertEqual(self.heartbeat(self.log_in("alice")), UNKNOWN_MEMBER_ID)
        self.assertEqual(self.heartbeat(self.log_in("alice"), "other"), GROUP_AUTHORIZATION_FAILED)
        self.assertEqual(self.heartbeat(self.log_in("bob")), GROUP_AUTHORIZATION_FAILED)
        self.assertEqual(self.heartbeat(self.log_in("admin"), "other"), UNKNOWN_MEMBER_ID)
        for user, error in ("admin", 0), ("alice", CLUSTER_AUTHORIZATION_FAILED):
            listed = self.log_in(user).call("ListConfigResources", {"ResourceTypes": [TOPIC_CONFIG]}, 1)
            self.assertEqual(listed["ErrorCode"], error)

    def test_lists_show_an_id_that_is_not_utf8_as_kafka_does(self) -> None:
        self.serve()
        join = {
            "GroupId": b"gr\xf6\xdfe",
            "MemberId": "m",
            "RebalanceTimeoutMs": 30_000,
            "SubscribedTopicNames": [],
            "TopicPartitions": [],
        }
        alice = self.log_in("alice")
        wait_for(
            "a member",
            lambda: alice.call("ConsumerGroupHeartbeat", join, 1),
            until=lambda response: response["ErrorCode"] == 0,
        )
        for client in self.admin, alice:
            self.assertEqual(
                [one["GroupId"] for one in client.call("ListGroups", {}, 5)["Groups"]], ["gr\ufffd\ufffde"]
            )

    def test_any_other_code_grants_and_denies_nothing(self) -> None:
        self.serve()
        bob = self.log_in("bob")
        for code in set(range(-1, 140)) - ALLOWING - {GROUP_AUTHORIZATION_FAILED}:

            def with_code(response: bytes, code: int = code) -> bytes:
                return response[:-3] + struct.pack(">hb", code, 0)

            self.proxy.on_probe = with_code
            self.assertEqual(self.heartbeat(bob, f"g{code}"), COORDINATOR_NOT_AVAILABLE, code)

    def test_a_lost_response_grants_nothing(self) -> None:
        self.serve()
        self.proxy.on_probe = lambda _: b""
        self.assertEqual(self.heartbeat(self.log_in("alice")), COORDINATOR_NOT_AVAILABLE)

    def test_a_grant_that_arrives_after_its_lifetime_does_not_outlast_a_revocation(self) -> None:
        self.serve(**{"upstream.verdict.lifetime.ms": 1000})

        def revoke_and_delay(response: bytes) -> bytes:
            self.proxy.on_probe = bytes
            self.admin.call("DeleteAcls", {"Filters": [ALICE_READS]})
            time.sleep(1.1)
            return response

        self.proxy.on_probe = revoke_and_delay
        alice = self.log_in("alice")
        self.heartbeat(alice)  # The upstream had this request's question before the revocation.
        self.assertEqual(self.heartbeat(alice), GROUP_AUTHORIZATION_FAILED)

    def test_no_probe_is_sent_without_an_authorizer(self) -> None:
        self.serve("none")
        self.gateway.await_log("the upstream has no authorizer")
        self.assertEqual(self.heartbeat(self.log_in("bob")), UNKNOWN_MEMBER_ID)
        self.assertIn("\nmuster_gateway_probes_total 0\n", self.gateway.http("GET", "/metrics").text)

    def begin_other_login(self, *messages: str) -> Connection:
        client = self.gateway.connect()
        self.assertEqual(client.call("SaslHandshake", {"Mechanism": "OTHER"}, 1)["ErrorCode"], 0)
        for message in messages:
            self.assertEqual(client.call("SaslAuthenticate", {"AuthBytes": message}, 2)["ErrorCode"], 0)
        return client

    def test_a_login_with_an_unknown_mechanism_counts_once_the_upstream_confirms_it(self) -> None:
        self.serve(**{"limits.login_ms": 3000})
        steps = "hello", "\0alice\0alice-secret"
        self.assertEqual(self.heartbeat(self.begin_other_login(*steps)), UNKNOWN_MEMBER_ID)
        large = {"Topics": [{"Name": f"{number:0200}"} for number in range(500)], "AllowAutoTopicCreation": False}
        self.assertEqual(len(self.begin_other_login(*steps).call("Metadata", large, 12)["Topics"]), 500)
        idle = self.begin_other_login(*steps)
        wait_for(
            "the confirmation at the time limit",
            lambda: self.gateway.http("GET", "/metrics").text,
            until=lambda text: 'muster_logins_total{result="succeeded"} 3\n' in text,
        )
        self.assertEqual(self.heartbeat(idle, "other"), GROUP_AUTHORIZATION_FAILED)

    def test_an_unfinished_login_gets_nothing_even_without_an_authorizer(self) -> None:
        self.serve("none", **{"limits.login_ms": 3000})
        for steps in (), ("hello",):
            self.assertRaises(ConnectionError, self.heartbeat, self.begin_other_login(*steps))
        self.assertEqual(self.begin_other_login("hello").socket.recv(1), b"")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
