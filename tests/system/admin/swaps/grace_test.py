"""The example grace.py with librdkafka consumers that restart or leave for good."""

import time
import unittest

from support.host import CHECKOUT
from support.wait import wait_for
from system.admin.admin_host import Host, Member, group_path

PERIOD_MS = 200


class Grace(unittest.TestCase):
    def start(self, client_id: str) -> Member:
        return self.host.consumer("g", ["orders"], config={"client.id": client_id})

    def await_reason(self, text: str) -> None:
        wait_for(text, lambda: str(self.host.get(group_path("g", "history"))), until=lambda history: text in history)

    def test_a_successor_inherits_and_the_others_get_only_what_nobody_came_for(self) -> None:
        script = CHECKOUT / "sdk/python/examples/grace.py"
        settings = {"group.consumer.assignor.period.ms": PERIOD_MS, "group.grace.ms": 600_000}
        self.host = self.enterContext(Host(settings, arguments=["--plugin", str(script)]))
        self.host.create_topic("orders", 6)
        a, b, c = members = [self.start(name) for name in "abc"]
        wait_for("two partitions each", lambda: [len(member.owned) for member in members] == [2, 2, 2])
        before = [member.owned for member in members]

        b.close()
        wait_for("the departure", lambda: self.host.get(group_path("g", "members"))["total"] == 2)
        time.sleep(5 * PERIOD_MS / 1000)
        self.assertEqual([a.owned, c.owned], before[::2])
        b = self.start("b")
        wait_for("the successor's partitions", lambda: b.owned == before[1])
        self.assertEqual([a.owned, b.owned, c.owned], before)
        self.await_reason("client b is back")

        self.host.set_group_config("g", "grace.ms", "2000")
        left = time.monotonic()
        c.close()
        wait_for("three partitions each", lambda: [len(a.owned), len(b.owned)] == [3, 3])
        self.assertGreaterEqual(time.monotonic() - left, 2)
        self.await_reason("client c did not come back")


if __name__ == "__main__":
    unittest.main()
