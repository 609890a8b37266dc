#!/bin/bash
# key-order.sh [WORD]...: 16 share consumers in key order on one partition, beside Parallel Consumer on Kafka 4.4.0.
# The words select a subset, and a kind without a word runs as a whole, except that the server is then the gateway.
#   servers    gateway, embedded
#   workloads  1000-keys, 100-keys, releases (1,000 keys; 5% of the records are released once, with a delay of 1 s)
#   clients    peer, java, librdkafka, franz-go
# Prints figures and ratios. It fails only if a record is lost, repeated or out of order.
# Needs Java 25, Maven, Go 1.27 and Python 3 with venv. BENCH_RECORDS (15000) is the size of each run.
set -euo pipefail
tests=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=tests/clients/jvm.sh
. "$tests/clients/jvm.sh"
export PEER_LIBS=$cache_root/parallel-consumer
with_maven mvn -q -B -f "$tests/peers/parallel-consumer/pom.xml" dependency:copy-dependencies "-DoutputDirectory=$PEER_LIBS"
exec "$tests/system/gateway/with-kafka.sh" 4.4.0 1 \
  "$tests/system/key_order/run.sh" "${MUSTER_BUILD:-$tests/../build/release}" "$tests/bench/key_order.py" "$@"
