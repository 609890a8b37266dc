"""State that is lost or replaced while no host has it. The upstream is that of store_test.py."""

import os
import re
import subprocess
import unittest
from contextlib import closing
from itertools import cycle
from pathlib import Path

from operators_test import GROUPS, OperatorTest
from store_test import SHARDS, port_of
from support.host import CHECKOUT, Host, built_release
from support.kafka_wire import api_key, read_frame
from support.proxy import Proxy
from support.wait import wait_for

AFRESH = "start afresh with `muster state discard --damaged`"
KEPT, DEFAULT = ["46000"] * SHARDS, ["45000"] * SHARDS


class LossTest(OperatorTest):
    def setUp(self):
        super().setUp()
        self.backup = self.folder / "groups.state"

    def lose_topic(self):
        self.assert_result(self.run_muster("state", "export", self.backup), 0, "in 3 shards")
        self.delete_topic()
        self.await_on_all_brokers(lambda client: self.metadata([self.topic], client)["Topics"][0]["ErrorCode"] != 0)

    def start_damaged(self, name="host"):
        host = self.start(name, ready=False)
        wait_for("the reason", self.readiness, until=lambda got: got.status == 503 and AFRESH in got.text)
        return host

    def await_state(self, timeouts):
        self.host.await_ready()
        self.assertEqual(self.timeouts(), timeouts)


class LostTopic(LossTest):
    def test_the_loss_is_loud_and_displaces_no_backup_until_an_import(self):
        self.start_with_state().stop()
        self.lose_topic()
        self.assert_result(self.run_muster("check", options={"host.data_dir": self.host.data_dir}), 3, AFRESH)
        self.assertEqual(self.own_topics(), [])

        self.options |= {"host.backup_dir": self.folder / "backups", "host.backup_interval_ms": 1000}
        host = self.start_damaged()
        self.assertRegex(host.log(), f"error.*the topic was deleted.*{AFRESH}")
        self.assertEqual([host.metric("muster_shards_damaged"), host.metric("muster_shards_active")], [SHARDS, 0])
        wait_for("a backup to fail", lambda: host.metric("muster_backup_failures_total"))
        host.await_log("have written 0 of its 3 shards")
        host.stop()
        self.assertEqual(list((self.folder / "backups").iterdir()), [])

        self.start_damaged("without-a-stored-id").stop()
        self.assert_result(self.run_muster("check"), 3, AFRESH)
        self.assert_result(self.run_muster("state", "export", self.backup), 1, "the topic was deleted")
        self.assert_result(self.run_muster("state", "import", self.backup), 0, "imported 3 records")
        self.start()
        self.await_state(KEPT)

    def test_a_host_that_has_missed_the_loss_and_the_import_serves(self):
        self.start_with_state().stop()
        self.lose_topic()
        self.assert_result(self.run_muster("state", "import", self.backup), 0, "imported 3 records")
        self.start().await_log("have written 3 of its 3 shards")
        self.await_state(KEPT)

    def test_a_fresh_start_takes_one_command_and_its_empty_backups_displace_none(self):
        self.start_with_state().stop()
        own = {"host.data_dir": self.host.data_dir}
        self.assert_result(self.run_muster("state", "discard", "--damaged", options=own), 1, "no shard is damaged")
        self.lose_topic()
        self.assert_result(self.run_muster("state", "discard", options=own), 2, "--shard or --damaged")
        self.assert_result(
            self.run_muster("state", "discard", "--damaged", options=own), 0, "gave up the groups of shard 2"
        )
        self.assert_result(self.run_muster("state", "export", self.backup), 1, "which has records, was not replaced")

        good = self.backup.rename(self.folder / f"{self.name}-20200101T000000Z.state")
        self.options |= {"host.backup_dir": self.folder, "host.backup_interval_ms": 1000, "host.backup_keep": 1}
        host = self.start()
        self.await_state(DEFAULT)
        wait_for("two backups", lambda: host.log().count("made a backup") >= 2)
        host.stop()
        self.assertEqual(sorted(self.folder.glob("*.state"))[:-1], [good])

    def test_a_changed_cluster_name_is_reported(self):
        self.start().stop()
        self.options["cluster.name"] += "-typo"
        self.start().await_log(f"was used with the topic {self.topic}, whose groups")

    def test_a_host_that_stops_first_repairs_deleted_records(self):
        self.start_with_state()
        self.delete_records(range(SHARDS))
        self.assert_state_survives_a_restart()


