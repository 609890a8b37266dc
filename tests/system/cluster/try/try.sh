#!/bin/bash
# try.sh [PORT]: runs Kafka and three hosts behind HAProxy on loopback until it is interrupted.
# This is `./dev cluster`. PORT (9092) is the bootstrap port, and the first of 30. The files of a run
# are in cluster-PORT in the build directory, MUSTER_BUILD, until the next run on that port.
set -euo pipefail
die() { echo "dev cluster: $*" >&2; exit 1; }

port=${1:-9092}
if [ $# -gt 1 ] || ! [[ $port =~ ^[1-9][0-9]{0,4}$ ]] || ((port < 1024 || port > 65500)); then
  die "the only argument is a port from 1024 to 65500, not '$*'"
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
other_port="./dev cluster $((port < 50000 ? port + 10000 : port - 10000))"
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
  printf '#!/bin/bash\nexec java -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp %q org.apache.kafka.tools.%s "$@"\n' \
    "$(tests/peers/kafka/kafka.sh libs)/*" "$2" >"$work/$1"
  chmod +x "$work/$1"
}

echo "Starting three Kafka brokers. The first run downloads Kafka."
{
  start_brokers num.partitions=6
  write_tool produce ConsoleProducer
  write_tool consume consumer.ConsoleConsumer
  echo "Starting three hosts and HAProxy."
  configure_hosts
  for n in 1 2 3; do start_host "$n"; done
  await_settled
  start_balancer
} 4<&-

shown() { printf %q "$(realpath --relative-base=. "$1")"; }
bootstrap=127.0.0.1:$port files=$(shown "$work")
printf '\nBootstrap address: %s\n\n' "$bootstrap"
row() { printf '  %-9s pid %-8s %s\n' "$@"; }
row HAProxy "$balancer" "$bootstrap"
for n in 1 2 3; do row "host $n" "${host_pid[$n]}" "${host_address[$n]}, log $files/$n.log"; done
for n in 1 2 3; do row "broker $n" "$("$kafka_cluster" pid "$kafka_port" "$n")" "127.0.0.1:$((kafka_port + n - 1))"; done
cat <<E2

Try these in other terminals, in $PWD:

  # Show the hosts and their shards.
  $(shown "$muster") cluster status --server $bootstrap
  # Write ten records, and leave a consumer running.
  seq 10 | $files/produce --bootstrap-server $bootstrap --topic demo
  $files/consume --bootstrap-server $bootstrap --topic demo --group demo --from-beginning --command-property group.protocol=consumer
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
