"""kill -9 of a gateway at each step of a live reset, and the loss of the host that has a paused group."""

import subprocess
import threading
import unittest

from steered_groups import SETTINGS, TOKEN, SteeringTest, numbers
from support.host import MUSTER
from support.kafka_wire import read_frame
from support.proxy import Proxy
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Host, group_path

OFFSET_COMMIT, OFFSET_FETCH = 8, 9


class Barrier(Proxy):
    """A proxy before the upstream. Once `step` is set, it swallows the next such request or its response."""

    def __init__(self):
        self.step, self.reached = None, threading.Event()
        self._keys = {}  # API keys, by the client's socket and the correlation id.
        super().__init__()

    def copy(self, source, sink):
        kind = "response" if source.getpeername()[1] == self.target_port else "request"
        while True:
            frame = read_frame(source)
            if kind == "request":
                key = self._keys[source, frame[8:12]] = int.from_bytes(frame[4:6])
            else:
                key = self._keys[sink, frame[4:8]]
            if self.step == (kind, key):
                self.step = None
                self.reached.set()
            else:
                sink.sendall(frame)


class Faults(SteeringTest):
    def test_a_reset_finishes_after_a_crash_at_any_step(self):
        barrier = Barrier()
        upstream = self.enterContext(Host(SETTINGS | {"listener.advertised": barrier.address}))
        barrier.target_port = upstream.port
        upstream.create_topic("orders", 4)
        upstream.produce("orders", dict.fromkeys(range(4), 10))
        self.host = self.enterContext(Host(SETTINGS, token=TOKEN, arguments=["--upstream", barrier.address]))
        self.host.commit("g", "orders", dict.fromkeys(range(4), 10))
        pair = self.pair("g", **{"enable.auto.commit": False})
        steps = [
            "revoking",
            ("request", OFFSET_FETCH),
            ("response", OFFSET_FETCH),
            ("request", OFFSET_COMMIT),
            ("response", OFFSET_COMMIT),
        ]
        for offset, step in enumerate(steps):
            pair[0].may_revoke.clear()
            for member in pair:
                member.offsets.clear()
            with subprocess.Popen(
                [
                    MUSTER,
                    "group",
                    "reset-offsets",
                    "g",
                    "--to-offset",
                    str(offset),
                    "--live",
                    "--execute",
                    "--server",
                    self.host.bootstrap,
                ],
                stdout=subprocess.DEVNULL,
            ) as command:
                wait_for("the reset to begin", lambda: self.host.get(group_path("g", "steering"))["reset"])
                if step != "revoking":
                    barrier.reached.clear()
                    barrier.step = step
                    pair[0].may_revoke.set()
                    self.assertTrue(barrier.reached.wait(TIMEOUT_S), step)
                self.host.crash_and_restart()
                pair[0].may_revoke.set()
                self.assertEqual(command.wait(TIMEOUT_S), 0, step)
            self.assertEqual(self.committed("g"), [offset] * 4, step)
            wait_for(
                f"the records after {step}",
                lambda offset=offset: (
                    [list(member.offsets.values()) for member in pair] == [[list(range(offset, 10))] * 2] * 2
                ),
            )
            self.assertFalse(pair[0].owned & pair[1].owned)

    def test_a_pause_and_the_history_move_with_their_shard(self):
        self.start()
        arguments = ["--upstream", self.host.bootstrap]
        hosts = [
            self.enterContext(
                Host(
                    {"offsets.topic.num.partitions": 2, "cluster.name": "steered", "peer.bind": "127.0.0.1:0"},
                    token=TOKEN,
                    arguments=arguments,
                )
            )
            for _ in range(2)
        ]
        wait_for(
            "the hosts to share the shards",
            lambda: all('\nmuster_shards_active{space="groups"} 1\n' in host.get("/metrics") for host in hosts),
        )
        self.host = hosts[0]
        self.pair("g")
        hosts[0].post(group_path("g", "pause"), topic="orders:0")
        hosts[1].post(group_path("g", "pause"), topic="orders:1")
        owner = next(host for host in hosts if "muster_group_steered{" in host.get("/metrics"))
        history = self.host.get(group_path("g", "history"))
        self.assertEqual([action["by"] for action in history["actions"]], ["admin API"] * 2)
        for member in self.host._members:
            member.close()
        owner.kill()
        self.host = next(host for host in hosts if host is not owner)
        wait_for("the new owner", lambda: "muster_group_steered{" in self.host.get("/metrics"))
        after = self.host.get(group_path("g", "history"))
        self.assertEqual(after["actions"], history["actions"])
        self.assertEqual(after["rebalances"][-1], history["rebalances"][-1])
        member = self.host.consumer("g", ["orders"])
        wait_for("a new member", lambda: numbers(member) == [2, 3])


if __name__ == "__main__":
    unittest.main()
