"""What a group's clients have reported so far, and which faults the trial has inflicted on them."""

import math
from collections import defaultdict
from dataclasses import dataclass
from enum import StrEnum

from support.kafka_codes import ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS
from system.cluster.faults.history import Event
from system.trial.workloads import BEARABLE_S, CLASSIC, Workload


class Kind(StrEnum):
    """The kinds of faults, from the mildest. The first four are no faults, but bounds.py has rows for them too."""

    NONE = "no fault"
    REBALANCE = "rebalance"  # It has kept a member from committing.
    EXPIRY = "expired lock"  # The client has held a record back for that long.
    TOPIC_CHANGE = "topic change"  # It has grown or been re-created. This explains only crashes.
    BUSY = "brief hang"
    SLOW_LINK = "slow link"
    FREEZE = "freeze"
    DISCONNECT = "disconnect"  # Connections close, as when one of several hosts stops, or leaders change.
    NO_SERVER = "no server"  # New connections close too.
    LOST_LEAVE = "lost leave"  # A member has closed without a leave.
    FENCE = "fence"  # A member has lost its partitions, which is counted itself.
    CRASH = "crash"
    CRASH_AND_RESTART = "crash and restart"  # A new coordinator starts the dead member's session again.
    HANG = "hang"
    REMOVAL = "removal"
    LONG_OUTAGE = "long outage"  # No session need outlast it.
    RESTORE = "restore"  # Of an older backup.


@dataclass(eq=False)
class Fault:
    kind: Kind
    began: float
    ended: float
    until: float  # The end of the reactions to it.
    member: str = ""  # Empty if it hits all.


@dataclass(frozen=True)
class Finding:
    rule: str
    text: str


def pod_of(client_id: str) -> str:
    """The members s7g1-pod2-003 and s7g1-pod2-007 are runs of the pod s7g1-pod2, which is a static member's instance id."""
    return "-".join(client_id.split("-")[:2])


