"""The gateway's logins at an upstream that is a second Muster, with a token issuer in this process."""

import base64
import http.server
import json
import re
import socket
import socketserver
import ssl
import struct
import subprocess
import tempfile
import threading
import time
import unittest
from contextlib import suppress
from pathlib import Path
from urllib.parse import unquote_plus

from support.host import MUSTER, Host, command_line
from support.kafka_codes import TOPIC_AUTHORIZATION_FAILED
from support.kafka_wire import Codec, Connection, open_socket, read_frame, trusting
from support.wait import TIMEOUT_S, wait_for

SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36
OAUTH, SECRET = "upstream.sasl.oauthbearer.", "Zq7hunter2"


class LoginTest(unittest.TestCase):
    settings = {}  # of the gateway

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run([Path(__file__).parent.parent / "certificates.sh", self.folder], check=True)

    def run_in_folder(self, *words):
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=TIMEOUT_S, check=False)
        self.assertNotIn(SECRET, done.stdout + done.stderr)
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    def check(self, changes):
        return self.run_in_folder(*command_line(["check"], self.settings | changes))

    def assert_refused(self, changes, reason):
        code, output = self.check(changes)
        self.assertRegex(output, reason)
        self.assertNotEqual(code, 0, output)

    def serve(self, name, settings):
        return self.enterContext(Host(self.folder, settings, name=name).start())

    def reload(self, host):
        return self.run_in_folder(MUSTER, "reload", "--data-dir", host.data_dir)

    def await_not_ready(self, host, reason):
        wait_for(
            reason, lambda: host.http("GET", "/readyz"), until=lambda got: got.status != 200 and reason in got.text
        )


class Issuer(http.server.BaseHTTPRequestHandler):
    """Issues tokens that last 4 s to muster:SECRET, once it has sent the test's `raw_responses`."""

    def do_POST(self):
        test = self.server.test
        test.forms.append(self.rfile.read(int(self.headers["Content-Length"])).decode())
        test.asked_at.append(time.monotonic())
        if test.raw_responses:
            self.wfile.write(test.raw_responses.pop(0))
            return
        self.wfile.write(b"HTTP/1.1 100 Continue\r\n\r\n")
        login = unquote_plus(base64.b64decode(self.headers["Authorization"].removeprefix("Basic ")).decode())
        if self.path != "/token" or test.issuer_is_down:
            status, body = 503 if test.issuer_is_down else 404, {}
        elif login not in (f"muster:{SECRET}", f"muster:{SECRET}+/%41"):
            status, body = 401, {"error": "invalid_client", "error_description": f"unknown: {login}"}
        else:
            token = f"token{len(test.forms)}"
            test.expiries[token] = time.monotonic() + 4
            status, body = 200, {"access_token": token, "expires_in": 4}
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_):
        pass


class OAuthListener(socketserver.BaseRequestHandler):
    """Serves OAUTHBEARER as Kafka does, with sessions of a second, and passes all else to the embedded broker."""

    def handle(self):
        with suppress(OSError), open_socket(self.server.test.broker.bootstrap) as broker:
            while request := read_frame(self.request):
                key, version = struct.unpack_from(">hh", request, 4)
                if key == SASL_HANDSHAKE:
                    self.respond(request, Codec("SaslHandshakeResponse", version), {"Mechanisms": ["OAUTHBEARER"]})
                elif key == SASL_AUTHENTICATE:
                    self.respond(request, Codec("SaslAuthenticateResponse", version), self.verdict(request))
                else:
                    broker.sendall(request)
                    self.request.sendall(read_frame(broker))

    def verdict(self, request):
        test = self.server.test
        token, *extensions = request.partition(b"n,,\1auth=Bearer ")[2].partition(b"\1\1")[0].decode().split("\1")
        if time.monotonic() > test.expiries.get(token, 0):
            return {"AuthBytes": '{"status":"invalid_token"}'}
        test.logins.append((request[14 : 14 + request[13]].decode(), token, extensions))
        return {"SessionLifetimeMs": 1000}

    def respond(self, request, codec, message):
        response = request[8:12] + b"\0" * codec.flexible + codec.encode(message)
        self.request.sendall(struct.pack(">i", len(response)) + response)


