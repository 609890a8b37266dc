# shellcheck shell=bash
# Functions that run the hosts of one deployment on loopback. Source this file after setting:
#   muster     the executable
#   upstream   the bootstrap list of a Kafka cluster, or of a Muster with the embedded broker
#   work       an empty directory; host N gets the data directory $work/N and the log $work/N.log
# The deployment's name is $deployment, which is unique unless it is set. Call stop_hosts on exit.
: "${muster:?}" "${upstream:?}" "${work:?}"
deployment=${deployment:-test-$$-$RANDOM}
declare -A host_pid host_address host_admin

# await SECONDS WHAT COMMAND...: fails with the hosts' logs if COMMAND does not succeed in time.
await() {
  local until=$((SECONDS + $1)) what=$2
  shift 2
  until "$@"; do
    [ $SECONDS -lt $until ] || fail "timed out waiting for $what"
    sleep 0.1
  done
}

fail() {
  local log
  for log in "$work"/*.log; do tail -n "${LOG_LINES:-30}" "$log" | sed "s|^|  ${log##*/}: |"; done
  echo "FAIL $*"
  exit 1
}

# serve_host N [ARGUMENT]...: replaces the shell with host N. It has 6 shards and free ports unless
# the arguments, which go to `muster serve`, say otherwise.
serve_host() {
  exec "$muster" serve --upstream "$upstream" --set "cluster.name=$deployment" --set "host.data_dir=$work/$1" \
    --set listener.bind=127.0.0.1:0 --set admin.bind=127.0.0.1:0 --set peer.bind=127.0.0.1:0 \
    --set offsets.topic.num.partitions=6 --set group.initial.rebalance.delay.ms=0 "${@:2}"
}

has_started() {
  kill -0 "${host_pid[$1]}" 2>/dev/null || fail "host $1 ended during its start"
  host_address[$1]=$(sed -n 's/^listening on //p' "$work/$1.out")
  host_admin[$1]=$(sed -n 's/^admin on //p' "$work/$1.out")
  [ -n "${host_address[$1]}" ] && [ -n "${host_admin[$1]}" ]
}

# start_host N [ARGUMENT]...: sets host_pid[N], host_address[N] and host_admin[N]. It may not be ready yet.
start_host() {
  : >"$work/$1.out"
  serve_host "$@" >"$work/$1.out" 2>>"$work/$1.log" &
  host_pid[$1]=$!
  await 60 "host $1 to listen" has_started "$1"
}

is_ready() { curl -sf -o /dev/null "http://${host_admin[$1]}/readyz"; }

# metric N NAME: the sum of host N's series whose name and labels start with NAME.
metric() {
  curl -s "http://${host_admin[$1]}/metrics" | awk -v name="$2" 'index($0, name) == 1 { sum += $NF } END { print sum + 0 }'
}

is_settled() {
  local n
  for n in "${!host_pid[@]}"; do
    is_ready "$n" && [ "$(metric "$n" muster_hosts)" = ${#host_pid[@]} ] &&
      [ "$(metric "$n" muster_peers_unreachable)" = 0 ] || return 1
  done
}

# Waits until the running hosts know each other and no other, and have loaded their shards.
await_settled() { await 90 "the hosts to settle" is_settled; }

has_ended() { ! kill -0 "$1" 2>/dev/null; }

# stop_host N: SIGTERM. The host must exit with 0.
stop_host() {
  local pid=${host_pid[$1]}
  kill "$pid"
  await 30 "host $1 to exit" has_ended "$pid"
  unset "host_pid[$1]"
  wait "$pid" || fail "host $1 exited with $? after SIGTERM"
  ! grep -E 'runtime error: |Sanitizer: ' "$work/$1.log" || fail "host $1 has a sanitizer report"
}

kill_host() {
  kill -9 "${host_pid[$1]}" 2>/dev/null || true
  wait "${host_pid[$1]}" 2>/dev/null || true
  unset "host_pid[$1]"
}

stop_hosts() {
  local n
  for n in "${!host_pid[@]}"; do kill_host "$n"; done
}
