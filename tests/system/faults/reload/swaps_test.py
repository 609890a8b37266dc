"""What an operator learns before a swap of assignors can do harm, and which assignor then runs."""

import json
import re
import shutil
import struct
import unittest

from support.host import CHECKOUT
from support.wait import wait_for
from system.faults.reload.deployments import ALL_TO_FIRST, FAULTS, await_assignor, command, configuration, script
from system.faults.reload.live_groups_test import OneHost

TOGETHER = "consumer.assignor.co.partitioned"


class Swaps(OneHost):
    def group(self, verb, *words, name="g"):
        said = command(self.host, "group", verb, name, *words)
        return json.loads(said) if "--json" in words else said

    def serve_pair(self, text):
        self.serve(text)
        self.join("g")
        self.join("g", member="b")


class Outlook(Swaps):
    def test_a_fault_that_only_a_change_of_members_reaches_is_refused(self):
        self.serve_pair(script())
        for condition, fault, cause in (
            ("len(group.members) == 3", "misspelt", "with one member more: mine.py:8: NameError"),
            ("len(group.members) == 3", "hangs", "with one member more: no result within"),
            ("len(group.members) == 1", "exits", "with one member fewer: .*status 3"),
            ("not any(p.owner for p in group.partitions)", "invalid", "from nothing: .*no owner"),
        ):
            with self.subTest(cause):
                self.mine.write_text(script(f"if {condition}: {FAULTS[fault]}"))
                self.assertRegex(self.unchanged_by(), f"group 'g', assignor mine/mine: {cause}")

    def test_a_fault_that_the_running_code_has_too_only_warns_and_hides_no_other(self):
        self.serve_pair(script("assert len(group.members) < 3"))
        self.mine.write_text(script("assert len(group.members) == 2"))
        self.assertIn("with one member fewer", self.unchanged_by())
        self.mine.write_text(script("assert len(group.members) != 3"))
        self.assertRegex(command(self.host, "reload"), "warning: both .*\n.*with one member more")
        for words in (
            ["rebalance", "--dry-run"],
            ["rebalance", "--assignor", "mine"],
            ["config", "--set", "consumer.assignor.name=mine"],
        ):
            self.assertRegex(
                self.group(*words), "warning.* the assignor fails with one member more: mine.py:8: AssertionError"
            )

    def test_crashes_in_an_outlook_do_not_hold_the_real_group_back(self):
        self.serve_pair(script())
        self.mine.write_text(script("if len(group.members) != 2 or not group.partitions[0].owner: os._exit(3)"))
        command(self.host, "reload", "--force")
        self.assertEqual(self.group("rebalance", "--dry-run").count("FAILS"), 3)
        self.assertEqual(self.group("rebalance", "--json")["assignor"], "mine")
        self.assertEqual(self.host.metric("muster_assignor_faults_total"), 0)

    def test_every_type_of_group_has_one_and_its_newcomer_has_ids_of_its_own(self):
        def distinct(*names):
            return f"assert all(len({{getattr(m, name) for m in group.members}}) == len(group.members) for name in {names})"

        self.serve(
            script(distinct("id", "instance_id", "instance_rank"))
            + script(distinct("id"), "Share", "simple")
            + script(distinct("id", "process_id"), "Streams", "sticky"),
            share=["mine"],
            streams=["mine"],
        )
        for kind in "Consumer", "Share", "Streams":
            self.group("config", "--set", f"{kind.lower()}.assignment.interval.ms=0", name=kind)
            self.join(kind, kind=kind, InstanceId="pod-19")
            self.join(kind, kind=kind, member="b", InstanceId="pod-1")
            outlook = self.group("rebalance", "--dry-run", "--json", name=kind)["outlook"]
            self.assertEqual(
                [row["fault"] or tuple(row["result"].values()) for row in outlook],
                [(1, 1, 2, 0), (2, 4, 4, 0), (4, 2, 2, 0)],
                kind,
            )


