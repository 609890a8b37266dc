#!/bin/bash
# Moves live groups of every type from one host to three and back, by the steps of docs/backup.md:
#   move.sh MUSTER UPSTREAM
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
muster=$1 upstream=$2
# shellcheck source=tests/clients/python.sh
. "$here/../../../clients/python.sh"
# shellcheck source=tests/peers/kafka/ports.sh
. "$here/../../../peers/kafka/ports.sh"
reserve_ports
work=$(mktemp -d)
# shellcheck source=tests/system/cluster/hosts.sh
. "$here/../hosts.sh"
# shellcheck disable=SC2154 # coproc sets members_PID.
trap 'kill "${members_PID:-}" 2>/dev/null || true; kill_hosts; rm -rf "$work"' EXIT

# Host 1 keeps its address and data directory throughout. Alone, it generates its placeholders' name.
first=(--set "listener.bind=127.0.0.1:$KAFKA_BASE" --set group.streams.initial.rebalance.delay.ms=0)
common=(--upstream "$upstream" --data-dir "$work/1" --set offsets.topic.num.partitions=6)
alone=("${common[@]}")
shared=("${common[@]}" --set "cluster.name=$deployment" --set peer.bind=127.0.0.1:0)

start_alone() {
  launch_host 1 "$muster" serve "${free_ports[@]}" "${alone[@]}" "${first[@]}"
  wait_for 60 "the host to be ready" is_ready 1
}

group() { "$muster" group "$1" "$deployment-$2" "${@:3}" --server "${host_address[$asked]}"; }

# Each group's member ids and configs.
identities() {
  local type
  for type in consumer classic share streams; do
    group describe "$type" --json | "$python" -c 'import json, sys; print(json.load(sys.stdin)["members"][0]["id"])'
    group config "$type"
  done
}

members_go_on() {
  local reply
  echo >&"${members[1]}"
  read -r reply <&"${members[0]}" || fail "the members failed $1"
  echo "$reply $1"
}

start_alone
asked=1
group config share --set share.auto.offset.reset=earliest >/dev/null 2>&1
group config consumer --set consumer.session.timeout.ms=59000 >/dev/null 2>&1
coproc members { exec "$python" "$here/members_test.py" "$upstream" "$KAFKA_BASE" "$deployment"; }
members_go_on "on one host"
before=$(identities)

stop_host 1
"$muster" state export "$work/groups.state" "${alone[@]}"
"$muster" state import "$work/groups.state" "${shared[@]}"
start_host 1 "${first[@]}"
start_host 2
start_host 3
await_settled
members_go_on "on three hosts"
for asked in 1 2 3; do
  [ "$(identities)" = "$before" ] || fail "host $asked shows other members or configs"
done
"$muster" state export "$work/groups.state" "${shared[@]}"
members_go_on "after a backup"

for n in 1 2 3; do stop_host $n; done
"$muster" state export "$work/groups.state" "${shared[@]}"
"$muster" state import "$work/groups.state" "${alone[@]}" --replace
start_alone
members_go_on "on one host again"
asked=1
[ "$(identities)" = "$before" ] || fail "the single host shows other members or configs"

"$muster" cluster status --server "$upstream" 2>"$work/refusal" && fail "Kafka described its hosts"
grep 'it has stopped, or is Kafka' "$work/refusal"
