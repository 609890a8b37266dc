"""pause, resume, reset-offsets --live, drain and remove-member, with librdkafka and with members that a test drives."""

import time
import unittest

from confluent_kafka import Consumer, Producer, TopicPartition
from steered_groups import AUTO_COMMIT, SteeringTest, commit_as, numbers
from support.kafka_codes import COORDINATOR_LOAD_IN_PROGRESS, STALE_MEMBER_EPOCH, UNKNOWN_MEMBER_ID
from support.wait import wait_for
from system.admin.admin_host import group_path
from system.admin.wire_members import StreamsMember, join_consumer_group

COOPERATIVE = {"partition.assignment.strategy": "cooperative-sticky"}


class Pause(SteeringTest):
    def check_pause(self, protocol, **config):
        self.start()
        pair = self.pair("g", protocol, **config)
        before = list(map(numbers, pair))
        self.assertIn("PAUSED    orders:1", self.run_ok("pause", "g", "--topic", "orders:1", "--dry-run"))
        self.assertIsNone(self.json("describe", "g")["steering"])

        self.run_ok("pause", "g", "--topic", "orders:1", "--wait")
        rest = [[number for number in some if number != 1] for some in before]
        wait_for("the other partitions to stay", lambda: list(map(numbers, pair)) == rest)
        self.host.produce("orders", dict.fromkeys(range(4), 1))
        wait_for("the others to be read", lambda: self.committed("g") == [11, 10, 11, 11])
        self.assertRegex(self.run_ok("list"), r"g +consumer +\w+, paused")
        self.assertIn("PAUSED    orders:1", self.run_ok("describe", "g"))
        self.assertIn('muster_group_steered{group="g",state="paused"} 1', self.host.get("/metrics"))

        self.run_ok("resume", "g")
        wait_for("the old owners", lambda: list(map(numbers, pair)) == before and self.committed("g") == [11] * 4)
        wait_for("the old type", lambda: self.host.get(group_path("g"))["type"] == protocol)
        self.assertNotIn("muster_group_steered{", self.host.get("/metrics"))

    def test_consumer(self):
        self.check_pause("consumer")

    def test_eager_classic(self):
        self.check_pause("classic")

    def test_cooperative_classic(self):
        self.check_pause("classic", **COOPERATIVE)

    def test_it_outlasts_members_restarts_and_swaps(self):
        self.start()
        pair = self.pair("g", "classic")
        self.run_ok("pause", "g", "--wait")
        for member in pair:
            member.close()
        self.host.crash_and_restart()
        self.assertRegex(self.run_ok("list"), r"g +consumer +Empty, paused")
        wait_for("the API's list", lambda: self.host.get("/api/v1/groups", steered="true")["matched"] == 1)
        member = self.host.consumer("g", ["orders"], "classic")
        self.run_ok("config", "g", "--set", "consumer.assignor.name=uniform")
        wait_for("the member", lambda: self.host.get(group_path("g"))["state"] == "Stable")
        self.assertEqual(member.owned, frozenset())
        self.assertEqual(self.json("resume", "g", "--topic", "orders:2-3")["paused"]["text"], "all; not orders:2,3")
        wait_for("a part", lambda: numbers(member) == [2, 3])

    def test_share(self):
        self.start()
        self.host.set_group_config("g", "share.auto.offset.reset", "earliest")
        member = self.host.consumer("g", ["orders"], "share")
        wait_for("the records", lambda: member.received == 40)
        self.run_ok("pause", "g", "--topic", "orders:0")
        self.host.produce("orders", dict.fromkeys(range(4), 1))
        wait_for("the others", lambda: self.committed("g"), until=lambda offsets: offsets == [10, 11, 11, 11])
        self.run_ok("reset-offsets", "g", "--topic", "orders:1", "--to-offset", "8", "--live", "--execute")
        wait_for("the rewind", lambda: member.offsets[1][11:] == [8, 9, 10])
        self.assertEqual(len(member.offsets[0]), 10)
        self.run_ok("resume", "g")
        wait_for("the rest", lambda: self.committed("g") == [11] * 4)

    def test_mistakes(self):
        self.start()
        self.pair("g")
        self.host.create_topic("other", 1)
        self.refused("there is no group 'gg'", "pause", "gg")
        self.refused("There is no topic order", "pause", "g", "--topic", "order")
        self.refused("has no partition 4", "pause", "g", "--topic", "orders:2-4")
        self.refused("No member subscribes to topic other", "pause", "g", "--topic", "other")
        self.refused("too many partitions", "pause", "g", "--topic", "orders:0-2000000000", code=2)
        self.refused("No member matches 'north'", "drain", "g", "--member", "north")
        self.refused("--member is required", "drain", "g", code=2)
        self.refused("is not a duration", "drain", "g", "--member", "east", "--for", "soon", code=2)
        self.refused("no member with the id", "remove-member", "g", "north")
        self.refused("no member with the id", "remove-member", "g", "-l51zJI3uJoTZCyOhVThxA==")
        self.refused("add --live", "reset-offsets", "g", "--to-earliest", "--execute")
        self.refused("no reset of the last 7 days", "reset-offsets", "g", "--undo", "--live")
        self.assertEqual(self.host.request("POST", group_path("g", "pause"), authorized=False).status, 401)
        self.assertEqual(self.host.get(group_path("g"))["steered"], [])

    def test_a_custom_assignor_is_refused_and_ends_no_pause(self):
        self.start()
        connection = self.host.connect()
        subscription = b"\0\0" + b"\0\0\0\1" + b"\0\6orders" + b"\xff" * 4

        def join(group):
            return connection.call(
                "JoinGroup",
                {
                    "GroupId": group,
                    "SessionTimeoutMs": 60_000,
                    "RebalanceTimeoutMs": 60_000,
                    "ProtocolType": "consumer",
                    "Protocols": [{"Name": "mine", "Metadata": subscription}],
                },
                version=3,
            )

        joined = join("own")
        connection.call(
            "SyncGroup",
            {
                "GroupId": "own",
                "GenerationId": joined["GenerationId"],
                "MemberId": joined["MemberId"],
                "Assignments": [],
            },
            version=1,
        )
        self.refused("'mine' is a custom one", "pause", "own")
        self.run_ok("remove-member", "own", joined["MemberId"])
        self.assertEqual(self.host.get(group_path("own"))["state"], "Empty")
        self.run_ok("pause", "own")
        self.assertEqual(join("own")["ErrorCode"], COORDINATOR_LOAD_IN_PROGRESS)
        self.run_ok("resume", "own")
        self.assertEqual(join("own")["ErrorCode"], 0)

    def test_a_classic_group_that_is_too_large_to_convert_names_the_limit(self):
        self.start()
        connection = self.host.connect()
        topics = [b"\0\6orders", *(b"\0\xf0%0240d" % number for number in range(25_000))]
        subscription = b"\0\0" + len(topics).to_bytes(4) + b"".join(topics) + b"\xff" * 4
        protocols = [{"Name": name, "Metadata": subscription} for name in ("range", "roundrobin")]
        join = {"GroupId": "g", "SessionTimeoutMs": 60_000, "RebalanceTimeoutMs": 60_000, "ProtocolType": "consumer"}
        joined = connection.call("JoinGroup", join | {"Protocols": protocols}, version=3)
        member = {"GroupId": "g", "GenerationId": joined["GenerationId"], "MemberId": joined["MemberId"]}
        connection.call("SyncGroup", member | {"Assignments": []}, version=1)
        self.refused("exceed the store's batch size limit of 16777216 bytes", "pause", "g")
        self.assertEqual(connection.call("Heartbeat", member, version=1)["ErrorCode"], 0)


