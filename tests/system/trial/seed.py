"""Runs one seed: its groups play their rounds side by side, while faults hit the servers."""

import itertools
import logging
import threading
import time
import traceback
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, nullcontext
from dataclasses import dataclass, field, replace
from pathlib import Path
from random import Random

from support.wait import TimedOut
from system.cluster.faults.history import Failure, History
from system.trial import (
    checker,
    leaders,
    procedures,
    queues,
    quiet,
    rollouts,
    round_trips,
    rounds,
    sides,
    steps,
    workloads,
)
from system.trial.bounds import Tally
from system.trial.group import Events, Group
from system.trial.programs import Program, Programs
from system.trial.secured_servers import SecuredServers
from system.trial.servers import MODES, Servers, draw_faults
from system.trial.view import Finding

JAVA_STARTS = threading.Semaphore(4)  # More groups at once starve each other in a cold JVM.


@dataclass
class Result:
    title: str
    failed: bool = False
    lines: list[str] = field(default_factory=list)
    drawn: Counter[str] = field(default_factory=Counter)
    tally: Tally = field(default_factory=Tally)


@dataclass
class Setup:
    """What a seed runs. `deploy` starts its servers, and `faults` names those of their methods that it then calls."""

    title: str
    plan: round_trips.Plan
    deploy: Callable[[Path, History, ExitStack, list[str]], Servers]
    faults: list[str]
    is_selective: bool = False  # Whether it sets upstream.groups.


def draw_workloads(seed: int, random: Random) -> list[workloads.Workload]:
    extra = Random(f"{seed} streams")
    drawn = [
        replace(one, remains=extra.random() < 0.6, assignor=extra.choice(steps.ASSIGNORS["streams"]))
        if one.type == "streams"
        else one
        for one in workloads.draw_all(random)
    ]
    drawn.append(workloads.draw_ordered(Random(f"{seed} ordered")))
    # Even seeds start with the last share assignor.
    sharing = steps.ASSIGNORS["share"][-1] * (seed % 2 == 0)
    return [replace(one, assignor=sharing) if one.type == "share" else one for one in drawn]


def set_up(group: Group) -> None:
    workload = group.workload
    group.create_topic(group.name, workload.partitions)
    if not workload.default_timers and not workload.portable:
        group.steer("config", "--set", "lag.stuck.timeout.ms=10000")
    if workload.assignor:
        group.steer("config", "--set", f"{workload.type}.assignor.name={workload.assignor}")
    if workload.type == "share":
        group.steer("config", "--set", "share.auto.offset.reset=earliest")
    if workload.ordered:
        retries = ["share.release.backoff.mode=fixed", f"share.release.backoff.ms={workloads.BACKOFF_MS}"]
        configs = ["share.ordering=key", "share.isolation.level=read_committed", *retries]
        group.steer("config", *(word for config in configs for word in ("--set", config)))
    if workload.type == "streams":
        group.create_topic(f"{group.name}-out", 1)
        group.create_topic(f"{group.name}-other", 1)
        group.steer("config", "--set", f"streams.num.standby.replicas={workload.standbys}")
    if workload.type == "streams" and not workload.portable:
        group.steer("config", "--set", "streams.topology.replace=rolling")
    group.start_traffic(workload.partitions)


def play_rounds(group: Group, seed: int) -> None:
    if group.workload.old:
        rounds.grow_old(group, Random(f"{seed} {group.name}"))
    for number in range(group.workload.rounds):
        rounds.play_round(group, Random(f"{seed} {group.name} {number}"))
    if group.workload.ordered:
        queues.flood_and_purge(group, Random(f"{seed} {group.name} purge"))


def start_members(group: Group) -> None:
    if group.workload.quiet:
        quiet.prepare(group)
    with JAVA_STARTS if group.workload.client.startswith("java") else nullcontext():
        group.run(*(group.new_pod() for _ in range(group.workload.members)))
        group.settle()


def play(group: Group, script: rollouts.Script, faults_ended: threading.Event) -> None:
    try:
        start_members(group)
        script(group)
        while not faults_ended.wait(1):  # The offsets of a group whose members have all failed would expire.
            group.restart_failed()
        while group.workload.relayed and not all(one.workload.relayed or one.is_over for one in group.all_groups):
            time.sleep(1)
        records = [
            (one, group.traffic.committed(one)) for one in list(group.traffic.ends) if group.workload.type == "share"
        ]
        group.announce("end")
        if group.workload.type == "share":
            time.sleep(2 * workloads.LOCK_MS / 1000)
        group.settle()
        group.record("end", records=records)
    except (Failure, TimedOut) as failure:
        group.findings.append(Finding("ended early", str(failure)))
    except Exception:
        group.findings.append(Finding("error in the trial", traceback.format_exc()))
    finally:
        group.record("over")
        group.is_over = True
        for member in group.pods.values():
            group.tell("close", member)
        group.traffic.close()


