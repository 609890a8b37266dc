"""What the rules of checker.py have in common."""

import math
from collections import Counter
from dataclasses import dataclass, field

from support.kafka_codes import REBALANCE_IN_PROGRESS
from system.cluster.faults.history import Event
from system.trial.allowances import ALLOWANCES
from system.trial.view import Finding, View
from system.trial.workloads import CLASSIC, Workload


@dataclass
class Move:
    """What a reset or skip did to one partition."""

    partition: int
    old: int | None
    new: int | None  # None if an outage has hidden it.
    began: float
    ended: float
    is_certain: (
        bool  # Whether the command exited with 0. Otherwise it was cut short, and may still have had its effect.
    )
    is_skip: bool
    used: set[int] = field(default_factory=set)  # The offsets whose reading it has explained.

    def leads_to(self, offset: int) -> bool:
        return self.new in (None, offset)

    def skips(self, offset: int) -> bool:
        return self.is_skip and self.new == offset + 1

    def passes(self, offset: int) -> bool:
        return self.is_certain and self.old is not None and self.new is not None and self.old <= offset < self.new


class Rule:
    name: str
    types: tuple[str, ...] = ("consumer", "share", "streams")

    def __init__(self, workload: Workload, view: View, findings: list[Finding], allowed: Counter[str]) -> None:
        self.workload, self.view, self._findings, self._allowed = workload, view, findings, allowed
        self.begin()

    def begin(self) -> None:
        """Sets up the state for a new topic."""

    def on_recreated(self, _: Event) -> None:
        self.begin()

    def report(self, text: str) -> None:
        self._findings.append(Finding(self.name, f"at {self.view.now:.2f}, {text}"))

    def allows(self, conditions: dict[str, object]) -> bool:
        """Uses the first of these allowances whose condition holds."""
        name = next((name for name, holds in conditions.items() if holds), None)
        assert conditions.keys() <= ALLOWANCES.keys(), conditions
        if name:
            self._allowed[name] += 1
        return bool(name)

    def without_server(self, clients: set[str], when: float | None = None) -> dict[str, object]:
        client = self.workload.client
        return {f"no server: {client}": self.view.had_no_server(when)} if client in clients else {}

    def without_connections(self, clients: set[str], event: Event) -> dict[str, object]:
        client, when = self.workload.client, event.get("since", self.view.now)
        # A client may react only when it has logged in again, which takes long if all do so at once.
        connected, assigned, revoked, asked = (
            self.view.latest.get((kind, event["member"]), {"time": 0})["time"]
            for kind in ("connected", "assign", "revoke", "request")
        )
        first = min(when - 10, assigned if when - 10 < connected else math.inf)
        # sarama revokes at once, but returns the error only after its last requests, which a late link prolongs.
        if client == "sarama" and event.get("why") == "EOF" and revoked > max(assigned, asked):
            first = min(first, revoked - 2)
        return (
            {f"closed connections: {client}": self.view.lost_connections(event["member"], first, when)}
            if client in clients
            else {}
        )

    def closes_in_a_rebalance(self, member: str) -> dict[str, object]:
        closing, request, response, assign = (
            self.view.latest.get((kind, member), {"time": 0}) for kind in ("closing", "request", "response", "assign")
        )
        closes = (
            self.workload.client == "java"
            and self.workload.protocol in CLASSIC
            and closing["time"]
            and max(request["time"], response["time"]) > assign["time"]
        )
        return {
            "close in a rebalance": closes and not response.get("error"),
            "close after a refused sync": closes
            and (response.get("api"), response.get("error")) == ("SyncGroup", REBALANCE_IN_PROGRESS),
        }
