"""Lets groups, topics and assignors come and go in waves, and reads a host's series and memory at rest. See churn.sh."""

import os
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from bench.churn.lives import RECORDS, SESSION_MS, Life, Stage, Steps, ask, run
from support.host import Host
from support.kafka_codes import GROUP_CONFIG
from support.record_batch import batch
from support.wait import wait_for
from system.faults.reload.deployments import command, configuration, script

WAVE = 1000  # groups
PIPELINE = 200  # groups at a time
GOAL_BYTES = 2_000_000
# The metadata follows within seconds. A gateway remembers an idle group's coordinator for up to 90 s.
REST_S = {"embedded": 5, "gateway": 90}
BATCHES = [batch(key) for key in (b"a", b"b", b"a")[:RECORDS]]
COMMON = {"offsets.retention.minutes": 1, "offsets.retention.check.interval.ms": 5000, "log.level": "error"}
QUICK_GROUPS = {
    "group.initial.rebalance.delay.ms": 0,
    "group.streams.initial.rebalance.delay.ms": 0,
    "host.reassignments_per_second": 10_000,
    **{
        f"group.{kind}.{name}": value
        for kind in ("consumer", "share", "streams")
        for name, value in {
            "session.timeout.ms": SESSION_MS,
            "min.session.timeout.ms": SESSION_MS,
            "assignment.interval.ms": 0,
        }.items()
    },
}


class Churn:
    def __init__(self, host: Host) -> None:
        host.await_ready()
        self.host, self.connection, self.groups = host, host.connect(), 0
        self.topics: list[tuple[float, str]] = []  # with the time until which each stays
        self.do(ask("FindCoordinator", {"CoordinatorKeys": ["group-0"]}))

    def do(self, steps: Steps) -> None:
        run(self.connection, [steps])

    def reload(self, *assignors: str) -> None:
        configure(self.host.work, *assignors)
        command(self.host, "reload")

    def create_topics(self, stage: Stage) -> Steps:
        letters = [{"Name": "errors.deadletterqueue.group.enable", "Value": "true"}]
        forever = [{"Name": "retention.ms", "Value": "-1"}]  # The records' timestamps are of 1970.
        topics = [
            {"Name": name, "NumPartitions": 1, "ReplicationFactor": 1, "Configs": configs}
            for name, configs in ((stage.topic, forever), (f"dlq.{stage.topic}", letters + forever))
        ]
        created = yield from ask("CreateTopics", {"Topics": topics, "timeoutMs": 30_000})
        stage.topic_id = next(topic["TopicId"] for topic in created["Topics"] if topic["Name"] == stage.topic)
        for records in BATCHES:
            data = [{"Name": stage.topic, "PartitionData": [{"Records": records}]}]
            yield from ask("Produce", {"Acks": 1, "TopicData": data})
        return created

    def delete_topics(self, now: float) -> None:
        """Every other topic stays until its groups have expired, and the rest take their offsets with them."""
        for due, name in sorted(self.topics):
            if due <= now:
                self.topics.remove((due, name))
                self.do(ask("DeleteTopics", {"TopicNames": [name, f"dlq.{name}"], "TimeoutMs": 30_000}))

    def wave(self) -> None:
        number = self.groups // WAVE
        stage = Stage(f"topic-{number}", b"", f"mine{number}")
        self.do(self.create_topics(stage))
        self.reload(stage.assignor)
        lives = [Life(self.groups + at, stage) for at in range(WAVE)]
        self.groups += WAVE
        for at in range(0, WAVE, PIPELINE):
            run(self.connection, (life.kind() for life in lives[at : at + PIPELINE]))
        self.series()  # A scrape surveys the lag.
        run(self.connection, (life.end() for life in lives))
        self.topics.append((time.monotonic() + number % 2 * 100, stage.topic))
        self.delete_topics(time.monotonic())

    def series(self) -> set[str]:
        lines = self.host.http("GET", "/metrics").text.splitlines()
        return {line.rpartition(" ")[0] for line in lines if not line.startswith("#")}

    def least_allocated(self) -> float:
        """A store's write buffer fills and empties, so this writes 10 MB and returns the lowest reading."""
        readings = []
        for _ in range(100):
            for _ in range(25):
                config = {"Name": "lag.watched.topics", "Value": ",".join(os.urandom(100).hex() for _ in range(20))}
                resource = {"ResourceType": GROUP_CONFIG, "ResourceName": "filler", "Configs": [config]}
                self.do(ask("IncrementalAlterConfigs", {"Resources": [resource]}))
            readings.append(self.host.metric("muster_allocated_bytes"))
        assert min(readings) > 0, "the host does not use jemalloc, so it cannot tell its allocated memory"
        return min(readings)

    def rest_after(self, groups: int, rest_s: float) -> tuple[set[str], float]:
        while self.groups < groups:
            self.wave()
        self.reload()
        wait_for(
            "all groups to expire",
            lambda: self.connection.call("ListGroups", {})["Groups"][:5],
            180,
            until=lambda listed: not listed,
            pause=1,
        )
        self.delete_topics(float("inf"))
        time.sleep(rest_s)
        allocated = self.least_allocated()
        series = self.series()
        print(f"{self.host.name:9}{self.groups:8} groups {len(series):6} series {allocated / 1e6:7.2f} MB", flush=True)
        return series, allocated


