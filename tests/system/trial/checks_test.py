"""Shows that each rule of the judge can fail, and that a fault explains little."""

import itertools
import unittest
from dataclasses import replace
from random import Random

from support.kafka_codes import NOT_COORDINATOR, REBALANCE_IN_PROGRESS, STALE_MEMBER_EPOCH, UNKNOWN_MEMBER_ID
from system.trial import checker, workloads
from system.trial.bounds import Count, Tally
from system.trial.histories import (
    CONSUMER,
    EAGER,
    FAULTS,
    FRANZ_GO,
    HANGS,
    KAFKAJS,
    LATER,
    LIBRDKAFKA,
    LONG_OUTAGE,
    NO_SERVER,
    ORDERED,
    OUTAGE,
    REMOVED,
    SHARE,
    STREAMS,
    A,
    B,
    asks,
    commit,
    commits,
    event,
    failed,
    granted,
    lost,
    move,
    output,
    read,
    revoke,
    share,
    takes,
    told,
    works,
)
from system.trial.view import View
from system.trial.workloads import Workload


def check(events, workload, tally):
    return checker.check(workload, [{"time": second, **one} for second, one in enumerate(events, 1)], tally)


class Judge(unittest.TestCase):
    def right(self, events, workload=CONSUMER):
        self.assertEqual(check(events, workload, Tally()), [])

    def wrong(self, text, events, workload=CONSUMER):
        findings = check(events, workload, Tally())
        self.assertTrue(any(text in finding.text for finding in findings), findings)


