"""Seeds whose groups start on Kafka, and move to Muster in a rolling restart that waits for each new instance to join."""

import time
from collections.abc import Callable

from support.wait import wait_for
from system.cluster.faults.history import Failure
from system.trial.group import PATIENCE_S, Group
from system.trial.view import View, pod_of
from system.trial.workloads import PROTOCOLS, Workload

OVERLAP_S = 30  # Longer than any client retries a join.


def joined_at(workload: Workload, view: View, member: str) -> float:
    """Two clients tell the application nothing of an empty assignment, so the link's record of the response counts."""
    silent = {("kafka-python", "cooperative"): "response", ("librdkafka", "consumer"): "heartbeat"}
    event = view.latest.get((silent.get((workload.client, workload.protocol), "assign"), member))
    return float(event["time"]) if event and not event.get("error") else 0


def expect_idle(group: Group, moved: list[str], direct: str) -> None:
    """The moved members neither work nor keep rejoining, and the command line shows the group that runs."""
    began = time.monotonic()
    time.sleep(OVERLAP_S)
    for member in moved:
        if group.sees(
            lambda view: view.owned[member] or joined_at(group.workload, view, member) > began + OVERLAP_S / 2
        ):
            raise Failure(f"{member} was not idle beside a direct member")
    if direct not in (pods := [pod_of(row["client_id"]) for row in group.describe()["members"]]):
        raise Failure(f"the group is described with {pods}, not with {direct}")


def move_to_muster(group: Group) -> None:
    group.bootstrap, old, moved = group.servers.bootstrap, sorted(group.pods), []
    group.record("switching")
    for pod in old:
        group.run(new := group.new_pod())
        moved.append(group.pods[new])
        wait_for(
            f"{new} to join",
            lambda: group.sees(lambda view: joined_at(group.workload, view, moved[-1])),
            PATIENCE_S,
            pause=0.2,
        )
        if pod == old[-1]:
            expect_idle(group, moved, pod)
        group.stop(pod)
    group.settle()


def consumers(static: bool) -> list[Workload]:
    return [
        Workload(client, protocol, static=static and client != "kafkajs", starts_direct=True)
        for client, protocols in PROTOCOLS.items()
        for protocol in protocols
        if Workload(client, protocol).type == "consumer"
    ]


STREAMS = [Workload("java", "streams", starts_direct=True, classic_streams=classic) for classic in (False, True)]
# These numbers select real Kafka, behind one host and behind three.
SEEDS: dict[int, list[tuple[Workload, Callable[[Group], None]]]] = {
    seed: [(workload, move_to_muster) for workload in workloads]
    for seed, workloads in {9094: consumers(False), 9098: consumers(True), 9109: STREAMS}.items()
}
