"""The kinds of fault. Each is a context that injects the fault and then ends it."""

import os
import signal
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass

from deployment import BROKER_PORT, Deployment, Host
from history import Failure

Inject = Callable[[Deployment, Host], AbstractContextManager[None]]


def others(deployment: Deployment, host: Host) -> list[Host]:
    return [one for one in deployment.hosts if one is not host]


@contextmanager
def kill(_: Deployment, host: Host) -> Iterator[None]:
    host.end(signal.SIGKILL)
    yield
    host.spawn()


@contextmanager
def terminate(_: Deployment, host: Host) -> Iterator[None]:
    if status := host.end(signal.SIGTERM):
        raise Failure(f"{host.name} has ended with status {status} after SIGTERM")
    yield
    host.spawn()


@contextmanager
def pause(deployment: Deployment, host: Host) -> Iterator[None]:
    host.process.send_signal(signal.SIGSTOP)
    deployment.await_owners(others(deployment, host))
    yield
    host.process.send_signal(signal.SIGCONT)


def cut(*, peers: bool = False, brokers: bool = False, clients: bool = False) -> Inject:
    @contextmanager
    def inject(deployment: Deployment, host: Host) -> Iterator[None]:
        deployment.router.cut(
            host.address,
            [one.address for one in others(deployment, host)] * peers
            + deployment.brokers.machine.addresses * brokers
            + [deployment.front.address] * clients,
        )
        yield
        deployment.router.heal()

    return inject


@contextmanager
def cut_broker(deployment: Deployment, host: Host) -> Iterator[None]:
    """Cuts the host off from the broker that has its number."""
    deployment.router.cut(host.address, [deployment.brokers.addresses[deployment.hosts.index(host) + 1]])
    yield
    deployment.router.heal()


@contextmanager
def cut_idle(deployment: Deployment, host: Host) -> Iterator[None]:
    """Cuts off an owner that has nothing to write, until its successors have expelled the members that stay with it."""
    deployment.ask("rest-configs", True)
    deployment.hold(2)
    with cut(brokers=True)(deployment, host):
        deployment.hold(28)
        deployment.ask("rest-configs", False)
        yield


@contextmanager
def depose(deployment: Deployment, _: Host) -> Iterator[None]:
    """Lets an owner write to shards that another host has claimed, without learning of it from the hosts' group.

    The host is cut off from the brokers with writes in flight until its shards have moved. It then gets all brokers
    back but the coordinator of the hosts' group, so the victim is the host that least depends on that broker.
    """
    deployment.ask("restore-leaders")
    leaders = deployment.ask("leaders")
    owners = deployment.owners(deployment.hosts[0])
    writable = [owner for owner, leader in zip(owners, leaders["shards"]) if leader != leaders["coordinator"]]
    host = max(deployment.hosts, key=writable.count)
    deployment.history.record("deposed", host=host.name, **leaders)
    deployment.router.cut(host.address, deployment.brokers.machine.addresses)
    deployment.await_owners(others(deployment, host))
    deployment.router.cut(host.address, [deployment.brokers.addresses[leaders["coordinator"]]])
    # TCP has backed off meanwhile, and sends the writes again about 13 s after the first time.
    deployment.hold(8)
    deployment.ask("audit", others(deployment, host)[0].address)
    yield
    deployment.router.heal()


@contextmanager
def kill_broker(deployment: Deployment, host: Host) -> Iterator[None]:
    """Kills the broker that has the host's number."""
    node = deployment.hosts.index(host) + 1
    deployment.brokers.run("kill", BROKER_PORT, node)
    yield
    deployment.brokers.run("restart", BROKER_PORT, node)
    deployment.ask("await-replicas")


@contextmanager
def pause_broker(deployment: Deployment, _: Host) -> Iterator[None]:
    """Pauses the coordinator of the hosts' group for longer than their session."""
    broker = int(deployment.brokers.run("pid", BROKER_PORT, deployment.ask("leaders")["coordinator"]))
    os.kill(broker, signal.SIGSTOP)
    deployment.hold(7.5)
    os.kill(broker, signal.SIGCONT)
    yield
    deployment.ask("await-replicas")


@contextmanager
def delete_records(deployment: Deployment, host: Host) -> Iterator[None]:
    """Deletes all records of the state topic, and kills a host once the owners have had time to notice."""
    deployment.ask("delete-state")
    deployment.hold(8)
    with kill(deployment, host):
        deployment.await_owners(others(deployment, host))
        yield


@contextmanager
def add_unreachable_host(deployment: Deployment, host: Host) -> Iterator[None]:
    """Starts a fourth host, which a firewall keeps from one of the others."""
    newcomer = deployment.newcomer
    deployment.router.cut(newcomer.address, [host.address])
    newcomer.spawn()
    deployment.wait(lambda: "gets no shards" not in (why := newcomer.why_unready()) and f"the newcomer says '{why}'")
    yield
    deployment.await_owners(deployment.hosts)
    newcomer.end(signal.SIGTERM)
    deployment.router.heal()


@dataclass(frozen=True)
class Kind:
    inject: Inject
    weight: int  # its share of the 100 faults of the soak
    longest_s: float  # that it lasts if the test does not wait for the clients
    moves_shards: bool = True  # to the two other hosts
    survivable: bool = True  # all clients go on while it lasts


KINDS = {
    "kill": Kind(kill, 20, 2),
    "terminate": Kind(terminate, 12, 1),
    "pause": Kind(pause, 12, 1),
    "cut": Kind(cut(peers=True, brokers=True, clients=True), 8, 9),
    "cut-broker": Kind(cut_broker, 4, 9),
    "cut-brokers": Kind(cut(brokers=True), 6, 9),
    "cut-idle": Kind(cut_idle, 2, 0),
    "cut-peers": Kind(cut(peers=True), 8, 9),
    # The host's clients cannot reach one broker.
    "depose": Kind(depose, 4, 0, moves_shards=False, survivable=False),
    "pause-broker": Kind(pause_broker, 4, 0, moves_shards=False),
    "delete-records": Kind(delete_records, 8, 0),
    "unreachable-host": Kind(add_unreachable_host, 4, 2, moves_shards=False),
    "kill-broker": Kind(kill_broker, 8, 2, moves_shards=False),
}
