#!/bin/bash
# regress.sh [heartbeat] [multiplexed] [join] [commit] [acknowledgement] [fetch] [load]: instructions for each, and with
# `load` the bytes per member, beside the last release. Exits with 1 if a figure has grown by more than 10%. Needs valgrind.
# BENCH_RELEASE names another `muster` to compare with. BENCH_PROFILES names a directory that keeps callgrind's files.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/support/python.sh" "$tests/bench/regress/main.py" "$@"
