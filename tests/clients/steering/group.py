"""A group of two members that read steady traffic, and what they have read.

A member program takes CLIENT PROTOCOL BOOTSTRAP GROUP METADATA_MS MEMBER, and those for Java and Node take more members.
A member reads the topic that is named like the group from its start, and has its name as its client id. A METADATA_MS
of 0 keeps the client's own interval between metadata refreshes. For each record, a member prints
"read MEMBER PARTITION OFFSET" and works for 50 ms. The program exits when a member ends or gets an error from its client.
"""

# mypy: disable-error-code="import-not-found"
import json
import re
import subprocess
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping
from contextlib import ExitStack
from pathlib import Path
from typing import IO, Any, NamedTuple, TypeVar

from clients.steering.rows import Row
from confluent_kafka import Producer
from support.host import Host
from support.wait import TIMEOUT_S, NotYet, wait_for

MEMBERS = ("east", "west")
PARTITIONS = 4
RECORDS_PER_S = 2
# A group has settled when only the owner has read this many records in a row. They span more than a heartbeat interval.
SETTLED_RECORDS = 6 * RECORDS_PER_S
# These newest records of a partition need not have been read yet.
IN_FLIGHT_RECORDS = 2 * RECORDS_PER_S
# All rows work off their backlogs on a machine that may be busy.
WAIT_S = 3 * TIMEOUT_S

T = TypeVar("T")
Owners = Mapping[int, str]


class MemberEnded(AssertionError):
    """The group goes on without that process."""


class Read(NamedTuple):
    member: str
    partition: int
    offset: int

    @property
    def record(self) -> tuple[int, int]:
        return self.partition, self.offset


def even(owners: Owners) -> bool:
    counts = Counter(owners.values())
    return abs(counts["east"] - counts["west"]) <= 1


def name_of(member: Any) -> str:
    """Kafka Streams appends its thread's name to the client id."""
    return str(member["client_id"].split("-")[0])


