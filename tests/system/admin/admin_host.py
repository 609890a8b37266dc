"""The fixture of the tests in tests/system/admin: a real host, its admin listener and real clients.

    with Host(token="secret") as host:
        host.create_topic("orders", 4)
        host.consumer("readers", ["orders"])
        wait_for("a member", lambda: host.get(group_path("readers", "members"))["total"] == 1)

Every response is checked against host/admin/api/openapi.yaml. Run a script with run.sh.
"""
# mypy: disable-error-code="import-not-found,import-untyped"
import http.client
import importlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self, TypeVar
from urllib.parse import quote, urlencode

from admin_contract import CHECKOUT, check_response
from confluent_kafka import Consumer, Producer, ShareConsumer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

BUILD = Path(os.environ.get("MUSTER_BUILD", CHECKOUT / "build/release"))
MUSTER = BUILD / "bin/muster"
TIMEOUT_S = 60

# These make rebalances quick. A test's own settings override them.
QUICK_SETTINGS = {"group.initial.rebalance.delay.ms": "0", "group.streams.initial.rebalance.delay.ms": "0"} | {
    f"group.{protocol}.{name}": value
    for protocol in ("consumer", "share", "streams")
    for name, value in [("min.heartbeat.interval.ms", "100"), ("heartbeat.interval.ms", "100"),
                        ("assignment.interval.ms", "0")]
}

sys.path.append(str(CHECKOUT / "tests/system/security/acls"))
KAFKA_WIRE = importlib.import_module("kafka_wire")

T = TypeVar("T")


class HttpError(AssertionError):
    """A status other than 200."""


def wait_for(what: str, condition: Callable[[], T], seconds: float = TIMEOUT_S) -> T:
    """Returns the first true value of `condition`. An HttpError, such as the 404 of a new group, counts as false."""
    deadline = time.monotonic() + seconds
    while True:
        last: object
        try:
            last = value = condition()
            if value:
                return value
        except HttpError as error:
            last = error
        assert time.monotonic() < deadline, f"timed out after {seconds} s waiting for {what}; last seen: {last}"
        time.sleep(0.05)


def group_path(group: str | bytes, route: str = "") -> str:
    return f"/api/v1/groups/{quote(group, safe='')}" + (f"/{route}" if route else "")


@dataclass
class Response:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    @property
    def text(self) -> str:
        return self.body.decode()

    def value(self) -> Any:
        """Returns the parsed JSON, or the text of another content type. Raises HttpError unless the status is 200."""
        if self.status != 200:
            raise HttpError(f"status {self.status}: {self.text}")
        return json.loads(self.text) if self.headers.get_content_type() == "application/json" else self.text


class Member:
    """A confluent-kafka consumer that its own thread polls. It commits nothing unless its config says so.

    While `may_revoke` is cleared, the member blocks in its revocation callback and so holds a rebalance back.
    """

    def __init__(self, config: Mapping[str, Any], topics: Sequence[str], share: bool) -> None:
        self.owned: frozenset[tuple[str, int]] = frozenset()  # Stays empty in a share group.
        self.received = 0
        self.may_revoke = threading.Event()
        self.may_revoke.set()
        self._stopping = threading.Event()
        self._share = share
        self.client = (ShareConsumer if share else Consumer)(dict(config))
        callbacks = {} if share else {"on_assign": self._assigned, "on_revoke": self._revoked}
        self.client.subscribe(list(topics), **callbacks)
        self._thread = threading.Thread(target=self._poll, daemon=True)
        self._thread.start()

    def close(self) -> None:
        """Leaves the group. It may be called twice."""
        self.may_revoke.set()
        self._stopping.set()
        self._thread.join(TIMEOUT_S)
        assert not self._thread.is_alive(), "a consumer did not close"

    def _assigned(self, _: Any, partitions: Iterable[Any]) -> None:
        self.owned |= {(each.topic, each.partition) for each in partitions}

    def _revoked(self, _: Any, partitions: Iterable[Any]) -> None:
        self.may_revoke.wait()
        self.owned -= {(each.topic, each.partition) for each in partitions}

    def _poll(self) -> None:
        while not self._stopping.is_set():
            records = self.client.poll(0.1) if self._share else self.client.consume(100, 0.1)
            self.received += sum(record.error() is None for record in records)
        self.client.close()


