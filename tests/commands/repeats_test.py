"""Commands whose host stops, or whose group's shard moves, while a request is in flight."""

import io
import struct
import subprocess
import tempfile
import unittest
from contextlib import closing
from pathlib import Path

from support.host import MUSTER, Host
from support.kafka_codes import NOT_COORDINATOR
from support.kafka_wire import Codec, api_key, read_frame
from support.proxy import Proxy
from support.wait import wait_for

HEADER = 9  # The size, the correlation id and no tagged fields.


class Disturbing(Proxy):
    """Passes the responses to ConsumerGroupDescribe through `faults`, each of which is used once."""

    faults = ()

    def relay(self, client, server):
        while True:
            server.sendall(request := read_frame(client))
            response = read_frame(server)
            key, version = struct.unpack_from(">hh", request, 4)
            if key == api_key("ConsumerGroupDescribe") and self.faults:
                response = self.faults.pop()(response, Codec("ConsumerGroupDescribeResponse", version))
            client.sendall(response)


def closes(_response, _codec):
    raise ConnectionError


def moves(response, codec):
    message = codec.decode(io.BytesIO(response[HEADER:]))
    message["Groups"][0]["ErrorCode"] = NOT_COORDINATOR
    rest = response[4:HEADER] + codec.encode(message)
    return len(rest).to_bytes(4) + rest


class Repeats(unittest.TestCase):
    def test_a_request_is_repeated_once(self):
        host = self.enterContext(Host(Path(self.enterContext(tempfile.TemporaryDirectory()))).start())
        host.await_ready()
        host.succeed("topic", "create", "t")
        connection, join = (
            host.connect(),
            {
                "GroupId": "g",
                "MemberId": "m",
                "RebalanceTimeoutMs": 9000,
                "SubscribedTopicNames": ["t"],
                "TopicPartitions": [],
            },
        )
        connection.call("FindCoordinator", {"Key": "g"}, version=3)
        wait_for("the join", lambda: connection.call("ConsumerGroupHeartbeat", join)["ErrorCode"] == 0)
        proxy = self.enterContext(closing(Disturbing(host.port)))
        for faults, shown in (
            ([closes], "members +1"),
            ([moves], "members +1"),
            ([closes] * 2, "unavailable: .* was closed"),
            ([moves] * 2, "unavailable: .* NOT_COORDINATOR"),
        ):
            with self.subTest(shown):
                proxy.faults = faults
                self.assertRegex(
                    subprocess.check_output([MUSTER, "group", "describe", "g", "--server", proxy.address], text=True),
                    shown,
                )
                self.assertEqual(proxy.faults, [])


if __name__ == "__main__":
    unittest.main()
