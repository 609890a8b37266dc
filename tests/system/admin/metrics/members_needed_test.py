"""Which groups have muster_group_members_needed, and what it is before anything has been measured."""

import json
import unittest
from contextlib import ExitStack

from metered_hosts import FEW_SHARDS, autoscaling_file, scrape
from support.wait import wait_for
from system.admin.admin_host import Host, group_path


def needed(host):
    prefix = 'muster_group_members_needed{group="'
    return {name[len(prefix) : -2]: value for name, value in scrape(host).items() if name.startswith(prefix)}


class MembersNeeded(unittest.TestCase):
    def test_it_needs_the_config_and_no_survey_and_works_for_a_group_of_the_upstream(self):
        stack = self.enterContext(ExitStack())
        upstream = stack.enter_context(Host(FEW_SHARDS | {"admin.lag_groups": 0}))
        arguments = [
            autoscaling_file(upstream.work, "done", "waits", "lacks", "c*", "share"),
            "--upstream",
            upstream.bootstrap,
        ]
        upstream.create_topic("orders", 2)
        upstream.produce("orders", {0: 5, 1: 5})
        for group, offsets in {"done": {0: 5, 1: 5}, "waits": {0: 3, 1: 5}, "lacks": {0: 5}, "off": {0: 1}}.items():
            upstream.commit(group, "orders", offsets)
        members = [upstream.consumer(kind, ["orders"], kind) for kind in ("classic", "consumer", "consumer", "share")]
        wait_for("the members to read", lambda: sum(member.received for member in members) >= 20)
        wait_for("both members", lambda: upstream.get(group_path("consumer"))["report"]["member_count"] == 2)
        expected = {"done": 0, "waits": 1, "lacks": 1, "classic": 1, "consumer": 2}
        for group in *expected, "share":
            upstream.set_group_config(group, "autoscaling.enable", "true")
        gateway = stack.enter_context(Host(FEW_SHARDS | {"upstream.groups": "other"}, arguments=arguments))

        for host in upstream, gateway:
            wait_for("the gauges", lambda host=host: needed(host), until=lambda found: found == expected, pause=0.5)
            self.assertIn("needs     0 members: no records wait", host.command("group", "describe", "done").stdout)
            described = json.loads(host.command("group", "describe", "consumer", "--json").stdout)
            for found in described["assessment"], host.get(group_path("consumer"))["assessment"]:
                self.assertEqual(found["members_needed"], 2)
                self.assertTrue(found["autoscaling"])

        upstream.produce("orders", {1: 3})
        for host in upstream, gateway:
            wait_for("the group to wake", lambda host=host: needed(host)["done"] == 1, pause=0.5)
        for group in *expected, "share":
            upstream.succeed("group", "config", group, "--delete", "autoscaling.enable")
        wait_for("the series to end", lambda: not needed(upstream), pause=0.5)


if __name__ == "__main__":
    unittest.main()
