"""Each topic's balance in previews, the warning about a piled topic, and the periods of a shadow."""

import json
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any

from support.host import MUSTER
from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.previewed_groups import repeating, traffic
from system.admin.wire_members import StreamsMember

KINDS = ("consumer", "classic", "share", "streams")
ASSUMPTION = "all topics' records cost the same"
PERIOD_MS = 100
# Each `pile` gives the partitions of the group's largest topic to one member, and spreads the others.
PILES = """
from collections import Counter
from muster_assignor import ConsumerAssignor, ShareAssignor, StreamsAssignor, TaskPlan

def place(group, units, source):
    (largest, _), = Counter(map(source, units)).most_common(1)
    members = list(group.members)
    return {unit: members[-1 if source(unit) == largest else i % len(members)] for i, unit in enumerate(units)}

class Consumer(ConsumerAssignor):
    name, wants_loads = "pile-consumer", True
    def assign(self, group):
        return place(group, group.partitions, lambda each: each.topic)

class Share(ShareAssignor):
    name, periodic = "pile-share", True
    def assign(self, group):
        return {each: [member] for each, member in place(group, group.partitions, lambda each: each.topic).items()}

class Streams(StreamsAssignor):
    name, periodic = "pile-streams", True
    def assign(self, group):
        return TaskPlan(place(group, group.tasks, lambda each: each.subtopology))
"""
SLOW = """
import time
from muster_assignor import ConsumerAssignor

class Slow(ConsumerAssignor):
    periodic = True
    def assign(self, group):
        time.sleep(0.5)
        return group.assign_with("uniform")
"""
BROKEN = """
from muster_assignor import ConsumerAssignor

class Broken(ConsumerAssignor):
    periodic = True
    def assign(self, group):
        raise ValueError("not today")
"""


def type_of(kind: str) -> str:
    return "consumer" if kind == "classic" else kind