class LiveReset(SteeringTest):
    def check_reset(self, protocol, **config):
        self.start()
        owner = next(member for member in self.pair("g", protocol, **config) if 1 in numbers(member))
        seen = len(owner.offsets.setdefault(1, []))
        row = self.json("reset-offsets", "g", "--topic", "orders:1", "--shift-by", "-3", "--live", "--execute")[
            "offsets"
        ][0]
        self.assertEqual((row["old_offset"], row["new_offset"]), (10, 7))
        wait_for("the records again", lambda: owner.offsets[1][seen:] == [7, 8, 9])
        self.assertEqual(self.host.get(group_path("g"))["type"], "consumer")
        self.host.consumer("g", ["orders"], protocol, AUTO_COMMIT)
        wait_for("the old type", lambda: self.host.get(group_path("g"))["type"] == protocol)
        wait_for("the replay's commit", lambda: self.committed("g") == [10] * 4)

        self.run_ok("pause", "g", "--wait")
        self.host.post(group_path("g", "reset-offsets"), to_earliest="true", live="true")
        self.assertEqual(self.committed("g"), [0] * 4)
        self.run_ok("reset-offsets", "g", "--undo", "--live", "--execute")
        self.assertEqual(self.committed("g"), [10] * 4)

    def test_consumer(self):
        self.check_reset("consumer")

    def test_classic(self):
        self.check_reset("classic")

    def test_an_empty_group_can_undo_too(self):
        self.start()
        self.host.commit("g", "orders", {0: 5})
        self.run_ok("reset-offsets", "g", "--topic", "orders:0-1", "--to-latest", "--execute")
        self.run_ok("reset-offsets", "g", "--undo", "--execute")
        self.assertEqual([row["committed"] for row in self.json("offsets", "g")["offsets"]], [5])

    def test_a_member_that_hangs_leaves_the_old_offsets(self):
        self.start()
        east, _ = self.pair("g")
        east.may_revoke.clear()
        self.refused(
            "(client east at /127.0.0.1) did not give up its partitions in time; it reads on from its old offsets",
            "reset-offsets",
            "g",
            "--to-earliest",
            "--live",
            "--revoke-timeout",
            "1s",
            "--execute",
        )
        east.may_revoke.set()
        self.assertEqual(self.committed("g"), [10] * 4)
        self.assertEqual(self.json("history", "g")["actions"][0]["action"], "reset-failed")

    def check_late_commits(self, gateway):
        self.start(partitions=1, gateway=gateway)
        connection = self.host.connect()
        epoch = wait_for(
            "the join",
            lambda: join_consumer_group(connection, "g", "m", "orders"),
            until=lambda got: got["ErrorCode"] == 0,
        )["MemberEpoch"]

        def commit(at_epoch):
            return commit_as(connection, "m", at_epoch, 9)

        def beat(at_epoch):
            return connection.call(
                "ConsumerGroupHeartbeat",
                {"GroupId": "g", "MemberId": "m", "MemberEpoch": at_epoch, "TopicPartitions": []},
            )["MemberEpoch"]

        self.assertEqual(commit(epoch), 0)
        self.run_ok("pause", "g")
        beat(epoch)
        released = wait_for("the revocation", lambda: beat(epoch), until=lambda got: got > epoch)
        self.run_ok("reset-offsets", "g", "--to-offset", "2", "--live", "--execute")
        # After any error, some client would end or send the offset again.
        self.assertEqual([commit(epoch), commit(released)], [0, 0])
        self.assertEqual(commit_as(connection, "gone", released, 9), UNKNOWN_MEMBER_ID)
        self.run_ok("resume", "g")
        owning = beat(released)
        self.assertEqual([commit(epoch), commit(released), commit(owning + 1)], [0, 0, STALE_MEMBER_EPOCH])
        self.assertEqual(self.committed("g"), [2])
        self.assertEqual(self.json("offsets", "g")["offsets"][0]["committed"], 2)
        asked = {"GroupId": "g", "Topics": [{"Name": "orders", "PartitionIndexes": [0]}]}
        stale = {**asked, "MemberId": "m", "MemberEpoch": owning + 1}
        refused = connection.call("OffsetFetch", {"Groups": [stale]}, version=9)
        self.assertEqual(refused["Groups"][0]["ErrorCode"], STALE_MEMBER_EPOCH)
        # Only the operator has read the new offset. The second commit is that of an owner that seeks.
        self.assertEqual((commit(owning), self.committed("g")), (0, [2]))
        self.assertEqual((commit(owning), self.committed("g")), (0, [9]))

        self.run_ok("pause", "g")
        beat(owning)
        released = wait_for("the revocation", lambda: beat(owning), until=lambda got: got > owning)
        self.run_ok("reset-offsets", "g", "--to-offset", "3", "--live", "--execute")
        self.run_ok("resume", "g")
        owning = beat(released)
        connection.call("OffsetFetch", asked, version=7)
        self.assertEqual((commit(owning), self.committed("g")), (0, [9]))

        self.run_ok("pause", "g")
        beat(owning)
        released = wait_for("the revocation", lambda: beat(owning), until=lambda got: got > owning)
        self.run_ok("reset-offsets", "g", "--to-offset", "4", "--live", "--execute")
        self.run_ok("resume", "g")
        owning = beat(released)
        # Java's client queues no offset across a rebalance, so this is an owner that seeks.
        java = self.host.connect()
        java.call("ApiVersions", {"ClientSoftwareName": "apache-kafka-java", "ClientSoftwareVersion": "4.4.0"}, 3)
        self.assertEqual((commit_as(java, "m", owning, 7), self.committed("g")), (0, [7]))

    def test_late_commits_are_confirmed_without_effect(self):
        self.check_late_commits(gateway=False)

    def test_late_commits_do_not_reach_the_upstream(self):
        self.check_late_commits(gateway=True)

    def test_an_open_transaction_cannot_undo_it(self):
        self.start()
        self.host.produce("orders", {0: 5})
        owner = Consumer({"bootstrap.servers": self.host.bootstrap, "group.id": "g", "group.protocol": "consumer"})
        self.addCleanup(owner.close)
        owner.subscribe(["orders"])
        wait_for("the partitions", lambda: owner.poll(0.1) is None and owner.assignment())
        producer = Producer({"bootstrap.servers": self.host.bootstrap, "transactional.id": "t"})
        producer.init_transactions()
        producer.begin_transaction()
        before = owner.consumer_group_metadata()
        producer.send_offsets_to_transaction([TopicPartition("orders", 0, 12)], before)
        reset = ("reset-offsets", "g", "--topic", "orders:0", "--to-offset", "3", "--live", "--execute")
        self.run_ok("pause", "g")
        wait_for(
            "the revocation",
            lambda: owner.poll(0.1) is None and self.host.get(group_path("g", "steering"))["carried_out"],
        )
        self.refused(
            "a transaction with offsets of these partitions did not end in time", *reset, "--revoke-timeout", "1s"
        )
        producer.commit_transaction()
        self.assertEqual(self.json(*reset)["offsets"][0]["old_offset"], 12)
        producer.begin_transaction()
        with self.assertRaisesRegex(Exception, "ILLEGAL_GENERATION"):
            producer.send_offsets_to_transaction([TopicPartition("orders", 0, 14)], before)
        producer.abort_transaction()
        self.assertEqual(self.committed("g")[0], 3)


