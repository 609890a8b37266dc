#!/bin/bash
# cluster.sh [failover] [load] [brief]: several hosts beside the coordinator of Kafka 4.4.0, on the same three brokers.
#   failover  the time from `kill -9` of a host or a broker until every group is served again, with committed
#             offsets, among 1 and 1,000 topics
#   load      the time and memory that one host needs to load all shards, at two sizes
#   brief     only the larger size, one round of Kafka, and no fault of Muster but `kill -9` of a host
# Prints figures and ratios. It fails only if a member loses its id or epoch, or is never served.
# Needs Java 25, Maven, haproxy, curl and `./dev build release failover_load`. BENCH_MEMBERS (100000) are in
# groups of 100; the second size is ten times that. BENCH_ROUNDS (3) is the number of loads and of kills of each kind.
# Kafka warms up for BENCH_WARM (15) seconds. BENCH_PORT (21200) is the first of 30 ports.
# BENCH_RELEASE names the `muster` of a release to measure too. BENCH_FIGURES gets lines of MEASURE SERVER VALUE.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
build=${MUSTER_BUILD:-$here/../../build/release}
members=${BENCH_MEMBERS:-100000} rounds=${BENCH_ROUNDS:-3} warm=${BENCH_WARM:-15}
is_brief=false
for word; do
  [[ $word =~ ^(failover|load|brief)$ ]] || { echo "cluster.sh: the words are failover, load and brief, not '$word'" >&2; exit 2; }
  [ "$word" != brief ] || is_brief=true
done
[[ $* =~ failover|load ]] || set -- failover load
declare -A executable=([muster]=$build/bin/muster [release]=${BENCH_RELEASE:-}) client=() to_client=() from_client=()
servers=(${BENCH_RELEASE:+release} muster)
muster=${executable[muster]} port=${BENCH_PORT:-21200} work=$(mktemp -d)
# shellcheck source=tests/system/cluster/try/deployment.sh
. "$here/../system/cluster/try/deployment.sh"
trap 'stop_clients; stop_deployment; rm -rf "$work"' EXIT

# The flags of Kafka's own start scripts, with twice their heap. The coordinator does not log each join.
export KAFKA_JVM=${KAFKA_JVM:--Xms2g -Xmx2g -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 \
-XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=15 -Dorg.slf4j.simpleLogger.log.org.apache.kafka.coordinator.group=warn}
# Members do not heartbeat between measurements, so their sessions are long on both sides.
sessions=(group.consumer.session.timeout.ms=3600000 group.consumer.max.session.timeout.ms=3600000)
host_options=(--set "${sessions[0]}" --set "${sessions[1]}")
# Nor do the placeholders of one measurement expire during the next.
host_options+=(--set upstream.offsets.session.timeout.ms=1800000)

figure() { sed -n "s/.*\"$1\":\([0-9.]*\).*/\1/p" <<<"$result"; }

# record MEASURE VALUE
record() { echo "$1 $server $2" >>"${BENCH_FIGURES:-/dev/null}"; }

# Of an even number of lines, it takes the greater one.
median() { sort -g | awk '{ line[NR] = $0 } END { print line[int(NR / 2) + 1] }'; }

# read_result LABEL: sets $result to the next line of the client of $server.
read_result() {
  read -r result <&"${from_client[$server]}" || fail "the client ended during: $server $1"
  echo "$server $1 $result"
}

# start_client MEMBERS PORT...
start_client() {
  local input output
  mkfifo "$work/input" "$work/output"
  "$build/bin/failover_load" $(($1 / 100)) "${@:2}" <"$work/input" >"$work/output" &
  client[$server]=$!
  exec {input}>"$work/input" {output}<"$work/output"
  rm "$work/input" "$work/output"
  to_client[$server]=$input from_client[$server]=$output
  read_result join
}

# tell_client LABEL COMMAND NUMBER
tell_client() {
  echo "$2 $3" >&"${to_client[$server]}"
  read_result "$1"
}

