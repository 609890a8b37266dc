"""Jars on Muster's own interfaces in `muster assign`: what they see, how their class is found, and how they are refused."""

import unittest

from system.bridges import jars

FAULTY = "Muster-Assignor: Own$Faulty\n"


class JavaJars(jars.JarTest):
    @classmethod
    def setUpClass(cls):
        cls.classes = jars.compile_java([jars.FIXTURES / "Own.java"])

    def jar(self, manifest="", changed=None):
        entries = {
            name: content for name, content in {**self.classes, **(changed or {})}.items() if content is not None
        }
        return jars.write_jar(self.work / "mine.jar", entries, manifest)

    def every_kind(self):
        return self.jar(changed={"META-INF/services/org.muster.assignor.ConsumerAssignor": b"# Ours.\nOwn$EveryKind\n"})

    def test_a_consumer_assignor_sees_every_input_and_starts_from_a_part_of_the_group(self):
        first = {
            "id": "a",
            "instance_id": "i",
            "client_id": "clïent",
            "client_host": "/127.0.0.1",
            "rack": "east",
            "joined_ms": 500,
            "tags": {"tier": "canary"},
            "user_data": "AQI=",
            "assigned": {"orders": [1]},
        }
        orders = {
            "partitions": 4,
            "racks": [["east", "west"]],
            "committed_offsets": 3,
            "end_offsets": 10,
            "produce_rates": 2.5,
            "leader_racks": ["west"] * 4,
        }
        group = {
            "type": "consumer",
            "id": "g",
            "now_ms": 900,
            "topics": {"orders": orders},
            "members": [first, "b", "c"],
        }
        self.assertEqual(
            self.assigned(group, self.every_kind(), "--set", "kind.limit=6", "--set", "kind.fast=true"),
            {"a": {"orders": [0, 1]}, "b": {"orders": [2, 3]}, "c": {}},
        )
        for line in (
            "saw [g, 900, 6, 0.5, true, [x, y]]",
            "saw [a, Optional[i], clïent, /127.0.0.1, Optional[east], 500, {tier=canary}, [1, 2], [orders]]",
            "saw [orders-1, [east, west], Optional[west], 7, 2.5, Optional[a], [a, b, c]]",
            "printed",
        ):
            self.assertIn(line, self.log)

    def test_a_share_assignor_gets_only_assignable_partitions(self):
        group = {
            "type": "share",
            "topics": {"orders": {"partitions": 3, "unassignable": [1]}},
            "members": ["a", {"id": "b", "assigned": {"orders": [2]}}],
        }
        self.assertEqual(self.assigned(group, self.every_kind()), {"a": {"orders": [0, 2]}, "b": {}})
        self.assertIn("saw [[orders-0, orders-2], {orders-2=[b]}]", self.log)

    def test_a_task_that_moves_keeps_its_standby(self):
        first = {"id": "a", "process": "p", "tags": {"zone": "z"}, "assigned": {"0": [1]}, "task_offsets": {"0_1": 40}}
        group = {
            "subtopologies": {"0": {"tasks": 2, "stateful": True, "source_topics": ["orders"]}},
            "members": [first, "b"],
            "num_standby_replicas": 1,
            "rack_aware_tags": ["zone"],
        }
        members = self.assign(group, self.every_kind())["members"]
        self.assertEqual([(m["assigned"], m["standby"]) for m in members], [({}, {"0": [0, 1]}), ({"0": [0, 1]}, {})])
        self.assertIn("saw [p, {zone=z}, [0_1], {0_1=40}, [zone], 1, [orders]]", self.log)

    def test_a_secret_option_is_hidden_in_the_log(self):
        self.assigned({"type": "consumer", **jars.SMALL_GROUP}, self.every_kind(), "--set", "kind.zones=tiger,zebra")
        self.assertIn("false, [[hidden], [hidden]]]", self.log)

    def test_an_assignor_can_refuse_its_options(self):
        self.refused(
            "seven is unlucky",
            self.every_kind(),
            "--set",
            "kind.limit=7",
            group={"type": "consumer", **jars.SMALL_GROUP},
        )

    def test_a_class_that_is_not_named_or_not_there_gets_the_candidates(self):
        candidates = "the jar has Own$EveryKind, Own$FailsToStart, Own$Faulty"
        for text, arguments in (
            ("the jar does not name its assignor", ()),
            ("class Nothing is neither in the jar nor on its classpath", ("--class", "Nothing")),
            ("class Own implements no assignor interface", ("--class", "Own")),
        ):
            self.refused(text, self.jar(), *arguments)
            self.assertIn(candidates, self.log)

    def test_a_missing_dependency_is_named_before_a_run_needs_it_and_the_class_path_supplies_it(self):
        library = jars.write_jar(self.work / "library.jar", {"Own$Library.class": self.classes["Own$Library.class"]})
        without, group = {"Own$Library.class": None}, {"id": "depends", **jars.SMALL_GROUP}
        self.refused("needs class Own$Library, which is missing; add its jar to classpath", self.jar(FAULTY, without))
        self.refused("absent.jar", self.jar(FAULTY, without), "--classpath", "absent.jar")
        self.assertEqual(
            self.assigned(group, self.jar(FAULTY + f"Class-Path: {library.name}\n", without))["a"], {"orders": [1]}
        )

    def test_a_class_for_a_newer_java_is_named(self):
        original = self.classes["Own$Faulty.class"]
        newer = original[:6] + (44 + 99).to_bytes(2, "big") + original[8:]
        self.refused("is compiled for Java 99, but this is Java", self.jar(FAULTY, {"Own$Faulty.class": newer}))

    def test_a_corrupt_jar_is_named(self):
        jar = self.jar(FAULTY)
        whole = jar.read_bytes()
        for damaged in whole[: len(whole) // 2], whole.replace(b"on purpose", b"by mistake"):
            jar.write_bytes(damaged)
            self.refused("mine.jar' is corrupt or not a jar", jar)

    def test_a_failure_while_loading_has_its_stack_trace(self):
        self.refused('NumberFormatException: For input string: "many"', self.jar(), "--class", "Own$FailsToStart")
        self.assertIn("Own$FailsToStart.<clinit>(Own.java:", self.log)

    def test_a_null_result_and_an_unknown_base_are_named(self):
        self.refused("assign returned null", self.jar(FAULTY), group={"id": "returns-null", **jars.SMALL_GROUP})
        self.refused("'nobody'", self.jar(FAULTY), group={"id": "unknown-base", **jars.SMALL_GROUP})


if __name__ == "__main__":
    jars.require_jdk()
    unittest.main()
