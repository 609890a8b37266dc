"""The user data and join times of real classic consumers reach a server-side assignor."""

# mypy: disable-error-code="import-not-found,import-untyped,misc"
import itertools
import threading
import unittest
from collections.abc import Callable, Iterable
from typing import Any

from kafka import KafkaConsumer
from kafka.coordinator.assignors.abstract import ConsumerProtocolSubscription
from kafka.coordinator.assignors.range import RangePartitionAssignor
from support.host import BUILD
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Host, group_path


class Bidder:
    """A kafka-python consumer whose own assignor sends bid() as user data."""

    def __init__(self, host: Host, group: str, bid: Callable[[], bytes]) -> None:
        class Bidding(RangePartitionAssignor):
            name = "bidding"

            @classmethod
            def metadata(cls, topics: Iterable[str]) -> Any:
                return ConsumerProtocolSubscription(0, list(topics), bid())

        self.owned = 0
        self.rejoins = threading.Event()
        self._stopping = threading.Event()
        self._client = KafkaConsumer(
            "orders",
            bootstrap_servers=host.bootstrap,
            group_id=group,
            heartbeat_interval_ms=100,
            enable_auto_commit=False,
            partition_assignment_strategy=[Bidding],
        )
        self._thread = threading.Thread(target=self._poll, daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._stopping.set()
        self._thread.join(TIMEOUT_S)

    def _poll(self) -> None:
        while not self._stopping.is_set():
            if self.rejoins.is_set():
                self.rejoins.clear()
                self._client._coordinator.request_rejoin()  # Java's enforceRebalance() has no public equal here.
            self._client.poll(100)
            self.owned = len(self._client.assignment())
        self._client.close()


class ClassicMembers(unittest.TestCase):
    def setUp(self) -> None:
        plugin = BUILD / "tests/system/faults/swapping/scripted_assignor.so"
        self.host = self.enterContext(Host(arguments=["--plugin", str(plugin)]))
        self.host.create_topic("orders", 4)
        self.host.set_group_config("g", "consumer.assignor.period.ms", "0")
        self.host.set_group_config("g", "consumer.assignor.name", "scripted")

    def join(self, bid: Callable[[], bytes]) -> Bidder:
        """Returns when the new member has all partitions."""
        member = Bidder(self.host, "g", bid)
        self.addCleanup(member.close)
        wait_for("the new member to get all partitions", lambda: member.owned == 4)
        return member

    def test_new_user_data_reassigns_the_group(self) -> None:
        self.host.set_group_config("g", "scripted.owner", "data")
        bids = [b"1", b"2"]
        first = self.join(lambda: bids[0])
        second = self.join(lambda: bids[1])
        bids[0] = b"3"
        first.rejoins.set()
        wait_for("the higher bid to win", lambda: (first.owned, second.owned) == (4, 0))
        self.assertEqual(self.host.get(group_path("g", "history"))["rebalances"][0]["cause"], "user-data")

    def test_members_have_join_times_after_the_conversion(self) -> None:
        self.host.set_group_config("g", "scripted.owner", "newest")
        counter = itertools.count()
        for _ in range(2):
            self.join(lambda: b"%d" % next(counter))
        self.assertNotIn("using a fallback assignor", self.host.log())


if __name__ == "__main__":
    unittest.main()
