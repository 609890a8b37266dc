"""What commands and routes show of a group's side and its moves."""

import itertools
import re
import shutil
import signal
import subprocess
import unittest
from contextlib import ExitStack, closing

from confluent_kafka import Consumer, Producer, TopicPartition
from steered_groups import AUTO_COMMIT, SETTINGS, TOKEN, SteeringTest, commit_as
from support.host import CHECKOUT, MUSTER
from support.kafka_cluster import KafkaCluster
from support.kafka_codes import COORDINATOR_LOAD_IN_PROGRESS
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import QUICK_SETTINGS, Host, group_path

UPSTREAM = "the upstream coordinates it"
ASSIGNOR = "consumer.assignor.name"
KAFKA_PORT = 15100


class MoveTest(SteeringTest):
    """A Muster with the embedded broker is the upstream."""

    def start_gateway(self, settings=None):
        return self.enterContext(
            Host(
                {**SETTINGS, "upstream.groups": "in-*", **(settings or {})},
                token=TOKEN,
                arguments=["--upstream", self.upstream.bootstrap],
            )
        )

    def setUp(self):
        self.start()
        self.upstream = self.host

    def move(self, pair, group, to):
        self.assertEqual(self.json("move", group, "--to", to, "--wait")["side"], to)
        self.await_members(pair, group)

    def await_members(self, pair, group):
        wait_for(
            "the members",
            lambda: (
                [len(member.owned) for member in pair] == [2, 2]
                and self.host.get(group_path(group))["state"] == "Stable"
            ),
        )

    def moves(self, group):
        actions = self.json("history", group)["actions"]
        self.assertEqual(actions, self.host.get(group_path(group, "history"))["actions"])
        return [(one["action"], one["to"]) for one in actions if one["action"].startswith("move")]

    def nothing_steers(self, group, why):
        for command, *words in (
            ["pause"],
            ["resume"],
            ["drain", "--member", "east"],
            ["drain", "--cancel"],
            ["rebalance"],
            ["rebalance", "--assignor", "range"],
            ["reset-offsets", "--cancel"],
            ["reset-offsets", "--to-earliest", "--live", "--execute"],
        ):
            self.refused(why, command, group, *words)
        self.refused(why, "drain", "--all-groups", "--member", "east", "--dry-run")
        for route in ("pause", "resume", "rebalance"):
            response = self.host.request("POST", group_path(group, route))
            self.assertIn(why, response.text)
            self.assertEqual(response.status, 409)


class Quick(MoveTest):
    def test_a_group_goes_upstream_and_comes_back(self):
        self.refused("needs a gateway with the option upstream.groups", "move", "in-g", "--to", "muster")
        self.host = self.start_gateway()
        pair = self.pair("in-g", "classic")
        self.run_ok("config", "in-g", "--set", "lag.stuck.timeout.ms=5000")
        self.refused("did you mean 'in-g'?", "move", "in-h", "--to", "upstream")
        self.assertIn("so already", self.run_ok("move", "in-g", "--to", "muster"))
        self.assertIn(
            "stay behind on Muster: lag.stuck.timeout.ms", self.run_ok("move", "in-g", "--to", "upstream", "--dry-run")
        )
        self.assertEqual((self.json("describe", "in-g")["side"], self.moves("in-g")), ("muster", []))

        self.move(pair, "in-g", "upstream")
        self.assertEqual(self.upstream.get(group_path("in-g", "members"))["total"], 2)
        self.assertNotIn("side", self.upstream.get(group_path("in-g")))
        self.assertRegex(self.run_ok("list"), r"in-g .* upstream +range on the client\n")
        self.assertEqual(self.moves("in-g"), [("move", "upstream")])
        self.nothing_steers("in-g", UPSTREAM)
        self.assertIn(
            "is upstream now", self.host.command("group", "config", "in-g", "--set", f"{ASSIGNOR}=uniform").stderr
        )

        self.upstream.set_group_config("in-g", "consumer.session.timeout.ms", "50000")
        self.assertIn(
            "these group configs come along from the upstream: consumer.session.timeout.ms",
            self.host.post(group_path("in-g", "move"), to="muster")["notes"],
        )
        self.move(pair, "in-g", "muster")
        wait_for("the stored assignor", lambda: self.json("describe", "in-g")["assignor"] == "uniform")
        self.assertRegex(self.run_ok("config", "in-g"), r"consumer.session.timeout.ms +upstream +50000")
        self.assertEqual((sum(member.received for member in pair), [member.errors for member in pair]), (40, [[], []]))
        self.assertIn('muster_upstream_moves_total{outcome="done"} 2', self.host.get("/metrics"))

    def test_a_share_group_is_refused_for_its_pause_and_for_its_members(self):
        self.host = self.start_gateway()
        client, join = (
            self.host.connect(),
            {"GroupId": "in-g", "MemberId": "A" * 21 + "Q", "SubscribedTopicNames": ["orders"]},
        )
        wait_for("the join", lambda: client.call("ShareGroupHeartbeat", join)["ErrorCode"] == 0)
        self.refused("only while it has no members", "move", "in-g", "--to", "upstream")
        self.run_ok("pause", "in-g")
        self.refused("The group has a pause", "move", "in-g", "--to", "upstream")


