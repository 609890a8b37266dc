#!/bin/bash
# demo.sh [WORKLOAD]...: runs a host with live groups on loopback until it is interrupted. This is
# `./dev demo`. MUSTER_BUILD names the build directory.
set -euo pipefail
cd "$(dirname "$0")/../../.."
muster=$(realpath "${MUSTER_BUILD:-build/release}")/bin/muster
# shellcheck source=tests/clients/jvm.sh
. tests/clients/jvm.sh
# shellcheck source=tests/support/host.sh
. tests/support/host.sh

# die MESSAGE [LOG]
die() {
  [ -z "${2:-}" ] || tail -n 15 "$2" | cut -c1-300 >&2
  echo "dev demo: $1" >&2
  exit 1
}
why=$(missing_java)
[ -z "$why" ] || die "cannot run the clients: $why"

work=$(mktemp -d -t muster-demo.XXXXXX) clients=''
finish() {
  trap '' INT TERM HUP PIPE
  # The data is deleted, so nothing needs a graceful shutdown. The clients have a process group of
  # their own, which includes Maven and javac while those run.
  [ -z "$clients" ] || kill -9 -- "-$clients" || true
  kill_hosts
  wait
  rm -rf "$work"
} 2>/dev/null
trap finish EXIT
trap 'exit 0' INT TERM HUP

check_running() {
  ! has_ended "${host_pid[host]}" || die "the host has ended" "$work/host.log"
  ! has_ended "$clients" || die "the clients have ended" "$work/clients.log"
}

# start_host KAFKA-PORT ADMIN-PORT: fails if a port is taken.
start_host() {
  rm -f "$work/host.log"
  try_host host setsid "$muster" serve tests/system/demo/host.toml --data-dir "$work/data" --set "listener.bind=127.0.0.1:$1" \
    --set "admin.bind=127.0.0.1:$2" --set "admin.token_file=$work/admin.token"
}

token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
echo "$token" >"$work/admin.token"
start_host 9092 9644 || start_host 0 9644 || start_host 9092 0 || start_host 0 0 ||
  die "the host did not start" "$work/host.log"
bootstrap=${host_address[host]} admin=${host_admin[host]}

echo "Starting the clients. The first run downloads Kafka's Java libraries."
TMPDIR=$work setsid tests/system/demo/workloads.sh "$bootstrap" "$@" >"$work/clients.log" 2>&1 &
clients=$!
clients_are_ready() { check_running && grep -qsx ready "$work/clients.log"; }
wait_for 3600 "the clients to start" clients_are_ready

cat <<E2

  Console      http://$admin/console/
  Admin token  $token
  Bootstrap    $bootstrap
  Groups       $(sed -n 's/^started //p' "$work/clients.log" | sort | xargs)
  Logs         $work

Try this in another terminal, in $PWD:

  $(printf %q "$(realpath --relative-base=. "$muster")") group list --server $bootstrap

Ctrl-C stops the host and the clients, and deletes their data.
E2

while :; do
  sleep 1
  check_running
done
