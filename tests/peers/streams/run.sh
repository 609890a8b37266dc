#!/usr/bin/env bash
# Streams groups of a real Kafka 4.4.0 and of Muster side by side: run.sh [COUNT [FIRST_SEED [LINES]]]
# Starts both on loopback, ports 19192, 19193 and 19194; compare.py says what is compared. BUILD: a folder with bin/muster.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
build=${BUILD:-$here/../../../build/release}
. "$here/../../support/host.sh"
work=$(mktemp -d)
options=(group.streams.initial.rebalance.delay.ms=0 group.streams.assignment.interval.ms=0 offsets.topic.num.partitions=1)
stop() {
  kill_hosts
  "$here/../kafka/kafka.sh" stop 19192 >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap stop EXIT
"$here/../kafka/kafka.sh" start 19192 "${options[@]}"
sets=()
for option in "${options[@]}" streams.topology.updates=kafka streams.topology.descriptions=none group.streams.num.warmup.replicas=0 \
  bind.store=memory listener.bind=127.0.0.1:19194 admin.bind=127.0.0.1:0 "host.data_dir=$work/data"; do
  sets+=(--set "$option")
done
launch_host muster "$build/bin/muster" serve "$here/../../../config/kafka-defaults.toml" "${sets[@]}"
wait_for 60 "Muster to be ready" is_ready muster
python3 "$here/compare.py" 19192 19194 "${2:-1}" "${1:-300}" "${3:-3}"
