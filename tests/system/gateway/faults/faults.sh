#!/bin/bash
# Runs GatewayFaults.java on three brokers of its own: faults.sh BUILD KAFKA-VERSION
# If it fails, Muster's data and the logs of Muster and the clients stay in a folder that it names.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
build=$1

if [ "$2" != --beside-cluster ]; then
  # The test kills brokers, so it never uses a cluster that is already running. They are fenced after 4 s.
  exec env -u KAFKA_UPSTREAM "$here/../with-kafka.sh" --config broker.session.timeout.ms=4000 \
    --config broker.heartbeat.interval.ms=1000 --config auto.leader.rebalance.enable=false \
    "$2" 3 "$here/faults.sh" "$build" --beside-cluster
fi

# shellcheck source=tests/system/gateway/faults/work_folder.sh
. "$here/work_folder.sh"
# Muster's bootstrap and node ports are the unused ones of the block that the cluster has reserved.
if KIT_TIMEOUT=600 KIT_LOG=$work/clients.log "$here/../../../clients/run-java.sh" "$here" kit.GatewayFaults \
  "$build/bin/muster" $((KAFKA_BASE + 24)) "$work" "$here/../../../peers/kafka/cluster.sh"; then
  rm -rf "$work"
else
  show_muster_warnings
  echo "FAIL: the logs are in $work"
  exit 1
fi
