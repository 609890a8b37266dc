"""A real consumer that sleeps in its revocation callback is reported as the one that holds the rebalance back."""

import time
import unittest
from typing import Any

from support.wait import wait_for
from system.admin.admin_host import Host, Member, group_path

REBALANCE_TIMEOUT_MS = 200_000
SLOW = 'slow "<b>\\é'


class BlockersTest(unittest.TestCase):
    host: Host

    @classmethod
    def setUpClass(cls) -> None:
        cls.host = cls.enterClassContext(Host())
        cls.host.create_topic("orders", 4)

    def report(self, group: str) -> Any:
        return self.host.get(group_path(group))["report"]

    def member_id(self, group: str, client_id: str) -> str:
        described = self.host.admin_client().describe_consumer_groups([group])[group].result(60)
        return next(str(member.member_id) for member in described.members if member.client_id == client_id)

    def stall(self, protocol: str, reason: str) -> tuple[Any, Member]:
        """Returns the blocker of a stalled rebalance and the member that waited for it, once the stall has ended."""
        group = protocol
        slow = self.host.consumer(
            group, ["orders"], protocol, {"client.id": SLOW, "max.poll.interval.ms": REBALANCE_TIMEOUT_MS}
        )
        wait_for("the first assignment", lambda: len(slow.owned) == 4)
        before = self.report(group)
        self.assertEqual((before["member_count"], before["blocker_count"], before["blockers"]), (1, 0, []))

        slow.may_revoke.clear()
        started_ms = time.time() * 1000
        quick = self.host.consumer(group, ["orders"], protocol, {"client.id": "quick", "max.poll.interval.ms": 100_000})

        def stalled() -> Any:
            report = self.report(group)
            return [each["reason"] for each in report["blockers"] if "waiting" in each] == [reason] and report

        report = wait_for("the stall", stalled)
        seen_ms = time.time() * 1000
        self.assertEqual((report["member_count"], report["blocker_count"]), (2, 1))
        blocker = report["blockers"][0]
        self.assertEqual(blocker["client_id"], SLOW)
        self.assertEqual(blocker["member"], self.member_id(group, SLOW))
        self.assertEqual(blocker["waiting"], [self.member_id(group, "quick")])
        # The host's wall and monotonic clocks are rounded separately.
        self.assertTrue(started_ms - 50 <= blocker["deadline_ms"] - REBALANCE_TIMEOUT_MS <= seen_ms + 50, blocker)
        self.assertTrue(started_ms < blocker["session_deadline_ms"] <= seen_ms + 45_050, blocker)
        self.assertEqual(quick.owned, frozenset())

        slow.may_revoke.set()
        wait_for("the end of the rebalance", lambda: len(quick.owned) == 2 and not self.report(group)["blockers"])
        after = self.report(group)
        self.assertEqual((after["epoch"], after["assignment_epoch"]), (before["epoch"] + 1, before["epoch"] + 1))
        return blocker, quick

    def test_a_member_of_a_consumer_group_holds_the_partitions_that_move(self) -> None:
        blocker, quick = self.stall("consumer", "revoking")
        self.assertEqual(blocker["holds"], {"orders": sorted(partition for _, partition in quick.owned)})

    def test_a_member_of_a_classic_group_holds_all_its_partitions(self) -> None:
        blocker, _ = self.stall("classic", "not-joined")
        self.assertEqual(blocker["holds"], {"orders": [0, 1, 2, 3]})


if __name__ == "__main__":
    unittest.main()
