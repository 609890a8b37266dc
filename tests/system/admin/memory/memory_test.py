"""An assignor's memo, progress and reasons on a real host. counting.c has the assignors."""

# mypy: disable-error-code="import-not-found,import-untyped"
import base64
import json
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

import support.host
from confluent_kafka import Producer
from support.kafka_codes import ALLOW, ALTER_CONFIGS, CLUSTER, DESCRIBE, DESCRIBE_CONFIGS, GROUP, LITERAL, TOPIC
from support.kafka_wire import frame, read_frame
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import QUICK_SETTINGS, Host, group_path
from system.faults.reload.deployments import LONG_SESSIONS, join
from system.security.acls.world import World, acl

# Without periodic runs, a test decides when the assignor runs.
SETTINGS = {"group.consumer.assignors": "counting,uniform", "group.consumer.assignor.period.ms": 0}


def install(folder: Path, build: int, isolation: str) -> str:
    """Returns the config file of a host with this build of counting.c."""
    (folder / "counting.so").unlink(missing_ok=True)
    shutil.copy(support.host.BUILD / f"tests/system/admin/memory/libcounting{build}.so", folder / "counting.so")
    (folder / "muster.toml").write_text(f'[[plugin]]\npath = "counting.so"\nisolation = "{isolation}"\n')
    return str(folder / "muster.toml")


def reasons_in(rebalance: Any) -> set[str | None]:
    return {move.get("reason") for move in rebalance["moves"]}


def reason(count: int) -> str:
    return f"<b>turn {count}\x1b\ufffd"


def output_of(host: support.host.Host, *words: str) -> str:
    done = host.command("group", *words)
    assert done.returncode == 0, done.stderr
    return done.stdout


