#!/bin/bash
# cluster.sh [failover] [load]: several hosts beside the coordinator of Kafka 4.4.0, on the same three brokers.
#   failover  the time from `kill -9` of a host or a broker until every group is served again
#   load      the time and memory that one host needs to load all shards, at two sizes
# Prints figures and ratios. It fails only if a member loses its id or epoch, or is never served.
# Needs Java 17, Maven, haproxy, curl and `./dev build release failover_load`. BENCH_MEMBERS (100000) are in
# groups of 100; the second size is ten times that. BENCH_ROUNDS (2) kills of each kind follow
# BENCH_WARM (15) seconds of heartbeats. BENCH_PORT (21200) is the first of 30 ports.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
build=${MUSTER_BUILD:-$here/../../build/release}
members=${BENCH_MEMBERS:-100000} rounds=${BENCH_ROUNDS:-2} warm=${BENCH_WARM:-15}
[ $# -gt 0 ] || set -- failover load
for part; do
  [[ $part =~ ^(failover|load)$ ]] || { echo "cluster.sh: the parts are failover and load, not '$part'" >&2; exit 2; }
done

muster=$build/bin/muster port=${BENCH_PORT:-21200} work=$(mktemp -d) client=''
# shellcheck source=tests/system/cluster/try/deployment.sh
. "$here/../system/cluster/try/deployment.sh"
trap 'stop_client; stop_deployment; rm -rf "$work"' EXIT

# The flags of Kafka's own start scripts, with twice their heap. The coordinator does not log each join.
export KAFKA_JVM=${KAFKA_JVM:--Xms2g -Xmx2g -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 \
-XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=15 -Dorg.slf4j.simpleLogger.log.org.apache.kafka.coordinator.group=warn}
# Members do not heartbeat between measurements, so their sessions are long on both sides.
sessions=(group.consumer.session.timeout.ms=3600000 group.consumer.max.session.timeout.ms=3600000)
host_options=(--set "${sessions[0]}" --set "${sessions[1]}")

figure() { sed -n "s/.*\"$1\":\([0-9.]*\).*/\1/p" <<<"$result"; }

# read_result LABEL: sets $result to the client's next line.
read_result() {
  read -r result <&"$from_client" || fail "the client ended during: $1"
  echo "$1 $result"
}
# start_client LABEL MEMBERS PORT...
start_client() {
  coproc fleet { exec "$build/bin/failover_load" $(($2 / 100)) "${@:3}"; }
  client=$! from_client=${fleet[0]} to_client=${fleet[1]}
  read_result "$1 join"
}
# tell_client LABEL COMMAND NUMBER
tell_client() {
  echo "$2 $3" >&"$to_client"
  read_result "$1"
}
stop_client() {
  [ -z "$client" ] || { kill "$client" && wait "$client"; } 2>/dev/null || true
  client=''
}

broker_data() {
  local properties
  properties=$(tr '\0' '\n' <"/proc/$("$kafka_cluster" pid "$kafka_port" 1)/cmdline" | tail -1)
  sed -n 's/^log.dirs=//p' "$properties"
}

# The loss of the active controller would add an election to the time, so it is spared.
# kill_broker LABEL: sets $victim.
kill_broker() {
  local controller
  controller=$(sed 's/.*"leaderId":\([0-9]*\).*/\1/' "$(broker_data)/__cluster_metadata-0/quorum-state")
  victim=$((controller == 3 ? 2 : 3))
  tell_client "$1" kill "$("$kafka_cluster" pid "$kafka_port" $victim)"
}

# Each partition of the offsets topic has three replicas in sync, and is led by the first.
brokers_are_balanced() {
  [ "$(java -XX:TieredStopAtLevel=1 -cp "$("$here/../peers/kafka/kafka.sh" libs)/*" org.apache.kafka.tools.TopicCommand \
    --bootstrap-server "$upstream" --describe --topic __consumer_offsets 2>/dev/null |
    grep -cE 'Leader: (.)\s+Replicas: \1,.*Isr: .,.,.')" = 50 ]
}
restore_broker() {
  "$kafka_cluster" restart "$kafka_port" "$victim" >/dev/null
  wait_for 180 "broker $victim to lead its partitions again" brokers_are_balanced
}

start_hosts() {
  local n
  for n; do start_host "$n" "${host_options[@]}"; done
  await_settled
}

failover() {
  local round n ours=() theirs=() stopped without_broker
  start_client kafka "$members" "$kafka_port" $((kafka_port + 1)) $((kafka_port + 2))
  for ((round = 0; round < rounds; ++round)); do
    tell_client "kafka steady" serve "$warm"
    kill_broker "kafka kill -9 of a broker"
    theirs+=("$(figure all_groups_seconds)")
    restore_broker
  done
  stop_client

  deployment=failover
  configure_hosts
  start_hosts 1 2 3
  # The balancer has to see all hosts before the client connects.
  sleep 2
  start_client muster "$members" "$port"
  tell_client "muster steady" serve "$warm"
  for ((round = 0; round < rounds; ++round)); do
    n=$((round % 3 + 1))
    tell_client "muster kill -9 of a host" kill "${host_pid[$n]}"
    ours+=("$(figure all_groups_seconds)")
    kill_host $n
    start_hosts $n
  done
  n=$((rounds % 3 + 1))
  tell_client "muster SIGSTOP of a host" stop "${host_pid[$n]}"
  stopped=$(figure all_groups_seconds)
  kill_host $n
  start_hosts $n
  kill_broker "muster kill -9 of a broker"
  without_broker=$(figure all_groups_seconds)
  stop_client
  kill_hosts

  awk -v members="$members" -v rounds="$rounds" -v stopped="$stopped" -v broker="$without_broker" \
    -v ours="$(printf '%s\n' "${ours[@]}" | sort -g | tail -1)" -v theirs="$(printf '%s\n' "${theirs[@]}" | sort -g | head -1)" 'BEGIN {
    printf "\nseconds until all groups of %d members are served again\n", members
    printf "  Kafka, kill -9 of a broker, best of %d   %6.2f\n", rounds, theirs
    printf "  Muster, kill -9 of a host, worst of %d   %6.2f  ratio %.3f (target: at most 0.25)\n", rounds, ours, ours / theirs
    printf "  Muster, SIGSTOP of a host               %6.2f  ratio %.3f\n", stopped, stopped / theirs
    printf "  Muster, kill -9 of a broker             %6.2f  ratio %.3f\n\n", broker, broker / theirs }'
}

status_mb() { awk -v name="$1:" '$1 == name { print $2 / 1024 }' "/proc/${host_pid[1]}/status"; }

# load_once: restarts the only host, and prints the seconds until it is ready, and its resident and peak MB.
load_once() {
  local began
  stop_host 1
  began=$EPOCHREALTIME
  start_host 1 "${host_options[@]}"
  wait_pause=0.02 wait_for 300 "the host to load its shards" is_ready 1
  awk -v a="$began" -v b="$EPOCHREALTIME" -v resident="$(status_mb VmRSS)" -v peak="$(status_mb VmHWM)" \
    'BEGIN { print b - a, resident, peak }'
  [ "$(metric 1 'muster_shards_active{space="groups"}')" = 50 ] || fail "the host is ready without all 50 shards"
}

load() {
  local size
  for size in 0 "$members" $((members * 10)); do
    deployment=load$size
    configure_hosts
    start_hosts 1
    if [ "$size" != 0 ]; then
      sleep 2
      start_client "muster" "$size" "$port"
    fi
    for _ in 1 2 3; do load_once; done >"$work/loads"
    [ "$size" = 0 ] || tell_client "muster after the load" serve 0
    echo "$size $(sort -g "$work/loads" | sed -n 2p)" \
      "$(du -cb "$(broker_data)/__muster_$deployment"-*/*.log | awk 'END { print $1 / 2^20 }')" >>"$work/sizes"
    stop_client
    stop_host 1
  done
  awk 'BEGIN { printf "\none host loads all 50 shards, median of 3\n%10s %9s %12s %9s %9s\n", "members", "seconds", "resident MB", "peak MB", "topic MB" }
    { printf "%10d %9.2f %12.0f %9.0f %9.1f\n", $1, $2, $3, $4, $5; for (i = 2; i <= 5; ++i) value[NR, i] = $i }
    function growth(i,  small) { small = value[2, i] - value[1, i]; return small > 0 ? sprintf("%.2f", (value[3, i] - value[1, i]) / small / 10) : "-" }
    END { printf "%10s %9s %12s %9s %9s\n", "growth", growth(2), growth(3), growth(4), growth(5)
      print "growth is the cost per member, above that of no members, at the larger size over the smaller; 1 is linear" }' "$work/sizes"
}

taken=$(address_in_use)
[ -z "$taken" ] || { echo "cluster.sh: $taken is in use; set BENCH_PORT" >&2; exit 1; }
# A restarted broker gets its partitions back after 5 s instead of 5 minutes.
start_brokers "${sessions[@]}" leader.imbalance.check.interval.seconds=5
start_balancer
# The failover comes last, because it leaves a broker dead.
[[ " $* " != *" load "* ]] || load
[[ " $* " != *" failover "* ]] || failover
echo "the benchmark took $SECONDS s"
