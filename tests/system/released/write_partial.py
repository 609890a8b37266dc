"""write_partial.py FILE: exports a deployment that has lost one of its two shards, for capture.sh.

Only such an export has state file version 2. The group "a" is in the shard that is left, and "b" in the other.
"""

import subprocess
import sys
import tempfile
from pathlib import Path

from support.host import MUSTER, Host, command_line


def main() -> None:
    with tempfile.TemporaryDirectory() as work, Host(Path(work), name="upstream").start() as upstream:
        upstream.await_ready()
        arguments = ["--upstream", upstream.bootstrap]
        settings = {"offsets.topic.num.partitions": 2, "cluster.name": "released", "peer.bind": "127.0.0.1:0"}
        with Host(Path(work), settings, arguments).start() as host:
            host.await_ready()
            for group in "ab":
                subprocess.run(
                    [
                        MUSTER,
                        "group",
                        "config",
                        group,
                        "--set",
                        "consumer.session.timeout.ms=59000",
                        "--server",
                        host.bootstrap,
                    ],
                    check=True,
                )
        connection = upstream.connect()
        topics = [topic["Name"] for topic in connection.call("Metadata", {"Topics": None})["Topics"]]
        connection.call(
            "DeleteRecords",
            {
                "Topics": [
                    {"Name": name, "Partitions": [{"PartitionIndex": 0, "Offset": -1}]}
                    for name in topics
                    if "released" in name
                ]
            },
        )
        subprocess.run(
            command_line(["state", "export", Path(sys.argv[1]).resolve(), *arguments], settings), cwd=work, check=True
        )


if __name__ == "__main__":
    main()
