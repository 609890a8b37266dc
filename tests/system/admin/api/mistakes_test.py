"""Routes and commands refuse what they would not read as it was meant, and then change nothing."""

import http.client
import re
import subprocess
import tempfile
import unittest
from contextlib import closing

from support.host import MUSTER
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_contract import SPEC, resolved
from system.admin.admin_host import Host, group_path

TOKEN = "test-token-" * 3
TIMEOUT = "consumer.session.timeout.ms"
ROUTES = [
    (method.upper(), path.replace("{key}", "billing"), [resolved(one) for one in item[method].get("parameters", [])])
    for path, item in SPEC["paths"].items()
    if path.startswith("/api/")
    for method in ("get", "post")
    if method in item
]


class Mistakes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.work = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.host = cls.enterClassContext(Host({"offsets.topic.num.partitions": 2}, token=TOKEN))
        cls.host.create_topic("orders", 2)
        members = [cls.host.consumer("billing", ["orders"], config={"client.id": name}) for name in ("east", "west")]
        wait_for("the group", lambda: all(len(member.owned) == 1 for member in members))
        cls.host.set_group_config("billing", TIMEOUT, "50000")
        cls.host.post(group_path("billing", "drain"), member="east")

    def tearDown(self):
        actions = self.host.get(group_path("billing", "history"))["actions"]
        self.assertEqual([action["action"] for action in actions], ["drain", "config"])

    def send(self, method, target, body=None):
        """A body that is a list is sent in chunks."""
        with closing(http.client.HTTPConnection(self.host.admin, timeout=TIMEOUT_S)) as connection:
            connection.request(method, target, body, {"Authorization": f"Bearer {TOKEN}"})
            response = connection.getresponse()
            return response.status, response.read().decode()

    def assert_refused(self, method, target, why, body=None, status=400):
        with self.subTest(target):
            response = self.send(method, target, body)
            self.assertIn(why, response[1])
            self.assertEqual(response[0], status)

    def muster(self, *words):
        return subprocess.run(
            [MUSTER, *words], capture_output=True, text=True, timeout=TIMEOUT_S, check=False, cwd=self.work
        )

    def test_no_route_takes_a_body(self):
        for method, path, _ in ROUTES:
            for body in (b"dry_run=true", [b'{"dry_run": true}']):
                self.assert_refused(method, path, "cannot have a body", body)
        for empty in (b"", []):
            self.assertEqual(self.send("POST", group_path("billing", "pause?dry_run=true"), empty)[0], 200)

    def test_no_route_takes_an_unknown_or_empty_parameter(self):
        for method, path, parameters in ROUTES:
            self.assert_refused(method, f"{path}?dryrun=true", "unknown query parameter 'dryrun'")
            for name in {parameter["name"] for parameter in parameters} - {"search", "value"}:
                for rest in ("", "=", "=+"):
                    self.assert_refused(method, f"{path}?{name}{rest}", f"query parameter '{name}'")

    def test_every_route_of_a_group_suggests_the_nearest(self):
        for method, path, _ in ROUTES:
            if "billing" in path:
                self.assert_refused(method, path.replace("billing", "biling"), "did you mean 'billing'?", status=404)

    def test_parameters_that_would_be_ignored_or_select_nothing(self):
        for target, why in {
            "pause?dry-run=true": "did you mean 'dry_run'?",
            "pause?dry_run=1": "must be one of false, true",
            "pause?topic=orders:0&topic=orders:1": "more than once",
            "drain?cancel=true&for=1m": "'for' cannot be combined with 'cancel'",
            "drain?cancel=true&force=true": "'force' cannot be combined with 'cancel'",
            "reset-offsets?to_latest=true&live=false&revoke_timeout_s=5": "requires 'live'",
            f"set-config?name={TIMEOUT}": "'value' or 'delete'",
            f"set-config?name={TIMEOUT}&value=55000&delete=true": "cannot be combined with 'delete'",
            f"set-config?name={TIMEOUT[:-1]}&delete=true": f"did you mean '{TIMEOUT}'?",
            f"set-config?name={TIMEOUT[:-1]}&value=55000": f"did you mean '{TIMEOUT}'?",
            "rebalance?assignor=rnage": "did you mean 'range'?",
        }.items():
            self.assert_refused("POST", group_path("billing", target), why)
        for target, meant in {
            "groups?type=consumr": "consumer",
            "groups?state=Stabel": "Stable",
            "groups?assignor=failng": "failing",
            "assignors?type=stream": "streams",
        }.items():
            self.assert_refused("GET", f"/api/v1/{target}", f"did you mean '{meant}'?")
        self.assert_refused("GET", "/api/v1/groups?type=queue", "unknown group type 'queue'")
        self.host.post(group_path("billing", "drain"), cancel="true", force="false", dry_run="true")

    def test_no_flag_of_any_command_takes_an_empty_value(self):
        commands, tried = [[]], 0
        for command in commands:
            flags, _, below = self.muster(*command, "--help").stdout.partition("Subcommands:")
            commands.extend([*command, name] for name in re.findall(r"^  (\S+)", below, re.MULTILINE))
            for flag in re.findall(r"^  (--[a-z-]+)", flags, re.MULTILINE):
                # If the flag were accepted, --help would keep the command from running.
                result = self.muster(*command, "--help", f"{flag}=")
                self.assertEqual((result.returncode, result.stderr.split()[:1]), (2, [flag]), command)
                tried += 1
        self.assertGreater(tried, 200)

    def test_commands(self):
        for line, why in {
            "group drain billing --cancel --member ''": "--member has an empty value",
            "group drain --all-groups --for 1m --member --dry-run": "--member has no value",
            "group drain billing --member west --for ''": "--for has an empty value",
            "group drain billing --cancel --wait": "excludes",
            "group pause billing --topic ''": "--topic has an empty value",
            "group pause billing --topic orders:": "orders:",
            "group pause billing --dry-run=maybe": "no value other than true or false",
            "group pause billing --dry-run --dry-run=false": "both true and false",
            "group pause billing orders": "orders",
            "group pause ''": "group",
            "group remove-member billing ''": "MEMBER is empty",
            "group rebalance billing --assignor ''": "--assignor has an empty value",
            "group rebalance billing --assignor rnage": "did you mean 'range'?",
            "group rebalance --all --dry-run --assignor rnage": "did you mean 'range'?",
            "group rebalance --all --assignor range --dry-run=false": "--all requires --dry-run",
            "group reset-offsets billing --to-latest --live --execute=": "no value other than true or false",
            "group reset-offsets billing --to-latest --live --dry-run=false": "cannot be turned off",
            "group reset-offsets billing --to-latest --live --topic order": "did you mean 'orders'?",
            "group reset-offsets billing --to-latest --live --topic orders --create share": "consumer",
            "group list --type ,": "empty item",
            "group config biling": "did you mean 'billing'?",
            f"group config nobody --delete {TIMEOUT}": "there is no group 'nobody'",
            f"group config billing --set {TIMEOUT}=55000 --delete consumer.assignor.nam": "did you mean",
            f"group config billing --set {TIMEOUT}=55000 --delete {TIMEOUT}": "uplicate",
            "topic create ten --partitions 010": "without leading zeros",
            "topic create twice --config retention.ms=1 --config retention.ms=2": "retention.ms",
            "topic delete ''": "NAME is empty",
        }.items():
            with self.subTest(line):
                result = self.host.command(*(word.strip("'") for word in line.split()))
                self.assertIn(why, result.stderr)
                self.assertIn(result.returncode, (1, 2))
        self.assertIn("dry run", self.host.command("group", "pause", "billing", "--dry-run=True", "--json=no").stdout)

    def test_commands_without_a_host(self):
        for words, why in [
            (["config", "show", ""], "CONFIG is empty"),
            (["plugin", "list", "--folder", "nowhere"], "nowhere"),
            (["plugin", "describe", "a.jar", "--class", "A", "--class", "B"], "--class is given twice"),
        ]:
            with self.subTest(words):
                result = self.muster(*words)
                self.assertIn(why, result.stderr)
                self.assertNotEqual(result.returncode, 0)


if __name__ == "__main__":
    unittest.main()
