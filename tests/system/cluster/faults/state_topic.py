"""A reader of the state topic that follows docs/state-topic.md and shares no code with the store."""

import ctypes
import io
import struct
from dataclasses import dataclass, field

MAGIC = b"\x89MST"
HEADER = struct.Struct(">4shb")
WRITE = struct.Struct(">qqq")
Entry = tuple[bytes, bytes | None]


class Corrupt(Exception):
    pass


def take(data: io.BytesIO, size: int) -> bytes:
    part = data.read(size)
    if len(part) < size:
        raise Corrupt("a write ends too early")
    return part


def uvarint(data: io.BytesIO) -> int:
    number = shift = 0
    while (byte := take(data, 1)[0]) >= 0x80:
        number |= (byte & 0x7F) << shift
        shift += 7
    return number | byte << shift


def decompress(data: io.BytesIO) -> bytes:
    runs = ctypes.create_string_buffer(uvarint(data))
    block = data.read()
    if ctypes.CDLL("liblz4.so.1").LZ4_decompress_safe(block, runs, len(block), len(runs)) != len(runs):
        raise Corrupt("a write has a malformed LZ4 block")
    return runs.raw


def entries(runs: bytes) -> list[Entry]:
    """Returns keys and values. A tombstone's value is None."""
    data = io.BytesIO(runs)
    found: list[Entry] = []
    while data.tell() < len(runs):
        uvarint(data)  # the sequence
        for _ in range(uvarint(data)):
            size, kind = divmod(uvarint(data), 4)
            if kind == 3:
                raise Corrupt("an entry has type 3")
            key = take(data, size)
            found.append((key, None if kind == 0 else take(data, uvarint(data) if kind == 2 else 0)))
    return found


@dataclass
class Shard:
    """One partition. Its records may have gaps and broken links below the last floor."""

    skipped: list[list[Entry]] = field(default_factory=list)  # the writes that do not count
    claims: int = 0
    _writes: list[tuple[int, list[Entry]]] = field(default_factory=list)
    _end: int = 0
    _floor: int = 0
    _damage: tuple[int, str] = (0, "")  # the last, and the lowest floor that leaves it behind

    def add(self, offset: int, value: bytes) -> None:
        if offset != self._end:
            self._damage = (offset, f"offset {offset} follows {self._end - 1}")
        self._end = offset + 1
        data = io.BytesIO(value)
        magic, version, kind = HEADER.unpack(take(data, HEADER.size))
        # A reader would skip a foreign record, but in this test only Muster writes to the topic.
        if magic != MAGIC or (version, kind) not in ((1, 0), (1, 1), (1, 2), (1, 3), (2, 1)):
            raise Corrupt(f"the record at {offset} is foreign")
        if kind != 1:
            self.claims += kind == 0
            return
        expected, previous, floor = WRITE.unpack(take(data, WRITE.size))
        written = entries(decompress(data) if version == 2 else data.read())
        if expected != offset:
            self.skipped.append(written)
            return
        last_write = self._writes[-1][0] if self._writes else -1
        if previous != last_write or floor > offset:
            self._damage = (
                offset + (floor > offset),
                f"the write at {offset} has floor {floor} and follows {previous}, not {last_write}",
            )
        self._floor = floor
        self._writes.append((offset, written))

    @property
    def state(self) -> dict[bytes, bytes]:
        if self._damage[0] > self._floor:
            raise Corrupt(self._damage[1])
        last = {key: content for offset, write in self._writes if offset >= self._floor for key, content in write}
        return {key: content for key, content in last.items() if content is not None}
