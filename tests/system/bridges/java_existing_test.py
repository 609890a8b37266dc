"""Client-side classes written for older releases of Kafka, and the life of their instances."""

import re
import subprocess
import unittest

from support.wait import wait_for
from system.bridges import faults, jars

RELEASES = "2.4.1", "2.5.1", "2.8.2", "3.3.2", "3.9.1", "current"
JOINED = {
    "topics": {"orders": 6},
    "members": [{"id": "a", "assigned": {"orders": [3, 4, 5]}}, {"id": "b", "assigned": {"orders": [0, 1, 2]}}, "c"],
}


def clients(release):
    if release == "current":
        return jars.kafka_jars("kafka-clients", "slf4j-api")
    return jars.libraries(f"kafka-clients-{release}", "slf4j-api-1.7.36")


class JavaExisting(jars.JarTest):
    @classmethod
    def setUpClass(cls):
        cls.classes = {
            **jars.compile_java([jars.FIXTURES / "ForKafka2.java"], clients("2.5.1")),
            **jars.compile_java([jars.FIXTURES / "ForOldInterface.java"], clients("2.3.1")),
        }

    def plugin(self, name, release="2.5.1"):
        return (
            jars.write_jar(self.work / "mine.jar", self.classes),
            "--class",
            name,
            "--classpath",
            jars.joined(clients(release)),
        )

    def check_is_sticky(self, *plugin):
        runs = self.assign({**JOINED, "steps": ["rebalance"]}, *plugin)["runs"]
        self.assertEqual([(run["move_count"], run["fewest"], run["most"]) for run in runs], [(2, 2, 2), (0, 2, 2)])

    def test_every_release_runs_a_class_of_2_5_and_its_own_cooperative_one(self):
        for release in RELEASES:
            with self.subTest(release):
                self.check_is_sticky(*self.plugin("ForKafka2$ReusesBuffer", release))
                self.assertNotIn("lack", self.log)
                self.check_is_sticky(
                    *self.plugin("org.apache.kafka.clients.consumer.CooperativeStickyAssignor", release)
                )
                self.assertNotIn("a new instance for each member", self.log)

    def test_the_interface_of_2_3_is_named_with_any_jars(self):
        for release in "2.3.1", "2.5.1", "current":
            self.refused("the interface of kafka-clients 2.3 and older", *self.plugin("ForOldInterface", release))

    def test_an_override_either_takes_effect_or_is_refused(self):
        self.assertEqual(
            len(self.assigned(jars.SMALL_GROUP, *self.plugin("ForKafka2$Weighted", "3.3.2"))["a"]["orders"]), 3
        )
        for release in "3.9.1", "current":
            self.refused(
                "overrides assign(Map, Map), which AbstractStickyAssignor never calls",
                *self.plugin("ForKafka2$Weighted", release),
            )
        self.assertEqual(self.assigned(jars.SMALL_GROUP, *self.plugin("ForKafka2$Failover", "current"))["a"], {})

    def test_a_method_that_the_jars_lack_is_named_before_it_is_called(self):
        self.assign(jars.SMALL_GROUP, *self.plugin("ForKafka2$Polls", "current"))
        self.assertIn("KafkaConsumer.poll, which the Kafka jars on the classpath lack", self.log)

    def test_the_cluster_has_the_leaders_racks(self):
        orders = {"partitions": 2, "racks": [["east", "west"]], "leader_racks": ["west", "east"]}
        self.assign({"topics": {"orders": orders}, "members": 1}, *self.plugin("ForKafka2$PrintsLeaders"))
        self.assertIn("leaders [west, east]", self.log)

    def test_instances_grow_with_neither_members_nor_runs_and_checks_get_the_configs_of_runs(self):
        counts = []
        for members, runs in (2, 1), (20, 9):
            group = {"id": "g", "topics": {"orders": 40}, "members": members, "steps": ["rebalance"] * runs}
            self.assign(group, *self.plugin("ForKafka2$Measuring"), "--set", "group.measuring.configs=limit=5")
            configs = re.findall(r"configured \S+ with (.*)", self.log)
            self.assertEqual(len({text.replace("group.id=muster-check", "group.id=g") for text in configs}), 1, configs)
            self.assertNotIn("for [trial]", self.log)
            counts.append(len(configs))
        self.assertEqual(counts[0], counts[1])

    def test_a_class_that_remembers_more_than_its_last_assignment_stays_sticky(self):
        self.check_is_sticky(*self.plugin("ForKafka2$OncePerGeneration"))
        self.assertIn("gets a new instance for each member", self.log)

    def test_only_a_jvm_with_many_unclosed_instances_is_replaced(self):
        groups = [{"id": f"g{number}", **jars.SMALL_GROUP} for number in range(200)]
        for name, jvms in ("Measuring", 2), ("Closes", 1):
            self.assign(groups, *self.plugin("ForKafka2$" + name))
            self.assertEqual(len(set(re.findall(r"configured (\d+)/\d+ with {group.id=g[1-9]", self.log))), jvms)
            self.assertEqual("the JVM is replaced" in self.log, jvms == 2)

    def test_previews_shadows_and_trials_neither_use_nor_evict_the_instance_of_real_runs(self):
        with self.serving(*self.plugin("ForKafka2$Measuring")) as host:
            consumer = faults.Consumer(host.connect(), "g")

            def instances(run):
                consumer.heartbeat()
                return re.findall(rf"assigned by (\d+/\d+).*run={run}", host.log())

            def group(command, *arguments):
                self.muster("group", command, "g", "--server", host.bootstrap, *arguments)

            def rebalance():
                before = len(instances("real"))
                group("rebalance")
                wait_for("a real run", lambda: len(instances("real")) > before)

            wait_for("an assignment", consumer.heartbeat)
            group("rebalance", "--dry-run")
            self.assertNotIn("FAILS", self.log)
            for number in range(20):
                group("rebalance", "--dry-run", "--set", f"measuring.configs=number={number}")
            rebalance()
            self.assertEqual(len(set(instances("real"))), 1)
            self.muster("reload", "--data-dir", host.data_dir)
            rebalance()
            group("config", "--set", "consumer.assignor.name=uniform", "--set", "consumer.assignor.shadow=measuring")
            wait_for("a shadow run", lambda: instances("shadow"))
            self.assertGreater(len(instances("dry")), 21)
            self.assertFalse(set(instances("real")) & {*instances("dry"), *instances("shadow")})

    def test_a_class_of_2_5_serves_real_clients_from_its_jars_and_reads_offsets_with_them(self):
        quick = {f"group.consumer.{limit}heartbeat.interval.ms": 200 for limit in ("", "min.")}
        with self.serving(*self.plugin("ForKafka2$Failover"), settings=quick) as host:
            self.muster(
                "group",
                "config",
                "g",
                "--server",
                host.bootstrap,
                "--set",
                f"failover.configs=bootstrap.servers={host.bootstrap}",
            )
            subprocess.run(
                [
                    "java",
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    jars.joined(clients("current")),
                    jars.FIXTURES / "FailoverPair.java",
                    host.bootstrap,
                ],
                check=True,
                timeout=120,
            )
            self.assertIn("read 4 end offsets", host.log())
            self.assertNotIn("fallback", host.log())


if __name__ == "__main__":
    jars.require_jdk()
    unittest.main()
