"""Streams members that stop without a leave, and the choice of a task assignor. No session ends during these tests."""

import json
import tempfile
import time
import unittest
from pathlib import Path

from support.host import Host
from support.wait import wait_for
from system.hand_over.lost_response_test import JOINS, assigned

API, RETRY, UNRELEASED = "StreamsGroupHeartbeat", 14, 111
RECONNECT_S, QUIET_AFTER_LOAD_S = 2, 5
SETTINGS = {
    "group.streams.initial.rebalance.delay.ms": 0,
    "offsets.topic.num.partitions": 1,
    "group.streams.session.timeout.ms": 600000,
    "group.streams.max.session.timeout.ms": 600000,
}
STATEFUL = {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": ["t"], "StateChangelogTopics": [{"Name": "log"}]}]}
SCRIPT = """
import logging
from muster_assignor import StreamsAssignor

class Own(StreamsAssignor):
    name, wants_loads = "balanced", True

    def assign(self, group):
        plans = [group.assign_with(base) for base in ("task-balance/balanced", "lag-aware")]
        logging.warning("bases have placed %s", [len(plan.active) for plan in plans])
        return plans[0]
"""


class Thread:
    def __init__(self, host, group, name, **join):
        self.connection, self.tasks, self.epoch = host.connect(), [], 0
        self._names = {"GroupId": group, "MemberId": name, "InstanceId": join.get("InstanceId")}
        self._join = JOINS[API] | join

    def heartbeat(self):
        owned = {
            "ActiveTasks": [{"SubtopologyId": "0", "Partitions": self.tasks}],
            "StandbyTasks": [],
            "WarmupTasks": [],
        }
        response = self.connection.call(
            API, {**self._names, "MemberEpoch": self.epoch, **(owned if self.epoch else self._join)}
        )
        if not response["ErrorCode"]:
            self.epoch = response["MemberEpoch"]
            self.tasks = self.tasks if response["ActiveTasks"] is None else assigned(response)
        return response["ErrorCode"]


def settle(*threads):
    def are_balanced():
        return {thread.heartbeat() for thread in threads} == {0} and all(
            len(thread.tasks) == 6 // len(threads) for thread in threads
        )

    wait_for("the tasks", are_balanced)
    return threads


def described(host, command, group):
    return json.loads(host.command("group", command, group, "--json").stdout)


def started(host):
    host.start().await_ready()
    for topic in ("t", "log"):
        host.succeed("topic", "create", topic, "--partitions", "6")
    wait_for("a coordinator", lambda: host.connect().call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)
    return host


class Deployments(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.host = cls.enterClassContext(
            started(Host(Path(cls.enterClassContext(tempfile.TemporaryDirectory())), SETTINGS))
        )
        time.sleep(QUIET_AFTER_LOAD_S)

    def thread(self, name, **join):
        return Thread(self.host, self.id(), name, **join)

    def members(self):
        return sorted(row["id"] for row in described(self.host, "describe", self.id())["members"])

    def close(self, *threads):
        for thread in threads:
            thread.connection.close()
        time.sleep(0.5)

    def test_a_restarted_process_gets_its_tasks_back_after_the_reconnect_time(self):
        *old, other = settle(self.thread("a1"), self.thread("a2"), self.thread("b", ProcessId="q"))
        kept, began = other.tasks, time.monotonic()
        self.close(*old)
        settle(self.thread("n1"), self.thread("n2"), other)
        self.assertGreater(time.monotonic() - began, RECONNECT_S - 0.1)
        self.assertEqual((self.members(), other.tasks), (["b", "n1", "n2"], kept))

    def test_it_may_return_with_fewer_threads_and_then_with_another_topology(self):
        self.close(*settle(self.thread("a1"), self.thread("a2")))
        self.close(*settle(self.thread("fewer")))
        settle(self.thread("changed", Topology=STATEFUL))
        self.assertEqual(self.members(), ["changed"])

    def test_a_static_member_dies_only_of_a_holder_that_is_connected(self):
        old = settle(self.thread("a", InstanceId="i"))
        self.assertEqual(self.thread("copy", InstanceId="i").heartbeat(), UNRELEASED)
        self.close(*old)
        self.assertEqual(self.thread("new disk", InstanceId="i", ProcessId="q").heartbeat(), RETRY)
        settle(self.thread("kept disk", InstanceId="i"))

    def test_a_further_thread_or_a_second_copy_replaces_nobody_while_a_sibling_is_connected(self):
        cut, sibling = settle(self.thread("a1"), self.thread("a2"))
        self.close(cut)
        time.sleep(RECONNECT_S)
        self.assertEqual((copy := self.thread("copy")).heartbeat(), 0)
        cut.connection = self.host.connect()
        settle(cut, sibling, copy)

    def test_a_member_that_has_reconnected_stays(self):
        [member] = settle(self.thread("a"))
        self.close(member)
        member.connection = self.host.connect()
        self.assertEqual([member.heartbeat(), self.thread("copy").heartbeat()], [0, 0])
        self.assertEqual(self.members(), ["a", "copy"])

    def test_a_member_stays_if_the_host_has_closed_its_connection(self):
        [member] = settle(self.thread("a"))
        member.connection.socket.sendall(b"\xff" * 4)
        self.assertEqual(member.connection.socket.recv(1), b"")
        self.close(member)
        self.assertEqual(self.thread("new").heartbeat(), 0)
        self.assertEqual(self.members(), ["a", "new"])

    def test_a_member_stays_if_it_closes_just_after_a_load(self):
        self.host = self.enterContext(started(Host(self.host.work, SETTINGS, name="restarted")))
        [member] = settle(self.thread("a"))
        self.host.kill()
        member.connection = self.host.start().connect()
        self.close(*settle(member))
        self.assertEqual(self.thread("new").heartbeat(), 0)
        self.assertEqual(self.members(), ["a", "new"])

    def test_the_history_counts_a_task_once_although_it_was_held_back(self):
        [first] = settle(self.thread("a", Topology=STATEFUL))
        settle(first, self.thread("b", Topology=STATEFUL, ProcessId="q", TaskOffsets=[]))
        rebalances = described(self.host, "history", self.id())["rebalances"]
        self.assertEqual(sorted(one["move_count"] for one in rebalances), [0, 3, 6], rebalances)

    def test_any_loaded_assignor_can_be_chosen(self):
        settle(self.thread("a"))
        for name in ("balanced", "lag-aware", "rack-aware"):
            self.host.succeed("group", "rebalance", self.id(), "--assignor", name, "--dry-run")
            self.host.succeed("group", "rebalance", self.id(), "--assignor", name)
            self.assertEqual(described(self.host, "describe", self.id())["assignor"], name)
        self.assertIn(
            "balancd", self.host.command("group", "config", self.id(), "--set", "streams.assignor.name=balancd").stderr
        )

    def test_a_script_keeps_the_name_of_a_built_in_assignor_and_can_start_from_it(self):
        (script := self.host.work / "balanced.py").write_text(SCRIPT)
        self.host = self.enterContext(started(Host(self.host.work, SETTINGS, ["--plugin", script], name="own")))
        self.host.succeed("group", "config", self.id(), "--set", "streams.assignor.name=balanced")
        settle(self.thread("a"))
        self.host.await_log("bases have placed [6, 6]")
        self.host.succeed("group", "rebalance", self.id(), "--assignor", "task-balance/balanced")


if __name__ == "__main__":
    unittest.main()
