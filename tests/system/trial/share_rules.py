"""The rules of checker.py for share groups."""

import math
from collections import defaultdict

from system.cluster.faults.history import Event
from system.trial.rule import Move, Rule
from system.trial.workloads import ABORTED_KEY, BACKOFF_MS, DELIVERY_LIMIT, LOCK_MS, METADATA_MS

IN_TRANSIT_S = 2  # From a record's acquisition to its read.


class Deliveries(Rule):
    """A share group delivers each record until it is accepted, and again after a rewind."""

    name, types = "deliveries", ("share",)

    def begin(self) -> None:
        self._reads: defaultdict[int, dict[int, Event]] = defaultdict(dict)
        self._moves: defaultdict[int, list[Move]] = defaultdict(list)
        self._held: dict[tuple[int, int], str] = {}
        self._returned: dict[tuple[int, int], float] = {}
        self._renewals: dict[str, tuple[float, float]] = {}  # When each member's last finished one began and ended.
        self._elections: list[float] = []
        self._seen: set[tuple[int, int]] = set()
        self._purged: dict[int, Event] = {}

    def on_purged(self, event: Event) -> None:
        self._purged[event["partition"]] = event

    def _is_in_transit(self, acquired_by: float) -> bool:
        return self.view.now < acquired_by + IN_TRANSIT_S or self.view.had_outage(acquired_by)

    def on_leaders(self, event: Event) -> None:
        self._elections.append(event["time"])

    def on_moving(self, event: Event) -> None:
        for move in event["moves"]:
            self._moves[move.partition].append(move)

    def on_renewing(self, event: Event) -> None:
        self._held[event["partition"], event["offset"]] = event["member"]

    def on_renewed(self, event: Event) -> None:
        self._held.pop((event["partition"], event["offset"]), None)
        self._renewals[event["member"]] = (
            self.view.latest.get(("renewing", event["member"]), event)["time"],
            event["time"],
        )
        # A poll has returned the record. The member cannot tell a confirmed renewal from a new delivery with the same count.
        self._returned[event["partition"], event["offset"]] = event["time"]

    def on_renewal_committed(self, event: Event) -> None:
        """The commit waits for every broker, and the member does not poll meanwhile."""
        self._renewals[event["member"]] = self._renewals[event["member"]][0], event["time"]

    def _may_repeat(self, read: Event) -> bool:
        member, partition, offset = read["member"], read["partition"], read["offset"]
        # A member that closes while it renews a record has never accepted it.
        was_abandoned = self._held.get((partition, offset)) == member and ("closing", member) in self.view.latest
        rewinds = [
            move
            for move in self._moves[partition]
            if not move.is_skip and (move.new or 0) <= offset and offset not in move.used and read["sent"] < move.ended
        ]
        # The member holds the lock from the fetch, which a renewal can hold back, until it has finished its work.
        acquired = min(read["time"], read["expiry"] - LOCK_MS / 1000)
        finished = max(
            read["time"],
            self.view.now if (partition, offset) in self._held else self._returned.get((partition, offset), 0),
        )
        causes: dict[str, object] = {
            "faulty member": self.view.is_suspect(member, read["time"]),
            "long outage": self.view.was_silenced(read["time"]),
            "lost acknowledgement": self.view.lost_connections(member, acquired - 2, finished + 2),
            "moved leader": any(acquired - METADATA_MS / 1000 - 2 <= when <= finished + 2 for when in self._elections),
        }
        # A rewind that is still running may not have had its effect yet, and will then bring the record once more.
        if rewinds and (rewinds[0].ended <= self.view.now or not any(causes.values())):
            rewinds[0].used.add(offset)
            return True
        return was_abandoned or self.allows(causes)

    def _expiry(self, read: Event) -> float:
        """Returns when the record's lock can have expired, if a renewal has held it back until this read."""
        began, ended = self._renewals.get(read["member"], (0, -math.inf))
        return float(max(began, read["sent"]) + LOCK_MS / 1000) if read["time"] - 4 < ended else math.inf

    def _was_held_back(self, read: Event, earlier: Event) -> bool:
        is_own, is_late = earlier["member"] == read["member"], self._expiry(read) <= earlier["time"]
        return self.allows(
            {
                "two copies behind a renewal": is_own and is_late,
                "late copy behind a renewal": is_late,
                "lock expires behind a renewal": earlier["expiry"] <= read["time"],
            }
        )

    def on_read(self, event: Event) -> None:
        member, partition, offset = event["member"], event["partition"], event["offset"]
        earlier, moves = self._reads[partition].get(offset), self._moves[partition]
        if not self.view.is_suspect(member):
            if (
                earlier
                and not event.get("releases")
                and not self._may_repeat(earlier)
                and not self._was_held_back(event, earlier)
            ):
                self.report(f"{member} got offset {offset} of partition {partition}, which {earlier['member']} had got")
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
            self._reads[partition][offset] = {**event, "expiry": self._expiry(event)}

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
    _stalled_until = -math.inf  # A response that a stall has held back can arrive after its locks have expired.

    def begin(self) -> None:
        self._last: dict[tuple[int, str], Event] = {}  # The latest `read` or `worked` of each key.
        self._moves: list[Move] = []
        self._log_starts: dict[int, int] = {}

    def on_purging(self, event: Event) -> None:
        self._log_starts[event["partition"]] = event["end"]

    def on_outage(self, event: Event) -> None:
        if event.get("stalls"):
            self._stalled_until = math.inf

    def on_recovered(self, event: Event) -> None:
        if self._stalled_until == math.inf:
            self._stalled_until = event["time"] + 2

    def on_moving(self, event: Event) -> None:
        self._moves += event["moves"]

    def on_worked(self, event: Event) -> None:
        key = event["partition"], event["key"]
        last = self._last.get(key)
        if last and last["offset"] == event["offset"]:
            is_own = last["member"] == event["member"]
            is_settled = last["settled"] or not event["releases"]
            self._last[key] = {**(event if is_own else last), "settled": is_settled}

    def _fault(self, last: Event, read: Event) -> str:
        offset, before = read["offset"], last["offset"]
        moves = [move for move in self._moves if move.partition == read["partition"] and move.ended > last["time"]]
        was_healthy = not self.view.is_suspect(last["member"], last["time"])
        # A skip takes the record from its holder, which may still begin or go on with its work.
        if offset != before and any(
            move.partition == read["partition"]
            and move.skips(min(offset, before))
            and (last["time"] < move.ended + IN_TRANSIT_S)
            for move in self._moves
        ):
            return ""
        fetched_ahead = self.workload.client == "franz-go" and self.view.lost_connections(
            last["member"], last["time"] - IN_TRANSIT_S, read["time"]
        )
        if (
            last["type"] == "read"
            and was_healthy
            and read["time"] > self._stalled_until
            and not self.allows({"fetch ahead": fetched_ahead})
        ):
            return f"while {last['member']} worked on {before}"
        if offset < before and not any(not move.is_skip and (move.new or 0) <= offset for move in moves):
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
        if not self.workload.ordered or self.view.is_suspect(event["member"]):
            return
        key = event["partition"], event["key"]
        if (last := self._last.get(key)) and (fault := self._fault(last, event)):
            self.report(
                f"{event['member']} got offset {event['offset']} of partition {key[0]} and key {key[1]} {fault}"
            )
        self._last[key] = {**event, "settled": event["count"] >= DELIVERY_LIMIT}
