"""What clients see of the embedded broker while a sync hangs or fails, and after one power failure."""

import select
import tempfile
import unittest
from pathlib import Path

from support.host import Settings
from support.kafka_codes import FENCED_LEADER_EPOCH, KAFKA_STORAGE_ERROR
from support.kafka_wire import Connection, Message, errors_in
from support.wait import wait_for
from system.faults.power import records
from system.faults.power.machine import SYNCING_OFF, Machine
from system.faults.power.records import Producer

LATEST, EARLIEST, MAX_TIMESTAMP = -1, -2, -3


class Syncs(unittest.TestCase):
    def start(self, settings: Settings | None = None) -> None:
        # With one I/O thread, a request that waits on it would stop all others.
        self.machine = Machine(
            Path(self.enterContext(tempfile.TemporaryDirectory())), {"host.threads": 1, **(settings or {})}
        )
        self.machine.simulate_syncs(0)
        self.enterContext(self.machine.start()).await_ready()
        self.client = self.machine.connect()
        records.create(self.client, "t")

    def restart(self) -> None:
        self.client = self.machine.start().connect()

    def produce(self, text: str, producer: Producer | None = None, sequence: int = -1) -> Message:
        records.send(self.client, "t", text, producer, sequence)
        return records.receive(self.client)

    def listed(self, timestamp: int, field: str = "Offset") -> int:
        request = {"Topics": [{"Name": "t", "Partitions": [{"Timestamp": timestamp}]}]}
        return int(self.client.call("ListOffsets", request, 7)["Topics"][0]["Partitions"][0][field])

    def await_written(self, text: str) -> None:
        segments = self.machine.data_dir / "embedded/log/segments"
        wait_for(text, lambda: any(text.encode() in path.read_bytes() for path in segments.rglob("*.log")))

    def send_marker(self) -> Connection:
        marker = {"ProducerId": 9, "TransactionResult": True, "Topics": [{"Name": "t", "PartitionIndexes": [0]}]}
        connection = self.machine.connect()
        connection.send("WriteTxnMarkers", {"Markers": [marker]}, 1)
        return connection

    def end_of_epoch(self, epoch: int, current: int = -1) -> Message:
        topics = [{"Topic": "t", "Partitions": [{"LeaderEpoch": epoch, "CurrentLeaderEpoch": current}]}]
        result: Message = self.client.call("OffsetForLeaderEpoch", {"Topics": topics}, 4)["Topics"][0]["Partitions"][0]
        return result

    def leader_epoch(self) -> int:
        (topic,) = self.client.call("Metadata", {"Topics": [{"Name": "t"}]}, 9)["Topics"]
        return int(topic["Partitions"][0]["LeaderEpoch"])

    def test_nothing_is_confirmed_or_readable_before_its_sync_and_requests_share_one(self) -> None:
        self.start()
        self.produce("synced")
        first, repeat, *others = (self.machine.connect() for _ in range(8))
        before = self.machine.segment_sync_count()
        with self.machine.segment_syncs("hold"):
            records.send(first, "t", "held", Producer(7, 0), 0)
            self.await_written("held")
            records.send(repeat, "t", "held", Producer(7, 0), 0)
            marker = self.send_marker()
            for number, other in enumerate(others):
                records.send(other, "t", f"other-{number}")
                self.await_written(f"other-{number}")
            partition = records.fetch(self.client, "t", 0)
            self.assertEqual((partition["HighWatermark"], partition["LastStableOffset"]), (1, 1))
            self.assertEqual(records.visible_in(partition), {0: "synced"})
            self.assertEqual((self.listed(LATEST), self.listed(MAX_TIMESTAMP)), (1, 0))
            self.assertEqual(select.select([one.socket for one in (first, repeat, marker, *others)], [], [], 0)[0], [])
        self.assertEqual([records.receive(one)["BaseOffset"] for one in (first, repeat)], [1, 1])
        self.assertEqual([errors_in(one.receive()) for one in (marker, *others)], [set()] * 7)
        self.assertEqual(self.listed(LATEST), 9)
        self.assertLessEqual(self.machine.segment_sync_count() - before, 2)

    def test_a_failed_sync_confirms_nothing_until_one_passes(self) -> None:
        self.start()
        with self.machine.segment_syncs("fail"):
            for _ in range(2):
                self.assertEqual(self.produce("once", Producer(7, 0), 0)["ErrorCode"], KAFKA_STORAGE_ERROR)
            self.assertEqual(self.produce("refused")["ErrorCode"], KAFKA_STORAGE_ERROR)
            self.assertEqual(errors_in(self.send_marker().receive()), {KAFKA_STORAGE_ERROR})
            self.assertEqual(self.listed(LATEST), 0)
            self.assertIn("cannot sync the log", self.machine.http("GET", "/readyz").text)
        self.machine.await_ready()
        self.assertEqual(self.produce("once", Producer(7, 0), 0)["BaseOffset"], 0)
        self.machine.cut_power()
        self.restart()
        self.assertEqual(records.read_all(self.client, "t"), {0: "once"})

    def test_what_a_killed_host_left_unsynced_is_synced_before_it_is_readable(self) -> None:
        self.start()
        with self.machine.segment_syncs("hold"):
            records.send(self.client, "t", "left")
            self.await_written("left")
            self.machine.kill()
        self.restart()
        self.assertEqual((records.read_all(self.client, "t"), self.leader_epoch()), ({0: "left"}, 0))
        self.machine.cut_power()
        self.restart()
        self.assertEqual(records.read_all(self.client, "t"), {0: "left"})

    def test_a_deletion_of_records_and_a_producer_id_survive(self) -> None:
        self.start()
        producer_id = self.client.call("InitProducerId", {}, 4)["ProducerId"]
        for text in "abc":
            self.produce(text)
        deleted = self.client.call("DeleteRecords", {"Topics": [{"Name": "t", "Partitions": [{"Offset": 2}]}]}, 2)
        self.assertEqual(errors_in(deleted), set())
        self.machine.cut_power()
        self.restart()
        self.machine.await_ready()
        partition = records.fetch(self.client, "t", 2)
        self.assertEqual((partition["LogStartOffset"], records.visible_in(partition)), (2, {2: "c"}))
        self.assertGreater(self.client.call("InitProducerId", {}, 4)["ProducerId"], producer_id)

    def test_without_syncs_a_client_can_tell_where_each_power_failure_cut_the_log(self) -> None:
        self.start(SYNCING_OFF)
        for epoch in range(2):
            self.produce(f"kept-{epoch}")
            # A clean stop syncs everything, and needs no new epoch even if the machine restarts.
            self.machine.stop()
            self.machine.cut_power()
            self.restart()
            self.assertEqual(self.leader_epoch(), epoch)
            self.assertEqual(self.produce("lost")["BaseOffset"], epoch + 1)
            self.machine.cut_power()
            self.restart()
            self.assertEqual(self.end_of_epoch(epoch)["EndOffset"], epoch + 1)
        self.produce("new")
        self.assertEqual(self.leader_epoch(), 2)
        self.assertEqual([self.end_of_epoch(epoch)["EndOffset"] for epoch in range(4)], [1, 2, 3, -1])
        self.assertEqual(self.end_of_epoch(0, current=1)["ErrorCode"], FENCED_LEADER_EPOCH)
        batches = records.batches_in(records.fetch(self.client, "t", 0)["Records"])
        self.assertEqual([(one.text, one.leader_epoch) for one in batches], [("kept-0", 0), ("kept-1", 1), ("new", 2)])
        for offset, epoch in enumerate([0, 1, 2, 2]):
            self.client.call("DeleteRecords", {"Topics": [{"Name": "t", "Partitions": [{"Offset": offset}]}]}, 2)
            self.assertEqual((self.listed(EARLIEST), self.listed(EARLIEST, "LeaderEpoch")), (offset, epoch))


if __name__ == "__main__":
    unittest.main()
