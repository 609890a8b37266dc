"""The one way in which Python tests wait for something."""

import time
from collections.abc import Callable

# Far above anything that works, so that a busy machine fails no test.
TIMEOUT_S = 60


class NotYet(AssertionError):
    """A failure that `wait_for` waits out. Every other exception ends the wait."""


class TimedOut(AssertionError):
    pass


def wait_for[T](
    what: str,
    read: Callable[[], T],
    seconds: float = TIMEOUT_S,
    *,
    until: Callable[[T], object] = bool,
    pause: float | None = None,
) -> T:
    """Returns the first value of `read` that `until` accepts, by default the first true one.

    The default pause grows with the wait, since many tests poll at once.
    """
    start = time.monotonic()
    while True:
        last: object
        try:
            last = value = read()
            if until(value):
                return value
        except NotYet as failure:
            last = failure
        if (waited := time.monotonic() - start) > seconds:
            raise TimedOut(f"timed out after {seconds} s waiting for {what}; last seen: {last}")
        time.sleep(min(max(0.05, waited / 10), 0.25) if pause is None else pause)
