"""The processes of a run: three brokers, three hosts, HAProxy and the clients, each on its own machine."""

import json
import os
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from http.client import HTTPException
from pathlib import Path
from typing import Any

import support.host
from history import Failure, History, LostState, Progress
from network import Machine, Router
from stayers import Stayers
from support.host import BUILD, CHECKOUT, MUSTER
from support.wait import TimedOut, wait_for

SHARDS = 6
STATE_TOPIC = "__muster_production"  # after the name in config/cluster.toml
BROKER_PORT = 19092
OFFSETS_PARTITIONS = 5
HOST_CONFIG, BALANCER_CONFIG = CHECKOUT / "config/cluster.toml", CHECKOUT / "config/haproxy.cfg"
# Far above any recovery that works, so that a busy machine does not fail the test.
PATIENCE_S = 120
LONGEST_ABSENCE_S = 300  # of a host that has stepped aside again and again


@dataclass(frozen=True)
class Timeouts:
    session_ms: int
    request_ms: int
    verdict_ms: int | None = None


class Brokers:
    def __init__(self) -> None:
        self.machine = Machine(8, count=3)
        self.addresses = dict(enumerate(self.machine.addresses, 1))
        self.listeners = {node: f"{address}:{BROKER_PORT + node - 1}" for node, address in self.addresses.items()}
        self.bootstrap = ",".join(self.listeners.values())

    def run(self, *arguments: object) -> bytes:
        return subprocess.check_output(
            [*self.machine.inside, CHECKOUT / "tests/peers/kafka/cluster.sh", *map(str, arguments)]
        )

    def start(self, *settings: str) -> None:
        listener = "PLAINTEXT://10.0.8.1{node}:{port}"
        self.run(
            "start",
            "4.4.0",
            3,
            BROKER_PORT,
            f"listeners={listener},CONTROLLER://127.0.0.1:{{controller_port}}",
            f"advertised.listeners={listener}",
            f"offsets.topic.num.partitions={OFFSETS_PARTITIONS}",
            "transaction.state.log.num.partitions=3",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=1000",
            *settings,
        )


class Host(support.host.Host):
    """It has the ports of config/cluster.toml on a machine of its own."""

    def __init__(self, machine: Machine, work: Path, config: Path, settings: support.host.Settings) -> None:
        self.machine = machine
        self.address = self.machine.address
        self.admin, self.peer_address = f"{self.address}:9644", f"{self.address}:9645"
        self.running = False
        own = {"listener.bind": None, "admin.bind": None, "admin.token_file": "", "peer.advertised": self.peer_address}
        super().__init__(work, {**settings, **own}, [config], name=f"host{machine.subnet}", prefix=self.machine.inside)

    def spawn(self) -> None:
        super().spawn()
        self.running = True

    def use(self, executable: str | Path) -> None:
        """It applies from the next start."""
        self.words[len(self.machine.inside)] = str(executable)

    def end(self, signal: int) -> int:
        self.running = False
        self.process.send_signal(signal)
        try:
            return self.process.wait(PATIENCE_S)
        except subprocess.TimeoutExpired:
            raise Failure(f"{self.name} has not ended after signal {signal}") from None

    def cluster_status(self) -> dict[str, Any]:
        """Returns nothing if the host does not respond."""
        command = [str(MUSTER), "cluster", "status", "--json", "--server", f"{self.address}:9092"]
        return dict(json.loads(subprocess.run(command, capture_output=True, check=False).stdout or "{}"))

    def why_unready(self) -> str:
        try:
            response = self.http("GET", "/readyz", seconds=5)
            return "" if response.status == 200 else f"{self.name} is not ready: {response.text.strip()}"
        except (OSError, HTTPException) as error:
            return f"{self.name} does not respond: {error}"


