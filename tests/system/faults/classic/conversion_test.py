"""A classic member must not notice that its group is converted, in either direction."""

import io
import itertools
import tempfile
import time
import unittest
from pathlib import Path

from support.host import Host
from support.kafka_codes import (
    COORDINATOR_LOAD_IN_PROGRESS,
    FENCED_INSTANCE_ID,
    GROUP_ID_NOT_FOUND,
    ILLEGAL_GENERATION,
    NOT_COORDINATOR,
    REBALANCE_IN_PROGRESS,
    UNKNOWN_MEMBER_ID,
)
from support.kafka_wire import api_key, errors_in
from support.wait import wait_for
from system.faults.classic.classic_member import ASSIGNMENT, ClassicMember

SETTINGS = {
    "offsets.topic.num.partitions": 1,
    "store.sync": "os",
    "group.initial.rebalance.delay.ms": 0,
    "group.consumer.assignment.interval.ms": 0,
    "group.min.session.timeout.ms": 1000,
}


def partitions(assignment):
    topics = ASSIGNMENT.decode(io.BytesIO(assignment[2:]))["AssignedPartitions"]
    return sorted(number for topic in topics for number in topic["Partitions"])


class Conversion(unittest.TestCase):
    def start(self, settings=None):
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.host = self.enterContext(Host(work, SETTINGS | (settings or {})).start())
        self.host.await_ready()
        self.admin = self.host.connect()
        topics = [{"Name": name, "NumPartitions": 2, "ReplicationFactor": 1} for name in ("t", "other")]
        self.topic_id = self.admin.call("CreateTopics", {"Topics": topics})["Topics"][0]["TopicId"]
        wait_for("a coordinator", lambda: self.admin.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
        wait_for("the shard", lambda: self.admin.call("ListGroups", {})["ErrorCode"] == 0)

    def type_of(self, group):
        return next(one["GroupType"] for one in self.admin.call("ListGroups", {})["Groups"] if one["GroupId"] == group)

    def await_type(self, group, wanted):
        wait_for(f"a {wanted} group", lambda: self.type_of(group) == wanted)

    def member(self, group, **how):
        member = ClassicMember(self.host, group, **how)
        member.rebalance()
        return member

    def beat_848(self, group, epoch, instance=None, error=0):
        """The KIP-848 member reads another topic, so that no partition moves."""
        fields = {"RebalanceTimeoutMs": 600_000, "SubscribedTopicNames": ["other"], "TopicPartitions": []}
        response = self.admin.call(
            "ConsumerGroupHeartbeat",
            {"GroupId": group, "MemberId": "new", "MemberEpoch": epoch, "InstanceId": instance, **fields},
        )
        self.assertEqual(response["ErrorCode"], error, response)

    def swap(self, group):
        self.host.succeed("group", "config", group, "--set", "consumer.assignor.name=uniform")


class Differential(Conversion):
    """Sends each request and version to a classic group and to converted ones, and compares the errors."""

    def converted(self):
        names = "spared", "swapped", "paused", "mixed", "returned"
        groups = {name: self.member(name, instance="i") for name in names}
        self.swap("spared")
        self.swap("swapped")
        self.host.succeed("group", "pause", "paused", "--topic", "t:1")
        self.beat_848("mixed", 0)
        self.swap("returned")
        for name, member in groups.items():
            if name in ("paused", "mixed"):  # A swap that leaves a member its partitions spares it.
                member.await_rebalance()
            elif name != "spared":
                member.rebalance()
            self.assertEqual(member.heartbeat(), 0)
        self.host.succeed("group", "config", "returned", "--delete", "consumer.assignor.name")
        self.await_type("returned", "classic")
        groups["returned"].await_rebalance()
        self.assertEqual([self.type_of(name) for name in groups], ["consumer"] * 4 + ["classic"])
        return groups

    def senders(self, member):
        own = member.names
        for name, names in {
            "member": own,
            "dynamic": own | {"GroupInstanceId": None},
            "removed": own | {"MemberId": "gone", "GroupInstanceId": None},
            "replaced": own | {"MemberId": "gone"},
            "nobody": own | {"MemberId": "", "GroupInstanceId": None},
        }.items():
            for when, step in (("current", 0), ("older", -1), ("newer", 1), ("none", -1 - own["GenerationId"])):
                yield name, when, names | {"GenerationId": own["GenerationId"] + step}

    def requests(self, names, producer):
        topic = {"Name": "t", "TopicId": self.topic_id}
        commit = names | {
            "GenerationIdOrMemberEpoch": names["GenerationId"],
            "Topics": [topic | {"Partitions": [{"PartitionIndex": 0, "CommittedOffset": 1}]}],
        }
        fetch = names | {"MemberEpoch": names["GenerationId"], "Topics": [topic | {"PartitionIndexes": [0]}]}
        yield "Heartbeat", names
        yield "SyncGroup", names | {"ProtocolType": "consumer", "ProtocolName": "range"}
        yield "OffsetCommit", commit
        yield "TxnOffsetCommit", commit | producer
        yield "OffsetFetch", fetch | {"Groups": [fetch]}
        yield "DescribeGroups", {"Groups": [names["GroupId"]]}
        if names["MemberId"] == "gone":
            yield "LeaveGroup", names | {"Members": [names]}

    def begin_transaction(self, group):
        producer = {"TransactionalId": group, "TransactionTimeoutMs": 600_000, "ProducerId": -1, "ProducerEpoch": -1}
        self.admin.call("FindCoordinator", {"Key": group, "KeyType": 1}, 3)
        started = wait_for(
            "a producer id",
            lambda: self.admin.call("InitProducerId", producer, 4),
            until=lambda got: not got["ErrorCode"],
        )
        producer |= {name: started[name] for name in ("ProducerId", "ProducerEpoch")}
        self.assertEqual(self.admin.call("AddOffsetsToTxn", producer | {"GroupId": group}, 3)["ErrorCode"], 0)
        return producer

    def errors(self, member):
        producer = self.begin_transaction(member.names["GroupId"])
        return {
            (api, version, sender, when): errors_in(member.connection.call(api, request, version))
            for sender, when, names in self.senders(member)
            for api, request in self.requests(names, producer)
            for version in member.connection.versions[api_key(api)]
        }

    def is_known_difference(self, group, case, error, classic):
        api, _, sender, when = case
        # As in Kafka, a member may commit with an older generation what it has held since.
        if api.endswith("OffsetCommit") and when == "older":
            return (error, classic) == (set(), {ILLEGAL_GENERATION})
        # As in Kafka, tools must ask for a group with KIP-848 members as a consumer group.
        if api == "DescribeGroups":
            return group == "mixed" and error == {GROUP_ID_NOT_FOUND}
        # A KIP-848 member that was removed must learn that, and its request looks the same.
        is_stranger = sender in ("removed", "replaced", "nobody") and when != "none"
        return group == "mixed" and api == "OffsetFetch" and is_stranger and error == {UNKNOWN_MEMBER_ID}

    def test_requests_that_change_nothing(self):
        self.start()
        plain = self.member("plain", instance="i")
        plain.rebalance()
        classic = self.errors(plain)
        self.assertGreater(len(classic), 800)
        for case, error in classic.items():
            if case[2:] == ("member", "current"):
                self.assertEqual(error, set(), case)
        for group, member in self.converted().items():
            with self.subTest(group):
                differences = {
                    case: (error, classic[case])
                    for case, error in self.errors(member).items()
                    if error != classic[case] and not self.is_known_difference(group, case, error, classic[case])
                }
                self.assertEqual(differences, {})

    def test_each_version_joins_and_leaves(self):
        self.start()
        for group, member in ({"plain": self.member("plain", instance="i")} | self.converted()).items():
            versions = member.connection.versions
            for version in versions[api_key("JoinGroup")]:
                with self.subTest(group, join=version):
                    self.assertIn(0, partitions(member.rebalance(version)))
            for version in versions[api_key("LeaveGroup")]:
                with self.subTest(group, leave=version):
                    left = member.connection.call("LeaveGroup", member.names | {"Members": [member.names]}, version)
                    self.assertEqual((errors_in(left), member.heartbeat()), (set(), UNKNOWN_MEMBER_ID))
                    member.names["MemberId"] = ""
                    self.assertIn(0, partitions(member.rebalance()))


class Upgrade(Conversion):
    def test_a_commit_renews_the_session(self):
        self.start()
        self.swap("g")
        member = self.member("g", session_ms=3000)
        for _ in range(20):
            self.assertEqual(member.commit(1), 0)
            time.sleep(0.2)
        self.assertEqual((self.type_of("g"), member.heartbeat()), ("consumer", 0))

    def test_the_last_member_can_fetch_offsets_after_its_removal(self):
        self.start()
        self.swap("g")
        member = self.member("g")
        self.host.succeed("group", "remove-member", "g", member.names["MemberId"])
        fetched = member.connection.call("OffsetFetch", {"Groups": [member.names | {"MemberEpoch": -1}]}, 9)
        self.assertEqual((self.type_of("g"), errors_in(fetched)), ("consumer", set()))

    def test_a_member_that_has_missed_its_join_keeps_its_partitions(self):
        self.start()
        member = self.member("g")
        self.host.succeed("group", "pause", "g")
        generation = member.names["GenerationId"]
        member.rebalance()
        member.heartbeat()
        self.host.succeed("group", "resume", "g", "--topic", "t:1")
        self.assertEqual(member.commit(1, generation), ILLEGAL_GENERATION)
        member.join()
        self.assertEqual(member.commit(1, generation), REBALANCE_IN_PROGRESS)

    def test_members_that_wait_in_a_rebalance_get_no_fatal_error(self):
        self.start()
        first = self.member("g", protocols=("roundrobin", "range"))
        second = ClassicMember(self.host, "g", instance="second")
        second.send_join()
        wait_for("the rebalance", first.heartbeat)
        self.assertEqual((first.join(), second.receive_join(), first.protocol), (0, 0, "range"))
        self.beat_848("g", 0)
        self.assertEqual(first.sync()["ErrorCode"], REBALANCE_IN_PROGRESS)
        waiting = self.member("h")
        ClassicMember(self.host, "h", instance="second").send_join()
        third = ClassicMember(self.host, "h", instance="third")
        third.send_join()
        wait_for(
            "both joins", lambda: len(self.admin.call("DescribeGroups", {"Groups": ["h"]})["Groups"][0]["Members"]) == 3
        )
        self.beat_848("h", 0)
        self.assertEqual((third.receive_join(), waiting.heartbeat()), (NOT_COORDINATOR, REBALANCE_IN_PROGRESS))


class Downgrade(Conversion):
    def test_a_static_replacement_learns_that_it_leads(self):
        self.start()
        self.beat_848("g", 0, instance="i")
        self.beat_848("g", -2, instance="i")
        member = self.member("g", instance="i")
        self.assertEqual((self.type_of("g"), member.is_leader), ("classic", True))
        self.beat_848("g", 2, instance="i", error=FENCED_INSTANCE_ID)

    def test_a_removed_member_is_told_to_join_again(self):
        for policy in ("bidirectional", "upgrade", "downgrade", "disabled"):
            self.start({"group.consumer.migration.policy": policy})
            for fate, instance in itertools.product(("classic", "empty", "deleted"), (None, "i")):
                with self.subTest(policy=policy, fate=fate, instance=instance):
                    group = f"{fate}-{instance}"
                    self.beat_848(group, 0, instance)
                    self.host.succeed("group", "remove-member", group, "new")
                    member = self.member(group)
                    if fate != "classic":
                        member.connection.call("LeaveGroup", member.names, 2)
                    if fate == "deleted":
                        self.assertEqual(errors_in(self.admin.call("DeleteGroups", {"GroupsNames": [group]})), set())
                    for epoch in (2, -2 if instance else -1):
                        self.beat_848(group, epoch, instance, UNKNOWN_MEMBER_ID)
                    member.names |= {"MemberId": "new", "GroupInstanceId": instance}
                    self.assertEqual(
                        member.commit(1, 2), GROUP_ID_NOT_FOUND if fate == "deleted" else UNKNOWN_MEMBER_ID
                    )
                    fetched = self.admin.call("OffsetFetch", {"Groups": [member.names | {"MemberEpoch": 2}]}, 9)
                    self.assertEqual(errors_in(fetched), set())
                    is_refused = fate == "classic" and policy in ("downgrade", "disabled")
                    self.beat_848(group, 0, instance, GROUP_ID_NOT_FOUND if is_refused else 0)

    def test_it_waits_for_a_member_with_an_older_generation(self):
        for replaces in (False, True):
            with self.subTest(replaces=replaces):
                self.start()
                behind = self.member("g")
                self.beat_848("g", 0, instance="i")
                ahead = self.member("g")
                self.assertLess(behind.names["GenerationId"], ahead.names["GenerationId"])
                self.beat_848("g", -2 if replaces else -1, instance="i" if replaces else None)
                members = [ahead, behind, *([self.member("g", instance="i")] if replaces else [])]

                def has_leader(members=members):
                    errors = [member.heartbeat() for member in members]
                    self.assertLessEqual(set(errors), {0, REBALANCE_IN_PROGRESS})
                    joining = members if self.type_of("g") == "classic" else []
                    for member in joining:
                        member.send_join()
                    self.assertEqual([member.receive_join() for member in joining], [0] * len(joining))
                    if not joining and any(errors):
                        late = members[errors.index(REBALANCE_IN_PROGRESS)]
                        self.assertEqual(late.join(), 0)
                        self.assertIn(late.sync()["ErrorCode"], (0, REBALANCE_IN_PROGRESS))
                    return any(member.is_leader for member in joining)

                wait_for("a leader", has_leader)

    def test_a_group_with_server_side_assignment_needs_none(self):
        self.start()
        self.swap("g")
        behind = self.member("g")
        self.beat_848("g", 0, instance="i")
        self.beat_848("g", -2, instance="i")
        self.member("g", instance="i")
        self.assertEqual((self.type_of("g"), behind.heartbeat()), ("consumer", REBALANCE_IN_PROGRESS))

    def test_a_sync_may_name_the_protocol_that_its_member_was_told(self):
        self.start()
        self.swap("g")
        behind = self.member("g", protocols=("range",))
        member = self.member("g", protocols=("roundrobin", "range"))
        self.assertEqual(member.protocol, "roundrobin")
        custom = ClassicMember(self.host, "g", protocols=("custom", "range"))
        self.assertEqual(custom.join(), COORDINATOR_LOAD_IN_PROGRESS)
        behind.await_rebalance()
        custom.join()
        self.assertEqual((self.type_of("g"), member.sync()["ErrorCode"]), ("classic", REBALANCE_IN_PROGRESS))

    def test_a_group_that_may_not_be_downgraded_is_still_assigned(self):
        self.start({"group.consumer.migration.policy": "upgrade"})
        member = self.member("g")
        self.beat_848("g", 0)
        member.await_rebalance()
        self.beat_848("g", -1)
        member.await_rebalance()
        self.host.succeed("topic", "add-partitions", "t", "--total", "3")
        self.assertEqual(partitions(member.await_rebalance()), [0, 1, 2])


class HandBack(Conversion):
    def pause(self, member):
        self.host.succeed("group", "pause", member.names["GroupId"])
        self.assertEqual(partitions(member.await_rebalance()), [])
        self.assertEqual(member.heartbeat(), 0)

    def rewound(self, group):
        member = self.member(group)
        self.assertEqual(member.commit(9), 0)
        self.pause(member)
        self.host.succeed("group", "reset-offsets", group, "--to-offset", "0", "--live", "--execute")
        self.host.succeed("group", "resume", group)
        self.assertEqual((partitions(member.await_rebalance()), member.is_leader), ([0, 1], False))
        return member

    def test_an_eager_member_gets_its_partitions_back_from_its_own_assignor(self):
        self.start()
        member = self.member("g")
        self.pause(member)
        self.host.succeed("group", "resume", "g")
        self.await_type("g", "classic")
        self.assertEqual((partitions(member.await_rebalance()), member.is_leader), ([0, 1], True))

    def test_after_a_reset_it_comes_with_the_next_rebalance(self):
        self.start({"group.consumer.assignors": "lag-aware,uniform,range"})
        members = {group: self.rewound(group) for group in ("join", "grow", "swap", "pause")}
        self.host.stop()
        self.host.start().await_ready()
        time.sleep(1)
        self.admin = self.host.connect()
        for group, member in members.items():
            member.connection = self.host.connect()
            self.assertEqual((member.heartbeat(), self.type_of(group)), (0, "consumer"))

        self.assertEqual(ClassicMember(self.host, "join").join(), 0)
        self.assertEqual((self.type_of("join"), members["join"].heartbeat()), ("classic", REBALANCE_IN_PROGRESS))

        self.pause(members["pause"])
        self.host.succeed("group", "resume", "pause")
        self.await_type("pause", "classic")

        self.host.succeed("group", "config", "swap", "--set", "consumer.assignor.name=lag-aware")
        wait_for("the swap", lambda: "lag-aware" in self.host.command("group", "history", "swap").stdout)
        self.assertEqual(members["swap"].heartbeat(), 0, "it keeps its partitions, so it is spared")

        self.host.succeed("topic", "add-partitions", "t", "--total", "3")
        wait_for(
            "a leader",
            lambda: members["grow"].heartbeat() and members["grow"].rebalance() and members["grow"].is_leader,
        )
        self.assertEqual(partitions(members["swap"].await_rebalance()), [0, 1, 2])
        self.assertEqual([self.type_of(group) for group in ("grow", "swap")], ["classic", "consumer"])


if __name__ == "__main__":
    unittest.main()
