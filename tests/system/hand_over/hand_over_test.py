"""Java and librdkafka consumers with their default settings, on a host with its default timing."""
import asyncio
import json
import tempfile
import threading
import time
import unittest
from collections import Counter
from contextlib import suppress
from pathlib import Path

from bench.handover.members import Group, MemberProcess, program
from support.host import Host

CLIENTS, PROTOCOLS, PARTITIONS = ("java", "librdkafka"), ("consumer", "classic"), 6
DISCONNECT_TIMEOUTS = {"group.consumer.disconnect.timeout.ms": 2000, "group.classic.disconnect.timeout.ms": 5000}


class Balancer:
    """A TCP proxy that delays each direction by `delay_s`, and closes every connection while it `is_down`."""

    def __init__(self, delay_s):
        self.delay_s, self.is_down, self.target_port = delay_s, False, 0
        self._writers = set()
        self._loop = asyncio.new_event_loop()
        self._server = self._loop.run_until_complete(asyncio.start_server(self._serve, "127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._server.sockets[0].getsockname()[1]}"
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    async def _copy(self, source, sink):
        with suppress(ConnectionError):
            while data := await source.read(65536):
                self._loop.call_later(self.delay_s, lambda data=data: sink.is_closing() or sink.write(data))
        self._loop.call_later(self.delay_s, sink.close)

    async def _serve(self, reader, writer):
        if self.is_down:
            writer.close()
            return
        host_reader, host_writer = await asyncio.open_connection("127.0.0.1", self.target_port)
        self._writers |= {writer, host_writer}
        await asyncio.gather(self._copy(reader, host_writer), self._copy(host_reader, writer))

    def fail_for(self, seconds):
        self.is_down = True
        self._loop.call_soon_threadsafe(lambda: [writer.close() for writer in self._writers])
        time.sleep(seconds)
        self.is_down = False


class HandOver(unittest.TestCase):
    def start(self, settings=None, delay_s=0.0):
        """Starts a group of each client and protocol, whose third member runs in a process of `self.victims`."""
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.balancer = Balancer(delay_s)
        self.host = self.enterContext(Host(work, {"listener.advertised": self.balancer.address,
                                                  "group.initial.rebalance.delay.ms": 0, **(settings or {})}).start())
        self.balancer.target_port = self.host.port
        self.host.await_ready()
        topic = {"Name": "t", "NumPartitions": PARTITIONS, "ReplicationFactor": 1}
        created = self.host.connect().call("CreateTopics", {"Topics": [topic], "timeoutMs": 10000})
        self.assertEqual(created["Topics"][0]["ErrorCode"], 0)
        self.processes, self.victims, self.groups = [], [], []
        for client in CLIENTS:
            home, victim = (self.enterContext(MemberProcess(program(client, work), self.balancer.address,
                                                            work / f"{client}-{role}.log")) for role in ("home", "victim"))
            self.processes += [home, victim]
            self.victims.append(victim)
            for protocol in PROTOCOLS:
                self.groups.append(Group(f"{client}-{protocol}", protocol, "t", PARTITIONS))
                for process in (home, home, victim):
                    self.groups[-1].start(process)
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
            seen = {(entry["cause"], entry["detail"], entry["member_count"], entry["move_count"])
                    for entry in self.rebalances(group)[:-rebalances]}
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

    def test_outage(self):
        self.start(DISCONNECT_TIMEOUTS)
        # A Java client that reaches no broker drops its metadata, so a classic leader rejoins. It does on Kafka too.
        self.assert_undisturbed(lambda: self.balancer.fail_for(6), 20, may_rejoin="java-classic")


if __name__ == "__main__":
    unittest.main()
