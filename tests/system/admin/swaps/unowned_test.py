"""Records arrive while an assignor leaves partitions without an owner, and the members use `latest`.

The assignor gives the odd partitions to "west". Partition 1 is empty, and partition 3 has ten old records.
"""

import unittest
from pathlib import Path
from typing import Any

from support.wait import wait_for
from swapped_groups import load_policies
from system.admin.admin_host import Host, Member, group_path
from system.admin.steering.steered_groups import AUTO_COMMIT, SETTINGS, TOKEN, SteeringTest, numbers
from system.faults.reload.deployments import command

LISTED = [{"topic": "orders", "partition": 3, "offset": 10}]


class Unowned(SteeringTest):
    def setUp(self) -> None:
        arguments = load_policies(self, "Pinned")
        self.script = Path(arguments[0]).with_name("policies.py")
        self.host = self.enterContext(Host(SETTINGS, token=TOKEN, arguments=arguments))
        self.host.create_topic("orders", 4)
        self.host.produce("orders", {3: 10})
        self.host.set_group_config("g", "consumer.assignor.name", "pinned")

    def member(self, name: str, protocol: str = "consumer", reset: str = "latest") -> Member:
        return self.host.consumer(
            "g", ["orders"], protocol, {**AUTO_COMMIT, "auto.offset.reset": reset, "client.id": name}
        )

    def steering(self) -> Any:
        return self.host.get(group_path("g", "steering"))

    def leave_out(self, protocol: str = "consumer") -> None:
        east = self.member("east", protocol)
        wait_for("the even partitions", lambda: numbers(east) == [0, 2])
        wait_for("the odd ones to be looked up", lambda: self.steering()["without_offset"], until=LISTED.__eq__)

    def expect_pause_of_3(self, west: Member) -> None:
        wait_for("the pause", lambda: (self.steering()["paused"] or {}).get("text") == "orders:3")
        wait_for("the records of the empty partition", lambda: west.offsets == {1: [0, 1]})
        self.assertEqual(numbers(west), [1])


class Quick(Unowned):
    def test_new_records_after_old_ones_pause_the_partition_until_the_policy_is_known(self) -> None:
        self.leave_out()
        self.host.produce("orders", {1: 2, 3: 2}, timestamp_ms=1)
        west = self.member("west")
        self.expect_pause_of_3(west)
        self.assertIn("`resume --assume-latest`", self.run_ok("describe", "g"))
        self.refused("orders:3", "resume", "g")
        self.run_ok("resume", "g", "--assume-latest")
        wait_for("the new records", lambda: west.offsets == {1: [0, 1], 3: [10, 11]})


class Incidents(Unowned):
    def test_without_new_records_the_partition_just_gets_its_owner(self) -> None:
        self.leave_out()
        west = self.member("west")
        wait_for("the odd partitions", lambda: numbers(west) == [1, 3])
        self.assertEqual((self.steering()["paused"], self.steering()["without_offset"]), (None, []))

    def test_earliest_reads_all_after_a_crash_of_the_host(self) -> None:
        self.leave_out("classic")
        self.host.produce("orders", {1: 2, 3: 2})
        self.host.crash_and_restart()
        west = self.member("west", "classic", "earliest")
        self.expect_pause_of_3(west)
        self.run_ok("resume", "g", "--assume-earliest")
        wait_for("all records", lambda: west.offsets.get(3) == list(range(12)))

    def test_a_later_pause_keeps_the_earlier_end(self) -> None:
        self.leave_out()
        self.host.produce("orders", {3: 2})
        self.run_ok("pause", "g")
        self.run_ok("resume", "g", "--assume-latest")
        west = self.member("west")
        wait_for("the new records", lambda: west.offsets == {3: [10, 11]})

    def test_a_frozen_group_keeps_what_arrives_from_the_moment_that_a_member_leaves(self) -> None:
        self.host.set_group_config("g", "consumer.assignor.on.failure", "freeze")
        east, west = self.member("east"), self.member("west")
        wait_for("the assignment", lambda: (numbers(east), numbers(west)) == ([0, 2], [1, 3]))
        source = self.script.read_text()
        self.script.write_text(source.replace("pods = {", "pods = {1: 1 // 0} or {", 1))
        command(self.host, "reload", "--force")
        west.close()
        self.host.produce("orders", {1: 2, 3: 2})
        wait_for("the lookup", lambda: self.steering()["without_offset"], until=LISTED.__eq__)
        west = self.member("west")
        self.script.write_text(source)
        command(self.host, "reload")
        self.expect_pause_of_3(west)
        self.run_ok("resume", "g", "--assume-latest")
        wait_for("the new records", lambda: west.offsets == {1: [0, 1], 3: [10, 11]})


if __name__ == "__main__":
    unittest.main()
