"""Partial failures, judged by what the clients see. Start them with `run.sh BUILD partial CASE...`."""

import itertools
import os
import re
import signal
import subprocess
import sys
import time
from contextlib import closing
from functools import partial

import confluent_kafka  # type: ignore[import-not-found]
from deployment import BROKER_PORT, Host
from fixture import NODES, Case, Fixture, expect, play_cases
from idle_members import GROUPS, IdleMembers
from network import CUTS
from support.host import MUSTER
from support.kafka_wire import Connection, errors_in
from support.record_batch import BATCH
from traffic import PARTITIONS, Pauses, Traffic

# The goal is 6 s, which the benchmark measures. This is far above it, and far below a client's own timeouts.
LONGEST_PAUSE_S = 20
# By how much two pauses of the same cause may differ, since clients and TCP back off.
MARGIN_S = 8
ASIDE, STEPS_ASIDE = "gets no shards, since", "muster_stepped_aside_total"


def expect_no_harm(fixture: Fixture, traffic: Traffic, start: float, victim: Host) -> None:
    pauses = traffic.pauses(start)
    expect(pauses.longest <= LONGEST_PAUSE_S, str(pauses))
    expect(not traffic.rebalanced(start), f"these groups have rebalanced: {traffic.rebalanced(start)}")
    for host in fixture.others(victim):
        expect(host not in fixture.ever_unready(), f"the wrong host gave up: {fixture.ever_unready().get(host)}")
        expect(not host.metric(STEPS_ASIDE), f"{host.name} has stepped aside, and not only {victim.name}")


def expect_aside(fixture: Fixture, victim: Host, links: list[str]) -> None:
    """Its /readyz and `cluster status` must name one of the `links`, and the others must have its shards."""
    why = victim.why_unready()
    expect(ASIDE in why and any(link in why for link in links), f"{victim.name} should name {links}, but says '{why}'")
    fixture.await_owners(fixture.others(victim))
    broken = fixture.others(victim)[0].cluster_status().get("broken_links", [])
    is_named = any(victim.peer_address in text and link in text for text in broken for link in links)
    expect(is_named, f"cluster status should name the link from {victim.name} to {links}, but has {broken}")


def await_return(fixture: Fixture, traffic: Traffic) -> None:
    start = time.monotonic()
    fixture.await_owners(fixture.hosts)
    seconds = time.monotonic() - start
    fixture.hold(1)
    fixture.await_progress(traffic)
    print(f"  all hosts served {seconds:.1f} s after the fault's end; {traffic.pauses(start)}")


def unreachable_brokers(host: Host) -> list[int]:
    return [node for node in NODES if host.metric(re.escape(f'muster_broker_unreachable{{broker="{node}"}}'))]


def cut_from_broker(fixture: Fixture, node: int, how: str, turn: int, returns: bool = False) -> Pauses:
    """Node 0 is the coordinator of the hosts' group, and 1 and 2 are the brokers after it."""
    fixture.deploy()
    victim, coordinator = fixture.hosts[turn % 3], fixture.coordinator_of(fixture.state_topic)
    broker = NODES[(coordinator - 1 + node) % 3]
    traffic = fixture.start_traffic(fixture.balancer, through=victim, offsets_on=broker)
    fixture.router.cut(victim.address, [fixture.brokers.addresses[broker]], how)
    start, link = time.monotonic(), f"broker {broker} at {fixture.brokers.listeners[broker]}"
    pauses = fixture.outlast(traffic)
    expect_aside(fixture, victim, [link])
    for host in fixture.hosts:
        found = unreachable_brokers(host)
        expect(found == [broker] * (host is victim), f"the gauge of {host.name} has the unreachable brokers {found}")
    if returns:
        fixture.router.heal()
        await_return(fixture, traffic)
        expect(not unreachable_brokers(victim), f"the gauge of {victim.name} still has an unreachable broker")
    counts = victim.metric(STEPS_ASIDE), victim.log().count("stepping aside")
    expect(counts == (1, 1), f"{victim.name} should count and log one step aside, but has {counts}")
    expect_no_harm(fixture, traffic, start, victim)
    return pauses


