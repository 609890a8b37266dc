"""The survey of a host with too many offsets to read for each request."""

import unittest

from lagging_groups import FEW_SHARDS, Scrape, commit
from support.wait import wait_for
from system.admin.admin_host import Host

GROUPS = 3000
PARTITIONS = 20


class LargeHost(unittest.TestCase):
    def test_a_survey_in_many_batches_covers_every_group(self):
        host = self.enterContext(Host(FEW_SHARDS | {"admin.lag_groups": 10, "store.sync": "os"}))
        host.create_topic("orders", PARTITIONS)
        host.produce("orders", {7: GROUPS})
        connection = host.connect()
        lags = {f"g{number}": number * 7 % GROUPS for number in range(GROUPS)}
        for group, lag in lags.items():
            offsets = {"orders": dict.fromkeys(range(PARTITIONS), 0) | {7: GROUPS - lag}}
            wait_for("a commit", lambda: commit(connection, group, offsets))
        by_lag = sorted(lags, key=lambda group: -lags[group])

        wait_for("the first survey", lambda: host.get("/api/v1/groups", sort="lag", limit=1)["lag_surveyed_ms"], 300)
        pages = [host.get("/api/v1/groups", sort="lag", offset=offset, limit=500) for offset in range(0, GROUPS, 500)]
        self.assertEqual(
            [(row["id"], row["lag"]) for page in pages for row in page["groups"]],
            [(group, lags[group]) for group in by_lag],
        )
        wait_for("the metrics", lambda: Scrape(host).value("muster_total_lag") == sum(lags.values()))
        scrape = Scrape(host)
        self.assertEqual(scrape.by_group("muster_group_lag"), {group: lags[group] for group in by_lag[:10]})
        self.assertEqual(scrape.value("muster_lag_groups_omitted"), GROUPS - 10)

        host.admin_client().delete_consumer_groups(by_lag[:1])[by_lag[0]].result()
        wait_for("the series to end", lambda: set(Scrape(host).by_group("muster_group_lag")) == set(by_lag[1:11]), 300)
        # The host must stop although this starts another survey.
        Scrape(host)


if __name__ == "__main__":
    unittest.main()
