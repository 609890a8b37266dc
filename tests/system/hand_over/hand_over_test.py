"""Java and librdkafka consumers with their default settings or a short request timeout, on a host with its default timing."""

import json
import tempfile
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bench.handover.members import Group, MemberProcess, program
from support.host import Host
from support.proxy import Proxy, hang_up

CLIENTS, PROTOCOLS, PARTITIONS = ("java", "librdkafka"), ("consumer", "classic"), 6
DISCONNECT_TIMEOUTS = {"group.consumer.disconnect.timeout.ms": 2000, "group.classic.disconnect.timeout.ms": 5000}
# Java commits only in a rebalance here. A member that then finds offsets states no timeout.
SHORT_TIMEOUTS = {
    "java": ["request.timeout.ms=1000", "auto.commit.interval.ms=600000"],
    "librdkafka": ["socket.timeout.ms=1500"],
}


class Balancer(Proxy):
    """A TCP proxy that delays each direction by `delay_s`, and closes every connection while it `is_down`."""

    def __init__(self, delay_s):
        self.delay_s, self.is_down, self.sockets = delay_s, False, []
        super().__init__()

    def connect(self):
        if self.is_down:
            raise ConnectionRefusedError
        return super().connect()

    def copy(self, source, sink):
        def deliver(data, due):
            time.sleep(max(0, due - time.monotonic()))
            sink.sendall(data)

        self.sockets.append(source)
        with ThreadPoolExecutor(1) as in_order:
            while not self.is_down and (data := source.recv(65536)):
                in_order.submit(deliver, data, time.monotonic() + self.delay_s)
            time.sleep(self.delay_s)

    def fail_for(self, seconds):
        self.is_down = True
        for connection in self.sockets:
            hang_up(connection)
        time.sleep(seconds)
        self.is_down = False


class HandOver(unittest.TestCase):
    def start(self, settings=None, delay_s=0.0, protocols=PROTOCOLS, options=None):
        """Starts a group of each client and protocol, whose third member runs in a process of `self.victims`."""
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.balancer = Balancer(delay_s)
        self.host = self.enterContext(
            Host(
                work,
                {
                    "listener.advertised": self.balancer.address,
                    "group.initial.rebalance.delay.ms": 0,
                    **(settings or {}),
                },
            ).start()
        )
        self.balancer.target_port = self.host.port
        self.host.await_ready()
        topic = {"Name": "t", "NumPartitions": PARTITIONS, "ReplicationFactor": 1}
        created = self.host.connect().call("CreateTopics", {"Topics": [topic], "timeoutMs": 10000})
        self.assertEqual(created["Topics"][0]["ErrorCode"], 0)
        self.processes, self.victims, self.groups = [], [], []
        for client in CLIENTS:
            home, victim = (
                self.enterContext(
                    MemberProcess(program(client, work), self.balancer.address, work / f"{client}-{role}.log")
                )
                for role in ("home", "victim")
            )
            self.processes += [home, victim]
            self.victims.append(victim)
            for protocol in protocols:
                self.groups.append(Group(f"{client}-{protocol}", protocol, "t", PARTITIONS))
                for process in (home, home, victim):
                    self.groups[-1].start(process, *(options or {}).get(client, []))
        self.settle()
        # A classic member is watched from its first heartbeat, and none is just after the shard's load.
        time.sleep(5)

    def settle(self, seconds=120):
        for group in self.groups:
            self.assertEqual(group.settle(reading=False, seconds=seconds).overlaps, [], group.name)

    def warnings(self):
        return sum((process.warnings() for process in self.processes), Counter())

    def rebalances(self, group):
        """The host's history of the group, newest first."""
        return json.loads(self.host.http("GET", f"/api/v1/groups/{group.name}/history").text)["rebalances"]

    def assert_undisturbed(self, fault, recovery_s, may_rejoin=None):
        """The leader of the group `may_rejoin` may ask for a rebalance, which must move nothing."""
        before = [(len(group.history), len(self.rebalances(group))) for group in self.groups]
        fault()
        time.sleep(recovery_s)
        warned = self.warnings()
        time.sleep(10)
        for group, (reports, rebalances) in zip(self.groups, before):
            seen = {
                (entry["cause"], entry["detail"], entry["member_count"], entry["move_count"])
                for entry in self.rebalances(group)[:-rebalances]
            }
            if group.name == may_rejoin and seen:
                self.assertEqual(seen, {("member-change", "cached metadata has changed", 3, 0)})
                self.assertEqual({report.word for report in group.history[reports:]}, {"revoke", "assign"})
            else:
                self.assertEqual((seen, group.history[reports:]), (set(), []), group.name)
        self.assertEqual(self.warnings(), warned)
        self.settle()

    def test_crash(self):
        self.start(DISCONNECT_TIMEOUTS)
        for victim in self.victims:
            victim.kill()
        self.settle()
        for group in self.groups:
            self.assertIn("disconnect", [entry["cause"] for entry in self.rebalances(group)], group.name)
        self.assertEqual(self.warnings(), {})

    def test_stall(self):
        def stall():
            with self.host.paused():
                time.sleep(2)

        self.start(DISCONNECT_TIMEOUTS)
        self.assert_undisturbed(stall, 5)

    def test_slow_link(self):
        self.start(DISCONNECT_TIMEOUTS, delay_s=0.15)
        self.assert_undisturbed(lambda: None, 5)
        self.assertEqual(self.warnings(), {})

    def new_sockets(self, seconds):
        """A reconnect adds two."""
        before = len(self.balancer.sockets)
        time.sleep(seconds)
        return len(self.balancer.sockets) - before

    def test_late_trial(self):
        """Early members may state their timeouts. The group's one timeout then falls to a later member."""
        self.start(protocols=[])
        group = Group("late", "classic", "t", PARTITIONS)
        self.groups.append(group)
        opened = []
        for process in (0, 1, 1, 0):
            group.start(self.processes[process], *SHORT_TIMEOUTS["java"])
            self.settle()
            opened.append(self.new_sockets(15))
        self.assertLessEqual(sum(opened), 2, opened)

    def test_short_timeouts(self):
        def add_members():
            self.groups[0].start(self.processes[0], *SHORT_TIMEOUTS["java"])
            self.groups[1].start(self.processes[2], *SHORT_TIMEOUTS["librdkafka"])
            self.settle()

        self.start(protocols=["classic"], options=SHORT_TIMEOUTS)
        add_members()  # The first Java members may all have stated their timeouts.
        time.sleep(12)  # Each group's only trial fails.
        add_members()
        self.assertEqual(self.new_sockets(12), 0)

    def test_outage(self):
        self.start(DISCONNECT_TIMEOUTS)
        # A Java client that reaches no broker drops its metadata, so a classic leader rejoins. It does on Kafka too.
        self.assert_undisturbed(lambda: self.balancer.fail_for(6), 20, may_rejoin="java-classic")


if __name__ == "__main__":
    unittest.main()
