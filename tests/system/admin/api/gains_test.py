"""What previews, shadows and `muster assign` say of the busiest member, and what a shadow's moves count."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.host import MUSTER
from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.previewed_groups import repeating, traffic
from system.admin.wire_members import StreamsMember, join_consumer_group

BY_RATE = "consumer.assignor.lag.aware.balance=rate"
IMPORTS = """
import time
from muster_assignor import ConsumerAssignor, ShareAssignor, StreamsAssignor, TaskPlan
"""
TAGGED = """
def place(group, stock, give_all):
    chosen = [member for member in group.members if member.tags.get("takes") == "all"]
    return give_all(chosen[0]) if chosen else group.assign_with(stock)

class Consumer(ConsumerAssignor):
    name = "my-consumer"
    def assign(self, group):
        return place(group, "uniform", lambda member: dict.fromkeys(group.partitions, member))

class Share(ShareAssignor):
    name = "my-share"
    def assign(self, group):
        return place(group, "simple", lambda member: dict.fromkeys(group.partitions, [member]))

class Streams(StreamsAssignor):
    name = "my-streams"
    def assign(self, group):
        return place(group, "sticky", lambda member: TaskPlan(dict.fromkeys(group.tasks, member)))
"""
SLOW = """
class Slow(ConsumerAssignor):
    def assign(self, group):
        time.sleep(0.3)
        return group.assign_with("uniform")
"""
PEEKS = """
class Peeks(ConsumerAssignor):
    def _run(self, *arguments):
        self.wants_loads = True  # The host was told otherwise.
        return super()._run(*arguments)
    def assign(self, group):
        assert all(partition.end_offset is None for partition in group.partitions)
        return group.assign_with("uniform")
