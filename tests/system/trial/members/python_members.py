"""The member program for librdkafka and kafka-python. ../programs.py describes its input and output."""

import json
import logging
import os
import sys
import threading
import time
from collections.abc import Callable, Iterable
from contextlib import closing, suppress
from typing import Any

import confluent_kafka  # type: ignore[import-not-found]
import kafka  # type: ignore[import-untyped]
from kafka.coordinator.assignors import cooperative_sticky  # type: ignore[import-untyped]
from kafka.protocol.api_message import VersionSubscriptable  # type: ignore[import-untyped]
from kafka.protocol.schemas.fields.struct import StructField  # type: ignore[import-untyped]

POLL_S, WORK_S = 0.3, 0.05


class Member:
    def __init__(self, spec: dict[str, Any]) -> None:
        self.spec = spec
        self.command = "start"

    def say(self, kind: str, **fields: object) -> None:
        event = {"type": kind, "time": time.monotonic(), "member": self.spec["member"], **fields}
        os.write(1, f"{json.dumps(event)}\n".encode())

    def callback(self, kind: str) -> Callable[[object, Iterable[Any]], None]:
        return lambda _, changed: self.say(kind, partitions=[each.partition for each in changed])

    def may_poll(self) -> bool:
        if self.command == "hang":
            self.say("hanging")
        while self.command == "hang":
            time.sleep(POLL_S)
        return self.command != "close"

    def run(self) -> None:
        try:
            (librdkafka if self.spec["client"] == "librdkafka" else kafka_python)(self)
            self.say("closed")
        except Exception as failure:
            logging.exception(self.spec["member"])
            self.say("failed", why=repr(failure))


def read_fields(record: Any, ordered: bool) -> dict[str, object]:
    fields = {"partition": record.partition(), "offset": record.offset(), "sent": float(record.value())}
    if ordered:
        count = record.delivery_count()
        fields |= {"key": record.key().decode(), "count": count, "releases": record.offset() % 13 == 3 and count == 1}
    return fields


def work_and_acknowledge(member: Member, consumer: Any, records: list[Any]) -> None:
    time.sleep(WORK_S)
    for record in records:
        fields, types = read_fields(record, ordered=True), confluent_kafka.AcknowledgeType
        member.say("worked", **fields)
        consumer.acknowledge(record, types.RELEASE if fields["releases"] else types.ACCEPT)
    consumer.commit_sync()


def librdkafka(member: Member) -> None:
    spec = member.spec
    settings = {
        "bootstrap.servers": spec["bootstrap"],
        "group.id": spec["group"],
        "client.id": spec["member"],
        "topic.metadata.refresh.interval.ms": spec["metadata_ms"],
        "metadata.max.age.ms": 900000,
        "max.poll.interval.ms": spec["poll_ms"],
        "reconnect.backoff.max.ms": 1000,
    }
    if "ca" in spec:
        settings |= {
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": spec["ca"],
            "sasl.mechanism": "SCRAM-SHA-256",
            "sasl.username": spec["user"],
            "sasl.password": spec["password"],
            "broker.address.family": "v4",
        }

    def report(record: Any) -> bool:
        if error := record.error():
            if error.fatal() or error.code() == confluent_kafka.KafkaError._FATAL:
                raise confluent_kafka.KafkaException(error)
            logging.warning("%s: %s", spec["member"], error)
            return False
        member.say("read", **read_fields(record, spec["ordered"]))
        return True

    if spec["protocol"] == "share":
        settings["share.acknowledgement.mode"] = "explicit" if spec["ordered"] else "implicit"
        with confluent_kafka.ShareConsumer(settings) as consumer:
            consumer.subscribe([spec["group"]])
            while member.may_poll():
                try:
                    records = [record for record in consumer.poll(POLL_S) if report(record)]
                    if records and spec["ordered"]:
                        work_and_acknowledge(member, consumer, records)
                except confluent_kafka.KafkaException as failure:
                    if failure.args[0].fatal():
                        raise
                    logging.warning("%s: %s", spec["member"], failure)
            with suppress(confluent_kafka.KafkaException):
                consumer.commit_sync()  # Closing releases the records of the last poll.
        return

    settings |= {"auto.offset.reset": spec["reset"], "enable.auto.commit": spec["commits_automatically"]}
    if spec["instance"]:
        settings["group.instance.id"] = spec["instance"]
    if spec["protocol"] == "consumer":
        settings["group.protocol"] = "consumer"
    else:
        settings |= {
            "session.timeout.ms": spec["session_ms"],
            "heartbeat.interval.ms": spec["heartbeat_ms"],
            "partition.assignment.strategy": "range" if spec["protocol"] == "eager" else "cooperative-sticky",
        }

    def revoke(consumer: Any, partitions: list[Any]) -> None:
        if spec["commits"] == "revocation":
            with suppress(confluent_kafka.KafkaException):
                consumer.commit(asynchronous=False)
        member.callback("revoke")(consumer, partitions)

    with closing(confluent_kafka.Consumer(settings)) as consumer:
        consumer.subscribe(
            [spec["group"]], on_assign=member.callback("assign"), on_revoke=revoke, on_lost=member.callback("lost")
        )
        has_read = False
        while member.may_poll():
            if (record := consumer.poll(0 if has_read else POLL_S)) is not None:
                has_read |= report(record)
            elif has_read:
                has_read = False
                if spec["commits"] == "each-poll":
                    with suppress(confluent_kafka.KafkaException):
                        consumer.commit(asynchronous=False)


