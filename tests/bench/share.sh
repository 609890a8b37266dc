#!/bin/bash
# Muster beside Apache Kafka 4.4.0 in one run: share consumers, by a native load tool and by Kafka's own share consumer performance
# program, and memory while a million records are held. Prints figures and ratios, asserts nothing. Needs Java 25 and Maven.
# BENCH_SHARE_RECORDS (1000000), of 100 bytes in 8 partitions; BENCH_SHARE_SINGLES (100000) where each is acknowledged by a request of
# its own. BENCH_KAFKA_ONLY=1: Kafka alone.
#
# An acknowledgement is on the disk when Muster answers it with store.sync = always, its default; in the page cache when Kafka does,
# and Muster with store.sync = os.
set -eu
. "$(dirname "$0")/servers.sh"
records=${BENCH_SHARE_RECORDS:-1000000} singles=${BENCH_SHARE_SINGLES:-100000}
partitions=8 bytes=100
locks=group.share.max.partition.max.record.locks=10000

# Way, consumers, acknowledgements under way on each connection.
loads=("batches 1 1" "batches 8 1" "entries 8 1" "singles 8 1" "singles 8 16")
threads="1 8"

# load PORT PID WAY CONSUMERS IN_FLIGHT: one JSON line. The warm-up lets the JVM compile.
load() {
  local count=$records
  [ "$3" != singles ] || count=$singles
  "$build/bin/share_load" "$3" 127.0.0.1 "$1" "$2" "$4" "$5" $partitions $bytes $((count / 4)) "$count"
}
hold() { "$build/bin/share_load" hold 127.0.0.1 "$1" "$2" 10 100 $bytes 1000000; }

cpu_ticks() { awk '{ print $14 + $15 }' "/proc/$1/stat"; }
# perform PORT PID THREADS: one JSON line. The program's rate counts the time from its first heartbeat on, joining included.
perform() {
  local name=bench-perf-$RANDOM$RANDOM ticks out
  "$build/bin/share_load" fill 127.0.0.1 "$1" "$name" "$name" $partitions $bytes "$records"
  ticks=$(cpu_ticks "$2")
  out=$(java -Xmx512m -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$("$peer" libs)/*" \
    org.apache.kafka.tools.ShareConsumerPerformance --bootstrap-server "127.0.0.1:$1" --topic "$name" --group "$name" \
    --num-records "$records" --threads "$3" --timeout 30000 2>&1) || { echo "$out" >&2; return 1; }
  ticks=$(($(cpu_ticks "$2") - ticks))
  awk -F', *' -v threads="$3" -v us=$((ticks * 1000000 / $(getconf CLK_TCK))) '
    $1 == "start.time" { for (i = 1; i <= NF; ++i) at[$i] = i }
    /^20[0-9][0-9]-/ {
      n = $at["data.consumed.in.nMsg"]
      printf "{\"what\":\"share consumer performance\",\"threads\":%d,\"records\":%d,\"per_second\":%.0f,\"server_cpu_us_per_record\":%.3f}\n",
        threads, n, $at["nMsg.sec"], us / n
    }' <<<"$out"
}

# measure NAME ARRAY PORT PID: all of it against one server; a JSON line for each into the array.
measure() {
  local -n into=$2
  local load n
  for load in "${loads[@]}"; do
    into[$load]=$(load "$3" "$4" $load)
    echo "$1 ${into[$load]}"
  done
  for n in $threads; do
    into[threads $n]=$(perform "$3" "$4" "$n")
    echo "$1 ${into[threads $n]}"
  done
}
compare() { # WHAT OURS THEIRS
  awk -v what="$1" -v a="$(figure "$2" per_second)" -v b="$(figure "$3" per_second)" \
    -v c="$(figure "$2" server_cpu_us_per_record)" -v d="$(figure "$3" server_cpu_us_per_record)" \
    -v p="$(figure "$2" p99_us)" -v q="$(figure "$3" p99_us)" 'BEGIN {
    printf "share %s: %.2f times the records of Kafka (%d against %d a second), CPU a record 1/%.1f of Kafka (%.2f against %.2f us)", what, a / b, a, b, d / c, c, d
    if (p != "") printf ", p99 %d against %d us", p, q
    print "" }'
}

declare -A ours_always ours_os theirs
if [ -z "${BENCH_KAFKA_ONLY:-}" ]; then
  for sync in always os; do
    start_muster --set store.sync=$sync
    measure "muster sync=$sync" ours_$sync "$own" "$muster"
    stop_muster
  done
  start_muster --set $locks
  hold "$own" "$muster" | sed 's/^/muster /'
  stop_muster
fi

start_kafka $locks
measure "kafka " theirs "$port" "$kafka"
hold "$port" "$kafka" | sed 's/^/kafka  /'
stop_kafka
[ -z "${BENCH_KAFKA_ONLY:-}" ] || exit 0

for what in "${!theirs[@]}"; do
  compare "$what, sync=always" "${ours_always[$what]}" "${theirs[$what]}"
  compare "$what, sync=os" "${ours_os[$what]}" "${theirs[$what]}"
done | sort