class OAuth(LoginTest):
    def setUp(self):
        super().setUp()
        self.forms, self.logins, self.expiries, self.issuer_is_down = [], [], {}, False
        self.asked_at, self.raw_responses = [], []
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "server-store.pem")
        self.url = f"https://{self.listen(Issuer, tls)}/token"
        self.upstream = self.listen(OAuthListener)
        self.broker = self.serve("broker", {"listener.advertised": self.upstream})
        (self.folder / "secret").write_text(SECRET)
        self.without_issuer = {
            "upstream.bootstrap.servers": self.upstream,
            "upstream.security.protocol": "SASL_PLAINTEXT",
            "listener.security": "SASL_PLAINTEXT",
            "upstream.sasl.mechanism": "OAUTHBEARER",
            "upstream.metadata.interval.ms": 200,
        }
        self.settings = self.without_issuer | {
            OAUTH + "token.endpoint.url": self.url,
            OAUTH + "client.id": "muster",
            OAUTH + "client.secret.file": "secret",
            OAUTH + "ca.location": "ca.pem",
        }

    def listen(self, handler, tls=None):
        server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler))
        server.test, server.daemon_threads = self, True
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_address[1]}"

    def await_tokens(self, client_id, count):
        wait_for(
            f"logins of {client_id}",
            lambda: {token for who, token, _ in self.logins if who == client_id},
            until=lambda tokens: len(tokens) >= count,
        )

    def test_the_gateway_and_the_store_log_in_with_renewed_tokens(self):
        host = self.serve(
            "gateway",
            self.settings
            | {
                OAUTH + "scope": "read write",
                OAUTH + "extensions": "pool=a,cluster=b",
                "cluster.name": "x",
                "offsets.topic.num.partitions": 1,
                "peer.bind": "127.0.0.1:0",
                "peer.ca": "other-ca.pem",
                "peer.certificate": "stranger.pem",
                "peer.key": "stranger.key",
            },
        )
        host.await_ready()
        self.await_tokens("muster-gateway", 2)
        self.await_tokens("muster-store", 2)
        self.assertEqual(set(self.forms), {"grant_type=client_credentials&scope=read%20write"})
        self.assertEqual(self.logins[-1][2], ["pool=a", "cluster=b"])
        self.assertNotRegex(host.log(), rf"refused the token|{SECRET}|token\d")

    def test_a_host_is_not_ready_while_the_issuer_is_down(self):
        self.issuer_is_down = True
        reason = f"the token issuer {self.url} is not available"
        self.assert_refused({}, reason)
        host = self.serve("gateway", self.settings)
        self.await_not_ready(host, reason)
        host.await_log("cannot renew the service principal's token")
        self.issuer_is_down = False
        host.await_ready()
        self.issuer_is_down = True
        self.await_not_ready(host, reason)

    def test_a_host_starts_with_a_broken_issuer_and_pauses_as_it_asks(self):
        self.raw_responses = [
            b"HTTP/1.1 404 -\r\nRetry-After: 3\r\n\r\n<html>",
            b"HTTP/1.1 200 -\r\nA: %s\r\n\r\n" % (b"a" * 70_000),
        ]
        host = self.serve("gateway", self.settings)
        host.await_ready()
        self.assertGreaterEqual(self.asked_at[1] - self.asked_at[0], 3)
        self.assertIn("sent no valid HTTP response", host.log())

    def test_a_secret_can_be_encoded_for_an_issuer_that_decodes_it(self):
        (self.folder / "secret").write_text(SECRET + "+/%41")
        self.assert_refused({}, "try sasl.oauthbearer.header.urlencode=true")
        self.assertEqual(self.check({OAUTH + "header.urlencode": "true"})[0], 0)

    def test_a_reload_with_a_wrong_secret_keeps_the_right_one(self):
        host = self.serve("gateway", self.settings)
        (self.folder / "secret").write_text(SECRET + "x")
        code, output = self.reload(host)
        self.assertIn("refused the client id, secret or scope", output)
        self.assertNotEqual(code, 0)
        self.logins.clear()
        self.await_tokens("muster-gateway", 3)

    def test_a_token_file_is_read_again(self):
        self.expiries = {"first": float("inf"), "second": float("inf")}
        (self.folder / "token").write_text("forged\n")
        self.settings = self.without_issuer | {OAUTH + "token.file": "token"}
        self.assert_refused({}, "the broker refused the token with .*invalid_token")
        (self.folder / "token").write_text("first\n")
        self.serve("gateway", self.settings).await_ready()
        (self.folder / "token").write_text("second\n")
        self.await_tokens("muster-gateway", 2)

    def test_each_mistake_is_named(self):
        (self.folder / "wrong").write_text(SECRET + "x")
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        url = OAUTH + "token.endpoint.url"
        for changes, reason in (
            (
                {OAUTH + "client.secret.file": "wrong"},
                r"refused the client id, secret or scope \(HTTP status 401, invalid_client",
            ),
            ({url: self.url + "s"}, "404.*check that this is its token endpoint"),
            ({url: f"https://127.0.0.1:{closed.getsockname()[1]}/token"}, "the token issuer .* connection refused"),
            ({url: self.url.replace("//", f"//me:{SECRET}@")}, "must not contain a user or a password"),
            ({url: self.url.replace("https", "http")}, "unencrypted; use https"),
            ({OAUTH + "ca.location": "other-ca.pem"}, "oauthbearer.ca.location: .* is not trusted"),
            ({OAUTH + "client.id": None}, "OAUTHBEARER needs"),
            ({OAUTH + "token.file": "secret"}, "token.file replaces the token issuer"),
            ({OAUTH + "extensions": "auth=x"}, "must be NAME=VALUE"),
            ({"upstream.sasl.username": "muster"}, "remove upstream.sasl.username"),
            ({"upstream.sasl.mechanism": "PLAIN"}, "set upstream.sasl.mechanism to OAUTHBEARER"),
        ):
            with self.subTest(reason):
                self.assert_refused(changes, reason)

    def test_a_command_logs_in_with_a_clients_properties(self):
        common = f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url={self.url}\n"
        for login in (
            f"sasl.jaas.config=M required clientId=muster clientSecret={SECRET} ssl.truststore.location=ca.pem extension_a=b;",
            f"sasl.oauthbearer.client.id=muster\nsasl.oauthbearer.client.secret={SECRET}+/%41\nhttps.ca.location=ca.pem\n"
            "sasl.oauthbearer.extensions=a=b\nsasl.oauthbearer.header.urlencode=true",
        ):
            (self.folder / "client").write_text(common + login)
            code, output = self.run_in_folder(
                MUSTER, "topic", "list", "--server", self.upstream, "--command-config", "client"
            )
            self.assertEqual(code, 0, output)
            self.assertEqual(self.logins.pop()[2], ["a=b"])


