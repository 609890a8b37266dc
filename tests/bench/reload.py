"""Times reloads of a Python assignor whose groups have two members and twelve partitions each. See reload.sh."""

import os
import re
import tempfile
import time
from pathlib import Path

from support.host import Host
from system.faults.reload.deployments import FAULTS, LONG_SESSIONS, command, configuration, join, script


def measure(work: Path, groups: int) -> None:
    mine, config = work / "mine.py", work / "muster.toml"
    mine.write_text(script())
    config.write_text(configuration([mine], consumer=["mine", "uniform"]))
    with Host(
        work, {**LONG_SESSIONS, "group.consumer.assignment.interval.ms": 0, "log.level": "warn"}, [config]
    ).start() as host:
        host.await_ready()
        command(host, "topic", "create", "orders", "--partitions", 12)
        connection = host.connect()
        for member in "ab":
            for number in range(groups):
                join(connection, f"g{number}", member)
        for title, text, flags, status in (
            ("dry run", script(base="range"), ["--dry-run"], 0),
            ("broken for one group", script(f"assert group.id != 'g{groups - 1}'"), ["--try-for", "60"], 3),
            ("broken for all", script(FAULTS["misspelt"]), [], 3),
            ("hanging", script(FAULTS["hangs"]), [], 3),
            ("good", script(base="range"), [], 0),
        ):
            mine.write_text(text)
            began = time.monotonic()
            said = command(host, "reload", *flags, status=status)
            print(
                f"{title:22}{time.monotonic() - began:5.1f} s ",
                *re.findall("tried assignor .*|.* were tried only", said),
                flush=True,
            )


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        measure(Path(folder), int(os.environ.get("BENCH_GROUPS", "10000")))
