"""What a host must do with a script or jar that misbehaves. A language's test derives a TestCase from `Faults`."""

import os
import re
import signal
import subprocess
import tempfile
import unittest
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from support.host import MUSTER, Host
from support.kafka_wire import Connection
from support.wait import TIMEOUT_S, wait_for

PARTITIONS = 4


def descendants(pid: int) -> list[int]:
    children = []
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            if int(stat.read_text().rpartition(")")[2].split()[1]) == pid:
                children.append(int(stat.parent.name))
        except OSError:
            pass  # It has ended meanwhile.
    return children + [other for child in children for other in descendants(child)]


def is_running(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


def kill_runtimes(host: Host) -> None:
    started = descendants(host.process.pid)
    for pid in started:
        if not descendants(pid):
            with suppress(ProcessLookupError):  # A reload's children may just be ending.
                os.kill(pid, signal.SIGKILL)
    wait_for("the isolated children to end", lambda: not any(map(is_running, started)))


class Consumer:
    """The only member of its group."""

    def __init__(self, connection: Connection, group: str) -> None:
        self.connection, self.group, self.epoch = connection, group, 0
        self.partitions: list[int] = []
        wait_for("a coordinator", lambda: connection.call("FindCoordinator", {"Key": group}, 3)["ErrorCode"] == 0)

    def heartbeat(self) -> list[int]:
        response = self.connection.call(
            "ConsumerGroupHeartbeat",
            {
                "GroupId": self.group,
                "MemberId": "only",
                "MemberEpoch": self.epoch,
                "RebalanceTimeoutMs": 60_000,
                "SubscribedTopicNames": ["orders"],
                "TopicPartitions": None if self.epoch else [],
            },
            1,
        )
        self.epoch = max(self.epoch, response["MemberEpoch"])
        if response["Assignment"]:
            self.partitions = [p for topic in response["Assignment"]["TopicPartitions"] for p in topic["Partitions"]]
        return self.partitions


class Faults(unittest.TestCase):
    work: Path
    trace_text: str
    """A part of the stack trace of the group `throws`, beyond the exception's message."""
    hang_text: str
    """A part of the stack of a run that hangs."""

    def write_faulty(self) -> Path:
        """Makes the consumer assignor `faulty` in `self.work`. It prints "assigning GROUP", and then acts by that id.

        `throws` throws "on purpose", `hangs*` never returns, `exits` ends its process with status 3, and `leaks`
        allocates without end. Any other group gets only partition 0 assigned.
        """
        raise NotImplementedError

    def setUp(self) -> None:
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def muster(self, *arguments: object) -> subprocess.CompletedProcess[str]:
        """The result's `stdout` also has the standard error."""
        return subprocess.run(
            [MUSTER, *map(str, arguments)],
            cwd=self.work,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=TIMEOUT_S,
            check=False,
        )

    @contextmanager
    def serving(self, plugin: Path, keys: str = "", prefix: Sequence[str] = ()) -> Iterator[Host]:
        """Serves the assignor `faulty` and the topic `orders`. `keys` are further lines of [[plugin]]."""
        config = self.work / "muster.toml"
        config.write_text(
            f'[options]\ngroup.consumer.assignors = ["faulty", "uniform"]\n[[plugin]]\npath = "{plugin}"\n{keys}\n'
        )
        settings = {"assignor.wait.ms": 10, "group.consumer.assignor.on.failure": "fallback"}
        with Host(self.work, settings, arguments=[config], prefix=prefix).start() as host:
            host.await_ready()
            host.connect().call(
                "CreateTopics", {"Topics": [{"Name": "orders", "NumPartitions": PARTITIONS, "ReplicationFactor": 1}]}
            )
            yield host

    def join(self, host: Host, group: str, partitions: list[int]) -> Consumer:
        consumer = Consumer(host.connect(), group)
        wait_for(f"{group} to have {partitions}", consumer.heartbeat, until=lambda got: sorted(got) == partitions)
        return consumer

    def check_is_contained(self, group: str, kind: str, keys: str = "") -> str:
        """Returns the log."""
        with self.serving(self.write_faulty(), keys) as host:
            before = self.join(host, "before", [0])
            epoch = before.epoch
            self.join(host, group, list(range(PARTITIONS)))
            self.assertRegex(
                host.http("GET", "/metrics").text, rf'muster_assignor_faults_total{{[^}}]*kind="{kind}"[^}}]*}} [1-9]'
            )
            self.join(host, "after", [0])
            self.assertEqual((before.heartbeat(), before.epoch), ([0], epoch))
            self.assertNotRegex(host.log(), "fallback.*group=(before|after)")
            self.assertIn(f"assigning {group}", host.log())
            return host.log()

    def test_an_exception_is_logged_with_its_stack_trace_and_harms_no_other_group(self) -> None:
        log = self.check_is_contained("throws", "error")
        self.assertRegex(log, "using a fallback assignor.*on purpose")
        self.assertIn(self.trace_text, log)

    def test_a_hang_is_logged_with_its_stack_and_harms_no_other_group(self) -> None:
        log = self.check_is_contained("hangs", "timeout", "deadline_ms = 4000")
        self.assertRegex(log, "stack at the deadline: .*" + re.escape(self.hang_text))

    def test_more_hanging_groups_than_workers_do_not_hold_up_another(self) -> None:
        with self.serving(self.write_faulty(), "deadline_ms = 600000") as host:
            for number in range(40):
                Consumer(host.connect(), f"hangs-{number}").heartbeat()
            self.join(host, "healthy", [0])
            self.assertNotIn("fallback", host.log())

    def test_an_exit_is_a_crash_and_harms_no_other_group(self) -> None:
        self.assertRegex(self.check_is_contained("exits", "crash"), "using a fallback assignor.*exited with status 3")

    def test_a_leak_harms_no_other_group(self) -> None:
        self.check_is_contained("leaks", "out_of_memory", "memory_mb = 150")

    def test_a_runtime_that_hangs_ends_with_a_killed_host(self) -> None:
        with self.serving(self.write_faulty()) as host:
            consumer = Consumer(host.connect(), "hangs")
            wait_for("the run", consumer.heartbeat, until=lambda _: "assigning hangs" in host.log())
            started = descendants(host.process.pid)
            self.assertGreaterEqual(len(started), 2)
            host.kill()
            wait_for("the host's descendants to end", lambda: not any(map(is_running, started)))

    def test_a_runtime_that_is_killed_between_runs_is_replaced(self) -> None:
        with self.serving(self.write_faulty()) as host:
            self.join(host, "before", [0])
            kill_runtimes(host)
            self.join(host, "after", [0])

    def test_a_missing_runtime_is_named(self) -> None:
        plugin = self.write_faulty()
        for interpreter, message in (
            ("no-such-runtime", "cannot find 'no-such-runtime' in PATH"),
            ("/no/runtime", "/no/runtime"),
        ):
            (self.work / "muster.toml").write_text(f'[[plugin]]\npath = "{plugin}"\ninterpreter = "{interpreter}"\n')
            checked = self.muster("check", "muster.toml")
            self.assertNotEqual(checked.returncode, 0)
            self.assertIn(message, checked.stdout)