class Host:
    """A `muster serve` on free loopback ports with an empty data directory. It is ready when the constructor returns.

    `settings` become --set options, and `arguments` go to `muster serve` as they are: a config file or --upstream.
    With `token`, admin.token_file is set and requests carry the token.
    """

    def __init__(self, settings: Mapping[str, object] | None = None, *, token: str | None = None,
                 arguments: Sequence[str] = ()) -> None:
        self.token = token
        self._admin_client: Any = None
        with ExitStack() as cleanup:
            self.work = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="muster-admin-")))
            options: dict[str, object] = {"listener.bind": "127.0.0.1:0", "admin.bind": "127.0.0.1:0",
                                          "host.data_dir": self.work / "data", **QUICK_SETTINGS, **(settings or {})}
            if token is not None:
                (self.work / "token").write_text(token)
                (self.work / "token").chmod(0o600)
                options["admin.token_file"] = self.work / "token"
            sets = [word for name, value in options.items() for word in ("--set", f"{name}={value}")]
            with open(self.work / "log", "wb") as log:
                self.process = subprocess.Popen([MUSTER, "serve", *arguments, *sets], stdout=log, stderr=log)
            cleanup.callback(self.process.wait)
            cleanup.callback(self.process.kill)
            self.bootstrap = wait_for("the Kafka listener", lambda: self._announced("listening on"))
            self.admin = wait_for("the admin listener", lambda: self._announced("admin on"))
            self.url = f"http://{self.admin}"
            wait_for("the host to be ready", lambda: self.get("/readyz"))
            self._cleanup = cleanup.pop_all()
        self._members: list[Member] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        if failure is not None:
            print(self.log()[-6000:])
        self.close()

    def close(self) -> None:
        """Closes the host's consumers and stops it. The host must still run, and must exit with 0."""
        with self._cleanup:
            closing = [threading.Thread(target=member.close) for member in self._members]
            for thread in closing:
                thread.start()
            for thread in closing:
                thread.join()
            self._admin_client = None
            assert self.process.poll() is None, f"the host ended during the test:\n{self.log()[-6000:]}"
            self.process.terminate()
            assert self.process.wait(TIMEOUT_S) == 0, f"the host failed to stop:\n{self.log()[-6000:]}"
            assert not re.search("runtime error: |Sanitizer: ", self.log()), self.log()

    @contextmanager
    def paused(self) -> Iterator[None]:
        self.process.send_signal(signal.SIGSTOP)
        try:
            # Its threads may still serve a request until the last of them has stopped.
            os.waitid(os.P_PID, self.process.pid, os.WSTOPPED)
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def log(self) -> str:
        return (self.work / "log").read_text(errors="replace")

    def request(self, method: str, target: str, headers: Mapping[str, str] | None = None, *,
                authorized: bool = True) -> Response:
        """Sends `target` as it is, and returns the response whatever its status."""
        token = {"Authorization": f"Bearer {self.token}"} if authorized and self.token else {}
        connection = http.client.HTTPConnection(self.admin, timeout=TIMEOUT_S)
        try:
            connection.request(method, target, headers={**token, **(headers or {})})
            raw = connection.getresponse()
            response = Response(raw.status, raw.headers, raw.read())
        finally:
            connection.close()
        check_response(method, target, response.status, response.headers.get("Content-Type", ""), response.body)
        return response

    def get(self, path: str, **query: object) -> Any:
        """Returns Response.value()."""
        return self.request("GET", _target(path, query)).value()

    def post(self, path: str, **query: object) -> Any:
        """Returns Response.value()."""
        return self.request("POST", _target(path, query)).value()

    def command(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Runs `muster WORDS` against this host."""
        return subprocess.run([MUSTER, *words, "--bootstrap-server", self.bootstrap], capture_output=True, text=True,
                              timeout=TIMEOUT_S, check=False)

    def admin_client(self) -> Any:
        if self._admin_client is None:
            self._admin_client = AdminClient({"bootstrap.servers": self.bootstrap})
        return self._admin_client

    def connect(self) -> Any:
        """Returns a kafka_wire.Connection, for requests that no client library sends. It is closed with the host."""
        connection = KAFKA_WIRE.Connection(self.bootstrap, None, None)
        self._cleanup.callback(connection.close)
        return connection

    def create_topic(self, name: str, partitions: int) -> None:
        self.admin_client().create_topics([NewTopic(name, partitions, 1)])[name].result(TIMEOUT_S)

    def set_group_config(self, group: str, name: str, value: str) -> None:
        entry = ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
        resource = ConfigResource(ResourceType.GROUP, group, incremental_configs=[entry])
        self.admin_client().incremental_alter_configs([resource])[resource].result(TIMEOUT_S)

    def produce(self, topic: str, counts: Mapping[int, int]) -> None:
        """Appends counts[partition] records to each partition."""
        errors: list[Any] = []
        producer = Producer({"bootstrap.servers": self.bootstrap})
        producer.list_topics(topic, TIMEOUT_S)
        for partition, count in counts.items():
            for number in range(count):
                producer.produce(topic, str(number), partition=partition,
                                 on_delivery=lambda error, _: errors.append(error))
        assert producer.flush(TIMEOUT_S) == 0 and not any(errors), f"cannot produce to {topic}: {set(map(str, errors))}"

    def commit(self, group: str, topic: str, offsets: Mapping[int, int]) -> None:
        """Commits offsets[partition] for a group that has no members."""
        consumer = Consumer({"bootstrap.servers": self.bootstrap, "group.id": group})
        try:
            consumer.commit(offsets=[TopicPartition(topic, *each) for each in offsets.items()], asynchronous=False)
        finally:
            consumer.close()

    def consumer(self, group: str, topics: Sequence[str], protocol: str = "consumer",
                 config: Mapping[str, Any] | None = None) -> Member:
        """Starts a member with the protocol "consumer", "classic" or "share". It is closed with the host."""
        own: dict[str, Any] = {"bootstrap.servers": self.bootstrap, "group.id": group}
        if protocol != "share":
            own |= {"group.protocol": protocol, "enable.auto.commit": False, "auto.offset.reset": "earliest"}
        if protocol == "classic":
            own["heartbeat.interval.ms"] = 100
        self._members.append(Member({**own, **(config or {})}, topics, share=protocol == "share"))
        return self._members[-1]

    def _announced(self, prefix: str) -> str:
        assert self.process.poll() is None, f"the host ended during its start:\n{self.log()}"
        found = re.search(rf"^{prefix} (\S+:\d+)\s", self.log(), re.MULTILINE)
        return found[1] if found else ""


def _target(path: str, query: Mapping[str, object]) -> str:
    return f"{path}?{urlencode(query, quote_via=quote)}" if query else path
