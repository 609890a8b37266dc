#!/usr/bin/env python3
"""Muster's assignors beside Kafka's on the same workloads, as a Markdown table of CPU time a call.

usage: compare.py BENCH [--filter REGEX] [--libs DIR] [--kafka RESULTS.jsonl]

BENCH is the executable assignors_bench or task_assignors_bench. Kafka's side is timed by tests/peers/assignors/run.sh,
about 20 s a workload; with --kafka its results are kept, and what is there is not timed again.
Kafka ignores hosts and racks: a workload with them stands beside the same one without them there.
spread stands beside Kafka's uniform.
Owners are expected to be the same for range; uniform's depend on the order of Java's hash maps.
Kafka has no rack-aware task assignor: that one is timed by BENCH alone.
Of task assignors no owners are compared, as the ids are not the same. "Moved" leaves out what a
member that left had.
"""
import argparse
import json
import os
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
RUN = os.path.join(HERE, "..", "..", "peers", "assignors", "run.sh")


def time_muster(bench, pattern):
    command = [bench, "--benchmark_format=json", "--benchmark_repetitions=5",
               "--benchmark_filter=" + pattern]
    output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    runs = {}
    for run in json.loads(output)["benchmarks"]:
        if run["run_type"] == "iteration":
            runs.setdefault(run["run_name"], []).append(run)
    return runs


def time_kafka(flags, results, libs):
    """Kafka's results by flags; run.sh skips the workloads that `results` has already."""
    exact = "^(" + "|".join(flags) + ")$"
    command = ["bash", RUN] + (["--libs", libs] if libs else []) + ["matrix", results, exact]
    subprocess.run(command, check=True, stdout=sys.stderr)
    with open(results) as lines:
        return {d["flags"]: d for d in map(json.loads, lines)}


def without_places(flags):
    return flags.split(" --hosts ")[0].split(" --racks ")[0]


def kafka_flags(flags):
    return without_places(flags).replace("--assignor spread", "--assignor uniform")


def first_cells(flags):
    words = dict(zip(flags.split()[0::2], flags.split()[1::2]))
    groups = int(words.get("--topics") or words["--subtopologies"])
    size = "%s x %d" % (words["--members"], groups * int(words["--partitions"]))
    if "--standbys" in words:
        return [words["--assignor"] + ", standbys: " + words["--standbys"], words["--scenario"],
                size]
    places = flags[len(without_places(flags)):].replace("--", "")
    name = words["--assignor"] + " " + words["--subscription"] + places
    return [name, words["--scenario"], size]


def moves(run, kafka):
    """Muster's and Kafka's, of actives or partitions and of standbys."""
    theirs = kafka["moved"] - kafka["moved_forced"]
    if "moved_standby" not in run:
        return "%d, %d" % (run["moved"], theirs)
    return "%d+%d, %d+%d" % (run["moved"], run["moved_standby"], theirs, kafka["moved_standby"])


def row(flags, runs, kafka):
    ours = sorted(run["cpu_time"] for run in runs)[len(runs) // 2] / 1000
    run = runs[0]
    cells = first_cells(flags)
    if "cpu_median_ms" not in kafka:
        return cells + ["%.3f" % ours, "timed out", "", "%d" % run["moved"], ""]
    if "in rack" in run:
        cells[0] += ", %d in rack" % run["in rack"]
    same = ""
    if "label" in run:
        same = "yes" if run["label"] == kafka["assignment_fnv1a"] else "no"
    theirs = kafka["cpu_median_ms"]
    return cells + ["%.3f" % ours, "%.3f" % theirs, "%.1f" % (theirs / ours), moves(run, kafka),
                    same]


def main():
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("bench")
    arguments.add_argument("--filter", default="^--assignor")
    arguments.add_argument("--libs")
    arguments.add_argument("--kafka")
    given = arguments.parse_args()
    muster = time_muster(given.bench, given.filter)
    with tempfile.TemporaryDirectory() as folder:
        results = given.kafka or os.path.join(folder, "kafka.jsonl")
        kafka = time_kafka({kafka_flags(flags) for flags in muster}, results, given.libs)
    head = ["assignor", "scenario", "members x partitions", "Muster ms", "Kafka ms",
            "Kafka / Muster", "moved (Muster, Kafka)", "same owners"]
    print("| %s |\n|%s" % (" | ".join(head), "---|" * len(head)))
    for flags, runs in muster.items():
        print("| %s |" % " | ".join(row(flags, runs, kafka[kafka_flags(flags)])))


if __name__ == "__main__":
    main()
