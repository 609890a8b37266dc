# shellcheck shell=bash
# Three Kafka brokers, and three hosts behind HAProxy, all on loopback and configured from
# config/cluster.toml and config/haproxy.cfg. Source this file after setting:
#   muster  the executable
#   work    an empty directory, as an absolute path
#   port    the bootstrap port on 127.0.0.1, which is the first of 30
# It adds to the functions of ../hosts.sh. Call stop_deployment on exit.
: "${muster:?}" "${work:?}" "${port:?}"
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../../.." && pwd)
kafka_cluster=$root/tests/peers/kafka/cluster.sh
PATH=$PATH:/usr/sbin

# Host N has the address 127.0.0.1N, so all hosts use the same ports. Node 3 has the last node port.
last_node_port=$((port + 4)) admin_port=$((port + 5)) peer_port=$((port + 6)) kafka_port=$((port + 10))
upstream=127.0.0.1:$kafka_port,127.0.0.1:$((kafka_port + 1)),127.0.0.1:$((kafka_port + 2))
balancer='' owns_kafka=false

# shellcheck source=tests/system/cluster/hosts.sh
. "$root/tests/system/cluster/hosts.sh"
serve_host() { exec "$muster" serve "$work/host$1.toml" "${@:2}"; }

# Prints the first address that the deployment needs and that is in use, if there is one.
address_in_use() {
  local address
  for address in $(seq -f 127.0.0.1:%.0f "$port" "$last_node_port") \
    $(for n in 1 2 3; do
      seq -f "127.0.0.1$n:%.0f" "$port" "$peer_port"
      echo "127.0.0.1:$((kafka_port + n - 1))" "127.0.0.1:$((kafka_port + n + 2))" "127.0.0.1:$((kafka_port + n + 9))"
    done); do
    if is_listening "$address"; then
      echo "$address"
      return
    fi
  done
}

# start_brokers [KEY=VALUE]...
start_brokers() {
  owns_kafka=true
  "$kafka_cluster" start 4.4.0 3 "$kafka_port" "$@" >/dev/null
}

# As start_brokers, but broker 3 advertises the balancer. The brokers' own listener takes the ports after the clients'.
start_fronted_brokers() {
  local n own configs=()
  for n in 1 2 3; do
    own=INTERNAL://127.0.0.1:$((kafka_port + n + 2))
    configs+=("$n:listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port},$own"
      "$n:advertised.listeners=PLAINTEXT://127.0.0.1:$((n == 3 ? last_node_port : kafka_port + n - 1)),$own")
  done
  upstream=${upstream%,*}
  start_brokers "${configs[@]}" inter.broker.listener.name=INTERNAL min.insync.replicas=1 \
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT \
    {default,transaction.state.log,share.coordinator.state.topic}.replication.factor=2 "$@"
}

# Writes host1.toml to host3.toml for new hosts of $deployment, and the certificate that they share.
# They listen only on loopback, so they get no admin token.
configure_hosts() {
  local n
  "$root/tests/system/security/certificates.sh" "$work/certificates"
  for n in 1 2 3; do
    rm -rf "${work:?}/$n"
    sed -e "s|0.0.0.0:9092|127.0.0.1$n:$port|; s|muster.example.org:9092|127.0.0.1:$port|" \
      -e "s|0.0.0.0:9644|127.0.0.1$n:$admin_port|; s|0.0.0.0:9645|127.0.0.1$n:$peer_port|" \
      -e "s|/etc/muster/peer-ca|certificates/ca|; s|/etc/muster/peer|certificates/server|" \
      -e "s|/var/lib/muster|$work/$n|; s|production|$deployment|; /^token_file =/d" \
      -e "s|^\(upstream.bootstrap.servers =\).*|\1 [\"${upstream//,/\", \"}\"]|" \
      "$root/config/cluster.toml" >"$work/host$n.toml"
  done
}

balancer_listens() {
  ! has_ended "$balancer" || fail "HAProxy ended during its start"
  is_listening "127.0.0.1:$port"
}

start_balancer() {
  LB_BIND=127.0.0.1:$port-$last_node_port LB_HOST1=127.0.0.11 LB_HOST2=127.0.0.12 LB_HOST3=127.0.0.13 \
    LB_ADMIN_PORT1=$admin_port LB_ADMIN_PORT2=$admin_port LB_ADMIN_PORT3=$admin_port \
    haproxy -db -f "$root/config/haproxy.cfg" >"$work/haproxy.log" 2>&1 &
  balancer=$!
  wait_for 30 "HAProxy to listen" balancer_listens
}

stop_deployment() {
  if [ -n "$balancer" ]; then
    kill "$balancer" 2>/dev/null || true
    wait "$balancer" 2>/dev/null || true
  fi
  kill_hosts
  ! $owns_kafka || "$kafka_cluster" remove "$kafka_port"
}
