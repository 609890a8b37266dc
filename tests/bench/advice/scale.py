"""The time, memory and requests of the advice for 1,000 groups, whose members speak the protocol but read no records."""

import json
import re
import socket
import struct
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

from bench.workloads.results import Json
from support.host import MUSTER
from support.kafka_cluster import KafkaCluster
from support.kafka_wire import SCHEMAS, Connection, errors_in, read_frame
from support.proxy import Proxy
from support.record_batch import BATCH
from support.wait import TIMEOUT_S, wait_for
from system.admin.wire_members import checked, join_consumer_group

GROUPS, TOPICS, PARTITIONS = 1000, 20, 8
OFFSETS_PARTITIONS = 5
COMMIT_S, HEARTBEAT_S, WARM_UP_S = 5, 20, 30
MOST_S, MOST_MB = 120, 200
NAMES = [f"topic-{number}" for number in range(TOPICS)]
ONE_RECORD_EACH = {
    "Acks": 1,
    "TimeoutMs": 1000 * TIMEOUT_S,
    "TopicData": [
        {"Name": name, "PartitionData": [{"Index": n, "Records": BATCH} for n in range(PARTITIONS)]} for name in NAMES
    ],
}
API_NAMES = {s["apiKey"]: name.removesuffix("Request") for name, s in SCHEMAS.items() if name.endswith("Request")}

# Receives the response to a request that was sent. Many requests are in flight at once, or the members would be late.
Receive = Callable[[], object]


def receive(connection: Connection) -> Json:
    response = connection.receive()
    assert not errors_in(response), response
    return response


def complete(requests: list[Receive]) -> None:
    for receive_response in requests:
        receive_response()


class CountingProxy(Proxy):
    def __init__(self, target_port: int, port: int) -> None:
        self.requests: list[str] = []
        super().__init__(target_port, socket.create_server(("127.0.0.1", port)))

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        while True:
            frame = read_frame(source)
            if source.getsockname()[1] == self.port:
                self.requests.append(API_NAMES[int.from_bytes(frame[4:6])])
            sink.sendall(frame)


class Member:
    """It commits the share `speed` of its partitions' records, of which each gets one a second."""

    def __init__(self, connection: Connection, group: str, name: str, topic: str, speed: float, protocol: str) -> None:
        self._connection, self._group, self._topic, self._speed = connection, group, topic, speed
        self._is_classic = protocol == "classic"
        self._assignment: list[Json] = []
        if self._is_classic:
            self._id, self._epoch = self._join_classic()
            self.partitions = list(range(PARTITIONS))
        else:
            self._id = f"{group}-{name}"
            self._follow(join_consumer_group(connection, group, self._id, topic))

    def _join_classic(self) -> tuple[str, int]:
        topics = struct.pack(">hih", 0, 1, len(self._topic)) + self._topic.encode()
        no_user_data = struct.pack(">i", -1)
        request = {
            "GroupId": self._group,
            "SessionTimeoutMs": 300_000,
            "RebalanceTimeoutMs": 300_000,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "range", "Metadata": topics + no_user_data}],
        }
        joined = checked(self._connection.call("JoinGroup", request, 3))
        everything = topics + struct.pack(f">{1 + PARTITIONS}i", PARTITIONS, *range(PARTITIONS)) + no_user_data
        assignments = [{"MemberId": joined["MemberId"], "Assignment": everything}]
        checked(self._connection.call("SyncGroup", joined | {"GroupId": self._group, "Assignments": assignments}, 2))
        return joined["MemberId"], joined["GenerationId"]

    def _follow(self, response: Json) -> None:
        self._epoch = response["MemberEpoch"]
        if response["Assignment"] is not None:
            self._assignment = response["Assignment"]["TopicPartitions"]
        self.partitions = [number for topic in self._assignment for number in topic["Partitions"]]

    def heartbeat(self) -> Receive:
        """A classic member needs none, because its commits keep its session alive."""
        if self._is_classic:
            return lambda: None
        request = {"GroupId": self._group, "MemberId": self._id, "MemberEpoch": self._epoch}
        self._connection.send("ConsumerGroupHeartbeat", request | {"TopicPartitions": self._assignment})
        return lambda: self._follow(receive(self._connection))

    def commit(self, produced: int) -> Receive:
        offsets = [{"PartitionIndex": n, "CommittedOffset": int(produced * self._speed)} for n in self.partitions]
        request = {
            "GroupId": self._group,
            "MemberId": self._id,
            "GenerationIdOrMemberEpoch": self._epoch,
            "Topics": [{"Name": self._topic, "Partitions": offsets}],
        }
        self._connection.send("OffsetCommit", request, 9)
        return lambda: receive(self._connection)


