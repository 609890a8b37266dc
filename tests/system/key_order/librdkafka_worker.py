"""librdkafka's worker, which workers.py describes."""

import json
import os
import sys
import time
import traceback
from threading import Thread

from confluent_kafka import AcknowledgeType, KafkaException, Message, ShareConsumer  # type: ignore[import-not-found]

BOOTSTRAP, GROUP, SWITCHES, *MEMBERS = sys.argv[1:]


def say(kind: str, member: str, **fields: object) -> None:
    os.write(1, json.dumps({"type": kind, "member": member, "time": time.monotonic(), **fields}).encode() + b"\n")


def work(member: str, record: Message) -> bool:
    began, job, key = time.monotonic(), record.headers()[0][1].decode(), record.key()
    work_ms, failures = map(int, job.split())
    time.sleep(work_ms / 1000)
    while os.path.exists(f"{SWITCHES}/{member}"):
        say("holding", member)
        time.sleep(0.1)
    ok: bool = record.delivery_count() > failures and not os.path.exists(f"{SWITCHES}/outage")
    say(
        "work",
        member,
        began=began,
        ok=ok,
        count=record.delivery_count(),
        partition=record.partition(),
        offset=record.offset(),
        key=key.decode(),
        timestamp=record.timestamp()[1],
        size=len(record),
        job=job,
    )
    return ok


def consume(member: str) -> None:
    try:
        consumer = ShareConsumer(
            {
                "bootstrap.servers": BOOTSTRAP,
                "group.id": GROUP,
                "client.id": member,
                "share.acknowledgement.mode": "explicit",
                **({"max.poll.records": 1} if os.path.exists(f"{SWITCHES}/single") else {}),
            }
        )
        consumer.subscribe([GROUP])
        while True:
            try:
                for record in consumer.poll(1):
                    if record.error():
                        say("error", member, why=str(record.error()))
                    else:
                        consumer.acknowledge(
                            record, AcknowledgeType.ACCEPT if work(member, record) else AcknowledgeType.RELEASE
                        )
            except KafkaException as error:
                say("error", member, why=str(error))
    finally:
        traceback.print_exc()
        os._exit(1)


for name in MEMBERS:
    Thread(target=consume, args=[name]).start()
