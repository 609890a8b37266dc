"""The routes about a group of Kafka Streams instances, which the demo's workload runs."""

import unittest

from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.demo.workloads import GROUPS, HOST_CONFIG, Workloads


class KafkaStreams(unittest.TestCase):
    def test_the_topology_the_lag_of_tasks_and_the_progress_of_a_warm_up(self):
        with Host(arguments=[str(HOST_CONFIG)]) as host, Workloads(host.bootstrap, "streams") as workloads:

            def get(route):
                return host.get(group_path(GROUPS["streams"], route))

            def placements(role):
                return [
                    each
                    for member in get("members")["members"]
                    for each in member["placements"]
                    if each["role"] == role
                ]

            wait_for("the processors", lambda: all(each["processors"] for each in get("topology")["subtopologies"]))
            first, second = get("topology")["subtopologies"]
            self.assertEqual((first["source_topics"], first["tasks"], second["tasks"]), (["clicks"], 4, 4))
            self.assertEqual(first["repartition_sink_topics"], second["repartition_source_topics"])
            self.assertIn("page-views", [each["sink_topic"] for each in second["processors"]])
            self.assertIn(["views-per-page"], [each["stores"] for each in second["processors"]])

            wait_for(
                "the lag of each sub-topology",
                lambda: {each["name"] for each in placements("active") if each["lag"] is not None} == {"0", "1"},
            )
            self.assertTrue(all(row["member"] for row in get("offsets")["offsets"]))
            wait_for("a standby's progress", lambda: any("restored" in each for each in placements("standby")))
            workloads.join("streams")
            wait_for("a warm-up's progress", lambda: any("restore_end" in each for each in placements("warmup")), 120)


if __name__ == "__main__":
    unittest.main()