class LaggingBroker(Proxy):
    """Every second request for the state topic's metadata or settings finds no such topic."""

    def __init__(self, target_port):
        self.turns = {api_key(api): cycle([False, True]) for api in ("Metadata", "DescribeConfigs")}
        super().__init__(target_port)

    def relay(self, client, server):
        real, own = (b"127.0.0.1" + port.to_bytes(4) for port in (self.target_port, self.port))
        while True:
            request = read_frame(client)
            turns = self.turns.get(int.from_bytes(request[4:6]))
            lags = turns and b"__muster_" in request and next(turns)
            server.sendall(request.replace(b"__muster_", b"__absent_") if lags else request)
            client.sendall(read_frame(server).replace(real, own))


class NewTopic(LossTest):
    def test_an_import_is_whole_although_a_broker_lags(self):
        self.start_with_state().stop()
        self.lose_topic()
        self.upstream = self.enterContext(closing(LaggingBroker(self.broker.port))).address
        own = {"host.data_dir": self.host.data_dir}
        self.assert_result(
            self.run_muster("state", "import", self.backup, "--damaged", options=own), 0, "restored shard 2"
        )
        self.upstream = self.broker.bootstrap
        self.start()
        self.await_state(KEPT)


class ReleaseTest(LossTest):
    def start_released(self):
        host = Host(self.folder, self.options, ["--upstream", self.upstream], name="released")
        host.words[0] = built_release("37e0082f")
        return self.enterContext(host.start())


class Deployments(ReleaseTest):
    """These need real Kafka."""

    def stored_upstream(self):
        request = {"GroupId": f"{self.topic}:id", "Topics": None}
        return any(self.connect(port).call("OffsetFetch", request, 7)["Topics"] for port in self.brokers.values())

    def test_hosts_without_volumes_notice_and_an_import_needs_no_restart(self):
        self.start_with_state()
        wait_for("the stored id", self.stored_upstream)
        self.host.stop()
        self.lose_topic()
        self.assert_result(self.run_muster("check"), 3, AFRESH)
        self.create_topic({})
        other = self.join("pod-1")
        self.start_damaged("pod-2")
        self.assert_result(
            self.run_muster("state", "import", self.backup, "--damaged", "--dry-run"), 0, "would restore shard 2"
        )
        self.assert_result(self.run_muster("state", "import", self.backup, "--damaged"), 0, "group 'b' gets  config")
        other.await_ready()
        self.await_state(KEPT)

    def test_a_survivor_refills_its_own_shards_and_finds_those_of_a_dead_host_damaged(self):
        host = self.start_with_state()
        other = self.join("other")
        wait_for("the shared shards", lambda: [each.metric("muster_shards_active") for each in (host, other)] == [2, 1])
        with other.paused():
            self.lose_topic()
        other.kill()
        wait_for("the outcome", lambda: (self.metric("repairs_total"), host.metric("muster_shards_damaged")) == (2, 1))
        self.assert_result(self.run_muster("state", "discard", "--damaged"), 0, "gave up")
        # The host has been ready all along, and closes a connection that asks for a config while its shard loads.
        wait_for("the discarded shard to load", lambda: host.metric("muster_shards_active") == SHARDS)
        self.assertCountEqual(self.timeouts(), ["46000", "46000", "45000"])

    def test_a_released_host_refills_marked_shards_and_serves_no_lost_ones(self):
        old = self.start_released()
        old.await_ready()
        for group in GROUPS:
            self.store_timeout(self.connect(old.port), "46000", group)
        host = self.start()
        wait_for("the shared shards", lambda: [each.metric("muster_shards_active") for each in (old, host)] == [2, 1])
        self.lose_topic()
        self.create_topic({})
        wait_for(
            "the repairs",
            lambda: (old.metric("muster_kafka_store_repairs_total") >= 2, self.metric("repairs_total")) == (True, 1),
        )
        old.stop()
        self.await_state(KEPT)
        host.stop()

        self.lose_topic()
        earlier = len(host.log())
        host = self.start_damaged()
        wait_for("the marks", lambda: "have written 0" in host.log()[earlier:])
        host.stop()
        self.host = self.start_released()
        wait_for("the damage", lambda: self.host.metric("muster_shards_damaged") == SHARDS)
        self.assert_result(self.run_muster("state", "import", self.backup, "--damaged"), 0, "restored shard 2")
        self.await_state(KEPT)


