"""Offsets through the gateway on a real Kafka cluster: cut-over, the way back, fencing, expiry and tools.

The expiry test needs a cluster with offsets.retention.minutes=1 and a short check interval.
"""

import os
import re
import subprocess
import sys
import tempfile
import time
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic
from support.host import CHECKOUT, MUSTER, Host
from support.kafka_codes import (
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    FENCED_INSTANCE_ID,
    GROUP_ID_NOT_FOUND,
    GROUP_SUBSCRIBED_TO_TOPIC,
    INCONSISTENT_GROUP_PROTOCOL,
    NOT_COORDINATOR,
    UNKNOWN_MEMBER_ID,
)
from support.kafka_wire import Connection, Message
from support.ports import reserved_port
from support.wait import wait_for

UPSTREAM = os.environ["KAFKA_UPSTREAM"]
UPSTREAM_PORT = int(UPSTREAM.rpartition(":")[2])
INVALID_REQUEST, FENCED_MEMBER_EPOCH, WAITING_EPOCH = 42, 110, 16_000_000


def java_command(*arguments: str) -> list[str]:
    return [
        str(CHECKOUT / "tests/peers/kafka/kafka.sh"),
        "java",
        "-Xmx128m",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
        *arguments,
    ]


def java(*arguments: str) -> str:
    result = subprocess.run(java_command(*arguments), capture_output=True, text=True, timeout=120, check=False)
    assert result.returncode == 0, result.stderr
    return result.stdout


class Gateway(Host):
    def placeholders(self, state: str) -> int:
        found = re.search(
            rf'muster_upstream_placeholders{{.*state="{state}".*}} (\d+)', self.http("GET", "/metrics").text
        )
        assert found
        return int(found[1])


class Member:
    """A classic member that needs no heartbeats, for partition 0 of one topic."""

    def __init__(self, port: int, group: str, topic: str) -> None:
        self.server, self.group, self.topic = Connection(f"127.0.0.1:{port}"), group, topic
        self.server.socket.settimeout(300)
        self.generation, self.id, self.instance = -1, "", None

    def try_join(self) -> int:
        response = self.server.call(
            "JoinGroup",
            {
                "GroupId": self.group,
                "SessionTimeoutMs": 600_000,
                "RebalanceTimeoutMs": 60_000,
                "GroupInstanceId": "only",
                "ProtocolType": "test",
                "Protocols": [{"Name": "test"}],
            },
            6,
        )
        self.generation, self.id = response["GenerationId"], response["MemberId"]
        return int(response["ErrorCode"])

    def join(self, *also_retried: int) -> Member:
        def attempt() -> bool:
            error = self.try_join()
            assert error in (0, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR, *also_retried), error
            return error == 0

        wait_for("the join", attempt, 300)
        self.instance = "only"
        assert self.server.call("SyncGroup", self.identity() | {"GenerationId": self.generation}, 4)["ErrorCode"] == 0
        return self

    def identity(self) -> Message:
        return {"GroupId": self.group, "MemberId": self.id, "GroupInstanceId": self.instance}

    def try_commit(self, offset: int) -> int:
        topic = {"Name": self.topic, "Partitions": [{"CommittedOffset": offset, "CommittedMetadata": ""}]}
        request = self.identity() | {"GenerationIdOrMemberEpoch": self.generation, "Topics": [topic]}
        return self.server.call("OffsetCommit", request, 8)["Topics"][0]["Partitions"][0]["ErrorCode"]

    def commit(self, offset: int) -> None:
        """Repeats the commit after the errors that Kafka's clients retry."""

        def attempt() -> bool:
            error = self.try_commit(offset)
            assert error in (0, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR), error
            return error == 0

        wait_for("the commit", attempt, 300)

    def leave(self) -> None:
        assert (
            self.server.call("LeaveGroup", {"GroupId": self.group, "Members": [self.identity()]}, 4)["ErrorCode"] == 0
        )


