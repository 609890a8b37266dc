"""A classic consumer of the topic "t" on the wire. It sends only what a test says."""

from support.host import Host
from support.kafka_codes import MEMBER_ID_REQUIRED, REBALANCE_IN_PROGRESS
from support.kafka_wire import Codec, Message
from support.wait import wait_for

SUBSCRIPTION = b"\0\0" + Codec("ConsumerProtocolSubscription", 0).encode({"Topics": ["t"]})
ASSIGNMENT = Codec("ConsumerProtocolAssignment", 0)


class ClassicMember:
    """As the leader it takes the partitions in `takes`, and gives the others nothing."""

    def __init__(
        self,
        host: Host,
        group: str,
        instance: str | None = None,
        protocols: tuple[str, ...] = ("range",),
        session_ms: int = 600_000,
    ) -> None:
        self.connection = host.connect()
        self.names: Message = {"GroupId": group, "MemberId": "", "GroupInstanceId": instance, "GenerationId": -1}
        self.takes = [0, 1]
        self.is_leader = False
        self.protocol = ""
        self._offer = {
            "SessionTimeoutMs": session_ms,
            "RebalanceTimeoutMs": 600_000,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": name, "Metadata": SUBSCRIPTION} for name in protocols],
        }

    def send_join(self, version: int = 9) -> None:
        self.connection.send("JoinGroup", self.names | self._offer, version)

    def receive_join(self) -> int:
        joined = self.connection.receive()
        if joined["ErrorCode"] in (0, MEMBER_ID_REQUIRED):
            self.names |= {"MemberId": joined["MemberId"], "GenerationId": joined["GenerationId"]}
            self.is_leader, self.protocol = joined["Leader"] == joined["MemberId"], joined["ProtocolName"]
        return int(joined["ErrorCode"])

    def join(self, version: int = 9) -> int:
        self.send_join(version)
        error = self.receive_join()
        return self.join(version) if error == MEMBER_ID_REQUIRED else error

    def sync(self, version: int = 5) -> Message:
        own = b"\0\0" + ASSIGNMENT.encode({"AssignedPartitions": [{"Topic": "t", "Partitions": self.takes}]})
        assignments = [{"MemberId": self.names["MemberId"], "Assignment": own}] if self.is_leader else []
        fields = {"ProtocolType": "consumer", "ProtocolName": self.protocol, "Assignments": assignments}
        return self.connection.call("SyncGroup", self.names | fields, version)

    def heartbeat(self) -> int:
        return int(self.connection.call("Heartbeat", self.names, 4)["ErrorCode"])

    def commit(self, offset: int, generation: int | None = None) -> int:
        """Commits partition 0, and returns the error code."""
        response = self.connection.call(
            "OffsetCommit",
            self.names
            | {
                "GenerationIdOrMemberEpoch": self.names["GenerationId"] if generation is None else generation,
                "Topics": [{"Name": "t", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": offset}]}],
            },
            9,
        )
        return int(response["Topics"][0]["Partitions"][0]["ErrorCode"])

    def rebalance(self, version: int = 9) -> bytes:
        """Joins until it has an assignment. Any error but a request to join again fails the test."""

        def attempt() -> Message:
            assert (error := self.join(version)) == 0, f"JoinGroup v{version} has the error {error}"
            synced = self.sync()
            assert synced["ErrorCode"] in (0, REBALANCE_IN_PROGRESS), synced
            return synced

        return bytes(wait_for("an assignment", attempt, until=lambda synced: not synced["ErrorCode"])["Assignment"])

    def await_rebalance(self) -> bytes:
        error = wait_for("a rebalance", self.heartbeat)
        assert error == REBALANCE_IN_PROGRESS, f"a heartbeat has the error {error}"
        return self.rebalance()
