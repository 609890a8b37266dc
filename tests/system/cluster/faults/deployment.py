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
# Far above any recovery that works, so that a busy machine does not fail the test.
PATIENCE_S = 120


@dataclass(frozen=True)
class Timeouts:
    session_ms: int
    request_ms: int
    verdict_ms: int | None = None


class Brokers:
    def __init__(self) -> None:
        self.machine = Machine(8, count=3)
        self.addresses = dict(enumerate(self.machine.addresses, 1))
        self.bootstrap = ",".join(f"{address}:{BROKER_PORT + node - 1}" for node, address in self.addresses.items())

    def run(self, *arguments: object) -> bytes:
        return subprocess.check_output(
            [*self.machine.inside, CHECKOUT / "tests/peers/kafka/cluster.sh", *map(str, arguments)]
        )

    def start(self) -> None:
        listener = "PLAINTEXT://10.0.8.1{node}:{port}"
        self.run(
            "start",
            "4.4.0",
            3,
            BROKER_PORT,
            f"listeners={listener},CONTROLLER://127.0.0.1:{{controller_port}}",
            f"advertised.listeners={listener}",
            "offsets.topic.num.partitions=5",
            "transaction.state.log.num.partitions=3",
            "broker.session.timeout.ms=4000",
            "broker.heartbeat.interval.ms=1000",
            "leader.imbalance.check.interval.seconds=20",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=1000",
        )


class Host(support.host.Host):
    """It has the ports of config/cluster.toml on a machine of its own."""

    def __init__(self, number: int, work: Path, config: Path, settings: support.host.Settings) -> None:
        self.machine = Machine(number)
        self.address = self.machine.address
        self.admin, self.peer_address = f"{self.address}:9644", f"{self.address}:9645"
        self.running = False
        own = {"listener.bind": None, "admin.bind": None, "peer.advertised": self.peer_address}
        super().__init__(work, {**settings, **own}, [config], name=f"host{number}", prefix=self.machine.inside)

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

    def why_unready(self) -> str:
        try:
            response = self.http("GET", "/readyz", seconds=5)
            return "" if response.status == 200 else f"{self.name} is not ready: {response.text.strip()}"
        except (OSError, HTTPException) as error:
            return f"{self.name} does not respond: {error}"


class Deployment:
    stayers: Stayers

    def __init__(self, work: Path, timeouts: Timeouts, unsafe_store: str | None, keeps_connections: bool) -> None:
        self.router = Router()
        self.brokers = Brokers()
        self.front = Machine(9)  # of HAProxy and the clients
        self.history = History(work / "history.jsonl")
        self.history.record("begin", utc=time.strftime("%FT%TZ", time.gmtime()))
        self._work, self._timeouts = work, timeouts
        self._balancer = CHECKOUT / "config/haproxy.cfg"
        if keeps_connections:
            text = self._balancer.read_text().replace(" on-marked-down shutdown-sessions", "")
            (balancer := work / "haproxy.cfg").write_text(text)
            self._balancer = balancer
        self._progress = Progress(SHARDS)
        self._results: list[Any] = []
        self._others: dict[str, subprocess.Popen[bytes]] = {}
        settings = {
            "upstream.bootstrap.servers": self.brokers.bootstrap,
            "listener.advertised": f"{self.front.address}:9092",
            "offsets.topic.num.partitions": SHARDS,
            "peer.certificate": work / "tls/server.pem",
            "peer.key": work / "tls/server.key",
            "peer.ca": work / "tls/ca.pem",
            "group.initial.rebalance.delay.ms": 0,
            "group.share.min.record.lock.duration.ms": 1000,
            "upstream.verdict.lifetime.ms": timeouts.verdict_ms,
        }
        for kind in ("consumer", "share", "streams"):
            for bound in ("", "min."):
                settings[f"group.{kind}.{bound}session.timeout.ms"] = timeouts.session_ms
        config = CHECKOUT / "config/cluster.toml"
        if unsafe_store:
            library = json.dumps(str(BUILD / "bad_plugins/kafka_unsafe/kafka_unsafe.so"))
            text = f'{config.read_text()}\n[[plugin]]\nname = "unsafe"\npath = {library}\n'
            (config := work / "unsafe.toml").write_text(text)
            settings["bind.store"] = f"unsafe/{unsafe_store}"
        self.newcomer = Host(4, work, config, settings)
        self.hosts = [Host(number, work, config, settings) for number in (1, 2, 3)]

    def start(self) -> None:
        subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", self._work / "tls"], check=True)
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
        self.brokers.start()
        for host in self.hosts:
            host.spawn()
        self.await_owners(self.hosts)
        self._start_in_front(
            "haproxy",
            {f"LB_{host.name.upper()}": host.address for host in self.hosts},
            "haproxy",
            "-db",
            "-f",
            self._balancer,
        )
        self.ask("start", self._timeouts.session_ms, self._timeouts.request_ms, *(host.address for host in self.hosts))
        self.stayers = Stayers(self.history, [host.address for host in self.hosts], SHARDS)
        self.await_progress()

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
        for event in self.history.read():
            self._progress.add(event)
            if event["type"] == "done":
                self._results.append(event["result"])
            elif event["type"] == "failed":
                raise Failure(event["what"])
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
        self.wait(lambda: time.monotonic() < until)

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

    def owners(self, asked: Host) -> list[Host | None]:
        """Returns the host that serves each shard, as far as `asked` knows."""
        status = subprocess.run(
            [MUSTER, "cluster", "status", "--json", "--server", f"{asked.address}:9092"],
            capture_output=True,
            check=False,
        )
        if not status.stdout:
            return [None] * SHARDS
        table = json.loads(status.stdout)
        if damaged := [shard["shard"] for shard in table["spaces"][0]["shards"] if shard["state"] == "damaged"]:
            raise LostState(f"the state of the shards {damaged} is lost")
        by_address = {host.peer_address: host for host in [*self.hosts, self.newcomer]}
        by_id = {host["id"]: by_address[host["address"]] for host in table["hosts"]}
        return [by_id[shard["owner"]] if shard["state"] == "active" else None for shard in table["spaces"][0]["shards"]]

    def await_owners(self, hosts: list[Host]) -> None:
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

        self.wait(obstacle, pause=0.25)
