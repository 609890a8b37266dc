#!/bin/bash
# Rolls one assignor in by restarts and another by reloads. Each must reassign each group once: rollout.sh BUILD UPSTREAM
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# = 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
build=$1 upstream=$2 muster=$1/bin/muster work=$(mktemp -d) members=
# shellcheck source=tests/system/cluster/hosts.sh
. "$here/../hosts.sh"
trap 'kill_hosts; [ -z "$members" ] || kill -9 "$members"; rm -rf "$work"' EXIT
# shellcheck source=tests/clients/python.sh
. "$here/../../../clients/python.sh"
# shellcheck source=tests/peers/kafka/ports.sh
. "$here/../../../peers/kafka/ports.sh"
reserve_ports

# Between them, these groups use all six shards.
consumers=(g0 g1 g2 g3 g4 g5)
groups=("${consumers[@]}" share0 share1 share2)
echo a >"$work/script"

# configure N CONSUMER-ASSIGNOR SHARE-ASSIGNOR. The assignor `scripted` gives all partitions to the member a.
configure() {
  {
    echo '[options]'
    for type in consumer share; do
      printf 'group.%s.%s = 300\n' "$type" heartbeat.interval.ms "$type" min.heartbeat.interval.ms
    done
    printf 'group.consumer.assignors = "%s"\ngroup.share.assignors = "%s"\n' "$2" "$3"
    # `scripted` may leave partitions unassigned, so its groups would freeze on a host that lacks it.
    printf 'group.%s.assignor.on.failure = "fallback"\n' consumer share
    [ "$2" != scripted ] || printf 'scripted.file = "%s"\n[[plugin]]\npath = "%s"\n' \
      "$work/script" "$build/tests/system/faults/swapping/scripted_assignor.so"
  } >"$work/$1.toml"
}

# A host keeps its ports, because librdkafka may go on dialling a coordinator's former address while
# the node id stays the same.
start() { start_host "$1" "$work/$1.toml" --set "listener.bind=127.0.0.1:$((KAFKA_BASE + 5 * $1))"; }
restart() {
  stop_host "$1"
  await_settled
  start "$1"
  await_settled
}
reload() { "$muster" reload --force --data-dir "$work/$1" >/dev/null; }

# If a shard moves before a reassignment is stored, no member learns of it, and the next owner logs that epoch again.
reassignments() { sed -n "s/.*rebalanced group=$1 epoch=\([0-9]*\) .*/\1/p" "$work"/[123].log | sort -u | wc -l; }
declare -A baseline
reset_counts() { for group in "${groups[@]}"; do baseline[$group]=$(reassignments "$group"); done; }
are_reassigned() {
  for group in "${groups[@]}"; do
    [ $(($(reassignments "$group") - baseline[$group])) = "$1" ] || return 1
  done
}
# A swap that is due starts at once, so a pause shows that none is.
expect_reassignments() {
  sleep 1
  are_reassigned "$1" || fail "a group was not reassigned exactly $1 times $2: $(grep -h rebalanced "$work"/[123].log)"
}

# have_partitions A B: the number of partitions that the members a and b of each consumer group report.
have_partitions() {
  ! grep FAULT "$work/members.log" || fail "a client failed"
  for group in "${consumers[@]}"; do
    [ "$(awk -v group="$group" '$1 == group { has[$2] = $3 } END { print has["a"], has["b"] }' "$work/members.log")" = "$*" ] ||
      return 1
  done
}
share_groups_are_stable() {
  for group in share0 share1 share2; do
    "$muster" group describe "$group" --server "${host_address[1]}" --json 2>/dev/null |
      "$python" -c 'import json, sys; g = json.load(sys.stdin); sys.exit(g["state"] != "Stable" or len(g["members"]) != 2)' 2>/dev/null ||
      return 1
  done
}

for n in 1 2 3; do
  configure $n uniform simple
  start $n
done
await_settled
"$python" "$here/members.py" "${host_address[1]},${host_address[2]},${host_address[3]}" "${groups[@]}" >"$work/members.log" 2>&1 &
members=$!
wait_for 60 "the consumers' first partitions" have_partitions 2 2
wait_for 60 "the share groups" share_groups_are_stable
sleep 2 # a share group is assigned again when its partitions have their state

reset_counts
for n in 1 2 3; do
  expect_reassignments 0 "before host $n was restarted"
  configure $n scripted scripted
  restart $n
done
wait_for 60 "the swap to scripted" have_partitions 4 0
expect_reassignments 1 "by the restarts"

# The reloaded hosts lack the assignor that g0 names, and the restarts move shards in both directions.
# Then only host 3 has it, and the others must wait for that host after a stop and after a crash.
"$muster" group config g0 --server "${host_address[1]}" --set consumer.assignor.name=scripted >/dev/null
reset_counts
for n in 1 2 3; do
  if [ $n = 3 ]; then
    for each in 1 2 3; do restart $each; done
    kill_host 3
    await_settled
    expect_reassignments 0 "while host 3 was down"
    start 3
    await_settled
  fi
  expect_reassignments 0 "before host $n was reloaded"
  configure $n range simple
  reload $n
done
wait_for 60 "the swap to range" have_partitions 2 2
expect_reassignments 1 "by the reloads"

for n in 1 2 3; do stop_host $n; done
echo "PASS each roll-out reassigned each of ${#groups[@]} groups once"
