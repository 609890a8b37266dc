"""The list of groups and the lag metrics of one small host, where both are always current."""

import random
import unittest

from lagging_groups import FEW_SHARDS, Scrape, commit
from support.wait import wait_for
from system.admin.admin_host import Host
from system.admin.wire_members import join_consumer_group


class SmallHost(unittest.TestCase):
    def start(self, settings=None):
        self.host = self.enterContext(Host(FEW_SHARDS | (settings or {})))
        self.connection = self.host.connect()

    def start_with_orders(self, settings=None):
        self.start(settings)
        self.host.create_topic("orders", 2)
        self.host.produce("orders", {0: 100, 1: 50})

    def commit(self, group, offsets):
        wait_for("a commit", lambda: commit(self.connection, group, offsets))

    def rows(self, *fields, **query):
        page = self.host.get("/api/v1/groups", **query)
        self.assertIsNone(page["incomplete"])
        return [tuple(row[field] for field in fields) for row in page["groups"]]

    def test_a_new_host_has_a_complete_empty_list_and_refuses_bad_queries(self):
        self.start()
        self.assertEqual(self.rows("id", sort="lag"), [])
        scrape = Scrape(self.host)
        self.assertEqual(
            [scrape.value(f"muster_{name}") for name in ("total_lag", "lag_groups_omitted", "lag_survey_complete")],
            [0, 0, 1],
        )
        for query in ("sort=members", "limit=0", "limit=1001", "offset=-1", "serach=a", "type=a&type=b"):
            response = self.host.request("GET", f"/api/v1/groups?{query}")
            self.assertEqual(response.status, 400, query)
            self.assertIn(query.partition("=")[0], response.text)

    def test_random_queries_agree_with_a_model(self):
        self.start_with_orders()
        rng = random.Random(22)
        lags = {f"{rng.choice(['Team', 'team', 'é<b>'])}-{number}": rng.randrange(20) for number in range(80)}
        joined = set(rng.sample(sorted(lags), 20))
        for group, lag in lags.items():
            self.commit(group, {"orders": {0: 100 - lag}})
            if group in joined:
                join_consumer_group(self.connection, group, "m", "orders")
        self.assertEqual(
            self.host.get("/api/v1/groups", state="Dead")["counts"],
            [{"type": "classic", "state": "Empty", "count": 60}, {"type": "consumer", "state": "Stable", "count": 20}],
        )
        for _ in range(40):
            query = {
                "search": rng.choice(["", "", "TEAM", "<B>", "-1", "x"]),
                "sort": rng.choice(["id", "lag"]),
                "type": rng.choice(["", "", "consumer", "Classic"]),
                "state": rng.choice(["", "", "stable"]),
                "offset": rng.choice([0, 0, 3, 70, 2**31 - 1]),
                "limit": rng.choice([1, 7, 1000]),
            }
            wanted = sorted(
                group
                for group in lags
                if query["search"].lower() in group.lower()
                and query["type"] in ("", "consumer" if group in joined else "Classic")
                and (group in joined or not query["state"])
            )
            if query["sort"] == "lag":
                wanted.sort(key=lambda group: -lags[group])
            page = self.host.get(
                "/api/v1/groups", **{name: value for name, value in query.items() if value != "" or name == "search"}
            )
            self.assertEqual((page["total"], page["matched"]), (80, len(wanted)), query)
            self.assertEqual(
                [(row["id"], row["lag"], row["members"]) for row in page["groups"]],
                [(group, lags[group], int(group in joined)) for group in wanted[query["offset"] :][: query["limit"]]],
                query,
            )

    def test_each_scrape_shows_the_current_lag_and_series_end_with_their_group(self):
        self.start_with_orders()
        self.host.create_topic("gone", 1)
        self.host.produce("gone", {0: 9})
        self.commit('a,b="c\\"', {"orders": {0: 90, 1: 47}, "gone": {0: 4}})
        self.commit("ahead", {"orders": {0: 2**62, 1: -(2**63)}})
        join_consumer_group(self.connection, "no-offsets", "m", "orders")
        odd = r"a,b=\"c\\\""
        scrape = Scrape(self.host)
        self.assertEqual(scrape.by_labels("muster_group_lag"), {(odd, "classic"): 18, ("ahead", "classic"): 50})
        self.assertEqual(scrape.by_group("muster_group_max_lag"), {odd: 10, "ahead": 50})
        self.assertEqual(
            scrape.by_labels("muster_group_topic_lag"), {(odd, "orders"): 13, (odd, "gone"): 5, ("ahead", "orders"): 50}
        )
        self.assertEqual(scrape.by_group("muster_group_members"), {odd: 0, "ahead": 0, "no-offsets": 1})
        self.assertEqual(scrape.value("muster_total_lag"), 68)
        self.assertEqual(self.rows("lag", sort="lag"), [(50,), (18,), (None,)])

        self.host.produce("orders", {0: 5})
        self.host.admin_client().delete_topics(["gone"])["gone"].result()
        self.host.admin_client().delete_consumer_groups(["ahead"])["ahead"].result()
        scrape = Scrape(self.host)
        self.assertEqual(scrape.by_labels("muster_group_topic_lag"), {(odd, "orders"): 18, ("no-offsets", "orders"): 5})
        self.assertNotIn('"ahead"', scrape.text)
        self.assertEqual(scrape.value("muster_lag_survey_complete"), 1)

    def test_the_limit_keeps_stuck_groups_and_then_those_with_most_lag(self):
        self.start_with_orders({"admin.lag_groups": 2})
        topics = [f"t{number:02}" for number in range(12)]
        for topic in topics:
            self.host.create_topic(topic, 1)
        for group, lag in {"a": 1, "b": 30, "c": 20, "x" * 1025: 99}.items():
            self.commit(group, {"orders": {0: 100 - lag}} | {topic: {0: 0} for topic in topics})
        scrape = Scrape(self.host)
        self.assertEqual(scrape.by_group("muster_group_lag"), {"b": 30, "c": 20})
        topic_lags = scrape.by_labels("muster_group_topic_lag")
        self.assertEqual((len(topic_lags), sum(topic_lags.values())), (10, 50))
        self.assertEqual((scrape.value("muster_total_lag"), scrape.value("muster_lag_groups_omitted")), (150, 2))

        for group in ("stuck-1", "stuck-2"):
            for member in "mn":
                join_consumer_group(self.connection, group, member, "orders")
        wait_for(
            "a stuck group",
            lambda: Scrape(self.host).by_group("muster_group_rebalancing_seconds").get("stuck-1", 0) > 0.2,
        )
        self.assertEqual(Scrape(self.host).by_group("muster_group_members"), {"stuck-1": 2, "b": 0})
        for group in ("stuck-1", "stuck-2"):
            for member in "mn":
                self.connection.call(
                    "ConsumerGroupHeartbeat", {"GroupId": group, "MemberId": member, "MemberEpoch": -1}
                )
        self.assertEqual(Scrape(self.host).by_group("muster_group_rebalancing_seconds"), {"b": 0, "c": 0})

    def test_without_lag_metrics_groups_can_still_be_sorted_by_lag(self):
        self.start_with_orders({"admin.lag_groups": 0})
        self.commit("a", {"orders": {0: 99}})
        self.commit("b", {"orders": {0: 1}})
        self.assertEqual(self.rows("id", sort="lag", limit=1), [("b",)])
        self.assertNotRegex(Scrape(self.host).text, "muster_lag_|muster_group_lag")


if __name__ == "__main__":
    unittest.main()
