#!/bin/bash
# deploys.sh [CLIENT]...: what a rolling deploy of eight default classic consumers costs on Kafka 4.4.0 and on Muster (11 minutes).
# The clients are java, librdkafka, sarama and kafka-python. Exits with 1 if a target is missed.
# If BENCH_RELEASE names the `muster` of a release, that is measured too. BENCH_PORT (21192) is Kafka's first port.
set -euo pipefail
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/clients/python.sh
. "$here/../clients/python.sh"

# shellcheck disable=SC2119  # Kafka keeps its defaults.
start_kafka
servers=("kafka=127.0.0.1:$port")
for server in current ${BENCH_RELEASE:+release}; do
  [ "$server" = release ] && executable=$BENCH_RELEASE || executable=$build/bin/muster
  launch_host "$server" "$executable" serve "${free_ports[@]}" --data-dir "$work/$server"
  wait_for 60 "host $server to be ready" is_ready "$server"
  servers+=("$server=${host_address[$server]}")
done
"$python" -m bench.handover.deploys "$work" "${servers[@]}" "$@"
