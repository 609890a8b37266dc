"""A record batch for requests that are sent with kafka_wire."""
import struct


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 * (crc & 1))
    return crc ^ 0xFFFFFFFF


def batch() -> bytes:
    """One record with a value of 4,096 bytes. Its two long lengths are zigzag varints."""
    record = b"\x8e\x40" + b"\0\0\0\x01" + b"\x80\x40" + b"v" * 4096 + b"\0"
    signed = struct.pack(">hiqqqhii", 0, 0, 0, 0, -1, -1, -1, 1) + record
    return struct.pack(">qiibI", 0, 9 + len(signed), -1, 2, crc32c(signed)) + signed


BATCH = batch()