class View:
    def __init__(self, workload: Workload) -> None:
        self.workload, self.now = workload, 0.0
        self.owned: defaultdict[str, set[int]] = defaultdict(set)
        self.ended: dict[str, str] = {}  # closed, failed or crashed
        self.latest: dict[tuple[str, str | int], Event] = {}  # By type, and member or partition.
        self.committed: dict[int, int] = {}  # Only where nothing may have changed the offset since its commit.
        self.replaced: set[str] = set()  # Members that an outage or a late poll has cost their membership.
        self.removed_at: dict[str, float] = {}  # When the rule Membership has last found each member removed.
        self.faults: list[Fault] = []
        self.outages: list[Event] = []  # Each has its fixed end as `ended`.
        self.round = Fault(Kind.NONE, 0, math.inf, math.inf)  # It takes the counts that belong to no fault.
        self._open: dict[tuple[str, str], Fault] = {}  # Those that the trial has yet to end, by event and member.
        self._must_rejoin: dict[str, float] = {}  # Since when each classic member has known of a rebalance.

    def time_of(self, kind: str, key: str | int = "") -> float:
        return float(self.latest.get((kind, key), {"time": -math.inf})["time"])

    def faults_of(self, member: str | None, *kinds: Kind, when: float | None = None) -> list[Fault]:
        """Returns those to which the member may react at that time. None stands for any member, and no kind for any kind."""
        when = self.now if when is None else when
        return [
            fault
            for fault in self.faults
            if fault.began <= when <= fault.until
            and (member is None or fault.member in ("", member))
            and (not kinds or fault.kind in kinds)
        ]

    def is_stale(self, member: str, since: float | None = None) -> bool:
        """Whether it has crashed, or may have been removed without knowing it, at that time or later."""
        return self.ended.get(member, "closed") != "closed" or any(
            fault.member == member
            and fault.kind in (Kind.HANG, Kind.REMOVAL)
            and fault.until >= (self.now if since is None else since)
            for fault in self.faults
        )

    def had_outage(self, since: float | None = None) -> bool:
        """Whether one has gone on at that time or later, or has ended just before."""
        return any(one["ended"] + 2 >= (self.now if since is None else since) for one in self.outages)

    def served_s(self, first: float, last: float) -> float:
        """Returns the seconds between these times, without those in which the group had no coordinator."""
        lost = [min(last, one["ended"]) - max(first, one["time"]) for one in self.outages if one.get("total")]
        return float(last - first - sum(max(0, seconds) for seconds in lost))

    def lost_connections(self, member: str, first: float, last: float) -> bool:
        """Whether the member's connections may have been closed between these times."""
        return any(
            one.kind == Kind.DISCONNECT and one.member in ("", member) and one.began <= last and one.ended >= first
            for one in self.faults
        )

    def has_left(self, member: str) -> bool:
        """Whether a coordinator has confirmed its leave, which for a static member may be temporary."""
        response, heartbeat = (self.latest.get((kind, member), {}) for kind in ("response", "heartbeat"))
        return (response.get("api"), response.get("error")) == ("LeaveGroup", 0) or bool(
            heartbeat.get("epoch", 0) < 0 and not heartbeat["error"]
        )

    def has_lost_its_leave(self, member: str) -> bool:
        """Whether it has closed without a leave, as its client does on Kafka too.

        librdkafka sends none while it reconnects, or during its first heartbeat. Java's KIP-848 consumer sends none
        while it knows no coordinator.
        """
        is_cut_off = (self.workload.client, self.workload.protocol) == ("java", "consumer") and self.lost_connections(
            member, self.time_of("closing", member), self.time_of("closed", member)
        )
        return (self.workload.client == "librdkafka" or is_cut_off) and not self.has_left(member)

    def closes_in_a_rebalance(self, member: str) -> bool:
        """A classic Java member then reports its partitions as lost, although the server has not fenced it."""
        return (
            self.workload.client == "java"
            and self.workload.protocol in CLASSIC
            and ("closing", member) in self.latest
            and max(self.time_of("request", member), self.time_of("response", member)) > self.time_of("assign", member)
            and self.latest.get(("response", member), {}).get("error", 0) in (0, REBALANCE_IN_PROGRESS)
        )

    def owners(self, partition: int) -> list[str]:
        return [member for member, partitions in self.owned.items() if partition in partitions]

    def _reconnect_s(self) -> float:
        slow = self.latest.get(("slow", ""), {"until": -math.inf})
        return float(slow.get("reconnect_s", 0)) if slow["until"] + 2 >= self.now else 0

    def _add_fault(self, kind: Kind, member: str = "", seconds: float = 0) -> Fault:
        """Clients react for a session and a heartbeat interval, and for as much longer as their link is slow."""
        ended = self.now + seconds
        self.faults.append(
            Fault(kind, self.now, ended, ended + self.workload.session_s + 5 + self._reconnect_s(), member)
        )
        return self.faults[-1]

    def _end_fault(self, opened_by: str, member: str, when: float) -> None:
        if fault := self._open.pop((opened_by, member), None):
            fault.ended, fault.until = when, when + self.workload.session_s + 5 + self._reconnect_s()

    def _add_long_outage(self, outage: Event) -> None:
        """The restart of one server among several costs a member only the time to reconnect."""
        total, stalls = outage.get("total", False), outage.get("stalls", False)
        if total * outage.get("seconds", 0) + (total or not stalls) * self._reconnect_s() > BEARABLE_S:
            self._add_fault(Kind.LONG_OUTAGE, seconds=max(0, outage["ended"] - self.now))

    def _add_outage(self, event: Event) -> None:
        self.outages.append({**event, "ended": self.now + (seconds := event.get("seconds", 0))})
        self._add_long_outage(self.outages[-1])
        self._add_fault(Kind.FREEZE if event.get("stalls") else Kind.DISCONNECT, seconds=seconds)
        if event.get("total") and not event.get("stalls"):
            self._add_fault(Kind.NO_SERVER, seconds=seconds)
        if not event.get("stalls"):
            for death in self.faults_of(None, Kind.CRASH, Kind.LOST_LEAVE, Kind.CRASH_AND_RESTART):
                self._restart_session(death, seconds)

    def _restart_session(self, death: Fault, seconds: float) -> None:
        began = max(self.now, death.ended + self.workload.session_s)
        self._add_fault(Kind.CRASH_AND_RESTART, death.member, seconds).began = began

    def _add_death(self, kind: Kind, member: str) -> None:
        death = self._add_fault(kind, member)
        if self.lost_connections("", self.now, self.now):
            self._restart_session(death, self.outages[-1]["ended"] - self.now if self.outages else 0)

    def advance(self, time: float) -> None:
        self.now = max(self.now, time)
        for fault in self._open.values():
            if fault.kind == Kind.BUSY and self.now + self._reconnect_s() > fault.began + self.workload.busy_s:
                fault.kind = Kind.HANG
        # A member that waits for a commit through a long outage can miss its rebalance timeout, like one that hangs.
        # So can KafkaJS on a slow link: it hears of a rebalance late, and then first finishes what it has fetched.
        causes = (Kind.LONG_OUTAGE, Kind.SLOW_LINK) if self.workload.client == "kafkajs" else (Kind.LONG_OUTAGE,)
        for member, since in list(self._must_rejoin.items()):
            if self.now > since + self.workload.busy_s and self.faults_of(member, *causes):
                del self._must_rejoin[member]
                self._open["must_rejoin", member] = self._add_fault(Kind.HANG, member, math.inf)

    def add(self, event: Event) -> None:
        kind, member = event["type"], event.get("member", "")
        self.advance(event["time"])
        if member in self.ended and kind not in ("wake", "removed", "unleft"):
            return
        self.latest[kind, member] = event
        if "partition" in event:
            self.latest[kind, event["partition"]] = event
        self._follow_member(kind, member, event)
        self._follow_faults(kind, member, event)
        if kind == "must_rejoin" and (kind, member) not in self._open:
            self._must_rejoin.setdefault(member, self.now)
        elif kind in ("request", "rejoining") or member in self.ended:
            self._must_rejoin.pop(member, None)
            self._end_fault("must_rejoin", member, self.now)

    def _follow_member(self, kind: str, member: str, event: Event) -> None:
        match kind:
            case "assign" | "resumed":
                self.owned[member].update(event["partitions"])
            case "revoke" | "lost":
                self.owned[member].difference_update(event["partitions"])
            case "closed" | "failed" | "crashed":
                self.ended[member] = kind
                self.owned.pop(member, None)
            case "rejoining" if self.faults_of(member, Kind.LONG_OUTAGE) and ("assign", member) in self.latest:
                self.replaced.add(member)
            case "overdue":
                self.replaced.add(member)
            case "committing":
                for partition, _ in event["offsets"]:
                    self.committed.pop(partition, None)
            case "commit":
                self.committed |= {partition: offset for partition, offset, error in event["results"] if not error}
            case "moved" | "recreated":
                self.committed.clear()

    def _follow_faults(self, kind: str, member: str, event: Event) -> None:
        match kind:
            case "outage":
                self._add_outage(event)
            case "slow":
                if ("slow", "") not in self._open:
                    self._open["slow", ""] = self._add_fault(Kind.SLOW_LINK, seconds=math.inf)
                if event["until"] < math.inf:
                    self._end_fault("slow", "", event["until"])
                if self.had_outage():
                    self._add_long_outage(self.outages[-1])
            case "disconnected" | "leaders":
                self._add_fault(Kind.DISCONNECT, member)
            case "turned_away" if self.had_outage():
                self._add_fault(Kind.NO_SERVER, member)
            case "restoring":
                self._add_fault(Kind.RESTORE, seconds=event.get("seconds", 0))
            case "hang" | "removing":
                self._open[kind, member] = self._add_fault(
                    Kind.BUSY if kind == "hang" else Kind.REMOVAL, member, math.inf
                )
            case "wake" | "removed":
                self._end_fault("hang" if kind == "wake" else "removing", member, self.now)
            case "crashed":
                self._add_death(Kind.CRASH, member)
            case "failed" if {("assign", member), ("read", member), ("granted", member)} & self.latest.keys():
                self._add_death(Kind.CRASH, member)
            case "unleft":
                self._add_death(Kind.LOST_LEAVE, member)
            case "overdue" | "resumed" if not self.is_stale(member):
                self._add_fault(Kind.HANG, member)
            case "lost" | "fenced":
                self._add_fault(Kind.REBALANCE if self.closes_in_a_rebalance(member) else Kind.FENCE, member)
            case "commit" if self.workload.protocol in CLASSIC:
                if {error for _, _, error in event["results"]} & {ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS}:
                    self._add_fault(Kind.REBALANCE, member)
            case "settled":  # Every member has shown that it knows where it stands.
                self.round = Fault(Kind.NONE, self.now, math.inf, math.inf)
                for fault in self.faults_of(None, Kind.HANG, Kind.REMOVAL, Kind.RESTORE):
                    if fault.ended < math.inf:
                        fault.until = self.now
