"""write_steering.py MUSTER ADDRESS: steers groups on a host with the topic "t", for capture.sh.

steering_test.py reads the result. Nothing in it may expire, so the group that is reset stays paused.
"""

import subprocess
import sys

from support.kafka_wire import Connection
from support.wait import wait_for
from system.admin.wire_members import checked, join_consumer_group


def group(*words: str) -> str:
    return subprocess.check_output([sys.argv[1], "group", *words, "--server", sys.argv[2]], text=True)


def main() -> None:
    connection = Connection(sys.argv[2]).negotiate()
    group("reset-offsets", "paused", "--create", "consumer", "--topic", "t:0", "--to-offset", "40", "--execute")
    join_consumer_group(connection, "paused", "gone", "t")
    group("remove-member", "paused", "gone")
    group("pause", "paused", "--topic", "t:0")
    join_consumer_group(connection, "paused", "reader", "t")
    group("reset-offsets", "paused", "--topic", "t:0", "--shift-by", "-30", "--live", "--execute")

    epochs = {name: join_consumer_group(connection, "drained", name, "t")["MemberEpoch"] for name in ("stays", "goes")}
    group("drain", "drained", "--member", "goes")

    def is_drained() -> bool:
        for name, epoch in epochs.items():
            epochs[name] = checked(
                connection.call(
                    "ConsumerGroupHeartbeat", {"GroupId": "drained", "MemberId": name, "MemberEpoch": epoch}
                )
            )["MemberEpoch"]
        return "Stable" in group("describe", "drained")

    wait_for("the drain", is_drained)
    for name in ("share", "streams"):
        group("pause", name, "--topic", "t:1")


if __name__ == "__main__":
    main()
