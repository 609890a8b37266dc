"""A reader of the state topic that follows docs/state-topic.md and shares no code with the store."""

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
    """One partition, read from offset 0."""

    state: dict[bytes, bytes] = field(default_factory=dict)
    skipped: list[list[Entry]] = field(default_factory=list)  # the writes that do not count
    claims: int = 0
    _end: int = 0
    _last_write: int = -1

    def add(self, offset: int, value: bytes) -> None:
        if offset != self._end:
            raise Corrupt(f"offset {offset} follows {self._end - 1}")
        self._end += 1
        data = io.BytesIO(value)
        magic, version, kind = HEADER.unpack(take(data, HEADER.size))
        # A reader would skip a foreign record, but in this test only Muster writes to the topic.
        if magic != MAGIC or version != 1 or kind not in (0, 1):
            raise Corrupt(f"the record at {offset} is foreign")
        if kind == 0:
            self.claims += 1
            return
        expected, previous, floor = WRITE.unpack(take(data, WRITE.size))
        if expected != offset:
            self.skipped.append(entries(data.read()))
            return
        if previous != self._last_write or floor > offset:
            raise Corrupt(f"the write at {offset} has floor {floor} and follows {previous}, not {self._last_write}")
        self._last_write = offset
        for key, content in entries(data.read()):
            if content is None:
                self.state.pop(key, None)
            else:
                self.state[key] = content