class Incidents(MoveTest):
    def test_groups_of_the_upstream_can_be_read_but_not_steered(self):
        self.host = self.start_gateway()
        pairs = {group: self.pair(group) for group in ("in-g", "out")}
        self.move(pairs["in-g"], "in-g", "upstream")
        self.refused("upstream.groups", "move", "out", "--to", "muster")
        self.refused("only the upstream's own configs", "config", "out", "--set", f"{ASSIGNOR}=range")
        self.assertEqual(
            self.host.request("POST", group_path("out", f"set-config?name={ASSIGNOR}&value=range")).status, 409
        )
        self.assertEqual(self.json("rebalance", "--all", "--dry-run")["totals"]["skipped"], 2)
        self.run_ok("drain", "--all-groups", "--member", "unrelated")
        self.run_ok("drain", "--all-groups", "--cancel")
        wait_for(
            "the list",
            lambda: [
                (one["side"], one["opted_in"], one["members"]) for one in self.host.get("/api/v1/groups")["groups"]
            ],
            until=lambda rows: rows == [("upstream", True, 2), ("upstream", False, 2)],
        )
        wait_for(
            "the survey", lambda: 'muster_group_members{group="out",type="consumer"} 2' in self.host.get("/metrics")
        )
        self.assertNotIn("muster_group_stuck_partitions{", self.host.get("/metrics"))
        for group, pair in pairs.items():
            self.assertEqual([len(self.json(command, group)["members"]) for command in ("describe", "export")], [2, 2])
            self.assertIn("does not see its rebalances", self.run_ok("history", group))
            self.nothing_steers(group, UPSTREAM)
            self.refused("upstream coordinates", "remove-member", group, "east")
            self.refused("NON_EMPTY_GROUP", "delete", group)
            for member in pair:
                member.close()
            reset = self.host.command("group", "reset-offsets", group, "--to-offset", "3", "--execute")
            self.assertIn("--undo will not undo", reset.stderr)
            self.refused(UPSTREAM, "skip", group, "--topic", "orders:0")
            self.assertEqual(
                [row["committed"] for row in self.upstream.get(group_path(group, "offsets"))["offsets"]], [3] * 4
            )
            self.run_ok("delete", group)
            self.assertEqual(self.upstream.request("GET", group_path(group)).status, 404)

    def test_mistakes_and_a_direct_member(self):
        self.pair("in-g")
        self.host = self.start_gateway()
        for why, *words in (
            ["--to is required"],
            ["kafka", "--to", "kafka"],
            ["excludes", "--to", "muster", "--wait", "--dry-run"],
            ["between 1s and 10m", "--to", "muster", "--watch-timeout", "0s"],
        ):
            self.refused(why, "move", "in-g", *words, code=2)
        self.assertEqual(self.host.request("POST", group_path("in-g", "move")).status, 400)
        self.assertEqual(self.host.request("POST", group_path("in-g", "move?to=muster"), authorized=False).status, 401)
        self.assertEqual(self.json("describe", "in-g")["side"], "none")
        self.refused("a heartbeat through Muster", "move", "in-g", "--to", "muster", "--watch-timeout", "3s")
        self.assertEqual(self.moves("in-g"), [("move-failed", "muster")])
        self.refused("a heartbeat through Muster", "move", "in-g", "--to", "muster", "--watch-timeout", "3s", "--force")
        self.refused(
            "goes on moving to muster: watching", "move", "in-g", "--to", "muster", "--wait", "--wait-timeout", "1s"
        )
        self.assertIn("called off", self.run_ok("move", "in-g", "--to", "upstream"))

    def wait_through(self, servers, fault):
        pair = self.pair("in-g", **{"bootstrap.servers": servers})
        pair[0].may_revoke.clear()
        with subprocess.Popen(
            [
                MUSTER,
                "group",
                "move",
                "in-g",
                "--to",
                "upstream",
                "--wait",
                "--wait-timeout",
                "90s",
                "--server",
                servers,
            ],
            stdout=subprocess.PIPE,
            text=True,
        ) as command:
            wait_for("the revocation", lambda: "MOVING    to upstream: revoking" in self.run_ok("describe", "in-g"))
            self.assertIn("east", self.json("describe", "in-g")["move"]["waits_for"])
            self.nothing_steers("in-g", "it is moving")
            fault()
            pair[0].may_revoke.set()
            self.assertIn("side      upstream", command.communicate(timeout=TIMEOUT_S)[0])
        self.await_members(pair, "in-g")
        self.assertEqual((command.returncode, self.moves("in-g")), (0, [("move", "upstream")]))

    def test_the_wait_survives_a_restart(self):
        self.host = self.start_gateway()
        self.wait_through(self.host.bootstrap, self.host.crash_and_restart)

    def test_the_wait_survives_a_failover(self):
        settings = {
            "cluster.name": "moves",
            "peer.bind": "127.0.0.1:0",
            "offsets.topic.num.partitions": 1,
            "store.sync": None,
        }
        owner = self.start_gateway(settings)
        self.host = self.start_gateway(settings)
        wait_for("both hosts", lambda: [one["state"] for one in owner.get("/api/v1/hosts")["hosts"]] == ["up", "up"])

        def kill_the_owner():
            wait_for("the gauge", lambda: 'muster_upstream_groups{state="revoking"} 1' in owner.get("/metrics"))
            owner.kill()

        self.wait_through(f"{owner.bootstrap},{self.host.bootstrap}", kill_the_owner)


