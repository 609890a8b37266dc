#!/bin/bash
# steering.sh [lag] [history]: what lag in seconds and the stored history cost. Prints figures, and asserts nothing.
#   lag      the host's CPU while it is scraped each second; the goal is under 10% of a core
#   history  a storm of joins, beside a host that stores no history; the goal is at most 1.1 times
# BENCH_GROUPS is 10000. BENCH_BASELINE is the other host's executable, by default that of release a4d2570.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
[ $# -gt 0 ] || set -- lag history
case " $* " in *" history "*) BENCH_BASELINE=${BENCH_BASELINE:-$("$here/../system/released/build.sh" a4d2570 --optimized)} ;; esac
export BENCH_BASELINE
exec "$here/../system/admin/run.sh" "${MUSTER_BUILD:-$here/../../build/release}" "$here/steering/measure.py" "$@"
