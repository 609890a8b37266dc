"""Shows that each rule of checker.py and each condition of settling.py can fail, and that what excuses it does so narrowly."""

import math
import re
import unittest
from collections import Counter
from dataclasses import replace
from random import Random

from support.host import CHECKOUT
from support.kafka_codes import REBALANCE_IN_PROGRESS, UNKNOWN_MEMBER_ID
from system.trial import checker, settling, workloads
from system.trial.allowances import ALLOWANCES
from system.trial.view import Outage, View
from system.trial.workloads import Workload

A, B = "g0-pod0-000", "g0-pod1-001"
CONSUMER, EAGER, SHARE, STREAMS = (Workload("java", protocol) for protocol in ("consumer", "eager", "share", "streams"))
ORDERED = replace(SHARE, ordered=True)


def event(kind, member=None, **fields):
    return [{"type": kind, **({"member": member} if member else {}), **fields}]


def read(member, *offsets):
    return [one for offset in offsets for one in event("read", member, partition=0, offset=offset, sent=0)]


def works(member, offset, key="k", releases=False):
    return [
        one
        for kind in ("read", "worked")
        for one in event(kind, member, partition=0, offset=offset, sent=0, key=key, count=1, releases=releases)
    ]


def takes(member, *offsets):
    return event("assign", member, partitions=[0]) + read(member, *offsets)


def revoke(member):
    return event("revoke", member, partitions=[0])


def commit(member, offset, error=0):
    return event("commit", member, results=[(0, offset, error)])


def move(old, new, meanwhile=(), certain=True, skip=False):
    return (
        event("moving", id=new)
        + list(meanwhile)
        + event("moved", id=new, offsets=[(0, old, new)], certain=certain, skip=skip)
    )


def output(*pairs):
    return [one for offset, count in pairs for one in event("output", partition=0, offset=offset, count=count)]


def check(events, workload):
    return checker.check(workload, [{"time": second, **one} for second, one in enumerate(events, 1)], Counter())


OUTAGE = event("outage") + event("recovered")
LATER = event("nothing") * 100
NO_SERVER = event("outage", total=True) + event("recovered")
LONG_OUTAGE = event("outage", total=True, stalls=True) + LATER[:9] + event("recovered")


