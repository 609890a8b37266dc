#!/bin/bash
# The lag of a Kafka Streams application whose busy tasks start on one instance, with `lag-aware` and on both protocols of Kafka 4.4.0.
# Prints figures, and asserts nothing. BENCH_SECONDS is 300, and the groups then run for twice as long again.
set -eu
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"

start_muster --set group.coordinator.timing=adaptive
start_kafka auto.create.topics.enable=false
java -Xmx2g "-Djava.io.tmpdir=$work" -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$("$peer" libs)/*" "$here/streams/Skew.java" \
  "127.0.0.1:$own" "127.0.0.1:$port" "${BENCH_SECONDS:-300}"
"$build/bin/muster" group history muster --server "127.0.0.1:$own"
