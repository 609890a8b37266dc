"""What a Python assignor sees, and what it is told when it is wrong."""

import json
import os
import re
import sys
import tempfile
import unittest
from pathlib import Path

from support.host import CHECKOUT, MUSTER

sys.path.append(str(CHECKOUT / "sdk/python"))
os.environ["MUSTER"] = str(MUSTER)
from muster_assignor.testing import AssignorFailed, Group  # noqa: E402


class Package(unittest.TestCase):
    def script(self, kind, statement, attributes="", name="mine"):
        path = Path(self.enterContext(tempfile.TemporaryDirectory())) / f"{name}.py"
        path.write_text(
            f"import json, logging, random, sys\nfrom muster_assignor import *\nclass Mine({kind}Assignor):\n"
            f"    {attributes}\n    def assign(self, group):\n        {statement}\n"
        )
        return path

    def seen(self, kind, expression, attributes="", **group):
        """Returns the value of `expression` during a run, with the reprs of the package's objects."""
        stock = {"Consumer": "uniform", "Share": "simple", "Streams": "sticky"}[kind]
        statement = (
            f"logging.info('seen %s.', json.dumps({expression}, default=repr)); return group.assign_with('{stock}')"
        )
        log = Group(self.script(kind, statement, attributes), **group).assign().log
        return json.loads(re.search(r"seen (.*)\.", log)[1])

    def test_a_consumer_assignor_sees_every_input(self):
        members, partitions, rest = self.seen(
            "Consumer",
            "[[(m.id, m.instance_id, m.instance_rank, m.client_id, m.client_host, m.rack, m.joined_ms, m.tags, m.user_data.hex(),"
            " sorted(t.name for t in m.topics), m.partitions) for m in group.members],"
            " [(p.number, p.owner, p.racks, p.leader_rack, p.committed_offset, p.end_offset, p.lag, p.produce_rate)"
            " for p in group.topics['t'].partitions], [group.id, group.now_ms, group.topics['u'].subscribers]]",
            "wants_loads = True",
            id="g",
            now_ms=9000,
            topics={
                "u": 1,
                "t": {
                    "partitions": 2,
                    "racks": [["east", "west"], []],
                    "committed_offsets": [3, None],
                    "end_offsets": 10,
                    "produce_rates": [0.5, None],
                    "leader_racks": ["west", None],
                },
            },
            members=[
                "a",
                {
                    "id": "bü",
                    "instance_id": "i",
                    "client_id": "c",
                    "client_host": "/10.0.0.1",
                    "rack": "west",
                    "joined_ms": 8000,
                    "tags": {"k": "v"},
                    "user_data": "AP8=",
                    "topics": ["t"],
                    "assigned": {"t": [1]},
                },
            ],
        )
        self.assertEqual(
            members[1], ["bü", "i", 0, "c", "/10.0.0.1", "west", 8000, {"k": "v"}, "00ff", ["t"], ["<partition t-1>"]]
        )
        self.assertEqual(members[0][:4] + members[0][5:], ["a", None, 1, "a", None, 0, {}, "", ["t", "u"], []])
        self.assertEqual(
            partitions,
            [[0, None, ["east", "west"], "west", 3, 10, 7, 0.5], [1, "<member bü>", [], None, None, 10, None, None]],
        )
        self.assertEqual(rest, ["g", 9000, ["<member a>"]])

    def test_a_share_assignor_sees_all_owners_and_what_is_assignable(self):
        self.assertEqual(
            self.seen(
                "Share",
                "[(p.owners, p.assignable) for p in group.partitions]",
                topics={"t": {"partitions": 2, "unassignable": [1]}},
                members=[{"id": name, "assigned": {"t": [0]}} for name in "ab"],
            ),
            [[["<member a>", "<member b>"], True], [[], False]],
        )

    def test_a_streams_assignor_sees_every_input(self):
        members, parts, rest = self.seen(
            "Streams",
            "[[(m.process_id, m.tags, m.active, m.standby, m.warmup, list(m.task_offsets.items()),"
            " list(m.task_end_offsets.values())) for m in group.members],"
            " [(s.id, s.stateful, s.source_topics, s.runners, [(t.owner, t.lag) for t in s.tasks])"
            " for s in group.subtopologies.values()],"
            " [group.num_standby_replicas, group.num_warmup_replicas, group.acceptable_recovery_lag, group.rack_aware_tags]]",
            "wants_loads = True",
            num_standby_replicas=1,
            num_warmup_replicas=3,
            acceptable_recovery_lag=7,
            rack_aware_tags=["zone"],
            subtopologies={
                "0": {"tasks": 2, "stateful": True, "source_topics": ["in"], "committed_offsets": 1, "end_offsets": 5},
                "1": 1,
            },
            members=[
                {
                    "id": "a",
                    "process": "p",
                    "tags": {"zone": "z"},
                    "assigned": {"0": [0]},
                    "standby": {"0": [1]},
                    "task_offsets": {"0_1": 5},
                    "task_end_offsets": {"0_1": 6},
                },
                {"id": "b", "process": "q", "subtopologies": ["0"], "warmup": {"0": [0]}},
            ],
        )
        self.assertEqual(
            members,
            [
                ["p", {"zone": "z"}, ["<task 0_0>"], ["<task 0_1>"], [], [["<task 0_1>", 5]], [6]],
                ["q", {}, [], [], ["<task 0_0>"], [], []],
            ],
        )
        self.assertEqual(parts[0], ["0", True, ["in"], ["<member a>", "<member b>"], [["<member a>", 4], [None, 4]]])
        self.assertEqual((parts[1][1], parts[1][3]), (False, ["<member a>"]))
        self.assertEqual(rest, [1, 3, 7, ["zone"]])

    def test_every_kind_sees_progress_and_its_memo_and_gives_reasons(self):
        progress = {"ages_ms": [None, 40], "advanced_ms": [None, 7], "commit_rates": [None, 0], "end_offsets": 9}
        progress |= {"paused": [0], "age_at_least": [1]}
        for kind, stock, topics, units, name in (
            ("Consumer", "uniform", "topics", "partitions", "t-"),
            ("Share", "simple", "topics", "partitions", "t-"),
            ("Streams", "sticky", "subtopologies", "tasks", "t_"),
        ):
            statement = (
                "[group.explain(u, repr((u.age_ms, u.age_is_lower_bound, u.advanced_ms, u.commit_rate, u.paused,"
                f" u.end_offset))) for u in group.{units}];"
                f" group.remember(group.memo + bytes([255])); return group.assign_with('{stock}')"
            )
            script = self.script(kind, statement, "wants_progress = True")
            with self.subTest(kind):
                group = Group(script, members=["a"], memo=b"\0", **{topics: {"t": {units: 2, **progress}}})
                result = group.assign()
                self.assertEqual((result.memo, group.memo), (b"\0\xff", b"\0\xff"))
                self.assertEqual(
                    result.reasons,
                    {f"{name}0": "(None, False, None, None, True, 9)", f"{name}1": "(40, True, 7, 0.0, False, 9)"},
                )

    def test_options_have_their_types(self):
        declared = (
            "b = BoolOption('b', False); i = IntOption('i', 4, scope='host'); f = FloatOption('f', 1, scope='group');"
            " s = StringOption('s', ''); l = ListOption('l', [], one_of=['x', 'y'])"
        )
        for options, values in (
            ({}, [False, 4, 1.0, "", []]),
            ({"b": True, "i": -5, "f": 0.25, "group.s": "é", "l": ["y", "x"]}, [True, -5, 0.25, "é", ["y", "x"]]),
        ):
            self.assertEqual(
                self.seen(
                    "Consumer",
                    "[self.b, self.i, self.f, self.s, self.l]",
                    declared,
                    topics={"t": 1},
                    members=["a"],
                    options=options,
                ),
                values,
            )

    def test_the_order_of_sets_is_the_same_in_every_process(self):
        first, second = (
            self.seen(
                "Consumer",
                "[list({m.id for m in group.members}), list(set(group.members[::-3]))]",
                topics={"t": 1},
                members=[f"m{n}" for n in range(30)],
            )
            for _ in range(2)
        )
        self.assertEqual(first, second)

    def test_a_script_may_have_the_name_of_a_module_that_it_imports(self):
        script = self.script(
            "Consumer", "return {group.partitions[0]: random.Random(1).choice(group.members)}", name="random"
        )
        self.assertEqual(Group(script, topics={"t": 1}, members=["a"]).assign().counts, {"a": 1})

    def test_a_script_can_end_its_own_processes(self):
        self.assertEqual(
            self.seen(
                "Consumer",
                "self.end()",
                "def end(self): import subprocess; child = subprocess.Popen(['sleep', '50']);"
                " child.terminate(); return child.wait()",
                topics={"t": 1},
                members=["a"],
            ),
            -15,
        )

    def test_a_mistake_is_told_with_its_remedy(self):
        for kind, statement, message in (
            ("Consumer", "pass", "must be a dict from partitions to members, but is None"),
            (
                "Consumer",
                "return {group.members[0]: group.partitions}",
                "<member a>, which is not in this run's group.partitions",
            ),
            ("Consumer", "return {group.partitions[0]: 'a'}", "has 'a' where it needs an element of group.members"),
            ("Consumer", "return {}", "t-0"),
            (
                "Consumer",
                "group.partitions[0].lag",
                "mine.py:6: to read offsets, lag or produce rates, set wants_loads",
            ),
            ("Consumer", "group.assign_with('nowhere')", "mine.py:6: BaseAssignorError: .*nowhere"),
            ("Consumer", "group.partitions[0].age_ms", "mine.py:6: to read progress, set wants_progress"),
            ("Consumer", "group.remember('text')", "mine.py:6: remember needs bytes"),
            ("Consumer", "group.explain(group.members[0], 'why')", "explain needs a partition or task of this run"),
            (
                "Consumer",
                "group.remember(bytes(2**22 + 1)); return group.assign_with('range')",
                "memo has 4194305 bytes",
            ),
            ("Consumer", "sys.exit(1)", "mine.py:6: SystemExit: 1"),
            (
                "Share",
                "return {group.partitions[0]: group.members[0]}",
                "must have a list of members for <partition t-0>",
            ),
            ("Streams", "return {}", "must be a TaskPlan"),
        ):
            units = {"subtopologies" if kind == "Streams" else "topics": {"t": 1}}
            with self.subTest(statement), self.assertRaisesRegex(AssignorFailed, message):
                Group(self.script(kind, statement), members=["a"], **units).assign()

    def test_a_script_needs_exactly_one_class_of_its_kind(self):
        script = self.script("Consumer", "pass")
        for text, message in (
            (script.read_text() + "class Other(ConsumerAssignor): pass", "several consumer assignors: Mine, Other"),
            ("x = 1", "defines no subclass of ConsumerAssignor"),
            ("import os; print('last words'); os._exit(5)", "exited with status 5 while loading.*last words"),
        ):
            script.write_text(text)
            with self.subTest(text), self.assertRaisesRegex(AssignorFailed, message):
                Group(script, topics={"t": 1}, members=["a"]).assign()


if __name__ == "__main__":
    unittest.main()
