"""Members that heartbeat and commit twice a second, through a gateway and directly. Start it with probes.sh."""

import os
import statistics
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from support.host import Host
from support.kafka_wire import Connection, Message, trusting
from support.wait import wait_for

MEMBERS, SECONDS = int(os.environ.get("BENCH_MEMBERS", "20")), int(os.environ.get("BENCH_SECONDS", "40"))
TOPIC = "probed"


class Member:
    """The only member of its group, on a connection of its own."""

    def __init__(self, connection: Connection, group: str) -> None:
        self.connection, self.group, self.epoch = connection, group, 0
        self.latencies: list[float] = []
        wait_for("a coordinator", lambda: connection.call("FindCoordinator", {"Key": group}, 3)["ErrorCode"] == 0)
        wait_for(
            "the join",
            lambda: self.heartbeat(SubscribedTopicNames=[TOPIC], RebalanceTimeoutMs=60_000, TopicPartitions=[]),
        )

    def heartbeat(self, **fields: object) -> bool:
        request = {"GroupId": self.group, "MemberId": "only", "MemberEpoch": self.epoch, **fields}
        response = self.connection.call("ConsumerGroupHeartbeat", request, 1)
        self.epoch = max(self.epoch, response["MemberEpoch"])
        return not response["ErrorCode"]

    def work(self, in_transaction: bool) -> None:
        start = time.perf_counter()
        if not self.heartbeat():
            raise RuntimeError(f"a heartbeat of {self.group} failed")
        self.latencies.append((time.perf_counter() - start) * 1e6)
        commit: Message = {
            "GroupId": self.group,
            "MemberId": "only",
            "GenerationIdOrMemberEpoch": self.epoch,
            "Topics": [{"Name": TOPIC, "Partitions": [{"CommittedMetadata": ""}]}],
        }
        # No transaction is open, so this commit fails, but only after its rights were checked.
        if in_transaction:
            self.connection.call(
                "TxnOffsetCommit", commit | {"TransactionalId": self.group, "GenerationId": self.epoch}, 3
            )
        else:
            self.connection.call("OffsetCommit", commit, 9)


def compare(name: str, gateway: Host, connect: Callable[[bool], Connection], in_transaction: bool = False) -> None:
    """`connect` is told whether to go through the gateway."""
    through, direct = ([Member(connect(side), f"{name}-{side}-{n}") for n in range(MEMBERS)] for side in (True, False))

    def run(seconds: float) -> float:
        start = time.monotonic()
        for member in through + direct:
            member.latencies.clear()
        while time.monotonic() < start + seconds:
            for member in through + direct:
                member.work(in_transaction)
            time.sleep(0.5)
        return time.monotonic() - start

    def counts() -> list[float]:
        return [gateway.metric("muster_gateway_probes_total"), gateway.metric("muster_verdict_waits_total")]

    run(3)
    before, elapsed = counts(), run(SECONDS)
    probes, waits = (after - earlier for after, earlier in zip(counts(), before))
    own, peer = (statistics.median(us for member in side for us in member.latencies) for side in (through, direct))
    print(
        f"{name}: {probes / MEMBERS / elapsed * 10:.2f} probes per member in 10 s, {waits:.0f} waits for a verdict; "
        f"median heartbeat: Muster {own:.0f} us, Kafka {peer:.0f} us ({own / peer:.2f} times Kafka)",
        flush=True,
    )
    for member in through + direct:
        member.connection.close()


def main() -> None:
    certs, upstream = Path(os.environ["KAFKA_CERTS"]), os.environ["KAFKA_SECURED"]
    tls = trusting(certs / "ca.pem")
    Connection(os.environ["KAFKA_UPSTREAM"]).call(
        "CreateTopics",
        {"timeoutMs": 30_000, "Topics": [{"Name": TOPIC, "NumPartitions": 1, "ReplicationFactor": 1}]},
        7,
    )
    secured = {
        "listener.security": "SASL_SSL",
        "listener.certificate": certs / "server.pem",
        "listener.key": certs / "server.key",
        "upstream.security.protocol": "SASL_SSL",
        "upstream.ssl.ca.location": certs / "ca.pem",
        "upstream.sasl.username": "admin",
        "upstream.sasl.password.file": certs / "admin.password",
    }
    with tempfile.TemporaryDirectory() as name:
        with Host(Path(name), secured, ["--upstream", upstream], name="asking").start() as gateway:
            gateway.await_ready()
            for workload in "commits", "transactions":
                compare(
                    workload,
                    gateway,
                    lambda through: Connection(gateway.bootstrap if through else upstream, tls).log_in_with_plain(
                        "admin"
                    ),
                    workload == "transactions",
                )
        # A second Muster is the upstream that has neither logins nor an authorizer.
        with (
            Host(Path(name), {"group.initial.rebalance.delay.ms": 0}, name="open").start() as broker,
            Host(Path(name), {}, ["--upstream", broker.bootstrap], name="relaying").start() as gateway,
        ):
            broker.connect().call(
                "CreateTopics", {"Topics": [{"Name": TOPIC, "NumPartitions": 1, "ReplicationFactor": 1}]}, 7
            )
            gateway.await_ready()
            compare(
                "open",
                gateway,
                lambda through: Connection(gateway.bootstrap if through else os.environ["KAFKA_UPSTREAM"]),
            )


if __name__ == "__main__":
    main()
