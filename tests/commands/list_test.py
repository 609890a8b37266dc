"""`muster group list` names the assignors of groups that run on Kafka: list_test.py BOOTSTRAP-LIST"""

import json
import subprocess
import sys
import unittest
from functools import partial

from support.host import MUSTER
from support.wait import wait_for
from system.admin.admin_host import Host

UPSTREAM = sys.argv.pop(1)


def assignors(*servers: str) -> dict[str, str | None]:
    """Returns what these servers list together, and checks that none has left anything out."""
    found: dict[str, str | None] = {}
    for server in servers:
        words = [str(MUSTER), "group", "list", "--server", server, "--json"]
        done = subprocess.run(words, capture_output=True, text=True, check=True, timeout=60)
        assert done.stderr == "", done.stderr
        found |= {group["id"]: group["assignor"] for group in json.loads(done.stdout)}
    return found


class OnKafka(unittest.TestCase):
    def test_each_broker_and_a_gateway_name_the_assignors(self) -> None:
        host = self.enterContext(Host({"upstream.groups": "none-*"}, arguments=["--upstream", UPSTREAM]))
        host.create_topic("orders", 2)
        expected = {}
        # Several groups of each type have different coordinators.
        for number in range(4):
            for protocol, option, name in (
                ("classic", "partition.assignment.strategy", "roundrobin"),
                ("consumer", "group.remote.assignor", "range"),
            ):
                group = f"{protocol}-{number}"
                host.consumer(group, ["orders"], protocol, {"bootstrap.servers": UPSTREAM, option: name})
                expected[group] = name
        wait_for("the assignors", partial(assignors, *UPSTREAM.split(",")), until=expected.__eq__)
        self.assertEqual(assignors(host.bootstrap), expected)
        self.assertEqual(host.command("group", "list").stdout.count(" roundrobin on the client\n"), 4)


if __name__ == "__main__":
    unittest.main()
