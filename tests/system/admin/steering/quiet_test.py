"""Partitions without a usable offset, under the reset policy `latest`. Partition 0 is empty, and partition 1 has ten old records."""

import base64
import time
import unittest

from confluent_kafka import TopicPartition
from steered_groups import AUTO_COMMIT, SteeringTest, numbers
from support.wait import wait_for
from system.admin.admin_host import Host, group_path

LATEST = {**AUTO_COMMIT, "auto.offset.reset": "latest"}
NAMED = [{"topic": "orders", "partition": 1, "offset": 10}]
ALL = {0: [0, 1], 1: [10, 11]}


class Quiet(SteeringTest):
    def setUp(self):
        self.start(partitions=2, records=0)
        self.host.produce("orders", {1: 10})

    def start_member(self, protocol="consumer", **config):
        config = {**LATEST, "client.id": "only", "topic.metadata.refresh.interval.ms": 500, **config}
        self.member = self.host.consumer("g", ["orders"], protocol, config)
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

    def expect_pause_of_the_filled_partition(self):
        wait_for("the pause", lambda: self.host.get(group_path("g", "steering"))["paused"])
        self.await_offsets({0: [0, 1]})
        self.assertEqual(numbers(self.member), [0])
        self.run_ok("resume", "g", "--assume-latest")
        self.await_offsets(ALL)


