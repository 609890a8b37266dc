#!/bin/bash
# For how long `muster group move` pauses each kind of group, in BENCH_ROUND_TRIPS (3) round trips of the trial. Prints figures.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
TRIAL_ROUND_TRIPS=${BENCH_ROUND_TRIPS:-3} exec "$tests/system/trial/run.sh" "${MUSTER_BUILD:-$tests/../build/release}" 9300
