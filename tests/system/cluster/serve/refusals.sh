#!/bin/bash
# refusals.sh MUSTER UPSTREAM: a host with a wrong setting names it, and disturbs no running host.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
muster=$1 upstream=$2 work=$(mktemp -d)
# shellcheck source=tests/system/cluster/hosts.sh
. "$here/../hosts.sh"
trap 'kill_hosts; rm -rf "$work"' EXIT
"$here/../../security/certificates.sh" "$work/tls"
certificate=(--set "peer.certificate=$work/tls/server.pem" --set "peer.key=$work/tls/server.key")

# refused STATUS TEXT COMMAND...
refused() {
  local status=0
  "${@:3}" >"$work/refused.log" 2>&1 &
  host_pid[refused]=$!
  wait_for 60 "the refusal '$2'" has_ended $!
  wait $! || status=$?
  unset 'host_pid[refused]'
  [ $status = "$1" ] || fail "exit status $status instead of $1 for '$2'"
  grep -qF -- "$2" "$work/refused.log" || fail "the refusal does not say '$2'"
  rm -rf "$work/other"
}

listener=(--set listener.security=SSL --set "listener.certificate=$work/tls/server-store.pem"
  --set "listener.client_ca=$work/tls/ca.pem")
refused 3 "set peer.certificate, peer.key and peer.ca" serve_host other "${listener[@]}"
refused 3 "a CA of their own" serve_host other "${listener[@]}" "${certificate[@]}" --set "peer.ca=$work/tls/../tls/ca.pem"
refused 3 "needs both 'peer.certificate' and 'peer.ca'" serve_host other "${certificate[@]}"
refused 3 "hosts cannot share the store 'memory'" serve_host other --set bind.store=memory
refused 3 "set the option cluster.name" "$muster" check --set "host.data_dir=$work/other" --set peer.bind=127.0.0.1:0
refused 3 "cannot share a port" serve_host other --set admin.bind=127.0.0.1:9 --set peer.bind=127.0.0.1:9

start_host 1
await_settled
peer=$(sed -n 's/.*joining the deployment.* peer=\([^ ]*\).*/\1/p' "$work/1.log")
refused 1 "set peer.bind" serve_host other --set "peer.bind=$peer"
refused 1 "offsets.topic.num.partitions" serve_host other --set offsets.topic.num.partitions=7
refused 3 "org.muster.share-group" serve_host other --set bind.groups=offsets,classic,consumer,streams
refused 3 "$peer" serve_host other --set "peer.advertised=$peer"
await_settled
[ "$(metric 1 muster_shard_load_seconds_count)" = 6 ] || fail "a refused host made shards load again"

# The shipped example, with this machine's files and addresses.
openssl rand -hex 32 >"$work/admin.token"
example=("$here/../../../../config/cluster.toml" --set listener.advertised= "${certificate[@]}" --set "peer.ca=$work/tls/ca.pem"
  --set "admin.token_file=$work/admin.token")
deployment=$deployment-example start_host 2 "${example[@]}"
wait_for 60 "the example to be ready" is_ready 2
[ "$(curl -s -o /dev/null -w '%{http_code}' "http://${host_admin[2]}/metrics")" = 401 ] || fail "the example needs no token"
for n in 1 2; do expect_no_sanitizer_report $n; done
