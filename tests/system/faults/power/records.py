"""Writes and reads the partition 0 of a topic with kafka_wire. A batch has one record, whose key and value are a short text."""

import struct
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from support.kafka_wire import Connection, Message, errors_in
from support.record_batch import crc32c

HEADER = struct.Struct(">qiibIhiqqqhii")
TRANSACTIONAL, CONTROL = 0x10, 0x20


@dataclass(frozen=True)
class Producer:
    id: int = -1
    epoch: int = -1
    transactional_id: str | None = None


@dataclass(frozen=True)
class Batch:
    offset: int
    leader_epoch: int
    producer_id: int
    attributes: int
    text: str  # empty for a marker


def create(connection: Connection, topic: str, configs: Mapping[str, object] | None = None) -> bytes:
    """Returns the topic's id. Its records never expire."""
    given = [{"Name": name, "Value": str(value)} for name, value in {"retention.ms": -1, **(configs or {})}.items()]
    wanted = {"Name": topic, "NumPartitions": 1, "ReplicationFactor": 1, "Configs": given}
    (created,) = connection.call("CreateTopics", {"Topics": [wanted]}, 7)["Topics"]
    assert created["ErrorCode"] == 0, created
    return bytes(created["TopicId"])


def send(connection: Connection, topic: str, text: str, producer: Producer | None = None, sequence: int = -1) -> None:
    producer = producer or Producer()
    field = bytes([2 * len(text)]) + text.encode()
    record = b"\0\0\0" + field + field + b"\0"
    attributes = TRANSACTIONAL if producer.transactional_id else 0
    signed = struct.pack(">hiqqqhii", attributes, 0, 0, 0, producer.id, producer.epoch, sequence, 1)
    signed += bytes([2 * len(record)]) + record
    batch = struct.pack(">qiibI", 0, 9 + len(signed), -1, 2, crc32c(signed)) + signed
    data = [{"Name": topic, "PartitionData": [{"Records": batch}]}]
    request = {"TransactionalId": producer.transactional_id, "Acks": -1, "TimeoutMs": 30000, "TopicData": data}
    connection.send("Produce", request, 12)


def receive(connection: Connection) -> Message:
    """Returns the partition's result of the oldest `send`."""
    result: Message = connection.receive()["Responses"][0]["PartitionResponses"][0]
    return result


def batches_in(records: bytes | None) -> Iterator[Batch]:
    """Leaves out batches without records, and a last one that is cut off."""
    at = 0
    while records and at + HEADER.size <= len(records):
        offset, size, epoch, _, _, attributes, _, _, _, producer_id, _, _, count = HEADER.unpack_from(records, at)
        body = records[at + HEADER.size : at + 12 + size]
        at += 12 + size
        if count > 0 and at <= len(records):
            text = "" if attributes & CONTROL else body[5 : 5 + body[4] // 2].decode()
            yield Batch(offset, epoch, producer_id, attributes, text)


def fetch(connection: Connection, topic: str, offset: int, *, committed: bool = False, wait_ms: int = 0) -> Message:
    topics = [{"Topic": topic, "Partitions": [{"FetchOffset": offset, "PartitionMaxBytes": 1 << 20}]}]
    request = {"MaxWaitMs": wait_ms, "MinBytes": 1, "IsolationLevel": int(committed), "Topics": topics}
    response = connection.call("Fetch", request, 12)
    assert not errors_in(response), (topic, offset, response)
    partition: Message = response["Responses"][0]["Partitions"][0]
    return partition


def visible_in(partition: Message) -> dict[int, str]:
    """The texts that an application gets of a `fetch`, by offset."""
    starts = {(one["ProducerId"], one["FirstOffset"]) for one in partition["AbortedTransactions"] or []}
    texts = {}
    for batch in batches_in(partition["Records"]):
        begun = {start for start in starts if start[0] == batch.producer_id and start[1] <= batch.offset}
        if batch.attributes & CONTROL:
            starts -= begun
        elif not begun:
            texts[batch.offset] = batch.text
    return texts


def read_all(connection: Connection, topic: str, *, committed: bool = False) -> dict[int, str]:
    texts: dict[int, str] = {}
    offset = 0
    while True:
        partition = fetch(connection, topic, offset, committed=committed)
        if not (batches := list(batches_in(partition["Records"]))):
            return texts
        texts |= visible_in(partition)
        offset = batches[-1].offset + 1
