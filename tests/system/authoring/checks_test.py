"""`muster plugin check` on group protocols and brokers, and what a host says about a broker that lacks something."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import BUILD, MUSTER, Host, command_line

PROTOCOL = BUILD / "flawed_protocol/flawed_protocol.so"
BROKER = BUILD / "flawed_broker/flawed_broker.so"
WITH_BROKER = ["--plugin", BROKER, "--set", "bind.broker=flawed_broker"]
TWO_REQUESTS = [{"api": 1000, "body": []}] * 2


class Case(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_muster(self, words, flaw=""):
        return subprocess.run(
            words,
            cwd=self.work,
            env={**os.environ, "FLAW": flaw},
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    def check(self, plugin, flaw="", requests=None):
        """Returns the report, and "RESULT: REASON" or "passed" for each check of the first export."""
        words = [MUSTER, "plugin", "check", plugin, "--json"]
        if requests is not None:
            (self.work / "given.json").write_text(json.dumps(requests))
            words += ["--requests", "given.json"]
        done = self.run_muster(words, flaw)
        report = json.loads(done.stdout)
        self.assertEqual(done.returncode == 0, report["result"] == "passed", done)
        rows = report["exports"][0]["checks"] if report["exports"] else []
        return report, {row["name"]: ": ".join(filter(None, [row["result"], row["reason"]])) for row in rows}

    def expect(self, flaw, name, result, reason):
        with self.subTest(flaw):
            report, rows = self.check(PROTOCOL, flaw, TWO_REQUESTS)
            self.assertRegex(rows[name], f"^{result}: .*{reason}", rows)
            self.assertEqual(report["result"], result)

    def broker_that(self, *traits):
        self.setUp()
        for trait in traits:
            (self.work / trait).touch()

    def serve(self):
        return Host(self.work, arguments=WITH_BROKER).start()

    def check_config(self):
        return self.run_muster(command_line(["check", *WITH_BROKER], {}))


class Quick(Case):
    def test_a_sound_protocol_passes(self):
        self.assertEqual(
            self.check(PROTOCOL, "", TWO_REQUESTS)[1], dict.fromkeys(["requests", "replay", "listing"], "passed")
        )

    def test_a_replay_that_needs_overwritten_records_fails(self):
        self.expect("needs-history", "replay", "failed", "after request 2 .* digest differs")

    def test_a_private_api_without_requests_is_not_checked(self):
        report, rows = self.check(PROTOCOL)
        self.assertEqual(report["result"], "not_checked")
        self.assertIn("--requests", rows["requests"])
        self.assertEqual(report["exports"][0]["not_sent"], ["API 1000"])

    def test_mistakes_in_the_requests_are_named(self):
        for request, error in [
            ({"api": "Join", "body": {}}, "[0].api"),
            ({"api": 1000}, "body"),
            ({"api": 1000, "body": [{"int8": 128}]}, "[0].body[0].int8"),
            ({"api": 1000, "body": [5]}, "typed value"),
            ({"api": 1000, "body": [{}]}, "one type"),
            ({"api": "JoinGroup", "body": {"Group": "g"}}, "GroupId"),
        ]:
            self.assertIn(error, self.check(PROTOCOL, "", [request])[0]["error"])

    def test_what_keeps_every_group_from_working_is_named(self):
        for trait, lack in [
            ("no-creation", "CreateTopics version 7"),
            ("old-creation", "CreateTopics version 7"),
            ("no-metadata", "Metadata"),
        ]:
            self.broker_that(trait)
            named = f"no group can work: the broker 'flawed_broker' .*does not serve {lack}"
            checked = self.check_config()
            self.assertNotEqual(checked.returncode, 0)
            self.assertRegex(checked.stderr, named)
            with self.serve() as host:
                self.assertRegex(host.log(), named)
                ready = host.http("GET", "/readyz")
                self.assertEqual(ready.status, 503)
                self.assertRegex(ready.text, named)

    def test_a_broker_that_brings_the_topic_serves_groups_with_warnings(self):
        self.broker_that("no-creation", "has-topic")
        warning = "does not serve Fetch version 13, so share groups deliver no records"
        checked = self.check_config()
        self.assertEqual(checked.returncode, 0, checked)
        self.assertIn(warning, checked.stderr)
        with self.serve() as host:
            host.await_ready()
            self.assertIn(warning, host.log())
            self.assertNotIn("no group can work", host.log())
            joined = host.connect().call(
                "ConsumerGroupHeartbeat",
                {
                    "GroupId": "g",
                    "MemberId": "a",
                    "RebalanceTimeoutMs": 30000,
                    "SubscribedTopicNames": ["t"],
                    "TopicPartitions": [],
                },
            )
            self.assertEqual(joined["ErrorCode"], 0)

    def test_a_check_only_warns_of_a_topic_that_the_brokers_data_may_have(self):
        self.broker_that("old-creation")
        (self.work / "data/flawed_broker").mkdir(parents=True)
        checked = self.check_config()
        self.assertEqual(checked.returncode, 0, checked)
        self.assertRegex(checked.stderr, "warning: .*no group can work")


class Full(Case):
    def test_the_built_in_protocols_and_brokers_pass(self):
        manifests = [
            path
            for path in BUILD.glob("plugins/*/plugin.toml")
            if '"org.muster.' in (text := path.read_text())
            and ("muster.group-protocol/1" in text or "muster.broker/1" in text)
        ]
        self.assertGreaterEqual(len(manifests), 10)
        for manifest in manifests:
            with self.subTest(manifest.parent.name):
                report, rows = self.check(manifest.parent)
                self.assertEqual(report["result"], "passed", report)
                self.assertEqual(rows.get("replay", rows.get("coordinator")), "passed")
                self.assertFalse(report["exports"][0].get("missing"))

    def test_a_protocol_replaces_the_built_in_one_of_its_api(self):
        self.assertEqual(set(self.check(PROTOCOL, "replaces-consumer")[1].values()), {"passed"})

    def test_a_broken_protocol_fails(self):
        for flaw, name, reason in [
            ("crashes", "requests", "SIGABRT during request 1"),
            ("hangs", "requests", "hung .* during request 1"),
            ("silent", "requests", "neither responded"),
            ("route-fails", "requests", "closed the connection"),
            ("refuse-fails", "requests", "refuse failed"),
            ("replay-fails", "requests", "shard was closed"),
            ("never-disowns", "requests", "still listed"),
            ("load-fails", "replay", "could not replay"),
            ("decide-writes", "replay", "digest differs"),
            ("only-notes", "replay", "digest differs"),
            ("keeps-a-static", "replay", "digest differs"),
            ("ignores-tombstones", "replay", "deletion .* digest differs"),
            ("owns-at-first", "replay", "'g' is gone"),
            ("no-facet", "listing", "no facet"),
            ("lists-nothing", "listing", "describe_listed"),
            ("listing-fails", "listing", "describe_listed"),
        ]:
            self.expect(flaw, name, "failed", reason)

    def test_what_could_not_be_exercised_does_not_pass(self):
        self.expect("stores-nothing", "replay", "not_checked", "store a record")
        self.expect("no-digest", "replay", "not_checked", "no digest")
        self.expect("empty-digest", "replay", "not_checked", "does not change")
        self.expect("never-owns", "listing", "not_checked", "directory.own")

    def test_a_broker_is_tried(self):
        report, _ = self.check(BROKER)
        self.assertEqual(report["result"], "passed", report)
        self.assertIn("ListOffsets version 6", str(report["exports"][0]["missing"]))
        for trait, name, reason in [
            ("no-creation", "start", "CreateTopics version 7"),
            ("garbles", "metadata", "no valid response"),
            ("never-reports", "coordinator", "through watch"),
            ("relays", "start", "through watch"),
        ]:
            self.broker_that(trait)
            self.assertRegex(self.check(BROKER)[1][name], f"^failed: .*{reason}")

    def test_a_failed_creation_is_named_and_repeated_without_a_client(self):
        for trait, result in [("refuses", "got POLICY_VIOLATION"), ("never-reports", "succeeded")]:
            self.broker_that(trait)
            with self.serve() as host:
                host.await_ready()
                host.connect().call("FindCoordinator", {"Key": "g"}, 1)
                host.await_log(f"CreateTopics request {result}")
                self.assertIn(result, host.http("GET", "/readyz").text)
                (self.work / trait).unlink()
                host.await_ready()


if __name__ == "__main__":
    unittest.main()
