"""The fixture of the tests in tests/system/admin: a real host, its admin listener and real clients.

    with Host(token="secret") as host:
        host.create_topic("orders", 4)
        host.consumer("readers", ["orders"])
        wait_for("a member", lambda: host.get(group_path("readers", "members"))["total"] == 1)

Every response is checked against host/admin/api/openapi.yaml. Run a script with run.sh.
"""

# mypy: disable-error-code="import-not-found,import-untyped"
import json
import re
import tempfile
import threading
from collections.abc import Iterable, Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

import support.host
from confluent_kafka import Consumer, Producer, ShareConsumer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType
from support.host import Settings
from support.ports import reserved_port
from support.wait import TIMEOUT_S, NotYet, wait_for
from system.admin.admin_contract import check_response

# These make rebalances quick. A test's own settings override them.
QUICK_SETTINGS = {"group.initial.rebalance.delay.ms": "0", "group.streams.initial.rebalance.delay.ms": "0"} | {
    f"group.{protocol}.{name}": value
    for protocol in ("consumer", "share", "streams")
    for name, value in [
        ("min.heartbeat.interval.ms", "100"),
        ("heartbeat.interval.ms", "100"),
        ("assignment.interval.ms", "0"),
    ]
}


def group_path(group: str | bytes, route: str = "") -> str:
    return f"/api/v1/groups/{quote(group, safe='')}" + (f"/{route}" if route else "")


class Response(support.host.Response):
    def value(self) -> Any:
        """Returns the parsed JSON, or the text of another content type. Another status than 200 raises NotYet."""
        if self.status != 200:
            raise NotYet(f"status {self.status}: {self.text}")
        return json.loads(self.text) if self.headers.get_content_type() == "application/json" else self.text


class Member:
    """A confluent-kafka consumer that its own thread polls. It commits nothing unless its config says so.

    While `may_revoke` is cleared, the member blocks in its revocation callback and so holds a rebalance back.
    """

    def __init__(self, config: Mapping[str, Any], topics: Sequence[str], share: bool) -> None:
        self.owned: frozenset[tuple[str, int]] = frozenset()  # Stays empty in a share group.
        self.received = 0
        self.errors: list[str] = []  # Those that a poll has returned.
        self.offsets: dict[int, list[int]] = {}  # Those that it has received, by partition.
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
            for record in records:
                if record.error() is None:
                    self.offsets.setdefault(record.partition(), []).append(record.offset())
                else:
                    self.errors.append(record.error().str())
            self.received += sum(record.error() is None for record in records)
        self.client.close()


