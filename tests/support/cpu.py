"""The CPU time of another process."""

import time


def cpu_s(pid: int) -> float:
    # This is the id of a process's CPU clock on Linux.
    return time.clock_gettime((~pid << 3) | 2)
