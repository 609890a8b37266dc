#!/bin/bash
# The gateway beside a direct connection and HAProxy in TCP mode, in one run: added latency, CPU per GB and memory.
# Prints figures and ratios, and asserts nothing. Needs haproxy and `./dev build release gateway_load`.
# The broker is a second Muster, whose latency varies less than a JVM's; BENCH_BROKER_PORT names a one-broker cluster
# on 127.0.0.1 instead. BENCH_MEGABYTES (500) go through each path in each CPU measurement. BENCH_CLIENTS is 5000.
# With the argument `tls`, every connection uses TLS, so both proxies terminate and originate it. BENCH_CLIENTS is then 100,
# since the clients make their handshakes one after the other.
# With `groups`, it measures the latency of the heartbeats and commits of relayed groups instead.
set -eu
[[ ${1:-} =~ ^(tls|groups|)$ ]] || { echo "usage: gateway.sh [tls|groups]" >&2; exit 2; }
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"
[ $# = 0 ] && usual_clients=5000 || usual_clients=100
clients=${BENCH_CLIENTS:-$usual_clients}
PATH=$PATH:/usr/sbin
command -v haproxy >/dev/null || { echo "gateway.sh: install haproxy" >&2; exit 1; }
ulimit -n $((2 * clients + 4000))
haproxy=''
trap '[ -z "$haproxy" ] || kill "$haproxy" 2>/dev/null || true; finish; wait' EXIT

listener=() upstream=() haproxy_bind='' haproxy_server=''
for_groups=()
if [ "${1:-}" = groups ]; then
  upstream=(--set 'upstream.groups=opted-in-*')
  # A disk sync would hide what the proxies add. A member sends no heartbeat while its commits are measured.
  for_groups=(--set bind.store=memory --set group.consumer.session.timeout.ms=600000 --set group.consumer.max.session.timeout.ms=600000)
elif [ $# -gt 0 ]; then
  [ -z "${BENCH_BROKER_PORT:-}" ] || { echo "gateway.sh: tls needs its own broker; unset BENCH_BROKER_PORT" >&2; exit 2; }
  certs=$work/certs
  "$here/../system/security/certificates.sh" "$certs"
  listener=(--set listener.security=SSL --set "listener.certificate=$certs/server.pem" --set "listener.key=$certs/server.key")
  upstream=(--set upstream.security.protocol=SSL --set "upstream.ssl.ca.location=$certs/ca.pem")
  haproxy_bind="ssl crt $certs/server-store.pem"
  haproxy_server="ssl verify required ca-file $certs/ca.pem"
fi

broker=${BENCH_BROKER_PORT:-}
if [ -z "$broker" ]; then
  start_muster "${listener[@]}" "${for_groups[@]}"
  broker=$own
fi

launch_host gateway "$build/bin/muster" serve --upstream "127.0.0.1:$broker" "${free_ports[@]}" --data-dir "$work/gateway" \
  "${listener[@]}" "${upstream[@]}"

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
  bind 127.0.0.1:$port $haproxy_bind
  server broker 127.0.0.1:$broker $haproxy_server
EOF
haproxy -db -f "$work/haproxy.cfg" &
haproxy=$!
wait_for 10 "HAProxy to listen" is_listening "127.0.0.1:$port"

"$build/bin/gateway_load" "$broker" "$port" "$haproxy" "${host_address[gateway]##*:}" "${host_pid[gateway]}" \
  "${BENCH_MEGABYTES:-500}" "$clients" "$@"
