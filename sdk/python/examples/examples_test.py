"""Tests the examples. Run `python3 -m unittest examples_test` in this folder."""

import unittest

from canary import Canary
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