stop_clients() {
  local pid
  for pid in "${client[@]}"; do { kill "$pid" && wait "$pid"; } 2>/dev/null || true; done
  client=()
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

# deploy NAME HOST...: replaces the running hosts with those of $server's deployment of that name.
deploy() {
  [ "$deployment" != "$1$server" ] || return 0
  kill_hosts
  deployment=$1$server muster=${executable[$server]}
  configure_hosts
  start_hosts "${@:2}"
  # The balancer has to see all hosts before the client connects.
  sleep 2
}

fault_times() { echo "$(figure all_groups_seconds) $(figure all_commits_seconds)"; }

# add_row TOPICS FAULT TIMES
add_row() { echo "$server|$1|$2|${3/ /|}" >>"$work/faults"; }

# kill_hosts_in_turn TOPICS MEASURE
kill_hosts_in_turn() {
  local round n times
  deploy failover 1 2 3
  for ((round = 0; round < rounds; ++round)); do
    n=$((round % 3 + 1))
    tell_client "kill -9 of a host, topics=$1" kill "${host_pid[$n]}"
    fault_times >>"$work/$2.$server"
    kill_host $n
    start_hosts $n
  done
  times=$(median <"$work/$2.$server")
  add_row "$1" "kill -9 of a host" "$times"
  record "$2" "${times% *}"
}

other_faults() {
  deploy failover 1 2 3
  tell_client "SIGSTOP of a host" stop "${host_pid[1]}"
  add_row 1000 "SIGSTOP of a host" "$(fault_times)"
  kill_host 1
  start_hosts 1
  kill_broker "kill -9 of a broker"
  add_row 1000 "kill -9 of a broker" "$(fault_times)"
  restore_broker
}

kill_brokers_in_turn() {
  local round times
  start_client "$members" "$kafka_port" $((kafka_port + 1)) $((kafka_port + 2))
  tell_client commit commit 100
  for ((round = 0; round < rounds; ++round)); do
    [ $round = 0 ] || restore_broker
    tell_client steady serve "$warm"
    kill_broker "kill -9 of a broker"
    fault_times >>"$work/kafka"
    ! $is_brief || break
  done
  times=$(median <"$work/kafka")
  add_row 1000 "kill -9 of a broker" "$times"
  record failover_1000_topics_s "${times% *}"
}

has_other_topics() { [ "$(find "$(broker_data)" -maxdepth 1 -name 'other-*' | wc -l)" -ge 250 ]; }

failover() {
  # All joins come first, so that no server is measured on cold brokers.
  for server in "${servers[@]}"; do
    deploy failover 1 2 3
    start_client "$members" "$port"
    tell_client commit commit 100
  done
  for server in muster ${BENCH_RELEASE:+release}; do kill_hosts_in_turn 1 failover_1_topic_s; done
  tell_client topics topics 999
  wait_for 120 "the brokers to create the topics" has_other_topics
  for server in "${servers[@]}"; do kill_hosts_in_turn 1000 failover_1000_topics_s; done
  $is_brief || other_faults
  stop_clients
  kill_hosts
  server=kafka
  kill_brokers_in_turn

  printf "\nseconds until all groups of %d members are served, and until each has then committed\n" "$members"
  echo "kills of a host: the median of $rounds; Kafka: the median of $(wc -l <"$work/kafka")"
  awk -F'|' -v kafka="$(tail -1 "$work/faults" | cut -d'|' -f4)" '
    BEGIN { printf "%-8s %6s  %-20s %7s %9s %10s\n", "server", "topics", "fault", "served", "of Kafka", "committed" }
    { printf "%-8s %6d  %-20s %7.2f %9.3f %10.2f\n", $1, $2, $3, $4, $4 / kafka, $5 }' "$work/faults"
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
  local size round seconds resident peak stored sizes=(0 "$members")
  ! $is_brief || sizes=()
  for size in "${sizes[@]}" $((members * 10)); do
    deploy "load$size" 1
    [ "$size" = 0 ] || start_client "$size" "$port"
    for ((round = 0; round < rounds; ++round)); do load_once; done >"$work/loads"
    [ "$size" = 0 ] || tell_client "after the load" serve 0
    read -r seconds resident peak < <(median <"$work/loads")
    stored=$(du -cb "$(broker_data)/__muster_$deployment"-*/*.log | awk 'END { print $1 / 2^20 }')
    echo "$size $seconds $resident $peak $stored" >>"$work/sizes.$server"
    stop_clients
    stop_host 1
  done
  record load_s "$seconds"
  record served_after_load_s "$(figure all_groups_seconds)"
  record resident_mb "$resident"
  record stored_mb "$stored"
  printf '\n%s: one host loads all 50 shards, median of %d\n' "$server" "$rounds"
  awk 'BEGIN { printf "%10s %9s %12s %9s %9s\n", "members", "seconds", "resident MB", "peak MB", "topic MB" }
    { printf "%10d %9.2f %12.0f %9.0f %9.1f\n", $1, $2, $3, $4, $5; for (i = 2; i <= 5; ++i) value[NR, i] = $i }
    function growth(i,  small) { small = value[2, i] - value[1, i]; return small > 0 ? sprintf("%.2f", (value[3, i] - value[1, i]) / small / 10) : "-" }
    END { if (NR < 3) exit
      printf "%10s %9s %12s %9s %9s\n", "growth", growth(2), growth(3), growth(4), growth(5)
      print "growth is the cost per member, above that of no members, at the larger size over the smaller; 1 is linear" }' "$work/sizes.$server"
}

taken=$(address_in_use)
[ -z "$taken" ] || { echo "cluster.sh: $taken is in use; set BENCH_PORT" >&2; exit 1; }
# A restarted broker gets its partitions back after 5 s instead of 5 minutes.
start_brokers "${sessions[@]}" leader.imbalance.check.interval.seconds=5
start_balancer
# The failover comes last, because it leaves a broker dead.
[[ " $* " != *" load "* ]] || for server in "${servers[@]}"; do load; done
[[ " $* " != *" failover "* ]] || failover
echo "the benchmark took $SECONDS s"
