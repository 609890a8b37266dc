"""The routes about the host, the console's files and the rules for browsers, against a real host."""

import json
import socket
import unittest
from contextlib import closing
from http.client import HTTPConnection

from admin_contract import CHECKOUT
from admin_host import Host

BROWSER = {"Accept-Language": "en"}
TYPES = {".css": "text/css", ".html": "text/html", ".js": "text/javascript", ".svg": "image/svg+xml"}


class WithoutToken(unittest.TestCase):
    host: Host

    @classmethod
    def setUpClass(cls) -> None:
        cls.host = cls.enterClassContext(Host({"admin.allowed_hosts": "console.example,*.ops.example"}))

    def test_the_status_and_the_log_describe_the_host(self) -> None:
        status = self.host.get("/api/v1/status")
        self.assertEqual((status["mode"], status["problem"], status["accepts_changes"]), ("embedded", None, False))
        self.assertLessEqual(status["started_ms"], status["now_ms"])
        self.assertIn(f"{self.host.url}/console/", self.host.log())

    def test_the_hosts_are_those_of_cluster_status(self) -> None:
        printed = self.host.command("cluster", "status", "--json").stdout
        self.assertEqual(self.host.get("/api/v1/hosts"), json.loads(printed))

    def test_plugins_and_assignors_are_listed(self) -> None:
        plugins = self.host.get("/api/v1/plugins")
        self.assertEqual({(each["faults"], each["problem"]) for each in plugins}, {(0, None)})
        names = {(each["type"], each["name"]) for each in self.host.get("/api/v1/assignors")}
        self.assertLessEqual({("consumer", "range"), ("share", "simple"), ("streams", "sticky")}, names)
        self.assertEqual({each["type"] for each in self.host.get("/api/v1/assignors", type="share")}, {"share"})
        response = self.host.request("GET", "/api/v1/assignors?typ=share")
        self.assertEqual(response.status, 400)
        self.assertIn("'typ'", response.text)

    def test_the_embedded_files_are_those_of_the_checkout(self) -> None:
        self.assertEqual(self.host.get("/api/v1/openapi.yaml"), (CHECKOUT / "host/api/openapi.yaml").read_text())
        files = [file for file in (CHECKOUT / "host/console").rglob("*") if file.suffix in TYPES]
        self.assertEqual({file.suffix for file in files}, set(TYPES))
        for file in files:
            path = f"/{file.relative_to(CHECKOUT / 'host')}".removesuffix("index.html")
            response = self.host.request("GET", path)
            self.assertEqual((response.headers.get_content_type(), response.body),
                             (TYPES[file.suffix], file.read_bytes()))
            self.assertEqual(self.host.request("GET", path, {"If-None-Match": response.headers["ETag"]}).status, 304)
        for path in ("/", "/console"):
            self.assertEqual(self.host.request("GET", path).headers["Location"], "console/")
        self.assertEqual(self.host.request("GET", "/console/../api/openapi.yaml").status, 404)

    def test_a_browser_needs_a_known_name_and_a_script_does_not(self) -> None:
        for name in ("localhost:8080", "console.example", "a.ops.example:443", socket.gethostname()):
            self.host.request("GET", "/api/v1/status", {"Host": name, **BROWSER}).value()
        response = self.host.request("GET", "/api/v1/status", {"Host": "other.example", **BROWSER})
        self.assertEqual(response.status, 403)
        self.assertIn("admin.allowed_hosts", response.text)
        self.host.request("GET", "/metrics", {"Host": "other.example"}).value()

    def test_a_url_is_not_a_host_name(self) -> None:
        with self.assertRaisesRegex(AssertionError, "admin.allowed_hosts.*without a scheme or port"):
            Host({"admin.allowed_hosts": "http://console.example"})

    def test_released_routes_accept_any_query(self) -> None:
        # The fixture would reject a parameter that the OpenAPI file lacks.
        for path in ("/healthz", "/readyz", "/metrics", "/api/v1/plugins"):
            with closing(HTTPConnection(self.host.admin)) as connection:
                connection.request("GET", f"{path}?any=%&any")
                self.assertEqual(connection.getresponse().status, 200)


class WithToken(unittest.TestCase):
    def test_only_the_consoles_files_need_no_token(self) -> None:
        with Host(token="0123456789abcdef") as host:
            paths = ("/", "/console/", "/api/v1/status", "/api/v1/openapi.yaml")
            statuses = [host.request("GET", path, {"Host": "any.example", **BROWSER}, authorized=False).status
                        for path in paths]
            self.assertEqual(statuses, [302, 200, 401, 401])
            self.assertTrue(host.get("/api/v1/status")["accepts_changes"])


if __name__ == "__main__":
    unittest.main()
