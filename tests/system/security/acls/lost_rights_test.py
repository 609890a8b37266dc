"""What happens when the service principal or a share consumer lacks or loses a right. The upstream is a second Muster."""

import subprocess
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support.host import Host, command_line
from support.kafka_codes import (
    ALL,
    ALLOW,
    CLUSTER,
    DENY,
    DESCRIBE,
    GROUP,
    GROUP_AUTHORIZATION_FAILED,
    GROUP_CONFIG,
    LITERAL,
    READ,
    TOPIC,
    TOPIC_AUTHORIZATION_FAILED,
    WRITE,
)
from support.kafka_wire import Message
from support.record_batch import BATCH
from support.wait import TIMEOUT_S, wait_for
from world import acl, error_codes

THE_CLUSTER = (CLUSTER, LITERAL, "kafka-cluster")
CANNOT_LIST = acl("User:muster", THE_CLUSTER, DESCRIBE, DENY)
CANNOT_WRITE = acl("User:muster", (TOPIC, LITERAL, "dlq.jobs"), WRITE, DENY)
BOB_READS_TOPIC = acl("User:bob", (TOPIC, LITERAL, "jobs"), READ, ALLOW)
BOB_READS_GROUP = acl("User:bob", (GROUP, LITERAL, "workers"), READ, ALLOW)
MEMBER = {"GroupId": "workers", "MemberId": "AAAAAAAAAAAAAAAAAAAAAg"}
COMMON = {"listener.security": "SASL_PLAINTEXT", "offsets.topic.num.partitions": 1}
ALERTING = 'muster_gateway_obstacles{kind="rights",level="error"} 1\n'
REJECT = 3
REVOCATION_S = 2


