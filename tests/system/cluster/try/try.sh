#!/bin/bash
# try.sh [--coordinator-only] [PORT]: runs Kafka and three hosts behind HAProxy on loopback until it is interrupted.
# This is `./dev cluster`. PORT (9092) is the bootstrap port, and the first of 30. The files of a run
# are in cluster-PORT in the build directory, MUSTER_BUILD, until the next run on that port.
set -euo pipefail
die() { echo "dev cluster: $*" >&2; exit 1; }

fronted=false
if [ "${1:-}" = --coordinator-only ]; then
  fronted=true
  shift
fi
port=${1:-9092}
if [ $# -gt 1 ] || ! [[ $port =~ ^[1-9][0-9]{0,4}$ ]] || ((port < 1024 || port > 65500)); then
  die "the arguments are --coordinator-only and then a port from 1024 to 65500, not '$*'"
fi
cd "$(dirname "$0")/../../../.."
build=$(realpath "${MUSTER_BUILD:-build/release}")
muster=$build/bin/muster work=$build/cluster-$port deployment=demo
# shellcheck source=tests/system/cluster/try/deployment.sh
. tests/system/cluster/try/deployment.sh
# shellcheck source=tests/clients/jvm.sh
. tests/clients/jvm.sh

why=$(missing_java)
[ -z "$why" ] || die "cannot run Kafka: $why"
for tool in haproxy curl openssl; do
  command -v "$tool" >/dev/null || die "$tool is not installed"
done
other_port="./dev cluster $(! $fronted || echo '--coordinator-only ')$((port < 50000 ? port + 10000 : port - 10000))"
taken=$(address_in_use)
[ -z "$taken" ] || die "$taken is in use; stop what listens there, or choose other ports: $other_port"
# Another run may not have opened its ports yet.
mkdir -p "$work"
exec 4<"$work"
flock -n 4 || die "another run is using port $port; stop it, or choose other ports: $other_port"
rm -rf "${work:?}"/*

finish() {
  trap '' INT TERM HUP PIPE
  echo "Stopping HAProxy, the hosts and Kafka." || true
  stop_deployment
}
trap finish EXIT
trap 'exit 0' INT TERM HUP

# write_tool NAME CLASS: a script that runs one of Kafka's command line tools.
write_tool() {
  printf '#!/bin/bash\nexec java -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp %q %s "$@"\n' \
    "$(tests/peers/kafka/kafka.sh libs)/*" "$2" >"$work/$1"
  chmod +x "$work/$1"
}

start_kafka_with_offsets_on_broker_3() {
  local server=(--bootstrap-server "127.0.0.1:$((kafka_port + 3))")
  start_fronted_brokers num.partitions=6 offsets.topic.num.partitions=3 offsets.topic.replication.factor=1
  write_tool topics org.apache.kafka.tools.TopicCommand
  write_tool configs org.apache.kafka.tools.ConfigCommand
  "$work/topics" "${server[@]}" --create --topic __consumer_offsets --replica-assignment 3,3,3 --config cleanup.policy=compact
  "$work/configs" "${server[@]}" --alter --broker 3 --add-config 'cordoned.log.dirs=*'
} >"$work/fronting.log"

echo "Starting three Kafka brokers. The first run downloads Kafka."
{
  write_tool produce org.apache.kafka.tools.ConsoleProducer
  write_tool consume org.apache.kafka.tools.consumer.ConsoleConsumer
  if $fronted; then start_kafka_with_offsets_on_broker_3; else start_brokers num.partitions=6; fi
  echo "Starting three hosts and HAProxy."
  configure_hosts
  for n in 1 2 3; do
    ! $fronted || printf '\nupstream.groups = ["demo*"]\nupstream.fronted = ["3=127.0.0.1:%s"]\n' $((kafka_port + 2)) >>"$work/host$n.toml"
    start_host "$n"
  done
  await_settled
  start_balancer
} 4<&-

shown() { printf %q "$(realpath --relative-base=. "$1")"; }
bootstrap=127.0.0.1:$port files=$(shown "$work")
printf '\nBootstrap address: %s\n\n' "$bootstrap"
for_clients=$bootstrap
if $fronted; then
  for_clients=127.0.0.1:$kafka_port
  printf 'Clients use Kafka at %s. Broker 3 is fronted, and Muster coordinates the groups demo*.\n\n' "$for_clients"
fi
row() { printf '  %-9s pid %-8s %s\n' "$@"; }
row HAProxy "$balancer" "$bootstrap"
for n in 1 2 3; do row "host $n" "${host_pid[$n]}" "${host_address[$n]}, log $files/$n.log"; done
for n in 1 2 3; do row "broker $n" "$("$kafka_cluster" pid "$kafka_port" "$n")" "127.0.0.1:$((kafka_port + n - 1))"; done
cat <<E2

Try these in other terminals, in $PWD:

  # Show the hosts and their shards.
  $(shown "$muster") cluster status --server $bootstrap
  # Write ten records, and leave a consumer running.
  seq 10 | $files/produce --bootstrap-server $for_clients --topic demo
  $files/consume --bootstrap-server $for_clients --topic demo --group demo --from-beginning --command-property group.protocol=consumer
  # Kill host 1. The others take its shards, and the consumer goes on.
  kill -9 ${host_pid[1]}
  # Start it again. It runs in that terminal until you press Ctrl-C there.
  $(shown "$muster") serve $files/host1.toml

Ctrl-C stops everything that is listed above, and deletes Kafka's data.
E2

# Bash would report each killed host with the text of its command, so its own messages are dropped.
while :; do
  sleep 0.5 4<&-
  for n in "${!host_pid[@]}"; do
    has_ended "${host_pid[$n]}" || continue
    echo "Host $n (pid ${host_pid[$n]}) has ended."
    unset "host_pid[$n]"
  done
done 2>/dev/null
