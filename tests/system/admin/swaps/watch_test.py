"""`muster group rebalance --watch`: its refusals, what it restores, and what can come between."""

import threading
import time
import unittest

from confluent_kafka.admin import (
    AclBinding,
    AclOperation,
    AclPermissionType,
    NewPartitions,
    ResourcePatternType,
    ResourceType,
)
from support.wait import wait_for
from swapped_groups import Watch, load_policies
from system.admin.admin_host import Host, group_path
from system.admin.steering.steered_groups import AUTO_COMMIT, SETTINGS, TOKEN, SteeringTest, numbers
from system.admin.wire_members import StreamsMember


def await_coordinator(host):
    connection = host.connect()
    wait_for("the coordinator", lambda: connection.call("FindCoordinator", {"Key": "g"}, version=3)["ErrorCode"] == 0)


class Watched(SteeringTest):
    POLICIES = "Pinned", "Nothing", "Rotate"

    def setUp(self):
        self.policies = load_policies(self, *self.POLICIES)
        self.host = self.enterContext(Host(SETTINGS, token=TOKEN, arguments=self.policies))
        self.host.create_topic("orders", 4)
        self.host.produce("orders", dict.fromkeys(range(4), 10))

    def watch(self, assignor, duration="10m", group="g", server=None):
        watch = Watch(server or self.host.bootstrap, group, assignor, "--watch", duration, "--max-lag", "5s")
        self.addCleanup(watch.close)
        return watch

    def choice(self, group="g"):
        chosen = [row["value"] for row in self.json("config", group)["configs"] if "assignor.name" in row["name"]]
        return chosen[0] if chosen else None


class Commands(Watched):
    def test_a_swap_is_kept_or_taken_back_to_the_former_placement(self):
        self.host.set_group_config("bad", "consumer.assignor.name", "pinned")
        self.pair("good")
        bad = self.pair("bad")
        # From nothing, `uniform` would give each member two neighbours.
        self.run_ok("rebalance", "bad", "--assignor", "uniform")
        watches = self.watch("rotate", "5s", "good"), self.watch("nothing", group="bad")
        kept = watches[0].expect("kept")
        self.assertEqual((kept["former"], kept["in_force"], self.choice("good")), (None, "rotate", "rotate"))
        self.assertEqual({key: kept["samples"][-1][key] for key in ("members", "moves")}, {"members": 2, "moves": 4})
        restored = watches[1].expect("restored", "4 partitions have been unread")
        self.assertEqual((restored["in_force"], self.choice("bad"), restored["warning"]), ("uniform", "uniform", None))
        wait_for("the former placement", lambda: list(map(numbers, bad)) == [[0, 2], [1, 3]])

    def test_it_refuses_before_the_swap(self):
        self.pair("g")
        watch = ["rebalance", "g", "--assignor", "rotate", "--watch"]
        self.refused("--watch 'soon'", *watch, "soon", code=2)
        self.refused("from 5s to 24h", *watch, "1s", code=2)
        self.refused("--max-lag '2'", *watch, "5m", "--max-lag", "2", code=2)
        self.refused("--dry-run", *watch, "5m", "--dry-run", code=2)
        self.refused("--assignor", "rebalance", "g", "--watch", "5m", code=2)
        self.refused("No assignor 'rotat'", "rebalance", "g", "--assignor", "rotat", "--watch", "5m")
        self.run_ok("pause", "g")
        self.refused("it is paused", *watch, "5m")
        self.assertIsNone(self.choice())


