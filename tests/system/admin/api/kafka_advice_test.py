"""`muster group advise` on plain Kafka, for a user who may only describe. Run it in `with-kafka.sh --secured 4.4.0 3`."""

import itertools
import json
import os
import subprocess
import tempfile
import unittest
from contextlib import closing
from pathlib import Path

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from support.host import MUSTER
from support.kafka_codes import ALLOW, ANY, DESCRIBE, GROUP, GROUP_CONFIG, LITERAL, PREFIXED, TOPIC
from support.kafka_wire import Connection, errors_in
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Member
from system.admin.previewed_groups import repeating

BROKERS = os.environ["KAFKA_UPSTREAM"].split(",")
CLIENT = {"bootstrap.servers": BROKERS[0]}
# The user bob may describe all groups, and the topics whose names begin with "open-".
PARTITIONS = {"open-orders": 12, "open-quiet": 1, "secret": 1}
LONGEST_SAMPLE_S = 180


def call(api, request, broker=BROKERS[0], version=None):
    with closing(Connection(broker)) as connection:
        return connection.negotiate().call(api, request, version)


def coordinator(group):
    found = wait_for(
        "a coordinator",
        lambda: call("FindCoordinator", {"Key": group}, version=3),
        until=lambda got: not errors_in(got),
    )
    return f"{found['Host']}:{found['Port']}"


def committed(group):
    response = call("OffsetFetch", {"GroupId": group}, coordinator(group), 7)
    return {
        (topic["Name"], partition["PartitionIndex"]): partition["CommittedOffset"]
        for topic in response["Topics"]
        for partition in topic["Partitions"]
    }


