#!/bin/bash
# lag-aware-time.sh [partitions] [tasks]: the CPU time of one run of `lag-aware` for 10,000 members and 100,000 partitions or tasks,
# beside the last release. Exits with 1 if a run misses its target. BENCH_RELEASE names another build's `muster` to compare with.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/support/python.sh" "$tests/bench/assignors/beside_release.py" "$@"