def configure(work: Path, *assignors: str) -> Path:
    """Each assignor keeps a memo, and fails for some groups, which then use the fallback."""
    paths = [work / f"{name}.py" for name in assignors]
    for path in paths:
        path.write_text(script("group.remember(group.id.encode() * 50); assert not group.id.endswith('13')"))
    config = work / "muster.toml"
    config.write_text(
        configuration(paths, consumer=["uniform", "lag-aware", *assignors], streams=["sticky", "lag-aware"])
    )
    return config


def measure(mode: str, groups: int) -> bool:
    with tempfile.TemporaryDirectory() as folder, ExitStack() as hosts:
        work = Path(folder)
        settings: dict[str, object] = {**COMMON, **QUICK_GROUPS}
        arguments: list[object] = [configure(work)]
        if mode == "gateway":
            upstream_settings = {**COMMON, "group.initial.rebalance.delay.ms": 0, "store.sync": "os"}
            upstream = hosts.enter_context(Host(work, upstream_settings, name="upstream").start())
            upstream.await_ready()
            arguments += ["--upstream", upstream.bootstrap]
            settings |= {"upstream.topic.deletion.delay.ms": 0}
            del settings["offsets.retention.minutes"]
        churn = Churn(hosts.enter_context(Host(work, settings | {"store.sync": "os"}, arguments, name=mode).start()))
        # An API or an error gets its series when it first occurs.
        warm_up = 2 * WAVE
        rest_s = REST_S[mode]
        first, _ = churn.rest_after(warm_up, REST_S["embedded"])
        _, half = churn.rest_after(warm_up + groups // 2, rest_s)
        last, end = churn.rest_after(warm_up + groups, rest_s)
    print(f"{mode}: {len(last) - len(first):+} series, and {(end - half) / 1e6:+.2f} MB in the second half")
    for name in sorted(last - first)[:20]:
        print("  new:", name)
    return len(last) <= len(first) and end - half < GOAL_BYTES


if __name__ == "__main__":
    # What a thread has freed into its cache would count as allocated.
    os.environ.setdefault("MALLOC_CONF", "tcache:false")
    count = next((int(word) for word in sys.argv[1:] if word.isdigit()), 100_000)
    modes = [word for word in sys.argv[1:] if not word.isdigit()] or list(REST_S)
    if not set(modes) <= set(REST_S):
        sys.exit("usage: churn.sh [GROUPS] [embedded|gateway]...")
    results = [measure(mode, count) for mode in modes]
    sys.exit(not all(results))