class Names(Swaps):
    def await_build(self, pattern, name="g"):
        return wait_for(
            pattern,
            lambda: self.group("describe", "--json", name=name)["assignor_build"],
            until=re.compile(pattern).fullmatch,
        )

    def test_a_script_that_is_named_like_a_built_in_has_the_name_and_each_use_says_so(self):
        self.serve_pair(script())
        (own := self.work / "weighted.py").write_text(script(ALL_TO_FIRST))
        self.config.write_text(configuration([self.mine, own]))
        command(self.host, "reload")
        full_name = "weighted-2/weighted"
        warning = f"warning.*means {full_name}, not weighted/weighted;"
        for flags in ["--dry-run"], []:
            self.assertRegex(self.group("rebalance", "--assignor", "weighted", *flags), warning)
        self.assertRegex(self.group("config", "--set", "consumer.assignor.shadow=weighted", name="unborn"), warning)
        self.config.write_text(configuration([self.mine, own], consumer=["weighted"]))
        self.assertRegex(command(self.host, "reload"), warning)
        self.await_build(f"{full_name}@.*")
        self.assertNotIn("warning", self.group("rebalance", "--assignor", "weighted/weighted"))
        (only,) = re.findall("warning.*", self.group("rebalance", "--assignor", full_name))
        self.assertIn("piles topic 'orders'", only)
        self.await_build(f"{full_name}@.*")

    def test_the_manuals_canary_is_told_apart_taken_back_and_promoted(self):
        page = (CHECKOUT / "docs/reloading.md").read_text().replace("/usr/local/lib/muster", str(self.work))
        (tables,) = re.findall(r"(?s)```toml\n(.*?)```", page.partition("## A canary")[2])
        self.serve_pair(script())
        self.join("readers")
        (self.work / "next").mkdir()
        (self.work / "next/mine.py").write_text(script("assert len(group.members) < 2"))
        plain = self.config.read_text()
        self.config.write_text(plain + tables)
        self.assertIn("with one member more", command(self.host, "reload", status=3))
        self.assertIn("means mine/mine, not next/mine", command(self.host, "reload", "--force"))
        old, new = self.await_build("mine/mine@.{8}"), self.await_build("next/mine@.{8}", "readers")
        self.join("readers", member="b")
        self.assertIn(f"fallback  for {new}: mine.py:8: AssertionError", self.group("describe", name="readers"))
        self.config.write_text(plain)
        command(self.host, "reload")
        self.assertNotIn("next", self.group("describe", name="readers"))

        (self.work / "next/mine.py").write_text(script(ALL_TO_FIRST))
        self.config.write_text(plain + tables)
        command(self.host, "reload")
        self.await_build(f"(?!{new})next/mine@.{{8}}", "readers")
        shutil.copy(self.work / "next/mine.py", self.mine)
        self.config.write_text(plain)
        said = command(self.host, "reload")
        self.assertIn(f"(code changed) from {old[-8:]} to", said)
        self.assertNotIn("means", said)
        self.await_build(self.await_build(f"(?!{old})mine/.*"), "readers")
        self.host.stop()
        self.host.start().await_ready()
        swap = f"assignor-change +1 +{new} .* from {old} to {new}\n"
        self.assertRegex(self.group("history", name="readers"), swap)

    def test_a_canary_that_a_command_selects_is_told_apart_taken_back_and_promoted(self):
        entry = f'[[plugin]]\nname = "next"\npath = "{self.work}/next/mine.py"\n'
        selecting = "group", "rebalance", "readers", "--assignor", "next/mine"
        returning = "group", "config", "readers", "--delete", "consumer.assignor.name"
        self.serve_pair(script())
        self.join("readers")
        (self.work / "next").mkdir()
        (self.work / "next/mine.py").write_text(script("assert len(group.members) < 2"))
        plain = self.config.read_text()
        self.config.write_text(plain + entry)
        self.assertIn("means mine/mine, not next/mine", command(self.host, "reload"))
        command(self.host, *selecting)
        old, new = self.await_build("mine/mine@.{8}"), self.await_build("next/mine@.{8}", "readers")
        self.join("readers", member="b")
        self.assertIn(f"fallback  for {new}: mine.py:8: AssertionError", self.group("describe", name="readers"))
        command(self.host, *returning)
        self.assertNotIn("next", self.group("describe", name="readers"))

        (self.work / "next/mine.py").write_text(script(ALL_TO_FIRST))
        self.assertIn(f"(code changed) from {new[-8:]} to", command(self.host, "reload"))
        command(self.host, *selecting)
        shutil.copy(self.work / "next/mine.py", self.mine)
        command(self.host, "reload")
        command(self.host, *returning)
        self.config.write_text(plain)
        self.assertNotIn("warning", command(self.host, "reload"))
        self.await_build(self.await_build(f"(?!{old})mine/.*"), "readers")
        self.host.stop()
        self.host.start().await_ready()
        # For two builds of one name, the command sets the config and also forces a run. Either may swap them.
        swap = f"(assignor-change|operator) +1 +{new} .* from {old} to {new}\n"
        self.assertRegex(self.group("history", name="readers"), swap)


