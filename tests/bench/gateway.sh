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
others=()
trap 'kill "${others[@]}" 2>/dev/null || true; stop_muster; wait; finish' EXIT

broker=${BENCH_BROKER_PORT:-}
if [ -z "$broker" ]; then
  # shellcheck disable=SC2119
  start_muster
  broker=$own
fi

launch "$work/gateway.log" "$build/bin/muster" serve --upstream "127.0.0.1:$broker" --set listener.bind=127.0.0.1:0 \
  --set admin.bind=127.0.0.1:0 --set "host.data_dir=$work/gateway"
gateway=$!
others+=("$gateway")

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
others+=("$haproxy")

for _ in $(seq 100); do
  gateway_port=$(sed -n 's/^listening on [^ ]*:\([0-9]*\).*$/\1/p' "$work/gateway.log")
  if [ -n "$gateway_port" ] && (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then break; fi
  sleep 0.1
done
[ -n "$gateway_port" ] || { cat "$work/gateway.log" >&2; exit 1; }

"$build/bin/gateway_load" "$broker" "$port" "$haproxy" "$gateway_port" "$gateway" "${BENCH_MEGABYTES:-500}" "$clients"