class Site:
    """The machines of a run. A subclass starts the hosts and the clients."""

    hosts: list[Host]

    def __init__(self, work: Path) -> None:
        self.router = Router()
        self.brokers = Brokers()
        self.front = Machine(9)  # of HAProxy and the clients
        self._work = work
        self._others: dict[str, subprocess.Popen[bytes]] = {}
        subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", work / "tls"], check=True)
        self._settings: dict[str, object] = {
            "upstream.bootstrap.servers": self.brokers.bootstrap,
            "listener.advertised": f"{self.front.address}:9092",
            "offsets.topic.num.partitions": SHARDS,
            "peer.certificate": work / "tls/server.pem",
            "peer.key": work / "tls/server.key",
            "peer.ca": work / "tls/ca.pem",
            "group.initial.rebalance.delay.ms": 0,
        }

    def _every_host(self) -> list[Host]:
        return self.hosts

    def _start_balancer(self, config: str, addresses: list[str]) -> None:
        (path := self._work / "haproxy.cfg").write_text(config)
        hosts = {f"LB_HOST{number}": address for number, address in enumerate(addresses, 1)}
        self._start_in_front("haproxy", hosts, "haproxy", "-db", "-f", path)

    def _start_in_front(self, name: str, environment: dict[str, str], *command: object) -> None:
        with (self._work / f"{name}.out").open("w") as out:
            self._others[name] = subprocess.Popen(
                [*self.front.inside, *map(str, command)],
                stdin=subprocess.PIPE,
                stdout=out,
                stderr=out,
                env=os.environ | environment,
                bufsize=0,
            )

    def _follow(self) -> None:
        for name, process in (self._others | {host.name: host.process for host in self.hosts if host.running}).items():
            if process.poll() is not None:
                raise Failure(f"{name} has ended by itself with status {process.returncode}")

    def wait(self, obstacle: Callable[[], object], seconds: float = PATIENCE_S, pause: float = 0.05) -> None:
        """Waits until `obstacle` returns nothing. It fails as soon as a client or a process does."""

        def look() -> object:
            self._follow()
            return obstacle()

        try:
            wait_for("an obstacle to go", look, seconds, until=lambda what: not what, pause=pause)
        except TimedOut as timeout:
            raise Failure(timeout) from None

    def hold(self, seconds: float) -> None:
        until = time.monotonic() + seconds
        self.wait(lambda: time.monotonic() < until, seconds + PATIENCE_S)

    def owners(self, asked: Host) -> list[Host | None]:
        """Returns the host that serves each shard, as far as `asked` knows."""
        if not (table := asked.cluster_status()):
            return [None] * SHARDS
        if damaged := [shard["shard"] for shard in table["spaces"][0]["shards"] if shard["state"] == "damaged"]:
            raise LostState(f"the state of the shards {damaged} is lost")
        by_address = {host.peer_address: host for host in self._every_host()}
        by_id = {host["id"]: by_address[host["address"]] for host in table["hosts"]}
        return [by_id[shard["owner"]] if shard["state"] == "active" else None for shard in table["spaces"][0]["shards"]]

    def await_owners(self, hosts: list[Host], seconds: float = PATIENCE_S) -> None:
        """Waits until these hosts are ready, and agree that they serve all shards in equal parts."""

        def obstacle() -> str:
            tables = []
            for host in hosts:
                if why := host.why_unready():
                    return why
                tables.append(owners := self.owners(host))
                if owners != tables[0] or any(owners.count(one) != SHARDS // len(hosts) for one in hosts):
                    return f"{host.name} has the owners {[owner and owner.name for owner in owners]}"
            return ""

        self.wait(obstacle, seconds, pause=0.25)


class Deployment(Site):
    stayers: Stayers

    def __init__(self, work: Path, timeouts: Timeouts, unsafe_store: str | None, keeps_connections: bool) -> None:
        super().__init__(work)
        self.history = History(work / "history.jsonl")
        self.history.record("begin", utc=time.strftime("%FT%TZ", time.gmtime()))
        self._timeouts = timeouts
        self._balancer = BALANCER_CONFIG.read_text()
        if keeps_connections:
            self._balancer = self._balancer.replace(" on-marked-down shutdown-sessions", "")
        self._progress = Progress(SHARDS)
        self._results: list[Any] = []
        settings = self._settings | {
            "group.share.min.record.lock.duration.ms": 1000,
            "upstream.verdict.lifetime.ms": timeouts.verdict_ms,
        }
        for kind in ("consumer", "share", "streams"):
            for bound in ("", "min."):
                settings[f"group.{kind}.{bound}session.timeout.ms"] = timeouts.session_ms
        config = HOST_CONFIG
        if unsafe_store:
            library = json.dumps(str(BUILD / "bad_plugins/kafka_unsafe/kafka_unsafe.so"))
            text = f'{config.read_text()}\n[[plugin]]\nname = "unsafe"\npath = {library}\n'
            (config := work / "unsafe.toml").write_text(text)
            settings["bind.store"] = f"unsafe/{unsafe_store}"
        self.newcomer = Host(Machine(4), work, config, settings)
        self.hosts = [Host(Machine(number), work, config, settings) for number in (1, 2, 3)]

    def _every_host(self) -> list[Host]:
        return [*self.hosts, self.newcomer]

    def start(self) -> None:
        self._start_in_front(
            "clients",
            {"KIT_TIMEOUT": "0", "KIT_LOG": str(self._work / "clients.log")},
            CHECKOUT / "tests/clients/run-java.sh",
            f"{CHECKOUT}/tests/system/gateway/faults:{CHECKOUT}/tests/system/cluster/faults",
            "kit.Clients",
            self.history.path,
            f"{self.front.address}:9092",
            self.brokers.bootstrap,
            STATE_TOPIC,
            SHARDS,
        )
        self.brokers.start(
            "broker.session.timeout.ms=4000",
            "broker.heartbeat.interval.ms=1000",
            "leader.imbalance.check.interval.seconds=20",
        )
        for host in self.hosts:
            host.spawn()
        self.await_owners(self.hosts)
        self._start_balancer(self._balancer, [host.address for host in self.hosts])
        self.ask("start", self._timeouts.session_ms, self._timeouts.request_ms, *(host.address for host in self.hosts))
        self.stayers = Stayers(self.history, [host.address for host in self.hosts], SHARDS)
        self.await_progress()

    def _follow(self) -> None:
        for event in self.history.read():
            self._progress.add(event)
            if event["type"] == "done":
                self._results.append(event["result"])
            elif event["type"] == "failed":
                raise Failure(event["what"])
        super()._follow()

    def ask(self, *words: object) -> Any:
        """Gives a command to Clients.java and returns its result."""
        line, commands = " ".join(map(str, words)), self._others["clients"].stdin
        assert commands
        commands.write(f"{line}\n".encode())
        self.wait(lambda: not self._results and f"the clients have not finished '{line}'", 4 * PATIENCE_S, 0.02)
        return self._results.pop()

    def await_progress(self) -> None:
        """Waits until every workload has done work that did not exist before."""
        since = time.monotonic()
        ends: dict[str, int] = {}
        while len(ends) < 6:
            ends = self.ask("ends")
        self.wait(lambda: ", ".join(f"no progress of {name}" for name in self._progress.stuck(since, ends)))
