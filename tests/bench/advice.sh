#!/bin/bash
# advice.sh [verdicts] [scale]: whether `muster group advise` is right about twenty groups of real consumers on Kafka 4.4.0
# (13 minutes), and what it costs for 1,000 groups (3 minutes). Exits with 1 if a target is missed.
# BENCH_SEED (1) draws the twenty groups. Each part writes the advice and its own figures to a JSON file in BENCH_RESULTS
# (the build folder). The servers take 40 ports from BENCH_PORT (21192).
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/python.sh
. "$here/../clients/python.sh"
exec "$python" -m bench.advice.main "$@"