def give_up_a_write(fixture: Fixture) -> None:
    """A client closes its connection during a cut, and would go on through another host. Its request must not arrive later."""
    fixture.deploy()
    fixture.create_topics(topic := "given-up")
    fixture.await_brokers()
    victim = fixture.hosts[0]
    write = {"Acks": 1, "TopicData": [{"Name": topic, "PartitionData": [{"Records": BATCH}]}]}
    with closing(Connection(f"{victim.address}:{9093 + 1}")) as client:
        expect(not errors_in(response := client.call("Produce", write, 9)), f"Produce has failed: {response}")
        fixture.router.cut(victim.address, [fixture.brokers.addresses[1]], "silent")
        client.send("Produce", write, 9)
        fixture.hold(2)
    fixture.hold(2)
    fixture.router.heal()
    fixture.hold(12)  # TCP would send the request again about 6 and 13 s after the first time.
    latest = {"ReplicaId": -1, "Topics": [{"Name": topic, "Partitions": [{"Timestamp": -1}]}]}
    end = fixture.ask_broker("ListOffsets", latest)["Topics"][0]["Partitions"][0]["Offset"]
    expect(end == 1, f"the partition ends at {end}, and not at 1")


def hosts_by_id(fixture: Fixture) -> list[Host]:
    ids = {one["address"]: one["id"] for one in fixture.hosts[0].cluster_status()["hosts"]}
    return sorted(fixture.hosts, key=lambda host: ids[host.peer_address])


def cut_between_hosts(fixture: Fixture, count: int, how: str, turn: int, returns: bool = False) -> Pauses:
    """Of the two, the host with the higher id must step aside."""
    fixture.deploy([MUSTER] * count)
    pairs = list(itertools.combinations(hosts_by_id(fixture), 2))
    other, victim = pairs[turn % len(pairs)]
    return cut_from_hosts(fixture, victim, [other], how, returns)


def cut_from_all_hosts(fixture: Fixture) -> Pauses:
    """A host without any link must step aside, although it has the lowest id."""
    fixture.deploy()
    victim, *others = hosts_by_id(fixture)
    return cut_from_hosts(fixture, victim, others, "silent", returns=False)


def cut_from_hosts(fixture: Fixture, victim: Host, others: list[Host], how: str, returns: bool) -> Pauses:
    traffic = fixture.start_traffic(fixture.balancer, through=victim)
    fixture.router.cut(victim.address, [host.address for host in others], how)
    start = time.monotonic()
    pauses = fixture.outlast(traffic)
    expect_aside(fixture, victim, [host.peer_address for host in others])
    if returns:
        fixture.router.heal()
        await_return(fixture, traffic)
    expect_no_harm(fixture, traffic, start, victim)
    return pauses


def signal_host(fixture: Fixture, number: signal.Signals, count: int, turn: int, returns: bool = False) -> Pauses:
    fixture.deploy([MUSTER] * count)
    victim = fixture.hosts[turn % count]
    traffic = fixture.start_traffic(fixture.balancer, through=victim)
    victim.running = number != signal.SIGKILL
    victim.process.send_signal(number)
    start = time.monotonic()
    pauses = fixture.outlast(traffic)
    fixture.await_owners(fixture.others(victim))
    if returns:
        victim.process.send_signal(signal.SIGCONT)
        await_return(fixture, traffic)
    expect_no_harm(fixture, traffic, start, victim)
    return pauses