def kafka_python(member: Member) -> None:
    class Listener(kafka.ConsumerRebalanceListener):  # type: ignore[misc]
        on_partitions_assigned = member.callback("assign")
        on_partitions_revoked = member.callback("revoke")
        on_partitions_lost = member.callback("lost")

    spec = member.spec
    settings = {
        "bootstrap_servers": spec["bootstrap"],
        "group_id": spec["group"],
        "client_id": spec["member"],
        "group_instance_id": spec["instance"] or None,
        "auto_offset_reset": "earliest",
        "metrics_enabled": False,
        "enable_auto_commit": spec["commits"] != "never",
        "metadata_max_age_ms": spec["metadata_ms"],
        "session_timeout_ms": spec["session_ms"],
        "heartbeat_interval_ms": spec["heartbeat_ms"],
        "max_poll_interval_ms": spec["poll_ms"],
        "reconnect_backoff_max_ms": 1000,
    }
    if "ca" in spec:
        settings |= {
            "security_protocol": "SASL_SSL",
            "ssl_cafile": spec["ca"],
            "sasl_mechanism": "SCRAM-SHA-256",
            "sasl_plain_username": spec["user"],
            "sasl_plain_password": spec["password"],
        }
    if spec["commits"] == "revocation":  # Its listener may not block, but it commits by itself before each join.
        settings["auto_commit_interval_ms"] = 3600000
    if spec["protocol"] == "cooperative":
        settings["partition_assignment_strategy"] = [cooperative_sticky.CooperativeStickyAssignor]
    with closing(kafka.KafkaConsumer(**settings)) as consumer:
        consumer.subscribe([spec["group"]], listener=Listener())
        while member.may_poll():
            records = [record for some in consumer.poll(1000 * POLL_S).values() for record in some]
            if (
                consumer._coordinator.rejoining and not consumer._coordinator.need_rejoin()
            ):  # As a liveness probe would find.
                raise RuntimeError("the client has abandoned its join")
            for record in records:
                member.say("read", partition=record.partition, offset=record.offset, sent=float(record.value))
            if records and spec["commits"] == "each-poll":
                with suppress(kafka.errors.KafkaError):
                    consumer.commit()


def serialize(owner: type, method: str) -> None:
    lock, unlocked = threading.RLock(), getattr(owner, method)

    def locked(*arguments: object, **named: object) -> object:
        with lock:
            return unlocked(*arguments, **named)

    setattr(owner, method, locked)


def main() -> None:
    # kafka-python 3.0.13 caches a broken decoder or a dead message class if two consumers of a process first need it at once.
    serialize(StructField, "compiled_decode_from")
    serialize(VersionSubscriptable, "__getitem__")
    logging.basicConfig(format="%(asctime)s %(threadName)s %(message)s")
    members = {}
    for request in map(json.loads, sys.stdin):
        name = request["member"]
        if request["command"] == "start":
            members[name] = Member(request)
            threading.Thread(target=members[name].run, name=name).start()
        members[name].command = request["command"]
    os._exit(0)


if __name__ == "__main__":
    main()
