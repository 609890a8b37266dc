"""Runs seeds of the trial on Kafka and on Muster, with only the actions and faults that both have, and compares the judge's counts."""

import argparse
from contextlib import closing
from dataclasses import replace
from functools import partial
from random import Random

from bench.plain_kafka import PlainKafka
from support.kafka_wire import Connection, errors_in
from system.trial import actions, main, rounds, seed, situations, steps, workloads
from system.trial.bounds import Count, Tally
from system.trial.group import Group, Interrupted
from system.trial.servers import Servers, draw_faults
from system.trial.view import Kind, pod_of

SERVERS = {"Kafka": PlainKafka, "Muster": Servers}
ONLY_MUSTERS_FAULTS = ("reload", "limit_connections")


def remove_live_member(group: Group, random: Random) -> None:
    """It sends LeaveGroup, as Kafka's admin client does."""
    group.settle()
    pod = random.choice(actions.free_pods(group))
    row = next(row for row in group.described["members"] if pod_of(row["client_id"]) == pod)
    member = {"GroupInstanceId": pod} if group.workload.static else {"MemberId": row["id"]}
    group.announce(f"remove {group.pods[pod]}")
    with group.removing(group.pods[pod]):
        try:
            with closing(Connection(group.bootstrap)) as broker:
                found = broker.call("FindCoordinator", {"Key": group.name}, 2)
            with closing(Connection(f"127.0.0.1:{max(0, found['Port'])}")) as coordinator:
                response = coordinator.call("LeaveGroup", {"GroupId": group.name, "Members": [member]}, 3)
        except OSError as failure:
            raise Interrupted(failure) from None
        if errors := errors_in(response):
            raise Interrupted(errors)


SITUATIONS = [one for one in situations.SITUATIONS if one.run not in (situations.paused, situations.drained)]
PORTABLE = (steps.scale_out, steps.scale_in, steps.restart, steps.crash, steps.grow_topic, steps.downtime)
STEPS = [
    *(one for one in steps.STEPS if one.run in PORTABLE),
    actions.Action(remove_live_member, 1, lambda group: actions.is_calm(group) and group.workload.type == "consumer"),
]


def play_rounds(number: int, group: Group) -> None:
    for index in range(group.workload.rounds):
        rounds.play_round(group, Random(f"{number} {group.name} {index}"), SITUATIONS, STEPS)


def setup_of(server: str, number: int) -> seed.Setup:
    """The groups and the faults are those of the trial's seed with this number."""
    (mode, real_kafka), random = seed.place_of(number), Random(number)
    drawn = [replace(one, portable=True) for one in workloads.draw_all(random)]
    return seed.Setup(
        f"{server}, as for {mode}",
        [(one, partial(play_rounds, number)) for one in drawn],
        lambda *fixture: SERVERS[server](*fixture).start(mode, 3 * real_kafka),
        [name for name in draw_faults(mode, real_kafka, random) if name not in ONLY_MUSTERS_FAULTS],
    )


def measure(server: str, seeds: list[int], jobs: int) -> Tally:
    """A seed that breaks a rule still counts. Its lines show how Kafka differs from what the judge demands of Muster."""
    tally = Tally()
    for _, result in main.run_seeds(partial(setup_of, server), seeds, jobs, []):
        print(result.title, *(line for line in result.lines if not line.startswith(" " * 6)), sep="\n", flush=True)
        tally.add(result.tally)
    return tally


def print_table(tallies: dict[str, Tally]) -> None:
    names = [f"{server}: {figure}" for figure in ("total", "worst") for server in tallies]
    print("\n| Count | With |", " | ".join(names), "|\n|" + "---|" * (2 + len(names)))
    for count in Count:
        print(f"| **{count}** | |", *(f"{one.total(count):.0f} |" for one in tallies.values()), *"|" * len(tallies))
        for kind in Kind:
            if any(one.totals[count, kind] for one in tallies.values()):
                totals = [f"{one.totals[count, kind]:.0f} |" for one in tallies.values()]
                print(f"| | {kind} |", *totals, *(f"{one.worst[count, kind]:.0f} |" for one in tallies.values()))


if __name__ == "__main__":
    parser = argparse.ArgumentParser("reactions.sh", description=__doc__)
    parser.add_argument("seeds", type=main.seed_list, nargs="?", default="1-10", help="such as 7 or 1-30,42")
    parser.add_argument("--jobs", type=int, default=2, help="how many seeds run at once")
    parser.add_argument("--only", choices=SERVERS, help="run only this server")
    arguments = parser.parse_args()
    servers = [arguments.only] if arguments.only else list(SERVERS)
    print_table({server: measure(server, arguments.seeds, arguments.jobs) for server in servers})
