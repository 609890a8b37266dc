"""No command leaves partitions without a reader in silence, and a metric counts those that have records."""

import re
import threading
import unittest
from pathlib import Path

from support.wait import wait_for
from swapped_groups import load_policies
from system.admin.admin_host import Host, group_path
from system.admin.steering.steered_groups import SETTINGS, TOKEN, SteeringTest, numbers
from system.faults.reload.deployments import command


class Unread(SteeringTest):
    def setUp(self):
        arguments = load_policies(self, "Pinned", "Nothing")
        self.script = Path(arguments[0]).with_name("policies.py")
        self.host = self.enterContext(Host(SETTINGS, token=TOKEN, arguments=arguments))
        self.host.create_topic("orders", 4)
        self.host.produce("orders", dict.fromkeys(range(4), 10))
        self.host.set_group_config("g", "consumer.assignor.name", "pinned")

    def group(self, verb, *words):
        return command(self.host, "group", verb, "g", *words)

    def unassigned(self):
        found = re.search(r'(?m)^muster_group_unassigned_partitions{group="g".*} (\S+)$', self.host.get("/metrics"))
        return found and float(found[1])

    def test_each_command_says_how_many_partitions_it_leaves_unread(self):
        east, west = self.pair("g")
        preview = self.group("rebalance", "--dry-run")
        self.assertRegex(preview, "warning +with one member fewer, the assignor leaves 2 of 4 partitions unread\n")
        self.assertRegex(preview, "outlook +with one member fewer: .*, 2 UNREAD\n")
        preview = self.group("rebalance", "--assignor", "nothing", "--dry-run")
        self.assertRegex(preview, "warning +the assignment leaves 4 of 4 partitions unread\n")
        self.assertRegex(preview, r"FROM +TO +PARTITIONS\neast +- +orders 0,2\nwest +- +orders 1,3\n")
        two = "the assignment then leaves 2 partitions unread"
        self.assertIn(two, self.group("drain", "--member", "west", "--dry-run"))
        self.assertIn(two, self.group("remove-member", "west", "--dry-run"))
        self.assertIn(two, command(self.host, "group", "drain", "--all-groups", "--member", "west", "--dry-run"))
        self.assertIn(two, self.group("drain", "--member", "west", "--wait"))
        self.assertNotIn("warning", self.group("drain", "--cancel"))
        self.assertIn(two, self.group("config", "--set", "consumer.member.tags=east:idle=yes"))
        wait_for("the tag to count", lambda: (numbers(east), numbers(west)) == ([], [1, 3]))
        self.assertIn("leaves 2 of 4 partitions unread", self.group("rebalance"))
        self.group("pause")
        self.assertIn(two, self.group("resume"))
        tags = {"name": "consumer.member.tags", "value": "*:idle=yes"}
        self.assertIn("4 of 4", self.host.post(group_path("g", "set-config"), dry_run="true", **tags)["warning"])
        changed = self.host.post(group_path("g", "set-config"), **tags)
        self.assertIn("leaves 4 partitions unread", changed["warning"])
        self.assertNotIn("warning", self.group("config", "--delete", "consumer.assignor.name"))
        wait_for("the default assignor", lambda: len(east.owned) == len(west.owned) == 2)
        self.assertNotIn("warning", self.group("drain", "--member", "west", "--dry-run"))
        self.assertIn("leaves 4 partitions unread", self.group("drain", "--member", "*", "--force", "--dry-run"))
        self.assertIn("leaves 4 of 4 partitions unread", self.group("rebalance", "--assignor", "nothing"))

    def test_a_reload_that_stops_a_group_needs_force(self):
        east, west = self.pair("g")
        source = self.script.read_text()
        self.script.write_text(source.replace('"west")', '"vest")'))
        self.assertIn("leaves 2 of 4 partitions unread", command(self.host, "reload", "--dry-run"))
        self.assertIn("leaves 2 of 4 partitions unread", command(self.host, "reload"))
        wait_for("the new version", lambda: (numbers(east), numbers(west)) == ([0, 2], []))
        self.script.write_text(source.replace('("east", "west")', '("north", "south")'))
        for flags in ["--dry-run"], []:
            self.assertIn("the group would stop reading", command(self.host, "reload", *flags, status=3))
        self.assertEqual(numbers(east), [0, 2])
        self.assertIn("leaves 4 of 4 partitions unread", command(self.host, "reload", "--force"))
        wait_for("the forced version", lambda: not east.owned)
        command(self.host, "reload")  # A group that reads nothing already cannot stop a reload.

    def test_the_metric_counts_partitions_with_records_and_no_owner(self):
        # Partitions 1 and 3 have records from before the group, and have never had an owner or a commit.
        self.host.consumer("g", ["orders"], config={"client.id": "east"})
        wait_for("old records to count", lambda: self.unassigned() == 2)
        west = self.host.consumer("g", ["orders"], config={"client.id": "west", "enable.auto.commit": True})
        wait_for("their owner", lambda: west.received == 20 and self.unassigned() in (0, None))
        west.close()
        self.host.produce("orders", {1: 1})
        wait_for("a new record to count", lambda: self.unassigned() == 1)
        self.assertRegex(self.group("describe"), r"orders +1 +10 +11 +1 +- .*assigned to no member")
        self.group("pause", "--topic", "orders:1")
        wait_for("a paused partition not to count", lambda: self.unassigned() == 0)
        self.group("resume")
        wait_for("it to count again", lambda: self.unassigned() == 1)
        self.group("config", "--set", "lag.watched.topics=!orders")
        wait_for("an unwatched topic not to count", lambda: not self.unassigned())

    def test_the_metric_counts_a_matched_topic_that_was_never_assigned(self):
        self.host.create_topic("other", 1)
        self.host.commit("g", "other", {0: 0})
        self.host.produce("other", {0: 1})
        self.host.consumer("g", ["^ord.*"], config={"client.id": "north"})
        wait_for("the records of the matched topic alone", lambda: self.unassigned() == 4)


class RebalancingClassicGroup(SteeringTest):
    def test_a_preview_waits_until_it_is_stable(self):
        self.start()
        east, _ = self.pair("g", "classic")
        east.may_revoke.clear()
        self.host.consumer("g", ["orders"], "classic")
        wait_for("the rebalance", lambda: self.host.get(group_path("g"))["state"] == "PreparingRebalance")
        threading.Timer(1, east.may_revoke.set).start()
        self.assertEqual(len(self.json("rebalance", "g", "--assignor", "uniform", "--dry-run")["members"]), 3)

    def test_a_preview_waits_until_it_has_returned_to_its_clients(self):
        self.start()
        east, _ = self.pair("g", "classic", **{"partition.assignment.strategy": "cooperative-sticky"})
        self.run_ok("rebalance", "g", "--assignor", "uniform")
        east.may_revoke.clear()
        self.run_ok("drain", "g", "--member", "east")
        self.run_ok("config", "g", "--delete", "consumer.assignor.name")
        self.run_ok("drain", "g", "--cancel")
        threading.Timer(1, east.may_revoke.set).start()
        self.assertEqual(len(self.json("rebalance", "g", "--assignor", "uniform", "--dry-run")["members"]), 2)


if __name__ == "__main__":
    unittest.main()
