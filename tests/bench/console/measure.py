"""measure.py groups|members HOST_LOG HOST_PID LOAD_COMMAND...: one part of tests/bench/console.sh."""

import json
import os
import re
import statistics
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from support.cpu import cpu_s

ROUNDS = int(os.environ.get("BENCH_ROUNDS", "3"))
ROUND_S = float(os.environ.get("BENCH_ROUND_SECONDS", "6"))
POLL_S = 2  # as in host/admin/console/live.js
SCRAPE_S = 1
IDLE_CPU_SHARE = 0.015
LONGEST_WAIT_S = 40


def views(part: str, group: str) -> dict[str, list[str]]:
    """Returns the requests that the console sends for each view. It stays open on the first two."""
    api = "/api/v1"
    if part == "groups":
        return {
            "groups": [f"{api}/groups?limit=100"],
            "groups by lag": [f"{api}/groups?limit=100&sort=lag"],
            "groups, a search": [f"{api}/groups?limit=100&search=SERVICE-777"],
            "groups, a late page": [f"{api}/groups?limit=100&offset=90000"],
            "one group": [f"{api}/groups/{group}{route}" for route in ("", "/members?limit=100", "/history")],
            "hosts and plugins": [f"{api}/hosts", f"{api}/plugins"],
            "a scrape": ["/metrics"],
        }
    path = f"{api}/groups/{group}"
    members = [path, f"{path}/members?limit=100"]
    return {
        "members": [*members, f"{path}/history"],
        "groups": [f"{api}/groups?limit=100"],
        "members by lag": [path, f"{path}/members?limit=100&sort=lag"],
        "offsets": [*members, f"{path}/offsets?limit=100"],
        "two assignors": [*members, *(f"{path}/dry-run?assignor={name}" for name in ("uniform", "range"))],
        "a scrape": ["/metrics"],
    }


class Host:
    def __init__(self, log: Path, pid: int) -> None:
        announced = re.search(r"^admin on (\S+)", log.read_text(), re.MULTILINE)
        assert announced, f"{log} names no admin listener"
        self.url = f"http://{announced[1]}"
        self._pid = pid
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def load_ms(self, targets: Sequence[str]) -> float:
        started = time.monotonic()
        for target in targets:
            with self._opener.open(self.url + target, timeout=60) as response:
                response.read()
        return (time.monotonic() - started) * 1000

    def cpu_s(self) -> float:
        return cpu_s(self._pid)

    def wait_until_idle(self) -> float:
        """Waits for the end of a lag survey, which would disturb the next round. Returns how long that took."""
        started = time.monotonic()
        while time.monotonic() - started < LONGEST_WAIT_S:
            before = self.cpu_s()
            time.sleep(1)
            if self.cpu_s() - before < IDLE_CPU_SHARE:
                return time.monotonic() - started - 1
        print(f"  the host is still busy after {LONGEST_WAIT_S} s, which may disturb the next round")
        return LONGEST_WAIT_S

    @contextmanager
    def observed(self, polled: Sequence[str]) -> Iterator[None]:
        stop = threading.Event()

        def repeat(targets: Sequence[str], interval_s: float) -> None:
            while not stop.wait(max(0, interval_s - self.load_ms(targets) / 1000)):
                pass

        with ThreadPoolExecutor(2) as pool:
            observers = [
                pool.submit(repeat, ["/api/v1/status", *polled], POLL_S),
                pool.submit(repeat, ["/metrics"], SCRAPE_S),
            ]
            try:
                yield
            finally:
                stop.set()
            for observer in observers:
                observer.result()


def heartbeat(load: subprocess.Popen[str]) -> dict[str, float]:
    assert load.stdin and load.stdout
    print(ROUND_S, file=load.stdin, flush=True)
    figures: dict[str, float] = json.loads(load.stdout.readline() or sys.exit("measure.py: the load tool has ended"))
    return figures


def print_view_times(host: Host, all_views: dict[str, list[str]]) -> None:
    print(f"  {'requests of a view, in ms':<28}{'first':>8}{'next':>8}{'host CPU, first':>18}")
    for name, targets in all_views.items():
        before = host.cpu_s()
        first = host.load_ms(targets)
        cpu_ms = (host.cpu_s() - before) * 1000
        print(f"  {name:<28}{first:8.0f}{host.load_ms(targets):8.0f}{cpu_ms:18.0f}", flush=True)


def print_render_times(host: Host, part: str, group: str, build: Path) -> None:
    here = Path(__file__).parent
    panels = {"groups": "All groups", "groups?sort=lag": "All groups"} if part == "groups" else {}
    panels |= {f"groups/{group}": "Assignment", f"groups/{group}/offsets": "Offsets"}
    subprocess.run(
        [
            here / "../../system/admin/run.sh",
            build,
            here / "render.py",
            host.url,
            *(word for view in panels.items() for word in view),
        ],
        check=True,
    )


def main() -> None:
    part, log, pid, *command = sys.argv[1:]
    silent, members, groups = map(int, command[-3:])
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as load:
        assert load.stdout
        group = load.stdout.readline().strip() or sys.exit("measure.py: the load tool has ended")
        print(f"console: {silent + groups:,} groups, of which {groups} heartbeat with {members:,} members")
        host = Host(Path(log), int(pid))
        all_views = views(part, group)
        polled = [target for targets in list(all_views.values())[:2] for target in targets]
        pairs = []
        for number in range(ROUNDS):
            waited_s = host.wait_until_idle()
            alone = heartbeat(load)
            # This comes after a round without observers, since it starts a survey.
            if number == 0:
                print_view_times(host, all_views)
            with host.observed(polled):
                observed = heartbeat(load)
            pairs.append((alone, observed))
            print(
                f"  waited {waited_s:.0f} s; heartbeat p99 {alone['p99_us']} us alone and "
                f"{observed['p99_us']} us observed",
                flush=True,
            )
        with host.observed(polled):
            before = host.cpu_s()
            time.sleep(ROUND_S)
            share = (host.cpu_s() - before) / ROUND_S
        print_render_times(host, part, group, Path(command[0]).parents[1])
    p99, rate = (
        statistics.median(observed[name] / alone[name] for alone, observed in pairs)
        for name in ("p99_us", "per_second")
    )
    print(
        f"  with an open console and a scrape each second, the median of {ROUNDS} rounds: p99 {p99:.2f} times, "
        f"heartbeats a second {rate:.2f} times; they take {share:.1%} of a core"
    )


if __name__ == "__main__":
    main()
