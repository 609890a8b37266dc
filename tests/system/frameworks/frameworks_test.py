"""Applications of Quix Streams and Faust under Muster's assignors and steering."""

import itertools
import json
import re
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

from confluent_kafka import Producer
from support.host import Host
from support.ports import reserved_port
from support.wait import wait_for
from system.faults.reload.deployments import command

PARTITIONS = 5
QUIX = """
from quixstreams import Application
app = Application(broker_address="{server}", consumer_group="counts", auto_offset_reset="earliest", state_dir="{name}-state", commit_interval=1,
                  processing_guarantee="exactly-once", consumer_extra_config={{"client.id": "{name}"}})
def count(value, state):
    state.set("count", state.get("count", 0) + 1)
    print("READ", value["partition"], value["number"], state.get("count"), flush=True)
app.dataframe(app.topic("orders")).update(count, stateful=True)
app.run()
"""
FAUST = """
import faust, os
app = faust.App("counts", broker="kafka://{server}", store="memory://", web_enabled=False, web_host="127.0.0.1", datadir="{name}-state",
                table_standby_replicas=0, broker_max_poll_interval=10, broker_client_id="{name}")
@app.agent(app.topic("orders", key_type=bytes))
async def read(stream):
    async for value in stream:
        os.write(1, b"READ %d %d 0\\n" % (value["partition"], value["number"]))
app.main()
"""


class Application(unittest.TestCase):
    """Each partition has one key, whose records are numbered from 1."""

    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.addCleanup(self.print_logs)
        port = self.enterContext(reserved_port())
        self.host = self.enterContext(Host(self.work, {"listener.bind": f"127.0.0.1:{port}"}).start())
        self.host.await_ready()
        command(self.host, "topic", "create", "orders", "--partitions", PARTITIONS)
        self.instances, self.sent, ending = {}, 0, threading.Event()
        threading.Thread(target=self.feed, args=[ending]).start()
        self.addCleanup(ending.set)

    def print_logs(self):
        for log in sorted(self.work.glob("*.log")):
            print(f"== {self.id()}: {log.name}", re.sub(r"READ .*\n", "", log.read_text())[-6000:], sep="\n")

    def feed(self, ending):
        producer = Producer({"bootstrap.servers": self.host.bootstrap, "enable.idempotence": True, "log_level": 0})
        while not ending.wait(0.2):
            self.sent += 1
            for partition in range(PARTITIONS):
                producer.produce(
                    "orders", json.dumps({"partition": partition, "number": self.sent}), f"k{partition}", partition
                )
            producer.poll(0)

    def start(self, source, name, *words):
        (self.work / f"{name}.py").write_text(source.format(server=self.host.bootstrap, name=name))
        with (self.work / f"{name}.log").open("w") as log:
            process = subprocess.Popen([sys.executable, f"{name}.py", *words], cwd=self.work, stdout=log, stderr=log)
        self.instances[name] = self.enterContext(process)
        self.addCleanup(process.kill)

    def reads(self):
        for name, process in self.instances.items():
            log = (self.work / f"{name}.log").read_text()
            self.assertIsNone(process.poll(), log[-4000:])
            yield from ((name, *map(int, found)) for found in re.findall(r"READ (\d+) (\d+) (\d+)\n", log))

    def await_readers(self, *names):
        """Waits until these instances, and no others, have read the records of one new number."""

        def rounds():
            new = sorted((number, partition, name) for name, partition, number, _ in self.reads() if number > sent)
            return [[name for *_, name in same] for _, same in itertools.groupby(new, lambda read: read[0])]

        sent = self.sent
        wait_for(
            f"{names} to read",
            lambda: any(len(readers) == PARTITIONS and set(readers) == set(names) for readers in rounds()),
            180,
        )

    def group(self, verb, *words):
        return command(self.host, "group", verb, "counts", *words)


class Quix(Application):
    def test_counts_stay_exact_under_lag_aware(self):
        self.start(QUIX, "first")
        self.await_readers("first")
        self.assertIn("co.partitioned=true", self.group("rebalance", "--assignor", "spread", "--dry-run"))
        self.group("config", "--set", "consumer.assignor.co.partitioned=true", "--set", "lag.stuck.timeout.ms=10000")
        self.assertNotIn("warning", self.group("rebalance", "--assignor", "lag-aware"))
        for name in "second", "third":
            self.start(QUIX, name)
            self.await_readers(*self.instances)
        self.group("drain", "--member", "first", "--wait")
        self.await_readers("second", "third")
        self.host.stop()
        self.host.start().await_ready()
        self.await_readers("second", "third")
        self.group("drain", "--cancel")
        self.await_readers(*self.instances)
        self.group("pause", "--wait")
        self.assertNotIn("warning", self.group("resume", "--assume-earliest"))
        self.await_readers(*self.instances)
        for _ in range(5):
            time.sleep(3)
            self.assertEqual(self.host.metric("muster_group_stuck_partitions"), 0)
        self.assertRegex(self.group("describe"), "(?s)assignor +lag-aware.*\nchangelog__[^\n]*not watched")
        self.assertEqual(
            [(name, partition, number, count) for name, partition, number, count in self.reads() if count != number], []
        )

    def test_a_watched_swap_takes_back_an_assignor_that_crashes_it(self):
        for name in "first", "second":
            self.start(QUIX, name)
            self.await_readers(*self.instances)
        # This one separates each partition of `orders` from that of the changelog.
        swap = ["group", "rebalance", "counts", "--assignor", "spread", "--watch", "5m"]
        self.assertIn("co-partitioned pairs", command(self.host, *swap, status=1))
        self.group("config", "--set", "consumer.assignor.co.partitioned=false")
        said = command(self.host, *swap, status=1)
        self.assertRegex(said, "the swap was taken back, because .*; consumer.assignor.name is not set")
        crashed = [name for name, process in self.instances.items() if process.poll() is not None]
        self.assertTrue(crashed, said)
        for name in crashed:
            self.start(QUIX, name)
        self.await_readers(*self.instances)
        self.assertRegex(self.group("describe"), "type +classic")


class Faust(Application):
    def test_a_worker_is_shown_as_an_owner_and_named_if_a_pause_loses_it(self):
        self.start(FAUST, "only", "worker", "--without-web")
        self.await_readers("only")
        self.assertEqual(len(re.findall(r"(?m)^orders .* only-", self.group("describe"))), PARTITIONS)
        self.group("pause", "--wait")
        wait_for("the worker to leave", lambda: "members   0" in self.group("describe"), pause=1)
        self.assertRegex(
            self.group("resume", "--assume-earliest"),
            r"warning +members have left during the pause: only-\S+ \(only\); the group now has 0",
        )


if __name__ == "__main__":
    unittest.main()