class Drain(SteeringTest):
    def check_drain(self, protocol):
        self.start(partitions=24, records=0)
        members = [
            self.host.consumer(
                "g",
                ["orders"],
                protocol,
                {"client.id": f"worker-{number}", **AUTO_COMMIT, "auto.commit.interval.ms": 60_000},
            )
            for number in range(12)
        ]
        wait_for(
            "the group",
            lambda: (
                all(len(member.owned) == 2 for member in members)
                and self.host.get(group_path("g"))["state"] == "Stable"
            ),
        )
        self.host.produce("orders", dict.fromkeys(range(24), 20))
        wait_for("the records", lambda: sum(member.received for member in members) == 480)
        self.run_ok("drain", "--all-groups", "--member", "worker-7", "--wait")
        self.assertEqual(members[7].owned, frozenset())
        self.assertIn("draining", self.run_ok("list"))
        self.host.produce("orders", dict.fromkeys(range(24), 20))
        wait_for("the others to read on", lambda: sum(member.received for member in members) >= 960)
        members[7].close()
        wait_for(
            "the drain to end",
            lambda: (
                self.host.get(group_path("g"))["steered"] == [] and self.host.get(group_path("g"))["type"] == protocol
            ),
        )
        for partition in range(24):
            self.assertEqual(
                sorted(offset for member in members for offset in member.offsets.get(partition, [])), list(range(40))
            )

    def test_a_consumer_is_stopped_without_a_record_read_twice(self):
        self.check_drain("consumer")

    def test_a_classic_one_too(self):
        self.check_drain("classic")

    def test_the_waiting_fetch_of_a_share_consumer_gets_no_record(self):
        self.start(partitions=1, records=0)
        self.host.set_group_config("g", "share.auto.offset.reset", "earliest")
        drained = self.host.consumer("g", ["orders"], "share", {"client.id": "east", "fetch.wait.max.ms": 10_000})
        self.host.produce("orders", {0: 1})
        wait_for("the first record", lambda: self.committed("g") == [1])
        other = self.host.consumer("g", ["orders"], "share")
        wait_for("both members", lambda: self.host.get(group_path("g", "members"))["total"] == 2)
        self.run_ok("drain", "g", "--member", "east", "--wait")
        self.host.produce("orders", {0: 5})
        wait_for("the records", lambda: drained.received + other.received == 6)
        self.assertEqual(drained.received, 1)

    def test_the_last_subscriber_keeps_its_work_unless_forced(self):
        self.start()
        east, west = self.pair("g")
        self.refused("No other member would be left to read topic orders", "drain", "g", "--member", "/127.*")
        self.run_ok("drain", "g", "--member", "east", "--wait")
        west.close()
        wait_for("east to be spared", lambda: len(east.owned) == 4)
        self.assertIn("keeps its work, because nobody else reads orders", self.run_ok("describe", "g"))
        self.run_ok("drain", "g", "--member", "east", "--force", "--wait")
        self.refused("has no drain of 'west'", "drain", "g", "--member", "west", "--cancel")
        self.assertEqual(east.owned, frozenset())
        self.run_ok("drain", "g", "--cancel")
        wait_for("east to work again", lambda: len(east.owned) == 4)

    def test_a_duration_covers_later_members(self):
        self.start()
        east, west = self.pair("g")
        self.run_ok("drain", "g", "--member", "east*", "--for", "4s", "--wait")
        east.close()
        again = self.host.consumer("g", ["orders"], config={"client.id": "east-2"})
        wait_for(
            "the new member",
            lambda: [each["client_id"] for each in self.json("describe", "g")["steering"]["members"]] == ["east-2"],
        )
        self.assertEqual(again.owned, frozenset())
        wait_for("the drain to end", lambda: [len(again.owned), len(west.owned)] == [2, 2])

    def test_a_wait_can_time_out_and_a_stuck_member_can_be_removed(self):
        self.start()
        east, west = self.pair("g")
        east.may_revoke.clear()
        self.refused("has 2 partitions to give up", "drain", "g", "--member", "east", "--wait", "--wait-timeout", "1s")
        self.run_ok("remove-member", "g", "east", "--dry-run")
        self.assertEqual(len(west.owned), 2)
        self.host.post(group_path("g", "remove-member"), member="east")
        wait_for("its partitions", lambda: len(west.owned) == 4)

    def test_a_dead_static_member_is_removed(self):
        self.start()
        west = self.host.consumer("g", ["orders"])
        static = self.host.consumer("g", ["orders"], config={"group.instance.id": "pod-0"})
        wait_for("the group", lambda: [len(static.owned), len(west.owned)] == [2, 2])
        static.close()
        self.run_ok("remove-member", "g", "pod-0")
        wait_for("its partitions", lambda: len(west.owned) == 4, 5)


