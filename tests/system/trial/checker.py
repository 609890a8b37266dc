"""The judge. It runs the rules of confirmed.py, reactions.py and share_rules.py, and those here for what commands promise.

A rule's method `on_TYPE` sees each event of that type before the view does. Beside the events of programs.py, tap.py and
traffic.py, the history has what the trial did:

    action                 `what` it is about to do, which may be `confined_to` some partitions
    started, closing       it is about to start or close `member`, which may be `misconfigured` on purpose
    hang, wake, crashed    it makes `member` stop or resume polling, or has crashed it
    removing, removed      in between it removes `member`, which is `certain` if the command has succeeded
    unleft                 `member` has closed without a leave
    outage                 a host or broker is about to fail; see Servers._outage
    disconnected, slow     it closes the connections of `member`, or delays the members' traffic `until` some time
    leaders, reloading     it has just changed the leaders of partitions, or is about to change the default assignor
    switching              it is about to move the group between the upstream and Muster
    interrupted            this `command` has failed, and may be repeated
    paused, resuming       `pause --wait` has succeeded for `partitions`, or they are about to be resumed
    drained                `drain --wait` has succeeded for `member`
    moving, moved          a reset or skip with this `id` begins or has ended; see Move
    recreating, recreated  the topic is about to be deleted, or is new and no member of the old one is left
    purging, purged        the records of `partition` before `end` are about to be deleted, or are; it had `settled` some
    restoring              an older backup is about to be restored
    passed                 no member is to read `partition` before `offset`
    warm, cold             in between, each task that moves has a running owner
    steady, unsteady       in between, the group has no reason to rebalance
    away, back             in between, the upstream may coordinate the group
    careful                from here on, every commit must succeed
    settled, end           the group is as settling.py demands, in the second case for the last time
"""

import math

from system.cluster.faults.history import Event
from system.trial.bounds import Tally
from system.trial.confirmed import AcknowledgementsStay, CommitsStay, Membership
from system.trial.reactions import Crashes, Fences, Positions, Refusals, Steady, Unread
from system.trial.rule import Move, Rule
from system.trial.share_rules import Deliveries, KeyOrder
from system.trial.view import Finding, Kind, View
from system.trial.workloads import ACCEPTABLE_LAG, Workload


class OneReader(Rule):
    """Two members read a partition only if one of them may have been removed without knowing it."""

    name, types = "one reader", ("consumer", "streams")

    def _has_stopped(self, member: str) -> bool:
        """KafkaJS reports no revocation before a join that it begins itself. The upstream ends sessions while no host serves."""
        view = self.view
        joins = view.time_of("request", member) > max(view.time_of("read", member), view.time_of("assign", member))
        was_dropped = view.has_left(member) or view.time_of("away") > view.time_of("back")
        return (self.workload.client == "kafkajs" and joins) or bool(
            was_dropped and view.faults_of(member, Kind.LONG_OUTAGE)
        )

    def on_read(self, event: Event) -> None:
        member, partition, view = event["member"], event["partition"], self.view
        others = [
            one
            for one in view.owners(partition)
            if one != member and not (view.is_stale(one) or self._has_stopped(one))
        ]
        if others and not view.is_stale(member) and not view.faults_of(member, Kind.RESTORE):
            self.report(f"{member} read partition {partition}, which {others[0]} owned")


class Prompt(Rule):
    """A group settles soon after the last thing that has disturbed it."""

    name = "prompt"
    _failed = 0.0

    def on_failed(self, event: Event) -> None:
        self._failed = event["time"]

    def on_settled(self, event: Event) -> None:
        ends = [fault.ended for fault in self.view.faults if not fault.member]
        disturbed = max(event["since"], self._failed, self.view.time_of("reloading"), *ends)
        settled = event["checked" if "checked" in event else "time"]
        if (seconds := settled - disturbed) > self.workload.settling_s:
            self.report(f"the group took {seconds:.0f} s to settle")


class GivenUp(Rule):
    """What `pause --wait` and `drain --wait` promise."""

    name = "given up"

    def begin(self) -> None:
        self._paused: dict[int, float] = {}

    def on_paused(self, event: Event) -> None:
        self._paused |= dict.fromkeys(event["partitions"], event["time"])

    def on_resuming(self, event: Event) -> None:
        for partition in event["partitions"]:
            self._paused.pop(partition, None)

    def on_read(self, event: Event) -> None:
        # A share consumer revokes nothing, and may still hold records that it acquired before.
        when = event["sent" if self.workload.type == "share" else "time"]
        if when > self._paused.get(event["partition"], math.inf) and not self.view.is_stale(event["member"]):
            self.report(f"{event['member']} read the paused partition {event['partition']}")

    def on_drained(self, event: Event) -> None:
        if (owned := self.view.owned[event["member"]]) and not self.view.is_stale(event["member"]):
            self.report(f"the drained {event['member']} still owned {sorted(owned)}")


