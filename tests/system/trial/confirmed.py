"""The rules for what the server has confirmed. They judge the events of tap.py, and no fault excuses breaking them."""

import math
from collections import defaultdict
from dataclasses import dataclass

from support.kafka_codes import FENCED_MEMBER_EPOCH
from system.cluster.faults.history import Event
from system.trial.bounds import Count, bound
from system.trial.rule import RETRIED, Move, Rule
from system.trial.view import Kind
from system.trial.workloads import RETENTION_S, SESSION_MS


@dataclass(eq=False)
class Write:
    """A commit or a reset of one partition. It has had its effect between `sent` and `answered`, if at all."""

    offset: int | None  # None if an outage has hidden it.
    sent: float
    answered: float
    is_certain: bool
    origin: tuple[str, object] = (
        "",
        None,
    )  # A commit's member and connection. The server must keep the order of one connection.

    def replaces(self, other: Write) -> bool:
        is_next = bool(self.origin[0]) and self.origin == other.origin and self.sent > other.sent
        return self.is_certain and (is_next or self.sent > other.answered)


class CommitsStay(Rule):
    """A member is told, and starts at, the last offset that was accepted, or one that may have replaced it."""

    name, types = "commits stay", ("consumer",)

    def begin(self) -> None:
        self._writes: defaultdict[int, list[Write]] = defaultdict(list)
        self._placed: set[tuple[str, int]] = set()  # The owners whose start has been judged.

    def _may_have_expired_upstream(self, last: Write) -> bool:
        """A long outage empties a relayed group. Kafka counts the retention of an empty KIP-848 group from each commit."""
        away, back = self.view.time_of("away"), self.view.time_of("back")
        return self.workload.protocol == "consumer" and any(
            one.kind == Kind.LONG_OUTAGE
            and -math.inf < away <= one.began
            and not away < back < one.began
            and one.until > last.sent + RETENTION_S
            for one in self.view.faults
        )

    def _expect(self, partition: int, offset: int, sent: float, text: str) -> None:
        """Reports an offset that a request which was sent at that time cannot have found."""
        writes, workload = self._writes[partition], self.workload
        for one in writes:  # A commit in flight may not take effect after its member's removal.
            if one.sent < (removed_at := self.view.removed_at.get(one.origin[0], -math.inf)):
                one.answered = min(one.answered, removed_at)
        done = [one for one in writes if one.is_certain and one.answered <= sent]
        last = max(done, key=lambda one: one.sent, default=None)
        if not last or workload.commits == "never" and self.view.now > last.sent + RETENTION_S:
            return
        if offset == 0 and self._may_have_expired_upstream(last):
            return
        # The link does not see the commits of direct members, nor whether a transaction commits.
        may_be_higher = workload.starts_direct or workload.commits == "transaction"
        possible = [one.offset for one in writes if not last.replaces(one)]
        if not any(one is None or offset == one or offset > one and may_be_higher for one in possible):
            self.report(f"{text}, although {last.offset} was committed")

    def on_moving(self, event: Event) -> None:
        for move in event["moves"]:
            self._writes[move.partition].append(Write(move.new, move.began, move.ended, move.is_certain))

    def on_committing(self, event: Event) -> None:
        """Without a response, it may take effect for as long as the link can hold it back."""
        for partition, offset in event["offsets"]:
            origin, sent = (event["member"], event.get("connection")), event["time"]
            self._writes[partition].append(Write(offset, sent, sent + SESSION_MS / 1000, False, origin))

    def on_commit(self, event: Event) -> None:
        origin, now = (event["member"], event.get("connection")), event["time"]
        for partition, offset, error in event["results"]:
            writes = self._writes[partition]
            asked = (
                one for one in reversed(writes) if (one.origin, one.offset, one.is_certain) == (origin, offset, False)
            )
            if not (write := next((one for one in asked if one.sent <= event["sent"]), None)):
                if not error and any(one.is_certain and offset < (one.offset or 0) for one in writes[-1:]):
                    self.report(f"partition {partition} went back to {offset}, which no member had asked for")
                writes.append(write := Write(offset, now, now, False, origin))
            write.answered, write.is_certain = now, not error
            if error and error not in RETRIED:
                writes.remove(write)

    def on_fetched(self, event: Event) -> None:
        for partition, offset in event["offsets"]:
            self._placed.add((event["member"], partition))
            text = f"{event['member']} was told {offset} for partition {partition}"
            self._expect(partition, max(0, offset), event["sent"], text)

    def on_revoke(self, event: Event) -> None:
        self._placed -= {(event["member"], partition) for partition in event["partitions"]}

    on_lost = on_revoke

    def on_resumed(self, event: Event) -> None:
        self._placed |= {(event["member"], partition) for partition in event["partitions"]}

    def on_read(self, event: Event) -> None:
        """The link does not see what a direct member is told."""
        member, partition, offset = event["member"], event["partition"], event["offset"]
        if (member, partition) not in self._placed and member not in self.view.ended:
            self._placed.add((member, partition))
            last = self.view.latest.get(("read", partition), {})
            # kafka-python keeps its position if it gets a partition back at once.
            if self.workload.commits != "never" or (last.get("member"), last.get("offset")) != (member, offset - 1):
                self._expect(partition, offset, event["time"], f"{member} started partition {partition} at {offset}")


