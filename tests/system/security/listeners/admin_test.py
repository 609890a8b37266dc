"""The admin listener's token and TLS."""

import ssl
import unittest

from fixture import HostTest

TOKEN = "0123456789abcdef-first"
ROUTES = ("/metrics", "/api/v1/plugins", "/api/v1/groups/g", "/other", "/healthz/../metrics")


def bearer(token: str) -> str:
    return f"Authorization: Bearer {token}\r\n"


class Admin(HostTest):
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

    def test_without_a_token_only_reading_works_and_logins_cause_a_warning(self) -> None:
        self.serve("direct", "listener.security=SASL_PLAINTEXT")
        self.assertEqual(self.status("GET /api/v1/plugins"), 200)
        for method in ("POST", "PUT", "PATCH", "DELETE"):
            self.assertEqual(self.status(f"{method} /api/v1/plugins", bearer("")), 405)
        self.assertIn("set admin.token_file", self.host.log())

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
