"""Runs group members of real clients, several in a process, and passes their reports to their groups.

    with MemberProcess(program("librdkafka", folder), bootstrap, folder / "members.log") as process:
        group = Group("readers", "consumer", "topic", partitions=12)
        member = group.start(process)
        group.settle()

A member program takes the bootstrap address as its argument, and ends when its input does. It reads the commands
`start MEMBER PROTOCOL GROUP TOPIC [KEY=VALUE]...` and `close MEMBER`. Only the consumers of Java and librdkafka take
such settings. All but franz-go take `revoke.ms`, for which their revoke callback sleeps.
It prints `UNIX_TIME MEMBER WORD [PARTITION]...`:

    ready                 the process takes commands; MEMBER is `-`
    assign, revoke, lost  a rebalance callback ran
    revoking              a revoke callback begins to sleep
    read                  the first record since the partition was assigned; in a share group, every record
    closed                close() returned
"""

import re
import subprocess
import sys
import threading
import time
import uuid
from collections import Counter
from pathlib import Path
from typing import Self

from bench.handover.ownership import Ownership, Report
from support.wait import TIMEOUT_S, wait_for

HERE = Path(__file__).resolve().parent
CLIENTS = ("java", "librdkafka", "franz-go")


def program(client: str, folder: Path) -> list[str]:
    """Returns the command of the client's member program, which is built in `folder` unless it is there.

    For the Python clients, this Python must be the one of tests/clients/python.sh.
    """
    if client in ("librdkafka", "kafka-python"):
        return [sys.executable, str(HERE / "python_member.py"), client]
    if client in ("franz-go", "sarama"):
        binary = folder.resolve() / client
        source = HERE / "franz" if client == "franz-go" else HERE.parents[1] / "clients/go/sarama_member"
        if not binary.exists():
            subprocess.run(["go", "build", "-buildvcs=false", "-o", binary, "."], cwd=source, check=True)
        return [str(binary)]
    if client != "java":
        raise ValueError(f"unknown client '{client}'; the clients are {', '.join(CLIENTS)}")
    jars = subprocess.check_output([HERE.parents[1] / "peers/kafka/kafka.sh", "libs"], text=True).strip() + "/*"
    if not (folder / "Member.class").exists():
        subprocess.run(["javac", "-proc:none", "-cp", jars, "-d", folder, HERE / "Member.java"], check=True)
    return [
        "java",
        "-Xmx512m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        f"-Djava.io.tmpdir={folder}",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
        "-Dorg.slf4j.simpleLogger.showThreadName=false",
        "-Dorg.slf4j.simpleLogger.showShortLogName=true",
        "-cp",
        f"{folder}:{jars}",
        "Member",
    ]


class MemberProcess:
    """A running member program. It starts ahead of its members, so that no event includes the start of a runtime."""

    def __init__(self, command: list[str], bootstrap: str, log: Path) -> None:
        self.log = log
        self.groups: dict[str, Group] = {}  # By member name.
        self._ready = False
        self._input_lock = threading.Lock()  # Guards the process's input.
        with log.open("w") as errors:
            self.process = subprocess.Popen(
                [*command, bootstrap],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                text=True,
                bufsize=1,
            )
        self._listener = threading.Thread(target=self._listen, daemon=True)
        self._listener.start()

    def _listen(self) -> None:
        assert self.process.stdout
        for line in self.process.stdout:
            when, member, word, *partitions = line.split()
            if word == "ready":
                self._ready = True
            else:
                self.groups[member].record(Report(float(when), member, word, tuple(map(int, partitions))))

    def check(self) -> None:
        """Fails if the process has ended."""
        assert self.process.poll() is None, (
            f"a member process ended with {self.process.returncode}: {self.log.read_text(errors='replace')[-1000:]}"
        )

    def await_ready(self) -> None:
        def is_ready() -> bool:
            self.check()
            return self._ready

        wait_for("a member process to start", is_ready)

    def send(self, *words: str) -> None:
        assert self.process.stdin
        self.await_ready()
        with self._input_lock:
            self.process.stdin.write(" ".join(words) + "\n")

    def kill(self) -> float:
        """Sends SIGKILL and returns the time of that, from which the process's members own nothing."""
        when = time.time()
        self.process.kill()
        self.process.wait()
        self._listener.join()
        for member, group in self.groups.items():
            if group.members.pop(member, None):
                group.record(Report(when, member, "killed"))
        return when

    def warnings(self) -> Counter[str]:
        """Counts the clients' warnings and errors by their text, without ids, numbers and stack traces."""
        found: Counter[str] = Counter()
        for line in self.log.read_text(errors="replace").splitlines():
            # librdkafka starts a line with its syslog level.
            if line and not re.match(r"%[5-7]\||\s|Caused by: ", line):
                text = re.sub(r"^%\d\|[\d.]+\||\[\w+ (clientId|instanceId)=[^]]*\] ", "", line)
                found[re.sub(r"(?=[\w-]*\d)[\w-]{16,}|\d+", "N", text)[:240]] += 1
        return found

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()


class Group:
    """A group on one topic. `protocol` is the clients': consumer, classic, streams or share."""

    def __init__(self, name: str, protocol: str, topic: str, partitions: int) -> None:
        self.name, self.protocol, self.topic, self.partitions = name, protocol, topic, partitions
        self.members: dict[str, MemberProcess] = {}  # The running members, oldest first.
        self.history: list[Report] = []
        self._last_reader: dict[int, str] = {}

    def record(self, report: Report) -> None:
        if self.protocol != "share" or report.word != "read":
            self.history.append(report)
            return
        # Share consumers have no rebalance callbacks, so a partition's last reader counts as its owner.
        for partition in report.partitions:
            previous, self._last_reader[partition] = self._last_reader.get(partition), report.member
            if previous != report.member:
                steps = [(previous, "revoke"), (report.member, "assign"), (report.member, "read")]
                self.history += [Report(report.when, member, word, (partition,)) for member, word in steps if member]

    def start(self, process: MemberProcess, *settings: str) -> str:
        """Starts a member and returns its name, without waiting for it to join."""
        member = uuid.uuid4().hex[:8]
        process.groups[member], self.members[member] = self, process
        process.send("start", member, self.protocol, self.name, self.topic, *settings)
        return member

    def close(self, *members: str) -> None:
        """Calls close() in these members at once, and waits until all calls have returned."""
        processes = [self.members.pop(member) for member in members]
        for member, process in zip(members, processes):
            process.send("close", member)

        def still_open() -> set[str]:
            for process in set(processes):
                process.check()
            return set(members) - {report.member for report in self.history if report.word == "closed"}

        wait_for(f"members of {self.name} to close", still_open, until=lambda names: not names, pause=0.1)

    def ownership(self) -> Ownership:
        return Ownership(list(self.history))

    def settle(self, *, reading: bool = True, quiet_s: float = 1, seconds: float = 2 * TIMEOUT_S) -> Ownership:
        """Waits until the running members have shared the partitions evenly, one owner each, for `quiet_s`.

        With `reading`, every owner must also have received a record from each of its partitions.
        """

        def look() -> Ownership:
            for process in set(self.members.values()):
                process.check()
            return self.ownership()

        def is_settled(state: Ownership) -> bool:
            return (
                state.is_even(self.members, self.partitions)
                and not (reading and state.unread)
                and time.time() > state.changed + quiet_s
            )

        return wait_for(f"group {self.name} to settle", look, seconds, until=is_settled, pause=0.25)
