"""One group with a topic of the same name: its members, the commands that steer it, and what they should have led to."""

import functools
import itertools
import json
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from support.host import MUSTER
from support.wait import NotYet, TimedOut, wait_for
from system.cluster.faults.history import Event, Failure, History
from system.trial import link, settling, workloads
from system.trial.programs import Program
from system.trial.servers import Servers
from system.trial.traffic import Traffic
from system.trial.view import Finding, View, pod_of

PATIENCE_S = 90  # After this, the trial gives up. The checker has a shorter limit for settling.


@functools.cache
def build_has(command: str, flag: str) -> bool:
    """The trial also runs against the last release, whose commands have fewer flags."""
    return (
        flag in subprocess.run([MUSTER, "group", command, "--help"], capture_output=True, text=True, check=False).stdout
    )


class Interrupted(NotYet):
    """A command has failed during an outage, or has asked to be repeated. The judge counts these."""


class Expired(Interrupted):
    """The group was deleted in a moment in which it had neither members nor offsets."""


class Refused(Failure):
    """A command has failed without an outage."""


class Events:
    """Sorts the history by group. An event without a group or member concerns all."""

    def __init__(self, history: History) -> None:
        self.groups: dict[str, Group] = {}
        self._history = history
        self._lock = threading.Lock()  # Guards the reading of the history, and each group's events and view.

    @contextmanager
    def current(self) -> Iterator[None]:
        with self._lock:
            for event in self._history.read():
                name = event.get("group") or event.get("member", "").partition("-")[0]
                for group in [self.groups[name]] if name else self.groups.values():
                    group.events.append(event)
                    group.view.add(event)
            yield


