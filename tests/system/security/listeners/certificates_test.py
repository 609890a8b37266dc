"""What the contents of certificates decide: the CA of the hosts, and the rules that apply to a client."""

import struct
import subprocess
import unittest

from fixture import HostTest
from support.host import MUSTER
from support.kafka_codes import ALL, ALLOW, DENY, LITERAL, TOPIC
from support.kafka_wire import frame

SSL = ("listener.security=SSL", "listener.certificate=server-store.pem", "listener.client_ca=clients.pem")
DEPLOYMENT = ("upstream.bootstrap.servers=127.0.0.1:1", "cluster.name=x", "peer.bind=127.0.0.1:0")
PEER = ("peer.certificate=stranger.pem", "peer.key=stranger.key", "peer.ca=peers.pem")
CREATE_ACLS = 30
FORMER = "User:emailAddress=a@b,CN=alice"
JAVA = "User:1.2.840.113549.1.9.1=#1603614062,CN=alice"


def string(text: str) -> bytes:
    return struct.pack(">h", len(text)) + text.encode()


class Certificates(HostTest):
    def setUp(self) -> None:
        super().setUp()
        self.make_certificates()
        self.bundle("clients", "ca")

    def issue(self, name: str, subject: str, arguments: str) -> None:
        words = ["openssl", "req", "-x509", "-subj", subject, "-out", f"{name}.pem", *arguments.split()]
        subprocess.run(words, cwd=self.folder, check=True, capture_output=True)

    def bundle(self, name: str, *parts: str) -> None:
        text = "".join((self.folder / f"{part}.pem").read_text() for part in parts)
        (self.folder / f"{name}.pem").write_text(text)

    def test_the_ca_of_the_hosts_accepts_no_client(self) -> None:
        self.issue("same-key", "/CN=renamed", "-key ca.key")
        self.issue("below-peers", "/CN=issuing", "-key alice.key -CA other-ca.pem -CAkey other-ca.key")
        self.issue("below-clients", "/CN=hosts", "-key bob.key -CA ca.pem -CAkey ca.key")
        self.issue("same-name", "/CN=Muster test CA", "-key other-ca.key")
        self.bundle("peers", "other-ca")
        self.serve("embedded", *SSL, *DEPLOYMENT, *PEER)
        for clients, peers in (
            ("ca", ["ca"]),
            ("ca", ["other-ca", "ca"]),
            ("ca", ["same-key"]),
            ("below-peers", ["other-ca"]),
        ):
            self.bundle("clients", clients)
            self.bundle("peers", *peers)
            upstream = ("upstream.security.protocol=SSL", "upstream.ssl.ca.location=clients.pem")
            for code, output in (
                self.reload(),
                self.check("embedded", *SSL, *DEPLOYMENT, *PEER),
                self.check("embedded", *upstream, *DEPLOYMENT, *PEER),
                self.run_muster(self.command("serve", "embedded", (*SSL, *DEPLOYMENT, *PEER, "host.data_dir=other"))),
            ):
                self.assertEqual(code, 3, output)
                self.assertIn("peer.ca is also the", output)
        self.bundle("clients", "ca")
        self.bundle("peers", "same-name")
        self.assertEqual(self.reload(), (0, "replaced the CAs of peer.ca\nreloaded\n"))
        self.bundle("peers", "below-clients")
        code, output = self.reload()
        self.assertEqual(code, 0, output)
        self.assertIn("warning: peer.ca was issued by the client_ca", output)

    def test_a_reload_names_a_new_chain_and_new_client_cas(self) -> None:
        self.serve("direct", *SSL)
        self.bundle("server-store", "server-store", "ca")
        self.bundle("clients", "ca", "other-ca")
        changes = "replaced the certificate of listener 'SSL'\nreplaced the client_ca of listener 'SSL'\n"
        self.assertEqual(self.reload(), (0, changes + "reloaded\n"))

    def serve_alice(self, super_user: str) -> None:
        self.issue("alice", "/CN=alice/emailAddress=a@b", "-key alice.key -CA ca.pem -CAkey ca.key")
        settings = "ssl.ca.location=ca.pem\nssl.certificate.location=alice.pem\nssl.key.location=alice.key\n"
        (self.folder / "client").write_text("security.protocol=SSL\n" + settings)
        self.serve("embedded", *SSL, "authorizer.class.name=standard", f"super.users={super_user}")

    def may_create(self, topic: str) -> bool:
        server = ["--server", f"127.0.0.1:{self.host.port}", "--command-config", "client"]
        return self.run_muster([str(MUSTER), "topic", "create", topic, *server])[0] == 0

    def add_acl(self, topic: str, principal: str, permission: int) -> None:
        acl = bytes([TOPIC]) + string(topic) + bytes([LITERAL]) + string(principal) + string("*")
        response = self.connect_locally().ask(frame(CREATE_ACLS, 1, b"\0\0\0\1" + acl + bytes([ALL, permission])))
        self.assertEqual((response or b"")[8:10], b"\0\0")

    def test_a_super_user_is_spelt_as_in_kafka(self) -> None:
        self.serve_alice(JAVA)
        self.assertTrue(self.may_create("t"))
        self.assertNotIn("would not match", self.host.log())

    def test_a_super_user_in_the_former_spelling_matches_with_a_warning(self) -> None:
        self.serve_alice(FORMER)
        self.assertTrue(self.may_create("t"))
        self.assertEqual(self.host.log().count(f"would not match; write '{JAVA}'"), 1)
        output = self.check("embedded", "authorizer.class.name=standard", f"super.users={FORMER}")[1]
        self.assertIn("would not match", output)

    def test_acls_apply_in_both_spellings_and_a_deny_wins(self) -> None:
        self.serve_alice("User:admin")
        self.assertFalse(self.may_create("t"))
        for topic, allowed, denied in (("a", FORMER, ""), ("b", JAVA, ""), ("c", JAVA, FORMER), ("d", FORMER, JAVA)):
            self.add_acl(topic, allowed, ALLOW)
            if denied:
                self.add_acl(topic, denied, DENY)
            self.assertEqual(self.may_create(topic), not denied, topic)
        self.assertIn("would not match", self.host.log())


if __name__ == "__main__":
    unittest.main()
