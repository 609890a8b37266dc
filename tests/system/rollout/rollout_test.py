"""rollout_test.py LANG KIND|released: takes a template, or the last release's examples, through the manual's rollout.

STEPS follows docs/assignors.md and docs/reloading.md. projects.py has the table of the assignors.
"""

import json
import re
import sys
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from support.host import Host
from support.record_batch import batch
from support.wait import wait_for
from system.admin.wire_members import checked
from system.bridges.jars import joined
from system.faults.reload.deployments import command, join
from system.rollout.projects import (
    JAVA_FOR_KAFKA,
    counting_version,
    released_examples,
    require_toolchain,
    template,
    version,
)

LANG, KIND = sys.argv.pop(1), sys.argv.pop(1)
STOCK = {"consumer": "uniform", "share": "simple", "streams": "sticky"}
SETTINGS = {
    "offsets.topic.num.partitions": 1,
    "store.sync": "os",
    "group.streams.initial.rebalance.delay.ms": 0,
    **{f"group.{kind}.assignment.interval.ms": 0 for kind in STOCK},
}
MEMBERS = "a", "b"
PARTITIONS = 4
REFUSED = 3


class Member:
    """A member of the group "g", of any kind. It takes what it is given, and gives up at once what it is told to."""

    def __init__(self, host, kind, name):
        self._connection, self._api = host.connect(), f"{kind.title()}GroupHeartbeat"
        lists = "TopicPartitions", "ActiveTasks", "StandbyTasks", "WarmupTasks"
        self._state = {"GroupId": "g", "MemberId": name, **dict.fromkeys(lists, [])}
        join = self._state | {
            "RebalanceTimeoutMs": 300_000,
            "SubscribedTopicNames": ["orders"],
            "ProcessId": name,
            "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": ["orders"]}]},
        }
        wait_for("a coordinator", lambda: self._connection.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
        self._follow(
            wait_for("the join", lambda: self._connection.call(self._api, join), until=lambda got: not got["ErrorCode"])
        )

    def heartbeat(self):
        self._follow(checked(self._connection.call(self._api, self._state)))

    def partitions(self):
        return {n for part in self._state["TopicPartitions"] + self._state["ActiveTasks"] for n in part["Partitions"]}

    def _follow(self, response):
        given = response | (response.get("Assignment") or {})
        names = "MemberEpoch", "TopicPartitions", "ActiveTasks"
        self._state |= {name: given[name] for name in names if given.get(name) is not None}


@contextmanager
def heartbeating(members):
    stopping = threading.Event()

    def repeat():
        while not stopping.wait(0.1):
            for member in members:
                member.heartbeat()

    with ThreadPoolExecutor(1) as thread:
        heartbeats = thread.submit(repeat)
        try:
            yield
        finally:
            stopping.set()
            heartbeats.result()


class Rollout(unittest.TestCase):
    def test_every_step(self):
        sources = Path(self.enterContext(tempfile.TemporaryDirectory()))
        if KIND == "released":
            for project, first in released_examples(sources, LANG):
                with self.subTest(example=project.source.name):
                    self.roll_out(project, first)
        else:
            project = template(sources, LANG, KIND)
            self.roll_out(project, version(project))

    def roll_out(self, project, first):
        self.project, self.first = project, first
        self.kind, self.name, self.stock = project.kind, project.assignor, STOCK[project.kind]
        with tempfile.TemporaryDirectory() as work:
            self.config = Path(work, "muster.toml")
            self.file = Path(work, project.source.stem + project.language.suffix)
            self.config.touch()
            with Host(Path(work), SETTINGS, [self.config]).start() as self.host:
                self.host.await_ready()
                command(self.host, "topic", "create", "orders", "--partitions", PARTITIONS)
                self.commit_the_start()
                self.members = [Member(self.host, self.kind, name) for name in MEMBERS]
                with heartbeating(self.members):
                    self.await_assignor(self.stock)
                    for step in self.STEPS:
                        if step is Rollout.count_runs and KIND == "released":
                            continue  # Only the templates have the edits for it.
                        print(f"{project.source.name}: {step.__name__}", flush=True)
                        step(self)

    def commit_the_start(self):
        """A partition has an age only once the group has an offset for it."""
        start = [{"PartitionIndex": n, "CommittedOffset": 0, "StartOffset": 0} for n in range(PARTITIONS)]
        request = {"GroupId": "g", "Topics": [{"Name": "orders", "TopicName": "orders", "Partitions": start}]}
        api, version, key = (
            ("AlterShareGroupOffsets", 0, "Responses") if self.kind == "share" else ("OffsetCommit", 9, "Topics")
        )
        connection = self.host.connect()
        wait_for("a coordinator", lambda: connection.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
        wait_for(
            "the commit",
            lambda: connection.call(api, request, version)[key],
            until=lambda topics: [p["ErrorCode"] for t in topics for p in t["Partitions"]] == [0] * PARTITIONS,
        )

    def group(self, verb, *words):
        return json.loads(command(self.host, "group", verb, "g", *words, "--json"))

    def configure(self, *assignors):
        keys = f"classpath = '{joined(self.project.classpath)}'\n" if self.project.classpath else ""
        listed = f"group.{self.kind}.assignors = {json.dumps(assignors)}\n" if assignors else ""
        self.config.write_text(
            f"[[plugin]]\nname = 'mine'\npath = '{self.file}'\n{keys}[options]\n{self.project.options}{listed}"
        )

    def reload(self, *flags, status=0):
        """With the default time, a busy machine could leave none for the outlook."""
        return command(self.host, "reload", "--try-for", 50, *flags, status=status)

    def reload_without_a_doubt(self):
        said = self.reload()
        self.assertIn(f"tried assignor mine/{self.name} on 1 of 1 live groups\n", said)
        self.assertNotRegex(said, "warning|only with their present members")

    def await_assignor(self, name, until=lambda group: not group["assignor_fault"]):
        """Waits until the members have all partitions from that assignor, and returns its build."""
        return wait_for(
            f"the members to follow {name}",
            lambda: self.group("describe"),
            until=lambda group: (
                (group["assignor"], group["state"]) == (name, "Stable")
                and until(group)
                and len(set().union(*(member.partitions() for member in self.members))) == PARTITIONS
            ),
        )["assignor_build"]

    def load(self):
        self.file.write_bytes(self.first)
        self.configure()
        self.assertNotIn("warning", self.reload())
        self.assertEqual(self.group("describe")["assignor_wanted"], self.stock)

    def preview(self):
        preview = self.group("rebalance", "--assignor", self.name, "--dry-run")
        self.assertEqual([run["fault"] for run in preview["outlook"]], [None] * 3)
        self.assertEqual((preview["assignor"], preview["unassigned"], preview["warning"]), (self.name, 0, None))
        self.assertEqual(self.group("describe")["assignor"], self.stock)

    def keep_pairs_together(self):
        """Another group asks for `range`. The assignor gets it only if it splits no pairs, or with the config."""
        if self.kind != "consumer":
            return
        command(self.host, "topic", "create", "payments", "--partitions", PARTITIONS)
        connection, members = self.host.connect(), "xyz"
        for member in members:
            join(connection, "pairs", member, assignor="range", SubscribedTopicNames=["orders", "payments"])
        swap = "group", "rebalance", "pairs", "--assignor", self.name
        if "co.partitioned" in command(self.host, *swap, "--dry-run"):
            self.assertIn("co.partitioned", command(self.host, *swap, status=1))
            command(self.host, "group", "config", "pairs", "--set", "consumer.assignor.co.partitioned=true")
        command(self.host, *swap)
        group = json.loads(command(self.host, "group", "describe", "pairs", "--json"))
        self.assertEqual(group["assignor"], self.name)
        for row in group["members"]:
            self.assertEqual(row["target"].get("orders"), row["target"].get("payments"))
        for member in members:
            checked(
                connection.call("ConsumerGroupHeartbeat", {"GroupId": "pairs", "MemberId": member, "MemberEpoch": -1})
            )
        command(self.host, "group", "config", "pairs", "--delete", "consumer.assignor.name")

    def shadow(self):
        self.group("config", "--set", f"{self.kind}.assignor.shadow={self.name}")
        shadow = wait_for(
            "the shadow's result",
            lambda: self.group("describe")["assignor_shadow"],
            until=lambda shadow: shadow and shadow["epoch"] is not None,
        )
        self.assertEqual((shadow["name"], shadow["fault"]), (self.name, None))
        self.group("config", "--delete", f"{self.kind}.assignor.shadow")

    def swap_and_take_it_back(self):
        self.assertIsNone(self.group("rebalance", "--assignor", self.name)["warning"])
        self.first_build = self.await_assignor(self.name)
        self.group("config", "--delete", f"{self.kind}.assignor.name")
        self.await_assignor(self.stock)

    def watch_a_swap(self):
        watched = self.group("rebalance", "--assignor", self.name, "--watch", "5s", "--max-lag", "5s")
        self.assertEqual((watched["outcome"], watched["in_force"]), ("kept", self.name))
        self.group("config", "--delete", f"{self.kind}.assignor.name")
        self.await_assignor(self.stock)

    def make_it_the_default(self):
        self.configure(self.name, self.stock)
        self.reload_without_a_doubt()
        self.assertEqual(self.await_assignor(self.name), self.first_build)

    def reload_a_good_version(self):
        self.file.write_bytes(version(self.project, fails_with=100))
        self.reload_without_a_doubt()
        self.second_build = self.await_assignor(self.name, lambda group: group["assignor_build"] != self.first_build)
        self.assertEqual(self.host.metric("muster_assignor_faults_total"), 0)

    def reload_broken_versions(self):
        for more, cause in (1, "with one member more: "), (0, "(?!with one member|from nothing)"):
            self.file.write_bytes(version(self.project, fails_with=len(MEMBERS) + more))
            self.assertRegex(self.reload(status=REFUSED), f"group 'g', assignor mine/{self.name}: {cause}")
            self.assertEqual(self.await_assignor(self.name), self.second_build)

    def force_the_broken_version(self):
        self.assertIn("warning: this configuration fails", self.reload("--force"))
        # A class with one of Kafka's interfaces may leave partitions unassigned, so its group freezes.
        freezes = self.project.language is JAVA_FOR_KAFKA
        self.await_assignor(self.name if freezes else self.stock, lambda group: group["assignor_fault"])

    def roll_back(self):
        self.file.write_bytes(self.first)
        self.reload_without_a_doubt()
        self.assertEqual(self.await_assignor(self.name), self.first_build)

    def count_runs(self):
        self.file.write_bytes(counting_version(self.project))
        records = [{"Index": n, "Records": batch()} for n in range(PARTITIONS)]
        produce = {"Acks": 1, "TimeoutMs": 60_000, "TopicData": [{"Name": "orders", "PartitionData": records}]}
        self.host.connect().call("Produce", produce, 9)
        self.reload_without_a_doubt()
        self.await_assignor(self.name, lambda group: group["assignor_build"] != self.first_build)
        # The reload's run was the first, and the join moves something in a later one.
        self.members.append(Member(self.host, self.kind, "c"))
        wait_for(
            "a reason with a count and an age",
            lambda: command(self.host, "group", "history", "g"),
            until=re.compile(r"run ([2-9]|\d\d+), age [1-9]").search,
        )
        self.assertFalse(self.group("describe")["assignor_fault"])

    def retire(self):
        self.config.write_text("")
        self.assertNotIn("warning", self.reload())
        self.await_assignor(self.stock)

    STEPS = (
        load,
        preview,
        keep_pairs_together,
        shadow,
        swap_and_take_it_back,
        watch_a_swap,
        make_it_the_default,
        reload_a_good_version,
        reload_broken_versions,
        force_the_broken_version,
        roll_back,
        count_runs,
        retire,
    )


if __name__ == "__main__":
    require_toolchain(LANG)
    unittest.main()