class EpochMember:
    """A member of a consumer, share or streams group, which sends a heartbeat only when told to."""

    def __init__(self, port: int, kind: str, group: str, topic: str) -> None:
        self.server, self.api, self.epoch = Connection(f"127.0.0.1:{port}").negotiate(), kind + "GroupHeartbeat", 0
        self.identity = {"GroupId": group, "MemberId": uuid.uuid4().hex}
        self.first: Message = {
            "RebalanceTimeoutMs": 60_000,
            "SubscribedTopicNames": [topic],
            "TopicPartitions": [],
            "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": [topic]}]},
            "ActiveTasks": [],
            "StandbyTasks": [],
            "WarmupTasks": [],
            "ProcessId": "process",
        }

    def heartbeat(self) -> int:
        response = self.server.call(
            self.api, self.identity | ({"MemberEpoch": self.epoch} if self.epoch else self.first)
        )
        self.epoch = self.epoch if response["ErrorCode"] else response["MemberEpoch"]
        return int(response["ErrorCode"])

    def join(self) -> EpochMember:
        wait_for("the join", lambda: self.heartbeat() == 0)
        return self

    def leave(self) -> None:
        self.epoch = -1
        assert self.heartbeat() == 0


class Fixture(unittest.TestCase):
    def setUp(self) -> None:
        self.group = self.topic = f"offsets-{uuid.uuid4().hex[:8]}"
        self.upstream = AdminClient({"bootstrap.servers": UPSTREAM})
        self.upstream.create_topics([NewTopic(self.topic, 1)])[self.topic].result()
        producer = Producer({"bootstrap.servers": UPSTREAM, "enable.idempotence": True})
        for number in range(100):
            producer.produce(self.topic, str(number))
        self.assertEqual(producer.flush(30), 0)
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.muster = Gateway(work, {"group.initial.rebalance.delay.ms": 0}, ["--upstream", UPSTREAM]).start()
        self.addCleanup(lambda: print(*re.findall(".* (?:warning|error) .*", self.muster.log())[:20], sep="\n"))
        self.addCleanup(self.muster.kill)

    def consumer(self, address: str, protocol: str = "classic") -> Consumer:
        consumer = Consumer(
            {
                "bootstrap.servers": address,
                "group.id": self.group,
                "group.protocol": protocol,
                "enable.auto.commit": False,
                "auto.offset.reset": "earliest",
                "log_level": 0,
            }
        )
        consumer.subscribe([self.topic])
        self.addCleanup(consumer.close)
        return consumer

    def read(self, consumer: Consumer, first: int, commit: bool = True) -> None:
        """Reads and commits ten records, which must begin at `first`."""

        def record() -> Any:
            message = consumer.poll(0.1)
            return [message] if message is not None and not message.error() else None

        messages = [wait_for("a record", record)[0] for _ in range(10)]
        self.assertEqual([message.offset() for message in messages], list(range(first, first + 10)))
        if commit:
            consumer.commit(messages[-1], asynchronous=False)

    def committed(self, group: str) -> int:
        asked = ConsumerGroupTopicPartitions(group, [TopicPartition(self.topic, 0)])
        return max(-1, self.upstream.list_consumer_group_offsets([asked])[group].result().topic_partitions[0].offset)

    def described(self) -> Any:
        return self.upstream.describe_consumer_groups([self.group])[self.group].result()

    def assigned(self) -> set[tuple[str, int]]:
        return {
            (one.topic, one.partition)
            for member in self.described().members
            for one in member.assignment.topic_partitions
        }

    def delete_offset(self, port: int, topic: str) -> int:
        request = {"GroupId": self.group, "Topics": [{"Name": topic, "Partitions": [{}]}]}
        return int(
            Connection(f"127.0.0.1:{port}").call("OffsetDelete", request, 0)["Topics"][0]["Partitions"][0]["ErrorCode"]
        )

    def former_topic(self, suffix: str) -> str:
        """Creates a topic, and gives the group an offset for it."""
        topic = f"{self.topic}-{suffix}"
        self.upstream.create_topics([NewTopic(topic, 1)])[topic].result()
        wait_for("the commit", lambda: Member(self.muster.port, self.group, topic).try_commit(1) == 0)
        return topic

    def topics_with_offsets(self) -> set[str]:
        found = self.upstream.list_consumer_group_offsets([ConsumerGroupTopicPartitions(self.group)])[
            self.group
        ].result()
        return {one.topic for one in found.topic_partitions}

    def remove_placeholder(self) -> None:
        """Works while the host runs too, because the command is not told of its data directory."""
        subprocess.run(
            [MUSTER, "group", "release", self.group, "--upstream", UPSTREAM, "--watch-for", "0"],
            cwd=self.muster.work,
            check=True,
        )

    def cut_over_and_back(self, direct_protocol: str) -> None:
        old = self.consumer(UPSTREAM, direct_protocol)
        self.read(old, 0)
        new = self.consumer(self.muster.bootstrap, "consumer")
        wait_for(
            "the refusal of the placeholder",
            lambda: self.assertIsNone(new.poll(0)) or self.muster.placeholders("blocked"),
        )
        self.assertIn("stop the group's members that connect to the upstream directly", self.muster.log())
        self.assertIsNone(new.poll(3))
        self.read(old, 10)
        old.close()
        self.read(new, 20)
        self.assertEqual(self.committed(self.group), 30)

        early = self.consumer(UPSTREAM)
        self.assertEqual(early.poll(30).error().name(), "INCONSISTENT_GROUP_PROTOCOL")
        early.close()
        self.read(new, 30)
        new.close()
        wait_for("the placeholder to leave", lambda: not self.described().members)
        self.read(self.consumer(UPSTREAM, direct_protocol), 40)


