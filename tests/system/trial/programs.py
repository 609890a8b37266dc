"""Builds and runs the member programs. Each runs all members of one client library in one process.

A program reads one JSON object for each line, with a `member` and a `command`: start, hang, wake or close.
Group.start lists the further fields of `start`. The program ends when its input does. It appends these events to
the history, each with one write, so that the order of the file is the order of what happened:

    assign, revoke, lost   `partitions` of a rebalance callback
    resumed                KafkaJS has gone back to the `partitions` that it had revoked, without an assignment
    read                   `partition`, `offset`, and the time at which the record was `sent`
    worked                 a member of an ordered group is about to acknowledge a record. This event and its read also have
                           the `key`, the delivery `count`, and whether the member `releases` it
    hanging                the application has stopped polling
    overdue                a Streams thread has not polled for max.poll.interval.ms, which ends its membership
    closed, failed         the client is closed, in the second case after the error `why`, which it may have had `since` earlier
    renewing, renewed      a share consumer has begun or finished its long work on `partition` and `offset`
    unacknowledged         a share consumer's acknowledgements for `partition` have failed with `why`
    restored               an active task of `partition` has restored so many `records`
    queried                for each of the `keys` from 0, its partition and found, missing or unavailable
"""

import json
import os
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from support.host import CHECKOUT

SOURCES = Path(__file__).resolve().parent / "members"
KIT = CHECKOUT / "tests/clients"


@dataclass(frozen=True)
class Programs:
    commands: dict[str, list[str]]
    java_input: Path  # A named pipe.
    java_log: Path


@contextmanager
def running(
    command: Sequence[str], log: Path, stdin: int, stdout: IO[bytes] | None = None
) -> Iterator[subprocess.Popen[bytes]]:
    with (
        log.open("wb") as errors,
        subprocess.Popen(command, stdin=stdin, stdout=stdout, stderr=errors, bufsize=0) as process,
    ):
        try:
            yield process
        finally:
            process.kill()


def older_streams(cache: Path) -> str:
    """Returns the class path of Kafka Streams 4.2."""
    for name in ("kafka-clients", "kafka-streams"):
        if not (cache / f"{name}-4.2.0.jar").exists():
            subprocess.run(
                [
                    "mvn",
                    "-q",
                    "-B",
                    "dependency:copy",
                    f"-Dartifact=org.apache.kafka:{name}:4.2.0",
                    f"-DoutputDirectory={cache}",
                ],
                check=True,
            )
    return f"{cache}/*"


@contextmanager
def built(folder: Path) -> Iterator[Programs]:
    """Also starts the Java program. All seeds share it, because a JVM's warm-up costs more than its members do."""
    libs = Path(subprocess.check_output([CHECKOUT / "tests/peers/kafka/kafka.sh", "libs"], text=True).strip())
    jars = ":".join(
        str(jar)
        for name in ("kafka-clients", "kafka-streams", "jackson", "slf4j", "rocksdb")
        for jar in libs.glob(f"{name}*")
    )
    jvm = os.environ["JVM_FLAGS"].split()
    kafkajs = json.loads((KIT / "node/package.json").read_text())["dependencies"]["kafkajs"]
    subprocess.run(
        ["javac", *(f"-J{flag}" for flag in jvm), "-proc:none", "-cp", jars, "-d", folder, *SOURCES.glob("*.java")],
        check=True,
    )
    subprocess.run(["go", "build", "-C", KIT / "go/trial", "-buildvcs=false", "-o", folder / "go-members"], check=True)
    subprocess.run(
        [
            "npm",
            "install",
            "--prefix",
            folder,
            "--silent",
            "--prefer-offline",
            "--ignore-scripts",
            "--no-audit",
            "--no-fund",
            f"kafkajs@{kafkajs}",
        ],
        check=True,
    )
    python, go = [sys.executable, str(SOURCES / "python_members.py")], [str(folder / "go-members")]
    node = ["env", f"NODE_PATH={folder}/node_modules", "node", str(SOURCES / "kafkajs.mjs")]
    # Java's KIP-848 consumers spin while they join. In a session of their own, they do not starve the link.
    java = [
        "setsid",
        "java",
        "-Xms512m",
        "-Xmx2g",
        *jvm,
        f"-Djava.io.tmpdir={folder}",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
        "-Dorg.slf4j.simpleLogger.showDateTime=true",
        "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
        "-cp",
        f"{folder}:{jars}",
        "Member",
    ]
    older_java = [*java[:-2], f"{older_streams(libs.with_name('streams-4.2.0'))}:{java[-2]}", "Member"]
    programs = Programs(
        {
            "librdkafka": python,
            "kafka-python": python,
            "franz-go": go,
            "sarama": go,
            "kafkajs": node,
            "java-4.2": older_java,
        },
        folder / "java.in",
        folder / "java.log",
    )
    os.mkfifo(programs.java_input)
    with (
        programs.java_input.open("r+b", 0),
        programs.java_input.open("rb") as pipe,
        running(java, programs.java_log, pipe.fileno()),
    ):
        yield programs


class Program:
    """A client's program, for one seed. Any thread may send, since a pipe does not split short writes."""

    def __init__(self, programs: Programs, client: str, history: Path, cleanup: ExitStack) -> None:
        self._members: set[str] = set()
        self._input: IO[bytes] | None
        log = history.with_name(f"{client}.log")
        if client == "java":
            self._input = cleanup.enter_context(programs.java_input.open("wb", 0))
            cleanup.callback(
                lambda start: log.write_bytes(programs.java_log.read_bytes()[start:]), programs.java_log.stat().st_size
            )
            cleanup.callback(self._close_members)
        else:
            with history.open("ab") as events:
                self._input = cleanup.enter_context(
                    running(programs.commands[client], log, subprocess.PIPE, events)
                ).stdin

    def send(self, command: str, member: str, **fields: object) -> None:
        assert self._input
        self._input.write(json.dumps({"command": command, "member": member, **fields}).encode() + b"\n")
        self._members.add(member)

    def _close_members(self) -> None:
        for member in list(self._members):
            self.send("close", member)
