#!/bin/bash
# Measures transactions of 100 records on Muster and on Apache Kafka 4.4.0 in one run, and prints a table. Needs Java 25 and Maven.
# The targets are at least Kafka's rate and at most half its CPU per transaction; the script asserts nothing.
# BENCH_SECONDS (5) are measured for each row. BENCH_WARM (25) seconds let the JVM compile first.
# Arguments are further properties of Kafka, such as add.partitions.to.txn.retry.backoff.ms=1.
set -eu
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"
# Producers, partitions per transaction, and whether a transaction commits an offset.
workloads=("1 1 0" "16 1 0" "16 4 1")
declare -A results

# measure SERVER PORT PID WARM_SECONDS
measure() {
  local workload shape
  for workload in "${workloads[@]}"; do
    read -ra shape <<<"$workload"
    results[$1 $workload]=$("$build/bin/transaction_load" 127.0.0.1 "$2" "$3" "${shape[@]}" "$4" "${BENCH_SECONDS:-5}")
    echo "$1, $workload: ${results[$1 $workload]}" >&2
  done
}

start_muster
measure Muster "$own" "$muster" 1
stop_muster
start_muster --set store.sync=os
measure "Muster, store.sync=os" "$own" "$muster" 1
stop_muster
start_kafka "$@"
"$build/bin/transaction_load" 127.0.0.1 "$port" "$kafka" 64 4 1 "${BENCH_WARM:-25}" 1 >/dev/null
measure Kafka "$port" "$kafka" 3

echo "| Producers | Partitions | Offsets | Server | Transactions/s | Ratio to Kafka | CPU per transaction | Ratio to Kafka | Median | p99 |"
echo "|---|---|---|---|---|---|---|---|---|---|"
for workload in "${workloads[@]}"; do
  theirs=${results[Kafka $workload]}
  for server in Kafka Muster "Muster, store.sync=os"; do
    row=${results[$server $workload]}
    awk -v server="$server" -v rate="$(figure "$row" per_second)" -v cpu="$(figure "$row" server_cpu_us)" \
      -v kafka_rate="$(figure "$theirs" per_second)" -v kafka_cpu="$(figure "$theirs" server_cpu_us)" \
      -v p50="$(figure "$row" p50_us)" -v p99="$(figure "$row" p99_us)" '{
      printf "| %d | %d | %s | %s | %d | %.2f | %d µs | %.2f | %.1f ms | %.1f ms |\n",
        $1, $2, $3 ? "yes" : "no", server, rate, rate / kafka_rate, cpu, cpu / kafka_cpu, p50 / 1000, p99 / 1000 }' <<<"$workload"
  done
done
