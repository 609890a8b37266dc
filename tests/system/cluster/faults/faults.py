"""The kinds of fault. Each is a context that injects the fault and then ends it."""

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
        deployment.router.cut(host.address, [one.address for one in others(deployment, host)] * peers +
                              deployment.brokers.machine.addresses * brokers + [deployment.front.address] * clients)
        yield
        deployment.router.heal()

    return inject


@contextmanager
def depose(deployment: Deployment, _: Host) -> Iterator[None]:
    """Lets an owner write to shards that another host has claimed, without learning of it from the hosts' group.

    The host is cut off from the brokers with writes in flight until its shards have moved. It then gets all brokers
    back but the coordinator of the hosts' group, so the victim is the host that least depends on that broker.
    """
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


@dataclass(frozen=True)
class Kind:
    inject: Inject
    weight: int  # its share of the 100 faults of the soak
    longest_s: float  # that it lasts if the test does not wait for the clients
    moves_shards: bool = True  # to the two other hosts
    survivable: bool = True  # all clients go on while it lasts


KINDS = {
    "kill": Kind(kill, 32, 2),
    "terminate": Kind(terminate, 14, 1),
    "pause": Kind(pause, 14, 1),
    "cut": Kind(cut(peers=True, brokers=True, clients=True), 10, 9),
    "cut-brokers": Kind(cut(brokers=True), 10, 9),
    # The host keeps its shards, since it is still in the hosts' group, but only its own clients reach them.
    "cut-peers": Kind(cut(peers=True), 8, 9, moves_shards=False, survivable=False),
    # The host stays ready, and its clients cannot reach one broker.
    "depose": Kind(depose, 4, 0, moves_shards=False, survivable=False),
    "kill-broker": Kind(kill_broker, 8, 2, moves_shards=False),
}