class Group:
    traffic: Traffic

    def __init__(
        self, name: str, workload: workloads.Workload, servers: Servers, program: Program, events: Events, work: Path
    ) -> None:
        self.name, self.workload, self.servers = name, workload, servers
        self.bootstrap = servers.upstream_address if workload.starts_direct else servers.bootstrap  # Of new members.
        self.events: list[Event] = []
        self.view = View(workload)
        self.findings: list[Finding] = []
        self.pods: dict[str, str] = {}  # Those that should run, each with its present member.
        self.reserved: set[str] = set()  # Pods that a situation needs, and that other actions must not take away.
        self.paused: set[int] = set()
        self.pauses_topic = False  # Whether the pause covers partitions that are added.
        self.drains: set[str] = set()  # Of pods for a duration, or of members.
        self.incidents = 0  # The group cannot settle during one.
        self.is_settled = False  # Whether nothing was done since it settled.
        self.is_over = False
        self.topic_changed = 0.0
        self.described: Any = None
        self.topology = "first"  # Of the Streams instances that start from now on.
        self.topologies: dict[str, str] = {}  # By pod.
        self.serials = itertools.count()
        self._pod_numbers = itertools.count()
        self._state_dirs: dict[str, Path] = {}
        self._program, self._all_events, self._work = program, events, work
        self.all_groups = events.groups.values()
        events.groups[name] = self

    def record(self, kind: str, **fields: object) -> None:
        self.servers.history.record(kind, group=self.name, **fields)

    def announce(self, what: str, confined_to: Iterable[int] = ()) -> None:
        was_settled, self.is_settled = self.is_settled, False
        self.record("action", what=what, confined_to=sorted(confined_to) if was_settled else [])

    def sees(self, condition: Callable[[View], object]) -> bool:
        with self._all_events.current():
            return bool(condition(self.view))

    # Commands

    def muster(self, *words: object, interrupt_after_s: float | None = None) -> Any:
        """Returns the JSON output of a command that exits with 0."""
        began, line = time.monotonic(), " ".join(map(str, words))
        with subprocess.Popen(
            [MUSTER, *map(str, words), "--json", *self.servers.command_flags],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        ) as process:
            if interrupt_after_s is not None:
                time.sleep(interrupt_after_s)
                process.send_signal(signal.SIGINT)
            try:
                out, errors = process.communicate(timeout=2 * PATIENCE_S)
            except subprocess.TimeoutExpired:
                process.kill()
                raise Failure(f"`{line}` did not end") from None
        if process.returncode == 0:
            return json.loads(out)
        text = f"`{line}` exited with {process.returncode}: {errors.strip() or out}"
        self.record("refusal", what=text)
        is_single = words[0] == "topic" or words[1] in ("reset-offsets", "skip", "remove-member")
        was_steered = (self.described or {}).get("type") == "consumer"
        causes = (
            self.servers.commands_fail_until > began,
            is_single and self.sees(lambda view: view.lost_connections("", began, time.monotonic())),
            "cannot confirm" in text,
            "try again once it is stable" in text
            and (was_steered or self.sees(lambda view: view.had_outage(began - 10))),
            "getting their partitions back" in text
            and self.sees(lambda view: view.had_outage(began - self.workload.settling_s)),
            # Another group may have been moving, so that its members were unknown.
            "--all-groups" in words and "the upstream coordinates it" in text and f"'{self.name}'" not in text,
            "has no partition" in text and len(self.servers.hosts) > 1 and began < self.topic_changed + 6,
        )
        if any(causes):
            self.record("interrupted", command=line)
            raise Interrupted(text)
        if "there is no group" in text and not self.has_offsets():
            raise Expired(text)
        raise Refused(text)

    def has_offsets(self) -> bool:
        """Whether a member has committed since the topic was created."""

        def time_of(kind: str) -> float:
            return max((event["time"] for (latest, _), event in self.view.latest.items() if latest == kind), default=0)

        return self.sees(lambda _: time_of("commit") > time_of("recreated") >= time_of("recreating"))

    def steer(
        self, command: str, *words: object, confined_to: Iterable[int] = (), interrupt_after_s: float | None = None
    ) -> Any:
        self.announce(" ".join(map(str, [command, *words])), confined_to)
        if command == "move" and "--dry-run" not in words:
            self.record("switching")
        target = [] if "--all-groups" in words else [self.name]
        patience = ["--wait-timeout", f"{PATIENCE_S}s"] if "--wait" in words else []
        reads_again = command in ("resume", "move") or (command == "drain" and "--cancel" in words)
        if reads_again and "--assume-latest" not in words:
            words += tuple(self.assumes_earliest())
        return self.muster("group", command, *target, *words, *patience, interrupt_after_s=interrupt_after_s)

    def assumes_earliest(self) -> list[str]:
        """The flag without which a group that may lack offsets is not resumed or moved."""
        is_needed = self.workload.reset == "earliest" and build_has("resume", "--assume-earliest")
        return ["--assume-earliest"] * is_needed

    def insist(self, command: Callable[[], Any], done: str | None = None) -> Any:
        """Repeats a command that an outage interrupts. A repetition may be refused with the text `done`."""
        attempts = itertools.count()

        def attempt() -> Any:
            is_repetition = next(attempts) > 0
            try:
                return command()
            except Refused as refusal:
                if not is_repetition or done is None or done not in str(refusal):
                    raise

        return wait_for("the end of an outage", attempt, 2 * PATIENCE_S, until=lambda _: True, pause=1)

    def describe(self) -> Any:
        def attempt() -> Any:
            try:
                return self.muster("group", "describe", self.name)
            except Expired:
                return {"state": "Dead", "members": [], "offsets": [], "steering": None}

        return self.insist(attempt)

    def await_no_reset(self) -> None:
        """The coordinator finishes or undoes a reset by itself."""
        wait_for("a reset to end", lambda: not (self.describe()["steering"] or {}).get("reset"), PATIENCE_S, pause=1)

    def create_topic(self, name: str, partitions: int) -> None:
        self.insist(lambda: self.muster("topic", "create", name, "--partitions", partitions), "exists")

    def start_traffic(self, partitions: int) -> None:
        self.topic_changed = time.monotonic()
        may_outlive_hosts = self.workload.starts_direct and self.servers.opted_in
        bootstrap = self.servers.upstream_address if may_outlive_hosts else self.servers.traffic_bootstrap
        self.traffic = Traffic(bootstrap, self.servers.history, self.name, self.workload, partitions)
        wait_for(
            "the first records",
            lambda: min(self.traffic.ends[each] for each in self.traffic.busy) >= workloads.BACKLOG,
            PATIENCE_S,
            pause=0.2,
        )

    # Members

    def new_pod(self) -> str:
        return f"{self.name}-pod{next(self._pod_numbers)}"

    def start(self, pod: str, topology: str = "") -> str:
        """Returns the name of the new member, which is also its client id."""
        member = f"{pod}-{next(self.serials):03}"
        self.announce(f"start {member} {topology}".strip())
        self.record("started", member=member, topology=topology or self.topology)
        self.topologies[pod] = topology or self.topology
        self.servers.link.paths[member] = link.Path(self.workload.delay_ms / 1000)
        login = self.servers.login if self.bootstrap == self.servers.bootstrap else {}
        self._program.send(
            "start",
            member,
            **self.workload.member_fields,
            **login,
            bootstrap=self.bootstrap,
            group=self.name,
            topology=self.topologies[pod],
            instance=pod if self.workload.static else "",
            history=str(self.servers.history.path),
            state_dir=str(self._state_dirs.setdefault(pod, self._work / "state" / member)),
        )
        return member

    def run(self, *pods: str) -> None:
        self.pods |= {pod: self.start(pod) for pod in pods}

    def tell(self, command: str, member: str) -> None:
        self.announce(f"{command} {member}")
        self.record("closing" if command == "close" else command, member=member)
        self._program.send(command, member)

    def stop(self, *pods: str, gap_s: float = 0) -> None:
        members = [self.pods.pop(pod) for pod in pods]
        for member in members:
            self.tell("close", member)
            time.sleep(gap_s)
        wait_for(f"{members} to close", lambda: all(map(self._has_ended, members)), PATIENCE_S, pause=0.1)
        for member in members:
            if self.sees(lambda view: view.has_lost_its_leave(member)):
                self.record("unleft", member=member)

    def _has_ended(self, member: str) -> bool:
        """A librdkafka share consumer leaves and then hangs if it closes while it looks up its first assignment's topic."""
        if (self.workload.client, self.workload.protocol) == ("librdkafka", "share") and self.sees(
            lambda view: (
                view.has_left(member)
                and ("read", member) not in view.latest
                and member not in view.ended
                and time.monotonic() > view.time_of("heartbeat", member) + self.workload.session_s
            )
        ):
            self.crash(member)
        return self.sees(lambda view: member in view.ended)

    def crash(self, member: str) -> None:
        self.announce(f"crash {member}")
        self.record("crashed", member=member)
        self.servers.link.cut(member)
        self._program.send("close", member)
        del self._state_dirs[pod_of(member)]  # The client keeps its lock on it for a while.

    def paths(self) -> list[link.Path]:
        return [self.servers.link.paths[member] for member in self.pods.values()]

    @contextmanager
    def removing(self, member: str) -> Iterator[None]:
        """Its body removes the member, or may have if it fails."""
        certain = False
        self.record("removing", member=member)
        try:
            yield
            certain = True
        finally:
            self.record("removed", member=member, certain=certain)

    def disconnect(self, *members: str) -> None:
        self.announce(f"close the connections of {', '.join(members)}")
        for member in members:
            self.record("disconnected", member=member)
            self.servers.link.disconnect(member)

    def restart_failed(self) -> None:
        """Does the job of a supervisor. The checker judges the failures."""
        for pod, member in list(self.pods.items()):
            if self.sees(
                lambda view: (failure := view.latest.get(("failed", member))) and failure["time"] + 2 < time.monotonic()
            ):
                self.run(pod)

    def live_member(self, pod: str) -> str:
        """Returns the pod's member. If it has failed, as KafkaJS does in an outage, waits until a new one has joined."""

        def has_failed() -> bool:
            return self.sees(lambda view: ("failed", self.pods[pod]) in view.latest)

        def is_back() -> bool:
            self.restart_failed()
            rows = self.describe()["members"] or []
            return any(row["client_id"].startswith(self.pods[pod]) for row in rows) and not has_failed()

        if has_failed():
            wait_for(f"{pod} to join again", is_back, PATIENCE_S, pause=1)
        return self.pods[pod]

    # Settling

    def _find_waiting(self, state: settling.State) -> None:
        """Either topology may win a tie, so the description tells which one runs."""
        ids = {pod: workloads.TOPOLOGIES[self.topologies[pod]] for pod in self.pods}
        for row in (self.described["members"] or [])[:1]:
            state.subtopology = ids.get(pod_of(row["client_id"]), workloads.TOPOLOGIES[self.topology])
        state.waiting = [member for pod, member in self.pods.items() if ids[pod] != state.subtopology]
        state.members = [member for member in state.members if member not in state.waiting] or state.members

    def _obstacles(self, since: float) -> list[Finding]:
        self.restart_failed()
        state = settling.State(
            self.workload,
            self.view,
            since,
            self.traffic.partitions,
            list(self.pods.values()),
            self.paused,
            {member for pod, member in self.pods.items() if self.drains & {pod, member}},
        )
        with self._all_events.current():
            if found := list(settling.reading(state)):
                return found
            if self.bootstrap == self.servers.bootstrap:  # The link does not see the commits of direct members.
                state.committed = dict(self.view.committed)
        state.described = self.described = self.describe()
        self._find_waiting(state)
        with self._all_events.current():
            if not (self.described["steering"] or {}).get(
                "drains"
            ):  # A drain without a duration ends with the membership.
                state.drained -= self.drains & self.view.replaced
            return settling.obstacles(state)

    def settle(self) -> None:
        """Waits until the group is as the actions should have left it. It does nothing during an incident."""
        if self.incidents or self.is_settled:
            return
        since = checked = time.monotonic()
        found: list[Finding] = []
        # A member may need dozens of round trips to reconnect and rebalance.
        patience_s = PATIENCE_S + 60 * max((path.late_s for path in self.paths()), default=0)

        def is_settled() -> bool:
            nonlocal checked
            checked = time.monotonic()  # The time that `describe` takes is not the group's.
            found[:] = self._obstacles(since)
            if found and self.sees(lambda view: view.served_s(since, checked) > patience_s):
                raise TimedOut
            return not found

        try:
            wait_for("the group to settle", is_settled, 2 * patience_s, pause=1)
        except TimedOut:
            self.record("described", description=self.describe())
            raise Failure(f"it has not settled {checked - since:.0f} s after {since:.2f}") from None
        finally:
            self.findings += found
        self.record("settled", since=since, checked=checked)
        self.is_settled = True