class ConnectWorker:
    def __init__(self, test: Fixture, address: str) -> None:
        self.port = test.enterContext(reserved_port())
        settings = {
            "bootstrap.servers": address,
            "group.id": test.group,
            "listeners": f"http://127.0.0.1:{self.port}",
            "plugin.discovery": "service_load",
            "offset.storage.partitions": 1,
            "status.storage.partitions": 1,
        }
        for part in ("key", "value"):
            settings[f"{part}.converter"] = "org.apache.kafka.connect.storage.StringConverter"
        for store in ("config", "offset", "status"):
            settings |= {f"{store}.storage.topic": f"{test.group}-{store}", f"{store}.storage.replication.factor": 1}
        file = test.muster.work / f"worker-{self.port}.properties"
        file.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        self.process = subprocess.Popen(
            java_command("org.apache.kafka.connect.cli.ConnectDistributed", str(file)), stdout=subprocess.DEVNULL
        )
        test.addCleanup(self.process.kill)
        wait_for("a healthy worker", lambda: self.health() == 200, 180, pause=1)

    def status(self, method: str, path: str) -> int:
        with (
            suppress(ConnectionRefusedError),
            closing(HTTPConnection("127.0.0.1", self.port, timeout=120)) as connection,
        ):
            connection.request(method, path)
            return connection.getresponse().status
        return 0

    def health(self) -> int:
        return self.status("GET", "/health")

    def deletion(self) -> int:
        return self.status("DELETE", "/connectors/none")


