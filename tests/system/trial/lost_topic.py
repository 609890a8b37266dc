"""The operator restores a backup: an older one, or a new one after the state topic was deleted."""

import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support.host import MUSTER, Host
from support.wait import wait_for
from system.cluster.faults.history import Failure


def run_muster(*words: object) -> None:
    done = subprocess.run([MUSTER, *map(str, words)], capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failure(f"muster {words[0]} {words[1]} has failed: {done.stderr}")


def export(hosts: list[Host], backup: Path) -> None:
    run_muster("state", "export", backup, *hosts[0].words[2:])


def restore(hosts: list[Host], backup: Path) -> None:
    with ThreadPoolExecutor(len(hosts)) as pool:
        list(pool.map(Host.stop, hosts))
        run_muster("state", "import", backup, "--replace", *hosts[0].words[2:])
        list(pool.map(Host.start, hosts))


def lose_and_restore(hosts: list[Host], upstream: str, shards: int) -> None:
    """The hosts must have stopped. The backup is as new as the state, so that no rule has to allow for a restore."""
    backup, configuration = hosts[0].work / "groups.state", hosts[0].words[2:]
    export(hosts, backup)
    run_muster("topic", "delete", "__muster_trial", "--server", upstream)
    for host in hosts:
        host.start()
    wait_for(
        "every host to report the loss",
        lambda: all(
            host.metric("muster_shards_damaged") == shards and not host.metric("muster_ready") for host in hosts
        ),
        pause=0.5,
    )
    run_muster("state", "import", backup, "--damaged", *configuration)
