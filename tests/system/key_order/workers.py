"""Runs real share consumers, and judges what they saw.

A worker takes BOOTSTRAP GROUP SWITCHES MEMBER..., and runs a consumer with explicit acknowledgements for each MEMBER.
The topic has the group's name. A record's header `job` has the milliseconds of its work, and how many of its deliveries fail.
A failed record is released. Files in the folder SWITCHES change the work: with `outage` all of it fails, and with a member's
name that member does not finish it. If `single` exists at its start, a worker asks for one record at a time.
A worker prints these events, each with its `member` and monotonic `time`:
    work      what `began` earlier has ended, `ok` or not; with the delivery `count` and the fields of a Record
    holding   a switch keeps the member at work
    error     a poll has failed with `why`
"""

import os
import subprocess
import sys
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from itertools import pairwise
from pathlib import Path

from support.host import CHECKOUT
from support.wait import wait_for
from system.cluster.faults.history import Event, History
from system.key_order.topic import Record
from system.trial.programs import KIT, running

HERE = Path(__file__).resolve().parent
CLIENTS = ("java", "librdkafka", "franz-go")


def java(libs: str, source: Path) -> list[str]:
    return [
        "java",
        "-Xmx1g",
        *os.environ["JVM_FLAGS"].split(),
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
        "-cp",
        libs,
        str(source),
    ]


def program(client: str, work: Path) -> list[str]:
    if client == "java":
        libs = Path(subprocess.check_output([CHECKOUT / "tests/peers/kafka/kafka.sh", "libs"], text=True).strip())
        return java(
            ":".join(
                str(jar)
                for name in ("kafka-clients", "jackson", "slf4j", "zstd", "lz4", "snappy")
                for jar in libs.glob(f"{name}*")
            ),
            HERE / "ShareWorker.java",
        )
    if client == "librdkafka":
        return [sys.executable, str(HERE / "librdkafka_worker.py")]
    subprocess.run(["go", "build", "-C", KIT / "go/worker", "-buildvcs=false", "-o", work / client], check=True)
    return [str(work / client)]


class Workers(ExitStack):
    """The workers of one group. They are killed at the end of the `with` block."""

    def __init__(self, work: Path, bootstrap: str, group: str) -> None:
        super().__init__()
        self._folder = work / group
        self._folder.mkdir()
        self._arguments = [bootstrap, group, str(self._folder)]
        self._history = History(self._folder / "history")
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self.events: defaultdict[str, list[Event]] = defaultdict(list)
        self.done: set[Record] = set()

    def start(self, command: Sequence[str], members: Sequence[str]) -> None:
        with self._history.path.open("ab") as events:
            self._processes[members[0]] = self.enter_context(
                running(
                    [*command, *self._arguments, *members],
                    self._folder / f"{members[0]}.log",
                    subprocess.DEVNULL,
                    events,
                )
            )

    def kill(self, first_member: str) -> None:
        self._processes.pop(first_member).kill()

    def members(self, kind: str) -> set[str]:
        return {event["member"] for event in self.events[kind]}

    @contextmanager
    def switched(self, *names: str) -> Iterator[None]:
        for name in names:
            (self._folder / name).touch()
        yield
        for name in names:
            (self._folder / name).unlink()

    def until(self, what: str, holds: Callable[[], object]) -> None:
        """Reads the workers' events until the condition holds."""

        def read() -> str:
            for name, process in self._processes.items():
                assert process.poll() is None, (
                    f"{name} has ended:\n{(self._folder / f'{name}.log').read_text()[-3000:]}"
                )
            for event in self._history.read():
                self.events[event["type"]].append(event)
                if event.get("ok"):
                    self.done.add(Record(*(event[field] for field in Record._fields)))
            return f"{len(self.done)} records done by {sorted(self.members('work'))}, and the errors {self.events['error'][-3:]}"

        wait_for(what, read, 120, until=lambda _: holds(), pause=0.2)

    def finish(self, records: set[Record], may_repeat: bool = False) -> None:
        """Exactly these records must be done, those of a key one after the other."""
        self.until(f"{len(records)} records", lambda: len(self.done) >= len(records))
        assert self.done == records, (
            f"missing: {sorted(records - self.done)[:5]}; unexpected: {sorted(self.done - records)[:5]}"
        )
        for works in self.by_key():
            for one, then in pairwise(works):
                assert one["time"] <= then["began"], f"the work on a key overlaps: {one}, {then}"
                if one["offset"] == then["offset"]:
                    assert may_repeat or (not one["ok"] and then["count"] == one["count"] + 1), (
                        f"a record is repeated: {one}, {then}"
                    )
                else:
                    assert one["ok"] and one["offset"] < then["offset"], f"a key is out of order: {one}, {then}"

    def by_key(self) -> list[list[Event]]:
        works = defaultdict(list)
        for event in sorted(self.events["work"], key=lambda event: event["began"]):
            works[event["partition"], event["key"]].append(event)
        return list(works.values())
