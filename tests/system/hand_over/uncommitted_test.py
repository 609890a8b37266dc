"""librdkafka groups without committed offsets, whose assignments change in quick succession."""

import tempfile
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from confluent_kafka import Consumer
from support.host import Host
from support.wait import TIMEOUT_S, wait_for
from system.admin import admin_host

MEMBERS, PARTITIONS, RECORDS = 6, 24, 5
TOKEN = "test-token-" * 3
RENAMED = {"client.software.name": "billing", "client.software.version": "1"}
KINDS = {
    "consumer": {"group.protocol": "consumer"},
    "eager": {"heartbeat.interval.ms": 250},
    "cooperative": {"heartbeat.interval.ms": 250, "partition.assignment.strategy": "cooperative-sticky"},
    "long-fetch": {"group.protocol": "consumer", "fetch.wait.max.ms": 1500},
    "renamed": {"group.protocol": "consumer", **RENAMED},
    "renamed-eager": {"heartbeat.interval.ms": 250, **RENAMED},
}


class Reader(threading.Thread):
    """Adds to `faults` each record that is not the next one of a partition that it owns."""

    def __init__(self, config, faults):
        super().__init__(daemon=True)
        self.consumer = Consumer({"auto.offset.reset": "earliest", "enable.auto.commit": False, **config})
        self.faults, self.positions, self.closing = faults, {}, threading.Event()
        self.start()

    def run(self):
        self.consumer.subscribe(
            ["t"],
            on_assign=lambda _, some: self.positions.update({at.partition: 0 for at in some}),
            on_revoke=lambda _, some: [self.positions.pop(at.partition) for at in some],
        )
        while not self.closing.is_set():
            if (record := self.consumer.poll(0.1)) is None or record.error():
                continue
            if record.offset() == self.positions.get(record.partition()):
                self.positions[record.partition()] += 1
            else:
                self.faults.append((record.partition(), record.offset()))
        self.consumer.close()


class Uncommitted(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.work / "token").touch(0o600)
        (self.work / "token").write_text(TOKEN)
        quick = {"group.consumer.heartbeat.interval.ms": 250, "offsets.topic.num.partitions": 4, "store.sync": "os"}
        self.broker = self.enterContext(admin_host.Host(quick, token=TOKEN))
        self.broker.create_topic("t", PARTITIONS)
        self.broker.produce("t", dict.fromkeys(range(PARTITIONS), RECORDS))

    def gateway(self, name, settings):
        settings = {"offsets.topic.num.partitions": 4, "admin.token_file": self.work / "token", **settings}
        host = self.enterContext(Host(self.work, settings, ["--upstream", self.broker.bootstrap], name=name).start())
        host.await_ready()
        return host

    def test_embedded(self):
        self.check(self.broker)

    def test_gateway(self):
        self.check(self.gateway("gateway", {}))

    def test_hosts(self):
        hosts = [
            self.gateway(f"host{number}", {"cluster.name": "both", "peer.bind": "127.0.0.1:0"}) for number in range(2)
        ]
        wait_for(
            "the hosts to share the shards",
            lambda: all(
                '\nmuster_shards_active{space="groups"} 2\n'
                in host.http("GET", "/metrics", {"Authorization": f"Bearer {TOKEN}"}).text
                for host in hosts
            ),
        )
        self.check(hosts[0])

    def check(self, host):
        with ThreadPoolExecutor(len(KINDS)) as pool:
            faults = dict(zip(KINDS, pool.map(lambda kind: self.churn(host, kind), KINDS)))
        self.assertEqual({kind: len(found) for kind, found in faults.items() if found}, {}, faults)

    def churn(self, host, kind):
        def steer(target):
            response = host.http("POST", f"/api/v1/groups/{kind}/{target}", {"Authorization": f"Bearer {TOKEN}"})
            self.assertEqual(response.status, 200, response.text)
            time.sleep(0.3)

        def await_reading(some, partitions):
            def positions():
                return [list(reader.positions.values()) for reader in some]

            wait_for(
                f"{len(some)} members of {kind} to read {partitions} partitions",
                lambda: all(positions()) and [at for own in positions() for at in own] == [RECORDS] * partitions,
            )

        faults = []
        readers = [
            Reader(
                {"bootstrap.servers": host.bootstrap, "group.id": kind, "client.id": f"{kind}-{number}", **KINDS[kind]},
                faults,
            )
            for number in range(MEMBERS)
        ]
        with ExitStack() as cleanup:
            for reader in readers:
                cleanup.callback(reader.join, TIMEOUT_S)
                cleanup.callback(reader.closing.set)
            await_reading(readers, PARTITIONS)
            for reader in readers[2:]:
                reader.closing.set()
                time.sleep(0.3)
            await_reading(readers[:2], PARTITIONS)
            steer("pause?topic=t:0-5")
            await_reading(readers[:2], PARTITIONS - 6)
            for partition in range(5):
                steer(f"resume?topic=t:{partition}&assume_earliest=true")
            steer("reset-offsets?topic=t:22-23&to_earliest=true&live=true")
            steer(f"drain?member={kind}-1")
            steer("resume?assume_earliest=true")
            await_reading(readers[:1], PARTITIONS)
            # The client's second reset would come after a timer of 500 ms and another Fetch.
            time.sleep(2.5)
            return list(faults)


if __name__ == "__main__":
    unittest.main()