def too_few_replicas(fixture: Fixture, kills_coordinator: bool) -> None:
    """The internal topics need all three replicas, and a broker dies. The clients' topic needs only two."""
    fixture.deploy()
    coordinator, internal = fixture.coordinator_of(fixture.state_topic), [fixture.state_topic, "__consumer_offsets"]
    dead = coordinator if kills_coordinator else next(node for node in fixture.followers() if node != coordinator)
    alive = dead % 3 + 1
    fixture.set_min_insync_replicas(internal, 3, alive)
    fixture.cleanup.callback(fixture.set_min_insync_replicas, internal, 2, alive)
    # A direct group's commits would do for the hosts what they must do by themselves: write to their group's partition.
    direct, traffic = fixture.new_traffic(fixture.brokers.bootstrap), fixture.start_traffic(fixture.balancer)
    fixture.await_progress(direct)
    with fixture.broker_signalled(dead, signal.SIGKILL):
        start = time.monotonic()
        fixture.hold(40)
        relayed, directly = traffic.pauses(start), direct.pauses(start).produced
        print(f"  {relayed}; direct producers paused for {directly:.1f} s")
        fixture.set_min_insync_replicas(internal, 2, alive)
        lowered, unready = time.monotonic(), fixture.ever_unready()
        fixture.await_owners(fixture.hosts)
        seconds = time.monotonic() - lowered
        # A classic member that has given up its session joins under a new id, and waits for the old one to expire.
        fixture.await_progress(traffic)
        rejoined, total = traffic.rebalanced(start), time.monotonic() - lowered
        print(f"  after the setting was lowered, hosts served in {seconds:.1f} s, and groups in {total:.1f} s")
        expect(relayed.commits > 30, "the commits went on, so the topics were not below min.insync.replicas")
        expect(relayed.produced <= directly + MARGIN_S, "producers paused for longer than they do directly")
        expect(not unready, f"a host gave up: {list(unready.values())}")
        expect(seconds <= 30, "the hosts took more than twice the 15 s that they should")
        prompt = {one.group for one in traffic.members if any(0 < moment - lowered <= 30 for moment in one.commits)}
        late = {one.group for one in traffic.members} - prompt - set(rejoined)
        expect(not late, f"these groups took that long, although no member has lost its session: {late}")


def start_without_groups(fixture: Fixture, loses_state: bool) -> None:
    """All hosts start while their topic is gone, or while it and their group take no writes."""
    fixture.deploy()
    traffic = fixture.new_traffic(fixture.balancer)
    fixture.await_progress(traffic)
    for host in fixture.hosts:
        host.end(signal.SIGKILL)
    if loses_state:
        fixture.ask_broker("DeleteTopics", {"Topics": [{"Name": fixture.state_topic}], "TimeoutMs": 60_000})
    else:
        internal, dead = [fixture.state_topic, "__consumer_offsets"], fixture.followers()[0]
        fixture.set_min_insync_replicas(internal, 3, dead % 3 + 1)
        fixture.cleanup.callback(fixture.set_min_insync_replicas, internal, 2, dead % 3 + 1)
        fixture.cleanup.enter_context(fixture.broker_signalled(dead, signal.SIGKILL))
        fixture.hold(12)  # Kafka drops the broker.
    for host in fixture.hosts:
        host.spawn()
    fixture.await_progress(traffic, 60)
    start = time.monotonic()
    fixture.hold(15)
    reasons = [host.why_unready() for host in fixture.hosts]
    print(f"  {(pauses := traffic.pauses(start))}; {reasons[0]}")
    expect(all(reasons), "a host is ready, although it can serve no group")
    expect(pauses.produced <= MARGIN_S, "the hosts do not relay")


def expect_nobody_aside(fixture: Fixture, traffic: Traffic, start: float) -> None:
    fixture.await_progress(traffic)
    print(f"  {traffic.pauses(start)}; {len(traffic.rebalanced(start))} groups rebalanced")
    for host, readiness in fixture.readiness.items():
        reasons = [why for _, why in readiness.changes if ASIDE in why]
        expect(not reasons and not host.metric(STEPS_ASIDE), f"{host.name} has stepped aside: {reasons}")
    fixture.await_owners(fixture.hosts)


def freeze_broker(fixture: Fixture, node: int) -> None:
    """`node` counts from the coordinator of the hosts' group. The broker wakes after Kafka has replaced it."""
    fixture.deploy()
    broker = NODES[(fixture.coordinator_of(fixture.state_topic) - 1 + node) % 3]
    traffic, start = fixture.start_traffic(fixture.balancer), time.monotonic()
    with fixture.broker_signalled(broker, signal.SIGSTOP):
        fixture.hold(20)
    fixture.await_brokers()
    expect_nobody_aside(fixture, traffic, start)


