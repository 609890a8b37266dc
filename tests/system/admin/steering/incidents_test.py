"""Steering where it meets hanging and dead members, a second operator, new topics and mistakes."""

import signal
import subprocess
import unittest

from confluent_kafka import Consumer, Producer, TopicPartition
from steered_groups import SteeringTest, numbers
from support.host import MUSTER
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import group_path

REWIND = ("reset-offsets", "g", "--to-earliest", "--live", "--execute")
SUBSCRIPTION = b"\0\0" + b"\0\0\0\1" + b"\0\6orders" + b"\xff" * 4
FIRST_PARTITION = b"\0\0" + b"\0\0\0\1" + b"\0\6orders" + b"\0\0\0\1" + b"\0\0\0\0" + b"\xff" * 4


class EagerMember:
    """A classic member that has assigned partition 0 to itself, and sends only what a test says."""

    def __init__(self, host, group):
        self.connection, self.names = host.connect(), {"GroupId": group, "MemberId": ""}
        self.join()
        self.sync([{"MemberId": self.names["MemberId"], "Assignment": FIRST_PARTITION}])

    def join(self):
        joined = self.connection.call(
            "JoinGroup",
            self.names
            | {
                "SessionTimeoutMs": 600_000,
                "RebalanceTimeoutMs": 600_000,
                "ProtocolType": "consumer",
                "Protocols": [{"Name": "range", "Metadata": SUBSCRIPTION}],
            },
            version=3,
        )
        self.names["MemberId"], self.generation = joined["MemberId"], joined["GenerationId"]

    def sync(self, assignments=()):
        return self.connection.call(
            "SyncGroup", self.names | {"GenerationId": self.generation, "Assignments": list(assignments)}, version=1
        )


class Incident(SteeringTest):
    def steering(self):
        return self.host.get(group_path("g", "steering"))

    def begin(self, shown_as, *words):
        """Starts a command, and returns once the group shows its order."""
        command = self.enterContext(
            subprocess.Popen(
                [MUSTER, "group", *words, "--server", self.host.bootstrap],
                text=True,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.PIPE,
            )
        )
        self.addCleanup(command.kill)
        wait_for(shown_as, lambda: self.steering()[shown_as])
        return command

    def ends(self, command, code, why=""):
        errors = command.communicate(timeout=TIMEOUT_S)[1]
        self.assertEqual(command.returncode, code, errors)
        self.assertIn(why, errors)

    def await_type(self, wanted):
        wait_for(f"the type {wanted}", lambda: self.host.get(group_path("g"))["type"] == wanted)

    def delete_topic(self):
        self.assertEqual(self.host.command("topic", "delete", "orders").returncode, 0)


class Waits(Incident):
    def test_one_fails_if_its_order_ends_first(self):
        self.start()
        self.pair("g")[0].may_revoke.clear()
        self.refused("the drain has run out", "drain", "g", "--member", "east", "--for", "1s", "--wait")
        command = self.begin("drains", "drain", "g", "--member", "east", "--wait")
        self.run_ok("drain", "g", "--cancel")
        self.ends(command, 1, "was cancelled")
        command = self.begin("paused", "pause", "g", "--wait")
        self.run_ok("resume", "g", "--topic", "orders:0-2")
        self.ends(command, 1, "the pause was ended")

    def test_one_fails_if_a_replacement_has_the_work(self):
        self.start()
        pods = [
            self.host.consumer("g", ["orders"], "classic", {"group.instance.id": f"pod-{number}"})
            for number in range(2)
        ]
        wait_for("the group", lambda: [len(pod.owned) for pod in pods] == [2, 2])
        pods[1].close()
        command = self.begin("drains", "drain", "g", "--member", "pod-1", "--wait")
        self.host.consumer("g", ["orders"], "classic", {"group.instance.id": "pod-1"})
        self.ends(command, 1, "a member was replaced")

    def test_one_ignores_other_orders_and_ends_with_its_members(self):
        self.start()
        east, west = self.pair("g")
        east.may_revoke.clear()
        command = self.begin("drains", "drain", "g", "--member", "east", "--force", "--wait")
        self.run_ok("pause", "g", "--topic", f"orders:{numbers(west)[0]}", "--wait")
        self.run_ok("drain", "g", "--member", "west", "--force", "--wait")
        self.assertEqual((west.owned, command.poll()), (frozenset(), None))
        timed_out = self.host.command("group", "pause", "g", "--wait", "--wait-timeout", "1s")
        self.run_ok(*timed_out.stderr.split("`")[1].split()[2:])
        self.ends(command, 0)

    def test_a_reset_waits_until_an_eager_member_has_seen_its_partition_go(self):
        self.start(partitions=1)
        self.host.commit("g", "orders", {0: 9})
        member = EagerMember(self.host, "g")
        command = self.begin("reset", *REWIND)
        member.join()
        self.host.crash_and_restart()
        self.assertEqual((self.steering()["members"][0]["holds"], self.committed("g")), (1, [9]))
        member.connection = self.host.connect()
        synced = member.sync()
        self.assertEqual((synced["ErrorCode"], b"orders" in synced["Assignment"]), (0, False))
        # kafka-python may drop that response, and then joins again.
        member.join()
        self.assertNotIn(b"orders", member.sync()["Assignment"])
        self.assertEqual(self.committed("g"), [9])
        member.connection.call("Heartbeat", member.names | {"GenerationId": member.generation}, version=1)
        self.ends(command, 0)
        self.assertEqual(self.committed("g"), [0])


