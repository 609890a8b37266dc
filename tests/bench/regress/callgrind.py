"""Counts the instructions that all threads of a host execute in user space."""

import re
import shutil
import statistics
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from support.host import Host
from support.wait import TIMEOUT_S

IDLE_S, IDLE_SAMPLES = 1, 3


class Callgrind:
    """Makes `host`, which has not started yet, run under callgrind. The file `profile` gets what was counted."""

    def __init__(self, host: Host, profile: Path, *, counts_start: bool = False) -> None:
        self._host, self._profile = host, profile
        self._output = host.work / "callgrind"
        self._pipes = f"--vgdb-prefix={host.work}/vgdb"
        host.words[:0] = [
            "valgrind",
            "--quiet",
            "--tool=callgrind",
            "--fair-sched=yes",
            self._pipes,
            f"--callgrind-out-file={self._output}",
            f"--instr-atstart={'yes' if counts_start else 'no'}",
        ]

    def _tell(self, *command: str) -> None:
        done = subprocess.run(
            ["vgdb", self._pipes, f"--pid={self._host.process.pid}", *command],
            capture_output=True,
            text=True,
            timeout=TIMEOUT_S,
            check=False,
        )
        assert done.returncode == 0, f"vgdb failed: {done.stderr}"

    def _dump(self, destination: Path) -> int:
        """Returns the instructions since the last call."""
        self._tell("dump")
        [dump] = self._host.work.glob(f"{self._output.name}.*")
        shutil.move(dump, destination)
        return int(re.findall(rb"^totals: (\d+)$", destination.read_bytes(), re.MULTILINE)[0])

    def _idle_per_s(self) -> float:
        began = time.monotonic()
        time.sleep(IDLE_S)
        return self._dump(self._host.work / "idle") / (time.monotonic() - began)

    def count(self, work: Callable[[], object], times: int = 1) -> float:
        """Returns the mean instructions for a call of `work`.

        Timers cost more the busier the machine is, so what the idle host executes in the same time is subtracted.
        """
        self._tell("instrumentation", "on")
        began = time.monotonic()
        for _ in range(times):
            work()
        total = self._dump(self._profile)
        seconds = time.monotonic() - began
        idle_per_s = statistics.median(self._idle_per_s() for _ in range(IDLE_SAMPLES))
        return (total - idle_per_s * seconds) / times

    def count_warm(self, work: Callable[[], object], times: int) -> float:
        """Calls `work` as often beforehand, without counting."""
        for _ in range(times):
            work()
        return self.count(work, times)
