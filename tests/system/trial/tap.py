"""Records what a member has asked of the server and what the server has confirmed. Most libraries do not report that.

The link shows it a request before the server gets it, and a response before the member does. An event of a response has the
time at which its request was `sent`.

    connected, lookup       the member has a new connection, or has asked for its coordinator
    rejoining, request      it joins as a new member, or sends another classic request of this `api`
    response, heartbeat     the `error` and `epoch` of a classic response, or of a heartbeat that differs from the last
    fenced                  the server has answered its heartbeat, join or sync with this `error` of FENCES; it may have `waited`
    must_rejoin             the response to its classic heartbeat has announced a rebalance
    turned_away             its connection closes, and no running host has seen the first request
    granted, owning         the server has assigned it these `partitions`, or it tells the server that it has no others
    assigning               as a classic leader, it sends the group's assignment
    committing, commit      it sends `offsets`, or gets the `results`: partition, offset and error
    transactional_commit    as commit, but the offsets count only if the transaction commits
    fetched                 the server has told it the committed `offsets`
    acquired, acknowledged  the server has locked the `offsets` of `partition` for it, or has confirmed that they are done
"""

import io
import re
import struct
import time
from collections.abc import Callable
from functools import partial
from itertools import count, cycle
from typing import Any

from support.kafka_codes import FENCED_INSTANCE_ID, FENCED_MEMBER_EPOCH, REBALANCE_IN_PROGRESS, UNKNOWN_MEMBER_ID
from support.kafka_wire import Codec, Message, api_key, errors_in, skip_tags
from system.cluster.faults.history import History

FENCES = (UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, FENCED_MEMBER_EPOCH)
HEARTBEATS = ("ConsumerGroupHeartbeat", "ShareGroupHeartbeat", "StreamsGroupHeartbeat")
MEMBERSHIP = ("Heartbeat", "JoinGroup", "SyncGroup", *HEARTBEATS)
CLASSIC = ("JoinGroup", "SyncGroup", "LeaveGroup")
COMMITS = {"OffsetCommit": "commit", "TxnOffsetCommit": "transactional_commit"}
SHARE = {"ShareFetch": "AcknowledgeErrorCode", "ShareAcknowledge": "ErrorCode"}  # With an acknowledgement's result.
TAPPED = {api_key(api): api for api in (*MEMBERSHIP, *CLASSIC, *COMMITS, *SHARE, "OffsetFetch", "FindCoordinator")}
TYPES, ACCEPT, REJECT = "AcknowledgeTypes", 1, 3
WAITING = "waiting-for-upstream-"  # The start of a waiting member's id.
CONNECTIONS = count()


def client_id(request: bytes) -> bytes:
    return request[14 : 14 + max(0, int.from_bytes(request[12:14], signed=True))]


def member_of(request: bytes) -> str:
    """Returns an empty name for a client that is no member."""
    return found[0].decode() if (found := re.match(rb"s\d+g\d+-pod\d+-\d+", client_id(request))) else ""


def decode(name: str, version: int, data: bytes) -> Message:
    codec, source = Codec(name, version), io.BytesIO(data)
    if codec.flexible:
        skip_tags(source)
    return codec.decode(source)


def embedded(name: str, data: bytes, field: str) -> list[int]:
    """Returns the partitions in a classic subscription or assignment. Their later versions only append fields."""
    codec = Codec(f"ConsumerProtocol{name}", min(1, int.from_bytes(data[:2])))
    return partitions_of(codec.read(codec.schema, "", io.BytesIO(data[2:])).get(field, [])) if data else []


def partitions_of(topics: list[Message]) -> list[int]:
    """A task of a Streams application counts as 1000 times its sub-topology plus its partition."""
    return [1000 * int(one.get("SubtopologyId", 0)) + partition for one in topics for partition in one["Partitions"]]


def by_partition(message: Message, field: str) -> dict[int, Any]:
    return {one["PartitionIndex"]: one[field] for topic in message["Topics"] for one in topic["Partitions"]}


def offsets_of(spans: list[Message]) -> list[int]:
    """Of acknowledgements, it leaves out gaps, releases and renewals."""
    return [
        offset
        for span in spans
        for offset, how in zip(range(span["FirstOffset"], span["LastOffset"] + 1), cycle(span.get(TYPES, [ACCEPT])))
        if how in (ACCEPT, REJECT)
    ]


