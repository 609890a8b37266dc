"""The rules that count how clients react. Each reaction belongs to a fault or to its round, and bounds.py limits them."""

import math
from collections import Counter, defaultdict
from dataclasses import dataclass

from system.cluster.faults.history import Event
from system.trial.bounds import MAX_EXCESS, OUTAGES, Count, kinds_with
from system.trial.rule import RETRIED, Move, Rule
from system.trial.view import Fault, Kind, pod_of

UNCOMMITTED_S = 30  # For so long, a rebalance can keep a member that commits by itself from doing so.


class Fences(Rule):
    name = "fences"

    def begin(self) -> None:
        self._fenced: set[str] = set()  # The server's response and the client's callback are one fence.
        self._topologies: set[str] = set()

    def _fence(self, member: str, text: str) -> None:
        if member not in self.view.ended and member not in self._fenced:
            self._fenced.add(member)
            faults = self.view.faults_of(member) + self.view.faults_of(None, Kind.CRASH_AND_RESTART)
            self.count(Count.FENCES, member, faults, f"{member} {text}")

    def on_assign(self, event: Event) -> None:
        self._fenced.discard(event["member"])

    def on_granted(self, event: Event) -> None:
        if self.workload.type == "share":
            self.on_assign(event)

    def on_started(self, event: Event) -> None:
        self._topologies.add(event.get("topology", ""))

    def on_fenced(self, event: Event) -> None:
        """A member without partitions joins anew after a move, a change of the topology or its first wait for the placeholder.

        One that closes may have left.
        """
        member, view = event["member"], self.view
        is_switching = view.time_of("switching") > view.round.began or len(self._topologies) > 1
        is_starting = event.get("waited") and ("read", member) not in view.latest
        is_expected = not view.owned[member] and (is_switching or is_starting or ("closing", member) in view.latest)
        # A new coordinator does not know the id of a member that has yet to get its first assignment.
        is_member = view.time_of("rejoining", member) <= view.time_of("granted", member)
        if is_member and not is_expected:
            self._fence(member, f"was fenced with error {event['error']}")

    def on_lost(self, event: Event) -> None:
        member = event["member"]
        if self.view.owned[member] & set(event["partitions"]) and not self.view.closes_in_a_rebalance(member):
            self._fence(member, f"lost the partitions {event['partitions']}")

    def on_overdue(self, event: Event) -> None:
        self._fence(event["member"], "has stopped polling")

    def on_resumed(self, event: Event) -> None:
        self._fence(event["member"], "read partitions that it had given up")


class Crashes(Rule):
    """A member fails only with a listed error. The script of a misconfigured one checks its error itself."""

    name = "crashes"

    def begin(self) -> None:
        self._topic_changes: list[Fault] = []

    def on_growing(self, event: Event) -> None:
        self._topic_changes = [Fault(Kind.TOPIC_CHANGE, event["time"], math.inf, math.inf)]

    on_recreating = on_growing

    def on_settled(self, _: Event) -> None:
        self.begin()

    def on_failed(self, event: Event) -> None:
        member, kinds = event["member"], kinds_with(event["why"], self.workload)
        if member in self.view.ended or ("misconfigured", member) in self.view.latest:
            return
        faults = [
            fault
            for fault in self.view.faults_of(None, when=event.get("since")) + self._topic_changes
            if fault.kind in kinds and pod_of(fault.member) in ("", pod_of(member))
        ]
        self.count(Count.CRASHES, pod_of(member), faults, f"{member} failed{' unlisted' * (not kinds)}: {event['why']}")


class Refusals(Rule):
    """Beside the bounds, most commits must succeed while there is no outage, however short the rounds are."""

    name = "refusals"
    _is_careful = False

    def begin(self) -> None:
        self._excess = 0.0  # Of the refusals over half the successes.

    def on_careful(self, _: Event) -> None:
        self._is_careful = True

    def on_commit(self, event: Event) -> None:
        member, errors = event["member"], {error for _, _, error in event["results"] if error}
        text = f"a commit of {member} was refused with {errors}"
        if member in self.view.ended:
            return
        if errors:
            self.count(Count.REFUSALS, member, self.view.faults_of(None), text, burst=int(event["time"]))
        if not self.view.is_stale(member) and not self.view.faults_of(None, *OUTAGES, Kind.LONG_OUTAGE):
            self._excess = max(0, self._excess + (1 if errors else -0.5))
            if self._excess > MAX_EXCESS:
                self._excess = 0
                self.report(f"over a third of the commits are refused: {text}")
        if self._is_careful and errors - RETRIED and not self.view.is_stale(member):
            self.report(text)

    on_transactional_commit = on_commit

    def on_interrupted(self, event: Event) -> None:
        self.count(Count.COMMANDS, "", self.view.faults_of(None), f"`{event['command']}` failed", event["command"])