class Confirmed(Judge):
    """No fault excuses these."""

    def test_a_removed_members_commit_is_accepted_and_lowers_the_offset(self):
        fenced, left = event("fenced", A, error=UNKNOWN_MEMBER_ID), event("heartbeat", A, error=0, epoch=-1)
        for fault in FAULTS:
            for removal in REMOVED, fenced, left, HANGS, event("crashed", A):
                before = granted(A) + takes(A, 0) + fault + removal + granted(B) + takes(B, 1) + commits(B, 2)
                self.wrong(f"accepted a commit of {A}", before + commits(A, 1))
        self.wrong(f"accepted a commit of {A}", takes(A, 0) + HANGS + takes(B, 1) + commits(A, 1))
        self.wrong("accepted a commit", REMOVED + event("transactional_commit", A, results=[(0, 1, 0)]), STREAMS)
        self.right(takes(A, 0) + REMOVED + commit(A, 1, UNKNOWN_MEMBER_ID) + commits(A, 1, sent=3))
        overtaken = asks(A, 1) + REMOVED + commits(B, 2) + event("commit", A, results=[(0, 1, 0)], sent=1)
        self.wrong("2 was committed", overtaken + told(B, 1))

    def test_a_removed_member_needs_a_new_epoch(self):
        back = REMOVED + event("rejoining", A) + event("heartbeat", A, error=0, epoch=7)
        self.right(back + commits(A, 1, epoch=7))
        self.wrong("before its removal", back + commits(A, 1, epoch=6))
        self.wrong("confirmed the epoch", REMOVED + event("heartbeat", A, error=0, epoch=6))
        self.wrong("granted partitions", REMOVED + event("request", A, api="SyncGroup") + granted(A))
        self.right(REMOVED + event("request", A, api="JoinGroup") + granted(A))

    def test_a_partition_is_granted_to_one_member_at_a_time(self):
        for fault in [], OUTAGE, NO_SERVER, event("hang", A), event("hang", B) + LATER[:20]:
            self.wrong(f"which {A} held", granted(A) + fault + granted(B))
        self.wrong(f"which {A} held", granted(A) + event("owning", A, partitions=[0]) + granted(B))
        self.wrong(f"which {A} held", granted(A) + (claim := event("owning", B, partitions=[0])) + granted(B))
        self.right(granted(A) + claim + event("assigning", A) + granted(B))
        for cause in event("owning", A, partitions=[]), REMOVED, HANGS, LONG_OUTAGE, event("crashed", A):
            self.right(granted(A) + cause + granted(B))

    def test_two_java_members_read_one_partition_at_the_start(self):
        self.wrong(f"which {A} owned", event("started", A) + event("started", B) + takes(A, 0) + takes(B, 1))

    def test_the_server_loses_a_commit(self):
        for fault in FAULTS:
            before = takes(A) + told(A, -1) + revoke(A) + takes(B, 0, 1) + commits(B, 2) + revoke(B) + fault
            self.wrong("2 was committed", before + takes(A, 0), LIBRDKAFKA)
            self.wrong("2 was committed", before + told(A, -1), LIBRDKAFKA)

    def test_only_the_upstream_may_expire_an_old_commit_of_a_group_that_an_outage_has_emptied(self):
        old, away, back = commits(B, 2) + LATER, event("away"), event("back")
        self.right(old + away + LONG_OUTAGE + back + told(A, -1))
        self.wrong("2 was committed", old + away + LONG_OUTAGE + told(A, 1))
        self.wrong("2 was committed", old + away + LONG_OUTAGE + told(A, -1), EAGER)
        self.wrong("2 was committed", commits(B, 2) + away + LONG_OUTAGE + LATER + told(A, -1))
        for between in LONG_OUTAGE, away + NO_SERVER, away + back + LONG_OUTAGE, LONG_OUTAGE + away:
            self.wrong("2 was committed", old + between + told(A, -1))

    def test_the_server_reorders_commits(self):
        for fault in FAULTS:
            for first, second in (1, 2), (2, 1):
                before = (
                    takes(A, 0, 1) + fault + asks(A, first) + asks(A, second) + commit(A, second) + commit(A, first)
                )
                self.wrong(f"{second} was committed", before + told(B, first), LIBRDKAFKA)
                self.wrong(f"{second} was committed", before + revoke(A) + takes(B, first), LIBRDKAFKA)
                self.right(before + told(B, second), LIBRDKAFKA)

    def test_only_a_commit_without_a_clear_response_may_have_had_an_effect(self):
        before = commits(A, 1) + asks(A, 2)
        self.right(before + told(B, 1) + told(B, 2) + commit(A, 2, NOT_COORDINATOR) + told(B, 2))
        self.wrong("1 was committed", before + commit(A, 2, UNKNOWN_MEMBER_ID) + told(B, 2))
        self.right(commits(A, 1) + commits(A, 2) + event("fetched", B, offsets=[(0, 1)], sent=3))

    def test_a_share_group_forgets_every_acknowledgement_after_a_long_outage(self):
        self.wrong("had got", read(A, *range(10)) + LONG_OUTAGE + read(B, *range(10)), SHARE)
        for fault in FAULTS:
            self.wrong("had acknowledged", share("acknowledged", A, 0) + fault + share("acquired", B, 0), SHARE)

    def test_a_share_group_forgets_the_acknowledgements_of_a_member_that_crashes(self):
        self.wrong("had got", read(A, *range(10)) + event("crashed", A) + read(B, *range(10)), SHARE)
        self.wrong(
            "had acknowledged", read(A, 0) + share("acknowledged", A, 0) + event("crashed", A) + read(B, 0), SHARE
        )

    def test_a_rewind_undoes_only_earlier_acknowledgements(self):
        self.right(share("acknowledged", A, 0) + move(1, 0) + share("acquired", B, 0), SHARE)
        self.wrong("had acknowledged", move(1, 0) + share("acknowledged", A, 0) + share("acquired", B, 0), SHARE)


