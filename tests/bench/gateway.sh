#!/bin/bash
# The gateway beside a direct connection and HAProxy in TCP mode, in one run: added latency, CPU per GB and memory.
# Prints figures and ratios, and asserts nothing. Needs haproxy and `./dev build release gateway_load`.
# The broker is a second Muster, whose latency varies less than a JVM's; BENCH_BROKER_PORT names a one-broker cluster
# on 127.0.0.1 instead. BENCH_MEGABYTES (500) go through each path in each CPU measurement. BENCH_CLIENTS is 5000.
set -eu
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"
clients=${BENCH_CLIENTS:-5000}
PATH=$PATH:/usr/sbin
command -v haproxy >/dev/null || { echo "gateway.sh: install haproxy" >&2; exit 1; }
ulimit -n $((2 * clients + 4000))
haproxy=''
trap '[ -z "$haproxy" ] || kill "$haproxy" 2>/dev/null || true; finish; wait' EXIT

broker=${BENCH_BROKER_PORT:-}
if [ -z "$broker" ]; then
  # shellcheck disable=SC2119
  start_muster
  broker=$own
fi

launch_host gateway "$build/bin/muster" serve --upstream "127.0.0.1:$broker" "${free_ports[@]}" --data-dir "$work/gateway"

# Both proxies use all cores, and otherwise their defaults.
cat >"$work/haproxy.cfg" <<EOF
global
  maxconn $((clients + 100))
defaults
  mode tcp
  timeout connect 5s
  timeout client 10m
  timeout server 10m
listen kafka
  bind 127.0.0.1:$port
  server broker 127.0.0.1:$broker
EOF
haproxy -db -f "$work/haproxy.cfg" &
haproxy=$!
wait_for 10 "HAProxy to listen" is_listening "127.0.0.1:$port"

"$build/bin/gateway_load" "$broker" "$port" "$haproxy" "${host_address[gateway]##*:}" "${host_pid[gateway]}" \
  "${BENCH_MEGABYTES:-500}" "$clients"