class Unread(Rule):
    """A partition's clock runs while it has a record to read, is not paused, and its group has a member."""

    name = "unread"

    def begin(self) -> None:
        self._since: dict[int, float] = {}
        self._running: set[str] = set()

    def _restart(self, partitions: list[int], when: float) -> None:
        self._since |= {partition: when for partition in partitions if partition in self._since}

    def on_started(self, event: Event) -> None:
        if self._running <= self.view.ended.keys():
            self._restart([one for one, since in self._since.items() if since < math.inf], event["time"])
        self._running.add(event["member"])

    def on_paused(self, event: Event) -> None:
        self._restart(event["partitions"], math.inf)

    def on_resuming(self, event: Event) -> None:
        self._restart(event["partitions"], event["time"])

    def _stop(self, partition: int, since: float) -> None:
        now = self.view.now
        if now - since > 2 and not self.workload.is_idle(partition):  # Records come once a second.
            faults = [one for one in self.view.faults if one.began <= now and one.until >= since]
            faults = [one for one in faults if one.kind not in (Kind.REBALANCE, Kind.FENCE)]
            last = max(faults, key=lambda one: min(one.ended, now), default=self.view.round)
            level = now - max([since, *(min(one.ended, now) for one in faults)])
            self.measure(Count.UNREAD, last, now - since, level, f"partition {partition} was unread since {since:.2f}")

    def on_read(self, event: Event) -> None:
        self._stop(event["partition"], max(self._since.get(event["partition"], math.inf), event["sent"]))
        self._since[event["partition"]] = event["time"]

    def on_end(self, _: Event) -> None:
        for partition, since in self._since.items():
            self._stop(partition, since)


class Steady(Rule):
    """A relayed group does not rebalance, not even when a host dies. Nor does one whose move is refused or a dry run."""

    name = "steady"
    _is_steady = False
    _is_rebalancing = False

    def on_steady(self, event: Event) -> None:
        self._is_steady = event["type"] == "steady"

    on_unsteady = on_steady

    def on_assign(self, _: Event) -> None:
        self._is_rebalancing = False

    def on_revoke(self, event: Event) -> None:
        member = event["member"]
        if (
            self._is_steady
            and not self._is_rebalancing
            and (event.get("partitions") or event.get("api") == "JoinGroup")
        ):
            self._is_rebalancing = True
            self.count(Count.REBALANCES, member, self.view.faults_of(member), f"{member} rebalanced")

    on_lost = on_request = on_rejoining = on_revoke


@dataclass
class Tenure:
    """The time for which a member has owned a partition and read it."""

    member: str
    next: int
    ended: float = math.inf
    stale_start: Fault | None = None
    may_jump: bool = False  # From its stale start to the right one.