class CoPartitioning(Swaps):
    def test_any_assignor_keeps_the_numbers_together_among_equal_subscribers(self):
        def owners():
            return {
                (topic, number): row["id"]
                for row in self.group("describe", "--json")["members"]
                for topic, numbers in row["target"].items()
                for number in numbers
            }

        self.serve(
            script("return {p: p.topic.subscribers[p.index % len(p.topic.subscribers)] for p in group.partitions}")
        )
        for topic, partitions in ("longer", 7), ("equal", 4), ("own", 2):
            command(self.host, "topic", "create", topic, "--partitions", partitions)
        for member in "abc":
            self.join(
                "g", member=member, SubscribedTopicNames=["orders", "longer", "equal"] + ["own"] * (member == "c")
            )
        self.assertGreater(self.group("rebalance", "--dry-run", "--set", f"{TOGETHER}=true", "--json")["move_count"], 0)
        self.group("config", "--set", f"{TOGETHER}=true", "--set", "consumer.assignor.failover.spread=true")
        wait_for("the reassignment", lambda: f"options   {TOGETHER}=true" in self.group("describe"))
        for assignor in "mine", "spread", "lag-aware", "weighted", "failover", "uniform", "range":
            self.group("rebalance", "--assignor", assignor)
            self.join("g", assignor, member=assignor, SubscribedTopicNames=["orders", "longer", "equal"])
            found = owners()
            self.assertEqual(
                found,
                {(topic, number): "c" if topic == "own" else found["longer", number] for topic, number in found},
                assignor,
            )
            self.assertEqual((len(found), len(set(found.values())) > 2), (17, True), assignor)

    def test_a_swap_that_would_split_pairs_only_later_is_refused_too(self):
        self.serve(
            script("return {p: group.members[p.index % len(group.members)] for p in group.partitions}"),
            consumer=["uniform"],
        )
        for topic in "left", "rite":
            command(self.host, "topic", "create", topic, "--partitions", 3)
        member = {
            "GroupId": "g",
            "SessionTimeoutMs": 600000,
            "RebalanceTimeoutMs": 600000,
            "MemberId": "",
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "range", "Metadata": struct.pack(">hih4sh4si", 4, 2, 4, b"left", 4, b"rite", -1)}],
        }
        self.join("other", "uniform")  # The first group creates the coordinator's topic.
        member |= self.wire.call("JoinGroup", member, 3)
        assignment = struct.pack(">hih4s4ih4s4ii", 4, 2, 4, b"left", 3, 0, 1, 2, 4, b"rite", 3, 0, 1, 2, -1)
        self.wire.call(
            "SyncGroup", {**member, "Assignments": [{"MemberId": member["MemberId"], "Assignment": assignment}]}, 2
        )
        self.assertRegex(
            self.group("describe"), "left,rite +left 0-2; rite 0-2"
        )  # As Faust writes them, with version 4.
        warning = f"the assignment with one member more splits 3 of 3 .*{TOGETHER}=true"
        self.assertRegex(self.group("rebalance", "--assignor", "mine", "--dry-run"), f"moves +0\nwarning .*{warning}")
        self.assertNotIn(
            "warning", self.group("rebalance", "--assignor", "mine", "--dry-run", "--set", f"{TOGETHER}=true")
        )
        selection = "--set", "consumer.assignor.name=mine"
        self.assertRegex(command(self.host, "group", "config", "g", *selection, status=1), warning)
        self.assertNotIn("splits", self.group("config", *selection, "--set", f"{TOGETHER}=false"))
        await_assignor(self.host, "g", "mine")
        self.assertNotIn("splits", command(self.host, "reload") + self.host.log())


if __name__ == "__main__":
    unittest.main()
