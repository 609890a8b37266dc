"""Measures ordered share groups and Parallel Consumer. See key-order.sh."""

import os
import re
import subprocess
import sys
import tempfile
from itertools import product
from pathlib import Path
from random import Random

from support.cpu import cpu_s
from support.host import CHECKOUT, Host
from system.key_order.topic import Job, Record, Topic
from system.key_order.workers import CLIENTS, Workers, java, program

SERVERS = ("gateway", "embedded")
WORKLOADS = {"1000-keys": (1000, 0.0), "100-keys": (100, 0.0), "releases": (1000, 0.05)}
RECORDS = int(os.environ.get("BENCH_RECORDS", "15000"))
KAFKA = os.environ["KAFKA_UPSTREAM"]


def chosen(*names: str) -> list[str]:
    return [name for name in names if name in sys.argv] or list(names)


def kafka_output_bytes() -> int:
    """All that the broker has written to sockets and files, which bounds what the gateway has read."""
    pid = int(
        subprocess.check_output([CHECKOUT / "tests/peers/kafka/cluster.sh", "pid", os.environ["KAFKA_BASE"], "1"])
    )
    return int(re.findall(r"wchar: (\d+)", Path(f"/proc/{pid}/io").read_text())[0])


def filled(broker: str, workload: str) -> Topic:
    topic, random, (keys, failing) = Topic(broker), Random(1), WORKLOADS[workload]
    topic.write(Job(random.randrange(keys), 10, int(random.random() < failing), b"." * 1000) for _ in range(RECORDS))
    return topic


def rate(workers: Workers, command: list[str], records: set[Record]) -> tuple[float, str]:
    """Returns the records per second without the joins at the start and the last keys at the end, and a text that has both rates."""
    with workers:
        workers.start(command, [f"member-{n}" for n in range(16)])
        workers.finish(records)
    ends = sorted(event["time"] for event in workers.events["work"] if event["ok"])
    steady, whole = (len(part) / (part[-1] - part[0]) for part in (ends[RECORDS // 4 : RECORDS * 17 // 20], ends))
    return steady, f"{steady:5.0f}/s ({whole:4.0f}/s from first to last)"


def measure(work: Path, server: str, workload: str, client: str, peer: float | None) -> str:
    is_gateway = server == "gateway"
    with Host(work, {}, ["--upstream", KAFKA] * is_gateway, name=f"{server}-{workload}-{client}").start() as host:
        host.await_ready()
        topic = filled(KAFKA if is_gateway else host.bootstrap, workload)
        topic.configure_group(host, {"share.release.backoff.mode": "fixed", "share.release.backoff.ms": 1000})
        records, command = topic.read(), program(client, work)
        output, cpu = kafka_output_bytes(), cpu_s(host.process.pid)
        steady, text = rate(Workers(work, host.bootstrap, topic.name), command, records)
        text += f", {steady / peer:.0%} of the peer" if peer else ""
        text += f", host CPU {(cpu_s(host.process.pid) - cpu) / RECORDS * 1e6:.0f} us/record"
        return text + (
            f", read {(kafka_output_bytes() - output) / topic.on_kafka()[1]:.2f} times the log" if is_gateway else ""
        )


def main(work: Path) -> None:
    if unknown := set(sys.argv[1:]) - {*SERVERS, *WORKLOADS, *CLIENTS, "peer"}:
        sys.exit(f"unknown words {sorted(unknown)}; see the header of tests/bench/key-order.sh")
    servers, clients = chosen(*SERVERS) if "embedded" in sys.argv else ["gateway"], chosen("peer", *CLIENTS)
    for workload in chosen(*WORKLOADS):
        peer = None
        if "peer" in clients and workload != "releases":
            topic = filled(KAFKA, workload)
            command = java(
                os.environ["PEER_LIBS"] + "/*", CHECKOUT / "tests/peers/parallel-consumer/ParallelWorker.java"
            )
            peer, text = rate(Workers(work, KAFKA, topic.name), command, topic.read())
            print(f"{workload:10} {'Parallel Consumer':20}", text, flush=True)
        for server, client in product(servers, clients):
            if client != "peer":
                print(f"{workload:10} {server:9}{client:11}", measure(work, server, workload, client, peer), flush=True)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        main(Path(folder))
