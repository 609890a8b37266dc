"""The rules for the records that the members of a share group report."""

from collections import defaultdict

from system.cluster.faults.history import Event
from system.trial.bounds import Count, bound
from system.trial.rule import Move, Rule
from system.trial.view import Fault, Kind
from system.trial.workloads import ABORTED_KEY, BACKOFF_MS, DELIVERY_LIMIT, LOCK_MS

IN_TRANSIT_S = 2  # From a record's acquisition to its read.
LASTING = (Kind.LONG_OUTAGE, Kind.REMOVAL, Kind.CRASH)  # A member reads on after these until it notices them.


class Deliveries(Rule):
    """A share group delivers each record until it is accepted, and again after a rewind. It counts the other repeats."""

    name, types = "deliveries", ("share",)

    def begin(self) -> None:
        self._reads: defaultdict[int, dict[int, Event]] = defaultdict(dict)
        self._moves: defaultdict[int, list[Move]] = defaultdict(list)
        self._held: dict[tuple[int, int], str] = {}
        self._returned: dict[tuple[int, int], float] = {}
        self._acquired: defaultdict[tuple[str, int, int], list[float]] = defaultdict(list)  # And not yet read.
        self._seen: set[tuple[int, int]] = set()
        self._purged: dict[int, Event] = {}
        self._expiries: dict[Fault, Fault] = {}  # By round.

    def on_purged(self, event: Event) -> None:
        self._purged[event["partition"]] = event

    def _is_in_transit(self, acquired_by: float) -> bool:
        return self.view.now < acquired_by + IN_TRANSIT_S or self.view.had_outage(acquired_by)

    def on_acquired(self, event: Event) -> None:
        for offset in event["offsets"]:
            self._acquired[event["member"], event["partition"], offset].append(event["time"])

    def on_moving(self, event: Event) -> None:
        for move in event["moves"]:
            self._moves[move.partition].append(move)

    def on_renewing(self, event: Event) -> None:
        self._held[event["partition"], event["offset"]] = event["member"]

    def on_renewed(self, event: Event) -> None:
        self._held.pop((event["partition"], event["offset"]), None)
        # A poll has returned the record. The member cannot tell a confirmed renewal from a new delivery with the same count.
        self._returned[event["partition"], event["offset"]] = event["time"]

    def _causes(self, earlier: Event, read: Event) -> list[Fault]:
        """Returns the faults that can have kept the earlier reader's acknowledgement from the server."""
        member, record = earlier["member"], (earlier["partition"], earlier["offset"])
        finished = max(earlier["time"], self.view.now if record in self._held else self._returned.get(record, 0))
        # A slow link holds the acknowledgement back.
        finished += LOCK_MS / 1000 if self.view.faults_of(member, Kind.SLOW_LINK, when=finished) else 0
        faults = [
            fault
            for fault in self.view.faults
            if fault.member in ("", member)
            and fault.began <= finished + IN_TRANSIT_S
            and earlier["acquired"] - IN_TRANSIT_S <= (fault.until if fault.kind in LASTING else fault.ended)
        ]
        # While Java renews one record, it holds others back until their locks have expired.
        if self.workload.renews and max(one["time"] - one["acquired"] for one in (earlier, read)) > LOCK_MS / 1000 - 2:
            faults.append(self._expiries.setdefault(self.view.round, Fault(Kind.EXPIRY, 0, 0, 0)))
        return faults + self.view.faults_of(read["member"], Kind.HANG)

    def _repeat(self, earlier: Event, read: Event) -> None:
        member, partition, offset = earlier["member"], earlier["partition"], earlier["offset"]
        causes = self._causes(earlier, read)
        rewinds = [
            move
            for move in self._moves[partition]
            if not move.is_skip
            and (move.new or 0) <= offset
            and offset not in move.used
            and earlier["sent"] < move.ended
        ]
        # A rewind that is still running may not have had its effect yet, and will then bring the record once more.
        is_explained = any(bound(Count.REPEATS, fault.kind, self.workload) for fault in causes)
        if rewinds and (rewinds[0].ended <= self.view.now or not is_explained):
            rewinds[0].used.add(offset)
        # A member that closes while it renews a record has never accepted it.
        elif self._held.get((partition, offset)) != member or ("closing", member) not in self.view.latest:
            text = f"{read['member']} got offset {offset} of partition {partition}, which {member} had got"
            self.count(Count.REPEATS, partition, causes, text, burst=int(earlier["time"]))

    def on_read(self, event: Event) -> None:
        member, partition, offset = event["member"], event["partition"], event["offset"]
        earlier, moves = self._reads[partition].get(offset), self._moves[partition]
        event = {**event, "acquired": (self._acquired[member, partition, offset] or [event["time"]]).pop(0)}
        if earlier and not event.get("releases") and member not in self.view.ended:
            self._repeat(earlier, event)
        if not self.view.is_stale(member):
            last = [
                move for move in moves if move.ended > moves[-1].began
            ]  # Commands that overlap may take effect in any order.
            # A skip does not wait for a member that has just acquired the record again.
            is_taken = (partition, offset) in self._seen and any(
                move.is_skip and self._is_in_transit(move.ended) for move in last
            )
            if last and not is_taken and all(move.passes(offset) and move.ended < event["time"] for move in last):
                self.report(f"{member} got the skipped offset {offset} of partition {partition}")
            if (
                (purge := self._purged.get(partition))
                and offset < purge["end"]
                and not self._is_in_transit(purge["time"])
            ):
                self.report(f"{member} got the deleted offset {offset} of partition {partition}")
        if event.get("key") == ABORTED_KEY:
            self.report(f"{member} got the aborted offset {offset} of partition {partition}")
        self._seen.add((partition, offset))
        if not event.get("releases"):
            self._reads[partition][offset] = event

    def _is_lost(self, partition: int, offset: int) -> bool:
        read, moves = self._reads[partition].get(offset), self._moves[partition]
        due = max(
            (move.began for move in moves if move.is_certain and not move.is_skip and (move.new or 0) <= offset),
            default=0,
        )
        return not (read and max(read["time"], self._returned.get((partition, offset), 0)) > due) and not any(
            move.ended > due and (move.new is None or (offset == move.new - 1 if move.is_skip else offset < move.new))
            for move in moves
        )

    def on_end(self, event: Event) -> None:
        for partition, in_log in event["records"]:
            offsets = self._purged.get(partition, {"settled": []})["settled"] + in_log
            if lost := [offset for offset in offsets if self._is_lost(partition, offset)]:
                self.report(
                    f"the offsets {lost[:10]} of partition {partition} were not delivered, or not again after a rewind"
                )


