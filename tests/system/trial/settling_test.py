"""Shows that each condition of settling.py can fail."""

import math
import unittest
from dataclasses import replace

from system.trial import settling
from system.trial.histories import CONSUMER, ORDERED, SHARE, STREAMS, A, B, commit, event
from system.trial.view import View


def state(owned, workload=CONSUMER, **changes):
    """A group on four partitions whose members read what they own, and whose description agrees."""
    view, rows = View(workload), []
    for member, partitions in zip((A, B), owned):
        events = event("assign", member, partitions=partitions) + event(
            "queried", member, keys=[(key, "found") for key in range(4)]
        )
        for partition in partitions:
            events += event("read", member, partition=partition, sent=2) + event("output", partition=partition, sent=2)
        for one in events:
            view.add({"time": 2, **one})
        rows.append({"client_id": member, "tasks": {"active": {"0": partitions}}})
    steering = {"paused": changes.get("paused"), "drains": changes.get("drained")}
    described = {"state": "Stable", "members": rows, "offsets": [], "steering": steering}
    return replace(settling.State(workload, view, 1, 4, [A, B], set(), set(), described), **changes)


class Settling(unittest.TestCase):
    EVEN, LOPSIDED = ([0, 1], [2, 3]), ([0, 1, 2, 3], [])

    def expect(self, group, *obstacles):
        self.assertEqual({finding.rule for finding in settling.obstacles(group)}, set(obstacles))

    def test_new_records_are_read(self):
        self.expect(state(self.EVEN))
        self.expect(state(self.EVEN, since=3), "reading")

    def test_in_key_order_old_records_are_enough_while_the_link_is_late(self):
        def is_reading(workload, until, since):
            group = state(self.EVEN, workload, since=since)
            group.view.add({"type": "slow", "time": 2, "until": until})
            for partition in range(4):
                group.view.add({"type": "read", "time": 4, "member": A, "partition": partition, "sent": 2})
            return not list(settling.reading(group))

        self.assertTrue(is_reading(ORDERED, math.inf, since=3))
        self.assertFalse(is_reading(ORDERED, math.inf, since=5))
        self.assertFalse(is_reading(ORDERED, 3, since=3))
        self.assertFalse(is_reading(SHARE, math.inf, since=3))

    def test_exactly_the_paused_partitions_have_no_owner(self):
        self.expect(state(([0, 1], []), paused={2, 3}))
        self.expect(state(self.EVEN, paused={3}), "assigned")
        self.expect(state(([0, 1], [1, 2]), paused={3}), "assigned")

    def test_exactly_the_drained_members_have_no_work(self):
        self.expect(state(self.LOPSIDED, drained={B}))
        self.expect(state(self.LOPSIDED), "balanced")
        self.expect(state(self.EVEN, drained={B}), "balanced")

    def test_the_description_agrees(self):
        rows = state(self.EVEN).described["members"]
        for change in (
            {"state": "Reconciling"},
            {"members": rows * 2},
            {"steering": {"drains": [A]}},
            {"warmups": [{"partition": 2}]},
            {"waiting_instances": [{"client_id": B}]},
            {"members": state(self.LOPSIDED).described["members"]},
        ):
            group = state(self.EVEN)
            group.described |= change
            self.expect(group, "described")
        group = state(self.EVEN, committed={0: 5})
        group.view.add({"time": 2, **commit(A, 5)[0]})
        self.expect(group, "described")

    def test_a_query_fails_loudly_exactly_for_a_paused_partition(self):
        for key, result, obstacles in (
            (3, (3, "found"), []),
            (3, (3, "missing"), ["queryable"]),
            (3, (0, "found"), ["queryable"]),
            (1, (1, "missing"), ["queryable"]),
        ):
            group = state(([0], [2, 3]), STREAMS, paused={1})
            for member in (A, B):
                group.view.latest["queried", member]["keys"][1] = 1, "unavailable"
            group.view.latest["queried", A]["keys"][key] = result
            self.expect(group, *obstacles)

    def test_only_a_total_outage_extends_the_patience(self):
        view = View(CONSUMER)
        for time, seconds, total in (0, 5, True), (8, 4, True), (20, 10, False), (40, 30, True), (99, 40, True):
            view.add({"type": "outage", "time": time, "seconds": seconds, "total": total})
        self.assertEqual(view.served_s(10, 100), 57)


if __name__ == "__main__":
    unittest.main()