class Certificates(LoginTest):
    """`ca` signs clients and servers, `other-ca` is the issuing CA, and the service principal has bob's certificate."""

    ISSUER = {
        "upstream.ssl.issuer.certificate.location": "other-ca.pem",
        "upstream.ssl.issuer.key.location": "other-ca.key",
        "upstream.ssl.issuer.subjects": "CN=(alice|carol|J.rgen),O=apps",
    }
    RELAY = {"upstream.ssl.relay.certificate.location": "alice.pem", "upstream.ssl.relay.key.location": "alice.key"}

    def start_upstream(self, security, settings):
        self.trust("ca", "other-ca")
        listener = {"listener.security": security, "listener.certificate": "server-store.pem"}
        self.broker = self.serve(
            "broker", listener | settings | {"listener.client_ca": "trusted.pem", "authorizer.class.name": "standard"}
        )
        self.settings = listener | {
            "listener.client_ca": "ca.pem",
            "upstream.bootstrap.servers": self.broker.bootstrap,
            "upstream.security.protocol": security,
            "upstream.ssl.ca.location": "ca.pem",
            "upstream.ssl.certificate.location": "bob.pem",
            "upstream.ssl.key.location": "bob.key",
        }

    def start_certificate_upstream(self):
        self.start_upstream("SSL", {"super.users": "User:CN=bob;User:CN=Jürgen,O=apps;User:CN=admin,O=apps"})
        self.settings |= self.ISSUER

    def start_sasl_upstream(self):
        (self.folder / "users").write_text("".join(f"{name}={name}-secret\n" for name in ("muster", "admin", "carol")))
        (self.folder / "password").write_text("muster-secret")
        self.start_upstream("SASL_SSL", {"sasl.users.file": "users", "super.users": "User:muster;User:admin"})
        self.settings |= self.RELAY | {"upstream.sasl.username": "muster", "upstream.sasl.password.file": "password"}

    def trust(self, *names):
        (self.folder / "trusted.pem").write_text("".join((self.folder / f"{name}.pem").read_text() for name in names))

    def connect(self, host, name):
        tls = trusting(self.folder / "ca.pem")
        if name:
            self.run_in_folder(
                "openssl",
                "req",
                "-x509",
                "-key",
                "alice.key",
                "-CA",
                "ca.pem",
                "-CAkey",
                "ca.key",
                "-utf8",
                "-subj",
                f"/O=apps/CN={name}",
                "-out",
                "client.pem",
            )
            tls.load_cert_chain(self.folder / "client.pem", self.folder / "alice.key")
        client = Connection(host.bootstrap, tls)
        self.addCleanup(client.close)
        return client

    def error_of_creating(self, client):
        topic = {"Name": "t", "NumPartitions": 1, "ReplicationFactor": 1}
        return client.call("CreateTopics", {"Topics": [topic], "validateOnly": True}, 7)["Topics"][0]["ErrorCode"]

    def test_the_upstream_knows_a_client_by_the_subject_of_its_certificate(self):
        self.start_certificate_upstream()
        host = self.serve("gateway", self.settings | {"listener.client_auth": "requested"})
        host.await_ready()
        self.assertEqual(self.error_of_creating(self.connect(host, "Jürgen")), 0)
        self.assertEqual(self.error_of_creating(self.connect(host, "carol")), TOPIC_AUTHORIZATION_FAILED)
        for name in ("admin", "x,CN=alice", ""):
            with self.subTest(name), self.assertRaises(OSError):
                self.error_of_creating(self.connect(host, name))
        host.await_log("its subject 'CN=admin,O=apps' does not match upstream.ssl.issuer.subjects")

    def test_a_host_is_not_ready_once_the_upstream_refuses_the_issuing_ca(self):
        self.start_certificate_upstream()
        host = self.serve("gateway", self.settings)
        self.trust("ca")
        self.assertEqual(self.reload(self.broker)[0], 0)
        reason = "add 'other-ca.pem' to its listener's truststore"
        self.assert_refused({}, reason)
        self.assertIn(reason, self.reload(host)[1])
        self.await_not_ready(host, reason)

    def test_every_certificate_has_an_expiry_that_follows_its_renewal(self):
        def renew_issuer(days):
            self.run_in_folder(
                "openssl",
                "req",
                "-x509",
                "-key",
                "other-ca.key",
                "-subj",
                "/CN=Another test CA",
                "-days",
                days,
                "-out",
                "other-ca.pem",
            )

        def await_days(of_issuer):
            def days():
                found = re.findall(
                    r'_expiry_seconds{file="[^"]*?([^"/]+)",.*subject="CN=(.*)",use="(\w+)"} (\S+)',
                    host.http("GET", "/metrics").text,
                )
                return sorted((*labels, round((float(value) - time.time()) / 86400)) for *labels, value in found)

            wait_for(
                "the expiries",
                days,
                until=lambda got: (
                    got
                    == [
                        ("bob.pem", "bob", "presented", 30),
                        ("ca.pem", "Muster test CA", "trusted", 30),
                        ("chain.pem", "Muster test CA", "presented", 30),
                        ("other-ca.pem", "Another test CA", "presented", of_issuer),
                        ("trusted.pem", "Another test CA", "trusted", 30),
                        ("trusted.pem", "Muster test CA", "trusted", 30),
                    ]
                ),
            )

        self.start_certificate_upstream()
        renew_issuer("3")
        (self.folder / "chain.pem").write_text(
            (self.folder / "server-store.pem").read_text() + (self.folder / "ca.pem").read_text()
        )
        self.assertIn("'CN=Another test CA' in 'other-ca.pem' expires on", self.check({})[1])
        host = self.serve(
            "gateway", self.settings | {"listener.certificate": "chain.pem", "listener.client_ca": "trusted.pem"}
        )
        await_days(3)
        renew_issuer("90")
        self.assertEqual(self.reload(host)[0], 0)
        await_days(90)

    def test_an_unsafe_issuing_ca_is_refused(self):
        self.start_certificate_upstream()
        self.assertEqual(self.check({})[0], 0)
        for changes, reason in (
            (dict.fromkeys(self.ISSUER), "requires one; set .* or else upstream.ssl.issuer.certificate.location"),
            ({"upstream.ssl.issuer.subjects": None}, "set upstream.ssl.issuer.subjects to a regular expression"),
            ({"upstream.ssl.issuer.subjects": "CN=("}, "is no regular expression"),
            ({"upstream.ssl.issuer.key.location": "ca.key"}, "does not match"),
            (
                {
                    "upstream.ssl.issuer.certificate.location": "alice.pem",
                    "upstream.ssl.issuer.key.location": "alice.key",
                },
                "may not sign others",
            ),
            (
                {"upstream.ssl.certificate.location": None, "upstream.ssl.key.location": None},
                "needs a certificate for the service",
            ),
            ({"upstream.authorization": "acls"}, "set upstream.authorization to ask"),
            ({"listener.client_ca": None}, "asks for no client certificate"),
            (dict.fromkeys(self.ISSUER) | self.RELAY, "would take every client for the relay"),
        ):
            with self.subTest(reason):
                self.assert_refused(changes, reason)

    def test_with_the_relay_certificate_a_client_is_its_sasl_user(self):
        self.start_sasl_upstream()
        host = self.serve("gateway", self.settings)
        host.await_ready()
        self.assertEqual(self.error_of_creating(self.connect(host, "x").log_in_with_plain("admin")), 0)
        self.assertEqual(
            self.error_of_creating(self.connect(host, "x").log_in_with_plain("carol")), TOPIC_AUTHORIZATION_FAILED
        )

    def test_an_unsafe_relay_certificate_is_refused(self):
        self.start_sasl_upstream()
        self.assertEqual(self.check({})[0], 0)
        for changes, reason in (
            (dict.fromkeys(self.RELAY), "requires one; set upstream.ssl.relay.certificate.location"),
            ({"listener.client_auth": "requested"}, "admits clients without a certificate"),
            (dict(zip(self.RELAY, ("bob.pem", "bob.key"), strict=True)), "has the service principal's subject"),
            (self.ISSUER, "presents one certificate"),
        ):
            with self.subTest(reason):
                self.assert_refused(changes, reason)


if __name__ == "__main__":
    unittest.main()