class Rules(unittest.TestCase):
    def right(self, events, workload=CONSUMER):
        self.assertEqual(check(events, workload), [])

    def wrong(self, text, events, workload=CONSUMER):
        findings = check(events, workload)
        self.assertEqual([text in finding.text for finding in findings], [True], findings)

    def test_a_partition_has_one_reader_unless_the_other_hangs(self):
        self.wrong(f"which {A} owned", takes(A, 0) + takes(B, 1))
        self.right(takes(A, 0) + event("suspect", A) + takes(B, 1) + read(A, 1))
        self.wrong(f"which {A} owned", takes(A, 0) + event("suspect", A) + event("settled", since=0) + takes(B, 1))

    def test_a_cooperative_sarama_member_may_fail_as_unknown_only_on_a_late_link(self):
        sarama, failed = Workload("sarama", "cooperative"), event("failed", A, why="The provided member is not known")
        self.right(event("slow", until=1) + failed, sarama)
        self.wrong("failed", event("slow", until=1) + LATER + failed, sarama)
        self.wrong("failed", event("slow", until=1) + failed, EAGER)

    def test_kafkajs_stops_reading_when_it_joins(self):
        kafkajs, events = Workload("kafkajs", "eager"), takes(A, 0) + event("request", A, api="JoinGroup") + takes(B, 1)
        self.right(events, kafkajs)
        self.wrong(f"which {A} owned", events, EAGER)
        self.wrong(f"which {B} owned", events + read(A, 1), kafkajs)

    def test_an_older_backup_excuses_two_readers_until_the_group_has_settled_but_no_failure(self):
        self.right(takes(A, 0) + event("restoring") + takes(B, 0) + event("lost", A, partitions=[0]))
        self.wrong(f"which {A} owned", takes(A, 0) + event("restoring") + event("settled", since=0) + takes(B, 1))
        self.wrong("failed", event("restoring") + event("failed", A, why="fenced"))

    def test_only_records_from_before_the_start_may_be_passed(self):
        self.right(event("passed", partition=0, offset=10) + takes(A, 10))
        self.wrong("from 10 are lost", event("passed", partition=0, offset=10) + takes(A, 11))

    def test_a_member_that_has_left_in_a_long_outage_may_not_know_it_yet(self):
        left = event("response", A, api="LeaveGroup", error=0, epoch=None)
        self.right(takes(A, 0) + LONG_OUTAGE + left + takes(B, 1))
        self.wrong(f"which {A} owned", takes(A, 0) + NO_SERVER + left + takes(B, 1))

    def test_a_slow_link_lengthens_an_outage(self):
        slow, lost = event("slow", until=9, reconnect_s=8), event("lost", A, partitions=[0])
        self.right(takes(A) + slow + NO_SERVER + lost)
        self.wrong("lost", takes(A) + slow + lost)
        self.wrong("lost", takes(A) + slow + event("slow", until=3) + NO_SERVER + lost)

    def test_a_restart_ends_a_session_only_on_a_link_that_is_too_slow_to_reconnect(self):
        slow, slower = (takes(A) + event("slow", until=9, reconnect_s=seconds) for seconds in (8, 9))
        lost = event("recovered") + event("lost", A, partitions=[0])
        self.right(slower + event("outage") + lost)
        self.wrong("lost", slow + event("outage") + LATER + lost)
        self.wrong("lost", slower + event("outage", stalls=True) + lost)

    def test_a_commit_may_block_if_a_dead_member_outlasts_its_coordinator(self):
        blocking = Workload("librdkafka", "cooperative", commits="each-poll")
        death, lost = event("crashed", B), event("lost", A, partitions=[0])
        left = event("response", B, api="LeaveGroup", error=0, epoch=None) + event("closed", B)
        blocked = takes(A, 0) + death + OUTAGE + LATER[:15] + lost
        self.right(blocked, blocking)
        self.wrong("lost", blocked, replace(blocking, commits="auto"))
        self.wrong("lost", takes(A, 0) + death + OUTAGE + lost, blocking)
        self.wrong("lost", death + OUTAGE + LATER + takes(A, 0) + LATER + lost, blocking)
        for cause in death, OUTAGE, left + OUTAGE, OUTAGE + death, death + LATER + OUTAGE:
            self.wrong("lost", takes(A, 0) + cause + LATER[:20] + lost, blocking)

    def test_only_its_own_older_commit_excuses_a_repeat_by_librdkafka(self):
        librdkafka, before, after = (
            Workload("librdkafka", "consumer"),
            takes(A, 0, 1) + commit(A, 2),
            revoke(A) + takes(B, 1),
        )
        self.right(before + commit(A, 1) + after, librdkafka)
        self.wrong("did not crash", before + commit(A, 1) + after)
        self.wrong("did not crash", before + LATER + commit(A, 1) + after, librdkafka)

    def test_librdkafka_may_start_from_0_once_in_a_partition_that_it_lost_unread(self):
        librdkafka = Workload("librdkafka", "cooperative")
        committed = takes(B, 0, 1) + commit(B, 2) + revoke(B)
        before = takes(A) + revoke(A) + committed
        self.right(before + takes(A, 0, 1, 2, 2, 3), librdkafka)
        self.wrong("was committed", before + takes(A, 0))
        self.wrong("was committed", before + takes(A, 1), librdkafka)
        self.wrong("was committed", committed + takes(A) + revoke(A) + takes(A, 0), librdkafka)
        self.wrong("was committed", before + takes(A, 0) + revoke(A) + takes(A, 0), librdkafka)
        for offsets in (0, 3), (0, 2, 2), (2, 2):
            self.wrong("while it owned", before + takes(A, *offsets), librdkafka)

    def test_only_kafkajs_may_drop_a_commit_when_its_coordinator_changes(self):
        kafkajs, again = Workload("kafkajs", "eager"), event("recovered") + revoke(A) + takes(A, 0)
        self.right(event("outage") + takes(A, 0) + again, kafkajs)
        self.wrong("did not crash", event("outage") + takes(A, 0) + again, EAGER)
        self.wrong("did not crash", takes(A, 0) + LATER + event("outage") + again, kafkajs)

    def test_kafka_python_may_lose_its_last_commit_only_if_it_must_reconnect(self):
        workload, again = Workload("kafka-python", "eager", commits="revocation"), revoke(A) + takes(A, 0)
        self.right(takes(A, 0) + OUTAGE + again, workload)
        self.wrong("did not crash", OUTAGE + takes(A, 0) + again, workload)

    def test_a_client_may_react_to_an_outage_when_it_has_reconnected(self):
        before = takes(A) + event("steady") + OUTAGE + LATER
        self.right(before + event("connected", A) + revoke(A), EAGER)
        self.wrong("rebalanced", before + revoke(A), EAGER)

    def test_an_allowed_rebalance_excuses_its_followers_but_not_the_next(self):
        begun = (
            takes(A)
            + event("steady")
            + event("disconnected", A)
            + revoke(A)
            + LATER
            + event("request", B, api="JoinGroup")
        )
        self.right(begun, EAGER)
        self.wrong("rebalanced", begun + takes(A) + revoke(A), EAGER)

    def test_only_a_late_link_excuses_a_blocked_streams_thread(self):
        self.right(event("slow", until=9) + event("overdue", A), STREAMS)
        self.wrong("stopped polling", event("slow", until=9) + LATER + event("overdue", A), STREAMS)

    def test_only_a_closed_connection_excuses_reading_without_an_assignment(self):
        resumed = event("resumed", A, partitions=[0])
        self.right(event("disconnected", A) + resumed, EAGER)
        self.wrong("given up", resumed, EAGER)

    def test_only_a_long_outage_excuses_two_readers_and_only_upstream(self):
        self.right(event("away") + takes(A, 0) + LONG_OUTAGE + takes(B, 1))
        self.wrong("owned", event("away") + takes(A, 0) + NO_SERVER + takes(B, 1))
        self.wrong("owned", event("away") + event("back") + takes(A, 0) + LONG_OUTAGE + takes(B, 1))

    def test_a_member_is_fenced_only_around_an_outage_that_its_session_cannot_bear(self):
        lost = event("lost", A, partitions=[0])
        self.right(takes(A) + LONG_OUTAGE + lost)
        self.wrong("lost the partitions", takes(A) + LONG_OUTAGE + LATER + lost)
        self.wrong("lost the partitions", takes(A) + NO_SERVER + lost)
        self.wrong("lost the partitions", takes(A) + event("outage") + LATER + event("recovered") + lost)

    def test_a_clients_own_reaction_is_allowed_only_for_it_and_its_fault(self):
        lost, failed = takes(A) + event("lost", A, partitions=[0]), event("failed", A, why="EOF")
        self.right(NO_SERVER + lost, Workload("franz-go", "eager"))
        self.wrong("lost the partitions", OUTAGE + lost, Workload("franz-go", "eager"))
        self.right(event("disconnected", A) + failed, Workload("sarama", "eager"))
        self.right(event("disconnected", A) + revoke(A) + LATER + failed, Workload("sarama", "eager"))
        self.wrong("failed", event("disconnected", A) + LATER + revoke(A) + failed, Workload("sarama", "eager"))
        self.wrong("failed", event("disconnected", B) + failed, Workload("sarama", "eager"))
        self.wrong("failed", event("disconnected", A) + failed, EAGER)

    def test_a_short_outage_excuses_no_repetition(self):
        self.wrong("did not crash", takes(A, 0) + NO_SERVER + revoke(A) + takes(B, 0))
        self.right(read(A, 0) + OUTAGE + read(B, 0), SHARE)
        self.wrong("had got", read(A, 0) + LATER + OUTAGE + read(B, 0), SHARE)

    def test_a_group_settles_soon_after_its_last_disturbance(self):
        self.right(LATER[:30] + event("settled", since=0))
        self.wrong("to settle", LATER[:40] + event("settled", since=0))
        self.right(LATER[:20] + OUTAGE + LATER[:20] + event("settled", since=0))

    def test_an_instance_id_is_refused_only_after_a_crash(self):
        refusal = event("failed", "g0-pod0-002", why="UnreleasedInstanceIdException")
        self.right(event("crashed", A) + refusal)
        self.wrong("failed", event("closed", A) + refusal)

    def test_an_instance_id_is_held_for_a_session_if_librdkafka_closes_in_its_join(self):
        librdkafka, refusal = (
            Workload("librdkafka", "consumer"),
            event("failed", "g0-pod0-002", why="still used by another member"),
        )
        closing, closed = event("closing", A), event("closed", A)
        joined, left = (event("heartbeat", A, error=0, epoch=epoch) for epoch in (1, -2))
        self.right(closing + joined + closed + refusal, librdkafka)
        self.wrong("failed", closing + joined + closed + refusal)
        self.wrong("failed", closing + joined + closed + LATER + refusal, librdkafka)
        self.wrong("failed", joined + takes(A) + closing + closed + refusal, librdkafka)
        self.wrong("failed", closing + joined + left + closed + refusal, librdkafka)

    def test_an_instance_id_is_held_for_a_session_if_librdkafka_closes_while_it_reconnects(self):
        librdkafka = Workload("librdkafka", "consumer")
        refusal = event("failed", "g0-pod0-002", why="still used by another member")
        closing, cut, closed = takes(A) + event("closing", A), event("disconnected", A), event("closed", A)
        left = event("heartbeat", A, error=0, epoch=-2)
        self.right(closing + cut + closed + refusal, librdkafka)
        self.wrong("failed", closing + cut + closed + refusal)
        self.wrong("failed", closing + cut + closed + LATER + refusal, librdkafka)
        self.wrong("failed", closing + cut + left + closed + refusal, librdkafka)
        self.wrong("failed", closing + closed + OUTAGE + refusal, librdkafka)

    def test_franz_go_repeats_only_if_it_closes_without_a_server(self):
        franz_go, closes = (
            Workload("franz-go", "eager"),
            event("closing", A) + revoke(A) + event("closed", A) + takes(B, 0),
        )
        self.right(takes(A, 0) + NO_SERVER + closes, franz_go)
        self.wrong("did not crash", takes(A, 0) + NO_SERVER + closes, EAGER)
        self.wrong("did not crash", takes(A, 0) + NO_SERVER + LATER + closes, franz_go)

    def test_a_member_without_partitions_may_not_fail_either(self):
        self.wrong("failed", event("failed", A, why="loading"))

    def test_commits_are_not_refused_in_a_loop(self):
        self.wrong("in a row", commit(A, 0, 113) * 10)
        self.right((commit(A, 0, 113) + commit(A, 0)) * 200)

    def test_a_steady_group_does_not_rebalance_even_in_an_outage(self):
        self.wrong("rebalanced", takes(A) + event("steady") + OUTAGE + revoke(A))
        self.right(takes(A) + event("steady") + OUTAGE + revoke(A), EAGER)
        self.wrong("rebalanced", takes(A) + event("steady") + OUTAGE + revoke(A), replace(EAGER, client="librdkafka"))
        self.wrong("rebalanced", event("steady") + event("request", A, api="JoinGroup"))
        self.right(takes(A) + event("steady") + event("unsteady") + revoke(A))

    def test_a_careful_group_has_no_commit_refused_for_good(self):
        self.wrong("refused", event("careful") + commit(A, 0, 22))
        self.wrong("refused", event("careful") + event("transactional_commit", A, results=[(0, 0, 25)]))
        self.right(commit(A, 0, 22) + event("careful") + commit(A, 0, 16))

    def test_a_paused_partition_is_not_read(self):
        pause = event("paused", partitions=[0])
        self.wrong("paused", pause + takes(A, 0))
        self.right(pause + event("resuming", partitions=[0]) + takes(A, 0))
        self.right(pause + read(A, 0), SHARE)
        self.wrong("paused", pause + event("read", A, partition=0, offset=0, sent=2), SHARE)

    def test_a_drained_member_owns_nothing(self):
        self.wrong("still owned", takes(A) + event("drained", A))
        self.right(takes(A) + revoke(A) + event("drained", A))

    def test_a_pause_stops_no_other_partition(self):
        events = takes(A) + event("action", what="pause", confined_to=[1]) + revoke(A)
        self.wrong("took the partitions [0]", events)
        self.right(events, EAGER)

    def test_an_owner_reads_in_order(self):
        self.wrong("instead of 2", takes(A, 0, 1, 0), replace(CONSUMER, commits="never"))
        self.wrong("instead of 1", takes(A, 0, 2))

    def test_no_crash_explains_a_lost_record_or_commit(self):
        crash = takes(A, 0, 1) + commit(A, 1) + event("crashed", A) + OUTAGE
        self.right(crash + takes(B, 1))
        self.wrong("from 2 are lost", crash + takes(B, 3))
        self.wrong("1 was committed", crash + takes(B, 0))

    def test_a_repetition_needs_a_reason(self):
        events = takes(A, 0) + commit(A, 1, REBALANCE_IN_PROGRESS) + revoke(A) + takes(B, 0)
        self.wrong("did not crash", events)
        self.right(events, EAGER)
        self.right(events, replace(CONSUMER, commits="never"))

    def test_a_successful_reset_shows_once(self):
        before = takes(A, 0, 1, 2) + commit(A, 3) + revoke(A)
        self.right(before + move(3, 1) + takes(A, 1, 2))
        self.right(before + move(3, 1, takes(A, 1)) + read(A, 2))
        self.right(before + move(3, 1, certain=False) + takes(A, 3))
        self.wrong("moved the offset to 1", before + move(3, 1) + takes(A, 3, 4))
        self.wrong("moved the offset to 2", before + move(3, 1) + move(1, 2) + takes(A, 1))
        self.wrong("2 was committed", before + move(3, 1) + takes(A, 1) + commit(A, 2) + revoke(A) + takes(B, 1))

    def test_a_new_topic_is_read_from_its_start(self):
        before = takes(A, 0) + commit(A, 1) + event("closed", A) + event("recreating") + event("recreated")
        self.right(before + takes(B, 0))
        self.wrong("are lost", before + takes(B, 1))

    def test_a_share_group_delivers_each_record_once(self):
        self.wrong("had got", read(A, 0) + read(B, 0), SHARE)
        self.wrong("had got", read(A, 0) + event("renewing", A, partition=0, offset=0) + read(B, 0), SHARE)
        self.right(read(A, 0) + event("crashed", A) + read(B, 0), SHARE)
        self.wrong("[1]", read(A, 0, 2) + event("end", records=[(0, [0, 1, 2])]), SHARE)

    def test_a_change_of_leaders_excuses_only_the_records_of_that_moment(self):
        self.right(read(A, 0) + event("leaders") + LATER + read(B, 0), SHARE)
        self.wrong("had got", read(A, 0) + LATER + event("leaders") + read(B, 0), SHARE)
        self.wrong("had got", event("leaders") + LATER + read(A, 0) + read(B, 0), SHARE)

    def test_a_share_group_follows_rewinds_and_skips(self):
        end = event("end", records=[(0, [0, 1, 2])])
        self.right(read(A, 0, 1, 2) + move(3, 1) + read(B, 1, 2) + end, SHARE)
        self.wrong("[1, 2]", read(A, 0, 1, 2) + move(3, 1) + end, SHARE)
        renewed = event("renewed", A, partition=0, offset=2)
        self.right(read(A, 0, 1, 2) + move(3, 2) + renewed + end, SHARE)
        self.wrong("[2]", read(A, 0, 1, 2) + renewed + move(3, 2) + end, SHARE)
        self.right(read(A, 0) + event("disconnected", A) + LATER + move(1, 0, meanwhile=read(A, 0)) + read(B, 0), SHARE)
        self.wrong("had got", read(A, 0) + move(1, 0, meanwhile=read(A, 0)) + read(B, 0), SHARE)
        self.right(read(A, 0, 2) + move(1, 2, skip=True) + end, SHARE)
        self.wrong("had got", read(A, 0, 2) + move(1, 2, skip=True) + read(A, 2), SHARE)
        self.wrong("skipped", move(0, 1, skip=True) + read(A, 0), SHARE)
        self.right(move(2, 0, meanwhile=move(0, 2)) + read(A, 0), SHARE)
        self.wrong("skipped", move(2, 0) + move(0, 2) + read(A, 0), SHARE)

    def test_a_renewal_explains_a_repeat_only_of_what_it_has_held_back(self):
        renewing, renewed = (event(kind, A, partition=1, offset=0) for kind in ("renewing", "renewed"))
        self.right(renewing + LATER[:10] + renewed + read(A, 0) + read(B, 0), SHARE)
        self.right(renewing + LATER[:10] + renewed + read(A, 0) + read(A, 0), SHARE)
        self.wrong("had got", renewing + renewed + read(A, 0) + read(B, 0), SHARE)
        self.wrong("had got", renewing + LATER[:10] + renewed + LATER[:10] + read(A, 0) + read(B, 0), SHARE)
        slow_commit = LATER[:5] + event("renewal_committed", A)
        self.right(renewing + LATER[:10] + renewed + slow_commit + read(A, 0) + read(A, 0), SHARE)

    def test_a_closed_connection_explains_a_repeat_only_of_what_the_member_held(self):
        renewing, renewed = (event(kind, A, partition=0, offset=0) for kind in ("renewing", "renewed"))
        closed = LATER[:3] + event("disconnected", A) + LATER[:3]
        self.right(read(A, 0) + renewing + closed + renewed + read(B, 0), SHARE)
        self.wrong("had got", read(A, 0) + renewing + renewed + closed + read(B, 0), SHARE)

    def test_a_renewal_explains_a_late_copy_only_if_its_lock_can_have_expired(self):
        renewing, renewed = (event(kind, A, partition=1, offset=0) for kind in ("renewing", "renewed"))
        ten_seconds = read(B, *range(1, 11))
        self.right(renewing + ten_seconds + read(B, 0) + renewed + read(A, 0), SHARE)
        self.wrong("had got", renewing + read(B, 0) + ten_seconds + renewed + read(A, 0), SHARE)
        self.wrong("had got", renewing + renewed + ten_seconds + read(B, 0) + read(A, 0), SHARE)

    def test_a_closing_member_may_lose_partitions_only_during_a_rebalance(self):
        lost = event("closing", A) + event("lost", A, partitions=[0])
        self.right(takes(A) + event("response", A, api="SyncGroup", error=0, epoch=None) + lost, EAGER)
        self.right(
            takes(A) + event("response", A, api="SyncGroup", error=REBALANCE_IN_PROGRESS, epoch=None) + lost, EAGER
        )
        self.wrong(
            "lost", takes(A) + event("response", A, api="SyncGroup", error=UNKNOWN_MEMBER_ID, epoch=None) + lost, EAGER
        )
        self.wrong("lost", takes(A) + lost, EAGER)

    def test_work_on_a_key_overlaps_only_if_a_lock_may_have_expired(self):
        begun = works(A, 0)[:1]
        self.right(begun + works(B, 1, "other"), ORDERED)
        self.wrong("worked on 0", begun + works(A, 1), ORDERED)
        self.wrong("worked on 0", begun + OUTAGE + works(B, 0), ORDERED)
        self.wrong("worked on 0", begun + move(5, 6, skip=True) + works(B, 1), ORDERED)
        self.right(begun + move(0, 1, skip=True) + works(B, 1), ORDERED)
        self.right(begun + OUTAGE + works(B, 0), replace(ORDERED, client="franz-go"))
        self.wrong("worked on 0", begun + works(B, 1), replace(ORDERED, client="franz-go"))
        self.right(begun + event("crashed", A) + works(B, 0), ORDERED)
        self.right(begun + LONG_OUTAGE + works(B, 0), ORDERED)
        self.wrong("had got", begun + event("outage", stalls=True) + works(B, 0), ORDERED)
        self.wrong(
            "worked on 0", event("outage", stalls=True) + event("recovered") + begun + OUTAGE + works(B, 0), ORDERED
        )

    def test_a_key_goes_back_only_after_a_rewind(self):
        self.wrong("after 1", works(A, 1) + OUTAGE + works(B, 0), ORDERED)
        self.right(works(A, 1) + move(2, 0) + works(B, 0), ORDERED)
        self.wrong("after 1", move(2, 0) + works(A, 1) + works(B, 0), ORDERED)

    def test_an_unsettled_record_blocks_its_key_until_it_is_skipped(self):
        released = works(A, 0, releases=True)
        self.wrong("before 0 was settled", released + event("crashed", A) + OUTAGE + works(B, 1), ORDERED)
        self.wrong("before 0 was settled", released + move(5, 6, skip=True) + works(B, 1), ORDERED)
        self.right(released + move(0, 1, skip=True) + works(B, 1), ORDERED)

    def test_a_released_record_returns_after_its_delay(self):
        released, end = works(A, 0, releases=True), event("end", records=[(0, [0])])
        self.right(released + LATER + works(B, 0) + works(A, 1) + end, ORDERED)
        self.wrong("retry delay", released + works(B, 0), ORDERED)
        self.wrong("not delivered", released + end, ORDERED)

    def test_no_deleted_aborted_or_skipped_record_is_delivered(self):
        purge = event("purging", partition=0, end=5) + event("purged", partition=0, end=5, settled=[0])
        end = event("end", records=[(0, [5])])
        self.right(works(A, 0) + purge + works(A, 1, releases=True) + works(A, 5) + end, ORDERED)
        self.wrong("deleted offset 1", works(A, 0) + purge + LATER + works(A, 1), ORDERED)
        self.wrong("not delivered", purge + works(A, 5) + end, ORDERED)
        self.wrong("aborted offset", works(A, 0, workloads.ABORTED_KEY), ORDERED)
        self.wrong("skipped offset", works(A, 0, releases=True) + move(0, 1, skip=True) + LATER + works(A, 0), ORDERED)

    def test_streams_output_has_each_input_once(self):
        self.right(output((0, 1)) + move(1, 5) + output((5, 2), (6, 3)), STREAMS)
        self.wrong("after 0", output((0, 1)) + OUTAGE + output((0, 2)), STREAMS)
        self.wrong("after 0", output((0, 1), (2, 2)), STREAMS)
        self.wrong("from 1 to 3", output((0, 1), (1, 3)), STREAMS)
        self.wrong("skipped", move(0, 5) + output((0, 1)), STREAMS)

    def test_a_task_moves_warm(self):
        restored = event("restored", B, partition=0, records=1000)
        self.wrong("stood still", event("warm") + restored, STREAMS)
        self.right(event("warm") + event("cold") + restored, STREAMS)


