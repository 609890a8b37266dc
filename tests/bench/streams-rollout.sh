#!/bin/bash
# For how long a task of a Kafka Streams application stands still while it is scaled out and restarted, beside Kafka 4.4.0 on both
# of its protocols. Prints figures, and asserts nothing. BENCH_KEYS is 1000000, and BENCH_STEADY_S is 300.
set -eu
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"

start_muster --set group.coordinator.timing=adaptive --set group.streams.topology.replace=rolling
start_kafka auto.create.topics.enable=false
java -Xmx2g "-Djava.io.tmpdir=$work" -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$("$peer" libs)/*" "$here/streams/Rollout.java" \
  "$build/bin/muster" "127.0.0.1:$own" "127.0.0.1:$port" "${BENCH_KEYS:-1000000}" "${BENCH_STEADY_S:-300}"
