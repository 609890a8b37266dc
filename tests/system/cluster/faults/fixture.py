"""The fixture of the partial failures. The cases of a run share the brokers and HAProxy, and each has its own hosts."""

import itertools
import json
import os
import signal
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import NoReturn

from deployment import BALANCER_CONFIG, BROKER_PORT, HOST_CONFIG, OFFSETS_PARTITIONS, PATIENCE_S, SHARDS, Host, Site
from history import Failure
from network import Machine
from stayers import shard_of
from support.host import MUSTER
from support.kafka_codes import TOPIC_CONFIG
from support.kafka_wire import Connection, Message, errors_in
from traffic import PARTITIONS, PROTOCOLS, TOPIC, Pauses, Traffic

NODES = [1, 2, 3]


def call(address: str, api: str, request: Message, version: int | None = None) -> Message:
    with closing(Connection(address)) as connection:
        return connection.negotiate().call(api, request, version)


def expect(condition: object, failure: str) -> None:
    if not condition:
        raise Failure(failure)


class Readiness(threading.Thread):
    """Follows a host's /readyz. Each of the `changes` has a time, and the reason why the host is not ready, if any."""

    def __init__(self, host: Host) -> None:
        super().__init__(daemon=True)
        self.changes: list[tuple[float, str]] = []
        self.why = ""
        self.has_ended = threading.Event()
        self._host = host
        self.start()

    def run(self) -> None:
        while not self.has_ended.wait(0.2):
            if (why := self._host.why_unready()) != self.why:
                self.changes.append((time.monotonic(), why))
                self.why = why


