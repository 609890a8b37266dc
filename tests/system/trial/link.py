"""The network between the clients and the hosts: a TCP balancer that knows each connection's member by its client id.

It delays, stalls, silences or cuts the connections of single members, and shows their traffic to tap.py.
"""

import asyncio
import itertools
import math
import ssl
import threading
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial

from support.kafka_wire import api_key
from system.cluster.faults.history import History
from system.trial.tap import MEMBERSHIP, Tap, member_of

LOGIN = api_key("ApiVersions")  # A client sends nothing else before it, so its delay stands for a login's.
COORDINATED = {api_key(api) for api in MEMBERSHIP}


async def read_frame(source: asyncio.StreamReader) -> bytes:
    size = await source.readexactly(4)
    return size + await source.readexactly(int.from_bytes(size))


@dataclass
class Path:
    """The state of one member's network. The times are monotonic."""

    delay_s: float = 0  # In each direction.
    late_s: float = 0  # Of each response.
    login_s: float = 0
    stalled_until: float = 0  # In both directions.
    coordinator_stalled_until: float = 0  # Its responses to heartbeats and joins.
    silenced_at: float = -math.inf  # The connections that were open then and carry heartbeats deliver nothing more.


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
        self.is_down = False  # Whether it closes every new connection.
        self._history, self._dialling = history, dialling
        self._writers: defaultdict[str, set[asyncio.StreamWriter]] = defaultdict(set)
        self._sessions: defaultdict[int, set[asyncio.StreamWriter]] = defaultdict(set)  # Both ends, by the host's port.
        self._taps: defaultdict[int, set[Tap]] = defaultdict(set)  # By the host's port.
        self._down_ports: frozenset[int] = frozenset()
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

    @contextmanager
    def marked_down(self, ports: Iterable[int]) -> Iterator[None]:
        """Closes the connections to these ports of a host and sends no new ones there, as HAProxy does after failed checks."""

        async def close() -> None:
            for port in self._down_ports:
                for tap in self._taps[port]:
                    tap.turned_away()
                for writer in self._sessions[port]:
                    writer.close()

        self._down_ports = frozenset(ports)
        asyncio.run_coroutine_threadsafe(close(), self._loop).result()
        yield
        self._down_ports = frozenset()

    async def _connect(self, targets: list[int]) -> tuple[int, asyncio.StreamReader, asyncio.StreamWriter]:
        first = next(self._turns) % len(targets)
        for port in targets[first:] + targets[:first]:
            if port in self._down_ports:
                continue
            with suppress(OSError):
                reader, writer = await asyncio.open_connection("127.0.0.1", port, ssl=self._dialling)
                if port not in self._down_ports:  # It may have been marked meanwhile.
                    return port, reader, writer
                writer.close()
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
                    earliest = max(self._loop.time(), path.stalled_until) + path.delay_s
                    if is_response:
                        key = tap.response(frame)
                        earliest += path.late_s + path.login_s * (key == LOGIN)
                        earliest = max(earliest, path.coordinator_stalled_until * (key in COORDINATED))
                    else:
                        tap.request(frame)
                    due = max(earliest, due + 1e-6)  # Timers with equal times have no order.
                    self._loop.call_at(due, deliver, frame)
                frame = b""
        if is_response and self._loop.time() < max(opened, path.stalled_until) + path.delay_s:
            tap.turned_away()
        await asyncio.sleep(max(0, due - self._loop.time()) + 1e-3)
        sink.close()

    async def _serve(self, targets: list[int], reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        member, port, writers = "", 0, {writer}
        with suppress(OSError, EOFError):
            first = await read_frame(reader)
            member = member_of(first)
            if member in self.paths and not self.is_down:
                port, host_reader, host_writer = await self._connect(targets)
                writers.add(host_writer)
                self._sessions[port] |= writers
            self._writers[member] |= writers
            if not (path := self.paths.get(member)):
                await asyncio.sleep(2)  # Slows down its attempts.
            elif len(writers) > 1:
                self._taps[port].add(tap := Tap(self._history, member))
                await asyncio.gather(
                    self._carry(reader, host_writer, path, tap, first), self._carry(host_reader, writer, path, tap)
                )
                self._taps[port].remove(tap)
        self._writers[member] -= writers
        self._sessions[port] -= writers
        for one in writers:
            one.close()
