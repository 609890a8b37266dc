"""The one way in which Python tests wait for something."""
import time
from collections.abc import Callable
from typing import TypeVar

# Far above anything that works, so that a busy machine fails no test.
TIMEOUT_S = 60

T = TypeVar("T")


class NotYet(AssertionError):
    """A failure that `wait_for` waits out. Every other exception ends the wait."""


class TimedOut(AssertionError):
    pass


def wait_for(what: str, read: Callable[[], T], seconds: float = TIMEOUT_S, *, until: Callable[[T], object] = bool,
             pause: float = 0.05) -> T:
    """Returns the first value of `read` that `until` accepts, by default the first true one."""
    deadline = time.monotonic() + seconds
    while True:
        last: object
        try:
            last = value = read()
            if until(value):
                return value
        except NotYet as failure:
            last = failure
        if time.monotonic() > deadline:
            raise TimedOut(f"timed out after {seconds} s waiting for {what}; last seen: {last}")
        time.sleep(pause)
