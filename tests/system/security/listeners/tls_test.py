"""TLS on a Kafka listener."""

import random
import shutil
import signal
import ssl
import subprocess
import time
import unittest

from fixture import METADATA, HostTest
from support.kafka_wire import frame
from support.wait import wait_for

SSL = ("listener.security=SSL", "listener.certificate=server.pem", "listener.key=server.key")
ANONYMOUS = "User:ANONYMOUS at -1"


class Tls(HostTest):
    def setUp(self) -> None:
        super().setUp()
        self.make_certificates()

    def openssl(self, arguments: str) -> None:
        subprocess.run(["openssl", *arguments.split()], cwd=self.folder, check=True, capture_output=True)

    def test_files_and_pipelined_frames_arrive_whole_even_during_shutdown(self) -> None:
        self.serve("direct", *SSL)
        chance = random.Random(1)
        data = chance.randbytes(6_000_001)
        (self.folder / "records").write_bytes(data)
        expected = b"<" + data + b"|" + data[1:] + b">"
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            context = self.tls()
            context.maximum_version = version
            client = self.connect(tls=context)
            sizes = [chance.choice((0, 100, 4082, 16_370, 65_522, 300_000)) for _ in range(200)]
            client.socket.sendall(b"".join(frame(METADATA, 0, bytes(size)) for size in sizes))
            self.assertEqual({client.receive() for _ in sizes}, {ANONYMOUS.encode()})
            self.assertTrue(client.ask(frame(METADATA, 0, b"file records")) == expected)
        requests = self.metric("muster_requests_total")
        client.socket.sendall(frame(METADATA, 0, b"file records"))
        wait_for("the request to arrive", lambda: self.metric("muster_requests_total") > requests)
        self.host.process.send_signal(signal.SIGTERM)
        self.host.await_log("shutting down")
        self.assertTrue(client.receive() == expected)
        self.assertEqual(self.host.wait(), 0)

    def test_a_failed_handshake_is_explained_once(self) -> None:
        self.serve("direct", *SSL, "limits.login_ms=1000")
        self.connect().socket.close()
        good, silent = self.connect(tls=self.tls()), self.connect()
        for _ in range(3):
            self.assertIsNone(self.connect().tell("who"))
        self.assertEqual(self.host.log().count("the client sent plaintext, but this listener uses TLS"), 1)
        self.assertRaises(ssl.SSLCertVerificationError, self.connect, tls=self.tls("other-ca"))
        self.host.await_log("did not accept our certificate")
        self.assertIsNone(silent.receive())
        self.assertEqual(self.metric("muster_tls_handshake_failures_total"), 5)
        self.assertEqual(good.tell("who"), ANONYMOUS)
        self.assertEqual(self.connect_locally().tell("who"), "Muster:host at -1")

    def test_a_tls_client_on_a_plain_listener_is_explained(self) -> None:
        self.serve("direct")
        self.assertRaises(OSError, self.connect, tls=self.tls())
        self.assertIn("this listener does not use TLS", self.host.log())

    def test_a_client_certificate_gives_the_principal(self) -> None:
        self.openssl("req -x509 -key alice.key -subj /C=DE/O=a,b/CN=alice -out alice.pem -CA ca.pem -CAkey ca.key")
        self.serve("direct", *SSL, "listener.client_ca=ca.pem")
        alice = self.connect(tls=self.tls(certificate="alice"))
        self.assertEqual(alice.tell("who"), r"User:CN=alice,O=a\,b,C=DE at -1")
        for certificate in ("", "stranger"):
            self.assertIsNone(self.connect(tls=self.tls(certificate=certificate)).tell("who"))
        self.host.await_log("the client sent no certificate")

    def test_a_requested_certificate_is_optional(self) -> None:
        self.serve("direct", *SSL, "listener.client_ca=ca.pem", "listener.client_auth=requested")
        self.assertEqual(self.connect(tls=self.tls()).tell("who"), ANONYMOUS)
        self.assertEqual(self.connect(tls=self.tls(certificate="bob")).tell("who"), "User:CN=bob at -1")

    def test_a_certificate_gives_no_principal_when_the_broker_relays(self) -> None:
        self.serve("relay", *SSL, "listener.client_ca=ca.pem")
        client = self.connect(tls=self.tls(certificate="alice"))
        port = int((client.tell("node 3") or "").rpartition(":")[2])
        self.assertEqual(self.connect(port, self.tls(certificate="alice")).tell("who"), "User:ANONYMOUS at 3")
        self.assertIsNone(self.connect(port, self.tls()).tell("who"))

    def test_a_certificate_does_not_replace_a_login(self) -> None:
        self.serve("direct", *SSL, "listener.client_ca=ca.pem", "listener.security=SASL_SSL")
        context = self.tls(certificate="alice")
        self.assertIsNone(self.connect(tls=context).tell("who"))
        client = self.connect(tls=context)
        self.assertEqual(client.log_in("User:bob"), 0)
        self.assertEqual(client.tell("who"), "User:bob at -1")

    def test_a_reload_replaces_the_certificate_or_nothing(self) -> None:
        self.serve("direct", *SSL)
        earlier = self.connect(tls=self.tls())
        (self.folder / "bad-secret").touch()
        for file, reason in (("pem", "does not match"), ("key", "cannot read the secret")):
            shutil.copy(self.folder / f"stranger.{file}", self.folder / f"server.{file}")
            code, output = self.reload()
            self.assertNotEqual(code, 0)
            self.assertIn(reason, output)
            self.assertEqual(self.connect(tls=self.tls()).tell("who"), ANONYMOUS)
        (self.folder / "bad-secret").unlink()
        self.host.process.send_signal(signal.SIGHUP)
        self.host.await_log("replaced the certificate of listener 'SSL'")
        self.assertEqual(self.connect(tls=self.tls("other-ca")).tell("who"), ANONYMOUS)
        self.assertEqual(earlier.tell("who"), ANONYMOUS)

    def test_check_names_what_is_wrong_with_a_certificate(self) -> None:
        self.openssl("x509 -in server.pem -key server.key -days 0 -out expired.pem")
        time.sleep(1)  # It is valid for the rest of this second. OpenSSL 3.5 refuses a negative number of days.
        self.openssl("x509 -in server.pem -key server.key -days 2 -out expiring.pem")
        for certificate, key, fails, text in (
            ("absent", "server", True, "absent.pem"),
            ("server", "alice", True, "does not match"),
            ("expired", "server", True, "'expired.pem' expired on"),
            ("expiring", "server", False, "'expiring.pem' expires on"),
            ("wrong-name", "wrong-name", False, "127.0.0.1, which its certificate does not name"),
        ):
            code, output = self.check(
                "direct", SSL[0], f"listener.certificate={certificate}.pem", f"listener.key={key}.key"
            )
            self.assertEqual(code != 0, fails, output)
            self.assertIn(text, output)


if __name__ == "__main__":
    unittest.main()
