"""The hosts of one seed, their upstream, and the faults that hit all groups at once."""

import json
import math
import os
import re
import signal
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from random import Random
from typing import Self

from support.host import MUSTER, Host
from support.kafka_cluster import KafkaCluster
from support.kafka_codes import BROKER_CONFIG
from support.kafka_wire import Connection
from support.wait import wait_for
from system.cluster.faults.history import Failure, History
from system.faults.reload.deployments import TOKEN, HostWithToken
from system.trial import reloads, workloads
from system.trial.link import Link
from system.trial.lost_topic import lose_and_restore, restore

MODES = ("embedded", "gateway", "hosts")
SHARDS = 6
LIMIT_S = 8  # For the hosts to notice that a broker limits their connections.
RESTART_S = 6  # For a host to stop, start and serve again, or for the others to take over. Every session outlasts it.
MARK_DOWN_S = 3.5  # For the checks of config/haproxy.cfg to give up on a host that hangs.
REPAIR_S = 40  # For a restore, or for Kafka to drop a silent broker and the hosts to go on without it.
# A seed's ports: five for the link, five for each host, 25 for the upstream, and five for the hosts' peers and the lock.
PORTS = range(21000, 22000, 50)

BROKER_SETTINGS = {
    "auto.create.topics.enable": "false",
    "offsets.topic.num.partitions": SHARDS,
    "offsets.retention.minutes": workloads.RETENTION_S // 60,
    "offsets.retention.check.interval.ms": 2000,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 1000,
}
GATEWAY_SETTINGS = {
    "offsets.topic.num.partitions": SHARDS,
    "offsets.retention.check.interval.ms": 2000,
    "upstream.topic.deletion.delay.ms": 2000,
    "upstream.offsets.session.timeout.ms": 45000,
}
GROUP_SETTINGS = {
    **{
        f"group.{kind}.{bound}session.timeout.ms": workloads.SESSION_MS
        for kind in ("consumer", "share", "streams")
        for bound in ("", "min.")
    },
    **{f"group.share.{bound}record.lock.duration.ms": workloads.LOCK_MS for bound in ("", "min.")},
    **{f"group.streams.{bound}task.offset.interval.ms": 1000 * workloads.REPORT_INTERVAL_S for bound in ("", "min.")},
    "group.streams.acceptable.recovery.lag": workloads.ACCEPTABLE_LAG,
    "group.share.delivery.count.limit": workloads.DELIVERY_LIMIT,
    "group.consumer.max.session.timeout.ms": 3600000,
    "group.initial.rebalance.delay.ms": 500,
}


def reserve_ports(cleanup: ExitStack) -> int:
    """Returns the first of a free block. Its last port serves as the block's lock."""
    for first in PORTS:
        with suppress(OSError), ExitStack() as lock:
            lock.enter_context(socket.create_server(("127.0.0.1", first + PORTS.step - 1)))
            for port in range(first, first + PORTS.step - 1):
                socket.create_server(("127.0.0.1", port)).close()
            cleanup.push(lock.pop_all())
            return first
    raise Failure(f"no {PORTS.step} free ports from {PORTS.start} to {PORTS.stop}")


def active_shards(host: Host) -> int:
    return sum(map(int, re.findall(r'\nmuster_shards_active{space="groups"} (\d+)', host.http("GET", "/metrics").text)))