class Embedded(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        users = "".join(f"{user}={user}-secret\n" for user in ("admin", "muster", "bob"))
        for name, text in ("users", users), ("password", "muster-secret"):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(text)
        secured = {"authorizer.class.name": "standard", "super.users": "User:admin", "sasl.users.file": "users"}
        self.broker = self.enterContext(Host(self.folder, COMMON | secured, name="broker").start())
        self.admin = self.broker.connect().log_in_with_plain("admin")
        shape = {"NumPartitions": 1, "ReplicationFactor": 1}
        enabled = [{"Name": "errors.deadletterqueue.group.enable", "Value": "true"}]
        topics = [shape | {"Name": "jobs"}, shape | {"Name": "dlq.jobs", "Configs": enabled}]
        self.must("CreateTopics", {"Topics": topics, "timeoutMs": 10_000})
        self.topic_id = self.must("Metadata", {"Topics": [{"Name": "jobs"}]})["Topics"][0]["TopicId"]
        resources = THE_CLUSTER, (TOPIC, LITERAL, "*"), (GROUP, LITERAL, "*")
        self.create(BOB_READS_TOPIC, BOB_READS_GROUP, *(acl("User:muster", one, ALL, ALLOW) for one in resources))

    def must(self, api: str, request: Message) -> Message:
        response = self.admin.call(api, request)
        self.assertFalse(any(error_codes(response)), response)
        return response

    def create(self, *acls: Message) -> None:
        self.must("CreateAcls", {"Creations": acls})

    def delete(self, *acls: Message) -> None:
        self.must("DeleteAcls", {"Filters": acls})

    def produce(self) -> None:
        request = {"Acks": 1, "TopicData": [{"Name": "jobs", "PartitionData": [{"Records": BATCH}]}]}
        self.assertFalse(any(error_codes(self.admin.call("Produce", request, 9))))

    def coordinator(self) -> Host:
        return self.broker

    def start_worker(self, configs: dict[str, str]) -> None:
        """Returns when bob holds the only job."""
        self.host = self.coordinator()
        changes = [
            {"Name": name, "Value": value}
            for name, value in (configs | {"share.auto.offset.reset": "earliest"}).items()
        ]
        alter = {"Resources": [{"ResourceType": GROUP_CONFIG, "ResourceName": "workers", "Configs": changes}]}
        admin = self.host.connect().log_in_with_plain("admin")
        admin.call("FindCoordinator", {"Key": "workers"}, 3)
        wait_for("the configs", lambda: not any(error_codes(admin.call("IncrementalAlterConfigs", alter, 1))))
        self.bob = self.host.connect().log_in_with_plain("bob")
        join = MEMBER | {"SubscribedTopicNames": ["jobs"]}
        wait_for(
            "an assignment",
            lambda: (self.bob.call("ShareGroupHeartbeat", join, 1)["Assignment"] or {}).get("TopicPartitions"),
        )
        self.produce()
        wait_for("the job", lambda: self.jobs_in(self.fetch(0)))

    def fetch(self, epoch: int, wait_ms: int = 500) -> Message:
        request = MEMBER | {
            "ShareSessionEpoch": epoch,
            "MaxWaitMs": wait_ms,
            "MinBytes": 1,
            "MaxRecords": 100,
            "BatchSize": 100,
            "Topics": [{"TopicId": self.topic_id, "Partitions": [{}]}],
        }
        return self.bob.call("ShareFetch", request, 1)

    def jobs_in(self, response: Message) -> list[Message]:
        return [
            run for topic in response["Responses"] for part in topic["Partitions"] for run in part["AcquiredRecords"]
        ]

    def revoke_while_waiting(self, right: Message, error: int, configs: dict[str, str]) -> None:
        self.start_worker(configs)
        self.acknowledge(1)
        with ThreadPoolExecutor(1) as pool:
            waiting = pool.submit(self.fetch, 2, 20_000)
            time.sleep(0.5)
            self.delete(right)
            time.sleep(REVOCATION_S)
            self.assertFalse(waiting.done())
            self.produce()
            self.assertEqual(self.jobs_in(waiting.result()), [])
        self.assertIn(error, error_codes(self.fetch(3)))

    def acknowledge(self, kind: int) -> None:
        batches = [{"FirstOffset": 0, "LastOffset": 0, "AcknowledgeTypes": [kind]}]
        topics = [{"TopicId": self.topic_id, "Partitions": [{"AcknowledgementBatches": batches}]}]
        response = self.bob.call("ShareAcknowledge", MEMBER | {"ShareSessionEpoch": 1, "Topics": topics}, 1)
        self.assertFalse(any(error_codes(response)), response)

    def test_a_waiting_fetch_gets_no_job_without_the_right_on_the_topic(self) -> None:
        self.revoke_while_waiting(BOB_READS_TOPIC, TOPIC_AUTHORIZATION_FAILED, {})

    def test_a_waiting_fetch_of_an_ordered_group_gets_no_job_without_the_right_on_the_group(self) -> None:
        self.revoke_while_waiting(BOB_READS_GROUP, GROUP_AUTHORIZATION_FAILED, {"share.ordering": "key"})


class Asking(Embedded):
    authorization = "ask"

    def settings(self) -> dict[str, object]:
        return {
            **COMMON,
            "upstream.bootstrap.servers": self.broker.bootstrap,
            "upstream.security.protocol": "SASL_PLAINTEXT",
            "upstream.sasl.username": "muster",
            "upstream.sasl.password.file": self.folder / "password",
            "upstream.authorization": self.authorization,
            "upstream.metadata.interval.ms": 500,
            "super.users": "User:admin",
        }

    def coordinator(self) -> Host:
        gateway = self.enterContext(Host(self.folder, self.settings(), name="gateway").start())
        gateway.await_ready()
        return gateway

    def is_alerting(self) -> bool:
        return ALERTING in self.host.http("GET", "/metrics").text

    def test_neither_the_start_nor_the_check_passes_without_the_right_to_list_acls(self) -> None:
        self.create(CANNOT_LIST)
        for command in "serve", "check":
            words = command_line([command, "--data-dir", self.folder / "refused"], self.settings())
            done = subprocess.run(words, capture_output=True, text=True, timeout=TIMEOUT_S, check=False)
            self.assertNotEqual(done.returncode, 0)
            self.assertRegex(done.stdout + done.stderr, "service principal lacks (the right )?DESCRIBE on the cluster")

    def test_losing_that_right_alerts_and_a_revocation_still_ends_delivery(self) -> None:
        self.start_worker({})
        self.create(CANNOT_LIST)
        wait_for("the alert", self.is_alerting)
        self.assertIn("obstacle: the service principal lacks DESCRIBE on the cluster", self.host.log())
        self.assertEqual(self.host.http("GET", "/readyz").status, 200)
        self.delete(BOB_READS_TOPIC)
        time.sleep(REVOCATION_S)
        self.produce()
        self.assertEqual(self.jobs_in(self.fetch(1)), [])
        self.delete(CANNOT_LIST)
        self.create(BOB_READS_TOPIC)
        wait_for("the alert to end", lambda: not self.is_alerting())
        wait_for("the job", lambda: self.jobs_in(self.fetch(0)))

    def test_a_dead_letter_waits_for_the_right_across_a_crash(self) -> None:
        self.create(CANNOT_WRITE)
        self.start_worker({"errors.deadletterqueue.topic.name": "dlq.jobs"})
        self.acknowledge(REJECT)
        self.host.await_log("dead-letter topic dlq.jobs: the service principal lacks WRITE on it")
        wait_for("the alert", self.is_alerting)
        self.host.kill()
        self.host = self.coordinator()
        wait_for("the letter to wait", lambda: self.host.metric("muster_share_dead_letters_waiting") == 1)
        self.delete(CANNOT_WRITE)
        wait_for("the letter to go", lambda: self.host.metric("muster_share_dead_letters_waiting") == 0)
        latest = {"ReplicaId": -1, "Topics": [{"Name": "dlq.jobs", "Partitions": [{"Timestamp": -1}]}]}
        self.assertEqual(self.must("ListOffsets", latest)["Topics"][0]["Partitions"][0]["Offset"], 1)


class Copying(Asking):
    authorization = "acls"


if __name__ == "__main__":
    unittest.main(warnings="ignore")
