# shellcheck shell=bash
# The one way in which shell scripts run `muster serve` and wait for something. Source this file, set
# $work to a directory for the logs, and call kill_hosts on exit:
#   launch_host NAME "$muster" serve "${free_ports[@]}" --data-dir "$work/data"
#   "$muster" group list --server "${host_address[NAME]}"
#   stop_host NAME
declare -A host_pid=() host_address=() host_admin=()
# shellcheck disable=SC2034 # The callers use it.
free_ports=(--set listener.bind=127.0.0.1:0 --set admin.bind=127.0.0.1:0)

show_logs() {
  local log
  for log in ${work:+"$work"/*.log}; do
    [ ! -f "$log" ] || tail -n "${LOG_LINES:-60}" "$log" | sed "s|^|  $(basename "$log" .log): |"
  done
}

fail() {
  show_logs
  echo "FAIL $*"
  exit 1
}

# wait_for SECONDS WHAT COMMAND...: fails if COMMAND does not succeed in time. It runs every $wait_pause seconds,
# by default every 0.1 s at first and then every 0.3 s.
wait_for() {
  local deadline=$((SECONDS + $1)) slower_from=$((SECONDS + 3))
  until "${@:3}"; do
    [ $SECONDS -lt $deadline ] || fail "timed out after $1 s waiting for $2"
    sleep "${wait_pause:-0.$((SECONDS < slower_from ? 1 : 3))}"
  done
}

has_ended() { ! kill -0 "$1" 2>/dev/null; }
is_listening() { (: <>"/dev/tcp/${1/://}") 2>/dev/null; }
is_ready() { curl -sf -o /dev/null "http://${host_admin[$1]}/readyz"; }

# metric NAME SERIES: the sum of the host's series whose name and labels start with SERIES.
metric() {
  local token=$work/$1/admin-read.token header=()
  [ ! -f "$token" ] || header=(-H "Authorization: Bearer $(<"$token")")
  curl -s "${header[@]}" "http://${host_admin[$1]}/metrics" | awk -v name="$2" 'index($0, name) == 1 { sum += $NF } END { print sum + 0 }'
}

# listens_or_has_ended NAME LINE: looks for the addresses from that line of the log on. A host prints both at once.
listens_or_has_ended() {
  host_address[$1]=$(sed -n "$2,\$s/^listening on //p" "$work/$1.log")
  host_admin[$1]=$(sed -n "$2,\$s/^admin on //p" "$work/$1.log")
  [ -n "${host_address[$1]}" ] || has_ended "${host_pid[$1]}"
}

# try_host NAME COMMAND...: as launch_host, but returns 1 if the host ends before it listens.
try_host() {
  local first_line
  : >>"$work/$1.log"
  first_line=$(($(wc -l <"$work/$1.log") + 1))
  "${@:2}" >>"$work/$1.log" 2>&1 &
  host_pid[$1]=$!
  wait_for 60 "host $1 to listen" listens_or_has_ended "$1" "$first_line"
  [ -n "${host_address[$1]}" ] || { unset "host_pid[$1]" && false; }
}

# launch_host NAME COMMAND...: runs COMMAND, which must be or exec a host, and appends its output to $work/NAME.log.
# Returns when the host listens, with host_pid[NAME], host_address[NAME] and host_admin[NAME] set. It may not be ready yet.
launch_host() { try_host "$@" || fail "host $1 ended during its start"; }

expect_no_sanitizer_report() {
  ! grep -E -A60 'runtime error: |Sanitizer: ' "$work/$1.log" || fail "host $1 has a sanitizer report"
}

# stop_host NAME [SECONDS]: the host must still run, exit with 0 after SIGTERM, and have logged no sanitizer report.
stop_host() {
  local pid=${host_pid[$1]}
  kill "$pid" 2>/dev/null || fail "host $1 ended before it was stopped"
  wait_for "${2:-30}" "host $1 to exit after SIGTERM" has_ended "$pid"
  unset "host_pid[$1]"
  wait "$pid" || fail "host $1 exited with $? after SIGTERM"
  expect_no_sanitizer_report "$1"
}

kill_host() {
  kill -9 "${host_pid[$1]}" || true
  wait "${host_pid[$1]}" || true
  unset "host_pid[$1]"
} 2>/dev/null

kill_hosts() {
  local name
  for name in "${!host_pid[@]}"; do kill_host "$name"; done
}