class Offsets(Fixture):
    def test_classic_group_moves_to_muster_and_back(self) -> None:
        self.cut_over_and_back("classic")

    def test_first_member_reads_during_the_upstreams_initial_delay(self) -> None:
        member = EpochMember(self.muster.port, "Consumer", self.group, self.topic).join()
        fetched = member.server.call("OffsetFetch", {"GroupId": self.group, "Topics": None}, 7)
        self.assertEqual((fetched["ErrorCode"], self.described().state.name), (0, "PREPARING_REBALANCING"))
        self.assertEqual(Member(UPSTREAM_PORT, self.group, self.topic).try_join(), INCONSISTENT_GROUP_PROTOCOL)

    def test_moved_connect_worker_is_healthy_and_leads_after_the_direct_one(self) -> None:
        direct = ConnectWorker(self, UPSTREAM)
        moved = ConnectWorker(self, self.muster.bootstrap)
        # Only a leader may say that a connector does not exist.
        for _ in range(15):
            time.sleep(1)
            self.assertEqual([direct.deletion(), moved.deletion(), moved.health()], [404, 409, 200])
        direct.process.terminate()
        wait_for("the moved worker to lead", lambda: moved.deletion() == 404)

    def test_way_back_without_muster(self) -> None:
        Member(self.muster.port, self.group, self.topic).join().commit(10)
        self.muster.kill()
        self.remove_placeholder()
        direct = self.consumer(UPSTREAM)
        self.read(direct, 10)
        # A Muster that returns with its old state must not disturb the group.
        self.muster.start()
        wait_for("the refusal of the placeholder", lambda: self.muster.placeholders("blocked") == 1)
        self.read(direct, 20)
        self.assertEqual(self.committed(self.group), 30)

    def test_lag_tool_works_on_the_upstream_and_through_muster(self) -> None:
        self.read(self.consumer(self.muster.bootstrap, "consumer"), 0)
        for address in (UPSTREAM, self.muster.bootstrap):
            table = java(
                "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
                "--bootstrap-server",
                address,
                "--describe",
                "--group",
                self.group,
            )
            self.assertRegex(table, rf"{self.group} +{self.topic} +0 +10 +100 +90 ")

    def test_placeholder_owns_the_partitions_and_protects_only_their_offsets(self) -> None:
        deleted, deleted_upstream, expiring = (self.former_topic(suffix) for suffix in "abc")
        consumer = self.consumer(self.muster.bootstrap)
        self.read(consumer, 0)
        self.assertEqual(self.assigned(), {(self.topic, 0)})
        self.assertEqual(self.delete_offset(self.muster.port, self.topic), GROUP_SUBSCRIBED_TO_TOPIC)
        self.assertEqual(self.delete_offset(self.muster.port, deleted), 0)
        self.assertEqual(self.delete_offset(UPSTREAM_PORT, deleted_upstream), 0)
        self.assertEqual(self.topics_with_offsets() - {expiring}, {self.topic})
        self.upstream.create_partitions([NewPartitions(self.topic, 2)])[self.topic].result()
        wait_for("the new partition", lambda: self.assigned() == {(self.topic, 0), (self.topic, 1)})
        consumer.poll(0)
        consumer.commit(offsets=[TopicPartition(expiring, 0, 2)], asynchronous=False)
        wait_for("a younger offset to expire", lambda: self.topics_with_offsets() == {self.topic}, 120)

    def test_group_without_offsets_runs_on_one_side_only(self) -> None:
        direct = Member(UPSTREAM_PORT, self.group, self.topic).join()
        moved = Member(self.muster.port, self.group, self.topic)
        wait_for(
            "the refusal of the placeholder",
            lambda: self.assertNotEqual(moved.try_join(), 0) or self.muster.placeholders("blocked"),
        )
        direct.leave()
        moved.join()
        self.assertEqual(direct.try_join(), INCONSISTENT_GROUP_PROTOCOL)
        moved.leave()
        wait_for("the placeholder to leave", lambda: not self.described().members)
        direct.join()

    def test_unknown_group_is_not_found_whatever_types_the_upstream_has(self) -> None:
        server = Connection(self.muster.bootstrap).negotiate()
        for kind in ("Consumer", "Share", "Streams"):
            [group] = server.call(kind + "GroupDescribe", {"GroupIds": [self.group]})["Groups"]
            self.assertEqual(group["ErrorCode"], GROUP_ID_NOT_FOUND, kind)

    def test_removed_placeholder_returns_with_the_next_commit(self) -> None:
        member = Member(self.muster.port, self.group, self.topic).join()
        member.commit(1)
        self.remove_placeholder()
        self.assertEqual(member.try_commit(2), COORDINATOR_NOT_AVAILABLE)
        self.assertEqual(self.committed(self.group), 1)
        self.assertEqual(member.try_commit(3), 0)
        self.assertEqual(self.committed(self.group), 3)

    def test_restart_fences_commits_of_the_previous_run(self) -> None:
        Member(self.muster.port, self.group, self.topic).join().commit(1)
        before = self.described()
        late = Member(before.coordinator.port, self.group, self.topic)
        late.generation, late.id, late.instance = 1, before.members[0].member_id, "muster"
        self.assertEqual(late.try_commit(2), 0)
        self.muster.kill()
        self.muster.start()
        wait_for("the placeholder to join again", lambda: self.muster.placeholders("ready") == 1)
        self.assertEqual(late.try_commit(3), FENCED_INSTANCE_ID)
        self.assertEqual(self.committed(self.group), 2)

    def test_next_owner_waits_for_a_transaction_and_the_former_one_is_refused(self) -> None:
        first = self.consumer(self.muster.bootstrap, "consumer")
        self.read(first, 0, commit=False)
        membership = first.consumer_group_metadata()
        producer = Producer(
            {"bootstrap.servers": self.muster.bootstrap, "transactional.id": self.group, "log_level": 0}
        )
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.send_offsets_to_transaction([TopicPartition(self.topic, 0, 10)], membership, 60)
        first.close()
        second = self.consumer(self.muster.bootstrap, "consumer")
        self.assertIsNone(second.poll(5))
        producer.commit_transaction(60)
        self.read(second, 10)
        producer.begin_transaction()
        with self.assertRaisesRegex(KafkaException, "UNKNOWN_MEMBER_ID"):
            producer.send_offsets_to_transaction([TopicPartition(self.topic, 0, 11)], membership, 60)
        producer.abort_transaction(60)
        self.assertEqual(self.committed(self.group), 20)

    def test_offsets_outlive_retention_and_a_restart_while_the_group_has_members(self) -> None:
        Member(self.muster.port, self.group, self.topic).join().commit(1)
        self.muster.kill()
        self.muster.start()
        control = f"{self.group}-without-members"
        Member(self.muster.port, control, self.topic).commit(1)
        wait_for("a younger offset to expire", lambda: self.committed(control) == -1, 120)
        time.sleep(3)
        self.assertEqual(self.committed(self.group), 1)

    def test_a_thousand_groups_start_at_once(self) -> None:
        def start(number: int) -> Member:
            # An overloaded upstream may be too late with its verdict on a member's rights.
            member = Member(self.muster.port, f"{self.group}-{number}", self.topic).join(COORDINATOR_NOT_AVAILABLE)
            member.commit(number)
            return member

        # Each thread that waits for the interpreter wakes at this interval. At the default of 5 ms, they starve the servers.
        self.addCleanup(sys.setswitchinterval, sys.getswitchinterval())
        sys.setswitchinterval(1)
        began = time.monotonic()
        with ThreadPoolExecutor(1000) as pool:
            members = list(pool.map(start, range(1000)))
        print(f"all had committed after {time.monotonic() - began:.0f} s", file=sys.stderr)
        self.assertEqual(self.muster.placeholders("ready"), 1000)
        self.assertEqual([self.committed(member.group) for member in members], list(range(1000)))
        for member in members:
            member.leave()
            member.server.close()
        wait_for(
            "all placeholders to leave",
            lambda: self.muster.placeholders("ready") + self.muster.placeholders("waiting") == 0,
        )


