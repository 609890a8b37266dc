"""Measures the embedded broker with its default syncs beside one without. See syncs.sh."""

import os
import selectors
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

from support.host import Host, Settings
from support.kafka_wire import Codec, api_key, frame, open_socket, read_frame
from support.record_batch import BATCH
from system.faults.power import records
from system.faults.power.clients import call
from system.faults.power.machine import SYNCING_OFF, Machine

ROUNDS = int(os.environ.get("BENCH_ROUNDS", "5"))
SECONDS = float(os.environ.get("BENCH_SECONDS", "5"))
MODES: dict[str, Settings] = {"on": {}, "off": SYNCING_OFF}
CLIENTS = 8
SLOW_SYNC_MS = 100


@contextmanager
def serving(kind: type[Host], settings: Settings) -> Iterator[Host]:
    with tempfile.TemporaryDirectory() as work, kind(Path(work), settings).start() as host:
        host.await_ready()
        records.create(host.connect(), "t")
        yield host


def kcat_rate(settings: Settings, lines: Path, count: int) -> float:
    with serving(Host, settings) as host:
        began = time.monotonic()
        subprocess.run(["kcat", "-P", "-b", host.bootstrap, "-t", "t", "-l", lines], check=True)
        seconds = time.monotonic() - began
        assert records.fetch(host.connect(), "t", count)["HighWatermark"] == count
        # A clean stop would only write what nobody reads.
        host.kill()
        return count / seconds


def kcat() -> bool:
    ratios: list[float] = []
    for size, count in (100, 1_000_000), (1000, 200_000):
        with tempfile.NamedTemporaryFile() as lines:
            lines.write((b"v" * size + b"\n") * count)
            lines.flush()
            os.fsync(lines.fileno())
            rounds = [[kcat_rate(mode, Path(lines.name), count) for mode in MODES.values()] for _ in range(ROUNDS)]
        on, off = map(statistics.median, zip(*rounds, strict=True))
        print(f"kcat, {size} bytes: {on / off:.2f} of the rate without syncs ({on:.0f} against {off:.0f} records/s)")
        ratios.append(on / off)
    return min(ratios) >= 0.7


def produce(address: str) -> int:
    """Each client keeps one request in flight. Returns the number of responses."""
    data = [{"Name": "t", "PartitionData": [{"Records": BATCH}]}]
    request = frame(api_key("Produce"), 8, Codec("ProduceRequest", 8).encode({"Acks": -1, "TopicData": data}))
    count, end = 0, time.monotonic() + SECONDS
    with ExitStack() as stack, selectors.DefaultSelector() as selector:
        for _ in range(CLIENTS):
            client = stack.enter_context(closing(open_socket(address)))
            selector.register(client, selectors.EVENT_READ, client)
            client.sendall(request)
        while time.monotonic() < end:
            for key, _ in selector.select():
                read_frame(key.data)
                key.data.sendall(request)
                count += 1
    return count


def sharing() -> bool:
    results = []
    for settings in MODES.values():
        with serving(Machine, settings) as machine:
            assert isinstance(machine, Machine)
            count = produce(machine.bootstrap)
            assert records.fetch(machine.connect(), "t", 0)["HighWatermark"] >= count
            results.append((count / SECONDS, machine.segment_sync_count() / count))
            machine.kill()
    (on, syncs), (off, _) = results
    print(f"{CLIENTS} clients on one partition: {syncs:.2f} syncs a request", end=", ")
    print(f"{on / off:.2f} of the rate without syncs ({on:.0f} against {off:.0f} requests/s)")
    return syncs < 0.5


def heartbeat_ms(settings: Settings) -> float:
    """Returns the 99th percentile. The host has one I/O thread, which the producers share."""
    with serving(Machine, {"host.threads": 1, **settings}) as machine, ProcessPoolExecutor(1) as pool:
        assert isinstance(machine, Machine)
        connection = machine.connect()
        call(connection, "FindCoordinator", {"Key": "bystander"}, 3)
        member = {"GroupId": "bystander", "MemberId": "member"}
        join = {"RebalanceTimeoutMs": 60_000, "SubscribedTopicNames": ["other"], "TopicPartitions": []}
        epoch = call(connection, "ConsumerGroupHeartbeat", member | join, 1)["MemberEpoch"]
        for _ in range(10):
            time.sleep(0.1)
            epoch = call(connection, "ConsumerGroupHeartbeat", member | {"MemberEpoch": epoch}, 1)["MemberEpoch"]
        machine.simulate_syncs(SLOW_SYNC_MS / 1000)
        load = pool.submit(produce, machine.bootstrap)
        times = []
        while not load.done():
            began = time.monotonic()
            call(connection, "ConsumerGroupHeartbeat", member | {"MemberEpoch": epoch}, 1)
            times.append((time.monotonic() - began) * 1000)
            time.sleep(0.01)
        assert load.result() > 0
        machine.kill()
        return statistics.quantiles(times, n=100)[-1]


def bystander() -> bool:
    on, off = map(heartbeat_ms, MODES.values())
    print(f"a bystander's heartbeat, if a sync takes {SLOW_SYNC_MS} ms: p99 {on:.1f} ms, without syncs {off:.1f} ms")
    return on < SLOW_SYNC_MS / 2


if __name__ == "__main__":
    parts = [part for part in (kcat, sharing, bystander) if part.__name__ in sys.argv or len(sys.argv) == 1]
    missed = [part.__name__ for part in parts if not part()]
    sys.exit(f"targets missed: {', '.join(missed)}" if missed else 0)
