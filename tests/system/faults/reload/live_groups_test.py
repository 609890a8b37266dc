"""A reload tries its assignors on the live groups first, on one host and on several."""

import json
import signal
import struct
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support.host import MUSTER, Host, built_release
from support.wait import wait_for
from system.faults.classic.classic_member import ClassicMember
from system.faults.reload.deployments import (
    ALL_TO_FIRST,
    FAULTS,
    LONG_SESSIONS,
    TOKEN,
    HostWithToken,
    await_assignor,
    command,
    configuration,
    history,
    join,
    script,
    traces,
)

REFUSED = 3
SETTINGS = {
    **LONG_SESSIONS,
    "offsets.topic.num.partitions": 6,
    "group.consumer.assignment.interval.ms": 0,
    "group.streams.initial.rebalance.delay.ms": 0,
    "group.initial.rebalance.delay.ms": 0,
}


class OneHost(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.mine, self.config = self.work / "mine.py", self.work / "muster.toml"
        self.groups = []

    def serve(self, text, others=(), **lists):
        self.mine.write_text(text)
        self.config.write_text(configuration([self.mine, *others], **{"consumer": ["mine", "uniform"], **lists}))
        self.host = self.enterContext(Host(self.work, SETTINGS, [self.config]).start())
        self.host.await_ready()
        command(self.host, "topic", "create", "orders", "--partitions", 4)
        self.wire = self.host.connect()

    def join(self, group, expected="mine", **how):
        earlier = history(self.host, group)[0][0] if group in self.groups else 0
        join(self.wire, group, **how)
        await_assignor(self.host, group, expected, earlier)
        self.groups.append(group)

    def unchanged_by(self, *flags, status=REFUSED):
        before = traces([self.host], self.groups)
        said = command(self.host, "reload", *flags, status=status)
        self.assertEqual(traces([self.host], self.groups), before)
        return said


class Basics(OneHost):
    def test_a_broken_version_is_refused_unless_it_is_forced(self):
        self.serve(script())
        self.join("g")
        self.mine.write_text(script(FAULTS["misspelt"]))
        said = self.unchanged_by()
        self.assertRegex(said, "group 'g', assignor mine/mine: .*NameError")
        self.assertIn("on 1 of 1 live groups; it failed on 1", said)
        self.host.process.send_signal(signal.SIGHUP)
        wait_for("the refusal", lambda: self.host.log().count("reload failed") == 2)
        self.join("g", member="b")
        self.assertIn("warning: this configuration fails", command(self.host, "reload", "--force"))
        await_assignor(self.host, "g", "uniform")
        self.mine.write_text(script())
        self.assertNotIn("warning", command(self.host, "reload"))
        await_assignor(self.host, "g", "mine")

    def test_a_dry_run_shows_the_moves_that_the_reload_then_makes(self):
        self.serve(script())
        self.join("g")
        self.join("g", member="b")
        self.mine.write_text(script(ALL_TO_FIRST))
        self.assertRegex(
            self.unchanged_by("--dry-run", status=0),
            r"(?s)would apply: replaced assignor mine.*g +consumer +mine +2 +2 .*moves of group g",
        )
        (preview,) = json.loads(self.unchanged_by("--dry-run", "--json", status=0))["groups"]
        self.assertEqual([(move["from"], move["to"]) for move in preview["moves"]], [("b", "a")] * 2)
        command(self.host, "reload")
        await_assignor(self.host, "g", "mine", preview["epoch"])
        self.assertEqual(
            json.loads(command(self.host, "group", "history", "g", "--json"))["rebalances"][0]["moves"],
            preview["moves"],
        )


class Changes(OneHost):
    def test_every_kind_of_fault_on_a_single_group_is_found(self):
        self.serve(script())
        self.join("good")
        self.join("bad")
        causes = {
            "misspelt": "NameError",
            "exits": "exited with status 3",
            "invalid": "no owner",
            "hangs": "no result within",
            "unowned": "from nothing: .*NameError",
        }
        for name, fault in FAULTS.items():
            with self.subTest(name):
                self.mine.write_text(script(f"if group.id == 'bad': {fault}"))
                self.assertRegex(self.unchanged_by("--try-for", 4), f"group 'bad', .*{causes[name]}")

    def test_a_dry_run_of_a_broken_version_fails_but_raises_no_alert(self):
        self.serve(script())
        self.join("good")
        self.join("bad")
        self.mine.write_text(script("assert group.id == 'good'"))
        report = json.loads(self.unchanged_by("--dry-run", "--json"))
        self.assertEqual(
            (len(report["groups"]), [row["id"] for row in report["not_previewed"]], report["failed_groups"]),
            (1, ["bad"], 1),
        )
        self.assertEqual(self.host.metric("muster_reload_last_successful"), 1)

    def test_groups_of_every_type_are_tried(self):
        def version(line):
            return script(line) + script(line, "Share", "simple") + script(line, "Streams", "sticky")

        self.serve(version("pass"), share=["mine"], streams=["sticky", "mine"])
        command(self.host, "group", "config", "streams", "--set", "streams.assignor.name=mine")
        self.join("share", kind="Share")
        self.join("streams", kind="Streams")
        self.join("plain", "sticky", kind="Streams")
        subscription = struct.pack(">hih6si", 0, 1, 6, b"orders", -1)
        member = {
            "GroupId": "classic",
            "SessionTimeoutMs": 600000,
            "RebalanceTimeoutMs": 600000,
            "MemberId": "",
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "roundrobin", "Metadata": subscription}],
        }
        member |= self.wire.call("JoinGroup", member, 3)
        nothing = {"MemberId": member["MemberId"], "Assignment": struct.pack(">hii", 0, 0, -1)}
        self.wire.call("SyncGroup", {**member, "Assignments": [nothing]}, 2)
        command(self.host, "group", "config", "classic", "--set", "consumer.assignor.name=mine")
        self.wire.call("Heartbeat", member, 2)
        self.wire.call("JoinGroup", member, 3)
        await_assignor(self.host, "classic", "mine")
        self.mine.write_text(version(FAULTS["misspelt"]))
        self.assertIn("on 3 of 3 live groups; it failed on 3", self.unchanged_by())
        self.mine.write_text(version("'a good version'"))
        self.assertIn("3 previewed", self.unchanged_by("--dry-run", status=0))

    def test_a_new_default_is_tried_only_on_the_groups_that_follow_it(self):
        self.serve(script(FAULTS["misspelt"]), consumer=["uniform"])
        command(self.host, "group", "config", "configured", "--set", "consumer.assignor.name=uniform")
        self.join("configured", "uniform")
        self.join("asks", "uniform", assignor="uniform")
        self.join("follows", "uniform")
        self.config.write_text(configuration([self.mine], consumer=["mine", "uniform"]))
        self.assertRegex(self.unchanged_by(), "(?s)on 1 of 1 live groups.*group 'follows'")

    def test_a_new_default_is_tried_on_classic_members_that_then_no_longer_get_range(self):
        self.mine.write_text(script(FAULTS["misspelt"]))
        self.config.write_text(configuration([], consumer=["uniform"]))
        settings = SETTINGS | {"group.consumer.assignor.classic.enable": "true"}
        self.host = self.enterContext(Host(self.work, settings, [self.config]).start())
        self.host.await_ready()
        command(self.host, "topic", "create", "t", "--partitions", 2)
        wait_for(
            "a coordinator", lambda: self.host.connect().call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0
        )
        ClassicMember(self.host, "g").rebalance()
        await_assignor(self.host, "g", "range")
        self.config.write_text(configuration([self.mine], consumer=["mine", "uniform"]))
        self.assertRegex(self.unchanged_by(), "group 'g', assignor mine/mine: .*NameError")

    def test_new_options_and_stored_configs_are_tried(self):
        option = "size = IntOption('mine.size', 1, max=9)"
        self.serve(script("1 / self.size", attributes=option))
        command(self.host, "group", "config", "own", "--set", "mine.size=7")
        self.join("own")
        self.join("plain")
        good = self.config.read_text()
        self.config.write_text(good + "group.mine.size = 0\n")
        self.assertRegex(self.unchanged_by(), "(?s)failed on 1.*group 'plain', .*ZeroDivisionError")
        self.config.write_text(good)
        for attributes in (
            option.replace("9", "5"),
            f"{option}\n    def validate(self): assert self.size != 7, 'mine.size is odd'",
        ):
            self.mine.write_text(script(attributes=attributes))
            self.assertRegex(self.unchanged_by(), "(?s)failed on 1.*group 'own', .*mine.size")
        command(self.host, "reload", "--force")
        self.assertIn("on 2 of 2 live groups\n", command(self.host, "reload"))

    def test_a_changed_or_retired_base_assignor_is_tried(self):
        (base := self.work / "lower.py").write_text(script())
        self.serve(script(base="lower"), [base])
        self.join("g")
        base.write_text(script(FAULTS["misspelt"]))
        self.assertIn("assignor 'lower' failed", self.unchanged_by())
        self.config.write_text(configuration([self.mine], consumer=["mine"]))
        self.assertIn("no assignor named 'lower'", self.unchanged_by())

    def test_a_changed_data_file_is_tried(self):
        (data := self.work / "weight.txt").write_text("1")
        self.serve(script("int(self.weight)", attributes=f"weight = open('{data}').read()"))
        self.join("g")
        data.write_text("one")
        self.assertIn("ValueError", self.unchanged_by())
        self.join("g", member="b")

    def test_a_group_that_fails_already_stops_a_reload_only_for_its_fallback(self):
        (spare := self.work / "spare.py").write_text(script())
        self.serve(script(FAULTS["misspelt"]), [spare], consumer=["mine", "spare"])
        self.join("g", "spare")
        self.assertIn("both this configuration and the running one fail", command(self.host, "reload"))
        spare.write_text(script(FAULTS["invalid"]))
        self.assertIn("group 'g', assignor spare/spare", command(self.host, "reload", status=REFUSED))

    def test_what_breaks_both_versions_stops_no_reload_and_is_no_fault(self):
        self.serve(script(f"assert not os.path.exists('{self.work}/outage')"))
        self.join("g")
        (self.work / "outage").touch()
        self.assertIn("both this configuration and the running one fail", self.unchanged_by("--dry-run", status=0))

    def test_groups_that_were_not_covered_are_reported(self):
        self.serve(script())
        self.mine.write_text(script(f"while os.path.exists('{self.work}/slow'): time.sleep(0.1)"))
        self.assertIn("no live group", command(self.host, "reload"))
        for number in range(5):
            self.join(f"g{number}")
        (self.work / "slow").touch()
        self.assertRegex(
            command(self.host, "reload", "--try-for", 2),
            "(?s)on 0 of 5 live groups.*warning: it is unknown.*the time was up",
        )
        (self.work / "slow").unlink()

    def test_the_command_of_the_last_release_gets_the_refusal(self):
        self.serve(script())
        self.join("g")
        self.mine.write_text(script(FAULTS["misspelt"]))
        self.assertIn(
            "NameError", command(self.host, "reload", status=REFUSED, program=Path(built_release("37e0082f")))
        )