class SinceKafka4(Fixture):
    def test_consumer_group_moves_to_muster_and_back(self) -> None:
        self.cut_over_and_back("consumer")

    def test_each_type_of_group_is_described_before_it_moves_and_waits_for_its_direct_members(self) -> None:
        for kind in ("Consumer", "Share", "Streams"):
            with self.subTest(kind):
                group = f"{self.group}-{kind}"
                direct = EpochMember(UPSTREAM_PORT, kind, group, self.topic).join()
                moved = EpochMember(self.muster.port, kind, group, self.topic)
                self.assertEqual((moved.join().heartbeat(), moved.epoch), (0, WAITING_EPOCH))
                invalid = EpochMember(self.muster.port, kind, group, self.topic)
                invalid.first["RackId"] = ""
                self.assertEqual(invalid.heartbeat(), INVALID_REQUEST)
                [described] = moved.server.call(kind + "GroupDescribe", {"GroupIds": [group]})["Groups"]
                self.assertEqual([member["MemberId"] for member in described["Members"]], [direct.identity["MemberId"]])
                direct.leave()
                wait_for("the end of the wait", lambda: moved.heartbeat() == FENCED_MEMBER_EPOCH)
                moved.epoch = 0
                self.assertLess(moved.join().epoch, WAITING_EPOCH)
                if kind != "Share":
                    # During its initial delay, Kafka refuses a direct consumer with another error.
                    late = EpochMember(UPSTREAM_PORT, kind, group, self.topic)
                    wait_for("the usual refusal", lambda: late.heartbeat() == GROUP_ID_NOT_FOUND, pause=0.4)
                    self.assertEqual(late.epoch, 0)

    def test_placeholder_with_topics_stays_out_of_a_consumer_group(self) -> None:
        moved = EpochMember(self.muster.port, "Consumer", self.group, self.topic).join()
        wait_for("the partitions", self.assigned)
        self.assertEqual(EpochMember(UPSTREAM_PORT, "Consumer", self.group, self.topic).heartbeat(), GROUP_ID_NOT_FOUND)
        self.muster.kill()
        Connection(UPSTREAM).call("LeaveGroup", {"GroupId": self.group, "Members": [{"GroupInstanceId": "muster"}]}, 4)
        direct = EpochMember(UPSTREAM_PORT, "Consumer", self.group, self.topic).join()
        self.muster.start()
        moved.server = Connection(self.muster.bootstrap).negotiate()
        wait_for("the moved member to yield", lambda: moved.heartbeat() == UNKNOWN_MEMBER_ID)
        self.assertEqual([member.member_id for member in self.described().members], [direct.identity["MemberId"]])

    def test_share_group_yields_to_direct_members_and_can_move_back(self) -> None:
        direct = EpochMember(UPSTREAM_PORT, "Share", self.group, self.topic).join()
        server, asked = (
            Connection(self.muster.bootstrap).negotiate(),
            {"Groups": [{"GroupId": self.group, "Topics": None}]},
        )
        wait_for(
            "the share offsets",
            lambda: direct.heartbeat() == 0 and server.call("DescribeShareGroupOffsets", asked)["Groups"][0]["Topics"],
        )
        direct.leave()
        moved = EpochMember(self.muster.port, "Share", self.group, self.topic).join()
        self.assertEqual(self.muster.placeholders("watching"), 1)
        direct = EpochMember(UPSTREAM_PORT, "Share", self.group, self.topic).join()
        wait_for("the moved member to yield", lambda: moved.heartbeat() == UNKNOWN_MEMBER_ID)
        direct.leave()
        wait_for("the end of the wait", lambda: self.muster.placeholders("watching"))
        moved.leave()
        wait_for("the end of the watch", lambda: self.muster.placeholders("watching") == 0)
        self.assertEqual(EpochMember(UPSTREAM_PORT, "Share", self.group, self.topic).heartbeat(), 0)


if __name__ == "__main__":
    unittest.main(warnings="ignore")
