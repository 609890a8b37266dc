"""The parts of regress.sh. Each runs hosts of its own, so its figures do not depend on which others run."""

import itertools
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from bench.regress.callgrind import Callgrind
from bench.regress.client import GROUP_SIZE, Client, ShareConsumer
from support.host import Host, Settings
from support.kafka_wire import Message
from support.wait import wait_for
from system.faults.reload.deployments import LONG_SESSIONS

Figures = dict[str, float]

# No timeout expires, and each join is a rebalance however long the one before took.
SETTINGS = {
    **LONG_SESSIONS,
    "group.share.record.lock.duration.ms": 3_600_000,
    "group.share.max.record.lock.duration.ms": 3_600_000,
    "group.consumer.assignment.interval.ms": 0,
    "host.threads": 1,
    "host.callback_deadline_ms": 600_000,
}
CLUSTER = {"cluster.name": "regress", "peer.bind": "127.0.0.1:0", "offsets.topic.num.partitions": 4}
LOADED_GROUPS = 30


@dataclass
class Run:
    """One part with one build."""

    muster: Path
    work: Path
    profile: Path

    def host(self, upstream: Host | None = None, settings: Settings | None = None) -> Host:
        arguments = (
            ["--upstream", upstream.bootstrap, "--set", "upstream.metadata.interval.ms=60000"] if upstream else []
        )
        host = Host(self.work, {**SETTINGS, **(settings or {})}, arguments)
        host.words[0] = str(self.muster)
        return host

    @contextmanager
    def broker(self) -> Iterator[Host]:
        """The upstream of a gateway, which is not measured."""
        with Host(
            self.work, {"group.initial.rebalance.delay.ms": 0, "store.sync": "os"}, name="broker"
        ).start() as broker:
            Client(broker).create_topic()
            yield broker

    @contextmanager
    def counted(self, upstream: Host | None = None) -> Iterator[tuple[Client, Callgrind]]:
        host = self.host(upstream)
        callgrind = Callgrind(host, self.profile)
        with host.start():
            client = Client(host)
            if not upstream:
                client.create_topic()
            yield client, callgrind


def heartbeat(run: Run) -> Figures:
    with run.counted() as (client, callgrind):
        member = client.add_group()[0]
        return {"instructions per heartbeat": callgrind.count_warm(lambda: client.heartbeat(member), 2000)}


def multiplexed(run: Run) -> Figures:
    """The connection has more members than it keeps responses for, so the shard decides most heartbeats."""
    with run.counted() as (client, callgrind):
        members = itertools.cycle(client.add_group())
        return {
            "instructions per multiplexed heartbeat": callgrind.count_warm(
                lambda: client.heartbeat(next(members)), 2000
            )
        }


def join(run: Run) -> Figures:
    with run.counted() as (client, callgrind):
        return {"instructions per join": callgrind.count_warm(client.add_group, 2) / GROUP_SIZE}


def commit(run: Run) -> Figures:
    with run.counted() as (client, callgrind):
        member, offsets = client.add_group()[0], itertools.count()
        return {"instructions per commit": callgrind.count_warm(lambda: client.commit(member, next(offsets)), 300)}


def acknowledgement(run: Run) -> Figures:
    calls = 500  # One of them writes a snapshot of the partition's state.
    with run.counted() as (client, callgrind):
        consumer = ShareConsumer(client, 2 * calls)
        return {"instructions per share acknowledgement": callgrind.count_warm(consumer.acknowledge, calls)}


def fetch(run: Run) -> Figures:
    with run.broker() as broker, run.counted(broker) as (client, callgrind):
        client.produce()
        return {"instructions per relayed fetch": callgrind.count_warm(client.fetch, 2000)}


def await_load(host: Host, members: list[Message]) -> Client:
    """A load goes on after the host is ready, until each group's placeholder has joined. A commit waits for that."""
    client = Client(host)
    for member in members[::GROUP_SIZE]:
        wait_for("the first commit", partial(client.commit, member, 0), pause=1)
    return client


def restart(run: Run, broker: Host, members: list[Message]) -> Figures:
    """Returns the totals for a host that loads the state topic."""
    stored = Client(broker).stored_bytes()
    host = run.host(broker, CLUSTER)
    callgrind = Callgrind(host, run.profile, counts_start=True)
    with host.start():
        instructions = callgrind.count(lambda: await_load(host, members))
        assert host.metric("muster_kafka_store_shards_lost_total") == 0, (
            "a shard was loaded twice; is the machine overloaded?"
        )
    host = run.host(broker, CLUSTER)
    # How much freed memory jemalloc keeps otherwise depends on timing.
    host.words[:0] = ["env", "MALLOC_CONF=narenas:1,tcache:false,dirty_decay_ms:0"]
    with host.start():
        client = await_load(host, members)
        for member in members:
            client.heartbeat(member)
        resident_kib = re.findall(r"RssAnon:\s+(\d+)", Path(f"/proc/{host.process.pid}/status").read_text())[0]
    return {
        "instructions per loaded member": instructions,
        "resident bytes per member": int(resident_kib) * 1024,
        "stored bytes per member": stored,
    }


def load(run: Run) -> Figures:
    with run.broker() as broker:
        with run.host(broker, CLUSTER).start() as host:
            host.await_ready()
        empty = restart(run, broker, [])
        with run.host(broker, CLUSTER).start() as host:
            client = Client(host)
            for _ in range(LOADED_GROUPS):
                wait_for("the upstream to admit a new group", client.add_group)
        full = restart(run, broker, client.members)
    return {name: (full[name] - empty[name]) / len(client.members) for name in full}


PARTS = {part.__name__: part for part in (heartbeat, multiplexed, join, commit, acknowledgement, fetch, load)}
