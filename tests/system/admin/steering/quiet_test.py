"""Partitions without a usable offset, under the reset policy `latest`. Partition 0 is empty, and partition 1 has ten old records."""

import base64
import shlex
import unittest

from confluent_kafka import TopicPartition
from steered_groups import AUTO_COMMIT, SteeringTest
from support.wait import wait_for
from system.admin.admin_host import Host, group_path

LATEST = {**AUTO_COMMIT, "auto.offset.reset": "latest"}
NAMED = [{"topic": "orders", "partition": 1, "offset": 10}]
ALL = {0: [0, 1], 1: [10, 11]}


class Quiet(SteeringTest):
    def setUp(self):
        self.start(partitions=2, records=0)
        self.host.produce("orders", {1: 10})

    def start_member(self, protocol="consumer"):
        self.member = self.host.consumer(
            "g", ["orders"], protocol, {**LATEST, "client.id": "only", "topic.metadata.refresh.interval.ms": 500}
        )
        wait_for("the member", lambda: len(self.member.owned) == 2)

    def expire_offsets(self):
        """Gives both partitions a commit below their log. Partition 0 is empty at offset 5 afterwards."""
        self.host.produce("orders", {0: 5})
        self.host.commit("g", "orders", {0: 4, 1: 2})
        self.delete_records({0: 5, 1: 3})

    def delete_records(self, starts):
        partitions = [TopicPartition("orders", *start) for start in starts.items()]
        for deletion in self.host.admin_client().delete_records(partitions).values():
            deletion.result()

    def write_while_stopped(self):
        wait_for("the revocation", lambda: not self.member.owned)
        self.host.produce("orders", {0: 2, 1: 2})

    def await_offsets(self, offsets):
        wait_for("the records", lambda: self.member.offsets, until=offsets.__eq__)


class Pause(Quiet):
    def test_an_empty_partition_loses_nothing_and_the_other_is_named_with_its_remedy(self):
        self.start_member()
        self.assertEqual(self.json("pause", "g", "--dry-run")["without_offset"], NAMED)
        self.assertEqual(self.committed("g"), [None, None])
        self.assertIn("`resume --assume-latest`", self.run_ok("pause", "g", "--wait"))
        self.write_while_stopped()
        resumed = self.json("resume", "g")
        self.assertEqual(resumed["without_offset"], NAMED)
        self.await_offsets({0: [0, 1]})
        self.run_ok(*shlex.split(resumed["notes"][-1])[2:])
        self.await_offsets(ALL)

    def test_the_flag_starts_at_the_remembered_end_after_a_crash_and_covers_a_new_partition(self):
        self.start_member("classic")
        self.run_ok("pause", "g", "--topic", "orders:1")
        self.run_ok("pause", "g")
        self.write_while_stopped()
        self.host.succeed("topic", "add-partitions", "orders", "--total", "3")
        self.host.produce("orders", {2: 1})
        self.host.crash_and_restart()
        self.assertEqual(self.host.post(group_path("g", "resume"), assume_latest="true")["without_offset"], [])
        self.await_offsets(ALL | {2: [0]})

    def test_the_metadata_of_a_start_is_base64(self):
        self.start_member()
        self.run_ok("pause", "g")
        stored = self.host.connect().call("OffsetFetch", {"GroupId": "g"}, 7)["Topics"][0]["Partitions"][0]
        self.assertEqual((stored["CommittedOffset"], stored["Metadata"]), (0, "bAAA/muster/start/0/"))
        self.assertEqual(base64.b64decode(stored["Metadata"], validate=True)[:3], b"l\0\0")

    def test_an_offset_below_the_log_counts_as_none(self):
        self.expire_offsets()
        self.start_member()
        self.assertEqual(self.json("pause", "g")["without_offset"], NAMED)
        self.write_while_stopped()
        self.run_ok("resume", "g", "--assume-latest")
        self.await_offsets({0: [5, 6], 1: [10, 11]})

    def test_so_does_one_beyond_the_log_and_one_that_retention_passes_during_the_pause(self):
        self.host.commit("g", "orders", {0: 100, 1: 10})
        self.start_member()
        self.assertEqual(self.json("pause", "g")["without_offset"], [])
        self.write_while_stopped()
        self.delete_records({1: 11})
        self.assertEqual(self.json("resume", "g", "--dry-run")["without_offset"], [NAMED[0] | {"offset": 11}])
        self.run_ok("resume", "g", "--assume-latest")
        self.await_offsets({0: [0, 1], 1: [11]})

    def test_an_offset_beyond_the_log_stays_unusable_when_the_log_grows_past_it(self):
        self.host.commit("g", "orders", {1: 11})
        self.start_member()
        self.assertEqual(self.json("pause", "g")["without_offset"], NAMED)
        self.write_while_stopped()
        self.run_ok("resume", "g", "--assume-latest")
        self.await_offsets(ALL)

    def test_a_forced_drain_is_like_a_pause(self):
        self.start_member()
        self.assertEqual(self.json("drain", "g", "--member", "only", "--force")["without_offset"], NAMED)
        self.write_while_stopped()
        self.run_ok("drain", "g", "--cancel", "--assume-latest")
        self.await_offsets(ALL)

    def test_a_pause_counts_beside_a_forced_drain(self):
        self.start_member()
        self.run_ok("drain", "g", "--member", "only", "--force")
        for command in ("pause", "resume"):
            self.assertEqual(self.json(command, "g")["without_offset"], NAMED)

    def test_a_live_reset_that_fails_names_them(self):
        self.start_member()
        self.member.may_revoke.clear()
        self.refused(
            "--topic orders:1 --to-offset 10",
            "reset-offsets",
            "g",
            "--topic",
            "orders",
            "--to-earliest",
            "--live",
            "--execute",
            "--revoke-timeout",
            "1s",
        )


class Move(Quiet):
    def setUp(self):
        super().setUp()
        self.host = self.enterContext(
            Host(
                {"upstream.groups": "g", "offsets.topic.num.partitions": 1},
                arguments=["--upstream", self.host.bootstrap],
            )
        )

    def move_past_records(self, side, *flags):
        named = self.json("move", "g", "--to", side, *flags)["without_offset"]
        self.write_while_stopped()
        self.run_ok("move", "g", "--to", side, "--wait")
        return named

    def test_without_the_flag_only_the_empty_partition_gets_an_offset(self):
        self.start_member()
        self.assertIn("--assume-latest", self.run_ok("move", "g", "--to", "upstream", "--dry-run"))
        self.assertEqual(self.move_past_records("upstream"), NAMED)
        wait_for("the empty partition", lambda: self.member.offsets.get(0) == [0, 1])

    def test_an_offset_below_the_log_counts_as_none(self):
        self.expire_offsets()
        self.start_member()
        self.assertEqual(self.move_past_records("upstream", "--assume-latest"), [])
        self.await_offsets({0: [5, 6], 1: [10, 11]})

    def test_with_the_flag_nothing_is_skipped_on_the_way_to_muster(self):
        self.run_ok("move", "--all", "--to", "upstream")
        self.start_member("classic")
        self.assertEqual(self.move_past_records("muster", "--assume-latest"), [])
        self.await_offsets(ALL)


if __name__ == "__main__":
    unittest.main()