class Reactions(Judge):
    def test_a_member_has_an_unlisted_error_after_a_fault(self):
        for fault in *FAULTS, REMOVED, event("restoring"), event("recreating"):
            for client, protocols in workloads.PROTOCOLS.items():
                self.wrong("unlisted", fault + failed("InvalidRequestException"), Workload(client, protocols[0]))

    def test_kafkajs_crashes_for_any_reason_after_a_restart(self):
        self.wrong("unlisted", OUTAGE + failed("TypeError: Cannot read properties of undefined"), KAFKAJS)
        self.right(OUTAGE + failed("No broker available"), KAFKAJS)
        self.wrong("with no fault", failed("No broker available"), KAFKAJS)
        loop = [one for run in range(20) for one in failed("No broker available", f"g0-pod0-{run:03}")]
        self.wrong("with disconnect", OUTAGE + loop, KAFKAJS)

    def test_nine_of_ten_commits_fail(self):
        refused = commit(A, 0, STALE_MEMBER_EPOCH)
        self.wrong("with no fault", (refused * 9 + commit(A, 0)) * 2)
        self.wrong("with no fault", refused * 10)
        self.wrong("with disconnect", event("outage", seconds=30) + refused * 30)
        self.wrong("over a third", (refused * 3 + commit(A, 0) + event("settled", since=1000)) * 20)
        self.right((refused + commit(A, 0) * 4 + event("settled", since=1000)) * 100)

    def test_an_outage_ends_at_its_fixed_time_however_late_the_hosts_are_ready(self):
        late = event("outage", total=True, seconds=6) + LATER[:60] + event("ready")
        self.wrong("lost", takes(A) + late + lost(A))
        self.wrong("to settle", late + event("settled", since=0))
        self.wrong("unread", takes(A, 0) + late + event("read", A, partition=0, offset=1, sent=3))

    def test_a_partition_is_unread_only_while_it_could_be_read(self):
        again, tally = event("read", A, partition=0, offset=1, sent=0), Tally()
        self.assertEqual((check(takes(A, 0) + LATER[:4] + again, CONSUMER, tally), tally.total(Count.UNREAD)), ([], 5))
        self.wrong("unread", takes(A, 0) + LATER + again)
        self.wrong("unread", takes(A, 0) + LATER + event("end"))
        self.right(takes(A, 0) + event("paused", partitions=[0]) + LATER + event("resuming", partitions=[0]) + again)

    def test_without_a_fault_only_a_removed_member_is_fenced(self):
        fenced = event("fenced", A, error=UNKNOWN_MEMBER_ID)
        self.right(takes(A) + REMOVED + fenced + lost(A))
        self.wrong("fenced", event("removing", B) + fenced)
        self.wrong("with removal", REMOVED + (takes(A) + lost(A)) * 5)
        self.right(event("switching") + fenced)
        self.wrong("fenced", takes(A) + event("switching") + fenced)

    def test_a_wait_for_the_placeholder_ends_in_a_fence_only_before_the_first_read(self):
        released = event("fenced", A, error=UNKNOWN_MEMBER_ID, waited=True)
        self.right(event("granted", A, partitions=[]) + released)
        for before in takes(A), takes(A, 0) + revoke(A):
            self.wrong("fenced", before + released)

    def test_a_crash_explains_only_the_last_records(self):
        self.right(takes(A, *range(6)) + event("crashed", A) + takes(B, *range(6)))
        self.wrong("had read", takes(A, *range(60)) + event("crashed", A) + takes(B, *range(60)))

    def test_few_commands_fail(self):
        self.right(event("interrupted", command="describe") * 9)
        self.wrong("failed commands", [one for name in "abcdefg" for one in event("interrupted", command=name)])

    def test_a_member_is_fenced_only_around_an_outage_that_its_session_cannot_bear(self):
        slow, slower = (event("slow", until=9, reconnect_s=seconds) for seconds in (8, 9))
        for fault in LONG_OUTAGE, slow + event("outage", total=True, seconds=1), slower + OUTAGE:
            self.right(takes(A) + fault + lost(A))
        for fault in LONG_OUTAGE + LATER, NO_SERVER, OUTAGE + LATER, slow, slow + OUTAGE + LATER:
            self.wrong("lost", takes(A) + fault + lost(A))
        for fault in slow + event("slow", until=3) + NO_SERVER, slower + event("outage", stalls=True):
            self.wrong("lost", takes(A) + fault + lost(A))

    def test_a_clients_own_reaction_needs_that_client_and_its_fault(self):
        sarama, slow, cut = Workload("sarama", "cooperative"), event("slow", until=9), event("disconnected", A)
        for workload, fault, reaction, others in (
            (FRANZ_GO, NO_SERVER, takes(A) + lost(A), [OUTAGE]),
            (sarama, cut, failed("EOF"), [event("disconnected", B)]),
            (sarama, slow, failed("The provided member is not known"), []),
            (STREAMS, slow, event("overdue", A), []),
            (KAFKAJS, cut, event("resumed", A, partitions=[0]), []),
        ):
            self.right(fault + reaction, workload)
            self.wrong("the bound is 0", fault + reaction, EAGER)
            for other in [], fault + LATER, *others:
                self.wrong("the bound is 0", other + reaction, workload)

    def test_a_host_that_stops_before_the_first_request_arrives_counts_as_no_server(self):
        self.right(takes(A) + OUTAGE + event("turned_away", A) + lost(A), FRANZ_GO)
        for fault in event("turned_away", A), OUTAGE + event("turned_away", B):
            self.wrong("the bound is 0", takes(A) + fault + lost(A), FRANZ_GO)

    def test_a_topic_change_explains_two_crashes_until_the_group_has_settled(self):
        for workload, change, why in (
            (Workload("kafka-python", "eager"), event("growing"), "the client has abandoned its join"),
            (KAFKAJS, event("recreating"), "Cannot read properties of undefined (reading '8')"),
        ):
            self.right(change + failed(why), workload)
            self.wrong("the bound is 0", failed(why), workload)
            self.wrong("the bound is 0", change + failed(why), EAGER)
            self.wrong("the bound is 0", change + event("settled", since=1) + failed(why), workload)
        self.wrong("the bound is 0", event("growing") + failed("No broker available"), KAFKAJS)

    def test_sarama_may_end_after_a_hang_and_kafkajs_after_an_outage_in_its_join(self):
        for workload, fault, other, why in (
            (Workload("sarama", "cooperative"), HANGS, OUTAGE, "ConsumeClaim did not exit"),
            (KAFKAJS, OUTAGE, HANGS, "the client has abandoned its join"),
        ):
            self.right(fault + failed(why), workload)
            self.wrong("the bound is 0", fault + failed(why), EAGER)
            for before in [], other:
                self.wrong("the bound is 0", before + failed(why), workload)

    def test_a_commit_may_block_if_a_dead_member_outlasts_its_coordinator(self):
        blocking, death = Workload("librdkafka", "cooperative", commits="each-poll"), event("crashed", B)
        left = event("response", B, api="LeaveGroup", error=0) + event("closed", B)
        self.right(blocked := takes(A, 0) + death + OUTAGE + LATER[:15] + lost(A), blocking)
        self.wrong("lost", blocked, replace(blocking, commits="auto"))
        self.wrong("lost", takes(A, 0) + death + OUTAGE + lost(A), blocking)
        self.wrong("lost", death + OUTAGE + LATER + takes(A, 0) + LATER + lost(A), blocking)
        for cause in death, OUTAGE, left + OUTAGE, OUTAGE + death, death + LATER + OUTAGE:
            self.wrong("lost", takes(A, 0) + cause + LATER[:20] + lost(A), blocking)

    def test_an_instance_id_is_refused_only_after_a_crash_or_a_lost_leave(self):
        refusal, cut = failed("still used by another member", "g0-pod0-002"), event("disconnected", A)
        closing, closed, unleft = (event(kind, A) for kind in ("closing", "closed", "unleft"))
        joined, left = (event("heartbeat", A, error=0, epoch=epoch) for epoch in (1, -2))
        self.right(event("crashed", A) + refusal)
        self.right(closing + joined + closed + unleft + refusal, LIBRDKAFKA)
        for workload, before in itertools.product((CONSUMER, LIBRDKAFKA), ([], joined + takes(A))):
            for during in [], joined, cut, joined + left, cut + left:
                for after in [], unleft + LATER, OUTAGE, event("crashed", B):
                    self.wrong("failed", before + closing + during + closed + after + refusal, workload)

    def test_java_loses_its_leave_only_if_it_closes_without_a_coordinator(self):
        def loses(events, workload=CONSUMER):
            view = View(workload)
            for second, one in enumerate(events):
                view.add({"time": second, **one})
            return view.has_lost_its_leave(A)

        closing, closed, left = event("closing", A), event("closed", A), event("heartbeat", A, error=0, epoch=-2)
        restart = event("outage", total=True, seconds=7)
        self.assertTrue(loses(restart + closing + closed))
        self.assertTrue(loses(closing + event("disconnected", A) + closed))
        self.assertTrue(loses(closing + closed, LIBRDKAFKA))
        self.assertFalse(loses(restart + closing + left + closed))
        self.assertFalse(loses(restart + closing + closed, EAGER))
        for other in [], restart + LATER, event("disconnected", B), event("outage", stalls=True, seconds=7):
            self.assertFalse(loses(other + closing + closed + restart))

    def test_a_short_outage_explains_a_repeat_only_for_some_clients_and_recent_records(self):
        python = Workload("kafka-python", "eager", commits="revocation")
        again = event("closing", A) + revoke(A) + event("closed", A) + takes(B, 0)
        for workload, fault in (KAFKAJS, OUTAGE), (python, OUTAGE), (FRANZ_GO, NO_SERVER):
            self.right(takes(A, 0) + fault + again, workload)
            self.wrong("had read", fault + takes(A, 0) + again, workload)
            self.wrong("had read", takes(A, 0) + fault + LATER + again, workload)
        self.wrong("had read", takes(A, 0) + LATER + OUTAGE + again, KAFKAJS)
        for workload in CONSUMER, EAGER:
            self.wrong("had read", takes(A, 0) + NO_SERVER + again, workload)
            self.wrong("had read", event("outage", seconds=3) + takes(A, 0) + again, workload)
        self.right(read(A, 0) + OUTAGE + read(B, 0), SHARE)
        self.wrong("had got", read(A, 0) + LATER + OUTAGE + read(B, 0), SHARE)

    def test_what_is_read_without_a_coordinator_may_be_repeated_after_a_fence(self):
        repeats = takes(A, *range(18)) + lost(A) + takes(B, *range(18))
        self.right(event("outage", total=True, seconds=40) + repeats)
        self.wrong("the bound is 15", event("removing", A) + repeats)

    def test_librdkafka_may_repeat_an_older_commit_only_after_it_has_reconnected(self):
        before, after = takes(A, 0, 1) + commit(A, 2), revoke(A) + takes(B, 1)
        self.right(before + OUTAGE + commits(A, 1) + after, LIBRDKAFKA)
        self.wrong("had read", before + OUTAGE + commits(A, 1) + after)
        self.wrong("had read", before + LATER + commits(A, 1) + after, LIBRDKAFKA)
        self.wrong("no member had asked", before + OUTAGE + commit(A, 1) + after, LIBRDKAFKA)

    def test_librdkafka_may_start_from_0_once_in_a_partition_that_it_lost_unread(self):
        committed = takes(B, 0, 1) + commit(B, 2) + revoke(B)
        before = takes(A) + told(A, -1) + revoke(A) + committed + told(A, 2)
        self.right(before + takes(A, 0, 1, 2, 2, 3), LIBRDKAFKA)
        self.wrong("had read", before + takes(A, 0))
        for events in before + takes(A, 1), committed + takes(A) + revoke(A) + takes(A, 0):
            self.wrong("had read", events, LIBRDKAFKA)
        self.wrong("was committed", before + takes(A, 0) + revoke(A) + takes(A, 0), LIBRDKAFKA)
        for offsets in (0, 3), (0, 2, 2), (2, 2):
            self.wrong("while it owned", before + takes(A, *offsets), LIBRDKAFKA)

    def test_so_may_a_direct_member_whose_lookup_the_link_does_not_see(self):
        direct, elsewhere = replace(LIBRDKAFKA, starts_direct=True), takes(B, 0, 1) + revoke(B)
        unread = takes(A) + revoke(A) + elsewhere + takes(A, 0, 1, 2, 2)
        self.right(unread, direct)
        self.wrong("had read", unread, LIBRDKAFKA)
        self.wrong("had read", granted(A) + unread, direct)
        self.wrong("had read", elsewhere + takes(A, 0), direct)

    def test_a_steady_group_does_not_rebalance_even_in_an_outage(self):
        steady, follows = takes(A) + event("steady"), event("request", B, api="JoinGroup")
        for workload in CONSUMER, replace(EAGER, client="librdkafka"):
            self.wrong("rebalanced", steady + OUTAGE + revoke(A), workload)
        self.right(begun := steady + OUTAGE + revoke(A) + LATER + follows, EAGER)
        for events in steady + follows, steady + OUTAGE + LATER + revoke(A), begun + takes(A) + revoke(A):
            self.wrong("rebalanced", events, EAGER)
        self.right(steady + event("unsteady") + revoke(A))
        twice = steady + NO_SERVER + revoke(A) + takes(A) + OUTAGE + revoke(A)
        self.right(twice, EAGER)
        self.wrong("rebalanced", twice + takes(A) + revoke(A), EAGER)

    def test_a_careful_group_has_no_commit_refused_for_good(self):
        self.wrong("refused", event("careful") + commit(A, 0, 22))
        self.wrong("refused", event("careful") + event("transactional_commit", A, results=[(0, 0, 25)]))
        self.right(commit(A, 0, 22) + event("careful") + commit(A, 0, 16))


