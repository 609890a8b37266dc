"""Dry runs, shadows and failing assignors, as the commands and the admin API show them."""

import json
import unittest

from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.previewed_groups import start_host, start_pair, warming_group
from system.admin.wire_members import checked, join_consumer_group

SPREAD = "consumer.assignor.failover.spread=true"
SUBSCRIPTION = b"\0\0\0\0\0\1\0\6orders\xff\xff\xff\xff"


def setUpModule():
    global host
    host = unittest.enterModuleContext(start_host())


def dry_run(*words):
    return host.command("group", "rebalance", *words, "--dry-run")


def printed(*words):
    done = host.command(*words, "--json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def await_shadow(group, until=lambda shadow: shadow["epoch"] is not None):
    return wait_for("the shadow", lambda: host.get(group_path(group))["shadow"], until=until)


def join_classic(connection, group):
    return checked(
        connection.call(
            "JoinGroup",
            {
                "GroupId": group,
                "SessionTimeoutMs": 60_000,
                "RebalanceTimeoutMs": 60_000,
                "ProtocolType": "consumer",
                "Protocols": [{"Name": "custom", "Metadata": SUBSCRIPTION}],
            },
            version=3,
        )
    )


class ClassicGroups(unittest.TestCase):
    def test_previews_leave_the_group_as_it_is_and_predict_the_swap(self):
        pair = start_pair(host, "old", "classic")
        before = printed("group", "describe", "old"), host.get(group_path("old", "history"))["rebalances"]
        plan = printed("group", "rebalance", "old", "--assignor", "failover", "--dry-run")
        self.assertEqual((plan["type"], plan["move_count"], plan["obstacle"]), ("classic", 2, None))
        self.assertEqual(host.get(group_path("old", "dry-run"), assignor="failover")["moves"], plan["moves"])
        self.assertEqual(
            len(json.loads(host.command("group", "export", "old", "--sample-ms", "0").stdout)["members"]), 2
        )
        host.set_group_config("old", "consumer.assignor.shadow", "failover")
        shadow = await_shadow("old")
        self.assertEqual([shadow["result"][name] for name in ("moves", "spread", "unassigned")], [2, 4, 0])
        after = printed("group", "describe", "old")
        self.assertEqual([config["name"] for config in after["configs"]], ["consumer.assignor.shadow"])
        self.assertEqual(
            (after | {"configs": []}, host.get(group_path("old", "history"))["rebalances"]),
            (before[0] | {"assignor_shadow": shadow}, before[1]),
        )

        done = printed("group", "rebalance", "old", "--assignor", "failover")
        self.assertEqual((done["type"], done["moves"], done["members"]), ("consumer", plan["moves"], plan["members"]))
        wait_for("one member to own all", lambda: sorted(len(member.owned) for member in pair) == [0, 4])

    def test_a_dry_run_warns_that_a_rebalance_needs_an_assignor(self):
        start_pair(host, "unnamed", "classic")
        why = (
            host.command("group", "rebalance", "unnamed")
            .stderr.strip()
            .removeprefix("cannot rebalance group 'unnamed': ")
        )
        self.assertIn(f"the rebalance would be refused: {why}\n", dry_run("unnamed").stdout)
        self.assertIn(why, host.get(group_path("unnamed", "dry-run"))["warning"])
        self.assertNotIn("refused", dry_run("unnamed", "--assignor", "range").stdout)

    def test_describe_shows_where_range_runs(self):
        start_pair(host, "ranged", "classic")
        self.assertIn("assignor  range\nruns on   the client\n", host.command("group", "describe", "ranged").stdout)
        printed("group", "rebalance", "ranged", "--assignor", "range")
        described = printed("group", "describe", "ranged")
        self.assertEqual((described["assignor"], described["assignor_runs_on"]), ("range", "host"))
        self.assertNotIn("still assign", host.log())

    def test_a_host_with_its_own_assignor_says_once_that_the_clients_assign(self):
        with Host(arguments=["--plugin", "failover"]) as given:
            given.create_topic("orders", 4)
            given.set_group_config("served", "consumer.assignor.name", "range")
            start_pair(given, "served", "classic")
            pair = start_pair(given, "old", "classic")
            pair[1].close()
            wait_for("another rebalance", lambda: len(pair[0].owned) == 4)
            said = "group old is a classic group, so its clients still assign with 'range'; to use 'failover', run "
            self.assertEqual((given.log().count(said), given.log().count("still assign")), (1, 1))
            self.assertIn("--set consumer.assignor.name=failover", given.log())
            given.kill()
            given.words += ["--listen", given.bootstrap]
            given.start().await_ready()
            self.assertEqual(given.log().count(said), 2)

    def test_the_shadow_runs_after_each_rebalance(self):
        host.set_group_config("followed", "consumer.assignor.shadow", "failover")
        pair = start_pair(host, "followed", "classic")
        await_shadow("followed", lambda shadow: shadow["result"] and shadow["result"]["moves"] == 2)
        pair[1].close()
        await_shadow("followed", lambda shadow: shadow["result"]["moves"] == 0)
        self.assertEqual(host.get(group_path("followed"))["type"], "classic")

    def test_a_group_that_needs_its_own_assignor_is_previewed_once_stable_but_not_swapped(self):
        host.commit("custom", "orders", {0: 0})
        connection = host.connect()
        joined = join_classic(connection, "custom")
        self.assertIn("is rebalancing", dry_run("custom").stderr)
        nothing_but_user_data = b"\0\0\0\0\0\0\0\0\0\1x"
        member = {"GroupId": "custom", "MemberId": joined["MemberId"], "GenerationId": joined["GenerationId"]}
        checked(
            connection.call(
                "SyncGroup",
                member | {"Assignments": [{"MemberId": joined["MemberId"], "Assignment": nothing_but_user_data}]},
                version=3,
            )
        )
        self.assertRegex(
            dry_run("custom").stdout, "moves     4\nwarning   .* keep its client-side assignor: .*user data"
        )
        refused = host.command("group", "rebalance", "custom", "--assignor", "uniform")
        self.assertEqual((refused.returncode, printed("group", "config", "custom")["configs"]), (1, []))
        checked(connection.call("Heartbeat", member, version=3))


class Options(unittest.TestCase):
    def test_an_option_holds_for_one_dry_run(self):
        start_pair(host, "tuned")
        self.assertIn(
            f"option    {SPREAD}\nmoves     0\n", dry_run("tuned", "--assignor", "failover", "--set", SPREAD).stdout
        )
        self.assertIn("moves     2\n", dry_run("tuned", "--assignor", "failover").stdout)
        self.assertEqual(printed("group", "config", "tuned")["configs"], [])
        for setting, code, cause in [
            ("consumer.assignor.failover.spread=maybe", 1, "maybe"),
            ("no.such=1", 1, "no.such"),
            ("consumer.session.timeout.ms=50000", 1, "consumer.session.timeout.ms"),
            ("spread", 2, "NAME=VALUE"),
        ]:
            refused = dry_run("tuned", "--assignor", "failover", "--set", setting)
            self.assertEqual((refused.returncode, refused.stdout), (code, ""), setting)
            self.assertIn(cause, refused.stderr)
        self.assertEqual(host.command("group", "rebalance", "tuned", "--set", SPREAD).returncode, 2)

    def test_dry_runs_can_share_a_reading_of_lag(self):
        start_pair(host, "behind")

        def lag(**query):
            plan = host.get(group_path("behind", "dry-run"), **query)
            return plan["lag_read_ms"], sum(member["lag_after"] for member in plan["members"])

        read_ms, first = lag()
        host.produce("orders", {0: 7})
        self.assertEqual(lag(assignor="failover", lag_read_ms=read_ms), (read_ms, first))
        self.assertEqual(lag(lag_read_ms=1)[1], first + 7)


class Resets(unittest.TestCase):
    def test_a_dry_run_warns_that_the_host_has_no_share_groups(self):
        with Host({"bind.groups": "offsets,classic,consumer"}) as plain:
            plain.create_topic("orders", 1)
            words = ["group", "reset-offsets", "queue", "--create", "share", "--topic", "orders", "--to-earliest"]
            self.assertIn(
                "would be refused: the server does not support AlterShareGroupOffsets", plain.command(*words).stderr
            )
            self.assertEqual(plain.command(*words, "--execute").returncode, 1)


class Tasks(unittest.TestCase):
    def test_the_final_result_is_shown_apart_from_the_first_step(self):
        with warming_group(host, "app"):
            plan = host.get(group_path("app", "dry-run"), assignor="rack-aware")
            self.assertEqual(
                (plan["move_count"], plan["first_step"]), (2, {"move_count": 0, "warmups": 2, "held_back": 2})
            )
            self.assertEqual([(each["first_step"], each["after"]) for each in plan["members"]], [(4, 2), (0, 2)])
            self.assertIn(
                "standbys  4 (before: 0), 0 missing\n", dry_run("app", "--set", "streams.num.standby.replicas=1").stdout
            )
            host.set_group_config("app", "streams.assignor.shadow", "rack-aware")
            result = await_shadow("app")["result"]
            self.assertEqual((result["moves"], result["held_back"], result["standbys_missing"]), (2, 2, 0))
            self.assertRegex(
                host.command("group", "rebalance", "app", "--assignor", "rack-aware").stdout,
                r"moves     2 .*\nbalance   2 per member (.*\n)+warm-up   .* 2 of the moves wait",
            )


class Fleets(unittest.TestCase):
    def setUp(self):
        self.host = self.enterContext(start_host())
        self.host.commit("idle", "orders", {0: 0})
        self.connection = self.host.connect()
        for group in ("a", "b"):
            for member in ("m1", "m2"):
                join_consumer_group(self.connection, group, member, "orders")

    def test_every_group_is_previewed_skipped_or_named_with_its_cause(self):
        def fleet(*words):
            return self.host.command("group", "rebalance", "--all", *words)

        done = fleet("--assignor", "failover", "--dry-run")
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stdout, r"\nb +consumer +failover +2 +2 +2 +0 to 4 +0 ")
        self.assertIn(
            "2 previewed (2 with moves), 0 failed, 1 skipped\nskipped   1: no members\nmoves     4\n", done.stdout
        )
        self.assertIn("\nmoves     0\n", fleet("--assignor", "failover", "--dry-run", "--set", SPREAD).stdout)
        self.assertIn(
            "0 previewed (0 with moves), 0 failed, 3 skipped", fleet("--assignor", "sticky", "--dry-run").stdout
        )

        join_classic(self.connection, "busy")
        partly = fleet("--assignor", "failover", "--dry-run", "--json")
        report = json.loads(partly.stdout)
        self.assertEqual((partly.returncode, report["totals"]["move_count"], report["failed"][0]["id"]), (1, 4, "busy"))
        self.assertIn("no assignment today", fleet("--assignor", "assign_fails", "--dry-run").stdout)
        self.assertIn("no assignor 'rnage'", fleet("--assignor", "rnage", "--dry-run").stderr)
        for words in [["--assignor", "range"], ["a", "--dry-run"]]:
            self.assertEqual(fleet(*words).returncode, 2)

    def test_a_fallback_and_a_failing_shadow_show_in_every_list_until_they_end(self):
        def problem():
            return next(each["problem"] for each in self.host.get("/api/v1/plugins") if each["name"] == "assign_fails")

        self.assertIsNone(problem())
        self.host.set_group_config("a", "consumer.assignor.name", "assign_fails")
        self.host.set_group_config("b", "consumer.assignor.shadow", "assign_fails")
        said = "'assign_fails' fails for 1 of 1 group (1 on a fallback) and as the shadow of 1 of 1 group"
        wait_for("the problem", problem, until=lambda text: said in (text or ""))
        self.assertIn(said, self.host.command("cluster", "status").stdout)
        self.assertRegex(
            self.host.command("group", "list").stdout,
            "\na .* fallback uniform for assign_fails: .*today\nb .* shadow assign_fails at .* failed: .*today\n",
        )
        self.assertRegex(self.host.command("group", "describe", "b").stdout, "\nshadow    assign_fails at .* failed")
        page = self.host.get("/api/v1/groups", assignor="failing")
        self.assertEqual(
            ([each["id"] for each in page["groups"]], page["assignors"]),
            (["a", "b"], {"failing": 2, "shadow": 1, "incomplete": None}),
        )

        self.host.command("group", "config", "a", "--delete", "consumer.assignor.name")
        self.host.command("group", "config", "b", "--delete", "consumer.assignor.shadow")
        wait_for("the end of the problem", lambda: problem() is None)

    def test_the_list_shows_what_each_group_runs(self) -> None:
        self.host.consumer("c", ["orders"], "classic", {"partition.assignment.strategy": "roundrobin"})
        self.host.set_group_config("b", "consumer.assignor.name", "range")
        wait_for(
            "the assignors",
            lambda: [
                (each["assignor"], each["assignor_runs_on"])
                for each in json.loads(self.host.command("group", "list", "--json").stdout)
            ],
            until=[("uniform", "host"), ("range", "host"), ("roundrobin", "client"), (None, None)].__eq__,
        )
        self.assertRegex(
            self.host.command("group", "list").stdout,
            " ASSIGNOR\na .* uniform\nb .* range\nc .* roundrobin on the client\nidle .* -\n$",
        )

    def test_a_swap_ends_the_result_of_the_shadow(self) -> None:
        self.host.set_group_config("a", "consumer.assignor.shadow", "range")
        wait_for("its result", lambda: self.host.get(group_path("a"))["shadow"]["result"])
        self.host.succeed("group", "rebalance", "a", "--assignor", "range")
        self.assertRegex(self.host.command("group", "list").stdout, "\na .* consumer +range\n")
        described = self.host.command("group", "describe", "a").stdout
        self.assertNotIn("shadow", described.replace("config    consumer.assignor.shadow=range (group)\n", ""))
        group = self.host.get(group_path("a"))
        self.assertIsNone(group["shadow"])
        self.assertNotIn("shadow", group["report"].get("assignors", {}))
        self.assertEqual(self.host.get("/api/v1/groups", assignor="shadow")["groups"], [])

        self.host.succeed("group", "rebalance", "a", "--assignor", "failover")
        result = wait_for("a new result", lambda: self.host.get(group_path("a"))["shadow"]["result"])
        self.assertEqual(result["moves"], 2)

    def test_a_list_of_more_groups_than_one_request_takes_misses_no_fallback(self):
        for number in range(520):
            join_consumer_group(self.connection, f"many-{number:03}", "m", "orders")
        self.host.set_group_config("many-519", "consumer.assignor.name", "assign_fails")
        wait_for(
            "the fallback",
            lambda: (
                [
                    each["id"]
                    for each in json.loads(self.host.command("group", "list", "--json").stdout)
                    if "assignor_fault" in each
                ]
                == ["many-519"]
            ),
        )


if __name__ == "__main__":
    unittest.main()
