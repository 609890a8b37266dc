"""Hosts in each mode, traffic that gives their metrics values, and a parser for their scrapes."""

# mypy: disable-error-code="import-not-found,import-untyped"
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

from confluent_kafka import AcknowledgeType, ShareConsumer
from support.host import BUILD, CHECKOUT, Settings
from support.wait import wait_for
from system.admin.admin_host import Host

FEW_SHARDS = {"offsets.topic.num.partitions": 4}


def require(*programs: str) -> None:
    # ./dev unpacks Prometheus there, but ctest may run without ./dev.
    os.environ["PATH"] += (
        f":{os.environ.get('MUSTER_CACHE') or os.path.expanduser('~/.cache/muster')}/prometheus/usr/bin"
    )
    for program in programs:
        if shutil.which(program) is None:
            sys.exit(subprocess.call([CHECKOUT / "tests/skip.sh", f"no {program}; install Debian's prometheus"]))


def scrape(host: Any) -> dict[str, float]:
    """Returns each value by the text before it, such as 'muster_api_requests_total{api="Fetch"}'."""
    samples = [line.rpartition(" ") for line in host.get("/metrics").splitlines() if not line.startswith("#")]
    return {series: float(value) for series, _, value in samples}


def families(text: str) -> list[str]:
    return re.findall(r"^# TYPE (\S+)", text, re.MULTILINE)


def bad_plugin(name: str) -> list[str]:
    """Returns the arguments that load a plugin of tests/bad_plugins."""
    return ["--plugin", str(BUILD / f"bad_plugins/{name}/{name}.so")]


def autoscaling_file(folder: Path, *patterns: str) -> str:
    file = folder / "autoscaling.toml"
    file.write_text(f"[[group]]\nmatch = {json.dumps(patterns)}\nconfig.autoscaling.enable = true\n")
    return str(file)


def start_gateway(stack: ExitStack, upstream: Any) -> Any:
    return stack.enter_context(Host(FEW_SHARDS, arguments=["--upstream", upstream.bootstrap]))


def start_deployment(
    stack: ExitStack, upstream: Any, size: int, own: Callable[[], Settings] = dict, file: str | None = None
) -> list[Any]:
    """`own` returns further settings for each host."""
    settings = FEW_SHARDS | {
        "cluster.name": "metrics",
        "peer.bind": "127.0.0.1:0",
        "host.backup_dir": "backups",
        "upstream.groups": "*",
    }
    arguments = [*filter(None, [file]), "--upstream", upstream.bootstrap]
    hosts = [stack.enter_context(Host({**settings, **own()}, arguments=arguments)) for _ in range(size)]

    def is_settled(host: Any) -> bool:
        now = scrape(host)
        return (
            now["muster_hosts"] == size
            and now['muster_shards_active{space="groups"}'] > 0
            and now['muster_shards_unavailable{space="groups"}'] == 0
        )

    wait_for("the hosts to share the shards", lambda: all(map(is_settled, hosts)))
    return hosts


def join(connection: Any, group: str, topic: str, assignor: str | None = None) -> int:
    """Joins a consumer group as member "m", and returns the error code."""
    connection.call("FindCoordinator", {"CoordinatorKeys": [group]})
    return int(
        connection.call(
            "ConsumerGroupHeartbeat",
            {
                "GroupId": group,
                "MemberId": "m",
                "RebalanceTimeoutMs": 60000,
                "SubscribedTopicNames": [topic],
                "ServerAssignor": assignor,
                "TopicPartitions": [],
            },
        )["ErrorCode"]
    )


def fail_jobs(host: Any, count: int, verdict: Any, metric: str = "muster_share_records_given_up_total") -> None:
    """Appends jobs to the topic "jobs". The share group "failing" gives each `verdict` until `metric` has counted them."""
    expected = host.metric(metric) + count
    host.set_group_config("failing", "share.auto.offset.reset", "earliest")
    host.produce("jobs", {0: count})
    config = {"bootstrap.servers": host.bootstrap, "group.id": "failing", "share.acknowledgement.mode": "explicit"}
    with closing(ShareConsumer(config | {"fetch.wait.max.ms": 50})) as worker:
        worker.subscribe(["jobs"])

        def work() -> Any:
            for job in worker.poll(0.05):
                worker.acknowledge(job, verdict)
            worker.commit_sync()
            return host.metric(metric)

        wait_for(f"{metric} to reach {expected}", work, until=lambda counted: counted == expected)


