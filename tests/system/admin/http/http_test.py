"""The routes about the host, the console's files and the rules for browsers, against a real host."""

import json
import socket
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from http.client import HTTPConnection

from support.host import BUILD, CHECKOUT
from support.wait import wait_for
from system.admin.admin_host import Host

BROWSER = {"Accept-Language": "en"}
TYPES = {
    ".css": "text/css",
    ".html": "text/html",
    ".js": "text/javascript",
    ".mjs": "text/javascript",
    ".svg": "image/svg+xml",
}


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
        self.assertEqual(self.host.get("/api/v1/openapi.yaml"), (CHECKOUT / "host/admin/api/openapi.yaml").read_text())
        files = [file for file in (CHECKOUT / "host/admin/console").rglob("*") if file.suffix in TYPES]
        self.assertEqual({file.suffix for file in files}, set(TYPES))
        for file in files:
            path = f"/{file.relative_to(CHECKOUT / 'host/admin')}".removesuffix("index.html")
            response = self.host.request("GET", path)
            self.assertEqual(
                (response.headers.get_content_type(), response.body), (TYPES[file.suffix], file.read_bytes())
            )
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

    def test_only_probes_and_metrics_accept_any_query(self) -> None:
        # The fixture would reject a parameter that the OpenAPI file lacks.
        for path, status in ("/healthz", 200), ("/readyz", 200), ("/metrics", 200), ("/api/v1/plugins", 400):
            with closing(HTTPConnection(self.host.admin)) as connection:
                connection.request("GET", f"{path}?any=%&any")
                self.assertEqual(connection.getresponse().status, status)


class WithToken(unittest.TestCase):
    def test_only_the_consoles_files_need_no_token(self) -> None:
        with Host(token="0123456789abcdef") as host:
            paths = ("/", "/console/", "/api/v1/status", "/api/v1/openapi.yaml")
            statuses = [
                host.request("GET", path, {"Host": "any.example", **BROWSER}, authorized=False).status for path in paths
            ]
            self.assertEqual(statuses, [302, 200, 401, 401])
            self.assertTrue(host.get("/api/v1/status")["accepts_changes"])


class Health(unittest.TestCase):
    def test_a_failed_assignor_run_shows_in_its_plugin(self) -> None:
        library = BUILD / "bad_plugins/assign_fails/assign_fails.so"
        with Host({"group.consumer.assignors": "assign_fails,uniform"}, arguments=["--plugin", str(library)]) as host:
            host.create_topic("t", 1)
            host.consumer("g", ["t"])
            [plugin] = wait_for("a fault", lambda: [each for each in host.get("/api/v1/plugins") if each["faults"]])
            self.assertEqual(plugin["name"], "assign_fails")
            self.assertGreaterEqual(plugin["last_fault"]["at_ms"], host.get("/api/v1/status")["started_ms"])


class Gateway(unittest.TestCase):
    def test_groups_probes_and_the_shutdown_work_while_the_upstream_is_silent(self) -> None:
        with Host() as upstream, ThreadPoolExecutor() as threads, ExitStack() as stack:
            upstream.create_topic("t", 1)
            gateway = stack.enter_context(
                Host({"offsets.topic.num.partitions": 2}, arguments=["--upstream", upstream.bootstrap])
            )
            self.assertEqual(gateway.get("/api/v1/status")["mode"], "gateway")
            gateway.commit("g", "t", {0: 0})
            member = gateway.consumer("g", ["t"])
            wait_for("an assignment", lambda: member.owned)
            member.close()
            with upstream.paused():
                # This request waits for the upstream, which has the end of the log.
                threads.submit(gateway.request, "GET", "/api/v1/groups/g/offsets")
                self.assertEqual(gateway.get("/api/v1/groups/g")["state"], "Empty")
                self.assertEqual(len(gateway.get("/api/v1/hosts")["hosts"]), 1)
                gateway.get("/healthz")
                stack.close()


if __name__ == "__main__":
    unittest.main()