def judge(group: Group, result: Result) -> None:
    events = list(itertools.takewhile(lambda event: event["type"] != "over", group.events))
    findings = checker.check(group.workload, events, result.tally) + group.findings
    result.drawn.update(event["name"] for event in events if event["type"] == "drawn")
    result.lines += [f"  {event['text']}: {group.workload}" for event in events if event["type"] == "figure"]
    if findings:
        result.lines.append(f"  {group.name}: {group.workload}")
    shown: Counter[str] = Counter()
    for finding in findings:
        shown[finding.rule] += 1
        if shown[finding.rule] <= 3:
            result.lines.append(f"    WRONG ({finding.rule}): {finding.text}")
    if findings:
        result.failed = True
        result.lines += [f"      {event['time']:.2f} {event['what']}" for event in events if "what" in event]


def place_of(seed: int) -> tuple[str, bool]:
    """Returns the mode, and whether the upstream is Kafka. The cheaper one is a Muster with the embedded broker."""
    return MODES[seed % len(MODES)], seed % 15 in (4, 8)


def setup_of(seed: int) -> Setup:
    if seed in round_trips.SEEDS:
        layout, plan = round_trips.SEEDS[seed]
        return Setup(str(layout), plan, lambda *fixture: SecuredServers(*fixture).deploy(layout), [], True)
    (mode, real_kafka), random = place_of(seed), Random(seed)
    plan, faults = (rollouts.SEEDS | procedures.SEEDS).get(seed, []), []
    brokers = real_kafka * (1 if plan and seed not in leaders.SEEDS else 3)
    if not plan:
        plan = [(one, lambda group: play_rounds(group, seed)) for one in draw_workloads(seed, random)]
        faults = draw_faults(mode, real_kafka, random)
        if mode == "hosts":
            faults.insert(random.randint(0, len(faults)), "hang_host")
        if mode != "embedded" and seed % 4 < 2:
            plan += [
                (replace(workloads.RELAYED, client=client), sides.stay_relayed) for client in ("java", "librdkafka")
            ]
        plan.append((quiet.draw(Random(f"{seed} quiet"), ("latest", "earliest")[seed % 2]), quiet.lose_nothing))
    is_selective = seed in procedures.SEEDS or any(workload.relayed for workload, _ in plan)
    title = mode + " on Kafka" * real_kafka
    return Setup(title, plan, lambda *fixture: Servers(*fixture).start(mode, brokers), faults, is_selective)


def run(seed: int, setup: Setup, work: Path, built: Programs, only: list[str]) -> Result:
    plan, result = setup.plan, Result(f"seed {seed}, {setup.title}{', upstream.groups' * setup.is_selective}")
    scripts = {f"s{seed}g{number}": script for number, (_, script) in enumerate(plan)}
    drawn = {name: workload for name, (workload, _) in zip(scripts, plan) if not only or name in only}
    if not drawn:
        return Result(f"seed {seed} has none of these groups, only {', '.join(scripts)}", failed=True)
    logging.basicConfig(filename=work / "trial.log", format="%(asctime)s %(message)s")
    history, faults_ended = History(work / "history.jsonl"), threading.Event()
    history.record("begin", utc=time.time(), groups={name: vars(workload) for name, workload in drawn.items()})
    events = Events(history)
    try:
        with ExitStack() as cleanup:
            opted_in = [name for name, (one, _) in zip(scripts, plan) if setup.is_selective and not one.relayed]
            servers = setup.deploy(work, history, cleanup, opted_in)
            programs = {
                client: Program(built, client, history.path, cleanup)
                for client in {workload.client for workload in drawn.values()}
            }
            groups = [
                Group(name, workload, servers, programs[workload.client], events, work)
                for name, workload in drawn.items()
            ]
            pool = ThreadPoolExecutor(len(groups))
            list(pool.map(set_up, groups))
            playing = pool.map(lambda group: play(group, scripts[group.name], faults_ended), groups)
            for fault in setup.faults:
                random = Random(f"{seed} {fault}")
                time.sleep(random.uniform(15, 30))
                servers.check()
                getattr(servers, fault)(random)
            faults_ended.set()
            list(playing)
            servers.check()
        with events.current():
            for group in groups:
                judge(group, result)
    except Exception:
        result.failed = True
        result.lines += [
            traceback.format_exc(),
            *(line for line in history.path.read_text().splitlines() if '"what"' in line),
        ]
    return result
