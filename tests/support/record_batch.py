"""A record batch for requests that are sent with kafka_wire."""

import struct


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 * (crc & 1))
    return crc ^ 0xFFFFFFFF


def batch(key: bytes = b"") -> bytes:
    """One record with a value of 4,096 bytes, and a short key or none. Its lengths are zigzag varints."""
    record = bytes([0x8E + 2 * len(key), 0x40, 0, 0, 0, 2 * len(key) or 1]) + key + b"\x80\x40" + b"v" * 4096 + b"\0"
    signed = struct.pack(">hiqqqhii", 0, 0, 0, 0, -1, -1, -1, 1) + record
    return struct.pack(">qiibI", 0, 9 + len(signed), -1, 2, crc32c(signed)) + signed


BATCH = batch()
