"""The heartbeat interval that a client gets, by the software name in its ApiVersions."""

import tempfile
import unittest
from pathlib import Path

from support.host import Host
from support.wait import wait_for
from system.hand_over.lost_response_test import JOINS

TOKEN = "test-token-" * 3
FEW_SHARDS = {"offsets.topic.num.partitions": 4}


class Intervals(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.broker = self.enterContext(Host(self.work, FEW_SHARDS).start())
        self.broker.await_ready()

    def intervals(self, host, api, software, group):
        connection, epoch, seen = host.connect(), 0, []
        connection.call("ApiVersions", {"ClientSoftwareName": software, "ClientSoftwareVersion": "v1.20.7"}, 3)
        wait_for("a coordinator", lambda: connection.call("FindCoordinator", {"Key": group}, 3)["ErrorCode"] == 0)
        for fields in (JOINS[api], {}, {}, {}):
            response = wait_for(
                "a response",
                lambda: connection.call(api, {"GroupId": group, "MemberId": "m", "MemberEpoch": epoch, **fields}),
                until=lambda got: not got["ErrorCode"],
            )
            epoch = response["MemberEpoch"]
            seen.append(response["HeartbeatIntervalMs"])
        return set(seen)

    def check(self, host, groups):
        for number in range(groups):
            for software in ("librdkafka", "confluent-kafka-python", "karafka", "unheard-of"):
                self.assertEqual(
                    self.intervals(host, "ConsumerGroupHeartbeat", software, f"{software}{number}"), {5000}
                )
            # A slow store lengthens the short interval for a while.
            for api, software in (
                ("ConsumerGroupHeartbeat", "apache-kafka-java"),
                ("ConsumerGroupHeartbeat", "kgo"),
                ("ShareGroupHeartbeat", "librdkafka"),
            ):
                wait_for(
                    f"250 ms for {software}",
                    lambda: self.intervals(host, api, software, f"{api}{software}{number}") == {250},
                    pause=0.5,
                )

    def test_only_known_clients_get_a_consumers_short_interval(self):
        self.check(self.broker, 1)

    def test_the_name_counts_on_the_host_that_has_the_group(self):
        (self.work / "token").touch(0o600)
        (self.work / "token").write_text(TOKEN)
        settings = {
            **FEW_SHARDS,
            "cluster.name": "both",
            "peer.bind": "127.0.0.1:0",
            "admin.token_file": self.work / "token",
        }
        hosts = [
            self.enterContext(Host(self.work, settings, ["--upstream", self.broker.bootstrap], name=name).start())
            for name in "ab"
        ]
        wait_for(
            "the hosts to share the shards",
            lambda: all(
                '\nmuster_shards_active{space="groups"} 2\n'
                in host.http("GET", "/metrics", {"Authorization": f"Bearer {TOKEN}"}).text
                for host in hosts
            ),
        )
        self.check(hosts[0], 4)  # Names that end in 0 to 3 fall into all four shards.


if __name__ == "__main__":
    unittest.main()