class DescribeOnly(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.admin = AdminClient(CLIENT)
        for created in cls.admin.create_topics([NewTopic(*topic) for topic in PARTITIONS.items()]).values():
            created.result(TIMEOUT_S)
        cls.let_bob_describe()
        cls.start_groups()
        cls.before = cls.state()
        done = cls.advise("--json")
        cls.after = cls.state()
        assert done.returncode == 0, done.stderr
        advice = json.loads(done.stdout)
        cls.groups = {one["group"]: one for one in advice["groups"]}
        cls.skipped = {one["group"]: one["reason"] for one in advice["skipped"]}

    @classmethod
    def let_bob_describe(cls):
        rule = {"Principal": "User:bob", "Host": "*", "Operation": DESCRIBE, "PermissionType": ALLOW}
        rules = [
            rule | {"ResourceType": GROUP, "ResourceName": "*", "ResourcePatternType": LITERAL},
            rule | {"ResourceType": TOPIC, "ResourceName": "open-", "ResourcePatternType": PREFIXED},
        ]
        assert not errors_in(call("CreateAcls", {"Creations": rules}))
        cls.config = Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "bob.properties"
        cls.config.write_text(
            "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\n"
            f"ssl.truststore.type=PEM\nssl.truststore.location={os.environ['KAFKA_CERTS']}/ca.pem\n"
            "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required "
            'username="bob" password="bob-secret";\n'
        )

    @classmethod
    def start_groups(cls):
        cls.steady = {}  # by coordinator
        for name in (f"steady-{number}" for number in range(20)):
            cls.steady.setdefault(coordinator(name), name)
        for name, protocol in zip(cls.steady.values(), itertools.cycle(["classic", "consumer"])):
            cls.start_member(name, "open-orders", 0, {"group.protocol": protocol})
        # Each gets 10 records a second. The slow member can do 4, and the others 20.
        for name, pause_s in {"pod-1": 0.05, "pod-2": 0.05, "pod-3": 0.25}.items():
            cls.start_member("billing", "open-orders", pause_s, {"group.protocol": "consumer", "client.id": name})
        cls.start_member("hidden", "secret", 0, {})
        cls.start_member("quiet", "open-quiet", 0, {"enable.auto.commit": False})
        cls.enterClassContext(closing(Member(CLIENT | {"group.id": "workers"}, ["open-orders"], share=True)))
        with closing(Consumer(CLIENT | {"group.id": "empty"})) as consumer:
            consumer.commit(offsets=[TopicPartition("open-orders", 0, 0)], asynchronous=False)

        # The marker gets offset 3, so the group's lag stays 1.
        producer = Producer(CLIENT | {"transactional.id": "quiet"})
        producer.init_transactions(TIMEOUT_S)
        producer.begin_transaction()
        for _ in range(3):
            producer.produce("open-quiet", "x")
        producer.commit_transaction(TIMEOUT_S)
        wait_for("the quiet group", lambda: committed("quiet") == {("open-quiet", 0): 3})
        wait_for(
            "the slow member's group", cls.owners, until=lambda got: [*map(len, got["billing"].values())] == [4] * 3
        )

        producer, turns = (
            Producer(CLIENT | {"linger.ms": 1000, "acks": 1}),
            itertools.cycle(range(PARTITIONS["open-orders"])),
        )
        cls.addClassCleanup(producer.flush, TIMEOUT_S)

        def produce():
            for partition in itertools.islice(turns, 3):
                producer.produce("open-orders", "x", partition=partition)
            producer.produce("secret", "x")
            producer.poll(0)

        cls.enterClassContext(repeating(produce, 0.1))
        for group in "billing", *cls.steady.values():
            wait_for(f"the commits of {group}", lambda group=group: len(committed(group)) == PARTITIONS["open-orders"])
        wait_for("the commits of the hidden group", lambda: committed("hidden"))
        wait_for("the share group", lambda: "workers" in cls.state()["groups"])

    @classmethod
    def start_member(cls, group, topic, pause_s, settings):
        consumer = Consumer(CLIENT | {"group.id": group, "auto.offset.reset": "earliest"} | settings)
        cls.addClassCleanup(consumer.close)
        consumer.subscribe([topic])

        def step():
            record = consumer.poll(0.5)
            if record is not None and not record.error() and "enable.auto.commit" in settings:
                consumer.commit(record, asynchronous=False)

        cls.enterClassContext(repeating(step, pause_s))

    @classmethod
    def owners(cls):
        described = cls.admin.describe_consumer_groups(["billing", "hidden", "quiet", "empty", *cls.steady.values()])
        return {
            group: {
                member.member_id: sorted(one.partition for one in member.assignment.topic_partitions)
                for member in future.result(TIMEOUT_S).members
            }
            for group, future in described.items()
        }

    @classmethod
    def state(cls):
        """All that the members and the producer leave as it is."""
        groups = {group["GroupId"]: group for broker in BROKERS for group in call("ListGroups", {}, broker)["Groups"]}
        configs = [{"ResourceType": GROUP_CONFIG, "ResourceName": group} for group in sorted(groups)]
        any_acl = dict.fromkeys(["ResourceTypeFilter", "PatternTypeFilter", "Operation", "PermissionType"], ANY)
        with closing(Consumer(CLIENT | {"group.id": "unused"})) as consumer:
            quiet_log = consumer.get_watermark_offsets(TopicPartition("open-quiet", 0), TIMEOUT_S)
        return {
            "groups": groups,
            "owners": cls.owners(),
            "offsets": [committed("quiet"), committed("empty")],
            "quiet log": quiet_log,
            "topics": {one["Name"]: len(one["Partitions"]) for one in call("Metadata", {})["Topics"]},
            "configs": call("DescribeConfigs", {"Resources": configs})["Results"],
            "acls": call("DescribeAcls", any_acl)["Resources"],
        }

    @classmethod
    def advise(cls, *words):
        server = os.environ["KAFKA_SECURED"].split(",")[0]
        return subprocess.run(
            [MUSTER, "group", "advise", *words, "--server", server, "--command-config", cls.config],
            capture_output=True,
            text=True,
            timeout=LONGEST_SAMPLE_S + TIMEOUT_S,
            check=False,
        )

    def test_the_groups_of_all_three_coordinators_are_advised(self):
        self.assertCountEqual(self.steady, BROKERS)
        self.assertCountEqual(self.groups, ["billing", "quiet", *self.steady.values()])
        for group in map(self.groups.get, self.steady.values()):
            self.assertEqual((group["verdict"], group["action"]), ("keeps up", "nothing"), group)

    def test_the_slow_member_is_named_and_its_group_comes_first(self):
        billing = self.groups["billing"]
        self.assertEqual(billing["verdict"], "slow member", billing)
        self.assertIn("pod-3", billing["evidence"])
        self.assertEqual(next(iter(self.groups)), "billing")

    def test_waits_are_marked_as_estimated(self):
        self.assertGreater(self.groups["billing"]["wait_s"], 0)
        self.assertIs(self.groups["billing"]["is_wait_estimated"], True)

    def test_a_lag_that_is_only_a_transaction_marker_is_not_stuck(self):
        self.assertEqual((self.after["offsets"][0], self.after["quiet log"]), ({("open-quiet", 0): 3}, (0, 4)))
        self.assertIn(self.groups["quiet"]["verdict"], ("keeps up", "not known yet"), self.groups["quiet"])

    def test_the_other_groups_are_skipped_with_their_reasons(self):
        self.assertCountEqual(self.skipped, ["hidden", "empty", "workers"])
        self.assertRegex(self.skipped["hidden"], "(?i)describe|authoriz")
        self.assertRegex(self.skipped["empty"], "(?i)empty|no members")
        self.assertRegex(self.skipped["workers"], "(?i)share")

    def test_nothing_on_kafka_has_changed(self):
        self.assertEqual(self.after, self.before)

    def test_an_unknown_group_is_an_error(self):
        done = self.advise("nobody")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("nobody", done.stderr)
        self.assertNotIn("nobody", self.state()["groups"])


if __name__ == "__main__":
    unittest.main()