class Confined(Rule):
    """A pause or reset of a settled group stops no other partition, unless the members are eager."""

    name, types = "confined", ("consumer", "streams")

    def begin(self) -> None:
        self._action: Event = {}
        self._reloaded = -math.inf

    def on_action(self, event: Event) -> None:
        self._action = event

    def on_reloading(self, event: Event) -> None:
        self._reloaded = event["time"]

    def on_revoke(self, event: Event) -> None:
        named, member = self._action.get("confined_to"), event["member"]
        if (
            not named
            or self.workload.protocol == "eager"
            or self.view.had_outage()
            or self._reloaded + 10 > self._action["time"]
        ):
            return
        if others := self.view.owned[member] & set(event["partitions"]) - set(named):
            self.report(f"`{self._action['what']}` took the partitions {sorted(others)} from {member}")


class ExactlyOnce(Rule):
    """The committed output has each input once, with the right count, whatever has crashed."""

    name, types = "exactly once", ("streams",)

    def begin(self) -> None:
        self._moves: list[Move] = []

    def on_moving(self, event: Event) -> None:
        self._moves += event["moves"]

    def on_output(self, event: Event) -> None:
        partition, offset = event["partition"], event["offset"]
        last = self.view.latest.get(("output", partition), {"offset": -1, "count": 0})
        moves = [move for move in self._moves if move.partition == partition]
        has_skipped = offset > last["offset"] and any(move.leads_to(offset) for move in moves)
        if offset != last["offset"] + 1 and not has_skipped:
            self.report(f"offset {offset} of partition {partition} came out after {last['offset']}")
        elif event["count"] != last["count"] + 1:
            self.report(f"the count of partition {partition} went from {last['count']} to {event['count']}")
        elif any(move.passes(offset) for move in moves):
            self.report(f"the skipped offset {offset} of partition {partition} came out")


class WarmMoves(Rule):
    """A task whose owner is running does not stand still while its state is restored."""

    name, types = "warm moves", ("streams",)

    def begin(self) -> None:
        self._warm: Event | None = None

    def on_warm(self, event: Event) -> None:
        self._warm = event

    def on_cold(self, _: Event) -> None:
        self._warm = None

    def on_restored(self, event: Event) -> None:
        # The margin is for what the owner writes between the last report and the move.
        if self._warm and event["records"] > 1.5 * ACCEPTABLE_LAG and not self.view.had_outage(self._warm["time"]):
            self.report(
                f"task {event['partition']} stood still while {event['member']} restored {event['records']} records"
            )


RULES: list[type[Rule]] = [
    *(CommitsStay, Membership, AcknowledgementsStay),
    *(Fences, Crashes, Refusals, Unread, Steady, Positions, Deliveries),
    *(OneReader, Prompt, GivenUp, Confined, KeyOrder, ExactlyOnce, WarmMoves),
]


def check(workload: Workload, events: list[Event], tally: Tally) -> list[Finding]:
    """Adds the clients' reactions to `tally`."""
    view, findings = View(workload), list[Finding]()
    rules = [rule(view, findings, tally) for rule in RULES if workload.type in rule.types]
    results = {event["id"]: event for event in events if event["type"] == "moved"}
    is_recreating = False
    for event in events:
        kind, event = event["type"], {"sent": event["time"], **event}
        if kind == "moving":  # Members can follow a move before its command returns.
            result = results[event["id"]]
            event = {
                **event,
                "moves": [
                    Move(partition, old, new, event["time"], result["time"], result["certain"], result["skip"])
                    for partition, old, new in result["offsets"]
                ],
            }
        # Clients that outlive their topic mix up the offsets of the old and the new one.
        is_recreating = kind == "recreating" or is_recreating and kind != "recreated"
        view.advance(event["time"])
        for rule in rules:
            if (not is_recreating or isinstance(rule, Crashes)) and (handle := getattr(rule, f"on_{kind}", None)):
                handle(event)
        view.add(event)
    return findings