class Remedies(Incident):
    def test_a_reset_can_be_called_off(self):
        self.start()
        east, west = self.pair("g")
        east.may_revoke.clear()
        for cancel in (
            lambda: command.send_signal(signal.SIGINT),
            lambda: self.run_ok("reset-offsets", "g", "--cancel"),
            lambda: self.host.post(group_path("g", "cancel-reset")),
        ):
            command = self.begin("reset", *REWIND)
            wait_for("the revocation", lambda: not west.owned)
            self.assertIn("RESETTING", self.run_ok("reset-offsets", "g", "--cancel", "--dry-run"))
            cancel()
            self.ends(command, 1, "the reset was cancelled")
            wait_for("the healthy member", lambda: len(west.owned) == 2)
        self.assertEqual(self.committed("g"), [10] * 4)
        self.refused("No live reset is in progress", "reset-offsets", "g", "--cancel")
        self.refused("excludes", "reset-offsets", "g", "--cancel", "--to-latest", code=2)
        self.refused("run `muster group remove-member g ", *REWIND, "--revoke-timeout", "1s")

    def test_a_classic_group_that_waits_for_a_dead_member_can_be_steered(self):
        self.start()
        self.pair("other")
        dead = EagerMember(self.host, "g")
        restarted = self.host.consumer("g", ["orders"], "classic")
        wait_for("the rebalance", lambda: self.host.get(group_path("g"))["state"] == "PreparingRebalance")
        self.run_ok("drain", "--all-groups", "--member", "east", "--wait")
        self.assertIn("1 partition to give up", self.run_ok("pause", "g", "--topic", "orders:0", "--dry-run"))
        self.assertEqual(self.host.get(group_path("g"))["type"], "classic")
        self.run_ok("pause", "g", "--topic", "orders:0")
        wait_for("the server's assignment", lambda: restarted.owned)
        self.run_ok("remove-member", "g", dead.names["MemberId"])
        wait_for("all but the paused partition", lambda: numbers(restarted) == [1, 2, 3])
        self.run_ok("resume", "g", "--assume-earliest")
        self.await_type("classic")
        wait_for("all partitions", lambda: len(restarted.owned) == 4)
        self.assertEqual(restarted.errors, [])

    def test_a_classic_group_can_be_paused_in_its_first_rebalance(self):
        self.start(settings={"group.initial.rebalance.delay.ms": 200_000})
        member = self.host.consumer("g", ["orders"], "classic")
        wait_for("the rebalance", lambda: self.host.get(group_path("g"))["state"] == "PreparingRebalance")
        self.run_ok("pause", "g", "--topic", "orders:0", "--wait")
        wait_for("the other partitions", lambda: numbers(member) == [1, 2, 3])

    def test_a_reset_names_commits_that_it_cannot_fence(self):
        for gateway in (False, True):
            self.start(gateway=gateway)
            self.pair("g", "classic")
            self.assertIsNone(self.json(*REWIND[:-1])["warning"])
            outsider = Consumer({"bootstrap.servers": self.host.bootstrap, "group.id": "g"})
            self.addCleanup(outsider.close)
            producer = Producer({"bootstrap.servers": self.host.bootstrap, "transactional.id": "t"})
            producer.init_transactions()
            producer.begin_transaction()
            producer.send_offsets_to_transaction([TopicPartition("orders", 0, 10)], outsider.consumer_group_metadata())
            producer.commit_transaction()
            for words in (REWIND[:-1], REWIND):
                self.assertIn("in a transaction that names no member", self.host.command("group", *words).stderr)
            idle = ("reset-offsets", "manual", "--topic", "orders", "--create", "classic", "--to-latest", "--execute")
            self.run_ok(*idle)
            self.assertIsNone(self.json(*idle)["warning"])
            self.host.commit("manual", "orders", {0: 5})
            self.assertIn("without being a member", self.json(*idle)["warning"])

    def test_mistyped_selectors_are_refused_with_the_nearest_name(self):
        self.start()
        self.pair("g")
        for action in ("pause", "resume"):
            self.refused("did you mean 'orders'?", action, "g", "--topic", "order")
        self.refused("has no partition 4", "resume", "g", "--topic", "orders:4")
        self.refused("did you mean 'east'?", "remove-member", "g", "eats")
        self.refused("did you mean 'east'?", "drain", "g", "--member", "eats", "--cancel")
        for groups in ("g", "--all-groups"):
            self.refused("did you mean '/127.0.0.1'?", "drain", groups, "--member", "127.0.0.1")
            self.refused("did you mean 'west'?", "drain", groups, "--member", "West")
        self.run_ok("drain", "--all-groups", "--member", "/127.0.0.2")
        self.run_ok("drain", "g", "--member", "east", "--cancel")
        self.run_ok("drain", "g", "--member", "east*")
        self.refused("did you mean 'east*'?", "drain", "--all-groups", "--member", "east", "--cancel")