class LiveGroups(unittest.TestCase):
    """Three members read `clicks`, with 3 partitions, and `orders`, with 9."""

    def setUp(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        plugins = []
        for name, text in ("piles.py", PILES), ("slow.py", SLOW), ("broken.py", BROKEN):
            (folder / name).write_text(text)
            plugins += ["--plugin", str(folder / name)]
        settings = {
            "offsets.topic.num.partitions": 4,
            "store.sync": "os",
            "group.consumer.assignors": "range,uniform",
            "group.share.assignors": "simple",
            "group.streams.assignors": "balanced,pile-streams",
        }
        self.host = self.enterContext(Host(settings, token="test-token-" * 3, arguments=plugins))
        self.host.create_topic("clicks", 3)
        self.host.create_topic("orders", 9)

    def start(self, kind: str, group: str) -> None:
        topics = ["clicks", "orders"]
        for name in "abc":
            if kind == "streams":
                topology = [{"SubtopologyId": topic, "SourceTopics": [topic]} for topic in topics]
                self.enterContext(repeating(StreamsMember(self.host.connect(), group, name, topology).heartbeat))
            else:
                self.host.consumer(group, topics, kind, {"client.id": name})
        self.settle(group, [4, 4, 4])

    def settle(self, group: str, counts: list[int]) -> None:
        wait_for(
            f"{group} to settle",
            lambda: self.host.get(group_path(group, "members"))["members"],
            until=lambda members: (
                sorted([one["state"] for one in each["placements"]] for each in members)
                == [["owned"] * count for count in counts]
            ),
        )

    def muster(self, *words: str) -> str:
        done = self.host.command(*words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return str(done.stdout + done.stderr)


class Previews(LiveGroups):
    def test_a_gain_in_the_sum_of_rates_comes_with_its_assumption_and_a_warning(self) -> None:
        self.start("consumer", "app")
        with traffic(self.host.bootstrap, "clicks", [0, 1] * 20), traffic(self.host.bootstrap, "orders", range(9)):
            text = self.muster("group", "rebalance", "app", "--assignor", "pile-consumer", "--dry-run")
            control = self.muster("group", "rebalance", "app", "--assignor", "uniform", "--dry-run")
        self.assertIn(
            "warning   the assignment piles topic 'orders' onto few members: one of 3 gets 9 of its 9 partitions"
            " (before: 3)\n",
            text,
        )
        self.assertRegex(text, f"busiest   .*, if {ASSUMPTION}\n")
        self.assertRegex(text, r"RATE\norders +9 +3 +0 to 9 \(before: 3\), PILED +100% \(before: 3\d%\)\nclicks ")
        self.assertIn("muster simulate", text)
        self.assertRegex(control, r"\norders +9 +3 +3 \(before: 3\) ")
        self.assertNotRegex(control, "warning|PILED")

    def test_every_type_of_group_and_every_kind_of_preview_warns(self) -> None:
        for kind in KINDS:
            with self.subTest(kind):
                self.start(kind, kind)
                pile, config = f"pile-{type_of(kind)}", f"{type_of(kind)}.assignor.name"
                warning = f"piles {'sub-topology' if kind == 'streams' else 'topic'} 'orders'"
                plan = self.host.get(group_path(kind, "dry-run"), assignor=pile)
                self.assertIn(warning, plan["warning"])
                self.assertEqual((plan["topics"]["count"], plan["topics"]["piled"]), (2, 1))
                worst = plan["topics"]["worst"][0]
                self.assertEqual(
                    (worst["name"], worst["subscribers"], worst["after"]), ("orders", 3, {"least": 0, "most": 9})
                )
                self.assertEqual(self.host.get(group_path(kind, "dry-run"))["topics"]["piled"], 0)
                tried = self.host.post(group_path(kind, "set-config"), name=config, value=pile, dry_run="true")
                self.assertIn(warning, tried["warning"])
                fleet = self.muster("group", "rebalance", "--all", "--assignor", pile, "--dry-run")
                self.assertRegex(fleet, f"\n{kind} .* orders: 0 to 9 .*{warning}")
                self.assertIn(f"assume that {ASSUMPTION}", fleet)

                self.assertIn(warning, self.muster("group", "config", kind, "--set", f"{config}={pile}"))
                self.settle(kind, [1, 1, 10])
                self.assertNotIn("warning", self.muster("group", "rebalance", kind, "--dry-run"))

    def test_a_swap_warns_only_if_it_piles(self) -> None:
        self.start("consumer", "app")
        self.assertNotIn("warning", self.muster("group", "config", "app", "--set", "consumer.assignor.name=uniform"))
        self.assertIn("piles topic 'orders'", self.muster("group", "rebalance", "app", "--assignor", "pile-consumer"))
        self.assertNotIn("warning", self.muster("group", "config", "app", "--set", "consumer.assignor.name=range"))


class PeriodicShadows(LiveGroups):
    def shadow(self, group: str, kind: str, assignor: str) -> None:
        self.host.set_group_config(group, f"{type_of(kind)}.assignor.period.ms", str(PERIOD_MS))
        self.host.set_group_config(group, f"{type_of(kind)}.assignor.shadow", assignor)

    def runs(self, assignor: str) -> float:
        lines = self.host.get("/metrics").splitlines()
        name = f'_assignments{{assignor="{assignor}",role="shadow"}}'
        return sum(float(line.split()[-1]) for line in lines if name in line)

    def await_runs(self, assignor: str, count: int) -> None:
        wanted = self.runs(assignor) + count
        wait_for(f"{count} runs of {assignor}", lambda: self.runs(assignor) >= wanted)

    def test_it_runs_in_every_period_and_leaves_no_trace(self) -> None:
        for kind in KINDS:
            with self.subTest(kind):
                self.start(kind, kind)
                pile, history = f"pile-{type_of(kind)}", self.host.get(group_path(kind, "history"))["rebalances"]
                self.shadow(kind, kind, pile)
                self.await_runs(pile, 2)
                commits, log = self.host.metric("muster_store_commit_seconds_count"), self.host.log()
                self.await_runs(pile, 5)
                self.assertEqual(self.host.metric("muster_store_commit_seconds_count"), commits)
                self.assertEqual(self.host.log(), log)
                self.assertEqual(log.count(f"group {kind}: epoch"), 1)
                self.assertEqual(len(self.host.get(group_path(kind, "history"))["rebalances"]), len(history))
                self.assertRegex(self.muster("group", "describe", kind), f"shadow .*{ASSUMPTION}; .* piles .*'orders'")
                self.host.set_group_config(kind, f"{type_of(kind)}.assignor.period.ms", "0")

    def test_its_figures_stay_current_and_it_goes_on_after_a_restart(self) -> None:
        def lag(group: str) -> Any:
            result = self.host.get(group_path(group))["shadow"]["result"]
            return result and result["busiest"]["lag"]["after"]

        for kind in KINDS[:2]:
            self.host.commit(kind, "orders", {0: 0})
            self.start(kind, kind)
            self.shadow(kind, kind, "pile-consumer")
        wait_for("the first results", lambda: lag("consumer") == lag("classic") == 0)
        self.host.produce("orders", {0: 7})
        wait_for("the new lag", lambda: lag("consumer") == lag("classic") == 7)
        self.host.crash_and_restart()
        self.host.produce("orders", {0: 1})
        wait_for("the lag after the restart", lambda: lag("consumer") == lag("classic") == 8)

    def test_others_run_once_and_a_slow_or_failing_one_does_not_run_more_often(self) -> None:
        for kind in KINDS[:2]:
            self.start(kind, kind)
        for kind in KINDS[:2]:
            for assignor in ("uniform", "broken"):
                with self.subTest(kind=kind, assignor=assignor):
                    before = self.runs(assignor)
                    self.shadow(kind, kind, assignor)
                    wait_for("its run", lambda name=assignor, before=before: self.runs(name) > before)
                    time.sleep(5 * PERIOD_MS / 1000)
                    settled = self.runs(assignor)
                    time.sleep(5 * PERIOD_MS / 1000)
                    self.assertEqual(self.runs(assignor), settled)
            with self.subTest(kind=kind, assignor="slow"):
                self.shadow(kind, kind, "slow")
                self.await_runs("slow", 3)
                before = self.runs("slow")
                self.host.set_group_config(kind, "consumer.assignor.shadow", "uniform")
                wait_for("the next shadow", lambda kind=kind: self.host.get(group_path(kind))["shadow"]["result"])
                self.assertLessEqual(self.runs("slow"), before + 2)


class Files(unittest.TestCase):
    def test_muster_assign_shows_each_topic_and_warns(self) -> None:
        group = {
            "topics": {
                "clicks": {"partitions": 2, "produce_rates": 100},
                "orders": {"partitions": 6, "produce_rates": 1},
            },
            "members": [
                {"id": "a", "assigned": {"clicks": [0], "orders": [0, 1, 2]}},
                {"id": "b", "assigned": {"clicks": [1], "orders": [3, 4, 5]}},
            ],
        }

        def assign(*words: str) -> str:
            command = [str(MUSTER), "assign", "--input", "-", "--assignor", *words]
            return subprocess.run(command, text=True, capture_output=True, check=True, input=json.dumps(group)).stdout

        text = assign("failover", "--against", "uniform")
        self.assertRegex(text, r"topic orders +0 to 6 \(before: 3\), rate 100% \(before: 50%\) +3 \(before: 3\)")
        self.assertIn(f"assume that {ASSUMPTION}\nwarning: failover: the assignment piles topic", text)
        self.assertNotIn("warning: uniform", text)
        run = json.loads(assign("uniform", "--json"))["assignors"][0]["groups"][0]["runs"][0]
        self.assertEqual((run["busiest_assumes"], run["topics"]["count"], run["topics"]["piled"]), (ASSUMPTION, 2, 0))


if __name__ == "__main__":
    unittest.main()
