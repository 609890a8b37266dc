"""An assignor and its groups are deployed, changed and reverted with nothing but the file and `muster reload`."""

import json
import subprocess
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support.host import MUSTER, Host
from support.wait import wait_for
from system.faults.classic.classic_member import ClassicMember
from system.faults.reload.deployments import (
    LONG_SESSIONS,
    TOKEN,
    HostWithToken,
    await_assignor,
    command,
    history,
    join,
    script,
    table,
    traces,
)

REFUSED = 3
NAME = "consumer.assignor.name"
SETTINGS = {
    **LONG_SESSIONS,
    "offsets.topic.num.partitions": 6,
    "group.consumer.assignment.interval.ms": 0,
    "group.streams.initial.rebalance.delay.ms": 0,
    "group.initial.rebalance.delay.ms": 0,
}
# Between them, these use all six shards.
BILLING = [f"billing-{number}" for number in range(6)]
# It fails for a size of 0, and refuses 7.
MINE = script(
    "1 / self.size",
    attributes="size = IntOption('mine.size', 1)\n    def validate(self): assert self.size != 7, 'mine.size is odd'",
)
PLUGIN = '[[plugin]]\npath = "mine.py"\n'


def deployed(size):
    return PLUGIN + table(["billing", "billing-*"], {NAME: "mine", "mine.size": size})


class Deployment(unittest.TestCase):
    hosts: list[Host]
    reload_flags: tuple[object, ...] = ()

    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, text, hosts=None):
        for host in hosts or self.hosts:
            (host.work / "mine.py").write_text(MINE)
            (host.work / "muster.toml").write_text(text)

    def run_command(self, *words, status=0):
        return command(self.hosts[0], *words, status=status)

    def reload(self, text, *flags, status=0):
        self.write(text)
        return self.run_command("reload", *self.reload_flags, *flags, status=status)

    def join(self, groups, expected="uniform", **how):
        for group in groups:
            join(self.hosts[0].connect(), group, **how)
            await_assignor(self.hosts[0], group, expected)

    def epochs(self, groups):
        return {group: history(self.hosts[0], group)[0][0] for group in groups}

    def reassigns(self, text, groups, assignor):
        before = self.epochs(groups)
        said = self.reload(text)
        for group, epoch in before.items():
            await_assignor(self.hosts[0], group, assignor, epoch)
        return said

    def configs(self, group):
        rows = json.loads(self.run_command("group", "config", group, "--json"))["configs"]
        return {row["name"]: (row["value"], row["source"], row["table"]) for row in rows}

    def changes_nothing(self, text, groups, *flags, status=REFUSED):
        def state():
            return traces(self.hosts, groups), [self.configs(group) for group in groups]

        before = state()
        said = self.reload(text, *flags, status=status)
        self.assertEqual(state(), before)
        return said

    def revert_an_assignor_that_withholds(self):
        """Such an assignor's groups freeze on a host that merely lacks it."""
        self.join(BILLING)
        for host in self.hosts:
            (host.work / "withholds.py").write_text(script(attributes="leaves_unassigned = True"))
        self.reassigns('[[plugin]]\npath = "withholds.py"\n' + table("*", {NAME: "withholds"}), BILLING, "withholds")
        self.reassigns("", BILLING, "uniform")

    def deploy_change_and_revert(self):
        self.join([*BILLING, "other"])
        everyone, untouched = [*BILLING, "other"], self.epochs(["other"])

        said = self.changes_nothing(deployed(2), everyone, "--dry-run", status=0)
        self.assertIn(f"group 'billing-3': {NAME} from (default) to mine; mine.size from (default) to 2", said)
        self.assertIn("6 previewed", said)
        self.assertNotIn("other", said)
        self.assertNotIn("match no group", self.reassigns(deployed(2), BILLING, "mine"))
        self.assertEqual(self.configs("billing-0")[NAME], ("mine", "file", "muster.toml:5"))
        self.join(["billing"], "mine")

        fails_once = table("billing-3", {"mine.size": 0}) + deployed(3)
        self.assertRegex(self.changes_nothing(fails_once, everyone), "group 'billing-3', .*ZeroDivisionError")
        self.assertRegex(self.changes_nothing(deployed(7), everyone), "muster.toml:3: .*mine.size is odd")
        self.assertIn("muster.toml:6: ", self.changes_nothing(deployed("many"), everyone))
        self.assertIn("muster.toml:3: ", self.changes_nothing(deployed(2).removeprefix(PLUGIN), everyone))

        said = self.reassigns(deployed(3) + table("biling", {NAME: "range"}), BILLING, "mine")
        self.assertRegex(said, r"match no group:\n.*muster.toml:7: biling\n")
        self.assertIn("mine.size=3", self.run_command("group", "describe", "billing-0"))

        self.assertIn("retired assignor mine/mine", self.reassigns("", [*BILLING, "billing"], "uniform"))
        self.assertEqual([self.configs(group) for group in BILLING], [{}] * len(BILLING))
        self.assertEqual(self.epochs(["other"]), untouched)


