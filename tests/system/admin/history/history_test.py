"""The rebalance history of each group type, with real clients and with single requests."""

import json
import socket
import struct
import subprocess
import threading
import time
import unittest
from contextlib import ExitStack
from typing import Any

from support.host import MUSTER
from support.kafka_codes import GROUP_ID_NOT_FOUND, INVALID_REQUEST
from support.kafka_wire import read_frame
from support.wait import wait_for
from system.admin.admin_host import Host, group_path

INSPECT_GROUPS = 32704


def history(host: Host, group: str) -> list[Any]:
    return list(host.get(group_path(group, "history"))["rebalances"])


def settled(host: Host, group: str, members: int) -> Any:
    """Waits until the newest rebalance has settled with that many members, and returns it."""

    def newest() -> Any:
        entries = history(host, group)
        return entries and entries[0]["settled_ms"] and entries[0]["member_count"] == members and entries[0]

    return wait_for(f"{group} to settle with {members} members", newest)


def moves_of(entry: Any) -> list[tuple[Any, ...]]:
    return [(move.get("topic"), move["partition"], move["from"], move["to"]) for move in entry["moves"]]


def assignment(*partitions: int) -> bytes:
    """Version 0 of the consumer protocol's assignment, for the topic `orders`."""
    return struct.pack(f">hih6si{len(partitions)}ii", 0, 1, 6, b"orders", len(partitions), *partitions, -1)