class WayBack(MoveTest):
    def setUp(self):
        super().setUp()
        self.host = self.start_gateway()

    def hold_a_move(self, group, protocol, config):
        """Returns the member that hangs, the other one, and a command that waits for the move."""
        hung, healthy = pair = self.pair(group, protocol, **config)
        self.move(pair, group, "upstream")
        hung.may_revoke.clear()
        command = self.enterContext(
            subprocess.Popen(
                [MUSTER, "group", "move", group, "--to", "muster", "--wait", "--server", self.host.bootstrap],
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
            )
        )
        self.addCleanup(command.kill)
        wait_for("the revocation", lambda: not healthy.owned)
        return hung, healthy, command

    def test_calling_off_gives_the_healthy_member_its_partitions(self):
        for number, (protocol, config) in enumerate(
            [("classic", {"partition.assignment.strategy": "cooperative-sticky"}), ("classic", {}), ("consumer", {})]
        ):
            hung, healthy, command = self.hold_a_move(group := f"in-{number}", protocol, config)
            command.send_signal(signal.SIGINT)
            self.assertRegex(
                command.communicate(timeout=TIMEOUT_S)[0],
                f"revoking, .*east.*reads nothing now; `muster group move {group} --to upstream`",
            )
            self.assertIn("called off", self.run_ok("move", group, "--to", "upstream", "--wait"))
            self.assertEqual((len(healthy.owned), self.json("describe", group)["side"]), (2, "upstream"))
            hung.may_revoke.set()
            self.await_members([hung, healthy], group)
            self.assertEqual((hung.received + healthy.received, hung.errors + healthy.errors), (40, []))

    def test_a_hung_member_can_be_removed(self):
        _, healthy, command = self.hold_a_move("in-g", "classic", {})
        for member, epoch in (("waiting-for-upstream-m.00", 1), ("m", 16_000_000)):
            self.assertEqual(commit_as(self.host.connect(), member, epoch, 0, "in-g"), COORDINATOR_LOAD_IN_PROGRESS)
        self.run_ok("remove-member", "in-g", "east")
        said = command.communicate(timeout=TIMEOUT_S)[0]
        self.assertEqual(command.returncode, 0, said)
        self.assertRegex(said, r"may still be reading[^\n]*: [^ ]+ \(east at [^ ]+\)\n")
        wait_for("all partitions", lambda: len(healthy.owned) == 4)

    def test_all_groups_go_back_and_new_ones_stay_upstream(self):
        self.pair("in-a"), self.pair("in-b", "classic"), self.pair("out")
        self.refused("ID or --all is required", "move", "--to", "upstream", code=2)
        tried = self.json("move", "--all", "--to", "upstream", "--dry-run")
        self.assertEqual([(one["id"], one["member_count"]) for one in tried["groups"]], [("in-a", 2), ("in-b", 2)])
        self.assertEqual(
            [one["id"] for one in self.json("move", "--all", "--to", "upstream", "--wait")["groups"]], ["in-a", "in-b"]
        )
        self.host.crash_and_restart()
        self.pair("in-new")
        self.assertIn("`muster group move --all` has taken all groups there", self.run_ok("describe", "in-new"))
        for group in ("in-a", "in-b", "in-new"):
            self.assertEqual(self.upstream.get(group_path(group, "members"))["total"], 2)
        self.run_ok("move", "--all", "--to", "muster", "--wait")
        self.pair("in-last")
        self.assertEqual(
            {self.json("describe", group)["side"] for group in ("in-a", "in-b", "in-new", "in-last")}, {"muster"}
        )

    def test_members_outlive_the_data_directory_and_one_command_mends_it(self):
        pairs = [self.pair("in-a"), self.pair("in-b", "classic")]
        self.host.kill()
        shutil.rmtree(self.host.data_dir)
        self.host.crash_and_restart()
        self.host.await_log("muster group release --all --deployment")
        for group in ("in-a", "in-b"):
            reason = wait_for(
                "the reason",
                lambda group=group: self.json("describe", group)["side_reason"],
                until=lambda text: "placeholder" in str(text),
            )
        self.assertIn(
            re.search("muster group release.*FILE", reason)[0],
            self.upstream.command("group", "describe", "in-a").stdout,
        )
        release = [
            MUSTER,
            "group",
            "release",
            "--all",
            "--upstream",
            self.upstream.bootstrap,
            "--data-dir",
            self.host.data_dir,
            "--watch-for",
            "3",
        ]
        unnamed = subprocess.run(release, capture_output=True, text=True)
        self.assertEqual(
            (unnamed.returncode, "only other deployments have placeholders" in unnamed.stderr),
            (1, True),
            unnamed.stderr,
        )
        subprocess.run([*release, "--deployment", re.search(r"--deployment (\S+)", reason)[1]], check=True)
        for group, pair in zip(("in-a", "in-b"), pairs):
            self.await_members(pair, group)
            self.assertEqual((self.json("describe", group)["side"], pair[0].errors + pair[1].errors), ("muster", []))


