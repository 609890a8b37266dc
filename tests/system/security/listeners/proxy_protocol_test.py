"""The PROXY header, with the tests in the place of a load balancer."""

import socket
import struct
import unittest

from fixture import METADATA, Client, HostTest
from support.kafka_wire import frame
from support.wait import TIMEOUT_S, wait_for

BALANCER, STRANGER = "127.0.0.9", "127.0.0.1"
PROXIED = "listener.proxy_protocol_from=10.0.0.0/8,127.0.0.8/29"
SSL = ("listener.security=SSL", "listener.certificate=server.pem", "listener.key=server.key")
FAILURES = "muster_proxy_header_failures_total"
SIGNATURE = b"\r\n\r\n\0\r\nQUIT\n"
LOCAL, UNKNOWN = SIGNATURE + b"\x20\0\0\0", b"PROXY UNKNOWN\r\n"
FROM = frame(METADATA, 0, b"from")


def version_1(source: str) -> bytes:
    return f"PROXY TCP4 {source} 192.0.2.200 50000 9092\r\n".encode()


def version_2(source: str, padding: int = 0) -> bytes:
    body = socket.inet_pton(socket.AF_INET6, source) + bytes(20) + struct.pack(">BH", 4, padding) + bytes(padding)
    return SIGNATURE + struct.pack(">BBH", 0x21, 0x21, len(body)) + body


