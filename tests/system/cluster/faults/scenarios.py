"""The scenarios. Start them with run.sh."""

import argparse
import os
import random
import sys
import time
from pathlib import Path

import checker
from deployment import LONGEST_ABSENCE_S, PATIENCE_S, SHARDS, Deployment, Host, Timeouts
from faults import KINDS, others, terminate
from history import Failure, LostState, Progress, longest_pauses
from stayers import shard_of
from support.host import MUSTER

# With short sessions, a long fault also expels members, and their partitions get new owners. Verdicts on
# rights last long, or their end would stop a host that is cut off at about the same time as its lease.
SHORT_TIMEOUTS = Timeouts(session_ms=10_000, request_ms=10_000, verdict_ms=60_000)
KAFKA_DEFAULTS = Timeouts(session_ms=45_000, request_ms=30_000)
# The scenarios with a store that lacks a safeguard, and the rule that each must break.
UNSAFE = {"unfenced": "lost_config", "unleased": "late_heartbeat", "unrepaired": "lost_state"}
ROLLING = ("rolling", "upgrade", "rollback")


def choose_victim(deployment: Deployment, rng: random.Random) -> Host:
    """Returns the owner of a workload's group three times out of four, and otherwise any host."""
    group, anyone, aimed = rng.choice(Progress.GROUPS), rng.choice(deployment.hosts), rng.random() < 0.75
    return aimed and deployment.owners(anyone)[shard_of(group, SHARDS)] or anyone


def stay_with_owners(deployment: Deployment) -> None:
    deployment.stayers.stay_with(
        [(owner or deployment.hosts[0]).address for owner in deployment.owners(deployment.hosts[0])]
    )


def run_fault(deployment: Deployment, name: str, rng: random.Random, outlast: bool) -> str:
    """With `outlast`, the fault stays until the clients have recovered. Otherwise it ends at a random moment."""
    kind, victim = KINDS[name], choose_victim(deployment, rng)
    seconds, survivors = rng.uniform(0, kind.longest_s), others(deployment, victim)
    deployment.ask("rest")
    stay_with_owners(deployment)
    deployment.history.record("fault", kind=name, victim=victim.name)
    start, notes = time.monotonic(), []
    with kind.inject(deployment, victim):
        if outlast and kind.survivable:
            if kind.moves_shards:
                deployment.await_owners(survivors)
                notes.append(f"shards moved after {time.monotonic() - start:.1f} s")
            deployment.await_progress()
            notes.append(f"clients went on after {time.monotonic() - start:.1f} s")
            deployment.ask("audit", survivors[0].address)
        else:
            deployment.hold(kind.longest_s if outlast else seconds)
    deployment.history.record("healed")
    healed = time.monotonic()
    deployment.await_owners(deployment.hosts, PATIENCE_S + LONGEST_ABSENCE_S)
    deployment.await_progress()
    deployment.ask("audit", rng.choice(deployment.hosts).address)
    return ", ".join([*notes, f"lasted {healed - start:.1f} s", f"recovered in {time.monotonic() - healed:.1f} s"])


def run_faults(deployment: Deployment, plan: list[tuple[str, bool]], rng: random.Random) -> None:
    deployment.ask("churn", rng.getrandbits(32))
    for number, (name, outlast) in enumerate(plan, 1):
        print(f"{time.strftime('%T', time.gmtime())} fault {number} of {len(plan)}, {name}: ", end="")
        print(run_fault(deployment, name, rng, outlast))


def roll(deployment: Deployment, program: str | Path, changes_release: bool) -> None:
    """Restarts each host as an operator would: the next one goes as soon as the last one is ready.

    In an upgrade or rollback, each mixture of releases must first serve the clients, through every host.
    """
    seen = [deployment.ask("epochs")]

    def unstable() -> object:
        seen.append(groups := deployment.ask("epochs"))
        return (groups != seen[-2] or any(one["state"] != "STABLE" for one in groups.values())) and groups

    deployment.wait(unstable, pause=3)
    deployment.history.record("stable", groups=seen[-1])
    start = time.monotonic()
    for host in deployment.hosts:
        with terminate(deployment, host):
            host.use(program)
        deployment.wait(host.why_unready)
        if changes_release:
            deployment.await_progress()
            for each in deployment.hosts:
                deployment.ask("audit", each.address)
    deployment.await_owners(deployment.hosts)
    deployment.await_progress()
    end = time.monotonic()
    # A member that the restart has cut off would be expelled only when its session ends.
    deployment.hold(KAFKA_DEFAULTS.session_ms / 1000 + 2)
    deployment.history.record("stable", groups=deployment.ask("epochs"))
    print(f"restarted all hosts in {end - start:.1f} s")
    for when, span in [("during the restart", (start, end)), ("after it", (end, time.monotonic()))]:
        pauses = longest_pauses(deployment.history.events, *span)
        print(
            f"the longest pause of a partition {when}:",
            ", ".join(f"{group} {seconds:.1f} s" for group, seconds in pauses.items()),
        )


