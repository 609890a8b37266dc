"""Writes and reads the named fields of a message. Muster's docs/bridge.md has the encoding."""

from __future__ import annotations

import struct
from array import array
from collections.abc import Iterable, Sequence
from itertools import accumulate
from typing import Any


def encode(**fields: str | int | bytes | None) -> bytes:
    """Leaves out a field whose value is None."""
    parts = []
    for name, value in fields.items():
        if isinstance(value, str):
            value = value.encode(errors="backslashreplace")
        elif isinstance(value, int):
            value = struct.pack("<i", value)
        if value is not None:
            parts += [struct.pack("<i", len(name)), name.encode(), struct.pack("<i", len(value)), value]
    return b"".join(parts)


def encode_numbers(numbers: Iterable[int]) -> bytes:
    return array("i", numbers).tobytes()


def encode_strings(strings: Sequence[bytes]) -> bytes:
    return encode_numbers([len(strings), *map(len, strings)]) + b"".join(strings)


class Fields:
    """Decodes a field when it is asked for. An absent field is empty."""

    def __init__(self, message: bytes) -> None:
        self._values: dict[str, bytes] = {}
        at = 0
        while at < len(message):
            name_end = at + 4 + struct.unpack_from("<I", message, at)[0]
            end = name_end + 4 + struct.unpack_from("<I", message, name_end)[0]
            self._values[message[at + 4 : name_end].decode()] = message[name_end + 4 : end]
            at = end

    def __contains__(self, name: str) -> bool:
        return name in self._values

    def raw(self, name: str) -> bytes:
        return self._values.get(name, b"")

    def text(self, name: str) -> str:
        return self.raw(name).decode(errors="replace")

    def numbers(self, name: str, code: str = "i") -> list[int]:
        """`code` is that of the module `array`."""
        return array(code, self.raw(name)).tolist()

    def nullable_strings(self, name: str) -> list[str | None]:
        value = self.raw(name)
        start = 4 + 4 * int.from_bytes(value[:4], "little")
        sizes = array("i", value[4:start])
        offsets = accumulate((max(size, 0) for size in sizes), initial=start)
        return [
            None if size < 0 else value[at : at + size].decode(errors="replace") for at, size in zip(offsets, sizes)
        ]

    def strings(self, name: str) -> list[str]:
        return [text or "" for text in self.nullable_strings(name)]

    def split(self, first: str, items: Sequence[Any], count: int) -> list[Any]:
        """Cuts `items` into `count` slices at the offsets in the field `first`."""
        offsets = self.numbers(first) or [0] * (count + 1)
        return [items[start:end] for start, end in zip(offsets, offsets[1:])]
