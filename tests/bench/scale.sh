#!/bin/bash
# scale.sh [load] [failover] [heartbeats] [rolling] [idle]: Muster's costs at scale beside the last release and Kafka 4.4.0,
# as one table with their targets. Exits with 1 unless all are met. It runs the scripts beside it, and needs what they need.
# BENCH_RELEASE names another `muster` to compare with.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/support/python.sh" "$tests/bench/scale.py" "$@"