def play(deployment: Deployment, arguments: argparse.Namespace) -> None:
    rng = random.Random(arguments.seed)
    if arguments.scenario == "upgrade":
        for host in deployment.hosts:
            host.use(os.environ["RELEASED_MUSTER"])
    deployment.start()
    if arguments.scenario in ROLLING:
        program = os.environ["RELEASED_MUSTER"] if arguments.scenario == "rollback" else MUSTER
        roll(deployment, program, arguments.scenario != "rolling")
    elif arguments.scenario == "unleased":
        stay_with_owners(deployment)
        # Only a shard without a workload is sure to be idle.
        idle = min(set(range(SHARDS)) - {shard_of(group, SHARDS) for group in Progress.GROUPS})
        with KINDS["cut-idle"].inject(deployment, deployment.owners(deployment.hosts[0])[idle] or deployment.hosts[0]):
            return None
    elif arguments.scenario == "unrepaired":
        try:
            run_fault(deployment, "delete-records", rng, False)
        except LostState as lost:
            return deployment.history.record("lost_state", what=str(lost))
    elif arguments.scenario == "unfenced":
        # Damaged state may keep the clients from recovering, so the run ends with the fault.
        with KINDS["depose"].inject(deployment, deployment.hosts[0]):
            return None
    elif arguments.faults:
        run_faults(deployment, [(name, arguments.scenario == "short") for name in arguments.faults], rng)
    else:
        plan = [
            (name, n % 4 == 0)
            for name, kind in KINDS.items()
            for n in range(kind.weight if arguments.scenario == "soak" else 1)
        ]
        rng.shuffle(plan)
        run_faults(deployment, plan, rng)
    deployment.ask("finish", deployment.hosts[0].address)
    return None


def judge(deployment: Deployment, scenario: str) -> None:
    deployment.history.read()
    violations = checker.report(deployment.history.events)
    if scenario not in UNSAFE and not checker.of(deployment.history.events, "heartbeat"):
        raise Failure("no heartbeat was confirmed, so the leases were not tested")
    if rule := UNSAFE.get(scenario):
        if not any(violation.rule == rule for violation in violations):
            raise Failure(f"the checker should have found a violation of {rule}")
        print(f"the checker finds a violation of {rule}, as it must")
        return
    if violations:
        raise Failure("the history breaks the rules")
    shards = checker.read_state_topic(deployment.history.events).values()
    skipped = sum(len(shard.skipped) for shard in shards)
    print(f"the state topic has {sum(shard.claims for shard in shards)} claims, and {skipped} writes that do not count")
    if not skipped and checker.of(deployment.history.events, "deposed"):
        raise Failure("no deposed owner has written, so the fence was not tested")


def kinds(names: str) -> list[str]:
    if unknown := set(names.split(",")) - set(KINDS):
        raise argparse.ArgumentTypeError(f"{min(unknown)} is not one of {', '.join(KINDS)}")
    return names.split(",")


def main() -> int:
    parser = argparse.ArgumentParser(prog="run.sh BUILD")
    parser.add_argument("work", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("scenario", choices=["short", "soak", *UNSAFE, *ROLLING])
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--faults", type=kinds, help="the faults to inject, in place of the scenario's")
    arguments = parser.parse_args()
    print(f"scenario {arguments.scenario}, seed {arguments.seed}, in {arguments.work}")
    timeouts = KAFKA_DEFAULTS if arguments.scenario in ROLLING else SHORT_TIMEOUTS
    deployment = Deployment(
        arguments.work,
        timeouts,
        arguments.scenario if arguments.scenario in UNSAFE else None,
        keeps_connections=arguments.scenario == "soak",
    )
    try:
        try:
            play(deployment, arguments)
        except Failure:
            print()
            checker.report(deployment.history.events)
            raise
        judge(deployment, arguments.scenario)
    except Failure as failure:
        print(f"FAIL {arguments.scenario}: {failure}")
        return 1
    print(f"PASS {arguments.scenario}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