class Servers:
    bootstrap: str
    traffic_bootstrap: str
    broker_addresses: list[str]  # They need no login, and never lead to Muster.
    command_flags: list[str]
    link: Link
    shards = SHARDS

    def __init__(self, work: Path, history: History, cleanup: ExitStack, opted_in: list[str]) -> None:
        self.history = history
        self.opted_in = opted_in  # If it is empty, upstream.groups is not set.
        self.login: dict[str, str] = {}  # The fields that members need for `bootstrap`.
        self.hosts: list[Host] = []
        self.commands_fail_until = -math.inf
        self.rolls = 0  # Completed rolling restarts.
        self._work, self._cleanup = work, cleanup
        self._kafka: KafkaCluster | None = None

    @property
    def upstream_address(self) -> str:
        return self.broker_addresses[0]

    def start(self, mode: str, kafka_brokers: int) -> Self:
        work, history, cleanup = self._work, self.history, self._cleanup
        first = reserve_ports(cleanup)
        self.bootstrap = self.traffic_bootstrap = f"127.0.0.1:{first}"
        self.broker_addresses = [f"127.0.0.1:{first + 20 + node}" for node in range(kafka_brokers or 1)]
        self.command_flags = ["--server", self.bootstrap]
        ports = [first + 5, first + 10, first + 15][: 3 if mode == "hosts" else 1]
        self.link = Link(history, {first + node: [port + node for port in ports] for node in range(5)})
        self._configure(["uniform", "range"])
        (work / "token").write_text(TOKEN)
        self._upstream_pid = None if mode == "embedded" else self._start_upstream(first + 20, kafka_brokers)
        upstream = ["--upstream", self.upstream_address] if self._upstream_pid else []
        for number, port in enumerate(ports, 1):
            settings = {
                **GROUP_SETTINGS,
                **(GATEWAY_SETTINGS if upstream else BROKER_SETTINGS),
                "listener.bind": f"127.0.0.1:{port}",
                "listener.advertised": self.bootstrap,
            }
            if self.opted_in:
                settings["upstream.groups"] = ",".join([*self.opted_in, reloads.WITNESS])
            if mode == "hosts":
                settings |= {
                    "cluster.name": "trial",
                    "peer.bind": f"127.0.0.1:{first + 45 + number}",
                    "admin.token_file": work / "token",
                }
            self.hosts.append(
                HostWithToken(work, settings, [*upstream, work / "muster.toml"], name=f"host{number}").start()
            )
            cleanup.callback(self.hosts[-1].kill)
        self._await_ready()
        return self

    def _start_upstream(self, port: int, kafka_brokers: int) -> int:
        if not kafka_brokers:
            host = Host(
                self._work, {**BROKER_SETTINGS, **GROUP_SETTINGS, "listener.bind": f"127.0.0.1:{port}"}, name="upstream"
            ).start()
            self._cleanup.callback(host.kill)
            host.await_ready()
            return host.process.pid
        sessions = {name: value for name, value in GROUP_SETTINGS.items() if name.endswith("session.timeout.ms")}
        # The trial elects leaders itself, so that the history has the time.
        self._kafka = KafkaCluster(
            self._cleanup,
            port,
            kafka_brokers,
            {
                **BROKER_SETTINGS,
                **sessions,
                "transaction.state.log.num.partitions": 1,
                "auto.leader.rebalance.enable": "false",
            },
        )
        return self._kafka.pid(1)

    def _configure(self, assignors: list[str]) -> None:
        (self._work / "muster.toml").write_text(f"[options]\ngroup.consumer.assignors = {json.dumps(assignors)}\n")

    def _await_ready(self) -> None:
        for host in self.hosts:
            host.await_ready()
        shares = [(self.shards + number) // len(self.hosts) for number in range(len(self.hosts))]
        wait_for("the hosts to share the shards", lambda: sorted(map(active_shards, self.hosts)) == shares, pause=0.5)

    def check(self) -> None:
        for host in self.hosts:
            if host.process.poll() is not None:
                raise Failure(f"{host.name} has ended by itself with status {host.process.returncode}")

    @contextmanager
    def _outage(
        self, what: str, seconds: float, total: bool, stalls: bool = False, is_brief: bool = False
    ) -> Iterator[None]:
        """For the judge, it ends after `seconds`, whether the hosts are ready or not.

        It is `total` if it leaves a group without a coordinator. It `stalls` responses, or else closes connections.
        Commands wait for the end of one that is brief.
        """
        if total and not is_brief:
            self.commands_fail_until = time.monotonic() + seconds
        self.history.record("action", what=what)
        self.history.record("outage", seconds=seconds, total=total, stalls=stalls)
        yield
        self._await_ready()
        self.history.record("ready")

    def kill_host(self, random: Random) -> None:
        host, pause_s = random.choice(self.hosts), random.uniform(0, 2)
        with self._outage(f"kill {host.name}", pause_s + RESTART_S, total=len(self.hosts) == 1):
            host.kill()
            time.sleep(pause_s)
            host.start()

    def hang_host(self, random: Random) -> None:
        """The hang outlasts the outage, so the other hosts must remove this one and serve its shards."""
        host, seconds = random.choice(self.hosts), random.uniform(8, 12)
        others = [one for one in self.hosts if one is not host]

        def removals() -> int:
            return sum(one.log().count("removing a host that hangs") for one in others)

        earlier = removals()
        with self._outage(f"hang {host.name} for {seconds:.1f} s", RESTART_S, total=False), ExitStack() as balancer:
            with host.paused():
                time.sleep(MARK_DOWN_S)
                balancer.enter_context(self.link.marked_down(range(host.port, host.port + 5)))
                time.sleep(seconds - MARK_DOWN_S)
                # The end of its session would move the shards too, only later.
                if removals() == earlier:
                    raise Failure(f"no other host has removed {host.name} while it hung")
                if (served := sum(map(active_shards, others))) != self.shards:
                    raise Failure(f"the other hosts serve only {served} shards while {host.name} hangs")
                # It takes its shards back, as after a restart.
                self.history.record("outage", seconds=RESTART_S, total=False, stalls=False)
            host.await_ready()

    def restart_host(self, host: Host, pause_s: float = 0, groups: str = "") -> None:
        """`groups` is a new value of upstream.groups."""
        what = f"restart {host.name}{' with other groups' * bool(groups)}"
        with self._outage(what, pause_s + RESTART_S, total=len(self.hosts) == 1):
            earlier = len(host.log())
            host.stop()
            if "joins again" in host.log()[earlier:].partition("handed over")[2]:
                raise Failure(f"{host.name} joined the hosts' group again while it exited")
            if groups:
                host.words = [
                    f"upstream.groups={groups}" if word.startswith("upstream.groups=") else word for word in host.words
                ]
            time.sleep(pause_s)
            host.start()

    def wider_list(self) -> str:
        """Returns another value of upstream.groups for each rolling restart, or nothing if the option is not set."""
        return ",".join([*self.opted_in, reloads.WITNESS, f"spare-{self.rolls}"]) if self.opted_in else ""

    def restart_hosts(self, random: Random) -> None:
        for host in self.hosts:
            self.restart_host(host, random.uniform(0, 2), self.wider_list())
            time.sleep(random.uniform(0, 4))
        self.rolls += 1

    def restore_older(self, backup: Path) -> None:
        self.history.record("restoring", seconds=REPAIR_S)
        with self._outage("restore an older backup", REPAIR_S, total=True):
            restore(self.hosts, backup)

    def freeze_broker(self, random: Random) -> None:
        self.freeze_broker_for(random.randint(2, 5))

    def freeze_broker_for(self, seconds: float) -> None:
        pid = self._upstream_pid or self.hosts[0].process.pid
        with self._outage(f"freeze the broker for {seconds} s", seconds, total=True, stalls=True, is_brief=True):
            os.kill(pid, signal.SIGSTOP)
            time.sleep(seconds)
            os.kill(pid, signal.SIGCONT)

    def silence_broker(self, random: Random) -> None:
        """One of three brokers stays frozen until the cluster has dropped it and the hosts have gone on without it."""
        assert self._kafka
        node = random.choice(self._kafka.nodes)
        with self._outage(f"silence broker {node}", REPAIR_S, total=True, stalls=True), self._kafka.frozen(node):
            for host in self.hosts:
                for target in [("--server", host.bootstrap), ("--data-dir", str(host.data_dir))] * len(
                    self._kafka.nodes
                ):
                    done = subprocess.run(
                        [MUSTER, "topic", "list", *target], capture_output=True, text=True, check=False
                    )
                    if done.returncode:
                        raise Failure(f"{host.name} did not list the topics without broker {node}: {done.stderr}")
            wait_for(
                "the broker to be dropped",
                lambda: all(host.metric("muster_gateway_upstream_brokers") == 2 for host in self.hosts),
                pause=0.5,
            )
            self._await_ready()
            time.sleep(random.uniform(0, 10))
        time.sleep(20)
        self.elect_leaders()

    def elect_leaders(self, rotated_topic: str = "") -> None:
        assert self._kafka
        self.history.record("action", what="elect the preferred leaders")
        if rotated_topic:
            self._kafka.rotate_replicas(rotated_topic)
        self._kafka.elect_preferred_leaders()
        self.history.record("leaders")

    def lose_topic(self, _: Random) -> None:
        with self._outage("lose the state topic and restore a backup", REPAIR_S, total=True):
            for host in self.hosts:
                self.history.record("disconnected")  # Clients move on to the next host, so each stop is a fault.
                host.stop()
            lose_and_restore(self.hosts, self.upstream_address, SHARDS)

    def limit_connections(self, random: Random) -> None:
        """One broker takes no further connection from the hosts' address. They must name that, and stay ready."""
        assert self._kafka
        node = random.choice(self._kafka.nodes)

        def limit(value: int) -> None:
            resource = {
                "ResourceType": BROKER_CONFIG,
                "ResourceName": str(node),
                "Configs": [{"Name": "max.connections.per.ip", "Value": str(value)}],
            }
            if error := admin.call("IncrementalAlterConfigs", {"Resources": [resource]}, 1)["Responses"][0][
                "ErrorCode"
            ]:
                raise Failure(f"broker {node} refused the limit with error {error}")

        def is_named(host: Host) -> bool:
            with suppress(ConnectionError), closing(Connection(f"127.0.0.1:{host.port + 1 + node}")) as client:
                client.call("ApiVersions", {}, 0)
            return f"obstacle: upstream broker {node} closes clients' new connections" in host.log()

        with (
            self._outage(f"limit the connections of broker {node}", LIMIT_S, total=True),
            closing(Connection(self._kafka.addresses[node - 1])) as admin,
        ):
            limit(1)
            wait_for("the obstacle to be named", lambda: sum(map(is_named, self.hosts)) == len(self.hosts), pause=0.5)
            self._await_ready()
            limit(2**31 - 1)

    def reload(self, random: Random) -> None:
        def announce(what: str, may_move: bool) -> None:
            self.history.record("action", what=what)
            if may_move:
                self.history.record("reloading")

        assignors = random.sample(["uniform", "range", "spread"], 3)
        if reloads.build_tries_reloads():
            reloads.deploy_versions(self.hosts, self._work, Random(str(assignors)), announce)
        announce(f"reload with the assignors {assignors}", True)
        self._configure(assignors)
        for host in self.hosts:
            done = subprocess.run(
                [MUSTER, "reload", "--data-dir", host.data_dir], capture_output=True, text=True, check=False
            )
            if done.returncode:
                raise Failure(f"{host.name} did not reload: {done.stderr}")


def draw_faults(mode: str, real_kafka: bool, random: Random) -> list[str]:
    """Returns the names of methods of Servers, in the order in which a seed calls them."""
    names = ["kill_host", "restart_hosts", "freeze_broker", "reload"]
    names += ["limit_connections", "silence_broker"] * real_kafka + ["lose_topic"] * (mode == "hosts")
    return random.sample(names, len(names))
