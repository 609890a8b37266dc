"""Joins a streams group with one raw heartbeat, which can carry names that Kafka Streams would never send."""
import socket
import struct
from collections.abc import Sequence

STREAMS_GROUP_HEARTBEAT = 88
NULL = EMPTY_TAGS = b"\0"


def _length(count: int) -> bytes:
    assert count < 127, "this length needs more than one byte"
    return bytes([count + 1])


def _string(text: str) -> bytes:
    return _length(len(text.encode())) + text.encode()


def _array(items: Sequence[bytes] = ()) -> bytes:
    return _length(len(items)) + b"".join(items)


def join_streams_group(bootstrap: str, group: str, member: str, subtopology: str, topic: str) -> None:
    """The member stays until its session times out. Its client id and process id are `member` too.

    A new host responds with NOT_COORDINATOR until some client has looked for a coordinator.
    """
    header = struct.pack(">hhih", STREAMS_GROUP_HEARTBEAT, 0, 1, len(member.encode())) + member.encode() + EMPTY_TAGS
    only_subtopology = _string(subtopology) + _array([_string(topic)]) + _array() * 5 + EMPTY_TAGS
    topology = b"\1" + struct.pack(">i", 0) + _array([only_subtopology]) + EMPTY_TAGS
    request = b"".join([
        header, _string(group), _string(member),
        struct.pack(">ii", 0, 0),  # the member's epoch and the endpoints' epoch
        NULL * 2,  # instance and rack
        struct.pack(">i", 300_000),  # rebalance timeout
        topology,
        _array() * 3,  # active, standby and warm-up tasks
        _string(member),
        b"\xff", _array(), NULL * 2,  # endpoint, client tags and task offsets
        b"\0", EMPTY_TAGS,  # no shutdown
    ])
    address, port = bootstrap.rsplit(":", 1)
    with socket.create_connection((address, int(port)), timeout=60) as connection, connection.makefile("rb") as stream:
        connection.sendall(struct.pack(">i", len(request)) + request)
        response = stream.read(struct.unpack(">i", stream.read(4))[0])
    _, _, _, error = struct.unpack_from(">iBih", response)
    assert error == 0, f"the heartbeat failed: {response!r}"