class Fixture(Site):
    """The brokers have Kafka's default timeouts."""

    folder: Path  # of the running case
    cleanup: ExitStack  # ends with that case
    state_topic: str  # also the name of the hosts' group

    def __init__(self, work: Path) -> None:
        super().__init__(work)
        self.work, self.balancer = work, f"{self.front.address}:9092"
        self.hosts = []
        self.readiness: dict[Host, Readiness] = {}
        self._machines = [Machine(number) for number in (1, 2, 3)]
        self._traffic: list[Traffic] = []
        self._serials = itertools.count()
        self._stderr = os.dup(2)
        self.brokers.start("leader.imbalance.check.interval.seconds=5")
        self.create_topics(TOPIC)
        self.wait(lambda: self.coordinator_of("any") < 0 and "the brokers have no __consumer_offsets")
        # The log shows which host each connection has used.
        logging = "mode tcp\n    log stdout format raw local0\n    option tcplog"
        config = BALANCER_CONFIG.read_text().replace("mode tcp", logging)
        self._start_balancer(config, [machine.address for machine in self._machines])

    def play(self, name: str, case: Callable[[Fixture], object]) -> bool:
        """Returns whether the case has passed. librdkafka logs to the case's clients.log."""
        print(f"{time.strftime('%T', time.gmtime())} {name}")
        self.folder = self.work / name
        self.folder.mkdir()
        with (self.folder / "clients.log").open("ab") as log:
            os.dup2(log.fileno(), 2)
        start = time.monotonic()
        try:
            with ExitStack() as self.cleanup:
                self.cleanup.callback(self.clear)
                self.await_brokers()
                case(self)
        except Exception as failure:
            if not isinstance(failure, Failure):
                traceback.print_exc(file=sys.stdout)
            print(f"FAIL {name}: {failure}")
            return False
        finally:
            os.dup2(self._stderr, 2)
        print(f"PASS {name} in {time.monotonic() - start:.0f} s, at a load average of {os.getloadavg()[0]:.1f}")
        return True

    def clear(self) -> None:
        """Ends the cuts, the clients and the hosts."""
        self.router.heal()
        while self._traffic:
            self._traffic.pop().close()
        for host, readiness in self.readiness.items():
            readiness.has_ended.set()
            with (host.work / "readyz.log").open("a") as log:
                for moment, why in readiness.changes:
                    utc = time.time() - time.monotonic() + moment
                    print(
                        f"{time.strftime('%T', time.gmtime(utc))}.{int(utc % 1 * 10)}",
                        why or f"{host.name} is ready",
                        file=log,
                    )
        for host in self.hosts:
            if host.running:
                host.end(signal.SIGKILL)
        self.hosts, self.readiness = [], {}

    def _follow(self) -> None:
        super()._follow()
        for traffic in self._traffic:
            for client in traffic.clients:
                expect(not client.failure, client.failure)

    # Hosts

    def deploy(self, executables: Sequence[str | Path] = (MUSTER,) * 3) -> None:
        """Starts a new deployment, whose hosts remember no fault. One broker coordinates the hosts' group of every deployment."""
        names = (f"d{serial}" for serial in self._serials)
        name = next(name for name in names if shard_of(f"__muster_{name}", OFFSETS_PARTITIONS) == 0)
        self.state_topic = f"__muster_{name}"
        (folder := self.folder / name).mkdir()
        for machine, executable in zip(self._machines, executables):
            self.hosts.append(host := Host(machine, folder, HOST_CONFIG, self._settings | {"cluster.name": name}))
            host.use(executable)
            host.spawn()
        self.await_hosts(self.hosts)
        self.readiness = {host: Readiness(host) for host in self.hosts}

    def await_hosts(self, hosts: list[Host]) -> None:
        """Waits until they share the shards, and HAProxy has checked them."""
        self.await_owners(hosts)
        self.hold(1.2)

    @contextmanager
    def first_host_alone(self) -> Iterator[None]:
        """Clients that start meanwhile have all their connections on that host."""
        for host in self.hosts[1:]:
            self.readiness[host].has_ended.set()
            host.end(signal.SIGTERM)
        self.await_hosts(self.hosts[:1])
        yield
        for host in self.hosts[1:]:
            host.spawn()
        self.await_hosts(self.hosts)
        self.readiness |= {host: Readiness(host) for host in self.hosts[1:]}

    def others(self, host: Host) -> list[Host]:
        return [one for one in self.hosts if one is not host]

    def ever_unready(self) -> dict[Host, str]:
        """Returns the first reason of each host that has not been ready all the time."""
        return {host: readiness.changes[0][1] for host, readiness in self.readiness.items() if readiness.changes}

    # Clients

    def new_traffic(self, bootstrap: str) -> Traffic:
        self._traffic.append(Traffic(f"t{next(self._serials)}", bootstrap))
        return self._traffic[-1]

    def start_traffic(self, bootstrap: str, through: Host | None = None, offsets_on: int | None = None) -> Traffic:
        """Starts both kinds of group on each shard, and so many producers that one reaches each broker `through` that host.

        The groups' offsets are on the broker `offsets_on`, or else on all.
        """
        traffic = self.new_traffic(bootstrap)
        self.await_progress(traffic)
        for node in NODES:
            command = ["ss", "-Htn", "state", "established", f"sport = :{9093 + node}"]
            while through and not subprocess.check_output([*through.machine.inside, *command]):
                expect(len(traffic.producers) < 30, f"HAProxy sends no client of broker {node} to {through.name}")
                traffic.add_producer(node - 1)
                self.await_progress(traffic)
        offsets = self.ask_broker("Metadata", {"Topics": [{"Name": "__consumer_offsets"}]})["Topics"][0]["Partitions"]
        traffic.offsets_partitions = [one["PartitionIndex"] for one in offsets if offsets_on in (None, one["LeaderId"])]
        for shard, protocol in itertools.product(range(SHARDS), PROTOCOLS):
            traffic.add_member(shard, protocol)
        self.await_progress(traffic)
        self.hold(1)
        return traffic

    def await_progress(self, traffic: Traffic, seconds: float = PATIENCE_S) -> None:
        since = time.monotonic()
        self.wait(lambda: traffic.stuck(since), seconds, pause=0.2)

    def outlast(self, traffic: Traffic, seconds: float = 10, patience_s: float = 50) -> Pauses:
        """Keeps the fault that has just begun for `seconds`, and then until all clients go on."""
        start = time.monotonic()
        self.hold(seconds)
        try:
            self.await_progress(traffic, patience_s)
        finally:
            print(f"  {(pauses := traffic.pauses(start))}")
            for host, why in self.ever_unready().items():
                print(f"  after {self.readiness[host].changes[0][0] - start:.1f} s, {why}")
        return pauses

    # Brokers

    def ask_broker(self, api: str, request: Message, node: int = 1) -> Message:
        response = call(self.brokers.listeners[node], api, request)
        expect(not errors_in(response), f"{api} has failed: {response}")
        return response

    def create_topics(self, *names: str) -> None:
        assignments = [{"PartitionIndex": n, "BrokerIds": NODES[n:] + NODES[:n]} for n in PARTITIONS]
        topics = [
            {"Name": name, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": assignments} for name in names
        ]
        self.ask_broker("CreateTopics", {"Topics": topics, "timeoutMs": 60_000})

    def set_min_insync_replicas(self, topics: list[str], count: int, node: int) -> None:
        configs = [{"Name": "min.insync.replicas", "Value": str(count)}]
        resources = [{"ResourceType": TOPIC_CONFIG, "ResourceName": topic, "Configs": configs} for topic in topics]
        self.ask_broker("IncrementalAlterConfigs", {"Resources": resources}, node)

    def coordinator_of(self, group: str, node: int = 1) -> int:
        return int(call(self.brokers.listeners[node], "FindCoordinator", {"Key": group}, 3)["NodeId"])

    def followers(self) -> list[int]:
        """Returns the brokers that are not the active controller, whose loss would add an election."""
        state = self.work / f"kafka/cluster-{BROKER_PORT}/1/data/__cluster_metadata-0/quorum-state"
        return [node for node in NODES if node != json.loads(state.read_text())["leaderId"]]

    def await_brokers(self) -> None:
        """Waits until every broker knows that each partition has all replicas in sync, and is led by the first."""

        def obstacle() -> str:
            for listener in self.brokers.listeners.values():
                for topic in call(listener, "Metadata", {"Topics": None})["Topics"]:
                    for one in topic["Partitions"]:
                        if one["LeaderId"] != one["ReplicaNodes"][0] or len(one["IsrNodes"]) < len(one["ReplicaNodes"]):
                            return f"{topic['Name']} has the partition {one}"
            return ""

        self.wait(obstacle, pause=1)

    @contextmanager
    def broker_signalled(self, node: int, number: signal.Signals) -> Iterator[None]:
        """Afterwards, the broker continues or restarts."""
        pid = int(self.brokers.run("pid", BROKER_PORT, node))
        os.kill(pid, number)
        try:
            yield
        finally:
            os.kill(pid, signal.SIGCONT) if number == signal.SIGSTOP else self.restart_brokers(node)

    def restart_brokers(self, *nodes: int) -> None:
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: self.brokers.run("restart", BROKER_PORT, node), nodes))


Case = Callable[[Fixture], object]


def play_cases(cases: dict[str, Case], words: list[str], summarize: Callable[[], None] = lambda: None) -> NoReturn:
    """Plays the cases that `words` name in whole or by their first parts. The cases after a failed one still run."""
    work = Path(sys.argv[1])
    chosen: dict[str, Case] = {}
    for word in words or [""]:
        if not (named := {name: case for name, case in cases.items() if f"{name}.".startswith(f"{word}.")}):
            sys.exit(f"'{word}' is not a case or the start of one; the cases are {', '.join(cases)}")
        chosen |= named
    print(f"{len(chosen)} cases in {work}")
    fixture = Fixture(work)
    failed = [name for name, case in chosen.items() if not fixture.play(name, case)]
    summarize()
    print(f"FAIL {', '.join(failed)}" if failed else f"PASS all {len(chosen)} cases")
    os._exit(bool(failed))  # librdkafka's threads may still wait for hosts that are gone.