def start_busy_host(stack: ExitStack) -> Any:
    """Returns a host with a live group of each type, lag, failed jobs, a failed request and a failed assignor run."""
    host = stack.enter_context(
        Host(FEW_SHARDS | {"group.consumer.assignors": "uniform,assign_fails"}, arguments=bad_plugin("assign_fails"))
    )
    host.create_topic("orders", 2)
    host.produce("orders", {0: 10, 1: 10})
    host.commit('behind "by\\ 7"\n', "orders", {0: 3})
    host.commit("streams", "orders", {0: 3})
    connection = host.connect()
    for group in ("share", "ordered"):
        host.set_group_config(group, "share.auto.offset.reset", "earliest")
    host.set_group_config("ordered", "share.ordering", "key")
    members = [host.consumer(protocol, ["orders"], protocol) for protocol in ("consumer", "classic", "share")]
    members.append(host.consumer("ordered", ["orders"], "share"))
    host.set_group_config("streams", "streams.topology.replace", "rolling")
    for instance in "01":  # The second has another topology, and waits.
        streams = connection.call(
            "StreamsGroupHeartbeat",
            {
                "GroupId": "streams",
                "MemberId": instance,
                "RebalanceTimeoutMs": 60000,
                "ProcessId": instance,
                "Topology": {"Subtopologies": [{"SubtopologyId": instance, "SourceTopics": ["orders"]}]},
                "ActiveTasks": [],
                "StandbyTasks": [],
                "WarmupTasks": [],
            },
        )
        assert streams["ErrorCode"] == 0 or instance == "1", streams
    wait_for("the waiting instance", lambda: host.metric("muster_group_waiting_instances"))
    join(connection, "unlucky", "orders", "assign_fails")
    assert host.command("group", "pause", "streams").returncode == 0
    assert connection.call("Heartbeat", {"GroupId": "nobody", "MemberId": "m"})["ErrorCode"] != 0
    wait_for("each member to read", lambda: all(member.received >= 20 for member in members))
    wait_for("the failed run", lambda: "muster_plugin_faults_total{" in host.get("/metrics"))
    host.create_topic("jobs", 1)
    fail_jobs(host, 1, AcknowledgeType.REJECT)
    host.set_group_config("failing", "errors.deadletterqueue.topic.name", "dlq.jobs")
    fail_jobs(host, 1, AcknowledgeType.REJECT, "muster_share_dead_letters_waiting")
    host.succeed("group", "config", "failing", "--delete", "errors.deadletterqueue.topic.name")
    wait_for("the letter to be given up", lambda: host.metric("muster_share_records_given_up_total") == 2)
    host.succeed("topic", "create", "dlq.jobs", "--config", "errors.deadletterqueue.group.enable=true")
    host.set_group_config("failing", "errors.deadletterqueue.topic.name", "dlq.jobs")
    fail_jobs(host, 1, AcknowledgeType.REJECT, "kafka_server_sharegroupmetrics_deadletterqueuerecordcount_count")
    return host


def start_tls_host(stack: ExitStack, beside: Any) -> Any:
    certificates = beside.work / "certificates"
    subprocess.run([CHECKOUT / "tests/system/security/certificates.sh", certificates], check=True)
    return stack.enter_context(
        Host(
            FEW_SHARDS
            | {
                "listener.security": "SSL",
                "listener.key": certificates / "server.key",
                "listener.certificate": certificates / "server.pem",
                "listener.client_ca": certificates / "ca.pem",
            }
        )
    )


def start_all_modes(stack: ExitStack) -> list[Any]:
    """Returns a busy host, a host with TLS, a gateway and a deployment of one host. The last two have a group."""
    busy = start_busy_host(stack)
    relaying = [start_gateway(stack, busy), *start_deployment(stack, busy, 1)]
    for number, host in enumerate(relaying):
        connection = host.connect()
        wait_for("a member", lambda: join(connection, f"relayed-{number}", "orders") == 0)
    return [busy, start_tls_host(stack, busy), *relaying]
