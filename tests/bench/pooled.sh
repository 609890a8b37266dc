#!/bin/bash
# pooled.sh [WORD]...: four share consumers on four partitions, with the assignors `pooled` and `simple` and on Kafka 4.4.0.
# The words select a subset, and a kind without a word runs as a whole, except that the server is then the gateway.
#   servers    gateway, embedded
#   workloads  backlog (60 jobs of 0.5 s in one partition), even (jobs of 1 ms in all), key-order (the same with 200 keys in order)
#   clients    java, librdkafka
# It fails if `pooled` needs over a third of the others' time for the backlog, if it reaches under 90% of the rate of `simple`
# with the even load, or if a record is lost, repeated or out of order. Needs Java 25, Go 1.27 and Python 3 with venv.
set -euo pipefail
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/system/gateway/with-kafka.sh" 4.4.0 1 \
  "$tests/system/key_order/run.sh" "${MUSTER_BUILD:-$tests/../build/release}" "$tests/bench/pooled.py" "$@"
