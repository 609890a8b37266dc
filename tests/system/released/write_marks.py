"""write_marks.py FOLDER: writes into FOLDER what a pause, a restore and `move --all` leave behind, for capture.sh.

marks_test.py reads the result.
"""

import subprocess
import sys
import time
from pathlib import Path

from support.host import command_line
from system.admin.wire_members import checked
from system.released.gateway import create_topic, gateway_host, group, produce, upstream_host
from system.released.marks import SETTINGS, join_as_instance, quiet_host


def write_paused_group(work: Path) -> None:
    """The group has no offsets in "quiet". At the pause, partition 0 is empty and partition 1 has two records."""
    with quiet_host(work).start() as host:
        host.await_ready()
        connection = host.connect()
        create_topic(connection, "quiet", 2)
        create_topic(connection, "busy", 1)
        for _ in range(2):
            produce(connection, "quiet", 1)
        group(host, "reset-offsets", "quiet", "--create", "consumer", "--topic", "busy", "--to-earliest", "--execute")
        checked(join_as_instance(connection, "first"))
        group(host, "pause", "quiet")
        for partition in 0, 1:
            produce(connection, "quiet", partition)


def restore(work: Path) -> None:
    for words in ["export", "backup"], ["import", "backup", "--replace"]:
        subprocess.run(command_line(["state", *words, "--data-dir", "QUIET"], SETTINGS), cwd=work, check=True)
    (work / "RESTORED_AT").write_text(str(int(time.time())))


def write_order(work: Path) -> None:
    with upstream_host(work).start() as upstream:
        upstream.await_ready()
        create_topic(upstream.connect(), "jobs", 1)
        with gateway_host(upstream).start() as host:
            host.await_ready()
            group(host, "move", "--all", "--to", "upstream")


if __name__ == "__main__":
    for write in write_paused_group, restore, write_order:
        write(Path(sys.argv[1]).resolve())