class KeyOrder(Rule):
    """An ordered group works on the records of a key one by one, oldest first, and retries one only after the delay."""

    name, types = "key order", ("share",)

    def begin(self) -> None:
        self._last: dict[tuple[int, str], Event] = {}  # The latest `read` or `worked` of each key.
        self._moves: list[Move] = []
        self._log_starts: dict[int, int] = {}

    def on_purging(self, event: Event) -> None:
        self._log_starts[event["partition"]] = event["end"]

    def on_moving(self, event: Event) -> None:
        self._moves += event["moves"]

    def on_worked(self, event: Event) -> None:
        key = event["partition"], event["key"]
        last = self._last.get(key)
        if last and last["offset"] == event["offset"]:
            is_own = last["member"] == event["member"]
            is_settled = last["settled"] or not event["releases"]
            self._last[key] = {**last, **(event if is_own else {}), "settled": is_settled}

    def _is_rewound(self, last: Event, offset: int) -> bool:
        # A member that hangs can finish its work after a rewind has taken the record from it.
        has_hung = any(
            fault.member == last["member"] and fault.kind in (Kind.BUSY, Kind.HANG) and fault.ended >= last["read"]
            for fault in self.view.faults
        )
        return any(
            move.partition == last["partition"]
            and move.ended > last["read" if has_hung else "time"]
            and not move.is_skip
            and (move.new or 0) <= offset
            for move in self._moves
        )

    def _fault(self, last: Event, read: Event) -> str:
        offset, before = read["offset"], last["offset"]
        moves = [move for move in self._moves if move.partition == read["partition"] and move.ended > last["time"]]
        was_healthy = not self.view.is_stale(last["member"], last["time"])
        # A skip takes the record from its holder, which may still begin or go on with its work.
        if offset != before and any(
            move.partition == read["partition"]
            and move.skips(min(offset, before))
            and (last["time"] < move.ended + IN_TRANSIT_S)
            for move in self._moves
        ):
            return ""
        # A response that a stall has held back can arrive after its locks have expired.
        is_stalled = any(one.get("stalls") and read["time"] <= one["ended"] + 2 for one in self.view.outages)
        if last["type"] == "read" and was_healthy and not is_stalled:
            faults = [one for one in self.view.faults_of(last["member"]) if one.ended >= last["time"] - IN_TRANSIT_S]
            text = f"{read['member']} got offset {offset} while {last['member']} worked on {before}, of the same key"
            self.count(Count.OVERLAPS, read["partition"], faults, text)
        if offset < before and not self._is_rewound(last, offset):
            return f"after {before}"
        if (
            offset > before
            and not last["settled"]
            and before >= self._log_starts.get(read["partition"], 0)
            and not any(
                move.new is None or (before == move.new - 1 if move.is_skip else before < move.new) for move in moves
            )
        ):
            return f"before {before} was settled"
        # Delays are not stored, so a reset or a load ends them. The margin is for the host's coarser clock.
        is_delayed = (
            offset == before
            and last["releases"]
            and was_healthy
            and all(move.is_skip for move in moves)
            and not self.view.had_outage(last["time"])
        )
        return (
            "before its retry delay had passed"
            if is_delayed and read["time"] < last["time"] + 0.9 * BACKOFF_MS / 1000
            else ""
        )

    def on_read(self, event: Event) -> None:
        # A member that has hung or crashed may read records whose locks it has lost.
        if not self.workload.ordered or self.view.is_stale(event["member"]):
            return
        key = event["partition"], event["key"]
        if (last := self._last.get(key)) and (fault := self._fault(last, event)):
            self.report(
                f"{event['member']} got offset {event['offset']} of partition {key[0]} and key {key[1]} {fault}"
            )
        self._last[key] = {**event, "read": event["time"], "settled": event["count"] >= DELIVERY_LIMIT}
