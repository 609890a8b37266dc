"""workloads_test.py RUNS: watched swaps of librdkafka groups under load, with the default settings of host and command.

A member works off 5 records a second. All scenarios run at once, and each good one RUNS times.
"""

import itertools
import sys
import tempfile
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from random import Random

from confluent_kafka import Consumer, Producer
from support.host import Host
from support.wait import wait_for
from swapped_groups import Watch, load_policies

RUNS = int(sys.argv.pop(1))
PARTITIONS = 9
SPEED = 5


class Background:
    """Runs `job(ending)` in a thread. `close` sets that event, and raises what the job has raised."""

    def __init__(self, job):
        self._ending = threading.Event()
        pool = ThreadPoolExecutor(1)
        self._done = pool.submit(job, self._ending)
        pool.shutdown(wait=False)

    def close(self):
        self._ending.set()
        self._done.result()


class Worker(Background):
    def __init__(self, config, topic):
        self.waited_s = 0.0  # by the last record
        self.owned = []
        super().__init__(lambda ending: self._work(config, topic, ending))

    def _assigned(self, _, partitions):
        self.owned = sorted({*self.owned, *(one.partition for one in partitions)})

    def _revoked(self, _, partitions):
        self.owned = sorted(set(self.owned) - {one.partition for one in partitions})

    def _work(self, config, topic, ending):
        with closing(Consumer(config)) as consumer:
            consumer.subscribe([topic], on_assign=self._assigned, on_revoke=self._revoked)
            while not ending.is_set():
                record = consumer.poll(1)
                if record is not None and record.error() is None:
                    self.waited_s = time.time() - record.timestamp()[1] / 1000
                    time.sleep(1 / SPEED)


class Application(ExitStack):
    """Three workers and their topic. `rate` gives the records a second of a partition at a time."""

    def __init__(self, host, producer, name, protocol, **config):
        super().__init__()
        self.host, self.producer, self.name = host, producer, name
        host.succeed("topic", "create", name, "--partitions", str(PARTITIONS))
        self.config = {"bootstrap.servers": host.bootstrap, "group.id": name, "group.protocol": protocol, **config}
        self.config |= {"auto.offset.reset": "earliest", "log_level": 0}
        self.workers = [self.start_worker() for _ in range(3)]

    def start_worker(self):
        return self.enter_context(closing(Worker(self.config, self.name)))

    def await_balance(self):
        wait_for("a balance", lambda: [len(worker.owned) for worker in self.workers] == [3, 3, 3], 120)

    def feed(self, rate):
        def run(ending):
            start, owed = time.monotonic(), [0.0] * PARTITIONS
            for tick in itertools.count():
                if ending.wait(max(start + tick / 2 - time.monotonic(), 0)):
                    return
                for partition in range(PARTITIONS):
                    count, owed[partition] = divmod(owed[partition] + rate(partition, tick / 2) / 2, 1)
                    for _ in range(int(count)):
                        self.producer.produce(self.name, b"x", partition=partition)
                self.producer.poll(0)

        self.enter_context(closing(Background(run)))

    def watch(self, assignor, duration="90s"):
        return self.enter_context(closing(Watch(self.host.bootstrap, self.name, assignor, "--watch", duration)))

    def expect_kept(self, watch):
        result = watch.expect("kept")
        assert result["swap"]["move_count"] == PARTITIONS, watch.log()


def share_of_capacity(share):
    return share * SPEED * 3 / PARTITIONS


def steady(app, _):
    app.feed(lambda *_: share_of_capacity(0.6))
    app.expect_kept(app.watch("rotate"))


def bursts(app, random):
    """Each minute, 5 s of traffic take the group about 25 s."""
    phase = random.uniform(0, 60)
    app.feed(lambda _, at: share_of_capacity(4 if (at + phase) % 60 < 5 else 0.2))
    app.expect_kept(app.watch("rotate"))


def rare_commits(app, random):
    steady(app, random)


def rolling_restart(app, random):
    app.feed(lambda *_: share_of_capacity(0.6))
    watch = app.watch("rotate")
    watch.await_swap()
    time.sleep(random.uniform(0, 30))
    for index in range(3):
        app.workers[index].close()
        time.sleep(random.uniform(5, 20))
        app.workers[index] = app.start_worker()
        app.await_balance()
    app.expect_kept(watch)


def falling_behind(app, random):
    share = random.uniform(1.1, 1.6)
    app.feed(lambda *_: share_of_capacity(share))
    time.sleep(random.uniform(10, 60))
    app.expect_kept(app.watch("rotate"))


def overload(app, _):
    before = [worker.owned for worker in app.workers]
    hot = {owned[0] for owned in before}
    app.feed(lambda partition, _: SPEED * (0.65 if partition in hot else 0.025))
    app.host.succeed("group", "config", app.name, "--set", "consumer.member.tags=*:hot=" + "-".join(map(str, hot)))
    watch = app.watch("pile")
    watch.await_swap()
    wait_for("one member to have the load", lambda: any(set(worker.owned) == hot for worker in app.workers))
    watch.expect("restored", "grows faster than before")
    wait_for("the former placement", lambda: [worker.owned for worker in app.workers] == before)
    assert max(worker.waited_s for worker in app.workers) > 10, watch.log()
    wait_for("the lag to fall", lambda: max(worker.waited_s for worker in app.workers) < 3, 400)


def assigns_nothing(app, _):
    app.feed(lambda *_: share_of_capacity(0.6))
    app.watch("nothing").expect("restored", f"{PARTITIONS} partitions have been unread")
    app.await_balance()


STICKY = {"partition.assignment.strategy": "cooperative-sticky"}
GOOD = [steady, bursts, rare_commits, rolling_restart, falling_behind]


class Workloads(unittest.TestCase):
    def test_only_harmful_swaps_are_taken_back(self):
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        policies = load_policies(self, "Nothing", "Rotate", "Pile")
        host = self.enterContext(Host(work, {"store.sync": "os", "log.level": "warn"}, policies).start())
        host.await_ready()
        producer = Producer({"bootstrap.servers": host.bootstrap, "linger.ms": 100})

        def play(scenario, run):
            name, protocol = f"{scenario.__name__}-{run}", ("consumer", "classic")[run % 2]
            is_rare = scenario is rare_commits or (scenario is not overload and run % 5 == 4)
            config = {"auto.commit.interval.ms": 60_000} if is_rare else {}
            config |= STICKY if protocol == "classic" and (run % 4 == 1) else {}
            with Application(host, producer, name, protocol, **config) as app:
                app.await_balance()
                scenario(app, Random(name))

        plays = [(scenario, run + index) for index, scenario in enumerate(GOOD) for run in range(RUNS)]
        plays += itertools.product([overload, assigns_nothing], range(2))
        with ThreadPoolExecutor(len(plays)) as pool:
            for (scenario, run), done in [(one, pool.submit(play, *one)) for one in plays]:
                with self.subTest(scenario.__name__, run=run):
                    done.result()


if __name__ == "__main__":
    unittest.main()