class ProxyProtocol(HostTest):
    def send(self, first: bytes, source: str = BALANCER, port: int = 0) -> Client:
        address = ("127.0.0.1", port or self.host.port)
        connection = self.enterContext(socket.create_connection(address, TIMEOUT_S, (source, 0)))
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.sendall(first)
        return Client(connection)

    def secure(self, client: Client) -> Client:
        return Client(self.enterContext(self.tls().wrap_socket(client.socket, server_hostname="localhost")))

    def test_the_header_gives_the_address_on_every_port_of_the_listener(self) -> None:
        self.serve("relay", PROXIED)
        node_port = int((self.connect_locally().tell("node 1") or "").rpartition(":")[2])
        for port in (self.host.port, node_port):
            for header, address in (
                (version_1("192.0.2.1"), "192.0.2.1"),
                (version_2("2001:db8::1"), "2001:db8::1"),
                (version_2("::ffff:192.0.2.2", padding=65_000), "192.0.2.2"),
                (LOCAL, BALANCER),
                (UNKNOWN, BALANCER),
            ):
                self.assertEqual(self.send(header + FROM, port=port).receive(), f"/{address}".encode())
        self.assertEqual(self.send(b"", STRANGER).tell("from"), f"/{STRANGER}")

    def test_a_dual_stack_listener_knows_its_balancer_by_the_ipv4_address(self) -> None:
        self.serve("relay", PROXIED, "listener.bind=[::ffff:127.0.0.1]:0")
        self.assertEqual(self.send(version_1("192.0.2.1")).tell("from"), "/192.0.2.1")

    def test_a_header_may_arrive_in_parts_before_tls(self) -> None:
        self.make_certificates()
        self.serve("relay", PROXIED, *SSL, "host.threads=1")
        other = self.secure(self.send(LOCAL))
        for header in (version_1("192.0.2.1"), version_2("::ffff:192.0.2.1")):
            client = self.send(b"")
            for byte in header:
                client.socket.sendall(bytes([byte]))
                self.assertEqual(other.tell("from"), f"/{BALANCER}")
            self.assertEqual(self.secure(client).tell("from"), "/192.0.2.1")

    def assert_refused(self, first: bytes, source: str, why: str) -> None:
        """Three such connections are closed, and the log explains the first."""
        before = self.metric(FAILURES)
        for _ in range(3):
            self.assertIsNone(self.send(first, source).receive())
        self.assertEqual(self.metric(FAILURES), before + 3)
        self.assertEqual(self.host.log().count(why), 1)

    def test_a_balancer_must_send_a_valid_header(self) -> None:
        self.serve("relay", PROXIED)
        self.assert_refused(FROM, BALANCER, "has no PROXY header, although its address is in proxy_protocol_from")
        self.assert_refused(version_1("local") + FROM, BALANCER, "PROXY header of version 1 is malformed")
        self.send(LOCAL[:-1]).socket.close()
        self.host.await_log("the connection ended within its PROXY header")

    def test_no_other_address_may_send_a_header(self) -> None:
        self.make_certificates()
        for sets in ((), (PROXIED, *SSL), (PROXIED, "socket.request.max.bytes=2000000000")):
            self.serve("relay", *sets)
            for header in (version_1("192.0.2.1"), version_2("2001:db8::1")):
                self.assert_refused(header + FROM, STRANGER, "is not in the listener's proxy_protocol_from")
            self.host.stop()
            (self.folder / "data.log").write_text("")

    def test_a_client_behind_the_balancer_cannot_add_a_header_of_its_own(self) -> None:
        self.serve("relay", PROXIED)
        self.assert_refused(version_1("10.0.0.1") + version_1("192.0.2.2") + FROM, BALANCER, "sent a PROXY header")

    def test_health_checks_leave_no_trace(self) -> None:
        self.make_certificates()
        self.serve("relay", PROXIED, *SSL)
        self.host.await_ready()
        for first in (b"", LOCAL, UNKNOWN, version_1(BALANCER)):
            for resets in (0, 1):
                check = self.send(first).socket
                check.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", resets, 0))
                check.close()
        self.assertEqual(self.secure(self.send(LOCAL)).tell("from"), f"/{BALANCER}")
        wait_for("the checks to end", lambda: self.metric("muster_connections") == 1)
        self.assertEqual(self.metric(FAILURES) + self.metric("muster_tls_handshake_failures_total"), 0)
        self.assertNotIn("client=", self.host.log())

    def test_the_time_for_a_login_limits_a_slow_header_and_no_more(self) -> None:
        self.serve("relay", PROXIED, "limits.login_ms=1000")
        good = self.send(version_1("192.0.2.1"))
        for slow in [self.send(b""), self.send(b"PROXY TCP4 ")]:
            self.assertIsNone(slow.receive())
        self.assertEqual(self.metric(FAILURES), 2)
        self.assertIn("the PROXY header did not arrive within limits.login_ms", self.host.log())
        self.assertEqual(good.tell("from"), "/192.0.2.1")

    def test_a_header_does_not_end_the_time_for_the_login(self) -> None:
        self.serve("relay", PROXIED, "limits.login_ms=1000", "listener.security=SASL_PLAINTEXT")
        self.assertIsNone(self.send(version_1("192.0.2.1")).receive())
        self.assertRegex(self.host.log(), "client=/192.0.2.1 .*did not log in within limits.login_ms")

    def test_the_limit_per_address_counts_clients_and_not_the_balancer(self) -> None:
        self.serve("relay", PROXIED, "max.connections.per.ip=1", "max.connections=4")
        first, second = self.send(b""), self.send(b"")
        self.assertEqual(second.ask(version_1("192.0.2.2") + FROM), b"/192.0.2.2")
        self.assertEqual(first.ask(version_1("192.0.2.1") + FROM), b"/192.0.2.1")
        self.assertIsNone(self.send(version_2("::ffff:192.0.2.1")).tell("from"))
        self.assertRegex(self.host.log(), r"client=/192.0.2.1 .*max.connections.per.ip \(1\)")
        first.socket.close()
        wait_for("the address to be free", lambda: self.send(version_1("192.0.2.1")).tell("from"))

    def test_connections_without_a_header_yet_count_and_do_not_delay_the_shutdown(self) -> None:
        self.serve("relay", PROXIED, "max.connections=2", "limits.login_ms=3600000")
        waiting = [self.send(b""), self.send(b"PROXY ")]
        self.assertIsNone(self.send(b"").receive())
        self.assertIn("max.connections (2) is reached", self.host.log())
        self.host.stop()
        self.assertEqual([client.receive() for client in waiting], [None, None])
        self.assertNotIn("PROXY header", self.host.log())


if __name__ == "__main__":
    unittest.main()