"""


def peak(before, after, partial=False):
    return {"before": before, "after": after, "partial": partial}


class LiveGroups(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        plugins = []
        for name, text in ("tagged.py", TAGGED), ("slow.py", SLOW), ("peeks.py", PEEKS):
            (folder / name).write_text(IMPORTS + text)
            plugins += ["--plugin", str(folder / name)]
        cls.host = cls.enterClassContext(
            Host(
                {
                    "offsets.topic.num.partitions": 4,
                    "store.sync": "os",
                    "group.consumer.assignors": "uniform,range",
                    "group.share.assignors": "simple",
                    "group.streams.assignors": "sticky,my-streams",
                },
                arguments=plugins,
            )
        )
        cls.host.create_topic("orders", 4)
        cls.host.produce("orders", dict.fromkeys(range(4), 10))

    def dry_run(self, *words):
        done = self.host.command("group", "rebalance", *words, "--dry-run")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout) if "--json" in words else done.stdout

    def join(self, kind, group, name, topic="orders"):
        """Adds a member that commits nothing, and waits until all partitions are shared evenly."""
        if kind in ("consumer", "classic"):
            self.host.consumer(group, [topic], kind, {"client.id": name})
        else:
            connection = self.host.connect()
            connection.client_id = name.encode()
            state = {"GroupId": group, "MemberId": name, "SubscribedTopicNames": [topic]}
            self.enterContext(
                repeating(
                    StreamsMember(connection, group, name, [{"SubtopologyId": "0", "SourceTopics": [topic]}]).heartbeat
                    if kind == "streams"
                    else lambda: state.update(MemberEpoch=connection.call("ShareGroupHeartbeat", state)["MemberEpoch"])
                )
            )
        return wait_for(
            f"{name} to get its part",
            lambda: self.host.get(group_path(group, "members"))["members"],
            until=lambda members: (
                any(each["client_id"] == name for each in members)
                and all(
                    [one["state"] for one in each["placements"]] == ["owned"] * (4 // len(members)) for each in members
                )
            ),
        )

    def start_at_zero(self, kind, group, topic="orders"):
        done = self.host.command(
            "group", "reset-offsets", group, "--create", kind, "--topic", topic, "--to-earliest", "--execute"
        )
        self.assertEqual(done.returncode, 0, done.stderr)

    def shadow(self, group, epochs_ago=0):
        return wait_for(
            "the shadow",
            lambda: self.host.get(group_path(group)),
            until=lambda seen: seen["shadow"]["epoch"] == seen["report"]["epoch"] - epochs_ago,
        )["shadow"]["result"]

    def test_every_type_previews_tags_and_has_a_shadow_that_agrees(self):
        for kind in ("consumer", "classic", "share", "streams"):
            with self.subTest(kind):
                prefix = "consumer" if kind == "classic" else kind
                self.start_at_zero(kind, kind)
                self.host.set_group_config(kind, f"{prefix}.assignor.shadow", f"my-{prefix}")
                for name in ("east", "west"):
                    self.join(kind, kind, name)
                result = self.shadow(kind)
                self.assertEqual((result["moves"], result["busiest"]), (0, {"lag": peak(20, 20), "rate": peak(0, 0)}))

                mine, tags = (kind, "--assignor", f"my-{prefix}"), f"{prefix}.member.tags"
                gain = "lag 40 (before: 20), rate 0/s (before: 0/s)\n"
                self.assertIn(f"busiest   {gain}", self.dry_run(*mine, "--set", f"{tags}=e*:zone=a, west:takes=all"))
                self.assertIn("moves     0\n", self.dry_run(*mine))
                refused = self.host.command("group", "rebalance", *mine, "--dry-run", "--set", f"{tags}=west")
                self.assertEqual((refused.returncode, tags in refused.stderr), (1, True))

                self.host.set_group_config(kind, tags, "west:takes=all")
                wait_for("the shadow to differ", lambda kind=kind: self.shadow(kind)["moves"] == 2)
                described = self.host.command("group", "describe", kind).stdout
                self.assertIn(f"busiest member: {gain.strip()}; the assignment piles ", described)
                self.assertEqual(
                    self.host.get(group_path(kind, "dry-run"), assignor=f"my-{prefix}")["busiest"]["lag"], peak(20, 40)
                )
                self.assertIn("moves     0\n", self.dry_run(*mine, "--set", f"{tags}="))
        self.assertEqual(self.host.get("/api/v1/groups", search="classic")["groups"][0]["client_assignor"], "range")

    def test_a_shadow_is_compared_with_a_slower_assignor_and_with_the_result_of_a_swap(self):
        self.host.set_group_config("swapped", "consumer.assignor.name", "slow")
        self.host.set_group_config("swapped", "consumer.assignor.shadow", "my-consumer")
        for name in ("east", "west"):
            self.join("consumer", "swapped", name)
            self.assertEqual(self.shadow("swapped")["moves"], 0)
        self.host.set_group_config("swapped", "consumer.assignor.name", "failover")
        wait_for("the difference", lambda: self.shadow("swapped", epochs_ago=1)["moves"] == 2)

    def test_unknown_lag_is_not_zero_and_only_an_assignor_that_asks_sees_loads(self):
        for group, offsets, text in [
            ("none", {}, "unknown,"),
            ("done", {0: 10}, "unknown,"),
            ("some", {0: 3}, "at least 7 "),
        ]:
            if offsets:
                self.host.commit(group, "orders", offsets)
            self.join("consumer", group, "east")
            self.assertIn(f"busiest   lag {text}", self.dry_run(group, "--assignor", "peeks"))
        self.assertEqual(self.host.get(group_path("done", "dry-run"))["busiest"]["lag"], peak(None, None))

    def test_the_first_preview_has_rates(self):
        self.host.create_topic("skewed", 4)
        self.join("consumer", "hot", "east", "skewed")
        members = self.join("consumer", "hot", "west", "skewed")
        with traffic(self.host.bootstrap, "skewed", members[0]["assigned"]["skewed"]):
            rate = self.dry_run("hot", "--assignor", "lag-aware", "--set", BY_RATE, "--json")["busiest"]["rate"]
        self.assertTrue(0 < rate["after"] < rate["before"], rate)


class Fleets(unittest.TestCase):
    def test_all_groups_get_rates_from_one_run_each(self):
        host = self.enterContext(
            Host({"offsets.topic.num.partitions": 4, "store.sync": "os", "assignor.wait.ms": 5000})
        )
        connection = host.connect()
        for name in "abcdefgh":
            host.create_topic(name, 1)
        host.commit("a", "a", {0: 0})
        for name in "abcdefgh":
            join_consumer_group(connection, name, "m", name)
        wait_for("the first targets", lambda: host.metric("muster_assignor_runs_total") == 8)
        rows = host.command("group", "rebalance", "--all", "--dry-run").stdout
        self.assertEqual(rows.count("0 (before: 0)  0/s (before: 0/s)"), 8, rows)
        self.assertEqual(host.metric("muster_assignor_runs_total"), 16)


class Files(unittest.TestCase):
    def assign(self, topic, members, *words):
        return subprocess.run(
            [MUSTER, "assign", "--input", "-", "--assignor", *words],
            text=True,
            capture_output=True,
            check=False,
            input=json.dumps({"topics": {"t": topic}, "members": members}),
        )

    def first_run(self, *arguments):
        return json.loads(self.assign(*arguments, "--json").stdout)["assignors"][0]["groups"][0]["runs"][0]

    def test_a_skewed_split_differs_from_an_even_one(self):
        members = [{"id": "a", "assigned": {"t": [0, 1]}}, {"id": "b", "assigned": {"t": [2, 3]}}]
        topic = {"partitions": 4, "end_offsets": 1000, "produce_rates": [900, 900, 5, 5]}
        text = self.assign(topic, members, "lag-aware", "--set", BY_RATE, "--against", "uniform").stdout
        self.assertRegex(text, r"busiest rate +9[01]\d/s \(before: 1800/s\) +1800/s \(before: 1800/s\)")
        self.assertNotIn("busiest lag", text)

    def test_members_of_a_share_group_get_equal_parts_of_a_partition(self):
        topic = {"partitions": 1, "produce_rates": 1, "committed_offsets": 10, "end_offsets": 100}
        self.assertEqual(
            self.first_run(topic, 3, "simple")["busiest"], {"lag": peak(None, 30), "rate": peak(None, 0.33)}
        )

    def test_extreme_loads_do_not_overflow(self):
        topic = {
            "partitions": 3,
            "produce_rates": [1e308, 1e308, None],
            "committed_offsets": 0,
            "end_offsets": 2**63 - 1,
        }
        self.assertEqual(
            self.first_run(topic, 1, "range")["busiest"], {"lag": peak(None, 9e18), "rate": peak(None, 9e18, True)}
        )

    def test_leader_racks_are_checked_and_counted(self):
        members = [{"id": "a", "rack": "e"}, {"id": "b", "rack": "w"}]
        for leaders, percent in [(["e", None, "w", "w"], 75), (["w", "e"], 50), ([None], None)]:
            self.assertEqual(
                self.first_run({"partitions": 4, "leader_racks": leaders}, members, "range")["leader_rack_percent"],
                percent,
            )
        for leaders, cause in [
            (["e"], "partition 1 has no replica in rack 'e'"),
            (["e", "w", "e"], "more entries"),
            ([["e"]], "expected"),
        ]:
            refused = self.assign({"partitions": 2, "racks": [["e"], ["w"]], "leader_racks": leaders}, members, "range")
            self.assertRegex(refused.stderr, f"topics.t.leader_racks.*{cause}")


if __name__ == "__main__":
    unittest.main()
