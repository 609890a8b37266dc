#!/bin/bash
# slow-member.sh [SECONDS [CAPACITY]]: how long the records of a slow Java consumer wait, with `lag-aware` and on Kafka 4.4.0.
# Each protocol has four members with default settings, which can process CAPACITY (50) records a second and are 60% busy.
# One is three times slower for SECONDS (480). Exits with 1 if its records wait over a quarter as long as on Kafka.
# BENCH_SERIES=FILE also writes the age of each group's oldest waiting record every 5 s, from which the README's chart is drawn.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
HISTORIES="muster-classic muster-consumer" exec "$here/../system/gateway/with-kafka.sh" 4.4.0 1 \
  "$here/waits/run.sh" SlowMember '{upstream}' "${1:-480}" "${2:-50}"
