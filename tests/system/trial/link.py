"""The network between the clients and the hosts: a TCP balancer that knows each connection's member by its client id.

It delays, stalls, silences or cuts the connections of single members. It also records their commits, which most libraries do not
report, each `rejoining` as a new member, when they have `connected`, and for the reader of a failed run
their other group requests and each `lookup` of the coordinator.
"""

import asyncio
import io
import itertools
import math
import re
import ssl
import struct
import threading
from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from support.kafka_codes import FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID
from support.kafka_wire import Codec, Message, api_key, skip_tags
from system.cluster.faults.history import History

MEMBER = re.compile(rb"s\d+g\d+-pod\d+-\d+")
HEARTBEAT = api_key("ConsumerGroupHeartbeat")
LIST_OFFSETS = api_key("ListOffsets")
COMMITS = ("OffsetCommit", "TxnOffsetCommit")
LOGIN = {api_key("ApiVersions")}  # A client sends nothing else before it, so its delay stands for a login's.
MEMBERSHIP = {
    api_key(api)
    for api in (
        "Heartbeat",
        "JoinGroup",
        "SyncGroup",
        "ConsumerGroupHeartbeat",
        "ShareGroupHeartbeat",
        "StreamsGroupHeartbeat",
    )
}
RECORDED = {api_key(api): api for api in (*COMMITS, "JoinGroup", "SyncGroup", "LeaveGroup")}
RESPONSE_ONLY = {api_key(api): api for api in ("FindCoordinator", "ShareGroupHeartbeat")}


def decode(name: str, version: int, data: bytes) -> Message:
    codec, source = Codec(name, version), io.BytesIO(data)
    if codec.flexible:
        skip_tags(source)
    return codec.decode(source)


def by_partition(commit: Message, field: str) -> dict[int, int]:
    return {
        partition["PartitionIndex"]: partition[field] for topic in commit["Topics"] for partition in topic["Partitions"]
    }


async def read_frame(source: asyncio.StreamReader) -> bytes:
    size = await source.readexactly(4)
    return size + await source.readexactly(int.from_bytes(size))


def client_id(request: bytes) -> bytes:
    return request[14 : 14 + max(0, int.from_bytes(request[12:14], signed=True))]


@dataclass
class Path:
    """The state of one member's network. The times are monotonic."""

    delay_s: float = 0  # In each direction.
    late_s: float = 0  # Of each response.
    login_s: float = 0
    list_offsets_s: float = 0
    stalled_until: float = 0  # In both directions.
    coordinator_stalled_until: float = 0  # Its responses to heartbeats and joins.
    silenced_at: float = (
        -math.inf
    )  # The connections that were open then and carry KIP-848 heartbeats deliver nothing more.
    is_down: bool = False


class Tap:
    """Records the requests and responses of one connection."""

    def __init__(self, history: History, member: str) -> None:
        self._member = member
        self._record = partial(history.record, member=member)
        self._keys: dict[bytes, int] = {}
        self._awaited: dict[bytes, tuple[str, int, Message]] = {}
        self._heartbeat, self._last_heartbeat = (b"", 0), b""

    @property
    def has_heartbeats(self) -> bool:
        return bool(self._last_heartbeat)

    def request(self, frame: bytes) -> None:
        key, version = struct.unpack_from(">hh", frame, 4)
        self._keys[frame[8:12]] = key
        if key == HEARTBEAT:
            self._heartbeat = frame[8:12], version
        elif self._member and (api := RESPONSE_ONLY.get(key)):
            self._awaited[frame[8:12]] = api, version, {}
        elif self._member and (api := RECORDED.get(key)):
            request = decode(f"{api}Request", version, frame[14 + len(client_id(frame)) :])
            self._awaited[frame[8:12]] = api, version, request
            if api == "OffsetCommit":
                self._record(
                    "committing",
                    offsets=list(by_partition(request, "CommittedOffset").items()),
                    epoch=request["GenerationIdOrMemberEpoch"],
                )
            elif api not in COMMITS:
                self._record("request" if request.get("MemberId") or api != "JoinGroup" else "rejoining", api=api)

    def response(self, frame: bytes) -> int:
        """Returns the request's API key."""
        if frame[4:8] == self._heartbeat[0] and frame[8:] != self._last_heartbeat:
            self._last_heartbeat = frame[8:]
            told = decode("ConsumerGroupHeartbeatResponse", self._heartbeat[1], frame[8:])
            if told["ErrorCode"] in (UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH):
                self._record("rejoining")
            self._record(
                "heartbeat",
                error=told["ErrorCode"],
                epoch=told["MemberEpoch"],
                interval_ms=told["HeartbeatIntervalMs"],
                assignment=told["Assignment"]
                and [topic["Partitions"] for topic in told["Assignment"]["TopicPartitions"]],
            )
        elif awaited := self._awaited.pop(frame[4:8], None):
            api, version, request = awaited
            response = decode(f"{api}Response", version, frame[8:])
            if api in COMMITS:
                offsets = by_partition(request, "CommittedOffset")
                self._record(
                    "commit" if api == "OffsetCommit" else "transactional_commit",
                    results=[
                        (partition, offsets[partition], error)
                        for partition, error in by_partition(response, "ErrorCode").items()
                    ],
                )
            elif api == "ShareGroupHeartbeat":
                if response["MemberEpoch"] == -1 and not response["ErrorCode"]:
                    self._record("share_leave")
                elif response["Assignment"] and response["Assignment"]["TopicPartitions"]:
                    self._record("share_assignment", api=api)
            elif api == "FindCoordinator":
                self._record("lookup", errors=[one["ErrorCode"] for one in response.get("Coordinators") or [response]])
            else:
                self._record("response", api=api, error=response["ErrorCode"], epoch=response.get("GenerationId"))
        return self._keys.pop(frame[4:8])