class Promises(Judge):
    def test_a_partition_has_one_reader_unless_the_other_may_not_know_of_its_removal(self):
        left, away, back = event("response", A, api="LeaveGroup", error=0), event("away"), event("back")
        restoring, settled = event("restoring"), event("settled", since=0)
        for cause in HANGS, REMOVED, restoring, LONG_OUTAGE + left, away + LONG_OUTAGE:
            self.right(takes(A, 0) + cause + takes(B, 1))
        for cause in [], REMOVED + settled, restoring + settled, NO_SERVER + left, away + NO_SERVER:
            self.wrong(f"which {A} owned", takes(A, 0) + cause + takes(B, 1))
        self.wrong(f"which {A} owned", away + back + takes(A, 0) + LONG_OUTAGE + takes(B, 1))
        self.right(events := takes(A, 0) + event("request", A, api="JoinGroup") + takes(B, 1), KAFKAJS)
        self.wrong(f"which {A} owned", events, EAGER)
        self.wrong(f"which {B} owned", events + read(A, 1), KAFKAJS)

    def test_only_records_from_before_the_start_may_be_passed(self):
        self.right(event("passed", partition=0, offset=10) + takes(A, 10))
        self.wrong("from 10 are lost", event("passed", partition=0, offset=10) + takes(A, 11))

    def test_a_group_settles_soon_after_its_last_disturbance(self):
        self.right(LATER[:30] + event("settled", since=0))
        self.wrong("to settle", LATER[:40] + event("settled", since=0))
        self.right(LATER[:20] + OUTAGE + LATER[:20] + event("settled", since=0))

    def test_a_paused_partition_is_not_read(self):
        pause = event("paused", partitions=[0])
        self.wrong("paused", pause + takes(A, 0))
        self.right(pause + event("resuming", partitions=[0]) + takes(A, 0))
        self.right(pause + event("read", A, partition=0, offset=0, sent=0), SHARE)
        self.wrong("paused", pause + event("read", A, partition=0, offset=0, sent=2), SHARE)

    def test_only_a_long_outage_keeps_a_member_from_rejoining_in_time(self):
        asked, joins = event("must_rejoin", A), event("request", A, api="JoinGroup")
        late = asked + LONG_OUTAGE + asked + LATER[:3]
        for text, after in ("paused", event("paused", partitions=[0]) + read(A, 1)), ("owned", takes(B, 1)):
            for cause in late, late + LATER[:40], late + joins:
                self.right(takes(A, 0) + cause + after, EAGER)
            for cause in (
                LONG_OUTAGE + LATER[:5],
                LONG_OUTAGE + asked,
                asked + LATER[:20],
                asked + joins + LONG_OUTAGE + LATER[:5],
                late + joins + event("settled", since=0),
            ):
                self.wrong(text, takes(A, 0) + cause + after, EAGER)

    def test_a_slow_link_keeps_only_kafkajs_from_rejoining_in_time(self):
        slow, asked = event("slow", until=50), event("must_rejoin", A)
        self.right(takes(A, 0) + slow + asked + LATER[:13] + takes(B, 1), KAFKAJS)
        self.wrong("owned", takes(A, 0) + slow + asked + LATER[:13] + takes(B, 1), EAGER)
        for cause in slow + asked + LATER[:5], asked + LATER[:13], slow + LATER[:13]:
            self.wrong("owned", takes(A, 0) + cause + takes(B, 1), KAFKAJS)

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
        self.wrong("had read", events)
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

    def test_a_renewal_explains_a_repeat_only_if_a_lock_has_expired_behind_it(self):
        renewing, renewed = (event(kind, A, partition=1, offset=0) for kind in ("renewing", "renewed"))
        ten_seconds, held_back = read(B, *range(1, 11)), share("acquired", A, 0)
        self.right(renewing + held_back + ten_seconds + renewed + read(A, 0) + read(B, 0), SHARE)
        self.right(renewing + held_back + ten_seconds + read(B, 0) + renewed + read(A, 0), SHARE)
        self.wrong("had got", renewing + renewed + read(A, 0) + read(B, 0), SHARE)
        self.wrong("had got", renewing + LATER[:10] + renewed + LATER[:10] + read(A, 0) + read(B, 0), SHARE)
        self.wrong("had got", renewing + read(B, 0) + ten_seconds + renewed + read(A, 0), SHARE)
        self.wrong("had got", renewing + renewed + ten_seconds + read(B, 0) + read(A, 0), SHARE)

    def test_a_closed_connection_explains_a_repeat_only_of_what_the_member_held(self):
        renewing, renewed = (event(kind, A, partition=0, offset=0) for kind in ("renewing", "renewed"))
        closed = LATER[:3] + event("disconnected", A) + LATER[:3]
        self.right(read(A, 0) + renewing + closed + renewed + read(B, 0), SHARE)
        self.wrong("had got", read(A, 0) + renewing + renewed + closed + read(B, 0), SHARE)

    def test_a_closing_member_may_lose_partitions_only_during_a_rebalance(self):
        synced, refused, unknown = (event("response", A, api="SyncGroup", error=error) for error in (0, 27, 25))
        for response in synced, refused:
            self.right(takes(A) + response + event("closing", A) + lost(A), EAGER)
        for response in unknown, []:
            self.wrong("lost", takes(A) + response + event("closing", A) + lost(A), EAGER)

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
        self.wrong("worked on 0", event("outage", stalls=True) + LATER[:1] + begun + OUTAGE + works(B, 0), ORDERED)

    def test_a_key_goes_back_only_after_a_rewind(self):
        self.wrong("after 1", works(A, 1) + OUTAGE + works(B, 0), ORDERED)
        self.right(works(A, 1) + move(2, 0) + works(B, 0), ORDERED)
        self.wrong("after 1", move(2, 0) + works(A, 1) + works(B, 0), ORDERED)
        begins, finishes = works(A, 1)
        self.right([begins, *event("hang", A), *move(2, 0), finishes, *works(B, 0)], ORDERED)
        self.wrong("after 1", [*move(2, 0), begins, *event("hang", A), finishes, *works(B, 0)], ORDERED)
        self.wrong("after 1", [begins, *move(2, 0), finishes, *works(B, 0)], ORDERED)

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


class Seeds(unittest.TestCase):
    def test_thirty_seeds_have_every_client_on_each_of_its_protocols(self):
        drawn = {(one.client, one.protocol) for seed in range(1, 31) for one in workloads.draw_all(Random(seed))}
        self.assertEqual(
            drawn, {(client, protocol) for client, protocols in workloads.PROTOCOLS.items() for protocol in protocols}
        )


if __name__ == "__main__":
    unittest.main()
