"""A directory of its own for each test, and the commands and the host that run in it."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from support.host import BUILD, MUSTER, SANITIZER_REPORT, Host
from support.kafka_codes import GROUP_ID_NOT_FOUND
from support.kafka_wire import Message
from support.wait import TIMEOUT_S, wait_for

FIXTURES = BUILD / "tests/system/faults/loaders"


class Workbench(unittest.TestCase):
    host: Host

    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.program = MUSTER
        self.environment = {"XDG_CACHE_HOME": str(self.work)}
        self.write("group.json", '{"topics": {"t": 1}, "members": ["a"]}')

    def write(self, name: str, text: str) -> Path:
        path = self.work / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def muster(self, *words: object, code: int = 0) -> str:
        done = subprocess.run(
            [self.program, *map(str, words)],
            cwd=self.work,
            env=os.environ | self.environment,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=TIMEOUT_S,
            check=False,
        )
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertNotRegex(done.stdout, SANITIZER_REPORT)
        return done.stdout

    def ask(self, *words: object, code: int = 0) -> str:
        return self.muster(*words, "--data-dir", self.host.data_dir, code=code)

    def serve(self, *arguments: object) -> None:
        settings = {"bind.store": "memory", "offsets.topic.num.partitions": 1}
        prefix = ["env", *(f"{name}={value}" for name, value in self.environment.items())]
        self.host = self.enterContext(Host(self.work, settings, arguments, prefix=prefix).start())
        self.host.await_ready()
        self.connection = self.host.connect()
        self.connection.call("CreateTopics", {"Topics": [{"Name": "t", "NumPartitions": 2, "ReplicationFactor": 1}]})
        wait_for(
            "a coordinator",
            lambda: self.connection.call("FindCoordinator", {"CoordinatorKeys": ["g"]}),
            until=lambda found: found["Coordinators"][0]["ErrorCode"] == 0,
        )
        wait_for(
            "its shard",
            lambda: self.connection.call("ConsumerGroupDescribe", {"GroupIds": ["g"]}),
            until=lambda found: found["Groups"][0]["ErrorCode"] == GROUP_ID_NOT_FOUND,
        )

    def join(self, group: str, **fields: object) -> None:
        request: Message = {
            "GroupId": group,
            "MemberId": "a",
            "RebalanceTimeoutMs": 300_000,
            "SubscribedTopicNames": ["t"],
            "TopicPartitions": [],
            **fields,
        }
        self.assertEqual(self.connection.call("ConsumerGroupHeartbeat", request)["ErrorCode"], 0)

    def await_assignor(self, group: str, name: str) -> Any:
        return wait_for(
            f"{name} to assign {group}",
            lambda: json.loads(self.ask("group", "describe", group, "--json")),
            until=lambda described: described.get("assignor") == name,
        )
