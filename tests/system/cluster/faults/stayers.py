"""Members that stay with one host, as behind a balancer that keeps connections, and the views of them at every host."""

import contextlib
import itertools
import threading
import time
from collections.abc import Callable

from history import History
from support.kafka_codes import ILLEGAL_GENERATION, MEMBER_ID_REQUIRED, REBALANCE_IN_PROGRESS, UNKNOWN_MEMBER_ID
from support.kafka_wire import Connection

SESSION_MS = 6000


def shard_of(group: str, shards: int) -> int:
    code = 0
    for letter in group:
        code = (code * 31 + ord(letter)) % 2**32
    return min(code, 2**32 - code) % shards


class Stayer:
    """The only member of a classic group. It uses the host at `address`, whatever happens to that."""

    def __init__(self, history: History, group: str, address: str) -> None:
        self.address = address
        self._history, self._ids = history, {"GroupId": group, "MemberId": ""}
        self._generation: int | None = None

    def step(self, connection: Connection) -> None:
        if self._generation is None:
            return self._join(connection)
        start = time.monotonic()
        error = connection.call("Heartbeat", {**self._ids, "GenerationId": self._generation}, 4)["ErrorCode"]
        if error == 0:
            self._history.record("heartbeat", group=self._ids["GroupId"], member=self._ids["MemberId"], start=start)
        elif error in (UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS):
            self._generation = None
        return None

    def _join(self, connection: Connection) -> None:
        joined = connection.call(
            "JoinGroup",
            {
                **self._ids,
                "SessionTimeoutMs": SESSION_MS,
                "RebalanceTimeoutMs": SESSION_MS,
                "ProtocolType": "stayer",
                "Protocols": [{"Name": "p"}],
            },
            7,
        )
        if joined["ErrorCode"] in (UNKNOWN_MEMBER_ID, MEMBER_ID_REQUIRED):
            self._ids["MemberId"] = joined["MemberId"] if joined["ErrorCode"] == MEMBER_ID_REQUIRED else ""
        elif (
            not joined["ErrorCode"]
            and not connection.call("SyncGroup", {**self._ids, "GenerationId": joined["GenerationId"]}, 4)["ErrorCode"]
        ):
            self._generation = joined["GenerationId"]


class Stayers:
    """Has a group in each shard."""

    def __init__(self, history: History, addresses: list[str], shards: int) -> None:
        self._history = history
        self._groups = [
            next(name for n in itertools.count() if shard_of(name := f"stayer-{n}", shards) == shard)
            for shard in range(shards)
        ]
        self._members = [Stayer(history, group, addresses[0]) for group in self._groups]
        for member in self._members:
            self._repeat(member.step, lambda member=member: member.address)  # type: ignore[misc]
        for address in addresses:
            self._repeat(self._describe, lambda address=address: address)  # type: ignore[misc]

    def stay_with(self, owners: list[str]) -> None:
        for member, address in zip(self._members, owners):
            member.address = address

    def _describe(self, connection: Connection) -> None:
        start = time.monotonic()
        groups = connection.call("DescribeGroups", {"Groups": self._groups}, 5)["Groups"]
        self._history.record(
            "members",
            start=start,
            groups={
                group["GroupId"]: [member["MemberId"] for member in group["Members"]]
                for group in groups
                if not group["ErrorCode"]
            },
        )

    def _repeat(self, step: Callable[[Connection], None], address: Callable[[], str]) -> None:
        def run() -> None:
            while True:
                current = address()
                with contextlib.suppress(OSError), contextlib.closing(Connection(f"{current}:9092")) as connection:
                    while address() == current:
                        step(connection)
                        time.sleep(0.7)
                time.sleep(0.3)

        threading.Thread(target=run, daemon=True).start()
