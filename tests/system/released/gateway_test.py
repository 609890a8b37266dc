"""gateway_test.py RELEASE: reads what write_gateway.py made a release write."""

import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

from support.wait import wait_for
from system.admin.wire_members import checked
from system.released.gateway import ACCEPT, MEMBERS, STATE_TOPIC, TOPICS, Worker, gateway_host, group, upstream_host

RELEASE = Path(__file__).parent / sys.argv.pop(1)


class ReleasedGateway(unittest.TestCase):
    def setUp(self):
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        with tarfile.open(RELEASE / "gateway.tar.xz") as archive:
            archive.extractall(work)
        self.upstream = self.enterContext(upstream_host(work).start())
        self.upstream.await_ready()

    def check_stored(self, host):
        host.await_ready()
        members = host.connect().call("ConsumerGroupDescribe", {"GroupIds": ["in-large"]})["Groups"][0]["Members"]
        self.assertEqual(
            {member["MemberId"]: sorted(member["SubscribedTopicNames"]) for member in members},
            dict.fromkeys(MEMBERS, sorted(TOPICS)),
        )
        self.assertEqual(group(host, "describe", "in-moved")["side"], "upstream")
        self.assertIn(
            ("move", "upstream"), [(one["action"], one["to"]) for one in group(host, "history", "in-moved")["actions"]]
        )

    def test_the_state_topic_has_compressed_writes(self):
        plain = len(MEMBERS) * sum(map(len, TOPICS))
        stored = sum(file.stat().st_size for file in (self.upstream.data_dir).rglob("segments/**/*.log"))
        self.assertTrue(0 < stored < plain, (stored, plain))

    def test_it_opens_twice_and_the_groups_go_on(self):
        with gateway_host(self.upstream).start() as host:
            self.check_stored(host)
        with gateway_host(self.upstream).start() as host:
            self.check_stored(host)
            self.assertEqual(group(host, "move", "in-moved", "--to", "muster", "--wait")["side"], "muster")
            self.assertEqual([row["committed"] for row in group(host, "offsets", "in-moved")["offsets"]], [3])
            worker, delivered = Worker(host, "after"), []
            while len(delivered) < 4:
                held = worker.acquire()
                self.assertLessEqual(len(held.keys() & {0, 1, 2}), 1)
                delivered += held.items()
                worker.acknowledge(dict.fromkeys(held, ACCEPT))
            self.assertEqual(dict(delivered), {0: 2, 1: 1, 2: 1, 4: 1})
            self.assertEqual([offset for offset, _ in delivered if offset < 3], [0, 1, 2])

    def check_the_loss_is_noticed(self, name):
        checked(
            self.upstream.connect().call("DeleteTopics", {"TopicNames": [STATE_TOPIC], "TimeoutMs": 5000}, 5)[
                "Responses"
            ][0]
        )
        with gateway_host(self.upstream, name).start() as host:
            wait_for("the damage", lambda: host.metric("muster_shards_damaged"))
            self.assertIn("the topic was deleted", host.log())

    def test_the_topic_id_in_the_upstream(self):
        self.check_the_loss_is_noticed("new")

    def test_the_topic_id_in_the_data_directory(self):
        checked(self.upstream.connect().call("DeleteGroups", {"GroupsNames": [f"{STATE_TOPIC}:id"]})["Results"][0])
        self.check_the_loss_is_noticed("GATEWAY")


if __name__ == "__main__":
    unittest.main()
