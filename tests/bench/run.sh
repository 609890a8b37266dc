#!/bin/bash
# Muster beside Apache Kafka 4.4.0 in one run: server CPU and latency of steady heartbeats of consumer, share and streams groups, the log,
# start and memory, share consumers, the assignors `uniform`, `spread` and `sticky`, and what loading and assigning take within Muster.
# Prints figures and ratios, asserts nothing. Needs Java 17 and Maven. BENCH_SECONDS (10) measured, after a warm-up that lets the JVM
# compile (BENCH_WARM, 20). BENCH_HEARTBEATS_ONLY=1: only those; BENCH_PROTOCOLS ("consumer share streams"): of which groups.
set -eu
. "$(dirname "$0")/servers.sh"
seconds=${BENCH_SECONDS:-10}
connections=50 members=1000 groups=10

protocols=${BENCH_PROTOCOLS:-consumer share streams}

# heartbeats PROTOCOL PORT PID IN_FLIGHT WARM: one JSON line.
heartbeats() { "$build/bin/heartbeat_load" "$1" 127.0.0.1 "$2" "$3" $connections $members $groups "$4" "$5" "$seconds"; }

start_muster
echo "heartbeats of $members members in $groups groups over $connections connections"
declare -A ours
for protocol in $protocols; do
  for flight in 1 16; do
    ours[$protocol $flight]=$(heartbeats "$protocol" "$own" "$muster" $flight 3)
    echo "muster $protocol ${ours[$protocol $flight]}"
  done
done
echo "muster resident: $(resident "$muster")"
stop_muster

start_kafka
for protocol in $protocols; do
  for flight in 1 16; do
    theirs=$(heartbeats "$protocol" "$port" "$kafka" $flight "${BENCH_WARM:-20}")
    echo "kafka  $protocol $theirs"
    us=${ours[$protocol $flight]}
    a=$(figure "$us" server_cpu_us_per_heartbeat) b=$(figure "$theirs" server_cpu_us_per_heartbeat)
    p=$(figure "$us" p99_us) q=$(figure "$theirs" p99_us)
    awk -v n="$protocol" -v f=$flight -v a="$a" -v b="$b" -v p="$p" -v q="$q" 'BEGIN {
      printf "%s, %d in flight: CPU a heartbeat 1/%.1f of Kafka (%.2f against %.2f us), p99 1/%.1f (%d against %d us)\n", n, f, b / a, a, b, q / p, p, q }'
  done
done
stop_kafka
[ -z "${BENCH_HEARTBEATS_ONLY:-}" ] || exit 0

"$here/log.sh"
"$here/transactions.sh"
"$here/compaction.sh"
"$here/footprint.sh"
"$here/groups.sh"
"$here/allocator.sh"
"$here/share.sh"
"$here/growth.sh"
"$here/lag.sh"
"$here/console.sh"
"$here/gateway.sh"
"$here/gateway.sh" tls
"$here/cluster.sh"

python3 "$here/assignors/compare.py" "$build/bin/assignors_bench" --filter '(uniform|spread).*homogeneous.*members 10000 --topics 1000'
python3 "$here/assignors/compare.py" "$build/bin/task_assignors_bench" --filter 'sticky'
"$build/bin/assignors_bench" --benchmark_filter=policy
"$build/bin/isolation_bench"
"$here/bridges.sh"
"$here/streams.sh"
