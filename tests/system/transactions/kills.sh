#!/bin/bash
# Kills a host under a consume-transform-produce loop: kills.sh BUILD KILLS TRANSACTION_VERSION [SEED]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 3 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
CRASH_HOST=$(printf '%s\n' "$1/bin/muster" serve "$here/../../../config/embedded.toml" \
  --set "features.transaction.version=$3" --set log.cleaner.backoff.ms=100 \
  --set group.consumer.min.heartbeat.interval.ms=200 --set group.consumer.heartbeat.interval.ms=200)
export CRASH_HOST CRASH_SOURCES=$here/kills
exec "$here/../../clients/crash.sh" "$1" "$2" kit.TransactionKills "${@:4}"
