"""A model of Kubernetes' autoscaler follows the manual's query, with real members, two hosts and Prometheus.

Run it in `with-kafka.sh 4.4.0 1`. It takes over 20 minutes. A member does about 20 records a second.
"""

import itertools
import math
import os
import re
import subprocess
import tempfile
import threading
import time
from collections import deque
from contextlib import ExitStack, closing
from pathlib import Path
from types import SimpleNamespace

import yaml
from confluent_kafka import Consumer, Producer
from metered_hosts import autoscaling_file, require, scrape, start_deployment
from monitoring import Prometheus
from support.host import CHECKOUT
from system.admin.admin_host import group_path

KAFKA = os.environ["KAFKA_UPSTREAM"]
PARTITIONS = 12
STEP_S = 15
# Of the five minutes for which Kubernetes keeps its highest wish, one is enough here.
STABLE_STEPS = 4
RECIPE = yaml.safe_load(re.search(r"```yaml\n(.*?)```", (CHECKOUT / "docs/autoscaling.md").read_text(), re.DOTALL)[1])
QUERY = RECIPE["spec"]["triggers"][0]["metadata"]["query"]


class LibrdkafkaPods:
    def __init__(self, outage):
        self.outage, self.threads = outage, {}

    def start(self, name, bootstrap, group, protocol):
        settings = {"bootstrap.servers": bootstrap, "group.id": group, "group.protocol": protocol, "log_level": 2}
        self.threads[name] = threading.Thread(target=self.consume, args=(name, settings), daemon=True)
        self.threads[name].start()

    def stop(self, name):
        del self.threads[name]

    def consume(self, name, settings):
        with closing(Consumer(settings | {"auto.offset.reset": "earliest"})) as consumer:
            consumer.subscribe(["orders"])
            while name in self.threads:
                if consumer.poll(1) is not None:
                    time.sleep(0.05)
                    while self.outage.exists():
                        time.sleep(0.05)


class JavaPods:
    def __init__(self, stack, outage):
        peer, source = CHECKOUT / "tests/peers/kafka/kafka.sh", Path(__file__).with_name("Pods.java")
        command = [peer, "java", "-Xmx512m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", source, outage]
        self.process = stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, text=True))

    def start(self, *words):
        print("start", *words, file=self.process.stdin, flush=True)

    def stop(self, name):
        print("stop", name, file=self.process.stdin, flush=True)


class Deployment:
    def __init__(self, client, bootstrap, group, protocol):
        self.client, self.bootstrap, self.group, self.protocol = client, bootstrap, group, protocol
        self.pods, self.numbers, self.wishes = [], itertools.count(), deque([1], maxlen=STABLE_STEPS)
        self.resize(1)

    def resize(self, count):
        while len(self.pods) > count:
            self.client.stop(self.pods.pop())
        while len(self.pods) < count:
            self.pods.append(f"{self.group}-{next(self.numbers)}")
            self.client.start(self.pods[-1], self.bootstrap, self.group, self.protocol)

    def scale(self, prometheus):
        """Returns the metric, or None if the series is missing."""
        count, found = len(self.pods), prometheus.get("query", query=QUERY.replace("billing", self.group))["result"]
        if not found:
            return None
        metric = float(found[0]["value"][1])
        self.wishes.append(wish := count if count and abs(metric / count - 1) <= 0.1 else math.ceil(metric))
        self.resize(
            min(wish, max(2 * count, count + 4) if count else 1) if wish > count else min(count, max(self.wishes))
        )
        return metric


class World:
    def __init__(self, stack):
        kafka = SimpleNamespace(bootstrap=KAFKA)
        work = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.hosts = start_deployment(
            stack, kafka, 2, lambda: {"upstream.groups": "muster-*"}, autoscaling_file(work, "*")
        )
        self.hosts[0].create_topic("orders", PARTITIONS)
        self.prometheus = Prometheus(stack, work, self.hosts)
        self.outage = work / "outage"
        librdkafka, java = LibrdkafkaPods(self.outage), JavaPods(stack, self.outage)
        muster = ",".join(host.bootstrap for host in self.hosts)
        self.deployments = [
            Deployment(librdkafka, muster, "muster-librdkafka", "classic"),
            Deployment(java, muster, "muster-java", "consumer"),
            Deployment(librdkafka, KAFKA, "kafka-librdkafka", "consumer"),
            Deployment(java, KAFKA, "kafka-java", "classic"),
        ]
        for one in self.deployments:
            stack.callback(one.resize, 0)
        self.producer, self.partitions = Producer({"bootstrap.servers": KAFKA}), itertools.cycle(range(PARTITIONS))
        self.metrics = []

    def counts(self):
        return [len(one.pods) for one in self.deployments]

    def step(self, rate):
        for _ in range(STEP_S):
            for _ in range(rate):
                self.producer.produce("orders", b"order", partition=next(self.partitions))
            self.producer.poll(0)
            time.sleep(1)
        self.metrics = [one.scale(self.prometheus) for one in self.deployments]
        print(time.strftime("%X"), f"{rate}/s: asked for {self.metrics}, has {self.counts()}", flush=True)

    def assessments(self):
        return [self.hosts[-1].get(group_path(one.group))["assessment"] for one in self.deployments]

    def run_until(self, what, rate, seconds, holds):
        for _ in range(seconds // STEP_S):
            self.step(rate)
            if holds():
                print(what, [found["autoscaling"] for found in self.assessments()], flush=True)
                return
        raise AssertionError(f"not within {seconds} s: {what}; {self.assessments()}")

    def run_steady(self, what, rate, seconds):
        before = self.counts()
        for _ in range(seconds // STEP_S):
            self.step(rate)
            assert self.counts() == before, f"{what} has changed {before} to {self.counts()}; {self.assessments()}"

    def is_calm_with(self, least, most):
        return all(least <= count <= most for count in self.counts()) and all(
            found["verdict"] == "keeps up" and found["members_needed"] == count
            for found, count in zip(self.assessments(), self.counts(), strict=True)
        )


def main():
    with ExitStack() as stack:
        world = World(stack)
        world.run_until("each group has its present size", 12, 120, lambda: world.metrics == [1] * 4)
        world.run_until("a step up is followed", 54, 300, lambda: min(world.counts()) >= 4)
        world.run_until("the groups have caught up", 54, 600, lambda: world.is_calm_with(4, 6))

        world.outage.touch()
        # An outage takes two and a half commits to show. Java's KIP-848 consumer may have made one every 50 s while it caught up.
        world.run_steady("an outage", 54, 150)
        assert all("outage" in found["autoscaling"] for found in world.assessments()), world.assessments()
        world.outage.unlink()

        world.run_until("a step down is followed", 24, 900, lambda: world.is_calm_with(2, 2))

        world.hosts.sort(key=lambda host: -sum("members_needed" in name for name in scrape(host)))
        world.hosts[0].kill()
        world.run_steady("a failover", 24, 90)
        assert world.metrics == [2] * 4, world.metrics

        world.run_until("idle groups have no pods", 0, 480, lambda: world.counts() == [0] * 4)
        world.run_until("a record wakes them", 1, 30, lambda: min(world.counts()) == 1)


if __name__ == "__main__":
    require("prometheus")
    main()
