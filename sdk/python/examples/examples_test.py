"""Tests the examples. Run `python3 -m unittest examples_test` in this folder."""

import unittest

from canary import Canary
from grace import Grace
from muster_assignor.testing import AssignorFailed, Group
from ramp_up import RampUp
from sticky_join import StickyJoin

CANARY = {"id": "canary", "tags": {"canary": "true"}}


class CanaryTest(unittest.TestCase):
    def test_the_canary_has_its_percentage_and_keeps_it_as_that_grows(self):
        group = Group(Canary, topics={"orders": 20}, members=["a", "b", CANARY])
        self.assertEqual(group.assign().counts, {"a": 9, "b": 9, "canary": 2})
        group.options["canary.percent"] = 50
        self.assertEqual(group.assign().assigned["canary"], {"orders": list(range(10))})

    def test_either_side_takes_everything_if_the_other_is_missing(self):
        self.assertEqual(Group(Canary, topics={"orders": 20}, members=["a"]).assign().counts, {"a": 20})
        self.assertEqual(Group(Canary, topics={"orders": 20}, members=[CANARY]).assign().counts, {"canary": 20})

    def test_more_than_a_hundred_percent_is_refused(self):
        with self.assertRaisesRegex(AssignorFailed, "canary.percent"):
            Group(Canary, topics={"orders": 20}, members=["a"], options={"canary.percent": 101}).assign()


class GraceTest(unittest.TestCase):
    def setUp(self) -> None:
        self.group = Group(Grace, topics={"orders": 6}, members=["a", "b", {"id": "c", "instance_id": "pod-2"}])
        self.before = self.group.assign().assigned

    def test_successors_get_the_held_partitions_and_nothing_else_moves(self) -> None:
        self.group.leave("b")
        self.group.leave("c")
        self.assertEqual(self.group.assign().assigned, {"a": self.before["a"]})
        self.group.now_ms += 59_999
        self.group.join("x", instance_id="pod-2")
        self.group.join("y", client_id="b")
        result = self.group.assign()
        self.assertEqual(result.assigned, {"a": self.before["a"], "x": self.before["c"], "y": self.before["b"]})
        self.assertEqual(set(result.reasons.values()), {"instance pod-2 is back", "client b is back"})
        self.assertEqual(self.group.assign().moves, 0)

    def test_a_stranger_gets_them_only_after_a_minute(self) -> None:
        self.group.leave("b")
        self.group.assign()
        self.group.join("stranger")
        self.group.now_ms += 59_999
        self.assertEqual(self.group.assign().unassigned, 2)
        self.group.now_ms += 1
        result = self.group.assign()
        self.assertEqual(result.counts, {"a": 2, "c": 2, "stranger": 2})
        self.assertEqual(
            result.reasons, {f"orders-{n}": "client b did not come back" for n in self.before["b"]["orders"]}
        )

    def test_without_a_memo_nothing_is_held(self) -> None:
        self.group.leave("b")
        self.group.memo = b""
        self.assertEqual(self.group.assign().counts, {"a": 3, "c": 3})

    def test_a_group_of_strangers_does_not_wait(self) -> None:
        self.group.members.clear()
        self.group.join("stranger")
        self.assertEqual(self.group.assign().counts, {"stranger": 6})


class RampUpTest(unittest.TestCase):
    def test_a_new_member_gains_its_share_in_steps_and_nothing_else_moves(self):
        group = Group(RampUp, topics={"orders": 12}, members=[], options={"ramp.up.ms": 1000})
        group.join("a")
        group.join("b")
        self.assertEqual(group.assign().counts, {"a": 6, "b": 6}, "members that are all new must not wait")
        group.now_ms += 1000
        group.join("new")
        for count, moves in (0, 0), (2, 2), (4, 2), (4, 0):
            result = group.assign()
            self.assertEqual((result.counts["new"], result.moves), (count, moves))
            group.now_ms += 500

    def test_a_warm_member_inherits_from_one_that_left(self):
        group = Group(RampUp, topics={"orders": 12}, members=["a", "b"])
        group.assign()
        group.leave("b")
        group.join("new")
        self.assertEqual(group.assign().counts, {"a": 12, "new": 0})


class StickyJoinTest(unittest.TestCase):
    def test_partitions_of_one_number_stay_together_and_a_new_member_moves_only_its_share(self):
        group = Group(StickyJoin, topics={"orders": 12, "payments": 12}, members=["b", "c", "d"])
        group.assign()
        group.join("a")
        result = group.assign()
        self.assertEqual(result.moves, 6)
        for held in result.assigned.values():
            self.assertEqual((len(held["orders"]), held["orders"]), (3, held["payments"]))

    def test_a_member_that_lacks_a_joined_topic_gets_only_other_topics(self):
        group = Group(
            StickyJoin,
            topics={"orders": 2, "payments": 2, "audit": 2},
            members=["a", {"id": "b", "topics": ["orders", "audit"]}],
            options={"sticky.join.topics": ["orders", "payments"]},
        )
        self.assertEqual(list(group.assign().assigned["b"]), ["audit"])
