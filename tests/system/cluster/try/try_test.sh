#!/bin/bash
# try_test.sh BUILD [--coordinator-only]: runs try.sh and the commands that it prints, as a user would, and ends it with Ctrl-C.
set -euo pipefail
# Each background job gets a process group, as in a terminal, and does not ignore SIGINT.
set -m
export MUSTER_BUILD=$1
cd "$(dirname "$0")/../../../.."
try=tests/system/cluster/try/try.sh
# shellcheck source=tests/clients/jvm.sh
. tests/clients/jvm.sh
why=$(missing_java)
PATH=$PATH:/usr/sbin command -v haproxy >/dev/null || why="no HAProxy"
[ -z "$why" ] || exec tests/skip.sh "$why"

# shellcheck source=tests/peers/kafka/ports.sh
. tests/peers/kafka/ports.sh
reserve_ports
muster=$MUSTER_BUILD/bin/muster work=$(mktemp -d) port=$KAFKA_BASE
# shellcheck source=tests/system/cluster/try/deployment.sh
. tests/system/cluster/try/deployment.sh
finish() {
  local job
  for job in $(jobs -p); do kill -- "-$job" 2>/dev/null || true; done
  wait
  rm -rf "$work" "$MUSTER_BUILD/cluster-$port"
}
trap finish EXIT

# refused TEXT ARGUMENT...
refused() {
  ! "$try" "${@:2}" >"$work/refused.log" 2>&1 || fail "try.sh accepted: ${*:2}"
  grep -qF "$1" "$work/refused.log" || fail "the refusal lacks: $1"
}
refused "a port from 1024 to 65500, not 'three'" three

"$try" "${@:2}" "$port" >"$work/try.log" 2>&1 &
run=$!
has_printed() {
  ! has_ended "$run" || fail "try.sh has ended"
  grep -qF "$1" "$work/try.log"
}
wait_for 600 "the deployment to start" has_printed Ctrl-C\ stops
has_printed "Bootstrap address: 127.0.0.1:$port" || fail "the bootstrap address is missing"
mapfile -t pids < <(sed -n 's/^  .* pid \([0-9]*\) .*/\1/p' "$work/try.log")
[ ${#pids[@]} = 7 ] || fail "expected the pids of HAProxy, three hosts and three brokers"
mapfile -t commands < <(sed -n '/^Try these/,$s/^  \([^#]\)/\1/p' "$work/try.log")
[ ${#commands[@]} = 5 ] || fail "expected five commands"
status=${commands[0]} produce=${commands[1]} consume=${commands[2]} kill_one=${commands[3]} start_again=${commands[4]}

refused "127.0.0.1:$port is in use" "$port"

lists_hosts() {
  bash -c "$status" >"$work/status.log" 2>&1 &&
    [ "$(grep -o "127\.0\.0\.1[1-3]:$peer_port" "$work/status.log" | sort -u | cut -c10 | xargs)" = "$*" ]
}
has_consumed() { [ "$(grep -cxE '[0-9]+' "$work/consume.log")" -ge "$1" ]; }

wait_for 30 "three hosts in the status" lists_hosts 1 2 3
bash -c "$produce" >"$work/produce.log" 2>&1 || fail "the producer failed"
bash -c "$consume" >"$work/consume.log" 2>&1 &
wait_for 120 "the consumer to read ten records" has_consumed 10
if [ $# -gt 1 ]; then
  "$muster" group describe demo --server "127.0.0.1:$port" --json | grep -E '"side": ?"muster"' || fail "Muster does not coordinate the group"
  "$muster" check "$MUSTER_BUILD/cluster-$port/host1.toml" >"$work/check.log" 2>&1 || fail "the check failed"
  ! grep fronted "$work/check.log" || fail "the check warns of the arrangement"
fi

bash -c "$kill_one"
wait_for 30 "the report of the killed host" has_printed "Host 1 (pid ${pids[1]}) has ended."
wait_for 60 "two hosts in the status" lists_hosts 2 3
bash -c "$produce" >"$work/produce.log" 2>&1 || fail "the producer failed without host 1"
wait_for 120 "the consumer to read twenty records" has_consumed 20

bash -c "$start_again" >"$work/again.log" 2>&1 &
again=$!
wait_for 60 "host 1 to return" lists_hosts 1 2 3
kill -INT -- "-$again"
wait "$again" || fail "host 1 exited with $? after Ctrl-C"

kill -INT -- "-$run"
wait "$run" || fail "try.sh exited with $? after Ctrl-C"
for pid in "${pids[@]}"; do wait_for 10 "process $pid to end" has_ended "$pid"; done
[ -z "$(address_in_use)" ] || fail "$(address_in_use) is still in use"
echo PASS