class Positions(Rule):
    """An owner reads in order, skips nothing, and starts where a reset has put it. It counts the repeated records."""

    name, types = "positions", ("consumer",)

    def begin(self) -> None:
        self._tenures: dict[tuple[str, int], Tenure] = {}
        self._unread: Counter[int] = Counter()  # The first offset that nobody has read.
        self._reads: defaultdict[int, dict[int, tuple[Tenure, float]]] = defaultdict(dict)  # Since the last rewind.
        self._moves: defaultdict[int, list[Move]] = defaultdict(list)  # Those that may yet show.
        self._looked_up: set[tuple[str, int]] = set()  # Who was told that there is no offset, and has not read since.

    def on_revoke(self, event: Event) -> None:
        for partition in event.get("partitions", list(self.view.owned[event["member"]])):
            if tenure := self._tenures.pop((event["member"], partition), None):
                tenure.ended = event["time"]
            elif self.workload.starts_direct and ("granted", event["member"]) not in self.view.latest:
                self._looked_up.add((event["member"], partition))  # The link does not see what a direct member is told.

    on_lost = on_closed = on_failed = on_revoke

    def on_passed(self, event: Event) -> None:
        self._unread[event["partition"]] = event["offset"]

    def on_fetched(self, event: Event) -> None:
        self._looked_up |= {(event["member"], partition) for partition, offset in event["offsets"] if offset < 0}

    def on_moving(self, event: Event) -> None:
        for move in event["moves"]:
            self._moves[move.partition].append(move)

    def _start(self, member: str, partition: int, offset: int) -> str:
        """Takes an owner's first read, and returns what is wrong with it."""
        tenure = self._tenures[member, partition] = Tenure(member, offset)
        if moves := [move for move in self._moves[partition] if move.leads_to(offset)]:
            for move in moves:
                move.used.add(offset)
            self._unread[partition] = offset
            self._reads[partition] = {
                earlier: read for earlier, read in self._reads[partition].items() if earlier < offset
            }
        elif offset == 0 and self.workload.client == "librdkafka" and (member, partition) in self._looked_up:
            # If it loses a partition while it looks up its start, it returns the first records when it gets it back.
            tenure.stale_start = Fault(Kind.REBALANCE, self.view.now, self.view.now, self.view.now)
            tenure.may_jump = offset in self._reads[partition]
        self._looked_up.discard((member, partition))
        return f"so the records from {self._unread[partition]} are lost" if offset > self._unread[partition] else ""

    def _missed_move(self, partition: int, now: float) -> str:
        """The last successful move must have shown by now, or one that may have come after it."""
        moves = self._moves[partition]
        done = [move for move in moves if move.is_certain and move.ended < now]
        if not done:
            return ""
        self._moves[partition] = [move for move in moves if move.ended >= now or not move.is_certain]
        has_shown = any(move.used for move in moves if move.ended > done[-1].began)
        return "" if has_shown else f"although a command had moved the offset to {done[-1].new}"

    def _causes(self, earlier: Tenure, read_at: float, tenure: Tenure) -> list[Fault]:
        """Returns the faults that can have kept the earlier owner from committing, or have made the present one a zombie."""
        view, ended = self.view, min(earlier.ended, self.view.now)
        oldest_s = UNCOMMITTED_S if self.workload.commits in ("auto", "each-poll") else math.inf
        return [
            *(
                fault
                for fault in view.faults
                if fault.member in ("", earlier.member)
                and fault.began - oldest_s <= read_at <= (fault.until if fault.member else fault.ended + 2)
                and (ended <= fault.until or fault.kind == Kind.CRASH)
            ),
            *view.faults_of(tenure.member, Kind.HANG, Kind.REMOVAL, Kind.RESTORE),
            *([tenure.stale_start] if tenure.stale_start else []),
        ]

    def _burst(self, read_at: float) -> int:
        """Nobody can commit without a coordinator, so all that was read in one such outage counts once."""
        outages = [one for one in self.view.outages if one.get("total") and one["time"] <= read_at <= one["ended"]]
        return int(outages[0]["time"] if outages else read_at)

    def on_read(self, event: Event) -> None:
        member, partition, offset, wrong = event["member"], event["partition"], event["offset"], ""
        if member in self.view.ended:
            self._unread[partition] = max(self._unread[partition], offset + 1)
            return
        if not (tenure := self._tenures.get((member, partition))):
            wrong, tenure = self._start(member, partition, offset), self._tenures[member, partition]
        elif offset != tenure.next:
            if not (tenure.may_jump and offset <= self._unread[partition]):
                wrong = f"instead of {tenure.next}, while it owned the partition"
            tenure.may_jump = False
        text = f"{member} read offset {offset} of partition {partition}"
        if not self.view.is_stale(member) and (wrong := self._missed_move(partition, event["time"]) or wrong):
            self.report(f"{text} {wrong}")
        elif (earlier := self._reads[partition].get(offset)) and self.workload.commits != "never":
            text += f", which {earlier[0].member} had read"
            self.count(Count.REPEATS, partition, self._causes(*earlier, tenure), text, self._burst(earlier[1]))
        tenure.next = offset + 1
        self._unread[partition] = max(self._unread[partition], offset + 1)
        self._reads[partition][offset] = tenure, event["time"]
