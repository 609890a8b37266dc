#!/bin/bash
# failover.sh MUSTER UPSTREAM: three hosts with mutual TLS keep every group's config through a kill, a
# hand-over and a restart of all, and each host serves every group.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
muster=$1 upstream=$2 work=$(mktemp -d)
# shellcheck source=tests/system/cluster/hosts.sh
. "$here/../hosts.sh"
trap 'kill_hosts; rm -rf "$work"' EXIT
"$here/../../security/certificates.sh" "$work/tls"
tls=(--set "peer.certificate=$work/tls/alice.pem" --set "peer.key=$work/tls/alice.key" --set "peer.ca=$work/tls/ca.pem")
groups=(a b c d e f) # one in each shard

write_all() {
  for group in "${groups[@]}"; do
    "$muster" group config "$group" --server "${host_address[$1]}" --set "consumer.session.timeout.ms=$2" >/dev/null ||
      fail "host $1 did not store the config of group $group"
  done
}

expect_all() {
  for group in "${groups[@]}"; do
    "$muster" group config "$group" --server "${host_address[$1]}" | grep "$2" >/dev/null ||
      fail "host $1 does not show $2 for group $group"
  done
}

expect_metric() { [ "$(metric "$1" "$2")" = "$3" ] || fail "host $1 has $2 $(metric "$1" "$2"), not $3"; }

for n in 1 2 3; do start_host $n "${tls[@]}"; done
await_settled
for n in 1 2 3; do expect_metric $n muster_shards_active 2; done
write_all 1 50001
expect_all 2 50001
[ "$(metric 1 muster_forwarded_requests_total)" -gt 0 ] || fail "host 1 forwarded nothing"
[ "$(metric 3 muster_shard_load_seconds_count)" -ge 2 ] || fail "host 3 has no load times"

kill_host 2
await_settled
expect_all 3 50001
write_all 3 50002

# A new certificate of the same CA reaches the next link, which is the one to the restarted host.
cp "$work/tls/bob.pem" "$work/tls/alice.pem"
cp "$work/tls/bob.key" "$work/tls/alice.key"
"$muster" reload --data-dir "$work/3" | grep "peer listener's certificate" >/dev/null || fail "no new certificate"
start_host 2 "${tls[@]}"
await_settled

given_up() { cat "$work"/*.log | grep -c "has given up its lease" || true; }
has_given_up() { [ "$(given_up)" -ge "$1" ]; }
before=$(given_up)
stop_host 1
wait_for 60 "a successor to find a lease given up" has_given_up $((before + 1))
grep -q "handed over shards=2" "$work/1.log" || fail "host 1 exited without a hand-over"
await_settled
expect_metric 2 muster_shards_active 3
expect_all 2 50002

stop_host 2
stop_host 3
start_host 4 "${tls[@]}"
await_settled
expect_all 4 50002
stop_host 4
! grep -E '^[^ ]+ error ' "$work"/*.log || fail "a host logged an error"
