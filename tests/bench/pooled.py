"""Measures the share assignor `pooled` beside `simple` and Kafka. See pooled.sh."""

import os
import sys
import tempfile
from contextlib import ExitStack, closing
from itertools import product
from pathlib import Path
from random import Random

from support.host import Host
from support.kafka_codes import GROUP_CONFIG
from support.kafka_wire import Connection
from support.wait import wait_for
from system.key_order.topic import Job, Topic
from system.key_order.workers import Workers, program

SERVERS = ("gateway", "embedded")
WORKLOADS = ("backlog", "even", "key-order")
CLIENTS = ("java", "librdkafka")
MEMBERS = [f"member-{n}" for n in range(4)]
PARTITIONS = 4
KAFKA = os.environ["KAFKA_UPSTREAM"]


def chosen(*names: str) -> list[str]:
    return [name for name in names if name in sys.argv] or list(names)


def jobs_of(workload: str) -> list[Job]:
    if workload == "backlog":
        return [Job(n, 500) for n in range(60)]
    random = Random(1)
    keys = (n if workload == "even" else random.randrange(200) for n in range(20000 if workload == "even" else 8000))
    return [Job(key, 1, partition=key % PARTITIONS) for key in keys]


def is_settled(coordinator: Connection, group: str) -> bool:
    (found,) = coordinator.call("ShareGroupDescribe", {"GroupIds": [group]}, 1)["Groups"]
    epochs = [one["MemberEpoch"] for one in found["Members"] if one["Assignment"]["TopicPartitions"]]
    return epochs == [found["GroupEpoch"]] * len(MEMBERS)


def seconds(work: Path, broker: str, host: Host | None, assignor: str, workload: str, client: str) -> float:
    """Returns the time from the start of the first job to the end of the last. Without a host, Kafka coordinates."""
    topic, bootstrap = Topic(broker, PARTITIONS), host.bootstrap if host else broker
    with Workers(work, bootstrap, topic.name) as workers, closing(Connection(bootstrap)) as coordinator:
        if host:
            ordering = "key" if workload == "key-order" else "none"
            topic.configure_group(host, {"share.assignor.name": assignor, "share.ordering": ordering})
        else:
            config = {"Name": "share.auto.offset.reset", "ConfigOperation": 0, "Value": "earliest"}
            resource = {"ResourceType": GROUP_CONFIG, "ResourceName": topic.name, "Configs": [config]}
            (result,) = coordinator.call("IncrementalAlterConfigs", {"Resources": [resource]}, 1)["Responses"]
            assert result["ErrorCode"] == 0, result
        # A worker gets whole record batches, so each slow job is a batch and is fetched by itself.
        with workers.switched(*["single"] * (workload == "backlog")):
            workers.start(program(client, work), MEMBERS)
            wait_for("all members' assignments", lambda: is_settled(coordinator, topic.name), 120, pause=0.2)
        topic.write(jobs_of(workload), batch=1 if workload == "backlog" else 100)
        workers.finish(topic.read())
    done = workers.events["work"]
    return float(max(event["time"] for event in done) - min(event["began"] for event in done))


def compare(work: Path, hosts: dict[str, Host], workload: str, client: str) -> bool:
    """Prints a line for each host, and returns whether `pooled` has met its goal on all."""
    kafka = None if workload == "key-order" else seconds(work, KAFKA, None, "simple", workload, client)
    is_met = True
    for server, host in hosts.items():
        broker = KAFKA if server == "gateway" else host.bootstrap
        pooled, simple = (seconds(work, broker, host, name, workload, client) for name in ("pooled", "simple"))
        times = {"pooled": pooled, "simple": simple, **({"Kafka": kafka} if kafka else {})}
        if workload == "backlog":
            share = pooled / min(simple, times["Kafka"])
            text = ", ".join(f"{name} {time:.1f} s" for name, time in times.items()) + f": {share:.0%} of the time"
            is_met &= share <= 1 / 3
        else:
            text = ", ".join(f"{name} {len(jobs_of(workload)) / time:.0f}/s" for name, time in times.items())
            text += f": {simple / pooled:.0%} of the rate of simple"
            is_met &= workload == "key-order" or simple / pooled >= 0.9
        print(f"{workload:10} {server:9}{client:11}", text, flush=True)
    return is_met


def main(work: Path) -> None:
    if unknown := set(sys.argv[1:]) - {*SERVERS, *WORKLOADS, *CLIENTS}:
        sys.exit(f"unknown words {sorted(unknown)}; see the header of tests/bench/pooled.sh")
    with ExitStack() as stack:
        hosts = {}
        for server in chosen(*SERVERS) if "embedded" in sys.argv else ["gateway"]:
            arguments = ["--upstream", KAFKA] * (server == "gateway")
            hosts[server] = stack.enter_context(Host(work, {}, arguments, name=server).start())
            hosts[server].await_ready()
        met = [compare(work, hosts, *case) for case in product(chosen(*WORKLOADS), chosen(*CLIENTS))]
    if not all(met):
        sys.exit("pooled has missed a goal; see the header of tests/bench/pooled.sh")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        main(Path(folder))
