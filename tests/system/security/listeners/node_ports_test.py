"""The ports of upstream nodes."""

import socket
import unittest

from fixture import HostTest
from support.ports import reserved_port
from support.wait import wait_for


class NodePorts(HostTest):
    def reserve_port(self) -> int:
        return self.enterContext(reserved_port())

    def test_a_request_names_the_node_of_its_port(self) -> None:
        self.serve("relay")
        bootstrap = self.connect()
        self.assertEqual(bootstrap.tell("who"), "User:ANONYMOUS at -1")
        for node in (0, 1001):
            address = bootstrap.tell(f"node {node}") or ""
            self.assertEqual(bootstrap.tell(f"node {node}"), address)
            client = self.connect(int(address.removeprefix("127.0.0.1:")))
            self.assertEqual(client.tell("who"), f"User:ANONYMOUS at {node}")
        self.assertEqual(self.connect_locally().tell("who"), "Muster:host at -1")

    def test_an_advertised_port_keeps_its_distance_from_the_bootstrap_port(self) -> None:
        port, node_port = self.reserve_port(), self.reserve_port()
        self.serve(
            "relay",
            f"listener.bind=127.0.0.1:{port}",
            f"listener.advertised=localhost:{port - 1000}",
            f"listener.node_ports=5-7:{node_port - 2}",
        )
        self.assertEqual(self.connect().tell("node 7"), f"localhost:{node_port - 1000}")
        self.assertEqual(self.connect(node_port).tell("who"), "User:ANONYMOUS at 7")
        self.assertEqual(self.connect().tell("node 70000"), "none")
        self.assertRegex(self.host.log(), 'node 70000.*not a valid port.*node_ports = "70000:PORT"')

    def test_a_port_in_use_is_logged_once_and_bound_when_it_is_free(self) -> None:
        port = self.reserve_port()
        self.serve("relay", f"listener.node_ports=1:{port}")
        client = self.connect()
        with socket.create_server(("127.0.0.1", port)):
            self.assertEqual([client.tell("node 1") for _ in range(3)], ["none"] * 3)
        wait_for("the port to be bound", lambda: client.tell("node 1") == f"127.0.0.1:{port}")
        self.assertEqual(self.host.log().count("has no port for upstream node 1"), 1)
        self.assertIn("Address already in use", self.host.log())

    def test_a_node_port_requires_the_login_of_its_listener(self) -> None:
        self.serve("relay", "listener.security=SASL_PLAINTEXT")
        port = int((self.connect_locally().tell("node 2") or "").rpartition(":")[2])
        self.assertIsNone(self.connect(port).tell("who"))
        client = self.connect(port)
        self.assertEqual(client.log_in("User:alice"), 0)
        self.assertEqual(client.tell("who"), "User:alice at 2")

    def test_check_tries_a_node_port_and_names_a_conflict(self) -> None:
        port = self.reserve_port()
        code, output = self.check("relay", f"listener.node_ports=1:{port}")
        self.assertEqual(code, 0, output)
        self.assertIn(f"127.0.0.1:{port}", output)
        _, output = self.check("relay", f"listener.node_ports=1:{port}", f"admin.bind=127.0.0.1:{port}")
        self.assertIn(f"port {port} belongs to the admin listener", output)

    def test_a_listener_cannot_take_the_address_of_its_upstream(self) -> None:
        port = self.reserve_port()
        code, output = self.run_muster(
            [
                *self.command("check", "embedded", (f"listener.bind=127.0.0.1:{port}",)),
                "--upstream",
                f"localhost:{port}",
            ]
        )
        self.assertNotEqual(code, 0)
        self.assertIn("has the address of the upstream", output)


if __name__ == "__main__":
    unittest.main()
