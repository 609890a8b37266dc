"""The list of groups and the lag metrics for every type of group, through a gateway and in a deployment."""

import unittest

from lagging_groups import FEW_SHARDS, Scrape, commit
from support.wait import wait_for
from system.admin.admin_host import Host
from system.admin.wire_members import join_consumer_group

# The ids differ by one in their last byte, so each shard has two.
LAGS = {f"g{number}": 10 + number for number in range(8)}


def listed(host, **query):
    page = host.get("/api/v1/groups", **query)
    # The hosts of a deployment have two groups on the upstream: their own, and one for the state topic's id.
    return page["incomplete"], {
        row["id"]: (row["type"], row["members"], row["lag"])
        for row in page["groups"]
        if row["id"] not in ("__muster_survey", "__muster_survey:id")
    }


class Modes(unittest.TestCase):
    def setUp(self):
        self.upstream = self.enterContext(Host(FEW_SHARDS))
        self.upstream.create_topic("orders", 1)
        self.upstream.produce("orders", {0: 100})

    def start_with_groups(self, count, settings):
        settings = FEW_SHARDS | settings | {"group.consumer.session.timeout.ms": 60_000}
        hosts = [
            self.enterContext(Host(settings, arguments=["--upstream", self.upstream.bootstrap])) for _ in range(count)
        ]
        wait_for(
            "each host to have a shard",
            lambda: all(
                0 < Scrape(host).value('muster_shards_active{space="groups"}') <= -(-4 // count) for host in hosts
            ),
        )
        self.upstream.commit("upstream-only", "orders", {0: 1})
        connection = hosts[0].connect()
        for group, lag in LAGS.items():
            wait_for("a commit", lambda: commit(connection, group, {"orders": {0: 100 - lag}}))
            join_consumer_group(connection, group, "m", "orders")
        self.groups = {group: ("consumer", 1, lag) for group, lag in LAGS.items()} | {
            "upstream-only": ("classic", 0, 99)
        }
        for host in hosts:
            wait_for("the whole list", lambda: listed(host), until=lambda got: got == (None, self.groups))
        return hosts

    def test_real_members_of_each_type(self):
        host = self.upstream
        for protocol in ("consumer", "classic"):
            host.commit(protocol, "orders", {0: 60})
            host.consumer(protocol, ["orders"], protocol)
        host.set_group_config("share", "share.auto.offset.reset", "earliest")
        share = host.consumer("share", ["orders"], "share")
        wanted = {"consumer": ("consumer", 1, 40), "classic": ("classic", 1, 40), "share": ("share", 1, 0)}
        wait_for("the members", lambda: listed(host) == (None, wanted))
        share.close()
        host.produce("orders", {0: 7})
        self.assertEqual(
            Scrape(host).by_labels("muster_group_lag"),
            {("consumer", "consumer"): 47, ("classic", "classic"): 47, ("share", "share"): 7},
        )

    def test_a_gateway_reports_a_silent_upstream(self):
        [gateway] = self.start_with_groups(1, {})
        self.assertEqual(list(listed(gateway, sort="lag", limit=3)[1]), ["upstream-only", "g7", "g6"])
        wait_for("the lag", lambda: Scrape(gateway).by_group("muster_group_lag") == LAGS | {"upstream-only": 99})
        with self.upstream.paused():
            incomplete, groups = listed(gateway)
            self.assertRegex(incomplete, "1 of 4 shards .* only on the upstream")
            self.assertEqual(list(groups.values()), [("consumer", 1, None)] * 6)
            self.assertGreater(Scrape(gateway).value("muster_lag_survey_age_seconds"), 3)
        wait_for("the whole list", lambda: listed(gateway) == (None, self.groups))

    def test_one_host_exports_each_group_and_a_lost_host_is_reported(self):
        hosts = self.start_with_groups(3, {"cluster.name": "survey", "peer.bind": "127.0.0.1:0"})
        wanted = sorted((LAGS | {"upstream-only": 99}).items())

        def exported(of):
            return sorted(series for host in of for series in Scrape(host).by_group("muster_group_lag").items())

        for host in hosts:
            wait_for("the order by lag", lambda: list(listed(host, sort="lag", limit=2)[1]) == ["upstream-only", "g7"])
        wait_for("each group once", lambda: exported(hosts) == wanted)
        self.assertEqual(sum(Scrape(host).value("muster_total_lag") for host in hosts), sum(dict(wanted).values()))

        lost = set(Scrape(hosts[2]).by_group("muster_group_lag"))
        with hosts[2].paused():
            incomplete, groups = listed(hosts[0])
            self.assertRegex(incomplete, "[12] of 4 shards are missing")
            self.assertEqual(set(groups) & set(LAGS), set(LAGS) - lost)

            def is_whole():
                incomplete, groups = listed(hosts[0])
                self.assertTrue(incomplete or set(groups) == set(self.groups), groups)
                return incomplete is None

            wait_for("the others to take over", is_whole)
            wait_for("the others to export its groups", lambda: exported(hosts[:2]) == wanted)


if __name__ == "__main__":
    unittest.main()