def state(owned, workload=CONSUMER, **changes):
    """A group on four partitions whose members read what they own, and whose description agrees."""
    view, rows = View(), []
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

    def test_a_close_is_given_up_only_after_an_early_leave(self):
        assigned, left = event("share_assignment", A), event("share_leave", A)
        for events, when, expected in (
            (assigned + left, 60, True),
            (assigned + left, 1, False),
            (assigned, 60, False),
            (left, 60, False),
            (assigned + read(A, 0) + left, 60, False),
            (assigned + left + event("closed", A), 60, False),
        ):
            view = View()
            for one in events:
                view.add({**one, "time": 0})
            self.assertEqual(view.is_stuck_in_an_early_close(A, when), expected, events)

    def test_only_a_total_outage_extends_the_patience(self):
        view = View()
        spans = [(0, 5, True), (8, 12, True), (20, 30, False), (40, 70, True), (99, math.inf, True)]
        view.outages = [Outage(*span, stalls=True, reconnect_s=0) for span in spans]
        self.assertEqual(view.served_s(10, 100), 57)


class Seeds(unittest.TestCase):
    def test_each_allowance_is_shown_on_kafka_or_stated_as_a_limit(self):
        limits = " ".join((CHECKOUT / "docs/limits.md").read_text().split())
        # An import would need the client libraries.
        shown = re.findall(r'\(\s*"([^"]+)",', (CHECKOUT / "tests/system/trial/on_kafka.py").read_text())
        for name, allowance in ALLOWANCES.items():
            self.assertTrue(allowance.limit in limits if allowance.limit else name in shown, name)

    def test_thirty_seeds_have_every_client_on_each_of_its_protocols(self):
        drawn = {(one.client, one.protocol) for seed in range(1, 31) for one in workloads.draw_all(Random(seed))}
        self.assertEqual(
            drawn, {(client, protocol) for client, protocols in workloads.PROTOCOLS.items() for protocol in protocols}
        )


if __name__ == "__main__":
    unittest.main()
