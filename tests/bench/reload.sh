#!/bin/bash
# How long `muster reload` takes with BENCH_GROUPS (10000) groups on a Python assignor. Prints figures.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/support/python.sh" "$tests/bench/reload.py"