class OneHost(Deployment):
    def setUp(self):
        super().setUp()
        self.hosts = [Host(self.work, SETTINGS, [self.work / "muster.toml"])]
        self.write("")
        self.enterContext(self.hosts[0].start()).await_ready()
        for topic in "orders", "t":
            self.run_command("topic", "create", topic, "--partitions", 4)

    def test_a_deploy_needs_only_the_file(self):
        self.deploy_change_and_revert()

    def test_a_revert_freezes_no_group(self):
        self.revert_an_assignor_that_withholds()

    def test_a_forced_revert_still_freezes_a_group_that_chose_the_assignor_at_run_time(self):
        (self.work / "withholds.py").write_text(script(attributes="leaves_unassigned = True"))
        self.reload('[[plugin]]\npath = "withholds.py"\n' + table("*", {NAME: "withholds"}))
        self.join([*BILLING, "own"], "withholds")
        self.run_command("group", "config", "own", "--set", f"{NAME}=withholds")
        self.assertIn("group 'own' names the assignor", self.changes_nothing("", ["own"]))
        self.reload("", "--force")
        for group in BILLING:
            await_assignor(self.hosts[0], group, "uniform")
        self.assertIn("frozen", self.run_command("group", "describe", "own"))

    def test_a_run_time_config_overrides_the_file_until_it_is_deleted(self):
        self.reload(table("g", {NAME: "range"}))
        self.join(["g"], "range")
        self.assertIn("edit that file", self.run_command("group", "config", "g", "--delete", NAME))
        self.assertNotIn("OVERRIDES", self.run_command("group", "list"))

        self.run_command("group", "rebalance", "g", "--assignor", "spread")
        self.assertRegex(self.run_command("group", "list"), rf"OVERRIDES THE FILE\ng .* {NAME}\n")
        self.assertIn(f"{NAME}=spread (group, overrides muster.toml:3)", self.run_command("group", "describe", "g"))
        self.assertIn(f"group 'g': {NAME} = spread", self.reload(table("g", {NAME: "uniform"})))
        described = json.loads(self.hosts[0].http("GET", "/api/v1/groups/g/configs").text)["configs"]
        self.assertIn(("spread", "group", "muster.toml:3"), [(r["value"], r["source"], r["table"]) for r in described])

        epoch = self.epochs(["g"])["g"]
        self.run_command("group", "config", "g", "--delete", NAME)
        await_assignor(self.hosts[0], "g", "uniform", epoch)
        self.assertEqual(self.configs("g"), {NAME: ("uniform", "file", "muster.toml:3")})

    def test_a_watch_takes_a_swap_back_to_the_assignor_of_the_file(self):
        (self.work / "frail.py").write_text(script("assert len(group.members) < 3"))
        self.reload('[[plugin]]\npath = "frail.py"\n' + table("g", {NAME: "spread"}))
        self.join(["g"], "spread")
        swap = "group", "rebalance", "g", "--assignor", "frail", "--watch", "1m", "--max-lag", "5s"
        with ThreadPoolExecutor() as pool:
            said = pool.submit(self.run_command, *swap, status=1)
            await_assignor(self.hosts[0], "g", "frail")
            for member in "bc":
                join(self.hosts[0].connect(), "g", member)
            self.assertIn("taking the swap back", said.result())
        self.assertEqual(self.configs("g"), {NAME: ("spread", "file", "muster.toml:5")})
        await_assignor(self.hosts[0], "g", "spread")

    def test_share_and_streams_groups_follow_their_tables(self):
        self.join(["queue"], "simple", kind="Share")
        self.join(["app"], "sticky", kind="Streams")
        tables = table("queue", {"share.assignor.name": "pooled"}) + table("app", {"streams.assignor.name": "balanced"})
        before = self.epochs(["queue", "app"])
        self.assertIn("2 previewed", self.reload(tables, "--dry-run"))
        self.reload(tables)
        await_assignor(self.hosts[0], "queue", "pooled", before["queue"])
        await_assignor(self.hosts[0], "app", "balanced", before["app"])

    def test_a_classic_group_is_tried_assigned_by_the_host_and_handed_back(self):
        self.join(["other"])
        member = ClassicMember(self.hosts[0], "billing")
        member.rebalance()

        def await_type(wanted):
            def listed():
                if member.heartbeat() != 0:
                    member.rebalance()
                return json.loads(self.run_command("group", "list", "--json"))[0]

            wait_for(wanted, listed, until=lambda group: (group["type"], group["state"]) == (wanted, "Stable"))

        self.assertRegex(self.changes_nothing(deployed(0), ["billing"]), "group 'billing', .*ZeroDivisionError")
        self.assertIn("on 1 of 1 live groups", self.reload(deployed(1)))
        await_type("consumer")
        self.reload("")
        await_type("classic")

    def test_a_table_decides_about_co_partitioned_topics_in_the_same_reload(self):
        for member in "ab":
            self.join(["g"], "range", member=member, assignor="range", SubscribedTopicNames=["orders", "t"])
        by_topic = "return {p: group.members[0 if i < 4 else -1] for i, p in enumerate(group.partitions)}"
        (self.work / "split.py").write_text(script(by_topic))
        splits = '[[plugin]]\npath = "split.py"\n' + table("g", {NAME: "split"})
        self.assertIn("co.partitioned", self.changes_nothing(splits, ["g"]))
        self.reassigns(splits + "config.consumer.assignor.co.partitioned = false\n", ["g"], "split")
        self.reassigns("", ["g"], "range")

    def test_a_table_must_not_contradict_a_run_time_config(self):
        self.join(["g"])
        self.run_command("group", "config", "g", "--set", "streams.session.timeout.ms=45000")
        self.hosts[0].stop()
        self.hosts[0].words += ["--set", "group.streams.max.heartbeat.interval.ms=50000"]
        self.hosts[0].start().await_ready()
        said = self.changes_nothing(table("g", {"streams.heartbeat.interval.ms": 50_000}), ["g"])
        self.assertIn("group 'g': streams.session.timeout.ms must be greater than", said)

    def test_a_check_refuses_what_only_the_assignor_can_judge(self):
        self.write(deployed(7))
        done = subprocess.run(
            [MUSTER, "check", "muster.toml"], cwd=self.work, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, REFUSED)
        self.assertRegex(done.stderr, "muster.toml:3: .*mine.size is odd")