class Streams(SteeringTest):
    def tasks(self, member, role="active"):
        rows = self.json("describe", "g")["members"]
        return next(row["tasks"][role] for row in rows if row["id"] == member)

    def test_whole_tasks_pause_and_unsafe_resets_are_refused(self):
        self.start()
        self.host.create_topic("prices", 4)
        self.host.commit("g", "orders", {0: 5})
        member = StreamsMember(
            self.host.connect(),
            "g",
            "m",
            [
                {"SubtopologyId": "0", "SourceTopics": ["orders", "prices"], "RepartitionSinkTopics": ["g-by-key"]},
                {
                    "SubtopologyId": "1",
                    "RepartitionSourceTopics": [{"Name": "g-by-key"}],
                    "StateChangelogTopics": [{"Name": "g-log"}],
                },
            ],
        )
        wait_for("the tasks", lambda: member.heartbeat() or self.tasks("m") == {"0": [0, 1, 2, 3], "1": [0, 1, 2, 3]})
        self.run_ok("pause", "g", "--topic", "prices:0")
        wait_for("the pause", lambda: member.heartbeat() or self.host.get(group_path("g", "steering"))["carried_out"])
        self.assertEqual(self.tasks("m"), {"0": [1, 2, 3], "1": [0, 1, 2, 3]})
        reset = ("reset-offsets", "g", "--live", "--execute", "--topic")
        self.refused("twice to the state stores of sub-topology 1", *reset, "orders:0", "--shift-by", "-1")
        self.refused("is not a source topic", *reset, "g-by-key", "--to-latest")
        self.assertEqual(self.json(*reset, "orders:0", "--shift-by", "1")["offsets"][0]["new_offset"], 6)

    def test_a_drain_waits_for_warm_ups(self):
        self.start(partitions=2)
        topology = [{"SubtopologyId": "0", "SourceTopics": ["orders"], "StateChangelogTopics": [{"Name": "g-log"}]}]
        old, new = (StreamsMember(self.host.connect(), "g", name, topology) for name in ("old", "new"))

        def beat(reached):
            old.report_restoration("0", 2, reached=10**6, end=10**6)
            new.report_restoration("0", 2, reached=reached, end=10**6)
            time.sleep(0.01)

        wait_for(
            "the tasks", lambda: beat(10**6) or all(len(self.tasks(name).get("0", [])) == 1 for name in ("old", "new"))
        )
        beat(0)
        task = self.tasks("old")
        self.run_ok("drain", "g", "--member", "old")
        wait_for("the warm-up", lambda: beat(0) or self.tasks("new", "warmup") == task)
        self.assertEqual(self.tasks("old"), task)
        wait_for("the move", lambda: beat(10**6) or self.tasks("new") == {"0": [0, 1]})
        self.assertTrue(self.host.get(group_path("g", "steering"))["carried_out"])


class History(SteeringTest):
    def test_it_survives_a_crash_and_names_who_changed_what(self):
        self.start()
        self.pair("g")
        self.run_ok("config", "g", "--set", "consumer.session.timeout.ms=50000")
        self.host.post(group_path("g", "set-config"), name="consumer.session.timeout.ms", value="55000")
        self.host.post(group_path("g", "pause"), topic="orders:0")
        before = self.json("history", "g")
        self.assertEqual(
            [list(action.values())[1:] for action in before["actions"]],
            [
                ["pause", "admin API", "orders:0", None, None],
                ["config", "admin API", "consumer.session.timeout.ms", "50000", "55000"],
                ["config", "User:ANONYMOUS at /127.0.0.1", "consumer.session.timeout.ms", None, "50000"],
            ],
        )
        self.assertTrue(before["rebalances"][0]["moves"])
        self.host.crash_and_restart()
        self.assertEqual(self.json("history", "g"), before)
        self.assertNotIn("warning", self.host.log())


if __name__ == "__main__":
    unittest.main()
