"""Steers Java, librdkafka and franz-go members with default settings under traffic, on Muster's default timing.

It prints how long each command took to have its effect.
"""
import json
import subprocess
import tempfile
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bench.handover.members import CLIENTS, Group, MemberProcess, program
from confluent_kafka import Producer
from support.host import MUSTER, Host
from support.wait import TIMEOUT_S, wait_for

PARTITIONS, REWOUND = 4, 3
KINDS = [(client, protocol) for client in CLIENTS for protocol in ("consumer", "classic")] + [("java", "share"), ("java", "streams")]


class Clients(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def start(self, name, settings=None, arguments=()):
        host = self.enterContext(Host(self.work, {"offsets.topic.num.partitions": 4, **(settings or {})}, arguments, name=name).start())
        host.await_ready()
        return host

    def test_embedded(self):
        self.check(self.start("host"))

    def test_gateway(self):
        self.check(self.start("gateway", arguments=["--upstream", self.start("upstream").bootstrap]))

    def test_hosts(self):
        arguments = ["--upstream", self.start("upstream").bootstrap]
        hosts = [self.start(f"host{number}", {"cluster.name": "steered", "peer.bind": "127.0.0.1:0"}, arguments) for number in range(2)]
        wait_for("the hosts to share the shards", lambda: all(
            '\nmuster_shards_active{space="groups"} 2\n' in host.http("GET", "/metrics").text for host in hosts))
        self.check(hosts[0])

    def muster(self, *words):
        result = subprocess.run([MUSTER, *words, "--json", "--server", self.host.bootstrap], capture_output=True, text=True,
                                timeout=TIMEOUT_S, check=False)
        self.assertEqual(result.returncode, 0, result.stderr)
        return json.loads(result.stdout)

    def produce(self, stopping):
        producer = Producer({"bootstrap.servers": self.host.bootstrap})
        while not stopping.wait(0.1):
            for partition in range(PARTITIONS):
                producer.produce("t", b"x", partition=partition)
            producer.flush()

    def check(self, host):
        self.host = host
        self.muster("topic", "create", "t", "--partitions", str(PARTITIONS))
        stopping = threading.Event()
        producing = threading.Thread(target=self.produce, args=[stopping])
        producing.start()
        self.addCleanup(producing.join)
        self.addCleanup(stopping.set)
        processes = {client: self.enterContext(MemberProcess(program(client, self.work), host.bootstrap, self.work / f"{client}.txt"))
                     for client in CLIENTS}
        with ThreadPoolExecutor(len(KINDS)) as pool:
            runs = [pool.submit(self.steer, Group(f"{client}-{protocol}", protocol, "t", PARTITIONS), processes[client])
                    for client, protocol in KINDS]
        for kind, run in zip(KINDS, runs):
            with self.subTest(kind):
                print(*kind, run.result())
        for client, process in processes.items():
            print(client, "warnings:", dict(process.warnings()))

    def steer(self, group, process):
        for _ in range(2):
            group.start(process)
        group.settle(quiet_s=4)
        took = {}

        def timed(name, *words, effect=None):
            began = time.time()
            self.muster("group", *words)
            ended = wait_for(f"{name} of {group.name}", lambda: effect(began), pause=0.05) if effect else time.time()
            took[name] = round(ended - began, 2)
            return began

        def first_read(since):
            return next((report for report in list(group.offsets) if report.when > since and report.partitions[0] == 0), None)

        def rewound(since):
            reads = [report for report in list(group.offsets) if report.when > since and report.partitions[0] == 0]
            # A share consumer reports every poll, also those before the reset has taken the partition.
            reads = [report for report in reads if group.protocol != "share" or report.partitions[1] < 20]
            return reads and (self.assertEqual(reads[0].partitions[1], REWOUND, group.name) or reads[0].when)

        began = timed("pause", "pause", group.name, "--topic", "t:0", "--wait")
        paused = time.time()
        time.sleep(3.5)  # A classic member's first heartbeat after a rebalance is due only then.
        self.assertIsNone(first_read(paused + 0.5), group.name)
        timed("resume", "resume", group.name, effect=lambda since: (report := first_read(since)) and report.when)
        time.sleep(8 if group.protocol == "classic" else 1)
        timed("rewind", "reset-offsets", group.name, "--topic", "t:0", "--to-offset", str(REWOUND), "--live", "--execute", effect=rewound)
        time.sleep(8 if group.protocol == "classic" else 1)
        state = group.settle()
        # Of these clients, only franz-go's classic members are cooperative by default.
        if group.protocol in ("consumer", "streams") or group.name == "franz-go-classic":
            stopped = {partition for report in group.history if report.when > began and report.word in ("revoke", "lost")
                       for partition in report.partitions}
            self.assertEqual(stopped, {0}, group.name)
        timed("drain", "drain", group.name, "--member", self.muster("group", "describe", group.name)["members"][0]["id"], "--wait")
        if group.protocol != "share":
            self.assertEqual(group.ownership().overlaps, [], f"{group.name}: {state}")
        return took


if __name__ == "__main__":
    unittest.main()
