"""Upstream nodes that share a port, and are told apart by the name in the TLS handshake."""

import shutil
import unittest

from fixture import Client, HostTest
from support.kafka_wire import frame

ONE_PORT = (
    "listener.security=SSL",
    "listener.certificate=wildcard.pem",
    "listener.key=wildcard.key",
    "listener.advertised=bootstrap.muster.test:443",
    "listener.node_hosts=b{node}.muster.test",
)
UNCOVERED = "as b1.muster.test, which its certificate does not name"


class NodeHosts(HostTest):
    def setUp(self) -> None:
        super().setUp()
        self.make_certificates()

    def connect_to(self, name: str | None) -> Client:
        context = self.tls()
        context.check_hostname = name is not None
        return Client(self.enterContext(context.wrap_socket(self.connect().socket, server_hostname=name)))

    def test_a_request_names_the_node_of_its_handshake(self) -> None:
        self.serve("relay", *ONE_PORT)
        bootstrap = self.connect_to("bootstrap.muster.test")
        for node in (0, 2147483647):
            self.assertEqual(bootstrap.tell(f"node {node}"), f"b{node}.muster.test:443")
            self.assertEqual(self.connect_to(f"B{node}.muster.test").tell("who"), f"User:ANONYMOUS at {node}")
        for other in ("bootstrap.muster.test", "b00.muster.test", None):
            self.assertEqual(self.connect_to(other).tell("who"), "User:ANONYMOUS at -1")
        self.assertNotRegex(self.host.log(), "opened a port|does not name|SNI")

    def test_a_node_is_refused_until_the_broker_has_named_it(self) -> None:
        self.serve("relay", *ONE_PORT)
        self.assertIsNone(self.connect_to("b3.muster.test").tell("who"))
        self.assertIn("named an upstream node that this host does not know", self.host.log())
        self.connect_locally().tell("node 3")
        self.assertEqual(self.connect_to("b3.muster.test").tell("who"), "User:ANONYMOUS at 3")

    def test_a_nodes_name_requires_the_login_of_its_listener(self) -> None:
        self.serve("relay", *ONE_PORT, "listener.security=SASL_SSL")
        self.connect_locally().tell("node 2")
        self.assertIsNone(self.connect_to("b2.muster.test").tell("who"))
        client = self.connect_to("b2.muster.test")
        self.assertEqual(client.log_in("User:alice"), 0)
        self.assertEqual(client.tell("who"), "User:alice at 2")

    def test_a_client_that_fetches_without_a_name_is_logged_once(self) -> None:
        self.serve("relay", *ONE_PORT)
        self.connect_locally().tell("node 1")
        fetch = frame(1, 0, b"who")
        self.assertEqual(self.connect_to("b1.muster.test").ask(fetch), b"User:ANONYMOUS at 1")
        self.assertNotIn("SNI", self.host.log())
        for _ in range(3):
            self.assertEqual(self.connect_to(None).ask(fetch), b"User:ANONYMOUS at -1")
        self.assertEqual(self.host.log().count("without a node's name in its TLS handshake"), 1)

    def test_check_names_a_node_that_the_certificate_does_not_cover(self) -> None:
        code, output = self.check("relay", *ONE_PORT)
        self.assertEqual(code, 0, output)
        self.assertIn("b1.muster.test:443", output)
        self.assertNotIn("does not name", output)
        _, output = self.check("relay", *ONE_PORT, "listener.certificate=server.pem", "listener.key=server.key")
        self.assertRegex(output, f"warning: .*{UNCOVERED}.* or \\*.muster.test to the certificate")

    def test_a_reload_names_a_node_that_the_new_certificate_does_not_cover(self) -> None:
        self.serve("relay", *ONE_PORT)
        self.connect_locally().tell("node 1")
        for suffix in ("pem", "key"):
            shutil.copy(self.folder / f"server.{suffix}", self.folder / f"wildcard.{suffix}")
        self.assertNotIn(UNCOVERED, self.host.log())
        self.assertEqual(self.reload()[0], 0)
        self.assertIn(UNCOVERED, self.host.log())

    def test_check_says_that_only_a_gateway_has_nodes(self) -> None:
        self.assertIn("has node_hosts, which only a gateway uses", self.check("direct", *ONE_PORT)[1])


if __name__ == "__main__":
    unittest.main()