class Tap:
    """Follows one connection. It records nothing of a client that is no member."""

    def __init__(self, history: History, member: str) -> None:
        self._record = partial(history.record, member=member, connection=next(CONNECTIONS))
        self._tapped = TAPPED if member else {}
        self._awaited: dict[bytes, tuple[int, int, Message, float]] = {}
        self._last_heartbeat: Message = {}
        self._has_response = False
        if member:
            self._record("connected")

    @property
    def has_heartbeats(self) -> bool:
        return bool(self._last_heartbeat)

    def turned_away(self) -> None:
        if self._tapped and not self._has_response:
            self._record("turned_away")

    def request(self, frame: bytes) -> None:
        key, version = struct.unpack_from(">hh", frame, 4)
        api, record = self._tapped.get(key), partial(self._record, time=(sent := time.monotonic()))
        request = decode(f"{api}Request", version, frame[14 + len(client_id(frame)) :]) if api else {}
        self._awaited[frame[8:12]] = key, version, request, sent
        if api == "OffsetCommit":
            record("committing", offsets=list(by_partition(request, "CommittedOffset").items()))
        elif api in CLASSIC:
            record("request" if request.get("MemberId") or api != "JoinGroup" else "rejoining", api=api)
        elif api in HEARTBEATS and request["MemberEpoch"] == 0:
            record("rejoining")
        if request.get("Assignments"):
            record("assigning")
        elif api == "JoinGroup":
            subscription = request["Protocols"][0]["Metadata"]
            record("owning", partitions=embedded("Subscription", subscription, "OwnedPartitions"))
        elif api == "LeaveGroup" or request.get("MemberEpoch", 1) <= 0:
            record("owning", partitions=[])
        elif (topics := request.get("TopicPartitions", request.get("ActiveTasks"))) is not None:
            record("owning", partitions=partitions_of(topics))

    def response(self, frame: bytes) -> int:
        """Returns the request's API key."""
        key, version, request, sent = self._awaited.pop(frame[4:8])
        self._has_response = True
        if api := self._tapped.get(key):
            self._response(api, request, decode(f"{api}Response", version, frame[8:]), partial(self._record, sent=sent))
        return key

    def _response(self, api: str, request: Message, response: Message, record: Callable[..., None]) -> None:
        error, epoch = response.get("ErrorCode"), response.get("MemberEpoch") or response.get("GenerationId") or 0
        if api in MEMBERSHIP and error in FENCES and request.get("MemberEpoch", 0) >= 0:
            record("fenced", error=error, waited=request["MemberId"].startswith(WAITING))
        if api in HEARTBEATS:
            if response != self._last_heartbeat:
                record("heartbeat", error=error, epoch=epoch, interval_ms=response["HeartbeatIntervalMs"])
            self._last_heartbeat = response
            topics = response.get("ActiveTasks", (response.get("Assignment") or {}).get("TopicPartitions"))
            if topics is not None and not error and epoch > 0:
                record("granted", partitions=partitions_of(topics))
        elif api == "Heartbeat" and error == REBALANCE_IN_PROGRESS:
            record("must_rejoin")
        elif api in CLASSIC:
            record("response", api=api, error=max(errors_in(response), default=0), epoch=epoch)
            if api == "SyncGroup" and not error:
                record("granted", partitions=embedded("Assignment", response["Assignment"], "AssignedPartitions"))
        elif api in COMMITS:
            offsets = by_partition(request, "CommittedOffset")
            results = [(one, offsets[one], refusal) for one, refusal in by_partition(response, "ErrorCode").items()]
            record(COMMITS[api], results=results, epoch=request.get("GenerationIdOrMemberEpoch", -1))
        elif api == "OffsetFetch" and not errors_in(response):
            offsets = by_partition(response.get("Groups", [response])[0], "CommittedOffset")
            record("fetched", offsets=list(offsets.items()))
        elif api in SHARE and not error:
            batches = by_partition(request, "AcknowledgementBatches")
            for one in (partition for topic in response["Responses"] for partition in topic["Partitions"]):
                index = one["PartitionIndex"]
                if not one[SHARE[api]] and (done := offsets_of(batches.get(index, []))):
                    record("acknowledged", partition=index, offsets=done)
                if acquired := offsets_of(one.get("AcquiredRecords", [])):
                    record("acquired", partition=index, offsets=acquired)
        elif api == "FindCoordinator":
            record("lookup", errors=sorted(errors_in(response)))
