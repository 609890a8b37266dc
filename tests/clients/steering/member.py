"""The member program for librdkafka and kafka-python. group.py describes its arguments and output.

It runs one member, because two consumers of kafka-python 3.0.13 can corrupt the decoders that a process caches.
"""

# mypy: disable-error-code="import-not-found, import-untyped"
import logging
import sys
import time
from collections.abc import Iterator

CLIENT, PROTOCOL, BOOTSTRAP, GROUP, METADATA_MS, NAME = sys.argv[1:]


def librdkafka() -> Iterator[tuple[int, int]]:
    from confluent_kafka import Consumer, KafkaException, ShareConsumer

    settings = {"bootstrap.servers": BOOTSTRAP, "group.id": GROUP, "client.id": NAME}
    if int(METADATA_MS):
        settings["topic.metadata.refresh.interval.ms"] = METADATA_MS
    if PROTOCOL == "share":
        consumer = ShareConsumer(settings)
    else:
        consumer = Consumer({**settings, "group.protocol": PROTOCOL, "auto.offset.reset": "earliest"})
    consumer.subscribe([GROUP])
    while True:
        polled = consumer.poll(1)
        for record in polled if PROTOCOL == "share" else [] if polled is None else [polled]:
            if record.error():
                raise KafkaException(record.error())
            yield record.partition(), record.offset()


def kafka_python() -> Iterator[tuple[int, int]]:
    from kafka import KafkaConsumer

    metadata = {"metadata_max_age_ms": int(METADATA_MS)} if int(METADATA_MS) else {}
    for record in KafkaConsumer(
        GROUP, bootstrap_servers=BOOTSTRAP, group_id=GROUP, client_id=NAME, auto_offset_reset="earliest", **metadata
    ):
        yield record.partition, record.offset


logging.basicConfig(format=f"%(asctime)s {NAME} %(message)s")
for partition, offset in {"librdkafka": librdkafka, "kafka-python": kafka_python}[CLIENT]():
    print("read", NAME, partition, offset, flush=True)
    time.sleep(0.05)