class NewSide(MoveTest):
    def test_a_session_timeout_that_it_refuses(self):
        self.host = self.start_gateway({"group.min.session.timeout.ms": 1000})
        pair = self.pair("in-g", "classic", **{"session.timeout.ms": 5000})
        why = "would refuse a member's session timeout of 5000 ms"
        for flag in ("--dry-run", "--force"):
            self.refused(why, "move", "in-g", "--to", "upstream", flag)
        self.host.crash_and_restart()
        self.assertIn("session timeouts are not tried", self.run_ok("move", "in-g", "--to", "upstream", "--dry-run"))
        self.refused(why, "move", "in-g", "--to", "upstream", "--wait")
        self.await_members(pair, "in-g")
        self.assertEqual((self.json("describe", "in-g")["side"], pair[0].errors + pair[1].errors), ("muster", []))

    def test_the_wait_fails_if_members_do_not_arrive(self):
        self.host = self.start_gateway({"group.max.size": 1})
        direct = self.upstream.consumer("in-g", ["orders"], "classic", AUTO_COMMIT)
        wait_for("the commits", lambda: direct.received == 40)
        pair = [self.host.consumer("in-g", ["orders"], "classic", AUTO_COMMIT) for _ in range(2)]
        wait_for("the members", lambda: all(member.owned for member in pair))
        direct.close()
        self.refused(
            "only 1 of its 2 members have arrived", "move", "in-g", "--to", "muster", "--wait", "--wait-timeout", "15s"
        )

    def test_a_transactional_producer_that_connects_directly(self):
        self.host = self.start_gateway()
        pair = self.pair("in-g")
        self.move(pair, "in-g", "upstream")
        with closing(Consumer({"group.id": "in-g"})) as consumer:
            metadata = consumer.consumer_group_metadata()

        def dry_run_beside_commits(server):
            producer = Producer({"bootstrap.servers": server, "transactional.id": "t"})
            producer.init_transactions(TIMEOUT_S)
            # These commits pass the end of the log, so the move needs the reset policy.
            words = ["in-g", "--to", "muster", "--dry-run", "--assume-earliest"]
            with subprocess.Popen(
                [MUSTER, "group", "move", *words, "--server", self.host.bootstrap],
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
            ) as command:
                for offset in itertools.takewhile(lambda _: command.poll() is None, itertools.count()):
                    producer.begin_transaction()
                    producer.send_offsets_to_transaction([TopicPartition("orders", 1, offset)], metadata, TIMEOUT_S)
                    producer.commit_transaction(TIMEOUT_S)
                return command.stdout.read()

        self.assertIn("2 would move", dry_run_beside_commits(self.host.bootstrap))
        self.assertIn("commits the offset of orders-1 directly", dry_run_beside_commits(self.upstream.bootstrap))

    def test_a_share_group_moves_by_the_manuals_steps(self):
        self.upstream.set_group_config("in-g", "share.auto.offset.reset", "earliest")
        self.host = self.start_gateway()
        direct = self.upstream.consumer("in-g", ["orders"], "share")
        wait_for("the records", lambda: direct.received == 40)
        relayed = self.host.consumer("in-g", ["orders"], "share")
        wait_for("the side", lambda: self.json("describe", "in-g")["side"] == "upstream")
        direct.close(), relayed.close()
        self.upstream.produce("orders", dict.fromkeys(range(4), 3))
        self.run_ok("move", "in-g", "--to", "muster", "--wait")
        moved = self.host.consumer("in-g", ["orders"], "share")
        wait_for("the records", lambda: moved.offsets == dict.fromkeys(range(4), [10, 11, 12]))
        self.assertEqual(self.json("describe", "in-g")["side"], "muster")


