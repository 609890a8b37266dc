"""A deployment and the mistakes of its operator. The upstream is that of store_test.py."""

import json
import shutil
import subprocess
import time
import unittest

from store_test import SHARDS, StoreTest
from support.host import BUILD, CHECKOUT, MUSTER
from support.kafka_codes import COORDINATOR_LOAD_IN_PROGRESS, GROUP_ID_NOT_FOUND, TOPIC, UNKNOWN_MEMBER_ID
from support.wait import TIMEOUT_S, wait_for

GROUPS = ["c", "a", "b"]  # by shard


class OperatorTest(StoreTest):
    def join(self, name, *arguments, **settings):
        options = self.options | {key.replace("__", "."): value for key, value in settings.items()}
        return self.serve(name, *arguments, "--upstream", self.upstream, settings=options)

    def start_with_state(self, name="host"):
        client = self.connect(self.start(name).port)
        for group in GROUPS:
            self.store_timeout(client, "46000", group)
        client.close()
        return self.host

    def timeouts(self, groups=GROUPS):
        client = self.connect(self.host.port)
        return [self.stored_timeout(client, group) for group in groups]

    def assert_state_survives_a_restart(self):
        self.host.stop()
        self.start("successor")
        self.assertEqual(self.timeouts(), ["46000"] * SHARDS)

    def delete_records(self, shards):
        for partition in self.metadata([self.topic])["Topics"][0]["Partitions"]:
            if partition["PartitionIndex"] not in shards:
                continue
            wanted = {"Name": self.topic, "Partitions": [{"PartitionIndex": partition["PartitionIndex"], "Offset": -1}]}
            leader = self.connect(self.brokers[partition["LeaderId"]])
            deleted = leader.call("DeleteRecords", {"Topics": [wanted], "TimeoutMs": 10_000}, 2)
            self.assertEqual(deleted["Topics"][0]["Partitions"][0]["ErrorCode"], 0)

    def command(self, *words):
        return subprocess.run(
            [MUSTER, *map(str, words)], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TIMEOUT_S
        )

    def assert_result(self, result, status, text):
        self.assertEqual(result.returncode, status, result.stdout)
        self.assertIn(text, result.stdout)


class Harm(OperatorTest):
    def test_deleted_records_are_written_again(self):
        host = self.start_with_state()
        self.delete_records(range(SHARDS))
        wait_for("the repairs", lambda: self.metric("repairs_total") == SHARDS)
        self.assertIn("again from this host's memory: retention or a user has deleted", host.log())
        self.assertEqual(self.metric("take_seconds_count"), SHARDS)
        self.assert_state_survives_a_restart()

    def test_a_topic_that_is_created_again_is_filled_again(self):
        host = self.start_with_state()
        self.delete_topic()
        self.create_topic({})
        wait_for("the repairs", lambda: self.metric("repairs_total") == SHARDS)
        self.assertIn("was deleted and created again", host.log())
        self.assert_state_survives_a_restart()

    def test_added_partitions_are_ignored_but_fewer_shards_are_refused(self):
        self.start_with_state()
        grown = {"Name": self.topic, "Count": SHARDS + 2, "Assignments": None}
        self.assertEqual(
            self.admin.call("CreatePartitions", {"Topics": [grown], "TimeoutMs": 10_000}, 3)["Results"][0]["ErrorCode"],
            0,
        )
        self.await_on_all_brokers(
            lambda client: len(self.metadata([self.topic], client)["Topics"][0]["Partitions"]) > SHARDS
        )
        self.assert_state_survives_a_restart()
        self.assertIn("set offsets.topic.num.partitions", self.refusal({"offsets.topic.num.partitions": SHARDS - 1}))


class Deletion(OperatorTest):
    """These wait for the hosts to believe that the topic is gone."""

    def test_a_deleted_topic_is_created_again_even_after_a_wrong_replacement(self):
        host = self.start_with_state()
        self.delete_topic()
        self.create_topic({}, partitions=1)
        host.await_log(f"cannot use the topic {self.topic} again: the topic {self.topic} has 1 partitions")
        wait_for("the report of the risk", lambda: self.metric("shards_at_risk") == SHARDS)
        self.delete_topic()
        wait_for("the repairs", lambda: self.metric("repairs_total") == SHARDS)
        self.delete_topic()
        wait_for("the next repairs", lambda: self.metric("repairs_total") == 2 * SHARDS)
        self.assert_state_survives_a_restart()

    def test_writes_that_the_broker_has_compressed_are_written_again(self):
        host = self.start_with_state()
        self.assertEqual(self.alter(self.admin, TOPIC, self.topic, {"compression.type": "gzip"}), 0)
        host.await_log("with compression.type=gzip")
        self.store_timeout(self.connect(host.port), "47000", "hidden")
        self.assertEqual(self.alter(self.admin, TOPIC, self.topic, {"compression.type": "producer"}), 0)
        wait_for("the repairs", lambda: self.metric("repairs_total") >= SHARDS)
        self.assert_state_survives_a_restart()
        self.assertEqual(self.timeouts(["hidden"]), ["47000"])