def form(connections: list[Connection]) -> list[Member]:
    """Half of the groups are classic with one member, and half use KIP-848 with two. A fifth of each fall behind."""
    connection = connections[0]
    wait_for("a coordinator", lambda: not errors_in(connection.call("FindCoordinator", {"Key": "any"}, 3)))
    one_of_each_partition = {"Groups": [{"GroupId": str(number)} for number in range(OFFSETS_PARTITIONS)]}
    wait_for("its load", lambda: not errors_in(connection.call("OffsetFetch", one_of_each_partition, 8)))
    classic: list[Member] = []
    pairs: list[Member] = []
    for index in range(GROUPS // 2):
        connection = connections[index % len(connections)]
        topic, speed = NAMES[index % TOPICS], 1 if index % 5 else 0.4
        classic.append(Member(connection, f"classic-{index}", "a", topic, speed, "classic"))
        for name, own_speed in ("a", speed), ("b", 1):
            pairs.append(Member(connection, f"consumer-{index}", name, topic, own_speed, "consumer"))

    def are_even() -> bool:
        complete([member.heartbeat() for member in pairs])
        return all(len(member.partitions) == PARTITIONS // 2 for member in pairs)

    wait_for("the groups to form", are_even, 2 * TIMEOUT_S)
    return classic + pairs


def drive(members: list[Member], connection: Connection, stopping: threading.Event) -> float:
    """Returns the longest delay of a second's work after the warm-up."""
    start, second, most_late_s = time.monotonic(), 0, 0.0
    while not stopping.wait(start + second - time.monotonic()):
        if second >= WARM_UP_S:
            most_late_s = max(most_late_s, time.monotonic() - start - second)
        assert not errors_in(response := connection.call("Produce", ONE_RECORD_EACH, 9)), response
        complete([member.commit(second + 1) for member in members[second % COMMIT_S :: COMMIT_S]])
        complete([member.heartbeat() for member in members[second % HEARTBEAT_S :: HEARTBEAT_S]])
        second += 1
    return most_late_s


def advise(server: str, output: Path) -> tuple[float, float]:
    """Returns its seconds and its peak memory in MB. The peak in a child's rusage would include that of this process."""
    start, peak_kb = time.monotonic(), 0
    with (
        output.open("w") as file,
        subprocess.Popen([MUSTER, "group", "advise", "--json", "--server", server], stdout=file) as command,
    ):
        while command.poll() is None:
            if found := re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{command.pid}/status").read_text()):
                peak_kb = int(found[1])
            if time.monotonic() - start > 5 * MOST_S:
                command.kill()
            time.sleep(0.02)
    assert command.returncode == 0, f"the advice ended with {command.returncode}"
    return time.monotonic() - start, peak_kb * 1024 / 1e6


def run(cleanup: ExitStack, work: Path, port: int, save: Callable[[object], None]) -> list[str]:
    """Returns the missed targets."""
    proxy = cleanup.enter_context(closing(CountingProxy(port + 20, port + 30)))
    inner = "PLAINTEXT://127.0.0.1:{port},"
    settings = {
        "listeners": inner + "CONTROLLER://127.0.0.1:{controller_port},COUNTED://127.0.0.1:{spare_port}",
        "advertised.listeners": f"{inner}COUNTED://{proxy.address}",
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,COUNTED:PLAINTEXT",
        "offsets.topic.num.partitions": OFFSETS_PARTITIONS,
        "log.message.timestamp.type": "LogAppendTime",
        "group.consumer.session.timeout.ms": 60_000,  # The first members send nothing while the others join.
    }
    [kafka] = KafkaCluster(cleanup, port, 1, settings).addresses
    connection, *others = (cleanup.enter_context(closing(Connection(kafka))).negotiate() for _ in range(32))
    topics = [{"Name": name, "NumPartitions": PARTITIONS, "ReplicationFactor": 1} for name in NAMES]
    assert not errors_in(connection.call("CreateTopics", {"Topics": topics, "timeoutMs": 1000 * TIMEOUT_S}))
    members = form(others)

    stopping = threading.Event()
    with ThreadPoolExecutor(1) as thread:
        driver = thread.submit(drive, members, connection, stopping)
        try:
            time.sleep(WARM_UP_S)
            took_s, peak_mb = advise(proxy.address, work / "advice.json")
        finally:
            stopping.set()
    most_late_s, advice, requests = driver.result(), json.loads((work / "advice.json").read_text()), proxy.requests
    save({"took_s": took_s, "peak_mb": peak_mb, "requests": Counter(requests), **advice})

    def counted(names: list[str]) -> str:
        return ", ".join(f"{count:,} {name}" for name, count in Counter(names).most_common())

    print(f"The advice for {len(advice['groups']):,} groups took {took_s:.0f} s and {peak_mb:.0f} MB.")
    print(f"It sampled for {advice['sampled_s']:.0f} s, and sent {len(requests):,} requests: {counted(requests)}.")
    print(f"Verdicts: {counted([group['verdict'] for group in advice['groups']])}. A fifth are falling behind.")
    print(f"The members were at most {most_late_s:.1f} s late.")
    targets = {
        f"the advice does not cover {GROUPS:,} groups": len(advice["groups"]) == GROUPS,
        f"the advice took {MOST_S} s or more": took_s < MOST_S,
        f"the advice took {MOST_MB} MB or more": peak_mb < MOST_MB,
        f"the members were over {COMMIT_S} s late": most_late_s <= COMMIT_S,
    }
    return [miss for miss, is_met in targets.items() if not is_met]
