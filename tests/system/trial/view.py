"""What a group's clients have reported so far, and what the trial has done to them."""

import math
from collections import defaultdict
from dataclasses import dataclass

from system.cluster.faults.history import Event
from system.trial.workloads import BEARABLE_S, SESSION_MS


@dataclass(frozen=True)
class Finding:
    rule: str
    text: str


@dataclass
class Outage:
    began: float
    ended: float
    is_total: bool  # Whether it leaves a group without a coordinator for all that time.
    stalls: bool  # Whether it holds responses back. Otherwise it closes connections.
    reconnect_s: float  # What a slow link adds to it.

    def silence_s(self, now: float) -> float:
        """The restart of one server among several costs a member only the time to reconnect."""
        if self.is_total:
            return min(self.ended, now) - self.began + self.reconnect_s
        return 0 if self.stalls else self.reconnect_s


def pod_of(client_id: str) -> str:
    """The members s7g1-pod2-003 and s7g1-pod2-007 are runs of the pod s7g1-pod2, which is a static member's instance id."""
    return "-".join(client_id.split("-")[:2])


class View:
    def __init__(self) -> None:
        self.now = 0.0
        self.owned: defaultdict[str, set[int]] = defaultdict(set)
        self.ended: dict[str, str] = {}  # closed, failed or crashed
        self.latest: dict[tuple[str, str | int], Event] = {}  # By type, and member or partition.
        self.committed: dict[int, int] = {}  # Only where nothing may have changed the offset since its commit.
        self.replaced: set[str] = set()  # Members that an outage or a late poll has cost their membership.
        self._suspect_until: dict[str, float] = {}
        self._restored_until = -math.inf
        self.outages: list[Outage] = []
        self._disconnected: defaultdict[str, list[float]] = defaultdict(list)

    def is_suspect(self, member: str, since: float | None = None) -> bool:
        """Whether it has crashed, or has hung or been removed since the group last settled."""
        return self._suspect_until.get(member, -math.inf) >= (self.now if since is None else since)

    def had_outage(self, since: float | None = None) -> bool:
        """Whether one has gone on at that time or later, or has ended just before."""
        return bool(self.outages) and self.outages[-1].ended + 2 >= (self.now if since is None else since)

    def served_s(self, first: float, last: float) -> float:
        """Returns the seconds between these times, without those in which the group had no coordinator."""
        lost = sum(max(0, min(last, one.ended) - max(first, one.began)) for one in self.outages if one.is_total)
        return last - first - lost

    def lost_connections(self, member: str, first: float, last: float) -> bool:
        """Whether the member's connections may have been closed between these times."""
        return any(first <= when <= last for when in self._disconnected[member]) or any(
            not one.stalls and one.began <= last and one.ended >= first for one in self.outages
        )

    def had_no_server(self, when: float | None = None) -> bool:
        """Whether every new connection failed at that time, or so shortly before that clients were still backing off."""
        when = self.now if when is None else when
        return any(one.is_total and not one.stalls and one.began <= when <= one.ended + 6 for one in self.outages)

    def was_silenced(self, first: float | None = None) -> bool:
        """Whether an outage that can end a session has gone on at that time or later, or less than a session before."""
        return any(
            one.silence_s(self.now) > BEARABLE_S
            and one.ended + one.reconnect_s + SESSION_MS / 1000 >= (self.now if first is None else first)
            for one in self.outages
        )

    def was_restored(self, first: float | None = None) -> bool:
        """Whether an older backup was restored at that time or later, or the group has not settled since."""
        return self._restored_until >= (self.now if first is None else first)

    def has_left(self, member: str) -> bool:
        """Whether a coordinator has confirmed its leave."""
        response, heartbeat = (self.latest.get((kind, member), {}) for kind in ("response", "heartbeat"))
        return (response.get("api"), response.get("error")) == ("LeaveGroup", 0) or (
            heartbeat.get("epoch"),
            heartbeat.get("error"),
        ) == (-1, 0)

    def is_stuck_in_an_early_close(self, member: str, when: float) -> bool:
        """Whether a share consumer has left between its assignment and its first read, and still runs a session later."""
        left = self.latest.get(("share_leave", member), {"time": math.inf})["time"]
        is_early = ("share_assignment", member) in self.latest and ("read", member) not in self.latest
        return is_early and member not in self.ended and bool(when > left + SESSION_MS / 1000)

    def owners(self, partition: int) -> list[str]:
        return [member for member, partitions in self.owned.items() if partition in partitions]

    def add(self, event: Event) -> None:
        kind, member = event["type"], event.get("member", "")
        self.now = max(self.now, event["time"])
        if member in self.ended:
            return
        self.latest[kind, member] = event
        if "partition" in event:
            self.latest[kind, event["partition"]] = event
        match kind:
            case "assign":
                self.owned[member].update(event["partitions"])
            case "resumed":
                self.owned[member].update(event["partitions"])
                self._suspect_until[member] = math.inf
            case "revoke" | "lost":
                self.owned[member].difference_update(event["partitions"])
            case "closed" | "failed" | "crashed":
                self.ended[member] = kind
                self.owned.pop(member, None)
                if kind != "closed":
                    self._suspect_until[member] = math.inf
            case "rejoining" if self.was_silenced() and ("assign", member) in self.latest:
                self.replaced.add(member)
            case "overdue":
                self.replaced.add(member)
                self._suspect_until[member] = math.inf
            case "suspect":
                self._suspect_until[member] = math.inf
            case "restoring":
                self._restored_until = math.inf
            case "settled":
                self._restored_until = min(self._restored_until, self.now)
                self._suspect_until |= {
                    name: min(until, self.now) for name, until in self._suspect_until.items() if name not in self.ended
                }
            case "outage":
                slow = self.latest.get(("slow", ""), {}).get("reconnect_s", 0)
                self.outages.append(
                    Outage(self.now, math.inf, event.get("total", False), event.get("stalls", False), slow)
                )
            case "slow" if self.had_outage():
                self.outages[-1].reconnect_s = max(self.outages[-1].reconnect_s, event.get("reconnect_s", 0))
            case "recovered":
                self.outages[-1].ended = self.now
            case "disconnected":
                self._disconnected[member].append(self.now)
            case "committing":
                for partition, _ in event["offsets"]:
                    self.committed.pop(partition, None)
            case "commit":
                self.committed |= {partition: offset for partition, offset, error in event["results"] if not error}
            case "moved" | "recreated":
                self.committed.clear()
