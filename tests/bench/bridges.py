"""Times dry runs of isolated assignors on one large group: bridges.py WORK NAME[/ASSIGNOR]=PLUGIN... Start it with bridges.sh."""

import os
import re
import shutil
import statistics
import subprocess
import sys
from pathlib import Path

from support.host import BUILD, MUSTER, Host
from support.wait import wait_for
from system.bridges.faults import descendants

MEMBERS, RUNS = int(os.environ.get("BENCH_MEMBERS", "1000")), int(os.environ.get("BENCH_RUNS", "50"))
TOPICS = [f"topic-{n}" for n in range(10)]


def muster(host: Host, *arguments: str) -> None:
    subprocess.run([MUSTER, "group", *arguments, "--server", host.bootstrap], stdout=subprocess.DEVNULL, check=True)


def fill(host: Host) -> None:
    connection = host.connect()
    for topic in TOPICS:
        created = connection.call(
            "CreateTopics", {"Topics": [{"Name": topic, "NumPartitions": MEMBERS, "ReplicationFactor": 1}]}
        )
        assert created["Topics"][0]["ErrorCode"] == 0, created
    wait_for("a coordinator", lambda: connection.call("FindCoordinator", {"Key": "large"}, 3)["ErrorCode"] == 0)
    for member in range(MEMBERS):
        join = {
            "GroupId": "large",
            "MemberId": f"member-{member:015}",
            "RebalanceTimeoutMs": 3_600_000,
            "SubscribedTopicNames": TOPICS,
            "TopicPartitions": [],
        }
        wait_for("the join", lambda: connection.call("ConsumerGroupHeartbeat", join, 1)["ErrorCode"] == 0)
    muster(host, "rebalance", "large")


def run_ms(host: Host, assignor: str) -> float:
    """The host's own measure of one run, which includes the way to the child and back."""
    before = host.metric("muster_assignor_seconds_total")
    muster(host, "rebalance", "large", "--assignor", assignor, "--dry-run")
    return (host.metric("muster_assignor_seconds_total") - before) * 1000


def resident_mb(pids: set[int]) -> float:
    statuses = "".join(Path(f"/proc/{pid}/status").read_text() for pid in pids)
    return sum(map(int, re.findall(r"VmHWM:\s*(\d+)", statuses))) / 1024


def measure(work: Path, name: str, plugin: Path, assignor: str) -> tuple[float, float, float, float]:
    """Returns the first, median and slowest warm run, and the peak memory of the child with its runtime."""
    config = work / f"{name}.toml"
    config.write_text(f'[[plugin]]\nname = "{name}"\npath = "{plugin}"\nisolation = "process"\n')
    timeouts = {f"group.consumer.{limit}session.timeout.ms": 3_600_000 for limit in ("", "max.")}
    with Host(work, timeouts, [config], name=name).start() as host:
        host.await_ready()
        fill(host)
        times = [run_ms(host, f"{name}/{assignor}") for _ in range(2 * RUNS)]
        return (
            times[0],
            statistics.median(times[RUNS:]),
            max(times[RUNS:]),
            resident_mb(set(descendants(host.process.pid))),
        )


def main(work: Path, plugins: list[str]) -> None:
    native = Path(shutil.copy(BUILD / "plugins/uniform/uniform.so", work))
    rows = {"native": measure(work, "uniform", native, "uniform")}
    for names, _, path in (plugin.partition("=") for plugin in plugins):
        name, _, assignor = names.partition("/")
        rows[name] = measure(work, name, Path(path), assignor or name)
    print(f"{MEMBERS} members and {MEMBERS * len(TOPICS)} partitions, {RUNS} runs after as many to warm up")
    base = rows["native"][1]
    for name, (first, median, slowest, memory) in rows.items():
        print(
            f"{name:12} median {median:6.2f} ms ({median - base:+.2f} ms, {median / base:.1f} times native), "
            f"slowest {slowest:.1f} ms, first {first:.0f} ms, peak resident {memory:.0f} MB"
        )


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