class ThreeHosts(unittest.TestCase):
    GROUPS = [f"g{number}" for number in range(6)]  # one for each shard

    def serve(self, last_program=MUSTER):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.work / "token").write_text(TOKEN)
        upstream = self.enterContext(Host(self.work, SETTINGS, name="upstream").start())
        upstream.await_ready()
        command(upstream, "topic", "create", "orders", "--partitions", 4)
        self.hosts, self.scripts = [], []
        for name, program in ("one", MUSTER), ("two", MUSTER), ("three", last_program):
            (folder := self.work / name).mkdir()
            self.scripts.append(folder / "mine.py")
            self.scripts[-1].write_text(script())
            (folder / "muster.toml").write_text(configuration(self.scripts[-1:], consumer=["mine", "uniform"]))
            settings = {
                **SETTINGS,
                "cluster.name": "test",
                "peer.bind": "127.0.0.1:0",
                "admin.token_file": self.work / "token",
            }
            host = HostWithToken(folder, settings, ["--upstream", upstream.bootstrap, folder / "muster.toml"])
            host.words[0] = str(program)
            self.hosts.append(self.enterContext(host.start()))
        for host in self.hosts:
            host.await_ready()
        wait_for(
            "two shards each",
            lambda: [host.metric('muster_shards_active{space="groups"}') for host in self.hosts],
            until=lambda counts: counts == [2, 2, 2],
            pause=0.3,
        )
        for group in self.GROUPS:
            join(self.hosts[0].connect(), group)
            await_assignor(self.hosts[0], group, "mine")

    def deploy(self, line):
        for path in self.scripts:
            path.write_text(script(line))

    def reload(self, *flags, status=0, through=0):
        return command(
            self.hosts[through], "reload", "--all", "--token-file", self.work / "token", *flags, status=status
        )

    def test_no_host_switches_unless_all_can(self):
        self.serve()
        before = traces(self.hosts, self.GROUPS)
        self.deploy("assert group.id != 'g3'")
        self.assertEqual(self.reload(status=REFUSED).count("called off"), 2)
        self.deploy(ALL_TO_FIRST)
        self.assertIn("6 previewed", self.reload("--dry-run"))
        self.scripts[1].write_text(script("'a third version'"))
        self.assertIn("assignors would differ", self.reload(status=1))
        self.assertEqual(traces(self.hosts, self.GROUPS), before)

    def test_the_hosts_switch_to_what_they_tried_and_not_after_losing_one(self):
        def reload_around(event, version, status):
            """`event` happens when two hosts wait for the third."""
            earlier = [len(host.log()) for host in self.hosts]
            (gate := self.work / version).touch()
            self.deploy(f"while group.id == '{held}' and os.path.exists('{gate}'): time.sleep(0.05)")
            with ThreadPoolExecutor(1) as pool:
                result = pool.submit(self.reload, "--try-for", 60, status=status)
                wait_for(
                    "two hosts to wait",
                    lambda: all(
                        "waiting for the other hosts" in host.log()[start:]
                        for host, start in zip(self.hosts[:2], earlier)
                    ),
                )
                event()
                gate.unlink()
                return result.result()

        self.serve()
        held = next(group for group in self.GROUPS if f"rebalanced group={group}" in self.hosts[2].log())
        epochs = [history(self.hosts[0], group)[0][0] for group in self.GROUPS]
        said = reload_around(
            lambda: [path.write_text(script(FAULTS["misspelt"])) for path in self.scripts[:2]], "second", 0
        )
        self.assertEqual(said.count("on 2 of 2 live groups"), 3, said)
        for group, epoch in zip(self.GROUPS, epochs):
            await_assignor(self.hosts[0], group, "mine", epoch)
        before = traces(self.hosts[:2], [])
        self.assertEqual(reload_around(self.hosts[2].kill, "third", 1).count("called off"), 2)
        self.assertEqual(traces(self.hosts[:2], []), before)

    def test_a_host_of_the_last_release_takes_part(self):
        self.serve(built_release("37e0082f"))
        before = traces(self.hosts, self.GROUPS)
        self.deploy(FAULTS["misspelt"])
        self.reload(status=REFUSED)
        self.deploy(ALL_TO_FIRST)
        # The two releases have different options for their assignors.
        for through in 0, 2:
            self.assertIn("6 previewed", self.reload("--dry-run", status=1, through=through))
        self.assertEqual(traces(self.hosts, self.GROUPS), before)
        self.assertEqual(self.reload("--force", status=1).count(": reloaded\n"), 3)


if __name__ == "__main__":
    unittest.main()