class OneHost(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.host = cls.enterClassContext(Host({"group.min.session.timeout.ms": 100}))
        cls.host.create_topic("orders", 4)
        cls.host.commit("offsets-only", "orders", {0: 0})

    def join_classic(self, wire: Any, group: str, **more: Any) -> Any:
        request = {
            "GroupId": group,
            "SessionTimeoutMs": 60000,
            "RebalanceTimeoutMs": 60000,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "mine", "Metadata": b""}],
        } | more
        response = wire.call("JoinGroup", request)
        if "MemberId" not in more:
            response = wire.call("JoinGroup", request | {"MemberId": response["MemberId"]})
        self.assertEqual(response["ErrorCode"], 0)
        return response

    def sync(self, wire: Any, group: str, joined: Any, share: bytes) -> None:
        request = {
            "GroupId": group,
            "GenerationId": joined["GenerationId"],
            "MemberId": joined["MemberId"],
            "Assignments": [{"MemberId": joined["MemberId"], "Assignment": share}],
        }
        self.assertEqual(wire.call("SyncGroup", request, 3)["ErrorCode"], 0)

    def test_members_that_join_or_leave_together_are_all_named(self) -> None:
        self.host.set_group_config("together", "consumer.assignment.interval.ms", "3000")
        wire = self.host.connect()

        def beat(member: str, epoch: int) -> Any:
            request = {"GroupId": "together", "MemberId": member, "MemberEpoch": epoch, "RebalanceTimeoutMs": 60000}
            return wire.call(
                "ConsumerGroupHeartbeat", request | {"SubscribedTopicNames": ["orders"], "TopicPartitions": []}
            )

        def newest_with(count: int) -> Any:
            nonlocal epoch
            epoch = beat("a", epoch)["MemberEpoch"]
            return next((one for one in history(self.host, "together")[:1] if one["member_count"] == count), None)

        epoch = 0
        wait_for("the first member", lambda: newest_with(1))
        for step, count, others in (0, 4, "also_joined"), (-1, 1, "also_left"):
            for member in "bcd":
                self.assertEqual(beat(member, step)["ErrorCode"], 0)
            entry = wait_for(f"{count} members", lambda count=count: newest_with(count))
            self.assertEqual(sorted([entry["member"], *entry[others]]), list("bcd"), entry)
        self.assertEqual(sorted(move[2] for move in moves_of(entry)), list("bcd"))
        self.assertIn("also left: ", self.host.command("group", "history", "together").stdout)

    def test_a_consumer_group_shows_joins_a_swap_and_leaves(self) -> None:
        host = self.host
        before_ms = time.time() * 1000 - 1
        first = host.consumer("readers", ["orders"])
        start = settled(host, "readers", 1)
        one = start["member"]
        self.assertEqual((start["type"], start["cause"], start["assignor"]), ("consumer", "join", "uniform"))
        self.assertEqual(moves_of(start), [("orders", partition, None, one) for partition in range(4)])
        self.assertTrue(before_ms <= start["at_ms"] <= start["settled_ms"] <= time.time() * 1000)
        self.assertGreaterEqual(start["elapsed_us"], 0)

        wait_for("the assignment", lambda: len(first.owned) == 4)
        first.may_revoke.clear()
        second = host.consumer("readers", ["orders"], config={"client.id": "second"})
        wait_for("the second join", lambda: history(host, "readers")[0]["member_count"] == 2)
        time.sleep(0.3)
        released_ms = time.time() * 1000 - 1
        self.assertIsNone(history(host, "readers")[0]["settled_ms"])
        first.may_revoke.set()
        joined = settled(host, "readers", 2)
        self.assertGreaterEqual(joined["settled_ms"], released_ms)
        wait_for("the moved partitions", lambda: len(second.owned) == 2)
        self.assertEqual(moves_of(joined), [(*place, one, joined["member"]) for place in sorted(second.owned)])

        self.assertEqual(host.command("group", "rebalance", "readers", "--assignor", "range").returncode, 0)
        swap = settled(host, "readers", 2)
        self.assertEqual((swap["cause"], swap["assignor"], swap["member"]), ("assignor-change", "range", None))
        self.assertEqual(host.command("group", "rebalance", "readers", "--dry-run").returncode, 0)
        self.assertEqual(history(host, "readers")[0], swap)

        second.close()
        left = settled(host, "readers", 1)
        self.assertEqual((left["cause"], left["member"], left["move_count"]), ("leave", joined["member"], 2))
        self.assertEqual([move[2:] for move in moves_of(left)], [(joined["member"], one)] * 2)
        self.assertEqual((joined["detail"], left["detail"]), ("client second", "client second"))
        first.close()
        empty = settled(host, "readers", 0)
        self.assertEqual((empty["cause"], empty["member"], empty["assignor"]), ("leave", one, None))

        self.assertEqual(host.command("group", "delete", "readers").returncode, 0)
        self.assertEqual(host.request("GET", group_path("readers", "history")).status, 404)
        host.commit("readers", "orders", {0: 0})
        self.assertEqual(history(host, "readers"), [])

    def test_a_member_that_does_not_revoke_times_out(self) -> None:
        wire = self.host.connect()
        join = {"GroupId": "slow", "RebalanceTimeoutMs": 100, "SubscribedTopicNames": ["orders"], "TopicPartitions": []}
        wire.call("ConsumerGroupHeartbeat", join | {"MemberId": "stuck"})
        epoch = settled(self.host, "slow", 1)["epoch"]
        wire.call("ConsumerGroupHeartbeat", join | {"MemberId": "next"})
        wait_for("the second target", lambda: len(history(self.host, "slow")) == 2)
        wire.call("ConsumerGroupHeartbeat", {"GroupId": "slow", "MemberId": "stuck", "MemberEpoch": epoch})

        def timeout() -> Any:
            wire.call("ConsumerGroupHeartbeat", join | {"MemberId": "next"})
            return [entry for entry in history(self.host, "slow") if entry["cause"] == "timeout"]

        (entry,) = wait_for("the timeout", timeout)
        self.assertEqual((entry["member"], entry["detail"].split("; ")[0]), ("stuck", "it did not revoke in time"))

    def test_a_share_group_shows_its_first_assignment_and_its_last_leave(self) -> None:
        member = self.host.consumer("queue", ["orders"], "share")
        wait_for("four moves", lambda: sum(entry["move_count"] for entry in history(self.host, "queue")) == 4)
        self.assertEqual(settled(self.host, "queue", 1)["assignor"], "simple")
        member.close()
        empty = settled(self.host, "queue", 0)
        self.assertEqual((empty["type"], empty["cause"]), ("share", "leave"))

    def test_a_streams_group_moves_tasks(self) -> None:
        wire = self.host.connect()
        join = {
            "GroupId": "app",
            "MemberId": "m",
            "RebalanceTimeoutMs": 60000,
            "ProcessId": "p",
            "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": ["orders"]}]},
            "ActiveTasks": [],
            "StandbyTasks": [],
            "WarmupTasks": [],
        }
        self.assertEqual(wire.call("StreamsGroupHeartbeat", join)["ErrorCode"], 0)
        entry = settled(self.host, "app", 1)
        self.assertEqual((entry["type"], entry["cause"], entry["assignor"]), ("streams", "join", "sticky"))
        self.assertEqual(
            entry["moves"], [{"subtopology": "0", "partition": task, "from": None, "to": "m"} for task in range(4)]
        )
        wire.call("StreamsGroupHeartbeat", {"GroupId": "app", "MemberId": "m", "MemberEpoch": -1})
        self.assertEqual(settled(self.host, "app", 0)["member"], "m")

    def test_a_classic_group_shows_moves_and_keeps_them_when_it_is_upgraded(self) -> None:
        config = {"partition.assignment.strategy": "range"}
        self.host.consumer("old", ["orders"], "classic", config)
        one = settled(self.host, "old", 1)["member"]
        second = self.host.consumer("old", ["orders"], "classic", config)
        joined = settled(self.host, "old", 2)
        self.assertEqual((joined["type"], joined["cause"], joined["assignor"]), ("classic", "join", "range"))
        wait_for("the moved partitions", lambda: len(second.owned) == 2)
        self.assertEqual(moves_of(joined), [(*place, one, joined["member"]) for place in sorted(second.owned)])
        third = self.host.consumer("old", ["orders"])
        self.assertEqual(settled(self.host, "old", 3)["type"], "consumer")
        self.assertIn(joined, history(self.host, "old"))
        third.close()
        back = settled(self.host, "old", 2)
        self.assertEqual((back["type"], back["cause"]), ("classic", "conversion"))

    def test_a_classic_rebalance_shows_from_its_start_with_the_clients_reason(self) -> None:
        wire, group = self.host.connect(), "<b>raw</b>/ä"
        joined = self.join_classic(wire, group, Reason="<i>\x1b[2J" + "x" * 1000)
        member = joined["MemberId"]
        (waiting,) = history(self.host, group)
        self.assertEqual((waiting["member"], waiting["detail"]), (member, ("<i>\x1b[2J" + "x" * 1000)[:255]))
        self.assertEqual([waiting[name] for name in ("settled_ms", "assignor", "move_count")], [None] * 3)
        self.assertNotIn("\x1b", self.host.command("group", "history", group).stdout)
        self.sync(wire, group, joined, assignment(*range(300)))
        done = settled(self.host, group, 1)
        self.assertEqual(
            (done["at_ms"], done["assignor"], done["move_count"], len(done["moves"])),
            (waiting["at_ms"], "mine", 300, 100),
        )

        self.sync(wire, group, self.join_classic(wire, group, MemberId=member), assignment(*range(300, 0, -1)))
        again = settled(self.host, group, 1)
        self.assertEqual(
            (again["cause"], moves_of(again)), ("rejoin", [("orders", 0, member, None), ("orders", 300, None, member)])
        )
        self.sync(wire, group, self.join_classic(wire, group, MemberId=member), b"\0\0unreadable")
        self.assertIsNone(settled(self.host, group, 1)["move_count"])
        wire.call("LeaveGroup", {"GroupId": group, "Members": [{"MemberId": member, "Reason": "closing"}]})
        empty = settled(self.host, group, 0)
        self.assertEqual((empty["cause"], empty["member"], empty["detail"]), ("leave", member, "closing"))

    def test_another_protocol_type_has_no_moves_and_an_expired_session_shows(self) -> None:
        wire = self.host.connect()
        joined = self.join_classic(wire, "workers", ProtocolType="connect", SessionTimeoutMs=1000)
        self.sync(wire, "workers", joined, assignment(0))
        expired = settled(self.host, "workers", 0)
        self.assertEqual((expired["cause"], expired["detail"]), ("timeout", "its session expired"))
        self.assertIsNone(history(self.host, "workers")[1]["move_count"])

    def test_the_command_prints_the_newest_entries_and_counts_the_others(self) -> None:
        wire = self.host.connect()
        member = self.join_classic(wire, "busy")["MemberId"]
        for number in range(52):
            self.sync(wire, "busy", self.join_classic(wire, "busy", MemberId=member), assignment(number))
        served = self.host.get(group_path("busy", "history"))
        self.assertEqual(
            (served["dropped"], [entry["epoch"] for entry in served["rebalances"]]), (2, list(range(52, 2, -1)))
        )
        self.assertEqual(json.loads(self.host.command("group", "history", "busy", "--json").stdout), served)
        text = self.host.command("group", "history", "busy").stdout
        self.assertRegex(
            text, r"UTC: 52 \(2 no longer kept\)\n\nTIME .*\n\S+ \S+ +classic +52 +rejoin +1 +mine +2 +\d+ ms"
        )
        self.assertNotIn("orders", text)
        self.assertRegex(
            self.host.command("group", "history", "busy", "--moves").stdout,
            rf"epoch 52 at .*\nFROM .*\n- +{member} +orders 51\n{member} +- +orders 50\n",
        )

    def test_a_group_with_only_offsets_has_an_empty_history(self) -> None:
        served = self.host.get(group_path("offsets-only", "history"))
        self.assertEqual(served["rebalances"], [])
        self.assertGreater(served["since_ms"], 0)
        self.assertRegex(
            self.host.command("group", "history", "offsets-only").stdout, r"^rebalances since .* UTC: 0\n$"
        )

    def test_mistakes_are_named(self) -> None:
        typo = self.host.command("group", "history", "offsets-onl")
        self.assertEqual(typo.returncode, 1)
        self.assertRegex(typo.stderr, "there is no group 'offsets-onl'.*offsets-only")
        response = self.host.request("GET", group_path("offsets-only", "history") + "?limit=1")
        self.assertEqual(response.status, 400)
        self.assertIn("limit", response.text)

    def test_the_command_explains_a_server_without_the_request(self) -> None:
        """The server is a relay that closes the connection at InspectGroups, as Kafka does."""
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        upstream = self.host.connect()

        def relay() -> None:
            with listener.accept()[0] as client:
                while (request := read_frame(client))[4:6] != struct.pack(">h", INSPECT_GROUPS):
                    upstream.socket.sendall(request)
                    client.sendall(read_frame(upstream.socket))

        threading.Thread(target=relay, daemon=True).start()
        result = subprocess.run(
            [MUSTER, "group", "history", "g", "--server", f"127.0.0.1:{listener.getsockname()[1]}"],
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        self.assertEqual(result.returncode, 1)
        self.assertIn("or is Kafka, which keeps none", result.stderr)

    def test_one_request_inspects_up_to_1000_groups_in_order(self) -> None:
        wire = self.host.connect()
        self.join_classic(wire, "last")
        ids = [*map(str, range(999)), "last"]
        groups = wire.call("InspectGroups", {"GroupIds": ids}, 0)["Groups"]
        self.assertEqual(
            [(group["GroupId"], group["ErrorCode"]) for group in groups],
            [*((name, GROUP_ID_NOT_FOUND) for name in ids[:-1]), ("last", 0)],
        )
        self.assertEqual(
            (groups[-1]["Plugin"], groups[-1]["GroupState"], groups[-1]["Report"]),
            ("classic", "CompletingRebalance", b""),
        )
        refused = wire.call("InspectGroups", {"GroupIds": [*ids, "more"]}, 0)
        self.assertEqual((refused["ErrorCode"], refused["Groups"]), (INVALID_REQUEST, []))


class Deployment(unittest.TestCase):
    def test_every_host_has_the_history_of_every_group(self) -> None:
        with ExitStack() as stack:
            upstream = stack.enter_context(Host())
            upstream.create_topic("orders", 4)
            settings = {"offsets.topic.num.partitions": 4, "cluster.name": "history", "peer.bind": "127.0.0.1:0"}
            hosts = [
                stack.enter_context(Host(settings, arguments=["--upstream", upstream.bootstrap])) for _ in range(2)
            ]

            def shares_shards(host: Host) -> bool:
                shards = host.get("/api/v1/hosts")["spaces"][0]["shards"]
                return len({shard["owner"] for shard in shards}) == 2 and all(
                    shard["state"] == "active" for shard in shards
                )

            wait_for("the hosts to share the shards", lambda: all(map(shares_shards, hosts)))
            for group in "abcd":  # One in each shard.
                hosts[0].consumer(group, ["orders"])
            for group in "abcd":
                entry = settled(hosts[0], group, 1)
                self.assertEqual((entry["cause"], entry["move_count"]), ("join", 4))
                self.assertEqual(history(hosts[1], group)[0], entry)


if __name__ == "__main__":
    unittest.main()