class Isolated(unittest.TestCase):
    isolation = "process"

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.host = self.enterContext(Host(SETTINGS, arguments=[install(self.folder, 1, self.isolation)]))
        self.host.create_topic("orders", 2)

    def export(self, group: str = "g") -> Any:
        return json.loads(output_of(self.host, "export", group, "--sample-ms", "0"))

    def memo(self, group: str = "g") -> bytes:
        return base64.b64decode(self.export(group).get("memo", ""))

    def seen(self, purpose: str) -> list[int]:
        """The counts that the runs of this purpose have found in their memos."""
        return [int(count) for count in re.findall(rf"saw count (\d+).*run={purpose}", self.host.log())]

    def commit_as_member(self, offset: int) -> None:
        """Commits for orders-0. The member's own client is busy polling."""
        connection = self.host.connect()
        (member,) = connection.call("ConsumerGroupDescribe", {"GroupIds": ["g"]})["Groups"][0]["Members"]
        request = {
            "GroupId": "g",
            "MemberId": member["MemberId"],
            "GenerationIdOrMemberEpoch": member["MemberEpoch"],
            "Topics": [{"Name": "orders", "Partitions": [{"CommittedOffset": offset}]}],
        }
        self.assertEqual(connection.call("OffsetCommit", request, 9)["Topics"][0]["Partitions"][0]["ErrorCode"], 0)

    def add_member(self, group: str, count: int) -> None:
        self.host.consumer(group, ["orders"])
        wait_for("the group", lambda: self.host.get(group_path(group)))
        wait_for(
            "a stable group",
            lambda: json.loads(output_of(self.host, "describe", group, "--json")),
            until=lambda got: (got["state"], len(got["members"])) == ("Stable", count),
        )

    def test_only_real_runs_of_the_same_code_share_a_memo(self) -> None:
        self.add_member("g", 1)
        output_of(self.host, "rebalance", "g")
        self.assertEqual((self.seen("real"), self.memo()), ([0, 1], b"\2"))

        output_of(self.host, "rebalance", "g", "--dry-run")
        self.assertEqual((self.seen("dry")[0], self.memo()), (2, b"\2"))

        self.host.set_group_config("g", "consumer.assignor.shadow", "second")
        wait_for("the shadow's result", lambda: "second at epoch" in output_of(self.host, "describe", "g"))
        self.add_member("g", 2)
        wait_for("the shadow's second run", lambda: self.seen("shadow")[:2] == [0, 1])
        self.assertEqual((self.seen("real"), self.memo()), ([0, 1, 2], b"\3"))

        preview = json.loads(output_of(self.host, "rebalance", "g", "--dry-run", "--json"))
        self.assertEqual(reasons_in(preview), {reason(3)})
        output_of(self.host, "rebalance", "g")
        self.assertEqual(reasons_in(self.host.get(group_path("g", "history"))["rebalances"][0]), {reason(3)})
        self.assertEqual(output_of(self.host, "history", "g", "--moves").count(r"<b>turn 3\x1b\xff"), 2)

        install(self.folder, 2, self.isolation)
        reload = [support.host.MUSTER, "reload", "--data-dir", self.host.data_dir]
        subprocess.run(reload, check=True, capture_output=True, timeout=TIMEOUT_S)
        wait_for("the new build's memo", lambda: self.memo() == b"\1")
        self.assertEqual(self.seen("real"), [0, 1, 2, 3, 0])

        self.host.crash_and_restart()
        wait_for("the group", lambda: self.host.get(group_path("g")))
        self.assertEqual(self.memo(), b"")
        rebalances = self.host.get(group_path("g", "history"))["rebalances"]
        self.assertIn({reason(3)}, [reasons_in(one) for one in rebalances])

    def test_periodic_runs_keep_the_memo_and_see_progress_and_pauses(self) -> None:
        self.host.set_group_config("g", "consumer.assignor.period.ms", "100")
        self.host.commit("g", "orders", {0: 0, 1: 0})
        self.add_member("g", 1)
        wait_for("known ages", lambda: self.export()["topics"]["orders"].get("ages_ms") == [0, 0])
        self.host.produce("orders", {0: 5, 1: 5})
        self.commit_as_member(5)
        orders = wait_for(
            "a backlog that ages",
            lambda: self.export()["topics"]["orders"],
            until=lambda got: got["advanced_ms"][0] > 0 and got["ages_ms"][1] > 300,
        )
        self.assertEqual((orders["ages_ms"][0], orders["advanced_ms"][1], orders.get("age_at_least")), (0, 0, None))
        self.assertGreater(self.memo()[0], 2)
        self.assertEqual(len(self.host.get(group_path("g", "history"))["rebalances"]), 1)

        output_of(self.host, "pause", "g", "--topic", "orders:1")
        self.host.await_log("pauses 2")
        self.assertEqual(self.export()["topics"]["orders"]["paused"], [1])

    def test_markers_and_aborted_records_have_no_age(self) -> None:
        self.host.set_group_config("g", "consumer.assignor.period.ms", "100")
        self.host.commit("g", "orders", {0: 0, 1: 0})
        self.add_member("g", 1)
        producer = Producer({"bootstrap.servers": self.host.bootstrap, "transactional.id": "shop"})
        producer.init_transactions(TIMEOUT_S)
        for _ in range(2):
            producer.begin_transaction()
            for _ in range(20):
                producer.produce("orders", b"order", partition=0)
            producer.flush(TIMEOUT_S)
            producer.abort_transaction(TIMEOUT_S)
        self.host.produce("orders", {1: 1})
        orders = wait_for(
            "a single record that ages",
            lambda: self.export()["topics"]["orders"],
            until=lambda got: got.get("ages_ms", [0, 0])[1] > 600,
        )
        self.assertEqual((orders["end_offsets"], orders["ages_ms"][0]), ([42, 1], 0))

    def test_an_export_has_the_progress_of_a_shadow_but_not_its_memo(self) -> None:
        for name, value in ("name", "uniform"), ("shadow", "counting"), ("period.ms", "100"):
            self.host.set_group_config("g", f"consumer.assignor.{name}", value)
        self.host.commit("g", "orders", {0: 0, 1: 0})
        self.add_member("g", 1)
        wait_for("known ages", lambda: self.export()["topics"]["orders"].get("ages_ms") == [0, 0])
        self.assertEqual(self.memo(), b"")

    def test_a_memo_over_the_limit_fails_the_run(self) -> None:
        self.add_member("large", 1)
        output_of(self.host, "rebalance", "large")
        self.assertTrue(self.memo("large") == b"\2" * (4 << 20))
        self.add_member("too-large", 1)
        self.assertIn(
            "the memo has 4194305 bytes, but the limit is 4194304", output_of(self.host, "describe", "too-large")
        )
        self.assertEqual(self.memo("too-large"), b"")