class Host(support.host.Host):
    """A host in a temporary directory, with quick rebalances and with clients. It is ready when the constructor returns.

    With `token`, admin.token_file is set and requests carry the token.
    """

    def __init__(
        self, settings: Settings | None = None, *, token: str | None = None, arguments: Sequence[str] = ()
    ) -> None:
        self.token = token
        self._admin_client: Any = None
        self._members: list[Member] = []
        with ExitStack() as cleanup:
            work = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="muster-admin-")))
            options = {**QUICK_SETTINGS, **(settings or {})}
            if token is not None:
                (work / "token").write_text(token)
                (work / "token").chmod(0o600)
                options["admin.token_file"] = work / "token"
            super().__init__(work, options, arguments)
            cleanup.callback(self.start().kill)
            self.url = f"http://{self.admin}"
            wait_for("the host to be ready", lambda: self.get("/readyz"))
            self._cleanup.push(cleanup.pop_all())

    def stop(self) -> None:
        """Closes the host's consumers first."""
        closing = [threading.Thread(target=member.close) for member in self._members]
        for thread in closing:
            thread.start()
        for thread in closing:
            thread.join()
        self._admin_client = None
        super().stop()

    def crash_and_restart(self) -> None:
        """Kills the host and starts it again on the same ports, so that its clients come back."""
        self.kill()
        if "listener.bind=127.0.0.1:0" in self.words:
            self.words[self.words.index("listener.bind=127.0.0.1:0")] = f"listener.bind={self.bootstrap}"
            # A node would get a port after the listener's, which an outgoing connection may have.
            if ports := re.findall(r"opened a port for an upstream node .*node=(\d+) port=(\d+)", self.log()):
                self.words += ["--set", "listener.node_ports=" + ",".join(map(":".join, ports))]
            for port in {self.port, *(int(port) for _, port in ports)}:
                self._cleanup.enter_context(reserved_port(port))
        self.start()
        self.url = f"http://{self.admin}"
        wait_for("the host to be ready", lambda: self.get("/readyz"))

    def request(
        self, method: str, target: str, headers: Mapping[str, str] | None = None, *, authorized: bool = True
    ) -> Response:
        """As `http`, with the token, and checks the response against the contract."""
        token = {"Authorization": f"Bearer {self.token}"} if authorized and self.token else {}
        response = Response(**vars(self.http(method, target, {**token, **(headers or {})})))
        check_response(method, target, response.status, response.headers.get("Content-Type", ""), response.body)
        return response

    def get(self, path: str, **query: object) -> Any:
        """Returns Response.value()."""
        return self.request("GET", _target(path, query)).value()

    def post(self, path: str, **query: object) -> Any:
        """Returns Response.value()."""
        return self.request("POST", _target(path, query)).value()

    def admin_client(self) -> Any:
        if self._admin_client is None:
            self._admin_client = AdminClient({"bootstrap.servers": self.bootstrap})
        return self._admin_client

    def create_topic(self, name: str, partitions: int) -> None:
        self.admin_client().create_topics([NewTopic(name, partitions, 1)])[name].result(TIMEOUT_S)

    def set_group_config(self, group: str, name: str, value: str) -> None:
        entry = ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
        resource = ConfigResource(ResourceType.GROUP, group, incremental_configs=[entry])
        self.admin_client().incremental_alter_configs([resource])[resource].result(TIMEOUT_S)

    def produce(self, topic: str, counts: Mapping[int, int], timestamp_ms: int = 0) -> None:
        """Appends counts[partition] records to each partition. Their timestamp is the present unless it is given."""
        errors: list[Any] = []
        producer = Producer({"bootstrap.servers": self.bootstrap})
        producer.list_topics(topic, TIMEOUT_S)
        for partition, count in counts.items():
            for number in range(count):
                producer.produce(
                    topic,
                    str(number),
                    partition=partition,
                    timestamp=timestamp_ms,
                    on_delivery=lambda error, _: errors.append(error),
                )
        assert producer.flush(TIMEOUT_S) == 0 and not any(errors), f"cannot produce to {topic}: {set(map(str, errors))}"

    def commit(self, group: str, topic: str, offsets: Mapping[int, int]) -> None:
        """Commits offsets[partition] for a group that has no members."""
        consumer = Consumer({"bootstrap.servers": self.bootstrap, "group.id": group})
        try:
            consumer.commit(offsets=[TopicPartition(topic, *each) for each in offsets.items()], asynchronous=False)
        finally:
            consumer.close()

    def consumer(
        self, group: str, topics: Sequence[str], protocol: str = "consumer", config: Mapping[str, Any] | None = None
    ) -> Member:
        """Starts a member with the protocol "consumer", "classic" or "share". It is closed with the host."""
        own: dict[str, Any] = {"bootstrap.servers": self.bootstrap, "group.id": group}
        if protocol != "share":
            own |= {"group.protocol": protocol, "enable.auto.commit": False, "auto.offset.reset": "earliest"}
        if protocol == "classic":
            own["heartbeat.interval.ms"] = 100
        self._members.append(Member({**own, **(config or {})}, topics, share=protocol == "share"))
        return self._members[-1]


def _target(path: str, query: Mapping[str, object]) -> str:
    return f"{path}?{urlencode(query, quote_via=quote)}" if query else path