class Link:
    def __init__(
        self,
        history: History,
        routes: dict[int, list[int]],
        accepting: ssl.SSLContext | None = None,
        dialling: ssl.SSLContext | None = None,
    ) -> None:
        """`routes` has the ports to listen on, each with the hosts' ports that it leads to. With contexts, both sides use TLS."""
        self.paths = {"": Path()}  # Of the members that may connect. The empty name stands for all other clients.
        self._history, self._dialling = history, dialling
        self._writers: defaultdict[str, set[asyncio.StreamWriter]] = defaultdict(set)
        self._turns = itertools.count()
        self._loop = asyncio.new_event_loop()
        for port, targets in routes.items():
            self._loop.run_until_complete(
                asyncio.start_server(partial(self._serve, targets), "127.0.0.1", port, ssl=accepting)
            )
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def disconnect(self, member: str) -> None:
        async def close() -> None:
            for writer in self._writers[member]:
                writer.close()

        asyncio.run_coroutine_threadsafe(close(), self._loop).result()

    def cut(self, member: str) -> None:
        """Closes the member's connections and lets no other through, which is all that a host sees of a crash."""
        del self.paths[member]
        self.disconnect(member)

    async def _connect(self, targets: list[int]) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        first = next(self._turns) % len(targets)
        for port in targets[first:] + targets[:first]:
            with suppress(OSError):
                return await asyncio.open_connection("127.0.0.1", port, ssl=self._dialling)
        raise ConnectionRefusedError

    async def _carry(
        self, source: asyncio.StreamReader, sink: asyncio.StreamWriter, path: Path, tap: Tap, frame: bytes = b""
    ) -> None:
        """Carries requests if it is given the first of them, and otherwise responses."""

        def deliver(data: bytes) -> None:
            if not sink.is_closing():
                sink.write(data)

        is_response, opened = not frame, self._loop.time()
        due = opened
        with suppress(OSError, EOFError):
            while frame := frame or await read_frame(source):
                if path.silenced_at < opened or not tap.has_heartbeats:
                    now = self._loop.time()
                    earliest = max(now, path.stalled_until) + path.delay_s
                    if is_response:
                        key = tap.response(frame)
                        earliest += path.late_s + path.login_s * (key in LOGIN)
                        earliest += path.list_offsets_s * (key == LIST_OFFSETS)
                        earliest = max(earliest, path.coordinator_stalled_until * (key in MEMBERSHIP))
                    else:
                        tap.request(frame)
                    due = max(earliest, due + 1e-6)  # Timers with equal times have no order.
                    self._loop.call_at(due, deliver, frame)
                frame = b""
        await asyncio.sleep(max(0, due - self._loop.time()) + 1e-3)
        sink.close()

    async def _serve(self, targets: list[int], reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        member, writers = "", {writer}
        with suppress(OSError, EOFError):
            first = await read_frame(reader)
            member = found[0].decode() if (found := MEMBER.match(client_id(first))) else ""
            if (path := self.paths.get(member)) and not path.is_down:
                host_reader, host_writer = await self._connect(targets)
                writers.add(host_writer)
            self._writers[member] |= writers
            if not (path := self.paths.get(member)):
                await asyncio.sleep(2)  # Slows down its attempts.
            elif len(writers) > 1:
                if member:
                    self._history.record("connected", member=member)
                tap = Tap(self._history, member)
                await asyncio.gather(
                    self._carry(reader, host_writer, path, tap, first), self._carry(host_reader, writer, path, tap)
                )
        self._writers[member] -= writers
        for one in writers:
            one.close()