class Membership(Rule):
    """A partition is granted to one member at a time, and a removed member gets nothing accepted until it joins again.

    The server may take a partition only from a member that a fault may have cost its membership. That removes the member.
    """

    name = "membership"
    _assigned_at = -math.inf  # By a classic leader.

    def begin(self) -> None:
        self._removed: dict[str, tuple[float, str]] = {}  # When that was certain, and how.
        self._first_epoch: dict[str, float] = {}  # Of the present membership of those that were removed.
        self._owners: dict[int, str] = {}  # Who has last reported each partition as assigned.
        self._held: defaultdict[str, set[int]] = defaultdict(set)  # Granted, and not given back.

    def _remove(self, member: str, earliest: float, how: str) -> None:
        """A member that has asked to join since the earliest time of its removal may be a member again."""
        if self.view.time_of("rejoining", member) <= earliest:
            self._held.pop(member, None)
            self.view.removed_at[member] = self._removed.setdefault(member, (self.view.now, how))[0]

    def _expect_member(self, event: Event, what: str) -> None:
        when, how = self._removed.get(member := event["member"], (math.inf, ""))
        if event["sent"] > when and not self.view.faults_of(member, Kind.RESTORE):
            self.report(f"the server {what} {member}, although {how}")

    def on_rejoining(self, event: Event) -> None:
        if self._removed.pop(member := event["member"], None) or member in self._first_epoch:
            self._first_epoch[member] = math.inf

    def on_request(self, event: Event) -> None:
        """As on Kafka, a consumer group takes a classic member with an unknown id as a new one."""
        if event["api"] == "JoinGroup" and event["member"] in self._removed:
            self.on_rejoining(event)

    def on_removed(self, event: Event) -> None:
        if event.get("certain", True):
            self._remove(event["member"], self.view.time_of("removing", event["member"]), "a command had removed it")

    def on_fenced(self, event: Event) -> None:
        if event["error"] != FENCED_MEMBER_EPOCH:  # Kafka keeps such a member.
            self._remove(event["member"], event["sent"], "it had called it unknown")

    def on_response(self, event: Event) -> None:
        member, epoch = event["member"], event.get("epoch") or 0
        if not event["error"] and (event.get("api") == "LeaveGroup" or epoch == -1):
            self._remove(member, event["sent"], "it had confirmed its leave")
        elif not event["error"] and epoch > 0:
            self._expect_member(event, "confirmed the epoch of")
            if self._first_epoch.get(member) == math.inf:
                self._first_epoch[member] = epoch

    on_heartbeat = on_response

    def on_owning(self, event: Event) -> None:
        member = event["member"]
        granted = self.view.latest.get(("granted", member), {"partitions": []})["partitions"]
        is_new = self.view.time_of("rejoining", member) > self.view.time_of("granted", member)
        is_void = self.workload.protocol == "eager" or is_new or member in self._removed
        self._held[member] = set() if is_void else set(event["partitions"]) & (self._held[member] | set(granted))

    def _may_be_fenced(self, member: str) -> bool:
        return any(bound(Count.FENCES, fault.kind, self.workload) for fault in self.view.faults_of(member))

    def _take_from(self, member: str, taker: str) -> None:
        self._remove(member, self.view.time_of("granted", member), f"it had given its partitions to {taker}")

    def on_assigning(self, event: Event) -> None:
        self._assigned_at = event["time"]

    def _was_claimed(self, member: str, partitions: set[int]) -> bool:
        """kafka-python claims partitions that it has lost. If its leader believes that, the server only passes it on."""
        claim = self.view.latest.get(("owning", member), {"time": math.inf})
        return claim["time"] < self._assigned_at and partitions <= set(claim["partitions"])

    def on_granted(self, event: Event) -> None:
        self._expect_member(event, "granted partitions to")
        member, granted = event["member"], set() if self.workload.type == "share" else set(event["partitions"])
        for other, held in list(self._held.items()):
            if other != member and (both := held & granted):
                held -= both
                if other in self.view.ended or self._may_be_fenced(other):
                    self._take_from(other, member)
                elif not self._was_claimed(member, both):
                    self.report(f"the server granted {member} the partitions {sorted(both)}, which {other} held")
        self._held[member] |= granted

    def on_assign(self, event: Event) -> None:
        """The link does not see the grants of a direct member."""
        for partition in event["partitions"]:
            other = self._owners.get(partition, "")
            owns = partition in self.view.owned[other] or self.view.ended.get(other) == "crashed"
            if other != event["member"] and owns and ("granted", other) not in self.view.latest:
                self._take_from(other, event["member"])
            self._owners[partition] = event["member"]

    def on_commit(self, event: Event) -> None:
        """A commit without an epoch claims no membership. Only an empty group may accept it."""
        if accepted := [partition for partition, _, error in event["results"] if not error]:
            readers = {owner for one in accepted for owner in self.view.owners(one) if not self.view.is_stale(owner)}
            if event.get("epoch", 0) >= 0 or readers - {event["member"]}:
                self._expect_member(event, "accepted a commit of")
            if 0 <= event.get("epoch", -1) < self._first_epoch.get(event["member"], 0):
                self.report(f"the server accepted a commit of {event['member']} with an epoch from before its removal")

    on_transactional_commit = on_commit


