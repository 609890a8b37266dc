"""Makes a Python assignor the default of a seed's consumer groups, and then deploys a broken and a good version of it.

At last, a [[group]] table gives one group another assignor, and is reverted.
"""

import subprocess
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from random import Random

from support.host import MUSTER, Host
from support.kafka_wire import Connection
from system.cluster.faults.history import Failure
from system.faults.reload.deployments import (
    FAULTS,
    await_assignor,
    command,
    configuration,
    history,
    join,
    script,
    table,
    traces,
)

# The seed's groups may be empty or rebalancing at any time. This one is neither.
WITNESS = "witness"


def build_tries_reloads() -> bool:
    return "--dry-run" in subprocess.check_output([MUSTER, "reload", "--help"], text=True)


def build_has_tables(work: Path) -> bool:
    (file := work / "tables.toml").write_text(table("*", {}))
    return subprocess.run([MUSTER, "config", "show", file], capture_output=True, check=False).returncode == 0


def deploy_versions(hosts: list[Host], work: Path, random: Random, announce: Callable[[str, bool], None]) -> None:
    """`announce` gets each step, and whether it may move partitions."""
    host, mine = random.choice(hosts), work / "mine.py"
    reload = ["reload", *(["--all", "--token-file", str(work / "token")] if len(hosts) > 1 else [])]

    def deploy(base: str) -> None:
        announce(f"reload with a script that starts from {base}", True)
        epoch = max((epoch for epoch, _ in history(host, WITNESS)), default=0)
        mine.write_text(script(base=base))
        command(host, *reload)
        await_assignor(host, WITNESS, "mine", epoch)

    command(host, "topic", "create", "orders", "--partitions", 2)
    command(host, "group", "config", WITNESS, "--set", "consumer.session.timeout.ms=3600000")
    with closing(Connection(host.bootstrap)) as connection:
        join(connection.negotiate(), WITNESS)
    (work / "muster.toml").write_text(configuration([mine], consumer=["mine", "uniform", "range", "spread"]))
    first, second = random.sample(["uniform", "range", "spread"], 2)
    deploy(first)

    name, scope = random.choice(sorted(FAULTS)), random.choice(["True", f"group.id == '{WITNESS}'"])
    announce(f"reload with a broken script ({name} if {scope}), and preview a good one", False)
    before = traces(hosts, [WITNESS])
    mine.write_text(script(f"if {scope}: {FAULTS[name]}", base=second))
    said = command(host, *reload, status=3)
    mine.write_text(script(base=second))
    said += command(host, *reload, "--dry-run")
    if (after := traces(hosts, [WITNESS])) != before or "fails on groups" not in said:
        raise Failure(f"a broken reload or a dry run changed {before} to {after}: {said}")
    deploy(second)

    if not build_has_tables(work):
        return
    without = (file := work / "muster.toml").read_text()
    # A config would also have Muster assign for the classic groups, so the table names only the witness.
    for text, assignor in (without + table(f"{WITNESS}*", {"consumer.assignor.name": first}), first), (without, "mine"):
        announce(f"reload with tables that give {WITNESS} the assignor {assignor}", False)
        epoch = history(host, WITNESS)[0][0]
        file.write_text(text)
        command(host, *reload)
        await_assignor(host, WITNESS, assignor, epoch)