class Manual(SteeringTest):
    def test_the_manuals_commands_on_kafka_4(self):
        self.follow_the_manual("4.4.0", "consumer")

    def test_the_manuals_commands_on_kafka_3(self):
        self.follow_the_manual("3.9.1", "classic")

    def follow_the_manual(self, version, protocol):
        direct = KafkaCluster(
            self.enterContext(ExitStack()), KAFKA_PORT, 2, {"offsets.topic.num.partitions": 2}, version
        ).addresses[0]
        self.host = self.enterContext(
            Host(
                dict.fromkeys(QUICK_SETTINGS) | {"upstream.groups": "billing,test-*"}, arguments=["--upstream", direct]
            )
        )
        self.host.create_topic("orders", 4)
        wait_for("the topic", lambda: self.host.command("topic", "describe", "orders").returncode == 0)

        def member(group, servers=self.host.bootstrap):
            return self.host.consumer(
                group, ["orders"], protocol, {"enable.auto.commit": True, "bootstrap.servers": servers}
            )

        first = [member("billing", direct), member("a"), member("b")]
        wait_for("the first members", lambda: all(one.owned for one in first))
        # These two have different coordinators, while the bootstrap port leads to any broker.
        self.assertEqual([len(self.json("describe", group)["members"]) for group in "aabb"], [1] * 4)
        pair = [member("billing"), member("billing")]
        wait_for("the rolled members", lambda: all(one.owned for one in pair))
        first[0].close()

        lines = re.findall(
            r"(?m)^muster group (?:move|rebalance|config) billing .*", (CHECKOUT / "docs/adoption.md").read_text()
        )
        lines.append("muster group history billing")
        seen = []
        for line in lines:
            self.assertNotIn("cannot be read", self.run_ok(*line.split()[2:]))
            seen.append(self.json("describe", "billing"))
            self.host.produce("orders", dict.fromkeys(range(4), 1))
            # A move asks for the reset policy while a partition has records and no commit.
            wait_for("the first commits", lambda: all((offset or 0) > 0 for offset in self.committed("billing")))
        self.assertEqual([group["side"] for group in seen], ["upstream"] + ["muster"] * 4 + ["upstream"] * 2)
        self.assertNotEqual(seen[1]["assignor"], seen[3]["assignor"])
        wait_for("the commits", lambda: self.committed("billing") == [len(lines)] * 4)
        self.assertEqual((sum(one.received for one in pair), [one.errors for one in pair]), (4 * len(lines), [[], []]))


if __name__ == "__main__":
    unittest.main()