class Damage(OperatorTest):
    def setUp(self):
        super().setUp()
        self.backup = self.folder / "groups.state"
        self.start_with_state().stop()
        self.assert_result(self.run_muster("state", "export", self.backup), 0, "in 3 shards")
        self.delete_records([0, 1])

    def errors_for_a_newer_group(self):
        group = (
            f"newer-{self.options['cluster.name']}"  # A second deployment would wait for the placeholder of the first.
        )
        client, member = self.connect(self.host.port), {"GroupId": group, "MemberId": "m", "MemberEpoch": 3}
        commit = member | {"GenerationIdOrMemberEpoch": 3, "Topics": [{"Name": self.topic, "Partitions": [{}]}]}

        def errors():
            committed = client.call("OffsetCommit", commit, 9)["Topics"][0]["Partitions"][0]
            return {
                committed["ErrorCode"],
                *(
                    client.call(f"{kind}GroupHeartbeat", member, version)["ErrorCode"]
                    for kind, version in (("Consumer", 1), ("Share", 1), ("Streams", 0))
                ),
            }

        return wait_for("the upstream's group", errors, until=lambda codes: COORDINATOR_LOAD_IN_PROGRESS not in codes)

    def test_the_other_shards_serve_and_export_and_commands_mend_the_damaged_ones(self):
        host = self.start()
        self.assertEqual(self.timeouts(GROUPS[2:]), ["46000"])
        self.assertEqual(host.metric("muster_shards_damaged"), 2)
        self.assertIn("muster state import FILE --shard 1", host.log())
        self.assertIn("1 active, 2 damaged", self.command("cluster", "status", "--data-dir", host.data_dir).stdout)

        self.assert_result(self.run_muster("check"), 0, "warning: cannot read partition 1")
        complete, partial = self.backup.read_bytes(), self.folder / "partial.state"
        self.assert_result(self.run_muster("state", "export", self.backup), 1, "groups.state.incomplete")
        self.assertEqual(self.backup.read_bytes(), complete)
        self.assert_result(
            self.run_muster("state", "export", partial), 0, "incomplete: the store 'kafka' cannot read shard groups/1"
        )
        self.assert_result(self.run_muster("state", "import", partial, "--shard", 1), 1, "lacks shard groups/1")
        self.assert_result(self.run_muster("state", "discard", "--shard", 2), 1, "it is not damaged")
        self.assert_result(self.run_muster("state", "discard", "--shard", 3), 1, "there is no shard 3")

        self.assert_result(self.run_muster("state", "import", self.backup, "--shard", 0), 0, "restored shard 0")
        self.assert_result(self.run_muster("state", "discard", "--shard", 1), 0, "gave up the groups of shard 1")
        wait_for("all shards", lambda: host.metric("muster_shards_active") == SHARDS)
        self.assertEqual(self.timeouts(), ["46000", "45000", "46000"])
        self.assertEqual(host.metric("muster_shards_damaged"), 0)

    def test_an_import_replaces_damaged_shards_and_members_of_newer_groups_rejoin(self):
        partial = self.folder / "partial.state"
        self.assert_result(self.run_muster("state", "export", partial), 0, "in 1 shards")
        self.assert_result(self.run_muster("state", "import", partial, "--replace"), 1, "add --partial")
        self.assert_result(self.run_muster("state", "import", self.backup, "--replace"), 0, "imported")
        self.start()
        self.assertEqual(self.timeouts(), ["46000"] * SHARDS)
        self.assertEqual(self.errors_for_a_newer_group(), {UNKNOWN_MEMBER_ID})
        self.options["cluster.name"] += "-never-imported"
        self.start("fresh")
        self.assertEqual(self.errors_for_a_newer_group(), {GROUP_ID_NOT_FOUND, UNKNOWN_MEMBER_ID})