class InProcess(Isolated):
    isolation = "none"


class Rights(unittest.TestCase):
    def test_reasons_and_memos_need_the_rights_of_the_report(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "users").touch(0o600)
        (folder / "users").write_text("admin=admin-secret")
        settings = {
            **QUICK_SETTINGS,
            **LONG_SESSIONS,
            **SETTINGS,
            "listener.security": "SASL_PLAINTEXT",
            "super.users": "User:admin",
            "authorizer.class.name": "standard",
            "sasl.users.file": folder / "users",
        }
        host = self.enterContext(support.host.Host(folder, settings, [install(folder, 1, "none")]).start())
        world = World(host.bootstrap, None)
        world.must("CreateTopics", {"Topics": [{"Name": "orders", "NumPartitions": 2, "ReplicationFactor": 1}]})
        needed = {
            "configs": ((GROUP, LITERAL, "g"), DESCRIBE_CONFIGS),
            "topic": ((TOPIC, LITERAL, "orders"), DESCRIBE),
            "cluster": ((CLUSTER, LITERAL, "kafka-cluster"), DESCRIBE),
        }
        world.until_served("FindCoordinator", {"Key": "g"}, 3)
        world.create_users([*needed, "nothing", "probe"])
        world.set_acls(
            [
                acl(f"User:{world.name(lacks)}", resource, operation, ALLOW)
                for lacks in [*needed, "nothing"]
                for resource, operation in [((GROUP, LITERAL, "g"), DESCRIBE)]
                + [right for name, right in needed.items() if name != lacks]
            ]
            + [
                acl(f"User:{world.name(user)}", (GROUP, LITERAL, "g"), ALTER_CONFIGS, ALLOW)
                for user in ("nothing", "cluster")
            ]
        )
        for member in "ab":
            join(world.admin, "g", member)
            wait_for(
                "a target",
                lambda: world.must("ConsumerGroupDescribe", {"GroupIds": ["g"]})["Groups"][0],
                until=lambda group: group["AssignmentEpoch"] == group["GroupEpoch"],
            )

        def run_as(lacks: str, *words: str) -> subprocess.CompletedProcess[str]:
            name, config = world.name(lacks), folder / "client.properties"
            config.touch(0o600)
            config.write_text(
                "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\n"
                f"sasl.username={name}\nsasl.password={name}-secret\n"
            )
            return host.command("group", *words, "--command-config", str(config))

        for lacks in [*needed, "nothing"]:
            with self.subTest(lacks=lacks):
                history = run_as(lacks, "history", "g", "--json").stdout
                self.assertEqual(len(json.loads(history)["rebalances"]), 2)
                self.assertEqual("turn" in history, lacks == "nothing")
                # Only the progress names the topic in the response to InspectGroups.
                socket, group_ids, include_memory = world.connection(lacks).socket, b"\2\2g", b"\1\2\1\1"
                socket.sendall(frame(32704, 0, b"\0" + group_ids + b"\0\0" + include_memory))
                self.assertEqual(b"orders" in read_frame(socket), lacks == "nothing")
        for lacks in "nothing", "cluster":
            with self.subTest(lacks=lacks):
                preview = json.loads(run_as(lacks, "rebalance", "g", "--dry-run", "--json").stdout)
                self.assertEqual(reasons_in(preview), {reason(2) if lacks == "nothing" else None})
                export = run_as(lacks, "export", "g", "--sample-ms", "0")
                self.assertEqual("memo" in json.loads(export.stdout), lacks == "nothing")
                self.assertEqual("lacks the assignor's memo" in export.stderr, lacks != "nothing")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