class Traces(Incident):
    def test_a_drained_static_member_gets_work_after_its_restart(self):
        for protocol in ("consumer", "classic"):
            self.start()
            pods = [
                self.host.consumer("g", ["orders"], protocol, {"group.instance.id": f"pod-{number}"})
                for number in range(2)
            ]
            wait_for("the group", lambda pods=pods: [len(pod.owned) for pod in pods] == [2, 2])
            self.run_ok("drain", "g", "--member", "pod-1", "--wait")
            pods[1].close()
            pods[1] = self.host.consumer("g", ["orders"], protocol, {"group.instance.id": "pod-1"})
            wait_for("its half", lambda pods=pods: [len(pod.owned) for pod in pods] == [2, 2])
            self.await_type(protocol)

    def test_a_member_that_joins_a_drained_group_gets_everything(self):
        self.start()
        pair = self.pair("g")
        self.run_ok("drain", "g", "--member", "*st", "--force", "--wait")
        for member in pair:
            member.may_revoke.clear()  # Whatever it got, it would keep.
        north = self.host.consumer("g", ["orders"], config={"client.id": "north"})
        wait_for("the new member", lambda: len(north.owned) == 4)

    def test_a_drained_member_gets_only_the_topics_that_nobody_else_reads(self):
        self.start()
        self.host.create_topic("audit", 1)
        both, orders, audit = (
            self.host.consumer("g", topics, config={"client.id": "+".join(topics)})
            for topics in (["orders", "audit"], ["orders"], ["audit"])
        )
        wait_for("the group", lambda: both.owned and orders.owned and audit.owned)
        self.run_ok("drain", "g", "--member", "orders+audit", "--wait")
        audit.close()
        wait_for("the unread topic", lambda: both.owned and self.host.get(group_path("g"))["state"] == "Stable")
        self.assertEqual((both.owned, len(orders.owned)), ({("audit", 0)}, 4))
        self.run_ok("drain", "g", "--cancel")
        wait_for("its share", lambda: len(both.owned) > 1)

    def test_a_classic_group_is_handed_back_without_members_too(self):
        self.start()
        pair = self.pair("g", "classic")
        self.run_ok("pause", "g", "--wait")
        for member in pair:
            member.close()
        self.run_ok("resume", "g")
        self.await_type("classic")
        self.assertEqual(self.committed("g"), [10] * 4)
        self.pair("g", "classic")

    def test_a_new_topic_inherits_no_pause_and_no_reset(self):
        self.start()
        pair = self.pair("g")
        self.run_ok(*REWIND)
        self.run_ok("pause", "g", "--topic", "orders", "--wait")
        self.delete_topic()
        self.assertTrue(self.json("resume", "g", "--topic", "orders", "--dry-run")["changed"])
        self.host.create_topic("orders", 2)
        wait_for("the new topic", lambda: [len(member.owned) for member in pair] == [1, 1])
        self.assertEqual(self.json("history", "g")["actions"][0]["action"], "pause-ended")
        self.refused("no reset of the last 7 days", "reset-offsets", "g", "--undo", "--live")

        pair[0].may_revoke.clear()
        command = self.begin("reset", *REWIND, "--topic", "orders")
        self.delete_topic()
        self.host.create_topic("orders", 2)
        self.ends(command, 1, "topic orders was deleted")

    def test_a_new_group_inherits_none_either(self):
        for gateway in (False, True):
            self.start(gateway=gateway)
            for group in ("consumer", "classic", "manual"):
                self.host.commit(group, "orders", dict.fromkeys(range(4), 10))
                for member in self.pair(group, group) if group != "manual" else []:
                    member.close()
                if group == "consumer":
                    self.run_ok("pause", group)
                self.run_ok("reset-offsets", group, "--to-earliest", "--execute")
                self.run_ok("delete", group)
                self.assertNotIn(group, [row["id"] for row in self.json("list")])
                self.host.commit(group, "orders", {0: 3})
                self.refused("no reset of the last 7 days", "reset-offsets", group, "--undo")


if __name__ == "__main__":
    unittest.main()
