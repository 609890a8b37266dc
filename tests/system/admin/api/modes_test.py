"""The routes about groups through a gateway, and from each host of a deployment."""

import unittest

from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.wire_members import StreamsMember

SHARDS = {"offsets.topic.num.partitions": 4}
TOKEN = "test-token-" * 3


class Modes(unittest.TestCase):
    def setUp(self):
        self.upstream = self.enterContext(Host(SHARDS))
        self.upstream.create_topic("orders", 4)
        self.upstream.produce("orders", {0: 10, 1: 20, 2: 30, 3: 40})

    def start(self, settings):
        return self.enterContext(
            Host(SHARDS | settings, token=TOKEN, arguments=["--upstream", self.upstream.bootstrap])
        )

    def test_through_a_gateway(self):
        self.check_routes([self.start({})], "gateway")

    def test_from_each_host_of_a_deployment(self):
        hosts = [self.start({"cluster.name": "admin-api", "peer.bind": "127.0.0.1:0"}) for _ in range(3)]
        wait_for(
            "the hosts to share the shards",
            lambda: all(
                "\nmuster_hosts 3\n" in (metrics := host.get("/metrics"))
                and '\nmuster_shards_active{space="groups"} 0\n' not in metrics
                for host in hosts
            ),
        )
        self.check_routes(hosts, "cluster")

    def check_routes(self, hosts, mode):
        # These ids differ by one in their last byte, so each shard has one.
        groups = [f"readers-{number}" for number in range(4)]
        for group in groups:
            hosts[0].commit(group, "orders", {0: 1, 2: 5})
            for _ in range(2):
                hosts[0].consumer(group, ["orders"])
        hosts[0].commit("classic", "orders", {3: 33})
        hosts[0].consumer("classic", ["orders"], "classic")
        hosts[0].set_group_config("share", "share.auto.offset.reset", "earliest")
        hosts[0].consumer("share", ["orders"], "share")
        hosts[0].commit("streams", "orders", {1: 18})
        streams = StreamsMember(
            hosts[0].connect(), "streams", "m", [{"SubtopologyId": "0", "SourceTopics": ["orders"]}]
        )

        def shape(host, group):
            streams.heartbeat()
            page = host.get(group_path(group, "members"))
            return page["lag"], [[each["state"] for each in member["placements"]] for member in page["members"]]

        shapes = {group: (34, [["owned"] * 2] * 2) for group in groups}
        shapes |= {group: (lag, [["owned"] * 4]) for group, lag in [("classic", 7), ("share", 0), ("streams", 2)]}
        for group, wanted in shapes.items():
            wait_for(f"{group} to settle", lambda: shape(hosts[0], group) == wanted)

        # The hosts of a deployment form a group on the upstream, and keep their topic's id in another.
        listed = set(shapes) | ({"__muster_admin-api", "__muster_admin-api:id"} if mode == "cluster" else set())
        for host in hosts:
            self.assertEqual(host.get("/api/v1/status")["mode"], mode)
            self.assertTrue(host.get("/api/v1/hosts")["hosts"])
            wait_for("the list", lambda: {row["id"] for row in host.get("/api/v1/groups")["groups"]} == listed)
            for group in listed:
                self.assertEqual(host.get(group_path(group))["group"], group)
            self.assertEqual({host.get(group_path(group))["shard"] for group in groups}, {0, 1, 2, 3})
            for group, wanted in shapes.items():
                self.assertEqual(shape(host, group), wanted, group)
                self.assertEqual(host.get(group_path(group, "offsets"))["lag"], wanted[0], group)
                self.assertEqual(host.get(group_path(group))["report"]["member_count"], len(wanted[1]), group)
                self.assertTrue(host.get(group_path(group, "history"))["rebalances"], group)
            self.assertEqual(host.get(group_path("streams", "topology"))["subtopologies"][0]["tasks"], 4)
            self.assertEqual(host.request("GET", group_path("nobody")).status, 404)
            for group in groups:
                plan = host.get(group_path(group, "dry-run"), assignor="failover")
                self.assertEqual(
                    (plan["move_count"], plan["busiest"]["lag"]["after"], plan["busiest"]["rate"]["after"]), (2, 34, 0)
                )

        hosts[0].set_group_config("classic", "consumer.assignor.shadow", "failover")
        for host in hosts:
            [row] = wait_for(
                "the shadow's result",
                lambda host=host: [
                    each for each in host.get("/api/v1/groups", assignor="shadow")["groups"] if each["shadow"]["result"]
                ],
            )
            self.assertEqual(row["id"], "classic")
            self.assertRegex(
                host.command("group", "list").stdout,
                "classic .* shadow failover at epoch .* lag at least 7 .* rate 0/s",
            )
            self.assertRegex(host.command("cluster", "status").stdout, r"\nuniform +consumer +4 +0 +0 ")
            fleet = host.command("group", "rebalance", "--all", "--assignor", "failover", "--dry-run")
            self.assertIn("5 previewed (4 with moves), 0 failed", fleet.stdout)

        for host, assignor in zip(hosts, ["failover", "range", "uniform"]):
            for group in groups:
                host.post(group_path(group, "rebalance"), assignor=assignor)
                self.assertEqual({other.get(group_path(group))["assignor"]["name"] for other in hosts}, {assignor})
                self.assertRegex(host.command("group", "describe", group).stdout, f"assignor  {assignor}\n")


if __name__ == "__main__":
    unittest.main()
