"""The rules that a group's history must obey. A rule's method `on_TYPE` sees each event of that type before the view does.

Beside the events of programs.py, link.py and traffic.py, the history has what the trial did:

    action                 `what` it is about to do, which may be `confined_to` some partitions
    closing, reloading     it is about to close `member`, or to change the hosts' default assignor
    crashed, suspect       it has crashed `member`, or is about to hang or remove it
    outage, recovered      a host or broker is about to fail, or is ready again; see view.Outage
    disconnected, slow     it closes the connections of `member`, or delays the members' traffic `until` some time
    leaders                it has just changed the leaders of partitions
    allowed                it has used the allowance `name` itself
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
import re
from collections import Counter, defaultdict

from support.kafka_codes import (
    CONCURRENT_TRANSACTIONS,
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    ILLEGAL_GENERATION,
    NOT_COORDINATOR,
    REBALANCE_IN_PROGRESS,
    REQUEST_TIMED_OUT,
    STALE_MEMBER_EPOCH,
)
from system.cluster.faults.history import Event
from system.trial.rule import Move, Rule
from system.trial.share_rules import Deliveries, KeyOrder
from system.trial.view import Finding, View, pod_of
from system.trial.workloads import ACCEPTABLE_LAG, CLASSIC, POLL_MS, RETENTION_S, SESSION_MS, Workload

RETRIED = (
    REQUEST_TIMED_OUT,
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    NOT_COORDINATOR,
    CONCURRENT_TRANSACTIONS,
    STALE_MEMBER_EPOCH,
)


class OneReader(Rule):
    name, types = "one reader", ("consumer", "streams")
    _is_away = False

    def on_away(self, event: Event) -> None:
        self._is_away = event["type"] == "away"

    on_back = on_away

    def _joins_unannounced(self, member: str) -> bool:
        request, read, assign = (
            self.view.latest.get((kind, member), {"time": 0})["time"] for kind in ("request", "read", "assign")
        )
        return bool(self.workload.client == "kafkajs" and request > max(read, assign))

    def on_read(self, event: Event) -> None:
        member, partition = event["member"], event["partition"]
        others = [owner for owner in self.view.owners(partition) if owner != member]
        if others and not self.allows(
            {
                "faulty member": self.view.is_suspect(member) or all(map(self.view.is_suspect, others)),
                "long outage": self.view.was_silenced() and all(map(self.view.has_left, others)),
                "older backup": self.view.was_restored(),
                "unannounced join": all(map(self._joins_unannounced, others)),
                "upstream without hosts": self._is_away and self.view.was_silenced(),
            }
        ):
            self.report(f"{member} read partition {partition}, which {others[0]} owned")


class Unharmed(Rule):
    """A healthy member does not fail, is not fenced, and is not kept in a loop of refused commits."""

    name = "unharmed"
    MAX_REFUSALS = 10

    def begin(self) -> None:
        self._refusals: Counter[str] = Counter()

    def _causes(self, member: str) -> dict[str, object]:
        return {"faulty member": self.view.is_suspect(member), "long outage": self.view.was_silenced()}

    def _is_blocked_in_a_commit(self, member: str) -> bool:
        view, workload = self.view, self.workload
        if (workload.client, workload.protocol, workload.commits) != ("librdkafka", "cooperative", "each-poll"):
            return False
        polled = view.latest.get(("read", member), {"time": view.now})["time"]
        deaths = [view.latest[how, one]["time"] for one, how in view.ended.items() if not view.has_left(one)]
        return view.now - polled >= POLL_MS / 1000 - 1 and any(
            view.lost_connections("", max(death, polled - SESSION_MS / 1000), death + SESSION_MS / 1000)
            for death in deaths
        )

    def on_lost(self, event: Event) -> None:
        member = event["member"]
        if self.view.owned[member] & set(event["partitions"]) and not self.allows(
            {
                **self._causes(member),
                **self.without_server({"franz-go"}),
                **self.closes_in_a_rebalance(member),
                "older backup": self.view.was_restored(),
                "blocked commit": self._is_blocked_in_a_commit(member),
            }
        ):
            self.report(f"{member} lost the partitions {event['partitions']}")

    def _is_late(self) -> bool:
        return bool(self.view.latest.get(("slow", ""), {"until": -math.inf})["until"] + POLL_MS / 1000 > self.view.now)

    def on_overdue(self, event: Event) -> None:
        if not self.allows({"blocked thread": self._is_late(), **self._causes(event["member"])}):
            self.report(f"{event['member']} has stopped polling")

    def on_resumed(self, event: Event) -> None:
        if not self.allows(
            {"resumed reading": self.view.lost_connections(event["member"], self.view.now - 10, self.view.now)}
        ):
            self.report(f"{event['member']} read partitions that it had given up")

    def _missed_leaves(self, member: str) -> dict[str, bool]:
        """Returns the reasons for which a member that has closed may still hold its instance id."""
        closing, heartbeat = (
            self.view.latest.get((kind, member), {"time": -math.inf}) for kind in ("closing", "heartbeat")
        )
        if (
            self.workload.client != "librdkafka"
            or heartbeat.get("epoch", 0) < 0
            or self.view.now >= closing["time"] + SESSION_MS / 1000 + 1
        ):
            return {}
        closed = self.view.latest.get(("closed", member), closing)
        return {
            "close in a join": ("assign", member) not in self.view.latest,
            "lost static leave": self.view.lost_connections(member, closing["time"] - 1, closed["time"]),
        }

    def on_failed(self, event: Event) -> None:
        member = event["member"]
        earlier = [name for name in self.view.ended if pod_of(name) == pod_of(member)]
        is_held = re.search("Unreleased|still used by another", event["why"]) and earlier
        has_copies = (
            "must be acknowledged" in event["why"]
            and self.view.latest.get(("renewed", member), {"time": 0})["time"] + 10 > event["time"]
        )
        if not self.allows(
            {
                **self._causes(member),
                **self.without_server({"kafka-python"}),
                **self.without_connections({"sarama", "kafkajs"}, event),
                "abandoned join": self.workload.client == "kafka-python" and "abandoned its join" in event["why"],
                "failed late rejoin": (self.workload.client, self.workload.protocol) == ("sarama", "cooperative")
                and self._is_late()
                and "member is not known" in event["why"],
                "unreleased instance id": is_held and self.view.is_suspect(earlier[-1]),
                **(self._missed_leaves(earlier[-1]) if is_held else {}),
                "two copies behind a renewal": has_copies,
            }
        ):
            self.report(f"{member} failed: {event['why']}")

    def on_commit(self, event: Event) -> None:
        member, errors = event["member"], {error for _, _, error in event["results"] if error}
        # Clients repeat a commit for as long as its coordinator is away.
        if errors and not (self.view.had_outage() and errors <= set(RETRIED)):
            if self.allows(self._causes(member)):
                return
            self._refusals[member] += 1
            if not self.allows({"refused commit": self._refusals[member] != self.MAX_REFUSALS}):
                self.report(f"{self.MAX_REFUSALS} commits of {member} in a row were refused with {errors}")
        elif not errors:
            self._refusals[member] = 0


class Prompt(Rule):
    """A group settles soon after the last thing that has disturbed it."""

    name = "prompt"
    _disturbed = 0.0

    def on_recovered(self, event: Event) -> None:
        self._disturbed = max(self._disturbed, event["time"])

    on_reloading = on_failed = on_recovered

    def on_settled(self, event: Event) -> None:
        slow = self.view.latest.get(("slow", ""), {"until": 0})
        seconds = event.get("checked", event["time"]) - max(event["since"], self._disturbed, slow["until"])
        if (
            seconds > 5
            and not self.view.had_outage()
            and not self.allows({"slow settling": seconds <= self.workload.settling_s})
        ):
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
        if when > self._paused.get(event["partition"], math.inf) and not self.view.is_suspect(event["member"]):
            self.report(f"{event['member']} read the paused partition {event['partition']}")

    def on_drained(self, event: Event) -> None:
        if (owned := self.view.owned[event["member"]]) and not self.view.is_suspect(event["member"]):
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


class Steady(Rule):
    """A relayed group does not rebalance, not even when a host dies. Nor does one whose move is refused or a dry run."""

    name = "steady"
    _is_steady = False
    _is_rebalancing = False  # By an allowance. The other members must follow.

    def on_steady(self, event: Event) -> None:
        self._is_steady = event["type"] == "steady"

    on_unsteady = on_steady

    def on_assign(self, _: Event) -> None:
        self._is_rebalancing = False

    def on_revoke(self, event: Event) -> None:
        if (
            self._is_steady
            and not self._is_rebalancing
            and (event.get("partitions") or event.get("api") == "JoinGroup")
        ):
            leaders = {"java"} if self.workload.protocol in CLASSIC else set()
            self._is_rebalancing = self.allows(
                self.without_server({"franz-go"}) | self.without_connections(leaders, event)
            )
            if not self._is_rebalancing:
                self.report(f"{event['member']} rebalanced")

    on_lost = on_request = on_rejoining = on_revoke


class Committed(Rule):
    """No commit is refused for good. Positions notices if a client does not repeat one that it should."""

    name = "committed"
    _applies = False

    def on_careful(self, _: Event) -> None:
        self._applies = True

    def on_commit(self, event: Event) -> None:
        errors = {error for _, _, error in event["results"]} - {0, *RETRIED}
        if self._applies and errors and not self.view.is_suspect(event["member"]):
            self.report(f"a commit of {event['member']} was refused with {errors}")

    on_transactional_commit = on_commit


class Positions(Rule):
    """An owner reads in order, and starts where the previous owner stopped or a reset has put it."""

    name, types = "positions", ("consumer",)

    def begin(self) -> None:
        self._next: dict[tuple[str, int], int] = {}  # Of owners that have read since they got the partition.
        self._unread: Counter[int] = Counter()  # The first offset that nobody has read.
        self._stored: dict[int, tuple[int, float]] = {}  # The last offset that was committed or set, and when.
        self._highest: dict[
            int, tuple[int, float]
        ] = {}  # As _stored, without the commits that have just lowered the offset.
        self._overtaken: dict[int, str] = {}  # The member whose last commit was such a one.
        self._commit_error: dict[tuple[str, int], int] = {}
        self._moves: defaultdict[int, list[Move]] = defaultdict(list)  # Those that may yet show.
        self._last_read: dict[int, Event] = {}
        self._lost_unread: set[tuple[str, int]] = set()  # Whose last ownership ended before anyone's first read.

    def on_revoke(self, event: Event) -> None:
        for partition in event["partitions"]:
            self._next.pop(owner := (event["member"], partition), None)
            self._lost_unread.discard(owner)
            if partition not in self._last_read:
                self._lost_unread.add(owner)

    on_lost = on_revoke

    def on_passed(self, event: Event) -> None:
        self._unread[event["partition"]] = event["offset"]

    def on_commit(self, event: Event) -> None:
        for partition, offset, error in event["results"]:
            self._commit_error[event["member"], partition] = error
            if not error:
                highest, highest_at = self._highest.get(partition, (0, -math.inf))
                is_older = offset < highest and event["time"] < highest_at + 2
                self._overtaken[partition] = event["member"] if is_older else ""
                if not is_older:
                    self._highest[partition] = offset, event["time"]
                self._stored[partition] = offset, event["time"]

    def on_moving(self, event: Event) -> None:
        for move in event["moves"]:
            self._moves[move.partition].append(move)

    def _may_repeat(self, read: Event) -> bool:
        """Whether there is a reason why this read was not committed."""
        error = self._commit_error.get((read["member"], read["partition"]))
        lost, closing = (
            self.view.latest.get((kind, read["member"]), {"time": -math.inf})["time"] for kind in ("lost", "closing")
        )
        return self.workload.commits == "never" or self.allows(
            {
                "dropped commit": self.workload.client == "kafkajs"
                and self.view.lost_connections("", read["time"], read["time"] + 1),
                "faulty member": self.view.is_suspect(read["member"], read["time"]),
                "long outage": self.view.was_silenced(read["time"]),
                "older backup": self.view.was_restored(read["time"]),
                "commit in a rebalance": self.workload.protocol in CLASSIC
                and error in (ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS),
                "short poll": self.workload.client == "kafka-python"
                and self.workload.commits == "revocation"
                and self.view.lost_connections("", read["time"], self.view.now),
                "overtaken commit": self.workload.client == "librdkafka"
                and self._overtaken.get(read["partition"]) == read["member"],
                "close without a server": self.workload.client == "franz-go" and self.view.had_no_server(closing),
                **(
                    self.closes_in_a_rebalance(read["member"]) | self.without_server({"franz-go"}, lost)
                    if lost > read["time"]
                    else {}
                ),
            }
        )

    def _start(self, partition: int, offset: int, now: float) -> str:
        """Takes an owner's first read, and returns what is wrong with it."""
        if moves := [move for move in self._moves[partition] if move.leads_to(offset)]:
            for move in moves:
                move.used.add(offset)
            self._unread[partition], self._stored[partition] = offset, (offset, moves[-1].began)
            return ""
        stored, stored_at = self._stored.get(partition, (0, now))
        if offset > self._unread[partition]:
            return f"so the records from {self._unread[partition]} are lost"
        has_expired = self.workload.commits == "never" and now > stored_at + RETENTION_S
        if offset < stored and not has_expired:
            return f"although {stored} was committed"
        last = self._last_read.get(partition)
        if last and offset <= last["offset"] and not self._may_repeat(last):
            return f"although {last['member']} had read {last['offset']} and did not crash"
        return ""

    def _missed_move(self, partition: int, now: float) -> str:
        """The last successful move must have shown by now, or one that may have come after it."""
        moves = self._moves[partition]
        done = [move for move in moves if move.is_certain and move.ended < now]
        if not done:
            return ""
        self._moves[partition] = [move for move in moves if move.ended >= now or not move.is_certain]
        has_shown = any(move.used for move in moves if move.ended > done[-1].began)
        return "" if has_shown else f"although a command had moved the offset to {done[-1].new}"

    def _is_stale_start(self, member: str, partition: int, offset: int) -> bool:
        """Whether this is a first read at offset 0, or the one jump after it, which must lose nothing."""
        owner = member, partition
        if self.workload.client != "librdkafka" or owner not in self._lost_unread:
            return False
        if owner not in self._next:
            return offset == 0
        self._lost_unread.remove(owner)
        return offset <= self._unread[partition]

    def on_read(self, event: Event) -> None:
        member, partition, offset = event["member"], event["partition"], event["offset"]
        if (expected := self._next.get((member, partition))) is None:
            wrong = self._start(partition, offset, event["time"])
            if offset:
                self._lost_unread.discard((member, partition))
        else:
            wrong = "" if offset == expected else f"instead of {expected}, while it owned the partition"
        if wrong and self.allows({"stale start": self._is_stale_start(member, partition, offset)}):
            wrong = ""
        if not self.view.is_suspect(member) and (wrong := self._missed_move(partition, event["time"]) or wrong):
            self.report(f"{member} read offset {offset} of partition {partition} {wrong}")
        self._next[member, partition] = offset + 1
        self._unread[partition] = max(self._unread[partition], offset + 1)
        self._last_read[partition] = event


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
    OneReader,
    Unharmed,
    Prompt,
    GivenUp,
    Confined,
    Steady,
    Committed,
    Positions,
    Deliveries,
    KeyOrder,
    ExactlyOnce,
    WarmMoves,
]


def check(workload: Workload, events: list[Event], allowed: Counter[str]) -> list[Finding]:
    """Counts in `allowed` the uses of each allowance."""
    view, findings = View(), list[Finding]()
    rules = [rule(workload, view, findings, allowed) for rule in RULES if workload.type in rule.types]
    results = {event["id"]: event for event in events if event["type"] == "moved"}
    allowed.update(event["name"] for event in events if event["type"] == "allowed")
    is_recreating = False
    for event in events:
        kind = event["type"]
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
        view.now = max(view.now, event["time"])
        for rule in rules:
            if not is_recreating and (handle := getattr(rule, f"on_{kind}", None)):
                handle(event)
        view.add(event)
    return findings