def restart_brokers(fixture: Fixture, together: bool) -> None:
    fixture.deploy()
    traffic, start = fixture.start_traffic(fixture.balancer), time.monotonic()
    if together:
        for node in NODES:
            fixture.brokers.run("kill", BROKER_PORT, node)
    for nodes in [NODES] if together else [[node] for node in NODES]:
        fixture.restart_brokers(*nodes)
        fixture.await_brokers()
    expect_nobody_aside(fixture, traffic, start)


def overload(fixture: Fixture) -> None:
    """Ten busy processes compete for each core for ten minutes."""
    fixture.deploy()
    traffic, start = fixture.start_traffic(fixture.balancer), time.monotonic()
    busy = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(10 * len(os.sched_getaffinity(0)))]
    try:
        fixture.hold(600)
        print(f"  the load average is {os.getloadavg()[0]:.0f}")
    finally:
        for process in busy:
            process.kill()
            process.wait()
    expect_nobody_aside(fixture, traffic, start)


def cut_every_host(fixture: Fixture) -> None:
    """Each host loses another broker, so no host would serve the clients better."""
    fixture.deploy()
    traffic = fixture.start_traffic(fixture.balancer)
    fixture.router.cut_links(
        [(host.address, fixture.brokers.addresses[node]) for host, node in zip(fixture.hosts, NODES)]
    )
    fixture.hold(25)
    unready, steps = list(fixture.ever_unready().values()), [host.metric(STEPS_ASIDE) for host in fixture.hosts]
    print(f"  the hosts stepped aside {steps} times; {unready or 'all were ready'}")
    expect(len(unready) <= 1 and steps.count(0) >= 2, "more than one host gave up")
    for host, node in zip(fixture.hosts, NODES):
        expect((found := unreachable_brokers(host)) == [node], f"the gauge of {host.name} has the brokers {found}")
    fixture.router.heal()
    await_return(fixture, traffic)


def toggle(fixture: Fixture) -> None:
    """A host's link to a broker goes down or up every 5 s for five minutes."""
    fixture.deploy()
    victim, broker = fixture.hosts[0], fixture.coordinator_of(fixture.state_topic) % 3 + 1
    traffic, start = fixture.start_traffic(fixture.balancer, through=victim), time.monotonic()
    for step in range(60):
        fixture.router.cut(victim.address, [] if step % 2 else [fixture.brokers.addresses[broker]])
        fixture.hold(5)
    steps = victim.metric(STEPS_ASIDE)
    print(f"  {victim.name} stepped aside {steps:.0f} times; {traffic.pauses(start)}")
    expect(1 <= steps <= 5, f"{victim.name} should step aside one to five times")
    expect_no_harm(fixture, traffic, start, victim)


def planned_stop(fixture: Fixture) -> None:
    """Each host gets SIGTERM in turn. The first has all connections of the members."""
    fixture.create_topics(*GROUPS)
    fixture.deploy()

    def await_members(kind: str) -> None:
        fixture.wait(lambda: not members.crashes() and members.lacking(kind), pause=0.2)
        expect(not members.crashes(), f"members have crashed: {members.crashes()}")

    with fixture.first_host_alone():
        members = IdleMembers(fixture.work / "members", fixture.folder, fixture.balancer, fixture.cleanup)
        await_members("assign")
    fixture.hold(3)
    for host in fixture.hosts:
        start = time.monotonic()
        expect((status := host.end(signal.SIGTERM)) == 0, f"{host.name} has ended with status {status}")
        print(f"  {host.name} stopped in {time.monotonic() - start:.1f} s")
        host.spawn()
        fixture.await_hosts(fixture.hosts)
        fixture.hold(5)
    producer = confluent_kafka.Producer({"bootstrap.servers": fixture.balancer})
    for topic, partition in itertools.product(GROUPS, PARTITIONS):
        producer.produce(topic, b"0", partition=partition)
    expect(producer.flush(60) == 0, "the last records were not acknowledged")
    await_members("read")
    revoked = sorted({event["member"] for event in members.events("revoke", "lost")})
    print(f"  none of {len(GROUPS)} members crashed; these rejoined: {revoked}")


