"""deposed_members.py RUNNING STOPPED PID UPSTREAM_PID: members join through one host, and heartbeat through one that wakes."""

import os
import signal
import sys
import time
from functools import partial

from support.kafka_codes import COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR
from support.kafka_wire import Connection
from support.wait import wait_for

API = "ConsumerGroupHeartbeat"
GROUPS = "abcdef"  # one in each shard
RETRIED = {COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR}


def join(host: Connection, group: str, member: str) -> int:
    """Returns the member's epoch, or 0 if it has to try again."""
    request = {"GroupId": group, "MemberId": member, "RebalanceTimeoutMs": 60_000, "SubscribedTopicNames": ["t"]}
    response = host.call(API, request | {"TopicPartitions": []}, 1)
    return 0 if response["ErrorCode"] in RETRIED else int(response["MemberEpoch"])


def main() -> int:
    running, stopped, pid, upstream_pid = sys.argv[1:]
    host, waiting = Connection(running), {}
    for group in GROUPS:
        wait_for(f"the first join of {group}", partial(join, host, group, "first"))
    os.kill(int(pid), signal.SIGSTOP)
    for group in GROUPS:
        epoch = wait_for(f"the second join of {group}", partial(join, host, group, "second"))
        waiting[group] = Connection(stopped)
        waiting[group].send(API, {"GroupId": group, "MemberId": "second", "MemberEpoch": epoch}, 1)
    # For half a second, the host cannot learn that it was deposed.
    os.kill(int(upstream_pid), signal.SIGSTOP)
    os.kill(int(pid), signal.SIGCONT)
    time.sleep(0.5)
    os.kill(int(upstream_pid), signal.SIGCONT)
    errors = {group: connection.receive()["ErrorCode"] for group, connection in waiting.items()}
    print(errors)
    return 0 if set(errors.values()) <= {0, *RETRIED} else 1


if __name__ == "__main__":
    sys.exit(main())