class Pause(Quiet):
    def test_an_empty_partition_loses_nothing_and_the_other_needs_the_policy(self):
        self.start_member()
        self.assertEqual(self.json("pause", "g", "--dry-run")["without_offset"], NAMED)
        self.assertEqual(self.committed("g"), [None, None])
        self.assertIn("`resume --assume-latest`", self.run_ok("pause", "g", "--wait"))
        self.write_while_stopped()
        for flags in ["--dry-run"], []:
            self.refused("inside the log of orders:1. ", "resume", "g", *flags)
        self.assertEqual(self.host.request("POST", group_path("g", "resume")).status, 409)
        self.refused("excludes", "resume", "g", "--assume-latest", "--assume-earliest", code=2)
        both = group_path("g", "resume?assume_latest=true&assume_earliest=true")
        self.assertEqual(self.host.request("POST", both).status, 400)
        self.run_ok("resume", "g", "--topic", "orders:0")
        self.await_offsets({0: [0, 1]})
        self.run_ok("resume", "g", "--assume-latest")
        self.await_offsets(ALL)

    def test_earliest_commits_nothing_for_a_partition_with_older_records(self):
        self.start_member(**{"auto.offset.reset": "earliest", "enable.auto.commit": False})
        self.run_ok("pause", "g", "--wait")
        self.assertEqual(self.host.post(group_path("g", "resume"), assume_earliest="true")["without_offset"], NAMED)
        wait_for("the partitions", lambda: self.committed("g"), until=[0, None].__eq__)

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
        self.assertEqual(
            self.json("resume", "g", "--dry-run", "--assume-earliest")["without_offset"], [NAMED[0] | {"offset": 11}]
        )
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
        self.refused("--assume-earliest", "drain", "g", "--cancel")
        self.refused("the drain of group 'g'", "drain", "--all-groups", "--cancel")
        self.run_ok("drain", "g", "--cancel", "--assume-latest")
        self.await_offsets(ALL)

    def test_a_forced_drain_whose_work_others_have_taken_ends_without_the_policy(self):
        self.start_member()
        other = self.host.consumer("g", ["orders"], config={**LATEST, "client.id": "other"})
        wait_for("the other member", lambda: other.owned)
        self.run_ok("drain", "g", "--member", "only", "--force", "--wait")
        self.run_ok("drain", "g", "--cancel")

    def test_a_forced_drain_that_runs_out_leaves_a_pause(self):
        self.start_member("classic")
        self.run_ok("drain", "g", "--member", "only", "--force", "--for", "1h")
        self.write_while_stopped()
        self.run_ok("drain", "g", "--member", "only", "--force", "--for", "1s")
        self.expect_pause_of_the_filled_partition()
        wait_for("the classic protocol", lambda: self.host.get(group_path("g"))["type"] == "classic")

    def test_a_share_group_needs_no_flag_and_delivers_what_a_new_partition_got_meanwhile(self):
        member = self.host.consumer("g", ["orders"], "share", {"topic.metadata.refresh.interval.ms": 500})
        wait_for("the start offsets", lambda: self.host.get(group_path("g")) and self.committed("g") == [0, 10])
        self.run_ok("pause", "g", "--wait")
        self.host.succeed("topic", "add-partitions", "orders", "--total", "3")
        wait_for("the new partition's start offset", lambda: self.committed("g") == [0, 10, 0])
        self.host.produce("orders", {2: 2})
        self.run_ok("resume", "g")
        wait_for("its records", lambda: member.offsets == {2: [0, 1]})

    def test_a_paused_share_group_counts_its_duration_from_the_pause(self) -> None:
        self.host.set_group_config("g", "share.auto.offset.reset", "by_duration:PT1H")
        member = self.host.consumer("g", ["orders"], "share", {"topic.metadata.refresh.interval.ms": 500})
        wait_for("the records of the last hour", lambda: member.received == 10)
        self.run_ok("pause", "g", "--wait")
        self.host.succeed("topic", "add-partitions", "orders", "--total", "3")
        wait_for("the new partition's start offset", lambda: self.committed("g")[2:] == [0])
        self.host.produce("orders", {2: 2}, timestamp_ms=1)
        self.run_ok("resume", "g")
        wait_for("its records", lambda: member.offsets.get(2) == [0, 1])

    def test_a_pause_counts_beside_a_forced_drain(self):
        self.start_member()
        self.run_ok("drain", "g", "--member", "only", "--force")
        self.assertEqual(self.json("pause", "g")["without_offset"], NAMED)
        self.refused("orders:1", "resume", "g")

    def test_a_live_reset_that_fails_leaves_a_pause(self):
        self.start_member()
        self.member.may_revoke.clear()
        self.refused(
            "orders:1, so such a partition stays paused",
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
        self.host.produce("orders", {0: 2, 1: 2})
        self.member.may_revoke.set()
        self.expect_pause_of_the_filled_partition()


class Growth(SteeringTest):
    def check_new_partition(self, while_down):
        for protocol in "consumer", "classic":
            with self.subTest(protocol):
                self.start(partitions=2, records=0, gateway=True)
                config = {**LATEST, "topic.metadata.refresh.interval.ms": 500}
                member = self.host.consumer("g", ["orders"], protocol, config)
                wait_for("the member", lambda member=member: len(member.owned) == 2)
                self.run_ok("pause", "g", "--topic", "orders:0", "--wait")
                if while_down:
                    self.host.kill()
                self.upstream.succeed("topic", "add-partitions", "orders", "--total", "3")
                if while_down:
                    self.upstream.produce("orders", {2: 3})
                    time.sleep(2)  # The records are then older than the assignment interval.
                    self.host.crash_and_restart()

                def write_and_read(member=member):
                    self.upstream.produce("orders", {2: 1})
                    return member.offsets.get(2)

                self.assertEqual(wait_for("the new partition's records", write_and_read, 30)[0], 0)
                self.assertEqual(self.host.get(group_path("g", "steering"))["paused"]["text"], "orders:0")

    def test_a_partition_that_gets_records_before_the_gateway_sees_it_is_read_beside_a_pause(self):
        self.check_new_partition(while_down=False)

    def test_a_partition_that_gets_records_while_the_gateway_is_down_is_read_beside_a_pause(self):
        self.check_new_partition(while_down=True)


class RemovedMembers(SteeringTest):
    def test_a_wait_names_the_member_that_was_removed_while_it_had_the_partitions(self):
        self.start()
        for group, order in ("paused", ["pause"]), ("drained", ["drain", "--member", "east"]):
            with self.subTest(group):
                east, _ = self.pair(group, **{"max.poll.interval.ms": 3000})
                east.may_revoke.clear()
                warning = self.json(order[0], group, *order[1:], "--wait")["warning"]
                self.assertRegex(warning, r"may still be reading.*\(east at ")
                self.assertNotIn("west", warning)


class Move(Quiet):
    def setUp(self):
        super().setUp()
        self.host = self.enterContext(
            Host(
                {"upstream.groups": "*", "offsets.topic.num.partitions": 1},
                arguments=["--upstream", self.host.bootstrap],
            )
        )

    def move_past_records(self, side, *flags):
        named = self.json("move", "g", "--to", side, *flags)["without_offset"]
        self.write_while_stopped()
        self.run_ok("move", "g", "--to", side, "--wait")
        return named

    def test_all_other_groups_move_while_one_needs_the_policy(self):
        self.start_member()
        self.host.commit("other", "orders", {0: 0, 1: 10})
        other = self.host.consumer("other", ["orders"])
        wait_for("the other group", lambda: other.owned)
        self.refused("cannot move group 'g': there is no committed", "move", "--all", "--to", "upstream", "--wait")
        self.assertEqual([self.json("describe", name)["side"] for name in ("g", "other")], ["muster", "upstream"])

    def test_a_drain_that_runs_out_leaves_a_pause_behind_a_gateway_too(self):
        self.start_member()
        self.run_ok("drain", "g", "--member", "only", "--force", "--for", "1h")
        self.write_while_stopped()
        self.run_ok("drain", "g", "--member", "only", "--force", "--for", "1s")
        self.expect_pause_of_the_filled_partition()

    def test_with_earliest_only_the_empty_partition_gets_an_offset(self):
        self.start_member()
        for flags in ["--dry-run"], ["--force"], []:
            self.refused("--assume-latest", "move", "g", "--to", "upstream", *flags)
        self.assertEqual(self.move_past_records("upstream", "--assume-earliest"), NAMED)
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
