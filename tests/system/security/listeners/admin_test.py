"""The admin listener's tokens and TLS, and the modes of the files that hold a host's state."""

import os
import ssl
import stat
import unittest
from pathlib import Path

from fixture import HostTest
from support.host import command_line
from support.record_batch import batch
from support.wait import wait_for

TOKEN = "0123456789abcdef-first"
ROUTES = ("/metrics", "/api/v1/plugins", "/api/v1/groups/g", "/other", "/healthz/../metrics")
SASL = "listener.security=SASL_PLAINTEXT"


def bearer(token: str) -> str:
    return f"Authorization: Bearer {token}\r\n"


def mode_of(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


class Admin(HostTest):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(os.umask, os.umask(0))
        self.own_token = self.folder / "data/admin-read.token"

    def status(self, line: str, header: str = "", tls: ssl.SSLContext | None = None) -> int:
        return int(self.http(line, header, tls).split()[1])

    def test_only_the_health_checks_need_no_token(self) -> None:
        (self.folder / "token").write_text(TOKEN + "\n")
        self.serve("direct", "admin.token_file=token")
        for header in ("", bearer(""), bearer(TOKEN[:-1]), bearer(TOKEN + "x"), f"Authorization: {TOKEN}\r\n"):
            self.assertEqual({self.status(f"GET {route}", header) for route in ROUTES}, {401})
        self.assertEqual([self.status("GET /healthz"), self.status("HEAD /readyz")], [200, 200])
        self.assertEqual(self.status("POST /healthz"), 401)
        self.assertIn("WWW-Authenticate: Bearer", self.http("GET /metrics"))
        self.assertEqual(self.status("GET /metrics", f"authorization: bearer {TOKEN}\r\n"), 200)
        self.assertNotIn(TOKEN, self.host.log())

    def test_without_a_token_or_logins_anyone_can_read_and_nobody_can_change(self) -> None:
        self.serve("embedded", "authorizer.class.name=none")
        self.assertEqual(self.status("GET /api/v1/plugins"), 200)
        for method in ("POST", "PUT", "PATCH", "DELETE"):
            self.assertEqual(self.status(f"{method} /api/v1/plugins", bearer("")), 405)
        self.assertFalse(self.own_token.exists())

    def test_with_logins_or_acls_the_host_requires_a_token_of_its_own_that_only_reads(self) -> None:
        self.make_certificates()
        tls = ("listener.security=SSL", "listener.certificate=server-store.pem", "listener.client_ca=ca.pem")
        tokens = []
        for broker, *sets in (
            ("direct", SASL),
            ("direct", *tls),
            ("direct", *tls, "listener.client_auth=requested"),
            ("embedded", "authorizer.class.name=standard"),
        ):
            with self.subTest(sets):
                self.serve(broker, *sets)
                token = self.own_token.read_text().strip()
                for header in ("", bearer(""), bearer(token[:-1])):
                    self.assertEqual({self.status(f"GET {route}", header) for route in ROUTES}, {401})
                self.assertEqual([self.status("GET /healthz"), self.status("GET /console/")], [200, 200])
                self.assertEqual(self.status("GET /metrics", bearer(token)), 200)
                self.assertIn('"accepts_changes": false', self.http("GET /api/v1/status", bearer(token)))
                self.assertEqual(self.status("POST /api/v1/groups/g/pause", bearer(token)), 403)
                self.assertEqual(mode_of(self.own_token), 0o600)
                self.assertIn(f"file={self.own_token}", self.host.log())
                self.assertNotIn(token, self.host.log())
                self.host.stop()
                self.own_token.unlink()
                tokens.append(token)
        self.assertEqual(len(set(tokens)), 4)

    def test_the_hosts_own_token_lasts_until_it_is_overwritten_or_one_is_configured(self) -> None:
        self.assertEqual(self.check("direct", SASL)[0], 0)
        self.assertFalse(self.own_token.exists())
        self.serve("direct", SASL)
        first = self.own_token.read_text().strip()
        self.host.stop()
        self.own_token.chmod(0o644)
        self.host.start()
        self.assertEqual((self.status("GET /metrics", bearer(first)), mode_of(self.own_token)), (200, 0o600))
        self.own_token.write_text(TOKEN)
        wait_for("the new token", lambda: self.status("GET /metrics", bearer(TOKEN)) == 200, pause=0.2)
        self.assertEqual(self.status("GET /metrics", bearer(first)), 401)
        self.host.stop()
        (self.folder / "token").write_text(TOKEN[::-1])
        self.serve("direct", SASL, "admin.token_file=token")
        self.assertEqual([self.status("GET /metrics", bearer(t)) for t in (TOKEN, TOKEN[::-1])], [401, 200])

    def test_a_host_without_a_usable_token_of_its_own_serves_only_health_checks(self) -> None:
        self.own_token.parent.mkdir()
        self.own_token.write_text("")
        self.assertIn("serves only health checks", self.check("direct", SASL)[1])
        self.own_token.write_text("short")
        self.serve("direct", SASL)
        self.assertEqual({self.status("GET /metrics", header) for header in ("", bearer(""), bearer("short"))}, {401})
        self.assertEqual(self.status("GET /healthz"), 200)
        self.assertIn("serves only health checks", self.host.log())

    def test_only_a_request_with_the_token_learns_why_a_host_is_not_ready(self) -> None:
        upstream = ("upstream.bootstrap.servers=127.0.0.1:1", "upstream.security.protocol=SASL_PLAINTEXT")
        (self.folder / "password").write_text("secret")
        self.serve("embedded", SASL, *upstream, "upstream.sasl.username=u", "upstream.sasl.password.file=password")
        wait_for("the reason", lambda: "127.0.0.1:1" in self.host.http("GET", "/readyz").text)
        for header in ("", bearer(TOKEN)):
            self.assertEqual(self.status("GET /readyz", header), 503)
            self.assertTrue(self.http("GET /readyz", header).endswith("\nfailing; send the admin token to see why\n"))

    def test_new_directories_and_backups_are_closed_to_other_users(self) -> None:
        self.serve("embedded", "log.dir=records/log")
        self.host.succeed("topic", "create", "t")
        partition = {"Index": 0, "Records": batch()}
        request = {"Acks": -1, "TimeoutMs": 10_000, "TopicData": [{"Name": "t", "PartitionData": [partition]}]}
        self.host.connect().call("Produce", request, 9)
        self.host.stop()
        self.assertEqual({mode_of(path) for path in (self.folder / "records/log/segments").rglob("*.log")}, {0o640})
        (self.folder / "existing").mkdir(0o755)
        for verb, folder in (("export", "data"), ("import", "restored"), ("import", "existing")):
            code, output = self.run_muster(command_line(["state", verb, "backup"], {"host.data_dir": folder}))
            self.assertEqual(code, 0, output)
        modes = dict.fromkeys(("data", "records", "records/log", "restored", "existing/rocksdb"), 0o700)
        modes |= {"backup": 0o600, "existing": 0o755}
        self.assertEqual({name: mode_of(self.folder / name) for name in modes}, modes)

    def test_a_reload_replaces_the_token_unless_it_is_invalid(self) -> None:
        file = self.folder / "token"
        file.write_text(TOKEN)
        self.serve("direct", "admin.token_file=token")
        for invalid in ("", "too-short", "has a space in the token"):
            file.write_text(invalid)
            code, output = self.reload()
            self.assertNotEqual(code, 0)
            self.assertIn("admin token file 'token' must hold one line", output)
            self.assertEqual(self.status("GET /metrics", bearer(TOKEN)), 200)
        file.write_text(TOKEN[::-1])
        self.assertIn("replaced the admin token", self.reload()[1])
        self.assertEqual([self.status("GET /metrics", bearer(t)) for t in (TOKEN, TOKEN[::-1])], [401, 200])

    def test_it_serves_https_and_tells_a_plain_client_so(self) -> None:
        self.make_certificates()
        self.serve("direct", "admin.certificate=server-store.pem")
        self.assertIn("muster_tls_certificate_expiry_seconds", self.http("GET /metrics", tls=self.tls()))
        self.assertTrue(self.http("GET /metrics").endswith("this port uses TLS; use https://\n"))


if __name__ == "__main__":
    unittest.main()
