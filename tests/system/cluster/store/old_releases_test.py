"""Hosts and commands before 0.4.0 are refused by name, and their data opens. A proxy makes this build report 0.3.0."""

import json
import re
import unittest
from contextlib import closing

from operators_test import OperatorTest
from store_test import SHARDS
from support.host import CHECKOUT, Host, command_line
from support.kafka_wire import api_key, errors_in, read_frame
from support.proxy import Proxy
from support.wait import wait_for

TOO_OLD = "Muster 0.3.0, but 0.4.0 or later is required"


class Disguise(Proxy):
    """Replaces `version` in the requests and responses of one API."""

    def __init__(self, target_port, api, version):
        self.key, self.version = api_key(api), version.encode()
        super().__init__(target_port)

    def relay(self, client, server):
        real, own = (b"127.0.0.1" + port.to_bytes(4) for port in (self.target_port, self.port))
        while True:
            request = read_frame(client)
            shown = b"0.3.0" if int.from_bytes(request[4:6]) == self.key else self.version
            server.sendall(request.replace(self.version, shown))
            response = read_frame(server).replace(real, own)
            # The leader of the hosts' group reads the others' versions there.
            client.sendall(response if self.key == api_key("JoinGroup") else response.replace(self.version, shown))


class OldReleases(OperatorTest):
    def disguise(self, port, api):
        version = re.search(r"\d+\.\d+\.\d+", self.command("--version").stdout)[0]
        return self.enterContext(closing(Disguise(port, api, version))).address

    def start_old(self):
        return self.serve("old", "--upstream", self.disguise(self.broker.port, "JoinGroup"), settings=self.options)

    def test_a_new_host_ends_beside_an_old_one_and_starts_once_that_has_stopped(self):
        self.start_with_state().stop()
        self.host = old = self.start_old()
        old.await_ready()
        refused = self.run_muster("serve", options={"host.data_dir": self.folder / "new"})
        self.assert_result(refused, 3, f"runs {TOO_OLD}; upgrade all such hosts to 0.4.0 first, or stop them all")
        self.assertEqual(self.timeouts(), ["46000"] * SHARDS)
        self.assertEqual(self.metric("take_seconds_count"), SHARDS)
        self.assert_state_survives_a_restart()

    def test_an_old_host_gets_no_link_and_no_shard_from_running_ones(self):
        host = self.start_with_state()
        old = self.start_old()
        old.await_log("upgrade the older host")
        wait_for("the status", lambda: TOO_OLD in host.command("cluster", "status").stdout)
        self.assertIn(TOO_OLD, host.log())
        self.assertEqual((host.metric("muster_shards_active"), self.metric("take_seconds_count")), (SHARDS, SHARDS))
        self.assert_result(self.command("reload", "--data-dir", host.data_dir), 0, "reloaded")

    def test_a_command_refuses_an_old_host_and_a_host_refuses_an_old_command(self):
        host = self.enterContext(Host(self.folder, name="alone").start())
        host.await_ready()
        host.succeed("topic", "create", "orders")
        host.connect().call("FindCoordinator", {"Key": "g"}, 3)
        offsets = [{"Name": "orders", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 0}]}]
        commit = {"GroupId": "g", "GenerationIdOrMemberEpoch": -1, "Topics": offsets}
        wait_for("the commit", lambda: not errors_in(host.connect().call("OffsetCommit", commit, 8)))
        for api, remedy in ("DescribeHosts", "upgrade it, or use"), ("ApiVersions", "use the command of the host's"):
            server = self.disguise(host.port, api)
            for words in ["reload", "--dry-run"], ["group", "history", "g"], ["group", "pause", "g"]:
                self.assert_result(self.command(*words, "--server", server), 1, f"{TOO_OLD}; {remedy}")
            self.assert_result(self.command("topic", "list", "--server", server), 0, "orders")
        self.assert_result(self.command("cluster", "status", "--server", server), 1, TOO_OLD)
        for api in "DescribeAssignor", "InspectGroups", "RebalanceGroup", "SteerGroup":
            old = host.connect()
            old.call("ApiVersions", {"ClientSoftwareName": "muster", "ClientSoftwareVersion": "0.3.0"}, 3)
            self.assertIn(TOO_OLD, str(old.call(api, {}, 0)), api)

    def test_actions_without_a_list_of_topics_are_hidden_if_rights_are_checked(self):
        settings = {"authorizer.class.name": "standard", "allow.everyone.if.no.acl.found": "true"}
        state = CHECKOUT / "tests/system/released/6584f446/STEERED.state"
        # The header has the number of shards.
        settings["offsets.topic.num.partitions"] = int.from_bytes(state.read_bytes()[18:22])
        host = Host(self.folder, settings, name="restored")
        self.assert_result(
            self.command(*command_line(["state", "import", state], settings | {"host.data_dir": host.data_dir})[1:]),
            0,
            "imported",
        )
        self.enterContext(host.start()).await_ready()
        host.succeed("topic", "create", "t")
        for place, subjects in (
            (["--data-dir", host.data_dir], ["t-0", "t:0"]),
            (["--server", host.bootstrap], [None] * 2),
        ):
            actions = json.loads(self.command("group", "history", "paused", "--json", *place).stdout)["actions"]
            # This build has ended the pause, since the topic is new, and has listed the topic in that action.
            self.assertEqual([one["subject"] for one in actions], ["t", *subjects, "gone"])


if __name__ == "__main__":
    unittest.main()
