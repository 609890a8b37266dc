"""Plain Kafka in the place of the trial's hosts, with their timers and a counterpart of each of their faults.

Three brokers stand for three hosts, and are killed and restarted as those are. One broker stands for one host. It needs much longer
to start than a host, so it runs on, and the link closes all connections for as long as the host would be away.
"""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from random import Random
from typing import Self

from support.kafka_cluster import KafkaCluster
from system.trial.link import Link
from system.trial.servers import BROKER_SETTINGS, GROUP_SETTINGS, REPAIR_S, RESTART_S, Servers, reserve_ports

# How long hosts are away, as measured in the trial: for a start, and for a restore or without a silent broker.
HOST_START_S, HOST_REPAIR_S = 2, 24


class PlainKafka(Servers):
    _cluster: KafkaCluster

    def start(self, mode: str, kafka_brokers: int) -> Self:
        first = reserve_ports(self._cleanup)
        nodes = range(1, 4 if mode == "hosts" or kafka_brokers else 2)
        self._is_one_host = mode != "hosts"
        self.bootstrap = self.traffic_bootstrap = f"127.0.0.1:{first}"
        self.command_flags = ["--server", self.bootstrap]
        routes = {first + node: [first + 39 + node] for node in nodes}
        self.link = Link(self.history, {first: [first + 39 + node for node in nodes], **routes})
        inner = "PLAINTEXT://127.0.0.1:{port},"
        settings = {
            **BROKER_SETTINGS,
            **GROUP_SETTINGS,
            "share.coordinator.state.topic.num.partitions": 1,
            "transaction.state.log.num.partitions": 1,
            "auto.leader.rebalance.enable": "false",
            # With the default of 9 s, the death of a broker would be an outage that a session of 15 s need not outlast.
            "broker.session.timeout.ms": 4000,
            "broker.heartbeat.interval.ms": 500,
            "listeners": inner + "CONTROLLER://127.0.0.1:{controller_port},LINK://127.0.0.1:{spare_port}",
            **{f"{node}:advertised.listeners": f"{inner}LINK://127.0.0.1:{first + node}" for node in nodes},
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LINK:PLAINTEXT",
        }
        self._cluster = KafkaCluster(self._cleanup, first + 20, len(nodes), settings)
        self.broker_addresses = self._cluster.addresses
        return self

    def _await_ready(self) -> None:
        """Each fault waits for the brokers that it starts."""

    @contextmanager
    def _unreachable(self) -> Iterator[None]:
        self.link.is_down = True
        for member in list(self.link.paths):
            self.link.disconnect(member)
        yield
        self.link.is_down = False

    def _stop(self, node: int, pause_s: float, kills: bool) -> None:
        with self._outage(f"{'kill' if kills else 'restart'} {node}", pause_s + RESTART_S, total=self._is_one_host):
            if self._is_one_host:
                with self._unreachable():
                    time.sleep(pause_s + HOST_START_S)
            else:
                with self._cluster.killed(node) if kills else self._cluster.restarted(node):
                    time.sleep(pause_s)

    def kill_host(self, random: Random) -> None:
        self._stop(random.choice(range(1, 2 if self._is_one_host else 4)), random.uniform(0, 2), kills=True)

    def restart_hosts(self, random: Random) -> None:
        for node in range(1, 2 if self._is_one_host else 4):
            self._stop(node, random.uniform(0, 2), kills=False)
            time.sleep(random.uniform(0, 4))

    def freeze_broker_for(self, seconds: float) -> None:
        with self._outage(f"freeze for {seconds} s", seconds, total=True, stalls=True), self._cluster.frozen(1):
            time.sleep(seconds)

    def silence_broker(self, random: Random) -> None:
        node = random.choice(self._cluster.nodes)
        with self._outage(f"silence broker {node}", REPAIR_S, total=True, stalls=True), self._cluster.frozen(node):
            time.sleep(HOST_REPAIR_S)
        time.sleep(20)
        self._cluster.elect_preferred_leaders()
        self.history.record("leaders")

    def lose_topic(self, _: Random) -> None:
        with self._outage("close all connections as for a restore", REPAIR_S, total=True), self._unreachable():
            time.sleep(HOST_REPAIR_S)
