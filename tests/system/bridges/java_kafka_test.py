"""Classes written for Kafka's interfaces: Kafka's own from their unmodified jars, and those that Muster refuses."""

import base64
import subprocess
import unittest

from support.host import CHECKOUT, Host
from system.bridges import jars

COORDINATOR = "org.apache.kafka.coordinator.group."
CONSUMER = "org.apache.kafka.clients.consumer."


class JavaKafka(jars.JarTest):
    @classmethod
    def setUpClass(cls):
        cls.libraries = jars.kafka_jars(
            "kafka-group-coordinator",
            "kafka-clients",
            "kafka-group-coordinator-api",
            "kafka-server-common",
            "slf4j-api",
        )
        cls.coordinator, cls.clients = cls.libraries[:2]
        cls.classes = jars.compile_java([jars.FIXTURES / "ForKafka.java", *jars.EXAMPLES.glob("*.java")], cls.libraries)

    def of_kafka(self, jar, name):
        return jar, "--class", name, "--classpath", jars.joined(self.libraries)

    def ours(self, name):
        return self.of_kafka(jars.write_jar(self.work / "mine.jar", self.classes), name)

    def check(self, jar, name):
        self.muster("plugin", "check", "--deadline-ms", 60000, *self.of_kafka(jar, name))
        self.assertIn("spread at most 1 in 100% of runs", self.log)

    def test_uniform_passes_the_check(self):
        self.check(self.coordinator, COORDINATOR + "assignor.UniformAssignor")

    def test_simple_passes_the_check(self):
        self.check(self.coordinator, COORDINATOR + "assignor.SimpleAssignor")

    def test_sticky_tasks_passes_the_check(self):
        self.check(self.coordinator, COORDINATOR + "streams.assignor.StickyTaskAssignor")

    def test_cooperative_sticky_passes_the_check(self):
        self.check(self.clients, CONSUMER + "CooperativeStickyAssignor")

    def test_uniform_serves_real_clients(self):
        config = self.work / "muster.toml"
        config.write_text(
            f'[options]\ngroup.consumer.assignors = ["apache/uniform", "uniform/uniform"]\n[[plugin]]\nname = "apache"\n'
            f'path = "{self.coordinator}"\nclass = "{COORDINATOR}assignor.UniformAssignor"\n'
            f'classpath = ["{self.coordinator.parent}/*"]\n'
        )
        quick = {f"group.consumer.{limit}heartbeat.interval.ms": 200 for limit in ("", "min.")}
        with Host(self.work, quick, [config]).start() as host:
            subprocess.run([CHECKOUT / "tests/clients/kit.sh", host.bootstrap, "follows", "uniform"], check=True)
            # The loaded class has the bare name, so only its build tells it from the built-in one.
            self.assertIn("apache/uniform@", host.command("group", "history", "follows", "--json").stdout)
            self.assertNotIn("fallback", host.log())

    def test_client_side_sticky_assignors_move_only_the_new_members_share_and_withhold_nothing(self):
        group = {
            "topics": {"orders": 6},
            "members": [
                {"id": "a", "assigned": {"orders": [3, 4, 5]}},
                {"id": "b", "assigned": {"orders": [0, 1, 2]}},
                "c",
            ],
        }
        for name in "StickyAssignor", "CooperativeStickyAssignor":
            run = self.assign(group, *self.of_kafka(self.clients, CONSUMER + name))["runs"][0]
            self.assertEqual([run[key] for key in ("move_count", "fewest", "most", "unassigned")], [2, 2, 2, 0], name)

    def test_a_client_side_assignor_sees_racks(self):
        group = {
            "topics": {"orders": {"partitions": 2, "racks": [["west"], ["east"]]}},
            "members": [{"id": "a", "rack": "east"}, {"id": "b", "rack": "west"}],
        }
        self.assertEqual(
            self.assigned(group, *self.of_kafka(self.clients, CONSUMER + "RangeAssignor")),
            {"a": {"orders": [1]}, "b": {"orders": [0]}},
        )

    def test_a_configurable_class_gets_its_configs(self):
        pinned = *self.ours("ForKafka$Pinned"), "--set"
        self.assertEqual(
            self.assigned(jars.SMALL_GROUP, *pinned, "pinned.configs=owners=b"), {"a": {}, "b": {"orders": [0]}}
        )
        self.refused("orders-0 was assigned to both 'a' and 'b'", *pinned, "pinned.configs=owners=a,b")
        self.refused("Pinned.configure refuses pinned.configs", *pinned, "pinned.configs=other=1")
        self.refused("must start with KEY=VALUE", *pinned, "pinned.configs=owners")

    def test_missing_kafka_jars_are_named(self):
        jar = self.ours("")[0]
        self.refused(
            "add kafka-group-coordinator-api, kafka-clients and slf4j-api to classpath",
            jar,
            "--class",
            "ForKafka$Pinned",
        )
        self.refused("ForKafka$Pinned", jar)
        self.muster(
            "plugin",
            "describe",
            self.coordinator,
            "--class",
            COORDINATOR + "assignor.UniformAssignor",
            "--classpath",
            jars.joined([path for path in self.libraries if "server-common" not in path.name]),
            fails=True,
        )
        self.assertIn("add kafka-server-common to classpath", self.log)

    def test_what_needs_the_client_is_refused_by_a_check_of_the_configuration(self):
        streams = self.of_kafka(
            *jars.kafka_jars("kafka-streams"), "org.apache.kafka.streams.processor.internals.StreamsPartitionAssignor"
        )
        for (jar, _, name, _, classpath), reason in (
            (self.ours("ClientSideCapacity"), "subscriptionUserData returns data from the client's process"),
            (self.ours("ForKafka$TellsMembers"), "returns assignment user data"),
            (streams, "set group.protocol=streams"),
        ):
            (self.work / "muster.toml").write_text(
                f'[[plugin]]\npath = "{jar}"\nclass = "{name}"\nclasspath = {classpath.split(":")}\n'
            )
            self.muster("check", "muster.toml", fails=True)
            self.assertIn(reason, self.log)

    def test_a_class_that_only_listens_runs_with_a_warning(self):
        self.assertEqual(
            self.assigned(jars.SMALL_GROUP, *self.ours("ForKafka$Listens")),
            {"a": {"orders": [0, 1]}, "b": {"orders": [2, 3]}},
        )
        self.assertIn("ForKafka$Listens.onAssignment is never called", self.log)
        self.assertNotIn("onAssignment was called", self.log)

    def test_the_port_of_the_manual_assigns_as_its_original(self):
        group = {
            "topics": {"orders": 8},
            "members": [
                {
                    "id": name,
                    "tags": {"capacity": str(capacity)},
                    "user_data": base64.b64encode(bytes([capacity])).decode(),
                }
                for name, capacity in (("a", 3), ("b", 1))
            ],
        }
        expected = {"a": {"orders": [0, 1, 2, 4, 5, 6]}, "b": {"orders": [3, 7]}}
        original = *self.ours("ClientSideCapacity"), "--set"
        self.assertEqual(self.assigned(group, *original, "capacity.user.data=sent"), expected)
        self.assertEqual(self.assigned(group, *self.ours("Capacity")), expected)
        self.assertEqual(self.assigned(group, *original, "capacity.user.data=computed")["b"], {"orders": [1, 3, 5, 7]})

    def test_the_first_example_of_the_manual_lets_a_new_member_wait(self):
        source = self.work / "Patient.java"
        example = (CHECKOUT / "docs/java.md").read_text().split("```java\n")[1].split("```")[0]
        source.write_text("import java.util.*;\nimport org.muster.assignor.*;\n" + example)
        patient = jars.write_jar(self.work / "patient.jar", jars.compile_java([source]), "Muster-Assignor: Patient\n")
        group = {
            "now_ms": 100_000,
            "topics": {"orders": 2},
            "members": [{"id": "a", "joined_ms": 1}, {"id": "b", "joined_ms": 90_000}],
        }
        self.assertEqual(self.assigned(group, patient), {"a": {"orders": [0, 1]}, "b": {}})
        self.assertEqual(len(self.assigned({**group, "steps": [{"wait_ms": 50_000}]}, patient)["b"]["orders"]), 1)


if __name__ == "__main__":
    jars.require_jdk()
    unittest.main()
