"""Kafka and two hosts with TLS, SCRAM and default timers, and with the trial's link as their balancer."""

import ssl
from dataclasses import dataclass
from typing import Self

from support.host import Host
from support.kafka_wire import Connection, trusting
from support.secured_deployment import PASSWORD, USER, SecuredDeployment
from system.trial.link import Link
from system.trial.servers import RESTART_S, Servers, active_shards, reserve_ports


@dataclass(frozen=True)
class Layout:
    version: str
    fronted: bool
    shards: int = 4

    def __str__(self) -> str:
        return f"{'coordinator only' if self.fronted else 'gateway'} on Kafka {self.version} with TLS"


class SecuredServers(Servers):
    def deploy(self, layout: Layout) -> Self:
        self._deployment = deployment = SecuredDeployment(
            self._cleanup,
            self._work,
            reserve_ports(self._cleanup),
            layout.version,
            fronted=layout.fronted,
            brokers={"group.initial.rebalance.delay.ms": 3000},
        )
        self.bootstrap, self.broker_addresses, self.shards = (
            deployment.bootstrap,
            deployment.kafka.addresses,
            layout.shards,
        )
        self.traffic_bootstrap = self.upstream_address
        self.command_flags = ["--server", deployment.muster, "--command-config", str(deployment.command_config)]
        self.login = {"ca": str(deployment.ca), "user": USER, "password": PASSWORD}
        accepting = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        accepting.load_cert_chain(deployment.certificate, deployment.key)
        self.link = Link(self.history, deployment.routes, accepting, trusting(deployment.ca))
        settings = {
            "upstream.groups": ",".join(f"{name},{name}-*" for name in self.opted_in),
            "offsets.topic.num.partitions": self.shards,
        }
        for index in range(2):
            self.hosts.append(
                Host(self._work, deployment.host_settings(index) | settings, name=f"host{index + 1}").start()
            )
            self._cleanup.callback(self.hosts[-1].kill)
        self._await_ready()
        return self

    def connect(self, host: Host) -> Connection:
        return self._deployment.connect(f"localhost:{host.port}")

    def owner(self) -> Host:
        """The layout must have one shard."""
        return next(filter(active_shards, self.hosts))

    def replace(self, host: Host) -> None:
        """Kills it, and starts it again. The other host takes over."""
        with self._outage(f"kill {host.name}", RESTART_S, total=False):
            host.kill()
            host.start()