class Incidents(Watched):
    POLICIES = *Watched.POLICIES, "NoShares", "Fragile", "ByParity"

    def test_ctrl_c_says_what_is_in_force(self):
        self.pair("g")
        watch = self.watch("rotate")
        watch.await_log("BEFORE")
        time.sleep(1)
        watch.interrupt()
        self.assertIsNone(watch.expect("interrupted", "nothing was changed")["in_force"])
        watch = self.watch("rotate")
        watch.await_swap()
        watch.interrupt()
        watch.expect("interrupted")
        self.assertRegex(watch.log(), "name=rotate is in force; .*config g --delete consumer.assignor.name")
        self.assertEqual(self.choice(), "rotate")

    def test_a_later_change_stays(self):
        self.pair("g")
        watch = self.watch("rotate")
        watch.await_swap()
        self.host.set_group_config("g", "consumer.assignor.name", "nothing")
        self.assertEqual(watch.expect("superseded", "changed consumer.assignor.name")["in_force"], "nothing")
        self.assertEqual(self.choice(), "nothing")

    def test_a_short_pause_ends_the_watch(self):
        self.pair("g")
        watch = self.watch("rotate")
        watch.await_swap()
        self.run_ok("pause", "g")
        self.run_ok("resume", "g")
        watch.expect("superseded", "paused or reset")
        self.assertEqual(self.choice(), "rotate")

    def test_an_assignor_that_fails_for_a_moment_is_taken_back(self):
        _, west = self.pair("g")
        watch = self.watch("fragile")
        watch.await_swap()
        west.close()
        watch.expect("restored", "the assignor ")
        self.assertIsNone(self.choice())

    def test_a_member_that_is_not_replaced_ends_the_swap(self):
        east, west = self.pair("g")
        watch = self.watch("rotate", "5s")
        watch.await_swap()
        west.close()
        watch.expect("restored", "lost 1 of 2 members")
        wait_for("the remaining member to read all", lambda: len(east.owned) == 4)

    def test_a_static_member_that_has_restarted_gets_its_partitions_back(self):
        def pod(name):
            return self.host.consumer(
                "g", ["orders"], config={"client.id": name, "group.instance.id": name, **AUTO_COMMIT}
            )

        self.host.set_group_config("g", "consumer.assignor.name", "pinned")
        east, west = pod("east"), pod("west")
        wait_for("the commits", lambda: east.received + west.received == 40 and self.committed("g") == [10] * 4)
        self.run_ok("rebalance", "g", "--assignor", "uniform")
        watch = self.watch("nothing")
        watch.await_swap()
        west.close()
        west = pod("west")
        watch.expect("restored", "unread")
        wait_for("the former placement", lambda: (numbers(east), numbers(west)) == ([0, 2], [1, 3]))

    def test_a_classic_group_returns_to_its_sticky_assignor_with_the_former_placement(self):
        pair = self.pair("g", "classic", **{"partition.assignment.strategy": "cooperative-sticky"})
        before = list(map(numbers, pair))
        watch = self.watch("fragile")
        watch.await_swap()
        wait_for("the swap", lambda: list(map(numbers, pair)) == before[::-1])
        self.host.admin_client().create_partitions([NewPartitions("orders", 5)])["orders"].result()
        self.run_ok("config", "g", "--set", "consumer.member.tags=*:any=thing")
        watch.expect("restored", "the assignor ")
        wait_for("a classic group", lambda: self.json("describe", "g")["assignor"] == "cooperative-sticky")
        wait_for("the former placement", lambda: [[n for n in numbers(one) if n < 4] for one in pair] == before)

    def test_a_share_group_reads_again(self):
        self.host.set_group_config("g", "share.auto.offset.reset", "earliest")
        worker = self.host.consumer("g", ["orders"], "share")
        wait_for("the records", lambda: worker.received == 40 and self.committed("g") == [10] * 4)
        self.watch("nothing").expect("restored", "4 partitions have been unread")
        self.host.produce("orders", {0: 1})
        wait_for("a further record", lambda: worker.received == 41)

    def test_tasks_return_to_their_members_after_warming_up_there(self):
        self.host.create_topic("clicks", 8)
        self.host.create_topic("log", 8)
        self.host.produce("log", dict.fromkeys(range(8), 10))
        self.host.set_group_config("g", "streams.acceptable.recovery.lag", "0")
        topology = [{"SubtopologyId": "0", "SourceTopics": ["clicks"], "StateChangelogTopics": [{"Name": "log"}]}]
        await_coordinator(self.host)
        members = [StreamsMember(self.host.connect(), "g", name, topology) for name in "ab"]
        ending = threading.Event()

        def run():
            while not ending.wait(0.1):
                for member in members:
                    member.report_caught_up(10)

        def active():
            return [row["tasks"]["active"].get("0", []) for row in self.json("describe", "g")["members"]]

        beating = threading.Thread(target=run)
        beating.start()
        self.addCleanup(beating.join)
        self.addCleanup(ending.set)
        before = wait_for("a balance", active, until=lambda tasks: list(map(len, tasks)) == [4, 4])
        watch = self.watch("by-parity")
        watch.await_swap()
        wait_for("the swap", lambda: active() == [[1, 3, 5, 7], [0, 2, 4, 6]] != before)
        self.host.set_group_config("g", "streams.member.tags", "*:poison=yes")
        self.assertIsNone(watch.expect("restored", "poisoned")["warning"])
        wait_for("the former placement", active, until=lambda tasks: tasks == before)

    def test_it_sits_out_a_failover(self):
        settings = {"offsets.topic.num.partitions": 2, "cluster.name": "watch", "peer.bind": "127.0.0.1:0"}
        upstream = ["--upstream", self.host.bootstrap, *self.policies]
        hosts = [self.enterContext(Host(settings, token=TOKEN, arguments=upstream)) for _ in range(2)]
        servers = ",".join(host.bootstrap for host in hosts)
        self.host = hosts[1]
        wait_for(
            "a shard for each",
            lambda: all('muster_shards_active{space="groups"} 1' in one.get("/metrics") for one in hosts),
        )
        # The two groups are in different shards, so one loses its host, and both commands lose their connections.
        for group in "g", "h":
            self.pair(group, **{"bootstrap.servers": servers})
        self.assertNotEqual(*(self.host.get(group_path(group))["shard"] for group in "gh"))
        watches = [self.watch("rotate", "15s", group, servers) for group in "gh"]
        for watch in watches:
            watch.await_swap()
        hosts[0].kill()
        for watch in watches:
            watch.expect("kept")

    def test_a_name_that_the_host_resolves_is_no_foreign_change(self):
        self.pair("g")
        watch = self.watch("org.apache.kafka.coordinator.group.assignor.RangeAssignor", "5s")
        self.assertEqual(watch.expect("kept")["in_force"], "range")

    def test_a_deleted_topic_is_not_unread(self):
        self.host.create_topic("old", 2)
        member = self.host.consumer("g", ["orders", "old"], config=AUTO_COMMIT)
        wait_for("both topics", lambda: len(member.owned) == 6 and member.received == 40)
        watch = self.watch("rotate", "8s")
        watch.await_swap()
        self.host.succeed("topic", "delete", "old")
        watch.expect("kept")


class Rights(SteeringTest):
    def test_it_refuses_a_user_who_could_not_read_the_lag_of_a_group_that_keeps_up(self):
        self.start(settings={"authorizer.class.name": "standard", "allow.everyone.if.no.acl.found": "true"})
        self.pair("g")
        acls = [
            AclBinding(ResourceType.TOPIC, "orders", ResourcePatternType.LITERAL, "User:*", "*", operation, permission)
            for operation, permission in [
                (AclOperation.DESCRIBE, AclPermissionType.ALLOW),
                (AclOperation.READ, AclPermissionType.DENY),
            ]
        ]
        for created in self.host.admin_client().create_acls(acls).values():
            created.result()
        self.refused("cannot read the lag", "rebalance", "g", "--assignor", "range", "--watch", "5m")
        self.assertNotIn("assignor.name", self.run_ok("config", "g"))


if __name__ == "__main__":
    unittest.main()
