"""Real hosts and clients bring about each condition of the dashboard's first row, and a real Prometheus runs its queries."""

# mypy: disable-error-code="import-not-found,import-untyped"
import time
import unittest
from collections.abc import Callable, Mapping
from contextlib import ExitStack, closing
from typing import Any

from confluent_kafka import AcknowledgeType, Producer, TopicPartition
from metered_hosts import FEW_SHARDS, fail_jobs, require, start_deployment, start_gateway
from monitoring import FIRST_ROW, PANELS, Prometheus
from support.host import Settings
from support.ports import reserved_port
from support.proxy import Proxy
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Host
from system.admin.swaps.swapped_groups import load_policies

Shown = dict[str, float]

HOST_TILES = ["Hosts down or not ready", "Hosts out of reach", "Brokers out of reach", "Shards without an owner"]
GIVEN_UP = "Jobs given up, last hour"
GAPS = "Hosts with gaps in their lag"
STEP_S = 15  # of the query that counts the jobs


class FirstRow(unittest.TestCase):
    def setUp(self) -> None:
        self.stack = self.enterContext(ExitStack())

    def watch(self, *hosts: Any) -> None:
        """Starts Prometheus, and waits until every tile shows that all is well."""
        self.prometheus = Prometheus(self.stack, hosts[0].work, hosts)
        wait_for("the targets", self.prometheus.instances, until=lambda found: len(found) == len(hosts))
        self.expect_well(*FIRST_ROW, GAPS)

    def start(self, settings: Settings | None = None, arguments: list[str] | None = None) -> Any:
        host = self.stack.enter_context(Host({**FEW_SHARDS, **(settings or {})}, arguments=arguments or []))
        host.create_topic("orders", 4)
        return host

    def shown(self, title: str) -> Shown:
        """Returns the tile's values by their legend. Grafana shows "Unknown" if there are none."""
        (target,) = PANELS[title]["targets"]
        query = target["expr"].replace("$instance", "|".join(self.prometheus.instances()))
        label = target["legendFormat"].strip("{}")
        results = self.prometheus.get("query", query=query)["result"]
        return {each["metric"][label]: float(each["value"][1]) for each in results}

    def expect(self, title: str, wanted: Mapping[str, float] | Callable[[Shown], bool]) -> None:
        wait_for(title, lambda: self.shown(title), until=wanted if callable(wanted) else lambda shown: shown == wanted)

    def expect_well(self, *titles: str) -> None:
        for title in titles:
            self.expect(title, {"all hosts" if title in (*HOST_TILES, GAPS) else "all groups": 0})

    def test_a_group_is_an_hour_behind(self) -> None:
        host = self.start()
        self.watch(host)
        host.produce("orders", {0: 5}, int(time.time() - 3600) * 1000)
        host.commit("late", "orders", {0: 1})
        host.commit("done", "orders", {0: 5})
        self.expect("Seconds behind", lambda shown: list(shown) == ["late"] and 3600 <= shown["late"] < 3700)
        host.commit("late", "orders", {0: 5})
        self.expect_well("Seconds behind")

    def test_a_group_is_stuck_then_paused_and_then_loses_its_members(self) -> None:
        host = self.start()
        self.watch(host)
        host.set_group_config("g", "lag.stuck.timeout.ms", "1000")
        host.produce("orders", {0: 5, 1: 5})
        host.commit("g", "orders", {0: 1, 1: 1})
        member = host.consumer("g", ["orders"])  # It commits nothing.
        self.expect("Stuck partitions", {"g": 2})
        self.expect_well("Paused, draining or resetting", "Backlog without members")

        host.succeed("group", "pause", "g")
        self.expect("Paused, draining or resetting", {"g": 1})
        self.expect_well("Stuck partitions", "Partitions without an owner")
        host.succeed("group", "resume", "g")
        self.expect_well("Paused, draining or resetting")

        member.close()
        self.expect("Backlog without members", {"g": 8})
        host.commit("g", "orders", {0: 5, 1: 5})
        self.expect_well(*FIRST_ROW)

    def test_an_open_transaction_holds_a_partition(self) -> None:
        host = self.start()
        self.watch(host)
        host.set_group_config("g", "lag.stuck.timeout.ms", "1000")
        host.commit("g", "orders", {0: 0})
        host.consumer("g", ["orders"])
        producer = Producer({"bootstrap.servers": host.bootstrap, "transactional.id": "t"})
        producer.init_transactions(TIMEOUT_S)
        producer.begin_transaction()
        producer.produce("orders", "x", partition=0)
        self.assertEqual(producer.flush(TIMEOUT_S), 0)
        self.expect("Stuck partitions", {"g": 1})
        producer.abort_transaction(TIMEOUT_S)
        self.expect_well("Stuck partitions")

    def test_a_member_holds_a_rebalance_back(self) -> None:
        host = self.start()
        first = host.consumer("g", ["orders"])
        wait_for("the first member", lambda: len(first.owned) == 4)
        self.watch(host)
        first.may_revoke.clear()
        host.consumer("g", ["orders"])
        self.expect("Rebalancing for", lambda shown: list(shown) == ["g"] and 3 <= shown["g"] < TIMEOUT_S)
        first.may_revoke.set()
        self.expect_well("Rebalancing for")

    def test_an_assignor_leaves_partitions_to_a_member_that_is_missing(self) -> None:
        host = self.start(arguments=load_policies(self, "Pinned"))
        self.watch(host)
        host.produce("orders", dict.fromkeys(range(4), 1))
        host.set_group_config("g", "consumer.assignor.name", "pinned")
        host.consumer("g", ["orders"], config={"client.id": "east"})
        self.expect("Partitions without an owner", {"g": 2})
        host.consumer("g", ["orders"], config={"client.id": "west"})
        self.expect_well("Partitions without an owner")

    def test_records_are_deleted_before_a_group_commits_them(self) -> None:
        host = self.start()
        host.produce("orders", {0: 50})
        host.commit("g", "orders", {0: 10})
        host.commit("abandoned", "orders", {0: 10})
        host.consumer("g", ["orders"])
        self.prometheus = Prometheus(self.stack, host.work, [host])
        self.expect_well("Records deleted unread, last hour")
        for deletion in host.admin_client().delete_records([TopicPartition("orders", 0, 40)]).values():
            deletion.result(TIMEOUT_S)
        self.expect("Records deleted unread, last hour", {"g": 30})

    def test_jobs_that_are_given_up_count_once_despite_failed_scrapes_and_a_restart(self) -> None:
        host = self.start({"admin.bind": f"127.0.0.1:{self.stack.enter_context(reserved_port())}"})
        host.create_topic("jobs", 1)
        self.watch(host)
        fail_jobs(host, 37, AcknowledgeType.RELEASE)
        self.expect(GIVEN_UP, {"failing": 37})

        def await_step(up: int) -> None:
            """Waits until the query's latest step is one at which `up` had this value."""
            wait_for("a step", lambda: self.prometheus.series(f"last_over_time(up[1m:{STEP_S}s]) == {up}"))

        with host.paused():
            await_step(0)
            self.assertEqual(self.shown(GIVEN_UP), {"failing": 37})
        await_step(1)
        self.assertEqual(self.shown(GIVEN_UP), {"failing": 37})

        # The counter returns with the value that it had before.
        host.crash_and_restart()
        restarted = (
            f"last_over_time(process_start_time_seconds[1m:{STEP_S}s]) == {host.metric('process_start_time_seconds')}"
        )
        wait_for("a step after the restart", lambda: self.prometheus.series(restarted))
        fail_jobs(host, 37, AcknowledgeType.RELEASE)
        self.expect(GIVEN_UP, {"failing": 74})

    def test_no_tile_shows_zero_while_a_host_is_down(self) -> None:
        first, second = self.start(), self.start()
        self.watch(first, second)
        with second.paused():
            self.expect("Hosts down or not ready", {second.admin: 1})
            self.expect(GAPS, {second.admin: 1})
            for title in set(FIRST_ROW) - {"Hosts down or not ready"}:
                self.assertEqual(self.shown(title), {}, title)
            first.produce("orders", {0: 5}, int(time.time() - 3600) * 1000)
            first.commit("late", "orders", {0: 1})
            self.expect("Seconds behind", lambda shown: shown.get("late", 0) >= 3600)
            first.commit("late", "orders", {0: 5})
            with first.paused():
                self.expect("Hosts down or not ready", {first.admin: 1, second.admin: 1})
                for title in set(FIRST_ROW) - {"Hosts down or not ready"}:
                    self.assertEqual(self.shown(title), {}, title)
        self.expect_well(*FIRST_ROW, GAPS)

    def test_no_tile_of_the_lag_shows_zero_while_a_group_with_lag_has_no_series(self) -> None:
        host = self.start({"admin.lag_groups": 1})
        host.produce("orders", {0: 5})
        for group in "gh":
            host.commit(group, "orders", {0: 5})
        self.watch(host)
        host.produce("orders", {0: 1})
        self.expect(GAPS, {host.admin: 1})
        for title in "Stuck partitions", "Partitions without an owner", "Backlog without members":
            self.assertEqual(self.shown(title), {}, title)

    def test_the_upstream_fails(self) -> None:
        upstream = self.start({"listener.bind": f"127.0.0.1:{self.stack.enter_context(reserved_port())}"})
        gateway = start_gateway(self.stack, upstream)
        (member,) = start_deployment(self.stack, upstream, 1)
        self.watch(gateway, member)
        upstream.kill()
        self.expect("Brokers out of reach", {gateway.admin: 1, member.admin: 1})
        self.expect("Hosts down or not ready", {gateway.admin: 1, member.admin: 1})
        self.expect("Shards without an owner", {member.admin: FEW_SHARDS["offsets.topic.num.partitions"]})
        for title in set(FIRST_ROW) - set(HOST_TILES):
            self.assertEqual(self.shown(title), {}, title)
        upstream.crash_and_restart()
        self.expect_well(*FIRST_ROW)

    def test_the_link_between_two_hosts_breaks(self) -> None:
        links: list[Proxy] = []

        def behind_proxy() -> Settings:
            port = self.stack.enter_context(reserved_port())
            links.append(self.stack.enter_context(closing(Proxy(port))))
            return {"peer.bind": f"127.0.0.1:{links[-1].target_port}", "peer.advertised": links[-1].address}

        hosts = start_deployment(self.stack, self.start(), 2, behind_proxy)
        self.watch(*hosts)
        for link in links:
            link.passing.clear()
        self.expect("Hosts out of reach", {host.admin: 1 for host in hosts})
        self.expect_well("Brokers out of reach")
        for link in links:
            link.passing.set()
        self.expect_well(*FIRST_ROW)


if __name__ == "__main__":
    require("prometheus")
    unittest.main()