class Group:
    """Its topic, traffic and members start at once, and end with `cleanup`. `folder` gets its log, and names it."""

    def __init__(self, cleanup: ExitStack, host: Host, row: Row, folder: Path, metadata_ms: int) -> None:
        self.host, self.row, self.name = host, row, folder.name
        self.reads: list[Read] = []
        self.ends = dict.fromkeys(range(PARTITIONS), 0)
        """The next offset of each partition. It grows before the record is sent."""
        self.owners: Owners = {}
        self.ended_processes = 0
        self._skipped: set[tuple[int, int]] = set()
        self._cleanup, self._folder = cleanup, folder
        self._arguments = [row.client.name, row.protocol, host.bootstrap, self.name, str(metadata_ms)]
        self._processes: dict[tuple[str, ...], subprocess.Popen[str]] = {}
        settings = {"bootstrap.servers": host.bootstrap, "enable.idempotence": True, "log_level": 4}
        self._producer = cleanup.enter_context(Producer(settings))
        self._writing = threading.Lock()  # Guards changes to `ends`, and the order of the records.
        folder.mkdir()
        self._log = cleanup.enter_context((folder / "log").open("a", buffering=1))

        host.succeed("topic", "create", self.name, "--partitions", str(PARTITIONS))
        if row.protocol == "share":
            self.run("config", "--set", "share.auto.offset.reset=earliest")
        stopping = threading.Event()
        self._start_thread(self._feed, stopping)
        cleanup.callback(stopping.set)
        if row.client.shares_process:
            self.start(*MEMBERS)
        else:
            for name in MEMBERS:
                self.start(name)

    def start(self, *names: str) -> None:
        command = [*self.row.client.program, *self._arguments, *names]
        process = subprocess.Popen(command, cwd=self._folder, stdout=subprocess.PIPE, stderr=self._log, text=True)
        self._processes[names] = self._cleanup.enter_context(process)
        self._start_thread(self._collect, process.stdout)
        self._cleanup.callback(process.kill)

    def kill_and_remove(self, name: str) -> None:
        process = self._processes.pop((name,))
        process.kill()
        process.wait()
        self.skip_to_committed()
        self.run("remove-member", self.member_ids()[name])

    def _start_thread(self, target: Callable[..., None], argument: object) -> None:
        thread = threading.Thread(target=target, args=[argument])
        thread.start()
        self._cleanup.callback(thread.join)

    def _collect(self, lines: IO[str]) -> None:
        for line in lines:
            self._note(line.rstrip())
            match line.split():
                case ["read", member, partition, offset]:
                    self.reads.append(Read(member, int(partition), int(offset)))

    def _note(self, text: str) -> None:
        self._log.write(f"{time.time():.3f} {text}\n")

    def _feed(self, stopping: threading.Event) -> None:
        while not stopping.wait(1 / RECORDS_PER_S):
            self.write(list(self.ends), 1)

    def write(self, partitions: Iterable[int], count: int) -> None:
        with self._writing:
            for partition in list(partitions) * count:
                self.ends[partition] += 1
                self._producer.produce(self.name, b"x", partition=partition)
            self._producer.flush(TIMEOUT_S)

    def add_partition(self) -> None:
        number = len(self.ends)
        self.host.succeed("topic", "add-partitions", self.name, "--total", str(number + 1))
        wait_for(
            "the new partition",
            lambda: number in self._producer.list_topics(self.name, TIMEOUT_S).topics[self.name].partitions,
            WAIT_S,
        )
        with self._writing:
            self.ends[number] = 0

    def command(self, verb: str, *flags: str) -> subprocess.CompletedProcess[str]:
        """Runs `muster group VERB` for this group."""
        self._note(f"$ muster group {verb} {self.name} {' '.join(flags)}")
        done = self.host.command("group", verb, self.name, *flags)
        self._note(f"exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done

    def run(self, verb: str, *flags: str) -> str:
        done = self.command(verb, *flags)
        assert done.returncode == 0, f"muster group {verb} failed: {done.stderr}"
        return done.stdout

    def _last_error(self) -> str:
        log = (self._folder / "log").read_text(errors="replace")
        errors = re.findall(r"^.*(?: has ended|Traceback|TypeError).*(?:\n.*){0,25}", log, re.MULTILINE)
        error = errors[-1] if errors else log[-1000:]
        return "\n".join(line for line in error.splitlines() if not re.match(r"\s+at |\S+ read ", line))

    def _check_alive(self) -> None:
        for names, process in self._processes.items():
            if process.poll() is not None:
                del self._processes[names]
                self.ended_processes += 1
                raise MemberEnded(f"{' or '.join(names)} ended: {self._last_error()}")

    def wait(self, what: str, read: Callable[[], T]) -> T:
        """As `wait_for`, but fails at once if a member ends."""

        def checked() -> T:
            self._check_alive()
            return read()

        return wait_for(what, checked, WAIT_S, pause=0.5)

    def idle(self, seconds: int) -> None:
        end = time.monotonic() + seconds
        self.wait("time to pass", lambda: time.monotonic() > end)

    def _get(self, route: str = "") -> Any:
        response = self.host.http("GET", f"/api/v1/groups/{self.name}{route}")
        if response.status != 200:
            raise NotYet(response.text)
        return json.loads(response.text)

    def member_ids(self) -> dict[str, str]:
        return {name_of(one): one["id"] for one in self._get("/members")["members"]}

    def committed(self) -> list[int]:
        offsets = {one["partition"]: one["committed"] for one in self._get("/offsets")["offsets"]}
        return [offsets.get(partition) or 0 for partition in self.ends]

    def skip_to_committed(self) -> None:
        """Stops waiting for the records that crashed members had fetched and committed, but not yet read."""
        for partition, committed in enumerate(self.committed()):
            last = max((read.offset for read in self.reads[:] if read.partition == partition), default=-1)
            self._skipped.update((partition, offset) for offset in range(last + 1, committed))

    def _owners(self, group_type: str) -> Owners:
        """Returns the assignment that the server reports, if the group is stable and has that type."""
        group, members = self._get(), self._get("/members")["members"]
        state = group["type"], group["state"], sorted(map(name_of, members))
        if state != (group_type, "Stable", sorted(name for names in self._processes for name in names)):
            raise NotYet(f"the group's type, state and members are {state}")
        return {place["partition"]: name_of(one) for one in members for place in one["placements"]}

    def _check_reads(self, owners: Owners, starts: Mapping[int, int]) -> None:
        readers = defaultdict(list)
        for read in self.reads[:]:
            readers[read.record].append(read.member)
        for partition, owner in sorted(owners.items()):
            end = self.ends[partition] - IN_FLIGHT_RECORDS
            unread = [offset for offset in range(end) if not readers[partition, offset]]
            if missing := [offset for offset in unread if (partition, offset) not in self._skipped]:
                raise NotYet(f"{owner} owns partition {partition}, but nobody has read the offsets {missing}")
            latest = [readers[partition, offset] for offset in range(starts[partition], end)[-SETTLED_RECORDS:]]
            if latest != [[owner]] * SETTLED_RECORDS:
                raise NotYet(f"{owner} owns partition {partition}, but its latest records were read by {latest}")

    def settle(self, wanted: Callable[[Owners], bool] = even, group_type: str = "") -> None:
        """Waits until the assignment is as wanted, no record is missing, and only the owners read the new ones, once.

        Sets `owners`. By default, the group must have the type of its members' protocol.
        """
        starts: dict[int, int] = {}

        def settled() -> Owners:
            try:
                owners = self._owners(group_type or self.row.protocol)
                if owners.keys() != self.ends.keys() or not wanted(owners):
                    raise NotYet(f"the assignment is {owners}")
            except NotYet:
                starts.clear()
                raise
            starts.update(starts or self.ends)
            self._check_reads(owners, starts)
            return owners

        self.owners = self.wait("the group to settle", settled)
