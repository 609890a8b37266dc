#!/bin/bash
# heartbeats.sh [muster] [release] [single] [echo] [echoes] [kafka] [forwarded] [paced]: the server's CPU per steady heartbeat, with 50 and 5,000
# connections that have 1 or 16 requests in flight. `single` is Muster with one thread, like the echo server. `echoes` is two
# echo servers on one port. `forwarded` is three hosts, of which one has all clients. `paced` is 100,000 members at the interval that Muster hands out.
# Prints figures and ratios, and asserts nothing.
# BENCH_SECONDS (10) are measured, after a warm-up that lets the JVM compile (BENCH_WARM, 20). BENCH_PROTOCOLS
# ("consumer share streams") run with 50 connections. MUSTER names another build's binary, and BENCH_RELEASE that of `release`.
set -eu
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"
ulimit -n "$(ulimit -Hn)"
binary=${MUSTER:-$build/bin/muster} seconds=${BENCH_SECONDS:-10} protocols=${BENCH_PROTOCOLS:-consumer share streams}
[ $# -gt 0 ] || set -- muster single echo echoes kafka forwarded paced

# measure SERVER PROTOCOLS WARM ADDRESS PID [OTHER_PID]...
measure() {
  local protocol shape connections members flight line
  for protocol in $2; do
    for shape in "50 1000 1" "50 1000 16" "5000 5000 1" "5000 5000 16"; do
      read -r connections members flight <<<"$shape"
      [[ $connections = 50 || $protocol = consumer || $protocol = echo ]] || continue
      line=$("$build/bin/heartbeat_load" "$protocol" "${4%:*}" "${4##*:}" "$5" "$connections" "$members" $((members / 100)) \
        "$flight" "$3" "$seconds" "${@:6}")
      echo "$1 $protocol $line"
      echo "$1 ${protocol/echo/consumer} $connections $flight $(figure "$line" server_cpu_us_per_heartbeat)" >>"$work/cpu"
      [[ $protocol != consumer && $protocol != echo ]] ||
        echo "heartbeat_${connections}_${flight}_us $1 $(figure "$line" server_cpu_us_per_heartbeat)" >>"${BENCH_FIGURES:-/dev/null}"
    done
  done
}

# measure_host NAME PROTOCOLS [ARGUMENT]...
measure_host() {
  launch_host "$1" "$binary" serve "${free_ports[@]}" --data-dir "$work/$1" "${@:3}"
  echo "$1, idle: $(resident "${host_pid[$1]}")"
  measure "$1" "$2" 2 "${host_address[$1]}" "${host_pid[$1]}"
  stop_host "$1"
}

# The members join one by one, which takes longer than a default session.
measure_paced() {
  launch_host paced "$binary" serve "${free_ports[@]}" --data-dir "$work/paced" --set store.sync=os \
    --set group.consumer.max.session.timeout.ms=600000 --set group.consumer.session.timeout.ms=600000
  echo "paced $("$build/bin/heartbeat_load" consumer 127.0.0.1 "${host_address[paced]##*:}" "${host_pid[paced]}" \
    500 100000 1000 0 10 "$seconds")"
  stop_host paced
}

# measure_echo NAME COPIES
measure_echo() (
  pids=()
  trap 'kill "${pids[@]}"' EXIT
  for _ in $(seq "$2"); do
    "$build/bin/echo_server" $((port + 9)) &
    pids+=($!)
  done
  sleep 0.5
  measure "$1" echo 1 127.0.0.1:$((port + 9)) "${pids[@]}"
)

# deployment.sh has its own hosts, and gives $muster and $port other meanings.
measure_forwarded() {
  local broker=127.0.0.1:$port muster=$binary port=$((port + 10)) n
  # shellcheck source=tests/system/cluster/try/deployment.sh
  . "$here/../system/cluster/try/deployment.sh"
  trap stop_deployment EXIT
  upstream=$broker
  configure_hosts
  for n in 1 2 3; do start_host $n; done
  await_settled
  measure forwarded consumer 2 "${host_address[1]}" "${host_pid[1]}" "${host_pid[2]}" "${host_pid[3]}"
  stop_deployment
}

touch "$work/cpu"
for server; do
  # shellcheck disable=SC2119 # Kafka runs with its defaults
  case $server in kafka | forwarded) [ -n "$kafka" ] || start_kafka ;; esac
  case $server in
    muster) measure_host muster "$protocols" ;;
    release) binary=$BENCH_RELEASE measure_host release "$protocols" ;;
    single) measure_host single consumer --set host.threads=1 ;;
    echo) measure_echo echo 1 ;;
    echoes) measure_echo echoes 2 ;;
    paced) measure_paced ;;
    forwarded) (measure_forwarded) ;;
    kafka) measure kafka "$protocols" "${BENCH_WARM:-20}" "127.0.0.1:$port" "$kafka" ;;
    *) echo "heartbeats.sh: unknown server '$server'" >&2 && exit 2 ;;
  esac
done
awk '{ shape = $2 ", " $3 " connections, " $4 " in flight"; us[$1, shape] = $5; server[NR] = $1; shapes[NR] = shape }
  END { for (i = 1; i <= NR; ++i) if (server[i] != "muster" && ("muster", shapes[i]) in us)
    printf "%s: Muster needs %.2f times the CPU of %s\n", shapes[i], us["muster", shapes[i]] / us[server[i], shapes[i]], server[i] }' "$work/cpu"