class ThreeHosts(Deployment):
    def setUp(self):
        super().setUp()
        token = self.work / "token"
        token.write_text(TOKEN)
        self.reload_flags = "--all", "--token-file", token
        upstream = self.enterContext(Host(self.work, SETTINGS, name="upstream").start())
        upstream.await_ready()
        command(upstream, "topic", "create", "orders", "--partitions", 4)
        settings = {**SETTINGS, "cluster.name": "test", "peer.bind": "127.0.0.1:0", "admin.token_file": token}
        self.hosts = []
        for name in "one", "two", "three":
            (folder := self.work / name).mkdir()
            self.hosts.append(HostWithToken(folder, settings, ["--upstream", upstream.bootstrap, "muster.toml"]))
        self.write("")
        for host in self.hosts:
            self.enterContext(host.start())
        self.await_shards()

    def await_shards(self):
        wait_for(
            "two shards each",
            lambda: [host.metric('muster_shards_active{space="groups"}') for host in self.hosts],
            until=lambda counts: counts == [2, 2, 2],
            pause=0.3,
        )

    def assignors(self):
        groups = json.loads(self.run_command("group", "list", "--json"))
        return [group["assignor"] for group in groups if group["id"] in BILLING]

    def test_a_deploy_needs_only_the_file(self):
        self.deploy_change_and_revert()

    def test_a_revert_freezes_no_group(self):
        self.revert_an_assignor_that_withholds()

    def test_stable_groups_wait_until_the_hosts_have_the_same_tables(self):
        self.join(BILLING)
        tables = table("billing-*", {NAME: "range"})
        self.write(tables, self.hosts[1:2])
        self.assertIn("would differ", self.run_command("reload", *self.reload_flags, status=1))

        self.assertIn("once all hosts have", command(self.hosts[1], "reload"))
        self.write(tables, self.hosts[2:])
        self.hosts[2].stop()
        self.hosts[2].start()
        self.await_shards()
        time.sleep(1)  # A swap that is due starts at once.
        self.assertEqual(self.assignors(), ["uniform"] * 6)

        self.write(f"# The lines of a table do not count.\n{tables}", self.hosts[:1])
        self.run_command("reload")
        wait_for("the swaps", self.assignors, until=lambda now: now == ["range"] * 6)

    def test_a_run_time_config_does_not_wait_for_the_hosts_to_agree(self):
        self.join(BILLING)
        self.reload(PLUGIN)
        for group in BILLING:
            self.run_command("group", "rebalance", group, "--assignor", "mine")
        self.reload("", "--force")
        wait_for("the default", self.assignors, until=lambda now: now == ["uniform"] * 6)

        self.write(PLUGIN + table("*", {NAME: "range"}), self.hosts[1:2])
        command(self.hosts[1], "reload")
        wait_for("that host's groups", self.assignors, until=lambda now: sorted(now) == ["mine"] * 2 + ["uniform"] * 4)


if __name__ == "__main__":
    unittest.main()
