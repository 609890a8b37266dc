"""The network between the clients and the hosts: a TCP balancer that knows each connection's member by its client id.

It delays, stalls or cuts the connections of single members. It also records their commits, which most libraries do not
report, each `rejoining` as a new member, and for the reader of a failed run their other group requests.
"""
import asyncio
import io
import itertools
import re
import ssl
import struct
import threading
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from support.kafka_wire import Codec, Message, api_key, skip_tags
from system.cluster.faults.history import History

MEMBER = re.compile(rb"s\d+g\d+-pod\d+-\d+")
UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH = 25, 110
HEARTBEAT = api_key("ConsumerGroupHeartbeat")
COMMITS = ("OffsetCommit", "TxnOffsetCommit")
RECORDED = {api_key(api): api for api in (*COMMITS, "JoinGroup", "SyncGroup", "LeaveGroup")}


def decode(name: str, version: int, data: bytes) -> Message:
    codec, source = Codec(name, version), io.BytesIO(data)
    if codec.flexible:
        skip_tags(source)
    return codec.decode(source)


def by_partition(commit: Message, field: str) -> dict[int, int]:
    return {partition["PartitionIndex"]: partition[field] for topic in commit["Topics"] for partition in topic["Partitions"]}


async def read_frame(source: asyncio.StreamReader) -> bytes:
    size = await source.readexactly(4)
    return size + await source.readexactly(int.from_bytes(size))


def client_id(request: bytes) -> bytes:
    return request[14:14 + max(0, int.from_bytes(request[12:14], signed=True))]


class Tap:
    """Records the requests and responses of one connection."""

    def __init__(self, history: History, member: str) -> None:
        self._member = member
        self._record = partial(history.record, member=member)
        self._awaited: dict[bytes, tuple[str, int, Message]] = {}
        self._heartbeat, self._last_heartbeat = (b"", 0), b""

    def request(self, frame: bytes) -> None:
        key, version = struct.unpack_from(">hh", frame, 4)
        if key == HEARTBEAT:
            self._heartbeat = frame[8:12], version
        elif self._member and (api := RECORDED.get(key)):
            request = decode(f"{api}Request", version, frame[14 + len(client_id(frame)):])
            self._awaited[frame[8:12]] = api, version, request
            if api == "OffsetCommit":
                self._record("committing", offsets=list(by_partition(request, "CommittedOffset").items()),
                             epoch=request["GenerationIdOrMemberEpoch"])
            elif api not in COMMITS:
                self._record("request" if request.get("MemberId") or api != "JoinGroup" else "rejoining", api=api)

    def response(self, frame: bytes) -> None:
        if frame[4:8] == self._heartbeat[0] and frame[8:] != self._last_heartbeat:
            self._last_heartbeat = frame[8:]
            told = decode("ConsumerGroupHeartbeatResponse", self._heartbeat[1], frame[8:])
            if told["ErrorCode"] in (UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH):
                self._record("rejoining")
            self._record("heartbeat", error=told["ErrorCode"], epoch=told["MemberEpoch"], interval_ms=told["HeartbeatIntervalMs"],
                         assignment=told["Assignment"] and [topic["Partitions"] for topic in told["Assignment"]["TopicPartitions"]])
        elif awaited := self._awaited.pop(frame[4:8], None):
            api, version, request = awaited
            response = decode(f"{api}Response", version, frame[8:])
            if api in COMMITS:
                offsets = by_partition(request, "CommittedOffset")
                self._record("commit" if api == "OffsetCommit" else "transactional_commit",
                             results=[(partition, offsets[partition], error)
                                      for partition, error in by_partition(response, "ErrorCode").items()])
            else:
                self._record("response", api=api, error=response["ErrorCode"], epoch=response.get("GenerationId"))


class Link:
    def __init__(self, history: History, routes: dict[int, list[int]],
                 accepting: ssl.SSLContext | None = None, dialling: ssl.SSLContext | None = None) -> None:
        """`routes` has the ports to listen on, each with the hosts' ports that it leads to. With contexts, both sides use TLS."""
        self.delays_s = {"": 0.0}  # Of the members that may connect. The empty name stands for all other clients.
        self.stalled_until: dict[str, float] = {}
        self._history, self._dialling = history, dialling
        self._writers: defaultdict[str, set[asyncio.StreamWriter]] = defaultdict(set)
        self._turns = itertools.count()
        self._loop = asyncio.new_event_loop()
        for port, targets in routes.items():
            self._loop.run_until_complete(asyncio.start_server(partial(self._serve, targets), "127.0.0.1", port, ssl=accepting))
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def cut(self, member: str) -> None:
        """Closes the member's connections and lets no other through, which is all that a host sees of a crash."""
        async def close() -> None:
            del self.delays_s[member]
            for writer in self._writers[member]:
                writer.close()

        asyncio.run_coroutine_threadsafe(close(), self._loop).result()

    async def _connect(self, targets: list[int]) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        first = next(self._turns) % len(targets)
        for port in targets[first:] + targets[:first]:
            with suppress(OSError):
                return await asyncio.open_connection("127.0.0.1", port, ssl=self._dialling)
        raise ConnectionRefusedError

    async def _carry(self, source: asyncio.StreamReader, sink: asyncio.StreamWriter, member: str,
                     tap: Callable[[bytes], None], frame: bytes = b"") -> None:
        def deliver(data: bytes) -> None:
            if not sink.is_closing():
                sink.write(data)

        delay_s = self.delays_s.get(member, 0)
        with suppress(OSError, EOFError):
            while frame := frame or await read_frame(source):
                tap(frame)
                if (stall_s := self.stalled_until.get(member, 0) - self._loop.time()) > 0:
                    await asyncio.sleep(stall_s)
                if delay_s:
                    self._loop.call_later(delay_s, deliver, frame)
                else:
                    deliver(frame)
                frame = b""
        await asyncio.sleep(delay_s)
        sink.close()

    async def _serve(self, targets: list[int], reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        member, writers = "", {writer}
        with suppress(OSError, EOFError):
            first = await read_frame(reader)
            member = found[0].decode() if (found := MEMBER.match(client_id(first))) else ""
            if member in self.delays_s:
                host_reader, host_writer = await self._connect(targets)
                writers.add(host_writer)
            self._writers[member] |= writers
            if member not in self.delays_s:
                await asyncio.sleep(2)  # Slows down its attempts.
            else:
                tap = Tap(self._history, member)
                await asyncio.gather(self._carry(reader, host_writer, member, tap.request, first),
                                     self._carry(host_reader, writer, member, tap.response))
        self._writers[member] -= writers
        for one in writers:
            one.close()