class LostEnd(LossTest):
    """It needs one broker of real Kafka."""

    def stored_writes(self):
        request = {
            "GroupId": f"{self.topic}:id",
            "Topics": [{"Name": self.topic, "PartitionIndexes": list(range(SHARDS))}],
        }
        topics = self.admin.call("OffsetFetch", request, 7)["Topics"]
        return [one for topic in topics for one in topic["Partitions"] if re.search(r" \d+$", one["Metadata"])]

    def test_writes_that_a_broker_loses_while_no_host_runs_are_reported(self):
        self.start_with_state()
        wait_for("the stored ends", lambda: len(self.stored_writes()) == SHARDS)
        topics = self.admin.call("OffsetFetch", {"GroupId": f"{self.topic}:id", "Topics": None}, 7)["Topics"]
        self.assertEqual(
            {one["CommittedOffset"] for topic in topics for one in topic["Partitions"]},
            {10**15},
            "lag tools would see lag",
        )
        self.host.kill()
        data = Path(self.admin.call("DescribeLogDirs", {"Topics": None}, 4)["Results"][0]["LogDir"])
        cluster, node = CHECKOUT / "tests/peers/kafka/cluster.sh", [str(port_of(self.upstream)), "1"]
        subprocess.run([cluster, "kill", *node], check=True)
        [segment] = data.glob(f"{self.topic}-1/*.log")
        os.truncate(segment, segment.stat().st_size - 1)
        subprocess.run([cluster, "restart", *node], check=True)

        self.start("pod-without-a-volume").await_log("shard 1 serves an older state")
        self.await_state(["46000", "45000", "46000"])
        self.assertEqual(self.metric("lost_ends_total"), 1)


class Steering(LossTest):
    def steer(self, *words):
        self.assert_result(self.command("group", *words, "--data-dir", self.host.data_dir), 0, "")

    def has_joined(self, client, kind, group):
        """A join also succeeds while the member waits for the group's placeholder, and is then no member yet."""
        join = {
            "GroupId": group,
            "MemberId": "m",
            "RebalanceTimeoutMs": 10_000,
            "TopicPartitions": [],
            "SubscribedTopicNames": ["t"],
        }
        client.call(f"{kind}GroupHeartbeat", join, 1)
        return client.call(f"{kind}GroupDescribe", {"GroupIds": [group]}, 1)["Groups"][0]["Members"]

    def changes(self, *words):
        result = self.run_muster("state", "import", self.backup, "--replace", *words)
        self.assertEqual(result.returncode, 0, result.stdout)
        return [" ".join(line.split(", until")[0].split()) for line in re.findall("^group .*", result.stdout, re.M)]

    def test_an_import_names_what_it_changes_in_a_shared_store(self):
        client = self.connect(self.start("command").port)  # It has the data directory of the commands.
        # The placeholders of another test's deployment outlast it, and would keep these members out.
        resumed, same, queue = (f"{self.name}-{name}" for name in ("resumed", "same", "a\nqueue"))
        for kind, group in (("Consumer", resumed), ("Consumer", same), ("Share", queue)):
            wait_for("the join", lambda kind=kind, group=group: self.has_joined(client, kind, group))
        client.close()
        self.steer("pause", resumed)
        self.steer("pause", same)
        self.host.stop()
        self.assert_result(self.run_muster("state", "export", self.backup), 0, "exported")
        self.start("command")
        self.steer("resume", resumed, "--assume-earliest")
        self.steer("drain", queue, "--member", "*", "--for", "1h", "--force")
        self.steer("config", same, "--set", "consumer.assignor.name=range")
        self.host.stop()

        expected = [
            rf"group '{self.name}-a\x0aqueue' loses DRAINING *",
            f"group '{resumed}' gets PAUSED all",
            f"group '{same}' loses config consumer.assignor.name=range",
        ]
        self.assertEqual([self.changes("--dry-run"), self.changes(), self.changes()], [expected, expected, []])

    def test_the_dry_run_of_an_import_into_a_shared_store_warns_of_running_hosts(self):
        self.start_with_state()
        self.assert_result(self.run_muster("state", "export", self.backup), 0, "exported")
        words = ["state", "import", self.backup, "--replace"]
        own = {"host.data_dir": self.host.data_dir}
        self.assert_result(
            self.run_muster(*words, "--dry-run"), 0, "would be refused while any host of the deployment runs"
        )
        self.assert_result(
            self.run_muster(*words, "--dry-run", options=own), 0, "would be refused, because a host is running"
        )
        self.assertEqual(self.run_muster(*words, options=own).returncode, 1)

    def test_an_import_names_what_it_changes_in_a_local_store(self):
        self.options = {"offsets.topic.num.partitions": SHARDS}
        self.test_an_import_names_what_it_changes_in_a_shared_store()


if __name__ == "__main__":
    unittest.main()
