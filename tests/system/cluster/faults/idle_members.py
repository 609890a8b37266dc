"""The trial's KafkaJS, sarama and Java members, each alone in a group whose topic is quiet.

`idle_members.py FOLDER KAFKA-JARS` builds them. That needs the network, so it precedes the namespaces.
"""

import json
import os
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

from history import Event, History
from system.trial.programs import KIT, SOURCES, running

# The client and the protocol of each group.
GROUPS = {
    f"idle-{client}-{number}": (client, protocol)
    for client, protocols in {"kafkajs": ["eager"] * 4, "sarama": ["eager"] * 2, "java": ["eager", "consumer"]}.items()
    for number, protocol in enumerate(protocols)
}
SETTINGS = {
    "session_ms": 45_000,
    "heartbeat_ms": 3000,
    "poll_ms": 300_000,
    "metadata_ms": 300_000,
    "instance": "",
    "commits": "auto",
    "commits_automatically": True,
}


def build(folder: Path, libs: str) -> None:
    folder.mkdir()
    jvm = os.environ["JVM_FLAGS"].split()
    kafkajs = json.loads((KIT / "node/package.json").read_text())["dependencies"]["kafkajs"]
    quietly = ["--silent", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"]
    steps: list[list[str | Path]] = [
        [
            "javac",
            *(f"-J{flag}" for flag in jvm),
            "-proc:none",
            "-cp",
            f"{libs}/*",
            "-d",
            folder,
            *SOURCES.glob("*.java"),
        ],
        ["go", "build", "-C", KIT / "go/trial", "-buildvcs=false", "-o", folder / "go-members"],
        ["npm", "install", "--prefix", folder, *quietly, f"kafkajs@{kafkajs}"],
    ]
    for step in steps:
        subprocess.run(step, check=True)
    commands = {
        "kafkajs": ["env", f"NODE_PATH={folder}/node_modules", "node", str(SOURCES / "kafkajs.mjs")],
        "sarama": [str(folder / "go-members")],
        "java": ["java", "-Xmx256m", *jvm, "-cp", f"{folder}:{libs}/*", "Member"],
    }
    (folder / "commands.json").write_text(json.dumps(commands))


class IdleMembers:
    """A member has the name of its group and topic. tests/system/trial/programs.py describes the events."""

    def __init__(self, built: Path, logs: Path, bootstrap: str, cleanup: ExitStack) -> None:
        self._history = History(logs / "members.jsonl")
        output = cleanup.enter_context(self._history.path.open("ab"))
        self._programs = {
            client: cleanup.enter_context(running(command, logs / f"{client}.log", subprocess.PIPE, output))
            for client, command in json.loads((built / "commands.json").read_text()).items()
        }
        for group, (client, protocol) in GROUPS.items():
            start = {"command": "start", "member": group, "group": group, "client": client, "protocol": protocol}
            places = {"bootstrap": bootstrap, "history": str(self._history.path)}
            assert (commands := self._programs[client].stdin)
            commands.write(json.dumps(SETTINGS | start | places).encode() + b"\n")

    def events(self, *kinds: str) -> list[Event]:
        self._history.read()
        return [event for event in self._history.events if event["type"] in kinds]

    def crashes(self) -> list[str]:
        return [f"{event['member']}: {event['why']}" for event in self.events("failed")] + [
            f"the program of {client} has ended" for client, one in self._programs.items() if one.poll() is not None
        ]

    def lacking(self, kind: str) -> list[str]:
        """Returns the members that have not had an assign or a read event for each of their three partitions."""
        seen: dict[str, set[int]] = {group: set() for group in GROUPS}
        for event in self.events(kind):
            seen[event["member"]].update(event["partitions"] if kind == "assign" else [event["partition"]])
        return [member for member, partitions in seen.items() if len(partitions) < 3]


if __name__ == "__main__":
    build(Path(sys.argv[1]), sys.argv[2])
