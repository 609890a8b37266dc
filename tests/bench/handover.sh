#!/bin/bash
# handover.sh [SERVER]... [PROTOCOL]... [CLIENT]... [EVENT]...: how long partitions go unread when a group changes,
# on Muster and on Kafka 4.4.0. The words select a subset, and a kind without a word runs as a whole.
#   servers    kafka (defaults), tuned (Kafka with heartbeats every 250 ms), embedded, gateway, hosts (three, behind HAProxy)
#   protocols  consumer, classic, server-side (classic clients, for which Muster assigns), streams, share
#   clients    java, librdkafka, franz-go, all with their default settings
#   events     join, leave, kill (kill -9; Muster then has disconnect timeouts), rolling (a restart of 200 members),
#              crowded (that restart beside BENCH_MEMBERS (100000) idle members; only if it is named)
# If BENCH_RELEASE names the `muster` of a release, that is measured too, with its embedded broker.
# Prints figures and ratios. It fails only if a group does not settle, or Muster gives a partition two owners.
# Needs Java 25, Maven, Go 1.27, Python 3 with venv, haproxy and curl. BENCH_ROUNDS (3) is the number of joins, leaves
# and kills of each kind. BENCH_PORT (21192) is the first of 20 ports. BENCH_FIGURES gets lines of MEASURE SERVER VALUE.
set -euo pipefail
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/clients/python.sh
. "$here/../clients/python.sh"
words=("$@") broker=127.0.0.1:$port balancer_port=$((port + 10))

step() { MUSTER_BUILD=$build "$python" "$here/handover/main.py" "$1" "$work" "${@:2}" "${words[@]}"; }
servers=$(step prepare)

# Muster has its own default timing. As on the Kafka peer, a new classic group does not wait for more members.
options=(--set group.initial.rebalance.delay.ms=0)
if [[ " $* " == *" kill "* || ! " $* " =~ \ (join|leave|rolling|crowded)\  ]]; then
  options+=(--set group.consumer.disconnect.timeout.ms=2000 --set group.classic.disconnect.timeout.ms=5000)
fi

tuning=()
for type in consumer share streams; do
  tuning+=("group.$type."{,min.}heartbeat.interval.ms=250 "group.$type.assignment.interval.ms=100")
done

# measure_host SERVER OTHER_PIDS [ARGUMENT]...
measure_host() {
  local executable=$build/bin/muster
  [ "$1" != release ] || executable=$BENCH_RELEASE
  launch_host "$1" "$executable" serve "${free_ports[@]}" --data-dir "$work/$1" "${options[@]}" "${@:3}"
  wait_for 60 "host $1 to be ready" is_ready "$1"
  step measure "$1" "${host_address[$1]}" "muster=${host_pid[$1]}$2"
  stop_host "$1"
}

# It runs in a subshell, since deployment.sh has its own hosts and gives $muster and $port other meanings.
measure_hosts() (
  local muster=$build/bin/muster port=$balancer_port n
  # shellcheck source=tests/system/cluster/try/deployment.sh
  . "$here/../system/cluster/try/deployment.sh"
  trap stop_deployment EXIT
  upstream=$broker
  configure_hosts
  for n in 1 2 3; do start_host $n "${options[@]}"; done
  await_settled
  start_balancer
  step measure hosts "127.0.0.1:$port" \
    "host1=${host_pid[1]},host2=${host_pid[2]},host3=${host_pid[3]},haproxy=$balancer,upstream=$kafka"
)

for server in $servers; do
  echo "measuring $server, after $SECONDS s"
  case $server in
    kafka | gateway | hosts) [ -n "$kafka" ] || start_kafka ;;
    *) stop_kafka ;;
  esac
  case $server in
    kafka) step measure kafka "$broker" "kafka=$kafka" ;;
    gateway) measure_host gateway ",upstream=$kafka" --upstream "$broker" ;;
    hosts) measure_hosts ;;
    tuned)
      start_kafka "${tuning[@]}"
      step measure tuned "$broker" "kafka=$kafka" ;;
    embedded | release) measure_host "$server" '' ;;
  esac
done
echo "the benchmark took $SECONDS s"
step report