class Newcomers(OperatorTest):
    def certificates(self, name):
        folder = self.folder / name
        subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", folder], check=True)
        return {
            "peer.certificate": folder / "alice.pem",
            "peer.key": folder / "alice.key",
            "peer.ca": folder / "ca.pem",
        }

    def test_a_host_that_cannot_be_reached_gets_no_shards_and_says_why(self):
        host = self.start()
        wrong = {"peer.advertised": f"127.0.0.1:{host.admin.split(':')[1]}"}
        newcomer = self.join("newcomer", **wrong)
        newcomer.await_log("this host gets no shards, since the host at")
        self.assertIn("check this host's peer.advertised", newcomer.http("GET", "/readyz").text)
        self.assertEqual([host.metric("muster_shards_active"), host.metric("muster_hosts_unlinked")], [SHARDS, 1])
        self.assertEqual(self.metric("take_seconds_count"), SHARDS)
        mistyped = {"peer.bind": "127.0.0.1:2002", "peer.advertised": "127.0.0.1:3"}
        self.assert_result(self.run_muster("check", options=mistyped), 3, "would dial 127.0.0.1:3")

    def test_a_host_of_another_deployment_is_refused(self):
        self.options |= self.certificates("first")
        self.start()
        self.assert_result(self.run_muster("check"), 0, "good")
        other = self.certificates("second")
        for command in ("check", "serve"):
            result = self.run_muster(command, options=other)
            self.assert_result(result, 3, "give that one its own cluster.name")
            self.assertIn("certificate", result.stdout)
        self.assertEqual(self.metric("take_seconds_count"), SHARDS)

    def test_renewed_files_are_used_without_a_reload(self):
        files = self.certificates("tls")
        self.options |= files
        host = self.start()
        shutil.copy(self.folder / "tls/bob.pem", files["peer.certificate"])
        wait_for("the report of the wrong key", lambda: host.metric("muster_credentials_stale") == 1)
        shutil.copy(self.folder / "tls/bob.key", files["peer.key"])
        host.await_log("renewal: replaced the peer listener's certificate")
        self.assertEqual(host.metric("muster_credentials_stale"), 0)
        self.join("second").await_ready()


class Routine(OperatorTest):
    def test_one_command_reloads_all_hosts_whose_assignor_files_have_different_names(self):
        (token := self.folder / "token").write_text("a-token-of-sufficient-length\n")
        (wrong := self.folder / "wrong").write_text("another-token-of-sufficient-length\n")
        configs = [self.folder / f"{name}.toml" for name in ("one", "two")]
        for config in configs:
            config.write_text(f'[admin]\ntoken_file = "{token}"\n')
        hosts = [self.join(config.stem, config) for config in configs]
        for host in hosts:
            host.await_ready()
        reload = ["reload", "--all", "--server", hosts[0].bootstrap]
        self.assert_result(self.command(*reload), 2, "requires the admin token")
        self.assert_result(self.command(*reload, "--token-file", wrong), 1, "the admin token is wrong")

        for config, name, status, text in (
            (configs[0], "mine.so", 1, "assignors differ"),
            (configs[1], "mine-1.0.so", 0, "reloaded"),
        ):
            shutil.copy(BUILD / "tests/clients/rotate_0.so", self.folder / name)
            config.write_text(f'{config.read_text()}[[plugin]]\npath = "{self.folder / name}"\n')
            if status != 0:
                self.assert_result(self.command(*reload, "--token-file", token), 1, "assignors would differ")
            result = self.command(*reload, "--token-file", token, *["--force"] * status)
            self.assert_result(result, status, text)
            self.assertEqual(result.stdout.count("added assignor"), 1, result.stdout)

        configs[1].write_text("nonsense")
        result = self.command(
            "reload", "--all", "--force", "--json", "--token-file", token, "--data-dir", hosts[0].data_dir
        )
        self.assertEqual(result.returncode, 3, result.stdout)
        self.assertEqual(sorted(host["error"] is None for host in json.loads(result.stdout)["hosts"]), [False, True])

    def test_backups_are_made_and_bounded_and_an_incomplete_one_displaces_none(self):
        backups = self.folder / "backups"
        self.options |= {"host.backup_dir": backups, "host.backup_interval_ms": 1000, "host.backup_keep": 2}
        host = self.start_with_state()
        backups.mkdir(exist_ok=True)
        (backups / "notes.txt").write_text("not Muster's")
        wait_for("four backups", lambda: host.log().count("made a backup") >= 4)
        self.assertAlmostEqual(host.metric("muster_backup_last_complete_seconds"), time.time(), delta=TIMEOUT_S)
        host.stop()
        complete = sorted(backups.glob("*.state"))
        self.assertEqual(len(complete), 2)

        self.delete_records([0])
        host = self.start()
        wait_for("incomplete backups", lambda: host.metric("muster_backup_failures_total") >= 2)
        host.stop()
        self.assertEqual(sorted(backups.glob("*.state")), complete)
        self.assertEqual(len(list(backups.iterdir())), 4)
        self.assert_result(
            self.run_muster("state", "import", complete[-1], "--shard", 0), 0, "restored shard 0 with 1 records"
        )

    def test_backups_that_cannot_be_made_are_refused(self):
        self.assert_result(
            self.run_muster("check", options={"host.backup_dir": MUSTER / "backups"}), 3, "cannot be written"
        )
        self.assert_result(
            self.run_muster("check", options={"host.backup_keep": 3}), 3, "no effect without host.backup_dir"
        )
        self.assert_result(
            self.command("check", "--set", f"host.backup_dir={self.folder}"), 3, "only while the host is stopped"
        )


if __name__ == "__main__":
    unittest.main()
