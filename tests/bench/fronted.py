"""One producer writes at a fixed rate, and a relayed and an opted-in group read it all. See fronted.sh."""

import os
import tempfile
import time
from contextlib import ExitStack, closing
from pathlib import Path

from confluent_kafka import Consumer, Producer  # type: ignore[import-not-found]

from support.cpu import cpu_s
from support.secured_deployment import SecuredDeployment
from support.wait import wait_for
from system.trial.servers import reserve_ports

SECONDS = float(os.environ.get("BENCH_SECONDS", "20"))
RATES = [float(rate) for rate in os.environ.get("BENCH_RATES", "0.1 2 20").split()]
RECORD = os.urandom(10_000)


def pass_records(producer: Producer, consumers: list[Consumer], rate: float, seconds: float) -> float:
    """Returns the megabytes that were written, once every consumer has read them."""
    start, total = time.monotonic(), int(rate * 1e6 * seconds / len(RECORD))
    written = read = 0

    def step() -> bool:
        nonlocal written, read
        while written < total * min(1.0, (time.monotonic() - start) / seconds):
            producer.produce("records", RECORD)
            written += 1
        producer.poll(0)
        for consumer in consumers:
            while (record := consumer.poll(0)) is not None:
                read += not record.error()
        return read >= total * len(consumers)

    wait_for("the records", step, seconds + 120, pause=0.01)
    return total * len(RECORD) / 1e6


def measure(cleanup: ExitStack, fronted: bool) -> None:
    work = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    deployment = SecuredDeployment(cleanup, work, reserve_ports(cleanup), fronted=fronted)
    deployment.create_topic("records", 4)
    deployment.start_hosts({"upstream.groups": "in"})
    deployment.start_balancer()
    producer = Producer(dict(deployment.librdkafka))
    consumers = [
        cleanup.enter_context(
            closing(Consumer({**deployment.librdkafka, "group.id": group, "auto.offset.reset": "earliest"}))
        )
        for group in ("in", "out")
    ]
    for consumer in consumers:
        consumer.subscribe(["records"])
    pass_records(producer, consumers, RATES[0], 10)

    def hosts_cpu_s() -> float:
        return sum(cpu_s(host.process.pid) for host in deployment.hosts)

    loads = []
    for rate in RATES:
        start, before = time.monotonic(), hosts_cpu_s()
        megabytes = pass_records(producer, consumers, rate, SECONDS)
        took = time.monotonic() - start
        loads.append(1000 * (hosts_cpu_s() - before) / took)
        print(
            f"{'coordinator only' if fronted else 'gateway':16} {megabytes / took:6.1f} MB/s written "
            f"{loads[-1]:7.1f} ms of CPU a second, {loads[-1] / loads[0]:.2f} times the first",
            flush=True,
        )


if __name__ == "__main__":
    for is_fronted in (True, False):
        with ExitStack() as stack:
            measure(stack, is_fronted)
