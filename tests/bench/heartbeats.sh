#!/bin/bash
# heartbeats.sh [muster] [echo] [kafka] [forwarded]: the server's CPU per steady heartbeat, with 50 and 5,000 connections
# that have 1 or 16 requests in flight. `forwarded` is three hosts, of which one has all clients. Muster also serves
# 100,000 members at the interval that it hands out. Prints figures and ratios, and asserts nothing.
# BENCH_SECONDS (10) are measured, after a warm-up that lets the JVM compile (BENCH_WARM, 20). BENCH_PROTOCOLS
# ("consumer share streams") run with 50 connections. MUSTER names another build's binary.
set -eu
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"
ulimit -n "$(ulimit -Hn)"
binary=${MUSTER:-$build/bin/muster} seconds=${BENCH_SECONDS:-10} protocols=${BENCH_PROTOCOLS:-consumer share streams}
[ $# -gt 0 ] || set -- muster echo kafka forwarded

# measure SERVER PROTOCOLS WARM PORT PID [OTHER_PID]...
measure() {
  local protocol shape connections members flight line
  for protocol in $2; do
    for shape in "50 1000 1" "50 1000 16" "5000 5000 1" "5000 5000 16"; do
      read -r connections members flight <<<"$shape"
      [[ $connections = 50 || $protocol = consumer || $protocol = echo ]] || continue
      line=$("$build/bin/heartbeat_load" "$protocol" 127.0.0.1 "$4" "$5" "$connections" "$members" $((members / 100)) \
        "$flight" "$3" "$seconds" "${@:6}")
      echo "$1 $protocol $line"
      echo "$1 ${protocol/echo/consumer} $connections $flight $(figure "$line" server_cpu_us_per_heartbeat)" >>"$work/cpu"
    done
  done
}

measure_muster() {
  launch_host muster "$binary" serve "${free_ports[@]}" --data-dir "$work/data"
  muster=${host_pid[muster]} own=${host_address[muster]##*:}
  echo "muster, idle: $(resident "$muster")"
  echo "muster paced $("$build/bin/heartbeat_load" consumer 127.0.0.1 "$own" "$muster" 500 100000 1000 0 5 "$seconds")"
  stop_muster
  launch_host fresh "$binary" serve "${free_ports[@]}" --data-dir "$work/fresh"
  measure muster "$protocols" 2 "${host_address[fresh]##*:}" "${host_pid[fresh]}"
  stop_host fresh
}

measure_echo() (
  "$build/bin/echo_server" $((port + 9)) &
  trap 'kill $!' EXIT
  sleep 0.5
  measure echo echo 1 $((port + 9)) $!
)

# deployment.sh has its own hosts, and gives $muster and $port other meanings.
measure_forwarded() (
  upstream=127.0.0.1:$port
  local muster=$binary port=$((port + 10)) n
  # shellcheck source=tests/system/cluster/try/deployment.sh
  . "$here/../system/cluster/try/deployment.sh"
  trap stop_deployment EXIT
  configure_hosts
  for n in 1 2 3; do start_host $n; done
  await_settled
  measure forwarded consumer 2 "${host_address[1]##*:}" "${host_pid[1]}" "${host_pid[2]}" "${host_pid[3]}"
)

for server; do
  case $server in kafka | forwarded) [ -n "$kafka" ] || start_kafka ;; esac
  case $server in
    muster | echo | forwarded) "measure_$server" ;;
    kafka) measure kafka "$protocols" "${BENCH_WARM:-20}" "$port" "$kafka" ;;
    *) echo "heartbeats.sh: unknown server '$server'" >&2 && exit 2 ;;
  esac
done
awk '{ shape = $2 ", " $3 " connections, " $4 " in flight"; us[$1, shape] = $5; server[NR] = $1; shapes[NR] = shape }
  END { for (i = 1; i <= NR; ++i) if (server[i] != "muster" && ("muster", shapes[i]) in us)
    printf "%s: Muster needs %.2f times the CPU of %s\n", shapes[i], us["muster", shapes[i]] / us[server[i], shapes[i]], server[i] }' "$work/cpu"
