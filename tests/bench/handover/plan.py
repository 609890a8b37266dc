"""Turns the words of the command line into what is measured."""

import os
from collections.abc import Sequence
from typing import NamedTuple

from bench.handover.members import CLIENTS

# The gateway and the hosts follow `kafka`, whose broker is their upstream.
SERVERS = ("kafka", "gateway", "hosts", "tuned", "embedded")
KAFKAS = ("kafka", "tuned")
PROTOCOLS = ("consumer", "classic", "server-side", "streams", "share")
EVENTS = ("join", "leave", "kill", "rolling", "crowded")
RESTARTS = ("rolling", "crowded")


class Case(NamedTuple):
    event: str
    protocol: str
    client: str


class Plan:
    """A kind of which no word is given is selected as a whole."""

    def __init__(self, words: Sequence[str]) -> None:
        kinds = {"servers": SERVERS, "protocols": PROTOCOLS, "clients": CLIENTS, "events": EVENTS}
        for word in words:
            if not any(word in kind for kind in kinds.values()):
                raise ValueError(
                    f"unknown word '{word}'" + "".join(f"\n  {name}: {' '.join(kind)}" for name, kind in kinds.items())
                )
        self._words = words
        self.servers, self.protocols, self.clients, self.events = (
            [word for word in kind if word in words] or list(kind) for kind in kinds.values()
        )
        if os.environ.get("BENCH_RELEASE"):
            self.servers.append("release")

    def omission(self, case: Case) -> str | None:
        """Returns why a selected case is not measured, if so."""
        if case.protocol == "streams" and case.client != "java":
            return "only Java has Kafka Streams"
        if case.event == "crowded" and case.event not in self._words:
            return "the restart beside idle members runs only if `crowded` is named"
        if case.event in ("kill", *RESTARTS) and case.protocol in ("streams", "share"):
            return "streams and share groups are measured for join and leave only"
        if case.event in RESTARTS and not (
            (case.protocol == "consumer" or case.protocol in self._words)
            and (case.client == "librdkafka" or case.client in self._words)
        ):
            return "a rolling restart uses consumer and librdkafka, unless other protocols or clients are named"
        return None

    def selected(self) -> list[Case]:
        return [
            Case(event, protocol, client)
            for event in self.events
            for protocol in self.protocols
            for client in self.clients
        ]

    def cases(self, server: str) -> list[Case]:
        """Kafka cannot assign for classic clients, so its figure for `server-side` is that of `classic`."""
        cases = [case for case in self.selected() if not self.omission(case)]
        return list(dict.fromkeys(as_on(server, case) for case in cases))


def as_on(server: str, case: Case) -> Case:
    return case._replace(protocol="classic") if server in KAFKAS and case.protocol == "server-side" else case