def mixed_releases(fixture: Fixture, cuts_hosts: bool, is_balanced: bool = False) -> None:
    """Host 1 loses a link, first among hosts of the last release, and then in mixtures of that release and this build."""
    old, results = os.environ["RELEASED_MUSTER"], []
    for releases in ("old old old", "old new new", "new old old", *["new new old"] * cuts_hosts):
        print(f"  {releases}:")
        fixture.deploy([old if release == "old" else MUSTER for release in releases.split()])
        victim, broker = fixture.hosts[0], fixture.coordinator_of(fixture.state_topic) % 3 + 1
        with fixture.first_host_alone():  # Otherwise, no client of the release alone may happen to need the link.
            traffic = fixture.start_traffic(fixture.balancer)
        # Once the other hosts have as many connections, HAProxy sends a closed client back to the same host.
        for _ in range(300 * is_balanced):
            fixture.cleanup.enter_context(closing(Connection(fixture.balancer))).negotiate()
        fixture.await_progress(traffic)
        start = time.monotonic()
        fixture.router.cut(
            victim.address, [fixture.hosts[1].address if cuts_hosts else fixture.brokers.addresses[broker]]
        )
        if cuts_hosts:
            fixture.outlast(traffic, patience_s=90)
        else:
            fixture.hold(20)
        unready = fixture.ever_unready()
        fixture.router.heal()
        fixture.await_progress(traffic)
        results.append((pauses := traffic.pauses(start), rebalanced := traffic.rebalanced(start)))
        print(f"  in all, {pauses}; {len(rebalanced)} groups rebalanced; not ready: {[host.name for host in unready]}")
        expect(len(unready) <= 1, f"more than one host gave up: {list(unready.values())}")
        expect(
            pauses.longest <= results[0][0].longest + MARGIN_S, f"'{releases}' pauses for longer than the release alone"
        )
        expect(not rebalanced or results[0][1], f"groups rebalance with '{releases}', but not with the release alone")
        fixture.await_owners(fixture.hosts)
        fixture.clear()


BROKERS = {"coordinator": 0, "second": 1, "third": 2}
CASES: dict[str, Case] = {
    **{
        f"broker-cut.{how}.{name}": partial(
            cut_from_broker, node=node, how=how, turn=turn + node, returns=how == "silent"
        )
        for turn, how in enumerate(CUTS)
        for name, node in BROKERS.items()
    },
    "broker-cut.given-up": give_up_a_write,
    **{
        f"host-cut.of-{count}.{how}": partial(
            cut_between_hosts, count=count, how=how, turn=turn, returns=how == "silent"
        )
        for count in (3, 2)
        for turn, how in enumerate(("silent", "outbound", "resets"))
    },
    "host-cut.from-all": cut_from_all_hosts,
    **{f"hang.of-{n}": partial(signal_host, number=signal.SIGSTOP, count=n, turn=n, returns=True) for n in (3, 2)},
    "few-replicas.other": partial(too_few_replicas, kills_coordinator=False),
    "few-replicas.coordinator": partial(too_few_replicas, kills_coordinator=True),
    "no-groups.few-replicas": partial(start_without_groups, loses_state=False),
    "no-groups.lost-state": partial(start_without_groups, loses_state=True),
    "broker-faults.freeze.coordinator": partial(freeze_broker, node=0),
    "broker-faults.freeze.second": partial(freeze_broker, node=1),
    "broker-faults.restart.in-turn": partial(restart_brokers, together=False),
    "broker-faults.restart.together": partial(restart_brokers, together=True),
    "overload": overload,
    "every-host-cut": cut_every_host,
    "toggle": toggle,
    "planned-stop": planned_stop,
    "mixed.broker-cut": partial(mixed_releases, cuts_hosts=False),
    "mixed.host-cut": partial(mixed_releases, cuts_hosts=True),
    "mixed.balanced-host-cut": partial(mixed_releases, cuts_hosts=True, is_balanced=True),
}

if __name__ == "__main__":
    play_cases(CASES, sys.argv[2:])
