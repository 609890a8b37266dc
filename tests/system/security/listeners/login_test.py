"""What a connection to a SASL listener may do before, during and after its login."""

import socket
import struct
import time
import unittest

from fixture import API_VERSIONS, METADATA, SASL_HANDSHAKE, HostTest, authenticate, error_of, handshake
from support.kafka_codes import ILLEGAL_SASL_STATE, SASL_AUTHENTICATION_FAILED, UNSUPPORTED_SASL_MECHANISM
from support.kafka_wire import frame

SASL = "listener.security=SASL_PLAINTEXT"
WHO = frame(METADATA, 0, b"who")


class Logins(HostTest):
    def test_every_api_is_refused_before_and_during_a_login(self) -> None:
        self.serve("embedded", SASL)
        response = self.connect().ask(frame(API_VERSIONS, 0)) or b""
        apis = [api for api in struct.iter_unpack(">hhh", response[6:]) if api[0] not in (SASL_HANDSHAKE, API_VERSIONS)]
        self.assertGreater(len(apis), 50)
        refused = 0
        for key, oldest, newest in apis:
            for version, during in ((oldest, False), (newest, False), (newest, key != 36)):
                client = self.connect()
                if during:
                    self.assertEqual(error_of(client.ask(handshake())), 0)
                # The zero ends a flexible header.
                self.assertIsNone(client.ask(frame(key, version, b"\0")), (key, version))
                client.socket.close()
                refused += 1
        # The count shows that the login refused them, and no decoder of a request's body.
        self.assertEqual(self.metric("muster_connections_unauthenticated_closed_total"), refused)
        self.assertEqual(self.host.log().count("sent Metadata without logging in"), 1)

    def test_a_request_behind_a_login_waits_for_its_result(self) -> None:
        self.serve("direct", SASL)
        steps = frame(API_VERSIONS, 0) + handshake() + authenticate("more")
        good = self.connect()
        good.socket.sendall(steps + authenticate("grant User:alice 0") + frame(METADATA, 0, bytes(100_000)))
        self.assertEqual([error_of(good.receive()) for _ in range(4)], [0] * 4)
        self.assertEqual(good.receive(), b"User:alice at -1")

        bad = self.connect()
        bad.socket.sendall(steps + authenticate("wrong") + authenticate("grant User:alice 0") + WHO)
        self.assertEqual([error_of(bad.receive()) for _ in range(5)], [0, 0, 0, SASL_AUTHENTICATION_FAILED, None])
        early = self.connect()
        early.socket.sendall(steps + WHO)
        self.assertEqual([error_of(early.receive()) for _ in range(4)], [0, 0, 0, None])
        self.assertEqual(self.metric('muster_logins_total{result="succeeded"}'), 1)
        self.assertEqual(self.metric('muster_logins_total{result="failed"}'), 1)

    def test_a_failed_login_gets_its_error_after_a_delay_and_is_closed(self) -> None:
        self.serve("direct", SASL)
        for request, error in (
            (handshake(b"GSSAPI"), UNSUPPORTED_SASL_MECHANISM),
            (handshake(b"GSSAPI", 0), UNSUPPORTED_SASL_MECHANISM),
        ):
            client = self.connect()
            start = time.monotonic()
            self.assertEqual(error_of(client.ask(request)), error)
            self.assertGreaterEqual(time.monotonic() - start, 0.1)
            self.assertIsNone(client.receive())
        client = self.connect()
        self.assertEqual(client.log_in("Muster:host"), SASL_AUTHENTICATION_FAILED)
        self.assertIsNone(client.tell("who"))

    def test_after_handshake_version_0_the_tokens_are_bare(self) -> None:
        def token(text: bytes) -> bytes:
            return struct.pack(">i", len(text)) + text

        self.serve("direct", SASL)
        good, bad, framed = self.connect(), self.connect(), self.connect()
        good.socket.sendall(handshake(version=0) + token(b"more") + token(b"grant User:alice 600000") + WHO)
        self.assertEqual(error_of(good.receive()), 0)
        for _ in range(2):
            self.assertEqual(good.socket.recv(4, socket.MSG_WAITALL), token(b""))
        self.assertEqual(good.receive(), b"User:alice at -1")
        self.assertIsNone(good.ask(handshake(version=0)))
        for client, wrong in ((bad, token(b"wrong")), (framed, WHO)):
            self.assertEqual(error_of(client.ask(handshake(version=0))), 0)
            self.assertIsNone(client.ask(wrong + token(b"grant User:alice 0")))
        self.assertEqual(self.metric('muster_logins_total{result="succeeded"}'), 1)
        self.assertEqual(self.metric('muster_logins_total{result="failed"}'), 2)

    def test_a_login_is_limited_in_time_and_size(self) -> None:
        self.serve("direct", SASL, "limits.login_ms=2000")
        logged_in, silent, large = self.connect(), self.connect(), self.connect()
        self.assertEqual(logged_in.log_in("User:alice"), 0)
        self.assertIsNone(large.ask(struct.pack(">i", 70_000)))
        chatty = self.connect()
        self.assertEqual([error_of(chatty.ask(frame(API_VERSIONS, 0))) for _ in range(9)], [0] * 8 + [None])
        self.assertIsNone(silent.receive())
        self.assertIn("large frame without logging in", self.host.log())
        self.assertIn("did not log in within limits.login_ms", self.host.log())
        self.assertEqual(logged_in.tell("who"), "User:alice at -1")

    def test_an_expired_session_can_only_be_renewed_by_its_user(self) -> None:
        self.serve("direct", SASL)
        expired, renewed, changed = self.connect(), self.connect(), self.connect()
        for client in (expired, renewed, changed):
            self.assertEqual(client.log_in("User:alice", 1), 0)
        time.sleep(0.02)
        self.assertIsNone(expired.tell("who"))
        self.assertEqual(renewed.log_in("User:alice", 600_000), 0)
        self.assertEqual(renewed.tell("who"), "User:alice at -1")
        self.assertEqual(changed.log_in("User:bob"), SASL_AUTHENTICATION_FAILED)
        self.assertIsNone(changed.tell("who"))

    def test_a_session_without_a_lifetime_cannot_start_another_login(self) -> None:
        self.serve("direct", SASL)
        client = self.connect()
        self.assertEqual(client.log_in("User:alice"), 0)
        for other, principal in ((client, "User:alice"), (self.connect_locally(), "Muster:host")):
            for request in (handshake(), authenticate("grant User:bob 0")):
                self.assertEqual(error_of(other.ask(request)), ILLEGAL_SASL_STATE)
            self.assertEqual(other.tell("who"), f"{principal} at -1")

    def test_a_sasl_listener_needs_a_broker_that_serves_sasl(self) -> None:
        code, output = self.check("open", SASL)
        self.assertNotEqual(code, 0)
        self.assertIn("requires SASL, which the broker 'scripted' does not serve", output)


if __name__ == "__main__":
    unittest.main()
