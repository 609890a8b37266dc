"""What operators see of a streams group's warm-ups and topology changes."""

import unittest

from support.wait import wait_for
from system.admin.admin_host import Host, group_path
from system.admin.wire_members import StreamsMember


def topology(*changelogs, retention="1000"):
    configs = [{"Key": "retention.ms", "Value": retention}]
    return [
        {
            "SubtopologyId": "0",
            "SourceTopics": ["in"],
            "StateChangelogTopics": [{"Name": name, "TopicConfigs": configs} for name in changelogs],
        }
    ]


class Progress(unittest.TestCase):
    def setUp(self):
        self.host = self.enterContext(
            Host({"group.streams.initial.rebalance.delay.ms": 0, "group.streams.acceptable.recovery.lag": 10})
        )
        for topic in ("in", "log", "unused"):
            self.host.create_topic(topic, 2)
        self.host.produce("log", {0: 500, 1: 500})
        self.host.commit("app", "in", {0: 0})
        self.members = []
        self.join("a", topology("log", "unused"))
        self.await_description("active 0 0-1")

    def join(self, name, subtopologies):
        self.members.append(StreamsMember(self.host.connect(), "app", name, subtopologies, TaskOffsets=[]))

    def describe(self):
        for member in self.members:
            member.heartbeat()
        return " ".join(self.host.command("group", "describe", "app").stdout.split())

    def await_description(self, *parts):
        wait_for(f"{parts}", self.describe, until=lambda text: all(part in text for part in parts))

    def history(self):
        return self.host.command("group", "history", "app").stdout

    def test_a_rebalance_settles_when_its_warm_up_has_ended(self):
        self.join("b", topology("log", "unused"))
        self.await_description("state Stable", "warm-ups 1", "restoring 500")
        self.assertEqual([one["lag"] for one in self.host.get(group_path("app"))["report"]["warmups"]], [500])
        self.assertIn("not yet", self.history())
        self.members[1].report_restoration("0", 2, 495, 2**63 - 1)
        wait_for(
            "the rebalance to settle", lambda: "warm-up" not in self.describe() and "not yet" not in self.history()
        )

    def test_a_change_shows_who_waits_and_what_is_left_to_do(self):
        changed = topology("log", retention="2000")
        self.assertEqual(
            self.host.command("group", "config", "app", "--set", "streams.topology.replace=roling").returncode, 1
        )
        self.host.set_group_config("app", "streams.topology.replace", "rolling")
        self.join("b", changed)
        fingerprint = self.host.get(group_path("app"))["report"]["waiting_instances"][0]["fingerprint"]
        self.await_description("waiting 1", fingerprint, "process-b")
        wait_for("the gauge", lambda: self.host.metric("muster_group_waiting_instances") == 1)

        self.members[0].heartbeat(MemberEpoch=-1)
        self.members.clear()
        self.join("b", changed)
        self.await_description(f"topology {fingerprint}", "active 0 0-1")
        actions = {one["action"]: one["subject"] for one in self.host.get(group_path("app", "history"))["actions"]}
        self.assertEqual(
            [actions[kind] for kind in ("topology", "topology-orphans", "topology-configs")],
            ["the changelog topics of subtopology 0 differ", "unused", "log: retention.ms=2000"],
        )
        wait_for("the gauge to go", lambda: "muster_group_waiting_instances{" not in self.host.get("/metrics"))


if __name__ == "__main__":
    unittest.main()