class AcknowledgementsStay(Rule):
    """A record whose acknowledgement was confirmed is delivered again only after a rewind."""

    name, types = "acknowledgements stay", ("share",)

    def begin(self) -> None:
        self._done: dict[tuple[int, int], Event] = {}
        self._unread: defaultdict[tuple[str, int, int], int] = defaultdict(int)  # The copies on their way to a member.
        self._moves: list[Move] = []

    def on_moving(self, event: Event) -> None:
        self._moves += [move for move in event["moves"] if not move.is_skip]

    def on_acknowledged(self, event: Event) -> None:
        self._done |= {(event["partition"], offset): event for offset in event["offsets"]}

    def _deliver(self, member: str, partition: int, offset: int) -> None:
        if (done := self._done.pop((partition, offset), None)) and not any(
            move.partition == partition and (move.new or 0) <= offset and move.ended > done["sent"]
            for move in self._moves
        ):
            self.report(
                f"{member} got offset {offset} of partition {partition}, which {done['member']} had acknowledged"
            )

    def on_acquired(self, event: Event) -> None:
        for offset in event["offsets"]:
            self._deliver(event["member"], event["partition"], offset)
            self._unread[event["member"], event["partition"], offset] += 1

    def on_read(self, event: Event) -> None:
        if self._unread[copy := (event["member"], event["partition"], event["offset"])]:
            self._unread[copy] -= 1
        else:
            self._deliver(*copy)
