"""What the log says about a member, as the troubleshooting page describes it."""

import re
import tempfile
import unittest
from pathlib import Path

from support.host import Host
from support.kafka_codes import FENCED_MEMBER_EPOCH, ILLEGAL_GENERATION
from support.wait import wait_for
from system.hand_over.lost_response_test import JOINS, assigned

SESSIONS = {
    f"group.{kind}.{bound}{name}.ms": ms
    for kind in ("consumer", "share", "streams")
    for bound in ("", "min.")
    for name, ms in (("session.timeout", 3000), ("heartbeat.interval", 500))
}


class MemberLog(unittest.TestCase):
    def start(self, settings):
        settings = {
            "offsets.topic.num.partitions": 2,
            "group.initial.rebalance.delay.ms": 0,
            "group.min.session.timeout.ms": 1000,
            "group.streams.initial.rebalance.delay.ms": 0,
            **settings,
        }
        self.host = self.enterContext(Host(Path(self.enterContext(tempfile.TemporaryDirectory())), settings).start())
        self.host.await_ready()
        self.host.succeed("topic", "create", "t", "--partitions", "2")
        self.connection = self.host.connect()
        wait_for("a coordinator", lambda: self.connection.call("FindCoordinator", {"Key": "g"}, 3)["ErrorCode"] == 0)

    def lines(self, words, group):
        return [
            line for line in self.host.log().splitlines() if words in line and re.search(rf"group[= ]{group}\b", line)
        ]

    def heartbeat(self, api, group, epoch, member="m", **fields):
        return self.connection.call(api, {"GroupId": group, "MemberId": member, "MemberEpoch": epoch, **fields})

    def join(self, api, group):
        return wait_for("an assignment", lambda: self.heartbeat(api, group, 0, **JOINS[api]), until=assigned)[
            "MemberEpoch"
        ]

    def join_classic(self, group, session_ms=45000):
        join = {
            "GroupId": group,
            "SessionTimeoutMs": session_ms,
            "RebalanceTimeoutMs": 60000,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "range", "Metadata": b""}],
        }
        member = {
            "GroupId": group,
            "GenerationId": 1,
            "MemberId": self.connection.call("JoinGroup", join, 3)["MemberId"],
        }
        partition_1_of_t = bytes.fromhex("0000 00000001 000174 00000001 00000001 ffffffff")
        self.connection.call(
            "SyncGroup",
            {**member, "Assignments": [{"MemberId": member["MemberId"], "Assignment": partition_1_of_t}]},
            3,
        )
        return member

    def test_fences_and_expulsions_are_logged_with_epochs_and_cause(self):
        self.start(SESSIONS)
        epochs = {}
        for api in JOINS:
            epoch = epochs[api] = self.join(api, api)
            self.assertEqual(self.heartbeat(api, api, epoch + 5)["ErrorCode"], FENCED_MEMBER_EPOCH)
            [line] = self.lines("fenced member", api)
            self.assertRegex(
                line,
                rf"info .* member=m client_id=test epoch={epoch + 5} group_epoch={epoch} api={api} "
                rf'error=FENCED_MEMBER_EPOCH cause=".*greater member epoch',
            )
        member = self.join_classic("classic", 3000)
        self.assertEqual(
            self.connection.call("Heartbeat", {**member, "GenerationId": 7}, 0)["ErrorCode"], ILLEGAL_GENERATION
        )
        [line] = self.lines("fenced member", "classic")
        self.assertIn(
            f"member={member['MemberId']} client_id=test epoch=7 group_epoch=1 api=Heartbeat error=ILLEGAL_GENERATION",
            line,
        )
        for group, epoch in (*epochs.items(), ("classic", 1)):
            [line] = wait_for(f"the expulsion from {group}", lambda: self.lines("is removed", group))
            self.assertRegex(line, rf"info .* is removed: its session expired epoch={epoch} group_epoch={epoch}$")
        self.assertNotRegex(self.host.log(), "updated member|refused member")

    def test_a_flood_of_fences_is_throttled_and_stays_text(self):
        self.start({})
        self.join(api := "ConsumerGroupHeartbeat", "g")
        for _ in range(500):
            self.connection.send(api, {"GroupId": "g", "MemberId": "a\nb\x1b", "MemberEpoch": 3})
        self.assertTrue(all(self.connection.receive()["ErrorCode"] for _ in range(500)))
        self.assertIn(len(self.lines("fenced member", "g")), range(10, 250))
        self.assertNotRegex(self.host.log(), "a\nb|\x1b")

    def test_an_operator_traces_one_group_of_a_running_host(self):
        self.start({})
        for api, assignment in zip(JOINS, ("t 0 1", "t 0 1", "ActiveTasks 0: 0 1; StandbyTasks; WarmupTasks")):
            self.host.succeed("group", "config", api, "--set", "member.trace.enable=true")
            epoch = self.join(api, api)
            self.assertIn(
                f'epoch=0 new_epoch={epoch} api={api} assignment="{assignment}"', self.lines("updated member", api)[-1]
            )
            before = self.lines("member", api)
            for _ in range(3):
                self.heartbeat(api, api, epoch)
            self.assertEqual(self.lines("member", api), before)
        self.host.succeed("group", "config", "classic", "--set", "member.trace.enable=true")
        for group in ("classic", "untraced"):
            member = self.join_classic(group)
            self.connection.call(
                "OffsetCommit",
                {
                    **member,
                    "GenerationIdOrMemberEpoch": 9,
                    "Topics": [{"Name": "t", "Partitions": [{"PartitionIndex": 0}]}],
                },
                8,
            )
        self.assertRegex(
            "\n".join(self.lines("member=", "classic")),
            'new_epoch=1 api=JoinGroup.*\n.*api=SyncGroup assignment="t 1"\n'
            ".*refused member .* epoch=9 group_epoch=1 api=OffsetCommit error=ILLEGAL_GENERATION",
        )
        self.assertEqual(self.lines("member=", "untraced"), [])

    def test_debug_level_traces_all_groups(self):
        self.start({"log.level": "debug"})
        self.join("ConsumerGroupHeartbeat", "g")
        self.assertRegex(self.lines("updated member", "g")[-1], 'debug .* assignment="t 0 1"')


if __name__ == "__main__":
    unittest.main()
